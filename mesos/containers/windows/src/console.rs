//! Consoles: Ctrl-C for other processes, and the size and mode of this process's terminal.

use std::io;
use std::os::windows::io::{AsRawHandle, RawHandle};
use std::sync::{Condvar, Mutex, PoisonError};
use std::time::Duration;

use windows_sys::Win32::System::Console::{
    AttachConsole, CONSOLE_SCREEN_BUFFER_INFO, CTRL_C_EVENT, ENABLE_ECHO_INPUT, ENABLE_LINE_INPUT,
    ENABLE_PROCESSED_INPUT, ENABLE_VIRTUAL_TERMINAL_INPUT, ENABLE_VIRTUAL_TERMINAL_PROCESSING, FreeConsole,
    GenerateConsoleCtrlEvent, GetConsoleCP, GetConsoleMode, GetConsoleScreenBufferInfo,
    SetConsoleCtrlHandler, SetConsoleMode,
};

use crate::check;

/// How long the sender of Ctrl-C waits for its own copy.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(5);

/// Whether the sender has received its own copy.
static DELIVERED: (Mutex<bool>, Condvar) = (Mutex::new(false), Condvar::new());

/// Held while Ctrl-C is sent.
static CONSOLE: Mutex<()> = Mutex::new(());

/// Returns whether this process has a console.
pub(crate) fn is_attached() -> bool {
    // SAFETY: the call has no arguments.
    unsafe { GetConsoleCP() != 0 }
}

/// Sends Ctrl-C to the other processes on this process's console. If it has none, this is [`interrupt`]. Blocks.
pub fn interrupt_others(pids: &[u32]) -> io::Result<()> {
    if !is_attached() {
        return interrupt(pids).map(drop);
    }
    let _console = CONSOLE.lock();
    broadcast()
}

/// Clears the attribute that makes this process and its future children ignore Ctrl-C.
pub(crate) fn enable_interrupts() {
    // SAFETY: no handler is passed.
    unsafe { SetConsoleCtrlHandler(None, 0) };
}

/// Sends Ctrl-C to all processes on the console of the first of `pids` that has one. Returns `false` if none has.
///
/// Blocks. The caller loses its own console, because it has to attach to theirs.
pub fn interrupt(pids: &[u32]) -> io::Result<bool> {
    let _console = CONSOLE.lock();
    // SAFETY: the call has no arguments.
    let detach = || unsafe { FreeConsole() };
    detach();
    // SAFETY: the call takes an integer.
    if !pids.iter().any(|pid| unsafe { AttachConsole(*pid) } != 0) {
        return Ok(false);
    }
    let sent = broadcast();
    detach();
    sent.map(|()| true)
}

fn broadcast() -> io::Result<()> {
    extern "system" fn handler(_event: u32) -> i32 {
        *DELIVERED.0.lock().unwrap_or_else(PoisonError::into_inner) = true;
        DELIVERED.1.notify_all();
        1
    }
    enable_interrupts();
    // SAFETY: the handler can run on any thread at any time.
    check(unsafe { SetConsoleCtrlHandler(Some(handler), 1) })?;
    *DELIVERED.0.lock().unwrap_or_else(PoisonError::into_inner) = false;
    // SAFETY: the call takes integers.
    check(unsafe { GenerateConsoleCtrlEvent(CTRL_C_EVENT, 0) })?;
    // Detaching removes the handler, after which a late event would terminate this process.
    let delivered = DELIVERED.0.lock().unwrap_or_else(PoisonError::into_inner);
    drop(DELIVERED.1.wait_timeout_while(delivered, DELIVERY_TIMEOUT, |delivered| !*delivered));
    Ok(())
}

/// Returns the rows and columns of the terminal, if standard output is one.
pub fn size() -> Option<(u32, u32)> {
    let mut info = CONSOLE_SCREEN_BUFFER_INFO::default();
    // SAFETY: `info` is valid for writing.
    check(unsafe { GetConsoleScreenBufferInfo(io::stdout().as_raw_handle(), &mut info) }).ok()?;
    let window = info.srWindow;
    Some((
        u32::from(window.Bottom.abs_diff(window.Top)) + 1,
        u32::from(window.Right.abs_diff(window.Left)) + 1,
    ))
}

/// Makes the terminal, if there is one, interpret escape sequences in standard output.
pub fn enable_escape_sequences() {
    let _ = change_mode(io::stdout().as_raw_handle(), |mode| mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
}

/// A guard that keeps standard input in raw mode.
#[derive(Debug)]
pub struct Raw {
    before: u32,
}

impl Raw {
    /// Enters raw mode. Returns `None` if standard input is not a terminal.
    pub fn enter() -> io::Result<Option<Self>> {
        if !io::IsTerminal::is_terminal(&io::stdin()) {
            return Ok(None);
        }
        let cooked = ENABLE_ECHO_INPUT | ENABLE_LINE_INPUT | ENABLE_PROCESSED_INPUT;
        let before =
            change_mode(io::stdin().as_raw_handle(), |mode| mode & !cooked | ENABLE_VIRTUAL_TERMINAL_INPUT)?;
        Ok(Some(Self { before }))
    }
}

impl Drop for Raw {
    fn drop(&mut self) {
        let _ = change_mode(io::stdin().as_raw_handle(), |_| self.before);
    }
}

/// Returns the previous mode.
fn change_mode(console: RawHandle, change: impl FnOnce(u32) -> u32) -> io::Result<u32> {
    let mut mode = 0;
    // SAFETY: the system validates the handle, and `mode` is valid for writing.
    check(unsafe { GetConsoleMode(console, &mut mode) })?;
    // SAFETY: the system validates the handle.
    check(unsafe { SetConsoleMode(console, change(mode)) })?;
    Ok(mode)
}
