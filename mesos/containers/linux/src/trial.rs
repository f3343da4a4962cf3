//! Finds out which kinds of isolation work on this host, by trying them.
//!
//! Neither the user nor the kernel's version tells: root of an unprivileged container may not mount, and a sandbox
//! around the agent can forbid single system calls.

use std::io;
use std::path::Path;
use std::sync::LazyLock;

use nix::mount::{MsFlags, mount};
use nix::sys::wait::{WaitStatus, waitpid};
use nix::unistd::ForkResult;

use crate::capabilities::Capabilities;
use crate::mounts::{self, Missing, PathHandle, Tree};
use crate::namespaces::Namespace;
use crate::process::exit;
use crate::seccomp::Profile;

/// For each kind of isolation, the reason why it does not work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Trial {
    /// A mount namespace, with mounts in it.
    pub mounts: Result<(), String>,
    /// A PID namespace with its own `/proc`.
    pub processes: Result<(), String>,
    /// An IPC namespace.
    pub ipc: Result<(), String>,
    /// A system call filter.
    pub seccomp: Result<(), String>,
}

impl Trial {
    /// Returns the results for this process. The first call blocks for a few milliseconds, and leaves no trace.
    #[must_use]
    pub fn of_host() -> &'static Self {
        static TRIAL: LazyLock<Trial> = LazyLock::new(|| {
            if !nix::unistd::geteuid().is_root() {
                return Trial::failed("it does not run as root".to_owned());
            }
            // The namespaces and the filter end with this thread.
            match std::thread::Builder::new().spawn(Trial::on_this_thread).map(|thread| thread.join()) {
                Ok(Ok(trial)) => trial,
                Ok(Err(_)) => Trial::failed("the trial has panicked".to_owned()),
                Err(error) => Trial::failed(format!("failed to start a thread: {error}")),
            }
        });
        &TRIAL
    }

    fn failed(reason: String) -> Self {
        let failed = Err(reason);
        Self { mounts: failed.clone(), processes: failed.clone(), ipc: failed.clone(), seccomp: failed }
    }

    fn on_this_thread() -> Self {
        let about = |what: &str, tried: io::Result<()>| {
            tried.map_err(|error| format!("{what} do not work here: {error}"))
        };
        if let Err(reason) = about("private mounts", try_mounts()) {
            return Self::failed(reason);
        }
        Self {
            mounts: Ok(()),
            processes: about("PID namespaces", try_processes()),
            ipc: about("IPC namespaces", Namespace::Ipc.create().map_err(|error| error.cause)),
            seccomp: about("seccomp filters", try_seccomp()),
        }
    }
}

fn try_mounts() -> io::Result<()> {
    // Every host has this directory, and the rest of the trial does not need it.
    let place = Path::new("/dev");
    let prepared = Namespace::Mount
        .create()
        .and_then(|()| mounts::isolate_mount_propagation())
        .and_then(|()| mounts::virtual_file_system("tmpfs", place, ""));
    prepared.map_err(|error| error.cause)?;
    let directory = PathHandle::within(std::fs::File::open("/")?, place, Missing::Fail)?;
    Tree::of(&directory)?.attach(&directory, false)
}

fn try_processes() -> io::Result<()> {
    Namespace::Pid.create().map_err(|error| error.cause)?;
    // SAFETY: the child makes two system calls with constant arguments. It neither allocates nor takes a lock, which
    // another thread of the parent may have held.
    let ForkResult::Parent { child } = unsafe { nix::unistd::fork() }? else {
        let flags = MsFlags::MS_NOSUID | MsFlags::MS_NOEXEC | MsFlags::MS_NODEV;
        let mounted = mount(Some(c"proc"), c"/proc", Some(c"proc"), flags, None::<&std::ffi::CStr>);
        exit(mounted.map_or_else(|errno| errno as i32, |()| 0))
    };
    match waitpid(child, None) {
        // A process that ignores `SIGCHLD` gets no status.
        Ok(WaitStatus::Exited(_, 0)) | Err(nix::errno::Errno::ECHILD) => Ok(()),
        Ok(WaitStatus::Exited(_, errno)) => Err(io::Error::from_raw_os_error(errno)),
        Ok(status) => Err(io::Error::other(format!("the process ended with {status:?}"))),
        Err(errno) => Err(errno.into()),
    }
}

fn try_seccomp() -> io::Result<()> {
    let allows_all = Profile::permissive().compile(Capabilities::default()).map_err(io::Error::other)?;
    allows_all.apply_as_root()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trial_leaves_the_process_unchanged() {
        let view = || (Path::new("/dev/null").exists(), std::fs::read_link("/proc/self/ns/mnt").unwrap());
        let before = view();
        let trial = Trial::of_host();
        assert_eq!(view(), before);
        if !nix::unistd::geteuid().is_root() {
            assert_eq!(trial.mounts, Err("it does not run as root".to_owned()));
        }
    }
}
