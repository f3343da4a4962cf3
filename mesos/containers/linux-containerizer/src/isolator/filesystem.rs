//! Isolators that define a container's view of the filesystem. Exactly one is always enabled.

pub(super) mod linux;
pub(super) mod posix;
pub(super) mod shared;
