//! The rules of a profile that apply to one process.

use super::Abi;

/// A filter's return value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Action(pub(super) u32);

impl Action {
    pub(super) const KILL_PROCESS: Self = Self(libc::SECCOMP_RET_KILL_PROCESS);
    pub(super) const NOT_IMPLEMENTED: Self = Self(libc::SECCOMP_RET_ERRNO | libc::ENOSYS as u32);

    /// Returns whether the call may be executed.
    pub(super) fn is_permissive(self) -> bool {
        self.leniency() >= Self(libc::SECCOMP_RET_TRACE).leniency()
    }

    /// Returns its place in the kernel's order of actions, in which the strictest is first.
    pub(super) fn leniency(self) -> i32 {
        (self.0 & libc::SECCOMP_RET_ACTION_FULL).cast_signed()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operator {
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

/// A comparison of the bits of an argument that `mask` selects with `value`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Comparison {
    pub(super) index: u8,
    pub(super) mask: u64,
    pub(super) operator: Operator,
    pub(super) value: u64,
}

/// The action for a call whose arguments pass all comparisons.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Case {
    pub(super) comparisons: Vec<Comparison>,
    pub(super) action: Action,
}

#[derive(Debug)]
pub(super) struct Policy<'a> {
    pub(super) abis: Vec<Abi>,
    pub(super) default: Action,
    /// The cases of named system calls.
    pub(super) cases: Vec<(&'a str, Case)>,
}
