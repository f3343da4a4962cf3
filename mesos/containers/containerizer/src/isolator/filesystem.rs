//! Isolators that say what files a container sees. There is always one of them.

pub(super) mod linux;
pub(super) mod posix;
pub(super) mod shared;
