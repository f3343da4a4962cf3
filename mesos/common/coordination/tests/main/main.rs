//! Tests of elections and groups against real and faulty ZooKeeper servers.

mod bad_servers;
mod degraded_servers;
mod election;
mod fixture;
mod groups;
mod proxy;
mod secured;
