//! The allocation algorithm, which decides which resources to offer to which frameworks.
//!
//! [`Allocation`] is a pure state machine. It takes events ([`Input`]) together with the current time, and
//! returns actions ([`Output`]). It never reads a clock, and all randomness comes from the seed in its
//! [`Options`]. The crate `mesos-allocator` wraps it in an actor.
//!
//! An allocation run visits the agents that changed, or all agents once per allocation interval. It has three
//! stages:
//!
//! 1. Roles with quota receive their reservations, and unreserved resources up to their guarantee.
//! 2. The remaining resources go to the other roles: first to the role with the smallest dominant share, and
//!    within it to the framework with the smallest. Unreserved resources are held back as headroom for
//!    quotas. An agent whose offers are repeatedly returned unused is occasionally offered to frameworks in
//!    round-robin order.
//! 3. Frameworks on agents with scheduled maintenance receive inverse offers.
//!
//! [`Allocation::explain`] reports why a role is not receiving offers, both as figures and as text. A
//! [`Quota`] guarantees resources to a role and can also limit it.
//!
//! ```
//! use std::collections::{BTreeMap, BTreeSet};
//! use mesos_allocation::{Allocation, Input, Options, Output};
//! use mesos_api::v1::{AgentId, AgentInfo, FrameworkId, FrameworkInfo};
//! use mesos_resources::Resources;
//! use stout::Time;
//!
//! let mut allocation = Allocation::new(Options::default());
//! let mut out = Vec::new();
//! let id = FrameworkId { value: "f".to_owned() };
//! let framework = Input::AddFramework {
//!     id: id.clone(),
//!     info: FrameworkInfo::default(),
//!     used: BTreeMap::new(),
//!     active: true,
//!     suppressed_roles: BTreeSet::new(),
//! };
//! allocation.apply(framework, Time::EPOCH, &mut out);
//! assert!(out.is_empty());
//!
//! let agent = Input::AddAgent {
//!     id: AgentId { value: "a".to_owned() },
//!     info: AgentInfo::default(),
//!     capabilities: vec![],
//!     unavailability: None,
//!     total: Resources::parse("cpus:2;mem:1024", "*")?,
//!     used: BTreeMap::new(),
//! };
//! allocation.apply(agent, Time::EPOCH, &mut out);
//! assert!(matches!(&out[..], [Output::Offers { framework, .. }] if *framework == id));
//! # Ok::<(), mesos_resources::ResourceError>(())
//! ```
#![forbid(unsafe_code)]

mod agent;
mod agents;
mod allocation;
mod constraints;
mod dirty;
mod exclusions;
mod explain;
mod filter;
mod framework;
mod frameworks;
mod input;
mod ledger;
mod minimum;
mod mutation;
mod offers;
mod options;
mod output;
mod quota;
mod quotas;
mod random;
mod ranking;
mod reclaim;
mod role;
mod roles;
mod round_robin;
mod run;
mod table;
mod tally;
#[cfg(test)]
mod tests;
mod tree;

pub use allocation::{Allocation, RoleStatus};
pub use constraints::Constraints;
pub use explain::{Explanation, FrameworkExplanation, FrameworkState, RoleHierarchy, TreeShare};
pub use input::Input;
#[doc(hidden)]
#[cfg(test)]
pub use mutation::Fix;
pub use options::Options;
pub use output::Output;
pub use quotas::Quota;
