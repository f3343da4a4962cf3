//! Validation of agent registration and reregistration messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_api::internal::{RegisterSlaveMessage, ReregisterSlaveMessage};
use mesos_api::v1::{AgentInfo, FrameworkId, FrameworkInfo, Resource, TaskState};
use mesos_resources::validate;
use stout::Version;

use super::{ValidationResult, executor, id, with_context};
use crate::support::wire::is_uuid;
use crate::tasks::task::Task;

/// The minimum agent version that may register.
const VERSION_MIN: Version = Version::new(1, 0, 0);

fn resources(protos: &[Resource]) -> ValidationResult {
    validate::resources(protos).map_err(|error| error.to_string())
}

fn info(info: &AgentInfo) -> ValidationResult {
    if let Some(name) = &info.id {
        id::id(&name.value)?;
    }
    resources(&info.resources)
}

fn resource_version(uuid: Option<&mesos_api::v1::Uuid>) -> ValidationResult {
    match uuid {
        Some(uuid) if !is_uuid(&uuid.value) => Err("'resource_version_uuid' is not a valid UUID".to_owned()),
        _ => Ok(()),
    }
}

/// Validates a registration.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn register(message: &RegisterSlaveMessage) -> ValidationResult {
    info(&message.slave)?;
    if !message.checkpointed_resources.is_empty() && !message.slave.checkpoint() {
        return Err("Checkpointed resources provided when checkpointing is not enabled".to_owned());
    }
    resources(&message.checkpointed_resources)?;
    resource_version(message.resource_version_uuid.as_ref())
}

/// The frameworks of a reregistration, by ID.
type Frameworks<'a> = BTreeMap<&'a FrameworkId, &'a FrameworkInfo>;

/// Checks that each framework in a reregistration has a unique ID.
pub(crate) fn frameworks(infos: &[Arc<FrameworkInfo>]) -> Result<Frameworks<'_>, String> {
    let mut frameworks = Frameworks::new();
    for info in infos {
        let Some(id) = info.id.as_ref().filter(|id| !id.value.is_empty()) else {
            return Err("Framework has no FrameworkID".to_owned());
        };
        if frameworks.insert(id, info).is_some() {
            return Err(format!("Framework has a duplicate FrameworkID: '{id}'"));
        }
    }
    Ok(frameworks)
}

/// Validates a reregistration and its internal consistency, except for its tasks.
pub(crate) fn reregister(message: &ReregisterSlaveMessage, frameworks: &Frameworks<'_>) -> ValidationResult {
    info(&message.slave)?;
    if message.slave.id.is_none() {
        return Err("Agent ID is missing".to_owned());
    }
    resources(&message.checkpointed_resources)?;
    resource_version(message.resource_version_uuid.as_ref())?;
    let mut executors = BTreeSet::new();
    for info in &message.executor_infos {
        executor::executor(info)?;
        resources(&info.resources)?;
        let Some(framework) = info.framework_id.as_ref().filter(|id| frameworks.contains_key(*id)) else {
            let found = info.framework_id.as_ref().map_or("", |id| &id.value);
            return Err(format!("Executor has an invalid FrameworkID '{found}'"));
        };
        if !executors.insert((framework, &info.executor_id)) {
            return Err(format!("Framework '{framework}' has a duplicate ExecutorID '{}'", info.executor_id));
        }
    }
    Ok(())
}

/// Checks that the tasks of a reregistration are consistent with the rest of the message.
pub(crate) fn tasks(
    message: &ReregisterSlaveMessage,
    frameworks: &Frameworks<'_>,
    tasks: &[Arc<Task>],
) -> ValidationResult {
    let executors: BTreeSet<_> =
        message.executor_infos.iter().map(|info| (info.framework_id.as_ref(), &info.executor_id)).collect();
    for group in tasks.chunk_by(|one, next| one.framework_id() == next.framework_id()) {
        let framework = group[0].framework_id();
        if !frameworks.contains_key(framework) {
            return Err(format!("Task has an invalid FrameworkID '{framework}'"));
        }
    }
    for task in tasks {
        let framework = Some(task.framework_id());
        with_context(id::id(&task.id().value), "Task has an invalid TaskID")?;
        if Some(task.agent_id()) != message.slave.id.as_ref() {
            return Err(format!("Task has an invalid SlaveID '{}'", task.agent_id()));
        }
        // The agent omits the IDs of command executors.
        if let Some(executor) = task.executor_id()
            && task.state() == TaskState::TaskRunning
            && !executors.contains(&(framework, executor))
        {
            return Err(format!("Task has an invalid ExecutorID '{executor}'"));
        }
    }
    let mut ids: Vec<_> = tasks.iter().map(|task| (task.id(), task.framework_id())).collect();
    ids.sort_unstable();
    match ids.windows(2).find(|pair| pair[0] == pair[1]) {
        Some([(id, _), ..]) => Err(format!("Task has a duplicate TaskID '{id}'")),
        _ => Ok(()),
    }
}

/// Validates an agent's version.
///
/// # Errors
///
/// Fails if the version is malformed or too old.
pub fn version(version: &str) -> ValidationResult {
    let parsed: Version =
        version.parse().map_err(|error| format!("failed to parse version '{version}': {error}"))?;
    if parsed < VERSION_MIN {
        return Err(format!("agent version is {parsed}, minimum supported agent version is {VERSION_MIN}"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use mesos_resources::Resources;

    use super::*;

    fn agent() -> AgentInfo {
        AgentInfo { id: Some("a".into()), hostname: "h".into(), ..AgentInfo::default() }
    }

    #[test]
    fn checkpointed_resources_need_checkpointing() {
        let checkpointed = Resources::parse("cpus(web):1", "*").unwrap().to_protos();
        let message = |checkpoint| RegisterSlaveMessage {
            slave: AgentInfo { checkpoint, ..agent() },
            checkpointed_resources: checkpointed.clone(),
            ..RegisterSlaveMessage::default()
        };
        assert_eq!(register(&message(Some(true))), Ok(()));
        assert!(register(&message(None)).is_err());
    }

    #[test]
    fn agents_before_1_0_are_too_old() {
        assert_eq!(version("1.5.0"), Ok(()));
        assert_eq!(version("1.4.1-rc1"), Ok(()));
        assert!(version("0.28.2").is_err());
        assert!(version("1.0.0-rc1").is_err());
        assert!(version("").is_err());
        assert!(version("one").is_err());
    }
}
