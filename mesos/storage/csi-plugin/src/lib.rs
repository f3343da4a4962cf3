//! A CSI plugin for node-local storage.
//!
//! A volume is either a directory or an image file. An image contains a file system, or is left unformatted
//! for use as a block device. Directories have no overhead but do not enforce their capacity; images enforce
//! it, but require root and loop devices. The plugin implements the controller and node services and all CSI
//! 1.x features for single-node volumes: snapshots, cloning, expansion and statistics. It runs as
//! `mesos csi-plugin`, and also serves as an example of how to handle each case in the specification.
//!
//! ```
//! use libprocess::Node;
//! use mesos_api::csi::v1::{CreateVolumeRequest, VolumeCapability, volume_capability as how};
//! use mesos_csi::{Plugin, PluginOptions, Service};
//! use mesos_csi_plugin::{LocalPlugin, Options};
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let directory = tempfile::tempdir()?;
//! let node = Node::builder().start().await?;
//! let socket = directory.path().join("csi.sock");
//! let local = LocalPlugin::start(&node, Options::new(directory.path(), "this-machine"), &socket).await?;
//!
//! let endpoint = format!("unix://{}", socket.display());
//! let plugin = Plugin::connect(&node, &endpoint, Service::Controller, PluginOptions::default()).await?;
//! let mut access_mode = how::AccessMode::default();
//! access_mode.set_mode(how::access_mode::Mode::SingleNodeWriter);
//! let mount = how::AccessType::Mount(how::MountVolume::default());
//! let capability = VolumeCapability { access_mode: Some(access_mode), access_type: Some(mount) };
//! let request = CreateVolumeRequest {
//!     name: "data".into(),
//!     volume_capabilities: vec![capability],
//!     ..Default::default()
//! };
//! let volume = plugin.call(request).await?.volume.unwrap_or_default();
//! assert_eq!(volume.capacity_bytes, 1 << 30);
//!
//! local.stop().await;
//! # node.shutdown().await;
//! # Ok(()) })
//! # }
//! ```

#![forbid(unsafe_code)]

mod catalog;
mod commands;
mod controller;
mod copy;
mod damage;
mod identity;
mod item;
mod mounts;
mod node;
mod options;
mod plugin;
mod record;
mod request;
mod store;
mod usage;

pub use damage::Damage;
pub use options::{Backing, Options, PublishBy};
pub use plugin::{LocalPlugin, StartError};
pub use store::LoadError;

/// The plugin name, in the domain name notation that the specification requires.
pub const NAME: &str = "local.csi.mesos.apache.org";
