//! Builds the tasks to launch from the flags of `mesos execute`.

use anyhow::{Context as _, bail, ensure};
use mesos_api::json;
use mesos_api::v1::{
    CommandInfo, Environment, ExecutorInfo, TaskGroupInfo, TaskId, TaskInfo, environment, executor_info,
};
use mesos_resources::Resources;

use super::ExecuteFlags;
use super::container::container;
use crate::commands::launcher::Plan;

/// Resources for the default executor of a task group, in addition to those of its tasks.
const EXECUTOR_RESOURCES: &str = "cpus:0.1;mem:32;disk:32";

pub(super) fn plan(flags: &ExecuteFlags) -> anyhow::Result<Plan> {
    // Reject these flags rather than ignore them, so that a requested limit is never silently dropped.
    ensure!(
        flags.task.is_none() && flags.task_group.is_none()
            || container(flags)?.is_none() && flags.package.is_none(),
        "--task and --task_group fully describe their tasks: image, container and package flags apply \
         only to --command"
    );
    match (&flags.task, &flags.task_group) {
        (Some(_), Some(_)) => bail!("--task and --task_group are mutually exclusive"),
        (Some(text), None) => {
            ensure!(
                flags.command.is_none() && flags.name.is_none(),
                "--task cannot be combined with --name or --command"
            );
            Ok(Plan { tasks: vec![task(text)?], group: None })
        }
        (None, Some(text)) => {
            ensure!(
                flags.command.is_none() && flags.name.is_none(),
                "--task_group cannot be combined with --name or --command"
            );
            group(text)
        }
        (None, None) => Ok(Plan { tasks: vec![command(flags)?], group: None }),
    }
}

/// Parses a `TaskInfo`. The user cannot know the agent ID, so it is filled in at launch.
fn task(text: &str) -> anyhow::Result<TaskInfo> {
    let text = with_agent(text).context("--task is not valid JSON")?;
    json::from_str(&text).context("--task is not a valid TaskInfo")
}

fn with_agent(text: &str) -> anyhow::Result<String> {
    let mut value: serde_json::Value = serde_json::from_str(text)?;
    fill_agent(&mut value);
    Ok(value.to_string())
}

fn fill_agent(task: &mut serde_json::Value) {
    if let Some(task) = task.as_object_mut() {
        task.entry("agent_id").or_insert_with(|| serde_json::json!({ "value": "" }));
    }
}

fn group(text: &str) -> anyhow::Result<Plan> {
    let mut value: serde_json::Value =
        serde_json::from_str(text).context("--task_group is not valid JSON")?;
    if let Some(tasks) = value.get_mut("tasks").and_then(serde_json::Value::as_array_mut) {
        tasks.iter_mut().for_each(fill_agent);
    }
    let group: TaskGroupInfo =
        json::from_str(&value.to_string()).context("--task_group is not a valid TaskGroupInfo")?;
    ensure!(!group.tasks.is_empty(), "--task_group has no tasks");
    let executor = ExecutorInfo {
        r#type: Some(executor_info::Type::Default as i32),
        executor_id: format!("default-executor-{}", uuid::Uuid::new_v4()).into(),
        resources: Resources::parse(EXECUTOR_RESOURCES, "*")?.to_protos(),
        ..Default::default()
    };
    Ok(Plan { tasks: group.tasks, group: Some(executor) })
}

fn command(flags: &ExecuteFlags) -> anyhow::Result<TaskInfo> {
    let name = flags.name.as_ref().context("--name is required unless --task or --task_group is given")?;
    let line = flags.command.as_ref();
    ensure!(
        line.is_some() || flags.docker_image.is_some() || flags.appc_image.is_some(),
        "--command is required unless an image is given"
    );
    let by_docker = flags.containerizer == "docker";
    // An image's default command applies only if `shell` is false.
    let shell = flags.shell && line.is_some();
    let mut command = CommandInfo {
        shell: Some(shell),
        value: line.cloned(),
        environment: flags.env.as_deref().map(variables).transpose()?,
        ..Default::default()
    };
    if let Some(line) = line.filter(|_| !shell) {
        command.arguments = line.split_whitespace().map(str::to_owned).collect();
        command.value = command.arguments.first().cloned();
        if by_docker && command.value.is_some() {
            // With Docker, the arguments do not include the program name.
            command.arguments.remove(0);
        }
    }
    Ok(TaskInfo {
        name: name.clone(),
        task_id: TaskId { value: name.clone() },
        resources: Resources::parse(&flags.resources, "*").context("invalid --resources")?.to_protos(),
        command: Some(command),
        container: container(flags)?,
        ..Default::default()
    })
}

fn variables(text: &str) -> anyhow::Result<Environment> {
    let values: std::collections::BTreeMap<String, String> =
        serde_json::from_str(text).context("--env is not a JSON object of strings")?;
    let variables = values.into_iter().map(|(name, value)| environment::Variable {
        name,
        value: Some(value),
        ..Default::default()
    });
    Ok(Environment { variables: variables.collect() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flags() -> ExecuteFlags {
        ExecuteFlags { master: "m:5050".into(), ..ExecuteFlags::default() }
    }

    #[test]
    fn command_without_shell_is_split_on_whitespace() {
        let flags = ExecuteFlags {
            name: Some("n".into()),
            command: Some("ls -l /".into()),
            shell: false,
            env: Some(r#"{"A":"1"}"#.into()),
            ..flags()
        };
        let plan = plan(&flags).unwrap();
        let command = plan.tasks[0].command.as_ref().unwrap();
        assert_eq!(command.value.as_deref(), Some("ls"));
        assert_eq!(command.arguments, ["ls", "-l", "/"]);
        assert_eq!(command.environment.as_ref().unwrap().variables[0].name, "A");
    }

    #[test]
    fn image_without_command_uses_its_default_command() {
        let flags = ExecuteFlags { name: Some("n".into()), docker_image: Some("busybox".into()), ..flags() };
        let task = plan(&flags).unwrap().tasks.remove(0);
        let command = task.command.unwrap();
        assert_eq!((command.shell, command.value), (Some(false), None));
        let image = task.container.unwrap().mesos.unwrap().image.unwrap();
        assert_eq!(image.docker.unwrap().name, "busybox");
    }

    #[test]
    fn task_group_gets_the_default_executor() {
        let text = r#"{"tasks":[{"name":"a","task_id":{"value":"a"},"command":{"value":"true"}}]}"#;
        let plan = plan(&ExecuteFlags { task_group: Some(text.into()), ..flags() }).unwrap();
        assert_eq!(plan.tasks.len(), 1);
        assert_eq!(plan.group.unwrap().r#type(), executor_info::Type::Default);
    }

    #[test]
    fn missing_and_conflicting_flags_are_reported() {
        let check = |flags: ExecuteFlags, part: &str| {
            let error = format!("{:#}", plan(&flags).err().unwrap());
            assert!(error.contains(part), "{error}");
        };
        check(flags(), "--name");
        check(ExecuteFlags { name: Some("n".into()), ..flags() }, "--command");
        check(ExecuteFlags { task: Some("{".into()), ..flags() }, "--task is not valid JSON");
        check(ExecuteFlags { task: Some("{}".into()), ..flags() }, "name");
        check(
            ExecuteFlags { task: Some("{}".into()), task_group: Some("{}".into()), ..flags() },
            "exclusive",
        );
        check(
            ExecuteFlags { task: Some("{}".into()), networks: Some("a".into()), ..flags() },
            "apply only to --command",
        );
    }
}
