//! Tests of executors that have not reregistered when recovery ends.

use super::*;
use crate::Subscription;

/// Returns a registered agent whose executor "e" is late, with the running tasks "t" and "u".
fn with_late_executor() -> World {
    let mut fixture = Fixture::running();
    fixture.update(TaskRunning, 1, true);
    let (mut world, _) = fixture.restart(|_| {}).unwrap();
    let executor = world.workload.executor_mut(&framework_id(), "e").unwrap();
    let other = mesos_api::v1::Task { task_id: "u".into(), ..executor.launched["t"].clone() };
    executor.launched.insert("u".into(), other);
    world.workload.reconnect(&mut world.effects);
    world.apply(Input::ReregistrationTimeout);
    assert_eq!(world.summary(), [""; 0]);
    world.apply(Input::Registered("S0".into()));
    assert_eq!(world.workload.phase(), Phase::Running);
    world
}

fn kill(world: &mut World) {
    world.apply(Input::KillTask { framework: framework_id(), task: "t".into(), kill_policy: None });
}

#[test]
fn late_executor_keeps_its_tasks_and_can_return() {
    let mut world = with_late_executor();
    let RegistrationMessage::Reregister(message) = world.workload.registration("1.5.3") else {
        panic!("expected a reregistration")
    };
    assert_eq!(message.tasks[0].state(), TaskRunning);
    world.subscribe("e");
    assert_eq!(world.summary(), ["send SUBSCRIBED", "prepare "]);
}

#[test]
fn v0_executor_that_has_missed_two_restarts_may_reregister_twice() {
    let mut world = with_late_executor();
    for expected in [&["reregistered", "prepare "][..], &[]] {
        let kind = Subscription::Reregister { tasks: Vec::new(), updates: Vec::new() };
        let link = Link::Pid("executor(1)@10.0.0.1:1".into());
        world.apply(Input::Subscribe { framework: framework_id(), executor: executor_id("e"), link, kind });
        assert_eq!(world.summary(), expected);
    }
}

#[test]
fn kill_is_delivered_when_the_executor_returns() {
    let mut world = with_late_executor();
    kill(&mut world);
    assert_eq!(world.summary(), ["after 5"]);
    kill(&mut world);
    assert_eq!(world.summary(), [""; 0]);
    world.subscribe("e");
    assert_eq!(world.summary(), ["send SUBSCRIBED", "send KILL t", "prepare "]);
    world.apply(Input::PendingKillTimeout(world.run_key("e"), "t".into()));
    assert_eq!(world.summary(), [""; 0]);
}

#[test]
fn kill_destroys_an_executor_that_does_not_return() {
    let mut world = with_late_executor();
    let run = world.run_key("e");
    kill(&mut world);
    world.apply(Input::PendingKillTimeout(run.clone(), "t".into()));
    assert_eq!(world.summary(), ["destroy"]);
    world.apply(Input::Terminated { run, termination: Ok(Some(Default::default())) });
    assert_eq!(world.summary()[..2], ["keep t TASK_KILLED", "keep u TASK_LOST"]);
}

#[test]
fn executor_that_never_subscribed_is_destroyed() {
    let mut fixture = Fixture::running();
    fixture.disk.files.remove(&fixture.path("http.marker"));
    let (mut world, _) = fixture.restart(|_| {}).unwrap();
    world.workload.reconnect(&mut world.effects);
    world.apply(Input::ReregistrationTimeout);
    assert_eq!(world.summary(), ["destroy"]);
}
