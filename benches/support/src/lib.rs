//! Shared support code for the Mesos benchmarks.

#![forbid(unsafe_code)]

pub mod agents;
pub mod arguments;
pub mod binary;
pub mod child;
pub mod client;
pub mod cluster;
pub mod daemon;
pub mod host;
pub mod master;
pub mod resources;
pub mod shape;
pub mod synthetic;
pub mod usage;
