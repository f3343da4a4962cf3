//! Conversion of entities to operator API messages.

use mesos_api::v1::master::response;
use mesos_api::v1::{Resource, TimeInfo};
use mesos_resources::{Resources, format};
use stout::Time;

use crate::agents::agent::Agent;
use crate::frameworks::framework::Framework;

/// Converts resources to the endpoint format, which includes both reservation formats where the older one can
/// represent them.
fn to_endpoint_format(resources: &Resources) -> Vec<Resource> {
    let mut protos = resources.to_protos();
    format::endpoint_all(&mut protos);
    protos
}

fn time(time: Time) -> TimeInfo {
    TimeInfo { nanoseconds: time.as_nanos() }
}

/// Converts a time, treating the Unix epoch as unset.
fn known(at: Time) -> Option<TimeInfo> {
    (at != Time::EPOCH).then(|| time(at))
}

impl Agent {
    /// Converts the agent for a GET_AGENTS response or an AGENT_ADDED event.
    #[must_use]
    pub fn to_response(&self) -> response::get_agents::Agent {
        let providers = self.resource_providers.iter().map(|(id, (info, _))| {
            let total = self.total.filter(|it| it.provider_id() == Some(id.value.as_str()));
            response::get_agents::agent::ResourceProvider {
                resource_provider_info: mesos_api::redact::provider(info),
                total_resources: to_endpoint_format(&total),
            }
        });
        response::get_agents::Agent {
            agent_info: (*self.info).clone(),
            active: self.is_active(),
            version: self.version.clone(),
            pid: Some(self.peer.pid.clone()),
            registered_time: Some(time(self.registered_time)),
            reregistered_time: self.reregistered_time.map(time),
            total_resources: to_endpoint_format(&self.total),
            allocated_resources: to_endpoint_format(&self.allocated()),
            offered_resources: to_endpoint_format(&self.offered),
            capabilities: self.capabilities.to_proto(),
            resource_providers: providers.collect(),
            deactivated: self.deactivation.map(|_| true),
            drain_info: self.deactivation.and_then(|it| it.drain),
            estimated_drain_start_time: self.drain_start_time(),
        }
    }
}

impl Framework {
    /// Converts the framework for a GET_FRAMEWORKS response or a FRAMEWORK_ADDED or FRAMEWORK_UPDATED event.
    #[must_use]
    pub fn to_response(&self) -> response::get_frameworks::Framework {
        let offered = self.offered().sum::<Resources>();
        response::get_frameworks::Framework {
            framework_info: (*self.info).clone(),
            active: self.is_active(),
            connected: self.is_connected(),
            recovered: self.is_recovered(),
            registered_time: known(self.registered_time),
            reregistered_time: known(self.reregistered_time),
            unregistered_time: self.unregistered_time.map(time),
            offers: self.offers.values().map(|offer| offer.to_proto()).collect(),
            inverse_offers: self.inverse_offers.values().map(|offer| (**offer).clone()).collect(),
            allocated_resources: to_endpoint_format(&self.allocated()),
            offered_resources: to_endpoint_format(&offered),
            offer_constraints: self.offer_constraints.as_deref().cloned(),
        }
    }

    /// Returns the resources in use, summed over all agents.
    #[must_use]
    pub fn allocated(&self) -> Resources {
        self.used().sum()
    }
}
