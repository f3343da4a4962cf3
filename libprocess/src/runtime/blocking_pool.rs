//! The threads for blocking work.
//!
//! tokio's own pool panics if it has no thread and cannot start one. This one lets the work wait instead, and
//! keeps its last idle thread, so that a program continues to work while it cannot start any.
//!
//! Each tokio runtime has its own pool, because a thread inherits the namespaces and privileges of the thread
//! that starts it.

use std::cell::Cell;
use std::collections::VecDeque;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Condvar, Mutex, MutexGuard};
use tokio::runtime::{Handle, Id};
use tokio::sync::Notify;
use tracing::warn;

use super::THREAD_RETRY_WAIT;
use crate::{Future, Promise, panic};

const THREADS_MAX: usize = 512;

/// How long a thread waits for work before it exits, unless it is the only idle one.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);

static POOLS: Mutex<Vec<(Id, Arc<BlockingPool>)>> = Mutex::new(Vec::new());

thread_local! {
    static IS_RETIRED: Cell<bool> = const { Cell::new(false) };
}

pub(super) type Job = Box<dyn FnOnce() + Send>;

/// Runs `work` on the blocking thread pool of the current tokio runtime, for code that has no
/// [node](crate::Node::run_blocking) at hand. The future is abandoned if `work` panics. Dropping it does not
/// cancel the work.
///
/// Unlike with tokio's `spawn_blocking`, which panics, the work waits if no thread can be started.
///
/// ```
/// let sum = libprocess::run(async { libprocess::run_blocking(|| (1..=100).sum::<u32>()).await })?;
/// assert_eq!(sum, Ok(5050));
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// # Panics
///
/// Panics outside a tokio runtime.
#[doc(alias = "spawn_blocking")]
pub fn run_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Future<T> {
    let (promise, result) = Promise::pair();
    submit(&Handle::current(), Box::new(move || promise.set(work())));
    result
}

/// Queues a job. It is dropped only if the runtime shuts down before the pool has a thread.
pub(super) fn submit(runtime: &Handle, job: Job) {
    let pool = BlockingPool::of(runtime);
    let mut state = pool.state.lock();
    if state.is_closed {
        drop(state);
        return;
    }
    state.queue.push_back(job);
    pool.changed.notify_one();
    if pool.start_threads(&mut state).is_err() {
        pool.needs_threads.notify_one();
    }
}

/// Makes the current thread exit after its job, if it belongs to a pool.
pub(super) fn retire_current_thread() {
    IS_RETIRED.set(true);
}

struct BlockingPool {
    runtime: Handle,
    state: Mutex<State>,
    /// Wakes idle threads.
    changed: Condvar,
    /// Wakes the [`Keeper`].
    needs_threads: Notify,
}

#[derive(Default)]
struct State {
    queue: VecDeque<Job>,
    threads: usize,
    /// The threads without a job, including those that are still starting.
    idle: usize,
    is_closed: bool,
}

impl BlockingPool {
    fn of(runtime: &Handle) -> Arc<Self> {
        let id = runtime.id();
        let mut pools = POOLS.lock();
        if let Some((_, pool)) = pools.iter().find(|(owner, _)| *owner == id) {
            return Arc::clone(pool);
        }
        let pool = Arc::new(Self {
            runtime: runtime.clone(),
            state: Mutex::default(),
            changed: Condvar::new(),
            needs_threads: Notify::new(),
        });
        pools.push((id, Arc::clone(&pool)));
        // A runtime that has shut down drops the keeper at once, which takes this lock.
        drop(pools);
        runtime.spawn(Keeper(Arc::clone(&pool)).run());
        pool
    }

    /// Starts a thread for each job that no idle thread will take.
    fn start_threads(self: &Arc<Self>, state: &mut State) -> io::Result<()> {
        while state.queue.len() > state.idle && state.threads < THREADS_MAX {
            let pool = Arc::clone(self);
            std::thread::Builder::new().name("blocking".to_owned()).spawn(move || pool.serve())?;
            state.threads += 1;
            state.idle += 1;
        }
        Ok(())
    }

    fn serve(&self) {
        let _entered = self.runtime.enter();
        let mut state = self.state.lock();
        while let Some(job) = self.next_job(&mut state) {
            state.idle -= 1;
            // The panic hook has reported a panic, and the job's owner sees its promise abandoned.
            MutexGuard::unlocked(&mut state, || drop(panic::catch(job)));
            state.idle += 1;
            if IS_RETIRED.get() {
                self.needs_threads.notify_one();
                break;
            }
        }
        state.idle -= 1;
        state.threads -= 1;
    }

    /// Waits for a job. Returns `None` if the thread is no longer needed.
    fn next_job(&self, state: &mut MutexGuard<'_, State>) -> Option<Job> {
        let mut has_timed_out = false;
        while state.queue.is_empty() && !state.is_closed {
            if state.idle == 1 {
                self.changed.wait(state);
                has_timed_out = false;
            } else if has_timed_out {
                return None;
            } else {
                has_timed_out = self.changed.wait_for(state, IDLE_TIMEOUT).timed_out();
            }
        }
        state.queue.pop_front()
    }
}

/// The tokio task that starts the threads that could not be started at once. It closes the pool when the
/// runtime drops it.
struct Keeper(Arc<BlockingPool>);

impl Keeper {
    async fn run(self) {
        loop {
            self.0.needs_threads.notified().await;
            if self.start_threads().is_ok() {
                continue;
            }
            tokio::time::sleep(THREAD_RETRY_WAIT).await;
            let Err(error) = self.start_threads() else { continue };
            warn!(%error, "failed to start a thread; blocking work waits for one");
            while self.start_threads().is_err() {
                tokio::time::sleep(THREAD_RETRY_WAIT).await;
            }
        }
    }

    fn start_threads(&self) -> io::Result<()> {
        self.0.start_threads(&mut self.0.state.lock())
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        POOLS.lock().retain(|(_, pool)| !Arc::ptr_eq(pool, &self.0));
        let mut state = self.0.state.lock();
        state.is_closed = true;
        // The threads finish the queue before they exit.
        let waiting = (state.threads == 0).then(|| std::mem::take(&mut state.queue));
        drop(state);
        self.0.changed.notify_all();
        drop(waiting);
    }
}

#[cfg(all(test, not(libprocess_loom)))]
mod tests {
    use std::sync::Barrier;

    use super::*;
    use crate::FutureError;

    #[tokio::test]
    async fn jobs_run_concurrently() {
        let barrier = Arc::new(Barrier::new(4));
        let jobs = [(); 4].map(|()| {
            let barrier = Arc::clone(&barrier);
            run_blocking(move || _ = barrier.wait())
        });
        for job in jobs {
            assert_eq!(job.await, Ok(()));
        }
    }

    #[tokio::test]
    async fn panic_abandons_only_its_own_job() {
        assert_eq!(run_blocking::<()>(|| panic!("on purpose")).await, Err(FutureError::Abandoned));
        assert_eq!(run_blocking(|| Handle::current().id()).await, Ok(Handle::current().id()));
    }

    #[tokio::test]
    async fn thread_with_a_lowered_priority_is_not_reused() {
        let lowered = run_blocking(|| {
            crate::runtime::lower_priority();
            std::thread::current().id()
        });
        let lowered = lowered.await.unwrap();
        assert_ne!(run_blocking(|| std::thread::current().id()).await, Ok(lowered));
    }

    #[test]
    fn pool_ends_with_its_runtime() {
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        runtime.block_on(async { run_blocking(|| ()).await }).unwrap();
        let handle = runtime.handle().clone();
        drop(runtime);
        let _entered = handle.enter();
        assert_eq!(futures::executor::block_on(run_blocking(|| ())), Err(FutureError::Abandoned));
        assert!(POOLS.lock().iter().all(|(owner, _)| *owner != handle.id()));
    }
}
