//! The state machine of a storage resource provider.
//!
//! A provider can safely be killed at any time because of one invariant: no [`Effect`] is released until all
//! preceding state changes are on disk. Changes made while a write is in flight are batched into the next
//! write.

mod events;
mod journal;
mod operations;
mod outbox;
mod work;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::resource_provider::call::UpdateState;
use mesos_api::v1::resource_provider::event::ApplyOperation;
use mesos_api::v1::{ResourceProviderId, Uuid};
use mesos_resources::Resources;
use stout::Backoff;

use crate::conversion::Plan;
use crate::disks::{Inventory, Owner};
use crate::profiles::Mapping;
pub use events::{CreatedVolume, Effect, Input, Job, Timer};
pub use journal::{Stored, Write};
use operations::Outcome;
use outbox::Outbox;
use work::QueuedWork;

/// The initial delay before a status update is resent. It doubles with each retry, up to a limit.
const RETRY_WAIT: Duration = Duration::from_secs(10);
const RETRY: Backoff = Backoff::new(RETRY_WAIT, Duration::from_mins(10));

/// The delay before retrying a failed query of the plugin's capacity and volumes.
const QUERY_RETRY_DELAY: Duration = Duration::from_secs(5);

/// The delay before querying again after a partly invalid response. Operations that arrive during a query are
/// dropped.
const INCOMPLETE_QUERY_RETRY_DELAY: Duration = Duration::from_secs(30);

/// The lifecycle phase of the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    Disconnected,
    /// Finishing the operations from before the subscription, then querying the plugin's capacity and
    /// volumes.
    Recovering,
    /// Querying the plugin's capacity, because the profiles changed or the last response was partly invalid.
    Resizing,
    Ready,
}

/// The state of a storage provider: its disks and the operations on them.
#[derive(Debug)]
pub struct Model {
    owner: Owner,
    profiles: Arc<Mapping>,
    stored: Stored,
    version: Uuid,
    phase: Phase,
    /// Whether a state update must be sent, for example because the master assumes that an operation
    /// succeeded when it did not.
    needs_state_update: bool,
    /// Work that has not started, in arrival order, because it may depend on earlier work.
    queue: VecDeque<QueuedWork>,
    /// The operations in flight at the plugin, by operation UUID.
    running: BTreeMap<Vec<u8>, Plan>,
    /// The disks that the running operations are converting.
    claimed: Resources,
    /// Whether a persistent volume is being wiped. No other work starts until it finishes.
    is_wiping: bool,
    /// The number of the current subscription. Timers from earlier subscriptions are ignored.
    subscription: u64,
    /// The ID of the current plugin query. Responses to other queries are ignored.
    query: Option<Uuid>,
    /// The ID of the last completed query, if its response was partly invalid.
    incomplete_query: Option<Uuid>,
    last_uuid: u128,
    outbox: Outbox,
}

impl Model {
    /// Creates an unsubscribed provider. Its UUIDs count up from `seed`, which must be a fresh random value
    /// on every start.
    #[must_use]
    pub fn new(owner: Owner, stored: Stored, profiles: Mapping, seed: u128) -> Self {
        Self {
            owner,
            profiles: Arc::new(profiles),
            queue: stored.operations.pending().map(QueuedWork::Operation).collect(),
            stored,
            version: seed.to_be_bytes().into(),
            phase: Phase::Disconnected,
            needs_state_update: false,
            running: BTreeMap::new(),
            claimed: Resources::new(),
            is_wiping: false,
            subscription: 0,
            query: None,
            incomplete_query: None,
            last_uuid: seed,
            outbox: Outbox::default(),
        }
    }

    /// Handles an input and returns the effects to execute, in order.
    pub fn apply(&mut self, input: Input) -> Vec<Effect> {
        match input {
            Input::Subscribed(id) => self.subscribed(id),
            Input::Disconnected => self.enter(Phase::Disconnected),
            Input::Apply(apply) => self.accept(*apply),
            Input::Publish(request) => self.queue.push_back(QueuedWork::Publish(request)),
            Input::Acknowledged(it) => {
                if self.stored.operations.acknowledge(&it.operation_uuid.value, &it.status_uuid) {
                    self.outbox.record(journal::tombstone(it.operation_uuid));
                }
            }
            Input::Reconcile(uuids) => uuids.into_iter().for_each(|uuid| self.reconcile(uuid)),
            Input::Profiles(profiles) => self.profiles_changed(profiles),
            Input::Written => self.outbox.written(),
            Input::JobFinished(uuid, outcome) => self.handle_job_result(&uuid.value, outcome),
            Input::QueryFinished(query, inventory) => self.handle_query_result(query, inventory),
            Input::Timer(timer) => self.timer(timer),
        }
        if self.subscription > 0 {
            self.start_queued();
            self.query_when_idle();
            self.send_state_if_needed();
        }
        self.outbox.take(&self.owner.id, &self.stored)
    }

    fn new_uuid(&mut self) -> Uuid {
        self.last_uuid = self.last_uuid.wrapping_add(1);
        self.last_uuid.to_be_bytes().into()
    }

    fn enter(&mut self, phase: Phase) {
        (self.phase, self.query) = (phase, None);
    }

    fn timer(&mut self, timer: Timer) {
        match timer {
            Timer::Status { operation, subscription, wait } if subscription == self.subscription => {
                self.send_status(&operation, RETRY.after(wait));
            }
            Timer::Status { .. } => {}
            Timer::Query(query) if self.incomplete_query.as_ref() == Some(&query) => {
                if self.phase == Phase::Ready && self.running.is_empty() {
                    self.enter(Phase::Resizing);
                } else {
                    self.outbox.push(Effect::After(INCOMPLETE_QUERY_RETRY_DELAY, Timer::Query(query)));
                }
            }
            Timer::Query(failed) => drop(self.query.take_if(|query| *query == failed)),
        }
    }

    fn subscribed(&mut self, id: ResourceProviderId) {
        self.subscription += 1;
        self.owner.id = id;
        self.enter(Phase::Recovering);
        self.outbox.request_snapshot();
        for uuid in self.stored.operations.terminal().collect::<Vec<_>>() {
            self.send_status(&uuid, RETRY_WAIT);
        }
    }

    fn accept(&mut self, apply: ApplyOperation) {
        let uuid = apply.operation_uuid.value.clone();
        if self.stored.operations.get(&uuid).is_some() {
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
            self.stored.operations.put(operation, true);
            self.queue.push_back(QueuedWork::Operation(uuid));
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

    /// Sends a pending state update, unless reservation or persistent volume operations are still queued: the
    /// receiver would assume that the state already includes them.
    fn send_state_if_needed(&mut self) {
        if self.phase == Phase::Ready && !self.is_wiping && std::mem::take(&mut self.needs_state_update) {
            self.version = self.new_uuid();
            self.outbox.push(Effect::State(UpdateState {
                operations: self.stored.operations.reportable(),
                resources: self.stored.total.to_protos(),
                resource_version_uuid: self.version.clone(),
            }));
        }
    }

    fn profiles_changed(&mut self, profiles: Mapping) {
        if profiles != *self.profiles {
            self.profiles = Arc::new(profiles);
            self.enter(if self.phase == Phase::Ready { Phase::Resizing } else { self.phase });
        }
    }

    /// Queries the plugin once no operations are in flight, because a volume that is still being created
    /// belongs to no resource yet.
    fn query_when_idle(&mut self) {
        let is_wanted = matches!(self.phase, Phase::Recovering | Phase::Resizing) && self.query.is_none();
        if is_wanted && self.running.is_empty() {
            let (query, profiles) = (self.new_uuid(), Arc::clone(&self.profiles));
            self.query = Some(query.clone());
            let with_volumes = self.phase == Phase::Recovering || self.incomplete_query.is_some();
            self.outbox.push(Effect::Query { query, profiles, with_volumes });
        }
    }

    fn handle_query_result(&mut self, query: Uuid, inventory: Option<Inventory>) {
        if self.query.as_ref() != Some(&query) {
            return;
        }
        let Some(inventory) = inventory else {
            return self.outbox.push(Effect::After(QUERY_RETRY_DELAY, Timer::Query(query)));
        };
        self.incomplete_query = inventory.is_incomplete.then(|| query.clone());
        if inventory.is_incomplete {
            self.outbox.push(Effect::After(INCOMPLETE_QUERY_RETRY_DELAY, Timer::Query(query)));
        }
        let total = self.owner.reconcile(&self.stored.total, &inventory);
        self.needs_state_update |= self.phase == Phase::Recovering;
        if total != self.stored.total {
            (self.stored.total, self.needs_state_update) = (total, true);
            self.outbox.request_snapshot();
        }
        self.enter(Phase::Ready);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Applies an input and returns its effects, including those that wait for a write.
    fn step(model: &mut Model, input: Input) -> Vec<Effect> {
        let mut effects = model.apply(input);
        if effects.iter().any(|effect| matches!(effect, Effect::Write(_))) {
            effects.extend(step(model, Input::Written));
        }
        effects
    }

    #[test]
    fn plugin_is_queried_again_until_its_response_is_valid() {
        let owner = Owner { id: "p".into(), reservations: Vec::new() };
        let mut model = Model::new(owner, Stored::default(), Mapping::default(), 1);
        let mut effects = step(&mut model, Input::Subscribed("p".into()));
        for (is_incomplete, megabytes) in [(true, 1), (true, 2), (false, 3)] {
            let query = effects.into_iter().find_map(|effect| match effect {
                Effect::Query { query, with_volumes: true, .. } => Some(query),
                _ => None,
            });
            let inventory =
                Inventory { pools: [("a".to_owned(), megabytes << 20)].into(), volumes: None, is_incomplete };
            let emitted = step(&mut model, Input::QueryFinished(query.unwrap(), Some(inventory)));
            assert!(emitted.iter().any(|effect| matches!(effect, Effect::State(_))));
            let timer = emitted.into_iter().find_map(|effect| match effect {
                Effect::After(_, timer) => Some(timer),
                _ => None,
            });
            assert_eq!(timer.is_some(), is_incomplete);
            effects = timer.map(|timer| step(&mut model, Input::Timer(timer))).unwrap_or_default();
        }
    }
}
