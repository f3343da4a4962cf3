//! A scheduler that runs everything as tokio tasks, so that tokio knows when a node is idle.

use tokio::runtime::Handle;

use super::{Runnable, Scheduler, budget};

pub(super) struct TokioScheduler(pub(super) Handle);

impl Scheduler for TokioScheduler {
    fn schedule(&self, runnable: Runnable) {
        self.0.spawn(async move {
            budget::save();
            // As on the pool, synchronous handlers have no budget.
            tokio::task::unconstrained(async { runnable.run() }).await;
        });
    }
}
