//! Tests of tasks that outlive their grace period.

use mesos_api::v1::{
    ContainerId, ContainerStatus, DurationInfo, ExecutorInfo, KillPolicy, TaskInfo, TaskState::*,
    executor_info,
};

use super::world::{
    World, command_task, executor_id, executor_info, executor_update, framework, framework_id, registered,
    task, task_id,
};
use crate::{Effect, Input, Link};

const EXPLANATION: &str = "The agent destroyed the container because task 't' outlived its grace period";

fn policy(seconds: i64) -> Option<KillPolicy> {
    Some(KillPolicy { grace_period: Some(DurationInfo { nanoseconds: seconds * 1_000_000_000 }) })
}

fn kill(world: &mut World, kill_policy: Option<KillPolicy>) {
    world.apply(Input::KillTask { framework: framework_id(), task: task_id("t"), kill_policy });
}

/// Returns the input of the timer that the last input has set.
fn timer(world: &World) -> Input {
    let mut timers = world.effects.iter().filter_map(|effect| match effect {
        Effect::After(_, input) => Some((**input).clone()),
        _ => None,
    });
    timers.next().expect("a timer")
}

/// Returns an agent that runs the command task `t`.
fn with_command(kill_policy: Option<KillPolicy>) -> World {
    let mut world = registered();
    world.run(framework(false), TaskInfo { kill_policy, ..command_task("t") });
    world.subscribe("t");
    world.prepared();
    world
}

/// Returns an agent whose default executor runs `t` and `sidecar`, and the container of `t`.
fn with_group() -> (World, ContainerId) {
    let mut world = registered();
    let kind = Some(executor_info::Type::Default.into());
    let executor = ExecutorInfo { r#type: kind, command: None, ..executor_info("e") };
    let member = |id, seconds| TaskInfo { kill_policy: policy(seconds), ..command_task(id) };
    world.apply(Input::RunTaskGroup {
        framework: Box::new(framework(false)),
        executor: Box::new(executor),
        tasks: vec![member("t", 10), member("sidecar", 100)],
        launch_executor: None,
        versions: Vec::new(),
    });
    world.allow(1);
    world.subscribe("e");
    world.prepared();
    let nested = ContainerId { value: "nested".into(), parent: Some(Box::new(world.run_key("e").container)) };
    let mut update = executor_update("t", TaskRunning, 1);
    update.status.container_status =
        Some(ContainerStatus { container_id: Some(nested.clone()), ..ContainerStatus::default() });
    world.apply(Input::Annotated { update: Box::new(update), executor: executor_id("e") });
    (world, nested)
}

#[test]
fn overdue_command_task_is_destroyed_and_killed() {
    let mut world = with_command(policy(30));
    let run = world.run_key("t");
    kill(&mut world, None);
    assert_eq!(world.summary(), ["send KILL t", "after 45"]);
    world.apply(timer(&world));
    assert_eq!(world.summary(), ["destroy"]);
    world.apply(Input::Terminated { run, termination: Ok(Some(Default::default())) });
    let [(_, state, _, message)] = &world.updates()[..] else { panic!("{:?}", world.effects) };
    assert_eq!(*state, TaskKilled);
    assert_eq!(message, EXPLANATION);
}

#[test]
fn later_kill_can_only_advance_the_deadline() {
    let mut world = with_command(policy(30));
    kill(&mut world, policy(600));
    assert_eq!(world.summary(), ["send KILL t", "after 615"]);
    let superseded = timer(&world);
    kill(&mut world, policy(600));
    assert_eq!(world.summary(), ["send KILL t"]);
    kill(&mut world, policy(0));
    assert_eq!(world.summary(), ["send KILL t", "after 15"]);
    world.apply(superseded);
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn task_that_ends_in_time_leaves_no_deadline() {
    let mut world = with_command(None);
    kill(&mut world, None);
    let overdue = timer(&world);
    world.send_update("t", "t", TaskKilled);
    assert_eq!(world.updates()[0].3, "");
    world.apply(overdue);
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn custom_executor_has_no_deadline() {
    let mut world = World::running(framework(false), task("t", "e"));
    kill(&mut world, policy(0));
    assert_eq!(world.summary(), ["send KILL t"]);
}

#[test]
fn kill_is_repeated_with_a_new_deadline_when_the_executor_resubscribes() {
    let mut world = with_command(policy(30));
    world.send_update("t", "t", TaskRunning);
    kill(&mut world, None);
    let superseded = timer(&world);
    world.apply(Input::Unsubscribed {
        framework: framework_id(),
        executor: executor_id("t"),
        link: Link::Http(1),
    });
    world.subscribe("t");
    assert_eq!(world.summary(), ["send SUBSCRIBED", "send KILL t", "after 45", "prepare "]);
    world.apply(superseded);
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn overdue_member_of_a_group_is_destroyed_alone() {
    let (mut world, nested) = with_group();
    kill(&mut world, None);
    assert_eq!(world.summary(), ["send KILL t", "after 125"], "the sidecar stops before the report");
    world.apply(timer(&world));
    assert!(world.effects.contains(&Effect::Destroy(nested)));
    assert_eq!(world.summary(), ["destroy", "after 160"]);
    let unreported = timer(&world);
    world.send_update("e", "t", TaskKilled);
    assert_eq!(world.updates()[0].3, EXPLANATION);
    world.apply(unreported);
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn executor_that_does_not_report_a_destroyed_member_is_destroyed() {
    let (mut world, _) = with_group();
    let run = world.run_key("e");
    kill(&mut world, None);
    world.apply(timer(&world));
    world.apply(timer(&world));
    assert!(world.effects.contains(&Effect::Destroy(run.container.clone())));
    world.apply(Input::Terminated { run, termination: Ok(Some(Default::default())) });
    assert_eq!(world.summary()[..2], ["update sidecar TASK_LOST", "update t TASK_KILLED"]);
}
