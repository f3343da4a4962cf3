//! The task that keeps a node in its cluster, from the join to the leave.
//!
//! It runs on tokio's threads, so that lease renewals never wait behind handlers. It must not block.

mod admission;
mod departure;
mod farewell;
mod reachability;
mod reconciler;
mod resignation;
mod term;
mod writer;

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

pub(crate) use departure::{Departure, Guard, hand_over_for_shutdown, leave};
use futures::future::{Either, select};
pub(crate) use reachability::{CHECK, answer_check};
use reconciler::Reconciler;
pub(crate) use term::Term;
use tracing::{info, warn};

use crate::Error;
use crate::shard::Shard;
use crate::shared::{Phase, Shared};
use crate::store::StoreError;
use crate::view::{Epochs, Holding};

/// Runs one term after another, until the node leaves or fails to join.
pub(crate) async fn run(shared: Arc<Shared>) {
    let ended = pin!(shared.phase.wait_until(Phase::has_ended));
    if let Either::Right((outcome, _)) = select(ended, pin!(run_terms(&shared))).await {
        shared.end(outcome);
    }
}

async fn run_terms(shared: &Arc<Shared>) -> Result<(), Error> {
    crate::durable::open(shared).await?;
    let (clock, ttl) = (shared.node.clock(), shared.settings.lease_ttl);
    let join_deadline = clock.now() + ttl;
    let mut lost: Option<Arc<Term>> = None;
    let mut reported = None;
    let mut epochs = Epochs::default();
    loop {
        // This frees the shards before the lease would expire.
        if let Some(term) = &lost
            && term.revoke().await.is_ok()
        {
            lost = None;
        }
        let error = match Term::begin(shared).await {
            Ok(term) => match run_term(shared, &term, &mut epochs).await {
                Ok(()) => return finish_leaving(shared, &term).await,
                Err(error) => {
                    lose(shared, &term);
                    lost = Some(term);
                    if error == Error::Store(StoreError::Expired) {
                        // Each lease that is lost is news.
                        reported = None;
                    }
                    error
                }
            },
            Err(error) => error.into(),
        };
        let is_temporary = matches!(error, Error::Store(StoreError::Unavailable(_) | StoreError::Expired));
        let outcome = match shared.phase.read(Phase::clone) {
            Phase::Joining if !is_temporary || clock.now() >= join_deadline => Some(Err(error.clone())),
            Phase::Leaving => {
                Some(Err(Error::UncleanLeave(format!("it could not hand over its shards: {error}"))))
            }
            _ => None,
        };
        if let Some(outcome) = outcome {
            // If the lease still exists, it keeps the next owners away until the stop hooks have saved.
            while shards(shared).iter().any(|shard| shard.holding() != Holding::Released) {
                shared.refresh.notified().await;
            }
            if let Some(term) = lost {
                // Otherwise it expires.
                let _ = term.revoke().await;
            }
            return outcome;
        }
        let is_refused = matches!(error, Error::Store(StoreError::Rejected(_)));
        shared.metrics.store_refuses_writes.set(is_refused);
        if reported.replace(error.clone()).as_ref() != Some(&error) {
            warn!(%error, "this node has no lease, and serves no keys until it gets one");
        }
        pause(shared, if is_temporary { ttl / 20 } else { ttl }).await;
    }
}

/// Waits for `time`, or until the node is told to leave.
async fn pause(shared: &Shared, time: Duration) {
    shared.node.clock().timeout(time, shared.phase.wait_until(|phase| *phase == Phase::Leaving)).await;
}

/// Returns `Ok` once the node has handed everything over.
async fn run_term(shared: &Arc<Shared>, term: &Arc<Term>, epochs: &mut Epochs) -> Result<(), Error> {
    let outcome =
        match select(pin!(term.keep(shared)), pin!(Reconciler::new(shared, term, epochs).run())).await {
            Either::Left((error, _)) => Err(error.into()),
            Either::Right((outcome, _)) => outcome,
        };
    term.end();
    shared.metrics.lease_valid.set(false);
    outcome
}

fn shards(shared: &Shared) -> Vec<Arc<Shard>> {
    shared.shards.read().values().cloned().collect()
}

/// Stops the actors of a term that has ended, through their stop hooks.
fn lose(shared: &Arc<Shared>, term: &Arc<Term>) {
    if shared.phase.read(|phase| *phase == Phase::Joined) {
        shared.metrics.leases_lost.inc();
    }
    for shard in shards(shared).iter().filter(|shard| Arc::ptr_eq(&shard.term, term)) {
        if shard.holding() != Holding::Released {
            shared.lost_shards.fetch_add(1, Ordering::Relaxed);
            shard.lose(shared);
        }
    }
}

async fn finish_leaving(shared: &Shared, term: &Term) -> Result<(), Error> {
    // Otherwise it expires, and no key depends on it.
    let _ = term.revoke().await;
    info!("left the cluster");
    shared.unclean_stop.lock().take().map_or(Ok(()), |cause| Err(Error::UncleanLeave(cause)))
}
