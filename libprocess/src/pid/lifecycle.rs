//! The lifecycle stage of an actor.

use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    New,
    /// In `initialize`, or in the async handlers that it queued.
    Initializing,
    /// In `on_start`.
    Starting,
    Running,
    /// In `on_stop`, or after it has failed or was canceled.
    Stopping,
    /// `on_stop` has succeeded.
    Stopped,
}

/// Only the holder of the turn writes these fields.
pub(crate) struct Lifecycle {
    stage: AtomicU8,
    /// Whether the actor terminates after the current event.
    ending: AtomicBool,
    /// Whether a hook or an async handler must run before the next message. This is the only field that is
    /// read for every message.
    interrupted: AtomicBool,
    /// Whether the current async handler has an entry in the wait-for graph.
    awaits_asks: AtomicBool,
    /// Whether the actor runs on threads for blocking actors. This is set before its first turn.
    blocks: AtomicBool,
}

impl Lifecycle {
    #[inline]
    pub(super) fn new() -> Self {
        Self {
            stage: AtomicU8::new(Stage::New as u8),
            ending: AtomicBool::new(false),
            interrupted: AtomicBool::new(true),
            awaits_asks: AtomicBool::new(false),
            blocks: AtomicBool::new(false),
        }
    }

    #[inline]
    pub(crate) fn stage(&self) -> Stage {
        use Stage::{Initializing, New, Running, Starting, Stopped, Stopping};
        [New, Initializing, Starting, Running, Stopping, Stopped]
            [usize::from(self.stage.load(Ordering::Acquire))]
    }

    #[inline]
    pub(crate) fn enter(&self, stage: Stage) {
        self.stage.store(stage as u8, Ordering::Release);
    }

    #[inline]
    pub(crate) fn is_ending(&self) -> bool {
        self.ending.load(Ordering::Relaxed)
    }

    #[inline]
    pub(crate) fn set_ending(&self) {
        self.ending.store(true, Ordering::Relaxed);
        self.interrupt();
    }

    #[inline]
    pub(crate) fn is_interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
    }

    #[inline]
    pub(crate) fn interrupt(&self) {
        self.interrupted.store(true, Ordering::Relaxed);
    }

    #[inline]
    pub(crate) fn awaits_asks(&self) -> bool {
        self.awaits_asks.load(Ordering::Relaxed)
    }

    pub(crate) fn set_awaits_asks(&self, awaits: bool) {
        self.awaits_asks.store(awaits, Ordering::Relaxed);
    }

    #[inline]
    pub(crate) fn blocks(&self) -> bool {
        self.blocks.load(Ordering::Relaxed)
    }

    pub(super) fn set_blocks(&self) {
        self.blocks.store(true, Ordering::Relaxed);
    }

    #[inline]
    pub(crate) fn clear_interrupt(&self) {
        self.interrupted.store(false, Ordering::Relaxed);
    }
}
