//! How a shard is given up.
//!
//! 1. It waits for its turn, while the stops of earlier shards queue for a store.
//! 2. It holds new requests until those in flight have finished. If handlers are slow, it serves again until they have
//!    returned, so that they do not hold up the other keys.
//! 3. It stops its actors, and is released when all have exited.
//!
//! A lost shard begins with the last step. In each step, an actor whose handler exceeds the stop timeout is terminated.

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{Either, join_all, select};
use libprocess::FutureError;
use tracing::warn;

use super::{Shard, Stage};
use crate::kind::Host;
use crate::shared::{Awaited, Phase, Shared};

/// How long a draining shard waits for any request to finish before it admits the held ones. It doubles each time.
const PATIENCE_MIN: Duration = Duration::from_secs(1);

/// The patience after which deferred replies no longer count. The waits up to it add up to 15 seconds.
const PATIENCE_FOR_REPLIES: Duration = Duration::from_secs(8);

/// A node with fewer actors hands all shards over at once.
const ACTORS_FOR_TURNS: usize = 256;

/// The time for the stops of a shard to be queued, and the interval at which the next shard looks at that queue.
const TURN_INTERVAL: Duration = Duration::from_millis(5);

/// The longest wait of the shard that is next. Idle actors could keep the queue of stops full forever.
const TURN_WAIT_MAX: Duration = Duration::from_secs(30);

/// The limits on the time between two checks for stuck handlers, which is otherwise a tenth of the stop timeout.
const CHECK_INTERVAL_MIN: Duration = Duration::from_millis(10);
const CHECK_INTERVAL_MAX: Duration = Duration::from_secs(5);

impl Shard {
    /// Lets the requests in flight finish, and stops the actors. Does nothing unless the shard is serving.
    pub(crate) fn hand_over(self: &Arc<Self>, shared: &Arc<Shared>) {
        let has_turn = shared.active_actors() < ACTORS_FOR_TURNS;
        if self.advance(Stage::Serving, if has_turn { Stage::Draining } else { Stage::Postponed }) {
            shared.metrics.handovers.inc();
            self.give_up(shared);
        }
    }

    /// Admits nothing more, and stops the actors, because the entry is gone. It may be called at any stage.
    pub(crate) fn lose(self: &Arc<Self>, shared: &Arc<Shared>) {
        let was_serving = self.advance(Stage::Serving, Stage::Stopping);
        self.stop_admitting().iter().filter(|host| !host.is_closed()).for_each(|host| drop(host.stop()));
        if was_serving {
            self.give_up(shared);
        }
    }

    /// Stops a singleton. The next request or pass after its exit starts another, if the lease is valid then.
    pub(super) fn suspend_singleton(self: &Arc<Self>, shared: &Arc<Shared>, name: &str, host: Arc<dyn Host>) {
        let stopped = host.stop();
        let shard = Arc::clone(self);
        let name = name.to_owned();
        let shared = Arc::clone(shared);
        shared.node.clone().run(async move {
            if let Err(cause) = unless_stuck(&shared, || vec![Arc::clone(&host)], stopped).await {
                warn!(name, %cause, "a singleton has not stopped cleanly after the lease had lapsed");
            }
            let _host = shard.state.update_quietly(|state| state.hosts.remove(&name));
            shared.tend_singletons();
        });
    }

    /// Returns whether the shard was in the stage `from`.
    fn advance(&self, from: Stage, to: Stage) -> bool {
        self.state.update(|state| {
            let is_due = state.stage == from;
            if is_due {
                state.stage = to;
                state.stop_if_drained();
            }
            is_due
        })
    }

    fn give_up(self: &Arc<Self>, shared: &Arc<Shared>) {
        let awaited = Awaited::begin(shared);
        shared.departure.update(|departure| departure.draining_shards += 1);
        let shard = Arc::clone(self);
        let shared = Arc::clone(shared);
        shared.node.clone().run(async move {
            let steps = async {
                select(pin!(shard.until_stopping()), pin!(shard.drain(&shared))).await;
                shared.departure.update(|departure| departure.draining_shards -= 1);
                shard.stop_actors().await
            };
            if let Err(cause) = unless_stuck(&shared, || shard.hosts(), steps).await {
                warn!(slot = %shard.slot, %cause, "giving up a shard whose actors have not stopped cleanly");
                if shared.phase.read(|phase| *phase == Phase::Leaving) {
                    shared.unclean_stop.lock().get_or_insert(format!("in {}, {cause}", shard.slot));
                }
            }
            shard.release();
            drop(awaited);
            shared.refresh.notify_one();
        });
    }

    async fn until_stopping(&self) {
        self.state.wait_until(|state| state.stage.admits_none()).await;
    }

    /// Returns when the requests that are still in flight are not worth waiting for.
    async fn drain(self: &Arc<Self>, shared: &Shared) {
        if self.stage() == Stage::Postponed {
            self.take_turn(shared).await;
        }
        self.until_stalled(shared, PATIENCE_MIN).await;
        self.serve_during_slow_handlers().await;
        let mut patience = PATIENCE_MIN;
        while patience < shared.settings.stop_timeout {
            patience = patience.saturating_mul(2);
            self.until_stalled(shared, patience).await;
            if patience >= PATIENCE_FOR_REPLIES
                && shared.node.clock().timeout(PATIENCE_MIN, self.handled()).await.is_some()
            {
                return;
            }
            // A handler may be waiting for one of them in a way that the cluster cannot see.
            self.admit_held();
        }
    }

    /// Begins to drain once the actors can stop soon, so that the keys are not unavailable while they wait in line.
    async fn take_turn(&self, shared: &Shared) {
        if self.hosts().iter().all(|host| host.active() == 0) {
            self.advance(Stage::Postponed, Stage::Draining);
            return;
        }
        let turn = Arc::clone(&shared.handover_turn).lock_owned().await;
        let caught_up = async {
            while shared.is_behind_with_stops() {
                sleep(shared, TURN_INTERVAL).await;
            }
        };
        shared.node.clock().timeout(TURN_WAIT_MAX, caught_up).await;
        self.advance(Stage::Postponed, Stage::Draining);
        shared.node.clock().sleep(TURN_INTERVAL).on_any(move |_| drop(turn));
    }

    /// Returns once no request has finished for `patience`.
    async fn until_stalled(&self, shared: &Shared, patience: Duration) {
        loop {
            let before = self.state.read(|state| state.progress);
            let progress = self.state.wait_until(|state| state.progress != before);
            if shared.node.clock().timeout(patience, progress).await.is_none() {
                return;
            }
        }
    }

    async fn serve_during_slow_handlers(self: &Arc<Self>) {
        let handled = self.handled();
        self.advance(Stage::Draining, Stage::Postponed);
        self.admit_held();
        handled.await;
        self.advance(Stage::Postponed, Stage::Draining);
    }

    /// Returns a future that completes when the handlers of the requests so far have returned.
    fn handled(&self) -> impl Future<Output = Vec<()>> + use<> {
        join_all(self.hosts().iter().map(|host| host.handled()))
    }

    fn admit_held(self: &Arc<Self>) {
        let admitted: Vec<_> = self.state.update_quietly(|state| {
            let held = if state.stage.admits_none() { Vec::new() } else { std::mem::take(&mut state.held) };
            held.into_iter().map(|held| (held, state.issue_ticket(self, None))).collect()
        });
        admitted.into_iter().for_each(|(held, ticket)| held.forward(ticket));
    }

    /// Waits for all kinds, and returns the first failure.
    async fn stop_actors(&self) -> Result<(), FutureError> {
        let stops = join_all(self.stop_admitting().iter().map(|host| host.stop()));
        stops.await.into_iter().collect()
    }
}

/// Waits for `work`, and meanwhile gives up on the stuck keys of `hosts`.
async fn unless_stuck<T>(
    shared: &Shared,
    hosts: impl Fn() -> Vec<Arc<dyn Host>>,
    work: impl Future<Output = T>,
) -> T {
    let timeout = shared.settings.stop_timeout;
    let checks = async move {
        loop {
            sleep(shared, (timeout / 10).clamp(CHECK_INTERVAL_MIN, CHECK_INTERVAL_MAX)).await;
            hosts().iter().for_each(|host| host.give_up_if_stuck(timeout));
        }
    };
    match select(pin!(work), pin!(checks)).await {
        Either::Left((output, _)) => output,
        Either::Right::<_, (Infallible, _)>((never, _)) => match never {},
    }
}

async fn sleep(shared: &Shared, time: Duration) {
    shared.node.clock().timeout(time, std::future::pending::<()>()).await;
}
