//! Safe wrappers of the Windows API: job objects, processes, consoles and services. Empty on other systems.

#![cfg(windows)]

pub mod command;
pub mod console;
pub mod fs;
pub mod host;
mod job;
mod limits;
mod process;
pub mod service;

use std::ffi::OsStr;
use std::io;
use std::os::windows::ffi::OsStrExt;
use std::os::windows::io::{FromRawHandle, OwnedHandle};

pub use job::{Job, Usage};
pub use process::{Console, INTERRUPTED, KILLED, spawn};
use windows_sys::Win32::Foundation::{HANDLE, INVALID_HANDLE_VALUE};

// For OpenSSL 4, in programs that use the fetcher without libprocess. openssl-sys does not link this library.
#[link(name = "bcrypt")]
unsafe extern "system" {}

/// Converts the result of a call that returns zero on failure.
fn check(result: i32) -> io::Result<()> {
    if result == 0 { Err(io::Error::last_os_error()) } else { Ok(()) }
}

/// Takes ownership of the result of a call that opens a handle.
///
/// # Safety
///
/// The handle must be invalid, or have no other owner and be closable with `CloseHandle`.
unsafe fn own(handle: HANDLE) -> io::Result<OwnedHandle> {
    if handle.is_null() || handle == INVALID_HANDLE_VALUE {
        return Err(io::Error::last_os_error());
    }
    // SAFETY: guaranteed by the caller.
    Ok(unsafe { OwnedHandle::from_raw_handle(handle) })
}

/// Encodes text as NUL-terminated UTF-16.
fn wide(text: impl AsRef<OsStr>) -> Vec<u16> {
    text.as_ref().encode_wide().chain([0]).collect()
}
