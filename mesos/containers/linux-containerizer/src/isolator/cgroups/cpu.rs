//! `cgroups/cpu`: limits and measures a container's CPU usage.

use mesos_api::v1::ResourceStatistics;
use mesos_containerizer_api::Limits;
use mesos_linux::cgroups::{Cgroup, Version};
use nix::unistd::{SysconfVar, sysconf};

use super::Controller;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;
use crate::usage::Processes;

/// CPU shares per regular CPU and per revocable CPU.
const SHARES: f64 = 1024.0;
const SHARES_REVOCABLE: f64 = 10.0;
const SHARES_MIN: u64 = 2;

/// The CFS period and minimum quota, in microseconds.
const PERIOD: u64 = 100_000;
const QUOTA_MIN: u64 = 1_000;

struct Cpu {
    cpu: Controller,
    /// The `cpuacct` controller. In cgroups v2, the `cpu` controller does its own accounting.
    accounting: Option<Controller>,
    counts: bool,
    revocable_low_priority: bool,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let cpu = Controller::new(options, "cpu", Some("cpu"))?.nesting();
    let accounting = match cpu.version() {
        Version::V1 => Some(Controller::new(options, "cpuacct", None)?.nesting()),
        Version::V2 => None,
    };
    Ok(Box::new(Cpu {
        cpu,
        accounting,
        counts: options.cgroups_cpu_enable_pids_and_tids_count,
        revocable_low_priority: options.revocable_cpu_low_priority,
    }))
}

/// Converts cgroups v1 shares to a cgroups v2 weight by mapping one range linearly onto the other.
fn weight(shares: u64) -> u64 {
    (1 + (shares.clamp(2, 262_144) - 2) * 9999 / 262_142).clamp(1, 10_000)
}

impl Cpu {
    fn set_limits(&self, subject: &Subject, cgroup: &Cgroup) -> Result<(), BoxError> {
        let Some(cpus) = subject.record.resources.limits().cpus else { return Ok(()) };
        let revocable = self.revocable_low_priority && subject.record.resources.has_revocable("cpus");
        let shares = ((if revocable { SHARES_REVOCABLE } else { SHARES } * cpus) as u64).max(SHARES_MIN);
        let cap = subject.record.placement.caps_cpu.then_some(cpus);
        let limits = subject.record.limits.or(Limits { cpus: cap, mem_bytes: None });
        let quota = limits.finite().cpus.map(|cpus| ((PERIOD as f64 * cpus) as u64).max(QUOTA_MIN));
        match self.cpu.version() {
            Version::V1 => {
                cgroup.write("cpu.shares", shares)?;
                if let Some(quota) = quota {
                    cgroup.write("cpu.cfs_period_us", PERIOD)?;
                    cgroup.write("cpu.cfs_quota_us", quota).map_err(|error| {
                        format!("{error}; the cpus in 'limits' must not exceed those of the parent cgroup")
                    })?;
                } else if cgroup.has("cpu.cfs_quota_us") {
                    cgroup.write("cpu.cfs_quota_us", -1)?;
                }
            }
            Version::V2 => {
                cgroup.write("cpu.weight", weight(shares))?;
                if let Some(quota) = quota {
                    cgroup.write("cpu.max", format_args!("{quota} {PERIOD}"))?;
                } else if cgroup.has("cpu.max") {
                    cgroup.write("cpu.max", "max")?;
                }
            }
        }
        Ok(())
    }
}

impl Isolator for Cpu {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let Some(accounting) = &self.accounting {
            accounting.prepare(launch, info)?;
        }
        match self.cpu.prepare(launch, info)? {
            Some(cgroup) => self.set_limits(launch.subject, &cgroup),
            None => Ok(()),
        }
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        self.set_limits(subject, &self.cpu.cgroup(subject))
    }

    fn usage(
        &self,
        subject: &Subject,
        _: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        if !self.cpu.is_own(subject) {
            return Ok(());
        }
        let cgroup = self.cpu.cgroup(subject);
        let stat = cgroup.read_values("cpu.stat")?;
        let value = |name: &str| stat.get(name).copied();
        match &self.accounting {
            Some(accounting) => {
                let accounting = accounting.cgroup(subject);
                let used = accounting.read_values("cpuacct.stat")?;
                let ticks = sysconf(SysconfVar::CLK_TCK).ok().flatten().unwrap_or(100) as f64;
                let seconds = |name: &str| used.get(name).map(|value| *value as f64 / ticks);
                statistics.cpus_user_time_secs = seconds("user");
                statistics.cpus_system_time_secs = seconds("system");
            }
            None => {
                let seconds = |name| value(name).map(|value| value as f64 / 1e6);
                statistics.cpus_user_time_secs = seconds("user_usec");
                statistics.cpus_system_time_secs = seconds("system_usec");
            }
        }
        if self.counts {
            let subtree = cgroup.subtree();
            statistics.processes = Some(subtree.iter().flat_map(Cgroup::processes).flatten().count() as u32);
            statistics.threads = Some(subtree.iter().flat_map(Cgroup::threads).sum::<usize>() as u32);
        }
        if subject.record.placement.caps_cpu || subject.record.limits.cpus.is_some() {
            let count = |name| value(name).map(|value| u32::try_from(value).unwrap_or(u32::MAX));
            statistics.cpus_nr_periods = count("nr_periods");
            statistics.cpus_nr_throttled = count("nr_throttled");
            let throttled = value("throttled_time").map(|nanoseconds| nanoseconds as f64 / 1e9);
            statistics.cpus_throttled_time_secs =
                throttled.or_else(|| value("throttled_usec").map(|microseconds| microseconds as f64 / 1e6));
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        if self.cpu.version() == Version::V1 && self.cpu.is_own(subject) && !subject.id.is_root() {
            // The kernel frees a cgroup some time after its removal, and until then rejects a lower quota on
            // its parent. The write may fail if the cgroup was never created.
            let _ = self.cpu.cgroup(subject).write("cpu.cfs_quota_us", -1);
        }
        let accounted = self.accounting.as_ref().map_or(Ok(()), |accounting| accounting.cleanup(subject));
        self.cpu.cleanup(subject).and(accounted)
    }
}

#[cfg(test)]
mod tests {
    use super::weight;

    #[test]
    fn share_range_maps_onto_weight_range() {
        assert_eq!([2, 1024, 262_144, u64::MAX].map(weight), [1, 39, 10_000, 10_000]);
    }
}
