//! The admitted agents. Each is kept in encoded form, because most writes change only one of many.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use mesos_api::internal::registry::{Slave, Slaves};
use mesos_api::v1::{AgentId, AgentInfo};
use mesos_api::{internal, protobuf};
use stout::WireMessage;

/// The field number of the agent list in [`internal::Registry`].
const SLAVES: u32 = 2;

/// The admitted agents, with constant-time lookup by ID.
#[derive(Clone, Debug, Default)]
pub(crate) struct Admitted {
    positions: HashMap<AgentId, usize>,
    agents: Vec<Admission>,
}

#[derive(Clone, Debug)]
struct Admission {
    id: AgentId,
    /// An encoded list that contains only this agent. Concatenating such lists yields the encoding of the
    /// combined list.
    bytes: Vec<u8>,
}

fn encode(info: AgentInfo) -> Vec<u8> {
    protobuf::encode(&Slaves { slaves: vec![Slave { info, drain_info: None, deactivated: None }] })
}

impl Admitted {
    pub(crate) fn len(&self) -> usize {
        self.agents.len()
    }

    pub(crate) fn contains(&self, id: &AgentId) -> bool {
        self.positions.contains_key(id)
    }

    /// Adds an agent. Returns `false` if it was already present.
    pub(crate) fn insert(&mut self, id: AgentId, info: AgentInfo) -> bool {
        let Entry::Vacant(position) = self.positions.entry(id.clone()) else { return false };
        position.insert(self.agents.len());
        self.agents.push(Admission { id, bytes: encode(info) });
        true
    }

    /// Replaces the agent's info and returns whether it changed, or `None` if the agent is not admitted.
    pub(crate) fn update(&mut self, id: &AgentId, info: AgentInfo) -> Option<bool> {
        let admission = self.agents.get_mut(*self.positions.get(id)?)?;
        let before = std::mem::replace(&mut admission.bytes, encode(info));
        Some(admission.bytes != before)
    }

    /// Removes an agent by swapping in the last one. Returns whether it was present.
    pub(crate) fn remove(&mut self, id: &AgentId) -> bool {
        let Some(position) = self.positions.remove(id) else { return false };
        self.agents.swap_remove(position);
        if let Some(moved) = self.agents.get(position) {
            self.positions.insert(moved.id.clone(), position);
        }
        true
    }

    /// Returns the capacity that [`Self::encode_into`] needs.
    pub(crate) fn encoded_bytes_max(&self) -> usize {
        const HEAD_BYTES_MAX: usize = 16;
        HEAD_BYTES_MAX + self.agents.iter().map(|admission| admission.bytes.len()).sum::<usize>()
    }

    /// Appends the list to an encoded registry that has no agent list.
    pub(crate) fn encode_into(&self, registry: &mut Vec<u8>) {
        if !self.agents.is_empty() {
            let parts = self.agents.iter().map(|admission| &admission.bytes[..]);
            protobuf::put_message(registry, SLAVES, parts);
        }
    }

    pub(crate) fn to_proto(&self) -> Option<Slaves> {
        let mut bytes = Vec::new();
        self.encode_into(&mut bytes);
        // Decoding cannot fail: the bytes were just encoded.
        internal::Registry::decode_wire(&bytes).unwrap_or_default().slaves
    }
}
