//! Jobs with every key and every operation, in three roles, on a cluster that is often full.

mod files;
mod rules;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use files::{JOBS, Lines};
use mesos_api::v1::{TaskState, TaskStatus};
use mesos_job_api::spec::{Kind, Promotion, document};
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, Parameters, RolloutState, Spec, Volumes};
use mesos_jobs::Event;
use mesos_resources::Resources;
use rand::RngExt;
use rand::seq::IndexedRandom;
pub(super) use rules::UpdateRules;
use rules::{check_rest, release_of, status_of};
use serde_json::Value;
use stout::Time;

use super::{Simulation, sweep};

const STEPS: usize = 25;

/// How long a failed launch keeps an update from stopping a task on its agent.
const LAUNCH_OUTAGE_TIME: Duration = Duration::from_mins(10);

/// The simulation, with the latest file of each job and its release.
struct Operator<'a> {
    simulation: &'a mut Simulation,
    files: BTreeMap<&'static str, (Lines, usize)>,
    /// The numbers of each job's versions whose files had `keep_count`.
    keep_count: BTreeSet<(&'static str, String)>,
}

/// The actions, each equally likely.
const ACTIONS: [fn(&mut Operator<'_>); 22] = [
    |it| it.update(true),
    |it| it.update(true),
    |it| it.update(true),
    |it| it.update(false),
    |it| it.update(false),
    |it| it.edit(),
    |it| it.scale(),
    |it| it.restart(),
    |it| it.roll_back(),
    |it| it.roll_back(),
    |it| it.promote(),
    |it| it.stop(),
    |it| it.request_run(),
    |it| it.move_data(),
    |it| it.read(),
    |it| it.fail_checks(),
    |it| it.fail_checks(),
    |it| it.fail_sidecar(),
    |it| it.set_quota(),
    |it| it.cause_fault(),
    |it| it.cause_fault(),
    |it| it.simulation.repair(),
];

const FAULTS: [fn(&mut Simulation); 7] = [
    Simulation::drain,
    Simulation::partition_agent,
    Simulation::fill_disk,
    Simulation::kill_task,
    Simulation::fail_server,
    Simulation::fail_master,
    Simulation::return_agent,
];

fn name_of(change: &Change) -> &'static str {
    match change {
        Change::Apply { .. } => "apply",
        Change::Scale { .. } => "scale",
        Change::Restart { .. } => "restart",
        Change::Rollback { .. } => "rollback",
        Change::Stop { .. } => "stop",
        Change::Release { .. } => "release",
        Change::Pin { .. } => "pin",
        Change::Migrate { .. } => "migrate",
        Change::Run { .. } => "run",
        Change::Promote {} => "promote",
    }
}

impl Operator<'_> {
    fn rules(&mut self) -> &mut UpdateRules {
        self.simulation.updates.as_mut().unwrap()
    }

    fn status(&self, job: &str) -> Option<mesos_job_api::view::Status> {
        status_of(&self.simulation.harness, job)
    }

    fn job(&mut self) -> &'static str {
        JOBS.choose(&mut self.simulation.random).unwrap().0
    }

    fn service(&mut self) -> &'static str {
        JOBS[..5].choose(&mut self.simulation.random).unwrap().0
    }

    fn record(&mut self, text: &str) {
        self.simulation.history.push(format!("{:>5}: {text}", self.simulation.harness.now().as_secs()));
    }

    /// Returns whether the change was accepted.
    fn change(&mut self, job: &'static str, change: Change, text: &str) -> bool {
        let name = name_of(&change);
        let before = self.status(job);
        if let Some(status) = &before {
            let read = Spec::parse(&serde_json::to_string(&status.spec).unwrap());
            // Scaling can set a count that a file may not have.
            assert!(
                read.as_ref()
                    .map_or_else(|error| error.field == "update.min_healthy", |it| *it == status.spec),
                "{read:?}"
            );
        }
        let outcome = self.simulation.harness.try_change(job, change);
        self.record(&format!("{job}: {name} {text}: {outcome:?}"));
        if outcome.is_err() {
            assert_eq!(self.status(job), before, "a refused change has had an effect");
            return false;
        }
        let Simulation { harness, updates, .. } = &mut *self.simulation;
        let rules = updates.as_mut().unwrap();
        rules.operations.insert(name);
        rules.disturb(harness, Some(job));
        rules.follow_jobs(harness);
        true
    }

    fn apply(&mut self, job: &'static str, lines: Lines, release: usize) {
        let text = lines.text(release, self.simulation.history.len());
        let spec = Spec::parse(&text).unwrap();
        let has_tasks = self.status(job).is_some_and(|it| {
            it.instances.iter().any(|row| {
                row.task_id.is_some() && row.state != mesos_job_api::view::InstanceState::Unreachable
            })
        });
        let is_new = self.files.get(job).is_none_or(|(_, latest)| *latest != release);
        let plan =
            self.simulation.harness.request(|it| it.scheduler.plan(&spec, Volumes::MustStay, &|_| true));
        let is_accepted = self.change(job, Change::apply(spec.clone()), &text.replace('\n', "; "));
        assert_eq!(plan.is_ok(), is_accepted, "the plan differs from the change");
        self.rules().operations.insert("plan");
        if !is_accepted {
            return;
        }
        self.files.insert(job, (lines, release));
        if spec.keep_count {
            self.keep_count.insert((job, release.to_string()));
        }
        let record = self.rules().jobs.entry(job.to_owned()).or_default();
        let needs_promotion = spec.update.canaries > 0 && spec.update.promote == Promotion::Manual;
        if is_new && needs_promotion && has_tasks && !record.stable.is_empty() {
            record.unpromoted.insert(release.to_string());
        }
    }

    fn update(&mut self, is_good: bool) {
        let job = self.job();
        let lines = Lines::random(job, is_good, &mut self.simulation.random);
        self.apply(job, lines, self.simulation.history.len());
    }

    /// Applies the latest file again, with another content of its configuration file if it has one.
    fn edit(&mut self) {
        let job = self.service();
        let is_current =
            |release: &usize| self.status(job).is_some_and(|it| release_of(&it.spec) == release.to_string());
        if let Some((lines, release)) =
            self.files.get(job).filter(|(_, release)| is_current(release)).cloned()
        {
            self.apply(job, lines, release);
        }
    }

    fn scale(&mut self) {
        let job = *["web", "front", "filler"].choose(&mut self.simulation.random).unwrap();
        let count = self.simulation.random.random_range(0..7);
        self.change(job, Change::Scale { count }, &count.to_string());
    }

    fn restart(&mut self) {
        let job = self.job();
        let pull = self.simulation.random.random_bool(0.3);
        self.change(job, Change::Restart { pull }, &format!("pull={pull}"));
    }

    /// Rule H: a rollback undoes one version, and keeps a count that the files leave to the operator.
    fn roll_back(&mut self) {
        let job = self.service();
        let Some(before) = self.status(job) else { return };
        let random = &mut self.simulation.random;
        let version = before.versions.choose(random).copied().filter(|_| random.random_bool(0.3));
        if !self.change(
            job,
            Change::Rollback { version, volumes: Volumes::MustStay },
            &format!("{version:?}"),
        ) {
            return;
        }
        let after = self.status(job).unwrap();
        let release = release_of(&after.spec).to_owned();
        if self.keep_count.contains(&(job, release.clone())) {
            assert_eq!(after.spec.count, before.spec.count, "rule H: the rollback changes the count");
        }
        let record = self.rules().jobs.entry(job.to_owned()).or_default();
        if version.is_none() && before.summary.state == JobState::AwaitingPromotion {
            assert_eq!(
                Some(&release),
                record.stable.last(),
                "rule H: the rollback of canaries deploys another release"
            );
        }
        let has_tasks = before
            .instances
            .iter()
            .any(|row| row.task_id.is_some() && row.state != mesos_job_api::view::InstanceState::Unreachable);
        if !has_tasks && release != release_of(&before.spec) {
            record.unpromoted.remove(&release);
        }
    }

    fn promote(&mut self) {
        for (job, _) in JOBS {
            let Some(status) = self.status(job).filter(|it| it.spec.update.canaries > 0) else { continue };
            if self.change(job, Change::Promote {}, "") {
                self.rules()
                    .jobs
                    .entry(job.to_owned())
                    .or_default()
                    .unpromoted
                    .remove(release_of(&status.spec));
            }
        }
    }

    fn stop(&mut self) {
        let job = self.job();
        let purge = self.simulation.random.random_bool(0.3);
        self.simulation.rules.allow_stop_of_job(&self.simulation.harness, job);
        if self.change(job, Change::Stop { purge }, &format!("purge={purge}")) && purge {
            self.simulation.run(10);
            if self.status(job).is_none() {
                self.rules().jobs.remove(job);
            }
        }
    }

    fn request_run(&mut self) {
        self.change("tick", Change::Run { parameters: Parameters::new() }, "");
    }

    /// Moves services off an agent, and selects or gives up the volume of an instance without a task.
    fn move_data(&mut self) {
        let instance = self.simulation.random.random_range(0..2);
        if let Some(agent) = self.simulation.rules.home_of(instance).map(str::to_owned)
            && self.change("db", Change::Pin { instance, agent }, &instance.to_string())
        {
            self.simulation.rules.allow_stop_of_instance(&self.simulation.harness, instance);
            self.rules().forget_task("db", instance);
        }
        let agents = vec![self.simulation.agent().to_owned()];
        self.change("filler", Change::Migrate { agents: agents.clone() }, &agents[0]);
        let had_data = self.simulation.rules.have_all_instances_data();
        self.simulation.release();
        if had_data && self.simulation.history.iter().any(|line| line.contains("release db")) {
            self.rules().operations.insert("release");
        }
    }

    /// The lists and the status are read at every step.
    fn read(&mut self) {
        let agents = [self.simulation.agent().to_owned()];
        let harness = &mut self.simulation.harness;
        let (now, all) = (harness.now(), &|_: &Spec| true);
        for interruption in harness.scheduler.drain_verdict(&agents, all, now).interruptions {
            let rows = status_of(harness, &interruption.job).unwrap().instances;
            assert!(rows.iter().any(|row| row.agent_id.as_ref() == agents.first()), "{interruption:?}");
        }
        for endpoint in harness.scheduler.endpoints(None, None, all).unwrap() {
            let id = &endpoint.task_id;
            assert!(
                harness.cluster.tasks.contains_key(id) || harness.cluster.ends.contains_key(id),
                "{endpoint:?}"
            );
        }
        for run in status_of(harness, "tick").into_iter().flat_map(|status| status.runs) {
            harness.scheduler.run("tick", run.number, all, now).unwrap();
        }
        for job in harness.scheduler.list(all) {
            let history = harness.scheduler.history(&job.name, all).unwrap();
            assert!(history.versions.iter().any(|version| version.number == job.version), "{history:?}");
            assert!(history.versions.iter().all(|version| version.time.is_some()), "{history:?}");
            let file = harness.scheduler.definition(&job.name, None, all).unwrap().file;
            let file = file.replace("{ masked = true }", "'***'");
            let printed = Spec::parse(&file).expect(&file);
            let mut spec = status_of(harness, &job.name).unwrap().spec;
            spec.keep_count |= file.contains("the job was scaled too low");
            assert_eq!(printed, spec, "{file}");
            let events = harness.scheduler.explain(&job.name, None, all, now).unwrap().events;
            for event in &events {
                let own = events.iter().filter(|it| (it.run, it.instance) == (event.run, event.instance));
                assert!(own.count() <= mesos_jobs::EVENTS_MAX, "{events:?}");
            }
        }
        for broken in harness.scheduler.broken_jobs(all, now) {
            let explanation = harness.scheduler.explain(&broken.summary.name, None, all, now).unwrap();
            assert!(!explanation.reasons.is_empty(), "{broken:?}");
        }
        assert_eq!(harness.scheduler.server_status(all).waiting, None);
        assert_eq!(harness.scheduler.stop_waiting(now), Ok(None));
        mesos_jobs::State::default().replay(&harness.backup()[0]).unwrap();
        let routes = [
            "jobs",
            "history",
            "definitions",
            "explain",
            "problems",
            "drain",
            "drain-verdict",
            "endpoints",
            "discovery",
            "runs",
            "server",
            "stop-waiting",
            "backup",
        ];
        self.rules().operations.extend(routes);
    }

    /// The checks of all tasks of a job fail together, as when their database pauses. Often an update is under way.
    fn fail_checks(&mut self) {
        let job = self.service();
        let is_deploying =
            |job: &&str| self.status(job).is_some_and(|it| it.summary.rollout.state.is_active());
        let job = JOBS[..4].iter().map(|(name, _)| *name).find(is_deploying).unwrap_or(job);
        let seconds = *[2, 2, 8, 40].choose(&mut self.simulation.random).unwrap();
        self.simulation.note(&format!("the checks of {job} fail for {seconds}s"));
        self.simulation.harness.cluster.set_outage(job, true);
        self.simulation.run(seconds);
        self.simulation.note("the checks pass");
        self.simulation.harness.cluster.set_outage(job, false);
    }

    fn fail_sidecar(&mut self) {
        let tasks = self.simulation.harness.tasks();
        let Some(task) = tasks.choose(&mut self.simulation.random) else { return };
        for healthy in [false, true] {
            self.record(&format!("the sidecar of {task} is healthy: {healthy}"));
            let state = TaskState::TaskRunning.into();
            let status = TaskStatus {
                task_id: format!("{task}.two").into(),
                state,
                healthy: Some(healthy),
                ..Default::default()
            };
            self.simulation.harness.send(Event::Update(Box::new(status)));
            self.simulation.run(5);
        }
    }

    fn set_quota(&mut self) {
        let Simulation { random, harness, .. } = &mut *self.simulation;
        let cluster = &mut harness.cluster;
        cluster.limits.clear();
        cluster.idle_guarantee = if random.random_bool(0.3) { random.random_range(1..5) } else { 0 };
        if random.random_bool(0.6) {
            cluster
                .limits
                .insert((*["a", "b", "c"].choose(random).unwrap()).to_owned(), random.random_range(2..8));
        }
        let text = format!("limits {:?}, guarantee {}", cluster.limits, cluster.idle_guarantee);
        self.simulation.note(&text);
    }

    fn cause_fault(&mut self) {
        FAULTS.choose(&mut self.simulation.random).unwrap()(self.simulation);
    }

    fn apply_plain_files(&mut self) {
        for (job, _) in &JOBS[..5] {
            let lines = Lines::plain(job, &mut self.simulation.random);
            self.apply(job, lines, self.simulation.history.len());
        }
    }

    fn come_to_rest(&mut self) {
        self.simulation.repair();
        self.change("tick", Change::Stop { purge: true }, "");
        self.simulation.run(100);
        let applied_at = self.simulation.harness.now();
        self.apply_plain_files();
        self.simulation.select_volumes();
        self.simulation.run(700);
        for (job, _) in &JOBS[..5] {
            let status = self.status(job).unwrap();
            // The update has had no room, and an earlier version with other needs or mistakes remains.
            if self.files[job].1.to_string() != release_of(&status.spec)
                || status.summary.rollout.state == RolloutState::Failed
            {
                self.check_failed_update(&status, applied_at);
                continue;
            }
            let rules = &self.simulation.rules;
            let home = |index| rules.home_of(index).filter(|_| status.spec.is_stateful()).map(str::to_owned);
            check_rest(&self.simulation.harness, &status, home);
            self.check_moves_have_ended(&status);
        }
    }

    /// A drain must not wait for a service that has long been healthy.
    fn check_moves_have_ended(&self, status: &mesos_job_api::view::Status) {
        let harness = &self.simulation.harness;
        let agents: Vec<_> = harness.cluster.agents.keys().cloned().collect();
        let verdict =
            harness.scheduler.drain_verdict(&agents, &|spec| spec.name == status.spec.name, harness.now());
        let is_waiting = status.instances.iter().any(|row| row.task_id.is_none());
        assert!(verdict.moves.is_empty() || is_waiting, "{verdict:?}");
    }

    /// Rule I: the update of a good file fails only for lack of room or after a recent launch failure, so no instances
    /// have waited for each other.
    fn check_failed_update(&self, status: &mesos_job_api::view::Status, applied_at: Time) {
        let cluster = &self.simulation.harness.cluster;
        let spec = &status.spec;
        let is_roomy = |agent: &String| cluster.free(agent, &spec.role).cpus() >= Some(0.1);
        let can_move = spec.kind != Kind::System && !spec.is_stateful();
        let has_room =
            if can_move { cluster.agents.keys().any(is_roomy) } else { cluster.agents.keys().all(is_roomy) };
        let is_allowed = cluster.allowance(&spec.role, &[]) > 0.1;
        let error = status.summary.rollout.error.as_deref().unwrap_or_default();
        let names_room =
            ["not enough", "quota", "kept for another", "no agent has"].iter().any(|it| error.contains(it));
        let outlasts_update = |(task, (state, time)): (&String, &(TaskState, Time))| {
            task.split('.').next() == Some(&spec.name)
                && *state == TaskState::TaskFailed
                && *time + LAUNCH_OUTAGE_TIME >= applied_at + spec.update.timeout.0
        };
        let is_held_back = error.contains("launches fail") && cluster.ends.iter().any(outlasts_update);
        let has_cause = names_room || !has_room || !is_allowed || is_held_back;
        assert!(has_cause, "rule I: the update of {} fails: {error}", spec.name);
        if self.files[spec.name.as_str()].1.to_string() == release_of(spec) {
            let rules = &self.simulation.rules;
            let home = |index| rules.home_of(index).filter(|_| spec.is_stateful()).map(str::to_owned);
            let mut current = status.clone();
            current.instances.retain(|row| row.version == status.summary.version);
            current
                .instances
                .retain(|row| status.instances.iter().filter(|it| it.index == row.index).count() == 1);
            check_rest(&self.simulation.harness, &current, home);
        }
    }
}

fn combine(simulation: &mut Simulation) {
    simulation.updates = Some(UpdateRules::default());
    simulation.rules.checked_summaries = Some(BTreeMap::new());
    simulation.harness.cluster.has_executors = true;
    for total in simulation.harness.cluster.agents.values_mut() {
        // Each task group needs disk for its executor.
        *total += Resources::parse("disk:300", "*").unwrap();
    }
    simulation.harness.cluster.kill_delay = Duration::from_secs(simulation.random.random_range(0..3));
    let mut operator = Operator { simulation, files: BTreeMap::new(), keep_count: BTreeSet::new() };
    for (job, _) in JOBS {
        let lines = Lines::random(job, true, &mut operator.simulation.random);
        operator.apply(job, lines, operator.simulation.history.len());
        operator.simulation.run(5);
    }
    for _ in 0..STEPS {
        let random = &mut operator.simulation.random;
        let action = *ACTIONS.choose(random).unwrap();
        let pause = if random.random_bool(0.1) { 60..350 } else { 1..20 };
        let seconds = random.random_range(pause);
        action(&mut operator);
        operator.simulation.run(seconds);
    }
    operator.come_to_rest();
}

#[test]
fn rules_hold_for_10_seeds() {
    sweep(0..10, combine);
}

#[test]
fn rules_hold_for_seeds_that_found_faults() {
    for seed in [1915, 2821, 3226, 3824, 4463, 4764, 8044, 8468] {
        sweep(seed..seed + 1, combine);
    }
}

#[test]
#[ignore = "long: cargo test --release -p mesos-jobs --test main 10_000 -- --ignored"]
fn rules_hold_for_10_000_seeds() {
    std::thread::scope(|scope| {
        for first in (0..10_000).step_by(2500) {
            scope.spawn(move || sweep(first..first + 2500, combine));
        }
    });
}

/// Adds the keys of a table of the job file, each with the name of its table's schema.
fn add_keys(schemas: &Value, schema: &Value, document: Option<&Value>, keys: &mut BTreeSet<String>) {
    if let Some(name) = schema["$ref"].as_str().and_then(|path| path.rsplit('/').next()) {
        for (key, property) in schemas[name]["properties"].as_object().into_iter().flatten() {
            let value = document.map(|table| &table[key]);
            if value.is_none_or(|value| !value.is_null()) {
                keys.insert(format!("{name}.{key}"));
                add_keys(schemas, property, value, keys);
            }
        }
    }
    for alternative in schema["anyOf"].as_array().into_iter().flatten() {
        add_keys(schemas, alternative, document, keys);
    }
    for inner in [&schema["items"], &schema["additionalProperties"]].into_iter().filter(|it| it.is_object()) {
        match document {
            None => add_keys(schemas, inner, None, keys),
            Some(Value::Array(items)) => items.iter().for_each(|it| add_keys(schemas, inner, Some(it), keys)),
            Some(Value::Object(items)) => {
                items.values().for_each(|it| add_keys(schemas, inner, Some(it), keys))
            }
            Some(_) => {}
        }
    }
}

#[test]
fn generator_uses_every_key() {
    let schemas: Value = serde_json::from_str(include_str!("../../../../job-api/schemas.json")).unwrap();
    let root = serde_json::json!({ "$ref": "Spec" });
    let mut known = BTreeSet::new();
    add_keys(&schemas, &root, None, &mut known);
    // Only the `mesos` command reads it.
    let mut used = BTreeSet::from(["File.source".to_owned()]);
    let mut random = Simulation::new(0).random;
    for (job, _) in JOBS.iter().cycle().take(240) {
        let file = document(&Lines::random(job, true, &mut random).text(0, 0)).unwrap();
        add_keys(&schemas, &root, Some(&file), &mut used);
    }
    assert!(known.contains("Update.stop_first"));
    assert_eq!(Vec::from_iter(known.difference(&used)), [""; 0]);
}

#[test]
fn simulation_uses_every_route() {
    let api: Value = serde_json::from_str(include_str!("../../../../../docs/openapi/jobs.json")).unwrap();
    let routes = api["paths"].as_object().unwrap().keys().filter_map(|path| path.strip_prefix("/jobs/v1/"));
    let mut missing: BTreeSet<_> =
        routes.filter_map(|path| path.rsplit('/').find(|it| !it.starts_with('{'))).collect();
    let actions = api["components"]["schemas"]["ActionArguments"]["anyOf"].as_array().unwrap();
    missing.extend(
        actions.iter().map(|action| action["title"].as_str().unwrap().trim_end_matches(" arguments")),
    );
    assert!(missing.is_superset(&["plan", "promote"].into()), "{missing:?}");
    // The first seeds use the rarest routes, which usually ends the search.
    for seed in [36, 31, 11].into_iter().chain(0..200) {
        let mut simulation = Simulation::new(seed);
        combine(&mut simulation);
        missing = &missing - &simulation.updates.unwrap().operations;
        if missing.is_empty() {
            return;
        }
    }
    panic!("the simulation never uses {missing:?}");
}
