//! Lists the store, publishes what it says, and takes the steps that the [`View`] asks for.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use futures::future::{Either, select};
use libprocess::Time;
use tracing::{debug, info, warn};

use super::Term;
use super::admission::Admission;
use super::departure::{self, Stage};
use super::farewell::{self, ask_to_refresh};
use super::resignation::Resignation;
use super::writer::{Change, Writer};
use crate::Error;
use crate::shard::Shard;
use crate::shared::{Phase, Shared};
use crate::store::{Entry, StoreError};
use crate::view::{
    Claim, Epochs, Held, Holding, Role, Stance, Step, View, epoch_entry_name, leaving_entry_name,
};

/// The least time between two listings.
const LISTING_GAP: Duration = Duration::from_millis(10);

/// The time between two listings of a node that has resigned. The others no longer tell it of changes, and it must learn
/// that an owner has left while that one still lingers.
const RESIGNED_INTERVAL: Duration = Duration::from_millis(40);

pub(super) struct Reconciler<'a> {
    shared: &'a Arc<Shared>,
    term: &'a Arc<Term>,
    epochs: &'a mut Epochs,
    writer: Writer<'a>,
    admission: Admission<'a>,
    resignation: Resignation<'a>,
    /// The term's doubts at the last listing, if there was one.
    doubts: Option<u64>,
    /// The claims whose removal may be on its way.
    withdrawn: Vec<Claim>,
    /// Since when no pass has succeeded.
    failing_since: Option<Time>,
}

/// What follows a pass.
enum Next {
    Wait,
    Repeat,
    /// The node is leaving, and has no claim left.
    Finish,
}

fn claim_of(shard: &Shard) -> Claim {
    Claim { slot: shard.slot.clone(), lease: shard.term.lease_id(), revision: shard.revision }
}

impl<'a> Reconciler<'a> {
    pub(super) fn new(shared: &'a Arc<Shared>, term: &'a Arc<Term>, epochs: &'a mut Epochs) -> Self {
        Self {
            shared,
            term,
            epochs,
            writer: Writer::new(shared, term),
            admission: Admission::new(shared, term),
            resignation: Resignation::new(shared, term),
            doubts: None,
            withdrawn: Vec::new(),
            failing_since: None,
        }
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
        loop {
            match self.pass().await {
                Ok(next) => {
                    self.failing_since = None;
                    match next {
                        Next::Wait => self.wait().await,
                        Next::Repeat => self.term.sleep(LISTING_GAP).await,
                        Next::Finish => break,
                    }
                }
                Err(Error::Store(error)) => self.endure(error).await?,
                Err(error) => return Err(error),
            }
        }
        departure::reach(self.shared, Stage::HandedOver);
        // The node still follows the owners, for the messages that its stop hooks have queued.
        let following = async {
            loop {
                let _ = self.list().await;
                self.wait().await;
            }
        };
        select(pin!(following), pin!(farewell::say(self.shared, self.term))).await;
        Ok(())
    }

    /// Waits for the next attempt after a failure of the store, or returns the failure if it ends the term.
    async fn endure(&mut self, error: StoreError) -> Result<(), StoreError> {
        self.shared.metrics.store_errors.inc();
        let now = self.shared.node.now();
        let failing_for = now - *self.failing_since.get_or_insert(now);
        let phase = self.shared.phase.read(Phase::clone);
        let is_final = match (&error, &phase) {
            (StoreError::Expired, _) => true,
            (StoreError::Unavailable(_), Phase::Joined) => false,
            (StoreError::Unavailable(_), _) => failing_for > self.term.ttl,
            (_, Phase::Joined) => self.term.has_lapsed() || failing_for > self.term.ttl,
            _ => true,
        };
        if is_final {
            return Err(error);
        }
        debug!(%error, "failed to read or change the lease store");
        if phase == Phase::Leaving {
            // Without the store, the actors can at least save before the lease ends.
            super::shards(self.shared).iter().for_each(|shard| shard.hand_over(self.shared));
        }
        self.term.sleep(self.term.ttl / 20).await;
        Ok(())
    }

    async fn wait(&self) {
        self.term.sleep(LISTING_GAP).await;
        let interval = if self.resignation.has_resigned() {
            self.term.interval().min(RESIGNED_INTERVAL)
        } else {
            self.admission.retry_delay().unwrap_or(self.term.interval())
        };
        self.shared.node.clock().timeout(interval, self.shared.refresh.notified()).await;
    }

    async fn list(&self) -> Result<(Vec<Entry>, View), StoreError> {
        let Shared { node, routes, refresh_requests, settings, .. } = &**self.shared;
        let waiting = std::mem::take(&mut *refresh_requests.lock());
        let entries = self.term.call(self.term.lease.list()).await?;
        let view = View::of(&entries, settings.shards);
        for is_lost in routes.update(|routes| routes.set_view(node, &view)) {
            let grace_period = node.clock().sleep(self.term.interval());
            grace_period.on_any(move |_| is_lost.update(|is_lost| *is_lost = true));
        }
        waiting.into_iter().for_each(|request| request.reply(Bytes::new()));
        Ok((entries, view))
    }

    async fn pass(&mut self) -> Result<Next, Error> {
        let doubts = self.term.doubts();
        let (entries, view) = self.list().await?;
        if self.writer.take_news() {
            self.shared.node.run(ask_to_refresh(self.shared, self.term, &view));
        }
        self.observe_epoch(&entries, doubts);
        let held = self.check_entries(&view)?;
        let is_serving = held.iter().any(|held| held.holding == Holding::Serving);
        if self.epochs.missing().is_none() || self.writer.refusal().is_some() {
            self.term.confirm(doubts, self.epochs.listed());
        } else {
            self.term.suspend();
        }

        if self.shared.phase.read(|phase| *phase == Phase::Leaving) {
            self.resignation.advance(&view, is_serving, &mut self.writer).await?;
        } else {
            self.admission.advance(&view, &mut self.writer).await?;
            self.withdraw_leave(&view).await?;
        }
        if self.admission.is_proven_member() {
            self.raise_epoch(&entries, doubts).await?;
        }
        let stance = self.resignation.stance(&view, is_serving, &self.writer).unwrap_or_else(|| {
            let is_ready = self.admission.is_admitted() && self.epochs.is_sufficient();
            if is_ready { Stance::Active } else { Stance::Paused }
        });
        let steps = view.steps(self.term.lease_id(), stance, &held);
        let changes: Vec<_> = steps.into_iter().filter_map(|step| self.take_step(&view, step)).collect();
        if self.term.is_valid() {
            self.shared.tend_singletons();
        }
        let shards = super::shards(self.shared);
        if self.resignation.has_resigned() && shards.iter().all(|shard| shard.holding() != Holding::Serving) {
            departure::reach(self.shared, Stage::Stopping);
        }
        self.writer.apply(changes).await?;
        self.conclude(&view)
    }

    fn conclude(&self, view: &View) -> Result<Next, Error> {
        if self.writer.has_news() {
            return Ok(Next::Repeat);
        }
        let has_claims = view.claims().any(|claim| claim.lease == self.term.lease_id());
        if self.resignation.has_resigned() {
            let is_done = !has_claims && self.shared.shards.read().is_empty();
            return Ok(if is_done { Next::Finish } else { Next::Wait });
        }
        // Others may be handing over to a node that has some of its claims, so that one stays.
        if let Some(refusal) = self.writer.refusal()
            && !has_claims
            && self.shared.phase.read(|phase| *phase == Phase::Joining)
        {
            return Err(refusal.clone().into());
        }
        if self.admission.is_admitted() && self.shared.phase.update(Phase::finish_joining) {
            info!(members = view.member_nodes().count(), "joined the cluster");
        }
        Ok(Next::Wait)
    }

    /// Returns the claims that the node has acted on. Fails if one that still has actors, or another entry, is gone.
    fn check_entries(&mut self, view: &View) -> Result<Vec<Held>, StoreError> {
        self.admission.check_entries(view, self.resignation.has_resigned())?;
        self.withdrawn.retain(|claim| view.has_claim(claim));
        let withdrawn = self.withdrawn.iter().cloned();
        let mut held: Vec<_> = withdrawn.map(|claim| Held { claim, holding: Holding::Released }).collect();
        for shard in super::shards(self.shared) {
            let claim = claim_of(&shard);
            let holding = shard.holding();
            let is_gone = !view.has_claim(&claim);
            if is_gone && holding == Holding::Released {
                self.shared.shards.write().remove(&claim.slot);
            } else if is_gone && Arc::ptr_eq(&shard.term, self.term) {
                return Err(StoreError::Expired);
            } else {
                held.push(Held { claim, holding });
            }
        }
        Ok(held)
    }

    /// Decides whether a listing calls for a greater epoch.
    fn observe_epoch(&mut self, entries: &[Entry], doubts: u64) {
        let Shared { node, settings, least_epoch, .. } = &**self.shared;
        let seconds =
            u32::try_from(node.clock().now_counting_suspends().as_secs().max(0)).unwrap_or(u32::MAX);
        let floor = seconds.max(settings.generation).max(least_epoch.load(Ordering::SeqCst));
        let has_gone_back = self.epochs.observe(entries);
        if has_gone_back {
            warn!(
                "the lease store has gone back, as after a restore; the members raise the epoch of their tokens"
            );
        }
        let earlier_doubts = self.doubts.replace(doubts);
        if settings.role == Role::Client {
            return;
        }
        if has_gone_back || earlier_doubts.is_none() {
            self.epochs.require_new(floor);
        } else if earlier_doubts != Some(doubts) {
            // During a lapse, the lease may have expired and come back with a restore.
            self.epochs.desire_new(floor);
        }
    }

    async fn raise_epoch(&mut self, entries: &[Entry], doubts: u64) -> Result<(), StoreError> {
        if let Some(epoch) = self.epochs.missing() {
            self.writer.apply([Change::CreatePermanent { name: epoch_entry_name(epoch) }]).await?;
            if self.writer.refusal().is_some() {
                // The tokens of the slots that the node has keep rising without it.
                self.term.confirm(doubts, self.epochs.listed());
            }
        } else if let Some(entry) = self.epochs.outdated(entries, self.term.lease_id()).first() {
            // A lesser epoch does no harm, so a failure must not hold up the pass.
            if let Err(error) = self.term.call(self.term.lease.remove(&entry.name, entry.revision)).await {
                debug!(%error, "failed to remove an outdated epoch");
            }
        }
        Ok(())
    }

    /// Removes the announcement of a leave that has been called off, which can arrive late.
    async fn withdraw_leave(&mut self, view: &View) -> Result<(), StoreError> {
        let lease = self.term.lease_id();
        let leaving = view.nodes.get(&lease).and_then(|own| own.leaving);
        let removal = leaving.map(|revision| Change::Remove { name: leaving_entry_name(lease), revision });
        self.writer.apply(removal).await
    }

    /// Takes a step, or returns it if it is a write.
    fn take_step(&mut self, view: &View, step: Step) -> Option<Change> {
        let own = view.nodes.get(&self.term.lease_id())?;
        match step {
            Step::Claim(slot) => Some(Change::create_empty(own.claim_entry_name(&slot))),
            Step::Serve(Claim { slot, revision, .. }) => {
                let shard = Shard::new(slot.clone(), revision, self.term);
                self.shared.shards.write().insert(slot, shard);
                None
            }
            Step::HandOver(slot) => {
                let shard = self.shared.shards.read().get(&slot).cloned();
                shard?.hand_over(self.shared);
                None
            }
            Step::Remove(claim) => {
                let change =
                    Change::Remove { name: own.claim_entry_name(&claim.slot), revision: claim.revision };
                if !self.withdrawn.contains(&claim) {
                    self.withdrawn.push(claim);
                }
                Some(change)
            }
        }
    }
}
