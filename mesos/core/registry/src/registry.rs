//! The registry's contents and their encoding.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use mesos_api::ext::v1 as ext;
use mesos_api::internal;
use mesos_api::internal::registry::{
    GoneSlave, GoneSlaves, Master, Slave, UnreachableSlave, UnreachableSlaves,
};
use mesos_api::protobuf;
use mesos_api::v1::master_info::capability::Type as Capability;
use mesos_api::v1::{AgentId, MasterInfo, TimeInfo};
use stout::{Time, WireMessage};

use crate::admitted::Admitted;
use crate::agent_list::AgentList;
use crate::deactivated::take_deactivated;
use crate::handover::Handover;
use crate::tenants::Tenants;
use crate::volume_owners::StoredOwner;

/// The field numbers of [`ext::Registry`], [`ext::RegistryVolumeOwners`], [`ext::RegistryTenants`] and
/// [`ext::RegistryHandover`].
const EXTENSION_FIELDS: RangeInclusive<u32> = 50_001..=50_006;

/// The capabilities of this master, and therefore those that a registry may require.
pub const MASTER_CAPABILITIES: [Capability; 3] =
    [Capability::AgentUpdate, Capability::AgentDraining, Capability::QuotaV2];

/// The registry of one cluster.
#[derive(Clone, Debug, Default)]
pub struct Registry {
    /// Everything except the agents, in stored form.
    pub(crate) contents: internal::Registry,
    /// The extension fields that the Mesos format lacks.
    pub(crate) extension: ext::Registry,
    /// Encoded fields from later Mesos versions that neither message defines.
    unknown: Vec<u8>,
    /// Resources are stored, where possible, in the format that masters without reservation refinement can
    /// read.
    pub(crate) admitted: Admitted,
    pub(crate) unreachable: AgentList,
    pub(crate) gone: AgentList,
    /// The owners of CSI volumes, by ID.
    pub(crate) volume_owners: BTreeMap<String, StoredOwner>,
    pub(crate) tenants: Tenants,
    pub(crate) handover: Handover,
}

impl Registry {
    /// Creates an empty registry.
    #[must_use]
    pub fn new() -> Registry {
        Registry::default()
    }

    /// Builds a registry from its stored protobuf message.
    ///
    /// # Errors
    ///
    /// Fails if an agent has no ID or appears twice, or if the registry requires an unknown capability.
    pub fn from_proto(mut contents: internal::Registry) -> Result<Registry, String> {
        check_capabilities(&contents)?;
        let deactivated_agents = take_deactivated(&mut contents);
        let unreachable = contents.unreachable.take().unwrap_or_default();
        let gone = contents.gone.take().unwrap_or_default();
        let mut admitted = Admitted::default();
        for Slave { info, .. } in contents.slaves.take().unwrap_or_default().slaves {
            let id =
                info.id.clone().ok_or_else(|| format!("the agent on host '{}' has no id", info.hostname))?;
            if !admitted.insert(id.clone(), info) {
                return Err(format!("duplicate agent id '{}'", id.value));
            }
        }
        Ok(Registry {
            contents,
            admitted,
            extension: ext::Registry { deactivated_agents, ..ext::Registry::default() },
            unknown: Vec::new(),
            volume_owners: BTreeMap::new(),
            tenants: Tenants::default(),
            handover: Handover::default(),
            unreachable: unreachable.slaves.into_iter().map(|agent| (agent.id, agent.timestamp)).collect(),
            gone: gone.slaves.into_iter().map(|agent| (agent.id, agent.timestamp)).collect(),
        })
    }

    /// Decodes the output of [`encode`](Self::encode). Empty input yields an empty registry.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are not a valid registry.
    pub fn decode(bytes: &[u8]) -> Result<Registry, String> {
        let mut registry = Registry::from_proto(internal::Registry::decode_wire(bytes)?)?;
        let extension = protobuf::decode(bytes).map_err(|error| protobuf::describe(&error))?;
        for agent in std::mem::replace(&mut registry.extension, extension).deactivated_agents {
            registry.deactivate_agent(agent.agent_id, agent.drain_info).map_err(|error| error.to_string())?;
        }
        let owners: ext::RegistryVolumeOwners =
            protobuf::decode(bytes).map_err(|error| protobuf::describe(&error))?;
        registry.update_volume_owners(owners.volume_owners.into_iter().map(Arc::new));
        registry.tenants = Tenants::decode(bytes)?;
        registry.handover = Handover::decode(bytes, registry.master_id())?;
        registry.unknown = protobuf::unknown_fields(bytes, |number| {
            (1..=11).contains(&number) || EXTENSION_FIELDS.contains(&number)
        });
        registry.prune_outdated_quotas();
        registry.prune_deactivated();
        Ok(registry)
    }

    /// Encodes the registry for storage.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        // Concatenating the encoded parts of a protobuf message yields the encoding of the whole.
        let mut bytes = self.contents.encode_wire();
        let mut rest = self.lost().encode_wire();
        rest.extend(protobuf::encode(&self.extension));
        self.volume_owners.values().for_each(|owner| rest.extend_from_slice(&owner.bytes));
        rest.extend(self.tenants.encode());
        rest.extend(self.handover.encode(self.master_id()));
        rest.extend(&self.unknown);
        // The agents take megabytes, so they are copied only once. With a rounded size, the allocator can reuse
        // the previous buffer of a registry that grows with each write.
        let length = bytes.len() + self.admitted.encoded_bytes_max() + rest.len();
        bytes.reserve_exact(length.next_power_of_two() - bytes.len());
        self.admitted.encode_into(&mut bytes);
        bytes.extend(rest);
        bytes
    }

    /// Returns the contents in stored form.
    #[must_use]
    pub fn to_proto(&self) -> internal::Registry {
        let lost = self.lost();
        internal::Registry {
            slaves: self.admitted.to_proto(),
            unreachable: lost.unreachable,
            gone: lost.gone,
            ..self.contents.clone()
        }
    }

    /// Returns the contents with all resources upgraded to the reservation refinement format, which the rest
    /// of the master uses.
    #[must_use]
    pub fn to_upgraded_proto(&self) -> internal::Registry {
        let mut contents = self.to_proto();
        for Slave { info, .. } in contents.slaves.iter_mut().flat_map(|list| &mut list.slaves) {
            info.resources.iter_mut().for_each(mesos_resources::format::upgrade);
        }
        contents
    }

    /// Returns the most recently elected master.
    #[must_use]
    pub fn master(&self) -> Option<&MasterInfo> {
        self.contents.master.as_ref().map(|master| &master.info)
    }

    fn master_id(&self) -> Option<&str> {
        self.master().map(|info| info.id.as_str())
    }

    /// Returns the number of admitted agents.
    #[must_use]
    pub fn agent_count(&self) -> usize {
        self.admitted.len()
    }

    /// Returns whether the agent is admitted.
    #[must_use]
    pub fn is_admitted(&self, id: &AgentId) -> bool {
        self.admitted.contains(id)
    }

    /// Returns whether the agent is unreachable.
    #[must_use]
    pub fn is_unreachable(&self, id: &AgentId) -> bool {
        self.unreachable.contains(id)
    }

    /// Returns whether the agent is marked as gone.
    #[must_use]
    pub fn is_gone(&self, id: &AgentId) -> bool {
        self.gone.contains(id)
    }

    pub(crate) fn set_master(&mut self, info: MasterInfo) -> bool {
        self.contents.master = Some(Master { info });
        // Always force a write: a master may lead only if it can write the registry.
        true
    }

    /// Returns a partial registry that holds only the unreachable and gone agents.
    fn lost(&self) -> internal::Registry {
        let unreachable = self.unreachable.iter().cloned();
        let gone = self.gone.iter().cloned();
        internal::Registry {
            unreachable: (!self.unreachable.is_empty()).then(|| UnreachableSlaves {
                slaves: unreachable
                    .map(|(id, timestamp)| UnreachableSlave { id, timestamp, ..Default::default() })
                    .collect(),
            }),
            gone: (!self.gone.is_empty()).then(|| GoneSlaves {
                slaves: gone.map(|(id, timestamp)| GoneSlave { id, timestamp }).collect(),
            }),
            ..Default::default()
        }
    }
}

pub(crate) fn time_info(time: Time) -> TimeInfo {
    TimeInfo { nanoseconds: time.as_nanos() }
}

fn check_capabilities(contents: &internal::Registry) -> Result<(), String> {
    let required = contents.minimum_capabilities.iter().map(|it| it.capability.as_str());
    let missing: Vec<_> =
        required.filter(|name| MASTER_CAPABILITIES.iter().all(|it| it.as_str_name() != *name)).collect();
    if missing.is_empty() {
        return Ok(());
    }
    Err(format!(
        "the registry requires capabilities that this master lacks: {}; stop using those features with the \
         master that wrote it",
        missing.join(", ")
    ))
}
