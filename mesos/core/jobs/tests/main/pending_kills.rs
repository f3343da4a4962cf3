//! Tasks that still serve, but are about to stop.

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{TaskState, TaskStatus};
use mesos_job_api::Change;
use mesos_job_api::view::JobState;
use mesos_jobs::Event;
use mesos_task_options::labels::{self, KILL_PENDING_LABEL};

use crate::harness::{Condition, Harness};

/// Returns a service with instances on agents `a` and `b`. Agent `c` is deactivated.
fn pair(update: &str) -> Harness {
    let mut harness = Harness::new(&["a", "b", "c"]);
    let service = "command = 'a'; count = 2; ports.http = 0; placement.max_per_agent = 1";
    harness.set("c", Condition::Deactivated);
    harness.apply(&format!("{service}; update = {{ min_healthy = 1, {update} }}")).run(60);
    assert_eq!(harness.summary().healthy, 2);
    harness
}

fn migrate_from_a() -> Change {
    Change::Migrate { agents: vec!["a".to_owned()] }
}

fn may_drain(harness: &Harness, agent: &str) -> bool {
    let verdict = harness.scheduler.drain_verdict(&[agent.to_owned()], &|_| true, harness.now());
    verdict.interruptions.iter().all(|it| !it.breaks_min_healthy)
}

#[test]
fn task_stays_in_discovery_but_does_not_count_until_the_master_loses_the_kill() {
    let mut harness = pair("parallel = 1");
    harness.cluster.kill_without_effect("b");
    harness.run(1);
    assert!(!may_drain(&harness, "a"));
    assert_eq!((harness.state(), harness.summary().healthy), (JobState::Degraded, 1));
    assert_eq!(harness.scheduler.endpoints(None, None, &|_| true).unwrap().len(), 2);
    harness.fail_over(1).run(5);
    assert!(!may_drain(&harness, "a"));
    harness.cluster.fail_over();
    harness.run(15);
    assert!(may_drain(&harness, "a"));
}

#[test]
fn last_task_that_will_keep_serving_does_not_stop_first() {
    for change in [migrate_from_a(), Change::Restart { pull: false }] {
        let mut harness = pair("stop_first = true, parallel = 2");
        let last = harness.cluster.tasks_on("a");
        harness.set("b", Condition::Disconnected).set("c", Condition::Normal);
        harness.cluster.kill_without_effect("b");
        harness.run(1);
        harness.change(change).run(60);
        assert_eq!(harness.cluster.tasks_on("a"), last);
    }
}

#[test]
fn pending_kill_does_not_hold_up_a_move_that_starts_its_successor_first() {
    let mut harness = pair("parallel = 1");
    harness.set("b", Condition::Disconnected).set("c", Condition::Normal);
    harness.cluster.kill_without_effect("b");
    harness.set("a", Condition::Deactivated).run(1);
    harness.change(migrate_from_a()).run(60);
    assert_eq!(["a", "c"].map(|agent| harness.cluster.tasks_on(agent).len()), [0, 1]);
}

#[test]
fn old_task_does_not_retire_for_a_successor_that_is_to_be_killed() {
    let mut harness = pair("healthy_for = '30s'");
    harness.set("a", Condition::Deactivated).set("c", Condition::Normal).change(migrate_from_a()).run(15);
    harness.cluster.kill_without_effect("c");
    harness.run(60);
    assert_eq!(["a", "c"].map(|agent| harness.cluster.tasks_on(agent).len()), [1, 1]);
}

#[test]
fn drain_does_not_count_on_a_moving_task_that_stops_first() {
    for stops_first in [false, true] {
        let mut harness = pair(&format!("stop_first = {stops_first}"));
        harness.set("a", Condition::Deactivated).change(migrate_from_a()).run(1);
        assert_eq!(harness.summary().healthy, 2);
        assert_eq!((may_drain(&harness, "a"), may_drain(&harness, "b")), (true, !stops_first));
    }
}

#[test]
fn task_that_returns_to_be_killed_does_not_count() {
    let mut harness = pair("parallel = 1");
    harness.cluster.kill_without_effect("b");
    harness.set("b", Condition::Unreachable).run(5);
    harness.set("b", Condition::Deactivated).run(5);
    assert_eq!(harness.cluster.tasks_on("b").len(), 1);
    assert!(!may_drain(&harness, "a"));
}

#[test]
fn task_that_returns_to_be_killed_does_not_displace_its_starting_replacement() {
    let mut harness = Harness::new(&["a", "b"]);
    harness
        .set("b", Condition::Deactivated)
        .apply("command = 'hang'; restart.unreachable_delay = '1s'")
        .run(5);
    harness.cluster.kill_without_effect("a");
    harness.set("a", Condition::Unreachable).set("b", Condition::Normal).run(15);
    let replacement = harness.cluster.tasks_on("b");
    harness.set("a", Condition::Deactivated).run(15);
    assert_eq!((harness.tasks(), harness.launches().len()), (replacement, 2));
}

#[test]
fn kill_of_a_member_stays_pending_unless_the_member_finishes() {
    for end in [TaskState::TaskKilled, TaskState::TaskFailed, TaskState::TaskFinished] {
        let mut harness = pair("parallel = 1");
        let member = format!("{}.member", harness.cluster.tasks_on("b")[0]);
        let status = |state: TaskState| {
            Box::new(TaskStatus {
                task_id: member.as_str().into(),
                state: state.into(),
                ..TaskStatus::default()
            })
        };
        let mut pending = status(TaskState::TaskRunning);
        pending.set_reason(Reason::Reconciliation);
        labels::add(&mut pending.labels, KILL_PENDING_LABEL, "");
        harness.send(Event::Update(pending)).send(Event::Update(status(end))).run(1);
        assert_eq!(may_drain(&harness, "a"), end == TaskState::TaskFinished, "{end:?}");
    }
}

#[test]
fn unchanged_file_waits_for_the_replacement() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'a'").run(60);
    harness.cluster.kill_without_effect("a");
    harness.run(1);
    harness.apply("command = 'a'").run(30);
    assert_eq!(harness.state(), JobState::Deploying);
    let task = harness.tasks().remove(0);
    harness.end_task(&task, TaskState::TaskKilled).run(60);
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn old_task_does_not_count_as_healthy_beside_its_starting_successor() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'a'").run(60);
    harness.apply("command = 'hang'").run(5);
    harness.cluster.kill_without_effect("a");
    harness.run(1);
    assert_eq!((harness.tasks().len(), harness.summary().healthy), (2, 0));
}

#[test]
fn rollout_times_out_if_the_kill_never_arrives() {
    let service = "command = 'a'; update.timeout = '1m'";
    let mut harness = Harness::new(&["a"]);
    harness.apply(service).run(60);
    harness.cluster.kill_without_effect("a");
    harness.run(1);
    harness.apply(service).run(120);
    assert!(harness.error().contains("instance 0 is not healthy"), "{}", harness.error());
}
