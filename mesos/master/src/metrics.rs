//! The master's metrics.

mod frameworks;
mod operations;
mod principals;
mod totals;

use std::collections::BTreeMap;
use std::future::ready;
use std::sync::Arc;

use frameworks::Frameworks;
use libprocess::metrics::{Counter, Metrics as Registry, PullGauge};
use libprocess::{Context, Pid, Upid};
use mesos_api::v1::TaskState;
use mesos_cluster::{Counters, TaskEnd};
use mesos_daemon::process_metrics;
use principals::Principals;
pub(crate) use principals::Received;
pub(crate) use totals::Totals;
use totals::{Amounts, SUMMED};
use tracing::warn;

use crate::flags::Flags;
use crate::process::MasterProcess;
use crate::view::View;

/// The master's counters and gauges.
///
/// The cluster model owns the counters, which are copied to the node's registry after each step. Gauges are
/// computed from a [`View`] on demand.
#[derive(Debug, Default)]
pub(crate) struct Metrics {
    registry: Option<Registry>,
    /// In the order of [`Counters::iter`].
    fixed: Vec<MirroredCounter>,
    ends: BTreeMap<TaskEnd, MirroredCounter>,
    authentications: Option<Counter>,
    principals: Principals,
    pub(crate) frameworks: Frameworks,
    gauges: Vec<PullGauge>,
}

/// A counter that mirrors one of the model's counters.
#[derive(Debug)]
struct MirroredCounter {
    counter: Option<Counter>,
    counted: u64,
}

impl MirroredCounter {
    fn new(registry: &Registry, path: &str) -> Self {
        Self { counter: counter(registry, path), counted: 0 }
    }

    /// Advances the counter to `now` and returns whether it changed.
    fn advance_to(&mut self, now: u64) -> bool {
        let more = now.saturating_sub(self.counted);
        if more == 0 {
            return false;
        }
        self.counted = now;
        if let Some(counter) = &self.counter {
            counter.add(more);
        }
        true
    }
}

impl Metrics {
    /// Registers all metrics. They are unregistered when `self` is dropped.
    pub(crate) fn start(&mut self, cx: &Context<MasterProcess>, flags: &Flags) {
        let registry = cx.node().metrics().clone();
        registry.describe(mesos_daemon::monitoring::METRICS);
        self.fixed =
            Counters::default().iter().map(|(path, _)| MirroredCounter::new(&registry, path)).collect();
        self.authentications = counter(&registry, "master/messages_authenticate");
        self.gauges = gauges(&registry, &cx.pid());
        self.gauges.extend(queues(&registry, &cx.pid()));
        self.gauges.extend(operations::gauges(&registry, &cx.pid()));
        self.gauges.extend(process_metrics::register(cx.node(), flags.work_dir.as_deref()));
        if flags.publish_per_framework_metrics {
            self.frameworks.enable(registry.clone());
        }
        self.registry = Some(registry);
    }

    /// Counts an authentication request, which the model never sees.
    pub(crate) fn authentication_requested(&self) {
        if let Some(counter) = &self.authentications {
            counter.inc();
        }
    }

    /// Returns the per-principal counters of driver messages.
    pub(crate) fn principals(&self) -> &Principals {
        &self.principals
    }

    /// Registers the counters of a subscribed framework's principal. `driver` is `None` for an HTTP
    /// framework.
    pub(crate) fn subscribed(&mut self, principal: &str, driver: Option<&Upid>) {
        if let Some(registry) = &self.registry {
            self.principals.subscribed(registry, principal, driver);
        }
    }

    /// Removes the counters of a principal that no longer has any frameworks.
    pub(crate) fn forget_principal(&mut self, principal: &str) {
        self.principals.forget(principal);
    }

    /// Copies the model's counters to the registry.
    pub(crate) fn count(&mut self, counters: &Counters) {
        let Some(registry) = &self.registry else { return };
        let mut changed = false;
        for (mirrored, (_, now)) in self.fixed.iter_mut().zip(counters.iter()) {
            changed |= mirrored.advance_to(now);
        }
        // A task that terminates always increments one of the fixed counters too.
        if changed {
            for (end, now) in &counters.task_ends {
                self.ends
                    .entry(*end)
                    .or_insert_with(|| MirroredCounter::new(registry, &end.path()))
                    .advance_to(*now);
            }
        }
    }
}

fn counter(registry: &Registry, path: &str) -> Option<Counter> {
    registry.counter(path).inspect_err(|error| warn!(%error, "failed to register metric")).ok()
}

/// The metrics whose samples are retained for an hour, for charts.
pub(crate) const HISTORY_METRICS: &[&str] = &[
    "master/cpus_used",
    "master/cpus_total",
    "master/mem_used",
    "master/mem_total",
    "master/disk_used",
    "master/disk_total",
    "master/gpus_used",
    "master/gpus_total",
    "master/tasks_running",
    "master/tasks_finished",
    "master/tasks_failed",
    "master/tasks_killed",
    "master/tasks_lost",
    "master/tasks_error",
    "allocator/mesos/allocation_run_ms",
];

/// A function that computes a gauge from a view.
type GaugeFn = fn(&View) -> f64;

/// The gauges with their paths.
const GAUGES: &[(&str, GaugeFn)] = &[
    ("master/elected", |view| flag(view.is_leader())),
    ("master/slaves_unreachable", |view| count(view.snapshot.unreachable_agents.len())),
    ("master/frameworks_connected", |view| frameworks(view, |framework| framework.is_connected())),
    ("master/frameworks_disconnected", |view| frameworks(view, |framework| !framework.is_connected())),
    ("master/frameworks_active", |view| frameworks(view, |framework| framework.is_active())),
    ("master/frameworks_inactive", |view| frameworks(view, |framework| !framework.is_active())),
    ("master/outstanding_offers", |view| count(view.snapshot.offers.len())),
    ("master/tasks_staging", |view| {
        let pending: usize =
            view.snapshot.frameworks.values().map(|framework| framework.pending_tasks.len()).sum();
        tasks(view, TaskState::TaskStaging) + count(pending)
    }),
    ("master/tasks_starting", |view| tasks(view, TaskState::TaskStarting)),
    ("master/tasks_running", |view| tasks(view, TaskState::TaskRunning)),
    ("master/tasks_unreachable", |view| {
        count(view.snapshot.frameworks.values().map(|framework| framework.unreachable_tasks.len()).sum())
    }),
    ("master/tasks_killing", |view| tasks(view, TaskState::TaskKilling)),
];

/// A function that selects an agent count.
type Agents = fn(&Totals) -> usize;

/// The gauges that count agents, with their paths.
const AGENTS: &[(&str, Agents)] = &[
    ("master/slaves_connected", |totals| totals.agents_connected),
    ("master/slaves_disconnected", |totals| totals.agents - totals.agents_connected),
    ("master/slaves_active", |totals| totals.agents_active),
    ("master/slaves_inactive", |totals| totals.agents - totals.agents_active),
    ("master/slaves_unhealthy", |totals| totals.agents_unhealthy),
];

/// A function that computes a gauge from the amounts of one resource.
type Share = fn(Amounts) -> f64;

/// The gauges that sum a resource over all agents, with their path suffixes.
const SUMS: &[(&str, Share)] = &[
    ("total", |amounts| amounts.total),
    ("used", |amounts| amounts.used),
    ("percent", |amounts| share(amounts.used, amounts.total)),
    ("revocable_total", |amounts| amounts.revocable_total),
    ("revocable_used", |amounts| amounts.revocable_used),
    ("revocable_percent", |amounts| share(amounts.revocable_used, amounts.revocable_total)),
];

fn gauges(registry: &Registry, master: &Pid<MasterProcess>) -> Vec<PullGauge> {
    let mut gauges = Vec::new();
    for (path, reading) in GAUGES {
        gauges.extend(gauge(registry, master, path, move |view| ready(Some(reading(&view)))));
    }
    let clock = master.node().clock().clone();
    let uptime = move |view: Arc<View>| ready(Some((clock.now() - view.identity.start_time).as_secs_f64()));
    gauges.extend(gauge(registry, master, "master/uptime_secs", uptime));
    for (path, agents) in AGENTS {
        let reading = move |view| async move { Some(count(agents(Totals::of(&view).await?))) };
        gauges.extend(gauge(registry, master, path, reading));
    }
    for kind in mesos_api::ext::v1::agent_condition::Kind::KNOWN {
        let reading = move |view| async move {
            Some(count(Totals::of(&view).await?.conditions.get(&kind).copied().unwrap_or(0)))
        };
        let path = format!("master/conditions/{}", kind.as_str_name().to_lowercase());
        gauges.extend(gauge(registry, master, &path, reading));
    }
    for (index, name) in SUMMED.into_iter().enumerate() {
        for (kind, sum) in SUMS {
            let reading = move |view| async move { Some(sum(Totals::of(&view).await?.amounts[index])) };
            gauges.extend(gauge(registry, master, &format!("master/{name}_{kind}"), reading));
        }
    }
    gauges
}

/// Returns the number of connected agents, or `None` if the master has terminated.
pub(crate) async fn connected_agents(master: Pid<MasterProcess>) -> Option<usize> {
    let view = master.ask(|master, _cx| master.view()).await.ok()?;
    Some(Totals::of(&view).await?.agents_connected)
}

/// Registers a gauge that is computed from the current view.
fn gauge<F: Future<Output = Option<f64>> + Send + 'static>(
    registry: &Registry,
    master: &Pid<MasterProcess>,
    path: &str,
    reading: impl Fn(Arc<View>) -> F + Clone + Send + Sync + 'static,
) -> Option<PullGauge> {
    let master = master.clone();
    let gauge = registry.pull_later(path, move || {
        let (view, reading) = (master.ask(|master, _cx| master.view()), reading.clone());
        async move { reading(view.await.ok()?).await }
    });
    gauge.inspect_err(|error| warn!(%error, "failed to register metric")).ok()
}

/// Registers gauges for the master's mailbox. Reading them does not involve the master actor.
fn queues(registry: &Registry, master: &Pid<MasterProcess>) -> Vec<PullGauge> {
    type Queue = fn(&Pid<MasterProcess>) -> usize;
    let queues: [(&str, Queue); 3] = [
        ("master/event_queue_messages", Pid::queued_messages),
        ("master/event_queue_dispatches", Pid::queued_dispatches),
        ("master/event_queue_http_requests", Pid::queued_http_requests),
    ];
    let gauges = queues.into_iter().map(|(path, queued)| {
        let master = master.clone();
        registry.pull(path, move || count(queued(&master)))
    });
    gauges
        .filter_map(|gauge| gauge.inspect_err(|error| warn!(%error, "failed to register metric")).ok())
        .collect()
}

fn frameworks(view: &View, of_kind: fn(&mesos_cluster::Framework) -> bool) -> f64 {
    count(view.snapshot.frameworks.values().filter(|framework| of_kind(framework)).count())
}

fn tasks(view: &View, state: TaskState) -> f64 {
    view.snapshot.tasks_by_state.get(state) as f64
}

fn share(part: f64, whole: f64) -> f64 {
    if whole > 0.0 { part / whole } else { 0.0 }
}

fn flag(set: bool) -> f64 {
    f64::from(u8::from(set))
}

fn count(count: usize) -> f64 {
    count as f64
}
