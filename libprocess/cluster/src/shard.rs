//! A shard on its owner: the admission of requests, and the handover.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use libprocess::FutureError;
use libprocess::remote::{Admission, AskError, RawRequest};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tracing::warn;

use crate::envelope::Urgency;
use crate::kind::{Activations, Host};
use crate::member::Term;
use crate::placement::Slot;
use crate::shared::{Awaited, Phase, Shared};
use crate::view::Holding;

/// How long a handover waits for any request to finish before it admits the held ones. It doubles each time.
const PATIENCE: Duration = Duration::from_secs(1);

/// The limit on the wait for requests that keep finishing, in stop timeouts.
const STOP_TIMEOUTS_MAX: u32 = 4;

/// A shard under one entry of the lease store.
pub(crate) struct Shard {
    pub(crate) slot: Slot,
    pub(crate) revision: u64,
    pub(crate) term: Arc<Term>,
    activations: Arc<AtomicU64>,
    state: Mutex<State>,
    /// Notified when a request finishes during a handover.
    progress: Notify,
}

struct State {
    stage: Stage,
    /// By kind, with whether that is a singleton.
    hosts: BTreeMap<String, (Arc<dyn Host>, bool)>,
    in_flight: usize,
    /// How many of those a handover waits for, here or on another node.
    awaited: usize,
    /// The requests that wait for the outcome of a handover. The node limits their number.
    held: Vec<Held>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Serving,
    /// A handover waits for the requests in flight, and admits only those on which a handover depends.
    Draining,
    Stopping,
    Released,
}

/// The actors of a kind have not stopped cleanly.
#[derive(Debug, thiserror::Error)]
#[error("kind '{kind}' in {slot}: {cause}")]
pub(crate) struct StopError {
    kind: String,
    slot: Slot,
    cause: FutureError,
}

struct Held {
    host: Arc<dyn Host>,
    key: String,
    request: RawRequest,
}

/// Counts a request as in flight.
pub(crate) struct Ticket {
    shard: Arc<Shard>,
    /// Present if a handover waits for the request.
    awaited: Option<Awaited>,
}

impl Admission for Ticket {
    fn check(&self) -> Result<(), AskError> {
        if self.shard.term.is_valid() { Ok(()) } else { Err(AskError::NoSuchProcess) }
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let mut state = self.shard.state.lock();
        state.in_flight -= 1;
        state.awaited -= usize::from(self.awaited.is_some());
        if state.stage == Stage::Draining {
            state.close_if_drained();
            drop(state);
            self.shard.progress.notify_one();
        }
    }
}

impl State {
    fn is_awaited(&self) -> bool {
        matches!(self.stage, Stage::Draining | Stage::Stopping) || self.awaited > 0
    }

    fn close_if_drained(&mut self) {
        if self.in_flight == 0 {
            self.stage = Stage::Stopping;
        }
    }
}

impl Shard {
    pub(crate) fn new(slot: Slot, revision: u64, term: &Arc<Term>) -> Arc<Self> {
        let state = State {
            stage: Stage::Serving,
            hosts: BTreeMap::new(),
            in_flight: 0,
            awaited: 0,
            held: Vec::new(),
        };
        let (term, activations) = (Arc::clone(term), Arc::default());
        Arc::new(Self {
            slot,
            revision,
            term,
            activations,
            state: Mutex::new(state),
            progress: Notify::new(),
        })
    }

    pub(crate) fn holding(&self) -> Holding {
        match self.state.lock().stage {
            Stage::Serving => Holding::Serving,
            Stage::Draining | Stage::Stopping => Holding::HandingOver,
            Stage::Released => Holding::Released,
        }
    }

    /// Returns whether a handover waits for an actor of this shard.
    pub(crate) fn is_awaited(&self) -> bool {
        self.state.lock().is_awaited()
    }

    /// Returns whether that is so, and one of its actors is calling.
    pub(crate) fn awaits_caller(&self) -> bool {
        let state = self.state.lock();
        let hosts = state.hosts.values().filter(|_| state.is_awaited());
        let hosts: Vec<_> = hosts.map(|(host, _)| Arc::clone(host)).collect();
        drop(state);
        hosts.iter().any(|host| host.is_caller())
    }

    /// Returns the actors to which a key of a kind belongs.
    pub(crate) fn host(
        self: &Arc<Self>,
        shared: &Arc<Shared>,
        kind: &str,
        key: &str,
    ) -> Result<Arc<dyn Host>, AskError> {
        let (host, is_singleton) = self.find_or_start_host(shared, kind)?;
        if is_singleton && key != kind {
            return Err(AskError::InvalidRequest(format!(
                "'{kind}' is a singleton, whose only key is its name"
            )));
        }
        Ok(host)
    }

    fn find_or_start_host(
        self: &Arc<Self>,
        shared: &Arc<Shared>,
        kind: &str,
    ) -> Result<(Arc<dyn Host>, bool), AskError> {
        let mut state = self.state.lock();
        if let Some(host) = state.hosts.get(kind) {
            return Ok(host.clone());
        }
        if matches!(state.stage, Stage::Stopping | Stage::Released) {
            return Err(AskError::NoSuchProcess);
        }
        let registered = shared.kinds.read().get(kind).cloned();
        let address = shared.node.address();
        let unknown =
            || AskError::InvalidRequest(format!("the node at {address} has no actors of the kind '{kind}'"));
        let activations = Activations {
            shared: Arc::clone(shared),
            shard: Arc::downgrade(self),
            revision: self.revision,
            count: Arc::clone(&self.activations),
        };
        let registered = registered.ok_or_else(unknown)?;
        let host = (registered.host(activations), registered.is_singleton());
        state.hosts.insert(kind.to_owned(), host.clone());
        Ok(host)
    }

    pub(crate) fn accept(
        self: Arc<Self>,
        shared: &Arc<Shared>,
        host: Arc<dyn Host>,
        key: String,
        urgency: Urgency,
        request: RawRequest,
    ) {
        let mut state = self.state.lock();
        match (state.stage, urgency) {
            (Stage::Serving, _) | (Stage::Draining, Urgency::Awaited) if self.term.is_valid() => {
                let awaited = (urgency == Urgency::Awaited).then(|| Awaited::begin(shared));
                state.in_flight += 1;
                state.awaited += usize::from(awaited.is_some());
                drop(state);
                host.forward(key, request, Ticket { shard: self, awaited });
            }
            (Stage::Draining, Urgency::Ordinary) => state.held.push(Held { host, key, request }),
            _ => {
                drop(state);
                request.reject(AskError::NoSuchProcess);
            }
        }
    }

    /// Lets the requests in flight finish, and stops the actors. Does nothing unless the shard is serving.
    pub(crate) fn hand_over(self: &Arc<Self>, shared: &Arc<Shared>) {
        let mut state = self.state.lock();
        if state.stage != Stage::Serving {
            return;
        }
        let awaited = Awaited::begin(shared);
        state.stage = Stage::Draining;
        state.close_if_drained();
        drop(state);
        shared.departure.update(|departure| departure.draining_shards += 1);
        let (shard, shared) = (Arc::clone(self), Arc::clone(shared));
        shared.node.clone().run(async move {
            shard.finish_requests(&shared).await;
            shared.departure.update(|departure| departure.draining_shards -= 1);
            if let Err(cause) = shard.stop_actors().await {
                warn!(%cause, "handing over a shard whose actors have not stopped cleanly");
                if shared.phase.read(|phase| *phase == Phase::Leaving) {
                    shared.unclean_stop.lock().get_or_insert(cause.to_string());
                }
            }
            drop(awaited);
            shared.refresh.notify_one();
        });
    }

    /// Admits nothing more, and stops the actors, because the entry is gone. It may be called at any stage.
    pub(crate) fn lose(self: &Arc<Self>, shared: &Arc<Shared>) {
        self.hand_over(shared);
        self.close(Stage::Stopping);
        self.progress.notify_one();
    }

    /// Lets the requests in flight finish. [`Shard::stop_actors`] must follow.
    async fn finish_requests(self: &Arc<Self>, shared: &Shared) {
        let timeout = shared.settings.stop_timeout.saturating_mul(STOP_TIMEOUTS_MAX);
        if shared.node.clock().timeout(timeout, self.drain(shared)).await != Some(true) {
            warn!(slot = %self.slot, "stopping the actors of a shard although requests are in flight");
        }
    }

    /// Waits for all kinds, and returns the first failure.
    async fn stop_actors(&self) -> Result<(), StopError> {
        let stops: Vec<_> =
            self.close(Stage::Stopping).into_iter().map(|(kind, host)| (kind, host.shutdown())).collect();
        let mut outcome = Ok(());
        for (kind, stop) in stops {
            let stopped = stop.await.map_err(|cause| StopError { kind, slot: self.slot.clone(), cause });
            outcome = outcome.and(stopped);
        }
        self.close(Stage::Released);
        outcome
    }

    /// Returns whether all requests have finished. If none does, a handler may be waiting for a held one through a
    /// request from before the handover, so these are admitted.
    async fn drain(self: &Arc<Self>, shared: &Shared) -> bool {
        let (mut patience, mut left) = (PATIENCE, shared.settings.stop_timeout);
        while self.state.lock().stage == Stage::Draining {
            if shared.node.clock().timeout(patience.min(left), self.progress.notified()).await.is_some() {
                continue;
            }
            left = left.saturating_sub(patience);
            if left.is_zero() {
                return false;
            }
            self.admit_held();
            patience = patience.saturating_mul(2);
        }
        true
    }

    fn admit_held(self: &Arc<Self>) {
        let mut state = self.state.lock();
        let held = if state.stage == Stage::Draining { std::mem::take(&mut state.held) } else { Vec::new() };
        state.in_flight += held.len();
        drop(state);
        for Held { host, key, request } in held {
            host.forward(key, request, Ticket { shard: Arc::clone(self), awaited: None });
        }
    }

    /// Stops the actors without their stop hooks, because another node may own the shard soon.
    pub(crate) fn terminate(&self) {
        self.close(Stage::Released).iter().for_each(|(_, host)| host.terminate());
    }

    /// Sends the held requests back to their callers, which try the next owner, and returns the hosts by kind.
    fn close(&self, stage: Stage) -> Vec<(String, Arc<dyn Host>)> {
        let mut state = self.state.lock();
        let (hosts, held) = (
            state.hosts.iter().map(|(kind, (host, _))| (kind.clone(), Arc::clone(host))).collect(),
            std::mem::take(&mut state.held),
        );
        if state.stage != Stage::Released {
            state.stage = stage;
        }
        if stage == Stage::Released {
            state.hosts.clear();
        }
        drop(state);
        held.into_iter().for_each(|held| held.request.reject(AskError::NoSuchProcess));
        hosts
    }
}
