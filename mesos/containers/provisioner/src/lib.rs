//! Root file systems from container images: pulling, storing, mounting, removing.
//!
//! A [`Provisioner`] gives a container the files of an image. It gets the image from a registry, or from a directory of
//! archives, keeps its layers once for all images that have them, and puts them on top of each other by the means of a
//! [`Backend`]. When a container is gone, so are its files; images stay until [`Provisioner::prune`], or a full disk,
//! removes those that nobody needs.
//!
//! What comes from a registry never touches the agent: a process of its own downloads and unpacks it, with bounds for
//! memory, bytes and files. That process is the agent's own program, started anew; its `main` must begin with
//! [`pull_main`].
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
pub use error::{ProvisionError, StartError};
pub use mesos_images::{RuntimeConfig, Source};
pub use options::{Limits, Options, Puller};
pub use provisioner::{ImageSummary, Provisioned, Provisioner, Prune, PruneReport};
pub use pull::pull_main;
