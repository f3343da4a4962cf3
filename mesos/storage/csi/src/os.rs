//! The differences between operating systems.

#[cfg(unix)]
mod unix;
#[cfg(unix)]
pub(crate) use unix::*;
#[cfg(windows)]
mod windows;
#[cfg(windows)]
pub(crate) use windows::*;

/// What is at a staging or target path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Found {
    /// A mount point, a symbolic link or a device.
    Mounted,
    /// A directory or file on the agent's own disk.
    Plain,
    Missing,
    /// A mount or link that cannot be accessed.
    Broken(Errno),
}
