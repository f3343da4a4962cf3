//! Namespaces: what of the machine a process sees.

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

use nix::sched::{CloneFlags, setns, unshare};
use nix::sys::statfs::{NSFS_MAGIC, statfs};
use serde::{Deserialize, Serialize};

use crate::KernelError;

/// A part of the machine that a process can see differently from others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Namespace {
    /// What is mounted where.
    Mount,
    /// Processes, by their ids.
    Pid,
    /// Shared memory, semaphores and message queues.
    Ipc,
    /// Network devices, addresses and ports.
    Network,
    /// The names of the machine.
    Uts,
}

impl Namespace {
    fn flag(self) -> CloneFlags {
        match self {
            Namespace::Mount => CloneFlags::CLONE_NEWNS,
            Namespace::Pid => CloneFlags::CLONE_NEWPID,
            Namespace::Ipc => CloneFlags::CLONE_NEWIPC,
            Namespace::Network => CloneFlags::CLONE_NEWNET,
            Namespace::Uts => CloneFlags::CLONE_NEWUTS,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Namespace::Mount => "mnt",
            Namespace::Pid => "pid",
            Namespace::Ipc => "ipc",
            Namespace::Network => "net",
            Namespace::Uts => "uts",
        }
    }

    /// The file that stands for the one of a process.
    #[must_use]
    pub fn of(self, pid: u32) -> PathBuf {
        PathBuf::from(format!("/proc/{pid}/ns/{}", self.name()))
    }

    /// Gives the calling thread a new one. For [`Namespace::Pid`] it is for the processes that the thread starts.
    ///
    /// # Errors
    ///
    /// It takes root.
    pub fn create(self) -> Result<(), KernelError> {
        let path = Path::new("/proc/thread-self/ns").join(self.name());
        unshare(self.flag()).map_err(KernelError::at("leave the namespace", &path))
    }

    /// Moves the calling thread into the one that a file stands for. For [`Namespace::Pid`] that is where the
    /// processes are that the thread starts; [`Namespace::Mount`] takes a process with one thread.
    ///
    /// # Errors
    ///
    /// The file is not there, or it takes root.
    pub fn enter(self, path: &Path) -> Result<(), KernelError> {
        let file = File::open(path).map_err(KernelError::at("open", path))?;
        setns(file, self.flag()).map_err(KernelError::at("enter the namespace", path))
    }
}

/// Where the processes are that a thread starts.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Children {
    /// Where the thread itself is.
    #[default]
    Here,
    /// In a new pid namespace: the first of them is its process 1, and all others end with it.
    New,
    /// In the pid namespace that a file stands for.
    In(PathBuf),
}

/// Runs `start`, which starts a process, so that the process is in another pid namespace.
///
/// # Errors
///
/// It takes root; or what `start` fails with.
pub fn start_in<T>(children: &Children, start: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    match children {
        Children::Here => return start(),
        Children::New => Namespace::Pid.create(),
        Children::In(path) => Namespace::Pid.enter(path),
    }
    .map_err(io::Error::other)?;
    let started = start();
    // Else this process could start no more threads.
    Namespace::Pid.enter(Path::new("/proc/thread-self/ns/pid")).map_err(io::Error::other)?;
    started
}

/// Makes a network namespace that stays until `path`, where it is mounted, is unmounted. Its loopback device is up.
///
/// # Errors
///
/// It takes root.
pub fn keep_network(path: &Path) -> Result<(), KernelError> {
    File::create(path).map_err(KernelError::at("create", path))?;
    let path = path.to_owned();
    // A thread of its own, which takes the namespace with it when it ends.
    let made = std::thread::spawn(move || {
        Namespace::Network.create()?;
        crate::process::bring_loopback_up()
            .map_err(KernelError::at("bring up the loopback device of", &path))?;
        crate::mounts::bind(Path::new("/proc/thread-self/ns/net"), &path)
    });
    made.join().unwrap_or_else(|_| {
        let cause = io::Error::other("the thread that makes it has ended");
        Err(KernelError::at("create a network namespace at", Path::new("/proc"))(cause))
    })
}

/// Runs `work` on a thread that sees the mounts, and has the root, of the mount namespace that a file stands for. The
/// thread has a working directory of its own.
///
/// # Errors
///
/// It takes root; or what `work` fails with.
pub fn with_mounts_of(namespace: &File, work: impl FnOnce() -> io::Result<()> + Send) -> io::Result<()> {
    let inside = || {
        unshare(CloneFlags::CLONE_FS)?;
        setns(namespace, CloneFlags::CLONE_NEWNS)?;
        work()
    };
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, inside)?;
        thread.join().unwrap_or_else(|_| Err(io::Error::other("the thread in the namespace has ended")))
    })
}

/// Whether a file stands for a namespace, as one of [`keep_network`] does until it is unmounted.
#[must_use]
pub fn is_namespace(path: &Path) -> bool {
    statfs(path).is_ok_and(|found| found.filesystem_type() == NSFS_MAGIC)
}
