//! Being the parent of a command: passing signals on to it, and waiting for it and for the orphans that it leaves.

use std::convert::Infallible;
use std::ffi::{c_int, c_void};
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{BorrowedFd, RawFd};

use nix::errno::Errno;
use nix::sys::prctl;
use nix::sys::signal::{SigSet, Signal, kill};
use nix::unistd::Pid;
use rustix::process::{WaitOptions, wait};

use crate::process::{exit, require_one_thread};

/// What a child may use of its stack. It counts for a limit on data that the child sets itself.
const STACK_BYTES: usize = 256 << 10;

/// What lies below that and cannot be touched: more than the longest list of arguments, which `execvp` may put there at once.
const GUARD_BYTES: usize = 8 << 20;

/// What a round of waiting has found.
#[derive(Debug, Default)]
pub struct Reaped {
    /// The wait status of the command, if it is among those that have ended.
    pub status: Option<i32>,
    /// No child is left, whether it runs or not.
    pub none_left: bool,
}

/// Waits for all children that have ended.
pub fn reap(command: Option<Pid>) -> Reaped {
    let mut reaped = Reaped::default();
    loop {
        // Not by nix, which has no names for real-time signals, and loses the end of a child that one has killed.
        let (pid, status) = match wait(WaitOptions::NOHANG) {
            // A child that has made this process its tracer is also told of when it stops.
            Ok(Some((_, status))) if status.stopped() => continue,
            Ok(Some((pid, status))) => (Pid::from_raw(pid.as_raw_nonzero().get()), status.as_raw()),
            Ok(None) => return reaped,
            Err(rustix::io::Errno::CHILD) => return Reaped { none_left: true, ..reaped },
            Err(_) => continue,
        };
        if Some(pid) == command {
            reaped.status = Some(status);
        }
    }
}

/// Passes a signal on, or reaps children; returns the wait status of the command if that is among them.
pub fn take_signal(command: Pid, signal: Signal) -> Option<i32> {
    if signal == Signal::SIGCHLD {
        return reap(Some(command)).status;
    }
    let _ = kill(command, signal);
    None
}

/// What a process becomes that does nothing but [take signals](take_signal) until its command has ended, as process 1 of a
/// container does.
#[derive(Debug)]
pub struct Reaper<'a> {
    /// Those that it takes, `SIGCHLD` among them. They must be blocked.
    pub signals: SigSet,
    /// Where it writes the command's wait status in the end, in decimal digits.
    pub report: BorrowedFd<'a>,
    /// What stands before that, in the same write; 32 bytes at most.
    pub prefix: &'a str,
    /// A descriptor that only the command is to have.
    pub given_away: Option<RawFd>,
    /// Where the child has its memory from.
    pub memory: Memory,
}

/// Where the child of a [`Reaper`] has its memory from until it turns into another program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Memory {
    /// It has a copy, as after `fork`.
    Copied,
    /// It uses that of its parent, as with `posix_spawn`: to make a copy and throw it away is a good part of what a short
    /// container costs.
    Lent,
}

impl Memory {
    /// Lent, unless the machine lets a user look into a process that has just become that user: through the child it would
    /// get at the parent, which keeps its rights. To be asked while `/proc` is the machine's.
    #[must_use]
    pub fn cheapest() -> Self {
        let mut mode = [0];
        let read = File::open("/proc/sys/fs/suid_dumpable").and_then(|mut file| file.read_exact(&mut mode));
        if read.is_ok() && mode != *b"1" { Self::Lent } else { Self::Copied }
    }
}

impl Reaper<'_> {
    /// Starts a child that runs `command`, which is to turn into another program, and ends when that has ended. Returns only
    /// why there is no child: this process has more than one thread, or the kernel refuses.
    ///
    /// This process stands still until the child has turned into that program; signals for the child wait so long.
    pub fn start<F: FnOnce() -> Infallible>(self, command: F) -> io::Error {
        extern "C" fn enter<F: FnOnce() -> Infallible>(command: *mut c_void) -> c_int {
            // SAFETY: it is the variable below, whose function does not go on while this one runs.
            let command = unsafe { &mut *command.cast::<Option<F>>() };
            command.take().map_or(1, |command| match command() {})
        }

        // Who may look into the child once it has fewer capabilities is not to get at this memory. Its `exec` undoes that.
        let hide = || prctl::set_dumpable(false).map_err(io::Error::from);
        let stack = match require_one_thread().and_then(|()| hide()).and_then(|()| Stack::new()) {
            Ok(stack) => stack,
            Err(error) => return error,
        };
        let mut command = Some(command);
        let lent = if self.memory == Memory::Lent { libc::CLONE_VM } else { 0 };
        let flags = lent | libc::CLONE_VFORK | libc::SIGCHLD;
        // SAFETY: the child has a stack of its own, and nobody else uses the memory while it does: there is no other thread,
        // and this one is held. The child may stop anywhere, holding locks or in the middle of an allocation. So from then
        // on this process makes system calls with what is in this frame, and neither allocates, nor locks, nor returns.
        let child = unsafe { libc::clone(enter::<F>, stack.top(), flags, (&raw mut command).cast()) };
        match Errno::result(child) {
            Ok(child) => {
                drop(stack);
                // Its namespaces are entered by way of `/proc`. That takes one more capability if this fails.
                let _ = prctl::set_dumpable(true);
                self.attend(Pid::from_raw(child))
            }
            Err(error) => error.into(),
        }
    }

    fn attend(self, command: Pid) -> ! {
        if let Some(descriptor) = self.given_away {
            // SAFETY: whoever owns it does not run again in this process.
            unsafe { libc::close(descriptor) };
        }
        let status = loop {
            if let Some(status) = self.signals.wait().ok().and_then(|signal| take_signal(command, signal)) {
                break status;
            }
        };
        let mut text = io::Cursor::new([0; 48]);
        if write!(text, "{}{status}", self.prefix).is_ok() {
            // Nobody else could be told.
            let _ = nix::unistd::write(self.report, &text.get_ref()[..text.position() as usize]);
        }
        exit(0)
    }
}

/// Memory on which a child runs.
struct Stack(*mut c_void);

impl Stack {
    fn new() -> io::Result<Self> {
        let flags = libc::MAP_PRIVATE | libc::MAP_ANONYMOUS | libc::MAP_STACK | libc::MAP_NORESERVE;
        let bytes = GUARD_BYTES + STACK_BYTES;
        // SAFETY: the kernel chooses a place where there is nothing.
        let place = unsafe { libc::mmap(std::ptr::null_mut(), bytes, libc::PROT_NONE, flags, -1, 0) };
        let stack = Self(Errno::result(place)?);
        let (bottom, access) = (stack.0.wrapping_byte_add(GUARD_BYTES), libc::PROT_READ | libc::PROT_WRITE);
        // SAFETY: that is within what was just mapped.
        Errno::result(unsafe { libc::mprotect(bottom, STACK_BYTES, access) })?;
        Ok(stack)
    }

    fn top(&self) -> *mut c_void {
        self.0.wrapping_byte_add(GUARD_BYTES + STACK_BYTES)
    }
}

impl Drop for Stack {
    fn drop(&mut self) {
        // SAFETY: it is ours, and no child runs on it any more.
        unsafe { libc::munmap(self.0, GUARD_BYTES + STACK_BYTES) };
    }
}

#[cfg(test)]
mod tests {
    use std::os::fd::AsFd;

    use super::*;

    #[test]
    fn process_with_other_threads_gets_no_child() {
        let (_reader, writer) = io::pipe().unwrap();
        let start = || {
            let reaper = Reaper {
                signals: SigSet::empty(),
                report: writer.as_fd(),
                prefix: "",
                given_away: None,
                memory: Memory::Lent,
            };
            reaper.start(|| exit(1))
        };
        let error = std::thread::scope(|scope| scope.spawn(start).join().unwrap());
        assert!(error.to_string().contains("a process with one thread"), "{error}");
    }
}
