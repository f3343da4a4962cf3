//! Mounts and loop devices, managed with util-linux commands.

use std::fs;
use std::io::ErrorKind;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use libprocess_grpc::Status;

use crate::commands::run;
use crate::store::failed;

/// Returns whether `path` is a mount point.
pub(crate) fn is_mounted(path: &Path) -> Result<bool, Status> {
    let failed = |error| {
        Status::internal(format!("failed to check whether '{}' is a mount point: {error}", path.display()))
    };
    let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else { return Ok(false) };
    // The mount table has canonical paths, but the parent directory may contain symbolic links.
    let path = match parent.canonicalize() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
        parent => parent.map_err(failed)?.join(name),
    };
    let table = fs::read("/proc/self/mountinfo").map_err(failed)?;
    // The mount point is the fifth field of a line.
    let points =
        table.split(|byte| *byte == b'\n').filter_map(|line| line.split(|byte| *byte == b' ').nth(4));
    Ok(points.map(unescape).any(|point| point == path.as_os_str().as_bytes()))
}

/// Decodes the octal escapes (a backslash and three digits) that `mountinfo` uses for whitespace and other
/// special characters.
fn unescape(field: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(field.len());
    let mut rest = field;
    while let [first, tail @ ..] = rest {
        let octal = tail.get(..3).and_then(|digits| std::str::from_utf8(digits).ok());
        match octal.and_then(|digits| u8::from_str_radix(digits, 8).ok()).filter(|_| *first == b'\\') {
            Some(byte) => {
                out.push(byte);
                rest = &tail[3..];
            }
            None => {
                out.push(*first);
                rest = tail;
            }
        }
    }
    out
}

/// Bind-mounts `from` at `to`.
pub(crate) fn bind(from: &Path, to: &Path, flags: &[String], readonly: bool) -> Result<(), Status> {
    run("mount", ["--bind".as_ref(), from.as_os_str(), to.as_os_str()])?;
    let mut options: Vec<&str> = flags.iter().map(String::as_str).collect();
    if readonly {
        options.push("ro");
    }
    if options.is_empty() {
        return Ok(());
    }
    let options = format!("remount,bind,{}", options.join(","));
    let changed = run("mount", ["-o".as_ref(), options.as_ref(), to.as_os_str()]);
    changed.map(drop).inspect_err(|_| {
        // Roll back the bind mount.
        let _ = unmount(to);
    })
}

/// Mounts the file system on a device.
pub(crate) fn mount(device: &str, to: &Path, fs_type: &str, flags: &[String]) -> Result<(), Status> {
    let mut options: Vec<&str> = flags.iter().map(String::as_str).collect();
    if fs_type == "xfs" {
        // A clone has the same file system UUID as its source.
        options.push("nouuid");
    }
    let options = if options.is_empty() { "defaults".to_owned() } else { options.join(",") };
    let arguments =
        ["-t".as_ref(), fs_type.as_ref(), "-o".as_ref(), options.as_ref(), device.as_ref(), to.as_os_str()];
    run("mount", arguments).map(drop)
}

/// Unmounts `path` if it is a mount point.
pub(crate) fn unmount(path: &Path) -> Result<(), Status> {
    // Several mounts may be stacked on the same path.
    while is_mounted(path)? {
        run("umount", [path])?;
    }
    Ok(())
}

/// Removes the mount point or symbolic link at a target path.
pub(crate) fn remove_target(path: &Path) -> Result<(), Status> {
    let removed = match fs::symlink_metadata(path) {
        Ok(found) if found.is_dir() => fs::remove_dir(path),
        Ok(_) => fs::remove_file(path),
        Err(error) => Err(error),
    };
    match removed {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(failed("remove", path, &error)),
        _ => Ok(()),
    }
}

/// Returns the loop device attached to an image, if any.
pub(crate) fn loop_of(image: &Path) -> Result<Option<String>, Status> {
    let devices = run(
        "losetup",
        ["--noheadings".as_ref(), "--output=NAME".as_ref(), "-j".as_ref(), image.as_os_str()],
    )?;
    Ok(devices.lines().map(str::trim).find(|name| !name.is_empty()).map(str::to_owned))
}

/// Returns the loop device of an image, attaching one if necessary.
pub(crate) fn attach(image: &Path) -> Result<String, Status> {
    match loop_of(image)? {
        Some(device) => Ok(device),
        None => run("losetup", ["--find".as_ref(), "--show".as_ref(), image.as_os_str()]),
    }
}

/// Detaches the loop device of an image.
pub(crate) fn detach(image: &Path) -> Result<(), Status> {
    match loop_of(image)? {
        Some(device) => run("losetup", ["--detach", &device]).map(drop),
        None => Ok(()),
    }
}

/// Expands a loop device, and the file system mounted from it, to the size of its image.
pub(crate) fn grow(device: &str, fs_type: Option<&str>, mounted_at: &Path) -> Result<(), Status> {
    run("losetup", ["--set-capacity", device])?;
    match fs_type {
        Some("xfs") => run("xfs_growfs", [mounted_at]).map(drop),
        Some(_) => run("resize2fs", [device]).map(drop),
        None => Ok(()),
    }
}

/// Expands an unmounted ext file system to the size of its device.
pub(crate) fn grow_unmounted(device: &str) -> Result<(), Status> {
    // `e2fsck` also exits with an error after a successful repair. If the file system is still corrupt,
    // `resize2fs` rejects it.
    let _ = run("e2fsck", ["-fp", device]);
    run("resize2fs", [device]).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mount_points_are_detected_despite_escapes_and_symlinks() {
        assert_eq!(unescape(br"/mnt/a\040b\134c\x"), br"/mnt/a b\c\x");
        assert!(is_mounted(Path::new("/proc")).unwrap());
        assert!(!is_mounted(Path::new("/proc/self")).unwrap());
        let directory = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("/", directory.path().join("root")).unwrap();
        assert!(is_mounted(&directory.path().join("root/proc")).unwrap());
        assert!(!is_mounted(&directory.path().join("none/proc")).unwrap());
    }
}
