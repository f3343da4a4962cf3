//! Threads for actors whose handlers block.

use std::cell::Cell;
use std::collections::VecDeque;
use std::sync::{Arc, Once};
use std::time::Duration;

use parking_lot::{Condvar, Mutex, MutexGuard};
use tracing::warn;

use super::Work;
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
    threads_max: usize,
    state: Mutex<State>,
    has_work: Condvar,
}

#[derive(Default)]
struct State {
    queue: VecDeque<Work>,
    threads: usize,
    /// The threads without work, including those that are still starting.
    idle: usize,
}

impl std::fmt::Debug for BlockingThreads {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("BlockingThreads").field("threads_max", &self.threads_max).finish_non_exhaustive()
    }
}

impl BlockingThreads {
    pub(crate) fn new(threads_max: usize) -> Arc<Self> {
        Arc::new(Self { threads_max: threads_max.max(1), state: Mutex::default(), has_work: Condvar::new() })
    }

    pub(super) fn is_current(&self) -> bool {
        CURRENT.get() == std::ptr::from_ref(self).addr()
    }

    /// Queues the turn of an actor. Returns it if there is no thread, and none can be started.
    pub(super) fn schedule<T: Into<Work>>(self: &Arc<Self>, turn: T) -> Result<(), T> {
        let Some(mut state) = self.find_thread() else { return Err(turn) };
        state.queue.push_back(turn.into());
        drop(state);
        self.has_work.notify_one();
        Ok(())
    }

    /// Starts a thread unless one is idle. Returns `None` if there is no thread at all.
    fn find_thread(self: &Arc<Self>) -> Option<MutexGuard<'_, State>> {
        static WARNING: Once = Once::new();
        let mut state = self.state.lock();
        if state.queue.len() >= state.idle && state.threads < self.threads_max {
            let this = Arc::clone(self);
            match std::thread::Builder::new().name("blocking".to_owned()).spawn(move || this.serve()) {
                Ok(_) => (state.threads, state.idle) = (state.threads + 1, state.idle + 1),
                Err(error) => {
                    WARNING.call_once(|| warn!(%error, "failed to start a thread for blocking actors"))
                }
            }
        }
        (state.threads > 0).then_some(state)
    }

    fn serve(&self) {
        CURRENT.set(std::ptr::from_ref(self).addr());
        let mut state = self.state.lock();
        loop {
            while let Some(work) = state.queue.pop_front() {
                state.idle -= 1;
                // An actor catches its own panics. If one escapes anyway, keep the thread.
                MutexGuard::unlocked(&mut state, || drop(panic::catch(|| run(work))));
                state.idle += 1;
            }
            if self.has_work.wait_for(&mut state, IDLE_TIMEOUT).timed_out() && state.queue.is_empty() {
                (state.threads, state.idle) = (state.threads - 1, state.idle - 1);
                return;
            }
        }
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
        runtime.schedule(more);
    }
}
