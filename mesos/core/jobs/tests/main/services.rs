//! Restarts, rollouts and failover.

use mesos_api::v1::InverseOffer;
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState, Volumes};
use mesos_jobs::Event;

use crate::harness::{Condition, Harness, named_spec};

/// Returns a cluster on which version 1 of a service has succeeded.
pub(crate) fn running(agents: &[&str], count: u32) -> Harness {
    let mut harness = Harness::new(agents);
    harness.apply(&format!("command = 'one'; count = {count}; ports.http = 0")).run(12);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 1, count as usize));
    assert!(harness.cluster.revived.is_empty());
    harness
}

/// Returns the rollout's state, the current version, and the number of instances that run it.
pub(crate) fn outcome(harness: &Harness) -> (RolloutState, u64, usize) {
    let summary = harness.summary();
    (summary.rollout.state, summary.version, summary.done)
}

#[test]
fn update_with_spare_resources_keeps_every_instance_healthy() {
    let mut harness = running(&["a", "b"], 4);
    let lowest = harness.apply("command = 'two'; count = 4").run(30);
    assert_eq!(lowest, 4);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 4));
    assert_eq!(harness.launch_times()[4..], [12, 15, 18, 21]);
}

#[test]
fn update_on_a_full_cluster_keeps_the_minimum() {
    for (minimum, expected) in [(3, (RolloutState::Succeeded, 2, 4)), (4, (RolloutState::RolledBack, 1, 4))] {
        let mut harness = running(&["a"], 4);
        let file =
            format!("command = 'two'; count = 4; update = {{ parallel = 4, min_healthy = {minimum} }}");
        let lowest = harness.apply(&file).run(400);
        assert_eq!(lowest, minimum);
        assert_eq!(outcome(&harness), expected);
    }
}

#[test]
fn task_leaves_discovery_before_it_is_killed() {
    let mut harness = running(&["a"], 2);
    harness.change(Change::Scale { count: 1 }).run(5);
    let endpoints = harness.scheduler.endpoints(None, None, &|_| true).unwrap();
    assert_eq!(endpoints.len(), 1);
    assert_eq!(harness.tasks().len(), 2);
    harness.run(1);
    assert_eq!(harness.tasks(), ["job.0.1"]);
}

#[test]
fn broken_version_rolls_back_without_touching_the_old_tasks() {
    for (lines, expected) in [
        ("command = 'fail'", (RolloutState::RolledBack, 1, 3)),
        ("command = 'hang'", (RolloutState::RolledBack, 1, 3)),
        ("command = 'unpullable'", (RolloutState::RolledBack, 1, 3)),
        ("command = 'fail'; update.auto_rollback = false", (RolloutState::Failed, 2, 0)),
    ] {
        let mut harness = running(&["a", "b"], 3);
        let before = harness.tasks();
        let lowest = harness.apply(&format!("{lines}; count = 3")).run(400);
        assert_eq!(lowest, 3, "{lines}");
        assert_eq!(outcome(&harness), expected, "{lines}");
        assert_eq!(harness.tasks(), before, "{lines}");
    }
}

#[test]
fn failed_rollout_names_the_task_that_failed() {
    let mut harness = running(&["a"], 1);
    harness.apply("command = 'fail'; update.max_failures = 1").run(10);
    let failed = harness.summary().rollout.failed_task.unwrap();
    assert_eq!(failed.task_id, "job.0.2");
    assert_eq!(
        harness.error(),
        "version 2 has too many failed tasks: TASK_FAILED (instance 0, task job.0.2)"
    );
}

#[test]
fn version_that_crashes_soon_after_its_start_is_rolled_back() {
    let mut harness = running(&["a"], 1);
    harness.apply("command = 'crash'").run(60);
    assert_eq!(outcome(&harness), (RolloutState::RolledBack, 1, 1));
}

#[test]
fn version_that_keeps_crashing_after_its_rollout_is_no_rollback_target() {
    let mut harness = running(&["a"], 1);
    harness.apply("command = 'crash'; update.healthy_for = 1").run(5);
    harness.run(25);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
    assert_eq!(harness.state(), JobState::Degraded);
    harness.apply("command = 'fail'").run(60);
    assert_eq!(outcome(&harness), (RolloutState::RolledBack, 1, 1));
}

#[test]
fn applying_an_unchanged_service_starts_an_instance_that_has_given_up() {
    let file = "command = 'one'; restart.retries = 0";
    let mut harness = Harness::new(&["a"]);
    harness.apply(file).run(12);
    harness.end_task("job.0.1", mesos_api::v1::TaskState::TaskFailed).run(5);
    assert_eq!(harness.state(), JobState::Degraded);
    harness.apply(file).run(2);
    assert_eq!(harness.state(), JobState::Deploying);
    harness.run(10);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 1, 1));
}

#[test]
fn applying_a_service_that_keeps_crashing_does_not_succeed() {
    // The tasks outlive the four seconds for which a new version is observed.
    let file = "command = 'crash'; update.healthy_for = 1";
    let mut harness = Harness::new(&["a"]);
    harness.apply(file).run(20);
    assert_eq!(harness.state(), JobState::Degraded);
    harness.apply(file).run(40);
    assert_eq!(harness.summary().rollout.state, RolloutState::Failed);
}

#[test]
fn rollback_keeps_a_count_that_was_set_during_the_rollout() {
    let mut harness = running(&["a", "b"], 2);
    harness.apply("command = 'fail'; count = 2").change(Change::Scale { count: 5 }).run(30);
    assert_eq!(outcome(&harness), (RolloutState::RolledBack, 1, 5));
}

#[test]
fn file_can_keep_the_current_count() {
    let mut harness = running(&["a"], 2);
    harness.change(Change::Scale { count: 3 }).run(10);
    harness.apply("command = 'two'; keep_count = true; update.min_healthy = 2").run(40);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 3));
    harness.apply("command = 'two'").run(20);
    assert_eq!(harness.summary().count, 1);
}

#[test]
fn printed_file_applies_after_scaling_below_min_healthy() {
    for update in ["{ min_healthy = 2 }", "{ min_healthy = 1, stop_first = true }"] {
        let mut harness = running(&["a", "b"], 3);
        harness.apply(&format!("command = 'two'; count = 3; update = {update}")).run(100);
        harness.change(Change::Scale { count: 1 }).run(30);
        let file = harness.scheduler.definition("job", None, &|_| true).unwrap().file;
        let spec = mesos_job_api::Spec::parse(&file).expect(&file);
        assert!(spec.keep_count, "{file}");
        assert_eq!(spec.update, harness.status().spec.update);
        harness.change(Change::apply(spec)).run(100);
        assert_eq!(harness.commands(), "two");
    }
}

#[test]
fn manual_rollback_skips_restarts_and_failed_versions() {
    let mut harness = running(&["a"], 1);
    harness.apply("command = 'fail'").run(30);
    harness.apply("command = 'two'").run(30);
    harness.change(Change::Restart { pull: false }).run(30);
    harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay }).run(30);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 5, 1));
    assert_eq!(harness.status().spec.command.as_deref(), Some("one"));
}

#[test]
fn restart_with_pull_makes_each_agent_pull_once() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("image = 'app'; command = 'one'").run(12);
    harness.change(Change::Restart { pull: true }).run(20);
    harness.fail_over(0).change(Change::Restart { pull: false }).run(20);
    let images =
        harness.launches().into_iter().map(|task| task.container.clone().unwrap().mesos.unwrap().image);
    let cached: Vec<_> = images.map(|image| image.unwrap().cached).collect();
    assert_eq!(cached, [Some(false), Some(false), None]);
}

#[test]
fn restart_delay_doubles_up_to_its_limit() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'fail'; restart.max_delay = 8").run(30);
    assert_eq!(harness.launch_times(), [0, 1, 3, 7, 15, 23]);
    assert!(harness.reason().ends_with("after TASK_FAILED"), "{}", harness.reason());
    assert!(harness.cluster.revived.is_empty());
}

#[test]
fn maintenance_and_migration_move_tasks_without_a_gap() {
    for is_maintenance in [true, false] {
        let mut harness = running(&["a", "b"], 2);
        harness.set("a", Condition::Deactivated);
        if is_maintenance {
            let offer = InverseOffer { agent_id: Some("a".into()), ..InverseOffer::default() };
            harness.send(Event::InverseOffers(vec![offer]));
        } else {
            harness.change(Change::Migrate { agents: vec!["a".to_owned()] });
        }
        assert_eq!(harness.run(20), 2);
        assert_eq!(harness.placement(), "b b");
    }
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
        assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 3));
        assert_eq!(harness.launches().len(), 6);
    }
}

#[test]
fn role_that_the_master_denies_affects_only_its_own_job() {
    let mut harness = Harness::new(&["a"]);
    harness.try_change("other", Change::apply(named_spec("other", "command = 'one'; role = 'web'"))).unwrap();
    harness.cluster.denied_roles.insert("denied".to_owned());
    harness.apply("command = 'one'; role = 'denied'").run(5);
    assert_eq!(harness.tasks().len(), 1);
    assert_eq!(
        harness.reason(),
        "the master rejected the job server's principal or this role: Not authorized"
    );
}

#[test]
fn purged_job_stays_removed() {
    let mut harness = running(&["a"], 2);
    harness.change(Change::Stop { purge: true }).run(10);
    assert!(harness.fail_over(0).scheduler.list(&|_| true).is_empty());
    assert!(harness.tasks().is_empty());
}

#[test]
fn superseded_update_leaves_one_task_when_the_next_one_fails() {
    let mut harness = running(&["a"], 1);
    harness.apply("command = 'two'").run(1);
    let lowest = harness.apply("command = 'fail'; update.auto_rollback = false").run(30);
    assert_eq!(lowest, 1);
    assert_eq!(harness.tasks(), ["job.0.1"]);
}

#[test]
fn server_without_a_master_says_that_it_does_not_know_the_state() {
    let mut harness = running(&["a"], 1);
    harness.cluster.is_down = true;
    harness.cluster.fail_over();
    harness.run(20);
    assert_eq!(harness.state(), JobState::Unknown);
    assert_eq!(harness.scheduler.server_status(&|_| true).disconnected.as_deref(), Some("no master"));
    harness.cluster.is_down = false;
    harness.run(2);
    assert_eq!(harness.state(), JobState::Running);
}
