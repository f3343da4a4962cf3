//! Platform-specific functions.

#[cfg(not(unix))]
mod other;
#[cfg(unix)]
mod unix;

#[cfg(not(unix))]
pub(crate) use other::*;
#[cfg(unix)]
pub(crate) use unix::*;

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
