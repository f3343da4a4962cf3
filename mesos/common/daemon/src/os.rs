//! Platform-specific functions.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub(crate) use unix::*;
#[cfg(windows)]
pub(crate) use windows::*;

/// File metadata other than size and modification time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ownership {
    /// File type and permissions, as in `st_mode`.
    pub(crate) mode: u32,
    /// The number of hard links.
    pub(crate) links: u64,
    /// The numeric user and group IDs.
    pub(crate) uid: u32,
    pub(crate) gid: u32,
}
