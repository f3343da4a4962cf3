//! The inputs and effects of the storage provider state machine.

use std::path::PathBuf;
use std::time::Duration;

use mesos_api::ext::v1::volumes_claimed_message::Denial;
use mesos_api::ext::v1::{StorageCall, StorageResponse, VolumeClaim};
use mesos_api::v1::resource_provider::call::{UpdateOperationStatus, UpdateState};
use mesos_api::v1::resource_provider::event::{AcknowledgeOperationStatus, ApplyOperation, PublishResources};
use mesos_api::v1::{ResourceProviderId, Uuid};

use super::Write;
use crate::conversion::{Create, Destroy, VolumeSpec};
use crate::disks::ReportedVolume;
use crate::profiles::{Mapping, Profile};

/// An event that a provider handles.
#[derive(Debug, Clone)]
pub enum Input {
    /// The agent accepted the subscription with this provider ID.
    Subscribed(ResourceProviderId),
    /// The connection to the agent was lost.
    Disconnected,
    /// A request to apply an operation.
    Apply(Box<ApplyOperation>),
    /// A request to publish disks for containers that are about to use them.
    Publish(PublishResources),
    /// A status update was acknowledged and no longer needs to be resent.
    Acknowledged(AcknowledgeOperationStatus),
    /// The master requests reconciliation of these operations.
    Reconcile(Vec<Uuid>),
    /// The current set of disk profiles.
    Profiles(Mapping),
    /// The last [`Effect::Write`] is durable.
    Written,
    /// An operator's call, with an ID for it and the operator's principal.
    Request(Uuid, Box<StorageCall>, Option<String>),
    /// The result of a [`Job`].
    JobFinished(Uuid, Result<JobOutput, String>),
    /// The result of an [`Effect::Query`].
    QueryFinished(Query, Result<QueryOutput, String>),
    /// The master has stored the last [`Effect::Claim`], except for these volumes.
    Claimed(Vec<Denial>),
    /// The timer of an [`Effect::After`] has expired.
    Timer(Timer),
}

/// The result of a successful [`Job`].
#[derive(Debug, Clone)]
pub enum JobOutput {
    /// The job produces nothing.
    Done,
    /// The volume that was created or adopted.
    Volume(CreatedVolume),
    /// The new volume was needed only during the job, and has been deleted.
    Discarded,
    /// The snapshot that was taken.
    Snapshot {
        /// The CSI snapshot ID.
        id: String,
        /// The time at which it was taken, in seconds since the Unix epoch.
        created_secs: f64,
    },
}

/// A question for the plugin. Queries are independent, so a slow or failing one does not affect the others.
#[derive(Debug, Clone, PartialEq)]
pub enum Query {
    /// List the volumes that this node can access.
    Volumes,
    /// Get the capacity of the profile with this name.
    Capacity(String, Box<Profile>),
}

/// The response to a [`Query`].
#[derive(Debug, Clone)]
pub enum QueryOutput {
    /// The listed volumes.
    Volumes(Vec<ReportedVolume>),
    /// The available capacity in bytes.
    Capacity(u64),
    /// The plugin does not support the query.
    Unsupported,
}

/// The reason that an operator's call failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// The call is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The provider, volume or snapshot does not exist.
    #[error("{0}")]
    NotFound(String),
    /// The call conflicts with the current state.
    #[error("{0}")]
    Conflict(String),
    /// The provider is not ready. Retry later.
    #[error("{0}")]
    Unavailable(String),
    /// The plugin or the agent failed.
    #[error("{0}")]
    Failed(String),
}

/// A volume that is ready for use.
#[derive(Debug, Clone)]
pub struct CreatedVolume {
    /// The volume as reported by the plugin.
    pub volume: ReportedVolume,
    /// The mount root for containers, relative to the agent's work directory.
    pub root: String,
}

/// A scheduled retry.
#[derive(Debug, Clone)]
pub enum Timer {
    /// Resend an operation's terminal status.
    Status {
        /// The operation UUID.
        operation: Vec<u8>,
        /// The subscription during which the status was sent.
        subscription: u64,
        /// The delay since the status was last sent.
        wait: Duration,
    },
    /// Query the plugin's capacity and volumes again, unless a later timer has replaced this one.
    Refresh(u64),
    /// Stop waiting for the remaining queries of this round.
    RoundTimeout(u64),
    /// Update the claims, unless another job has finished since this number of changes.
    Claim(u64),
}

/// An action for the provider's actor to execute.
#[derive(Debug, Clone)]
pub enum Effect {
    /// Write this record, retrying until it succeeds, then respond with [`Input::Written`]. Only one write is
    /// in flight at a time.
    Write(Write),
    /// Send the provider's full state to the agent.
    State(UpdateState),
    /// Send an operation's terminal status to the agent.
    Status(Box<UpdateOperationStatus>),
    /// Run the job for the operation or call with this UUID, then respond with [`Input::JobFinished`]. The job may be
    /// repeated after a restart.
    RunJob(Uuid, Job),
    /// Publish the volumes on this node and report the result to the agent.
    Publish(PublishResources),
    /// Tell the agent that the publish request with this UUID has failed.
    RefusePublish(Uuid, String),
    /// Query the plugin, then respond with [`Input::QueryFinished`].
    Query(Query),
    /// Replace the provider's claims at the master, retrying until it responds, then respond with
    /// [`Input::Claimed`]. Only one claim request is in flight at a time.
    Claim {
        /// The volumes that the provider uses or wants to offer.
        claims: Vec<VolumeClaim>,
        /// Whether the provider may create volumes before its next request.
        creating: bool,
    },
    /// Respond to the operator's call with this ID.
    Respond(Uuid, Result<Box<StorageResponse>, RequestError>),
    /// Log a warning.
    Warn(String),
    /// Respond with [`Input::Timer`] after this delay.
    After(Duration, Timer),
}

/// The plugin work that an operation or an operator's call requires.
#[derive(Debug, Clone)]
pub enum Job {
    /// Create or adopt a volume. A new volume is named after the operation, which makes creation idempotent.
    Create(Box<Create>),
    /// Destroy a volume.
    Destroy(Box<Destroy>),
    /// Wipe persistent volumes. Each is a CSI volume or a directory in one.
    Wipe(Vec<(String, Option<PathBuf>)>),
    /// Delete the volume with this ID, unless a task uses it.
    Delete(String),
    /// Expand the volume with this ID to this many bytes, unless a task uses it.
    Expand(String, u64),
    /// Take a snapshot of the volume with this ID. It is named after the call, which makes this idempotent.
    CreateSnapshot(String),
    /// Delete the snapshot with this ID.
    DeleteSnapshot(String),
}

impl Job {
    /// Returns the IDs of the existing volumes that the job works on.
    #[must_use]
    pub fn volume_ids(&self) -> Vec<&str> {
        match self {
            Self::Create(create) => match &create.volume {
                VolumeSpec::Existing(volume) => vec![&volume.id],
                VolumeSpec::New { .. } => Vec::new(),
            },
            Self::Destroy(destroy) => vec![&destroy.id],
            Self::Wipe(all) => all.iter().map(|(id, _)| id.as_str()).collect(),
            Self::Delete(id) | Self::Expand(id, _) | Self::CreateSnapshot(id) => vec![id],
            Self::DeleteSnapshot(_) => Vec::new(),
        }
    }
}
