//! What a storage provider does when something happens.
//!
//! One rule makes it safe to kill a provider at any moment: no [`Effect`] leaves before all that has changed until then is on
//! disk. Changes that come while a write is under way share the next one.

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

/// The wait before a status is told again; it doubles up to the longest.
const RETRY_WAIT: Duration = Duration::from_secs(10);
const RETRY: Backoff = Backoff::new(RETRY_WAIT, Duration::from_mins(10));

/// The wait before a plugin that does not say what it has is asked again.
const LOOK_AGAIN_WAIT: Duration = Duration::from_secs(5);

/// The wait before one is asked again that has answered nonsense in part. Operations that come while it is asked are dropped.
const DOUBT_WAIT: Duration = Duration::from_secs(30);

/// Where the provider is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    Disconnected,
    /// Earlier operations are being finished, then the plugin is asked what it has.
    Recovering,
    /// There are new profiles, or doubts, and the plugin is asked about its room.
    Resizing,
    Ready,
}

/// A storage provider: its disks, and the operations on them.
#[derive(Debug)]
pub struct Model {
    owner: Owner,
    profiles: Arc<Mapping>,
    stored: Stored,
    version: Uuid,
    phase: Phase,
    /// Whether the master takes something for done that is not: it must hear what there is.
    owes_state: bool,
    /// What has not begun, in the order in which it came: it may build on what came before.
    waiting: VecDeque<Waiting>,
    /// What the plugin works on, by the UUID of the operation.
    running: BTreeMap<Vec<u8>, Plan>,
    /// The disks that these turn into others.
    claimed: Resources,
    /// Whether a persistent volume is being emptied. Nothing begins meanwhile.
    is_wiping: bool,
    /// Numbers the subscriptions: timers of an earlier one are void.
    subscription: u64,
    /// The question to the plugin whose answer counts.
    look: Option<Uuid>,
    /// The last question that was answered, if that made no sense in part.
    doubt: Option<Uuid>,
    last_uuid: u128,
    outbox: Outbox,
}

impl Model {
    /// A provider that has not subscribed. Its UUIDs are counted from `seed`, which must be random, and new at each start.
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

    /// Takes in what has happened, and says what is to be done now, in order.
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
            self.refuse(apply, "the resource provider is finding out what it has");
        } else if apply.resource_version_uuid != self.version {
            self.refuse(apply, "the resources have changed meanwhile");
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
            self.refuse(unknown, "the resource provider does not know the operation");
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

    /// Tells how an operation ended, again and again until that is acknowledged.
    fn tell_status(&mut self, uuid: &[u8], wait: Duration) {
        let Some(update) = self.stored.operations.update(uuid) else { return };
        self.outbox.push(Effect::Status(Box::new(update)));
        let again = Timer::Status { operation: uuid.to_vec(), subscription: self.subscription, wait };
        self.outbox.push(Effect::After(wait, again));
    }

    /// Not while reservations or persistent volumes wait: whoever hears the state takes them for a part of it.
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

    /// Asks the plugin what it has, once it works on nothing: volumes that are being made are nobody's yet.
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

    /// What comes of an input, with all that waits for the disk.
    fn step(model: &mut Model, input: Input) -> Vec<Effect> {
        let mut effects = model.apply(input);
        if effects.iter().any(|effect| matches!(effect, Effect::Write(_))) {
            effects.extend(step(model, Input::Written));
        }
        effects
    }

    #[test]
    fn plugin_that_has_answered_nonsense_is_asked_again_until_it_does_not() {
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
