//! Batched writes to the registry.
//!
//! A [`Registrar`] owns the registry of the leading master. It reads the registry once, records the master as
//! its leader, and then applies [operations](mesos_registry::Operation) to it. Only one write is in flight at
//! a time, and operations that arrive meanwhile are batched into the next.
//!
//! ```
//! use mesos_api::v1::MasterInfo;
//! use mesos_registrar::{InMemoryStorage, Options, Registrar};
//! use mesos_registry::Operation;
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let node = libprocess::Node::builder().start().await?;
//! let registrar = Registrar::start(&node, InMemoryStorage::default(), Options::default());
//! let registry = registrar.recover(MasterInfo::default()).await?;
//! assert_eq!(registry.agent_count(), 0);
//! let mutated = registrar.apply(Operation::RemoveQuota("role".to_owned())).await?;
//! assert_eq!(mutated, Ok(false)); // The role had no quota.
//! # Ok(())
//! # }
//! ```

#![forbid(unsafe_code)]

mod metrics;
mod process;
mod registrar;
mod storage;
#[cfg(test)]
mod tests;

pub use registrar::{Options, Registrar};
pub use storage::{InMemoryStorage, Stall, StateStorage, Storage, Stored};
