//! Tests of the agent's preparation for a shutdown of its machine.

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{DurationInfo, KillPolicy, TaskState};

use super::world::{World, aware, framework, fresh, task};
use crate::{Effect, Input};

fn is_finished(world: &World) -> bool {
    world.effects.iter().any(|effect| matches!(effect, Effect::Finished))
}

/// Returns an agent whose only task has been killed, and whose executor has terminated.
fn evacuated() -> World {
    let mut world = World::running(framework(true), task("t", "e"));
    world.apply(Input::Evacuate);
    assert_eq!(world.summary(), ["after 5", "send KILL t"]);
    world.send_update("e", "t", TaskState::TaskKilled);
    assert_eq!(world.updates()[0].2, Some(Reason::AgentDraining));
    assert!(world.summary().contains(&"send SHUTDOWN".to_owned()), "{:?}", world.summary());
    world.apply(Input::Terminated { run: world.run_key("e"), termination: Ok(None) });
    assert!(!is_finished(&world));
    world
}

#[test]
fn agent_exits_once_its_updates_are_acknowledged() {
    let mut world = evacuated();
    world.acknowledge("t", true);
    assert!(is_finished(&world));
}

#[test]
fn agent_without_a_master_exits_and_keeps_its_updates() {
    let mut world = evacuated();
    world.apply(Input::EvacuationReportTimeout);
    assert!(is_finished(&world));
    assert_eq!(world.workload.frameworks().len(), 1);
}

#[test]
fn executor_that_ignores_the_kill_is_shut_down_after_the_grace_period() {
    let mut slow = task("t", "e");
    slow.kill_policy = Some(KillPolicy { grace_period: Some(DurationInfo { nanoseconds: 60_000_000_000 }) });
    let mut world = World::running(framework(true), slow);
    world.apply(Input::Evacuate);
    assert_eq!(world.summary(), ["after 65", "send KILL t"]);
    world.apply(Input::EvacuationKillTimeout(world.run_key("e")));
    assert_eq!(world.summary(), ["send SHUTDOWN", "after 5"]);
}

#[test]
fn launch_during_an_evacuation_is_dropped() {
    let mut world = World::running(aware(framework(true)), task("t", "e"));
    world.apply(Input::Evacuate);
    world.run(aware(framework(true)), task("late", "other"));
    let message = "The agent's machine is shutting down".to_owned();
    assert_eq!(
        world.updates(),
        [("late".to_owned(), TaskState::TaskDropped, Some(Reason::AgentDraining), message)]
    );
}

#[test]
fn evacuation_waits_for_recovery() {
    let mut world = fresh();
    world.apply(Input::Evacuate);
    assert!(!is_finished(&world));
    world.apply(Input::ReregistrationTimeout);
    assert!(is_finished(&world));
}
