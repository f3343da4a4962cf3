//! `cgroups/mem`: limits and measures a container's memory, and terminates it when it runs out.

use std::path::PathBuf;
use std::sync::Mutex;
use std::time::Duration;

use mesos_api::v1::ResourceStatistics;
use mesos_linux::KernelError;
use mesos_linux::cgroups::{Cgroup, Notifications, Version};
use stout::Bytes;
use tokio::time::timeout;

use super::Controller;
use crate::Termination;
use crate::cgroup_view::leaves_limited_by;
use crate::isolation::IsolationOptions;
use crate::isolator::container_map::ContainerMap;
use crate::isolator::{BoxError, Isolator, Launch, LimitWatch, Subject};
use crate::launch_info::LaunchInfo;
use crate::usage::Processes;

/// The minimum memory limit of a container.
const MEMORY_MIN: u64 = 32 << 20;

/// Values from here up mean "unlimited" to the kernel.
const UNLIMITED: u64 = i64::MAX as u64 / (1 << 20) * (1 << 20);

/// How long to wait for the kernel to kill a process after an OOM notification.
const KILL_TIMEOUT: Duration = Duration::from_secs(1);

/// The interval between checks for that kill.
const KILL_INTERVAL: Duration = Duration::from_millis(2);

/// The fallback polling interval, since a notification can be lost when the cgroup is removed.
const POLL_INTERVAL: Duration = Duration::from_secs(10);

const LEVELS: [&str; 3] = ["low", "medium", "critical"];

struct Memory {
    memory: Controller,
    pressure: ContainerMap<Pressure>,
}

/// Memory pressure listeners and event counts, by level. Only cgroups v1 supports them.
struct Pressure(Vec<(Notifications, Mutex<u64>)>);

impl Pressure {
    fn watch(cgroup: &Cgroup) -> Self {
        let level = |level| Some((cgroup.watch("memory.pressure_level", level).ok()?, Mutex::new(0)));
        Self(LEVELS.into_iter().map_while(level).collect())
    }

    fn counts(&self) -> Vec<u64> {
        let count = |(notices, sum): &(Notifications, Mutex<u64>)| {
            let mut sum = sum.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
            *sum = sum.saturating_add(notices.take());
            *sum
        };
        self.0.iter().map(count).collect()
    }
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let memory = Controller::new(options, "memory", Some("memory"))?.nesting();
    let file = swap_file(&memory);
    if options.cgroups_limit_swap && !file.exists() {
        return Err(format!(
            "cannot limit swap because {} does not exist: boot the kernel with swapaccount=1, or start \
             the agent without --cgroups_limit_swap",
            file.display()
        )
        .into());
    }
    Ok(Box::new(Memory { memory, pressure: ContainerMap::default() }))
}

pub(crate) fn can_limit_swap(options: &IsolationOptions) -> bool {
    Controller::new(options, "memory", Some("memory")).is_ok_and(|memory| swap_file(&memory).exists())
}

/// Returns a control file that exists only if the kernel accounts for swap.
fn swap_file(memory: &Controller) -> PathBuf {
    let name =
        if memory.version() == Version::V1 { "memory.memsw.limit_in_bytes" } else { "memory.swap.max" };
    Cgroup::new(&memory.hierarchy, &memory.root).path().join(name)
}

/// Sets the memory limits. The hard limit is never lowered, because that could kill a container that
/// currently uses more.
fn set_limits(cgroup: &Cgroup, request: u64, limit: u64, swap: bool) -> Result<(), KernelError> {
    let [soft, hard] = match cgroup.version() {
        Version::V1 => ["memory.soft_limit_in_bytes", "memory.limit_in_bytes"],
        // Memory below `memory.low` is reclaimed last.
        Version::V2 => ["memory.low", "memory.max"],
    };
    // The hard limit alone cannot tell a new cgroup from one with an infinite limit.
    let is_new = !cgroup.read_number(soft).is_ok_and(|soft| (1..UNLIMITED).contains(&soft));
    cgroup.write(soft, request)?;
    if cgroup.version() == Version::V2 {
        // A cgroup has no more protection than its parent, which holds only containers.
        cgroup.write("../memory.low", "max")?;
    }
    let now = cgroup.read_number(hard)?;
    let with_swap = || match cgroup.version() {
        _ if !swap => Ok(()),
        Version::V1 => cgroup.write("memory.memsw.limit_in_bytes", limit),
        Version::V2 => cgroup.write("memory.swap.max", 0),
    };
    // Order matters: the memory limit can never exceed the combined memory and swap limit.
    if is_new && now >= UNLIMITED {
        cgroup.write(hard, limit)?;
        with_swap()
    } else if limit > now {
        with_swap()?;
        cgroup.write(hard, limit)
    } else {
        Ok(())
    }
}

/// Returns whether the kernel has killed, or is about to kill, a process because the cgroup reached its
/// limit. Kills caused by the whole host running out of memory are not attributed to the container.
fn is_out_of_memory(cgroup: &Cgroup) -> bool {
    match cgroup.version() {
        Version::V1 => {
            counts(cgroup, "memory.oom_control", "under_oom") || (was_full(cgroup) && has_victim(cgroup))
        }
        // `memory.events.local` excludes events at the limits of descendant cgroups.
        Version::V2 => {
            let is_full = |cgroup: &Cgroup| counts(cgroup, "memory.events.local", "oom");
            counts(cgroup, "memory.events", "oom_kill")
                && (is_full(cgroup) || leaves_limited_by(cgroup).iter().any(is_full))
        }
    }
}

fn counts(cgroup: &Cgroup, file: &str, name: &str) -> bool {
    cgroup.read_values(file).is_ok_and(|values| values.get(name).is_some_and(|value| *value > 0))
}

/// Returns whether a v1 cgroup has ever reached its limit.
fn was_full(cgroup: &Cgroup) -> bool {
    ["memory.failcnt", "memory.memsw.failcnt"]
        .iter()
        .any(|file| cgroup.read_number(file).is_ok_and(|count| count > 0))
}

/// Returns whether a process was OOM-killed. Cgroups v1 counts the kill in the process's own cgroup, which
/// may be below the one that reached its limit.
fn has_victim(cgroup: &Cgroup) -> bool {
    counts(cgroup, "memory.oom_control", "oom_kill")
        || cgroup.children().unwrap_or_default().iter().any(|child| !was_full(child) && has_victim(child))
}

fn limitation(cgroup: &Cgroup) -> Termination {
    let [limit, peak] = match cgroup.version() {
        Version::V1 => ["memory.limit_in_bytes", "memory.max_usage_in_bytes"],
        Version::V2 => ["memory.max", "memory.peak"],
    };
    let limit = cgroup.read_number(limit).unwrap_or_default();
    let peak = cgroup.read_number(peak).unwrap_or(limit);
    let details = cgroup.read("memory.stat").unwrap_or_default();
    let message = format!(
        "Memory limit exceeded: Requested: {} Maximum Used: {}\n\nMEMORY STATISTICS: \n{details}",
        Bytes(limit),
        Bytes(peak)
    );
    Termination::out_of_memory(message, Bytes(peak).as_megabytes())
}

/// Waits until the cgroup runs out of memory. Returns `None` if it is removed first.
async fn watch(cgroup: Cgroup, notices: Notifications) -> Option<Termination> {
    let notices = notices.listen().ok()?;
    loop {
        let notified = timeout(POLL_INTERVAL, notices.changed()).await;
        // Cgroups v1 sends the notification before the kill.
        if notified.is_ok() && cgroup.version() == Version::V1 {
            let killed = async {
                while cgroup.exists() && !is_out_of_memory(&cgroup) {
                    tokio::time::sleep(KILL_INTERVAL).await;
                }
            };
            let _ = timeout(KILL_TIMEOUT, killed).await;
        }
        if !cgroup.exists() {
            return None;
        }
        if is_out_of_memory(&cgroup) {
            return Some(limitation(&cgroup));
        }
    }
}

impl Isolator for Memory {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        for subject in subjects.iter().filter(|subject| self.memory.is_own(subject)) {
            self.pressure.insert(&subject.id, Pressure::watch(&self.memory.cgroup(subject)));
        }
        Ok(())
    }

    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let Some(cgroup) = self.memory.prepare(launch, info)? else { return Ok(()) };
        // Before Linux 5.11, nested cgroups do not necessarily count against the parent's limit.
        if cgroup.read_number("memory.use_hierarchy").is_ok_and(|on| on == 0) {
            cgroup.write("memory.use_hierarchy", 1)?;
        }
        self.pressure.insert(&launch.subject.id, Pressure::watch(&cgroup));
        self.update(launch.subject)
    }

    fn watch(&self, subject: &Subject) -> Option<LimitWatch> {
        if !self.memory.is_own(subject) {
            return None;
        }
        let cgroup = self.memory.cgroup(subject);
        let file = if cgroup.version() == Version::V1 { "memory.oom_control" } else { "memory.events" };
        match cgroup.watch(file, "") {
            Ok(notices) => Some(Box::pin(watch(cgroup, notices))),
            Err(error) => {
                tracing::warn!(
                    container = %subject.id, %error,
                    "failed to listen for OOM events; detection will be delayed"
                );
                None
            }
        }
    }

    fn limitation(&self, subject: &Subject) -> Option<Termination> {
        let mut cgroups = vec![self.memory.cgroup(subject), self.memory.outermost(subject)];
        cgroups.dedup();
        cgroups.iter().find(|cgroup| is_out_of_memory(cgroup)).map(limitation)
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        let Some(request) = subject.record.resources.limits().mem_bytes else { return Ok(()) };
        let request = request.max(MEMORY_MIN);
        let limit = subject.record.limits.mem_bytes.map_or(request, |limit| limit.max(request));
        Ok(set_limits(&self.memory.cgroup(subject), request, limit, subject.record.placement.limits_swap)?)
    }

    fn usage(
        &self,
        subject: &Subject,
        _: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        if !self.memory.is_own(subject) {
            return Ok(());
        }
        let cgroup = self.memory.cgroup(subject);
        let stat = cgroup.read_values("memory.stat")?;
        let value = |name: &str| stat.get(name).copied();
        let either = |name_v1, name_v2| value(name_v1).or_else(|| value(name_v2));
        let [total, with_swap, soft] = match cgroup.version() {
            Version::V1 => {
                ["memory.usage_in_bytes", "memory.memsw.usage_in_bytes", "memory.soft_limit_in_bytes"]
            }
            Version::V2 => ["memory.current", "memory.swap.current", "memory.low"],
        };
        statistics.mem_total_bytes = Some(cgroup.read_number(total)?);
        statistics.mem_soft_limit_bytes = cgroup.read_number(soft).ok();
        if subject.record.placement.limits_swap {
            let swapped = cgroup.read_number(with_swap)?;
            let apart = if cgroup.version() == Version::V2 { statistics.mem_total_bytes } else { None };
            statistics.mem_total_memsw_bytes = Some(swapped.saturating_add(apart.unwrap_or(0)));
        }
        let (cache, anonymous) = (either("total_cache", "file"), either("total_rss", "anon"));
        (statistics.mem_cache_bytes, statistics.mem_file_bytes) = (cache, cache);
        (statistics.mem_rss_bytes, statistics.mem_anon_bytes) = (anonymous, anonymous);
        statistics.mem_mapped_file_bytes = either("total_mapped_file", "file_mapped");
        statistics.mem_swap_bytes =
            value("total_swap").or_else(|| cgroup.read_number("memory.swap.current").ok());
        statistics.mem_unevictable_bytes = either("total_unevictable", "unevictable");
        if let Some(pressure) = self.pressure.get(&subject.id)
            && let [low, medium, critical] = pressure.counts()[..]
        {
            statistics.mem_low_pressure_counter = Some(low);
            statistics.mem_medium_pressure_counter = Some(medium);
            statistics.mem_critical_pressure_counter = Some(critical);
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.pressure.remove(&subject.id);
        self.memory.cleanup(subject)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use mesos_linux::cgroups::Hierarchy;

    use super::*;

    /// Uses plain files with the cgroups v2 names, so the writes can be checked without kernel support.
    #[test]
    fn hard_limit_is_raised_and_never_lowered() {
        let directory = tempfile::tempdir().unwrap();
        let hierarchy = Hierarchy { version: Version::V2, path: directory.path().to_owned() };
        let cgroup = Cgroup::new(&hierarchy, Path::new("container"));
        std::fs::create_dir(cgroup.path()).unwrap();
        let write = |name: &str, text: &str| std::fs::write(cgroup.path().join(name), text).unwrap();
        write("../memory.low", "0");
        write("memory.low", "0");
        write("memory.max", "max");
        for (limit, hard) in [(64 << 20, 64 << 20), (32 << 20, 64 << 20), (96 << 20, 96 << 20)] {
            // Unlike a cgroup file, a plain file keeps old bytes beyond the end of a write.
            write("memory.low", "");
            if limit > 64 << 20 {
                write("memory.max", "67108864");
            }
            set_limits(&cgroup, limit, limit, false).unwrap();
            assert_eq!(cgroup.read_number("memory.low").unwrap(), limit);
            assert_eq!(cgroup.read_number("memory.max").unwrap(), hard);
        }
        assert_eq!(std::fs::read_to_string(directory.path().join("memory.low")).unwrap(), "max");
    }
}
