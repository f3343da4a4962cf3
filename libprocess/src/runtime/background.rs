//! Threads for long work that has time.
//!
//! To be nice gets a thread a smaller share of a processor, but does not keep it out of anybody's way: a worker that wakes up
//! beside it may wait for milliseconds, until the kernel looks again. So such a thread looks itself.

use std::cell::Cell;
use std::time::{Duration, Instant};

use super::{pool, worker};

/// A thread rests for half as long as it has worked at most, so that its work gets done however busy the workers are.
const WORK_PER_REST: u32 = 2;

/// No more rest than this is saved up.
const REST_MAX: Duration = Duration::from_millis(2);

thread_local! {
    /// Set on a thread that gives way.
    static REST: Cell<Option<Rest>> = const { Cell::new(None) };
}

/// For how long a thread may step aside.
#[derive(Clone, Copy, Debug)]
struct Rest {
    left: Duration,
    counted_at: Instant,
}

impl Rest {
    fn worked_until(self, now: Instant) -> Self {
        let left = self.left + (now - self.counted_at) / WORK_PER_REST;
        Self { left: left.min(REST_MAX), counted_at: now }
    }

    fn rested_until(self, now: Instant) -> Self {
        Self { left: self.left.saturating_sub(now - self.counted_at), counted_at: now }
    }

    /// Pauses while somebody is in need and there is rest left.
    fn take(mut self, is_needed: impl Fn() -> bool, mut pause: impl FnMut() -> Instant) -> Self {
        while !self.left.is_zero() && is_needed() {
            self = self.rested_until(pause());
        }
        self
    }
}

/// Makes this thread one for work that has time, for good: it is [nice](stout::give_way), runs no processes, and heeds
/// [`step_aside`]. On a worker, which all processes need, it does nothing.
pub fn give_way() {
    if !worker::is_one() {
        stout::give_way();
        REST.set(Some(Rest { left: REST_MAX, counted_at: Instant::now() }));
    }
}

/// Whether this thread gives way.
pub(super) fn gives_way() -> bool {
    REST.get().is_some()
}

/// On a thread that [gives way](give_way), offers its processor to others for as long as half of the workers or more are awake;
/// on any other it does nothing. That takes nanoseconds while they sleep, so long work can call it every few microseconds, as
/// long as it holds no lock. It then steps aside for about a third of its time at most.
///
/// ```
/// use libprocess::runtime::{give_way, step_aside};
///
/// let adding = std::thread::spawn(|| {
///     give_way();
///     (1..=1_000).inspect(|_| step_aside()).sum::<u32>()
/// });
/// assert_eq!(adding.join().ok(), Some(500_500));
/// ```
#[inline]
pub fn step_aside() {
    let are_busy = || pool::started().is_some_and(|pool| pool.idle.half_awake());
    if let Some(rest) = REST.get().filter(|_| are_busy()) {
        // Not by sleeping: a virtual processor that has stopped may take milliseconds to come back, for a worker too.
        let pause = || {
            std::thread::yield_now();
            Instant::now()
        };
        REST.set(Some(rest.worked_until(Instant::now()).take(are_busy, pause)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAUSE: Duration = Duration::from_micros(5);

    /// How long a thread rests in each of some steps of work, of these lengths, if workers are busy for so many pauses in each.
    fn rests(steps: impl Iterator<Item = Duration>, busy_for: u32) -> Vec<Duration> {
        let now = Cell::new(Instant::now());
        let pass = |time| {
            now.set(now.get() + time);
            now.get()
        };
        let mut rest = Rest { left: Duration::ZERO, counted_at: now.get() };
        let step = |work| {
            let begun = pass(work);
            rest = rest.worked_until(begun).take(|| now.get() - begun < PAUSE * busy_for, || pass(PAUSE));
            now.get() - begun
        };
        steps.map(step).collect()
    }

    #[test]
    fn work_goes_on_for_two_thirds_of_the_time_beside_workers_that_never_sleep() {
        let step = Duration::from_micros(10);
        let rested: Duration = rests(std::iter::repeat_n(step, 10_000), 1_000).into_iter().sum();
        assert_eq!(rested, step * 10_000 / 2);
    }

    #[test]
    fn rest_ends_with_the_need_and_little_of_it_is_saved_up() {
        let long = || [Duration::from_secs(60)].into_iter();
        assert_eq!(rests(long(), 0), [Duration::ZERO]);
        assert_eq!(rests(long(), 3), [PAUSE * 3]);
        assert_eq!(rests(long(), 1_000), [REST_MAX]);
    }

    #[tokio::test]
    async fn worker_does_not_give_way() {
        let tried = || {
            give_way();
            gives_way()
        };
        let node = crate::Node::builder().start().await.unwrap();
        assert!(!node.run(async move { tried() }).await.unwrap());
        assert!(std::thread::spawn(tried).join().unwrap());
        node.shutdown().await;
    }
}
