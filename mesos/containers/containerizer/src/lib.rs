//! Containers: launch, isolate, measure, destroy.
//!
//! A [`Containerizer`] is the agent's handle on its containers. Each container has a parent process,
//! the helper, which outlives the agent: it keeps the container's output within bounds in the
//! sandbox, knows how the command ended, and leaves nothing of the container behind. So an agent can
//! restart, [recover](Containerizer::recover) its containers, and still learn how each of them ended.
//!
//! The helper is the agent's own program, started anew once and copied for each container; its `main` must begin
//! with [`launch_main`].
//!
//! ```no_run
//! use libprocess::Node;
//! use mesos_api::v1::{CommandInfo, ContainerId};
//! use mesos_containerizer::{ContainerConfig, Options, launch_main};
//!
//! fn main() -> std::process::ExitCode {
//!     let mut arguments = std::env::args_os().skip(1);
//!     if arguments.next().is_some_and(|command| command == "containerizer-launch") {
//!         return launch_main(arguments.collect());
//!     }
//!     tokio::runtime::Runtime::new().unwrap().block_on(async {
//!         let node = Node::builder().start().await?;
//!         let containerizer = mesos_containerizer::start(&node, Options::new("/var/run/mesos"));
//!         containerizer.recover(Vec::new()).await?;
//!
//!         let id = ContainerId::from("hello");
//!         let command = CommandInfo { value: Some("echo hello; exit 3".into()), ..Default::default() };
//!         containerizer.launch(&id, ContainerConfig::new(command, "/var/lib/mesos/hello")).await?;
//!         let termination = containerizer.wait(&id).await?;
//!         assert_eq!(termination.and_then(|termination| termination.status), Some(3 << 8));
//!         Ok::<_, Box<dyn std::error::Error>>(())
//!     })
//!     .unwrap();
//!     std::process::ExitCode::SUCCESS
//! }
//! ```
//!
//! How containers are kept apart is an [`Isolation`]: isolators by Mesos' names, each of which bounds, measures or hides
//! one thing. Without one, resources are limits in the statistics only, and every container sees the machine's file
//! system, processes and network.

#![forbid(unsafe_code)]

mod config;
mod containerizer;
mod error;
mod helper;
mod id;
mod images;
mod isolation;
mod isolator;
mod launch_info;
mod launcher;
mod logger;
mod process;
mod rotation;
mod runtime;
mod sandbox;
mod stand_in;
mod switchboard;
mod terminal;
mod termination;
mod timeline;
mod usage;
mod volumes;
mod watch;

pub use config::{ContainerClass, ContainerConfig, Helper, Options, StandaloneSandboxes};
pub use containerizer::{ContainerSummary, Containerizer, start};
pub use error::ContainerError;
pub use helper::{PULL, launch_main};
pub use isolation::{Isolation, IsolationError, IsolationOptions, PortRange};
pub use rotation::{Logs, Rotation};
pub use sandbox::remove_sandbox;
pub use stand_in::StandIn;
pub use switchboard::{AttachError, Attachment, ContainerInput, ContainerOutput, Output};
pub use terminal::WindowSize;
pub use termination::{Launched, Recovered, Termination};
pub use timeline::ContainerState;
pub use volumes::Volume;
