//! Mounts and loop devices, by the programs of util-linux.

use std::fs;
use std::io::ErrorKind;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use libprocess_grpc::Status;

use crate::commands::run;

/// Whether something is mounted exactly there.
pub(crate) fn is_mounted(path: &Path) -> Result<bool, Status> {
    let failed =
        |error| Status::internal(format!("cannot see what is mounted at {}: {error}", path.display()));
    let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else { return Ok(false) };
    // The table has no links, and the way there may lead through some.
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

/// Blanks and the like are written as a backslash and three octal digits.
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

/// Shows at `to` what is at `from`.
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
        // Nothing half done stays behind.
        let _ = unmount(to);
    })
}

/// Mounts a device with a file system.
pub(crate) fn mount(device: &str, to: &Path, fs_type: &str, flags: &[String]) -> Result<(), Status> {
    let mut options: Vec<&str> = flags.iter().map(String::as_str).collect();
    if fs_type == "xfs" {
        // A clone has the identity of its source.
        options.push("nouuid");
    }
    let options = if options.is_empty() { "defaults".to_owned() } else { options.join(",") };
    let arguments =
        ["-t".as_ref(), fs_type.as_ref(), "-o".as_ref(), options.as_ref(), device.as_ref(), to.as_os_str()];
    run("mount", arguments).map(drop)
}

/// Takes away what is mounted there, if anything is.
pub(crate) fn unmount(path: &Path) -> Result<(), Status> {
    // It may have been mounted several times.
    while is_mounted(path)? {
        run("umount", [path])?;
    }
    Ok(())
}

/// Removes the mount point or link that was made for a container.
pub(crate) fn remove_target(path: &Path) -> Result<(), Status> {
    let removed = match fs::symlink_metadata(path) {
        Ok(found) if found.is_dir() => fs::remove_dir(path),
        Ok(_) => fs::remove_file(path),
        Err(error) => Err(error),
    };
    match removed {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(Status::internal(format!("cannot remove {}: {error}", path.display())))
        }
        _ => Ok(()),
    }
}

/// The loop device of an image, if it has one.
pub(crate) fn loop_of(image: &Path) -> Result<Option<String>, Status> {
    let devices = run(
        "losetup",
        ["--noheadings".as_ref(), "--output=NAME".as_ref(), "-j".as_ref(), image.as_os_str()],
    )?;
    Ok(devices.lines().map(str::trim).find(|name| !name.is_empty()).map(str::to_owned))
}

/// The loop device of an image, made if there is none.
pub(crate) fn attach(image: &Path) -> Result<String, Status> {
    match loop_of(image)? {
        Some(device) => Ok(device),
        None => run("losetup", ["--find".as_ref(), "--show".as_ref(), image.as_os_str()]),
    }
}

/// Gives back the loop device of an image.
pub(crate) fn detach(image: &Path) -> Result<(), Status> {
    match loop_of(image)? {
        Some(device) => run("losetup", ["--detach", &device]).map(drop),
        None => Ok(()),
    }
}

/// Makes a device, and what is mounted from it, as large as its image.
pub(crate) fn grow(device: &str, fs_type: Option<&str>, mounted_at: Option<&Path>) -> Result<(), Status> {
    run("losetup", ["--set-capacity", device])?;
    match (fs_type, mounted_at) {
        (Some("xfs"), Some(path)) => run("xfs_growfs", [path]).map(drop),
        (Some(_), Some(_)) => run("resize2fs", [device]).map(drop),
        _ => Ok(()),
    }
}

/// Makes a file system of the ext family, which is not mounted, as large as its device.
pub(crate) fn grow_unmounted(device: &str) -> Result<(), Status> {
    // It fails when it has mended something, too. What is still damaged, the next program refuses.
    let _ = run("e2fsck", ["-fp", device]);
    run("resize2fs", [device]).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mount_points_are_found_whatever_they_are_called() {
        assert_eq!(unescape(br"/mnt/a\040b\134c\x"), br"/mnt/a b\c\x");
        assert!(is_mounted(Path::new("/proc")).unwrap());
        assert!(!is_mounted(Path::new("/proc/self")).unwrap());
        let directory = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("/", directory.path().join("root")).unwrap();
        assert!(is_mounted(&directory.path().join("root/proc")).unwrap());
        assert!(!is_mounted(&directory.path().join("none/proc")).unwrap());
    }
}
