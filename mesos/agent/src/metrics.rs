//! The metrics under `slave/`.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use libprocess::metrics::{Counter, Gauge, Metrics as Registry, PullGauge};
use libprocess::{Node, Pid, Time};
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::v1::TaskState;
use mesos_resources::Resources;
use mesos_workload::{Count, ExecutorState, Phase, Workload};
use tracing::warn;

use crate::process::AgentProcess;

/// The agent's metrics. They stay registered until this value is dropped.
#[derive(Debug)]
pub(crate) struct Metrics {
    counters: BTreeMap<&'static str, Counter>,
    gauges: Vec<PullGauge>,
}

const COUNTERS: &[&str] = &[
    "slave/recovery_errors",
    "slave/tasks_finished",
    "slave/tasks_failed",
    "slave/tasks_killed",
    "slave/tasks_lost",
    "slave/tasks_gone",
    "slave/executors_terminated",
    "slave/executors_preempted",
    "slave/valid_status_updates",
    "slave/invalid_status_updates",
    "slave/valid_framework_messages",
    "slave/invalid_framework_messages",
    "slave/container_launch_errors",
];

/// A function that computes a gauge's value from the model.
type GaugeFn = fn(&Workload) -> f64;

const GAUGES: &[(&str, GaugeFn)] = &[
    ("slave/registered", |workload| if workload.phase() == Phase::Running { 1.0 } else { 0.0 }),
    ("slave/frameworks_active", |workload| workload.frameworks().len() as f64),
    ("slave/tasks_staging", |workload| {
        let pending: usize =
            workload.frameworks().values().map(|framework| framework.pending_tasks().count()).sum();
        let executors = workload.frameworks().values().flat_map(|framework| framework.executors.values());
        let queued: usize = executors.map(|executor| executor.queued.len()).sum();
        (pending + queued) as f64 + tasks(workload, TaskState::TaskStaging)
    }),
    ("slave/tasks_starting", |workload| tasks(workload, TaskState::TaskStarting)),
    ("slave/tasks_running", |workload| tasks(workload, TaskState::TaskRunning)),
    ("slave/tasks_killing", |workload| tasks(workload, TaskState::TaskKilling)),
    ("slave/executors_registering", |workload| executors(workload, ExecutorState::Registering)),
    ("slave/executors_running", |workload| executors(workload, ExecutorState::Running)),
    ("slave/executors_terminating", |workload| executors(workload, ExecutorState::Terminating)),
];

impl Metrics {
    /// Registers all metrics.
    pub(crate) fn start(registry: &Registry, agent: &Pid<AgentProcess>, started: Time) -> Self {
        registry.describe(mesos_daemon::monitoring::METRICS);
        let counters = COUNTERS.iter().filter_map(|path| Some((*path, counter(registry, path)?)));
        Metrics { counters: counters.collect(), gauges: gauges(registry, agent, started) }
    }

    /// Registers the gauges under `process/`.
    pub(crate) fn add_process_gauges(&mut self, node: &Node, work_dir: &Path) {
        self.gauges.extend(mesos_daemon::process_metrics::register(node, Some(work_dir)));
    }

    /// Registers the counters that Mesos has even without an image provider.
    pub(crate) fn add_provisioner_counters(&mut self, registry: &Registry) {
        let paths = [
            "containerizer/mesos/provisioner/remove_container_errors",
            "containerizer/mesos/provisioner/bind/remove_rootfs_errors",
        ];
        self.counters.extend(paths.into_iter().filter_map(|path| Some((path, counter(registry, path)?))));
    }

    pub(crate) fn recovered(&mut self, registry: &Registry, took: std::time::Duration) {
        self.gauges.extend(registry.pull("slave/recovery_time_secs", move || took.as_secs_f64()));
    }

    pub(crate) fn count(&self, count: Count) {
        let (path, by) = match count {
            Count::ValidUpdate => ("slave/valid_status_updates", 1),
            Count::InvalidUpdate => ("slave/invalid_status_updates", 1),
            Count::ValidMessage => ("slave/valid_framework_messages", 1),
            Count::InvalidMessage => ("slave/invalid_framework_messages", 1),
            Count::ExecutorTerminated => ("slave/executors_terminated", 1),
            Count::ExecutorPreempted => ("slave/executors_preempted", 1),
            Count::LaunchError => ("slave/container_launch_errors", 1),
            Count::RecoveryErrors(errors) => ("slave/recovery_errors", errors),
            Count::TaskTerminated(TaskState::TaskFinished) => ("slave/tasks_finished", 1),
            Count::TaskTerminated(TaskState::TaskFailed) => ("slave/tasks_failed", 1),
            Count::TaskTerminated(TaskState::TaskKilled) => ("slave/tasks_killed", 1),
            Count::TaskTerminated(TaskState::TaskLost) => ("slave/tasks_lost", 1),
            Count::TaskTerminated(TaskState::TaskGone) => ("slave/tasks_gone", 1),
            // Mesos has no counters for the other terminal states.
            Count::TaskTerminated(_) => return,
        };
        if let Some(counter) = self.counters.get(path) {
            counter.add(by);
        }
    }
}

fn gauges(registry: &Registry, agent: &Pid<AgentProcess>, started: Time) -> Vec<PullGauge> {
    let mut gauges = Vec::new();
    let mut add = |path: String, reading: Arc<dyn Fn(&Workload) -> f64 + Send + Sync>| {
        let agent = agent.clone();
        let gauge = registry.pull_later(path, move || {
            let (model, reading) = (agent.ask(|agent, _cx| agent.workload.clone()), Arc::clone(&reading));
            async move { model.await.ok().map(|workload| reading(&workload)) }
        });
        match gauge {
            Ok(gauge) => gauges.push(gauge),
            Err(error) => warn!(%error, "failed to register a metric"),
        }
    };
    for (path, reading) in GAUGES {
        add((*path).to_owned(), Arc::new(*reading));
    }
    for name in ["cpus", "gpus", "mem", "disk"] {
        for revocable in [false, true] {
            let kind = if revocable { "_revocable" } else { "" };
            let total = move |workload: &Workload| match revocable {
                true => amount(&workload.oversubscribed(), name, true),
                false => amount(workload.total(), name, false),
            };
            let used = move |workload: &Workload| amount(&workload.used(), name, revocable);
            add(format!("slave/{name}{kind}_total"), Arc::new(total));
            add(format!("slave/{name}{kind}_used"), Arc::new(used));
            let percent = move |workload: &Workload| match total(workload) {
                total if total > 0.0 => used(workload) / total,
                _ => 0.0,
            };
            add(format!("slave/{name}{kind}_percent"), Arc::new(percent));
        }
    }
    gauges.extend(uptime(registry, agent, started));
    gauges.extend(max_age(registry, agent));
    gauges.extend(Kind::KNOWN.into_iter().filter_map(|kind| conditions(registry, agent, kind)));
    gauges
}

fn conditions(registry: &Registry, agent: &Pid<AgentProcess>, kind: Kind) -> Option<PullGauge> {
    let agent = agent.clone();
    let count = move || {
        let count = agent.ask(move |agent, _cx| agent.health.conditions.count(kind));
        async move { count.await.ok().map(|count| count as f64) }
    };
    let path = format!("slave/conditions/{}", kind.as_str_name().to_lowercase());
    registry.pull_later(path, count).inspect_err(|error| warn!(%error, "failed to register a metric")).ok()
}

fn uptime(registry: &Registry, agent: &Pid<AgentProcess>, started: Time) -> Option<PullGauge> {
    let node = agent.node().clone();
    let seconds = move || (node.now() - started).as_secs_f64();
    registry
        .pull("slave/uptime_secs", seconds)
        .inspect_err(|error| warn!(%error, "failed to register a metric"))
        .ok()
}

fn max_age(registry: &Registry, agent: &Pid<AgentProcess>) -> Option<PullGauge> {
    let agent = agent.clone();
    let seconds = move || {
        let age = agent.ask_future(|agent, _cx| agent.gc.max_age());
        async move { age.await.ok().map(|age| age.as_secs_f64()) }
    };
    let path = "slave/executor_directory_max_allowed_age_secs";
    registry.pull_later(path, seconds).inspect_err(|error| warn!(%error, "failed to register a metric")).ok()
}

fn tasks(workload: &Workload, state: TaskState) -> f64 {
    workload.live_tasks().filter(|(_, _, task)| task.state() == state).count() as f64
}

fn executors(workload: &Workload, state: ExecutorState) -> f64 {
    let all = workload.frameworks().values().flat_map(|framework| framework.executors.values());
    all.filter(|executor| executor.state == state).count() as f64
}

fn amount(resources: &Resources, name: &str, revocable: bool) -> f64 {
    let part = if revocable { resources.revocable() } else { resources.non_revocable() };
    part.get_scalar(name).map_or(0.0, |scalar| scalar.as_f64())
}

/// Registers a counter. Returns `None` if another agent on this node has already registered it.
pub(crate) fn counter(registry: &Registry, path: &str) -> Option<Counter> {
    registry.counter(path).inspect_err(|error| warn!(%error, "failed to register a metric")).ok()
}

/// Registers a gauge. Returns `None` if another agent on this node has already registered it.
pub(crate) fn gauge(registry: &Registry, path: &str) -> Option<Gauge> {
    registry.gauge(path).inspect_err(|error| warn!(%error, "failed to register a metric")).ok()
}
