//! Checks that the persistent volumes that an operation destroys or resizes are not in use.

use std::collections::BTreeSet;

use mesos_api::v1;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type;
use mesos_resources::Resource;

use super::ValidationResult;
use super::operation::resized;
use crate::agents::agent::Agent;
use crate::snapshot::Snapshot;

/// The maximum number of users that an error names.
const NAMED_MAX: usize = 10;

/// Fails with the names of the tasks and executors that use the operation's volumes.
pub(crate) fn unused(operation: &Operation, agent: &Agent, state: &Snapshot) -> ValidationResult {
    let destroy = operation.destroy.iter().filter(|_| operation.r#type() == Type::Destroy);
    let protos = destroy.flat_map(|destroy| &destroy.volumes).chain(resized(operation));
    for volume in protos.filter_map(|proto| Resource::from_proto(proto.clone()).ok()) {
        let (id, volume) = (volume.persistence_id().unwrap_or_default(), volume.unallocated());
        // A volume that is not shared cannot be offered while it is in use.
        if agent.used.values().flatten().any(|used| is_same(used, &volume)) {
            return Err(format!(
                "Persistent volumes in use: '{id}' is used by {}",
                list(users(&volume, agent, state))
            ));
        }
        let waiting = pending_users(&volume, agent);
        if !waiting.is_empty() {
            return Err(format!(
                "Persistent volume in pending tasks: '{id}' is requested by {}",
                list(waiting)
            ));
        }
    }
    Ok(())
}

/// Returns whether an allocated resource is this unallocated volume.
fn is_same(resource: &Resource, volume: &Resource) -> bool {
    resource.persistence_id() == volume.persistence_id() && resource.unallocated().contains(volume)
}

fn has(protos: &[v1::Resource], volume: &Resource) -> bool {
    protos.iter().any(|proto| Resource::from_proto(proto.clone()).is_ok_and(|it| is_same(&it, volume)))
}

fn users(volume: &Resource, agent: &Agent, state: &Snapshot) -> BTreeSet<String> {
    let mut users = BTreeSet::new();
    for (id, tasks) in agent.tasks.iter() {
        let Some(framework) = state.framework(id) else { continue };
        for task in tasks.keys().filter_map(|task| framework.tasks.get(task)) {
            if task.holds_resources() && task.resources.iter().any(|it| is_same(it, volume)) {
                users.insert(format!("task '{}' of framework {id}", task.id()));
            }
        }
    }
    for (framework, executors) in &agent.executors {
        let using = executors.iter().filter(|(_, executor)| has(&executor.resources, volume));
        users.extend(using.map(|(id, _)| format!("executor '{id}' of framework {framework}")));
    }
    users
}

fn pending_users(volume: &Resource, agent: &Agent) -> BTreeSet<String> {
    let mut users = BTreeSet::new();
    for (framework, tasks) in &agent.pending_tasks {
        for (id, task) in tasks {
            if has(&task.resources, volume) || task.executor.iter().any(|it| has(&it.resources, volume)) {
                users.insert(format!("task '{id}' of framework {framework}"));
            }
        }
    }
    users
}

fn list(users: BTreeSet<String>) -> String {
    let more = (users.len() > NAMED_MAX).then(|| format!("{} more", users.len() - NAMED_MAX));
    users.into_iter().take(NAMED_MAX).chain(more).collect::<Vec<_>>().join(", ")
}
