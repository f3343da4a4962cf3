//! A scheduler library for writing Mesos frameworks in Rust.
//!
//! Implement [`Scheduler`] to handle offers and status updates. [`start`] subscribes it to a master over the
//! v1 HTTP API, resubscribes with the assigned framework ID after a disconnection or failover, and
//! acknowledges status updates. Each callback receives a [`Driver`] for sending calls to the master.
//!
//! ```no_run
//! use libprocess::Node;
//! use mesos_api::v1::{FrameworkInfo, Offer, TaskStatus};
//! use mesos_scheduler::{Config, Driver, Scheduler};
//!
//! struct Decliner;
//!
//! impl Scheduler for Decliner {
//!     fn offers(&mut self, driver: &Driver, offers: Vec<Offer>) {
//!         driver.decline(offers.into_iter().map(|offer| offer.id), None);
//!     }
//!
//!     fn update(&mut self, _driver: &Driver, status: TaskStatus) {
//!         println!("{:?}", status.state());
//!     }
//! }
//!
//! # async fn run() -> Result<(), Box<dyn std::error::Error>> {
//! let node = Node::builder().start().await?;
//! let framework = FrameworkInfo { user: "root".into(), name: "decliner".into(), ..Default::default() };
//! let running = mesos_scheduler::start(&node, Config::new("127.0.0.1:5050", framework), Decliner);
//! running.wait().await?;
//! # Ok(()) }
//! ```

#![forbid(unsafe_code)]

mod config;
mod driver;
pub mod inventory;
mod leader;
mod process;
pub mod raw;
mod scheduler;
mod subscription;
mod token;

pub use config::Config;
pub use driver::{Driver, Running};
pub use mesos_auth::Credential;
pub use process::start;
pub use scheduler::Scheduler;
pub use token::Token;
