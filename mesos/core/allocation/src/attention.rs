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
pub(crate) struct Attentions {
    /// Whether the next run is a full run over all agents.
    all: bool,
    /// The agents that the next run visits, even if it is not a full run.
    candidates: Vec<AgentKey>,
    /// The agents that are not settled. Incomplete if the epoch has changed since the last full run.
    listed: Vec<AgentKey>,
    /// The agents that settled because quotas withheld some of their resources.
    held: Vec<AgentKey>,
    /// Incremented by each change that may affect every agent.
    age: u64,
    /// The epoch of the last full run.
    swept: Option<u64>,
    /// The required and available headroom at the end of the last full run.
    headroom: (Quantities, Quantities),
}

/// The agents selected for a run.
#[derive(Debug, Default)]
pub(crate) struct Visit {
    /// The agents that may have resources to offer.
    pub(crate) agents: Vec<AgentKey>,
    /// Settled agents, which can only be offered to roles whose unsatisfied guarantee has grown.
    pub(crate) settled: Vec<AgentKey>,
    /// The agents that triggered the run, or `None` for a full run.
    pub(crate) candidates: Option<Vec<AgentKey>>,
}

type Agents = Table<AgentId, AgentKey, Agent>;

impl Attentions {
    /// Makes the next run a full run.
    pub(crate) fn mark_all(&mut self) {
        self.all = true;
    }

    /// Adds an agent to the next run.
    pub(crate) fn mark(&mut self, key: AgentKey, agent: &mut Agent) {
        if !agent.attention.candidate {
            agent.attention.candidate = true;
            self.candidates.push(key);
        }
    }

    /// Marks an agent as dirty.
    pub(crate) fn wake(&mut self, key: AgentKey, agent: &mut Agent) {
        agent.attention.settled = None;
        if !agent.attention.listed {
            agent.attention.listed = true;
            self.listed.push(key);
        }
    }

    /// Marks all agents as dirty.
    pub(crate) fn wake_all(&mut self) {
        self.age += 1;
    }

    /// Returns whether runs can skip an agent.
    fn is_settled(&self, agent: &Agent) -> bool {
        agent.attention.settled == Some(self.age)
    }

    /// Returns whether the next run is a full run.
    pub(crate) fn is_for_all(&self) -> bool {
        self.all
    }

    /// Reduces a pending full run to its candidates, leaving the other agents' state unchanged. Has no effect
    /// if the list has accumulated too many removed agents, which only a full run clears.
    pub(crate) fn put_off_all(&mut self, agents: usize) {
        self.all &= self.listed.len() > 2 * agents;
    }

    /// Takes the agents for a run. `demand_grew` means that some role's unsatisfied guarantee has grown, and
    /// `limits_relaxed` that more may now fit under a limit. `headroom` is (required, available).
    pub(crate) fn take(
        &mut self,
        agents: &mut Agents,
        risen: bool,
        loosened: bool,
        headroom: (&Quantities, &Quantities),
    ) -> Visit {
        let mut candidates = std::mem::take(&mut self.candidates);
        // A removed agent's key may be listed twice.
        candidates.retain(|key| {
            agents.get_mut(*key).is_some_and(|agent| std::mem::take(&mut agent.attention.candidate))
        });
        if !std::mem::take(&mut self.all) {
            return Visit { agents: candidates.clone(), settled: Vec::new(), candidates: Some(candidates) };
        }
        if loosened || (&self.headroom.0, &self.headroom.1) != headroom {
            for key in std::mem::take(&mut self.held) {
                if let Some(agent) = agents.get_mut(key).filter(|agent| agent.attention.held) {
                    agent.attention.held = false;
                    self.wake(key, agent);
                }
            }
        }
        let mut listed = std::mem::take(&mut self.listed);
        let mut settled = Vec::new();
        if self.swept == Some(self.age) {
            listed.retain(|key| {
                agents.get_mut(*key).is_some_and(|agent| std::mem::take(&mut agent.attention.listed))
            });
            if risen {
                let settled_ones = agents.iter().filter(|(_, agent)| self.is_settled(agent));
                settled
                    .extend(settled_ones.filter(|(_, agent)| !agent.free().is_empty()).map(|(key, _)| key));
            }
        } else {
            self.held.clear();
            listed.clear();
            for (key, agent) in agents.iter_mut() {
                (agent.attention.listed, agent.attention.held) = (false, false);
                listed.push(key);
            }
        }
        self.swept = Some(self.age);
        Visit { agents: listed, settled, candidates: None }
    }

    /// Records the outcome of visiting an agent.
    pub(crate) fn note(&mut self, key: AgentKey, agent: &mut Agent, found: Found) {
        match found {
            Found::Nothing { held } => {
                agent.attention.settled = Some(self.age);
                if held && !std::mem::replace(&mut agent.attention.held, true) {
                    self.held.push(key);
                }
            }
            Found::Something => self.wake(key, agent),
        }
    }

    /// Records the required and available headroom at the end of a run.
    pub(crate) fn note_headroom(&mut self, required: Quantities, available: Quantities) {
        self.headroom = (required, available);
    }
}

/// The outcome of visiting an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Found {
    /// There is nothing more to offer to any framework.
    Nothing {
        /// Whether quotas withheld any resources.
        held: bool,
    },
    /// Resources were offered, or may be in the next run.
    Something,
}
