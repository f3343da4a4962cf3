//! How a leave begins and is reported, on request and in a graceful shutdown of the node.
//!
//! A graceful shutdown leaves in two parts. It hands the shards over while all actors still run. The node then keeps
//! sending requests to the other members, until the shutdown stops the [`Guard`].

use std::pin::pin;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};

use futures::future::{BoxFuture, select};
use libprocess::{Context, Failure, Process};

use crate::Error;
use crate::shared::{Phase, Shared};
use crate::view::Role;

#[derive(Default)]
pub(crate) struct Departure {
    /// Present once a leave has been requested.
    earlier_losses: Option<Losses>,
    /// In a graceful shutdown, waits for the node's other work, which may still send requests to keys.
    drained: Option<BoxFuture<'static, ()>>,
    /// Whether something waits for the end of the leave.
    pub(super) is_end_awaited: bool,
    /// Whether the node is stopping its actors, so that it cannot serve other nodes any longer.
    pub(super) is_node_stopping: bool,
    /// Whether the last member has finished waiting for its own work.
    pub(super) is_settled: bool,
    /// Whether the node has removed its own entry, and has begun to hand over all shards.
    pub(super) has_resigned: bool,
    /// The number of handovers that wait for requests in flight.
    pub(crate) draining_shards: usize,
    pub(super) is_handed_over: bool,
}

/// What a node has lost up to some moment. A leave reports what is lost after its start.
#[derive(Clone, Copy)]
struct Losses {
    tells: u64,
    shards: u64,
    actors: u64,
}

impl Losses {
    fn of(shared: &Shared) -> Self {
        Self {
            tells: shared.outbox.failures(),
            shards: shared.terminated_shards.load(Ordering::Relaxed),
            actors: shared.unclean_exits.load(Ordering::Relaxed),
        }
    }

    /// Returns the losses from before the first request to leave, or `None` if the node had ended by then.
    fn before_leaving(shared: &Shared) -> Option<Self> {
        let now = (!shared.phase.read(Phase::has_ended)).then(|| Self::of(shared));
        shared.departure.update(|departure| {
            departure.earlier_losses = departure.earlier_losses.or(now);
            departure.earlier_losses
        })
    }

    fn check_none_since(self, shared: &Shared) -> Result<(), Error> {
        let shards = Self::of(shared).shards - self.shards;
        if shards > 0 {
            return Err(Error::UncleanLeave(format!(
                "it has lost {shards} shards, whose actors were terminated without their stop hooks"
            )));
        }
        let actors = Self::of(shared).actors - self.actors;
        if actors > 0 {
            return Err(Error::UncleanLeave(format!(
                "{actors} actors have exited without completing their stop hooks"
            )));
        }
        match shared.outbox.undelivered_since(self.tells) {
            0 => Ok(()),
            count => {
                Err(Error::UncleanLeave(format!("{count} queued tells have failed or were not delivered")))
            }
        }
    }
}

/// Ends the leave in a graceful shutdown, and stops serving in any other.
pub(crate) struct Guard(pub(crate) Arc<Shared>);

impl Process for Guard {
    const ID_PREFIX: &'static str = "cluster";

    async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        self.0.departure.update(|departure| departure.is_node_stopping = true);
        Ok(finish(&self.0).await?)
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.0.end(Err(Error::Stopped));
    }
}

pub(crate) async fn leave(shared: &Shared) -> Result<(), Error> {
    Losses::before_leaving(shared);
    flush_while_serving(shared).await;
    finish(shared).await
}

pub(crate) async fn hand_over_for_shutdown(shared: Weak<Shared>, drained: BoxFuture<'static, ()>) {
    let Some(shared) = shared.upgrade() else { return };
    if shared.phase.read(Phase::has_ended) {
        return;
    }
    Losses::before_leaving(&shared);
    shared.departure.update(|departure| departure.drained = Some(drained));
    flush_while_serving(&shared).await;
    begin(&shared);
    let handed_over = pin!(shared.departure.wait_until(|departure| departure.is_handed_over));
    select(handed_over, pin!(shared.phase.wait_until(Phase::has_ended))).await;
}

/// Waits for the node's own work that still needs an owner for its keys.
pub(super) async fn settle(shared: &Shared) {
    if let Some(drained) = shared.departure.update(|departure| departure.drained.take()) {
        drained.await;
    }
    shared.outbox.settle(shared).await;
}

/// Lets the last member finish its own work before it stops its actors.
pub(super) async fn settle_as_last_member(shared: Arc<Shared>) {
    settle(&shared).await;
    shared.departure.update(|departure| departure.is_settled = true);
    shared.refresh.notify_one();
}

/// If the store is down, a member's own keys get no new owner that could take these messages afterward.
async fn flush_while_serving(shared: &Shared) {
    if shared.settings.role == Role::Member && shared.phase.read(|phase| *phase == Phase::Joined) {
        shared.outbox.flush(shared).await;
    }
}

fn begin(shared: &Shared) {
    let before = shared.phase.update(|phase| match phase {
        Phase::Leaving | Phase::Ended(_) => phase.clone(),
        _ => std::mem::replace(phase, Phase::Leaving),
    });
    if before == Phase::New {
        shared.end(Ok(()));
    }
    shared.refresh.notify_one();
}

async fn finish(shared: &Shared) -> Result<(), Error> {
    // A node that could not join has nothing to hand over.
    let Some(losses) = Losses::before_leaving(shared) else { return Ok(()) };
    shared.departure.update(|departure| departure.is_end_awaited = true);
    begin(shared);
    let outcome = shared
        .phase
        .wait_for(|phase| if let Phase::Ended(outcome) = phase { Some(outcome.clone()) } else { None })
        .await;
    match outcome {
        Err(error @ Error::UncleanLeave(_)) => Err(error),
        _ => losses.check_none_since(shared),
    }
}
