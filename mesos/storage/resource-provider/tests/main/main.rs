//! Tests of providers connected to a manager over HTTP, as in an agent.

mod disks;
mod protocol;
mod world;
