//! Resource providers, which contribute resources to an agent in addition to the agent's own.
//!
//! - [`Manager`] is the agent side. Providers subscribe to it over HTTP, and it relays messages between them
//!   and the agent.
//! - [`Provider`] and [`start`] are the library for writing a provider. It keeps the provider subscribed and
//!   gives it a [`Driver`].
//! - [`storage`] is the provider for CSI storage, and [`LocalProviders`] runs the providers in an agent's
//!   configuration.
//! - [`ExternalVolumes`] publishes existing CSI volumes for containers, without offering them as resources.
//!
//! ```no_run
//! use libprocess::Node;
//! use mesos_api::v1::resource_provider::call::UpdateState;
//! use mesos_api::v1::resource_provider::event::{
//!     AcknowledgeOperationStatus, ApplyOperation, ReconcileOperations,
//! };
//! use mesos_api::v1::{ResourceProviderId, ResourceProviderInfo};
//! use mesos_resource_provider::{Config, Driver, Provider};
//!
//! /// A provider with no resources.
//! struct Empty;
//!
//! impl Provider for Empty {
//!     fn subscribed(&mut self, driver: &Driver<Self>, _id: ResourceProviderId) {
//!         let resource_version_uuid = [0; 16].into();
//!         driver.update_state(UpdateState { resource_version_uuid, ..UpdateState::default() });
//!     }
//!
//!     fn apply(&mut self, _: &Driver<Self>, _: ApplyOperation) {}
//!     fn acknowledged(&mut self, _: &Driver<Self>, _: AcknowledgeOperationStatus) {}
//!     fn reconcile(&mut self, _: &Driver<Self>, _: ReconcileOperations) {}
//! }
//!
//! # async fn run() -> Result<(), Box<dyn std::error::Error>> {
//! let node = Node::builder().start().await?;
//! let info = ResourceProviderInfo { r#type: "com.example".into(), name: "empty".into(), ..Default::default() };
//! let provider = mesos_resource_provider::start(&node, Config::new("http://127.0.0.1:5051", info), Empty);
//! provider.ended().await;
//! # Ok(()) }
//! ```

#![forbid(unsafe_code)]

mod containers;
mod damage;
mod driver;
mod external;
mod files;
mod host;
mod local;
mod manager;
mod os;
mod profiles;
mod provider;
mod services;
pub mod storage;

pub use containers::Containers;
pub use damage::Damage;
pub use driver::{Config, Driver, start};
pub use external::{ExternalOptions, ExternalVolumes};
pub use host::StorageHost;
pub use local::{ConfigError, LocalOptions, LocalProviders};
pub use manager::{Manager, ProviderState, RemovalError, Report};
pub use profiles::{DiskProfiles, ProfileSource};
pub use provider::Provider;
