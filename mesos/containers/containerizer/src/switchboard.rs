//! How an agent and the parent of a container speak about the container's input and output.
//!
//! The parent of a container that has a terminal, or is a session, listens at the socket `switchboard`
//! of its runtime directory. Whoever connects says first what it wants: the output from now on, or to
//! be the one who writes the input. An agent that was started again finds the same socket.

mod client;
mod frame;

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};

pub use client::{AttachError, Attachment, ContainerInput, ContainerOutput, Output};
pub(crate) use frame::{DATA_SIZE_MAX, Frame};

/// A path of a socket that is short enough for the kernel, however deep its directory is: it is good for
/// as long as the directory is held open by what comes with it.
pub(crate) fn short_path(directory: &Path, name: &str) -> io::Result<(File, PathBuf)> {
    let held = File::open(directory)?;
    let path = PathBuf::from(format!("/proc/self/fd/{}/{name}", held.as_raw_fd()));
    Ok((held, path))
}
