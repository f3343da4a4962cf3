//! The inputs and effects of the storage provider state machine.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::resource_provider::call::{UpdateOperationStatus, UpdateState};
use mesos_api::v1::resource_provider::event::{AcknowledgeOperationStatus, ApplyOperation, PublishResources};
use mesos_api::v1::{ResourceProviderId, Uuid};

use super::Write;
use crate::conversion::{Create, Destroy};
use crate::disks::{Inventory, ReportedVolume};
use crate::profiles::Mapping;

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
    /// The result of an operation's [`Job`]. A successful create job includes the volume.
    JobFinished(Uuid, Result<Option<CreatedVolume>, String>),
    /// The result of an [`Effect::Query`], or `None` if the query failed.
    QueryFinished(Uuid, Option<Inventory>),
    /// The timer of an [`Effect::After`] has expired.
    Timer(Timer),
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
    /// Query the plugin's capacity and volumes again.
    Query(Uuid),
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
    /// Run the job for the operation with this UUID, then respond with [`Input::JobFinished`]. The job may be
    /// repeated after a restart.
    RunJob(Uuid, Job),
    /// Publish the volumes on this node and report the result to the agent.
    Publish(PublishResources),
    /// Query the plugin's capacity and volumes, then respond with [`Input::QueryFinished`].
    Query {
        /// The query ID.
        query: Uuid,
        /// The profiles whose capacity is queried.
        profiles: Arc<Mapping>,
        /// Whether to list the volumes as well.
        with_volumes: bool,
    },
    /// Respond with [`Input::Timer`] after this delay.
    After(Duration, Timer),
}

/// The plugin work that an operation requires.
#[derive(Debug, Clone)]
pub enum Job {
    /// Create or adopt a volume. A new volume is named after the operation, which makes creation idempotent.
    Create(Box<Create>),
    /// Destroy a volume.
    Destroy(Box<Destroy>),
    /// Wipe persistent volumes. Each is a CSI volume or a directory in one.
    Wipe(Vec<(String, Option<PathBuf>)>),
}
