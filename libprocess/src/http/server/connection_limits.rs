//! Total and per-client connection limits.

use std::collections::HashMap;
use std::net::IpAddr;

use tokio::task::Id;

use crate::http::server::client_key::ClientKey;
use crate::open_files;

/// A count of a server's open connections, keyed by the tasks that serve them.
pub(in crate::http) struct ConnectionLimits {
    capacity: usize,
    clients: HashMap<Id, ClientKey>,
    counts: HashMap<ClientKey, usize>,
}

impl ConnectionLimits {
    /// Creates a tracker whose capacity is `connections_max`, or lower if the open file limit requires it.
    pub(in crate::http) fn new(connections_max: usize) -> Self {
        let capacity = connections_max.min(open_files::for_incoming());
        Self { capacity, clients: HashMap::new(), counts: HashMap::new() }
    }

    /// Returns whether a client may open another connection.
    pub(in crate::http) fn has_capacity(&self, client: IpAddr) -> bool {
        let client_count = self.counts.get(&ClientKey::from(client)).copied().unwrap_or(0);
        self.clients.len() < self.capacity && client_count < self.capacity - self.capacity / 4
    }

    pub(in crate::http) fn enter(&mut self, task: Id, client: IpAddr) {
        let client = ClientKey::from(client);
        self.clients.insert(task, client);
        *self.counts.entry(client).or_default() += 1;
    }

    pub(in crate::http) fn leave(&mut self, task: Id) {
        let Some(client) = self.clients.remove(&task) else { return };
        if let Some(count) = self.counts.get_mut(&client) {
            *count -= 1;
            if *count == 0 {
                self.counts.remove(&client);
            }
        }
    }
}
