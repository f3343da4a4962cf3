//! Restarts, rollouts and failover.

use mesos_api::v1::{InverseOffer, TaskState};
use mesos_jobs::{Change, Event, RolloutState, Spec};

use crate::harness::{Harness, spec};

fn running(agents: &[&str], count: u32) -> Harness {
    let mut harness = Harness::new(agents);
    harness.apply(&format!("command = 'one'; count = {count}; ports.http = 0")).run(10);
    assert_eq!((harness.tasks.len(), harness.revived.len()), (count as usize, 0));
    harness
}

fn outcome(harness: &Harness) -> (RolloutState, u64, usize) {
    let summary = harness.status().summary;
    (summary.rollout.state, summary.version, summary.done)
}

#[test]
fn update_with_spare_resources_keeps_every_instance_healthy() {
    let mut harness = running(&["a", "b"], 4);
    assert_eq!(harness.apply("command = 'two'; count = 4").run(30), 4);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 4));
    assert_eq!(Vec::from_iter(harness.launches[4..].iter().map(|it| it.0)), [10, 13, 16, 19]);
}

#[test]
fn update_on_a_full_cluster_keeps_the_minimum() {
    for (minimum, expected) in [(3, (RolloutState::Succeeded, 2, 4)), (4, (RolloutState::RolledBack, 1, 4))] {
        let mut harness = running(&["a"], 4);
        let lowest = harness
            .apply(&format!(
                "command = 'two'; count = 4; update = {{ parallel = 4, min_healthy = {minimum} }}"
            ))
            .run(400);
        assert_eq!((lowest, outcome(&harness)), (minimum, expected));
    }
}

#[test]
fn task_leaves_discovery_before_it_is_killed() {
    let mut harness = running(&["a"], 2);
    harness.change(Change::Scale { count: 1 }).run(5);
    assert_eq!(
        (harness.scheduler.endpoints(None, None, &|_| true).unwrap().len(), harness.tasks.len()),
        (1, 2)
    );
    harness.run(1);
    assert_eq!(Vec::from_iter(harness.tasks.keys()), ["job.0.1"]);
}

#[test]
fn broken_version_rolls_back_without_touching_the_old_tasks() {
    for (lines, expected) in [
        ("command = 'fail'", (RolloutState::RolledBack, 1, 3)),
        ("command = 'hang'", (RolloutState::RolledBack, 1, 3)),
        ("command = 'fail'; update.auto_rollback = false", (RolloutState::Failed, 2, 0)),
    ] {
        let mut harness = running(&["a", "b"], 3);
        let before = harness.tasks.clone();
        assert_eq!(harness.apply(&format!("{lines}; count = 3")).run(400), 3);
        assert_eq!((outcome(&harness), &harness.tasks), (expected, &before), "{lines}");
    }
}

#[test]
fn rollback_keeps_a_count_that_was_set_during_the_rollout() {
    let mut harness = running(&["a", "b"], 2);
    harness.apply("command = 'fail'; count = 2").change(Change::Scale { count: 5 }).run(30);
    assert_eq!(outcome(&harness), (RolloutState::RolledBack, 1, 5));
}

#[test]
fn manual_rollback_skips_restarts_and_failed_versions() {
    let mut harness = running(&["a"], 1);
    harness.apply("command = 'fail'").run(30);
    harness.apply("command = 'two'").run(30);
    harness.change(Change::Restart {}).run(30);
    harness.change(Change::Rollback { version: None }).run(30);
    assert_eq!(
        (outcome(&harness), harness.status().spec.command),
        ((RolloutState::Succeeded, 5, 1), Some("one".into()))
    );
}

#[test]
fn restart_delay_doubles_up_to_its_limit() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'fail'; restart.max_delay = 8").run(30);
    assert_eq!(Vec::from_iter(harness.launches.iter().map(|it| it.0)), [0, 1, 3, 7, 15, 23]);
    assert!(harness.reason().ends_with("after TASK_FAILED") && harness.revived.is_empty());
}

#[test]
fn unreachable_task_is_replaced_and_killed_when_it_returns() {
    let mut harness = running(&["a"], 1);
    let lost = harness.tasks.clone();
    harness.report("job.0.1", TaskState::TaskUnreachable);
    harness.run(1);
    harness.tasks.extend(lost);
    harness.report("job.0.1", TaskState::TaskRunning);
    harness.run(1);
    assert_eq!(Vec::from_iter(harness.tasks.keys()), ["job.0.2"]);
}

#[test]
fn maintenance_moves_tasks_without_a_gap() {
    let mut harness = running(&["a", "b"], 2);
    harness.agents.remove("a");
    let offer = InverseOffer { agent_id: Some("a".into()), ..InverseOffer::default() };
    harness.scheduler.handle(Event::InverseOffers(vec![offer]), harness.now);
    assert_eq!((harness.run(20), &*harness.placement()), (2, "b b"));
}

#[test]
fn failover_at_any_time_of_an_update_launches_no_extra_task() {
    for second in 1..15 {
        let mut harness = running(&["a", "b"], 3);
        harness.apply("command = 'two'; count = 3").run(second);
        if second % 2 == 0 {
            harness.log = vec![harness.scheduler.snapshot().encode()];
        }
        assert_eq!(harness.fail_over(1000).run(30), 3);
        assert_eq!((outcome(&harness), harness.launches.len()), ((RolloutState::Succeeded, 2, 3), 6));
    }
}

#[test]
fn role_that_the_master_denies_affects_only_its_own_job() {
    let mut harness = Harness::new(&["a"]);
    let other = Spec { name: "other".into(), ..spec("command = 'one'; role = 'web'") };
    harness.scheduler.change("other", Change::Apply(other.into()), &|_| true, harness.now).unwrap();
    harness.apply("command = 'one'; role = 'denied'").run(5);
    assert_eq!(
        (harness.tasks.len(), &*harness.reason()),
        (1, "the master rejected the job server's principal or this role: Not authorized")
    );
}

#[test]
fn purged_job_stays_removed() {
    let mut harness = running(&["a"], 2);
    harness.change(Change::Stop { purge: true }).run(10);
    assert_eq!((harness.fail_over(0).scheduler.list(&|_| true).len(), harness.tasks.len()), (0, 0));
}

#[test]
fn superseded_update_leaves_one_task_when_the_next_one_fails() {
    let mut harness = running(&["a"], 1);
    harness.apply("command = 'two'").run(1);
    assert_eq!(harness.apply("command = 'fail'; update.auto_rollback = false").run(30), 1);
    assert_eq!(Vec::from_iter(harness.tasks.keys()), ["job.0.1"]);
}
