//! The agent's state machine: executors, tasks, checkpoints and recovery.
//!
//! [`Workload`] holds an agent's state and makes its decisions. Its entry point is [`Workload::apply`], which
//! takes an [`Input`] (a message from the master, a call from an executor, a container termination or a
//! timer) and produces [`Effect`]s for the caller to execute in order. It does not spawn processes, do I/O or
//! read a clock, so any launch, kill or recovery scenario can be replayed from a list of inputs.
//!
//! - [`model`]: the state of frameworks, executors and tasks;
//! - [`events`]: inputs and effects;
//! - [`paths`] and [`records`]: the locations and contents of checkpoints;
//! - [`registration`]: registration with the master, which is a state machine of its own;
//! - [`recovery`]: recovery after a restart;
//! - [`compatible`]: the configuration changes that are permitted across a restart;
//! - [`attributes`]: parsing of agent attributes;
//! - [`gc`]: the garbage collection schedule.
//!
//! ```
//! use mesos_api::v1::{AgentId, AgentInfo};
//! use mesos_workload::{Effect, Input, Options, Phase, Workload};
//! use stout::Time;
//!
//! let info = AgentInfo { hostname: "host".into(), ..AgentInfo::default() };
//! let mut workload = Workload::new(Options::new("/var/lib/mesos", "10.0.0.1:5051"), info, [7; 32]);
//! let mut effects: Vec<Effect> = Vec::new();
//!
//! // There are no recovered executors to wait for.
//! assert!(!workload.reconnect(&mut effects));
//! workload.apply(Input::Registered(AgentId { value: "S0".into() }), Time::EPOCH, &mut effects);
//! assert_eq!(workload.phase(), Phase::Running);
//! ```

#![forbid(unsafe_code)]

pub mod attributes;
pub mod command;
pub mod compatible;
pub mod conditions;
mod drain;
pub mod environment;
mod evacuation;
pub mod events;
mod executors;
pub mod gc;
mod ids;
mod kill;
mod launch;
pub mod model;
mod operations;
mod options;
mod oversubscription;
pub mod paths;
pub mod pressure;
mod providers;
mod reconfiguration;
pub mod records;
pub mod recovery;
pub mod registration;
mod reregistration;
mod resources;
pub mod sizes;
mod sync;
mod terminal_status;
mod updates;
mod workload;

#[cfg(test)]
mod tests;

pub use drain::Drain;
pub use events::{
    Count, Effect, Garbage, Input, Launch, LaunchError, PrepareError, Refusal, RunKey, Shrink, Subscription,
    Termination, VolumeRemoval,
};
pub use model::{Executor, ExecutorState, Framework, Link};
pub use options::{LateExecutors, Options, Program, RECOVERY_TIMEOUT, REREGISTRATION_WAIT};
pub use paths::Layout;
pub use providers::{ProviderState, ToProvider};
pub use records::File;
pub use registration::RegistrationMessage;
pub use resources::framework_roles;
pub use sync::{SYNC_RETRY_WAIT, Sync, volume_changes};
pub use workload::{Phase, Workload};
