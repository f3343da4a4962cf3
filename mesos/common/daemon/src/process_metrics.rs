//! The metrics under `process/`: the daemon's clock, open file limit and disk space.

use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use libprocess::Node;
use libprocess::metrics::PullGauge;
use mesos_os::Disk;

/// Registers the gauges, except those that another daemon on this node has already registered.
#[must_use = "the gauges are unregistered when they are dropped"]
pub fn register(node: &Node, work_dir: Option<&Path>) -> Vec<PullGauge> {
    let open_files_max = || mesos_os::open_files_max().unwrap_or(0) as f64;
    let mut gauges = Vec::new();
    gauges.extend(node.metrics().pull("process/open_files_max", open_files_max));
    gauges.extend(clock_offset(node));
    if let Some(work_dir) = work_dir {
        gauges.extend(disk(node, "process/work_dir_total_bytes", work_dir, |space| space.total));
        gauges.extend(disk(node, "process/work_dir_free_bytes", work_dir, |space| space.free));
        gauges.extend(disk(node, "process/work_dir_total_inodes", work_dir, |space| space.inodes));
        gauges.extend(disk(node, "process/work_dir_free_inodes", work_dir, |space| space.inodes_free));
    }
    gauges
}

/// A node reads the system clock only at startup, so the two differ if the system clock was set since.
fn clock_offset(node: &Node) -> Option<PullGauge> {
    let clock = node.clock().clone();
    let offset = move || {
        let system = SystemTime::now().duration_since(UNIX_EPOCH).ok()?;
        Some(clock.now().as_secs_f64() - system.as_secs_f64())
    };
    node.metrics().pull("process/clock_offset_secs", offset).ok()
}

fn disk(node: &Node, name: &str, work_dir: &Path, amount: fn(Disk) -> u64) -> Option<PullGauge> {
    let worker = node.clone();
    let work_dir = work_dir.to_owned();
    let bytes = move || {
        let work_dir = work_dir.clone();
        let space = worker.run_blocking(move || mesos_os::disk(&work_dir));
        async move { Some(amount(space.await.ok()?.ok()?) as f64) }
    };
    node.metrics().pull_later(name, bytes).ok()
}
