//! Total and per-client connection limits.

use std::collections::HashMap;
use std::net::IpAddr;

use tokio::task::Id;

use crate::http::server::machine::Machine;
use crate::open_files;

/// A count of a server's open connections, keyed by the tasks that serve them.
pub(in crate::http) struct Crowd {
    room: usize,
    machines: HashMap<Id, Machine>,
    counts: HashMap<Machine, usize>,
}

impl Crowd {
    /// Creates a tracker whose capacity is `connections_max`, or lower if the open file limit requires it.
    pub(in crate::http) fn new(connections_max: usize) -> Self {
        let room = connections_max.min(open_files::for_incoming());
        Self { room, machines: HashMap::new(), counts: HashMap::new() }
    }

    /// Returns whether a client may open another connection.
    pub(in crate::http) fn has_room(&self, machine: IpAddr) -> bool {
        let of_machine = self.counts.get(&Machine::from(machine)).copied().unwrap_or(0);
        self.machines.len() < self.room && of_machine < self.room - self.room / 4
    }

    pub(in crate::http) fn enter(&mut self, task: Id, machine: IpAddr) {
        let machine = Machine::from(machine);
        self.machines.insert(task, machine);
        *self.counts.entry(machine).or_default() += 1;
    }

    pub(in crate::http) fn leave(&mut self, task: Id) {
        let Some(machine) = self.machines.remove(&task) else { return };
        if let Some(count) = self.counts.get_mut(&machine) {
            *count -= 1;
            if *count == 0 {
                self.counts.remove(&machine);
            }
        }
    }
}
