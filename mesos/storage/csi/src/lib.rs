//! Client and server support for the Container Storage Interface (CSI).
//!
//! - [`Plugin`] is a client for plugins of any version from 0.1 to 1.x, using version 1 messages; the request
//!   type selects the call. It retries transient failures, records metrics and rejects invalid responses.
//! - [`Volumes`] manages the lifecycle of a plugin's volumes and checkpoints their state.
//! - [`service`] has the three traits that a plugin written in Rust implements. All of their methods are
//!   optional.
//!
//! ```
//! use libprocess::Node;
//! use libprocess_grpc::{Server, Status};
//! use mesos_api::csi::v1::{
//!     GetPluginCapabilitiesRequest, GetPluginCapabilitiesResponse, GetPluginInfoRequest, GetPluginInfoResponse,
//!     ProbeRequest, ProbeResponse,
//! };
//! use mesos_csi::service::{Identity, IdentityServer};
//! use mesos_csi::{Plugin, PluginOptions, Service};
//!
//! struct Tape;
//!
//! #[mesos_csi::async_trait]
//! impl Identity for Tape {
//!     async fn probe(&self, _: ProbeRequest) -> Result<ProbeResponse, Status> {
//!         Ok(ProbeResponse::default())
//!     }
//!
//!     async fn get_plugin_info(&self, _: GetPluginInfoRequest) -> Result<GetPluginInfoResponse, Status> {
//!         Ok(GetPluginInfoResponse { name: "tape.example.com".into(), ..Default::default() })
//!     }
//!
//!     async fn get_plugin_capabilities(
//!         &self,
//!         _: GetPluginCapabilitiesRequest,
//!     ) -> Result<GetPluginCapabilitiesResponse, Status> {
//!         Ok(GetPluginCapabilitiesResponse::default())
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let directory = tempfile::tempdir()?;
//! # let socket = directory.path().join("csi.sock");
//! let node = Node::builder().start().await?;
//! let server = Server::builder().add_service(IdentityServer::new(Tape)).bind_unix(&socket, &node).await?;
//!
//! let endpoint = format!("unix://{}", socket.display());
//! let plugin = Plugin::connect(&node, &endpoint, Service::Controller, PluginOptions::default()).await?;
//! assert_eq!(plugin.info().name, "tape.example.com");
//! # server.shutdown().await;
//! # node.shutdown().await;
//! # Ok(()) })
//! # }
//! ```

#![forbid(unsafe_code)]

mod calls;
mod capabilities;
mod error;
mod features;
mod legacy;
mod metrics;
mod os;
mod plugin;
mod response;
mod retry;
pub mod service;
mod volumes;
mod wire;

pub use calls::Call;
pub use capabilities::Capabilities;
pub use error::{CallError, ConnectError};
pub use features::Features;
pub use metrics::Metrics;
pub use plugin::{Plugin, PluginOptions};
pub use response::ValidateResponse;
pub use retry::Retry;
pub use tonic::async_trait;
pub use volumes::{
    Frozen, Host, Layout, MOUNT_TIMEOUT, PublishOptions, Secrets, VolumeInfo, Volumes, VolumesError,
    VolumesOptions, boot_id,
};
pub use wire::{Service, Version};
