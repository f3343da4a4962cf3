//! Measures the resource usage of a container's processes from `/proc`.

use std::cell::OnceCell;
use std::io;
use std::sync::Arc;
use std::time::Instant;

use mesos_api::v1::ResourceStatistics;
use nix::unistd::{SysconfVar, sysconf};

use crate::ancestry::{Ancestry, Scanner};

/// A container's processes, measured on first use and then cached.
#[derive(Debug)]
pub(crate) struct Processes {
    supervisors: Vec<u32>,
    scanner: Arc<Scanner>,
    /// The time of the query. Queries that wait together share one scan.
    asked: Instant,
    measured: OnceCell<Measured>,
}

/// The totals over all of a container's processes.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Measured {
    count: u32,
    threads: u32,
    user_secs: f64,
    system_secs: f64,
    resident_bytes: u64,
}

impl Processes {
    /// Selects the descendants of `supervisors`. The supervisors themselves are not counted.
    pub(crate) fn below(supervisors: Vec<u32>, scanner: Arc<Scanner>) -> Self {
        Self { supervisors, scanner, asked: Instant::now(), measured: OnceCell::new() }
    }

    pub(crate) fn measured(&self) -> io::Result<&Measured> {
        if let Some(measured) = self.measured.get() {
            return Ok(measured);
        }
        let ancestry = self.scanner.scan(self.asked)?;
        Ok(self.measured.get_or_init(|| measure(&self.supervisors, &ancestry)))
    }
}

impl Measured {
    pub(crate) fn add_cpu(&self, statistics: &mut ResourceStatistics) {
        statistics.processes = Some(self.count);
        statistics.threads = Some(self.threads);
        statistics.cpus_user_time_secs = Some(self.user_secs);
        statistics.cpus_system_time_secs = Some(self.system_secs);
    }

    pub(crate) fn add_memory(&self, statistics: &mut ResourceStatistics) {
        statistics.mem_total_bytes = Some(self.resident_bytes);
        statistics.mem_rss_bytes = Some(self.resident_bytes);
    }
}

/// Sums the usage of the processes. The CPU time of exited processes is included in their parents', so CPU
/// totals never decrease.
fn measure(supervisors: &[u32], ancestry: &Ancestry) -> Measured {
    let constant =
        |variable, usual: i64| sysconf(variable).ok().flatten().filter(|value| *value > 0).unwrap_or(usual);
    let ticks_per_second = constant(SysconfVar::CLK_TCK, 100) as f64;
    let page_size = constant(SysconfVar::PAGE_SIZE, 4096) as u64;

    let (mut user, mut system, mut resident_bytes, mut threads, mut count) = (0u64, 0u64, 0u64, 0u32, 0u32);
    for process in ancestry.process_trees(supervisors) {
        let (children_user, children_system) = process.children_ticks;
        if supervisors.contains(&process.pid) {
            user = user.saturating_add(children_user);
            system = system.saturating_add(children_system);
            continue;
        }
        user = user.saturating_add(process.user_ticks).saturating_add(children_user);
        system = system.saturating_add(process.system_ticks).saturating_add(children_system);
        resident_bytes = resident_bytes.saturating_add(process.resident_pages.saturating_mul(page_size));
        threads = threads.saturating_add(process.threads);
        count += u32::from(!process.has_exited());
    }
    let (user_secs, system_secs) = (user as f64 / ticks_per_second, system as f64 / ticks_per_second);
    Measured { count, threads, user_secs, system_secs, resident_bytes }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn children_are_counted_but_their_supervisor_is_not() {
        let mut child = std::process::Command::new("sh").args(["-c", "sleep 600; true"]).spawn().unwrap();
        let deadline = std::time::Instant::now() + std::time::Duration::from_secs(60);
        let usage = loop {
            let usage = measure(&[child.id()], &Ancestry::read().unwrap());
            // A process has no resident pages for a moment during `exec`.
            if usage.resident_bytes > 0 || std::time::Instant::now() > deadline {
                break usage;
            }
        };
        stout::proc::signal_process_tree(child.id(), &[], nix::sys::signal::Signal::SIGKILL).unwrap();
        child.wait().unwrap();
        assert!(usage.resident_bytes > 0, "{usage:?}");
        assert_eq!((usage.count, usage.threads), (1, 1));
    }

    #[test]
    fn empty_container_has_zero_usage() {
        let processes = Processes::below(Vec::new(), Arc::default());
        let usage = processes.measured().unwrap();
        assert_eq!((usage.count, usage.resident_bytes, usage.user_secs), (0, 0, 0.0));
    }
}
