//! The remote ends of the cluster model's connections.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use libprocess::Upid;
use mesos_api::v1::AgentId;
use mesos_cluster::ConnectionId;
use mesos_daemon::stream::EventStream;

/// An ID that no connection has. It stands for a sender that the model does not know.
pub(crate) const UNKNOWN_CONNECTION: ConnectionId = ConnectionId(0);

/// A scheduler that subscribed over HTTP.
#[derive(Debug)]
pub(crate) struct Subscription {
    /// The scheduler's event stream.
    pub(crate) stream: EventStream,
    /// The stream ID that the scheduler must include in its calls.
    pub(crate) stream_id: String,
}

/// The remote end of a connection.
#[derive(Debug)]
pub(crate) enum Peer {
    /// An event stream.
    Stream(Subscription),
    /// A libprocess peer: a scheduler driver or an agent.
    Process {
        /// The peer's address.
        pid: Upid,
        /// Whether the peer has subscribed as a driver. The model keeps the connection ID of a disconnected
        /// driver.
        driver: bool,
        /// The agents watched on this connection. There is more than one only briefly.
        watched: BTreeSet<AgentId>,
    },
}

/// The connections, indexed by ID, by PID and by stream ID.
#[derive(Debug)]
pub(crate) struct Peers {
    by_id: BTreeMap<ConnectionId, Peer>,
    by_pid: HashMap<Upid, ConnectionId>,
    by_stream_id: HashMap<String, ConnectionId>,
    next: u64,
    /// The connections that the model released in this step. One that it reuses in the same step keeps its
    /// ID.
    released: Vec<ConnectionId>,
}

impl Peers {
    pub(crate) fn new() -> Self {
        Self {
            by_id: BTreeMap::new(),
            by_pid: HashMap::new(),
            by_stream_id: HashMap::new(),
            next: UNKNOWN_CONNECTION.0 + 1,
            released: Vec::new(),
        }
    }

    /// Adds an event stream and returns its ID.
    pub(crate) fn add_stream(&mut self, subscription: Subscription) -> ConnectionId {
        let id = self.number();
        self.by_stream_id.insert(subscription.stream_id.clone(), id);
        self.by_id.insert(id, Peer::Stream(subscription));
        id
    }

    /// Returns the connection ID of a process, assigning one if necessary.
    pub(crate) fn of_process(&mut self, pid: &Upid) -> ConnectionId {
        if let Some(id) = self.by_pid.get(pid) {
            return *id;
        }
        let id = self.number();
        self.insert_process(id, pid.clone());
        id
    }

    /// Marks a process as a subscribed driver and returns its PID. Returns `None` for a stream.
    pub(crate) fn watch_driver(&mut self, id: ConnectionId) -> Option<Upid> {
        match self.by_id.get_mut(&id)? {
            Peer::Process { pid, driver, .. } => {
                *driver = true;
                Some(pid.clone())
            }
            Peer::Stream(_) => None,
        }
    }

    /// Releases a process that has exited, unless the model may still refer to it.
    pub(crate) fn exited(&mut self, id: ConnectionId, is_registering: impl Fn(ConnectionId) -> bool) {
        if matches!(self.by_id.get(&id), Some(Peer::Process { driver: false, watched, .. }) if watched.is_empty())
        {
            self.release(id);
            self.forget_released(is_registering);
        }
    }

    /// Returns the connection ID of a process, if it has one.
    pub(crate) fn find(&self, pid: &Upid) -> Option<ConnectionId> {
        self.by_pid.get(pid).copied()
    }

    /// Records that an agent is watched on this connection. `pid` returns the agent's address in the model,
    /// and is used if the connection ID was released in the meantime.
    pub(crate) fn watch(
        &mut self,
        id: ConnectionId,
        agent: &AgentId,
        pid: impl FnOnce() -> Option<Upid>,
    ) -> Option<Upid> {
        if !self.by_id.contains_key(&id) {
            self.insert_process(id, pid()?);
        }
        match self.by_id.get_mut(&id)? {
            Peer::Process { pid, watched, .. } => {
                watched.insert(agent.clone());
                Some(pid.clone())
            }
            Peer::Stream(_) => None,
        }
    }

    /// Records that an agent is no longer watched.
    pub(crate) fn unwatch(&mut self, id: ConnectionId, agent: &AgentId) {
        if let Some(Peer::Process { watched, .. }) = self.by_id.get_mut(&id) {
            watched.remove(agent);
        }
        self.released.push(id);
    }

    /// Records that the model no longer needs this connection.
    pub(crate) fn release(&mut self, id: ConnectionId) {
        self.released.push(id);
    }

    /// Removes connections that were released and not reused. An agent keeps its ID while it is being
    /// admitted, because a retried registration under a new ID would look like a second agent.
    pub(crate) fn forget_released(&mut self, is_registering: impl Fn(ConnectionId) -> bool) {
        for id in self.released.extract_if(.., |id| !is_registering(*id)) {
            if matches!(self.by_id.get(&id), Some(Peer::Process { watched, .. }) if !watched.is_empty()) {
                continue;
            }
            match self.by_id.remove(&id) {
                Some(Peer::Process { pid, .. }) => self.by_pid.remove(&pid),
                Some(Peer::Stream(subscription)) => self.by_stream_id.remove(&subscription.stream_id),
                None => None,
            };
        }
    }

    /// Returns the agents watched on this connection.
    pub(crate) fn watched(&self, id: ConnectionId) -> impl Iterator<Item = &AgentId> {
        match self.by_id.get(&id) {
            Some(Peer::Process { watched, .. }) => Some(watched.iter()),
            _ => None,
        }
        .into_iter()
        .flatten()
    }

    /// Returns the remote end of a connection.
    pub(crate) fn get(&self, id: ConnectionId) -> Option<&Peer> {
        self.by_id.get(&id)
    }

    /// Returns the HTTP subscription with this connection ID.
    pub(crate) fn subscription(&self, id: ConnectionId) -> Option<&Subscription> {
        match self.by_id.get(&id)? {
            Peer::Stream(subscription) => Some(subscription),
            Peer::Process { .. } => None,
        }
    }

    /// Returns the connection of the HTTP subscription with this stream ID.
    pub(crate) fn find_stream(&self, stream_id: &str) -> Option<ConnectionId> {
        self.by_stream_id.get(stream_id).copied()
    }

    fn insert_process(&mut self, id: ConnectionId, pid: Upid) {
        self.by_pid.insert(pid.clone(), id);
        self.by_id.insert(id, Peer::Process { pid, driver: false, watched: BTreeSet::new() });
    }

    fn number(&mut self) -> ConnectionId {
        let id = ConnectionId(self.next);
        self.next += 1;
        id
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pid(text: &str) -> Upid {
        text.parse().unwrap()
    }

    #[test]
    fn process_keeps_its_id_until_it_is_released() {
        let mut peers = Peers::new();
        let agent = pid("slave(1)@127.0.0.1:1");
        let id = peers.of_process(&agent);
        assert_ne!(id, UNKNOWN_CONNECTION);
        assert_eq!(peers.of_process(&agent), id);
        peers.release(id);
        assert_eq!(peers.find(&agent), Some(id));
        peers.forget_released(|_| false);
        assert_eq!(peers.find(&agent), None);
        assert_ne!(peers.of_process(&agent), id);
    }

    #[test]
    fn connection_reused_in_the_same_step_is_kept() {
        let mut peers = Peers::new();
        let agent = pid("slave(1)@127.0.0.1:1");
        let (old, new) = (AgentId::from("old"), AgentId::from("new"));
        let id = peers.of_process(&agent);
        peers.watch(id, &old, || None);
        peers.unwatch(id, &old);
        peers.watch(id, &new, || None);
        peers.forget_released(|_| false);
        assert_eq!(peers.find(&agent), Some(id));
        assert_eq!(peers.watched(id).collect::<Vec<_>>(), [&new]);
        peers.unwatch(id, &new);
        peers.forget_released(|_| false);
        assert_eq!(peers.find(&agent), None);
    }

    #[test]
    fn exited_process_is_removed_only_if_the_model_does_not_use_it() {
        let mut peers = Peers::new();
        let (driver, agent, other) = (pid("d@127.0.0.1:1"), pid("a@127.0.0.1:2"), pid("o@127.0.0.1:3"));
        let ids = [peers.of_process(&driver), peers.of_process(&agent), peers.of_process(&other)];
        assert_eq!(peers.watch_driver(ids[0]), Some(driver.clone()));
        peers.watch(ids[1], &AgentId::from("a"), || None);
        ids.iter().for_each(|id| peers.exited(*id, |_| false));
        assert_eq!(
            [peers.find(&driver), peers.find(&agent), peers.find(&other)],
            [Some(ids[0]), Some(ids[1]), None]
        );
    }

    #[test]
    fn agent_keeps_its_id_while_it_is_admitted_to_replace_another() {
        let mut peers = Peers::new();
        let (agent, old) = (pid("slave(1)@127.0.0.1:1"), AgentId::from("old"));
        let id = peers.of_process(&agent);
        peers.watch(id, &old, || None);
        peers.unwatch(id, &old);
        peers.forget_released(|_| true);
        peers.exited(id, |_| true);
        assert_eq!(peers.of_process(&agent), id);
        // The registration is rejected.
        peers.forget_released(|_| false);
        assert_eq!(peers.find(&agent), None);
    }

    #[test]
    fn watching_an_agent_restores_a_released_id() {
        let mut peers = Peers::new();
        let pid = pid("slave(1)@127.0.0.1:1");
        let agent = AgentId::from("a");
        let id = peers.of_process(&pid);
        peers.release(id);
        peers.forget_released(|_| false);
        assert_eq!(peers.watch(id, &agent, || None), None);
        assert_eq!(peers.watch(id, &agent, || Some(pid.clone())), Some(pid));
    }
}
