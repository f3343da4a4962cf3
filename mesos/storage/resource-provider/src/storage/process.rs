//! The storage provider actor, which feeds events to the state machine and executes its effects.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use libprocess::{Node, Promise};
use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::ext::v1::volumes_claimed_message::Denial;
use mesos_api::ext::v1::{StorageCall, StorageError, StorageProvider, StorageResponse, VolumeClaim};
use mesos_api::v1::resource_provider::event::{
    AcknowledgeOperationStatus, ApplyOperation, PublishResources, ReconcileOperations,
};
use mesos_api::v1::{ResourceProviderId, Uuid};
use mesos_storage::profiles::Mapping;
use mesos_storage::provider::{Effect, Input, Job, Model, Query, RequestError, Write};
use stout::error::chain;
use tracing::{error, info, warn};

use super::jobs::{JobError, Jobs};
use super::state::{StateDirectory, Tail};
use super::transfer::{self, Transfer};
use crate::host::{Claimant, NO_CLAIMS, storage_error};
use crate::{Driver, Provider};

/// The delay before retrying a failed write.
const WRITE_RETRY_DELAY: Duration = Duration::from_secs(5);

/// The response to an operator's call.
type Response = Promise<Result<StorageResponse, RequestError>>;

pub(super) struct StorageProcess {
    model: Model,
    jobs: Jobs,
    claimant: Claimant,
    directory: StateDirectory,
    /// The position at which the last write ended.
    tail: Option<Tail>,
    /// Set if the agent rejected the provider's ID. Read after the provider has stopped.
    is_id_rejected: Arc<AtomicBool>,
    /// The operators' calls in progress, by UUID.
    requests: BTreeMap<Vec<u8>, Response>,
    /// The transfers of those calls, until their jobs start.
    transfers: BTreeMap<Vec<u8>, Transfer>,
    last_error: Option<StorageError>,
    /// The last error of each volume and pool, unless it has worked since.
    errors: BTreeMap<Subject, StorageError>,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Volume(String),
    Pool(String),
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
    pub(super) fn new(
        model: Model,
        jobs: Jobs,
        claimant: Claimant,
        directory: StateDirectory,
        is_id_rejected: Arc<AtomicBool>,
    ) -> Self {
        let (requests, errors) = (BTreeMap::new(), BTreeMap::new());
        Self {
            model,
            jobs,
            claimant,
            directory,
            tail: None,
            is_id_rejected,
            requests,
            transfers: BTreeMap::new(),
            last_error: None,
            errors,
        }
    }

    pub(super) fn profiles_changed(&mut self, driver: &Driver<Self>, all: &Mapping, own: Mapping) {
        // Existing disks may use a profile that was unknown until now.
        self.jobs.register(self.model.total(), all);
        self.step(driver, Input::Profiles(own));
    }

    pub(super) fn status(&self) -> StorageProvider {
        let mut status = self.model.status();
        for pool in &mut status.pools {
            pool.last_error = self.errors.get(&Subject::Pool(pool.profile.clone())).cloned();
        }
        for volume in status.volumes.iter_mut().filter(|volume| volume.last_error.is_none()) {
            volume.last_error = self.errors.get(&Subject::Volume(volume.id().to_owned())).cloned();
        }
        let (capabilities, features) = (self.jobs.volumes.capabilities(), self.jobs.volumes.features());
        StorageProvider {
            plugin: Some(capabilities.name.clone()),
            plugin_version: Some(capabilities.vendor_version.clone()),
            can_grow: Some(features.controller_expand || features.node_expand),
            can_snapshot: Some(features.snapshots),
            last_error: self.last_error.clone(),
            ..status
        }
    }

    pub(super) fn request(
        &mut self,
        driver: &Driver<Self>,
        call: StorageCall,
        principal: Option<String>,
        transfer: Option<Transfer>,
        response: Response,
    ) {
        let uuid = transfer::new_uuid(transfer.is_some());
        self.transfers.extend(transfer.map(|transfer| (uuid.value.clone(), transfer)));
        self.requests.insert(uuid.value.clone(), response);
        self.step(driver, Input::Request(uuid, Box::new(call), principal));
    }

    /// Records whether work on these volumes or pools has failed.
    fn record(
        &mut self,
        driver: &Driver<Self>,
        subjects: impl IntoIterator<Item = Subject>,
        failure: Option<&String>,
    ) {
        let error = failure.map(|message| storage_error(driver.node(), message.clone()));
        for subject in subjects {
            match &error {
                Some(error) => self.errors.insert(subject, error.clone()),
                None => self.errors.remove(&subject),
            };
        }
        self.last_error = error.or(self.last_error.take());
    }

    fn step(&mut self, driver: &Driver<Self>, input: Input) {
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
            Effect::RunJob(uuid, job) => self.run_job(driver, uuid, job),
            Effect::Query(query) => self.query(driver, query),
            Effect::Publish(request) => self.publish_disks(driver, request),
            Effect::RefusePublish(uuid, reason) => {
                warn!(reason, "refusing to publish disks");
                self.record(driver, [], Some(&reason));
                driver.publish_failed(uuid, &reason);
            }
            Effect::Claim { claims, creating } => {
                driver.run(claim(self.claimant.clone(), claims, creating), Self::step);
            }
            Effect::Respond(uuid, response) => {
                self.transfers.remove(&uuid.value);
                // The caller of a call that was resumed after a restart is gone.
                if let Some(promise) = self.requests.remove(&uuid.value) {
                    promise.set(response.map(|response| *response));
                }
            }
            Effect::Warn(text) => warn!("{}", text.replace(char::is_control, "\u{fffd}")),
        }
    }

    fn run_job(&mut self, driver: &Driver<Self>, uuid: Uuid, job: Job) {
        let jobs = self.jobs.clone();
        let transfer = self.transfers.remove(&uuid.value);
        let done = async move { (jobs.perform(&uuid, &job, transfer).await, uuid, job) };
        driver.run(done, |provider, driver, (outcome, uuid, job)| {
            let outcome = outcome.map_err(|error| chain(&error));
            let outcome =
                outcome.inspect_err(|error| warn!(operation = %uuid, error, "disk operation failed"));
            let volumes = job.volume_ids().into_iter().map(|id| Subject::Volume(id.to_owned()));
            provider.record(driver, volumes, outcome.as_ref().err());
            provider.step(driver, Input::JobFinished(uuid, outcome));
        });
    }

    fn query(&self, driver: &Driver<Self>, query: Query) {
        let jobs = self.jobs.clone();
        driver.run(async move { (jobs.query(&query).await, query) }, |provider, driver, (output, query)| {
            let profile = match &query {
                Query::Capacity(name, _) => Some(name.clone()),
                Query::Volumes => None,
            };
            let output = output.map_err(|error| chain(&error));
            let output =
                output.inspect_err(|error| warn!(profile, error, "failed to query the plugin; will retry"));
            provider.record(driver, profile.map(Subject::Pool), output.as_ref().err());
            provider.step(driver, Input::QueryFinished(query, output));
        });
    }

    fn publish_disks(&self, driver: &Driver<Self>, PublishResources { uuid, resources }: PublishResources) {
        let jobs = self.jobs.clone();
        let published = async move { jobs.publish(&resources).await };
        driver.run(published, |provider, driver, outcome| match outcome {
            Ok(ids) => {
                provider.record(driver, ids.into_iter().map(Subject::Volume), None);
                driver.published(uuid, true);
            }
            Err(error) => {
                let reason = chain(&error);
                warn!(reason, "failed to publish disks");
                let volume = match error {
                    JobError::Publish { id, .. } => Some(Subject::Volume(id)),
                    _ => None,
                };
                provider.record(driver, volume, Some(&reason));
                driver.publish_failed(uuid, &reason);
            }
        });
    }
}

/// Sends claims to the master. If it does not support them, the provider keeps the volumes that it uses but
/// offers no others.
async fn claim(claimant: Claimant, claims: Vec<VolumeClaim>, creating: bool) -> Input {
    let denials = claimant.claim(claims.clone(), creating).await;
    Input::Claimed(denials.unwrap_or_else(|| {
        let idle = claims.into_iter().filter(|claim| claim.access() == Access::Idle);
        vec![Denial {
            volume_ids: idle.map(|it| it.volume_id).collect(),
            reason: NO_CLAIMS.to_owned(),
            temporary: None,
        }]
    }))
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
