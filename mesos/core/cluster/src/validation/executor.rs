//! Validation of executors.

use mesos_api::v1::executor_info::Type;
use mesos_api::v1::{CommandInfo, ExecutorInfo, container_info};
use mesos_resources::Resources;

use super::{ValidationResult, command, container, id, resource, with_context};
use crate::agents::agent::Agent;
use crate::frameworks::framework::Framework;

/// Validates an executor on its own, without its framework or agent.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn executor(executor: &ExecutorInfo) -> ValidationResult {
    r#type(executor)?;
    id::id(&executor.executor_id.value)?;
    if executor.shutdown_grace_period.as_ref().is_some_and(|period| period.nanoseconds < 0) {
        return Err("ExecutorInfo's 'shutdown_grace_period' must be non-negative".to_owned());
    }
    if let Some(info) = &executor.command {
        with_context(command::command(info), "Executor's `CommandInfo` is invalid")?;
    }
    if let Some(info) = &executor.container {
        with_context(container::container(info), "Executor's `ContainerInfo` is invalid")?;
    }
    Ok(())
}

fn r#type(executor: &ExecutorInfo) -> ValidationResult {
    match executor.r#type() {
        Type::Unknown => Ok(()),
        Type::Custom if executor.command.is_none() => {
            Err("'ExecutorInfo.command' must be set for 'CUSTOM' executor".to_owned())
        }
        Type::Custom => Ok(()),
        Type::Default => {
            if executor.command.as_ref().is_some_and(|command| !sets_only_identity(command)) {
                return Err("'ExecutorInfo.command' must not be set for 'DEFAULT' executor".to_owned());
            }
            let Some(container) = &executor.container else { return Ok(()) };
            if container.r#type() != container_info::Type::Mesos {
                return Err("'ExecutorInfo.container.type' must be 'MESOS' for 'DEFAULT' executor".to_owned());
            }
            if container.mesos.as_ref().is_some_and(|mesos| mesos.image.is_some()) {
                return Err(
                    "'ExecutorInfo.container.mesos.image' must not be set for 'DEFAULT' executor".to_owned()
                );
            }
            Ok(())
        }
    }
}

/// Unlike Mesos, a default executor can have a user of its own, and variables with it. A framework that serves several
/// users needs that to keep their sandboxes apart.
fn sets_only_identity(command: &CommandInfo) -> bool {
    let CommandInfo { user, environment: _, uris, shell, value, arguments } = command;
    user.is_some() && uris.is_empty() && shell.is_none() && value.is_none() && arguments.is_empty()
}

/// Validates an executor to be launched for a framework on an agent, and returns its resources.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn for_launch(
    executor: &ExecutorInfo,
    framework: &Framework,
    agent: &Agent,
) -> Result<Resources, String> {
    self::executor(executor)?;
    match &executor.framework_id {
        None => return Err("'ExecutorInfo.framework_id' must be set".to_owned()),
        Some(id) if *id != framework.id => {
            return Err(format!(
                "ExecutorInfo has an invalid FrameworkID (Actual: {id} vs Expected: {})",
                framework.id
            ));
        }
        Some(_) => {}
    }
    let resources = resource::resources(&executor.resources)
        .map_err(|error| format!("Executor uses invalid resources: {error}"))?;
    with_context(resource::unique_persistence_ids(&resources), "Executor uses duplicate persistence ID")?;
    with_context(resource::allocated_to_one_role(&resources), "Invalid executor resources")?;
    with_context(
        resource::not_mixed_with_revocable(&resources),
        "Executor mixes revocable and non-revocable resources",
    )?;
    if let Some(running) = agent.executor(&framework.id, &executor.executor_id)
        && !same(running, executor, &resources)
    {
        return Err(format!(
            "ExecutorInfo is not compatible with existing ExecutorInfo with same ExecutorID '{}'; \
             existing: {}; given: {}",
            executor.executor_id,
            mesos_api::json::to_string(&**running),
            mesos_api::json::to_string(executor),
        ));
    }
    Ok(resources)
}

/// Returns whether two `ExecutorInfo`s are equal, ignoring the order of resources.
#[must_use]
pub fn same(a: &ExecutorInfo, b: &ExecutorInfo, resources_of_b: &Resources) -> bool {
    let without_resources = |info: &ExecutorInfo| ExecutorInfo { resources: Vec::new(), ..info.clone() };
    without_resources(a) == without_resources(b)
        && (a.resources == b.resources
            || Resources::from_protos(a.resources.iter().cloned()).is_ok_and(|a| a == *resources_of_b))
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{ContainerInfo, DurationInfo, Image};

    use super::*;

    fn of(r#type: Type) -> ExecutorInfo {
        ExecutorInfo {
            r#type: Some(r#type as i32),
            executor_id: "e".into(),
            command: (r#type == Type::Custom).then(CommandInfo::default),
            ..ExecutorInfo::default()
        }
    }

    #[test]
    fn executor_type_constrains_command_and_container() {
        let container = |r#type: container_info::Type, image: bool| ContainerInfo {
            r#type: r#type as i32,
            mesos: image.then(|| container_info::MesosInfo { image: Some(Image::default()) }),
            ..ContainerInfo::default()
        };
        let default_in = |container| ExecutorInfo { container: Some(container), ..of(Type::Default) };
        let as_user = CommandInfo { user: Some("web".to_owned()), ..CommandInfo::default() };
        for fine in [
            ExecutorInfo { command: Some(as_user.clone()), ..of(Type::Default) },
            of(Type::Custom),
            of(Type::Default),
            default_in(container(container_info::Type::Mesos, false)),
            ExecutorInfo { executor_id: "e".into(), ..ExecutorInfo::default() },
        ] {
            assert_eq!(executor(&fine), Ok(()));
        }
        for wrong in [
            ExecutorInfo {
                command: Some(CommandInfo { value: Some("x".into()), ..as_user }),
                ..of(Type::Default)
            },
            ExecutorInfo { command: None, ..of(Type::Custom) },
            ExecutorInfo { command: Some(CommandInfo::default()), ..of(Type::Default) },
            default_in(container(container_info::Type::Docker, false)),
            default_in(container(container_info::Type::Mesos, true)),
        ] {
            assert!(executor(&wrong).is_err(), "{wrong:?}");
        }
    }

    #[test]
    fn executor_id_and_grace_period_are_validated() {
        assert!(executor(&ExecutorInfo { executor_id: "".into(), ..of(Type::Custom) }).is_err());
        let period = Some(DurationInfo { nanoseconds: -1 });
        assert!(executor(&ExecutorInfo { shutdown_grace_period: period, ..of(Type::Custom) }).is_err());
    }

    #[test]
    fn order_of_resources_does_not_matter() {
        let with = |text: &str| ExecutorInfo {
            resources: Resources::parse(text, "*").unwrap().to_protos(),
            ..of(Type::Custom)
        };
        let (a, b) = (with("cpus:1;mem:2"), with("mem:2;cpus:1"));
        assert!(same(&a, &b, &Resources::parse("mem:2;cpus:1", "*").unwrap()));
        let c = with("mem:3;cpus:1");
        assert!(!same(&a, &c, &Resources::parse("mem:3;cpus:1", "*").unwrap()));
    }
}
