//! The check for executors that an Apache Mesos agent left running in the work directory.

use std::path::{Path, PathBuf};

use libprocess::Node;
use mesos_workload::Layout;

use crate::error::invalid;
use crate::{AgentFlags, StartError};

/// Fails if such executors exist: they cannot be recovered, and recovery would kill them.
pub(crate) async fn require_drained(node: &Node, flags: &AgentFlags) -> Result<(), StartError> {
    let (runtime_dir, layout) = (flags.runtime_dir.clone(), Layout::new(&flags.work_dir));
    let find = move || mesos_linux_containerizer::apache_mesos_processes(&runtime_dir, pid_files(&layout));
    let found = node.run_blocking(find).await.map_err(invalid("runtime_dir"))?;
    let pids = found.map_err(invalid("runtime_dir"))?;
    if pids.is_empty() { Ok(()) } else { Err(StartError::NotDrained { pids: pids.into_iter().collect() }) }
}

/// Returns the PID files of the last agent's executors, unless it was this implementation.
fn pid_files(layout: &Layout) -> Vec<PathBuf> {
    if layout.agent_ip("latest").exists() {
        return Vec::new();
    }
    let frameworks = entries(&layout.latest_agent().join("frameworks"));
    let executors = frameworks.flat_map(|framework| entries(&framework.join("executors")));
    executors.map(|executor| executor.join("runs/latest/pids/forked.pid")).collect()
}

/// Lists a directory. Recovery reports it if it is unreadable.
fn entries(directory: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    std::fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path())
}
