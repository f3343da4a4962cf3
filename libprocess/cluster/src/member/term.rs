//! The time for which a node holds one lease.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU32, Ordering};
use std::time::Duration;

use futures::future::select;
use futures::stream::FuturesUnordered;
use futures::{StreamExt, TryFutureExt};
use libprocess::{Clock, Time};
use tracing::debug;

use crate::shared::Shared;
use crate::store::{Lease, StoreError, StoreFuture};

/// How often a renewal that has not succeeded is sent again.
const ATTEMPTS_PER_TTL: u32 = 24;

pub(crate) struct Term {
    pub(super) lease: Arc<dyn Lease>,
    id: u64,
    /// The shorter of the requested and the granted TTL.
    pub(super) ttl: Duration,
    clock: Clock,
    /// In nanoseconds. It counts from when the last successful renewal was sent, and leaves a quarter of the TTL for
    /// clocks that run at different rates, and for the actors to stop.
    valid_until: AtomicI64,
    epoch: AtomicU32,
}

async fn limited<T>(
    clock: &Clock,
    timeout: Duration,
    operation: StoreFuture<'_, T>,
) -> Result<T, StoreError> {
    let timed_out = || Err(StoreError::Unavailable(format!("no response within {timeout:?}")));
    clock.timeout(timeout, operation).await.unwrap_or_else(timed_out)
}

impl Term {
    pub(super) async fn begin(shared: &Shared) -> Result<Arc<Self>, StoreError> {
        let (clock, requested) = (shared.node.clock().clone(), shared.settings.lease_ttl);
        let sent_at = clock.now();
        let lease = limited(&clock, requested / 2, shared.store.grant(&shared.node, requested)).await?;
        let (id, ttl) = (lease.id(), lease.ttl().min(requested));
        let epoch = AtomicU32::new(shared.settings.generation);
        let term = Self { lease, id, ttl, clock, valid_until: AtomicI64::default(), epoch };
        term.extend(sent_at);
        Ok(Arc::new(term))
    }

    pub(crate) fn lease_id(&self) -> u64 {
        self.id
    }

    /// Returns the `generation` of new tokens. It never falls.
    #[allow(dead_code)]
    pub(crate) fn epoch(&self) -> u32 {
        self.epoch.load(Ordering::Relaxed)
    }

    /// Returns whether the store certainly still has the lease.
    pub(crate) fn is_valid(&self) -> bool {
        self.clock.now() < self.valid_until()
    }

    fn valid_until(&self) -> Time {
        Time::from_nanos(self.valid_until.load(Ordering::Relaxed))
    }

    fn extend(&self, renewal_sent_at: Time) {
        self.valid_until.store((renewal_sent_at + self.ttl / 4 * 3).as_nanos(), Ordering::Relaxed);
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

    /// Renews the lease. Returns when it may have expired.
    pub(super) async fn keep(&self) -> StoreError {
        select(pin!(self.lapse()), pin!(self.renew())).await.factor_first().0
    }

    async fn lapse(&self) -> StoreError {
        while let Some(left) =
            self.valid_until().checked_duration_since(self.clock.now()).filter(|left| !left.is_zero())
        {
            self.sleep(left).await;
        }
        StoreError::Unavailable("the lease could not be renewed in time".to_owned())
    }

    async fn renew(&self) -> StoreError {
        loop {
            let sent_at = match self.renew_once().await {
                Ok(sent_at) => sent_at,
                Err(error) => return error,
            };
            self.extend(sent_at);
            self.sleep(
                (sent_at + self.interval()).checked_duration_since(self.clock.now()).unwrap_or_default(),
            )
            .await;
        }
    }

    /// Returns when the attempt that has succeeded was sent. Attempts overlap, because one can hang in a server that
    /// has failed, while a slow one can still succeed.
    async fn renew_once(&self) -> Result<Time, StoreError> {
        let mut attempts = FuturesUnordered::new();
        loop {
            let sent_at = self.clock.now();
            attempts.push(self.call(self.lease.renew()).map_ok(move |()| sent_at));
            let conclusive = async {
                while let Some(outcome) = attempts.next().await {
                    match outcome {
                        Ok(_) | Err(StoreError::Expired) => return outcome,
                        Err(error) => debug!(%error, "failed to renew the lease"),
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
