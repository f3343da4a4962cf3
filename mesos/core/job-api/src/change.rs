//! The requests that change a job.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::run::Parameters;
use crate::spec::Spec;

/// A request to change a job.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Change {
    /// Creates or updates it.
    #[serde(skip)]
    Apply {
        /// The definition.
        spec: Arc<Spec>,
        /// Whether it may drop a local volume.
        volumes: Volumes,
    },
    /// Changes its count.
    Scale {
        /// The new count.
        count: u32,
    },
    /// Replaces a service's tasks, or starts a run.
    Restart {
        /// Also resolve the images' tags again.
        #[serde(default)]
        pull: bool,
    },
    /// Applies an earlier version.
    Rollback {
        /// Defaults to the last stable one before the current one.
        version: Option<u64>,
        /// Whether it may drop a local volume.
        #[serde(default, rename = "change_volumes")]
        volumes: Volumes,
    },
    /// Stops its tasks and its schedule.
    Stop {
        /// Also remove the job.
        #[serde(default)]
        purge: bool,
    },
    /// Lets an instance start on any agent, with new local volumes.
    Release {
        /// The instance's index.
        instance: u32,
    },
    /// Makes an instance use the local volumes that an agent has.
    Pin {
        /// The instance's index.
        instance: u32,
        /// The agent's ID.
        agent: String,
    },
    /// Moves a service's tasks off agents as in an update, unless their volumes are there. This is no rollout.
    Migrate {
        /// The IDs of the agents, which must not be offered any more.
        agents: Vec<String>,
    },
    /// Starts a run beside the active ones. This is no rollout.
    Run {
        /// The values of the job's parameters.
        #[serde(default, deserialize_with = "crate::spec::values::texts")]
        parameters: Parameters,
    },
    /// Lets a rollout continue after its canaries.
    Promote {},
}

impl Change {
    /// Returns the change that applies a definition, and keeps every instance with its data.
    pub fn apply(spec: impl Into<Arc<Spec>>) -> Self {
        Self::Apply { spec: spec.into(), volumes: Volumes::MustStay }
    }

    /// Returns the action and the body of `POST /jobs/NAME/ACTION`, or `None` for a job file, which has its own route.
    pub fn to_action(&self) -> Option<(String, Value)> {
        let Value::Object(tagged) = serde_json::to_value(self).ok()? else { return None };
        tagged.into_iter().next()
    }

    /// Reverses [`to_action`](Self::to_action).
    ///
    /// # Errors
    ///
    /// Fails if the action is unknown, or its arguments are invalid.
    pub fn from_action(action: &str, arguments: &Value) -> Result<Self, serde_json::Error> {
        serde_json::from_value(json!({ action: arguments }))
    }
}

/// Whether a new version may start instances without a local volume that they have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(from = "bool", into = "bool")]
pub enum Volumes {
    /// Such a version is rejected.
    #[default]
    MustStay,
    /// The operator has allowed it.
    MayChange,
}

impl From<bool> for Volumes {
    fn from(may_change: bool) -> Self {
        if may_change { Self::MayChange } else { Self::MustStay }
    }
}

impl From<Volumes> for bool {
    fn from(volumes: Volumes) -> Self {
        volumes == Volumes::MayChange
    }
}
