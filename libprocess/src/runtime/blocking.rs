//! Threads for actors whose handlers block.

use std::cell::Cell;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Condvar, Mutex, MutexGuard};
use tracing::error;

use super::Work;
use crate::panic;

/// How long a thread waits for work before it exits.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);

thread_local! {
    static IS_BLOCKING_THREAD: Cell<bool> = const { Cell::new(false) };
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

    pub(crate) fn is_current() -> bool {
        IS_BLOCKING_THREAD.get()
    }

    pub(crate) fn schedule(self: Arc<Self>, work: Work) {
        let mut state = self.state.lock();
        state.queue.push_back(work);
        self.has_work.notify_one();
        if state.queue.len() <= state.idle || state.threads == self.threads_max {
            return;
        }
        state.threads += 1;
        drop(state);
        let this = Arc::clone(&self);
        if let Err(error) =
            std::thread::Builder::new().name("blocking".to_owned()).spawn(move || this.serve())
        {
            error!(%error, "failed to start a thread for blocking actors; using a worker thread");
            let mut state = self.state.lock();
            state.threads -= 1;
            Self::run_queue(&mut state);
        }
    }

    fn serve(&self) {
        let mut state = self.state.lock();
        loop {
            Self::run_queue(&mut state);
            state.idle += 1;
            let waited = self.has_work.wait_for(&mut state, IDLE_TIMEOUT);
            state.idle -= 1;
            if waited.timed_out() && state.queue.is_empty() {
                state.threads -= 1;
                return;
            }
        }
    }

    fn run_queue(state: &mut MutexGuard<'_, State>) {
        IS_BLOCKING_THREAD.set(true);
        while let Some(work) = state.queue.pop_front() {
            let yielded = MutexGuard::unlocked(state, || {
                let runtime = Arc::clone(work.place());
                let _entered = runtime.tokio.enter();
                // An actor catches its own panics. If one escapes anyway, keep the thread.
                panic::catch(|| work.run(&runtime)).ok().flatten()
            });
            state.queue.extend(yielded);
        }
        IS_BLOCKING_THREAD.set(false);
    }
}
