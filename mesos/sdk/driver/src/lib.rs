//! Scheduler and executor drivers for the v0 protocol, with the behavior of the Apache Mesos drivers.
//!
//! A driver is a handle for calls, which never wait for the network, and a blocking iterator of [`Events`].
//! New frameworks should prefer `mesos-scheduler` and `mesos-executor`, which need no listening port.
//!
//! Build the node with [`simplex`](libprocess::NodeBuilder::simplex). Otherwise it exchanges heartbeats with a
//! daemon of the secure profile, and gives up its link after 20 seconds of silence.
//!
//! ```no_run
//! use mesos_driver::{SchedulerConfig, SchedulerDriver, SchedulerEvent};
//!
//! # fn example(node: libprocess::Node, framework: mesos_api::v1::FrameworkInfo) -> Result<(), String> {
//! let (driver, events) = SchedulerDriver::new(&node, SchedulerConfig::new("zk://zookeeper/mesos", framework));
//! driver.start()?;
//! for event in events {
//!     if let SchedulerEvent::Offers(offers) = event {
//!         println!("{} offers", offers.len());
//!         driver.stop(false);
//!     }
//! }
//! # Ok(())
//! # }
//! ```
#![forbid(unsafe_code)]

mod executor;
mod lifecycle;
mod scheduler;
mod v1_adapter;

pub use executor::{ExecutorConfig, ExecutorDriver, ExecutorEvent};
pub use lifecycle::Events;
pub use mesos_api::v1::Status;
pub use scheduler::{SchedulerConfig, SchedulerDriver, SchedulerEvent};
pub use v1_adapter::{V1Adapter, V1Notifications};
