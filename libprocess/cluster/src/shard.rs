//! A shard on its owner, and the admission of its requests.

mod handover;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use libprocess::remote::{Admission, AskError, RawRequest};

use crate::FencingToken;
use crate::envelope::Urgency;
use crate::kind::Host;
use crate::member::Term;
use crate::placement::Slot;
use crate::shared::{Awaited, Shared};
use crate::signal::Signal;
use crate::view::Holding;

/// A slot under one entry of the lease store. Its actors are its own, and have all exited when it is released.
pub(crate) struct Shard {
    pub(crate) slot: Slot,
    pub(crate) revision: u64,
    pub(crate) term: Arc<Term>,
    activations: AtomicU64,
    state: Signal<State>,
}

#[derive(Default)]
struct State {
    stage: Stage,
    /// By kind.
    hosts: BTreeMap<String, Hosted>,
    /// The number of tickets.
    in_flight: usize,
    /// How many of those a handover waits for, here or on another node.
    awaited: usize,
    /// The number of requests so far whose end has brought a handover closer to its own.
    progress: u64,
    /// The requests that wait for the outcome of a handover. The node limits their number.
    held: Vec<Held>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Serving,
    /// A handover waits for its turn or for slow handlers, and the shard serves meanwhile.
    Postponed,
    /// A handover waits for the requests in flight, and admits only those on which a handover depends.
    Draining,
    Stopping,
    Released,
}

#[derive(Clone)]
struct Hosted {
    host: Arc<dyn Host>,
    is_singleton: bool,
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
    /// Whether a draining shard has admitted it at once. There may be no end of such requests.
    is_extra: bool,
    has_started: Cell<bool>,
}

impl Admission for Ticket {
    fn check(&self) -> Result<(), AskError> {
        if !self.shard.term.is_valid() {
            return Err(AskError::NoSuchProcess);
        }
        self.has_started.set(true);
        Ok(())
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let is_draining = self.shard.state.update_quietly(|state| {
            let is_draining = state.stage == Stage::Draining;
            state.in_flight -= 1;
            state.awaited -= usize::from(self.awaited.is_some());
            state.progress += u64::from(self.has_started.get() && !self.is_extra);
            state.stop_if_drained();
            is_draining
        });
        if is_draining {
            self.shard.state.update(|_| ());
        }
    }
}

impl Stage {
    fn admits_all(self) -> bool {
        matches!(self, Self::Serving | Self::Postponed)
    }

    fn admits_none(self) -> bool {
        matches!(self, Self::Stopping | Self::Released)
    }
}

impl State {
    fn stop_if_drained(&mut self) {
        if self.stage == Stage::Draining && self.in_flight == 0 {
            self.stage = Stage::Stopping;
        }
    }

    fn issue_ticket(&mut self, shard: &Arc<Shard>, awaited: Option<Awaited>) -> Ticket {
        let is_extra = awaited.is_some() && self.stage == Stage::Draining;
        self.in_flight += 1;
        self.awaited += usize::from(awaited.is_some());
        Ticket { shard: Arc::clone(shard), awaited, is_extra, has_started: Cell::new(false) }
    }
}

/// What becomes of a request that has arrived.
enum Verdict {
    Admit(Held, Ticket),
    Hold,
    Reject(Held),
}

impl Shard {
    pub(crate) fn new(slot: Slot, revision: u64, term: &Arc<Term>) -> Arc<Self> {
        let term = Arc::clone(term);
        Arc::new(Self { slot, revision, term, activations: AtomicU64::new(0), state: Signal::default() })
    }

    pub(crate) fn holding(&self) -> Holding {
        match self.stage() {
            Stage::Serving => Holding::Serving,
            Stage::Postponed | Stage::Draining | Stage::Stopping => Holding::HandingOver,
            Stage::Released => Holding::Released,
        }
    }

    fn stage(&self) -> Stage {
        self.state.read(|state| state.stage)
    }

    /// Returns whether any request would be admitted now.
    pub(crate) fn is_admitting(&self) -> bool {
        self.stage().admits_all() && self.term.is_valid()
    }

    /// Returns whether a handover waits for an actor of this shard.
    pub(crate) fn is_awaited(&self) -> bool {
        self.state.read(|state| matches!(state.stage, Stage::Draining | Stage::Stopping) || state.awaited > 0)
    }

    pub(crate) fn next_token(&self) -> FencingToken {
        let activation = self.activations.fetch_add(1, Ordering::Relaxed);
        FencingToken { generation: self.term.epoch(), revision: self.revision, activation }
    }

    fn hosts(&self) -> Vec<Arc<dyn Host>> {
        self.state.read(|state| state.hosts.values().map(|hosted| Arc::clone(&hosted.host)).collect())
    }

    /// Returns the actors of a kind.
    fn hosted(self: &Arc<Self>, shared: &Arc<Shared>, kind: &str) -> Result<Hosted, AskError> {
        if let Some(hosted) = self.state.read(|state| state.hosts.get(kind).cloned()) {
            return Ok(hosted);
        }
        let Some(registered) = shared.kinds.read().get(kind).cloned() else {
            let address = shared.node.address();
            let cause = format!("the node at {address} has no actors of the kind '{kind}'");
            let has_ended = self.stage().admits_none();
            return Err(if has_ended { AskError::NoSuchProcess } else { AskError::InvalidRequest(cause) });
        };
        let new = Hosted { host: registered.host(shared, self), is_singleton: registered.is_singleton() };
        self.state.update_quietly(|state| {
            if state.stage.admits_none() {
                return Err(AskError::NoSuchProcess);
            }
            Ok(state.hosts.entry(kind.to_owned()).or_insert_with(|| new.clone()).clone())
        })
    }

    /// Passes a request to the actor of its key, holds it during a handover, or sends it back.
    pub(crate) fn accept(
        self: &Arc<Self>,
        shared: &Arc<Shared>,
        kind: &str,
        key: &str,
        urgency: Urgency,
        request: RawRequest,
    ) {
        let held = match self.hosted(shared, kind) {
            Ok(hosted) if hosted.is_singleton && key != kind => {
                let cause = format!("'{kind}' is a singleton, whose only key is its name");
                return request.reject(AskError::InvalidRequest(cause));
            }
            Ok(Hosted { host, .. }) => Held { host, key: key.to_owned(), request },
            Err(error) => return request.reject(error),
        };
        let is_valid = self.term.is_valid();
        let verdict = self.state.update_quietly(|state| match (state.stage, urgency) {
            (Stage::Serving | Stage::Postponed, _) | (Stage::Draining, Urgency::Awaited) if is_valid => {
                let awaited = (urgency == Urgency::Awaited).then(|| Awaited::begin(shared));
                Verdict::Admit(held, state.issue_ticket(self, awaited))
            }
            (Stage::Draining, Urgency::Ordinary) if is_valid => {
                state.held.push(held);
                Verdict::Hold
            }
            _ => Verdict::Reject(held),
        });
        match verdict {
            Verdict::Admit(held, ticket) => held.forward(ticket),
            Verdict::Hold => {}
            Verdict::Reject(held) => held.send_back(),
        }
    }

    /// Starts a singleton if it may run, and stops it if the lease has lapsed, because it acts without requests.
    pub(crate) fn tend_singleton(self: &Arc<Self>, shared: &Arc<Shared>, name: &str) {
        let Ok(Hosted { host, .. }) = self.hosted(shared, name) else { return };
        if self.is_admitting() {
            host.start(name);
        } else if !self.term.is_valid() && !host.is_closed() && host.active() > 0 {
            self.suspend_singleton(shared, name, host);
        }
    }

    /// Stops the actors without their stop hooks, because the node ends abruptly.
    pub(crate) fn terminate(&self) {
        self.stop_admitting().iter().for_each(|host| host.terminate());
        self.release();
    }

    /// Sends the held requests back to their callers, which try the next owner. Returns the hosts.
    fn stop_admitting(&self) -> Vec<Arc<dyn Host>> {
        let held = self.state.update(|state| {
            if state.stage != Stage::Released {
                state.stage = Stage::Stopping;
            }
            std::mem::take(&mut state.held)
        });
        held.into_iter().for_each(Held::send_back);
        self.hosts()
    }

    fn release(&self) {
        // They refer to this shard.
        let _hosts = self.state.update(|state| {
            state.stage = Stage::Released;
            std::mem::take(&mut state.hosts)
        });
    }
}

impl Held {
    fn forward(self, ticket: Ticket) {
        self.host.forward(self.key, self.request, ticket);
    }

    fn send_back(self) {
        self.request.reject(AskError::NoSuchProcess);
    }
}
