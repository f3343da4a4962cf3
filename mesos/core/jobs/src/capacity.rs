//! The estimate of whether a job fits, for `mesos job plan`.

use std::collections::BTreeSet;

use mesos_api::v1;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_resources::Resources;
use serde::Serialize;

use crate::fit::{AGENT_LIMIT, Host, Request, Shortage};
use crate::spec::Spec;

/// How many instances of a job fit on some agents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Capacity {
    /// The number of instances, up to the job's count.
    pub instances: u32,
    /// Why no more fit.
    pub shortage: Option<String>,
}

impl Capacity {
    /// Returns what would fit if the agents ran nothing else.
    pub fn total(spec: &Spec, agents: &[Agent]) -> Self {
        Self::of(spec, agents, |_| &[])
    }

    /// Returns what fits beside the running tasks.
    pub fn free(spec: &Spec, agents: &[Agent]) -> Self {
        Self::of(
            spec,
            agents,
            |agent| if agent.active { &agent.allocated_resources } else { &agent.total_resources },
        )
    }

    fn of(spec: &Spec, agents: &[Agent], taken: fn(&Agent) -> &[v1::Resource]) -> Self {
        let (mut unplaced, mut shortage) = (Vec::from_iter((0..spec.count).rev()), Shortage::default());
        for agent in agents {
            let [mut resources, mut taken] = [&agent.total_resources, taken(agent)]
                .map(|it| Resources::from_protos(it.to_vec()).unwrap_or_default());
            taken.unallocate();
            resources -= &taken;
            let (info, usable) = (&agent.agent_info, resources.reservable_to(&spec.role).non_revocable());
            let mut host = Host::new(&info.hostname, info.domain.as_ref(), &info.attributes, usable);
            match host.group(spec) {
                Ok(_) => host.fill(spec, &mut unplaced).unwrap_or_else(|reason| shortage.add(reason)),
                Err(name) => shortage.add_attribute(name),
            }
        }
        let shortage = (!unplaced.is_empty())
            .then(|| shortage.describe().unwrap_or("no agent is registered".to_owned()));
        Self { instances: spec.count - unplaced.len() as u32, shortage }
    }
}

impl Host {
    /// Takes instances from the end of `unplaced` until one does not fit.
    fn fill(&mut self, spec: &Spec, unplaced: &mut Vec<u32>) -> Result<(), String> {
        if let Some(volume) = spec.persistent_volumes().next() {
            unplaced.sort_by_cached_key(|index| self.has_volume(&volume.persistence_id(&spec.name, *index)));
        }
        for _ in 0..spec.placement.max_per_agent.unwrap_or(u32::MAX) {
            let Some(&index) = unplaced.last() else { return Ok(()) };
            self.claim(&Request { spec, index, serial: 0, used: &BTreeSet::new(), principal: &None })?;
            unplaced.pop();
        }
        Err(AGENT_LIMIT.to_owned())
    }
}
