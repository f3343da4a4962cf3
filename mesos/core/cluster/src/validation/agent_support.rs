//! Rejection of fields that an older agent would silently ignore.

use mesos_api::oci::ProcessOptions;
use mesos_api::v1::{ContainerInfo, TaskInfo};
use stout::Version;

use super::ValidationResult;
use crate::Agent;

/// Checks that an agent knows a field that was introduced in Mesos 1.`minor`, where `minor` is at most 10.
pub(crate) fn require(agent: &Agent, field: &str, minor: u32) -> ValidationResult {
    // Our agents report the version 1.5, but have this capability of 1.10.
    if agent.capabilities.task_resource_limits
        || agent.version.parse::<Version>().is_ok_and(|it| (it.major, it.minor) >= (1, minor))
    {
        return Ok(());
    }
    Err(format!("Agent {} does not support '{field}' of Mesos 1.{minor}; upgrade the agent", agent.id))
}

pub(crate) fn task(task: &TaskInfo, agent: &Agent) -> ValidationResult {
    if !task.limits.is_empty() && !agent.capabilities.task_resource_limits {
        return Err(format!(
            "Agent {} lacks the TASK_RESOURCE_LIMITS capability that 'limits' requires",
            agent.id
        ));
    }
    let has_feature = |name: &str| agent.announcement.iter().flat_map(|it| &it.features).any(|it| it == name);
    let has_image = task.container.iter().flat_map(|it| &it.mesos).any(|it| it.image.is_some());
    if has_image
        && task.command.as_ref().and_then(ProcessOptions::of).is_some()
        && !has_feature("oci_process")
    {
        return Err(format!("Agent {} lacks the feature 'oci_process' that this image needs", agent.id));
    }
    if task.max_completion_time.is_some() {
        require(agent, "max_completion_time", 6)?;
    }
    let of_executor = task.executor.as_ref().and_then(|executor| executor.container.as_ref());
    task.container.iter().chain(of_executor).try_for_each(|info| container(info, agent))
}

fn container(container: &ContainerInfo, agent: &Agent) -> ValidationResult {
    let Some(linux) = &container.linux_info else { return Ok(()) };
    let fields = [
        (linux.seccomp.is_some(), "linux_info.seccomp", 8),
        (linux.ipc_mode.is_some(), "linux_info.ipc_mode", 9),
        (linux.shm_size.is_some(), "linux_info.shm_size", 9),
    ];
    fields
        .into_iter()
        .filter(|(is_set, ..)| *is_set)
        .try_for_each(|(_, name, minor)| require(agent, name, minor))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn process_options_need_an_agent_that_announces_them() {
        let mut info: TaskInfo = mesos_api::json::from_str(
            r#"{"name": "t", "task_id": {"value": "t"}, "agent_id": {"value": "a"},
                "container": {"type": "MESOS", "mesos": {"image": {"type": "DOCKER"}}}}"#,
        )
        .unwrap();
        ProcessOptions::default().add_to(info.command.get_or_insert_default());
        let mut agent = crate::testing::agent("a");
        assert!(task(&info, &agent).unwrap_err().contains("oci_process"));
        let features = vec!["oci_process".to_owned()];
        agent.announcement = Some(crate::Announcement { features, ..Default::default() }.into());
        assert_eq!(task(&info, &agent), Ok(()));
    }

    #[test]
    fn field_is_rejected_by_name_for_an_agent_before_its_version() {
        let linux = |field| format!(r#""container": {{"type": "MESOS", "linux_info": {{{field}}}}}"#);
        for (name, field, minor) in [
            ("'max_completion_time'", r#""max_completion_time": {"nanoseconds": 1}"#.to_owned(), 6),
            ("'linux_info.seccomp'", linux(r#""seccomp": {}"#), 8),
            ("'linux_info.ipc_mode'", linux(r#""ipc_mode": "PRIVATE""#), 9),
            ("'linux_info.shm_size'", linux(r#""shm_size": 1"#), 9),
            ("'limits'", r#""limits": {"cpus": {"value": 1}}"#.to_owned(), 10),
        ] {
            let required = r#""name": "t", "task_id": {"value": "t"}, "agent_id": {"value": "a"}"#;
            let info = mesos_api::json::from_str(&format!("{{{required}, {field}}}")).unwrap();
            let on_version = |minor: u32| {
                let mut agent = crate::testing::agent("a");
                (agent.version, agent.capabilities.task_resource_limits) =
                    (format!("1.{minor}.0"), minor >= 10);
                task(&info, &agent)
            };
            assert!(on_version(minor - 1).unwrap_err().contains(name), "{name}");
            assert_eq!(on_version(minor), Ok(()));
        }
    }
}
