//! Shared support code for the Mesos benchmarks.

#![forbid(unsafe_code)]

pub mod agents;
pub mod child;
pub mod master;
pub mod resources;
pub mod synthetic;
