//! The model of a master: frameworks, agents, tasks, offers.
//!
//! [`Cluster`] knows everything a master knows and makes every decision that a
//! master makes; it has no clock, no connections and no disk. What happens comes
//! in as an [`Input`], what is to be done comes out as [`Effect`]s:
//!
//! ```
//! use mesos_api::v1::MasterInfo;
//! use mesos_cluster::{Cluster, Input, Options};
//! use stout::Time;
//!
//! let mut cluster = Cluster::new(Options::new(MasterInfo::default()));
//! let mut effects = Vec::new();
//! cluster.apply(Input::Recovered(Box::default()), Time::EPOCH, &mut effects);
//! assert!(!effects.is_empty()); // tell the allocator, start the timers
//! ```
//!
//! # Tour
//!
//! - What there is: [`Framework`], [`Agent`], [`Task`], [`Offer`], all in a
//!   [`Snapshot`] that is cheap to take and never changes. `operator::view` turns them into
//!   the answers of the operator API.
//! - `agents`, `frameworks`, `offers`, `tasks`, `operations` and `operator` hold the entities and the transitions of
//!   one subject each.
//! - [`validation`] holds the rules for what comes from outside.
//! - `accounting` is the only place where resources are counted.
//!
//! Questions to the authorizer and writes to the registry leave as effects and
//! come back as inputs with the same [`Token`]; what waits for them is kept in
//! `pending`.
#![forbid(unsafe_code)]

mod accounting;
mod agents;
mod bounds;
mod capabilities;
mod cluster;
mod connection;
mod counters;
mod effect;
mod frameworks;
mod input;
mod offers;
mod operations;
mod operator;
mod options;
mod pending;
mod snapshot;
mod step;
mod support;
mod tasks;
#[cfg(test)]
mod testing;
pub mod validation;

pub use agents::agent::{Agent, AgentState, Machine};
pub use agents::report::{AgentReport, ReportReader};
pub use capabilities::{AgentCapabilities, FrameworkCapabilities};
pub use cluster::Cluster;
pub use connection::{AgentPeer, ConnectionId, RequestId, SchedulerPeer, Token};
pub use counters::{Counters, TaskEnd};
pub use effect::{Effect, Level, OperatorError, ToAgent};
pub use frameworks::event::{HEARTBEAT_INTERVAL_SECONDS, SchedulerEvent};
pub use frameworks::framework::{Framework, FrameworkState, roles_of};
pub use input::{FromAgent, Input, OperatorAction, Subscribe, Timer};
pub use mesos_registry::{Registry, RoleQuota};
pub use offers::introduction::Introduction;
pub use offers::offer::{Offer, OfferNumber};
pub use operator::drain::Deactivation;
pub use operator::observation::Observation;
pub use options::{Options, RemovalRate};
pub use snapshot::{MachineState, Snapshot, TaskStates};
pub use support::history::History;
pub use support::id_map::{IdMap, IdSet};
pub use tasks::task::{STATUS_HISTORY_MAX, Task, is_removable, is_terminal};
