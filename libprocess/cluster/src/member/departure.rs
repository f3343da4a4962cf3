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
use crate::store::StoreError;
use crate::view::Role;

#[derive(Default)]
pub(crate) struct Departure {
    /// Present once a leave has been requested.
    earlier_losses: Option<Losses>,
    /// In a graceful shutdown, waits for the node's other work, which may still send requests to keys.
    drained: Option<BoxFuture<'static, ()>>,
    /// Whether something waits for the end of the leave.
    pub(super) is_end_awaited: bool,
    pub(super) shutdown: Shutdown,
    pub(super) stage: Stage,
    /// The number of handovers that wait for requests in flight.
    pub(crate) draining_shards: usize,
    /// Why the latest leave was called off.
    refusal: Option<StoreError>,
}

/// How far a graceful shutdown of the node has come.
#[derive(Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Shutdown {
    #[default]
    NotBegun,
    HandingOver,
    /// The node cannot serve other nodes any longer.
    StoppingActors,
}

/// How far a leave has come. It skips stages, but never goes back.
#[derive(Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    #[default]
    Serving,
    /// The last member waits for its own work.
    Settling,
    Settled,
    /// The node takes no further keys, and waits for its successors to claim the ones that it has.
    Resigned,
    /// It has begun to hand over all shards.
    Stopping,
    HandedOver,
}

pub(super) fn reach(shared: &Shared, stage: Stage) {
    shared.departure.update(|departure| departure.stage = departure.stage.max(stage));
}

/// Fails the leave, so that the node stays a member. Returns `false` if it is too late for that.
pub(super) fn call_off(shared: &Shared, refusal: &StoreError) -> bool {
    shared.departure.update(|departure| {
        if departure.shutdown != Shutdown::NotBegun || departure.stage != Stage::Serving {
            return false;
        }
        departure.earlier_losses = None;
        departure.is_end_awaited = false;
        departure.refusal = Some(refusal.clone());
        shared.phase.update(|phase| {
            if *phase == Phase::Leaving {
                *phase = Phase::Joined;
            }
        });
        true
    })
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
            shards: shared.lost_shards.load(Ordering::Relaxed),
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
                "it has lost {shards} shards before it could hand them over"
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
        self.0.departure.update(|departure| departure.shutdown = Shutdown::StoppingActors);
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
    shared.departure.update(|departure| {
        departure.shutdown = departure.shutdown.max(Shutdown::HandingOver);
        departure.drained = Some(drained);
    });
    flush_while_serving(&shared).await;
    begin(&shared, |_| ());
    let handed_over = pin!(shared.departure.wait_until(|departure| departure.stage == Stage::HandedOver));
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
    reach(&shared, Stage::Settled);
    shared.refresh.notify_one();
}

/// If the store is down, a member's own keys get no new owner that could take these messages afterward.
async fn flush_while_serving(shared: &Shared) {
    if shared.settings.role == Role::Member && shared.phase.read(|phase| *phase == Phase::Joined) {
        shared.outbox.flush(shared).await;
    }
}

/// Applies `change` and enters the phase in one step, so that a leave is called off either before or after both.
fn begin(shared: &Shared, change: impl FnOnce(&mut Departure)) {
    let before = shared.departure.update(|departure| {
        change(departure);
        shared.phase.update(|phase| match phase {
            Phase::Leaving | Phase::Ended(_) => phase.clone(),
            _ => std::mem::replace(phase, Phase::Leaving),
        })
    });
    if before == Phase::New {
        shared.end(Ok(()));
    }
    shared.refresh.notify_one();
}

async fn finish(shared: &Shared) -> Result<(), Error> {
    // A node that could not join has nothing to hand over.
    let Some(losses) = Losses::before_leaving(shared) else { return Ok(()) };
    begin(shared, |departure| departure.is_end_awaited = true);
    match shared.phase.wait_for(|phase| (*phase != Phase::Leaving).then(|| phase.clone())).await {
        Phase::Ended(Err(error @ Error::UncleanLeave(_))) => Err(error),
        Phase::Ended(_) => losses.check_none_since(shared),
        _ => {
            let refusal = shared.departure.read(|departure| departure.refusal.clone());
            Err(refusal.map_or(Error::Stopped, Error::LeaveRefused))
        }
    }
}
