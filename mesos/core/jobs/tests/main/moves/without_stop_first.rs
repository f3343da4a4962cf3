//! A migration of a job without `update.stop_first` succeeds once its tasks have left, unless it leaves a service down.

use std::time::Duration;

use mesos_api::v1::TaskState;
use mesos_job_api::Change;
use mesos_job_api::view::InstanceState;

use super::{remaining, remaining_on, request_move, started_with};
use crate::harness::{Condition, Harness};

const SERVICE: &str = "update = { healthy_for = '30s', drain_delay = '5s' }; ports.http = 0; \
                       readiness.command = 'a'; command = 'a'";

/// Repeats the request as the CLI does, and returns whether the migration has finished within a time.
fn migrates_within(harness: &mut Harness, agent: &str, seconds: u64) -> bool {
    (0..seconds).any(|_| {
        request_move(harness, agent).run(1);
        remaining_on(harness, agent) == (0, 0)
    })
}

/// Returns a healthy service whose migration from `a` has timed out, because its successor on `b` is not ready.
fn stuck() -> Harness {
    let mut harness = started_with(SERVICE, 60);
    request_move(harness.set("b", Condition::Normal), "a").run(3);
    let successor = harness.cluster.tasks_on("b").remove(0);
    harness.cluster.set_lapsing(&successor, true);
    assert!(!migrates_within(&mut harness, "a", 60));
    assert_eq!(remaining(&harness), (1, 1));
    harness
}

fn crash_on_a(harness: &mut Harness) -> &mut Harness {
    let task = harness.cluster.tasks_on("a").remove(0);
    harness.end_task(&task, TaskState::TaskFailed)
}

#[test]
fn instance_that_crashes_during_its_move_is_awaited_across_failovers() {
    let mut harness = started_with(SERVICE, 60);
    assert!(!migrates_within(&mut harness, "a", 5));
    crash_on_a(&mut harness).run(60);
    harness.fail_over(1).run(60);
    harness.set("a", Condition::Absent).run(5);
    assert!(!migrates_within(&mut harness, "a", 10));
    assert!(!migrates_within(harness.set("b", Condition::Normal), "a", 25));
    assert!(migrates_within(&mut harness, "a", 15));
}

#[test]
fn instance_that_recovers_during_its_move_is_awaited() {
    let mut harness = started_with(SERVICE, 60);
    let task = harness.tasks().remove(0);
    harness.cluster.set_lapsing(&task, true);
    harness.run(1);
    assert!(!migrates_within(&mut harness, "a", 3));
    harness.cluster.set_lapsing(&task, false);
    assert!(!migrates_within(&mut harness, "a", 3));
    assert!(!migrates_within(crash_on_a(&mut harness), "a", 60));
}

#[test]
fn drain_without_a_migration_ends_the_wait() {
    let mut harness = stuck();
    harness.cluster.begin_drain("a");
    assert!(migrates_within(&mut harness, "a", 5));
    assert_eq!(harness.summary().healthy, 0);
}

#[test]
fn reactivation_ends_the_wait() {
    let mut harness = stuck();
    crash_on_a(&mut harness).run(10);
    assert_eq!(remaining(&harness), (0, 1));
    harness.set("a", Condition::Normal).run(3);
    assert_eq!((harness.summary().healthy, remaining(&harness)), (0, (0, 0)));
}

#[test]
fn wait_outlasts_the_loss_of_the_agent_until_it_is_drained() {
    let mut harness = stuck();
    harness.set("a", Condition::Unreachable).run(600);
    assert_eq!(remaining(&harness), (0, 1));
    harness.cluster.destroy_tasks("a");
    harness.cluster.begin_drain("a");
    harness.run(3);
    assert_eq!((harness.summary().healthy, remaining(&harness)), (0, (0, 0)));
}

#[test]
fn drain_of_the_agent_of_a_broken_successor_does_not_wait() {
    for has_old_task in [true, false] {
        let mut harness = stuck();
        if !has_old_task {
            crash_on_a(&mut harness).run(1);
        }
        assert!(migrates_within(&mut harness, "b", 5), "old task: {has_old_task}");
        assert_eq!(remaining(&harness).1, 1);
    }
}

#[test]
fn drain_of_the_agent_of_a_healthy_successor_does_not_wait_while_the_old_task_serves() {
    let mut harness = started_with(SERVICE, 60);
    request_move(harness.set("b", Condition::Normal), "a").run(10);
    assert!(migrates_within(&mut harness, "b", 10));
    assert_eq!((harness.summary().healthy, harness.placement().as_str()), (1, "a"));
}

#[test]
fn broken_job_holds_up_no_drain_of_a_rolling_maintenance() {
    for count in [1, 3] {
        let mut harness = started_with(&format!("count = {count}; {SERVICE}"), 60);
        harness.cluster.set_outage("job", true);
        harness.set("b", Condition::Normal).run(60);
        for agent in ["a", "b", "a"] {
            assert!(migrates_within(&mut harness, agent, 5), "{count} instances, agent {agent}");
            harness.run(10);
            harness.set(agent, Condition::Normal).run(10);
        }
    }
}

#[test]
fn new_leader_gives_a_starting_task_time_to_report_and_does_not_await_its_successor() {
    for check in ["health", "readiness"] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.set("b", Condition::Deactivated).apply(&SERVICE.replace("readiness", check)).run(3);
        let task = harness.tasks().remove(0);
        harness.cluster.set_lapsing(&task, true);
        harness.run(3);
        harness.fail_over(1).run(2);
        assert_eq!(harness.summary().healthy, 0);
        // Its agent may have yet to report that it has become healthy.
        assert!(!migrates_within(&mut harness, "a", 15), "{check}");
        assert!(migrates_within(&mut harness, "a", 5), "{check}");
    }
}

/// Returns a service whose rollout has just stopped its only task, which still serves its clients.
fn making_room() -> Harness {
    let mut harness = started_with(&format!("{SERVICE}; placement.max_per_agent = 1"), 60);
    harness.change(Change::Restart { pull: false }).run(8);
    assert_eq!((harness.summary().healthy, remaining(&harness)), (0, (1, 0)));
    harness
}

#[test]
fn instance_whose_task_is_making_room_is_awaited_until_its_successor_is_healthy() {
    let mut harness = making_room();
    assert!(!migrates_within(harness.fail_over(1), "a", 60));
    harness.cluster.set_outage("job", true);
    assert!(!migrates_within(harness.set("b", Condition::Normal), "a", 60));
    harness.cluster.set_outage("job", false);
    assert!(migrates_within(&mut harness, "a", 40));
}

#[test]
fn instance_that_a_rollout_has_left_broken_is_not_awaited() {
    for (seconds, is_rolling_out) in [(30, true), (1800, false)] {
        let mut harness = making_room();
        harness.cluster.set_outage("job", true);
        harness.run(seconds);
        assert_eq!(harness.summary().rollout.state.is_active(), is_rolling_out);
        assert!(migrates_within(&mut harness, "a", 5), "after {seconds} s");
    }
}

#[test]
fn abandoned_move_is_forgotten_when_the_old_task_hangs() {
    let mut harness = stuck();
    harness.set("a", Condition::Normal).run(600);
    harness.cluster.set_outage("job", true);
    harness.run(5);
    assert!(migrates_within(&mut harness, "a", 20));
}

#[test]
fn broken_instance_moves_with_the_stable_version_before_its_turn() {
    let service = format!("count = 2; {SERVICE}");
    let mut harness = started_with(&service, 60);
    harness.cluster.kill_delay = Duration::from_secs(3);
    let broken = harness.tasks().remove(1);
    harness.set("b", Condition::Normal).apply(&format!("{service}; env.NEW = 'yes'")).run(2);
    let successor = harness.tasks().into_iter().rfind(|id| id.starts_with("job.0.")).unwrap();
    harness.cluster.set_lapsing(&successor, true);
    harness.cluster.set_lapsing(&broken, true);
    harness.run(30);
    request_move(&mut harness, "a").run(10);
    let rows = harness.status().instances;
    let moved: Vec<_> =
        rows.iter().filter(|row| row.index == 1).map(|row| (row.agent_id.as_deref(), row.version)).collect();
    assert_eq!(moved, [(Some("b"), 1)]);
}

#[test]
fn instance_whose_task_hung_before_it_made_room_is_not_awaited() {
    let mut harness = started_with(&format!("{SERVICE}; placement.max_per_agent = 1"), 60);
    harness.cluster.kill_delay = Duration::from_secs(10);
    harness.cluster.set_outage("job", true);
    harness.run(1);
    harness.change(Change::Restart { pull: false }).run(8);
    assert_eq!(harness.status().instances[0].state, InstanceState::Stopping);
    assert!(migrates_within(&mut harness, "a", 15));
}
