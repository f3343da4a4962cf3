//! The [`Containerizer`] interface, and the parts that its implementations for Linux and Windows share: IDs, log
//! rotation, metrics and the protocol for attaching to a container.

#![forbid(unsafe_code)]

mod attachment;
mod bridge;
mod config;
mod containerizer;
mod csi_volumes;
mod error;
mod frame;
mod id;
mod limits;
mod log;
mod metrics;
mod rotation;
pub mod secrets;
mod standalone;
mod termination;
mod timeline;
mod window_size;

pub use attachment::{
    AttachError, Attachment, Connecting, Connection, ContainerInput, ContainerOutput, Output, Switchboard,
};
pub use bridge::{Bridge, BridgeError, BrokenMappings};
pub use config::{ContainerClass, ContainerConfig, Helper, UserPolicy, Volume};
pub use containerizer::{ContainerSummary, Containerizer, FrozenContainer};
pub use csi_volumes::{CsiVolumes, CsiVolumesHandle};
pub use error::ContainerError;
pub use frame::{DATA_SIZE_MAX, Frame};
pub use id::Id;
pub use limits::Limits;
pub use log::{Log, LogDirectory};
pub use mesos_fetcher::Download;
pub use mesos_os::{ExitStatus, Signal};
pub use metrics::Metrics;
pub use rotation::{Logs, Rotation};
pub use standalone::StandaloneSandboxes;
pub use termination::{Launched, LostRecord, Recovered, Termination};
pub use timeline::{ContainerState, Timeline};
pub use window_size::WindowSize;
