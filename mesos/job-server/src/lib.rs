//! The server of the job framework, which `mesos job serve` runs.
//!
//! It is an ordinary framework. `mesos-jobs` makes the decisions, and one actor connects that model to the
//! scheduler library, the replicated log and the HTTP API.
//!
//! ```no_run
//! use mesos_job_server::{Flags, Server};
//!
//! # async fn run() -> Result<(), libprocess::Failure> {
//! let flags = Flags { work_dir: "/var/lib/mesos-jobs".into(), ..Flags::default() };
//! let node = flags.node()?.start().await?;
//! let server = Server::start(&node, &flags)?;
//! eprintln!("stopped: {}", server.failed().await);
//! # Ok(()) }
//! ```

#![forbid(unsafe_code)]

mod access;
mod api;
mod connection;
mod feed;
mod flags;
mod journal;
mod leader;
mod metrics;
mod permissions;
mod process;
mod response;
mod server;
mod setup;

pub use connection::{Connection, Connector, Events, InventoryReader};
pub use flags::{DEFAULT_PORT, Flags};
pub use mesos_coordination::Election;
pub use metrics::METRICS;
pub use server::{Parts, Rejection, Server};
pub use setup::LOG_DIRECTORY;
