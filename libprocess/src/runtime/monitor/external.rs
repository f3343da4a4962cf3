//! Tracks the handlers that run on tokio's threads, so that the monitor can report slow ones.

use std::cell::OnceCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

/// The state of a thread that is not a worker.
#[derive(Default)]
pub(super) struct ExternalThread {
    /// The number of handlers that it has started.
    pub(super) runs: AtomicU64,
    /// The identity of the process whose handler is running, or 0.
    pub(super) running: AtomicUsize,
}

thread_local! {
    static THREAD: OnceCell<Arc<ExternalThread>> = const { OnceCell::new() };
}

/// Marks this thread as running a handler until it is dropped.
pub(in crate::runtime) struct Watch(());

impl Watch {
    /// Returns `None` if the thread is already running a handler.
    pub(in crate::runtime) fn begin(monitor: &super::Monitor, identity: usize) -> Option<Self> {
        THREAD.with(|thread| {
            let thread = thread.get_or_init(|| monitor.register_thread());
            if thread.running.load(Ordering::Relaxed) != 0 {
                return None;
            }
            thread.runs.store(thread.runs.load(Ordering::Relaxed) + 1, Ordering::Relaxed);
            // Either a monitor that is going to sleep sees this store, or `wake` sees that it sleeps.
            thread.running.store(identity, Ordering::SeqCst);
            monitor.wake();
            Some(Self(()))
        })
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        THREAD.with(|thread| {
            if let Some(thread) = thread.get() {
                thread.running.store(0, Ordering::Relaxed);
            }
        });
    }
}
