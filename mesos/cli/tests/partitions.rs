//! Network partition tests. Masters, agents and log replicas run on separate simulated machines, and packets
//! between them are dropped silently.

mod agents;
mod masters;
mod replicas;
mod testbed;
