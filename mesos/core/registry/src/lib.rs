//! The master's registry and the operations on it.
//!
//! The registry is the master state that must survive a failover: admitted, unreachable and gone agents,
//! quotas, weights, maintenance, secrets, and the owners of frameworks and volumes. [`Registry`] holds the
//! state and [`Operation`] lists the possible changes.
//! This crate is independent of how the registry is stored.
//!
//! ```
//! use mesos_api::v1::{AgentId, AgentInfo};
//! use mesos_registry::{Operation, OperationError, Registry};
//! use stout::Time;
//!
//! let id = AgentId { value: "agent-1".to_owned() };
//! let info = AgentInfo { hostname: "host".to_owned(), id: Some(id.clone()), ..Default::default() };
//!
//! let mut registry = Registry::new();
//! assert_eq!(registry.apply(Operation::AdmitAgent(info.clone().into())), Ok(true));
//! assert_eq!(registry.apply(Operation::MarkUnreachable { id: id.clone(), at: Time::EPOCH }), Ok(true));
//! assert_eq!(registry.apply(Operation::MarkReachable(info.clone().into())), Ok(true));
//! assert_eq!(registry.apply(Operation::MarkReachable(info.into())), Ok(false)); // nothing to do
//! assert_eq!(registry.apply(Operation::RemoveAgent(id.clone())), Ok(true));
//! assert_eq!(registry.apply(Operation::RemoveAgent(id.clone())), Err(OperationError::NotAdmitted(id)));
//! # Ok::<(), String>(())
//! ```
//!
//! # Modules
//!
//! - `registry` holds the contents and their encoding; `agent_list` holds the lists of unreachable and gone
//!   agents.
//! - `operation` defines the operations; `agents`, `deactivated`, `maintenance`, `quota`, `tenants`,
//!   `volume_owners` and `weights` implement them.

#![forbid(unsafe_code)]

mod admitted;
mod agent_list;
mod agents;
mod deactivated;
mod handover;
mod maintenance;
mod operation;
mod quota;
mod registry;
mod tenants;
#[cfg(test)]
mod tests;
mod volume_owners;
mod weights;

pub use operation::{Operation, OperationError};
pub use quota::RoleQuota;
pub use quota::from_mesos_config;
pub use registry::MASTER_CAPABILITIES;
pub use registry::Registry;
pub use tenants::{SecretKey, secret_key};
