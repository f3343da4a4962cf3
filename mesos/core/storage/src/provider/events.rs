//! What happens to a storage provider, and what it wants done.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::resource_provider::call::{UpdateOperationStatus, UpdateState};
use mesos_api::v1::resource_provider::event::{AcknowledgeOperationStatus, ApplyOperation, PublishResources};
use mesos_api::v1::{ResourceProviderId, Uuid};

use super::Write;
use crate::conversion::{Create, Destroy};
use crate::disks::{Found, FoundVolume};
use crate::profiles::Mapping;

/// What happens to a provider.
#[derive(Debug, Clone)]
pub enum Input {
    /// The agent has taken it in, by this id.
    Subscribed(ResourceProviderId),
    /// The connection to the agent is lost.
    Disconnected,
    /// An operation is to be carried out.
    Apply(Box<ApplyOperation>),
    /// Containers are about to use disks.
    Publish(PublishResources),
    /// A status need not be told again.
    Acknowledged(AcknowledgeOperationStatus),
    /// The master asks about these operations.
    Reconcile(Vec<Uuid>),
    /// These are the profiles now.
    Profiles(Mapping),
    /// The last [`Effect::Write`] is on disk.
    Written,
    /// How the [`Job`] of an operation has ended; one that creates has a volume.
    Done(Uuid, Result<Option<Made>, String>),
    /// The answer to an [`Effect::Look`], if the plugin gave one.
    Looked(Uuid, Option<Found>),
    /// The time of an [`Effect::After`] has passed.
    Timer(Timer),
}

/// A volume that can be used now.
#[derive(Debug, Clone)]
pub struct Made {
    /// What the plugin says of it.
    pub volume: FoundVolume,
    /// Where containers will find it, below the work directory of the agent.
    pub root: String,
}

/// What is tried again after a while.
#[derive(Debug, Clone)]
pub enum Timer {
    /// To tell how an operation has ended.
    Status {
        /// Its UUID.
        operation: Vec<u8>,
        /// The subscription in which it was told.
        subscription: u64,
        /// How long ago that was.
        wait: Duration,
    },
    /// To ask the plugin what it has.
    Look(Uuid),
}

/// What a provider wants done.
#[derive(Debug, Clone)]
pub enum Effect {
    /// Write this, however many tries it takes, and answer [`Input::Written`]. There is one at a time.
    Write(Write),
    /// Tell the agent all that there is.
    State(UpdateState),
    /// Tell the agent how an operation has ended.
    Status(Box<UpdateOperationStatus>),
    /// Do this for the operation of that UUID, and answer [`Input::Done`]. After a restart it may come again.
    Do(Uuid, Job),
    /// Bring the volumes to this machine, and tell the agent.
    Publish(PublishResources),
    /// Ask the plugin what it has, and answer [`Input::Looked`].
    Look {
        /// Names the question.
        look: Uuid,
        /// For which it is to say how much room there is.
        profiles: Arc<Mapping>,
        /// Whether it is to list its volumes, too.
        with_volumes: bool,
    },
    /// Answer [`Input::Timer`] after so long.
    After(Duration, Timer),
}

/// What an operation needs the plugin for.
#[derive(Debug, Clone)]
pub enum Job {
    /// A volume; a new one is named after the operation, so that it is made once.
    Create(Box<Create>),
    /// The end of one.
    Destroy(Box<Destroy>),
    /// To empty persistent volumes: each is a volume of the plugin, or a directory on one.
    Wipe(Vec<(String, Option<PathBuf>)>),
}
