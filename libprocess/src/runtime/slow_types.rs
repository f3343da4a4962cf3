//! The actor types whose turns have recently been slow.
//!
//! The monitor adds a type when it finds one of its actors in a long turn. Wall time says little, because the kernel may
//! have preempted the thread, so a type stays slow only on other evidence:
//!
//! * It **blocks** for [`BLOCKING_TURNS`] turns after the monitor last found its thread asleep.
//! * It **computes** while it has CPU time in an account. A turn pays in what it uses above [`FAST_TURN`], and a faster one
//!   draws on it.

use std::any::TypeId;
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicI64, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use crate::os::thread_time;

const BLOCKING_TURNS: u32 = 10_000;
/// A turn that takes longer than this loses little by switching threads.
const FAST_TURN: Duration = Duration::from_micros(250);
/// Enough to measure a few turns.
const ACCOUNT_MIN: Duration = FAST_TURN.saturating_mul(8);
const ACCOUNT_MAX: Duration = FAST_TURN.saturating_mul(BLOCKING_TURNS);
/// How many types can ever be slow. Further ones count as fast.
const TYPES_MAX: usize = 4096;

/// A hash table with linear probing. Only the monitor adds entries, and none is removed, so reading takes no lock.
static TABLE: [SlowType; TYPES_MAX] = [const { SlowType::vacant() }; TYPES_MAX];

/// The hash of an actor's type, which is never zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct ActorType(pub(super) u64);

impl From<TypeId> for ActorType {
    #[inline]
    fn from(id: TypeId) -> Self {
        let mut hasher = Verbatim(0);
        id.hash(&mut hasher);
        Self(hasher.finish() | 1 << 63)
    }
}

/// A `TypeId` is a hash already.
struct Verbatim(u64);

impl Hasher for Verbatim {
    #[inline]
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.0 = self.0.rotate_left(8) ^ u64::from(*byte));
    }

    #[inline]
    fn write_u64(&mut self, bits: u64) {
        self.0 ^= bits;
    }
}

/// What makes a type slow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// It needs a core, so more threads would not help.
    Computes,
    Blocks,
}

pub(super) struct SlowType {
    /// An [`ActorType`], or zero.
    key: AtomicU64,
    blocking_turns: AtomicU32,
    account_nanos: AtomicI64,
}

fn nanos(duration: Duration) -> i64 {
    duration.min(ACCOUNT_MAX).as_nanos() as i64
}

impl ActorType {
    /// Returns the type's entry if it is slow now.
    #[inline]
    pub(super) fn slow(self) -> Option<&'static SlowType> {
        let is_vacant = TABLE[self.0 as usize % TYPES_MAX].key.load(Relaxed) == 0;
        if is_vacant { None } else { self.entry().filter(|entry| entry.is_slow()) }
    }

    pub(super) fn blocks(self) -> bool {
        self.slow().is_some_and(SlowType::blocks)
    }

    /// Returns the type's entry, or the vacant one that it would get.
    #[cold]
    fn entry(self) -> Option<&'static SlowType> {
        let (before, from) = TABLE.split_at(self.0 as usize % TYPES_MAX);
        from.iter().chain(before).find(|entry| [0, self.0].contains(&entry.key.load(Relaxed)))
    }

    /// Records that a turn in progress is slow. Only the monitor calls this.
    pub(super) fn note_slow(self, cause: Cause) {
        if let Some(entry) = self.entry() {
            entry.key.store(self.0, Relaxed);
            entry.note_slow(cause);
        }
    }
}

impl SlowType {
    const fn vacant() -> Self {
        Self { key: AtomicU64::new(0), blocking_turns: AtomicU32::new(0), account_nanos: AtomicI64::new(0) }
    }

    fn is_slow(&self) -> bool {
        self.blocks() || self.account_nanos.load(Relaxed) > 0
    }

    fn blocks(&self) -> bool {
        self.blocking_turns.load(Relaxed) > 0
    }

    /// Returns `true` if it would tell nothing new to find this type asleep, which is costly with hundreds of threads.
    pub(super) fn has_just_blocked(&self) -> bool {
        self.blocking_turns.load(Relaxed) == BLOCKING_TURNS
    }

    fn note_slow(&self, cause: Cause) {
        match cause {
            Cause::Blocks => self.blocking_turns.store(BLOCKING_TURNS, Relaxed),
            Cause::Computes => _ = self.account_nanos.fetch_max(nanos(ACCOUNT_MIN), Relaxed),
        }
    }

    /// Runs a turn of this type, and accounts for it.
    pub(super) fn account<T>(&self, turn: impl FnOnce() -> T) -> T {
        if self.blocking_turns.try_update(Relaxed, Relaxed, |turns| turns.checked_sub(1)).is_ok() {
            return turn();
        }
        let began = thread_time();
        let output = turn();
        self.note_cpu_time(thread_time().saturating_sub(began));
        output
    }

    fn note_cpu_time(&self, used: Duration) {
        let new = |old: i64| (old + nanos(used) - nanos(FAST_TURN)).clamp(0, nanos(ACCOUNT_MAX));
        // A full account is not written, so the threads of a type that stays slow do not contend for it.
        let _ =
            self.account_nanos.try_update(Relaxed, Relaxed, |old| Some(new(old)).filter(|new| *new != old));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn type_that_has_blocked_returns_after_many_turns() {
        let entry = SlowType::vacant();
        for _ in 0..3 {
            entry.note_slow(Cause::Blocks);
            (1..BLOCKING_TURNS).for_each(|_| entry.account(|| ()));
            assert!(entry.blocks() && entry.is_slow());
        }
        entry.account(|| ());
        assert!(!entry.is_slow());
    }

    #[test]
    fn type_that_computes_returns_in_proportion_to_its_cpu_time() {
        for (used, turns) in [(FAST_TURN, 8), (FAST_TURN * 101, 108), (Duration::MAX, 10_000)] {
            let entry = SlowType::vacant();
            entry.note_slow(Cause::Computes);
            entry.note_cpu_time(used);
            let slow_turns =
                std::iter::from_fn(|| entry.is_slow().then(|| entry.note_cpu_time(Duration::ZERO)));
            assert_eq!((entry.blocks(), slow_turns.count()), (false, turns));
        }
    }
}
