//! A fake allocator that offers all free resources and asserts that its inputs are consistent.

use std::collections::{BTreeMap, BTreeSet};

use mesos_allocation::{Input, Output};
use mesos_api::v1::{AgentId, FrameworkId};
use mesos_resources::Resources;

#[derive(Default)]
pub(crate) struct Allocator {
    pub(crate) agents: BTreeMap<AgentId, AgentEntry>,
    pub(crate) frameworks: BTreeMap<FrameworkId, bool>,
    /// The allocated resources, by framework and agent.
    pub(crate) allocated: BTreeMap<(FrameworkId, AgentId), Resources>,
    /// The recovered resources, with the `refuse_seconds` of their filters.
    pub(crate) recovered: Vec<(FrameworkId, Resources, Option<f64>)>,
    pub(crate) calls: Vec<String>,
    /// Whether other frameworks want every overdue offer.
    pub(crate) reclaims: bool,
}

pub(crate) struct AgentEntry {
    pub(crate) total: Resources,
    /// The resources held by any framework, including unknown ones.
    pub(crate) held: Resources,
    pub(crate) active: bool,
}

fn unallocated(resources: &Resources) -> Resources {
    let mut resources = resources.clone();
    resources.unallocate();
    resources
}

impl Allocator {
    pub(crate) fn allocate(&mut self, framework: &FrameworkId, agent: &AgentId, resources: &Resources) {
        if let Some(entry) = self.agents.get_mut(agent) {
            entry.held += unallocated(resources);
        }
        self.charge(framework, agent, resources);
    }

    fn charge(&mut self, framework: &FrameworkId, agent: &AgentId, resources: &Resources) {
        let key = (framework.clone(), agent.clone());
        *self.allocated.entry(key).or_default() += resources;
    }

    fn recover(&mut self, framework: &FrameworkId, agent: &AgentId, resources: &Resources) {
        if let Some(entry) = self.agents.get_mut(agent) {
            let plain = unallocated(resources);
            assert!(
                entry.held.contains(&plain),
                "recovering {plain} on {agent}, but only {} is held",
                entry.held
            );
            entry.held -= plain;
        }
        if !self.frameworks.contains_key(framework) {
            return;
        }
        let key = (framework.clone(), agent.clone());
        let held = self.allocated.entry(key.clone()).or_default();
        assert!(
            held.contains(resources),
            "{framework} recovers {resources} on {agent}, but holds only {held}"
        );
        *held -= resources;
        if held.is_empty() {
            self.allocated.remove(&key);
        }
    }

    pub(crate) fn free(&self, agent: &AgentId) -> Resources {
        let Some(entry) = self.agents.get(agent) else { return Resources::new() };
        let mut free = entry.total.clone();
        free -= &entry.held;
        free
    }

    /// Offers all free resources to one role of a framework.
    pub(crate) fn offer(&mut self, framework: &FrameworkId, role: &str) -> Option<Output> {
        if self.frameworks.get(framework) != Some(&true) {
            return None;
        }
        let mut given = Vec::new();
        let active: Vec<AgentId> =
            self.agents.iter().filter(|(_, entry)| entry.active).map(|(id, _)| id.clone()).collect();
        for agent in active {
            let mut free = self.free(&agent).reservable_to(role);
            if !free.is_empty() {
                free.allocate(role);
                self.allocate(framework, &agent, &free);
                given.push((agent, free));
            }
        }
        let offers = BTreeMap::from([(role.to_owned(), given)]);
        Some(Output::Offers { framework: framework.clone(), offers })
    }

    pub(crate) fn apply(&mut self, input: &Input) -> Vec<Output> {
        match input {
            Input::AddFramework { id, used, active, .. } => {
                self.calls.push(format!("add framework {id}"));
                assert!(self.frameworks.insert(id.clone(), *active).is_none(), "{id} is added twice");
                for (agent, used) in used {
                    if self.agents.contains_key(agent) {
                        // The agent already reported these resources as used.
                        self.charge(id, agent, used);
                    }
                }
            }
            Input::RemoveFramework(id) => {
                assert!(self.frameworks.remove(id).is_some(), "{id} is unknown");
                let left: Vec<_> = self.allocated.keys().filter(|(framework, _)| framework == id).collect();
                assert!(left.is_empty(), "{id} still holds resources on {left:?}");
            }
            Input::ActivateFramework(id) => {
                assert_eq!(self.frameworks.insert(id.clone(), true), Some(false), "{id} was active");
            }
            Input::DeactivateFramework(id) => {
                assert_eq!(self.frameworks.insert(id.clone(), false), Some(true), "{id} was inactive");
            }
            Input::UpdateFramework { id, .. } => assert!(self.frameworks.contains_key(id)),
            Input::AddAgent { id, total, used, .. } => {
                let mut held = Resources::new();
                for (framework, used) in used {
                    held += unallocated(used);
                    if self.frameworks.contains_key(framework) {
                        self.charge(framework, id, used);
                    }
                }
                let entry = AgentEntry { total: total.clone(), held, active: true };
                assert!(self.agents.insert(id.clone(), entry).is_none(), "{id} is added twice");
            }
            Input::RemoveAgent(id) => {
                assert!(self.agents.remove(id).is_some(), "{id} is unknown");
            }
            Input::ActivateAgent(id) => {
                let entry = self.agents.get_mut(id).expect("the agent exists");
                assert!(!std::mem::replace(&mut entry.active, true), "{id} was active");
            }
            Input::DeactivateAgent(id) => {
                let entry = self.agents.get_mut(id).expect("the agent exists");
                assert!(std::mem::replace(&mut entry.active, false), "{id} was inactive");
            }
            Input::AddResourceProvider { agent: id, total, used } => {
                let entry = self.agents.get_mut(id).expect("the agent exists");
                entry.total += total;
                used.values().for_each(|used| entry.held += unallocated(used));
                for (framework, used) in used {
                    if self.frameworks.contains_key(framework) {
                        self.charge(framework, id, used);
                    }
                }
            }
            Input::UpdateAgent { id, total, .. } => {
                if let (Some(entry), Some(total)) = (self.agents.get_mut(id), total) {
                    entry.total = total.clone();
                }
            }
            Input::RecoverResources { framework, resources, filters } => {
                let seconds = filters.as_ref().map(|filters| filters.refuse_seconds());
                for (agent, resources) in resources {
                    self.recovered.push((framework.clone(), resources.clone(), seconds));
                    self.recover(framework, agent, resources);
                }
            }
            Input::UpdateAllocation { framework, agent, offered, conversions } => {
                let key = (framework.clone(), agent.clone());
                let held =
                    self.allocated.get(&key).expect("the framework has an allocation on the agent").clone();
                assert!(held.contains(offered), "{offered} is not allocated");
                let entry = self.agents.get_mut(agent).expect("the agent exists");
                let mut held = held;
                for conversion in conversions {
                    held = held.convert(conversion).expect("the consumed resources are allocated");
                    let plain = mesos_resources::Conversion::new(
                        unallocated(&conversion.consumed),
                        unallocated(&conversion.converted),
                    );
                    if !plain.consumed.is_empty() {
                        entry.total =
                            entry.total.convert(&plain).expect("the consumed resources are in the total");
                    }
                    entry.held = entry.held.convert(&plain).expect("the consumed resources are held");
                }
                self.allocated.insert(key, held);
            }
            Input::UpdateAvailable { agent, token, operations } => {
                let mut free = self.free(agent);
                let mut result = Ok(());
                for operation in operations {
                    match free.apply(operation) {
                        Ok(after) => free = after,
                        Err(error) => result = Err(error),
                    }
                }
                if let (Ok(()), Some(entry)) = (&result, self.agents.get_mut(agent)) {
                    for operation in operations {
                        entry.total = entry
                            .total
                            .apply(operation)
                            .expect("the operation applies to the free resources");
                    }
                }
                return vec![Output::Available { token: *token, result }];
            }
            Input::Suppress { roles, .. } => self.calls.push(format!("suppress {}", join(roles))),
            Input::Revive { roles, .. } => self.calls.push(format!("revive {}", join(roles))),
            Input::UpdateUnavailability { agent, unavailability } => {
                self.calls.push(format!("unavailability {agent} {}", unavailability.is_some()));
            }
            Input::UpdateInverseOffer { status, .. } => {
                let response = status.as_ref().map(|status| status.status().as_str_name());
                self.calls.push(format!("inverse offer {}", response.unwrap_or("ended")));
            }
            Input::Recover { expected_agents, .. } => self.calls.push(format!("recover {expected_agents}")),
            Input::UpdateWeights(weights) => self.calls.push(format!("weights {}", weights.len())),
            Input::UsedUp(agent) => self.calls.push(format!("used up {agent}")),
            Input::OffersOverdue { framework, offers, .. } if self.reclaims => {
                let agents = offers.iter().map(|(agent, _)| agent.clone()).collect();
                return vec![Output::Rescind { framework: framework.clone(), agents }];
            }
            Input::SetConstraints { .. }
            | Input::OffersOverdue { .. }
            | Input::RequestResources { .. }
            | Input::UpdateWhitelist(_)
            | Input::GetInverseOfferStatuses { .. }
            | Input::SetQuota { .. }
            | Input::RemoveQuota(_)
            | Input::Tick => {}
        }
        Vec::new()
    }
}

fn join(roles: &BTreeSet<String>) -> String {
    roles.iter().cloned().collect::<Vec<_>>().join(",")
}
