//! System call tracing, which lets a test kill a process just before any given call.

use std::io;

use nix::errno::Errno;

use crate::seccomp::name_of;

const OPTIONS: libc::c_int = libc::PTRACE_O_TRACESYSGOOD
    | libc::PTRACE_O_TRACECLONE
    | libc::PTRACE_O_TRACEFORK
    | libc::PTRACE_O_TRACEVFORK
    | libc::PTRACE_O_TRACEEXEC;
/// The stop signal reported at system call entry and exit.
const AT_CALL: libc::c_int = libc::SIGTRAP | 0x80;

/// A system call that a thread is about to make.
#[derive(Debug, Clone, Copy)]
pub struct Call {
    /// The thread ID.
    pub thread: u32,
    /// The name of the system call, such as `openat`.
    pub name: &'static str,
    /// The raw argument registers.
    pub arguments: [u64; 6],
}

/// A process traced by the calling thread, including the threads and processes that it starts. They run only
/// during [`next_call`](Self::next_call), and resume when the calling thread exits. The calling thread must
/// have no children of its own.
#[derive(Debug)]
pub struct Trace {
    process: libc::pid_t,
    /// The thread that is stopped at the most recent call.
    held: Option<libc::pid_t>,
    follows: fn(u32) -> bool,
}

impl Trace {
    /// Starts tracing a single-threaded process. After each `exec`, `follows` is called with the pid to
    /// decide whether to keep tracing it.
    ///
    /// # Errors
    ///
    /// Fails if the process does not exist or cannot be traced.
    pub fn of(process: u32, follows: fn(u32) -> bool) -> io::Result<Self> {
        let process = process as libc::pid_t;
        ptrace_request(libc::PTRACE_SEIZE.into(), process, OPTIONS)?;
        ptrace_request(libc::PTRACE_INTERRUPT.into(), process, 0)?;
        Ok(Self { process, held: None, follows })
    }

    /// Lets the previous call proceed and waits for the next. Returns `None` once the process has exited.
    ///
    /// # Errors
    ///
    /// Fails if another caller has already reaped the process.
    pub fn next_call(&mut self) -> io::Result<Option<Call>> {
        // If resuming fails, the thread was killed, which `wait` reports.
        let resume = |thread, signal| drop(ptrace_request(libc::PTRACE_SYSCALL.into(), thread, signal));
        if let Some(thread) = self.held.take() {
            resume(thread, 0);
        }
        loop {
            let (thread, status) = wait()?;
            match libc::WIFSTOPPED(status).then(|| (libc::WSTOPSIG(status), status >> 16)) {
                None if thread == self.process => return Ok(None),
                None => {}
                Some((AT_CALL, _)) => match call(thread) {
                    Some(call) => {
                        self.held = Some(thread);
                        return Ok(Some(call));
                    }
                    None => resume(thread, 0),
                },
                Some((_, libc::PTRACE_EVENT_EXEC)) if !(self.follows)(thread as u32) => {
                    let _ = ptrace_request(libc::PTRACE_DETACH.into(), thread, 0);
                }
                Some((signal, 0)) => resume(thread, signal),
                Some(_) => resume(thread, 0),
            }
        }
    }
}

/// Makes a `ptrace` request whose data argument is an integer.
fn ptrace_request(request: i64, thread: libc::pid_t, data: libc::c_int) -> io::Result<()> {
    // SAFETY: none of the requests passed to this function reads or writes this process's memory.
    Errno::result(unsafe { libc::ptrace(request as _, thread, 0usize, data as usize) })?;
    Ok(())
}

fn wait() -> io::Result<(libc::pid_t, libc::c_int)> {
    let mut status = 0;
    loop {
        // SAFETY: `status` outlives the call.
        match Errno::result(unsafe { libc::waitpid(-1, &mut status, libc::__WALL | libc::__WNOTHREAD) }) {
            Err(Errno::EINTR) => {}
            thread => return Ok((thread?, status)),
        }
    }
}

/// Returns the call that `thread` is about to make, or `None` if it is stopped at a call's exit.
fn call(thread: libc::pid_t) -> Option<Call> {
    /// The prefix of `struct ptrace_syscall_info`.
    #[repr(C)]
    #[derive(Default)]
    struct Info {
        stop: u8,
        architecture: u32,
        pointers: [u64; 2],
        number: i64,
        arguments: [u64; 6],
    }
    const GET_SYSCALL_INFO: u16 = 0x420e;
    const ENTRY: u8 = 1;
    let mut info = Info::default();
    // SAFETY: the kernel writes at most the size passed, and any bit pattern is a valid `Info`.
    unsafe { libc::ptrace(GET_SYSCALL_INFO.into(), thread, size_of::<Info>(), &raw mut info) };
    let name = (info.stop == ENTRY).then_some(info.number).and_then(name_of)?;
    Some(Call { thread: thread as u32, name, arguments: info.arguments })
}
