//! Agents that answer late after the log was restored or lost.

use std::time::Duration;

use mesos_api::v1::TaskState;
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState};

use crate::harness::{Condition, Harness};
use crate::services::running;
use crate::volumes::{database, started};

/// Returns a cluster whose database has moved from `a` to `b` after the backup, and that backup.
fn moved_after_a_backup() -> (Harness, Vec<Vec<u8>>) {
    let mut harness = started(&["a", "b"], 1);
    let backup = harness.backup();
    harness.set("a", Condition::Unreachable).run(2);
    harness.change(Change::Release { instance: 0 }).run(15);
    harness.set("a", Condition::Normal).run(2);
    harness.cluster.fail_over();
    (harness, backup)
}

fn awaited(harness: &Harness) -> Option<Vec<String>> {
    let wait = harness.scheduler.server_status(&|_| true).waiting?;
    Some(wait.agents.into_iter().map(|agent| agent.id).collect())
}

#[test]
fn database_waits_for_the_agent_that_has_its_current_data() {
    for condition in [Condition::Absent, Condition::Unreachable] {
        let (mut harness, backup) = moved_after_a_backup();
        let current = harness.tasks();
        harness.set("b", condition).restore(backup).run(300);
        harness.fail_over(1).run(700);
        assert_eq!((harness.launches().len(), awaited(&harness)), (2, Some(vec!["b".to_owned()])));
        assert!(harness.reason().contains("waiting for agent b"), "{}", harness.reason());
        harness.set("b", Condition::Normal).run(30);
        assert_eq!((harness.tasks(), harness.state(), awaited(&harness)), (current, JobState::Running, None));
    }
}

#[test]
fn status_never_hides_a_wait_that_is_about_to_begin() {
    let (mut harness, backup) = moved_after_a_backup();
    harness.set("b", Condition::Absent).restore(backup);
    let status = |harness: &Harness| harness.scheduler.server_status(&|_| true);
    assert!(status(&harness).is_checking_log);
    for _ in 0..30 {
        harness.run(1);
        assert!(status(&harness).is_checking_log || status(&harness).waiting.is_some());
    }
    assert!(!status(&harness).is_checking_log);
}

#[test]
fn database_waits_a_minute_for_agents_that_a_restored_registry_lacks() {
    let (mut harness, backup) = moved_after_a_backup();
    let current = harness.tasks();
    harness.cluster.incomplete_until = harness.now() + Duration::from_secs(60);
    harness.set("b", Condition::Unknown).restore(backup).run(40);
    assert_eq!(awaited(&harness), Some(Vec::new()));
    harness.set("b", Condition::Normal).run(40);
    assert_eq!((harness.tasks(), harness.launches().len(), awaited(&harness)), (current, 2, None));
}

#[test]
fn task_on_a_released_volume_gives_way_to_the_later_one() {
    let mut harness = started(&["a", "b"], 1);
    let backup = harness.backup();
    harness.set("a", Condition::Unreachable).run(2);
    harness.change(Change::Release { instance: 0 }).run(15);
    harness.cluster.fail_over();
    harness.set("b", Condition::Absent).set("a", Condition::Normal).restore(backup).run(60);
    assert_eq!(harness.tasks().len(), 2);
    harness.set("b", Condition::Normal).run(30);
    assert_eq!(harness.placement(), "b");
}

#[test]
fn task_that_arrives_after_the_operator_gave_up_is_reported_until_one_is_selected() {
    for selected in ["a", "b"] {
        let (mut harness, backup) = moved_after_a_backup();
        harness.set("b", Condition::Absent).restore(backup).run(30);
        assert_eq!(harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap().agents.len(), 1);
        harness.fail_over_after_a_step().run(30);
        assert_eq!((harness.state(), harness.tasks().len()), (JobState::Running, 2));

        harness.set("b", Condition::Normal).run(100);
        harness.fail_over(1).run(100);
        assert_eq!((harness.state(), harness.tasks().len()), (JobState::Degraded, 2));
        let problem = harness.status().instances.into_iter().find_map(|row| row.problem).unwrap();
        assert!(problem.contains("other data on b") && problem.contains("mesos job pin job 0"), "{problem}");
        let launches = harness.launches().len();
        harness.change(Change::Pin { instance: 0, agent: selected.to_owned() }).run(30);
        assert_eq!((harness.placement().as_str(), harness.state()), (selected, JobState::Running));
        assert_eq!(harness.launches().len(), launches);
    }
}

#[test]
fn updates_wait_without_failing_but_a_stop_by_the_operator_does_not() {
    let mut harness = running(&["a", "b", "c"], 2);
    let backup = harness.backup();
    harness.apply("command = 'two'; count = 2; ports.http = 0").run(60);
    let tasks = harness.tasks();
    let idle = ["a", "b", "c"].into_iter().find(|agent| !harness.placement().contains(agent)).unwrap();
    harness.cluster.fail_over();
    harness.set(idle, Condition::Absent).restore(backup).run(30);
    harness.apply("command = 'three'; count = 1").run(1000);
    assert_eq!((harness.tasks(), harness.summary().rollout.state), (tasks, RolloutState::InProgress));
    assert!(harness.status().waiting.is_some());
    harness.change(Change::Stop { purge: false }).run(10);
    assert_eq!((harness.tasks().len(), harness.state()), (0, JobState::Stopped));
}

#[test]
fn stop_in_the_backup_does_not_apply_to_newer_tasks() {
    let mut harness = started(&["a"], 1);
    harness.change(Change::Stop { purge: false }).run(5);
    let backup = harness.backup();
    harness.apply(&database(1, "path = 'data'")).run(15);
    let tasks = harness.tasks();
    harness.restore(backup).run(100);
    assert_eq!((harness.tasks(), harness.state()), (tasks, JobState::Running));
}

#[test]
fn lost_log_finds_its_framework_and_volume_on_a_late_agent() {
    let mut harness = started(&["a", "b"], 1);
    let tasks = harness.tasks();
    harness.cluster.fail_over();
    harness.cluster.is_framework_hidden = true;
    harness.set("a", Condition::Absent).restore(Vec::new()).apply(&database(1, "path = 'data'")).run(100);
    assert_eq!((harness.tasks(), awaited(&harness)), (tasks.clone(), Some(vec!["a".to_owned()])));
    harness.set("a", Condition::Normal).run(100);
    assert_eq!((harness.tasks(), harness.volumes().len()), (tasks, 1));
}

#[test]
fn job_cannot_be_stopped_while_tasks_of_a_lost_log_run_under_another_framework() {
    for stops_waiting in [false, true] {
        let mut harness = running(&["a"], 1);
        harness.cluster.agents.insert("b".to_owned(), harness.cluster.agents["a"].clone());
        harness.cluster.strand_tasks();
        harness.set("a", Condition::Absent).restore(Vec::new()).apply("command = 'serve'").run(60);
        assert_eq!(harness.placement(), "b");
        if stops_waiting {
            harness.scheduler.stop_waiting(harness.now()).unwrap();
        }
        harness.fail_over_after_a_step().run(60);

        harness.set("a", Condition::Normal).run(5);
        let refusal = harness.try_change("job", Change::Stop { purge: false }).unwrap_err().to_string();
        assert!(refusal.contains("mesos frameworks teardown earlier"), "{refusal}");

        harness.cluster.stranded_tasks.clear();
        harness.run(15);
        harness.change(Change::Stop { purge: false }).run(10);
        assert_eq!((harness.tasks().len(), harness.state()), (0, JobState::Stopped));
    }
}

#[test]
fn empty_log_waits_for_an_unreachable_agent_but_only_with_volumes() {
    let mut harness = started(&["a", "b"], 1);
    let tasks = harness.tasks();
    harness.set("a", Condition::Unreachable).run(2);
    harness.cluster.fail_over();
    harness.cluster.is_framework_hidden = true;
    harness.restore(Vec::new()).apply(&database(1, "path = 'data'")).run(1000);
    assert_eq!((harness.tasks(), awaited(&harness)), (tasks.clone(), Some(vec!["a".to_owned()])));
    harness.set("a", Condition::Normal).run(100);
    assert_eq!((harness.tasks(), harness.volumes().len(), harness.state()), (tasks, 1, JobState::Running));
}

#[test]
fn volume_that_arrives_late_without_a_task_is_reported_until_one_is_selected() {
    for selected in ["a", "b"] {
        let (mut harness, backup) = moved_after_a_backup();
        harness.cluster.destroy_tasks("b");
        harness.set("b", Condition::Unknown).restore(backup).run(200);
        assert_eq!((harness.state(), harness.placement().as_str()), (JobState::Running, "a"));

        harness.set("b", Condition::Normal).run(10);
        assert_eq!(harness.state(), JobState::Degraded);
        let problem = harness.status().instances.into_iter().find_map(|row| row.problem).unwrap();
        assert!(problem.contains("also on b") && problem.contains("mesos job pin job 0"), "{problem}");
        harness.fail_over(1).run(100);
        assert_eq!(harness.state(), JobState::Degraded);
        harness.change(Change::Pin { instance: 0, agent: selected.to_owned() }).run(100);
        assert_eq!((harness.placement().as_str(), harness.state()), (selected, JobState::Running));
    }
}

#[test]
fn serial_numbers_from_a_clock_that_was_ahead_are_not_reused() {
    let mut harness = running(&["a", "b"], 1);
    let (backup, now) = (harness.backup(), harness.now());
    harness.cluster.now += Duration::from_secs(86_400);
    harness.restore(backup).run(30);
    harness.cluster.now = now + Duration::from_secs(100);
    harness.fail_over(1).run(30);
    let backup = harness.backup();
    harness.apply("command = 'serve'; count = 2; ports.http = 0").run(60);
    let late = harness.cluster.tasks_on("b");
    harness.cluster.fail_over();
    harness.set("b", Condition::Absent).restore(backup).run(30);
    harness.scheduler.stop_waiting(harness.now()).unwrap();
    harness.change(Change::Restart { pull: false }).run(60);
    let serial = |id: &str| id.rsplit('.').next().unwrap().parse::<u64>().unwrap();
    let newest = harness.tasks().iter().map(|id| serial(id)).max().unwrap();
    assert!(!late.is_empty() && late.iter().all(|id| serial(id) + 1000 < newest), "{late:?} {newest}");
}

#[test]
fn offer_of_a_late_agent_does_not_replace_the_task_that_it_brings() {
    const FILE: &str = "command = 'serve'; placement.attributes.zone = 'b'";
    // Without another job, the master also knows nothing of the framework.
    for has_other_job in [true, false] {
        for (is_given_up, leaders) in [(false, 1), (false, 2), (true, 1), (true, 2)] {
            let mut harness = Harness::new(&["a1", "b1"]);
            if has_other_job {
                harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'");
            }
            harness.apply(FILE).run(15);
            let before = (harness.tasks(), harness.launches().len(), JobState::Running);
            harness.cluster.fail_over();
            harness.cluster.is_framework_hidden = !has_other_job;
            harness.set("b1", Condition::Absent).restore(Vec::new()).run(20);
            if is_given_up {
                harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap();
            }
            harness.apply(FILE).run(5);
            for _ in 1..leaders {
                harness.fail_over(1).run(20);
            }
            harness.cluster.is_framework_hidden = false;
            harness.set("b1", Condition::Normal).offer_at_once().run(60);
            let after = (harness.tasks(), harness.launches().len(), harness.state());
            assert_eq!(after, before, "{has_other_job}, {is_given_up}, {leaders}");
        }
    }
}

#[test]
fn late_agent_without_the_task_gets_a_new_one() {
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").run(15);
    harness.cluster.fail_over();
    harness.set("b1", Condition::Absent).restore(Vec::new()).run(20);
    harness.apply("command = 'serve'; placement.attributes.zone = 'b'").run(5);
    harness.set("b1", Condition::Normal).offer_at_once().run(3);
    assert_eq!(harness.launches().len(), 2);
}

/// Restores a backup under a new master, without the agent `b1`.
pub(crate) fn restore_without_b1(harness: &mut Harness, backup: Vec<Vec<u8>>, is_given_up: bool) {
    harness.cluster.fail_over();
    harness.set("b1", Condition::Absent).restore(backup).run(30);
    if is_given_up {
        harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap();
        harness.fail_over_after_a_step().run(30);
    }
}

#[test]
fn room_on_a_late_agent_does_not_replace_the_task_that_it_brings() {
    for is_given_up in [false, true] {
        let mut harness = Harness::new(&["a1", "b1"]);
        harness.apply("command = 'serve'; placement.attributes.zone = 'b'; restart.delay = '5s'").run(3);
        let first = harness.tasks().remove(0);
        harness.end_task(&first, TaskState::TaskFailed).run(1);
        let backup = harness.backup();
        harness.run(30);
        let before = (harness.tasks(), 2);
        restore_without_b1(&mut harness, backup, is_given_up);
        harness.set("b1", Condition::Normal).offer_at_once().run(60);
        assert_eq!((harness.tasks(), harness.launches().len()), before, "{is_given_up}");
    }
}
