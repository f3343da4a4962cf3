//! Elections and groups in a real ZooKeeper, and with one that is none.

mod bad_servers;
mod election;
mod groups;
mod proxy;
mod rig;
mod weak_servers;
