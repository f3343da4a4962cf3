//! The estimate of whether a job fits, for `mesos job plan`.

use mesos_api::v1;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_job_api::spec::{Kind, Spec};
use mesos_resources::Resources;
use serde::Serialize;

use crate::fit::{Attributes, Available, Request};
use crate::shortage::{Misfit, Shortage};

/// How many instances of a job fit on some agents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Capacity {
    /// The number of instances, up to the job's count.
    pub instances: u32,
    /// Why no more fit.
    pub shortage: Option<String>,
    /// A fixed port that is among the reasons.
    #[serde(skip)]
    pub unavailable_port: Option<u16>,
}

fn resources(protos: &[v1::Resource]) -> Resources {
    let mut resources = Resources::from_protos(protos.to_vec()).unwrap_or_default();
    resources.unallocate();
    resources
}

impl Capacity {
    /// Returns what would fit if the agents ran nothing else.
    pub fn total(spec: &Spec, agents: &[Agent]) -> Self {
        Self::of(spec, agents, |agent| resources(&agent.total_resources))
    }

    /// Returns what fits beside the running tasks, once the tasks in `replaced` have stopped.
    pub fn free(spec: &Spec, agents: &[Agent], replaced: &[v1::Task]) -> Self {
        Self::of(spec, agents, |agent| {
            if !agent.active || agent.deactivated() {
                return Resources::new();
            }
            let mut taken = resources(&agent.allocated_resources);
            for task in replaced.iter().filter(|task| agent.agent_info.id.as_ref() == Some(&task.agent_id)) {
                taken -= &resources(&task.resources);
            }
            &resources(&agent.total_resources) - &taken
        })
    }

    /// Returns whether an agent has the attributes that a job requires.
    pub fn matches(spec: &Spec, agent: &Agent) -> bool {
        attributes(agent).group(spec).is_ok()
    }

    fn of(spec: &Spec, agents: &[Agent], usable: impl Fn(&Agent) -> Resources) -> Self {
        let for_role =
            |resources: Resources| Available::new(resources.reservable_to(&spec.role).non_revocable());
        let totals: Vec<_> = agents.iter().map(|agent| for_role(resources(&agent.total_resources))).collect();
        // An instance whose volume exists can run only beside it.
        let mut pinned = vec![Vec::new(); agents.len()];
        let mut unpinned = Vec::new();
        for index in 0..spec.count {
            let ids = spec.volume_ids(index);
            let has_volume = |total: &Available| ids.iter().any(|id| total.has_volume(id));
            let home = if ids.is_empty() { None } else { totals.iter().position(has_volume) };
            match home {
                Some(position) => pinned[position].push(index),
                None => unpinned.push(index),
            }
        }
        let mut shortage = Shortage::default();
        let mut stranded = Vec::new();
        for (agent, mut own) in agents.iter().zip(pinned) {
            let mut filling = Filling { spec, available: for_role(usable(agent)), placed: 0 };
            let suits = attributes(agent).group(spec).map(drop);
            if let Err(misfit) = suits.clone().and_then(|()| filling.add_all(&mut own)) {
                stranded
                    .extend(own.into_iter().map(|index| (index, &agent.agent_info.hostname, misfit.clone())));
            }
            if let Err(misfit) = suits.and_then(|()| filling.add_all(&mut unpinned)) {
                shortage.add(&agent.agent_info.id.clone().unwrap_or_default().value, misfit);
            }
        }
        let unavailable_port = shortage.port();
        let shortage = match stranded.first() {
            Some((index, hostname, misfit)) => {
                Some(format!("{misfit} on {hostname}, which has the volume of instance {index}"))
            }
            None if unpinned.is_empty() => None,
            None => Some(shortage.describe().unwrap_or_else(|| "no agent is registered".to_owned())),
        };
        Self { instances: spec.count - (unpinned.len() + stranded.len()) as u32, shortage, unavailable_port }
    }
}

fn attributes(agent: &Agent) -> Attributes {
    let info = &agent.agent_info;
    Attributes::new(&info.hostname, info.domain.as_ref(), &info.attributes)
}

/// An agent that receives instances until one does not fit.
struct Filling<'a> {
    spec: &'a Spec,
    available: Available,
    placed: u32,
}

impl Filling<'_> {
    /// Removes the instances that fit from `unplaced`.
    fn add_all(&mut self, unplaced: &mut Vec<u32>) -> Result<(), Misfit> {
        while let Some(&index) = unplaced.last() {
            if self.spec.kind == Kind::System && self.placed > 0 {
                break;
            }
            if self.spec.placement.max_per_agent.is_some_and(|limit| self.placed >= limit) {
                return Err(Misfit::AgentLimit);
            }
            self.available.claim(&Request::new(self.spec, index))?;
            self.placed += 1;
            unplaced.pop();
        }
        Ok(())
    }
}
