//! A disk that a test can fill.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A small tmpfs, unmounted on drop.
#[derive(Debug)]
pub struct SmallDisk {
    path: PathBuf,
}

impl SmallDisk {
    /// Creates the directory `path` and mounts a tmpfs on it. Reports a skip and returns `None` if mounting
    /// fails, as it does without root.
    pub fn mount(path: &Path, megabytes: u32) -> Option<Self> {
        fs::create_dir_all(path).expect("a directory");
        let size = format!("size={megabytes}m");
        let mounted = Command::new("mount").args(["-t", "tmpfs", "-o", &size, "tmpfs"]).arg(path).output();
        if mounted.is_ok_and(|mounted| mounted.status.success()) {
            return Some(Self { path: path.to_owned() });
        }
        stout::testing::skip("mounting a tmpfs requires root");
        None
    }

    /// Uses up all free space.
    pub fn fill(&self) {
        let mut file = File::create(self.filling()).expect("a file");
        for size in [64 << 10, 1] {
            while file.write_all(&vec![0; size]).is_ok() {}
        }
    }

    /// Frees the space used by [`fill`](Self::fill).
    pub fn free(&self) {
        fs::remove_file(self.filling()).expect("the disk was not filled");
    }

    fn filling(&self) -> PathBuf {
        self.path.join("filling")
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // Unmount lazily, since files may still be open.
        let _ = Command::new("umount").arg("--lazy").arg(&self.path).output();
    }
}
