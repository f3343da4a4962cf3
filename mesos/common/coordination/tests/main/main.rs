//! Tests of elections and groups against real and faulty ZooKeeper servers.

mod bad_servers;
mod election;
mod groups;
mod proxy;
mod rig;
mod weak_servers;
