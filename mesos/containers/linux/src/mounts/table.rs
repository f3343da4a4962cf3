//! The kernel's table of mounts.

use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::OsStringExt;
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, CWD, FileType, StatxAttributes, StatxFlags, statx};

/// To look at so many files takes as long as to read a short table.
const FEW: usize = 16;

/// The mounts at a directory and below it.
///
/// # Errors
///
/// `/proc` or the way to the directory cannot be read.
pub fn below(directory: &Path) -> io::Result<Vec<PathBuf>> {
    // The table grows with the containers of the machine.
    if is_small_and_plain(directory, &mut { FEW }) {
        return Ok(Vec::new());
    }
    let directory = match directory.canonicalize() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        path => path?,
    };
    let table = std::fs::read("/proc/self/mountinfo")?;
    let points =
        table.split(|byte| *byte == b'\n').filter_map(|line| line.split(|byte| *byte == b' ').nth(4));
    Ok(points.map(unescaped).filter(|point| point.starts_with(&directory)).collect())
}

/// Whether there are at most `left` files at a path and below it, and each is known to be no mount and no link.
fn is_small_and_plain(path: &Path, left: &mut usize) -> bool {
    let Some(fewer) = left.checked_sub(1) else { return false };
    *left = fewer;
    let Ok(file) = statx(CWD, path, AtFlags::SYMLINK_NOFOLLOW, StatxFlags::TYPE) else { return false };
    // Linux tells since 5.8.
    if !(file.stx_attributes_mask - file.stx_attributes).contains(StatxAttributes::MOUNT_ROOT) {
        return false;
    }
    match FileType::from_raw_mode(file.stx_mode.into()) {
        FileType::Directory => std::fs::read_dir(path).is_ok_and(|mut entries| {
            entries.all(|entry| entry.is_ok_and(|entry| is_small_and_plain(&entry.path(), left)))
        }),
        kind => kind != FileType::Symlink,
    }
}

/// Whether the mount that a directory lies in passes on what is mounted in it.
pub(super) fn is_shared(directory: &Path) -> io::Result<bool> {
    let (directory, table) = (directory.canonicalize()?, std::fs::read("/proc/self/mountinfo")?);
    let around = table.split(|byte| *byte == b'\n').filter_map(|line| {
        let mut fields = line.split(|byte| *byte == b' ').take_while(|field| *field != b"-");
        let point = fields.nth(4).map(unescaped).filter(|point| directory.starts_with(point))?;
        Some((point.as_os_str().len(), fields.any(|field| field.starts_with(b"shared:"))))
    });
    // Of several at one place, the last lies on top.
    Ok(around.max_by_key(|(length, _)| *length).is_some_and(|(_, is_shared)| is_shared))
}

/// The table writes blanks, tabs, line ends and backslashes as three octal digits.
fn unescaped(text: &[u8]) -> PathBuf {
    let mut path = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some((first, after)) = rest.split_first() {
        let digits = after.get(..3).and_then(|digits| std::str::from_utf8(digits).ok());
        let code = digits.and_then(|digits| u8::from_str_radix(digits, 8).ok());
        match (first, code) {
            (b'\\', Some(code)) => {
                path.push(code);
                rest = &after[3..];
            }
            _ => {
                path.push(*first);
                rest = after;
            }
        }
    }
    PathBuf::from(OsString::from_vec(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escaped_names_are_read() {
        assert_eq!(unescaped(b"/a\\040b\\134\\"), Path::new("/a b\\\\"));
        assert_eq!(unescaped(b"/plain"), Path::new("/plain"));
    }

    #[test]
    fn table_is_spared_only_for_a_few_files_that_are_no_mounts() {
        let directory = tempfile::tempdir().unwrap();
        let inner = directory.path().join("inner");
        std::fs::create_dir(&inner).unwrap();
        std::fs::write(inner.join("file"), "").unwrap();
        assert!(
            is_small_and_plain(directory.path(), &mut 3) && !is_small_and_plain(directory.path(), &mut 2)
        );
        assert!(!is_small_and_plain(Path::new("/proc"), &mut { usize::MAX }));
        std::os::unix::fs::symlink("/proc", inner.join("link")).unwrap();
        assert!(below(&inner.join("link")).unwrap().contains(&PathBuf::from("/proc")));
    }

    #[test]
    fn mounts_are_found() {
        assert!(below(Path::new("/")).unwrap().contains(&PathBuf::from("/proc")));
        assert!(below(Path::new("/no/such/directory")).unwrap().is_empty());
    }
}
