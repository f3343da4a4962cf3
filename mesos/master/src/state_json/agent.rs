//! The JSON representation of agents.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::v1::DrainInfo;
use mesos_cluster::Agent;
use mesos_daemon::model::{AgentCapabilities, AgentInfo, Proto, Resources, ResourcesFull};
use serde::Serialize;
use serde::ser::{SerializeMap, Serializer};

use super::selection::Selection;
use super::seq::Seq;
use super::text;
use crate::authorization::Visibility;
use crate::view::View;

/// The `/slaves` document: agents with the full details of their resources.
pub(crate) struct Agents<'a> {
    pub(crate) view: &'a View,
    pub(crate) visibility: &'a Visibility,
    /// If set, the ID of the only agent to return.
    pub(crate) only: Option<&'a str>,
    /// The page and fields to return of the registered agents.
    pub(crate) selection: Selection<'a>,
}

impl Serialize for Agents<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let is_wanted = |id: &str| self.only.is_none_or(|only| only == id);
        let snapshot = &self.view.snapshot;
        let agents = || {
            let agents = snapshot.agents.values().filter(|agent| is_wanted(&agent.id.value));
            self.selection.page(agents).map(|agent| self.selection.pick(Full::new(agent, self.visibility)))
        };
        let recovered = || {
            let recovered = snapshot.recovered_agents.iter().filter(|(id, _)| is_wanted(&id.value));
            recovered.map(|(_, info)| AgentInfo(info))
        };
        let mut map = serializer.serialize_map(Some(2))?;
        map.serialize_entry("slaves", &Seq(agents))?;
        map.serialize_entry("recovered_slaves", &Seq(recovered))?;
        map.end()
    }
}

/// Serializes an agent with its resources summarized by quantity.
pub(super) fn write(agent: &Arc<Agent>, _number: u32, out: &mut Vec<u8>) {
    text::write(out, &Brief::new(agent, |_| true));
}

/// An agent with its resources summarized by quantity.
#[derive(Serialize)]
pub(super) struct Brief<'a> {
    #[serde(flatten)]
    info: AgentInfo<'a>,
    pid: &'a str,
    registered_time: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    reregistered_time: Option<f64>,
    resources: Resources,
    used_resources: Resources,
    offered_resources: Resources,
    reserved_resources: BTreeMap<String, Resources>,
    unreserved_resources: Resources,
    active: bool,
    /// Whether the agent is deactivated. Omitted when false, because Mesos 1.5 does not have this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    deactivated: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    drain_info: Option<Proto<'a, DrainInfo>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    estimated_drain_start_time_seconds: Option<f64>,
    version: &'a str,
    #[serde(serialize_with = "capabilities")]
    capabilities: mesos_cluster::AgentCapabilities,
}

impl<'a> Brief<'a> {
    /// Creates the summary, including only reservations of roles for which `shows` returns true.
    pub(super) fn new(agent: &'a Agent, shows: impl Fn(&str) -> bool) -> Self {
        let reserved = reservations(agent, shows).into_iter();
        Self {
            info: AgentInfo(&agent.info),
            pid: &agent.peer.pid,
            registered_time: agent.registered_time.as_secs_f64(),
            reregistered_time: agent.reregistered_time.map(|time| time.as_secs_f64()),
            resources: Resources::from(&agent.total),
            used_resources: Resources::from(&agent.allocated()),
            offered_resources: Resources::from(&agent.offered),
            reserved_resources: reserved.map(|(role, of_role)| (role, Resources::from(&of_role))).collect(),
            unreserved_resources: Resources::from(&agent.total.unreserved()),
            active: agent.is_active(),
            deactivated: agent.deactivation.map(|_| true),
            drain_info: agent.deactivation.as_ref().and_then(|it| it.drain.as_ref()).map(Proto),
            estimated_drain_start_time_seconds: agent
                .drain_start_time()
                .map(|it| it.nanoseconds as f64 / 1e9),
            version: &agent.version,
            capabilities: agent.capabilities,
        }
    }
}

fn capabilities<S: Serializer>(
    capabilities: &mesos_cluster::AgentCapabilities,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    AgentCapabilities(&capabilities.to_proto()).serialize(serializer)
}

/// An agent with the full details of its resources, which operators need to unreserve them.
#[derive(Serialize)]
struct Full<'a> {
    #[serde(flatten)]
    brief: Brief<'a>,
    reserved_resources_full: BTreeMap<String, ResourcesFull>,
    unreserved_resources_full: ResourcesFull,
    used_resources_full: ResourcesFull,
    offered_resources_full: ResourcesFull,
}

impl<'a> Full<'a> {
    fn new(agent: &'a Agent, visibility: &Visibility) -> Self {
        let shows = |role: &str| visibility.role(role);
        let reserved = reservations(agent, shows).into_iter();
        Self {
            brief: Brief::new(agent, shows),
            reserved_resources_full: reserved.map(|(role, of)| (role, full(&of, visibility))).collect(),
            unreserved_resources_full: full(&agent.total.unreserved(), visibility),
            used_resources_full: full(&agent.allocated(), visibility),
            offered_resources_full: full(&agent.offered, visibility),
        }
    }
}

/// Returns the agent's reservations for each visible role.
fn reservations(agent: &Agent, shows: impl Fn(&str) -> bool) -> BTreeMap<String, mesos_resources::Resources> {
    let mut reservations = agent.total.reservations();
    reservations.retain(|role, _| shows(role));
    reservations
}

fn full(resources: &mesos_resources::Resources, visibility: &Visibility) -> ResourcesFull {
    let mut resources = resources.to_protos();
    resources.retain(|resource| visibility.resource(resource));
    ResourcesFull::from(resources)
}
