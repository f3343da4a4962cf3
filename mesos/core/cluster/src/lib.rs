//! The master's model of the cluster: frameworks, agents, tasks and offers.
//!
//! [`Cluster`] is a state machine that holds all of the master's state and makes all of its decisions. It has
//! no clock and performs no network or disk I/O. The master actor that drives it passes in each event as an
//! [`Input`] and performs the resulting [`Effect`]s:
//!
//! ```
//! use mesos_api::v1::MasterInfo;
//! use mesos_cluster::{Cluster, Input, Options};
//! use stout::Time;
//!
//! let mut cluster = Cluster::new(Options::new(MasterInfo::default()));
//! let mut effects = Vec::new();
//! cluster.apply(Input::Recovered(Box::default()), Time::EPOCH, &mut effects);
//! assert!(!effects.is_empty()); // initialize the allocator, start the timers
//! ```
//!
//! # Overview
//!
//! - The state consists of [`Framework`]s, [`Agent`]s, [`Task`]s and [`Offer`]s, held in a [`Snapshot`] that
//!   is immutable and cheap to take. `operator::view` converts them to operator API responses.
//! - `agents`, `frameworks`, `offers`, `tasks`, `operations` and `operator` each contain the entities and
//!   state transitions of one area.
//! - [`validation`] contains the rules for external input.
//! - `accounting` is the only module that counts resources.
//!
//! Authorization requests and registry writes are emitted as effects, and their results come back as inputs
//! with the same [`Token`]. The `pending` module keeps the state that is waiting for those results.
#![forbid(unsafe_code)]

mod accounting;
mod agents;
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
mod resource_limits;
mod snapshot;
mod step;
mod support;
mod tasks;
#[cfg(test)]
mod testing;
pub mod validation;
mod volume_admission;
mod volume_owners;

pub use agents::agent::{Agent, AgentState, Machine};
pub use agents::announcement::Announcement;
pub use agents::report::{AgentReport, ReportReader};
pub use capabilities::{AgentCapabilities, FrameworkCapabilities};
pub use cluster::Cluster;
pub use connection::{AgentPeer, ConnectionId, RequestId, SchedulerPeer, Token};
pub use counters::{Counters, TaskEnd};
pub use effect::{Effect, Level, OperatorError, ToAgent};
pub use frameworks::event::{HEARTBEAT_INTERVAL_SECONDS, SchedulerEvent};
pub use frameworks::framework::{Framework, FrameworkState, roles_of};
pub use frameworks::inventory::TaskDetail;
pub use input::{FromAgent, Input, OperatorAction, Subscribe, Timer};
pub use mesos_registry::{Registry, RoleQuota};
pub use offers::agent_fields::AgentFields;
pub use offers::offer::{Offer, OfferNumber};
pub use operator::drain::Deactivation;
pub use operator::observation::Observation;
pub use options::{Options, RemovalRate};
pub use snapshot::{MachineState, Snapshot, TaskStates};
pub use support::history::History;
pub use support::id_map::{IdMap, IdSet};
pub use tasks::task::{STATUS_HISTORY_MAX, Task, is_removable};
