//! Tests of killing tasks and shutting down executors and frameworks.

use mesos_api::v1::{DurationInfo, FrameworkId, KillPolicy, TaskState::*, task_status::Reason};

use super::world::{World, aware, executor_id, framework, framework_id, registered, task, task_id};
use crate::{Effect, ExecutorState, Input};

fn kill(world: &mut World, task: &str) {
    world.apply(Input::KillTask { framework: framework_id(), task: task_id(task), kill_policy: None });
}

const KILLED: Option<Reason> = Some(Reason::TaskKilledDuringLaunch);

/// A task that is being authorized is killed immediately, and its framework is notified.
#[test]
fn mesos_7863() {
    let mut world = registered();
    world.start(framework(false), task("t", "e"));
    kill(&mut world, "t");
    let message = "Killed before delivery to the executor";
    assert_eq!(world.updates(), [("t".into(), TaskKilled, KILLED, message.into())]);
    assert!(world.workload.frameworks().is_empty());
    world.allow(1);
    assert_eq!(world.summary(), [""; 0], "the late authorization result is ignored");
}

#[test]
fn task_group_is_killed_atomically() {
    let message = "A task within the task group was killed before delivery to the executor";
    let expected = ["a", "b"].map(|id| (id.to_owned(), TaskKilled, KILLED, message.to_owned()));
    let mut world = registered();
    world.start_group(&["a", "b"]);
    kill(&mut world, "b");
    assert_eq!(world.updates(), expected, "while being authorized");
    world.start_group(&["a", "b"]);
    world.allow(2);
    kill(&mut world, "a");
    assert_eq!(world.updates(), expected, "while queued for the executor");
}

#[test]
fn killing_a_pending_task_unblocks_later_launches() {
    let mut world = registered();
    world.start(framework(false), task("a", "e"));
    world.start(framework(false), task("b", "e"));
    world.allow(2);
    kill(&mut world, "a");
    assert_eq!(world.summary(), ["update a TASK_KILLED", "launch e", "after 60"]);
}

#[test]
fn executor_whose_tasks_were_all_killed_is_shut_down() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    kill(&mut world, "t");
    assert_eq!(world.summary(), ["update t TASK_KILLED"]);
    world.subscribe("e");
    assert_eq!(world.summary(), ["send SHUTDOWN", "after 5"]);
}

/// An executor is shut down if its only task is killed before delivery.
#[test]
fn mesos_8411() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    world.subscribe("e");
    kill(&mut world, "t");
    assert_eq!(world.summary(), ["update t TASK_KILLED", "send SHUTDOWN", "after 5"]);
}

#[test]
fn a_running_task_is_killed_by_its_executor() {
    let mut world = World::running(framework(false), task("t", "e"));
    let policy = KillPolicy { grace_period: Some(DurationInfo { nanoseconds: 5 }) };
    world.apply(Input::KillTask { framework: framework_id(), task: task_id("t"), kill_policy: Some(policy) });
    let [Effect::Send { event, .. }] = &world.effects[..] else { panic!("{:?}", world.effects) };
    assert_eq!(event.kill.as_ref().unwrap().kill_policy, Some(policy));
}

#[test]
fn killing_an_unknown_task_reports_it_lost() {
    for (framework, state) in [(framework(false), TaskLost), (aware(framework(false)), TaskDropped)] {
        let mut world = World::running(framework, task("t", "e"));
        kill(&mut world, "x");
        let expected = ("x".into(), state, Some(Reason::ExecutorTerminated), "Cannot find executor".into());
        assert_eq!(world.updates(), [expected]);
    }
    let mut world = registered();
    kill(&mut world, "x");
    assert_eq!(world.summary(), [""; 0], "no update is sent for an unknown framework");
}

#[test]
fn executor_is_destroyed_after_the_grace_period() {
    let mut world = World::running(framework(false), task("t", "e"));
    let run = world.run_key("e");
    let shutdown = || Input::ShutdownExecutor { framework: framework_id(), executor: executor_id("e") };
    world.apply(shutdown());
    assert_eq!(world.summary(), ["send SHUTDOWN", "after 5"]);
    world.apply(shutdown());
    assert_eq!(world.summary(), [""; 0], "the shutdown was already sent");
    world.apply(Input::ShutdownTimeout(run.clone()));
    assert_eq!(world.summary(), ["destroy"]);
    world.apply(Input::Terminated { run: run.clone(), termination: Ok(Some(Default::default())) });
    world.apply(Input::ShutdownTimeout(run));
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn executor_can_override_the_grace_period() {
    let mut world = registered();
    let mut task = task("t", "e");
    task.executor.as_mut().unwrap().shutdown_grace_period = Some(DurationInfo { nanoseconds: 9_000_000_000 });
    world.run(framework(false), task);
    world.apply(Input::ShutdownExecutor { framework: framework_id(), executor: executor_id("e") });
    assert_eq!(world.summary(), ["send SHUTDOWN", "after 9"]);
}

#[test]
fn framework_shutdown_stops_its_executors_without_updates() {
    let mut world = World::running(framework(false), task("a", "e"));
    world.start(framework(false), task("b", "f"));
    let run = world.run_key("e");
    world.apply(Input::ShutdownFramework(framework_id()));
    assert_eq!(world.summary(), ["send SHUTDOWN", "after 5"]);
    world.start(framework(false), task("c", "e"));
    assert_eq!(world.summary(), [""; 0]);
    world.apply(Input::Terminated { run, termination: Ok(Some(Default::default())) });
    assert_eq!(world.summary(), ["exited e -1", "close", "collect 2", "close streams", "collect 1"]);
    assert_eq!(world.workload.completed_frameworks().len(), 1);
    let unknown = FrameworkId { value: "G".into() };
    world.apply(Input::ShutdownFramework(unknown));
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn agent_shutdown_waits_for_executors() {
    let mut world = World::running(framework(false), task("a", "e"));
    let run = world.run_key("e");
    world.apply(Input::Shutdown);
    assert_eq!(world.summary(), ["send SHUTDOWN", "after 5"]);
    world.apply(Input::Terminated { run, termination: Ok(None) });
    assert_eq!(world.summary().last().map(String::as_str), Some("finished"));
}

#[test]
fn executor_shut_down_during_launch_is_destroyed() {
    let mut world = registered();
    world.run(framework(false), task("t", "e"));
    let run = world.run_key("e");
    world.apply(Input::ShutdownExecutor { framework: framework_id(), executor: executor_id("e") });
    let executor = world.workload.executor(&framework_id(), &executor_id("e")).unwrap();
    assert_eq!(executor.state, ExecutorState::Terminating);
    world.apply(Input::Launched { run, outcome: Ok(()) });
    assert_eq!(world.summary(), ["destroy"]);
}
