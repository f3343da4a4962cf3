//! Late tasks whose run number a newer run has taken.

use std::collections::BTreeSet;

use mesos_api::v1::{TaskInfo, TaskState};
use mesos_job_api::Change;
use mesos_job_api::view::JobState;
use rand::SeedableRng;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::IndexedRandom;

use super::numbers::{assert_run_beside, request_run};
use super::random::run_of;
use crate::harness::{Condition, Harness};

const FILE: &str = "command = 'serve'; kind = 'batch'; manual = true";

/// Returns a cluster whose run 1 is on `b1`, while new tasks go to `a1`.
fn run_on_b1() -> Harness {
    let mut harness = Harness::new(&["a1", "b1"]);
    harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").apply(FILE).run(15);
    request_run(harness.set("a1", Condition::Deactivated));
    harness.run(15);
    harness.set("a1", Condition::Normal);
    harness
}

/// Returns a cluster that has lost both logs and has started another run 1, and its earlier tasks. `b1` is unknown.
fn second_run_1() -> (Harness, Vec<String>) {
    let mut harness = run_on_b1();
    let earlier = harness.tasks();
    harness.cluster.fail_over();
    harness.set("b1", Condition::Unknown).restore(Vec::new()).run(30);
    assert_eq!(request_run(harness.apply(FILE)), 1);
    harness.run(15);
    (harness, earlier)
}

/// Fails so many runs that run 1 is no longer listed, and returns the number of the active one.
fn unlist_run_1(harness: &mut Harness, earlier: &[String]) -> u64 {
    let mut number = 1;
    while harness.status().runs.iter().any(|run| run.number == 1) {
        let new = harness.tasks().into_iter().find(|task| !earlier.contains(task)).unwrap();
        number = request_run(harness.end_task(&new, TaskState::TaskFailed));
        harness.run(8);
    }
    number
}

fn unclaimed_tasks(harness: &Harness) -> usize {
    harness.scheduler.server_status(&|_| true).unclaimed.get("job").copied().unwrap_or(0)
}

#[test]
fn late_task_runs_unadopted_until_the_job_is_stopped() {
    for returns_first in [true, false] {
        let (mut harness, earlier) = second_run_1();
        if returns_first {
            harness.set("b1", Condition::Normal).run(100);
            let backup = harness.backup();
            harness.restore(backup).run(30);
            assert_run_beside(&harness, &earlier, 1, "restored");
        }
        let number = unlist_run_1(&mut harness, &earlier);
        harness.set("b1", Condition::Normal).run(100);
        harness.fail_over(1).run(30);
        assert_run_beside(&harness, &earlier, number, &returns_first.to_string());
        assert_eq!(unclaimed_tasks(&harness), 1, "{returns_first}");

        harness.change(Change::Stop { purge: true }).run(30);
        assert!(harness.tasks().iter().all(|task| task.starts_with("other.")), "{:?}", harness.tasks());
    }
}

#[test]
fn run_after_a_later_purge_is_adopted_although_its_number_was_reused() {
    let (mut harness, earlier) = second_run_1();
    harness.set("b1", Condition::Normal).run(100);
    unlist_run_1(&mut harness, &earlier);
    let backup = harness.backup();
    harness.change(Change::Stop { purge: true }).run(30);
    assert_eq!(request_run(harness.apply(FILE)), 1);
    harness.run(15);
    let tasks = harness.tasks();
    harness.restore(backup).run(30);
    assert_eq!((harness.tasks(), unclaimed_tasks(&harness), harness.state()), (tasks, 0, JobState::Running));
}

#[test]
fn task_of_a_job_that_was_purged_before_the_backup_is_killed() {
    let mut harness = run_on_b1();
    let purged = harness.tasks().into_iter().find(|task| task.starts_with("job.")).unwrap();
    harness.set("b1", Condition::Unreachable).run(5);
    harness.change(Change::Stop { purge: true }).run(30);
    assert_eq!(request_run(harness.apply(FILE)), 1);
    harness.run(15);
    let backup = harness.backup();
    harness.restore(backup).run(30);
    assert!(harness.tasks().contains(&purged));
    harness.set("b1", Condition::Normal).run(100);
    assert!(!harness.tasks().contains(&purged));
}

#[test]
fn second_loss_of_the_log_kills_neither_run_with_the_same_number() {
    for late_agent in [None, Some("b1"), Some("a2")] {
        let mut harness = Harness::new(&["a1", "a2", "b1"]);
        harness.set("a2", Condition::Deactivated);
        harness
            .apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'")
            .apply(FILE)
            .run(15);
        request_run(harness.set("a1", Condition::Deactivated));
        harness.run(15);
        harness.cluster.fail_over();
        harness.set("a2", Condition::Normal).set("b1", Condition::Unknown).restore(Vec::new()).run(30);
        assert_eq!(request_run(harness.apply(FILE)), 1);
        harness.run(15);
        harness.set("b1", Condition::Normal).run(100);
        let tasks = harness.tasks();
        assert_eq!(tasks.len(), 3);

        harness.cluster.fail_over();
        if let Some(agent) = late_agent {
            harness.set(agent, Condition::Absent);
        }
        harness.restore(Vec::new()).run(30);
        harness.apply(FILE).run(30);
        let backup = harness.backup();
        harness.restore(backup).run(30);
        harness.set("a2", Condition::Normal).set("b1", Condition::Normal).run(100);
        assert_eq!((harness.tasks(), unclaimed_tasks(&harness)), (tasks, 1), "{late_agent:?}");
    }
}

#[test]
fn backup_from_before_the_loss_kills_neither_run_with_the_same_number() {
    for file in [FILE, "command = 'serve'; kind = 'scheduled'; schedule.cron = '0 0 1 6 *'"] {
        for is_late in [false, true] {
            let mut harness = Harness::new(&["a1", "b1"]);
            harness
                .apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'")
                .apply(file)
                .run(15);
            request_run(harness.set("a1", Condition::Deactivated));
            harness.run(15);
            let backup = harness.backup();
            harness.cluster.fail_over();
            harness.set("a1", Condition::Normal).set("b1", Condition::Unknown).restore(Vec::new()).run(30);
            assert_eq!(request_run(harness.apply(file)), 1);
            harness.run(15);
            if !is_late {
                harness.set("b1", Condition::Normal).run(100);
            }
            let tasks = harness.tasks();
            harness.restore(backup).run(30);
            harness.set("b1", Condition::Normal).run(100);
            assert_eq!((harness.tasks(), unclaimed_tasks(&harness)), (tasks, 1), "{file}, {is_late}");
        }
    }
}

/// Requests runs, loses logs and hides agents at random. No task ends, and nothing justifies the end of a run.
fn recover_repeatedly(seed: u64) {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let kind = *[
        "kind = 'batch'; manual = true",
        "kind = 'scheduled'; schedule.cron = '0 0 1 6 *'; schedule.overlap = 'allow'",
    ]
    .choose(&mut random)
    .unwrap();
    let file = format!("command = 'serve'; {kind}; resources.cpus = 0.01; placement.attributes.zone = 'b'");
    let mut harness = Harness::new(&["a1", "b1", "b2"]);
    harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").apply(&file).run(15);
    let mut logs = vec![Vec::new()];
    let mut history = Vec::new();
    for _ in 0..14 {
        let agent = *["b1", "b2"].choose(&mut random).unwrap();
        let action = *["run", "run", "back up", "restore", "hide", "return"].choose(&mut random).unwrap();
        history.push(format!("{action} {agent}: {:?}", harness.tasks()));
        match action {
            "run" => {
                let (request, now) = (Change::Run { parameters: Default::default() }, harness.now());
                // The job may have too many active runs.
                _ = harness.wake().scheduler.change("job", request, &|_| true, now);
            }
            "back up" => logs.push(harness.backup()),
            "restore" => _ = harness.restore(logs.choose(&mut random).unwrap().clone()).apply(&file),
            "hide" => {
                harness.cluster.fail_over();
                harness.set(agent, Condition::Unknown).restore(Vec::new()).apply(&file);
            }
            _ => _ = harness.set(agent, Condition::Normal),
        }
        harness.run(20);
    }
    harness.set("b1", Condition::Normal).set("b2", Condition::Normal).run(150);
    let runs_of = |tasks: Vec<&TaskInfo>| -> BTreeSet<_> {
        tasks.into_iter().filter(|task| task.name.starts_with("job.")).map(run_of).collect()
    };
    let live = runs_of(harness.cluster.tasks.values().map(|task| &task.info).collect());
    assert_eq!(live, runs_of(harness.launches()), "seed {seed}: {history:#?}");
}

#[test]
fn repeated_recoveries_end_no_run_for_100_seeds() {
    (0..100).for_each(recover_repeatedly);
}

#[test]
fn repeated_recoveries_end_no_run_for_a_seed_that_found_a_fault() {
    recover_repeatedly(673);
}

#[test]
#[ignore = "long: cargo test --release -p mesos-jobs --test main 10_000 -- --ignored"]
fn repeated_recoveries_end_no_run_for_10_000_seeds() {
    (0..10_000).for_each(recover_repeatedly);
}
