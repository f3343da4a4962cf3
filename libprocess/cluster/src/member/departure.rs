//! How a leave begins and is reported, on request and in a graceful shutdown of the node.
//!
//! A graceful shutdown leaves in two parts. It hands the shards over while all actors still run. The node then keeps
//! sending requests to the other members, until the shutdown stops the [`Guard`].

use std::pin::pin;
use std::sync::{Arc, Weak};

use futures::future::{BoxFuture, select};
use libprocess::{Context, Failure, Process};

use crate::Error;
use crate::shared::{Phase, Shared};
use crate::view::Role;

#[derive(Default)]
pub(crate) struct Departure {
    /// The number of tells that had failed when a graceful shutdown began its handover.
    failures_before_shutdown: Option<u64>,
    /// In a graceful shutdown, waits for the node's other work, which may still need the keys of the last member.
    drained: Option<BoxFuture<'static, ()>>,
    /// Whether something waits for the end of the leave.
    pub(super) is_end_awaited: bool,
    /// Whether the node is stopping its actors, so that it cannot serve other nodes any longer.
    pub(super) is_node_stopping: bool,
    /// Whether the last member has finished waiting for its own work.
    pub(super) is_settled: bool,
    pub(super) is_handed_over: bool,
}

/// Ends the leave in a graceful shutdown, and stops serving in any other.
pub(crate) struct Guard(pub(crate) Arc<Shared>);

impl Process for Guard {
    const ID_PREFIX: &'static str = "cluster";

    async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        let failures = self.0.departure.update(|departure| {
            departure.is_node_stopping = true;
            departure.failures_before_shutdown
        });
        let failures = failures.unwrap_or_else(|| self.0.outbox.failures());
        Ok(finish(&self.0, failures).await?)
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.0.end(Err(Error::Stopped));
    }
}

pub(crate) async fn leave(shared: &Shared) -> Result<(), Error> {
    let failures = shared.outbox.failures();
    flush_while_serving(shared).await;
    finish(shared, failures).await
}

pub(crate) async fn hand_over_for_shutdown(shared: Weak<Shared>, drained: BoxFuture<'static, ()>) {
    let Some(shared) = shared.upgrade() else { return };
    if shared.phase.read(Phase::has_ended) {
        return;
    }
    let failures = shared.outbox.failures();
    shared.departure.update(|departure| {
        departure.failures_before_shutdown.get_or_insert(failures);
        departure.drained = Some(drained);
    });
    flush_while_serving(&shared).await;
    begin(&shared);
    let handed_over = pin!(shared.departure.wait_until(|departure| departure.is_handed_over));
    select(handed_over, pin!(shared.phase.wait_until(Phase::has_ended))).await;
}

/// Lets the last member finish its own work before it stops its actors.
pub(super) async fn settle(shared: Arc<Shared>) {
    if let Some(drained) = shared.departure.update(|departure| departure.drained.take()) {
        drained.await;
    }
    shared.outbox.settle(&shared).await;
    shared.departure.update(|departure| departure.is_settled = true);
    shared.refresh.notify_one();
}

/// If the store is down, a member's own keys get no new owner that could take these messages afterward.
async fn flush_while_serving(shared: &Shared) {
    if shared.settings.role == Role::Member && shared.phase.read(|phase| *phase == Phase::Joined) {
        shared.outbox.flush(shared).await;
    }
}

/// Returns the previous phase.
fn begin(shared: &Shared) -> Phase {
    let before = shared.phase.update(|phase| match phase {
        Phase::Leaving | Phase::Ended(_) => phase.clone(),
        _ => std::mem::replace(phase, Phase::Leaving),
    });
    if before == Phase::New {
        shared.end(Ok(()));
    }
    shared.refresh.notify_one();
    before
}

/// `failures` is the number of tells that had failed when the leave was requested.
async fn finish(shared: &Shared, failures: u64) -> Result<(), Error> {
    let was_awaited =
        shared.departure.update(|departure| std::mem::replace(&mut departure.is_end_awaited, true));
    let before = begin(shared);
    let outcome = shared
        .phase
        .wait_for(|phase| if let Phase::Ended(outcome) = phase { Some(outcome.clone()) } else { None })
        .await;
    let is_from_shutdown = shared.departure.read(|departure| departure.failures_before_shutdown.is_some());
    match outcome {
        Err(error @ Error::UncleanLeave(_)) => Err(error),
        // A node that could not join has nothing to hand over, and one that has left has reported its losses.
        _ if before.has_ended() && (was_awaited || !is_from_shutdown) => Ok(()),
        _ => match shared.outbox.undelivered_since(failures) {
            0 => Ok(()),
            count => {
                Err(Error::UncleanLeave(format!("{count} queued tells have failed or were not delivered")))
            }
        },
    }
}
