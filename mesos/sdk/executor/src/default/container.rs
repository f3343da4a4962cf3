//! A task's nested container: its configuration, its sandbox link and its exit.

use std::io;
use std::path::Path;

use mesos_api::oci::ProcessOptions;
use mesos_api::v1::environment::{Variable, variable};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::volume::{Source, source};
use mesos_api::v1::{CommandInfo, ContainerId, ContainerInfo, Resource, TaskInfo, Volume, container_info};
use mesos_task_options::lifecycle::{Exit, Verdict};
use stout::path::Style;

use crate::nested::Termination;
use crate::tasks;

/// Returns the task's command, with `MESOS_CONTAINER_IP` set to the address of the shared container.
pub(super) fn command(task: &TaskInfo, ip: &str) -> Option<CommandInfo> {
    let mut command = task.command.clone().unwrap_or_default();
    // Such a process has the same variables under both executors.
    if ProcessOptions::of(&command).is_some() {
        return Some(command);
    }
    let variable = Variable {
        name: "MESOS_CONTAINER_IP".to_owned(),
        r#type: Some(variable::Type::Value as i32),
        value: Some(ip.to_owned()),
        secret: None,
    };
    command.environment.get_or_insert_default().variables.push(variable);
    Some(command)
}

/// Returns the task's `ContainerInfo`, with its persistent volumes and block devices mapped to the executor's,
/// because only the executor's container can hold resources.
pub(super) fn container(task: &TaskInfo) -> Option<ContainerInfo> {
    let volumes = task.resources.iter().filter_map(Resource::sandbox_volume);
    let volumes: Vec<Volume> = volumes.map(|volume| of_parent(&volume)).collect();
    if volumes.is_empty() {
        return task.container.clone();
    }
    let mesos = || ContainerInfo { r#type: container_info::Type::Mesos as i32, ..ContainerInfo::default() };
    let mut container = task.container.clone().unwrap_or_else(mesos);
    container.volumes.extend(volumes);
    Some(container)
}

/// Returns the task's own resources, which are empty if it shares the executor's cgroups.
pub(super) fn resources(task: &TaskInfo) -> Vec<Resource> {
    if task.container.as_ref().is_none_or(ContainerInfo::shares_cgroups) {
        return Vec::new();
    }
    task.resources
        .iter()
        .filter(|resource| ["cpus", "mem"].contains(&resource.name.as_str()))
        .cloned()
        .collect()
}

fn of_parent(volume: &Volume) -> Volume {
    let sandbox_path = source::SandboxPath {
        r#type: Some(source::sandbox_path::Type::Parent as i32),
        path: volume.container_path.clone(),
    };
    Volume {
        mode: volume.mode,
        container_path: volume.container_path.clone(),
        source: Some(Source {
            r#type: Some(source::Type::SandboxPath as i32),
            sandbox_path: Some(sandbox_path),
            ..Source::default()
        }),
        ..Volume::default()
    }
}

/// Links `tasks/<task id>` to the sandbox of the task's container.
pub(super) fn link(sandbox: &Path, task: &TaskInfo, container_id: &ContainerId) -> io::Result<()> {
    let tasks = sandbox.join("tasks");
    match std::fs::create_dir(&tasks) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
        Ok(()) | Err(_) => {}
    }
    let link = tasks.join(&*Style::NATIVE.escape(&task.task_id.value));
    // A task ID can be reused once its task has terminated.
    stout::fs::remove_file(&link)?;
    mesos_os::create_alias(&sandbox.join("containers").join(&container_id.value), &link)
}

/// Describes the end of a container, from what the agent knows about it.
pub(super) fn exit(ended: Option<Termination>) -> Exit {
    let unknown = |message: &str| Exit { message: message.to_owned(), ..Exit::default() };
    let Some(Termination { exit_status, state, reason, message, limitation }) = ended else {
        return unknown("The agent has no exit status for the task's container");
    };
    let mut exit = match exit_status {
        Some(status) => {
            Exit { failure_reason: Some(Reason::CommandExecutorFailed), ..tasks::exit("Command", status) }
        }
        None => unknown("Command terminated with unknown status"),
    };
    if let Some(cause) = message {
        exit.message = format!("{}: {cause}", exit.message);
    }
    Exit { verdict: Verdict { state, reason, limitation }, ..exit }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::resource::DiskInfo;
    use mesos_api::v1::volume::Mode;
    use mesos_api::v1::{Resource, TaskResourceLimitation, TaskState};

    use super::*;

    #[test]
    fn exit_has_the_exit_status_and_the_verdict_of_the_agent() {
        let exited = |status| exit(Some(Termination { exit_status: Some(status), ..Termination::default() }));
        assert!(exited(0).is_success);
        let Exit { is_success, code, failure_reason, .. } = exited(256);
        assert_eq!((is_success, code, failure_reason), (false, Some(1), Some(Reason::CommandExecutorFailed)));
        assert!(!exit(None).is_success);
        assert_eq!(exit(Some(Termination::default())).message, "Command terminated with unknown status");
        let state = Some(TaskState::TaskFailed as i32);
        let reason = Some(Reason::ContainerLimitationMemory as i32);
        let limitation = Some(TaskResourceLimitation::default());
        let limited = exit(Some(Termination {
            exit_status: Some(9),
            state,
            reason,
            message: Some("too much".into()),
            limitation: limitation.clone(),
        }));
        assert_eq!(limited.message, "Command terminated with signal Killed: too much");
        assert_eq!(limited.verdict, Verdict { state, reason, limitation });
    }

    #[test]
    fn persistent_volumes_map_to_the_executor_sandbox() {
        let volume = Volume { mode: Mode::Rw as i32, container_path: "data".into(), ..Volume::default() };
        let disk = DiskInfo { volume: Some(volume), ..DiskInfo::default() };
        let resources = vec![Resource { disk: Some(disk), ..Resource::default() }, Resource::default()];
        let container = container(&TaskInfo { resources, ..TaskInfo::default() }).unwrap();
        assert_eq!(container.r#type(), container_info::Type::Mesos);
        let sandbox_path = container.volumes[0].source.as_ref().unwrap().sandbox_path.as_ref().unwrap();
        assert_eq!(sandbox_path.path, "data");
        assert_eq!(sandbox_path.r#type(), source::sandbox_path::Type::Parent);
        assert_eq!(super::container(&TaskInfo::default()), None);
    }

    #[test]
    fn sandbox_link_points_to_the_latest_container() {
        let sandbox = tempfile::tempdir().unwrap();
        let task = TaskInfo { task_id: "t".into(), ..TaskInfo::default() };
        for name in ["one", "two"] {
            std::fs::create_dir_all(sandbox.path().join("containers").join(name)).unwrap();
            link(sandbox.path(), &task, &ContainerId::from(name)).unwrap();
        }
        let target = mesos_os::read_alias(&sandbox.path().join("tasks/t")).unwrap();
        assert_eq!(target, sandbox.path().join("containers/two"));
    }

    #[test]
    fn command_receives_the_container_ip() {
        let variables = command(&TaskInfo::default(), "10.0.0.1").unwrap().environment.unwrap().variables;
        assert_eq!((variables[0].name.as_str(), variables[0].value()), ("MESOS_CONTAINER_IP", "10.0.0.1"));
    }
}
