//! The observers of all agents.

use std::collections::HashMap;

use libprocess::{Context, Pid, Upid};
use mesos_api::v1::AgentId;
use mesos_cluster::ConnectionId;

use crate::observer::{Observer, PingSettings};
use crate::process::MasterProcess;

/// Keeps one running observer for each watched agent.
pub(crate) struct Observers {
    settings: PingSettings,
    by_agent: HashMap<AgentId, Watched>,
}

struct Watched {
    observer: Pid<Observer>,
    connection: ConnectionId,
}

impl Observers {
    pub(crate) fn new(settings: PingSettings) -> Self {
        Self { settings, by_agent: HashMap::new() }
    }

    pub(crate) fn get(&self, agent: &AgentId) -> Option<&Pid<Observer>> {
        self.by_agent.get(agent).map(|watched| &watched.observer)
    }

    /// Observes an agent at `pid`. Returns its previous connection if it has reregistered from another address.
    pub(crate) fn watch(
        &mut self,
        cx: &Context<MasterProcess>,
        agent: &AgentId,
        pid: Upid,
        connection: ConnectionId,
    ) -> Option<ConnectionId> {
        if let Some(watched) = self.by_agent.get(agent) {
            if watched.connection == connection {
                watched.observer.tell(|observer, _cx| observer.reregistered());
                return None;
            }
            watched.observer.terminate();
        }
        let offset = self.settings.offset(self.by_agent.len());
        let observer = cx.node().spawn(Observer::new(agent.clone(), pid, cx.pid(), self.settings, offset));
        let replaced = self.by_agent.insert(agent.clone(), Watched { observer, connection });
        replaced.map(|watched| watched.connection)
    }

    /// Stops observing an agent, unless it has moved to another connection.
    pub(crate) fn forget(&mut self, agent: &AgentId, connection: ConnectionId) {
        if let Some(watched) = self.by_agent.get(agent)
            && watched.connection == connection
        {
            watched.observer.terminate();
            self.by_agent.remove(agent);
        }
    }

    pub(crate) fn terminate(&self) {
        // Sort instead of using hash order, to keep simulations deterministic.
        let mut all: Vec<_> = self.by_agent.iter().collect();
        all.sort_unstable_by_key(|(agent, _)| *agent);
        for (_, watched) in all {
            watched.observer.terminate();
        }
    }
}
