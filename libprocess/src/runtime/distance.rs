//! Keeping off the heels of another core.
//!
//! To fetch what another core has just written takes 50 to 500 ns, longer than most handlers, and holds up that core as
//! well. Two that hand each other crumbs may be slower than one alone. That depends on where the cores lie, which a
//! hypervisor changes as it likes: so it is tried out.

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use super::pool::Pool;
use super::worker;

/// Who is done sooner than this with what it took, and all that came of it, got crumbs.
const CRUMB_MAX: Duration = Duration::from_micros(100);
/// After so long of nothing but crumbs it tries whether the other one is as quick alone; after twice as long each
/// time that it is not, up to a bound.
const TRIAL_AFTER: Duration = Duration::from_micros(300);
const TRIAL_AFTER_MAX: Duration = Duration::from_millis(5);
/// So many leads at the beginning of a trial do not count: the other one fetches what the helper had in its cache.
const LEADS_TO_SETTLE: u32 = 3;
/// It stays away while the other one alone keeps this share of the pace of both, and for so long at most. Help that brings
/// less is not worth that some messages wait twice as long, for a worker that fetches them from afar.
const PACE_MIN: f64 = 0.85;
const AWAY_MAX: Duration = Duration::from_millis(30);
/// How long another core is left undisturbed.
const LEAD: Duration = Duration::from_micros(20);
/// A queue of this length is worth sharing in any case.
const QUEUE_MAX: usize = 128;

/// In this time another thread that does nothing else sends a message.
const SPINS_PER_MESSAGE: u32 = 16;

/// That a worker takes from the queue of another.
#[derive(Clone, Copy)]
pub(super) struct Help {
    helper: usize,
    other: usize,
    /// Since when it has got nothing but crumbs.
    began: Progress,
    /// How long after that the next trial is.
    trial_after: Duration,
    /// When it took last.
    latest: Instant,
    /// In which run of the other that was, and when it first took in that one.
    run: (u64, Instant),
}

/// How many runs both had had at some time.
#[derive(Clone, Copy)]
struct Progress {
    at: Instant,
    runs: u64,
}

impl Progress {
    fn runs_per_second(self, since: Self) -> f64 {
        self.runs.saturating_sub(since.runs) as f64 / (self.at - since.at).as_secs_f64()
    }
}

fn runs(pool: &Pool, worker: usize) -> u64 {
    pool.workers[worker].runs.load(Ordering::Relaxed)
}

impl Help {
    /// The helper has taken something just now, maybe once more.
    pub(super) fn given(before: Option<Self>, pool: &Pool, helper: usize, other: usize) -> Self {
        let (now, run) = (Instant::now(), runs(pool, other));
        match before.filter(|before| before.other == other && now - before.latest < TRIAL_AFTER) {
            Some(before) if before.run.0 == run => Self { latest: now, ..before },
            Some(before) => Self { latest: now, run: (run, now), ..before },
            None => {
                let began = Progress { at: now, runs: run + runs(pool, helper) };
                Self { helper, other, began, trial_after: TRIAL_AFTER, latest: now, run: (run, now) }
            }
        }
    }

    /// The helper has nothing left to do. Waits while the other one is better off alone and nobody else has work; gives
    /// back help that is still to be judged.
    pub(super) fn pause(self, pool: &Pool) -> Option<Self> {
        let now = Instant::now();
        if now - self.latest >= CRUMB_MAX {
            return None;
        }
        if now - self.run.1 >= LEAD && runs(pool, self.other) == self.run.0 {
            // It is starting or waking one process after the other.
            self.give_a_lead(pool);
        } else if now - self.began.at >= self.trial_after {
            self.stay_away(pool);
            let back = self.progress(pool);
            let trial_after = (self.trial_after * 2).min(TRIAL_AFTER_MAX);
            let was_missed = back.at - now < TRIAL_AFTER;
            return was_missed.then_some(Self { began: back, trial_after, latest: back.at, ..self });
        }
        Some(self)
    }

    fn progress(self, pool: &Pool) -> Progress {
        Progress { at: Instant::now(), runs: runs(pool, self.helper) + runs(pool, self.other) }
    }

    fn stay_away(self, pool: &Pool) {
        let left = self.progress(pool);
        let together = left.runs_per_second(self.began);
        if !(0..LEADS_TO_SETTLE).all(|_| self.give_a_lead(pool) && self.progress(pool).runs > left.runs) {
            return;
        }
        let settled = self.progress(pool);
        let mut moved = settled;
        while self.give_a_lead(pool) && self.give_a_lead(pool) {
            let now = self.progress(pool);
            if now.runs > moved.runs {
                moved = now;
            }
            if now.at - moved.at >= CRUMB_MAX
                || now.runs_per_second(settled) <= together * PACE_MIN
                || now.at - left.at >= AWAY_MAX
            {
                return;
            }
        }
    }

    /// Says whether the helper could be done without for that long.
    fn give_a_lead(self, pool: &Pool) -> bool {
        pool.workers[self.other].stealer.len() < QUEUE_MAX
            && spin_for(LEAD, || pool.has_work_beside(self.other))
    }
}

/// Lets another thread get ahead that is sending to the process at hand, whose mailbox has this `depth`, if the worker's
/// queue is empty. Says whether it did.
pub(super) fn give_sender_a_lead(depth: impl Fn() -> u64) -> bool {
    if !worker::has_time() {
        return false;
    }
    let before = depth();
    spin(SPINS_PER_MESSAGE);
    let sends = depth() > before;
    if sends {
        spin_for(LEAD, || false);
    }
    sends
}

/// Says whether all of the time has passed.
fn spin_for(time: Duration, is_needed: impl Fn() -> bool) -> bool {
    let began = Instant::now();
    while began.elapsed() < time {
        if is_needed() {
            return false;
        }
        spin(SPINS_PER_MESSAGE);
    }
    true
}

pub(super) fn spin(times: u32) {
    (0..times).for_each(|_| std::hint::spin_loop());
}
