//! The parents and children of all processes on the host, from scans of `/proc` that many callers share.

use std::collections::{HashMap, HashSet};
use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

use nix::sys::signal::Signal;
use stout::proc::{self, Recipients, Stat};

/// The result of one scan.
#[derive(Debug, Default)]
pub(crate) struct Ancestry {
    processes: HashMap<u32, Stat>,
    children: HashMap<u32, Vec<u32>>,
}

impl Ancestry {
    pub(crate) fn read() -> io::Result<Self> {
        let mut ancestry = Self::default();
        for process in proc::snapshot()? {
            ancestry.children.entry(process.ppid).or_default().push(process.pid);
            ancestry.processes.insert(process.pid, process);
        }
        Ok(ancestry)
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &Stat> {
        self.processes.values()
    }

    /// Returns the supervisors and their descendants. Orphans are reparented to their supervisor, so none are
    /// missed.
    pub(crate) fn process_trees(&self, supervisors: &[u32]) -> Vec<&Stat> {
        let (mut found, mut waiting) = (Vec::new(), supervisors.to_vec());
        while let Some(pid) = waiting.pop() {
            found.extend(self.processes.get(&pid));
            let children = self.children.get(&pid).into_iter().flatten();
            waiting.extend(children.filter(|child| !supervisors.contains(child)));
        }
        found
    }

    /// Returns the closest of `supervisors` among a process and its ancestors.
    pub(crate) fn supervisor_of(&self, pid: u32, supervisors: &HashSet<u32>) -> Option<u32> {
        let lineage = std::iter::successors(Some(pid), |pid| Some(self.processes.get(pid)?.ppid));
        // A scan is not atomic, so a reused pid can form a cycle.
        lineage.take(self.processes.len()).find(|pid| supervisors.contains(pid))
    }
}

/// Returns a process and its ancestors, the closest first. This blocks.
pub fn lineage(pid: u32) -> impl Iterator<Item = Stat> {
    let read = |pid| proc::stat(pid).ok().flatten();
    // A process that is younger than its child has got the ID of the parent, which has exited.
    let parent =
        move |child: &Stat| read(child.ppid).filter(|parent| parent.start_ticks <= child.start_ticks);
    std::iter::successors(read(pid), parent)
}

/// Scans `/proc` once for all callers that are waiting. It pauses for as long as the previous scan took, so it
/// never uses more than half of a CPU.
#[derive(Debug, Default)]
pub(crate) struct Scanner(Mutex<Option<Scan>>);

#[derive(Debug)]
struct Scan {
    began: Instant,
    /// The earliest start of the next scan.
    next: Instant,
    ancestry: Arc<Ancestry>,
}

impl Scanner {
    /// Returns a scan that began no earlier than `since`. Blocks.
    pub(crate) fn scan(&self, since: Instant) -> io::Result<Arc<Ancestry>> {
        let mut latest = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(scan) = &*latest {
            if scan.began >= since {
                return Ok(Arc::clone(&scan.ancestry));
            }
            std::thread::sleep(scan.next.saturating_duration_since(Instant::now()));
        }
        let began = Instant::now();
        let ancestry = Arc::new(Ancestry::read()?);
        *latest =
            Some(Scan { began, next: Instant::now() + began.elapsed(), ancestry: Arc::clone(&ancestry) });
        Ok(ancestry)
    }

    /// Sends a signal to the descendants of a supervisor. Blocks.
    pub(crate) fn signal_descendants(&self, supervisor: u32, signal: Signal) -> io::Result<Recipients> {
        let mut list =
            || Ok(self.scan(Instant::now())?.process_trees(&[supervisor]).into_iter().cloned().collect());
        proc::signal_tree_among(&mut list, supervisor, &[], signal)
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::parent_id;

    use super::*;

    #[test]
    fn scan_is_shared_only_with_callers_that_asked_before_it_began() {
        let (scanner, asked) = (Scanner::default(), Instant::now());
        let first = scanner.scan(asked).unwrap();
        assert!(Arc::ptr_eq(&first, &scanner.scan(asked).unwrap()));
        assert!(!Arc::ptr_eq(&first, &scanner.scan(Instant::now()).unwrap()));
    }

    #[test]
    fn closest_supervisor_is_found() {
        let (ancestry, me) = (Ancestry::read().unwrap(), std::process::id());
        assert_eq!(ancestry.supervisor_of(me, &[me, parent_id()].into()), Some(me));
        assert_eq!(ancestry.supervisor_of(me, &[parent_id()].into()), Some(parent_id()));
        assert_eq!(ancestry.supervisor_of(parent_id(), &[me].into()), None);
    }
}
