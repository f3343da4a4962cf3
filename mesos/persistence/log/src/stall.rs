//! Tells a stalled disk from a missing quorum.

use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use libprocess::{Clock, Time};

/// A disk operation that takes this long is a stall.
const STALL_MIN: Duration = Duration::from_secs(5);

/// A disk operation of the local replica that takes, or took, far too long.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stall {
    /// Describes the replica's location.
    place: Arc<str>,
    duration: Duration,
    /// Whether the replica is the whole quorum. No other server can then take over, and a restart would meet the same
    /// disk, so a caller should wait.
    pub is_only_replica: bool,
}

impl fmt::Display for Stall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the disk of {} has stalled for {} seconds", self.place, self.duration.as_secs())
    }
}

/// Times a replica's disk operations. It is not part of the actor, which a stalled write may block.
#[derive(Clone)]
pub(crate) struct DiskTimer {
    clock: Clock,
    place: Arc<str>,
    is_only_replica: bool,
    times: Arc<Mutex<Times>>,
}

#[derive(Debug, Default)]
struct Times {
    busy_since: Option<Time>,
    /// The end and the duration of the latest stall that is over.
    last_stall: Option<(Time, Duration)>,
}

impl fmt::Debug for DiskTimer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.times.fmt(f)
    }
}

impl DiskTimer {
    pub(crate) fn new(clock: Clock, place: String, is_only_replica: bool) -> Self {
        Self { clock, place: place.into(), is_only_replica, times: Arc::default() }
    }

    fn times(&self) -> MutexGuard<'_, Times> {
        self.times.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn since(&self, time: Time) -> Duration {
        self.clock.now().checked_duration_since(time).unwrap_or_default()
    }

    fn stall(&self, duration: Duration) -> Stall {
        Stall { place: Arc::clone(&self.place), duration, is_only_replica: self.is_only_replica }
    }

    pub(crate) fn begin(&self) {
        self.times().busy_since = Some(self.clock.now());
    }

    /// Returns the stall that is now over, if the operation was one.
    pub(crate) fn end(&self) -> Option<Stall> {
        let mut times = self.times();
        let duration = Some(self.since(times.busy_since.take()?)).filter(|it| *it >= STALL_MIN)?;
        times.last_stall = Some((self.clock.now(), duration));
        Some(self.stall(duration))
    }

    /// Returns the current stall, or else one that ended less than `period` ago.
    pub(crate) fn stall_within(&self, period: Duration) -> Option<Stall> {
        let times = self.times();
        let current = times.busy_since.map(|since| self.since(since)).filter(|it| *it >= STALL_MIN);
        let recent = times.last_stall.filter(|(end, _)| self.since(*end) < period).map(|(_, took)| took);
        current.or(recent).map(|duration| self.stall(duration))
    }
}
