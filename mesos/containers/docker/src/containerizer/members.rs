//! Finds the Docker container that a process belongs to.

use libprocess::Node;
use mesos_api::v1::ContainerId;
use mesos_linux_containerizer::lineage;

use crate::engine::Engine;
use crate::translate::name;

const ENGINE_ID_LENGTH: usize = 64;

/// Returns the container of a process. Users can name their own cgroups, so the container's main process must also be
/// among its ancestors.
pub(super) async fn container_of(node: &Node, engine: &Engine, pid: u32) -> Option<ContainerId> {
    let read = node.run_blocking(move || {
        let cgroups = std::fs::read_to_string(format!("/proc/{pid}/cgroup")).ok()?;
        Some((engine_id(&cgroups)?.to_owned(), Vec::from_iter(lineage(pid).map(|it| u64::from(it.pid)))))
    });
    let (id, ancestors) = read.await.ok()??;
    let inspected = engine.inspect(&id).await.ok()?;
    let value = inspected["Name"].as_str()?.strip_prefix('/')?.strip_prefix(&name(""))?.to_owned();
    ancestors.contains(&inspected["State"]["Pid"].as_u64()?).then_some(ContainerId { value, parent: None })
}

/// Returns the last ID in the paths of `/proc/PID/cgroup`. The agent itself may run in a container.
fn engine_id(cgroups: &str) -> Option<&str> {
    cgroups.rsplit(|letter: char| !letter.is_ascii_hexdigit()).find(|word| word.len() == ENGINE_ID_LENGTH)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn id_is_found_with_both_cgroup_drivers() {
        let id = "a1".repeat(32);
        for cgroups in
            [format!("6:freezer:/docker/{id}\n0::/\n"), format!("0::/system.slice/docker-{id}.scope\n")]
        {
            assert_eq!(engine_id(&cgroups), Some(id.as_str()));
        }
        assert_eq!(engine_id("0::/user.slice\n"), None);
    }
}
