//! What can be done to a registry.

use std::sync::Arc;

use mesos_api::v1::maintenance::Schedule;
use mesos_api::v1::{AgentId, AgentInfo, DrainInfo, MachineId, MasterInfo, WeightInfo};
use stout::Time;

use crate::{Registry, RoleQuota};

/// One change to the registry.
#[derive(Clone, Debug, PartialEq)]
pub enum Operation {
    /// A master was elected.
    SetMaster(Box<MasterInfo>),
    /// A new agent joins.
    AdmitAgent(Arc<AgentInfo>),
    /// An admitted agent comes back with another description.
    UpdateAgent(Arc<AgentInfo>),
    /// An admitted agent is lost.
    MarkUnreachable {
        /// Which.
        id: AgentId,
        /// When it was lost.
        at: Time,
    },
    /// An agent is back: a lost one, or one that was forgotten.
    MarkReachable(Arc<AgentInfo>),
    /// An admitted agent leaves for good.
    RemoveAgent(AgentId),
    /// An operator says that an admitted or lost agent will never come back.
    MarkGone {
        /// Which.
        id: AgentId,
        /// When the operator said so.
        at: Time,
    },
    /// Nothing new may run on an admitted or lost agent, until it is reactivated.
    DeactivateAgent {
        /// Which.
        id: AgentId,
        /// How what runs there is ended, if it is.
        drain: Option<DrainInfo>,
    },
    /// Nothing is left on an agent that is being drained. Skipped if it is not, any more.
    MarkDrained(AgentId),
    /// An agent is as good as any other again.
    ReactivateAgent(AgentId),
    /// Forget agents. Those that are not in the list named are skipped: they may have come back
    /// meanwhile.
    Prune {
        /// Lost agents to forget.
        unreachable: Vec<AgentId>,
        /// Gone agents to forget.
        gone: Vec<AgentId>,
    },
    /// Set the quotas of roles; those of other roles stay. One that is none is removed.
    UpdateQuotas(Vec<RoleQuota>),
    /// Remove the quota of a role.
    RemoveQuota(String),
    /// Set the weights of roles; those of other roles stay.
    UpdateWeights(Vec<WeightInfo>),
    /// Replace the maintenance schedule: machines that are new in it begin to drain, those that
    /// are no longer in it are up.
    UpdateSchedule(Schedule),
    /// These machines go down.
    StartMaintenance(Vec<MachineId>),
    /// These machines are up again and leave the schedule.
    StopMaintenance(Vec<MachineId>),
}

/// Why an operation does not fit the registry.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum OperationError {
    /// The description of an agent lacks its id.
    #[error("the agent on host '{0}' has no id")]
    MissingId(String),
    /// The agent is admitted already.
    #[error("agent '{}' is already admitted", .0.value)]
    AlreadyAdmitted(AgentId),
    /// The agent is not admitted.
    #[error("agent '{}' is not admitted", .0.value)]
    NotAdmitted(AgentId),
    /// The agent was marked gone before.
    #[error("agent '{}' is already marked as gone", .0.value)]
    AlreadyGone(AgentId),
    /// The agent is neither admitted nor unreachable.
    #[error("agent '{}' is neither admitted nor unreachable", .0.value)]
    Unknown(AgentId),
}

impl Registry {
    /// Does the operation and says whether that changed anything.
    ///
    /// # Errors
    ///
    /// The operation does not fit what is there; nothing was changed.
    pub fn apply(&mut self, operation: Operation) -> Result<bool, OperationError> {
        match operation {
            Operation::SetMaster(info) => Ok(self.set_master(*info)),
            Operation::AdmitAgent(info) => self.admit_agent(Arc::unwrap_or_clone(info)),
            Operation::UpdateAgent(info) => self.update_agent(Arc::unwrap_or_clone(info)),
            Operation::MarkUnreachable { id, at } => self.mark_unreachable(id, at),
            Operation::MarkReachable(info) => self.mark_reachable(Arc::unwrap_or_clone(info)),
            Operation::RemoveAgent(id) => {
                self.remove_agent(&id)?;
                self.forget_deactivated();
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
        }
    }
}
