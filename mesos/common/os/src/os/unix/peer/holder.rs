//! Finds a process that has a socket open.

use std::collections::VecDeque;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

/// Long-lived clients, such as a browser, open one connection after another.
static RECENT: Mutex<VecDeque<u32>> = Mutex::new(VecDeque::new());
const RECENT_MAX: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Holder {
    Process(u32),
    /// It may be one of the processes that this one cannot inspect.
    Hidden,
    Missing,
}

/// Searches the latest holders, and then all processes from the youngest, which a client usually is.
pub(super) fn find(inode: u64) -> Holder {
    let link = format!("socket:[{inode}]");
    let recent = || RECENT.lock().unwrap_or_else(PoisonError::into_inner);
    let candidates = recent().clone().into_iter().chain(std::iter::once_with(youngest_first).flatten());
    // `/proc` can be mounted so that other users' processes are not even listed.
    let mut outcome = if nix::unistd::geteuid().is_root() { Holder::Missing } else { Holder::Hidden };
    for pid in candidates {
        match holds(pid, Path::new(&link)) {
            Ok(true) => {
                let mut recent = recent();
                recent.retain(|other| *other != pid);
                recent.truncate(RECENT_MAX - 1);
                recent.push_front(pid);
                return Holder::Process(pid);
            }
            Err(error) if error.kind() == ErrorKind::PermissionDenied => outcome = Holder::Hidden,
            Ok(false) | Err(_) => {}
        }
    }
    outcome
}

fn youngest_first() -> Vec<u32> {
    let mut pids = numbers_in("/proc").unwrap_or_default();
    let load = fs::read_to_string("/proc/loadavg").unwrap_or_default();
    let latest = load.split_whitespace().next_back().and_then(|pid| pid.parse().ok()).unwrap_or(u32::MAX);
    pids.sort_unstable_by_key(|pid| latest.wrapping_sub(*pid));
    pids
}

fn holds(pid: u32, socket: &Path) -> io::Result<bool> {
    // A new socket tends to have a high number.
    for descriptor in numbers_in(&format!("/proc/{pid}/fd"))?.into_iter().rev() {
        match fs::read_link(format!("/proc/{pid}/fd/{descriptor}")) {
            Ok(target) if target == socket => return Ok(true),
            Err(error) if error.kind() == ErrorKind::PermissionDenied => return Err(error),
            Ok(_) | Err(_) => {}
        }
    }
    Ok(false)
}

pub(super) fn numbers_in(directory: &str) -> io::Result<Vec<u32>> {
    Ok(fs::read_dir(directory)?
        .flatten()
        .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
        .collect())
}
