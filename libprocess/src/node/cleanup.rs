//! Batched cleanup of terminated actors: their memory and their process table slots.
//!
//! An allocator takes a lock to free memory that another thread allocated, and the process table has locks
//! too. When many actors terminate at once, workers would spend more time contending for these locks than
//! terminating actors. Each worker therefore collects terminated actors, and the workers take turns freeing
//! them in batches.

use std::cell::RefCell;
use std::sync::Arc;

use parking_lot::Mutex;
use tracing::error;

use crate::pid::AnyProcess;
use crate::{panic, runtime};

/// A worker tries to free its batch each time the batch grows by this many actors.
const BATCH_STEP: usize = 128;
const KEPT_MAX: usize = 2048;

thread_local! {
    static KEPT: RefCell<Vec<Arc<dyn AnyProcess>>> = const { RefCell::new(Vec::new()) };
}

/// Held by the worker that is currently freeing a batch.
static FREEING: Mutex<()> = Mutex::new(());

/// Frees a terminated actor's allocation, now or in a later batch. Its body has already been dropped.
pub(crate) fn free(process: Arc<dyn AnyProcess>) {
    if !runtime::defer_cleanup(free_all) {
        clear_slots(&[process]);
        return;
    }
    let kept = KEPT.with_borrow_mut(|kept| {
        kept.push(process);
        kept.len()
    });
    if kept.is_multiple_of(BATCH_STEP) && (kept >= KEPT_MAX || !FREEING.is_locked()) {
        free_all();
    }
}

/// Removes terminated actors from the process tables of their nodes.
fn clear_slots(terminated: &[Arc<dyn AnyProcess>]) {
    let node_of = |process: &Arc<dyn AnyProcess>| Arc::as_ptr(&process.shared().node.inner);
    for batch in terminated.chunk_by(|one, next| node_of(one) == node_of(next)) {
        batch[0].shared().node.inner.processes.clear(batch);
    }
}

/// Frees this thread's batch.
fn free_all() {
    let mut kept = KEPT.take();
    if kept.is_empty() {
        return;
    }
    // The lock only reduces contention, so failing to get it is harmless.
    let _turn = FREEING.try_lock();
    clear_slots(&kept);
    for process in kept.drain(..) {
        // This may be the last reference to a node, whose destructor runs user code.
        if let Err(panic) = panic::catch(|| process.release()) {
            error!(panic = panic.text(), "a value owned by a stopped node panicked in its destructor");
        }
    }
    // Reuse the vector's capacity.
    KEPT.with_borrow_mut(|now| {
        if now.is_empty() {
            *now = kept;
        }
    });
}
