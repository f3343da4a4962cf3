//! The numbers of the runs from before and after a restore.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::TaskState;
use mesos_job_api::view::{InstanceState, JobState};
use mesos_job_api::{Change, RolloutState, RunState};

use super::run_states;
use crate::harness::{Condition, Harness};
use crate::late_agents::restore_without_b1;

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

pub(super) fn request_run(harness: &mut Harness) -> u64 {
    let (request, now) = (Change::Run { parameters: BTreeMap::new() }, harness.now());
    harness.wake().scheduler.change("job", request, &|_| true, now).unwrap().run.unwrap()
}

/// Asserts that the earlier tasks still run, and that one more does, which belongs to the run with this number.
pub(super) fn assert_run_beside(harness: &Harness, earlier: &[String], number: u64, case: &str) {
    let (kept, new): (Vec<_>, Vec<_>) = harness.tasks().into_iter().partition(|task| earlier.contains(task));
    assert_eq!(kept, earlier, "{case}");
    assert!(
        matches!(&new[..], [task] if task.ends_with(&format!(".run-{number}"))),
        "{case}: {number}: {new:?}"
    );
}

/// Asserts that the earlier tasks still run beside that of a run which had to give up this number, and that their success
/// is not reported under it.
fn assert_renumbered_beside(harness: &mut Harness, earlier: &[String], number: u64, case: &str) {
    let new_number = harness.status().runs.last().unwrap().number;
    assert!(new_number > number, "{case}");
    assert_run_beside(harness, earlier, new_number, case);
    for task in earlier.iter().filter(|task| task.starts_with("job.")) {
        harness.end_task(task, TaskState::TaskFinished);
    }
    harness.fail_over(1).run(15);
    let runs = harness.status().runs;
    let state = runs.iter().find(|run| run.number == number).map(|run| run.state);
    assert_eq!(state, Some(RunState::Failed), "{case}");
    let rows = harness.status().instances;
    let states: Vec<_> = rows.iter().filter(|row| row.run == number).map(|row| row.state).collect();
    assert!(states.iter().all(|state| *state == InstanceState::Failed), "{case}: {states:?}");
}

#[test]
fn new_server_numbers_its_runs_from_1() {
    for (is_master_down, is_agent_absent) in [(true, false), (false, true), (true, true)] {
        let mut harness = Harness::new(&["a1", "b1"]);
        harness.cluster.fail_over();
        harness.cluster.is_down = is_master_down;
        if is_agent_absent {
            harness.set("b1", Condition::Absent);
        }
        harness.restore(Vec::new()).apply("command = 'serve'; kind = 'batch'; manual = true").run(30);
        assert_eq!(request_run(&mut harness), 1);
        harness.cluster.is_down = false;
        harness.run(60);
        harness.set("b1", Condition::Normal).run(100);
        assert_run_beside(&harness, &[], 1, &format!("{is_master_down}, {is_agent_absent}"));
        assert_eq!(request_run(&mut harness), 2);
    }
}

#[test]
fn run_that_is_requested_before_the_master_responds_spares_earlier_runs() {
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
            let case = format!("{has_other_job}, {is_absent}, {copy}");
            if copy == "none" {
                assert_renumbered_beside(&mut harness, &earlier, number, &case);
            } else {
                assert_run_beside(&harness, &earlier, number, &case);
            }
        }
    }
}

#[test]
fn run_that_is_requested_before_a_late_agent_shows_the_framework_spares_its_run() {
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
    assert_renumbered_beside(&mut harness, &earlier, number, "");
}

#[test]
fn requested_run_keeps_its_number_if_the_server_restarts_before_the_master_responds() {
    const FILE: &str = "command = 'serve'; kind = 'batch'; manual = true";
    let mut harness = Harness::new(&["a1"]);
    harness.apply(FILE).run(5);
    let backup = harness.backup();
    request_run(&mut harness);
    harness.run(5);
    // The second round finds a run whose number came from the time, and which is far ahead of the backup.
    for downtime in [5000, 30] {
        let earlier = harness.tasks();
        harness.cluster.is_down = true;
        harness.restore(backup.clone()).apply(FILE).run(5);
        harness.fail_over(downtime).run(1);
        let number = request_run(&mut harness);
        harness.cluster.is_down = false;
        harness.run(60);
        assert_run_beside(&harness, &earlier, number, &downtime.to_string());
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
        if is_lost {
            assert_renumbered_beside(&mut harness, &earlier, number, "lost");
        } else {
            assert_run_beside(&harness, &earlier, number, "restored");
        }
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
fn late_run_with_a_lower_number_and_a_later_time_does_not_replace_an_adopted_one() {
    const FILE: &str = "command = 'serve'; kind = 'scheduled'; schedule.cron = '5 0 * * *'; schedule.overlap = 'allow'; \
                        restart.retries = 1; resources.cpus = 0.3";
    for is_lost in [false, true] {
        let mut harness = Harness::new(&["b1", "b2"]);
        harness.apply(FILE).run(5);
        let log = if is_lost { Vec::new() } else { harness.backup() };
        harness.fail_over(310);
        request_run(&mut harness);
        harness.run(15);
        let runs = harness.status().runs;
        assert!(runs[0].time > runs[1].time, "{runs:?}");
        let task_of =
            |harness: &Harness, run| harness.tasks().into_iter().find(|id| id.ends_with(run)).unwrap();
        let late = harness.cluster.tasks[&task_of(&harness, "run-1")].info.agent_id.value.clone();

        harness.cluster.fail_over();
        harness.set(&late, Condition::Absent).restore(log).run(30);
        harness.apply(FILE).run(5);
        let first = task_of(&harness, "run-2");
        harness.end_task(&first, TaskState::TaskFailed).run(15);
        let tasks = harness.tasks();
        harness.set(&late, Condition::Normal).run(100);
        assert_eq!(
            (harness.tasks(), run_states(&harness)),
            (tasks, vec![(1, RunState::Running); 2]),
            "{is_lost}"
        );
    }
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

#[test]
fn late_success_of_another_version_does_not_hide_the_failure_of_a_newer_run() {
    let file =
        |version: u32| format!("command = 'serve'; kind = 'batch'; manual = true; env.VERSION = '{version}'");
    let mut harness = Harness::new(&["a1"]);
    request_run(harness.apply(&file(1)));
    harness.run(15);
    let earlier = harness.tasks();
    harness.restore(Vec::new()).apply(&file(2)).run(30);
    let number = request_run(&mut harness);
    harness.run(15);
    let new = harness.tasks().into_iter().find(|task| !earlier.contains(task)).unwrap();
    harness.end_task(&new, TaskState::TaskFailed).run(5);
    harness.end_task(&earlier[0], TaskState::TaskFinished).run(5);
    assert_eq!(
        harness.summary().last_result.map(|run| (run.number, run.state)),
        Some((number, RunState::Failed))
    );
}
