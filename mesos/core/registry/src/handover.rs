//! What a master leaves for its successor, and the mark of a restored copy.

use std::collections::BTreeMap;

use mesos_api::ext::v1::{self as ext, HostnameExemption, UnconfirmedDestroys};
use mesos_api::protobuf;
use mesos_api::v1::machine_info::Mode;
use mesos_api::v1::{AgentId, MachineId, MachineInfo};
use stout::Time;

use crate::Registry;

#[derive(Clone, Debug, Default)]
pub(crate) struct Handover {
    destroys: BTreeMap<AgentId, UnconfirmedDestroys>,
    is_restored: bool,
    hostname_exemptions: BTreeMap<AgentId, HostnameExemption>,
    /// Kept for a rollback: without it, release 0.1.3 grants new exemptions.
    are_hostnames_checked: bool,
}

impl Handover {
    /// Reads the extension field of an encoded registry that names `master_id`.
    pub(crate) fn decode(registry: &[u8], master_id: Option<&str>) -> Result<Self, String> {
        let stored: ext::RegistryHandover =
            protobuf::decode(registry).map_err(|error| protobuf::describe(&error))?;
        let Some(stored) = stored.handover.filter(|it| it.master_id.as_deref() == master_id) else {
            return Ok(Self::default());
        };
        Ok(Self {
            is_restored: stored.is_restored(),
            are_hostnames_checked: stored.are_hostnames_checked(),
            hostname_exemptions: stored
                .hostname_exemptions
                .into_iter()
                .map(|it| (it.agent_id.clone(), it))
                .collect(),
            destroys: stored.unconfirmed_destroys.into_iter().map(|it| (it.agent_id.clone(), it)).collect(),
        })
    }

    pub(crate) fn encode(&self, master_id: Option<&str>) -> Vec<u8> {
        let mut handover = ext::Handover {
            unconfirmed_destroys: self.destroys.values().cloned().collect(),
            is_restored: self.is_restored.then_some(true),
            hostname_exemptions: self.hostname_exemptions.values().cloned().collect(),
            are_hostnames_checked: self.are_hostnames_checked.then_some(true),
            ..ext::Handover::default()
        };
        if handover == ext::Handover::default() {
            return Vec::new();
        }
        handover.master_id = master_id.map(str::to_owned);
        let stored = ext::RegistryHandover { handover: Some(handover) };
        protobuf::encode(&stored)
    }
}

impl Registry {
    /// Returns the DESTROY operations that agents have not confirmed.
    pub fn unconfirmed_destroys(&self) -> impl Iterator<Item = &UnconfirmedDestroys> {
        self.handover.destroys.values()
    }

    pub(crate) fn set_unconfirmed_destroys(&mut self, destroys: UnconfirmedDestroys) -> bool {
        if destroys.destroys.is_empty() {
            return self.handover.destroys.remove(&destroys.agent_id).is_some();
        }
        self.handover.destroys.insert(destroys.agent_id.clone(), destroys);
        true
    }

    /// Returns the agents that may keep a hostname which their certificates lack.
    #[must_use]
    pub fn hostname_exemptions(&self) -> &BTreeMap<AgentId, HostnameExemption> {
        &self.handover.hostname_exemptions
    }

    /// Drops the entries of agents that are neither admitted nor unreachable.
    pub(crate) fn prune_handover(&mut self) {
        let mut handover = std::mem::take(&mut self.handover);
        handover.destroys.retain(|id, _| self.is_known(id));
        handover.hostname_exemptions.retain(|id, _| self.is_known(id));
        self.handover = handover;
    }

    /// Marks this as a copy that the cluster has outlived.
    pub fn mark_restored(&mut self) {
        self.handover.is_restored = true;
    }

    /// Returns whether this is a restored copy whose decisions are not reviewed yet.
    #[must_use]
    pub fn is_restored(&self) -> bool {
        self.handover.is_restored
    }

    /// Returns the machines that are down, or whose maintenance has begun by `now`.
    #[must_use]
    pub fn machines_in_maintenance(&self, now: Time) -> Vec<MachineId> {
        let has_begun = |info: &&MachineInfo| {
            info.mode() == Mode::Down
                || info.unavailability.is_some_and(|window| window.start.nanoseconds <= now.as_nanos())
        };
        let machines = self.contents.machines.iter().flat_map(|list| &list.machines);
        machines.map(|machine| &machine.info).filter(has_begun).map(|info| info.id.clone()).collect()
    }

    /// Drops the decisions of a restored copy that would stop tasks, because those tasks may be newer than the copy.
    /// A drained agent stays deactivated.
    pub(crate) fn review_restored(&mut self, now: Time) -> bool {
        for agent in &mut self.extension.deactivated_agents {
            agent.drain_info = None;
        }
        self.stop_maintenance(&self.machines_in_maintenance(now));
        self.handover.is_restored = false;
        true
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::ext::v1::unconfirmed_destroys::Destroy;
    use mesos_api::v1::MasterInfo;

    use super::*;
    use crate::Operation;

    fn elect(registry: &mut Registry, id: &str) {
        registry
            .apply(Operation::SetMaster(Box::new(MasterInfo { id: id.into(), ..MasterInfo::default() })))
            .unwrap();
    }

    #[test]
    fn handover_outlasts_a_failover_unless_an_older_master_has_led() {
        let mut destroys = UnconfirmedDestroys { agent_id: "agent".into(), ..UnconfirmedDestroys::default() };
        destroys.destroys.push(Destroy::default());
        let mut registry = Registry::new();
        elect(&mut registry, "first");
        registry.apply(Operation::SetUnconfirmedDestroys(destroys)).unwrap();
        registry.mark_restored();
        let mut successor = Registry::decode(&registry.encode()).unwrap();
        elect(&mut successor, "second");
        let decoded = Registry::decode(&successor.encode()).unwrap();
        assert_eq!((decoded.unconfirmed_destroys().count(), decoded.is_restored()), (1, true));

        // An older master replaces its own field, and keeps the unknown one.
        let mut older = Registry::new();
        elect(&mut older, "older");
        let decoded = Registry::decode(&[successor.encode(), older.encode()].concat()).unwrap();
        assert_eq!((decoded.unconfirmed_destroys().count(), decoded.is_restored()), (0, false));
    }
}
