//! What a process does to itself.

use std::ffi::{CString, OsStr};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;

use nix::sys::socket::{AddressFamily, SockFlag, SockType, socket};
use nix::unistd::{ForkResult, Gid, Pid, Uid, User};

/// Which of the two processes after a [`fork`] this is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Forked {
    /// The one that was there before, and the id of the other.
    Parent(Pid),
    /// The new one.
    Child,
}

/// Makes a second process like this one.
///
/// # Errors
///
/// The process has more than one thread: the others would be missing in the copy, with whatever they held.
pub fn fork() -> io::Result<Forked> {
    require_one_thread()?;
    // SAFETY: there is no other thread that could hold a lock or be in the middle of something, and none can have
    // been started since, as only this one could do that.
    match unsafe { nix::unistd::fork() }? {
        ForkResult::Parent { child } => Ok(Forked::Parent(child)),
        ForkResult::Child => Ok(Forked::Child),
    }
}

/// Ends a [copy](fork) of a process, without what libraries do at the end of a program: that is the original's to do, and
/// would write to pages that both share. What a buffer holds is lost.
pub fn exit(code: i32) -> ! {
    // SAFETY: it takes a number, and does not return.
    unsafe { libc::_exit(code) }
}

/// Restores the default action of every signal but `SIGPIPE`. An ignored signal stays ignored across `exec`, so a
/// container would otherwise inherit it from the agent, for example under `nohup`. `SIGPIPE` is restored by
/// [`std::process::Command`].
///
/// # Errors
///
/// The process has more than one thread.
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
    // As to any directory there are two links, and one more for each directory in it.
    match std::fs::metadata("/proc/self/task")?.nlink().saturating_sub(2) {
        1 => Ok(()),
        threads => {
            Err(io::Error::other(format!("this takes a process with one thread, and it has {threads}")))
        }
    }
}

/// The last arguments of this process, and of its copies, where `ps` and `/proc/<pid>/cmdline` find them.
#[derive(Debug, Clone, Copy)]
pub struct Title {
    address: usize,
    length: usize,
}

impl Title {
    /// The place of so many of them. It must be looked for before one was replaced.
    ///
    /// # Errors
    ///
    /// `/proc` does not tell.
    pub fn of_last(count: usize) -> io::Result<Self> {
        /// `arg_start` in proc_pid_stat(5), counted from behind the name; `arg_end` follows.
        const START: usize = 48 - 3;
        let length: usize = std::env::args_os().rev().take(count).map(|argument| argument.len() + 1).sum();
        let stat = std::fs::read("/proc/self/stat")?;
        let fields = String::from_utf8_lossy(stat.rsplit(|byte| *byte == b')').next().unwrap_or_default());
        let mut bounds = fields.split_whitespace().skip(START).map_while(|bound| bound.parse::<usize>().ok());
        let bounds = bounds.next().zip(bounds.next());
        let address =
            bounds.and_then(|(start, end)| end.checked_sub(length).filter(|address| *address >= start));
        let address =
            address.ok_or_else(|| io::Error::other("/proc does not tell where the arguments are"))?;
        Ok(Self { address, length })
    }

    /// Puts others in their place, with empty ones behind them. [`std::env::args`] has as many as before, of which those
    /// that were replaced mean nothing.
    ///
    /// # Errors
    ///
    /// They are longer than the first ones were, or the process has more than one thread.
    pub fn set(self, arguments: &[&OsStr]) -> io::Result<()> {
        let mut bytes = arguments.join(OsStr::new("\0")).into_encoded_bytes();
        if bytes.len() >= self.length {
            return Err(io::ErrorKind::ArgumentListTooLong.into());
        }
        bytes.resize(self.length, 0);
        require_one_thread()?;
        let place = std::ptr::with_exposed_provenance_mut(self.address);
        // SAFETY: the kernel has put the arguments there, above the stack, for as long as the program runs. Nobody holds a
        // reference to them: std copies them when asked, up to a zero byte, and no other thread can be doing that.
        unsafe { std::ptr::copy_nonoverlapping(bytes.as_ptr(), place, self.length) };
        Ok(())
    }
}

/// A user with all groups, looked up while the machine's own files can still be seen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// The user.
    pub user: Uid,
    /// The first group.
    pub group: Gid,
    /// All groups.
    pub groups: Vec<Gid>,
}

impl Identity {
    /// Looks a user up by name; `None` if there is none.
    ///
    /// # Errors
    ///
    /// The tables of users cannot be read.
    pub fn of(name: &str) -> io::Result<Option<Self>> {
        let Some(user) = User::from_name(name)? else { return Ok(None) };
        let name = CString::new(name).map_err(io::Error::other)?;
        let groups = nix::unistd::getgrouplist(&name, user.gid)?;
        Ok(Some(Self { user: user.uid, group: user.gid, groups }))
    }

    /// Becomes this user for good.
    ///
    /// # Errors
    ///
    /// It takes root.
    pub fn assume(&self) -> io::Result<()> {
        nix::unistd::setgroups(&self.groups)?;
        nix::unistd::setgid(self.group)?;
        Ok(nix::unistd::setuid(self.user)?)
    }
}

/// Brings up the loopback device of the calling thread's network namespace.
pub(crate) fn bring_loopback_up() -> io::Result<()> {
    let socket = socket(AddressFamily::Inet, SockType::Datagram, SockFlag::SOCK_CLOEXEC, None)?;
    // SAFETY: all zero is a valid `ifreq`: numbers and an array of characters.
    let mut request: libc::ifreq = unsafe { std::mem::zeroed() };
    for (to, from) in request.ifr_name.iter_mut().zip(b"lo\0") {
        *to = *from as libc::c_char;
    }
    request.ifr_ifru.ifru_flags = (libc::IFF_UP | libc::IFF_RUNNING) as libc::c_short;
    // SAFETY: the socket is open, and the request is what this call takes, and lives until it returns.
    let result = unsafe { libc::ioctl(socket.as_raw_fd(), libc::SIOCSIFFLAGS as _, &request) };
    nix::errno::Errno::result(result)?;
    Ok(())
}
