//! Being told that something has happened in a cgroup.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd};

use nix::sys::eventfd::{EfdFlags, EventFd};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

use super::{Cgroup, Version};
use crate::KernelError;

/// What a file of a cgroup has to tell.
#[derive(Debug)]
pub enum Notices {
    /// A counter of events.
    Counter(EventFd),
    /// The file itself.
    File(File),
}

impl Cgroup {
    /// Wants to be told about `file`: such as `memory.oom_control` and `memory.pressure_level`, where `argument` is
    /// the level, in version 1, and `memory.events` in version 2.
    ///
    /// # Errors
    ///
    /// The file is not there, or has nothing to tell.
    pub fn watch(&self, file: &str, argument: &str) -> Result<Notices, KernelError> {
        let path = self.path().join(file);
        let opened = OpenOptions::new().read(true).open(&path).map_err(KernelError::at("open", &path))?;
        if self.version() == Version::V2 {
            return Ok(Notices::File(opened));
        }
        let counter = EventFd::from_flags(EfdFlags::EFD_NONBLOCK | EfdFlags::EFD_CLOEXEC)
            .map_err(KernelError::at("watch", &path))?;
        let order = format!("{} {} {argument}", counter.as_fd().as_raw_fd(), opened.as_raw_fd());
        self.write("cgroup.event_control", order.trim_end())?;
        Ok(Notices::Counter(counter))
    }
}

impl Notices {
    /// Makes it possible to wait for news.
    ///
    /// # Errors
    ///
    /// The system has no room for it.
    ///
    /// # Panics
    ///
    /// Panics outside of a runtime of tokio.
    pub fn listen(self) -> io::Result<Listener> {
        let interest = match &self {
            Notices::Counter(_) => Interest::READABLE,
            Notices::File(_) => Interest::PRIORITY,
        };
        // SAFETY: the descriptor belongs to the counter or the file, which keeps it open and never changes it, and lives
        // as long as the listener.
        let listener = unsafe { AsyncFd::register_with_interest(self, interest) };
        Ok(Listener(listener?))
    }

    /// How many events there were since this was last asked, for a counter; 0 for a file.
    #[must_use]
    pub fn take(&self) -> u64 {
        match self {
            // Without an event there is nothing to read.
            Notices::Counter(counter) => counter.read().unwrap_or(0),
            Notices::File(_) => 0,
        }
    }
}

impl AsFd for Notices {
    fn as_fd(&self) -> BorrowedFd<'_> {
        match self {
            Notices::Counter(counter) => counter.as_fd(),
            Notices::File(file) => file.as_fd(),
        }
    }
}

impl AsRawFd for Notices {
    fn as_raw_fd(&self) -> std::os::fd::RawFd {
        self.as_fd().as_raw_fd()
    }
}

/// Waits for what a file of a cgroup has to tell.
#[derive(Debug)]
pub struct Listener(AsyncFd<Notices>);

impl Listener {
    /// Ready when there is news; also when the cgroup is removed.
    ///
    /// # Errors
    ///
    /// The runtime is shutting down.
    ///
    /// # Cancel safety
    ///
    /// No news is lost when this is dropped.
    pub async fn news(&self) -> io::Result<()> {
        let interest = match self.0.get_ref() {
            Notices::Counter(_) => Interest::READABLE,
            Notices::File(_) => Interest::PRIORITY,
        };
        let mut ready = self.0.ready(interest).await?;
        ready.clear_ready();
        // What comes from here on makes it ready anew.
        let _ = self.0.get_ref().take();
        Ok(())
    }
}
