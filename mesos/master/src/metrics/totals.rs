//! Totals over all agents.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::v1::OperationState;
use mesos_api::v1::offer::operation::Type;
use mesos_cluster::Snapshot;
use mesos_resources::Resources;
use mesos_resources::is_operation_terminal;

use crate::renderer::{self, QueuePosition};
use crate::view::View;

/// Summing up to this many agents inline is faster than starting a thread.
const INLINE_AGENTS_MAX: usize = 64;

/// The names of the resources that are summed.
pub(super) const SUMMED: [&str; 4] = ["cpus", "gpus", "mem", "disk"];

/// The total and used amounts of one resource.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Amounts {
    pub(super) total: f64,
    pub(super) used: f64,
    pub(super) revocable_total: f64,
    pub(super) revocable_used: f64,
}

/// Sums over the registered agents.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Totals {
    /// In the order of [`SUMMED`].
    pub(super) amounts: [Amounts; SUMMED.len()],
    pub(super) agents: usize,
    pub(super) agents_connected: usize,
    pub(super) agents_active: usize,
    /// The connected agents that a condition keeps from starting tasks.
    pub(super) agents_unhealthy: usize,
    /// The number of agents with each kind of condition.
    pub(super) conditions: BTreeMap<Kind, usize>,
    /// The operations that have not ended.
    pub(super) operations: BTreeMap<(Type, OperationState), u64>,
}

impl Totals {
    /// Returns the totals of a view, computing them on first use, or `None` if that fails. For large clusters
    /// the work is slow and runs on the renderer.
    pub(super) async fn of(view: &Arc<View>) -> Option<&Self> {
        let summed = || async {
            if view.snapshot.agents.len() <= INLINE_AGENTS_MAX {
                return Ok(Self::sum(&view.snapshot));
            }
            let snapshot = Arc::clone(&view.snapshot);
            // Skip the queue: metrics matter most when the read load is high.
            renderer::work(&view.identity.renderer, QueuePosition::Front, move || Self::sum(&snapshot)).await
        };
        view.totals.get_or_try_init(summed).await.ok()
    }

    fn sum(snapshot: &Snapshot) -> Self {
        let mut totals = Self { agents: snapshot.agents.len(), ..Self::default() };
        for agent in snapshot.agents.values() {
            totals.agents_connected += usize::from(agent.is_connected());
            totals.agents_active += usize::from(agent.is_active());
            totals.agents_unhealthy += usize::from(agent.is_connected() && agent.launch_obstacle().is_some());
            for kind in agent.conditions().iter().map(|it| it.kind()).collect::<BTreeSet<_>>() {
                *totals.conditions.entry(kind).or_default() += 1;
            }
            let operations = agent.operations.values().map(|it| (it.info.r#type(), it.latest_status.state()));
            for key in operations.filter(|(_, state)| !is_operation_terminal(*state)) {
                *totals.operations.entry(key).or_default() += 1;
            }
            let used = agent.allocated();
            for (amounts, name) in totals.amounts.iter_mut().zip(SUMMED) {
                let (total, revocable_total) = scalar(&agent.total, name);
                let (used, revocable_used) = scalar(&used, name);
                amounts.total += total;
                amounts.used += used;
                amounts.revocable_total += revocable_total;
                amounts.revocable_used += revocable_used;
            }
        }
        totals
    }
}

/// Returns the non-revocable and the revocable amount of a resource.
fn scalar(resources: &Resources, name: &str) -> (f64, f64) {
    let mut amounts = (0.0, 0.0);
    for resource in resources.iter().filter(|resource| resource.name().as_str() == name) {
        let amount = resource.scalar().map_or(0.0, |scalar| scalar.as_f64());
        if resource.is_revocable() {
            amounts.1 += amount;
        } else {
            amounts.0 += amount;
        }
    }
    amounts
}
