//! A CSI plugin for the disks of one machine.
//!
//! A volume is a directory, or an image: a file with a file system, or without one for whoever wants a block device.
//! Directories cost nothing and keep to no size; images keep to theirs, and need root and loop devices. The plugin has
//! both services and everything that CSI 1.x has for volumes on one node: snapshots, clones, growing, statistics. It is
//! the command `mesos csi-plugin`, and an example of how a plugin answers in each case that the specification names.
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
mod identity;
mod mounts;
mod node;
mod options;
mod plugin;
mod record;
mod request;
mod store;
mod usage;

pub use options::{Backing, Options, PublishBy};
pub use plugin::{LocalPlugin, StartError};

/// The name of the plugin, as the specification wants it: a domain.
pub const NAME: &str = "local.csi.mesos.apache.org";
