//! Process information from `/proc`, and signals to whole process trees.
//!
//! ```
//! use libprocess_stout::proc;
//!
//! let me = proc::stat(std::process::id())?.expect("this process runs");
//! let all = proc::snapshot()?;
//! assert!(all.iter().any(|process| process.pid == me.pid));
//! assert!(proc::process_tree(&all, me.pid, &[]).is_empty(), "this process has no children");
//! # Ok::<(), std::io::Error>(())
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use procfs_core::FromRead;

/// The maximum number of scans of `/proc` before a process tree that keeps growing is signaled anyway.
const FREEZE_PASSES_MAX: usize = 10;

/// A snapshot of one process, from `/proc/<pid>/stat`.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Stat {
    /// The process ID.
    pub pid: u32,
    /// The parent's process ID.
    pub ppid: u32,
    /// The process group ID.
    pub group: u32,
    /// The session ID.
    pub session: u32,
    /// The state as one letter, such as `Z` for a zombie.
    pub state: char,
    /// User CPU time, in clock ticks.
    pub user_ticks: u64,
    /// System CPU time, in clock ticks.
    pub system_ticks: u64,
    /// User and system CPU time of reaped children, in clock ticks.
    pub children_ticks: (u64, u64),
    /// The number of threads.
    pub threads: u32,
    /// The start time, in clock ticks since boot. It distinguishes the process from a later one that reuses
    /// its PID.
    pub start_ticks: u64,
    /// The resident set size, in pages.
    pub resident_pages: u64,
}

impl Stat {
    /// Returns whether the process has exited and is only waiting to be reaped.
    #[must_use]
    pub fn has_exited(&self) -> bool {
        matches!(self.state, 'Z' | 'X' | 'x')
    }

    /// Parses the contents of `/proc/<pid>/stat`.
    fn parse(line: &[u8]) -> Option<Self> {
        let stat = procfs_core::process::Stat::from_read(line).ok()?;
        // A process that is being reaped has -1 as its group and session.
        let id = |id: i32| id.try_into().unwrap_or(0);
        let ticks = |ticks: i64| ticks.try_into().unwrap_or(0);
        Some(Self {
            pid: id(stat.pid),
            ppid: id(stat.ppid),
            group: id(stat.pgrp),
            session: id(stat.session),
            state: stat.state,
            user_ticks: stat.utime,
            system_ticks: stat.stime,
            children_ticks: (ticks(stat.cutime), ticks(stat.cstime)),
            threads: stat.num_threads.try_into().unwrap_or(0),
            start_ticks: stat.starttime,
            resident_pages: stat.rss,
        })
    }
}

/// Returns information about a process, or `None` if it does not exist.
///
/// # Errors
///
/// Returns an error if `/proc` cannot be read or parsed.
pub fn stat(pid: u32) -> io::Result<Option<Stat>> {
    let path = format!("/proc/{pid}/stat");
    match fs::read(&path) {
        Ok(line) => match Stat::parse(&line) {
            Some(stat) => Ok(Some(stat)),
            None => Err(io::Error::new(io::ErrorKind::InvalidData, format!("failed to parse {path}"))),
        },
        Err(error) if is_gone(&error) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Returns whether the error means that the process no longer exists. One that exits between `open` and
/// `read` causes `ESRCH`.
fn is_gone(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::NotFound || error.raw_os_error() == Some(nix::errno::Errno::ESRCH as i32)
}

/// Returns all visible processes.
///
/// # Errors
///
/// Returns an error if `/proc` cannot be read.
pub fn snapshot() -> io::Result<Vec<Stat>> {
    let mut processes = Vec::new();
    for entry in fs::read_dir("/proc")? {
        let Some(pid) = entry?.file_name().to_str().and_then(|name| name.parse().ok()) else { continue };
        // Skip processes that have exited in the meantime or are hidden.
        if let Ok(Some(stat)) = stat(pid) {
            processes.push(stat);
        }
    }
    Ok(processes)
}

/// Returns the processes that can still be traced to `root`: its descendants, the members of sessions and
/// process groups that are or were led by `leaders` or by any process found, and their descendants. The
/// result excludes `root` and the calling process.
#[must_use]
pub fn process_tree(processes: &[Stat], root: u32, leaders: &[u32]) -> BTreeSet<u32> {
    let me = std::process::id();
    let mut found = BTreeSet::new();
    loop {
        let before = found.len();
        for process in processes {
            let known = |id: &u32| found.contains(id);
            let belongs = process.ppid == root
                || leaders.contains(&process.session)
                || leaders.contains(&process.group)
                || known(&process.ppid)
                || known(&process.session)
                || known(&process.group);
            if belongs && process.pid != root && process.pid != me && process.pid > 1 {
                found.insert(process.pid);
            }
        }
        if found.len() == before {
            return found;
        }
    }
}

/// The result of signaling a process tree.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Signalled {
    /// The number of processes that were signaled.
    pub sent: usize,
    /// The number of processes that the caller was not permitted to signal.
    pub refused: usize,
}

/// Sends `signal` to the [`process_tree`] of `root`. The processes are stopped first, so that none escapes by
/// forking, and are resumed afterward.
///
/// # Errors
///
/// Returns an error if `/proc` cannot be read.
pub fn signal_process_tree(root: u32, leaders: &[u32], signal: Signal) -> io::Result<Signalled> {
    let Recipients { sent, refused } = signal_tree_among(&mut snapshot, root, leaders, signal)?;
    Ok(Signalled { sent: sent.len(), refused: refused.len() })
}

/// The processes that a signal was meant for.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Recipients {
    /// The processes that were signaled.
    pub sent: Vec<Stat>,
    /// The processes that the caller was not permitted to signal.
    pub refused: Vec<Stat>,
}

/// Like [`signal_process_tree`], but searches only the processes that `list` returns, so that the cost need not
/// depend on the number of processes on the host. Each call of `list` must return current information.
///
/// # Errors
///
/// Returns the error of `list`, after resuming the processes that were stopped.
pub fn signal_tree_among(
    list: &mut dyn FnMut() -> io::Result<Vec<Stat>>,
    root: u32,
    leaders: &[u32],
    signal: Signal,
) -> io::Result<Recipients> {
    let send = |pid: u32, signal| kill(Pid::from_raw(pid as i32), signal);
    let resume =
        |members: &BTreeMap<u32, Stat>| members.keys().for_each(|pid| _ = send(*pid, Signal::SIGCONT));
    let mut members = BTreeMap::new();
    for _ in 0..FREEZE_PASSES_MAX {
        let mut new = list().inspect_err(|_| resume(&members))?;
        let tree = process_tree(&new, root, leaders);
        new.retain(|it| tree.contains(&it.pid) && !members.contains_key(&it.pid) && !it.has_exited());
        if new.is_empty() {
            break;
        }
        new.sort_by_key(|process| process.pid);
        for process in new {
            // Failures are counted below, when the actual signal is sent.
            let _ = send(process.pid, Signal::SIGSTOP);
            members.insert(process.pid, process);
        }
    }
    let mut recipients = Recipients::default();
    for process in members.values() {
        match send(process.pid, signal) {
            Ok(()) => recipients.sent.push(process.clone()),
            Err(nix::errno::Errno::ESRCH) => {}
            Err(_) => recipients.refused.push(process.clone()),
        }
    }
    if signal != Signal::SIGSTOP && signal != Signal::SIGKILL {
        resume(&members);
    }
    Ok(recipients)
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader};
    use std::process::{Child, Command, Stdio};

    use super::*;

    /// The fields after the resident set size.
    const UNUSED_FIELDS: &str = "1 1 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n";

    #[test]
    fn name_with_any_bytes_is_parsed() {
        let line = b"42 (a) b\n\xff (c)) S 1 40 39 0 -1 4194560 1 2 3 4 50 60 -1 80 20 0 3 0 777 1000 99 ";
        let stat = Stat::parse(&[line, UNUSED_FIELDS.as_bytes()].concat()).unwrap();
        assert_eq!((stat.pid, stat.state, stat.ppid, stat.group, stat.session), (42, 'S', 1, 40, 39));
        assert_eq!((stat.user_ticks, stat.system_ticks, stat.children_ticks), (50, 60, (0, 80)));
        assert_eq!((stat.threads, stat.start_ticks, stat.resident_pages), (3, 777, 99));
        assert_eq!(Stat::parse(b"42 (a) S"), None);
        assert_eq!(Stat::parse(b""), None);
    }

    fn process(pid: u32, ppid: u32, group: u32, session: u32) -> Stat {
        let line = format!("{pid} (x) S {ppid} {group} {session} 0 0 0 0 0 0 0 0 0 0 0 0 0 1 0 0 0 0 ");
        Stat::parse((line + UNUSED_FIELDS).as_bytes()).unwrap()
    }

    #[test]
    fn process_tree_includes_descendants_and_sessions_that_they_lead() {
        let processes = [
            process(10, 5, 10, 10), // the root
            process(11, 10, 11, 11),
            process(12, 11, 11, 11),
            process(13, 1, 11, 11), // orphaned
            process(14, 13, 14, 14),
            process(15, 1, 99, 99), // in a session passed as a leader
            process(20, 5, 10, 10), // in the root's session, but not a descendant
            process(21, 1, 21, 21),
            process(22, 1, 98, 10), // in a group passed as a leader
        ];
        assert_eq!(process_tree(&processes, 10, &[]), [11, 12, 13, 14].into());
        assert_eq!(process_tree(&processes, 10, &[99]), [11, 12, 13, 14, 15].into());
        assert_eq!(process_tree(&processes, 10, &[98]), [11, 12, 13, 14, 22].into());
        assert_eq!(process_tree(&processes, 12, &[]), BTreeSet::new());
    }

    /// Spawns a shell with two children, one of them in another session.
    fn shell() -> Child {
        let script = "sleep 600 & setsid sleep 600 & echo ready; wait";
        let mut child = Command::new("sh").args(["-c", script]).stdout(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        BufReader::new(child.stdout.take().unwrap()).read_line(&mut line).unwrap();
        assert_eq!(line, "ready\n");
        child
    }

    #[test]
    fn killing_a_process_tree_spares_its_root() {
        let mut child = shell();
        // setsid may not have executed sleep yet, but it is a child either way.
        let members = process_tree(&snapshot().unwrap(), child.id(), &[]);
        assert_eq!(members.len(), 2, "{members:?}");
        assert_eq!(
            signal_process_tree(child.id(), &[], Signal::SIGKILL).unwrap(),
            Signalled { sent: 2, refused: 0 }
        );
        assert!(child.wait().unwrap().success(), "the shell outlives its children");
        assert_eq!(stat(child.id()).unwrap(), None);
    }

    #[test]
    fn process_tree_is_resumed_and_exits_after_sigterm() {
        let mut child = shell();
        signal_process_tree(child.id(), &[], Signal::SIGTERM).unwrap();
        child.wait().unwrap();
    }
}
