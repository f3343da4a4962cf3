//! Threads for actors whose handlers block or are slow.

use std::cell::Cell;
use std::collections::VecDeque;
use std::sync::{Arc, Once};
use std::time::Duration;

use parking_lot::{Condvar, Mutex, MutexGuard};
use tracing::warn;

use super::{Wakeup, Work};
use crate::panic;

/// How long a thread waits for work before it exits.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);

thread_local! {
    /// The address of the set that this thread belongs to, or 0.
    static CURRENT: Cell<usize> = const { Cell::new(0) };
}

pub(super) fn is_blocking_thread() -> bool {
    CURRENT.get() != 0
}

/// A limited number of threads, which are started on demand.
pub(crate) struct BlockingThreads {
    state: Mutex<State>,
    has_work: Condvar,
}

#[derive(Default)]
struct State {
    queue: VecDeque<Work>,
    threads_max: usize,
    threads: usize,
    /// The threads without work, including those that are still starting.
    idle: usize,
}

impl std::fmt::Debug for BlockingThreads {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("BlockingThreads").finish_non_exhaustive()
    }
}

impl BlockingThreads {
    pub(crate) fn new(threads_max: usize) -> Arc<Self> {
        let state = State { threads_max: threads_max.max(1), ..State::default() };
        Arc::new(Self { state: Mutex::new(state), has_work: Condvar::new() })
    }

    pub(super) fn is_current(&self) -> bool {
        CURRENT.get() == std::ptr::from_ref(self).addr()
    }

    /// Changes the limit. Threads above it exit after their turn.
    pub(super) fn set_limit(self: &Arc<Self>, threads_max: usize) {
        let mut state = self.state.lock();
        state.threads_max = threads_max;
        self.start_threads(&mut state, 0);
    }

    /// Queues the turn of an actor. Returns it if there is no thread, and none can be started.
    pub(super) fn schedule<T: Into<Work>>(self: &Arc<Self>, turn: T) -> Result<(), T> {
        let mut state = self.state.lock();
        self.start_threads(&mut state, 1);
        if state.threads == 0 {
            return Err(turn);
        }
        state.queue.push_back(turn.into());
        drop(state);
        self.has_work.notify_one();
        Ok(())
    }

    /// Starts threads until the queued turns and `more` others each have one.
    fn start_threads(self: &Arc<Self>, state: &mut State, more: usize) {
        static WARNING: Once = Once::new();
        while state.queue.len() + more > state.idle && state.threads < state.threads_max {
            let this = Arc::clone(self);
            if let Err(error) =
                std::thread::Builder::new().name("blocking".to_owned()).spawn(move || this.serve())
            {
                return WARNING.call_once(|| warn!(%error, "failed to start a thread for blocking actors"));
            }
            state.threads += 1;
            state.idle += 1;
        }
    }

    fn serve(&self) {
        CURRENT.set(std::ptr::from_ref(self).addr());
        let (mut state, mut has_timed_out) = (self.state.lock(), false);
        while state.threads <= state.threads_max {
            match state.queue.pop_front() {
                Some(work) => {
                    state.idle -= 1;
                    // An actor catches its own panics. If one escapes anyway, keep the thread.
                    MutexGuard::unlocked(&mut state, || drop(panic::catch(|| run(work))));
                    state.idle += 1;
                    has_timed_out = false;
                }
                None if has_timed_out => break,
                None => has_timed_out = self.has_work.wait_for(&mut state, IDLE_TIMEOUT).timed_out(),
            }
        }
        state.threads -= 1;
        state.idle -= 1;
        // This thread may have been woken for a turn that it leaves.
        self.has_work.notify_one();
    }
}

fn run(work: Work) {
    let runtime = Arc::clone(work.place());
    let more = runtime.enter(|| match work.slow_type() {
        None => work.run(&runtime),
        Some(slow) => {
            let _watch = runtime.watch_handler(work.identity(), work.actor_type());
            slow.account(|| work.run(&runtime))
        }
    });
    if let Some(more) = more {
        runtime.wake(more, Wakeup::Pool, true);
    }
}
