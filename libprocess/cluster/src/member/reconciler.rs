//! Lists the store, publishes what it says, and takes the steps that the [`View`] asks for.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::{Either, select};
use futures::{StreamExt, stream};
use tracing::{debug, info};

use super::farewell::{self, ask_to_refresh};
use super::{Term, departure};
use crate::Error;
use crate::placement::{ShardId, Slot};
use crate::shard::Shard;
use crate::shared::{Phase, Shared};
use crate::store::StoreError;
use crate::view::{Holding, Role, Step, View, entry_value, leaving_entry_name, shard_entry_name};

/// The least time between two listings.
const LISTING_GAP: Duration = Duration::from_millis(10);

/// The time between two listings of a node that has resigned. The others no longer tell it of changes, and it must learn
/// that an owner has left while that one still lingers.
const RESIGNED_INTERVAL: Duration = Duration::from_millis(40);

/// The number of changes that are sent to the store at once.
const CONCURRENT_CHANGES: usize = 32;

pub(super) struct Reconciler<'a> {
    shared: &'a Arc<Shared>,
    term: &'a Arc<Term>,
    /// Whether the node's own entry has been seen.
    has_entered: bool,
    /// Whether the other members have yet to be told of a change.
    has_news: bool,
    /// Whether the node, as the last member, has begun to wait for its own work.
    has_begun_settling: bool,
}

/// A write to the store.
enum Change {
    Create(String),
    Remove(String, u64),
}

/// What follows a pass.
enum Next {
    Wait,
    Repeat,
    /// The node is leaving, and has no entry left.
    Finish,
}

impl<'a> Reconciler<'a> {
    pub(super) fn new(shared: &'a Arc<Shared>, term: &'a Arc<Term>) -> Self {
        Self { shared, term, has_entered: false, has_news: false, has_begun_settling: false }
    }

    /// Returns `Ok` once the node has left, and an error if the lease is of no more use.
    pub(super) async fn run(self) -> Result<(), Error> {
        let releasing = farewell::release_last_member(self.shared, self.term);
        match select(pin!(self.reconcile()), pin!(releasing)).await {
            Either::Left((outcome, _)) => outcome,
            Either::Right(((), reconciling)) => reconciling.await,
        }
    }

    async fn reconcile(mut self) -> Result<(), Error> {
        while !matches!(self.step().await?, Next::Finish) {}
        self.shared.departure.update(|departure| departure.is_handed_over = true);
        // The node still follows the owners, for the messages that its stop hooks have queued.
        let following = async {
            while self.list().await.is_ok() || self.term.is_valid() {
                self.wait().await;
            }
        };
        select(pin!(following), pin!(farewell::say(self.shared, self.term))).await;
        Ok(())
    }

    async fn step(&mut self) -> Result<Next, Error> {
        let next = match self.pass().await {
            Err(Error::Store(error @ StoreError::Unavailable(_))) => {
                debug!(%error, "failed to read or change the lease store");
                self.stop_actors_if_leaving();
                self.term.sleep(self.term.ttl / 20).await;
                Next::Repeat
            }
            outcome => outcome?,
        };
        match next {
            Next::Wait => self.wait().await,
            Next::Repeat => self.term.sleep(LISTING_GAP).await,
            Next::Finish => {}
        }
        Ok(next)
    }

    async fn wait(&self) {
        self.term.sleep(LISTING_GAP).await;
        let has_resigned = self.shared.departure.read(|departure| departure.has_resigned);
        let interval =
            if has_resigned { self.term.interval().min(RESIGNED_INTERVAL) } else { self.term.interval() };
        self.shared.node.clock().timeout(interval, self.shared.refresh.notified()).await;
    }

    async fn list(&self) -> Result<View, StoreError> {
        let Shared { node, routes, refresh_requests, settings, .. } = &**self.shared;
        let waiting = std::mem::take(&mut *refresh_requests.lock());
        let view = View::of(&self.term.call(self.term.lease.list()).await?, settings.shards);
        for is_lost in routes.update(|routes| routes.set_view(node, &view)) {
            let grace_period = node.clock().sleep(self.term.interval());
            grace_period.on_any(move |_| is_lost.update(|is_lost| *is_lost = true));
        }
        waiting.into_iter().for_each(|request| request.reply(Bytes::new()));
        Ok(view)
    }

    async fn pass(&mut self) -> Result<Next, Error> {
        let view = self.list().await?;
        if std::mem::take(&mut self.has_news) {
            self.shared.node.run(ask_to_refresh(self.shared, self.term, &view));
        }
        let is_leaving = self.shared.phase.read(|phase| *phase == Phase::Leaving);
        let mut changes = Vec::from_iter(self.own_change(&view, is_leaving)?);
        if changes.is_empty() {
            let shards = 0..self.shared.settings.shards;
            changes.extend(shards.filter_map(|shard| self.take_step(&view, shard)));
            self.shared.tend_singletons();
            if is_leaving && view.node(self.term.lease_id()).is_none() {
                self.shared.departure.update(|departure| departure.has_resigned = true);
            }
        }
        if !changes.is_empty() {
            self.has_news = true;
            self.apply(changes).await?;
            return Ok(Next::Repeat);
        }
        if self.has_entered && self.shared.phase.update(Phase::finish_joining) {
            info!(members = view.members().count(), "joined the cluster");
        }
        let has_entry = view.node(self.term.lease_id()).is_some() || !self.shared.shards.read().is_empty();
        Ok(if is_leaving && !has_entry { Next::Finish } else { Next::Wait })
    }

    /// Returns the change of the node's own entry, which comes before those of shards.
    fn own_change(&mut self, view: &View, is_leaving: bool) -> Result<Option<Change>, Error> {
        let own = view.node(self.term.lease_id());
        let name = self.shared.settings.role.entry_name(self.term.lease_id());
        // Of two nodes that join at once, the later one gives way.
        if let Some(other) =
            view.mismatch.filter(|other| own.is_none_or(|own| other.revision < own.revision) && !is_leaving)
        {
            let own = self.shared.settings.shards;
            return Err(Error::ShardCountMismatch { own, other: other.shards, other_node: other.address });
        }
        self.has_entered |= own.is_some();
        match own {
            Some(_) if !is_leaving => Ok(None),
            Some(own) if !view.leaving.contains_key(&own.lease) => {
                Ok(Some(Change::Create(leaving_entry_name(own.lease))))
            }
            Some(_) if self.must_stay(view) => Ok(None),
            Some(own) => Ok(Some(Change::Remove(name, own.revision))),
            None if is_leaving => Ok(None),
            None if self.has_entered => Err(StoreError::Expired.into()),
            None => Ok(Some(Change::Create(name))),
        }
    }

    /// Returns whether the node is the last member, and the tells of a leaving node still need an owner.
    fn must_stay(&mut self, view: &View) -> bool {
        let is_stopping = self.shared.departure.read(|departure| departure.is_node_stopping);
        if is_stopping
            || self.shared.settings.role == Role::Client
            || view.has_successor(self.term.lease_id())
        {
            return false;
        }
        let are_others_leaving = view.leaving.len() > 1;
        if are_others_leaving {
            return true;
        }
        if !std::mem::replace(&mut self.has_begun_settling, true) {
            self.shared.node.run(departure::settle_as_last_member(Arc::clone(self.shared)));
        }
        !self.shared.departure.read(|departure| departure.is_settled)
    }

    /// Takes the next step for a shard, or returns it if it is a write.
    fn take_step(&self, view: &View, id: ShardId) -> Option<Change> {
        let shard = self.shared.shards.read().get(&Slot::whole(id)).cloned();
        let held = shard.as_ref().map(|shard| (shard.revision, shard.holding()));
        match view.step(id, self.term.lease_id(), held)? {
            Step::Claim => return Some(Change::Create(shard_entry_name(id))),
            Step::Remove(revision) => return Some(Change::Remove(shard_entry_name(id), revision)),
            Step::Serve(revision) => {
                let shard = Shard::new(Slot::whole(id), revision, self.term);
                self.shared.shards.write().insert(Slot::whole(id), shard);
            }
            Step::HandOver => shard?.hand_over(self.shared),
            Step::Forget => {
                let shard = shard?;
                shard.lose(self.shared);
                if shard.holding() == Holding::Released {
                    self.shared.shards.write().remove(&shard.slot);
                    return self.take_step(view, id);
                }
            }
        }
        None
    }

    /// Without the store, the actors can at least save before the lease ends.
    fn stop_actors_if_leaving(&self) {
        if self.shared.phase.read(|phase| *phase == Phase::Leaving) {
            let shards: Vec<_> = self.shared.shards.read().values().cloned().collect();
            shards
                .into_iter()
                .filter(|shard| shard.holding() == Holding::Serving)
                .for_each(|shard| shard.hand_over(self.shared));
        }
    }

    async fn apply(&self, changes: Vec<Change>) -> Result<(), StoreError> {
        let (term, value) =
            (self.term, &entry_value(self.shared.node.address(), self.shared.settings.shards));
        let apply = async |change| match change {
            Change::Create(name) => term.call(term.lease.create(&name, value)).await,
            Change::Remove(name, revision) => term.call(term.lease.remove(&name, revision)).await,
        };
        let changes: Vec<_> = changes.into_iter().map(apply).collect();
        let mut outcomes = stream::iter(changes).buffered(CONCURRENT_CHANGES);
        while let Some(outcome) = outcomes.next().await {
            outcome?;
        }
        Ok(())
    }
}
