//! JSON models for the v0 endpoints, such as `/state`.
//!
//! This differs from the JSON mapping of the protobuf messages: resources are a single object of numbers and
//! strings, attributes are keyed by name, and a task's ID is `id`. Each type wraps a message and serializes
//! it directly to the output, so that a daemon can produce large responses without first building them in
//! memory.
//!
//! ```
//! use mesos_api::v1::Task;
//! use mesos_daemon::model;
//! use serde_json::json;
//!
//! let task = Task { name: "web".to_owned(), ..Task::default() };
//! let json = serde_json::to_value(model::Task(&task))?;
//! assert_eq!(json["name"], "web");
//! assert_eq!(json["resources"], json!({ "cpus": 0.0, "gpus": 0.0, "mem": 0.0, "disk": 0.0 }));
//! # Ok::<(), serde_json::Error>(())
//! ```

mod agent;
mod executor;
mod framework;
mod resources;
mod task;
#[cfg(test)]
mod tests;
mod value;

pub use agent::{AgentCapabilities, AgentInfo, Domain, MasterCapabilities, MasterInfo};
pub use executor::{CommandInfo, ExecutorInfo};
pub use framework::{FrameworkDetails, FrameworkSummary, Offer};
pub use resources::{Resources, ResourcesFull};
pub use task::{ContainerStatus, NetworkInfo, PendingTask, Task, TaskStatus, TaskWithResources};
pub use value::{Attributes, Labels, Proto};
