//! Provisions root file systems from container images: pulls, stores, mounts and removes them.
//!
//! A [`Provisioner`] gives a container the files of an image. It pulls the image from a registry or a
//! directory of archives, stores each layer once for all images that share it, and stacks the layers with a
//! [`Backend`]. A container's files are removed with the container. Unused images are kept until
//! [`Provisioner::prune`] is called or the disk fills up.
//!
//! The agent never handles registry data itself. A separate process downloads and unpacks it, with limits on
//! memory, bytes and file count. That process is a new instance of the agent's own program, whose `main` must
//! first dispatch to [`pull_main`].
//!
//! ```no_run
//! use libprocess::Node;
//! use mesos_api::v1::{ContainerId, Image, image};
//! use mesos_provisioner::{Options, Provisioner, pull_main};
//!
//! fn main() -> std::process::ExitCode {
//!     let mut arguments = std::env::args_os().skip(1);
//!     if arguments.next().is_some_and(|command| command == "image-pull") {
//!         return pull_main(arguments.collect());
//!     }
//!     tokio::runtime::Runtime::new().unwrap().block_on(async {
//!         let node = Node::builder().start().await?;
//!         let provisioner = Provisioner::start(&node, Options::new("/var/lib/images", "/var/lib/provisioner")).await?;
//!         provisioner.recover(Vec::new()).await?;
//!
//!         let docker = image::Docker { name: "busybox".into(), ..Default::default() };
//!         let busybox = Image { r#type: image::Type::Docker as i32, docker: Some(docker), ..Default::default() };
//!         let id = ContainerId::from("hello");
//!         let provisioned = provisioner.provision(&id, busybox).await?;
//!         assert!(provisioned.rootfs.join("bin/sh").exists());
//!         provisioner.destroy(&id).await?;
//!         Ok::<_, Box<dyn std::error::Error>>(())
//!     })
//!     .unwrap();
//!     std::process::ExitCode::SUCCESS
//! }
//! ```

#![forbid(unsafe_code)]

mod attributes;
mod backend;
mod containers;
mod credential_helper;
mod error;
mod mounts;
mod options;
mod process;
mod provisioner;
mod pull;
mod puller;
mod stack;
mod store;
mod unpack;

pub use backend::Backend;
pub use credential_helper::HelperRunner;
pub use error::{ProvisionError, StartError};
pub use mesos_images::runtime::NoCommand;
pub use mesos_images::{ImageSummary, Prune, PruneReport, RuntimeConfig, Source};
pub use options::{Limits, Options, Puller};
pub use provisioner::{Provisioned, Provisioner};
pub use pull::pull_main;
