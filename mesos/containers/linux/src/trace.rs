//! Following the system calls of a process, so that a test can cut it off before any one of them.

use std::io;

use nix::errno::Errno;

use crate::seccomp::names;

const OPTIONS: libc::c_int = libc::PTRACE_O_TRACESYSGOOD
    | libc::PTRACE_O_TRACECLONE
    | libc::PTRACE_O_TRACEFORK
    | libc::PTRACE_O_TRACEVFORK
    | libc::PTRACE_O_TRACEEXEC;
/// The signal of a thread that stands before or after a system call.
const AT_CALL: libc::c_int = libc::SIGTRAP | 0x80;

/// A system call that a thread is about to make.
#[derive(Debug, Clone, Copy)]
pub struct Call {
    /// The id of the thread.
    pub thread: u32,
    /// Such as `openat`.
    pub name: &'static str,
    /// As they are in the registers.
    pub arguments: [u64; 6],
}

/// A process that the calling thread follows, with the threads and processes that it starts. They stand still unless
/// [`next_call`](Self::next_call) is being called, and go on by themselves when the calling thread ends, which must have no
/// children of its own.
#[derive(Debug)]
pub struct Trace {
    process: libc::pid_t,
    /// The thread of the last call.
    held: Option<libc::pid_t>,
    follows: fn(u32) -> bool,
}

impl Trace {
    /// Begins to follow a process that has one thread. `follows` says of each process that has just executed a program
    /// whether it is of interest any more.
    ///
    /// # Errors
    ///
    /// There is no such process, or it may not be traced.
    pub fn of(process: u32, follows: fn(u32) -> bool) -> io::Result<Self> {
        let process = process as libc::pid_t;
        ask(libc::PTRACE_SEIZE.into(), process, OPTIONS)?;
        ask(libc::PTRACE_INTERRUPT.into(), process, 0)?;
        Ok(Self { process, held: None, follows })
    }

    /// Lets the last call be made, and waits for the next; `None` when the process has ended.
    ///
    /// # Errors
    ///
    /// Somebody else has waited for the process.
    pub fn next_call(&mut self) -> io::Result<Option<Call>> {
        // A thread that cannot be asked was killed meanwhile, which `wait` tells.
        let resume = |thread, signal| drop(ask(libc::PTRACE_SYSCALL.into(), thread, signal));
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
                    let _ = ask(libc::PTRACE_DETACH.into(), thread, 0);
                }
                Some((signal, 0)) => resume(thread, signal),
                Some(_) => resume(thread, 0),
            }
        }
    }
}

/// For requests whose data is a number.
fn ask(request: i64, thread: libc::pid_t, data: libc::c_int) -> io::Result<()> {
    // SAFETY: none of the requests that come here reads or writes memory of this process.
    Errno::result(unsafe { libc::ptrace(request as _, thread, 0usize, data as usize) })?;
    Ok(())
}

fn wait() -> io::Result<(libc::pid_t, libc::c_int)> {
    let mut status = 0;
    loop {
        // SAFETY: the status lives until the call returns.
        match Errno::result(unsafe { libc::waitpid(-1, &mut status, libc::__WALL | libc::__WNOTHREAD) }) {
            Err(Errno::EINTR) => {}
            thread => return Ok((thread?, status)),
        }
    }
}

/// The call before which a thread stands; `None` if it stands after one.
fn call(thread: libc::pid_t) -> Option<Call> {
    /// The beginning of `struct ptrace_syscall_info`.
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
    // SAFETY: the kernel writes no more than the size that it is told, and any bytes are a valid structure.
    unsafe { libc::ptrace(GET_SYSCALL_INFO.into(), thread, size_of::<Info>(), &raw mut info) };
    let name = (info.stop == ENTRY).then_some(info.number).and_then(names::name)?;
    Some(Call { thread: thread as u32, name, arguments: info.arguments })
}
