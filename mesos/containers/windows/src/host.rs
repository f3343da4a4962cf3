//! Facts about the host.

use std::io;
use std::path::Path;
use std::ptr::null_mut;

use windows_sys::Win32::Storage::FileSystem::GetDiskFreeSpaceExW;
use windows_sys::Win32::System::SystemInformation::{
    ComputerNameDnsHostname, GetComputerNameExW, GlobalMemoryStatusEx, MEMORYSTATUSEX,
};
use windows_sys::Win32::System::Threading::{ALL_PROCESSOR_GROUPS, GetActiveProcessorCount};

use crate::{check, wide};

/// Returns the number of logical processors in all processor groups.
pub fn processors() -> u32 {
    // SAFETY: the call takes an integer.
    unsafe { GetActiveProcessorCount(ALL_PROCESSOR_GROUPS) }.max(1)
}

/// Returns the total and the available physical memory, in bytes.
pub fn memory() -> io::Result<(u64, u64)> {
    let mut status = MEMORYSTATUSEX { dwLength: size_of::<MEMORYSTATUSEX>() as u32, ..Default::default() };
    // SAFETY: `status` is valid for writing and states its size.
    check(unsafe { GlobalMemoryStatusEx(&mut status) })?;
    Ok((status.ullTotalPhys, status.ullAvailPhys))
}

/// Returns the total and the free space that this user has on the volume of a directory, in bytes.
pub fn disk(directory: &Path) -> io::Result<(u64, u64)> {
    let (path, mut total, mut free) = (wide(crate::fs::verbatim(&directory.join(""))?), 0, 0);
    // SAFETY: the path is NUL-terminated, and each output is valid for writing or null.
    check(unsafe { GetDiskFreeSpaceExW(path.as_ptr(), &mut free, &mut total, null_mut()) })?;
    Ok((total, free))
}

/// Returns the host's name in DNS, without its domain.
pub fn name() -> io::Result<String> {
    let mut name = [0; 256];
    let mut length = name.len() as u32;
    // SAFETY: `name` is valid for writing `length` units.
    check(unsafe { GetComputerNameExW(ComputerNameDnsHostname, name.as_mut_ptr(), &mut length) })?;
    Ok(String::from_utf16_lossy(&name[..length as usize]))
}
