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
use crate::disks::{Found, Owner};
use crate::profiles::Mapping;
pub use events::{Effect, Input, Job, Made, Timer};
pub use journal::{Stored, Write};
use operations::End;
use outbox::Outbox;
use work::Waiting;

/// The initial delay before a status update is resent. It doubles with each retry, up to a limit.
const RETRY_WAIT: Duration = Duration::from_secs(10);
const RETRY: Backoff = Backoff::new(RETRY_WAIT, Duration::from_mins(10));

/// The delay before retrying a failed query of the plugin's capacity and volumes.
const LOOK_AGAIN_WAIT: Duration = Duration::from_secs(5);

/// The delay before querying again after a partly invalid response. Operations that arrive during a query are
/// dropped.
const DOUBT_WAIT: Duration = Duration::from_secs(30);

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
    owes_state: bool,
    /// Work that has not started, in arrival order, because it may depend on earlier work.
    waiting: VecDeque<Waiting>,
    /// The operations in flight at the plugin, by operation UUID.
    running: BTreeMap<Vec<u8>, Plan>,
    /// The disks that the running operations are converting.
    claimed: Resources,
    /// Whether a persistent volume is being wiped. No other work starts until it finishes.
    is_wiping: bool,
    /// The number of the current subscription. Timers from earlier subscriptions are ignored.
    subscription: u64,
    /// The ID of the current plugin query. Responses to other queries are ignored.
    look: Option<Uuid>,
    /// The ID of the last completed query, if its response was partly invalid.
    doubt: Option<Uuid>,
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
            waiting: stored.operations.pending().map(Waiting::Operation).collect(),
            stored,
            version: seed.to_be_bytes().into(),
            phase: Phase::Disconnected,
            owes_state: false,
            running: BTreeMap::new(),
            claimed: Resources::new(),
            is_wiping: false,
            subscription: 0,
            look: None,
            doubt: None,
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
            Input::Publish(request) => self.waiting.push_back(Waiting::Publish(request)),
            Input::Acknowledged(it) => {
                if self.stored.operations.acknowledge(&it.operation_uuid.value, &it.status_uuid) {
                    self.outbox.record(journal::forgotten(it.operation_uuid));
                }
            }
            Input::Reconcile(uuids) => uuids.into_iter().for_each(|uuid| self.reconcile(uuid)),
            Input::Profiles(profiles) => self.profiles_changed(profiles),
            Input::Written => self.outbox.written(),
            Input::Done(uuid, outcome) => self.done(&uuid.value, outcome),
            Input::Looked(look, found) => self.looked(look, found),
            Input::Timer(timer) => self.timer(timer),
        }
        if self.subscription > 0 {
            self.begin_waiting();
            self.look_when_idle();
            self.tell_state_if_owed();
        }
        self.outbox.take(&self.owner.id, &self.stored)
    }

    fn new_uuid(&mut self) -> Uuid {
        self.last_uuid = self.last_uuid.wrapping_add(1);
        self.last_uuid.to_be_bytes().into()
    }

    fn enter(&mut self, phase: Phase) {
        (self.phase, self.look) = (phase, None);
    }

    fn timer(&mut self, timer: Timer) {
        match timer {
            Timer::Status { operation, subscription, wait } if subscription == self.subscription => {
                self.tell_status(&operation, RETRY.after(wait));
            }
            Timer::Status { .. } => {}
            Timer::Look(look) if self.doubt.as_ref() == Some(&look) => {
                if self.phase == Phase::Ready && self.running.is_empty() {
                    self.enter(Phase::Resizing);
                } else {
                    self.outbox.push(Effect::After(DOUBT_WAIT, Timer::Look(look)));
                }
            }
            Timer::Look(failed) => drop(self.look.take_if(|look| *look == failed)),
        }
    }

    fn subscribed(&mut self, id: ResourceProviderId) {
        self.subscription += 1;
        self.owner.id = id;
        self.enter(Phase::Recovering);
        self.outbox.record_all();
        for uuid in self.stored.operations.ended().collect::<Vec<_>>() {
            self.tell_status(&uuid, RETRY_WAIT);
        }
    }

    fn accept(&mut self, apply: ApplyOperation) {
        let uuid = apply.operation_uuid.value.clone();
        if self.stored.operations.get(&uuid).is_some() {
            return;
        }
        if self.phase != Phase::Ready {
            self.owes_state = true;
            self.refuse(apply, "the resource provider is reconciling its resources");
        } else if apply.resource_version_uuid != self.version {
            self.refuse(apply, "the resource version is out of date");
        } else {
            let operation = operations::pending(apply);
            self.outbox.record(operation.clone());
            self.stored.operations.put(operation, true);
            self.waiting.push_back(Waiting::Operation(uuid));
        }
    }

    fn reconcile(&mut self, operation_uuid: Uuid) {
        if self.stored.operations.get(&operation_uuid.value).is_none() {
            let unknown = ApplyOperation { operation_uuid, ..ApplyOperation::default() };
            self.refuse(unknown, "the operation is unknown to the resource provider");
        }
    }

    fn refuse(&mut self, apply: ApplyOperation, reason: &str) {
        let uuid = apply.operation_uuid.value.clone();
        self.stored.operations.put(operations::pending(apply), false);
        self.end(&uuid, End::Dropped(reason.to_owned()));
    }

    fn end(&mut self, uuid: &[u8], end: End) {
        let status = self.new_uuid();
        if let Some(durable) = self.stored.operations.end(uuid, end, status) {
            self.outbox.record(durable);
        }
        self.tell_status(uuid, RETRY_WAIT);
    }

    /// Sends an operation's terminal status and schedules a retry, which repeats until the status is
    /// acknowledged.
    fn tell_status(&mut self, uuid: &[u8], wait: Duration) {
        let Some(update) = self.stored.operations.update(uuid) else { return };
        self.outbox.push(Effect::Status(Box::new(update)));
        let again = Timer::Status { operation: uuid.to_vec(), subscription: self.subscription, wait };
        self.outbox.push(Effect::After(wait, again));
    }

    /// Sends a pending state update, unless reservation or persistent volume operations are still queued: the
    /// receiver would assume that the state already includes them.
    fn tell_state_if_owed(&mut self) {
        if self.phase == Phase::Ready && !self.is_wiping && std::mem::take(&mut self.owes_state) {
            self.version = self.new_uuid();
            self.outbox.push(Effect::State(UpdateState {
                operations: self.stored.operations.told(),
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
    fn look_when_idle(&mut self) {
        let is_wanted = matches!(self.phase, Phase::Recovering | Phase::Resizing) && self.look.is_none();
        if is_wanted && self.running.is_empty() {
            let (look, profiles) = (self.new_uuid(), Arc::clone(&self.profiles));
            self.look = Some(look.clone());
            let with_volumes = self.phase == Phase::Recovering || self.doubt.is_some();
            self.outbox.push(Effect::Look { look, profiles, with_volumes });
        }
    }

    fn looked(&mut self, look: Uuid, found: Option<Found>) {
        if self.look.as_ref() != Some(&look) {
            return;
        }
        let Some(found) = found else {
            return self.outbox.push(Effect::After(LOOK_AGAIN_WAIT, Timer::Look(look)));
        };
        self.doubt = found.is_doubtful.then(|| look.clone());
        if found.is_doubtful {
            self.outbox.push(Effect::After(DOUBT_WAIT, Timer::Look(look)));
        }
        let total = self.owner.reconcile(&self.stored.total, &found);
        self.owes_state |= self.phase == Phase::Recovering;
        if total != self.stored.total {
            (self.stored.total, self.owes_state) = (total, true);
            self.outbox.record_all();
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
        for (is_doubtful, megabytes) in [(true, 1), (true, 2), (false, 3)] {
            let look = effects.into_iter().find_map(|effect| match effect {
                Effect::Look { look, with_volumes: true, .. } => Some(look),
                _ => None,
            });
            let found =
                Found { pools: [("a".to_owned(), megabytes << 20)].into(), volumes: None, is_doubtful };
            let told = step(&mut model, Input::Looked(look.unwrap(), Some(found)));
            assert!(told.iter().any(|effect| matches!(effect, Effect::State(_))));
            let timer = told.into_iter().find_map(|effect| match effect {
                Effect::After(_, timer) => Some(timer),
                _ => None,
            });
            assert_eq!(timer.is_some(), is_doubtful);
            effects = timer.map(|timer| step(&mut model, Input::Timer(timer))).unwrap_or_default();
        }
    }
}
