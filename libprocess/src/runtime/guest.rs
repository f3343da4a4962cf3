//! Threads that are no workers, and run a process themselves instead of handing it to one.

use std::cell::OnceCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use super::pool::Pool;
use super::{Runtime, Work, background, worker};

/// A thread as the monitor sees it.
#[derive(Default)]
pub(super) struct Guest {
    /// How many times it has run something.
    pub(super) runs: AtomicU64,
    /// The identity of what it runs; 0 if that is nothing.
    pub(super) running: AtomicUsize,
}

thread_local! {
    static GUEST: OnceCell<Arc<Guest>> = const { OnceCell::new() };
}

/// Has something run at once on this thread; gives it back where that cannot be: on a worker, while
/// the thread runs something already, or if it gives way, by which all would be late who wait for the process.
pub(super) fn run(pool: &Pool, runtime: &Runtime, work: Work) -> Result<(), Work> {
    if worker::is_one() || background::gives_way() {
        return Err(work);
    }
    let Some(visit) = Visit::begin(pool, work.identity()) else { return Err(work) };
    let _entered = runtime.tokio.enter();
    let more = work.run(runtime);
    drop(visit);
    if let Some(more) = more {
        pool.inject(more);
    }
    Ok(())
}

/// While it lasts, the monitor sees this thread run a handler of a process.
pub(super) struct Visit(());

impl Visit {
    /// None while the thread runs one already.
    pub(super) fn begin(pool: &Pool, identity: usize) -> Option<Self> {
        GUEST.with(|guest| {
            let guest = guest.get_or_init(|| pool.monitor.welcome());
            if guest.running.load(Ordering::Relaxed) != 0 {
                return None;
            }
            guest.runs.store(guest.runs.load(Ordering::Relaxed) + 1, Ordering::Relaxed);
            // A monitor that goes to sleep sees this, or is seen to sleep.
            guest.running.store(identity, Ordering::SeqCst);
            pool.monitor.wake();
            Some(Self(()))
        })
    }
}

impl Drop for Visit {
    fn drop(&mut self) {
        GUEST.with(|guest| {
            guest.get().into_iter().for_each(|guest| guest.running.store(0, Ordering::Relaxed))
        });
    }
}
