//! Signals and their targets.

/// A signal number, such as [`TERMINATE`].
pub type Signal = i32;

/// `SIGTERM`, a request to exit that the program can handle or ignore. On Windows it acts like [`KILL`].
pub const TERMINATE: Signal = 15;

/// `SIGKILL`, which kills the program unconditionally.
pub const KILL: Signal = 9;

/// The recipient of a signal: the process alone or its whole group.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    Process,
    Group,
}
