//! Registry operations that add, update and remove agents.

use mesos_api::v1::{AgentId, AgentInfo};
use stout::Time;

use crate::registry::time_info;
use crate::{OperationError, Registry};

impl Registry {
    pub(crate) fn admit_agent(&mut self, info: AgentInfo) -> Result<bool, OperationError> {
        let id = id_of(&info)?;
        match self.admitted.insert(id.clone(), stored(info)) {
            true => Ok(true),
            false => Err(OperationError::AlreadyAdmitted(id)),
        }
    }

    pub(crate) fn update_agent(&mut self, info: AgentInfo) -> Result<bool, OperationError> {
        let id = id_of(&info)?;
        self.admitted.update(&id, stored(info)).ok_or(OperationError::NotAdmitted(id))
    }

    pub(crate) fn mark_unreachable(&mut self, id: AgentId, at: Time) -> Result<bool, OperationError> {
        self.remove_agent(&id)?;
        self.unreachable.push(id, time_info(at));
        Ok(true)
    }

    /// Also admits an agent that is in neither list, because it may have been pruned from the unreachable
    /// list.
    pub(crate) fn mark_reachable(&mut self, info: AgentInfo) -> Result<bool, OperationError> {
        let id = id_of(&info)?;
        if self.is_admitted(&id) {
            return Ok(false);
        }
        self.unreachable.remove(&id);
        Ok(self.admitted.insert(id, stored(info)))
    }

    pub(crate) fn remove_agent(&mut self, id: &AgentId) -> Result<(), OperationError> {
        if self.admitted.remove(id) { Ok(()) } else { Err(OperationError::NotAdmitted(id.clone())) }
    }

    pub(crate) fn mark_gone(&mut self, id: AgentId, at: Time) -> Result<bool, OperationError> {
        if self.is_gone(&id) {
            return Err(OperationError::AlreadyGone(id));
        }
        if !self.admitted.remove(&id) && !self.unreachable.remove(&id) {
            return Err(OperationError::Unknown(id));
        }
        self.gone.push(id, time_info(at));
        self.prune_deactivated();
        self.prune_handover();
        Ok(true)
    }

    pub(crate) fn prune(&mut self, unreachable: &[AgentId], gone: &[AgentId]) -> bool {
        let unreachable = unreachable.iter().filter(|id| self.unreachable.remove(id)).count();
        let gone = gone.iter().filter(|id| self.gone.remove(id)).count();
        self.prune_deactivated();
        self.prune_handover();
        unreachable + gone > 0
    }
}

fn id_of(info: &AgentInfo) -> Result<AgentId, OperationError> {
    info.id.clone().ok_or_else(|| OperationError::MissingId(info.hostname.clone()))
}

/// Converts resources to the format that older masters can read. A resource with refined reservations has no
/// such form and is left unchanged.
fn stored(mut info: AgentInfo) -> AgentInfo {
    for resource in &mut info.resources {
        let _ = mesos_resources::format::downgrade(resource);
    }
    info
}
