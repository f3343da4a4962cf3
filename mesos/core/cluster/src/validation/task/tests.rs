use mesos_api::v1::{
    CheckInfo, CommandInfo, ContainerInfo, DurationInfo, Environment, ExecutorInfo, HealthCheck, KillPolicy,
    Volume,
};

use super::*;
use crate::testing::{agent, framework, resources};

/// Returns a valid command task.
fn task() -> TaskInfo {
    TaskInfo {
        name: "t".into(),
        task_id: "t".into(),
        agent_id: "a".into(),
        resources: resources("cpus:1;mem:32").to_protos(),
        command: Some(CommandInfo { value: Some("true".into()), ..CommandInfo::default() }),
        ..TaskInfo::default()
    }
}

/// Returns a valid task with an executor.
fn with_executor() -> TaskInfo {
    TaskInfo {
        command: None,
        executor: Some(ExecutorInfo {
            executor_id: "e".into(),
            framework_id: Some("f".into()),
            command: Some(CommandInfo::default()),
            resources: resources("cpus:0.1;mem:32").to_protos(),
            ..ExecutorInfo::default()
        }),
        ..task()
    }
}

fn validated(task: &TaskInfo) -> Result<Requirements, String> {
    launch(task, &framework("f"), &agent("a"), &resources("cpus:4;mem:1024;ports:[1-100];gpus:2"))
}

fn rejected(change: impl Fn(&mut TaskInfo), error: &str) {
    let mut task = task();
    change(&mut task);
    let found = validated(&task).unwrap_err();
    assert!(found.contains(error), "{found} instead of {error}");
}

fn executor_rejected(change: impl Fn(&mut ExecutorInfo), error: &str) {
    let mut task = with_executor();
    task.executor.as_mut().map(change);
    let found = validated(&task).unwrap_err();
    assert!(found.contains(error), "{found} instead of {error}");
}

#[test]
fn valid_task_requires_its_own_and_a_new_executors_resources() {
    assert_eq!(validated(&task()).unwrap().total(), resources("cpus:1;mem:32"));
    let requirements = validated(&with_executor()).unwrap();
    assert!(requirements.launches_executor);
    assert_eq!(requirements.total(), resources("cpus:1.1;mem:64"));
}

#[test]
fn task_fields_are_validated() {
    rejected(|it| it.task_id = "".into(), "ID must not be empty");
    rejected(|it| it.task_id = "a/b".into(), "contains invalid characters");
    rejected(|it| it.task_id = "..".into(), "is disallowed");
    rejected(|it| it.agent_id = "b".into(), "Task uses invalid agent b while agent a is expected");
    let grace = KillPolicy { grace_period: Some(DurationInfo { nanoseconds: -1 }) };
    rejected(|it| it.kill_policy = Some(grace), "must be non-negative");
    rejected(|it| it.check = Some(CheckInfo::default()), "Task uses invalid check");
    rejected(|it| it.health_check = Some(HealthCheck::default()), "Task uses invalid health check");
    let environment = Environment { variables: vec![Default::default()] };
    rejected(
        |it| it.command.as_mut().unwrap().environment = Some(environment.clone()),
        "Task's `CommandInfo` is invalid",
    );
    let container = ContainerInfo { volumes: vec![Volume::default()], ..ContainerInfo::default() };
    rejected(|it| it.container = Some(container.clone()), "Task's `ContainerInfo` is invalid");
}

#[test]
fn id_of_a_live_or_unreachable_task_cannot_be_reused() {
    let mut framework = framework("f");
    let entry = std::sync::Arc::new(crate::tasks::task::Task::new(Default::default(), Resources::new()));
    framework.tasks.insert(mesos_api::v1::TaskId::from("live"), entry.clone());
    framework.unreachable_tasks.push("lost".into(), entry);
    for (id, error) in
        [("live", "Task has duplicate ID: live"), ("lost", "Task reuses the ID of an unreachable task: lost")]
    {
        let task = TaskInfo { task_id: id.into(), ..task() };
        let found = launch(&task, &framework, &agent("a"), &resources("cpus:4;mem:1024")).unwrap_err();
        assert_eq!(found, error);
    }
}

#[test]
fn task_resources_are_validated() {
    rejected(|it| it.resources.clear(), "Task uses no resources");
    rejected(|it| it.resources = resources("cpus:5").to_protos(), "is more than available");
    rejected(|it| it.resources = resources("gpus:0.5").to_protos(), "must be an unsigned integer");
    rejected(|it| it.resources[0].name = String::new(), "Task uses invalid resources");
    rejected(|it| it.resources[0].allocation_info = None, "not allocated to a role");
    rejected(
        |it| it.resources[0].allocation_info.as_mut().unwrap().role = Some("other".into()),
        "have multiple allocation roles",
    );
    rejected(
        |it| {
            let mut more = resources("cpus:1").to_protos();
            more[0].revocable = Some(Default::default());
            it.resources.append(&mut more);
        },
        "Task mixes revocable and non-revocable resources",
    );
}

#[test]
fn task_requires_exactly_one_of_command_and_executor() {
    rejected(|it| it.command = None, "at least one (but not both)");
    rejected(|it| it.executor = with_executor().executor, "at least one (but not both)");
}

#[test]
fn executor_is_validated() {
    use mesos_api::v1::executor_info::Type;
    executor_rejected(|it| it.executor_id = "a/b".into(), "contains invalid characters");
    executor_rejected(|it| it.framework_id = None, "'ExecutorInfo.framework_id' must be set");
    executor_rejected(|it| it.framework_id = Some("g".into()), "invalid FrameworkID");
    executor_rejected(|it| it.command = None, "'ExecutorInfo.command' must be set");
    executor_rejected(
        |it| {
            it.r#type = Some(Type::Default as i32);
            it.command = None;
        },
        "'ExecutorInfo.type' must be 'CUSTOM'",
    );
    executor_rejected(|it| it.resources = resources("cpus:9").to_protos(), "is more than available");
}

#[test]
fn ports_of_task_and_executor_do_not_overlap() {
    let mut task = with_executor();
    task.resources = resources("cpus:1;ports:[1-10]").to_protos();
    task.executor.as_mut().unwrap().resources = resources("ports:[10-20]").to_protos();
    assert!(validated(&task).unwrap_err().contains("overlapping resources"));
    task.executor.as_mut().unwrap().resources = resources("ports:[11-20]").to_protos();
    assert!(validated(&task).is_ok());
}

#[test]
fn running_executor_needs_no_resources_and_must_match() {
    let mut agent = agent("a");
    let executor = with_executor().executor.unwrap();
    agent.executors.entry("f".into()).or_default().insert("e".into(), std::sync::Arc::new(executor));
    let available = resources("cpus:1;mem:32");
    let requirements = launch(&with_executor(), &framework("f"), &agent, &available).unwrap();
    assert!(!requirements.launches_executor);
    assert_eq!(requirements.total(), available);

    let mut other = with_executor();
    other.executor.as_mut().unwrap().name = Some("other".into());
    let error = launch(&other, &framework("f"), &agent, &available).unwrap_err();
    assert!(error.contains("not compatible with existing ExecutorInfo"), "{error}");
}
