//! [`Storage`](mesos_state::Storage) in ZooKeeper and LevelDB, in the formats of the Apache Mesos state library.
//!
//! Both store each variable as a `mesos.internal.state.Entry` under its name.
#![forbid(unsafe_code)]

mod entry;
mod leveldb;
mod zookeeper;

pub use leveldb::LevelDbStorage;
pub use zookeeper::{ZooKeeperOptions, ZooKeeperStorage};
