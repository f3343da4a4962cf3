//! Tracks the dirty agents, which an allocation run must visit.
//!
//! If a run finds nothing to offer on an agent, later runs find the same until something changes: the agent,
//! its filters, any framework, a quota, or the quota headroom. Such an agent is *settled*, and later runs
//! skip it.

use crate::agent::Agent;
use crate::table::{AgentKey, Table};
use mesos_api::v1::AgentId;
use mesos_resources::Quantities;

/// The set of agents that allocation runs must visit.
#[derive(Debug, Default)]
pub(crate) struct DirtyAgents {
    /// Whether the next run is a full run over all agents.
    all: bool,
    /// The agents that the next run visits, even if it is not a full run.
    candidates: Vec<AgentKey>,
    /// The agents that are not settled. Incomplete if the epoch has changed since the last full run.
    listed: Vec<AgentKey>,
    /// The agents that settled because quotas withheld some of their resources.
    held: Vec<AgentKey>,
    /// Incremented by each change that may affect every agent.
    epoch: u64,
    /// The epoch of the last full run.
    full_run_epoch: Option<u64>,
    /// The required and available headroom at the end of the last full run.
    headroom: (Quantities, Quantities),
}

/// The agents selected for a run.
#[derive(Debug, Default)]
pub(crate) struct Selection {
    /// The agents that may have resources to offer.
    pub(crate) agents: Vec<AgentKey>,
    /// Settled agents, which can only be offered to roles whose unsatisfied guarantee has grown.
    pub(crate) settled: Vec<AgentKey>,
    /// The agents that triggered the run, or `None` for a full run.
    pub(crate) candidates: Option<Vec<AgentKey>>,
}

type Agents = Table<AgentId, AgentKey, Agent>;

impl DirtyAgents {
    /// Makes the next run a full run.
    pub(crate) fn schedule_all(&mut self) {
        self.all = true;
    }

    /// Adds an agent to the next run.
    pub(crate) fn schedule(&mut self, key: AgentKey, agent: &mut Agent) {
        if !agent.dirty_state.candidate {
            agent.dirty_state.candidate = true;
            self.candidates.push(key);
        }
    }

    /// Marks an agent as dirty.
    pub(crate) fn mark_dirty(&mut self, key: AgentKey, agent: &mut Agent) {
        agent.dirty_state.settled = None;
        if !agent.dirty_state.listed {
            agent.dirty_state.listed = true;
            self.listed.push(key);
        }
    }

    /// Marks all agents as dirty.
    pub(crate) fn mark_all_dirty(&mut self) {
        self.epoch += 1;
    }

    /// Returns whether runs can skip an agent.
    fn is_settled(&self, agent: &Agent) -> bool {
        agent.dirty_state.settled == Some(self.epoch)
    }

    /// Returns whether the next run is a full run.
    pub(crate) fn is_full_run(&self) -> bool {
        self.all
    }

    /// Reduces a pending full run to its candidates, leaving the other agents' state unchanged. Has no effect
    /// if the list has accumulated too many removed agents, which only a full run clears.
    pub(crate) fn defer_full_run(&mut self, agents: usize) {
        self.all &= self.listed.len() > 2 * agents;
    }

    /// Takes the agents for a run. `demand_grew` means that some role's unsatisfied guarantee has grown, and
    /// `limits_relaxed` that more may now fit under a limit. `headroom` is (required, available).
    pub(crate) fn take(
        &mut self,
        agents: &mut Agents,
        demand_grew: bool,
        limits_relaxed: bool,
        headroom: (&Quantities, &Quantities),
    ) -> Selection {
        let mut candidates = std::mem::take(&mut self.candidates);
        // A removed agent's key may be listed twice.
        candidates.retain(|key| {
            agents.get_mut(*key).is_some_and(|agent| std::mem::take(&mut agent.dirty_state.candidate))
        });
        if !std::mem::take(&mut self.all) {
            return Selection {
                agents: candidates.clone(),
                settled: Vec::new(),
                candidates: Some(candidates),
            };
        }
        if limits_relaxed || (&self.headroom.0, &self.headroom.1) != headroom {
            for key in std::mem::take(&mut self.held) {
                if let Some(agent) = agents.get_mut(key).filter(|agent| agent.dirty_state.held) {
                    agent.dirty_state.held = false;
                    self.mark_dirty(key, agent);
                }
            }
        }
        let mut listed = std::mem::take(&mut self.listed);
        let mut settled = Vec::new();
        if self.full_run_epoch == Some(self.epoch) {
            listed.retain(|key| {
                agents.get_mut(*key).is_some_and(|agent| std::mem::take(&mut agent.dirty_state.listed))
            });
            if demand_grew {
                let settled_ones = agents.iter().filter(|(_, agent)| self.is_settled(agent));
                settled
                    .extend(settled_ones.filter(|(_, agent)| !agent.free().is_empty()).map(|(key, _)| key));
            }
        } else {
            self.held.clear();
            listed.clear();
            for (key, agent) in agents.iter_mut() {
                (agent.dirty_state.listed, agent.dirty_state.held) = (false, false);
                listed.push(key);
            }
        }
        self.full_run_epoch = Some(self.epoch);
        Selection { agents: listed, settled, candidates: None }
    }

    /// Records the outcome of visiting an agent.
    pub(crate) fn record_outcome(&mut self, key: AgentKey, agent: &mut Agent, outcome: Outcome) {
        match outcome {
            Outcome::Nothing { held } => {
                agent.dirty_state.settled = Some(self.epoch);
                if held && !std::mem::replace(&mut agent.dirty_state.held, true) {
                    self.held.push(key);
                }
            }
            Outcome::Something => self.mark_dirty(key, agent),
        }
    }

    /// Records the required and available headroom at the end of a run.
    pub(crate) fn record_headroom(&mut self, required: Quantities, available: Quantities) {
        self.headroom = (required, available);
    }
}

/// The outcome of visiting an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// There is nothing more to offer to any framework.
    Nothing {
        /// Whether quotas withheld any resources.
        held: bool,
    },
    /// Resources were offered, or may be in the next run.
    Something,
}
