//! Linux namespaces.

use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use nix::sched::{CloneFlags, setns, unshare};
use nix::sys::stat::{Mode, umask};
use nix::sys::statfs::{NSFS_MAGIC, statfs};
use nix::sys::wait::waitpid;
use nix::unistd::Pid;
use serde::{Deserialize, Serialize};

use crate::KernelError;
use crate::process::{Forked, exit, fork};
use crate::user_namespace::Ids;

/// A type of Linux namespace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Namespace {
    /// Mount points.
    Mount,
    /// Process IDs.
    Pid,
    /// Shared memory, semaphores and message queues.
    Ipc,
    /// Network devices, addresses and ports.
    Network,
    /// The hostname and domain name.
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

    /// Returns the `/proc` path of a process's namespace of this type.
    #[must_use]
    pub fn of(self, pid: u32) -> PathBuf {
        PathBuf::from(format!("/proc/{pid}/ns/{}", self.name()))
    }

    /// Moves the calling thread into a new namespace. For [`Namespace::Pid`], only processes that the thread
    /// starts are affected.
    ///
    /// # Errors
    ///
    /// Fails if the caller is not root.
    pub fn create(self) -> Result<(), KernelError> {
        let path = Path::new("/proc/thread-self/ns").join(self.name());
        unshare(self.flag()).map_err(KernelError::at("unshare the namespace", &path))
    }

    /// Moves the calling thread into the namespace that `path` refers to. For [`Namespace::Pid`], only
    /// processes that the thread starts are affected. [`Namespace::Mount`] requires a single-threaded
    /// process.
    ///
    /// # Errors
    ///
    /// Fails if the file does not exist or the caller is not root.
    pub fn enter(self, path: &Path) -> Result<(), KernelError> {
        let file = File::open(path).map_err(KernelError::at("open", path))?;
        setns(file, self.flag()).map_err(KernelError::at("enter the namespace", path))
    }
}

/// Makes the calling process's cgroups the roots of the hierarchies that it sees.
///
/// # Errors
///
/// Fails if the caller is not root.
pub fn create_cgroup_namespace() -> Result<(), KernelError> {
    let path = Path::new("/proc/thread-self/ns/cgroup");
    unshare(CloneFlags::CLONE_NEWCGROUP).map_err(KernelError::at("unshare the namespace", path))
}

/// The pid namespace of the processes that a thread starts.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Children {
    /// The thread's own pid namespace.
    #[default]
    Here,
    /// A new pid namespace. The first child is its pid 1, and all other processes in it are killed when that
    /// child exits.
    New,
    /// The pid namespace that this file refers to.
    In(PathBuf),
}

/// Forks a process into the pid namespace selected by `children`. The caller must be a child subreaper.
///
/// # Errors
///
/// Fails if the caller is not root or has more than one thread.
pub fn fork_in(children: &Children) -> io::Result<Forked> {
    if *children == Children::Here {
        return fork();
    }
    if Ids::current() == Ids::Host {
        select(children)?;
        let forked = fork();
        if !matches!(forked, Ok(Forked::Child)) {
            // Restore the pid namespace, or this process could no longer spawn threads.
            Namespace::Pid.enter(Path::new("/proc/thread-self/ns/pid")).map_err(io::Error::other)?;
        }
        return forked;
    }
    // The root of a user namespace cannot return to the host's pid namespace, so an intermediate process forks.
    let (mut reader, mut writer) = io::pipe()?;
    let Forked::Parent(intermediate) = fork()? else {
        let _ = match select(children).and_then(|()| fork()) {
            Ok(Forked::Child) => return Ok(Forked::Child),
            Ok(Forked::Parent(child)) => write!(writer, "{child}"),
            Err(error) => write!(writer, "{error}"),
        };
        exit(0)
    };
    drop(writer);
    waitpid(intermediate, None)?;
    let report = io::read_to_string(&mut reader)?;
    report.parse().map(|child| Forked::Parent(Pid::from_raw(child))).map_err(|_| io::Error::other(report))
}

fn select(children: &Children) -> io::Result<()> {
    match children {
        Children::Here => Ok(()),
        Children::New => Namespace::Pid.create(),
        Children::In(path) => Namespace::Pid.enter(path),
    }
    .map_err(io::Error::other)
}

/// Creates a network namespace with its loopback device up and mounts it at `path`. It persists until `path`
/// is unmounted.
///
/// # Errors
///
/// Fails if the caller is not root.
pub fn create_persistent_network(path: &Path) -> Result<(), KernelError> {
    File::create(path).map_err(KernelError::at("create", path))?;
    let failed = KernelError::at("start a thread for the network namespace at", path);
    let owned = path.to_owned();
    // Use a dedicated thread, so that no other thread changes its namespace.
    let made = std::thread::Builder::new().spawn(move || {
        let path = owned;
        Namespace::Network.create()?;
        crate::process::bring_loopback_up()
            .map_err(KernelError::at("bring up the loopback device of", &path))?;
        crate::mounts::bind(Path::new("/proc/thread-self/ns/net"), &path)
    });
    made.map_err(failed)?.join().unwrap_or_else(|_| {
        let cause = io::Error::other("the helper thread panicked");
        Err(KernelError::at("create a network namespace at", Path::new("/proc"))(cause))
    })
}

/// Runs `work` on a thread that has the mounts and root of the mount namespace `namespace`. The thread has
/// its own working directory, and the umask 022, so that any user can pass the mount points that it creates.
///
/// # Errors
///
/// Fails if the caller is not root or `work` fails.
pub fn with_mounts_of(namespace: &File, work: impl FnOnce() -> io::Result<()> + Send) -> io::Result<()> {
    on_own_thread(|| {
        unshare(CloneFlags::CLONE_FS)?;
        umask(Mode::from_bits_truncate(0o022));
        setns(namespace, CloneFlags::CLONE_NEWNS)?;
        work()
    })
}

/// Runs `work` on a thread in the network namespace `namespace`.
///
/// # Errors
///
/// Fails if the caller is not root or `work` fails.
pub fn with_network_of(namespace: &File, work: impl FnOnce() -> io::Result<()> + Send) -> io::Result<()> {
    on_own_thread(|| {
        setns(namespace, CloneFlags::CLONE_NEWNET)?;
        work()
    })
}

fn on_own_thread(work: impl FnOnce() -> io::Result<()> + Send) -> io::Result<()> {
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, work)?;
        thread.join().unwrap_or_else(|_| Err(io::Error::other("the thread in the namespace panicked")))
    })
}

/// Returns whether `path` refers to a namespace, as a path passed to [`create_persistent_network`] does until it is
/// unmounted.
#[must_use]
pub fn is_namespace(path: &Path) -> bool {
    statfs(path).is_ok_and(|found| found.filesystem_type() == NSFS_MAGIC)
}
