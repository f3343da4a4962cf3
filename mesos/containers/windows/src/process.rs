//! Starting a process inside job objects.

use std::io;
use std::os::windows::io::AsRawHandle;

use tokio::process::{Child, Command};
use windows_sys::Win32::Foundation::STATUS_CONTROL_C_EXIT;
use windows_sys::Win32::System::Diagnostics::ToolHelp::{
    CreateToolhelp32Snapshot, TH32CS_SNAPTHREAD, THREADENTRY32, Thread32First, Thread32Next,
};
use windows_sys::Win32::System::ProcessStatus::{K32GetProcessMemoryInfo, PROCESS_MEMORY_COUNTERS};
use windows_sys::Win32::System::Threading::{
    CREATE_NO_WINDOW, CREATE_SUSPENDED, DETACHED_PROCESS, OpenProcess, OpenThread,
    PROCESS_QUERY_LIMITED_INFORMATION, ResumeThread, THREAD_SUSPEND_RESUME,
};

use crate::{Job, check, console, own};

/// The exit code after [`Job::kill`]: an application-defined error status.
pub const KILLED: u32 = 0xE04D_0009;

/// The exit code of a process that does not handle Ctrl-C.
pub const INTERRUPTED: u32 = STATUS_CONTROL_C_EXIT.cast_unsigned();

/// The console of a new process. Ctrl-C goes to all processes on a console, but a service has memory for few consoles.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Console {
    /// A hidden one, for [`console::interrupt`].
    Own,
    /// That of the caller, for [`console::interrupt_others`]. If the caller has none, a hidden one.
    Shared,
    /// None. A program that it starts would get a visible one.
    Detached,
}

/// Starts a process in nested jobs, outermost first. It runs no code before it is in all of them.
pub fn spawn<'a>(
    command: std::process::Command,
    console: Console,
    jobs: impl IntoIterator<Item = &'a Job>,
) -> io::Result<Child> {
    let flags = match console {
        Console::Shared if console::is_attached() => 0,
        Console::Own | Console::Shared => CREATE_NO_WINDOW,
        Console::Detached => DETACHED_PROCESS,
    };
    console::enable_interrupts();
    let child = Command::from(command).creation_flags(CREATE_SUSPENDED | flags).kill_on_drop(true).spawn()?;
    let (handle, pid) = child.raw_handle().zip(child.id()).ok_or(io::ErrorKind::NotFound)?;
    jobs.into_iter().try_for_each(|job| job.assign(handle))?;
    resume(pid)?;
    Ok(child)
}

/// Resumes the threads of a process. The standard library does not expose the handle of the main thread.
fn resume(pid: u32) -> io::Result<()> {
    // SAFETY: the call takes integers, and the handle is new.
    let snapshot = unsafe { own(CreateToolhelp32Snapshot(TH32CS_SNAPTHREAD, 0)) }?;
    let mut entry = THREADENTRY32 { dwSize: size_of::<THREADENTRY32>() as u32, ..Default::default() };
    let mut result = Err(io::Error::other("the new process has no thread"));
    // SAFETY: the handle is open, and `entry` states its size.
    let mut found = unsafe { Thread32First(snapshot.as_raw_handle(), &mut entry) };
    while found != 0 {
        if entry.th32OwnerProcessID == pid {
            result = result.or(resume_thread(entry.th32ThreadID));
        }
        // SAFETY: as above.
        found = unsafe { Thread32Next(snapshot.as_raw_handle(), &mut entry) };
    }
    result
}

fn resume_thread(id: u32) -> io::Result<()> {
    // SAFETY: the call takes integers, and the handle is new.
    let thread = unsafe { own(OpenThread(THREAD_SUSPEND_RESUME, 0, id)) }?;
    // SAFETY: the handle is open.
    check(i32::from(unsafe { ResumeThread(thread.as_raw_handle()) } != u32::MAX))
}

/// Returns the size of a process's working set, in bytes.
pub(crate) fn working_set(pid: u32) -> io::Result<u64> {
    // SAFETY: the call takes integers, and the handle is new.
    let process = unsafe { own(OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, 0, pid)) }?;
    let mut counters = PROCESS_MEMORY_COUNTERS::default();
    let size = size_of_val(&counters) as u32;
    // SAFETY: `counters` is valid for writing `size` bytes.
    check(unsafe { K32GetProcessMemoryInfo(process.as_raw_handle(), &mut counters, size) })?;
    Ok(counters.WorkingSetSize as u64)
}
