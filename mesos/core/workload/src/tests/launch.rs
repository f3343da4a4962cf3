//! Tests of task launch, from the master's request to delivery to the executor.

use mesos_api::internal::ResourceVersionUuid;
use mesos_api::v1::{AgentId, TaskState::*, Uuid, task_status::Reason};

use super::world::{World, aware, command_task, executor_id, framework, framework_id, registered, task};
use crate::{Effect, ExecutorState, Input, Launch, Link, Phase, PrepareError, Subscription};

fn launch_of(world: &World) -> &Launch {
    let launch = world.effects.iter().find_map(|effect| match effect {
        Effect::Launch(launch) => Some(launch),
        _ => None,
    });
    launch.expect("a Launch effect")
}

#[test]
fn task_is_delivered_to_its_executor_and_updates_are_forwarded() {
    let mut world = registered();
    world.start(framework(false), task("t", "e"));
    assert_eq!(world.summary(), ["authorize 1"]);
    world.allow(1);
    assert_eq!(world.summary(), ["launch e", "after 60"]);
    world.subscribe("e");
    assert_eq!(world.summary(), ["send SUBSCRIBED", "prepare t"]);
    world.prepared();
    assert_eq!(world.summary(), ["send LAUNCH t"]);
    world.send_update("e", "t", TaskRunning);
    assert_eq!(world.summary(), ["update t TASK_RUNNING"]);
    world.send_update("e", "t", TaskFinished);
    assert_eq!(world.summary(), ["update t TASK_FINISHED"]);
    let Some(Effect::Update { shrink: Some(shrink), .. }) = world.effects.last() else {
        panic!("{:?}", world.effects)
    };
    assert_eq!(shrink.resources.len(), 2, "only the executor's own resources remain");
    world.acknowledge("t", true);
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!((executor.completed.len(), executor.has_incomplete_tasks()), (1, false));
}

#[cfg(unix)]
#[test]
fn checkpoints_are_written_before_the_container_starts() {
    let mut world = registered();
    world.run(framework(true), task("t", "e"));
    let launch = launch_of(&world);
    let meta = "/w/meta/slaves/S0/frameworks/F";
    let run = format!("{meta}/executors/e/runs/{}", launch.run.container.value);
    let paths: Vec<String> = launch.files.iter().map(|file| file.path.display().to_string()).collect();
    assert_eq!(
        paths,
        [
            format!("{meta}/framework.info"),
            format!("{meta}/framework.pid"),
            format!("{meta}/executors/e/executor.info"),
            format!("{meta}/executors/e/executor_generated_for_command_task"),
            format!("{run}/tasks/t/task.info"),
        ]
    );
    assert_eq!(launch.pid_file.as_ref().unwrap().display().to_string(), format!("{run}/pids/forked.pid"));
    assert_eq!(launch.links.len(), 2);
    assert_eq!(launch.environment["MESOS_CHECKPOINT"], "1");
    world.subscribe("e");
    world.prepared();
    world.send_update("e", "t", TaskRunning);
    assert_eq!(world.summary(), ["keep t TASK_RUNNING"]);
}

#[test]
fn without_checkpoint_nothing_is_written() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    let launch = launch_of(&world);
    assert!(launch.files.is_empty() && launch.pid_file.is_none());
    assert_eq!(launch.links.len(), 1);
}

#[test]
fn command_task_gets_a_generated_executor() {
    let mut world = registered();
    world.run(framework(false), command_task("t"));
    let launch = launch_of(&world);
    assert_eq!(launch.run.executor.value, "t");
    let executor = world.workload.executor(&framework_id(), &executor_id("t")).unwrap();
    assert!(executor.for_command_task);
    assert_eq!(executor.allocated().cpus(), Some(1.1), "includes the executor's overhead");
}

#[test]
fn tasks_start_in_order_regardless_of_authorization_order() {
    let mut world = registered();
    for id in ["a", "b", "c"] {
        world.start(framework(false), task(id, "e"));
    }
    world.allow(3);
    world.allow(2);
    assert_eq!(world.summary(), [""; 0], "the first task is not authorized yet");
    world.allow(1);
    assert_eq!(world.summary(), ["launch e", "after 60"]);
    world.subscribe("e");
    assert_eq!(world.summary(), ["send SUBSCRIBED", "prepare a+b+c"]);
    world.prepared();
    assert_eq!(world.summary(), ["send LAUNCH a", "send LAUNCH b", "send LAUNCH c"]);
}

#[test]
fn task_group_is_delivered_in_one_event() {
    let mut world = registered();
    world.start_group(&["a", "b"]);
    world.allow(1);
    world.subscribe("e");
    world.prepared();
    assert_eq!(world.summary(), ["send LAUNCH_GROUP a+b"]);
}

/// A running executor receives more tasks only after its container's resources are updated.
#[test]
fn mesos_998() {
    let mut world = World::running(framework(true), task("a", "e"));
    world.run(framework(true), task("b", "e"));
    assert_eq!(world.summary(), ["prepare b"]);
    world.prepared();
    assert_eq!(world.summary(), ["send LAUNCH b"]);
}

#[test]
fn tasks_for_an_unregistered_executor_are_checkpointed_and_queued() {
    let mut world = registered();
    world.run(framework(true), task("a", "e"));
    world.run(framework(true), task("b", "e"));
    assert_eq!(world.summary(), ["checkpoint b"]);
}

#[test]
fn unauthorized_tasks_get_task_error() {
    let mut world = registered();
    world.start(framework(false), task("t", "e"));
    let outcome = Err(crate::Refusal::Denied("not you".to_owned()));
    world.apply(Input::Authorized { framework: framework_id(), launch: 1, outcome });
    assert_eq!(world.updates(), [("t".into(), TaskError, Some(Reason::TaskUnauthorized), "not you".into())]);
    assert_eq!(world.summary(), ["update t TASK_ERROR", "close streams", "collect 1"]);
    world.start_group(&["a", "b"]);
    let outcome = Err(crate::Refusal::Denied("not you".to_owned()));
    world.apply(Input::Authorized { framework: framework_id(), launch: 2, outcome });
    let reasons: Vec<_> = world.updates().into_iter().map(|update| update.2).collect();
    assert_eq!(reasons, [Some(Reason::TaskGroupUnauthorized); 2]);
}

#[test]
fn malformed_launches_are_ignored() {
    let check = |change: fn(&mut mesos_api::v1::TaskInfo)| {
        let mut world = registered();
        let mut task = task("t", "e");
        change(&mut task);
        world.start(framework(false), task);
        assert_eq!(world.summary(), [""; 0]);
        assert!(matches!(world.effects[..], [Effect::Log(_)]));
    };
    check(|task| task.executor = None);
    check(|task| task.command = Some(Default::default()));
    check(|task| task.agent_id = AgentId { value: "S1".into() });
    check(|task| task.task_id.value = "../t".into());
    check(|task| task.executor.as_mut().unwrap().executor_id.value = "..".into());
}

#[test]
fn invalid_resources_cause_task_error() {
    let mut world = registered();
    let mut task = task("t", "e");
    task.resources[0].scalar = None;
    world.start(framework(false), task);
    let updates = world.updates();
    assert_eq!((updates[0].1, updates[0].2), (TaskError, Some(Reason::TaskInvalid)));
    assert!(world.workload.frameworks().is_empty());
}

#[test]
fn agent_fills_in_the_allocation_role_for_old_masters() {
    let mut world = registered();
    let mut task = task("t", "e");
    task.resources.iter_mut().for_each(|resource| resource.allocation_info = None);
    world.start(framework(false), task);
    assert_eq!(world.summary(), ["authorize 1"]);
    assert_eq!(world.workload.used().allocations().map(|(role, _)| role).collect::<Vec<_>>(), ["*"]);
}

#[test]
fn terminating_executor_accepts_no_tasks() {
    for (framework, state) in [(framework(false), TaskLost), (aware(framework(false)), TaskDropped)] {
        let mut world = World::running(framework.clone(), task("a", "e"));
        world.apply(Input::ShutdownExecutor { framework: framework_id(), executor: executor_id("e") });
        world.run(framework, task("b", "e"));
        let expected = ("b".into(), state, Some(Reason::ExecutorTerminated), "Executor terminating".into());
        assert_eq!(world.updates(), [expected]);
    }
}

#[test]
fn task_checkpoint_failure_drops_the_task_but_keeps_the_executor() {
    let mut world = World::running(framework(true), task("a", "e"));
    world.run(framework(true), task("b", "e"));
    let (run, tasks) = (world.run_key("e"), vec![super::world::task_id("b")]);
    let outcome = Err(PrepareError::Checkpoint("the disk is full".into()));
    world.apply(Input::Prepared { run, tasks, outcome });
    assert_eq!(world.summary(), ["update b TASK_LOST"]);
    assert!(world.updates()[0].3.contains("the disk is full"));
}

#[test]
fn running_task_outlasts_a_failure_to_add_resources() {
    let mut world = World::running(aware(framework(false)), task("a", "e"));
    let failed = |world: &World, tasks| Input::Prepared {
        run: world.run_key("e"),
        tasks,
        outcome: Err(PrepareError::Update("no provider".into())),
    };
    // The executor has reconnected.
    world.apply(failed(&world, Vec::new()));
    assert_eq!(world.summary(), [""; 0]);
    world.run(aware(framework(false)), task("b", "e"));
    world.apply(failed(&world, vec![super::world::task_id("b")]));
    assert_eq!(world.summary(), ["update b TASK_DROPPED"]);
}

#[test]
fn failure_to_add_resources_is_checkpointed_like_its_task() {
    let mut world = World::running(framework(true), task("a", "e"));
    world.run(framework(true), task("b", "e"));
    let (run, tasks) = (world.run_key("e"), vec![super::world::task_id("b")]);
    world.apply(Input::Prepared { run, tasks, outcome: Err(PrepareError::Update("no provider".into())) });
    assert_eq!(world.summary(), ["keep b TASK_LOST"]);
}

#[test]
fn release_of_resources_says_whether_it_also_adds_those_of_queued_tasks() {
    let mut world = World::running(aware(framework(false)), task("a", "e"));
    let includes_queued_tasks = |world: &World| match world.effects.last() {
        Some(Effect::Update { shrink: Some(shrink), .. }) => shrink.includes_queued_tasks,
        _ => panic!("{:?}", world.effects),
    };
    world.run(aware(framework(false)), task("b", "e"));
    world.send_update("e", "a", TaskFinished);
    assert!(includes_queued_tasks(&world));

    let (run, tasks) = (world.run_key("e"), vec![super::world::task_id("b")]);
    world.apply(Input::Prepared { run, tasks, outcome: Err(PrepareError::Checkpoint("no space".into())) });
    assert!(!includes_queued_tasks(&world));
}

#[test]
fn container_is_destroyed_if_it_cannot_give_up_resources() {
    let mut world = World::running(aware(framework(false)), task("a", "e"));
    let run = world.run_key("e");
    let outcome = Err(PrepareError::Shrink("no more".into()));
    world.apply(Input::Prepared { run: run.clone(), tasks: Vec::new(), outcome });
    assert_eq!(world.summary(), ["destroy"]);
    world.apply(Input::Terminated { run, termination: Ok(Some(Default::default())) });
    let message = "Failed to update resources for container: no more";
    let expected = ("a".into(), TaskGone, Some(Reason::ContainerUpdateFailed), message.into());
    assert_eq!(world.updates(), [expected]);
}

#[test]
fn recovering_or_terminating_agent_ignores_tasks() {
    let mut world = super::world::fresh();
    world.start(framework(false), task("t", "e"));
    assert_eq!(world.summary(), [""; 0]);
    let mut world = registered();
    world.apply(Input::Shutdown);
    assert_eq!(world.summary(), ["finished"]);
    world.start(framework(false), task("t", "e"));
    assert_eq!(world.summary(), [""; 0]);
    assert_eq!(world.workload.phase(), Phase::Terminating);
}

#[test]
fn second_subscription_replaces_the_first() {
    let mut world = World::running(framework(false), task("t", "e"));
    let kind = Subscription::Subscribe { tasks: vec![task("t", "e")], updates: Vec::new() };
    let (framework, executor) = (framework_id(), executor_id("e"));
    world.apply(Input::Subscribe { framework, executor, link: Link::Http(2), kind });
    assert_eq!(world.summary(), ["close", "send SUBSCRIBED", "prepare "]);
    let (framework, executor) = (framework_id(), executor_id("e"));
    world.apply(Input::Unsubscribed { framework, executor, link: Link::Http(1) });
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!(executor.link, Link::Http(2), "closing the old stream has no effect");
}

#[test]
fn tasks_for_a_disconnected_executor_wait_until_it_resubscribes() {
    let mut world = World::running(framework(false), task("a", "e"));
    let (framework_id, executor_id) = (framework_id(), executor_id("e"));
    world.apply(Input::Unsubscribed {
        framework: framework_id.clone(),
        executor: executor_id.clone(),
        link: Link::Http(1),
    });
    world.run(framework(false), task("b", "e"));
    world.prepared();
    assert_eq!(world.summary(), [""; 0]);
    let kind = Subscription::Subscribe { tasks: vec![task("a", "e")], updates: Vec::new() };
    world.apply(Input::Subscribe {
        framework: framework_id,
        executor: executor_id,
        link: Link::Http(2),
        kind,
    });
    assert_eq!(world.summary(), ["send SUBSCRIBED", "prepare b"]);
    world.prepared();
    assert_eq!(world.summary(), ["send LAUNCH b"]);
}

#[test]
fn unexpected_executor_is_shut_down() {
    let mut world = World::running(framework(false), task("t", "e"));
    let check = |world: &mut World, framework: &str, executor: &str, kind| {
        world.apply(Input::Subscribe {
            framework: mesos_api::v1::FrameworkId { value: framework.into() },
            executor: executor_id(executor),
            link: Link::Http(9),
            kind,
        });
        assert_eq!(world.summary(), ["send SHUTDOWN", "close"]);
    };
    let subscribe = || Subscription::Subscribe { tasks: Vec::new(), updates: Vec::new() };
    check(&mut world, "G", "e", subscribe());
    check(&mut world, "F", "f", subscribe());
    check(&mut world, "F", "e", Subscription::Register);
    world.apply(Input::ShutdownExecutor { framework: framework_id(), executor: executor_id("e") });
    check(&mut world, "F", "e", subscribe());
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!(executor.state, ExecutorState::Terminating);
}

#[test]
fn master_is_notified_if_an_expected_executor_is_not_launched() {
    let mut world = registered();
    world.apply(Input::RunTask {
        framework: Box::new(framework(false)),
        pid: None,
        task: Box::new(task("t", "e")),
        launch_executor: Some(true),
        versions: Vec::new(),
    });
    let outcome = Err(crate::Refusal::Denied("no".to_owned()));
    world.apply(Input::Authorized { framework: framework_id(), launch: 1, outcome });
    assert_eq!(world.summary(), ["update t TASK_ERROR", "exited e -1", "close streams", "collect 1"]);
}

#[test]
fn task_with_an_outdated_resource_version_is_dropped() {
    let mut world = registered();
    let current = world.workload.resource_version.clone();
    for (version, expected) in [(vec![9; 16], Some((TaskLost, Some(Reason::InvalidOffers)))), (current, None)]
    {
        let version = ResourceVersionUuid { resource_provider_id: None, uuid: Uuid { value: version } };
        world.apply(Input::RunTask {
            framework: Box::new(framework(false)),
            pid: None,
            task: Box::new(task("t", "e")),
            launch_executor: None,
            versions: vec![version],
        });
        let launch = world.authorize().unwrap();
        world.allow(launch);
        assert_eq!(world.updates().first().map(|update| (update.1, update.2)), expected);
    }
}

#[test]
fn no_executor_is_launched_if_the_master_expects_none() {
    let mut world = registered();
    world.apply(Input::RunTask {
        framework: Box::new(framework(false)),
        pid: None,
        task: Box::new(task("t", "e")),
        launch_executor: Some(false),
        versions: Vec::new(),
    });
    world.allow(1);
    assert_eq!(world.updates()[0].3, "No executor is expected to launch and there is none running");
}
