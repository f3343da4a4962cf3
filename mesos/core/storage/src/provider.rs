//! The state machine of a storage resource provider.
//!
//! A provider can safely be killed at any time because of one invariant: no [`Effect`] is released until all
//! preceding state changes are on disk. Changes made while a write is in flight are batched into the next
//! write.

mod discovery;
mod events;
mod journal;
mod operations;
mod outbox;
mod ownership;
mod requests;
mod status;
#[cfg(test)]
mod tests;
mod work;

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use mesos_api::v1::resource_provider::call::UpdateState;
use mesos_api::v1::resource_provider::event::ApplyOperation;
use mesos_api::v1::{ResourceProviderId, Uuid};
use mesos_resources::{Resources, consumed};
use stout::Backoff;

use crate::disks::{Owner, volume_id};
use crate::profiles::Mapping;
use discovery::Discovery;
pub use events::{CreatedVolume, Effect, Input, Job, JobOutput, Query, QueryOutput, RequestError, Timer};
pub use journal::{Stored, Write};
use operations::Outcome;
use outbox::Outbox;
use ownership::Ownership;
use work::{Running, Work};

/// The initial delay before a status update is resent. It doubles with each retry, up to a limit.
const RETRY_WAIT: Duration = Duration::from_secs(10);
const RETRY: Backoff = Backoff::new(RETRY_WAIT, Duration::from_mins(10));

/// The operator's settings for a provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Settings {
    /// The interval between queries of the plugin's capacity and volumes.
    pub refresh_interval: Duration,
    /// The total size in bytes of each profile's volumes, if the plugin does not report its capacity.
    pub assumed_capacity: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Self { refresh_interval: Duration::from_mins(1), assumed_capacity: 1 << 40 }
    }
}

/// The lifecycle phase of the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    Disconnected,
    /// Subscribed, and waiting for the first round of queries and for the master's response to the claims.
    Recovering,
    Ready,
}

/// The state of a storage provider: its disks and the operations on them.
#[derive(Debug)]
pub struct Model {
    owner: Owner,
    settings: Settings,
    profiles: Mapping,
    stored: Stored,
    version: Uuid,
    phase: Phase,
    /// Whether a state update must be sent, for example because the master assumes that an operation
    /// succeeded when it did not.
    needs_state_update: bool,
    /// Work that has not started, in arrival order, because it may depend on earlier work.
    queue: VecDeque<Work>,
    /// The jobs in flight at the plugin, by the UUID of their operation or call.
    running: BTreeMap<Vec<u8>, Running>,
    /// The disks that the running operations are converting.
    converting: Resources,
    /// The number of finished jobs that may have changed the plugin's capacity or volumes. The result of a
    /// query is out of date if this changes while it is in flight.
    changes: u64,
    discovery: Discovery,
    ownership: Ownership,
    /// The number of the current subscription. Timers from earlier subscriptions are ignored.
    subscription: u64,
    last_uuid: u128,
    outbox: Outbox,
}

impl Model {
    /// Creates an unsubscribed provider. Its UUIDs count up from `seed`, which must be a fresh random value
    /// on every start.
    #[must_use]
    pub fn new(owner: Owner, settings: Settings, stored: Stored, profiles: Mapping, seed: u128) -> Self {
        let operations = stored.operations.pending().map(|operation| Work::operation(operation, true));
        Self {
            owner,
            settings,
            profiles,
            queue: operations.chain(stored.extension.requests.iter().map(Work::request)).collect(),
            stored,
            version: seed.to_be_bytes().into(),
            phase: Phase::Disconnected,
            needs_state_update: false,
            running: BTreeMap::new(),
            converting: Resources::new(),
            changes: 0,
            discovery: Discovery::default(),
            ownership: Ownership::default(),
            subscription: 0,
            last_uuid: seed,
            outbox: Outbox::default(),
        }
    }

    /// Returns the provider's total resources, including those that it does not currently offer.
    #[must_use]
    pub fn total(&self) -> &Resources {
        &self.stored.total
    }

    /// Handles an input and returns the effects to execute, in order.
    pub fn apply(&mut self, input: Input) -> Vec<Effect> {
        match input {
            Input::Subscribed(id) => self.subscribed(id),
            Input::Disconnected => self.phase = Phase::Disconnected,
            Input::Apply(apply) => self.accept(*apply),
            Input::Publish(request) => self.queue.push_back(Work::publish(request)),
            Input::Acknowledged(it) => {
                if self.stored.operations.acknowledge(&it.operation_uuid.value, &it.status_uuid) {
                    self.outbox.record(journal::tombstone(it.operation_uuid));
                }
            }
            Input::Reconcile(uuids) => uuids.into_iter().for_each(|uuid| self.reconcile(uuid)),
            Input::Profiles(profiles) => self.profiles_changed(profiles),
            Input::Written => self.outbox.written(),
            Input::Request(uuid, call, principal) => self.accept_request(uuid, *call, principal),
            Input::JobFinished(uuid, outcome) => self.handle_job_result(&uuid.value, outcome),
            Input::QueryFinished(query, output) => self.handle_query_result(query, output),
            Input::Claimed(denials) => self.handle_claim_response(denials),
            Input::Timer(timer) => self.timer(timer),
        }
        if self.subscription > 0 {
            self.start_queued();
            self.claim_if_due();
            self.apply_findings();
            self.send_state_if_needed();
        }
        self.outbox.take(&self.owner.id, &self.stored)
    }

    fn new_uuid(&mut self) -> Uuid {
        self.last_uuid = self.last_uuid.wrapping_add(1);
        self.last_uuid.to_be_bytes().into()
    }

    fn timer(&mut self, timer: Timer) {
        match timer {
            Timer::Status { operation, subscription, wait } if subscription == self.subscription => {
                self.send_status(&operation, RETRY.after(wait));
            }
            Timer::Status { .. } => {}
            Timer::Refresh(timer) => self.refresh_due(timer),
            Timer::RoundTimeout(round) => self.round_timed_out(round),
            Timer::Claim(changes) => self.claim_timer_expired(changes),
        }
    }

    fn subscribed(&mut self, id: ResourceProviderId) {
        self.subscription += 1;
        self.owner.id = id;
        if self.stored.total.iter().any(|disk| disk.provider_id() != Some(&self.owner.id.value)) {
            self.stored.inherit(&self.owner);
        }
        self.phase = Phase::Recovering;
        self.outbox.request_snapshot();
        self.start_round();
        for uuid in self.stored.operations.terminal().collect::<Vec<_>>() {
            self.send_status(&uuid, RETRY_WAIT);
        }
    }

    fn accept(&mut self, apply: ApplyOperation) {
        if self.stored.operations.get(&apply.operation_uuid.value).is_some() {
            return;
        }
        if self.phase != Phase::Ready {
            self.needs_state_update = true;
            self.drop_operation(apply, "the resource provider is reconciling its resources");
        } else if apply.resource_version_uuid != self.version {
            self.drop_operation(apply, "the resource version is out of date");
        } else {
            let operation = operations::pending(apply);
            self.outbox.record(operation.clone());
            self.queue.push_back(Work::operation(&operation, false));
            self.stored.operations.put(operation, true);
        }
    }

    fn reconcile(&mut self, operation_uuid: Uuid) {
        if self.stored.operations.get(&operation_uuid.value).is_none() {
            let unknown = ApplyOperation { operation_uuid, ..ApplyOperation::default() };
            self.drop_operation(unknown, "the operation is unknown to the resource provider");
        }
    }

    fn drop_operation(&mut self, apply: ApplyOperation, reason: &str) {
        let uuid = apply.operation_uuid.value.clone();
        self.stored.operations.put(operations::pending(apply), false);
        self.end(&uuid, Outcome::Dropped(reason.to_owned()));
    }

    fn end(&mut self, uuid: &[u8], end: Outcome) {
        let status = self.new_uuid();
        if let Some(durable) = self.stored.operations.end(uuid, end, status) {
            self.outbox.record(durable);
        }
        self.send_status(uuid, RETRY_WAIT);
    }

    /// Sends an operation's terminal status and schedules a retry, which repeats until the status is
    /// acknowledged.
    fn send_status(&mut self, uuid: &[u8], wait: Duration) {
        let Some(update) = self.stored.operations.update(uuid) else { return };
        self.outbox.push(Effect::Status(Box::new(update)));
        let again = Timer::Status { operation: uuid.to_vec(), subscription: self.subscription, wait };
        self.outbox.push(Effect::After(wait, again));
    }

    fn send_state_if_needed(&mut self) {
        if self.phase == Phase::Ready && std::mem::take(&mut self.needs_state_update) {
            self.version = self.new_uuid();
            let mut offered = self.projected_total() - &self.stored.held();
            if !self.ownership.denied.is_empty() {
                let is_denied = |id| self.ownership.denied.contains_key(id);
                offered =
                    offered.iter().filter(|disk| !volume_id(disk).is_some_and(is_denied)).cloned().collect();
            }
            self.outbox.push(Effect::State(UpdateState {
                operations: self.stored.operations.reportable(),
                resources: offered.to_protos(),
                resource_version_uuid: self.version.clone(),
            }));
        }
    }

    /// Returns the total resources as the master sees them. It applies reservation and persistent volume
    /// operations speculatively, so those that are still pending count as finished.
    fn projected_total(&self) -> Resources {
        let speculative = self.stored.operations.pending().filter(|it| consumed(&it.info).is_none());
        speculative.fold(self.stored.total.clone(), |total, operation| {
            journal::after(&total, &operation.info, None).unwrap_or(total)
        })
    }

    fn profiles_changed(&mut self, profiles: Mapping) {
        if profiles != self.profiles {
            self.profiles = profiles;
            if self.phase != Phase::Disconnected {
                self.start_round();
            }
        }
    }
}
