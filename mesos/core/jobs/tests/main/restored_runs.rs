//! The runs of a log that was restored or lost.

mod numbers;
mod random;
mod reused_numbers;

use std::collections::BTreeMap;

use mesos_api::v1::TaskState;
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RunState};

use crate::harness::{Condition, Harness, spec};
use crate::late_agents::restore_without_b1;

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
        ("secrets.KEY.value = 'x'", None, (3, RunState::Succeeded)),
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
    harness.cluster.remove_label("mesos.jobs.version_stamp");
}

#[test]
fn unchanged_file_with_a_secret_value_spares_an_adopted_run() {
    let file = |secret: &str| format!("command = 'serve'; kind = 'batch'; secrets.KEY.value = '{secret}'");
    for (later, is_of_0_1_2, is_recognized) in [("x", false, true), ("x", true, false), ("y", false, false)] {
        let case = format!("{later}, {is_of_0_1_2}");
        let mut harness = Harness::new(&["a1"]);
        harness.apply(&file("x")).run(5);
        let first = harness.tasks().remove(0);
        harness.end_task(&first, TaskState::TaskFailed).run(5);
        let backup = harness.backup();
        harness.apply(&file(later)).run(5);
        let adopted = harness.tasks();
        if is_of_0_1_2 {
            remove_labels_of_0_1_3(&mut harness);
        }
        harness.restore(backup).run(30);
        harness.apply(&file("x")).run(30);
        assert_eq!(harness.tasks(), adopted, "{case}");

        harness.end_task(&adopted[0], TaskState::TaskFinished).run(15);
        let expected = if is_recognized { JobState::Succeeded } else { JobState::Running };
        assert_eq!(harness.state(), expected, "{case}");
    }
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
