//! When the migration of an instance counts as finished.

use mesos_api::v1::TaskState;
use mesos_jobs::Change;

use crate::harness::{Condition, Harness};

const SERVICE: &str = "update = { stop_first = true, healthy_for = '30s', drain_delay = '5s' }; ports.http = 0; \
                       readiness.command = 'a'; command = 'a'";

/// Returns a service on agent `a`. Agent `b` is deactivated.
fn started() -> Harness {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.has_executors = true;
    harness.set("b", Condition::Deactivated).apply(SERVICE).run(60);
    assert_eq!(harness.placement(), "a");
    harness
}

fn migrate(harness: &mut Harness) {
    harness.set("a", Condition::Deactivated).change(Change::Migrate { agents: vec!["a".to_owned()] }).run(15);
}

/// Returns the number of tasks on `a`, and of the instances that have not finished leaving it.
fn remaining(harness: &Harness) -> (usize, usize) {
    let verdict = harness.scheduler.drain_verdict(&["a".to_owned()], &|_| true, harness.now());
    (verdict.effects.iter().map(|it| it.tasks).sum(), verdict.moves.iter().map(|it| it.instances).sum())
}

#[test]
fn move_outlasts_a_crash_and_a_failover_until_the_successor_has_stayed_healthy() {
    let mut harness = started();
    migrate(harness.set("b", Condition::Normal));
    assert_eq!((harness.summary().healthy, remaining(&harness)), (1, (0, 1)));
    let successor = harness.tasks().remove(0);
    harness.end_task(&successor, TaskState::TaskFailed).run(20);
    harness.fail_over(1).run(5);
    assert_eq!(remaining(&harness), (0, 1));
    harness.run(40);
    assert_eq!(remaining(&harness), (0, 0));
}

#[test]
fn instance_in_an_update_is_awaited_until_its_job_stops() {
    let mut harness = started();
    harness.change(Change::Restart { pull: false }).run(3);
    assert_eq!((harness.summary().healthy, remaining(&harness)), (0, (1, 0)));
    migrate(&mut harness);
    assert_eq!(remaining(&harness), (0, 1));
    harness.change(Change::Stop { purge: false }).run(1);
    assert_eq!(remaining(&harness), (0, 0));
}

#[test]
fn instance_that_was_broken_is_not_awaited() {
    for is_being_repaired in [false, true] {
        let mut harness = started();
        harness.cluster.set_outage("job", true);
        harness.run(60);
        if is_being_repaired {
            harness.apply(&format!("{SERVICE}; env.FIX = 'yes'")).run(10);
        }
        migrate(&mut harness);
        assert_eq!(remaining(&harness), (0, 0), "{is_being_repaired}");
    }
}

#[test]
fn instance_that_keeps_crashing_is_awaited_only_once_it_has_stayed_healthy() {
    for (seconds, awaited) in [(0, 0), (30, 1)] {
        let mut harness = started();
        for _ in 0..2 {
            let task = harness.tasks().remove(0);
            harness.end_task(&task, TaskState::TaskFailed).run(10);
        }
        harness.run(seconds);
        assert_eq!(harness.summary().healthy, 1);
        migrate(harness.set("b", Condition::Normal));
        assert_eq!(remaining(&harness), (0, awaited), "{seconds}");
    }
}

#[test]
fn instance_that_may_have_recovered_before_a_reconnection_is_awaited() {
    for (seconds, awaited_after_a_crash) in [(0, 0), (6, 1)] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.cluster.has_executors = true;
        // The observation takes 10 seconds, so it is still open after `healthy_for`.
        let service = SERVICE.replace("healthy_for = '30s'", "healthy_for = '5s'");
        harness.set("b", Condition::Deactivated).apply(&service).run(4);
        for _ in 0..2 {
            let task = harness.tasks().remove(0);
            harness.end_task(&task, TaskState::TaskFailed).run(1);
            while harness.summary().healthy == 0 {
                harness.run(1);
            }
        }
        harness.run(seconds);
        harness.set("a", Condition::Disconnected).run(30);
        harness.set("a", Condition::Normal).run(2);
        assert_eq!(harness.summary().healthy, 1);
        migrate(&mut harness);
        assert_eq!(remaining(&harness), (1, 1), "{seconds}");
        harness.set("b", Condition::Normal);
        while harness.placement() != "b" {
            harness.run(1);
        }
        let successor = harness.tasks().remove(0);
        harness.end_task(&successor, TaskState::TaskFailed).run(1);
        assert_eq!(remaining(&harness), (0, awaited_after_a_crash), "{seconds}");
    }
}

#[test]
fn new_leader_awaits_an_instance_that_has_crashed_until_it_stays_healthy_or_fails_again() {
    for fails_again in [false, true] {
        let mut harness = started();
        for _ in 0..2 {
            let task = harness.tasks().remove(0);
            harness.end_task(&task, TaskState::TaskFailed).run(10);
        }
        harness.fail_over(1).run(3);
        migrate(harness.set("b", Condition::Normal));
        assert_eq!(remaining(&harness), (0, 1));
        if fails_again {
            let successor = harness.tasks().remove(0);
            harness.end_task(&successor, TaskState::TaskFailed).run(1);
        } else {
            harness.run(40);
        }
        assert_eq!(remaining(&harness), (0, 0), "fails again: {fails_again}");
    }
}
