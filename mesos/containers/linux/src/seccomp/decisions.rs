//! The decision for each system call number of an ABI.

use std::collections::BTreeMap;

use super::Abi;
use super::rules::{Action, Case, Comparison, Operator, Policy};

/// The calls that x86 also offers through `socketcall`, from operation 1 on.
const SOCKET_CALLS: &str = "\
    socket bind connect listen accept getsockname getpeername socketpair send recv sendto recvfrom shutdown \
    setsockopt getsockopt sendmsg recvmsg accept4 recvmmsg sendmmsg";

/// The calls that x86 also offers through `ipc`, with the operation of the first in each group.
const IPC_CALLS: [(u64, &str); 3] = [
    (1, "semop semget semctl semtimedop"),
    (11, "msgsnd msgrcv msgget msgctl"),
    (21, "shmat shmdt shmget shmctl"),
];

/// The other bits of the first argument of `ipc` are a version.
const IPC_OPERATION_MASK: u64 = 0xffff;

/// The action of the first case that matches, or else `otherwise`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Decision {
    pub(super) cases: Vec<Case>,
    pub(super) otherwise: Action,
}

/// Each decision holds from its number up to the next one's.
pub(super) type Table = BTreeMap<u32, Decision>;

impl Decision {
    pub(super) fn always(action: Action) -> Self {
        Self { cases: Vec::new(), otherwise: action }
    }

    /// The strictest case that matches decides, so that no rule that denies a call is without effect.
    fn of(mut cases: Vec<Case>, default: Action) -> Self {
        cases.sort_by_key(|case| case.action.leniency());
        let Some(first) = cases.iter().position(|case| case.comparisons.is_empty()) else {
            return Self { cases, otherwise: default };
        };
        let otherwise = cases[first].action;
        cases.truncate(first);
        Self { cases, otherwise }
    }
}

pub(super) fn table(policy: &Policy<'_>, abi: Abi) -> Table {
    let calls = abi.calls();
    let mut cases = BTreeMap::<u32, Vec<Case>>::new();
    let multiplexed = if abi == Abi::X86 { multiplexed(policy) } else { Vec::new() };
    for (name, case) in policy.cases.iter().chain(&multiplexed) {
        if let Some(number) = calls.get(name) {
            cases.entry(*number).or_default().push(case.clone());
        }
    }
    let newest = cases.keys().copied().filter(|number| !abi.is_out_of_sequence(*number)).max();
    for number in calls.values().filter(|number| abi.is_out_of_sequence(**number)) {
        cases.entry(*number).or_default();
    }
    // Programs fall back to an older call after ENOSYS, but not after EPERM.
    let unlisted = |number: u32| match newest {
        Some(newest) if number > newest && !policy.default.is_permissive() => Action::NOT_IMPLEMENTED,
        _ => policy.default,
    };
    let first = *abi.numbers().start();
    let mut table = Table::from([(first, Decision::always(unlisted(first)))]);
    for (number, cases) in cases {
        table.insert(number, Decision::of(cases, policy.default));
        table.insert(number + 1, Decision::always(unlisted(number + 1)));
    }
    table
}

/// Returns the cases that apply the rules for socket and IPC calls to their multiplexers, as libseccomp does. The
/// operation takes the place of the first argument.
fn multiplexed(policy: &Policy<'_>) -> Vec<(&'static str, Case)> {
    let mut operations = BTreeMap::new();
    for (name, operation) in SOCKET_CALLS.split(' ').zip(1..) {
        operations.insert(name, ("socketcall", u64::MAX, operation));
    }
    for (name, operation) in IPC_CALLS.iter().flat_map(|(first, names)| names.split(' ').zip(*first..)) {
        operations.insert(name, ("ipc", IPC_OPERATION_MASK, operation));
    }
    for multiplexer in ["socketcall", "ipc"] {
        if policy.cases.iter().any(|(name, case)| *name == multiplexer && case.comparisons.is_empty()) {
            operations.retain(|_, (name, ..)| *name != multiplexer);
        }
    }
    let translate = |(name, case): &(&str, Case)| {
        let &(multiplexer, mask, value) = operations.get(name)?;
        let mut comparisons = vec![Comparison { index: 0, mask, operator: Operator::Equal, value }];
        comparisons.extend(case.comparisons.iter().filter(|comparison| comparison.index != 0));
        Some((multiplexer, Case { comparisons, action: case.action }))
    };
    policy.cases.iter().filter_map(translate).collect()
}
