//! Agents that answer late after the log was restored or lost.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::TaskState;
use mesos_jobs::view::JobState;
use mesos_jobs::{Change, RolloutState, RunState};

use crate::harness::{Condition, Harness, spec};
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
fn run_that_is_requested_right_after_a_restore_keeps_its_number() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'work'; kind = 'batch'; manual = true").run(2);
    let request = || Change::Run { parameters: Default::default() };
    let backup = harness.backup();
    harness.change(request()).run(2);
    harness.log = backup;
    harness.fail_over(1);
    let number = harness.scheduler.change("job", request(), &|_| true, harness.now()).unwrap().run.unwrap();
    harness.run(20);
    let task = format!(".run-{number}");
    assert!(
        harness.cluster.ends.iter().any(|(id, end)| id.ends_with(&task) && end.0 == TaskState::TaskFinished)
    );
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
fn restore_without_b1(harness: &mut Harness, backup: Vec<Vec<u8>>, is_given_up: bool) {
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

/// Returns a cluster whose run has got its task on `b1` after the backup, and that backup. Before, the run was pending,
/// or had a task on `a1` of which the master knows nothing now.
fn run_started_after_a_backup(is_retry: bool) -> (Harness, Vec<Vec<u8>>) {
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.set("b1", Condition::Deactivated);
    if !is_retry {
        harness.set("a1", Condition::Deactivated);
    }
    harness.apply("command = 'serve'; kind = 'batch'; restart.retries = 1").run(5);
    let backup = harness.backup();
    harness.set("a1", Condition::Deactivated).set("b1", Condition::Normal);
    for task in harness.tasks() {
        harness.end_task(&task, TaskState::TaskFailed);
    }
    harness.run(60);
    assert_eq!(harness.placement(), "b1");
    (harness, backup)
}

#[test]
fn run_continues_when_a_late_agent_brings_its_task() {
    for (is_retry, is_given_up) in [(false, false), (false, true), (true, false), (true, true)] {
        let (mut harness, backup) = run_started_after_a_backup(is_retry);
        let before = (harness.tasks(), harness.launches().len(), JobState::Running);
        restore_without_b1(&mut harness, backup, is_given_up);
        harness.set("b1", Condition::Normal).run(100);
        let after = (harness.tasks(), harness.launches().len(), harness.state());
        assert_eq!(after, before, "{is_retry}, {is_given_up}");
        harness.end_task(&before.0[0], TaskState::TaskFinished).run(5);
        assert_eq!(harness.state(), JobState::Succeeded, "{is_retry}, {is_given_up}");
    }
}

#[test]
fn run_that_the_operator_has_ended_does_not_continue() {
    for change in [Change::Stop { purge: false }, Change::Restart { pull: false }] {
        let (mut harness, backup) = run_started_after_a_backup(false);
        let late = harness.tasks().remove(0);
        restore_without_b1(&mut harness, backup, false);
        harness.change(change).run(5);
        harness.set("b1", Condition::Normal).run(100);
        assert!(!harness.tasks().contains(&late), "{:?}", harness.tasks());
    }
}

/// Returns a restored cluster whose run was pending at the backup, and then got one task on each absent agent.
fn run_on_absent_agents(agents: &[&str]) -> Harness {
    let mut harness = Harness::new(agents);
    for agent in agents {
        harness.set(agent, Condition::Deactivated);
    }
    harness.apply("command = 'serve'; kind = 'batch'; count = 2; placement.spread = 'zone'").run(5);
    let backup = harness.backup();
    for agent in agents {
        harness.set(agent, Condition::Normal);
    }
    harness.run(60);
    assert_eq!(harness.placement(), agents.join(" "));
    harness.cluster.fail_over();
    for agent in agents {
        harness.set(agent, Condition::Absent);
    }
    harness.restore(backup).run(30);
    harness
}

#[test]
fn continued_run_does_not_repeat_an_instance_whose_task_is_unknown() {
    let mut harness = run_on_absent_agents(&["a1", "b1"]);
    let tasks = harness.tasks();
    harness.set("a1", Condition::Normal).run(30);
    assert_eq!((harness.state(), harness.launches().len()), (JobState::Running, 2));
    let problem = harness.status().instances.into_iter().find_map(|row| row.problem).unwrap();
    assert!(problem.contains("the result is unknown"), "{problem}");
    harness.end_task(&tasks[0], TaskState::TaskFinished).run(30);
    assert_eq!((harness.state(), harness.launches().len()), (JobState::Failed, 2));

    harness.set("b1", Condition::Normal).run(100);
    assert_eq!((harness.state(), harness.tasks()), (JobState::Running, tasks[1..].to_vec()));
    harness.end_task(&tasks[1], TaskState::TaskFinished).run(5);
    assert_eq!((harness.state(), harness.launches().len()), (JobState::Succeeded, 2));
}

#[test]
fn later_leader_keeps_a_run_that_was_requested_after_the_restore() {
    for is_lost in [false, true] {
        let mut harness = Harness::new(&["a1", "b1"]);
        harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").run(15);
        let backup = if is_lost { Vec::new() } else { harness.backup() };
        restore_without_b1(&mut harness, backup, false);
        harness.apply("command = 'work'; kind = 'batch'; placement.attributes.zone = 'b'").run(5);
        harness.fail_over(1).run(30);
        harness.set("b1", Condition::Normal).run(60);
        assert_eq!(harness.state(), JobState::Succeeded, "{is_lost}");
    }
}

#[test]
fn backup_from_the_wait_of_an_earlier_restore_does_not_repeat_a_run() {
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").run(15);
    let first = harness.backup();
    restore_without_b1(&mut harness, first, false);
    harness.apply("command = 'work'; kind = 'batch'; placement.attributes.zone = 'b'").run(5);
    let second = harness.backup();
    harness.set("b1", Condition::Normal).run(60);
    harness.cluster.fail_over();
    harness.restore(second).run(60);
    assert_eq!((harness.state(), harness.launches().len()), (JobState::Failed, 2));
}

#[test]
fn late_agent_does_not_cancel_a_run_that_waits_for_a_retry() {
    let mut harness = Harness::new(&["a1", "b1"]);
    let placement = "placement.attributes.zone = 'a'";
    let file =
        format!("command = 'serve'; kind = 'batch'; restart.retries = 1; restart.delay = '20s'; {placement}");
    harness.apply(&file).run(5);
    let backup = harness.backup();
    restore_without_b1(&mut harness, backup, false);
    let first = harness.tasks().remove(0);
    harness.end_task(&first, TaskState::TaskFailed).run(2);
    harness.set("b1", Condition::Normal).run(60);
    assert_eq!((harness.state(), harness.launches().len()), (JobState::Running, 2));
}

/// Returns a cluster with a run that is newer than the backup, with one task on each agent, and that backup.
fn run_after_a_backup(command_at_backup: &str, count_at_backup: u32) -> (Harness, Vec<Vec<u8>>) {
    let file = |command: &str, count: u32| {
        format!(
            "command = '{command}'; count = {count}; kind = 'batch'; manual = true; placement.spread = 'zone'"
        )
    };
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply(&file(command_at_backup, count_at_backup)).run(5);
    let backup = harness.backup();
    harness.apply(&file("serve", 2)).change(Change::Run { parameters: BTreeMap::new() }).run(15);
    assert_eq!(harness.placement(), "a1 b1");
    (harness, backup)
}

fn run_states(harness: &Harness) -> Vec<(u32, RunState)> {
    harness.status().runs.iter().map(|run| (run.count, run.state)).collect()
}

#[test]
fn run_of_a_later_version_keeps_the_task_on_a_late_agent() {
    for has_count_label in [true, false] {
        let (mut harness, backup) = run_after_a_backup("old", 1);
        let tasks = harness.tasks();
        if !has_count_label {
            harness.cluster.remove_label("mesos.jobs.run_count");
        }
        restore_without_b1(&mut harness, backup, false);
        harness.set("b1", Condition::Normal).run(100);
        assert_eq!((harness.tasks(), run_states(&harness)), (tasks, vec![(2, RunState::Running)]));
    }
}

#[test]
fn run_of_a_later_version_does_not_succeed_without_all_results() {
    let (mut harness, backup) = run_after_a_backup("old", 1);
    let tasks = harness.tasks();
    harness.end_task(&tasks[1], TaskState::TaskFailed).run(2);
    harness.cluster.fail_over();
    harness.restore(backup).run(30);
    harness.end_task(&tasks[0], TaskState::TaskFinished).run(30);
    assert_eq!((harness.launches().len(), run_states(&harness)), (2, vec![(2, RunState::Failed)]));
}

#[test]
fn run_that_only_a_late_agent_shows_does_not_repeat_an_instance() {
    let (mut harness, backup) = run_after_a_backup("serve", 2);
    let tasks = harness.tasks();
    harness.end_task(&tasks[0], TaskState::TaskFinished).run(2);
    restore_without_b1(&mut harness, backup, false);
    harness.set("b1", Condition::Normal).run(100);
    assert_eq!((harness.launches().len(), harness.tasks()), (2, tasks[1..].to_vec()));
}

#[test]
fn adopted_run_starts_its_remaining_instances_only_if_their_inputs_are_known() {
    let file = "command = 'work'; kind = 'batch'; manual = true; count = 3; placement.max_per_agent = 1";
    for (extra, day, expected) in [
        ("parameters.DAY = 'none'", None, (3, RunState::Succeeded)),
        ("parameters.DAY = 'none'", Some("mon"), (1, RunState::Failed)),
        ("secrets.KEY.value = 'x'", None, (1, RunState::Failed)),
    ] {
        let mut harness = Harness::new(&["a1"]);
        harness.apply(&format!("{file}; {extra}")).run(5);
        let backup = harness.backup();
        let parameters = day.map(|day| ("DAY".to_owned(), day.to_owned())).into_iter().collect();
        harness.change(Change::Run { parameters }).run(2);
        harness.restore(backup).run(120);
        let (launches, state) = expected;
        assert_eq!((harness.launches().len(), run_states(&harness)), (launches, vec![(3, state)]), "{extra}");
    }
}

#[test]
fn adopted_task_is_retried_only_if_its_inputs_are_known() {
    let file = |extra: &str| {
        format!(
            "command = 'serve'; kind = 'batch'; manual = true; restart.retries = 2; parameters.DAY = 'none'{extra}"
        )
    };
    for (later, day, is_of_0_1_2, is_retried) in [
        ("", None, false, true),
        ("", Some("mon"), false, false),
        ("", Some("mon"), true, false),
        ("; env.VERSION = '2'", None, false, false),
    ] {
        for is_lost in [false, true] {
            let mut harness = Harness::new(&["a1"]);
            harness.apply(&file("")).run(5);
            let backup = if is_lost { Vec::new() } else { harness.backup() };
            let parameters = day.map(|day| ("DAY".to_owned(), day.to_owned())).into_iter().collect();
            harness.apply(&file(later)).change(Change::Run { parameters }).run(5);
            if is_of_0_1_2 {
                remove_labels_of_0_1_3(&mut harness);
            }
            harness.restore(backup).apply(&file("")).run(30);
            let task = harness.tasks().remove(0);
            harness.fail_over(1).end_task(&task, TaskState::TaskFailed).run(120);
            let (launches, state) = if is_retried { (2, RunState::Running) } else { (1, RunState::Failed) };
            let case = format!("{later}, {day:?}, {is_of_0_1_2}, {is_lost}");
            assert_eq!(
                (harness.launches().len(), run_states(&harness)),
                (launches, vec![(1, state)]),
                "{case}"
            );
            assert_eq!(harness.reason().contains("it is not retried"), !is_retried, "{case}");
        }
    }
}

fn remove_labels_of_0_1_3(harness: &mut Harness) {
    harness.cluster.remove_label("mesos.jobs.run_count");
    harness.cluster.remove_label("mesos.jobs.run_has_parameters");
}

#[test]
fn run_with_unknown_inputs_waits_for_its_unreachable_task() {
    let mut harness = Harness::new(&["a1"]);
    let file = "command = 'serve'; kind = 'batch'; manual = true; restart.unreachable_delay = '5m'";
    harness.apply(file).run(5);
    let backup = harness.backup();
    harness.apply(&format!("{file}; env.VERSION = '2'"));
    harness.change(Change::Run { parameters: BTreeMap::new() }).run(5);
    let task = harness.tasks().remove(0);
    harness.restore(backup).run(30);
    harness.set("a1", Condition::Unreachable).run(100);
    harness.set("a1", Condition::Normal).run(30);
    harness.end_task(&task, TaskState::TaskFinished).run(5);
    assert_eq!(run_states(&harness), [(1, RunState::Succeeded)]);
}

#[test]
fn run_of_0_1_2_with_an_unknown_count_does_not_succeed() {
    let (mut harness, backup) = run_after_a_backup("old", 1);
    let tasks = harness.tasks();
    remove_labels_of_0_1_3(&mut harness);
    restore_without_b1(&mut harness, backup, false);
    harness.end_task(&tasks[0], TaskState::TaskFinished).run(30);
    assert_eq!(run_states(&harness), [(1, RunState::Failed)]);
}

#[test]
fn file_that_is_applied_after_a_lost_log_takes_over_only_a_run_with_default_parameters() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; parameters.DAY = 'none'";
    for (is_requested, is_of_0_1_2) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut harness = Harness::new(&["a1"]);
        harness.apply(FILE).run(5);
        if is_requested {
            let first = harness.tasks().remove(0);
            harness.end_task(&first, TaskState::TaskFinished);
            harness.change(Change::Run { parameters: [("DAY".to_owned(), "mon".to_owned())].into() }).run(5);
        }
        if is_of_0_1_2 {
            remove_labels_of_0_1_3(&mut harness);
        }
        let task = harness.tasks().remove(0);
        harness.restore(Vec::new()).apply(FILE).run(30);
        harness.end_task(&task, TaskState::TaskFinished).run(30);
        let expected = if is_requested { JobState::Running } else { JobState::Succeeded };
        assert_eq!(harness.state(), expected, "{is_requested}, {is_of_0_1_2}");
    }
}

#[test]
fn result_of_an_adopted_run_with_other_work_is_not_that_of_the_file() {
    let file = |extra: &str| format!("command = 'serve'; kind = 'batch'; parameters.DAY = 'none'; {extra}");
    let end_tasks = |harness: &mut Harness, state| {
        for task in harness.tasks() {
            harness.end_task(&task, state);
        }
        harness.run(5);
    };
    for later in [
        Change::Run { parameters: [("DAY".to_owned(), "mon".to_owned())].into() },
        Change::apply(spec(&file("count = 2; env.VERSION = '2'"))),
        Change::apply(spec(&file("count = 1"))),
    ] {
        for (first, second, state, new_tasks) in [
            (TaskState::TaskFailed, TaskState::TaskFinished, JobState::Succeeded, 2),
            (TaskState::TaskFinished, TaskState::TaskFailed, JobState::Failed, 0),
        ] {
            let mut harness = Harness::new(&["a1"]);
            harness.apply(&file("count = 2")).run(5);
            end_tasks(&mut harness, first);
            let backup = harness.backup();
            harness.change(later.clone()).run(5);
            harness.restore(backup).run(30);
            end_tasks(&mut harness, second);
            assert_eq!(harness.state(), state, "{later:?}");
            harness.apply(&file("count = 2")).run(5);
            assert_eq!(harness.tasks().len(), new_tasks, "{later:?}");
        }
    }
}

#[test]
fn adopted_run_keeps_a_count_that_is_lower_than_that_of_the_backup() {
    let (mut harness, backup) = run_after_a_backup("serve", 5);
    harness.restore(backup).run(60);
    assert_eq!((harness.launches().len(), run_states(&harness)), (2, vec![(2, RunState::Running)]));
}

#[test]
fn new_run_after_a_lost_log_does_not_take_the_number_of_a_late_one() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; manual = true";
    let run = || Change::Run { parameters: BTreeMap::new() };
    for has_earlier_run in [false, true] {
        let mut harness = Harness::new(&["a1", "b1"]);
        harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").apply(FILE);
        if has_earlier_run {
            harness.set("b1", Condition::Deactivated).change(run()).run(15);
        }
        harness.run(15);
        harness.set("a1", Condition::Deactivated).set("b1", Condition::Normal).change(run()).run(15);
        let before = harness.tasks();
        harness.set("a1", Condition::Normal);
        restore_without_b1(&mut harness, Vec::new(), false);
        harness.apply(FILE).run(1);
        harness.change(run()).run(15);
        harness.set("b1", Condition::Normal).run(100);
        let after = harness.tasks();
        assert!(before.iter().all(|task| after.contains(task)), "{before:?} became {after:?}");
        assert_eq!(after.len(), before.len() + 1);
    }
}

#[test]
fn run_of_a_file_applied_after_a_lost_log_decides_the_result_and_spares_earlier_runs() {
    let file = |version: u32| format!("command = 'serve'; kind = 'batch'; env.VERSION = '{version}'");
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").run(15);
    harness.set("a1", Condition::Deactivated).apply(&file(1)).run(15);
    harness.apply(&file(2)).run(15);
    let before = harness.tasks();
    harness.set("a1", Condition::Normal);
    restore_without_b1(&mut harness, Vec::new(), false);
    harness.apply(&file(3)).run(15);
    let new = harness.tasks().into_iter().find(|task| !before.contains(task)).unwrap();
    harness.set("b1", Condition::Normal).run(100);
    harness.end_task(&new, TaskState::TaskFailed).run(5);
    assert_eq!(harness.tasks(), before);
    harness.end_task(&before[0], TaskState::TaskFinished).run(5);
    assert_eq!(harness.state(), JobState::Failed);
}

fn request_run(harness: &mut Harness) -> u64 {
    let (request, now) = (Change::Run { parameters: BTreeMap::new() }, harness.now());
    harness.wake().scheduler.change("job", request, &|_| true, now).unwrap().run.unwrap()
}

/// Asserts that the earlier tasks still run, and that one more does, which belongs to the run with this number.
fn assert_run_beside(harness: &Harness, earlier: &[String], number: u64, case: &str) {
    let (kept, new): (Vec<_>, Vec<_>) = harness.tasks().into_iter().partition(|task| earlier.contains(task));
    assert_eq!(kept, earlier, "{case}");
    assert!(
        matches!(&new[..], [task] if task.ends_with(&format!(".run-{number}"))),
        "{case}: {number}: {new:?}"
    );
}

#[test]
fn run_that_is_requested_before_the_master_responds_keeps_its_number_and_spares_earlier_runs() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; manual = true; placement.attributes.zone = 'b'";
    for (has_other_job, is_absent) in [(true, false), (true, true), (false, true)] {
        for copy in ["none", "without the job", "with the job"] {
            let mut harness = Harness::new(&["a1", "b1"]);
            if has_other_job {
                harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'");
            }
            harness.apply_named("idle", FILE).run(15);
            let without_job = harness.backup();
            harness.apply(FILE).run(5);
            let log = match copy {
                "none" => Vec::new(),
                "without the job" => without_job,
                _ => harness.backup(),
            };
            request_run(&mut harness);
            harness.run(15);
            let earlier = harness.tasks();

            harness.cluster.fail_over();
            harness.cluster.is_down = true;
            harness.cluster.is_framework_hidden = !has_other_job && log.is_empty();
            if is_absent {
                harness.set("b1", Condition::Absent);
            }
            harness.restore(log).apply(FILE);
            let number = request_run(&mut harness);
            harness.run(2);
            harness.cluster.is_down = false;
            harness.run(60);
            harness.cluster.is_framework_hidden = false;
            harness.set("b1", Condition::Normal).run(100);
            assert_run_beside(&harness, &earlier, number, &format!("{has_other_job}, {is_absent}, {copy}"));
        }
    }
}

#[test]
fn run_that_is_requested_before_a_late_agent_shows_the_framework_keeps_its_number() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; manual = true; placement.attributes.zone = 'b'";
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply(FILE).run(5);
    request_run(&mut harness);
    harness.run(15);
    let earlier = harness.tasks();
    harness.cluster.fail_over();
    harness.cluster.is_framework_hidden = true;
    harness.set("b1", Condition::Absent).restore(Vec::new()).apply(FILE).run(60);
    let number = request_run(&mut harness);
    harness.run(30);
    harness.cluster.is_framework_hidden = false;
    harness.set("b1", Condition::Normal).run(100);
    assert_run_beside(&harness, &earlier, number, "");
}

#[test]
fn requested_run_keeps_its_number_if_the_server_restarts_before_the_master_responds() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; manual = true";
    for has_backup in [false, true] {
        let mut harness = Harness::new(&["a1"]);
        harness.apply(FILE).run(5);
        let log = if has_backup { harness.backup() } else { Vec::new() };
        request_run(&mut harness);
        harness.run(5);
        // The second round finds a run whose number came from the time, and which is far ahead of the backup.
        for downtime in [5000, 30] {
            let earlier = harness.tasks();
            harness.cluster.is_down = true;
            harness.restore(log.clone()).apply(FILE).run(5);
            harness.fail_over(downtime).run(1);
            let number = request_run(&mut harness);
            harness.cluster.is_down = false;
            harness.run(60);
            assert_run_beside(&harness, &earlier, number, &format!("{has_backup}, {downtime}"));
        }
    }
}

#[test]
fn pending_run_of_a_backup_keeps_its_number_and_its_task() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; placement.attributes.zone = 'b'";
    for is_absent in [false, true] {
        let mut harness = Harness::new(&["a1", "b1", "b2"]);
        harness.set("b1", Condition::Deactivated).set("b2", Condition::Deactivated).apply(FILE).run(5);
        let backup = harness.backup();
        harness.set("b1", Condition::Normal).run(15);
        harness.set("b1", Condition::Deactivated).set("b2", Condition::Normal);
        harness.change(Change::Run { parameters: BTreeMap::new() }).run(15);
        let earlier = harness.tasks();
        assert_eq!(harness.placement(), "b1 b2");

        harness.cluster.fail_over();
        harness.cluster.is_down = true;
        harness.set("b1", if is_absent { Condition::Absent } else { Condition::Normal }).restore(backup);
        let number = request_run(&mut harness);
        harness.cluster.is_down = false;
        harness.run(60);
        harness.set("b1", Condition::Normal).run(100);
        harness.apply(FILE).run(30);
        assert_run_beside(&harness, &earlier, number, &format!("{is_absent}"));
        assert_eq!(run_states(&harness), [(1, RunState::Running); 3], "{is_absent}");
    }
}

#[test]
fn run_that_never_started_gives_up_its_number_to_that_of_a_late_agent() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; placement.attributes.zone = 'b'";
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").apply(FILE).run(15);
    let earlier = harness.tasks();
    harness.cluster.fail_over();
    harness.cluster.is_down = true;
    harness.set("b1", Condition::Absent).restore(Vec::new()).apply(FILE).run(5);
    harness.fail_over(5);
    harness.cluster.is_down = false;
    harness.run(60);
    harness.set("b1", Condition::Normal).run(100);
    assert_eq!((harness.tasks(), harness.state()), (earlier, JobState::Running));
}

#[test]
fn requested_run_keeps_its_number_and_waits_for_a_late_run_with_a_higher_one() {
    let file =
        "command = 'serve'; kind = 'scheduled'; schedule.cron = '0 0 1 6 *'; placement.attributes.zone = 'b'";
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.cluster.now += Duration::from_secs(100_000);
    harness.apply(file).run(5);
    let backup = harness.backup();
    harness.cluster.is_down = true;
    harness.restore(backup.clone());
    let first = request_run(&mut harness);
    harness.cluster.is_down = false;
    harness.run(60);
    let earlier = harness.tasks();

    restore_without_b1(&mut harness, backup, false);
    let second = request_run(&mut harness);
    assert!(second < first, "{second} {first}");
    harness.run(5);
    harness.set("b1", Condition::Normal).run(100);
    assert_eq!(harness.tasks(), earlier);
    harness.end_task(&earlier[0], TaskState::TaskFinished).run(15);
    assert_run_beside(&harness, &[], second, "");
}

#[test]
fn restart_before_the_comparison_cancels_no_run_from_after_the_restore() {
    let file = |version: u32| format!("command = 'serve'; kind = 'batch'; env.VERSION = '{version}'");
    for is_lost in [false, true] {
        let mut harness = Harness::new(&["a1"]);
        harness.apply(&file(1)).run(5);
        let log = if is_lost { Vec::new() } else { harness.backup() };
        harness.apply(&file(2)).run(15);
        let earlier = harness.tasks();
        harness.cluster.is_down = true;
        harness.restore(log).apply(&file(2)).run(5);
        let number = request_run(&mut harness);
        harness.run(5);
        harness.fail_over(5).run(5);
        harness.cluster.is_down = false;
        harness.run(60);
        harness.apply(&file(2)).run(30);
        assert_run_beside(&harness, &earlier, number, &format!("{is_lost}"));
    }
}

#[test]
fn later_run_of_the_file_on_a_late_agent_continues_the_rollout() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; placement.attributes.zone = 'b'";
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.set("b1", Condition::Deactivated).apply(FILE).run(5);
    let backup = harness.backup();
    harness.change(Change::Restart { pull: false }).set("b1", Condition::Normal).run(15);
    let tasks = harness.tasks();
    restore_without_b1(&mut harness, backup, false);
    assert_eq!(harness.summary().rollout.state, RolloutState::Failed);
    harness.set("b1", Condition::Normal).run(100);
    harness.apply(FILE).run(30);
    assert_eq!((harness.tasks(), harness.summary().rollout.state), (tasks, RolloutState::InProgress));
}

#[test]
fn run_of_a_job_that_was_purged_and_applied_again_after_the_backup_is_adopted() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; placement.attributes.zone = 'b'";
    for (restarts, has_ended, is_late) in
        [(0, true, false), (0, false, false), (2, true, false), (2, false, true)]
    {
        let mut harness = Harness::new(&["a1", "b1"]);
        harness.apply(FILE).run(5);
        for _ in 0..restarts {
            harness.change(Change::Restart { pull: false }).run(15);
        }
        if has_ended {
            let task = harness.tasks().remove(0);
            harness.end_task(&task, TaskState::TaskFinished).run(5);
        }
        let backup = harness.backup();
        harness.change(Change::Stop { purge: true }).run(15);
        harness.apply(FILE).run(15);
        let tasks = harness.tasks();
        if is_late {
            restore_without_b1(&mut harness, backup, false);
        } else {
            harness.restore(backup);
        }
        harness.set("b1", Condition::Normal).run(100);
        harness.fail_over(1).apply(FILE).run(30);
        let case = format!("{restarts}, {has_ended}, {is_late}");
        assert_eq!(
            (&harness.tasks(), run_states(&harness)),
            (&tasks, vec![(1, RunState::Running)]),
            "{case}"
        );
        harness.end_task(&tasks[0], TaskState::TaskFailed).run(5);
        assert_eq!(harness.state(), JobState::Failed, "{case}");
    }
}

#[test]
fn late_run_from_a_clock_that_was_ahead_does_not_replace_a_new_one() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; manual = true";
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").apply(FILE).run(15);
    let now = harness.now();
    harness.cluster.now += Duration::from_secs(600);
    request_run(harness.set("a1", Condition::Deactivated));
    harness.run(15);
    let earlier = harness.tasks();
    harness.cluster.now = now + Duration::from_secs(30);
    restore_without_b1(harness.set("a1", Condition::Normal), Vec::new(), false);
    let number = request_run(harness.apply(FILE));
    harness.run(15);
    harness.set("b1", Condition::Normal).run(100);
    assert_run_beside(&harness, &earlier, number, "");
    assert_eq!(run_states(&harness), [(1, RunState::Running); 2]);
}

#[test]
fn second_restore_of_a_backup_does_not_take_the_number_of_a_run_after_the_first() {
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply("command = 'serve'; kind = 'batch'; manual = true; placement.attributes.zone = 'b'").run(5);
    let backup = harness.backup();
    harness.restore(backup.clone()).run(30);
    request_run(&mut harness);
    harness.run(15);
    let earlier = harness.tasks();
    restore_without_b1(&mut harness, backup, false);
    let number = request_run(&mut harness);
    harness.run(30);
    harness.set("b1", Condition::Normal).run(100);
    assert_run_beside(&harness, &earlier, number, "");
}
