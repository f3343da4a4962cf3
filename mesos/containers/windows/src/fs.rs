//! Links, long paths and file identity.

use std::ffi::OsString;
use std::fs::{self, File};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io;
use std::os::windows::ffi::{OsStrExt, OsStringExt};
use std::os::windows::fs::{OpenOptionsExt, symlink_dir, symlink_file};
use std::os::windows::io::AsRawHandle;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use windows_sys::Win32::Foundation::LocalFree;
use windows_sys::Win32::Security::Authorization::{
    ConvertStringSecurityDescriptorToSecurityDescriptorW, SDDL_REVISION_1,
};
use windows_sys::Win32::Security::{DACL_SECURITY_INFORMATION, SetFileSecurityW};
use windows_sys::Win32::Storage::FileSystem::{
    BY_HANDLE_FILE_INFORMATION, FILE_FLAG_BACKUP_SEMANTICS, FILE_FLAG_OPEN_REPARSE_POINT,
    FILE_WRITE_ATTRIBUTES, GetFileInformationByHandle, GetFinalPathNameByHandleW, GetShortPathNameW,
};

use crate::{check, wide};

/// The longest working directory that is used as it is. It leaves room for file names within the 260 characters that
/// many programs are limited to.
const DIRECTORY_LENGTH_MAX: usize = 220;

/// Opens directories too, and a link instead of its target.
const ANY_ENTRY: u32 = FILE_FLAG_BACKUP_SEMANTICS | FILE_FLAG_OPEN_REPARSE_POINT;

/// Removes the `\\?\` prefix, which many programs do not accept. The standard library adds it to long paths.
fn without_verbatim_prefix(path: PathBuf) -> PathBuf {
    match path.to_str().and_then(|text| text.strip_prefix(r"\\?\")) {
        Some(rest) if rest.get(1..2) == Some(":") => rest.into(),
        Some(rest) => {
            rest.strip_prefix("UNC").map_or_else(|| path.clone(), |share| format!(r"\{share}").into())
        }
        None => path,
    }
}

/// Returns the absolute path with the `\\?\` prefix, which lifts the length limit.
pub(crate) fn verbatim(path: &Path) -> io::Result<String> {
    let path = without_verbatim_prefix(std::path::absolute(path)?).display().to_string();
    Ok(path.strip_prefix(r"\\").map_or_else(|| format!(r"\\?\{path}"), |share| format!(r"\\?\UNC\{share}")))
}

/// Lets only its owner, administrators and the system open a directory and the files that will be created in it.
pub fn make_private(directory: &Path) -> io::Result<()> {
    let (path, text) =
        (wide(verbatim(directory)?), wide("D:P(A;OICI;FA;;;OW)(A;OICI;FA;;;BA)(A;OICI;FA;;;SY)"));
    let mut descriptor = std::ptr::null_mut();
    // SAFETY: The text ends with a null, and the size is optional.
    check(unsafe {
        ConvertStringSecurityDescriptorToSecurityDescriptorW(
            text.as_ptr(),
            SDDL_REVISION_1,
            &raw mut descriptor,
            std::ptr::null_mut(),
        )
    })?;
    // SAFETY: The path ends with a null, and the descriptor is valid.
    let outcome = check(unsafe { SetFileSecurityW(path.as_ptr(), DACL_SECURITY_INFORMATION, descriptor) });
    // SAFETY: The conversion has allocated it, and it is not used again.
    unsafe { LocalFree(descriptor) };
    outcome
}

/// Returns the absolute path without links and without the `\\?\` prefix.
pub fn canonicalize(path: &Path) -> io::Result<PathBuf> {
    path.canonicalize().map(without_verbatim_prefix).or_else(|_| {
        // Some file system drivers cannot report the path of a handle. This call also rules out a cycle of links.
        path.metadata()?;
        let path = without_verbatim_prefix(std::path::absolute(path)?);
        let Some((parent, name)) = path.parent().zip(path.file_name()) else { return Ok(path) };
        let parent = canonicalize(parent)?;
        if path.is_symlink() { canonicalize(&parent.join(path.read_link()?)) } else { Ok(parent.join(name)) }
    })
}

/// Returns a path to `directory` that is short enough for a working directory: its own, its 8.3 form, or a link.
pub(crate) fn short_directory(directory: &Path) -> io::Result<PathBuf> {
    let fits = |path: &Path| path.as_os_str().encode_wide().count() <= DIRECTORY_LENGTH_MAX;
    if fits(directory) {
        return Ok(directory.to_owned());
    }
    let long = wide(verbatim(directory)?);
    // SAFETY: the path is NUL-terminated, and the buffer is valid for its length.
    let short = read_path(|buffer| unsafe {
        GetShortPathNameW(long.as_ptr(), buffer.as_mut_ptr(), buffer.len() as u32)
    });
    match short {
        Ok(short) if fits(&short) => Ok(short),
        _ => temporary_link(directory).map_err(|error| {
            let problem = format!("the working directory is too long, and linking to it failed: {error}");
            io::Error::new(error.kind(), problem)
        }),
    }
}

/// Links to `directory` from the temporary directory, and removes such links whose targets are gone.
fn temporary_link(directory: &Path) -> io::Result<PathBuf> {
    let links = std::env::temp_dir().join("mesos.links");
    fs::create_dir_all(&links)?;
    for entry in fs::read_dir(&links)?.flatten().filter(|entry| !entry.path().exists()) {
        let _ = fs::remove_dir(entry.path());
    }
    let mut hasher = DefaultHasher::new();
    directory.hash(&mut hasher);
    let path = links.join(format!("{:016x}", hasher.finish()));
    match link(directory, &path) {
        Err(error) if canonicalize(&path).ok() != Some(canonicalize(directory)?) => Err(error),
        _ => Ok(path),
    }
}

/// Calls a function that fills a buffer with a path and returns its length.
fn read_path(fill: impl FnOnce(&mut [u16]) -> u32) -> io::Result<PathBuf> {
    let mut buffer = vec![0; 1 << 15];
    let length = fill(&mut buffer);
    check(length.cast_signed())?;
    let path = buffer.get(..length as usize).ok_or(io::ErrorKind::InvalidFilename)?;
    Ok(without_verbatim_prefix(OsString::from_wide(path).into()))
}

/// Creates a symbolic link, which needs a privilege or developer mode. Without those, a directory gets a junction.
pub fn link(target: &Path, path: &Path) -> io::Result<()> {
    if path.symlink_metadata().is_ok() {
        return Err(io::ErrorKind::AlreadyExists.into());
    }
    let verify = |()| match path.is_symlink() {
        true => Ok(()),
        false => Err(io::Error::new(io::ErrorKind::Unsupported, "the file system does not support links")),
    };
    let resolved = path.with_file_name(target);
    if !resolved.is_dir() {
        return symlink_file(target, path).and_then(verify);
    }
    symlink_dir(target, path).and_then(verify).or_else(|symlink_error| {
        junction::create(&resolved, path).and_then(verify).map_err(|error| {
            // A junction starts as an empty directory.
            if error.kind() != io::ErrorKind::AlreadyExists {
                let _ = fs::remove_dir(path);
            }
            io::Error::new(symlink_error.kind(), format!("{symlink_error}; a junction also failed: {error}"))
        })
    })
}

/// Opens a file, directory or link for reading.
pub fn open_entry(path: &Path) -> io::Result<File> {
    File::options().read(true).custom_flags(ANY_ENTRY).open(path)
}

/// Sets the modification time of a file, directory or link.
pub fn set_modified(path: &Path, time: SystemTime) -> io::Result<()> {
    File::options().access_mode(FILE_WRITE_ATTRIBUTES).custom_flags(ANY_ENTRY).open(path)?.set_modified(time)
}

/// Returns the canonical path of an open file.
pub fn final_path(file: &File) -> io::Result<PathBuf> {
    // SAFETY: the handle is open, and the buffer is valid for its length.
    read_path(|buffer| unsafe {
        GetFinalPathNameByHandleW(file.as_raw_handle(), buffer.as_mut_ptr(), buffer.len() as u32, 0)
    })
}

/// Returns the number that identifies a file on its volume.
pub fn file_index(path: &Path) -> io::Result<u64> {
    let (file, mut info) = (open_entry(path)?, BY_HANDLE_FILE_INFORMATION::default());
    // SAFETY: the handle is open, and `info` is valid for writing.
    check(unsafe { GetFileInformationByHandle(file.as_raw_handle(), &mut info) })?;
    Ok(u64::from(info.nFileIndexHigh) << 32 | u64::from(info.nFileIndexLow))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verbatim_prefix_is_removed_from_drives_and_shares() {
        let volume = r"\\?\Volume{1}\a";
        for (path, plain) in
            [(r"\\?\C:\a", r"C:\a"), (r"\\?\UNC\h\s", r"\\h\s"), (r"C:\a", r"C:\a"), (volume, volume)]
        {
            assert_eq!(without_verbatim_prefix(path.into()).to_str(), Some(plain));
        }
    }
}
