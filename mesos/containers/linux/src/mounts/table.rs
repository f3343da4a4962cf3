//! The kernel's mount table.

use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::path::{Path, PathBuf};

use procfs_core::process::{MountInfo, MountOptFields};
use rustix::fs::{AtFlags, CWD, FileType, StatxAttributes, StatxFlags, statx};

pub(crate) const TABLE: &str = "/proc/self/mountinfo";

/// Checking this many files takes about as long as reading a short mount table.
const SCAN_FILES_MAX: usize = 16;

/// Returns the mount points at or under `directory`.
///
/// # Errors
///
/// Fails if `/proc` cannot be read or the path cannot be resolved.
pub fn below(directory: &Path) -> io::Result<Vec<PathBuf>> {
    // Avoid reading the table if possible, since it grows with the number of containers on the host.
    if is_small_and_plain(directory, &mut { SCAN_FILES_MAX }) {
        return Ok(Vec::new());
    }
    let directory = match directory.canonicalize() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        path => path?,
    };
    let table = std::fs::read(TABLE)?;
    Ok(parse(&table).map(|mount| mount.mount_point).filter(|point| point.starts_with(&directory)).collect())
}

/// Returns whether the tree at `path` has at most `left` files, each known to be neither a mount point nor a
/// symlink.
fn is_small_and_plain(path: &Path, left: &mut usize) -> bool {
    let Some(fewer) = left.checked_sub(1) else { return false };
    *left = fewer;
    let Ok(file) = statx(CWD, path, AtFlags::SYMLINK_NOFOLLOW, StatxFlags::TYPE) else { return false };
    // This attribute is available since Linux 5.8.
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

/// Returns whether the mount that contains `directory` has shared propagation.
pub(super) fn is_shared(directory: &Path) -> io::Result<bool> {
    let (directory, table) = (directory.canonicalize()?, std::fs::read(TABLE)?);
    let around = parse(&table).filter(|mount| directory.starts_with(&mount.mount_point));
    // If several mounts have the same mount point, the last one is on top.
    let nearest = around.max_by_key(|mount| mount.mount_point.as_os_str().len());
    Ok(nearest.is_some_and(|mount| mount.opt_fields.iter().any(|it| matches!(it, MountOptFields::Shared(_)))))
}

/// Parses the contents of [`TABLE`], and skips lines that describe no mount.
pub(crate) fn parse(table: &[u8]) -> impl Iterator<Item = MountInfo> {
    table.split(|byte| *byte == b'\n').filter_map(|line| {
        let mount = MountInfo::from_line(&escaped(line)).ok()?;
        Some(MountInfo { mount_point: unescaped(mount.mount_point.as_os_str().as_bytes()), ..mount })
    })
}

/// Escapes the bytes that are not UTF-8, which `procfs-core` does not accept.
fn escaped(line: &[u8]) -> String {
    let mut text = String::with_capacity(line.len());
    for chunk in line.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|byte| format!("\\{byte:03o}")));
    }
    text
}

/// Decodes the three-digit octal escapes that the table uses for spaces, tabs, newlines and backslashes.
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
    fn octal_escapes_are_decoded() {
        assert_eq!(unescaped(b"/a\\040b\\134\\"), Path::new("/a b\\\\"));
        assert_eq!(unescaped(b"/plain"), Path::new("/plain"));
    }

    #[test]
    fn mount_points_can_have_any_bytes() {
        let table = b"1 0 0:1 / /a\\040(b)\\012\\134040\r rw shared:1 - tmpfs  rw\n\
                      no mount\n\
                      2 1 0:2 /\xfe /\xff\xc3\xa9 rw future:1 - 9p \xfd rw,path=a b\n";
        let points: Vec<_> =
            parse(table).map(|mount| mount.mount_point.into_os_string().into_vec()).collect();
        assert_eq!(points, [&b"/a (b)\n\\040\r"[..], b"/\xff\xc3\xa9"]);
    }

    #[test]
    fn table_is_skipped_only_for_small_trees_without_mounts() {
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
