//! Counts the blocks and inodes of directories. All functions block.

use std::collections::BTreeSet;
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use mesos_api::footprint::Footprint;
use nix::fcntl::{OFlag, open};
use nix::sys::stat::Mode;

/// Half of the kernel's path length limit. A container can nest directories deeper than any path can express.
const PATH_LENGTH_MAX: usize = 2048;

/// Counts what is below a directory on its file system, and each file once. Symlinks in it are not followed. What
/// cannot be read counts as nothing.
pub(crate) fn count(directory: &Path, skipped: &BTreeSet<PathBuf>) -> Footprint {
    let (mut sum, mut linked) = (Footprint::default(), BTreeSet::new());
    let Ok(device) = directory.metadata().map(|metadata| metadata.dev()) else { return sum };
    // A very deep path is relative to an open directory, which is stored with it.
    let mut waiting = vec![(directory.to_owned(), None::<Rc<OwnedFd>>)];
    while let Some((mut path, mut held)) = waiting.pop() {
        if path.as_os_str().len() > PATH_LENGTH_MAX {
            let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
            let Ok(opened) = open(&path, flags, Mode::empty()) else { continue };
            path = format!("/proc/self/fd/{}", opened.as_raw_fd()).into();
            held = Some(Rc::new(opened));
        }
        let Ok(entries) = std::fs::read_dir(&path) else { continue };
        for entry in entries.flatten() {
            let Ok(metadata) = entry.metadata() else { continue };
            if metadata.dev() != device
                || (metadata.nlink() > 1 && metadata.is_file() && !linked.insert(metadata.ino()))
                || (metadata.is_dir() && skipped.contains(&entry.path()))
            {
                continue;
            }
            sum.bytes = sum.bytes.saturating_add(metadata.blocks().saturating_mul(512));
            sum.inodes += 1;
            if metadata.is_dir() {
                waiting.push((entry.path(), held.clone()));
            }
        }
    }
    sum
}

/// Counts a volume of `size` bytes. One with a file system of its own cannot outgrow it, and needs no counting.
pub(crate) fn count_volume(directory: &Path, size: u64) -> Footprint {
    let is_mount_point =
        || Some(directory.metadata().ok()?.dev() != directory.join("..").metadata().ok()?.dev());
    match mesos_os::disk(directory) {
        // Sizes are rounded, but a much larger file system is shared with others.
        Ok(disk) if disk.total / 2 <= size && is_mount_point() == Some(true) => {
            Footprint { bytes: disk.total.saturating_sub(disk.free).min(size), inodes: 0 }
        }
        _ => count(directory, &BTreeSet::new()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measure(directory: &Path) -> u64 {
        count(directory, &BTreeSet::new()).bytes
    }

    #[test]
    fn inodes_are_counted_outside_the_skipped_directories() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        for name in ["containers/child", "containers/own"] {
            std::fs::create_dir_all(path(name)).unwrap();
            std::fs::write(path(name).join("file"), "").unwrap();
        }
        assert_eq!(count(directory.path(), &BTreeSet::new()).inodes, 5);
        assert_eq!(count(directory.path(), &[path("containers/child")].into()).inodes, 3);
    }

    #[test]
    fn files_beyond_the_path_length_limit_are_counted() {
        let directory = tempfile::tempdir().unwrap();
        let [top, above] = ["top", "above"].map(|name| directory.path().join(name));
        std::fs::create_dir(&top).unwrap();
        std::fs::write(top.join("file"), vec![1; 1 << 20]).unwrap();
        for _ in 0..40 {
            std::fs::create_dir(&above).unwrap();
            std::fs::rename(&top, above.join("d".repeat(250))).unwrap();
            std::fs::rename(&above, &top).unwrap();
        }
        assert!(measure(directory.path()) >= 1 << 20);
    }

    #[test]
    fn hard_links_count_once_and_symlinks_are_not_followed() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        std::fs::create_dir(path("sub")).unwrap();
        let empty = measure(directory.path());
        std::fs::write(path("sub/file"), vec![1; 1 << 20]).unwrap();
        let one = measure(directory.path());
        assert!(one >= empty + (1 << 20) && one < empty + (2 << 20), "{empty} {one}");
        std::fs::hard_link(path("sub/file"), path("again")).unwrap();
        std::os::unix::fs::symlink("/usr", path("usr")).unwrap();
        assert!(measure(directory.path()) < one + (1 << 16));
        assert_eq!(measure(&path("absent")), 0);
    }
}
