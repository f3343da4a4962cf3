//! The framework messages between a scheduler and an executor whose templates use endpoints, or can be edited.
//!
//! Messages can be lost or reordered. The executor therefore responds to each [`Service`] and [`Edit`] with a [`Report`] of all
//! that it has, and the scheduler repeats what differs. An executor that still lacks a service reports every second.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The name of the [`Service`] that has one task for each instance of the executor's own job, healthy or not.
pub const OWN_INSTANCES: &str = ".instances";

/// The name under which a [`Report`] has the hash of the latest [`Edit`], once its files are written.
pub const EDITED_FILES: &str = ".files";

/// From the scheduler: the templates of the files that can be edited.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edit {
    /// Equal for equal templates.
    pub hash: u64,
    /// The templates, by the names of their files.
    pub templates: BTreeMap<String, String>,
}

/// From the scheduler: the healthy tasks of a job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Service {
    /// The job's name.
    pub job: String,
    /// Equal for equal tasks.
    pub hash: u64,
    /// The tasks, in the order of their instances.
    pub tasks: Vec<ServiceTask>,
}

/// A healthy task.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ServiceTask {
    /// The index of its instance.
    pub instance: u32,
    /// Its ID.
    pub task_id: String,
    /// The address of its agent.
    pub host: String,
    /// Its ports on that address, by name.
    pub ports: BTreeMap<String, u16>,
}

/// From the executor: the state of its files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The hash of each service that it has.
    pub hashes: BTreeMap<String, u64>,
    /// Whether a file that asks for a restart differs from the one that the task started with.
    pub needs_restart: bool,
    /// Why a file is not current.
    pub error: Option<String>,
}

macro_rules! message {
    ($name:ident) => {
        impl $name {
            /// Returns the data of the message.
            pub fn encode(&self) -> Vec<u8> {
                serde_json::to_vec(self).expect("a message has only string keys")
            }

            /// Returns `None` if the data is something else.
            pub fn decode(data: &[u8]) -> Option<Self> {
                serde_json::from_slice(data).ok()
            }
        }
    };
}

message!(Service);
message!(Edit);
message!(Report);
