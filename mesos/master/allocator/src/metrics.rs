//! The allocator's metrics.

use std::collections::BTreeMap;
use std::time::Duration;

use libprocess::metrics::{Counter, DuplicateMetric, Gauge, PullGauge, Timer};
use libprocess::{Context, Pid};
use mesos_allocation::{Allocation, RoleStatus};
use mesos_api::v1::FrameworkId;
use mesos_resources::Name;
use mesos_resources::Scalar;

use crate::process::AllocatorProcess;

/// The time window of the allocation run statistics.
const RUN_WINDOW: Duration = Duration::from_secs(60 * 60);
/// The resources that have their own gauges.
const RESOURCES: [Name; 3] = [Name::CPUS, Name::MEM, Name::DISK];

/// The allocator's metrics.
pub(crate) struct Metrics {
    pub(crate) allocation_runs: Counter,
    pub(crate) allocation_run: Timer,
    pub(crate) allocation_run_latency: Timer,
    _dispatches: [PullGauge; 2],
    resources: Vec<Amounts>,
    roles: BTreeMap<String, [PullGauge; 2]>,
    /// The quota gauges, by role and resource.
    quotas: Vec<PullGauge>,
    /// The time since each framework last received an offer.
    waiting: BTreeMap<FrameworkId, PullGauge>,
}

/// The amounts of one resource.
struct Amounts {
    name: Name,
    total: Gauge,
    offered_or_allocated: Gauge,
}

impl Metrics {
    /// Registers the metrics that always exist.
    pub(crate) fn register(cx: &Context<AllocatorProcess>) -> Result<Self, DuplicateMetric> {
        let metrics = cx.node().metrics();
        let dispatches = |name: &str| {
            let pid = cx.pid();
            metrics.pull(name, move || pid.queued_dispatches() as f64)
        };
        let amounts = |name: &Name| {
            Ok(Amounts {
                name: name.clone(),
                total: metrics.gauge(format!("allocator/mesos/resources/{name}/total"))?,
                offered_or_allocated: metrics
                    .gauge(format!("allocator/mesos/resources/{name}/offered_or_allocated"))?,
            })
        };
        Ok(Self {
            allocation_runs: metrics.counter("allocator/mesos/allocation_runs")?,
            allocation_run: metrics.timer("allocator/mesos/allocation_run", Some(RUN_WINDOW))?,
            allocation_run_latency: metrics
                .timer("allocator/mesos/allocation_run_latency", Some(RUN_WINDOW))?,
            _dispatches: [
                dispatches("allocator/mesos/event_queue_dispatches")?,
                dispatches("allocator/event_queue_dispatches")?,
            ],
            resources: RESOURCES.iter().map(amounts).collect::<Result<_, _>>()?,
            roles: BTreeMap::new(),
            quotas: Vec::new(),
            waiting: BTreeMap::new(),
        })
    }

    /// Updates the metrics from the current allocation.
    pub(crate) fn update(
        &mut self,
        cx: &Context<AllocatorProcess>,
        allocation: &mut Allocation,
        quotas_changed: bool,
    ) {
        for amounts in &self.resources {
            amounts.total.set(allocation.total().get(&amounts.name).as_f64());
            amounts.offered_or_allocated.set(allocation.allocated().get(&amounts.name).as_f64());
        }
        self.update_roles(cx, allocation);
        if quotas_changed {
            self.update_quotas(cx, allocation);
        }
    }

    /// Registers the gauge for the time since a framework's last offer.
    pub(crate) fn add_framework(&mut self, cx: &Context<AllocatorProcess>, id: &FrameworkId) {
        let path = format!("allocator/mesos/frameworks/{}/since_last_offer_secs", id.value);
        let (pid, framework) = (cx.pid(), id.clone());
        let gauge = cx.node().metrics().pull_later(path, move || {
            let framework = framework.clone();
            let reply =
                pid.ask(move |process, cx| process.allocation.time_since_last_offer(&framework, cx.now()));
            async move { reply.await.ok().flatten().map(|waiting| waiting.as_secs_f64()) }
        });
        // Registration fails for a framework that is added again, which already has its gauge.
        if let Ok(gauge) = gauge {
            self.waiting.insert(id.clone(), gauge);
        }
    }

    pub(crate) fn remove_framework(&mut self, id: &FrameworkId) {
        self.waiting.remove(id);
    }

    fn update_roles(&mut self, cx: &Context<AllocatorProcess>, allocation: &mut Allocation) {
        for name in allocation.take_changed_roles() {
            let name = &*name;
            if allocation.role(name).is_none() {
                self.roles.remove(name);
                continue;
            }
            let gauges = [
                role_gauge(cx, format!("allocator/mesos/roles/{name}/shares/dominant"), name, |role| {
                    role.dominant_share
                }),
                role_gauge(cx, format!("allocator/mesos/offer_filters/roles/{name}/active"), name, |role| {
                    role.active_filters as f64
                }),
            ];
            if let [Ok(share), Ok(filters)] = gauges {
                self.roles.insert(name.to_owned(), [share, filters]);
            }
        }
    }

    fn update_quotas(&mut self, cx: &Context<AllocatorProcess>, allocation: &Allocation) {
        // Any guarantee may have changed, so recreate all gauges.
        self.quotas.clear();
        for (role, quota, _) in allocation.quotas() {
            let path = |name: &Name, kind: &str| {
                format!("allocator/mesos/quota/roles/{role}/resources/{name}/{kind}")
            };
            let constant =
                |path: String, amount: Scalar| cx.node().metrics().pull(path, move || amount.as_f64());
            let guarantees: BTreeMap<_, _> =
                quota.guarantee.iter().map(|(name, it)| (name.clone(), it)).collect();
            let limits = quota.limits.as_ref().unwrap_or(&guarantees);
            for (name, amount) in &guarantees {
                self.quotas.extend(constant(path(name, "guarantee"), *amount));
                self.quotas.extend(quota_gauge(cx, path(name, "offered_or_allocated"), role, name));
            }
            self.quotas
                .extend(limits.iter().flat_map(|(name, amount)| constant(path(name, "limit"), *amount)));
            for name in guarantees.keys().filter(|name| !limits.contains_key(*name)).chain(limits.keys()) {
                let (path, role, name) = (path(name, "consumed"), role.to_owned(), name.clone());
                self.quotas
                    .extend(ask_gauge(cx, path, move |it| Some(it.consumed(&role).get(&name).as_f64())));
            }
        }
    }
}

fn role_gauge(
    cx: &Context<AllocatorProcess>,
    path: String,
    role: &str,
    value: fn(RoleStatus<'_>) -> f64,
) -> Result<PullGauge, DuplicateMetric> {
    let role = role.to_owned();
    ask_gauge(cx, path, move |allocation| allocation.role(&role).map(value))
}

fn quota_gauge(
    cx: &Context<AllocatorProcess>,
    path: String,
    role: &str,
    name: &Name,
) -> Result<PullGauge, DuplicateMetric> {
    let (role, name) = (role.to_owned(), name.clone());
    ask_gauge(cx, path, move |allocation| {
        let (_, allocated) = allocation.quota(&role)?;
        Some(allocated.get(&name).as_f64())
    })
}

/// Registers a gauge that queries the allocator actor for its value.
fn ask_gauge(
    cx: &Context<AllocatorProcess>,
    path: String,
    value: impl Fn(&Allocation) -> Option<f64> + Clone + Send + Sync + 'static,
) -> Result<PullGauge, DuplicateMetric> {
    let pid: Pid<AllocatorProcess> = cx.pid();
    cx.node().metrics().pull_later(path, move || {
        let value = value.clone();
        let reply = pid.ask(move |process, _cx| value(&process.allocation));
        async move { reply.await.ok().flatten() }
    })
}
