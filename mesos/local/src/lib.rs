//! An in-process cluster: a master and agents, each on its own libprocess node.
//!
//! They communicate with each other and with clients as if they ran on separate machines. Only executors and
//! their tasks are separate OS processes. The embedding program must therefore be able to run as a helper:
//! its `main` must call [`helpers::dispatch`] first.
//!
//! ```no_run
//! use std::process::ExitCode;
//!
//! fn main() -> ExitCode {
//!     if let Some(code) = mesos_local::helpers::dispatch() {
//!         return code;
//!     }
//!     let runtime = tokio::runtime::Runtime::new().unwrap();
//!     runtime.block_on(async {
//!         let cluster = mesos_local::Cluster::start(mesos_local::Options::new("/tmp/cluster")).await.unwrap();
//!         println!("a master listens at {}", cluster.master());
//!         cluster.shutdown().await;
//!     });
//!     ExitCode::SUCCESS
//! }
//! ```

#![forbid(unsafe_code)]

mod capacity;
mod cluster;
pub mod helpers;
mod os;

pub use cluster::{Cluster, Options, StartError};
