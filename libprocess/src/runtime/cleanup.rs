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

use super::worker;
use crate::pid::AnyProcess;
use crate::{Node, panic};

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
    if !worker::is_worker_thread() {
        Node::clear(&[process]);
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

/// Returns `true` if this thread has actors waiting to be freed.
pub(super) fn has_pending() -> bool {
    KEPT.with_borrow(|kept| !kept.is_empty())
}

/// Frees this thread's batch. A worker also calls this before it sleeps and on every tick.
pub(super) fn free_all() {
    let mut kept = KEPT.take();
    if kept.is_empty() {
        return;
    }
    // The lock only reduces contention, so failing to get it is harmless.
    let _turn = FREEING.try_lock();
    kept.chunk_by(|one, next| one.shared().node.is(&next.shared().node)).for_each(Node::clear);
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
