//! Event notifications from cgroups.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd};

use nix::sys::eventfd::{EfdFlags, EventFd};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;

use super::{Cgroup, Version};
use crate::KernelError;

/// A source of notifications for a cgroup control file.
#[derive(Debug)]
pub enum Notifications {
    /// An eventfd that counts events (v1).
    Counter(EventFd),
    /// The control file itself (v2).
    File(File),
}

impl Cgroup {
    /// Subscribes to notifications for `file`. Examples are `memory.oom_control` and `memory.pressure_level`
    /// (with the level as `argument`) in v1, and `memory.events` in v2.
    ///
    /// # Errors
    ///
    /// Fails if the file does not exist or does not support notifications.
    pub fn watch(&self, file: &str, argument: &str) -> Result<Notifications, KernelError> {
        let path = self.path().join(file);
        let opened = OpenOptions::new().read(true).open(&path).map_err(KernelError::at("open", &path))?;
        if self.version() == Version::V2 {
            return Ok(Notifications::File(opened));
        }
        let counter = EventFd::from_flags(EfdFlags::EFD_NONBLOCK | EfdFlags::EFD_CLOEXEC)
            .map_err(KernelError::at("watch", &path))?;
        let order = format!("{} {} {argument}", counter.as_fd().as_raw_fd(), opened.as_raw_fd());
        self.write("cgroup.event_control", order.trim_end())?;
        Ok(Notifications::Counter(counter))
    }
}

impl Notifications {
    /// Returns a listener that waits for notifications asynchronously.
    ///
    /// # Errors
    ///
    /// Fails if the system lacks the resources to register the descriptor.
    ///
    /// # Panics
    ///
    /// Panics if called outside a tokio runtime.
    pub fn listen(self) -> io::Result<Listener> {
        let interest = match &self {
            Notifications::Counter(_) => Interest::READABLE,
            Notifications::File(_) => Interest::PRIORITY,
        };
        // SAFETY: the descriptor is owned by the eventfd or file, which keeps it open and unchanged and lives
        // as long as the listener.
        let listener = unsafe { AsyncFd::register_with_interest(self, interest) };
        Ok(Listener(listener?))
    }

    /// Returns the number of events since the last call. Always 0 for a file.
    #[must_use]
    pub fn take(&self) -> u64 {
        match self {
            // The nonblocking read fails if there were no events.
            Notifications::Counter(counter) => counter.read().unwrap_or(0),
            Notifications::File(_) => 0,
        }
    }
}

impl AsFd for Notifications {
    fn as_fd(&self) -> BorrowedFd<'_> {
        match self {
            Notifications::Counter(counter) => counter.as_fd(),
            Notifications::File(file) => file.as_fd(),
        }
    }
}

impl AsRawFd for Notifications {
    fn as_raw_fd(&self) -> std::os::fd::RawFd {
        self.as_fd().as_raw_fd()
    }
}

/// An asynchronous listener for cgroup notifications.
#[derive(Debug)]
pub struct Listener(AsyncFd<Notifications>);

impl Listener {
    /// Waits for the next notification or for the cgroup to be removed.
    ///
    /// # Errors
    ///
    /// Fails if the runtime is shutting down.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: dropping the future loses no notification.
    pub async fn changed(&self) -> io::Result<()> {
        let interest = match self.0.get_ref() {
            Notifications::Counter(_) => Interest::READABLE,
            Notifications::File(_) => Interest::PRIORITY,
        };
        let mut ready = self.0.ready(interest).await?;
        ready.clear_ready();
        // Any later event makes the descriptor ready again.
        let _ = self.0.get_ref().take();
        Ok(())
    }
}
