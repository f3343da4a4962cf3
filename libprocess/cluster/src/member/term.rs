//! The time for which a node holds one lease.
//!
//! A term admits requests while its lease is certain to exist. When renewals fail, it lapses, and goes on renewing.
//! It resumes only after the reconciler has found its entries in a later listing.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU32, Ordering};
use std::time::Duration;

use futures::future::select;
use futures::stream::FuturesUnordered;
use futures::{StreamExt, TryFutureExt};
use libprocess::{Clock, Time};
use tracing::{debug, info, warn};

use crate::FencingToken;
use crate::shared::{Phase, Shared};
use crate::signal::Signal;
use crate::store::{Lease, StoreError, StoreFuture};

/// How often a renewal that has not succeeded is sent again.
const ATTEMPTS_PER_TTL: u32 = 24;

pub(crate) struct Term {
    pub(super) lease: Arc<dyn Lease>,
    id: u64,
    /// The shorter of the requested and the granted TTL.
    pub(super) ttl: Duration,
    clock: Clock,
    validity: Signal<Validity>,
    /// Follows from `validity`, so that a request needs no lock. In nanoseconds.
    valid_until: AtomicI64,
    epoch: AtomicU32,
}

#[derive(Default)]
struct Validity {
    /// It counts from when the last successful renewal was sent, and leaves a quarter of the TTL for clocks that run
    /// at different rates.
    renewed_until: Time,
    /// Counts the reasons to distrust all earlier listings and their epoch.
    doubts: u64,
    trust: Trust,
    /// Whether the node has proven that it is reachable, and may vouch for others.
    is_witness: bool,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
enum Trust {
    /// A listing must show the node's entries and a sufficient epoch.
    #[default]
    Unconfirmed,
    Confirmed,
    Ended,
}

impl Validity {
    fn set_trust(&mut self, trust: Trust) {
        if self.trust != Trust::Ended {
            self.trust = trust;
        }
    }

    fn doubt(&mut self) {
        self.doubts += 1;
        self.set_trust(Trust::Unconfirmed);
    }
}

async fn limited<T>(
    clock: &Clock,
    timeout: Duration,
    operation: StoreFuture<'_, T>,
) -> Result<T, StoreError> {
    let timed_out = || Err(StoreError::Unavailable(format!("no response within {timeout:?}")));
    clock.timeout(timeout, operation).await.unwrap_or_else(timed_out)
}

impl Shared {
    /// Asks for an epoch that is greater than that of `token`. The node admits no request until it has one, unless
    /// the store refuses writes.
    pub(crate) fn raise_epoch_above(&self, token: FencingToken) {
        let least = token.generation.saturating_add(1);
        let is_new = self.least_epoch.fetch_max(least, Ordering::SeqCst) < least;
        if let Some(term) = self.term().filter(|term| is_new && term.epoch() < least) {
            warn!(%token, "raising the epoch, because a database has a greater token than this node can issue");
            term.change(Validity::doubt);
            self.refresh.notify_one();
        }
    }

    /// Returns the current term.
    pub(super) fn term(&self) -> Option<Arc<Term>> {
        self.term.lock().upgrade().filter(|term| term.validity.read(|it| it.trust != Trust::Ended))
    }
}

impl Term {
    pub(super) async fn begin(shared: &Shared) -> Result<Arc<Self>, StoreError> {
        let (clock, requested) = (shared.node.clock().clone(), shared.settings.lease_ttl);
        let sent_at = clock.now_counting_suspends();
        let granted = limited(&clock, requested / 2, shared.store.grant(&shared.node, requested)).await;
        let lease = granted.inspect_err(|_| shared.metrics.store_errors.inc())?;
        let term = Arc::new(Self {
            id: lease.id(),
            ttl: lease.ttl().min(requested),
            lease,
            clock,
            validity: Signal::default(),
            valid_until: AtomicI64::new(i64::MIN),
            epoch: AtomicU32::default(),
        });
        term.extend(sent_at);
        *shared.term.lock() = Arc::downgrade(&term);
        Ok(term)
    }

    pub(crate) fn lease_id(&self) -> u64 {
        self.id
    }

    /// Returns the `generation` of new tokens. It never falls.
    pub(crate) fn epoch(&self) -> u32 {
        self.epoch.load(Ordering::SeqCst)
    }

    /// Returns whether the node may admit requests, because the store certainly still has its entries. After a lapse
    /// this can become true again.
    pub(crate) fn is_valid(&self) -> bool {
        self.now().as_nanos() < self.valid_until.load(Ordering::Acquire)
    }

    /// Returns whether the lease may have expired.
    pub(super) fn has_lapsed(&self) -> bool {
        self.time_left().is_zero()
    }

    pub(super) fn doubts(&self) -> u64 {
        self.validity.read(|validity| validity.doubts)
    }

    /// Admits requests, after a listing that has shown all entries of the node. `doubts` is from before the listing.
    pub(super) fn confirm(&self, doubts: u64, epoch: u32) {
        self.epoch.fetch_max(epoch, Ordering::SeqCst);
        self.change(|validity| {
            if validity.doubts == doubts {
                validity.set_trust(Trust::Confirmed);
            }
        });
    }

    /// Admits no request until the next confirmation.
    pub(super) fn suspend(&self) {
        self.change(|validity| validity.set_trust(Trust::Unconfirmed));
    }

    pub(super) fn end(&self) {
        self.change(|validity| validity.set_trust(Trust::Ended));
    }

    pub(super) fn is_witness(&self) -> bool {
        self.validity.read(|validity| validity.is_witness)
    }

    pub(super) fn become_witness(&self) {
        self.change(|validity| validity.is_witness = true);
    }

    fn now(&self) -> Time {
        self.clock.now_counting_suspends()
    }

    fn time_left(&self) -> Duration {
        let until = self.validity.read(|validity| validity.renewed_until);
        until.checked_duration_since(self.now()).unwrap_or_default()
    }

    fn change<R>(&self, change: impl FnOnce(&mut Validity) -> R) -> R {
        self.validity.update(|validity| {
            let result = change(validity);
            let is_confirmed = validity.trust == Trust::Confirmed;
            let until = if is_confirmed { validity.renewed_until.as_nanos() } else { i64::MIN };
            self.valid_until.store(until, Ordering::Release);
            result
        })
    }

    /// Returns whether the term had lapsed.
    fn extend(&self, renewal_sent_at: Time) -> bool {
        self.change(|validity| {
            let had_lapsed = validity.renewed_until <= self.now();
            if had_lapsed {
                validity.doubt();
            }
            validity.renewed_until = renewal_sent_at + self.ttl / 4 * 3;
            had_lapsed
        })
    }

    /// The interval of renewals and listings, and the timeout of each operation.
    pub(super) fn interval(&self) -> Duration {
        self.ttl / 4
    }

    pub(super) async fn call<T>(&self, operation: StoreFuture<'_, T>) -> Result<T, StoreError> {
        limited(&self.clock, self.interval(), operation).await
    }

    pub(super) async fn revoke(&self) -> Result<(), StoreError> {
        self.call(self.lease.revoke()).await
    }

    /// Renews the lease. Returns when it has expired, or has lapsed while the node joins or leaves.
    pub(super) async fn keep(&self, shared: &Arc<Shared>) -> StoreError {
        select(pin!(self.follow_lapses(shared)), pin!(self.renew(shared))).await.factor_first().0
    }

    async fn follow_lapses(&self, shared: &Arc<Shared>) -> StoreError {
        let is_joined = |phase: &Phase| *phase == Phase::Joined;
        loop {
            shared.metrics.lease_valid.set(true);
            while !self.has_lapsed() {
                self.sleep(self.time_left()).await;
            }
            shared.metrics.lease_valid.set(false);
            shared.metrics.lease_lapses.inc();
            if !shared.phase.read(is_joined) {
                return StoreError::Unavailable("the lease could not be renewed in time".to_owned());
            }
            warn!("this node could not renew its lease in time; it keeps its actors, but admits no requests");
            shared.tend_singletons();
            let renewed = pin!(self.validity.wait_until(|validity| self.now() < validity.renewed_until));
            select(renewed, pin!(shared.phase.wait_until(|phase| !is_joined(phase)))).await;
        }
    }

    async fn renew(&self, shared: &Shared) -> StoreError {
        loop {
            let sent_at = match self.renew_once(shared).await {
                Ok(sent_at) => sent_at,
                Err(error) => return error,
            };
            if self.extend(sent_at) {
                info!("this node has renewed its lease after a lapse");
                shared.refresh.notify_one();
            }
            self.sleep((sent_at + self.interval()).checked_duration_since(self.now()).unwrap_or_default())
                .await;
        }
    }

    /// Returns when the attempt that has succeeded was sent. Attempts overlap, because one can hang in a server that
    /// has failed, while a slow one can still succeed.
    async fn renew_once(&self, shared: &Shared) -> Result<Time, StoreError> {
        let mut attempts = FuturesUnordered::new();
        loop {
            let sent_at = self.now();
            attempts.push(self.call(self.lease.renew()).map_ok(move |()| sent_at));
            let conclusive = async {
                while let Some(outcome) = attempts.next().await {
                    match outcome {
                        Ok(_) | Err(StoreError::Expired) => return outcome,
                        Err(error) => {
                            shared.metrics.store_errors.inc();
                            debug!(%error, "failed to renew the lease");
                        }
                    }
                }
                std::future::pending().await
            };
            if let Some(outcome) = self.clock.timeout(self.ttl / ATTEMPTS_PER_TTL, conclusive).await {
                return outcome;
            }
        }
    }

    pub(super) async fn sleep(&self, time: Duration) {
        self.clock.timeout(time, std::future::pending::<()>()).await;
    }
}
