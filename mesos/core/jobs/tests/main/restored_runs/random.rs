//! Seeded histories of a batch job before a backup, after it, and during the recovery.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use mesos_api::v1::{TaskInfo, TaskState};
use mesos_job_api::{Change, Parameters, RolloutState, Run, RunState};
use mesos_task_options::labels;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use crate::harness::{Condition, Harness, spec};
use crate::recovery::variable;

const AGENTS: [&str; 2] = ["b1", "b2"];
const DEFAULT_DAY: &str = "none";

#[derive(Clone, Copy, Debug)]
struct File {
    version: u32,
    count: u32,
    /// Such a definition has no fingerprint.
    has_secret: bool,
}

impl File {
    fn text(self) -> String {
        let Self { version, count, has_secret } = self;
        let secret = if has_secret { "; secrets.TOKEN.value = 'hidden'" } else { "" };
        format!(
            "command = 'serve'; kind = 'batch'; count = {count}; env.VERSION = '{version}'; restart.retries = 1; \
             parameters.DAY = '{DEFAULT_DAY}'; placement.attributes.zone = 'b'{secret}"
        )
    }
}

/// What the tasks of one run have really done.
#[derive(Debug, Default)]
struct Work {
    /// The versions and days with which they were launched.
    inputs: BTreeSet<(String, String)>,
    count: usize,
    finished_instances: BTreeSet<String>,
}

struct Scenario {
    harness: Harness,
    random: Xoshiro256PlusPlus,
    file: File,
    /// How a new master sees the agents that have not registered.
    absence: Condition,
    /// The day of each run that was requested during the recovery, by the number in the response.
    requested: BTreeMap<u64, String>,
    /// Whether the server has started with an empty log, and may therefore have to renumber those runs.
    is_log_lost: bool,
    /// What has happened, for the report of a failure.
    history: Vec<String>,
}

impl Scenario {
    fn new(seed: u64) -> Self {
        Self {
            harness: Harness::new(&["a1", AGENTS[0], AGENTS[1]]),
            random: Xoshiro256PlusPlus::seed_from_u64(seed),
            file: File { version: 1, count: 1, has_secret: matches!(seed % 10, 4 | 7 | 8) },
            absence: if matches!(seed % 10, 4 | 5) { Condition::Unknown } else { Condition::Absent },
            requested: BTreeMap::new(),
            is_log_lost: false,
            history: Vec::new(),
        }
    }

    fn note(&mut self, text: &str) {
        self.history.push(format!("{:>5}: {text}; tasks: {:?}", self.harness.now().as_secs(), self.tasks()));
    }

    fn tasks(&self) -> Vec<String> {
        self.harness.tasks().into_iter().filter(|task| task.starts_with("job.")).collect()
    }

    fn apply(&mut self) {
        self.note(&format!("apply {:?}", self.file));
        self.harness.apply(&self.file.text());
    }

    fn set_any_agent(&mut self, condition: Condition) {
        let agent = AGENTS.choose(&mut self.random).unwrap();
        self.note(&format!("{agent} is {condition:?}"));
        self.harness.set(agent, condition);
    }

    /// Returns the number, unless the job has too many active runs.
    fn request_run(&mut self, day: Option<String>) -> Option<u64> {
        let parameters: Parameters = day.iter().map(|day| ("DAY".to_owned(), day.clone())).collect();
        let now = self.harness.now();
        let response =
            self.harness.wake().scheduler.change("job", Change::Run { parameters }, &|_| true, now);
        let number = response.ok()?.run;
        self.note(&format!("request run {number:?} for {day:?}"));
        number
    }

    fn end_any_task(&mut self) {
        let Some(task) = self.tasks().choose(&mut self.random).cloned() else { return };
        let state = *[TaskState::TaskFinished, TaskState::TaskFailed].choose(&mut self.random).unwrap();
        self.note(&format!("{task} ends as {state:?}"));
        self.harness.end_task(&task, state);
    }

    fn operate(&mut self) {
        for _ in 0..self.random.random_range(0..5) {
            match self.random.random_range(0..9) {
                0 => {
                    self.file.version = self.random.random_range(1..3);
                    self.file.count = self.random.random_range(1..3);
                    self.apply();
                }
                1 => {
                    self.note("restart");
                    self.harness.change(Change::Restart { pull: false });
                }
                2 => {
                    self.note("purge");
                    self.harness.change(Change::Stop { purge: true }).run(10);
                    self.apply();
                }
                3 => _ = self.request_run(None),
                4 => _ = self.request_run(Some(self.history.len().to_string())),
                5 => self.set_any_agent(Condition::Deactivated),
                6 => self.set_any_agent(Condition::Normal),
                _ => self.end_any_task(),
            }
            self.harness.run(8);
        }
    }

    fn lose_entries(&mut self, backup: Vec<Vec<u8>>) {
        if self.random.random_bool(0.7) {
            self.note("the master fails over");
            self.harness.cluster.fail_over();
            for _ in 0..self.random.random_range(0..3) {
                self.set_any_agent(self.absence);
            }
        }
        self.harness.cluster.is_down = self.random.random_bool(0.4);
        let is_lost = self.random.random_bool(0.4);
        self.is_log_lost = is_lost;
        self.note(&format!("restore; log lost: {is_lost}; master down: {}", self.harness.cluster.is_down));
        self.harness.restore(if is_lost { Vec::new() } else { backup });
        if is_lost {
            self.apply();
        }
    }

    /// Does nothing that would justify a kill.
    fn recover(&mut self) {
        for _ in 0..self.random.random_range(0..6) {
            let seconds = self.random.random_range(1..25);
            self.harness.run(seconds);
            match self.random.random_range(0..4) {
                0 => {
                    let day = self.history.len().to_string();
                    if let Some(number) = self.request_run(Some(day.clone())) {
                        self.requested.insert(number, day);
                    }
                }
                1 => {
                    self.note("the job server fails over");
                    self.harness.fail_over(1);
                }
                2 => self.set_any_agent(Condition::Normal),
                _ => {
                    self.note("the master is up");
                    self.harness.cluster.is_down = false;
                }
            }
        }
        self.note("all have returned");
        self.harness.cluster.is_down = false;
        self.harness.set(AGENTS[0], Condition::Normal).set(AGENTS[1], Condition::Normal).run(100);
    }

    fn finish_all_runs(&mut self) {
        self.end_any_task();
        self.harness.run(15);
        while !self.tasks().is_empty() {
            self.note("all tasks finish");
            for task in self.tasks() {
                self.harness.end_task(&task, TaskState::TaskFinished);
            }
            self.harness.run(15);
        }
    }

    /// Returns the work of each run, by its number and time.
    fn work(&self) -> BTreeMap<(u64, i64), Work> {
        let mut runs = BTreeMap::<_, Work>::new();
        for task in self.harness.launches().into_iter().filter(|task| task.name.starts_with("job.")) {
            let work = runs.entry(run_of(task)).or_default();
            let text = |name| variable(task, name).unwrap().to_owned();
            work.inputs.insert((text("VERSION"), text("DAY")));
            work.count =
                labels::value(task.labels.as_ref(), "mesos.jobs.run_count").unwrap().parse().unwrap();
            if self.harness.cluster.ends[&task.task_id.value].0 == TaskState::TaskFinished {
                work.finished_instances.insert(task.name.clone());
            }
        }
        runs
    }

    fn check_results(&mut self) {
        let work = self.work();
        for (run, done) in &work {
            assert_eq!(done.inputs.len(), 1, "run {run:?} has mixed inputs: {done:?}");
        }
        let status = self.harness.status();
        assert!(status.runs.iter().all(|run| !run.is_active()), "a run does not end");
        for run in status.runs.iter().filter(|run| run.state == RunState::Succeeded) {
            let done = &work[&(run.number, run.time)];
            assert_eq!(done.finished_instances.len(), done.count, "{run:?} has not succeeded: {done:?}");
        }
        for (number, day) in &self.requested {
            let of_day = work.iter().filter(|(_, done)| done.inputs.iter().any(|input| input.1 == *day));
            let numbers: Vec<_> = of_day.map(|(run, _)| run.0).collect();
            assert_eq!(numbers.len(), 1, "the run for day {day} has not started exactly once");
            if numbers[0] != *number {
                assert!(self.is_log_lost, "the run for day {day} has another number");
                let is_success = |run: &Run| run.number == *number && run.state == RunState::Succeeded;
                assert!(
                    !status.runs.iter().any(is_success),
                    "the result for day {day} is that of another run"
                );
            }
        }
        if status.summary.rollout.state == RolloutState::Succeeded {
            let inputs = (status.spec.env["VERSION"].clone(), DEFAULT_DAY.to_owned());
            let is_of_file = |done: &Work| {
                done.inputs.contains(&inputs) && done.finished_instances.len() >= status.spec.count as usize
            };
            assert!(work.values().any(is_of_file), "the file counts as succeeded");
        }
    }

    /// Returns whether a run that was not requested has a task. Only the others have options.
    fn is_file_running(&self) -> bool {
        let mut tasks = self.harness.cluster.tasks.values().map(|task| &task.info);
        tasks.any(|task| {
            task.name.starts_with("job.") && !labels::has(task.labels.as_ref(), labels::OPTIONS_LABEL)
        })
    }

    fn run(&mut self) {
        // The master knows the framework only from its tasks.
        self.harness.apply_named("other", "command = 'serve'; placement.attributes.zone = 'a'").run(5);
        self.apply();
        self.harness.run(5);
        self.operate();
        self.note("backup");
        let backup = self.harness.backup();
        self.harness.run(5);
        self.operate();
        let healthy = self.tasks();
        let is_file_running = self.is_file_running();
        self.lose_entries(backup);
        self.recover();
        if is_file_running && self.harness.status().spec == spec(&self.file.text()) {
            self.apply();
            self.harness.run(15);
        }
        let tasks = self.tasks();
        assert!(healthy.iter().all(|task| tasks.contains(task)), "{healthy:?} have become {tasks:?}");
        self.finish_all_runs();
        self.check_results();
    }
}

pub(super) fn run_of(task: &TaskInfo) -> (u64, i64) {
    let time = labels::value(task.labels.as_ref(), "mesos.jobs.run_time").unwrap();
    (variable(task, "MESOS_JOB_RUN").unwrap().parse().unwrap(), time.parse().unwrap())
}

fn sweep(seeds: std::ops::Range<u64>) {
    let chosen = std::env::var("MESOS_TEST_SEED").ok().map(|seed| seed.parse().unwrap());
    let mut failed = Vec::new();
    for seed in chosen.map_or(seeds, |seed| seed..seed + 1) {
        let mut scenario = Scenario::new(seed);
        if catch_unwind(AssertUnwindSafe(|| scenario.run())).is_err() {
            eprintln!("MESOS_TEST_SEED={seed} fails after:\n{}", scenario.history.join("\n"));
            eprintln!("runs: {:?}", scenario.harness.status().runs);
            failed.push(seed);
        }
        assert!(failed.len() < 5, "failing seeds: {failed:?}");
    }
    assert!(failed.is_empty(), "failing seeds: {failed:?}");
}

#[test]
fn no_task_is_killed_and_no_success_is_false_for_100_seeds() {
    sweep(0..100);
}

#[test]
fn no_task_is_killed_and_no_success_is_false_for_seeds_that_found_faults() {
    for seed in [133, 219, 731, 1016, 1020, 1241, 1342] {
        sweep(seed..seed + 1);
    }
}

#[test]
#[ignore = "long: cargo test --release -p mesos-jobs --test main 10_000 -- --ignored"]
fn no_task_is_killed_and_no_success_is_false_for_10_000_seeds() {
    sweep(0..10_000);
}
