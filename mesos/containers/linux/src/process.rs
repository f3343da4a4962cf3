//! Operations on the calling process.

use std::ffi::{CString, OsStr};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;

use nix::sys::socket::{AddressFamily, SockFlag, SockType, socket};
use nix::unistd::{ForkResult, Gid, Pid, Uid, User};
use procfs_core::FromRead;
use procfs_core::process::Stat;

/// The side of a [`fork`] that the caller is on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Forked {
    /// The parent process, with the child's pid.
    Parent(Pid),
    /// The child process.
    Child,
}

/// Forks the calling process.
///
/// # Errors
///
/// Fails if the process has more than one thread, because the child would lack the other threads and their
/// locks would never be released.
pub fn fork() -> io::Result<Forked> {
    require_one_thread()?;
    // SAFETY: no other thread exists that could hold a lock or be in the middle of an operation. None can
    // have started since the check, because only this thread could start one.
    match unsafe { nix::unistd::fork() }? {
        ForkResult::Parent { child } => Ok(Forked::Parent(child)),
        ForkResult::Child => Ok(Forked::Child),
    }
}

/// Exits a [forked](fork) child without running exit handlers, which belong to the parent and would write to
/// shared pages. Buffered output is lost.
pub fn exit(code: i32) -> ! {
    // SAFETY: `_exit` takes only an integer and does not return.
    unsafe { libc::_exit(code) }
}

/// Restores the default action of every signal but `SIGPIPE`. An ignored signal stays ignored across `exec`, so a
/// container would otherwise inherit it from the agent, for example under `nohup`. `SIGPIPE` is restored by
/// [`std::process::Command`].
///
/// # Errors
///
/// Fails if the process has more than one thread.
pub fn reset_signal_actions() -> io::Result<()> {
    require_one_thread()?;
    // The kernel's `struct sigaction` with `SIG_DFL`, no flags and an empty mask, in any architecture's layout.
    let default = [0_u64; 8];
    let last = libc::SIGRTMAX();
    for signal in (1..=last).filter(|signal| *signal != libc::SIGPIPE) {
        // The C library's wrapper refuses the signals that it reserves, although its `posix_spawn` ignores them.
        // SAFETY: the kernel only reads `default`. No other thread depends on a handler. The call fails for
        // `SIGKILL` and `SIGSTOP`, which cannot be ignored.
        unsafe {
            libc::syscall(libc::SYS_rt_sigaction, signal, default.as_ptr(), 0_usize, (last as usize + 1) / 8)
        };
    }
    Ok(())
}

fn require_one_thread() -> io::Result<()> {
    // A directory's link count is two plus the number of its subdirectories.
    match std::fs::metadata("/proc/self/task")?.nlink().saturating_sub(2) {
        1 => Ok(()),
        threads => {
            Err(io::Error::other(format!("the process must be single-threaded, but has {threads} threads")))
        }
    }
}

/// The memory that holds the last arguments of this process and its forks, as shown by `ps` and
/// `/proc/<pid>/cmdline`.
#[derive(Debug, Clone, Copy)]
pub struct Title {
    address: usize,
    length: usize,
}

impl Title {
    /// Locates the last `count` arguments. Must be called before any argument is replaced.
    ///
    /// # Errors
    ///
    /// Fails if `/proc` does not report their location.
    pub fn of_last(count: usize) -> io::Result<Self> {
        let length: usize = std::env::args_os().rev().take(count).map(|argument| argument.len() + 1).sum();
        let stat = Stat::from_file("/proc/self/stat").map_err(io::Error::other)?;
        let bounds = stat.arg_start.zip(stat.arg_end).map(|(start, end)| (start as usize, end as usize));
        let address =
            bounds.and_then(|(start, end)| end.checked_sub(length).filter(|address| *address >= start));
        let address = address
            .ok_or_else(|| io::Error::other("failed to find the argument addresses in /proc/self/stat"))?;
        Ok(Self { address, length })
    }

    /// Replaces the arguments, padding with empty ones. [`std::env::args`] still yields the original number
    /// of arguments, but the replaced ones are meaningless.
    ///
    /// # Errors
    ///
    /// Fails if the new arguments are longer than the original ones, or the process has more than one thread.
    pub fn set(self, arguments: &[&OsStr]) -> io::Result<()> {
        let mut bytes = arguments.join(OsStr::new("\0")).into_encoded_bytes();
        if bytes.len() >= self.length {
            return Err(io::ErrorKind::ArgumentListTooLong.into());
        }
        bytes.resize(self.length, 0);
        require_one_thread()?;
        let place = std::ptr::with_exposed_provenance_mut(self.address);
        // SAFETY: the kernel placed the arguments at this address, above the stack, for the lifetime of the
        // program. There are no references to them: std copies them on demand, up to a NUL byte, and no other
        // thread can be doing so.
        unsafe { std::ptr::copy_nonoverlapping(bytes.as_ptr(), place, self.length) };
        Ok(())
    }
}

/// A user and its groups, resolved while the host's user database is still visible.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// The user ID.
    pub user: Uid,
    /// The primary group.
    pub group: Gid,
    /// The full group list.
    pub groups: Vec<Gid>,
}

impl Identity {
    /// Looks up a user by name. Returns `None` if the user does not exist.
    ///
    /// # Errors
    ///
    /// Fails if the user database cannot be read.
    pub fn of(name: &str) -> io::Result<Option<Self>> {
        let Some(user) = User::from_name(name)? else { return Ok(None) };
        let name = CString::new(name).map_err(io::Error::other)?;
        let groups = nix::unistd::getgrouplist(&name, user.gid)?;
        Ok(Some(Self { user: user.uid, group: user.gid, groups }))
    }

    /// Adds supplementary groups.
    #[must_use]
    pub fn with_groups(mut self, groups: &[u32]) -> Self {
        self.groups.extend(groups.iter().copied().map(Gid::from_raw));
        self
    }

    /// Permanently switches the process to this user and its groups.
    ///
    /// # Errors
    ///
    /// Fails if the caller is not root.
    pub fn assume(&self) -> io::Result<()> {
        nix::unistd::setgroups(&self.groups)?;
        nix::unistd::setgid(self.group)?;
        Ok(nix::unistd::setuid(self.user)?)
    }
}

/// Brings up the loopback device of the calling thread's network namespace.
pub(crate) fn bring_loopback_up() -> io::Result<()> {
    let socket = socket(AddressFamily::Inet, SockType::Datagram, SockFlag::SOCK_CLOEXEC, None)?;
    // SAFETY: all zeros is a valid `ifreq`, which consists of integers and a character array.
    let mut request: libc::ifreq = unsafe { std::mem::zeroed() };
    for (to, from) in request.ifr_name.iter_mut().zip(b"lo\0") {
        *to = *from as libc::c_char;
    }
    request.ifr_ifru.ifru_flags = (libc::IFF_UP | libc::IFF_RUNNING) as libc::c_short;
    // SAFETY: the socket is open, and `request` is the structure that this ioctl expects and outlives the
    // call.
    let result = unsafe { libc::ioctl(socket.as_raw_fd(), libc::SIOCSIFFLAGS as _, &request) };
    nix::errno::Errno::result(result)?;
    Ok(())
}
