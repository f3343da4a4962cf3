//! Linux and macOS.

use std::fs::File;
use std::io;
use std::os::unix::fs::OpenOptionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use rustix::fs::OFlags;
use rustix::io::Errno;
use rustix::process::{Pid, Resource, Signal, getrlimit, kill_process, kill_process_group};
use tokio::process::Child;

/// Whether a listener sets `SO_REUSEADDR`, so that it can bind while old connections linger.
pub(crate) const REUSE_ADDRESS: bool = true;

pub(crate) fn open_files_max() -> usize {
    let limit = getrlimit(Resource::Nofile).current;
    limit.and_then(|soft| usize::try_from(soft).ok()).unwrap_or(usize::MAX)
}

pub(crate) fn is_out_of_files(error: &io::Error) -> bool {
    matches!(Errno::from_io_error(error), Some(Errno::MFILE | Errno::NFILE))
}

/// Opens a file for reading, without waiting for a writer if it is a FIFO.
pub(crate) fn open_nonblocking(path: &Path) -> io::Result<File> {
    File::options().read(true).custom_flags(OFlags::NONBLOCK.bits().cast_signed()).open(path)
}

/// Makes the command start a process group.
pub(crate) fn start_group(command: &mut Command) -> io::Result<()> {
    command.process_group(0);
    Ok(())
}

/// Signals a child or its group. Returns `false` if it does not exist.
pub(crate) fn signal(child: &mut Child, group: bool, signal: i32) -> io::Result<bool> {
    let signal = Signal::from_named_raw(signal).ok_or(Errno::INVAL)?;
    let Some(pid) = child.id().and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw) else {
        return Ok(false);
    };
    match if group { kill_process_group(pid, signal) } else { kill_process(pid, signal) } {
        Ok(()) => Ok(true),
        Err(Errno::SRCH) => Ok(false),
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

/// Lets another thread see whether this one is waiting for something other than a core.
pub(crate) struct ThreadProbe(Option<std::path::PathBuf>);

impl ThreadProbe {
    pub(crate) fn current() -> Self {
        let thread = std::fs::read_link("/proc/thread-self");
        Self(thread.ok().map(|thread| Path::new("/proc").join(thread).join("stat")))
    }

    /// Returns `true` unless the system says that the thread is runnable.
    pub(crate) fn is_asleep(&self) -> bool {
        let stat = self.0.as_ref().and_then(|path| std::fs::read(path).ok()).unwrap_or_default();
        // The state follows the thread's name, which is in parentheses.
        !stat.rsplit(|byte| *byte == b')').next().is_some_and(|fields| fields.starts_with(b" R"))
    }
}

/// Returns the CPU time of the current thread.
pub(crate) fn thread_time() -> std::time::Duration {
    rustix::time::clock_gettime(rustix::time::ClockId::ThreadCPUTime).try_into().unwrap_or_default()
}

/// Returns the time since a fixed moment, including the time for which the machine was suspended.
pub(crate) fn uptime() -> std::time::Duration {
    #[cfg(any(target_os = "linux", target_os = "android"))]
    let clock = rustix::time::ClockId::Boottime;
    // On macOS this clock counts a suspend, unlike that of `Instant`.
    #[cfg(not(any(target_os = "linux", target_os = "android")))]
    let clock = rustix::time::ClockId::Monotonic;
    rustix::time::clock_gettime(clock).try_into().unwrap_or_default()
}
