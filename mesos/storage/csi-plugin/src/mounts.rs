//! Mounts and loop devices, managed with util-linux commands.

use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::time::{Duration, Instant};

use libprocess_grpc::Status;
use nix::fcntl::OFlag;

use crate::commands::run;
use crate::store::failed;

/// How long to wait for another process, such as a disk usage scan, to close a mount or a loop device.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);
const BUSY_INTERVAL: Duration = Duration::from_millis(20);

/// Returns whether `path` is a mount point.
pub(crate) fn is_mounted(path: &Path) -> Result<bool, Status> {
    let failed = |error| {
        Status::internal(format!("failed to check whether '{}' is a mount point: {error}", path.display()))
    };
    let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else { return Ok(false) };
    // The mount table has canonical paths, but the parent directory may contain symbolic links.
    let parent = match parent.canonicalize() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
        parent => parent.map_err(failed)?,
    };
    Ok(mesos_linux::mounts::below(&parent).map_err(failed)?.contains(&parent.join(name)))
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
    let deadline = Instant::now() + BUSY_TIMEOUT;
    while is_mounted(path)? {
        match run("umount", [path]) {
            Ok(_) => {}
            Err(_) if Instant::now() < deadline => std::thread::sleep(BUSY_INTERVAL),
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Unmounts the directory `path` in all mount namespaces, and leaves an empty directory.
///
/// A container that starts while `path` is mounted gets a copy of the mount. Unmounting does not reach that copy
/// unless the mounts are shared, but removing the mount point does.
pub(crate) fn unmount_everywhere(path: &Path) -> Result<(), Status> {
    unmount(path)?;
    // If the directory cannot be removed, the copies stay, and there are usually none.
    let _ = fs::remove_dir(path);
    fs::create_dir_all(path).map_err(|error| failed("create", path, &error))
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
    loop_column(image, "--output=NAME")
}

fn loop_column(image: &Path, output: &str) -> Result<Option<String>, Status> {
    let rows = run("losetup", ["--noheadings".as_ref(), output.as_ref(), "-j".as_ref(), image.as_os_str()])?;
    Ok(rows.lines().map(str::trim).find(|row| !row.is_empty()).map(str::to_owned))
}

/// Returns the loop device of an image, attaching one if necessary.
///
/// The kernel defers a detach while any process, such as udev, has the device open. That device can vanish, or
/// be reused for another image, at any moment, so this waits for it. A device that stays is still mounted
/// somewhere, and must be shared.
pub(crate) fn attach(image: &Path) -> Result<String, Status> {
    let deadline = Instant::now() + BUSY_TIMEOUT;
    while loop_column(image, "--output=AUTOCLEAR")?.as_deref() == Some("1") && Instant::now() < deadline {
        std::thread::sleep(BUSY_INTERVAL);
    }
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
    // The kernel releases the device only when the last file on a detached mount is closed.
    let deadline = Instant::now() + BUSY_TIMEOUT;
    while is_claimed(device) && Instant::now() < deadline {
        std::thread::sleep(BUSY_INTERVAL);
    }
    // `e2fsck` also exits with an error after a successful repair. If the file system is still corrupt,
    // `resize2fs` rejects it.
    let _ = run("e2fsck", ["-fp", device]);
    run("resize2fs", [device]).map(drop)
}

/// Returns whether a file system, in any mount namespace, or a program has exclusive use of a block device.
fn is_claimed(device: &str) -> bool {
    let opened = fs::File::options().read(true).custom_flags(OFlag::O_EXCL.bits()).open(device);
    opened.is_err_and(|error| error.kind() == ErrorKind::ResourceBusy)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mount_points_are_detected_despite_symlinks() {
        assert!(is_mounted(Path::new("/proc")).unwrap());
        assert!(!is_mounted(Path::new("/proc/self")).unwrap());
        let directory = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("/", directory.path().join("root")).unwrap();
        assert!(is_mounted(&directory.path().join("root/proc")).unwrap());
        assert!(!is_mounted(&directory.path().join("none/proc")).unwrap());
    }
}
