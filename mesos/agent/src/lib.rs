//! The agent daemon as a library.
//!
//! [`Agent::start`] runs an agent on a [`Node`](libprocess::Node). The agent registers with the master,
//! launches executors and sends them tasks, reliably delivers their status updates, and recovers its state
//! after a restart. The decision logic is in [`mesos_workload`]; this crate contains the actor, its message
//! handlers and HTTP endpoints, and the checkpoint I/O.
//!
//! ```no_run
//! use libprocess::Node;
//! use mesos_agent::{Agent, AgentFlags, Parts};
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let node = Agent::prepare(Node::builder()).start().await?;
//! let flags = AgentFlags {
//!     master: "127.0.0.1:5050".parse()?,
//!     work_dir: "/var/lib/mesos-agent".into(),
//!     ..AgentFlags::default()
//! };
//! let agent = Agent::start(&node, flags, Parts::default()).await?;
//! agent.finished().await?;
//! # Ok(())
//! # }
//! ```

#![forbid(unsafe_code)]

mod access;
mod admissions;
mod agent;
mod announcement;
mod checkpoints;
mod claims;
mod connectivity;
mod disk;
mod disk_watch;
mod effects;
mod error;
mod executor_environment;
mod executor_identity;
mod extensions;
mod external_volumes;
mod fetcher;
pub mod flags;
mod freeze;
mod gc;
mod health;
mod host_resources;
mod http;
mod job_queues;
mod latest_destroy;
mod launcher;
mod logger;
mod metrics;
mod os;
mod oversubscription;
mod process;
mod providers;
mod recovery;
mod registration;
mod runs;
mod sandbox;
mod secret_store;
mod security;
mod start;
mod task_status;
mod updates;
mod usage;
mod v0;
mod volume_locks;
mod volumes;

pub use agent::{Agent, AgentFailed};
pub use error::StartError;
pub use flags::{AgentFlags, IGNORED_FLAGS};
pub use mesos_containerizer_api::Helper;
pub use mesos_workload::Program;
pub use start::Parts;
