//! What is left of processes that have ended: their memory, and their places in the tables of their nodes.
//!
//! An allocator has one lock for what a thread has allocated and others free, and a table has locks, too. Where very many
//! processes end at a time, the workers would spend more of it on these than on ending them. So each keeps what it has,
//! and they free it in turns, many at a time.

use std::cell::RefCell;
use std::sync::Arc;

use parking_lot::Mutex;
use tracing::error;

use super::worker;
use crate::pid::AnyProcess;
use crate::{Node, panic};

/// After each so much more that a worker has kept, it looks whether it can free that.
const KEPT_PER_LOOK: usize = 128;
const KEPT_MAX: usize = 2048;

thread_local! {
    static KEPT: RefCell<Vec<Arc<dyn AnyProcess>>> = const { RefCell::new(Vec::new()) };
}

/// Held by who frees.
static FREEING: Mutex<()> = Mutex::new(());

/// Frees what is left of a process, soon. Nothing is in it any more.
pub(crate) fn free(process: Arc<dyn AnyProcess>) {
    if !worker::is_one() {
        Node::clear(&[process]);
        return;
    }
    let kept = KEPT.with_borrow_mut(|kept| {
        kept.push(process);
        kept.len()
    });
    if kept.is_multiple_of(KEPT_PER_LOOK) && (kept >= KEPT_MAX || !FREEING.is_locked()) {
        free_all();
    }
}

/// Whether this thread has kept something.
pub(super) fn has_kept() -> bool {
    KEPT.with_borrow(|kept| !kept.is_empty())
}

/// Frees what this thread has kept: before it sleeps, too, and at each tick.
pub(super) fn free_all() {
    let mut kept = KEPT.take();
    if kept.is_empty() {
        return;
    }
    // It is only to keep out of each other's way.
    let _turn = FREEING.try_lock();
    kept.chunk_by(|one, next| one.shared().node.is(&next.shared().node)).for_each(Node::clear);
    for process in kept.drain(..) {
        // It may be the last that held a node, with all that others have given to that.
        if let Err(panic) = panic::catch(|| process.release()) {
            error!(panic = panic.text(), "something that an ended node held panicked when it was dropped");
        }
    }
    // With its room.
    KEPT.with_borrow_mut(|now| {
        if now.is_empty() {
            *now = kept;
        }
    });
}
