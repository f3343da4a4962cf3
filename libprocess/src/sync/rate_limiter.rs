//! A FIFO rate limiter.

use std::fmt;
use std::sync::{Arc, Weak};
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;

use super::Rate;
use super::waiters::{Ticket, Waiters};
use crate::{Clock, Future, Promise, Timer};

/// A rate limiter that admits requests in FIFO order. Clones share the same limit.
///
/// Requests are spaced evenly: at two per second, they are half a second apart. A limiter with a
/// [burst](RateLimiter::with_burst) admits several requests at once after an idle period. The limiter
/// compensates for system timers firing slightly late, so above a thousand requests per second some are
/// admitted together.
///
/// Dropping the last handle abandons the futures of all waiters.
///
/// ```
/// use std::time::Duration;
/// use libprocess::sync::{Rate, RateLimiter};
/// use libprocess::{Clock, Time};
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let clock = Clock::paused(Time::EPOCH);
/// let limiter = RateLimiter::new(clock.clone(), Rate::new(2, Duration::from_secs(1)));
/// limiter.acquire().await?;
/// let second = limiter.acquire();
/// assert!(second.is_pending());
/// clock.advance(Duration::from_millis(500)).await;
/// second.await?;
/// # Ok::<(), libprocess::FutureError>(())
/// # }).unwrap();
/// ```
#[derive(Clone)]
pub struct RateLimiter {
    shared: Arc<Shared>,
}

struct Shared {
    clock: Clock,
    interval: Duration,
    /// The burst tolerance: how far ahead of the even schedule a request may be admitted.
    slack: Duration,
    state: Mutex<State>,
}

struct State {
    /// The time of the next admission on the even schedule.
    due: Time,
    waiters: Waiters<Promise<()>>,
    timer: Option<Timer>,
    /// The lateness of the last timer, which the limiter may still make up for.
    late: Duration,
    /// The number of times the queue was found full since it was last scanned for canceled waiters.
    found_full: usize,
}

/// The maximum lateness to make up for. Compensating for a longer pause would cause a burst.
const LATE_MAX: Duration = Duration::from_millis(10);

/// The amortized number of waiters scanned per rejected request.
const SCANS_PER_REJECTION: usize = 64;

/// Caps the interval times the burst at a century, because times beyond the representable range would be
/// indistinguishable.
const BURST_WINDOW_MAX: Duration = Duration::from_hours(100 * 365 * 24);

impl RateLimiter {
    /// Creates a limiter that spaces requests evenly.
    pub fn new(clock: Clock, rate: Rate) -> Self {
        Self::with_burst(clock, rate, 1)
    }

    /// Creates a limiter that admits up to `burst` requests at once, after being idle for as long as that
    /// many requests take at this rate.
    pub fn with_burst(clock: Clock, rate: Rate, burst: u32) -> Self {
        let interval = rate.interval().min(BURST_WINDOW_MAX / burst.max(1));
        let slack = interval.saturating_mul(burst.max(1) - 1);
        let due = clock.now();
        let state = Mutex::new(State {
            due,
            waiters: Waiters::default(),
            timer: None,
            late: Duration::ZERO,
            found_full: 0,
        });
        Self { shared: Arc::new(Shared { clock, interval, slack, state }) }
    }

    /// Returns a future that completes when the request is admitted, after all earlier ones. Discarding or
    /// dropping the future frees its place in the queue.
    pub fn acquire(&self) -> Future<()> {
        let shared = &self.shared;
        let mut state = shared.state.lock();
        if state.waiters.is_empty() && shared.admits(&mut state) {
            return Future::ready(());
        }
        let (promise, future) = Promise::pair();
        let (limiter, ticket) = (Arc::downgrade(shared), state.waiters.next_ticket());
        promise.on_discard(move || leave(&limiter, ticket));
        let canceled = state.waiters.push(promise);
        shared.set_timer(&mut state);
        drop(state);
        canceled.into_iter().for_each(Promise::discard);
        future
    }

    /// Takes a permit if one is available now. Returns `false` otherwise.
    pub fn try_acquire(&self) -> bool {
        let mut state = self.shared.state.lock();
        state.waiters.is_empty() && self.shared.admits(&mut state)
    }

    /// Returns the number of waiting requests.
    pub fn waiting(&self) -> usize {
        let mut state = self.shared.state.lock();
        let canceled = state.waiters.take_canceled();
        let waiting = state.waiters.len();
        drop(state);
        canceled.into_iter().for_each(Promise::discard);
        waiting
    }

    /// Returns `true` if at least `waiting_max` requests are waiting. Finding dropped futures requires a full
    /// scan, so in a long queue they are only noticed after several rejections.
    pub(super) fn is_full(&self, waiting_max: usize) -> bool {
        let mut state = self.shared.state.lock();
        if state.waiters.len() < waiting_max {
            return false;
        }
        state.found_full += 1;
        if state.found_full < state.waiters.len() / SCANS_PER_REJECTION {
            return true;
        }
        state.found_full = 0;
        drop(state);
        self.waiting() >= waiting_max
    }
}

fn leave(limiter: &Weak<Shared>, ticket: Ticket) {
    let Some(limiter) = limiter.upgrade() else { return };
    let mut state = limiter.state.lock();
    let waiter = state.waiters.remove(ticket);
    let timer = if state.waiters.is_empty() { state.timer.take() } else { None };
    drop(state);
    if let Some(timer) = timer {
        timer.cancel();
    }
    if let Some(waiter) = waiter {
        waiter.discard();
    }
}

impl Shared {
    /// Returns the earliest time at which the next request can be admitted.
    fn opens(&self, state: &State) -> Time {
        state.due - self.slack
    }

    fn admits(&self, state: &mut State) -> bool {
        let now = self.clock.now();
        let admits = self.opens(state) <= now;
        if admits {
            state.due = state.due.max(now - state.late) + self.interval;
        }
        admits
    }

    fn set_timer(self: &Arc<Self>, state: &mut State) {
        if state.timer.is_some() || state.waiters.is_empty() {
            return;
        }
        let wait = self.opens(state).checked_duration_since(self.clock.now()).unwrap_or_default();
        let limiter = Arc::downgrade(self);
        state.timer = Some(self.clock.after(wait, move || {
            if let Some(limiter) = limiter.upgrade() {
                limiter.admit();
            }
        }));
    }

    /// Admits the waiters that are due and sets a timer for the rest.
    fn admit(self: Arc<Self>) {
        let (mut admitted, mut canceled) = (Vec::new(), Vec::new());
        let mut state = self.state.lock();
        state.timer = None;
        let late = self.clock.now().checked_duration_since(self.opens(&state));
        state.late = late.unwrap_or_default().min(LATE_MAX);
        while let Some(front) = state.waiters.front() {
            if !front.is_wanted() {
                canceled.extend(state.waiters.pop());
            } else if self.admits(&mut state) {
                admitted.extend(state.waiters.pop());
            } else {
                break;
            }
        }
        self.set_timer(&mut state);
        drop(state);
        admitted.into_iter().for_each(|promise| promise.set(()));
        canceled.into_iter().for_each(Promise::discard);
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        if let Some(timer) = self.state.get_mut().timer.take() {
            timer.cancel();
        }
    }
}

impl fmt::Debug for RateLimiter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RateLimiter")
            .field("interval", &self.shared.interval)
            .field("waiting", &self.waiting())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FutureError;

    const SECOND: Duration = Duration::from_secs(1);

    fn limiter(burst: u32) -> (RateLimiter, Clock) {
        let clock = Clock::paused(Time::EPOCH);
        (RateLimiter::with_burst(clock.clone(), Rate::new(2, SECOND), burst), clock)
    }

    /// Issues `count` requests and returns the times at which they are admitted.
    async fn times(limiter: &RateLimiter, clock: &Clock, count: usize) -> Vec<f64> {
        let (times, seen) = (Arc::new(Mutex::new(Vec::new())), clock.clone());
        for _ in 0..count {
            let (times, seen) = (Arc::clone(&times), seen.clone());
            limiter.acquire().on_any(move |_| times.lock().push(seen.now().as_secs_f64()));
        }
        clock.advance(60 * SECOND).await;
        std::mem::take(&mut *times.lock())
    }

    #[tokio::test]
    async fn five_requests_at_two_per_second_take_two_seconds() {
        let (limiter, clock) = limiter(1);
        assert_eq!(times(&limiter, &clock, 5).await, [0.0, 0.5, 1.0, 1.5, 2.0]);
        assert_eq!(times(&limiter, &clock, 2).await, [60.0, 60.5]);
    }

    #[tokio::test]
    async fn burst_is_admitted_at_once_after_an_idle_period() {
        let (limiter, clock) = limiter(3);
        assert_eq!(times(&limiter, &clock, 5).await, [0.0, 0.0, 0.0, 0.5, 1.0]);
        assert!(limiter.try_acquire() && limiter.try_acquire() && limiter.try_acquire());
        assert!(!limiter.try_acquire());
    }

    #[tokio::test]
    async fn canceled_waiters_free_their_places() {
        let (limiter, clock) = limiter(1);
        limiter.acquire().await.unwrap();
        let (discarded, dropped, wanted) = (limiter.acquire(), limiter.acquire(), limiter.acquire());
        discarded.discard();
        assert_eq!(discarded.await, Err(FutureError::Discarded));
        drop(dropped);
        clock.advance(SECOND / 2).await;
        assert_eq!(wanted.await, Ok(()));
        assert_eq!(limiter.waiting(), 0);
    }

    #[tokio::test]
    async fn late_timer_does_not_lower_the_rate() {
        let clock = Clock::paused(Time::EPOCH);
        let limiter = RateLimiter::new(clock.clone(), Rate::new(10_000, SECOND));
        let _all: Vec<_> = (0..=1000).map(|_| limiter.acquire()).collect();
        // System timers always fire up to a millisecond late. A long pause is not compensated for.
        for (after, waiting) in [(SECOND / 1000, 990), (SECOND / 1000, 980), (SECOND, 879)] {
            assert!(limiter.shared.state.lock().timer.take().unwrap().cancel());
            clock.advance(after).await;
            Arc::clone(&limiter.shared).admit();
            assert_eq!(limiter.waiting(), waiting);
        }
    }

    #[test]
    fn near_zero_rate_admits_only_its_burst() {
        let limiter = RateLimiter::with_burst(Clock::system(), Rate::new(1, Duration::MAX), 5);
        assert_eq!((0..9).filter(|_| limiter.try_acquire()).count(), 5);
    }

    #[tokio::test]
    async fn dropping_the_limiter_abandons_waiters() {
        let (limiter, clock) = limiter(1);
        limiter.acquire().await.unwrap();
        let waiting = limiter.acquire();
        drop(limiter);
        assert_eq!(waiting.await, Err(FutureError::Abandoned));
        clock.advance(SECOND).await;
    }
}
