//! The storage provider actor, which feeds events to the state machine and executes its effects.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::ResourceProviderId;
use mesos_api::v1::resource_provider::event::{
    AcknowledgeOperationStatus, ApplyOperation, PublishResources, ReconcileOperations,
};
use mesos_csi::Volumes;
use mesos_storage::provider::{Effect, Input, Model, Write};
use tracing::{error, info, warn};

use super::jobs;
use super::state::{StateDirectory, Tail};
use crate::{Driver, Provider};

/// The delay before retrying a failed write.
const WRITE_RETRY_DELAY: Duration = Duration::from_secs(5);

pub(super) struct StorageProcess {
    pub(super) model: Model,
    pub(super) volumes: Volumes,
    pub(super) directory: StateDirectory,
    /// The position at which the last write ended.
    pub(super) tail: Option<Tail>,
    pub(super) work_dir: PathBuf,
    /// Set if the agent rejected the provider's ID. Read after the provider has stopped.
    pub(super) is_id_rejected: Arc<AtomicBool>,
}

impl Provider for StorageProcess {
    fn subscribed(&mut self, driver: &Driver<Self>, id: ResourceProviderId) {
        self.step(driver, Input::Subscribed(id));
    }

    fn disconnected(&mut self, driver: &Driver<Self>) {
        self.step(driver, Input::Disconnected);
    }

    fn disowned(&mut self) {
        self.is_id_rejected.store(true, Ordering::SeqCst);
    }

    fn apply(&mut self, driver: &Driver<Self>, apply: ApplyOperation) {
        self.step(driver, Input::Apply(Box::new(apply)));
    }

    fn publish(&mut self, driver: &Driver<Self>, request: PublishResources) {
        self.step(driver, Input::Publish(request));
    }

    fn acknowledged(&mut self, driver: &Driver<Self>, acknowledged: AcknowledgeOperationStatus) {
        self.step(driver, Input::Acknowledged(acknowledged));
    }

    fn reconcile(&mut self, driver: &Driver<Self>, request: ReconcileOperations) {
        self.step(driver, Input::Reconcile(request.operation_uuids));
    }
}

impl StorageProcess {
    pub(super) fn step(&mut self, driver: &Driver<Self>, input: Input) {
        for effect in self.model.apply(input) {
            self.perform(driver, effect);
        }
    }

    fn perform(&mut self, driver: &Driver<Self>, effect: Effect) {
        match effect {
            Effect::Write(record) => {
                let written = write(driver.node().clone(), self.directory.clone(), self.tail.take(), record);
                driver.run(written, |provider, driver, tail| {
                    provider.tail = Some(tail);
                    provider.step(driver, Input::Written);
                });
            }
            Effect::State(state) => {
                info!(disks = state.resources.len(), "sending storage provider state update");
                driver.update_state(state);
            }
            Effect::Status(update) => driver.update_status(*update),
            Effect::After(wait, timer) => {
                driver.after(wait, |provider, driver| provider.step(driver, Input::Timer(timer)));
            }
            Effect::RunJob(operation, job) => {
                let (volumes, work_dir) = (self.volumes.clone(), self.work_dir.clone());
                let done = async move {
                    let done = jobs::perform(&volumes, &work_dir, &operation, job).await;
                    let done = done.inspect_err(|error| warn!(%operation, %error, "disk operation failed"));
                    Input::JobFinished(operation, done.map_err(|error| error.to_string()))
                };
                driver.run(done, Self::step);
            }
            Effect::Query { query, profiles, with_volumes } => {
                let volumes = self.volumes.clone();
                let result = async move {
                    let inventory = jobs::query(&volumes, &profiles, with_volumes).await;
                    let inventory = inventory.inspect_err(
                        |error| warn!(%error, "failed to query the plugin's capacity and volumes"),
                    );
                    Input::QueryFinished(query, inventory.ok())
                };
                driver.run(result, Self::step);
            }
            Effect::Publish(PublishResources { uuid, resources }) => {
                let volumes = self.volumes.clone();
                driver.run(async move { jobs::publish(&volumes, &resources).await }, |_, driver, outcome| {
                    let outcome = outcome.inspect_err(|reason| warn!(reason, "failed to publish disks"));
                    driver.published(uuid, outcome.is_ok());
                });
            }
        }
    }
}

/// Writes a record, retrying until it is on disk.
async fn write(node: Node, directory: StateDirectory, tail: Option<Tail>, record: Write) -> Tail {
    let work = Arc::new(move || directory.write(tail.as_ref(), &record));
    loop {
        let work = Arc::clone(&work);
        match node.run_blocking(move || work()).await {
            Ok(Ok(tail)) => return tail,
            Ok(Err(reason)) => {
                error!(%reason, "failed to checkpoint storage provider state; retrying")
            }
            // The node is shutting down, which also stops the provider.
            Err(_) => std::future::pending().await,
        }
        let _ = node.clock().sleep(WRITE_RETRY_DELAY).await;
    }
}
