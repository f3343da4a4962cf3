//! What a thread is running, as it tells the monitor.

use std::cell::OnceCell;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};

use super::Monitor;
use crate::os::ThreadProbe;
use crate::runtime::slow_types::{ActorType, Cause, SlowType};

/// Only its own thread writes this.
#[derive(Default)]
pub(in crate::runtime) struct Activity {
    /// The number of runs that the thread has started.
    runs: AtomicU64,
    /// The identity of the actor or future that it is running, or 0.
    running: AtomicUsize,
    /// The [`ActorType`] of that actor, or 0.
    actor_type: AtomicU64,
    thread: OnceLock<ThreadProbe>,
}

impl Activity {
    pub(in crate::runtime) fn register_thread(&self) {
        self.thread.get_or_init(ThreadProbe::current);
    }

    /// Returns the number of this run.
    #[inline]
    pub(in crate::runtime) fn begin(&self, identity: usize, actor_type: Option<ActorType>) -> u64 {
        let runs = self.runs.load(Relaxed) + 1;
        self.runs.store(runs, Relaxed);
        self.actor_type.store(actor_type.map_or(0, |actor_type| actor_type.0), Relaxed);
        self.running.store(identity, Relaxed);
        runs
    }

    #[inline]
    pub(in crate::runtime) fn end(&self) {
        self.running.store(0, Relaxed);
    }

    pub(super) fn is_running(&self) -> bool {
        self.running.load(Relaxed) != 0
    }

    fn current_run(&self) -> Option<u64> {
        self.is_running().then(|| self.runs.load(Relaxed))
    }
}

/// The monitor's record of one thread.
#[derive(Default)]
pub(super) struct Observer {
    runs: u64,
    /// The run that was in progress at the last tick.
    run: Option<u64>,
    /// The number of whole ticks that it had lasted.
    ticks: u32,
}

/// A run that has outlasted the monitor's second look.
pub(super) struct Stall {
    pub(super) identity: usize,
    pub(super) ticks: u32,
    pub(super) cause: Cause,
}

impl Observer {
    /// Looks at a thread on a tick. Returns `true` if it has run anything since the last one.
    pub(super) fn look(&mut self, activity: &Activity) -> bool {
        let (runs, run) = (activity.runs.load(Relaxed), activity.current_run());
        let has_run = run.is_some() || runs != self.runs;
        *self = Self { runs, run, ticks: if run.is_some() && run == self.run { self.ticks + 1 } else { 0 } };
        has_run
    }

    pub(super) fn saw_a_run(&self) -> bool {
        self.run.is_some()
    }

    /// Looks again. If the run is still in progress, marks its actor's type as slow.
    pub(super) fn look_again(&self, activity: &Activity) -> Option<Stall> {
        let goes_on = || self.saw_a_run() && activity.current_run() == self.run;
        if !goes_on() {
            return None;
        }
        let identity = activity.running.load(Relaxed);
        let actor_type = Some(activity.actor_type.load(Relaxed)).filter(|key| *key != 0).map(ActorType);
        let blocks = actor_type.and_then(ActorType::slow).is_some_and(SlowType::has_just_blocked)
            || activity.thread.get().is_some_and(ThreadProbe::is_asleep);
        let cause = if blocks { Cause::Blocks } else { Cause::Computes };
        // The thread may have finished and gone to sleep in the meantime.
        if !goes_on() {
            return None;
        }
        if let Some(actor_type) = actor_type {
            actor_type.note_slow(cause);
        }
        Some(Stall { identity, ticks: self.ticks, cause })
    }
}

thread_local! {
    static THREAD: OnceCell<Arc<Activity>> = const { OnceCell::new() };
}

/// Marks a thread that is not a worker as running a handler, until it is dropped.
pub(in crate::runtime) struct Watch(());

impl Watch {
    /// Returns `None` if the thread is already running a handler. The caller must keep the monitor awake.
    #[inline]
    pub(in crate::runtime) fn begin(
        monitor: &Monitor,
        identity: usize,
        actor_type: Option<ActorType>,
    ) -> Option<Self> {
        THREAD.with(|thread| {
            let activity = thread.get_or_init(|| monitor.register_thread());
            (!activity.is_running()).then(|| activity.begin(identity, actor_type)).map(|_| Self(()))
        })
    }

    /// Like [`Watch::begin`], and wakes the monitor.
    pub(in crate::runtime) fn begin_waking(
        monitor: &Monitor,
        identity: usize,
        actor_type: Option<ActorType>,
    ) -> Option<Self> {
        let watch = Self::begin(monitor, identity, actor_type);
        // Either a monitor that is going to sleep sees the run, or `wake` sees that it sleeps.
        std::sync::atomic::fence(std::sync::atomic::Ordering::SeqCst);
        monitor.wake();
        watch
    }
}

impl Drop for Watch {
    #[inline]
    fn drop(&mut self) {
        THREAD.with(|thread| thread.get().map(|activity| activity.end()));
    }
}
