//! Temporary directories that are removed after a test, along with the processes started in them.

use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use mesos_testing::CgroupRoot;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::TempDir;

/// A directory for one test.
pub(crate) struct Scratch {
    dir: TempDir,
    cgroups: CgroupRoot,
}

impl Scratch {
    pub(crate) fn new() -> Self {
        let dir = tempfile::Builder::new().prefix("mesos-test-").tempdir().expect("a temporary directory");
        super::watchdog::watch(dir.path());
        fs::create_dir(dir.path().join("tmp")).expect("a directory for temporary files");
        Self { cgroups: CgroupRoot::of(dir.path()), dir }
    }

    pub(crate) fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Returns a path in the directory, as a string.
    pub(crate) fn join(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    /// Returns the `TMPDIR` for processes started here.
    pub(crate) fn temporary(&self) -> PathBuf {
        self.dir.path().join("tmp")
    }

    /// Returns the name of a cgroup for processes started here. It is removed on drop.
    pub(crate) fn cgroups_root(&self) -> String {
        self.cgroups.name()
    }

    /// Writes a file and returns its path.
    pub(crate) fn file(&self, name: &str, content: &str) -> String {
        let path = self.join(name);
        fs::write(&path, content).expect("a file in the temporary directory");
        path
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // Executors and tasks outlive a killed agent. Processes forked during one pass are found in the next.
        for _ in 0..100 {
            let left = processes_of(self.path());
            if left.is_empty() {
                break;
            }
            for pid in left {
                // It may have exited already.
                let _ = kill(pid, Signal::SIGKILL);
            }
            std::thread::yield_now();
        }
    }
}

/// Returns the live processes whose command line, environment or working directory contains `directory`.
pub(crate) fn processes_of(directory: &Path) -> Vec<Pid> {
    let own = Pid::this();
    let entries = fs::read_dir("/proc").expect("/proc");
    let pids =
        entries.flatten().filter_map(|entry| entry.file_name().to_str()?.parse().ok()).map(Pid::from_raw);
    pids.filter(|pid| *pid != own && is_of(*pid, directory)).collect()
}

fn is_of(pid: Pid, directory: &Path) -> bool {
    // An executor hides its environment and working directory from everyone but root.
    let is_hidden = || fs::File::open(format!("/proc/{pid}/environ")).is_err();
    refers_to(pid, directory) || is_hidden() && parent_of(pid).is_some_and(|parent| is_of(parent, directory))
}

/// Returns the parent of a process that has not exited.
fn parent_of(pid: Pid) -> Option<Pid> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let is_zombie = status.lines().any(|line| line.starts_with("State:\tZ"));
    let parent = status.lines().find_map(|line| line.strip_prefix("PPid:")).filter(|_| !is_zombie)?;
    parent.trim().parse().ok().map(Pid::from_raw)
}

fn refers_to(pid: Pid, directory: &Path) -> bool {
    let directory = directory.as_os_str().as_bytes();
    let has = |bytes: &[u8]| bytes.windows(directory.len()).any(|window| window == directory);
    let proc = PathBuf::from(format!("/proc/{pid}"));
    let file = |name| fs::read(proc.join(name)).is_ok_and(|bytes| has(&bytes));
    file("environ")
        || file("cmdline")
        || fs::read_link(proc.join("cwd")).is_ok_and(|cwd| has(cwd.as_os_str().as_bytes()))
}

/// Returns the resident memory of a process.
pub(crate) fn resident_bytes(pid: Pid) -> u64 {
    let statm = fs::read_to_string(format!("/proc/{pid}/statm")).expect("a live process");
    let pages: u64 = statm.split(' ').nth(1).and_then(|pages| pages.parse().ok()).expect("a number of pages");
    pages * 4096
}
