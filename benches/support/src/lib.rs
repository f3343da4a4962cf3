//! What the benchmarks of Mesos share.

#![forbid(unsafe_code)]

pub mod child;
pub mod master;
pub mod resources;
pub mod returning;
