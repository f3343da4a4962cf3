//! The master daemon as a library.
//!
//! A [`Master`] is an actor around the model of `mesos-cluster`: the model decides, the actor tells
//! it what happens (messages of drivers and agents, HTTP calls, broken links, timers, answers of
//! allocator, registrar and authorizer) and does what it says.
//!
//! ```
//! use libprocess::Node;
//! use mesos_master::{Flags, Master};
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let node = Master::prepare(Node::builder()).start().await?;
//! let master = Master::start(&node, Flags::default())?;
//! assert_eq!(master.info().pid(), format!("master@{}", node.address()));
//! node.shutdown().await;
//! # Ok(()) })
//! # }
//! ```
//!
//! # Tour
//!
//! - `process` is the actor, `perform` what it does for the model, `peers` who is at the other end
//!   of the model's connections, `observer` the process that pings one agent.
//! - `election` settles whether the master leads; until it does, all that it does is to send clients to
//!   the one that does.
//! - `access` says who must show who he is; `clients` knows it of drivers and agents, and `throttle` how much they may say.
//! - `v0` takes the messages of drivers and agents, `reports` the long ones of agents that come back; `scheduler_api` and `operator_api` are the v1
//!   APIs, `endpoints` with `state_json` what came before them; `gate` is what every request passes.
//! - `view` is the master at one moment: whoever reads works on one, on another thread. `scribe` has what they want written
//!   out, and `draft` keeps what was written for the last one; `subscribers` tells what happens.
//! - `webui` serves the web page, and passes on what that reads of agents.
//! - `metrics` are the numbers under `master/`, [`Flags`] what a master can be told.

#![forbid(unsafe_code)]

mod access;
mod authorization;
mod clients;
mod components;
mod draft;
mod election;
mod endpoints;
mod extension;
mod flags;
mod form;
mod gate;
mod maintenance;
mod master;
mod metrics;
mod observer;
mod offer_review;
mod operate;
mod operator_api;
mod peers;
mod perform;
mod process;
mod quotas;
mod registry;
mod reports;
mod roles;
mod routes;
mod scheduler_api;
mod scribe;
mod state_json;
mod subscribers;
mod throttle;
mod v0;
mod view;
mod webui;
mod whitelist;

pub use components::{Components, StartAllocator};
pub use election::Election;
pub use flags::Flags;
pub use master::{Master, StartError};
