//! Per-principal rate limiting.

use std::borrow::Borrow;
use std::collections::HashMap;
use std::fmt;
use std::hash::Hash;

use super::{Rate, RateLimiter};
use crate::{Clock, Future};

/// A rate limit, with an optional limit on the number of waiting requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Limit {
    /// The permitted rate. Requests beyond it wait.
    pub rate: Rate,
    /// The maximum number of waiting requests, or `None` for no limit.
    pub waiting_max: Option<usize>,
}

impl Limit {
    /// Creates a rate limit that allows any number of waiting requests.
    pub fn new(rate: Rate) -> Self {
        Self { rate, waiting_max: None }
    }

    /// Sets the maximum number of waiting requests. Further requests are rejected.
    #[must_use]
    pub fn waiting_max(self, max: usize) -> Self {
        Self { waiting_max: Some(max), ..self }
    }
}

/// A rate limiter keyed by principal. Each principal can have its own limit, and all other principals can
/// share one.
///
/// ```
/// use std::time::Duration;
/// use libprocess::sync::{Limit, Limiter, Rate};
/// use libprocess::{Clock, Time};
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let clock = Clock::paused(Time::EPOCH);
/// let one_a_second = Limit::new(Rate::new(1, Duration::from_secs(1)));
/// let limiter = Limiter::new(clock)
///     .limit("batch", one_a_second.waiting_max(1))
///     .exempt("operator")
///     .others(one_a_second);
///
/// limiter.acquire("batch")?.await?;
/// let waits = limiter.acquire("batch")?;
/// assert!(waits.is_pending());
/// let refused = limiter.acquire("batch").unwrap_err();
/// assert_eq!(refused.to_string(), "rate limiter queue is full (capacity 1)");
///
/// assert!(!limiter.acquire("operator")?.is_pending());
/// assert!(!limiter.acquire("alice")?.is_pending());
/// assert!(limiter.acquire("bob")?.is_pending());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// # }).unwrap();
/// ```
#[derive(Debug)]
pub struct Limiter<K> {
    clock: Clock,
    principals: HashMap<K, Option<Limited>>,
    others: Option<Limited>,
}

#[derive(Debug)]
struct Limited {
    limiter: RateLimiter,
    waiting_max: Option<usize>,
}

impl Limited {
    fn new(clock: &Clock, limit: Limit) -> Self {
        let limiter = RateLimiter::new(clock.clone(), limit.rate);
        Self { limiter, waiting_max: limit.waiting_max }
    }
}

impl<K: Eq + Hash> Limiter<K> {
    /// Creates a limiter with no limits.
    pub fn new(clock: Clock) -> Self {
        Self { clock, principals: HashMap::new(), others: None }
    }

    /// Sets the limit for one principal.
    #[must_use]
    pub fn limit(mut self, principal: K, limit: Limit) -> Self {
        let limited = Limited::new(&self.clock, limit);
        self.principals.insert(principal, Some(limited));
        self
    }

    /// Exempts a principal from all limits, including the shared one.
    #[must_use]
    pub fn exempt(mut self, principal: K) -> Self {
        self.principals.insert(principal, None);
        self
    }

    /// Sets one limit that is shared by all principals without a limit of their own.
    #[must_use]
    pub fn others(mut self, limit: Limit) -> Self {
        self.others = Some(Limited::new(&self.clock, limit));
        self
    }

    /// Returns a future that completes when the principal may proceed. Discarding or dropping the future
    /// frees its place in the queue. With more than about a hundred waiters, a dropped future may only be
    /// noticed after some requests have been rejected.
    ///
    /// # Errors
    ///
    /// Fails if the maximum number of requests is already waiting under this limit.
    pub fn acquire<Q>(&self, principal: &Q) -> Result<Future<()>, OverCapacity>
    where
        K: Borrow<Q>,
        Q: Eq + Hash + ?Sized,
    {
        let own = self.principals.get(principal);
        let Some(limited) = own.map_or(self.others.as_ref(), Option::as_ref) else {
            return Ok(Future::ready(()));
        };
        match limited.waiting_max {
            Some(max) if limited.limiter.is_full(max) => {
                // A request that can proceed immediately needs no place in the queue.
                let admitted = limited.limiter.try_acquire();
                if admitted { Ok(Future::ready(())) } else { Err(OverCapacity { waiting_max: max }) }
            }
            _ => Ok(limited.limiter.acquire()),
        }
    }
}

/// The error returned when a rate limiter's queue is full.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct OverCapacity {
    /// The capacity of the queue.
    pub waiting_max: usize,
}

impl fmt::Display for OverCapacity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "rate limiter queue is full (capacity {})", self.waiting_max)
    }
}

impl std::error::Error for OverCapacity {}

#[cfg(test)]
mod tests {
    use super::*;
    use libprocess_stout::Time;
    use std::time::Duration;

    const SECOND: Duration = Duration::from_secs(1);

    #[tokio::test]
    async fn admitted_request_frees_its_place_in_the_queue() {
        let clock = Clock::paused(Time::EPOCH);
        let limit = Limit::new(Rate::new(1, SECOND)).waiting_max(1);
        let limiter = Limiter::new(clock.clone()).limit("batch", limit);
        limiter.acquire("batch").unwrap().await.unwrap();
        let waiting = limiter.acquire("batch").unwrap();
        assert_eq!(limiter.acquire("batch").unwrap_err(), OverCapacity { waiting_max: 1 });
        clock.advance(SECOND).await;
        assert_eq!(waiting.await, Ok(()));
        assert!(limiter.acquire("batch").unwrap().is_pending());
    }

    #[tokio::test]
    async fn zero_capacity_still_admits_requests_that_need_not_wait() {
        let clock = Clock::paused(Time::EPOCH);
        let limit = Limit::new(Rate::new(1, SECOND)).waiting_max(0);
        let limiter = Limiter::<String>::new(clock.clone()).others(limit);
        for _ in 0..3 {
            assert!(!limiter.acquire("x").unwrap().is_pending());
            assert!(limiter.acquire("y").is_err());
            clock.advance(SECOND).await;
        }
    }

    #[tokio::test]
    async fn dropped_request_frees_its_place_in_the_queue() {
        let clock = Clock::paused(Time::EPOCH);
        let limiter = Limiter::new(clock).limit("batch", Limit::new(Rate::new(1, SECOND)).waiting_max(1));
        limiter.acquire("batch").unwrap().await.unwrap();
        for _ in 0..3 {
            drop(limiter.acquire("batch").unwrap());
        }
        assert!(limiter.acquire("batch").unwrap().is_pending());
    }

    #[test]
    fn rejection_does_not_scan_a_large_queue_every_time() {
        const MANY: usize = 100_000;
        let limit = Limit::new(Rate::new(1, SECOND)).waiting_max(MANY);
        let limiter = Limiter::new(Clock::paused(Time::EPOCH)).limit("batch", limit);
        let mut all: Vec<_> = (0..=MANY).map(|_| limiter.acquire("batch").unwrap()).collect();
        assert!((0..MANY / 10).all(|_| limiter.acquire("batch").is_err()));
        drop(all.swap_remove(MANY / 2));
        assert!(
            (0..MANY / 10).any(|_| limiter.acquire("batch").is_ok()),
            "the dropped waiter is eventually noticed"
        );
    }
}
