//! The I/O switchboard protocol between the agent and a container's supervisor.
//!
//! The supervisor of a container that has a terminal or is a session listens on the `switchboard` socket in
//! its runtime directory. A client's first frame requests either the output from that point on or exclusive
//! access to the input. A restarted agent connects to the same socket.

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use mesos_containerizer_api::{Connecting, Connection, Switchboard};
use tokio::net::UnixStream;

use crate::runtime::ContainerDir;

/// The switchboard socket in this runtime directory.
#[derive(Debug)]
pub(crate) struct Socket(pub(crate) PathBuf);

impl Switchboard for Socket {
    fn connect(self: Arc<Self>) -> Connecting {
        Box::pin(async move {
            let (_held, path) = short_path(&self.0, ContainerDir::SWITCHBOARD)?;
            Ok(Box::new(UnixStream::connect(path).await?) as Box<dyn Connection>)
        })
    }
}

/// Returns a socket path that fits the kernel's length limit however deep the directory is. The path is valid
/// as long as the returned file stays open.
pub(crate) fn short_path(directory: &Path, name: &str) -> io::Result<(File, PathBuf)> {
    let held = File::open(directory)?;
    let path = PathBuf::from(format!("/proc/self/fd/{}/{name}", held.as_raw_fd()));
    Ok((held, path))
}
