//! The umask of the agent, and that of its tasks.

use std::sync::OnceLock;

use nix::sys::stat::{Mode, umask};

/// Any user can pass the directories that are created with it.
pub(crate) const STANDARD: Mode = Mode::from_bits_truncate(0o022);

static ORIGINAL: OnceLock<u32> = OnceLock::new();

/// Gives this process the umask 022, because tasks of any user must pass the directories that an agent creates. Tasks
/// without an image still get the original one.
pub fn use_standard_umask() {
    ORIGINAL.get_or_init(|| umask(STANDARD).bits());
}

/// Returns the umask of tasks without an image, if they do not simply inherit it.
pub(crate) fn of_tasks() -> Option<u32> {
    ORIGINAL.get().copied()
}
