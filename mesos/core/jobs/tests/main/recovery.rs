//! A server whose log was lost, or restored from a backup.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::TaskInfo;
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState, Volumes};
use mesos_jobs::{Error, Scope};

use crate::harness::{Condition, Harness, spec};
use crate::services::{outcome, running};
use crate::volumes::{database, moved};

pub(crate) fn variable<'a>(task: &'a TaskInfo, name: &str) -> Option<&'a str> {
    let variables = &task.command.as_ref()?.environment.as_ref()?.variables;
    variables.iter().find(|variable| variable.name == name)?.value.as_deref()
}

#[test]
fn new_server_adopts_the_framework_and_the_tasks_of_unchanged_files() {
    let mut harness = running(&["a", "b"], 3);
    let tasks = harness.tasks();
    let endpoints = harness.scheduler.endpoints(None, None, &|_| true).unwrap();
    harness.restore(Vec::new()).run(100);
    assert_eq!(harness.scheduler.server_status(&|_| true).unclaimed, BTreeMap::from([("job".to_owned(), 3)]));

    harness.fail_over(0).apply("command = 'one'; count = 3; ports.http = 0").run(15);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 1, 3));
    assert_eq!(harness.tasks(), tasks);
    assert_eq!(harness.scheduler.endpoints(None, None, &|_| true).unwrap(), endpoints);
    assert_eq!(harness.cluster.frameworks_created, 1);
}

#[test]
fn new_leader_reads_the_details_of_tasks_only_if_its_log_lacks_some() {
    let mut harness = running(&["a", "b"], 2);
    let outdated_replica = harness.log.clone();
    harness.change(Change::Restart { pull: false }).run(30);
    let tasks = harness.tasks();

    harness.cluster.inventory_requests.clear();
    harness.fail_over(0).run(15);
    assert_eq!(harness.cluster.inventory_requests, [Scope::TaskIds]);

    harness.cluster.inventory_requests.clear();
    harness.restore(outdated_replica).run(15);
    assert_eq!(harness.cluster.inventory_requests[..2], [Scope::TaskIds, Scope::Everything]);
    assert_eq!(harness.tasks(), tasks);
}

#[test]
fn old_copy_of_the_log_reuses_no_id_and_kills_no_task_of_an_agent_that_returns_late() {
    for absence in [2, 10, 40] {
        let mut harness = running(&["a", "b"], 2);
        let old_copy = harness.log.clone();
        harness.change(Change::Restart { pull: false }).run(30);
        harness.apply_named("other", "command = 'two'; count = 2").run(15);
        let other_tasks = |harness: &Harness| -> Vec<_> {
            harness.tasks().into_iter().filter(|id| id.starts_with("other.")).collect()
        };
        let before = other_tasks(&harness);
        assert_eq!(before.len(), 2);

        harness.set("a", Condition::Absent).set("b", Condition::Absent).restore(old_copy).run(absence);
        harness.set("a", Condition::Normal).run(absence);
        // The skipped numbers must outlast this leader.
        harness.fail_over(0).set("b", Condition::Normal).run(100);
        let ids: BTreeSet<_> = harness.launches().iter().map(|task| task.task_id.value.clone()).collect();
        assert_eq!(ids.len(), harness.launches().len(), "{absence}");
        assert_eq!(other_tasks(&harness), before, "{absence}");
        assert_eq!(harness.tasks().len(), 4, "{absence}");
        assert_eq!(harness.scheduler.server_status(&|_| true).unclaimed["other"], 2);
    }
}

#[test]
fn old_copy_of_the_log_adopts_tasks_if_all_agents_return_after_the_subscription() {
    let mut harness = running(&["a", "b"], 2);
    let old_copy = harness.log.clone();
    harness.change(Change::Restart { pull: false }).run(30);
    harness.apply_named("other", "command = 'two'; count = 1").run(15);
    harness.set("a", Condition::Absent).set("b", Condition::Absent).restore(old_copy).run(10);
    harness
        .set("a", Condition::Normal)
        .set("b", Condition::Normal)
        .change(Change::Scale { count: 4 })
        .run(100);
    assert!(harness.tasks().contains(&"other.0.5".to_owned()), "{:?}", harness.tasks());
    assert_eq!((harness.tasks().len(), harness.summary().healthy), (5, 4));
}

#[test]
fn inherited_tasks_of_another_definition_are_replaced_by_a_rolling_update() {
    let mut harness = running(&["a", "b"], 3);
    let lowest = harness.restore(Vec::new()).apply("command = 'two'; keep_count = true").run(40);
    assert_eq!(lowest, 3);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 1, 3));
    assert_eq!(harness.tasks().len(), 3);
}

#[test]
fn inherited_task_on_an_unreachable_agent_keeps_its_instance_there() {
    let mut harness = Harness::new(&["a", "b"]);
    let file = format!("{}; ports.sql = 0", database(1, "path = 'data'"));
    harness.apply(&file).run(15);
    harness.set("a", Condition::Unreachable).restore(Vec::new()).apply(&file).run(100);
    harness.set("a", Condition::Normal).run(15);
    assert_eq!(harness.tasks(), ["job.0.1"]);
    assert_eq!(harness.scheduler.endpoints(None, None, &|_| true).unwrap()[0].hostname, "a");
}

#[test]
fn new_server_does_not_start_a_database_on_an_empty_volume_because_of_a_changed_path() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&database(1, "path = 'data'")).run(15);
    let renamed = database(1, "path = 'files'");
    let error = harness.restore(Vec::new()).try_change("job", Change::apply(spec(&renamed))).unwrap_err();
    assert!(matches!(error, Error::VolumeChange(_)), "{error}");

    // This file is accepted before the server has read the inventory.
    harness.log.clear();
    harness.fail_over(1).apply(&renamed).run(400);
    assert_eq!(harness.tasks(), ["job.0.1"]);
    assert_eq!(harness.volumes().len(), 1);
}

#[test]
fn new_server_rejects_a_file_that_would_leave_the_data_behind_and_accepts_the_right_one() {
    let right = database(1, "path = 'data'");
    for wrong in [database(1, "path = 'files'"), right.replace("'db'", "'other'")] {
        for is_stopped in [false, true] {
            let mut harness = Harness::new(&["a"]);
            harness.apply(&right).run(15);
            if is_stopped {
                harness.change(Change::Stop { purge: false }).run(5);
            }
            let error =
                harness.restore(Vec::new()).try_change("job", Change::apply(spec(&wrong))).unwrap_err();
            assert!(error.to_string().contains("data is in volume 'data' of role 'db'"), "{error}");

            harness.log.clear();
            harness.fail_over(1).apply(&wrong).run(30);
            harness.apply(&right).run(30);
            assert_eq!(harness.state(), JobState::Running);
            assert_eq!(harness.volumes().len(), 1);
        }
    }
}

#[test]
fn restored_version_does_not_take_an_instance_back_to_its_earlier_volume() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&database(1, "path = 'data'")).run(15);
    let backup = harness.backup();
    let later = database(1, "path = 'new'");
    harness.change(Change::Apply { spec: spec(&later).into(), volumes: Volumes::MayChange }).run(20);
    harness.restore(backup).run(100);
    assert!(harness.reason().contains("data is in volume 'new'"), "{}", harness.reason());
    harness.apply(&later).run(30);
    assert_eq!(harness.state(), JobState::Running);
    let old_data = harness.launches().into_iter().filter(|task| format!("{task:?}").contains("job.0.data"));
    assert_eq!(old_data.count(), 1);
}

#[test]
fn instance_with_two_volumes_and_no_task_waits_for_the_operator() {
    let mut harness = moved();
    harness.change(Change::Stop { purge: false }).run(10);
    harness.cluster.fail_over();
    harness.restore(Vec::new()).apply(&database(1, "path = 'data'")).run(60);
    assert!(harness.reason().contains("exists on a and b; select the current one"), "{}", harness.reason());
    harness.set("b", Condition::Unreachable).fail_over(0).run(60);
    assert!(harness.tasks().is_empty());
    harness.set("b", Condition::Normal).change(Change::Pin { instance: 0, agent: "b".to_owned() }).run(15);
    assert_eq!(harness.placement(), "b");
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn restored_server_keeps_tasks_that_were_launched_after_the_backup() {
    let mut harness = running(&["a", "b"], 2);
    let backup = harness.backup();
    harness.change(Change::Restart { pull: false }).run(30);
    let tasks = harness.tasks();
    harness.restore(backup).run(100);
    assert_eq!(harness.tasks(), tasks);
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn restored_server_repeats_no_scheduled_time_and_no_run_number() {
    // A copy of the log's directory has no mark, so only the master's tasks show that it is outdated.
    for (is_marked, master_forgets) in [(true, false), (true, true), (false, false)] {
        for backup_time in [25, 31, 33] {
            let mut harness = Harness::new(&["a"]);
            harness.apply(
                "kind = 'scheduled'; command = 'work'; schedule.cron = '*/10 * * * * *'; restart.retries = 1",
            );
            harness.run(backup_time);
            let backup = if is_marked { harness.backup() } else { harness.log.clone() };
            harness.run(77 - backup_time);
            if master_forgets {
                harness.cluster.fail_over();
            }
            harness.restore(backup).run(40);
            let launches = harness.launches();
            for name in ["MESOS_JOB_RUN", "MESOS_JOB_RUN_TIME"] {
                let distinct: BTreeSet<_> = launches.iter().map(|task| variable(task, name)).collect();
                assert_eq!(distinct.len(), launches.len(), "{name} with a backup at {backup_time}");
            }
            assert_eq!(launches.len(), 11);
        }
    }
}

#[test]
fn batch_job_that_is_applied_again_continues_its_inherited_run() {
    let file = "kind = 'batch'; command = 'work'; count = 2";
    let mut harness = Harness::new(&["a"]);
    harness.apply(file).run(2);
    harness.restore(Vec::new()).apply(file).run(10);
    assert_eq!(harness.state(), JobState::Succeeded);
    assert_eq!(harness.launches().len(), 2);
}
