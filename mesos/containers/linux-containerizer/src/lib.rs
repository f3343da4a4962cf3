//! The Mesos containerizer, which launches, isolates, measures and destroys containers.
//!
//! A [`Containerizer`] is the agent's handle to its containers. Each container has a parent process, the
//! helper, which outlives the agent. The helper writes the container's output to size-limited files in the
//! sandbox, records the command's exit status, and kills leftover processes. An agent can therefore restart,
//! [recover](Containerizer::recover) its containers, and still learn how each one terminated.
//!
//! The helper is the agent's own executable, started once and forked for each container. Its `main` must
//! dispatch to [`launch_main`] before doing anything else.
//!
//! ```no_run
//! use libprocess::Node;
//! use mesos_api::v1::{CommandInfo, ContainerId};
//! use mesos_linux_containerizer::{ContainerConfig, Options, launch_main};
//!
//! fn main() -> std::process::ExitCode {
//!     let mut arguments = std::env::args_os().skip(1);
//!     if arguments.next().is_some_and(|command| command == "containerizer-launch") {
//!         return launch_main(arguments.collect());
//!     }
//!     tokio::runtime::Runtime::new().unwrap().block_on(async {
//!         let node = Node::builder().start().await?;
//!         let containerizer = mesos_linux_containerizer::start(&node, Options::new("/var/run/mesos"));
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
//! An [`Isolation`] configures the isolators, which have the same names as in Mesos. Each one limits,
//! measures or hides one aspect of a container. Without isolators, resource limits are only reported in the
//! statistics, and every container shares the host's filesystem, processes and network.

#![forbid(unsafe_code)]

mod ancestry;
mod apache;
mod cgroup_view;
mod containerizer;
mod devices;
mod footprint;
mod freezer;
pub mod gpus;
mod helper;
mod image_accounts;
mod images;
mod isolation;
mod isolator;
mod launch_info;
mod launcher;
mod logger;
pub mod neighbors;
mod oci_process;
mod options;
mod process;
mod program;
mod proxy_process;
pub mod rootless;
mod runtime;
mod sandbox;
mod supervisors;
mod switchboard;
mod terminal;
mod umask;
mod usage;
mod volumes;
mod watch;

pub use ancestry::lineage;
pub use apache::apache_mesos_processes;
pub use containerizer::start;
pub use helper::{PULL, launch_main};
pub use images::puller;
pub use isolation::{
    BridgeHost, DefaultIsolation, Isolation, IsolationError, IsolationOptions, PortRange, Unenforced,
};
pub use mesos_containerizer_api::{
    AttachError, Attachment, ContainerClass, ContainerConfig, ContainerError, ContainerInput,
    ContainerOutput, ContainerState, ContainerSummary, Containerizer, CsiVolumes, CsiVolumesHandle, Helper,
    Launched, Logs, Output, Recovered, Rotation, Signal, StandaloneSandboxes, Termination, Volume,
    WindowSize,
};
pub use oci_process::owner_for;
pub use options::Options;
pub use proxy_process::ProxyProcess;
pub use runtime::has_containers_in;
pub use sandbox::remove_sandbox;
pub use supervisors::{Supervisors, lost_records};
pub use umask::use_standard_umask;
