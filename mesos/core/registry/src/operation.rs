//! Operations on the registry.

use std::sync::Arc;

use mesos_api::ext::v1::{FrameworkOwner, StoredSecret, UnconfirmedDestroys, VolumeOwner};
use mesos_api::v1::maintenance::Schedule;
use mesos_api::v1::{AgentId, AgentInfo, DrainInfo, FrameworkId, MachineId, MasterInfo, WeightInfo};
use stout::Time;

use crate::{Registry, RoleQuota, SecretKey};

/// One change to the registry.
#[derive(Clone, Debug, PartialEq)]
pub enum Operation {
    /// Records the newly elected master.
    SetMaster(Box<MasterInfo>),
    /// Admits a new agent.
    AdmitAgent(Arc<AgentInfo>),
    /// Updates the info of an admitted agent that reregistered.
    UpdateAgent(Arc<AgentInfo>),
    /// Marks an admitted agent as unreachable.
    MarkUnreachable {
        /// The agent.
        id: AgentId,
        /// The time at which it became unreachable.
        at: Time,
    },
    /// Readmits an agent that was unreachable or has been pruned.
    MarkReachable(Arc<AgentInfo>),
    /// Permanently removes an admitted agent.
    RemoveAgent(AgentId),
    /// Marks an admitted or unreachable agent as permanently gone, at an operator's request.
    MarkGone {
        /// The agent.
        id: AgentId,
        /// The time of the request.
        at: Time,
    },
    /// Blocks new tasks on an admitted or unreachable agent until it is reactivated.
    DeactivateAgent {
        /// The agent.
        id: AgentId,
        /// The drain settings, if the agent is also to be drained.
        drain: Option<DrainInfo>,
    },
    /// Records that a draining agent has no tasks left. Skipped if the agent is no longer draining.
    MarkDrained(AgentId),
    /// Reactivates a deactivated agent.
    ReactivateAgent(AgentId),
    /// Removes agents from the unreachable and gone lists. Agents that are not in the list are skipped,
    /// because they may have reregistered in the meantime.
    Prune {
        /// The unreachable agents to remove.
        unreachable: Vec<AgentId>,
        /// The gone agents to remove.
        gone: Vec<AgentId>,
    },
    /// Sets the quotas of the given roles and leaves other roles unchanged. An empty quota is removed.
    UpdateQuotas(Vec<RoleQuota>),
    /// Removes the quota of a role.
    RemoveQuota(String),
    /// Sets the weights of the given roles and leaves other roles unchanged.
    UpdateWeights(Vec<WeightInfo>),
    /// Replaces the maintenance schedule. Newly scheduled machines start draining, and machines that are no
    /// longer scheduled are up.
    UpdateSchedule(Schedule),
    /// Marks the machines as down.
    StartMaintenance(Vec<MachineId>),
    /// Marks the machines as up and removes them from the schedule.
    StopMaintenance(Vec<MachineId>),
    /// Replaces the given owners of CSI volumes. One that has no claims and is not creating volumes is removed.
    UpdateVolumeOwners(Vec<Arc<VolumeOwner>>),
    /// Records the principal that a framework belongs to.
    SetFrameworkOwner(FrameworkOwner),
    /// Forgets the owners of frameworks.
    RemoveFrameworkOwners(Vec<FrameworkId>),
    /// Creates or replaces a secret.
    SetSecret(Arc<StoredSecret>),
    /// Removes a secret.
    RemoveSecret(SecretKey),
    /// Replaces the DESTROY operations that an agent has not confirmed.
    SetUnconfirmedDestroys(UnconfirmedDestroys),
    /// Ends the drains of a restored copy, and its maintenance that has begun by this time.
    ReviewRestored(Time),
}

/// The reason an operation cannot be applied to the registry.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum OperationError {
    /// The agent's info has no ID.
    #[error("the agent on host '{0}' has no id")]
    MissingId(String),
    /// The agent is already admitted.
    #[error("agent '{}' is already admitted", .0.value)]
    AlreadyAdmitted(AgentId),
    /// The agent is not admitted.
    #[error("agent '{}' is not admitted", .0.value)]
    NotAdmitted(AgentId),
    /// The agent is already marked as gone.
    #[error("agent '{}' is already marked as gone", .0.value)]
    AlreadyGone(AgentId),
    /// The agent is neither admitted nor unreachable.
    #[error("agent '{}' is neither admitted nor unreachable", .0.value)]
    Unknown(AgentId),
}

impl Registry {
    /// Applies the operation and returns whether the registry changed.
    ///
    /// # Errors
    ///
    /// Fails if the operation conflicts with the current contents. The registry is then unchanged.
    pub fn apply(&mut self, operation: Operation) -> Result<bool, OperationError> {
        match operation {
            Operation::SetMaster(info) => Ok(self.set_master(*info)),
            Operation::AdmitAgent(info) => self.admit_agent(Arc::unwrap_or_clone(info)),
            Operation::UpdateAgent(info) => self.update_agent(Arc::unwrap_or_clone(info)),
            Operation::MarkUnreachable { id, at } => self.mark_unreachable(id, at),
            Operation::MarkReachable(info) => self.mark_reachable(Arc::unwrap_or_clone(info)),
            Operation::RemoveAgent(id) => {
                self.remove_agent(&id)?;
                self.prune_deactivated();
                self.prune_handover();
                Ok(true)
            }
            Operation::MarkGone { id, at } => self.mark_gone(id, at),
            Operation::DeactivateAgent { id, drain } => self.deactivate_agent(id, drain),
            Operation::MarkDrained(id) => Ok(self.mark_drained(&id)),
            Operation::ReactivateAgent(id) => Ok(self.reactivate_agent(&id)),
            Operation::Prune { unreachable, gone } => Ok(self.prune(&unreachable, &gone)),
            Operation::UpdateQuotas(quotas) => Ok(self.update_quotas(&quotas)),
            Operation::RemoveQuota(role) => Ok(self.remove_quota(&role)),
            Operation::UpdateWeights(infos) => Ok(self.update_weights(infos)),
            Operation::UpdateSchedule(schedule) => Ok(self.update_schedule(schedule)),
            Operation::StartMaintenance(machines) => Ok(self.start_maintenance(&machines)),
            Operation::StopMaintenance(machines) => Ok(self.stop_maintenance(&machines)),
            Operation::UpdateVolumeOwners(owners) => Ok(self.update_volume_owners(owners)),
            Operation::SetFrameworkOwner(owner) => Ok(self.tenants.set_owner(owner)),
            Operation::RemoveFrameworkOwners(frameworks) => Ok(self.tenants.remove_owners(&frameworks)),
            Operation::SetSecret(secret) => Ok(self.tenants.set_secret(secret)),
            Operation::RemoveSecret(key) => Ok(self.tenants.remove_secret(&key)),
            Operation::SetUnconfirmedDestroys(destroys) => Ok(self.set_unconfirmed_destroys(destroys)),
            Operation::ReviewRestored(now) => Ok(self.review_restored(now)),
        }
    }
}
