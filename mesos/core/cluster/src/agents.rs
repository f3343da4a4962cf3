//! Agents: registration, reregistration, recovery after a failover, and removal.

pub(crate) mod agent;
pub(crate) mod announcement;
pub(crate) mod conditions;
pub(crate) mod hostnames;
pub(crate) mod readmission;
pub(crate) mod reconnection;
pub(crate) mod recovery;
pub(crate) mod registration;
pub(crate) mod registry_gc;
pub(crate) mod removal;
pub(crate) mod report;
pub(crate) mod reregistration;
pub(crate) mod transition;
pub(crate) mod unreachable;
pub(crate) mod update;
