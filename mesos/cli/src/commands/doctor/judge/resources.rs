//! Open file limits and disk space, of local and remote daemons.

use mesos_auth::Role;
use mesos_os::Disk;

use super::UPGRADE;
use crate::commands::doctor::cluster::{Cluster, Daemon};
use crate::commands::doctor::finding::Finding;
use crate::output::size;

/// The lowest open file limit that is not a finding.
pub(super) const OPEN_FILES_MIN: u64 = 8192;

/// A master connects to every agent, and uses at most 3/8 of its limit for outgoing connections.
const OPEN_FILES_PER_AGENT: u64 = 3;

/// Less free space, or fewer free inodes, than this is an error.
const FREE_BYTES_MIN: u64 = 1 << 30;
const FREE_INODES_MIN: u64 = 1000;

/// A smaller free part of the disk is a warning. It is the default of the agent's `--gc_disk_headroom`.
const FREE_PERCENT_MIN: u64 = 10;

pub(super) fn judge(cluster: &Cluster) -> Vec<Finding> {
    let agents = cluster.with_role(Role::Agent).count() as u64;
    let mut findings = Vec::new();
    for master in cluster.with_role(Role::Master) {
        findings.extend(daemon(master, OPEN_FILES_MIN.max(agents * OPEN_FILES_PER_AGENT)));
    }
    for agent in cluster.with_role(Role::Agent) {
        findings.extend(daemon(agent, OPEN_FILES_MIN));
    }
    findings
        .extend(cluster.with_role(Role::Framework).filter_map(|server| work_dir(server, &space(server)?)));
    findings
}

fn space(daemon: &Daemon) -> Option<Disk> {
    let metrics = daemon.metrics()?;
    let free = metrics.work_dir_free_bytes? as u64;
    Some(Disk {
        total: metrics.work_dir_total_bytes? as u64,
        free,
        available: free,
        inodes: metrics.work_dir_total_inodes as u64,
        inodes_free: metrics.work_dir_free_inodes as u64,
    })
}

fn work_dir(daemon: &Daemon, space: &Disk) -> Option<Finding> {
    disk(&daemon.name, daemon.flag("work_dir").unwrap_or("the work directory"), space)
}

fn daemon(daemon: &Daemon, open_files_min: u64) -> Vec<Finding> {
    let Some(metrics) = daemon.metrics() else { return Vec::new() };
    let Some(limit) = metrics.open_files_max else {
        let what = "the open file limit, disk space and clock changes";
        return vec![Finding::unchecked(&daemon.name, what, "it does not report them", UPGRADE)];
    };
    let mut findings = Vec::new();
    // The metric is 0 if there is no limit.
    if limit > 0.0 {
        findings.extend(open_files(&daemon.name, limit as u64, open_files_min));
    }
    match (space(daemon), daemon.flag("work_dir")) {
        (Some(space), _) => findings.extend(work_dir(daemon, &space)),
        (None, Some(path)) if daemon.flag("registry") != Some("in_memory") => {
            findings.push(Finding::unchecked(
                &daemon.name,
                &format!("the disk space of {path}"),
                "the daemon cannot measure it",
                "check that the directory exists on the daemon's machine",
            ))
        }
        // A master with an in-memory registry uses no disk.
        _ => {}
    }
    findings
}

pub(super) fn open_files(subject: &str, limit: u64, needed: u64) -> Option<Finding> {
    (limit < needed).then(|| {
        Finding::error(
            "file-limit",
            subject,
            format!("its open file limit is {limit}, less than {needed}"),
            "restart it with LimitNOFILE=1048576 in its systemd unit, or after a higher 'ulimit -n'",
        )
    })
}

pub(super) fn disk(subject: &str, path: &str, space: &Disk) -> Option<Finding> {
    const FIX: &str = "free space or enlarge the file system; on an agent, lower --gc_delay or run \
                       'mesos images prune'";
    let of_bytes = format!("{path} has {} free of {}", size(space.free), size(space.total));
    let of_inodes = format!("{path} has {} inodes free of {}", space.inodes_free, space.inodes);
    let is_low = |free: u64, total: u64| free < total / 100 * FREE_PERCENT_MIN;
    if space.free < FREE_BYTES_MIN {
        Some(Finding::error("disk-full", subject, of_bytes, FIX))
    } else if space.inodes > 0 && space.inodes_free < FREE_INODES_MIN {
        Some(Finding::error("disk-full", subject, of_inodes, FIX))
    } else if is_low(space.free, space.total) {
        Some(Finding::warning("disk-low", subject, of_bytes, FIX))
    } else {
        is_low(space.inodes_free, space.inodes).then(|| Finding::warning("disk-low", subject, of_inodes, FIX))
    }
}
