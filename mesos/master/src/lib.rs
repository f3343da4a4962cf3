//! The master daemon as a library.
//!
//! A [`Master`] is an actor that wraps the cluster model of `mesos-cluster`. The model makes all decisions.
//! The actor feeds it inputs (messages from drivers and agents, HTTP calls, broken links, timers, and results
//! from the allocator, registrar and authorizer) and performs the effects that it returns.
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
//! # Modules
//!
//! - `process` is the actor, and `effects` performs the model's effects. `peers` maps the model's connection
//!   IDs to their remote ends, and `observer` is the actor that pings one agent. `reachability` admits
//!   only the agents that the master can connect to.
//! - `allocation` and `registry_writer` connect the model to the allocator and the registrar.
//! - `election` handles leader election. A master that is not the leader only redirects clients to the
//!   leader.
//! - `access` configures authentication, `clients` authenticates drivers and agents, and `throttle`
//!   rate-limits their messages.
//! - `v0` handles messages from drivers and agents, and `reregistration` decodes the large messages of
//!   reregistering agents. `scheduler_api` and `operator_api` are the v1 APIs, and `endpoints` and
//!   `state_json` are the older endpoints. `gate` holds the checks that all requests share.
//! - `view` is an immutable snapshot of the master, from which read requests are served on other threads.
//!   `renderer` schedules the rendering of responses, `document` caches their fragments, and `subscribers`
//!   streams events.
//! - `webui` serves the web UI and proxies its requests to agents.
//! - `metrics` provides the metrics under `master/`, and [`Flags`] is the configuration.

#![forbid(unsafe_code)]

mod access;
mod allocation;
mod authorization;
mod clients;
mod components;
mod document;
mod effects;
mod election;
mod endpoints;
mod extension;
mod feature_inference;
mod flags;
mod form;
mod gate;
mod in_order;
mod maintenance;
mod master;
mod metrics;
mod observer;
mod observers;
mod offer_review;
mod operator_actions;
mod operator_api;
mod peers;
mod process;
mod quotas;
mod reachability;
mod registry;
mod registry_writer;
mod renderer;
mod replies;
mod reregistration;
mod roles;
mod routes;
mod scheduler_api;
mod security;
mod state_json;
mod steps;
mod subscribers;
mod throttle;
mod v0;
mod view;
mod views;
mod webui;
mod whitelist;

pub use components::{Components, StartAllocator};
pub use flags::{Flags, IGNORED_FLAGS};
pub use master::{Master, StartError};
pub use mesos_coordination::Election;
