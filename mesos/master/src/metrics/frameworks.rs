//! The metrics under `master/frameworks/NAME/ID/`, derived from the model's inputs and effects.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use libprocess::metrics::{Counter, DuplicateMetric, Gauge, Metrics as Registry};
use mesos_allocation::Input as Allocate;
use mesos_api::v1::offer::operation;
use mesos_api::v1::scheduler::{Call, call, event};
use mesos_api::v1::{FrameworkId, FrameworkInfo, TaskState};
use mesos_cluster::{Cluster, ConnectionId, Effect, Input, SchedulerEvent};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use tracing::warn;

use super::flag;

/// The characters that Mesos escapes in a framework's name.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'!')
    .remove(b'*')
    .remove(b'\'')
    .remove(b'(')
    .remove(b')');

/// The metrics of current and recently completed frameworks.
#[derive(Debug, Default)]
pub(crate) struct Frameworks {
    /// `None` if the metrics are disabled.
    registry: Option<Registry>,
    all: HashMap<FrameworkId, Framework>,
    completed: Vec<FrameworkId>,
}

#[derive(Debug)]
struct Framework {
    prefix: String,
    subscribed: Gauge,
    calls: ByType,
    events: ByType,
    operations: ByType,
    offers_sent: Counter,
    offers_accepted: Counter,
    offers_declined: Counter,
    offers_rescinded: Counter,
    tasks: BTreeMap<TaskState, Gauge>,
    suppressed: BTreeMap<String, Gauge>,
}

/// A total, and a counter for each value of a protobuf enum.
#[derive(Debug)]
struct ByType(Counter, BTreeMap<i32, Counter>);

/// Returns the values of a protobuf enum with their numbers.
fn values<T: TryFrom<i32>>() -> impl Iterator<Item = (i32, T)> {
    (0..64).filter_map(|number| Some((number, T::try_from(number).ok()?)))
}

impl ByType {
    fn new<T: TryFrom<i32>>(
        registry: &Registry,
        path: String,
        name: fn(&T) -> &'static str,
    ) -> Result<Self, DuplicateMetric> {
        let mut counters = BTreeMap::new();
        // The first value is UNKNOWN.
        for (number, value) in values().skip(1) {
            counters.insert(number, registry.counter(format!("{path}/{}", name(&value).to_lowercase()))?);
        }
        Ok(Self(registry.counter(path)?, counters))
    }

    fn count(&self, r#type: impl Into<i32>) {
        self.0.inc();
        self.1.get(&r#type.into()).into_iter().for_each(Counter::inc);
    }
}

impl Framework {
    fn new(registry: &Registry, id: &FrameworkId, info: &FrameworkInfo) -> Result<Self, DuplicateMetric> {
        // Every metric has a copy of the name, so its length is limited.
        let name = format!("{:.256}", info.name);
        let prefix = format!("master/frameworks/{}/{id}", utf8_percent_encode(&name, ESCAPED));
        let path = |name: &str| format!("{prefix}/{name}");
        let mut tasks = BTreeMap::new();
        for (_, state) in values::<TaskState>() {
            let phase = if state.is_terminal() { "terminal" } else { "active" };
            let name = format!("tasks/{phase}/{}", state.as_str_name().to_lowercase());
            tasks.insert(state, registry.gauge(path(&name))?);
        }
        Ok(Self {
            subscribed: registry.gauge(path("subscribed"))?,
            calls: ByType::new(registry, path("calls"), call::Type::as_str_name)?,
            events: ByType::new(registry, path("events"), event::Type::as_str_name)?,
            operations: ByType::new(registry, path("operations"), operation::Type::as_str_name)?,
            offers_sent: registry.counter(path("offers/sent"))?,
            offers_accepted: registry.counter(path("offers/accepted"))?,
            offers_declined: registry.counter(path("offers/declined"))?,
            offers_rescinded: registry.counter(path("offers/rescinded"))?,
            tasks,
            suppressed: BTreeMap::new(),
            prefix,
        })
    }

    fn count_call(&self, call: &Call) {
        self.calls.count(call.r#type());
        match (call.r#type(), &call.accept, &call.decline) {
            (call::Type::Accept, Some(accept), _) => {
                self.offers_accepted.add(accept.offer_ids.len() as u64);
                accept.operations.iter().for_each(|operation| self.operations.count(operation.r#type()));
            }
            (call::Type::Decline, _, Some(decline)) => {
                self.offers_declined.add(decline.offer_ids.len() as u64)
            }
            _ => {}
        }
    }

    fn count_event(&self, event: &SchedulerEvent) {
        self.events.count(event.event_type());
        match event {
            // The framework of a SUBSCRIBE call is not known any earlier.
            SchedulerEvent::Subscribed { .. } => self.calls.count(call::Type::Subscribe),
            SchedulerEvent::Offers { offers, .. } => self.offers_sent.add(offers.len() as u64),
            SchedulerEvent::Rescind(_) => self.offers_rescinded.inc(),
            _ => {}
        }
    }
}

impl Frameworks {
    pub(super) fn enable(&mut self, registry: Registry) {
        self.registry = Some(registry);
    }

    fn with(&self, id: Option<&FrameworkId>, update: impl FnOnce(&Framework)) {
        if let Some(framework) = id.and_then(|id| self.all.get(id)) {
            update(framework);
        }
    }

    pub(crate) fn record_input(&self, cluster: &Cluster, input: &Input) {
        match input {
            Input::Call { from, call } => self.with(cluster.framework_of(*from), |it| it.count_call(call)),
            Input::UpdateFramework { from, .. } => {
                self.with(cluster.framework_of(*from), |it| it.calls.count(call::Type::UpdateFramework));
            }
            _ => {}
        }
    }

    pub(crate) fn record_heartbeat(&self, cluster: &Cluster, to: ConnectionId) {
        self.with(cluster.framework_of(to), |it| it.events.count(event::Type::Heartbeat));
    }

    pub(crate) fn record_effect(&mut self, cluster: &Cluster, effect: &Effect) {
        match effect {
            Effect::Scheduler { to, event } => {
                self.with(cluster.framework_of(*to), |it| it.count_event(event))
            }
            Effect::Allocate(input) => self.record_allocator_input(cluster, input),
            _ => {}
        }
    }

    fn record_allocator_input(&mut self, cluster: &Cluster, input: &Allocate) {
        let Some(registry) = &self.registry else { return };
        match input {
            Allocate::AddFramework { id, info, active, suppressed_roles, .. } => {
                match Framework::new(registry, id, info) {
                    Ok(framework) => drop(self.all.insert(id.clone(), framework)),
                    Err(error) => warn!(%error, "failed to register metric"),
                }
                self.set_subscribed(id, *active);
                self.set_roles(id, info, suppressed_roles);
            }
            Allocate::UpdateFramework { id, info, suppressed_roles } => {
                self.set_roles(id, info, suppressed_roles)
            }
            Allocate::ActivateFramework(id) => self.set_subscribed(id, true),
            Allocate::DeactivateFramework(id) => self.set_subscribed(id, false),
            Allocate::Suppress { framework, roles } => self.set_suppressed(framework, roles, true),
            Allocate::Revive { framework, roles } => self.set_suppressed(framework, roles, false),
            Allocate::RemoveFramework(id) => {
                self.set_subscribed(id, false);
                self.completed.push(id.clone());
                for evicted in
                    self.completed.extract_if(.., |id| !cluster.state().completed_frameworks.contains(id))
                {
                    self.all.remove(&evicted);
                }
            }
            _ => {}
        }
    }

    fn set_subscribed(&self, id: &FrameworkId, subscribed: bool) {
        self.with(Some(id), |it| it.subscribed.set(flag(subscribed)));
    }

    fn set_roles(&mut self, id: &FrameworkId, info: &FrameworkInfo, suppressed: &BTreeSet<String>) {
        let (Some(registry), Some(framework)) = (&self.registry, self.all.get_mut(id)) else { return };
        let mut old = std::mem::take(&mut framework.suppressed);
        for role in mesos_resources::roles::of_framework(info) {
            let new = || registry.gauge(format!("{}/roles/{role}/suppressed", framework.prefix)).ok();
            if let Some(gauge) = old.remove(role).or_else(new) {
                gauge.set(flag(suppressed.contains(role)));
                framework.suppressed.insert(role.to_owned(), gauge);
            }
        }
    }

    /// An empty `roles` means all roles.
    fn set_suppressed(&self, id: &FrameworkId, roles: &BTreeSet<String>, suppressed: bool) {
        let gauges = self.all.get(id).into_iter().flat_map(|it| &it.suppressed);
        for (_, gauge) in gauges.filter(|(role, _)| roles.is_empty() || roles.contains(*role)) {
            gauge.set(flag(suppressed));
        }
    }

    pub(crate) fn record_tasks(&self, cluster: &mut Cluster) {
        for (id, deltas) in cluster.take_task_deltas() {
            let Some(Framework { tasks: gauges, .. }) = self.all.get(&id) else { continue };
            for (state, delta) in deltas.iter().filter(|(state, _)| **state != TaskState::TaskUnreachable) {
                gauges.get(state).into_iter().for_each(|gauge| gauge.add(*delta as f64));
            }
            let unreachable = cluster.state().framework(&id).map_or(0, |it| it.unreachable_tasks.len());
            if let Some(gauge) = gauges.get(&TaskState::TaskUnreachable) {
                gauge.set(unreachable as f64);
            }
        }
    }
}
