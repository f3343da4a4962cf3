//! Linux and macOS.

use std::fs::File;
use std::io;
use std::os::unix::fs::OpenOptionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::sys::resource::{Resource, getrlimit};
use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::Pid;
use tokio::process::Child;

/// Whether a listener sets `SO_REUSEADDR`, so that it can bind while old connections linger.
pub(crate) const REUSE_ADDRESS: bool = true;

pub(crate) fn open_files_max() -> usize {
    let limit = getrlimit(Resource::RLIMIT_NOFILE).ok();
    limit.and_then(|(soft, _)| usize::try_from(soft).ok()).unwrap_or(usize::MAX)
}

pub(crate) fn is_out_of_files(error: &io::Error) -> bool {
    matches!(error.raw_os_error().map(Errno::from_raw), Some(Errno::EMFILE | Errno::ENFILE))
}

/// Opens a file for reading, without waiting for a writer if it is a FIFO.
pub(crate) fn open_nonblocking(path: &Path) -> io::Result<File> {
    File::options().read(true).custom_flags(OFlag::O_NONBLOCK.bits()).open(path)
}

/// Makes the command start a process group.
pub(crate) fn start_group(command: &mut Command) -> io::Result<()> {
    command.process_group(0);
    Ok(())
}

/// Signals a child or its group. Returns `false` if it does not exist.
pub(crate) fn signal(child: &mut Child, group: bool, signal: i32) -> io::Result<bool> {
    let signal = Signal::try_from(signal)?;
    let Some(pid) = child.id().and_then(|id| i32::try_from(id).ok()).map(Pid::from_raw) else {
        return Ok(false);
    };
    match if group { killpg(pid, signal) } else { kill(pid, signal) } {
        Ok(()) => Ok(true),
        Err(Errno::ESRCH) => Ok(false),
        Err(errno) => Err(errno.into()),
    }
}

/// Adds the system's root certificates that are not in files. Unix has none.
#[cfg(feature = "tls")]
pub(crate) fn add_root_certificates(_: &mut openssl::ssl::SslContextBuilder) {}

#[cfg(feature = "http")]
pub(crate) async fn connect_unix(path: &Path) -> io::Result<tokio::net::UnixStream> {
    tokio::net::UnixStream::connect(path).await
}
