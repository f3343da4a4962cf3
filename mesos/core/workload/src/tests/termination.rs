//! Tests of executor termination and unexpected status updates.

use mesos_api::internal::ReconcileTasksMessage;
use mesos_api::v1::{Resource, TaskState, TaskState::*, TaskStatus, task_status::Reason};
use mesos_updates::Uuid;

use super::world::{
    World, aware, command_task, executor_id, executor_update, framework, framework_id, registered, resources,
    task, task_id,
};
use crate::{Effect, Input, LaunchError, Link, Phase, RegistrationMessage, Subscription, Termination};

fn exited_with(status: i32) -> Result<Option<Termination>, String> {
    Ok(Some(Termination { status: Some(status), ..Termination::default() }))
}

/// Asserts the terminal status of a task whose executor terminates with `termination`.
fn check(termination: Result<Option<Termination>, String>, state: TaskState, reason: Reason, message: &str) {
    let mut world = World::running(framework(false), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::Terminated { run, termination });
    assert_eq!(world.updates(), [("t".into(), state, Some(reason), message.into())]);
}

#[test]
fn task_status_reflects_the_container_termination() {
    check(exited_with(7 << 8), TaskFailed, Reason::ExecutorTerminated, "Executor terminated");
    check(
        Ok(Some(Termination {
            state: Some(TaskFailed),
            reason: Some(Reason::ContainerLimitationMemory),
            message: Some("too much memory".into()),
            ..Termination::default()
        })),
        TaskFailed,
        Reason::ContainerLimitationMemory,
        "too much memory",
    );
    check(
        Ok(None),
        TaskFailed,
        Reason::ExecutorTerminated,
        "Abnormal executor termination: unknown container",
    );
    check(Err("lost".into()), TaskFailed, Reason::ExecutorTerminated, "Abnormal executor termination: lost");
}

#[test]
fn exceeded_resources_are_reported() {
    let mut world = World::running(framework(false), task("t", "e"));
    let run = world.run_key("e");
    let limited: Vec<Resource> = resources("mem:64");
    let termination = Termination {
        reason: Some(Reason::ContainerLimitationMemory),
        limited_resources: limited.clone(),
        ..Termination::default()
    };
    world.apply(Input::Terminated { run, termination: Ok(Some(termination)) });
    let Some(update) = world.effects.iter().find_map(|effect| match effect {
        Effect::Update { update, .. } => Some(update),
        _ => None,
    }) else {
        panic!("no update")
    };
    assert_eq!(update.status.limitation.as_ref().unwrap().resources, limited);
}

#[test]
fn an_executor_is_kept_until_its_last_update_is_acknowledged() {
    let mut world = World::running(framework(true), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::Terminated { run, termination: exited_with(7 << 8) });
    assert_eq!(world.summary(), ["keep t TASK_FAILED", "exited e 1792"]);
    world.acknowledge("t", true);
    assert_eq!(world.summary(), ["seal", "close", "collect 4", "close streams", "collect 2"]);
    assert!(world.workload.frameworks().is_empty());
}

#[test]
fn exit_of_a_command_executor_is_not_reported() {
    let mut world = registered();
    world.run(framework(false), command_task("t"));
    let run = world.run_key("t");
    world.apply(Input::Terminated { run, termination: exited_with(0) });
    assert_eq!(world.summary(), ["update t TASK_FAILED"], "no executor exit is reported");
}

#[test]
fn launch_failure_fails_tasks_with_the_cause() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::Launched {
        run: run.clone(),
        outcome: Err(LaunchError::Container("no such user".into())),
    });
    assert_eq!(world.summary(), ["destroy"]);
    world.apply(Input::Terminated { run, termination: Ok(None) });
    let message = "Failed to launch container: no such user";
    let expected = ("t".into(), TaskFailed, Some(Reason::ContainerLaunchFailed), message.into());
    assert_eq!(world.updates(), [expected]);
}

#[test]
fn checkpoint_failure_aborts_the_launch_and_is_reported_without_checkpointing() {
    let mut world = registered();
    world.run(framework(true), task("t", "e"));
    let run = world.run_key("e");
    let outcome = Err(LaunchError::Checkpoint("the disk is full".into()));
    world.apply(Input::Launched { run: run.clone(), outcome });
    world.apply(Input::Terminated { run, termination: Ok(None) });
    assert_eq!(world.summary()[0], "update t TASK_FAILED");
    assert_eq!(world.updates()[0].3, "Failed to launch container: failed to checkpoint: the disk is full");
}

#[test]
fn executor_is_destroyed_after_the_registration_timeout() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::DownloadsInspected { run: run.clone(), since_download: None });
    assert_eq!(world.summary(), ["destroy"]);
    world.apply(Input::Terminated { run: run.clone(), termination: exited_with(9) });
    let message = "Executor did not register within 1mins";
    let expected = ("t".into(), TaskFailed, Some(Reason::ExecutorRegistrationTimeout), message.into());
    assert_eq!(world.updates(), [expected]);

    let mut world = World::running(framework(false), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::RegistrationDue(run));
    assert_eq!(world.summary(), [""; 0], "the executor has registered");
}

#[test]
fn registration_timeout_starts_after_the_last_download() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    let run = world.run_key("e");
    for (seconds, expected) in [(0, "after 60"), (45, "after 15"), (60, "destroy")] {
        world.apply(Input::RegistrationDue(run.clone()));
        assert_eq!(world.summary(), ["inspect downloads"]);
        let since_download = Some(std::time::Duration::from_secs(seconds));
        world.apply(Input::DownloadsInspected { run: run.clone(), since_download });
        assert_eq!(world.summary(), [expected]);
    }
}

#[test]
fn download_for_a_killed_task_gets_no_more_time() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::KillTask { framework: run.framework.clone(), task: "t".into(), kill_policy: None });
    world.apply(Input::DownloadsInspected { run, since_download: Some(std::time::Duration::ZERO) });
    assert_eq!(world.summary(), ["destroy"]);
}

#[test]
fn custom_executor_in_docker_also_gets_the_time_for_its_pull() {
    use mesos_api::v1::{ContainerInfo, container_info::Type};
    let mut task = task("t", "e");
    let container = ContainerInfo { r#type: Type::Docker.into(), ..ContainerInfo::default() };
    task.executor.as_mut().unwrap().container = Some(container);
    let mut world = registered();
    world.run(framework(false), task);
    assert_eq!(world.summary(), ["launch e", "after 1860"]);
}

#[test]
fn launch_failure_does_not_override_an_earlier_termination_reason() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::DownloadsInspected { run: run.clone(), since_download: None });
    world.apply(Input::Launched {
        run: run.clone(),
        outcome: Err(LaunchError::Container("destroyed".into())),
    });
    world.apply(Input::Terminated { run, termination: Ok(None) });
    assert_eq!(world.updates()[0].2, Some(Reason::ExecutorRegistrationTimeout));
}

#[test]
fn non_terminal_update_of_a_queued_task_is_rejected() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    world.subscribe("e");
    world.send_update("e", "t", TaskRunning);
    // The update is still acknowledged, so that it is not retried.
    assert_eq!(world.summary(), ["send ACKNOWLEDGED"]);
}

#[test]
fn update_is_acknowledged_to_the_executor_once_accepted() {
    let mut world = World::running(framework(true), task("t", "e"));
    world.send_update("e", "t", TaskRunning);
    let uuid = Uuid([1; 16]);
    let accepted = || Input::Accepted { framework: framework_id(), task: task_id("t"), uuid };
    world.apply(accepted());
    assert_eq!(world.summary(), ["send ACKNOWLEDGED"]);
    world.apply(accepted());
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn update_after_a_terminal_one_is_acknowledged_and_dropped() {
    let mut world = World::running(framework(false), task("t", "e"));
    world.send_update("e", "t", TaskFinished);
    world.send_update("e", "t", TaskRunning);
    assert_eq!(world.summary(), ["send ACKNOWLEDGED"]);
}

#[test]
fn invalid_updates_are_ignored() {
    let mut world = World::running(framework(false), task("t", "e"));
    let mut check = |change: fn(&mut mesos_api::internal::StatusUpdate)| {
        let mut update = executor_update("t", TaskRunning, 3);
        change(&mut update);
        world.apply(Input::Update { update: Box::new(update), executor: executor_id("e") });
        assert_eq!(world.summary(), [""; 0]);
    };
    check(|update| update.uuid = None);
    check(|update| update.uuid = Some(vec![1; 3]));
    check(|update| update.slave_id = None);
    check(|update| update.status.agent_id = None);
    check(|update| update.framework_id.value = "G".into());
}

#[test]
fn executor_that_sends_task_staging_is_shut_down() {
    let mut world = World::running(framework(false), task("t", "e"));
    let update = Box::new(executor_update("t", TaskStaging, 3));
    world.apply(Input::Update { update, executor: executor_id("e") });
    assert_eq!(world.summary(), ["send SHUTDOWN", "after 5"]);
}

#[test]
fn update_of_an_unknown_task_is_forwarded() {
    let mut world = World::running(framework(true), task("t", "e"));
    world.send_update("e", "x", TaskRunning);
    assert_eq!(world.summary(), ["update x TASK_RUNNING"], "the update is not checkpointed");
}

#[test]
fn repeated_state_keeps_only_the_last_status() {
    let mut world = World::running(framework(false), task("t", "e"));
    for _ in 0..3 {
        world.send_update("e", "t", TaskRunning);
    }
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!(executor.launched["t"].statuses.len(), 1);
}

#[test]
fn reconciliation_reports_unknown_tasks() {
    for (framework, state) in [(framework(false), TaskLost), (aware(framework(false)), TaskDropped)] {
        let mut world = World::running(framework.clone(), task("t", "e"));
        let status = |id: &str| TaskStatus { task_id: task_id(id), ..TaskStatus::default() };
        world.apply(Input::Reconcile(vec![ReconcileTasksMessage {
            framework_id: framework_id(),
            statuses: vec![status("t"), status("x")],
            framework: Some(framework),
        }]));
        let message = "Reconciliation: task unknown to the agent";
        assert_eq!(world.updates(), [("x".into(), state, Some(Reason::Reconciliation), message.into())]);
    }
}

#[test]
fn messages_are_delivered_only_to_known_recipients() {
    let mut world = World::running(framework(false), task("t", "e"));
    let message = |executor: &str| Input::FrameworkMessage {
        framework: framework_id(),
        executor: executor_id(executor),
        data: b"hello".to_vec(),
    };
    world.apply(message("e"));
    assert_eq!(world.summary(), ["send MESSAGE"]);
    world.apply(message("x"));
    assert_eq!(world.summary(), [""; 0]);
    let (framework, executor) = (framework_id(), executor_id("e"));
    world.apply(Input::ExecutorMessage { framework, executor, data: Vec::new() });
    assert_eq!(world.summary(), ["to framework"]);
}

#[test]
fn tasks_in_flight_during_an_agent_restart_are_lost() {
    let mut world = World::running(framework(true), task("t", "e"));
    let kind = Subscription::Reregister { tasks: Vec::new(), updates: Vec::new() };
    let executor = world.workload.executor_mut(&framework_id(), "e").unwrap();
    executor.state = crate::ExecutorState::Registering;
    let (framework, executor) = (framework_id(), executor_id("e"));
    world.apply(Input::Subscribe {
        framework,
        executor,
        link: Link::Pid("executor(1)@10.0.0.1:1".into()),
        kind,
    });
    let updates = world.updates();
    let message = "Task launched during agent restart";
    assert_eq!(updates, [("t".into(), TaskLost, Some(Reason::AgentRestarted), message.into())]);
    assert_eq!(world.summary()[..2], ["close".to_owned(), "reregistered".into()]);
}

#[test]
fn framework_update_resends_updates_in_flight() {
    let mut world = World::running(framework(true), task("t", "e"));
    let pid = Some("scheduler-1@10.0.0.2:1".to_owned());
    let mut info = framework(false);
    info.hostname = Some("elsewhere".into());
    world.apply(Input::UpdateFramework { framework: framework_id(), info: Some(Box::new(info)), pid });
    assert_eq!(world.summary(), ["checkpoint framework", "resume"]);
    let framework = world.workload.framework(&framework_id()).unwrap();
    assert!(framework.checkpoint(), "the checkpoint setting does not change");
    assert_eq!(framework.info.hostname(), "elsewhere");
}

#[test]
fn agent_exits_if_registered_with_a_different_id() {
    let mut world = registered();
    world.apply(Input::Registered(mesos_api::v1::AgentId { value: "S1".into() }));
    assert_eq!(world.summary(), ["exit"]);
    world.apply(Input::Disconnected);
    assert_eq!(world.workload.phase(), Phase::Disconnected);
}

#[test]
fn reregistration_omits_an_acknowledged_task_before_the_acknowledgement_is_checkpointed() {
    let mut world = World::running(framework(true), task("t", "e"));
    world.send_update("e", "t", TaskFinished);
    // The last forwarded update, the acknowledged update, and the expected number of tasks in the
    // reregistration.
    for (state, forwarded, acknowledged, reported) in
        [(TaskRunning, 2, 2, 1), (TaskFinished, 1, 2, 1), (TaskFinished, 1, 1, 0)]
    {
        world.apply(Input::Forwarded { update: Box::new(executor_update("t", state, forwarded)) });
        let uuid = Uuid::from_slice(&[acknowledged; 16]).unwrap();
        world.apply(Input::Acknowledging { framework: framework_id(), task: task_id("t"), uuid });
        let RegistrationMessage::Reregister(message) = world.workload.registration("1.5.0") else {
            panic!("no id")
        };
        assert_eq!(message.tasks.len(), reported, "{state:?}, {acknowledged}");
    }
}
