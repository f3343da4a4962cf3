//! The state that the handles, the router and the tasks of a node share.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU32, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};

use libprocess::Node;
use libprocess::remote::{AskError, RawRequest};
use parking_lot::{Mutex, RwLock};
use tokio::sync::Notify;

use crate::Error;
use crate::builder::Settings;
use crate::durable::Storage;
use crate::envelope::batch::{BATCH, INQUIRY};
use crate::envelope::{self, REFRESH, ROUTED};
use crate::inbox::Inbox;
use crate::kind::Kind;
use crate::member::{self, CHECK, Departure, Term};
use crate::metrics::Metrics;
use crate::outbox::Outbox;
use crate::placement::{ShardId, Slot, shard_of};
use crate::routes::Routes;
use crate::shard::Shard;
use crate::signal::Signal;
use crate::store::LeaseStore;
use crate::view::Holding;
use crate::watch::{self, Feeds, Watches};

/// The id under which a node receives the requests of its cluster.
pub(crate) const ROUTER_ID: &str = "__cluster__";

pub(crate) struct Shared {
    pub(crate) node: Node,
    pub(crate) settings: Settings,
    pub(crate) store: Arc<dyn LeaseStore>,
    pub(crate) kinds: RwLock<BTreeMap<String, Arc<dyn Kind>>>,
    /// The ID of the database of the durable actors, on which all members that have one must agree.
    pub(crate) state_store_id: OnceLock<String>,
    /// The epoch that this node needs before it issues more tokens.
    pub(crate) least_epoch: AtomicU32,
    /// The latest term.
    pub(crate) term: Mutex<Weak<Term>>,
    pub(crate) phase: Signal<Phase>,
    pub(crate) routes: Signal<Routes>,
    /// The shards that this node serves or is giving up.
    pub(crate) shards: RwLock<BTreeMap<Slot, Arc<Shard>>>,
    /// Held by the shard whose actors are the next to stop.
    pub(crate) handover_turn: Arc<tokio::sync::Mutex<()>>,
    /// The number of [`Awaited`] values.
    pub(crate) awaited: AtomicUsize,
    pub(crate) inbox: Inbox,
    pub(crate) outbox: Outbox,
    pub(crate) metrics: Metrics,
    pub(crate) storage: Storage,
    pub(crate) watches: Watches,
    /// The number of shards so far that the node has lost before it could hand them over.
    pub(crate) lost_shards: AtomicU64,
    /// The number of actors so far that have exited without completing their stop hooks.
    pub(crate) unclean_exits: AtomicU64,
    pub(crate) departure: Signal<Departure>,
    /// Has the node list the store now.
    pub(crate) refresh: Notify,
    /// The other nodes that wait for that.
    pub(crate) refresh_requests: Mutex<Vec<RawRequest>>,
    /// Why a shard's actors have not stopped cleanly since the node began to leave.
    pub(crate) unclean_stop: Mutex<Option<String>>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum Phase {
    #[default]
    New,
    Joining,
    /// The node has joined. It stays in this phase while it replaces a lost lease.
    Joined,
    Leaving,
    /// The outcome of leaving, or the failure to join.
    Ended(Result<(), Error>),
}

/// Stands for a handover, or for a request that one waits for. Without any, asks need not look for their sender.
pub(crate) struct Awaited(Arc<Shared>);

impl Awaited {
    pub(crate) fn begin(shared: &Arc<Shared>) -> Self {
        shared.awaited.fetch_add(1, Ordering::Relaxed);
        Self(Arc::clone(shared))
    }
}

impl Drop for Awaited {
    fn drop(&mut self) {
        self.0.awaited.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Phase {
    /// Returns whether the node was joining.
    pub(crate) fn finish_joining(&mut self) -> bool {
        let was_joining = *self == Self::Joining;
        if was_joining {
            *self = Self::Joined;
        }
        was_joining
    }

    pub(crate) fn has_ended(&self) -> bool {
        matches!(self, Self::Ended(_))
    }
}

impl Shared {
    pub(crate) fn route(self: &Arc<Self>, request: RawRequest) {
        match &request.name()[..] {
            name if name == ROUTED.as_bytes() => self.route_to_shard(request),
            name if name == BATCH.as_bytes() => Inbox::receive_batch(self, request),
            name if name == INQUIRY.as_bytes() => Inbox::receive_inquiry(self, request),
            name if name == watch::OPEN.as_bytes() => Feeds::open(self, request),
            name if name == watch::POLL.as_bytes() => Feeds::poll(self, request),
            name if name == CHECK.as_bytes() => member::answer_check(self, request),
            name if name == REFRESH.as_bytes() => {
                let mut waiting = self.refresh_requests.lock();
                let _canceled: Vec<_> = waiting.extract_if(.., |request| request.is_canceled()).collect();
                waiting.push(request);
                drop(waiting);
                self.refresh.notify_one();
            }
            name => {
                let name = String::from_utf8_lossy(name).into_owned();
                request.reject(AskError::NoHandler(name));
            }
        }
    }

    fn route_to_shard(self: &Arc<Self>, request: RawRequest) {
        let envelope = envelope::decode(request.payload().clone());
        let texts = envelope
            .as_ref()
            .and_then(|it| Some((it, str::from_utf8(&it.kind).ok()?, str::from_utf8(&it.key).ok()?)));
        let Some((envelope, kind, key)) = texts else {
            return request
                .reject(AskError::InvalidRequest("the cluster's envelope is malformed".to_owned()));
        };
        if let Err(error) = self.check_size(envelope.payload.len()) {
            return request.reject(error);
        }
        let shard = self.shard_for(kind, key);
        // The lease also tells this cluster from another one that has taken over the address.
        let Some(shard) = shard.filter(|shard| shard.term.lease_id() == envelope.lease) else {
            return request.reject(AskError::NoSuchProcess);
        };
        let request = request.with_content(envelope.name.clone(), envelope.payload.clone());
        shard.accept(self, kind, key, envelope.urgency, request);
    }

    /// Returns the shard that has a key and is not released, if any.
    fn shard_for(&self, kind: &str, key: &str) -> Option<Arc<Shard>> {
        self.shard_with(kind, shard_of(key, self.settings.shards))
    }

    fn shard_with(&self, kind: &str, id: ShardId) -> Option<Arc<Shard>> {
        let shards = self.shards.read();
        let slots = shards.range(Slot::whole(id)..).take_while(|(slot, _)| slot.shard == id);
        let covering = slots.filter(|(slot, _)| slot.kind.as_deref().is_none_or(|own| own == kind));
        covering.map(|(_, shard)| shard).find(|shard| shard.holding() != Holding::Released).cloned()
    }

    /// Returns the shard that admits requests for a key now.
    pub(crate) fn serving(&self, kind: &str, key: &str) -> Option<Arc<Shard>> {
        self.shard_for(kind, key).filter(|shard| shard.is_admitting())
    }

    /// Starts the singletons that this node may serve, and stops those whose lease has lapsed.
    pub(crate) fn tend_singletons(self: &Arc<Self>) {
        let kinds = self.kinds.read().clone();
        for (name, _) in kinds.iter().filter(|(_, kind)| kind.is_singleton()) {
            if let Some(shard) = self.shard_for(name, name) {
                shard.tend_singleton(self, name);
            }
        }
    }

    pub(crate) fn active_actors(&self) -> usize {
        self.kinds.read().values().map(|kind| kind.active()).sum()
    }

    pub(crate) fn is_behind_with_stops(&self) -> bool {
        self.kinds.read().values().any(|kind| kind.is_behind_with_stops())
    }

    /// Returns whether the calling code is an actor for which a handover waits.
    pub(crate) fn is_caller_awaited(&self) -> bool {
        if self.awaited.load(Ordering::Relaxed) == 0 {
            return false;
        }
        let caller = self
            .kinds
            .read()
            .iter()
            .find_map(|(name, kind)| kind.shard_of_caller().map(|id| (name.clone(), id)));
        caller.and_then(|(kind, id)| self.shard_with(&kind, id)).is_some_and(|shard| shard.is_awaited())
    }

    pub(crate) fn check_size(&self, bytes: usize) -> Result<(), AskError> {
        let limit = self.settings.request_bytes_max;
        if bytes > limit {
            return Err(AskError::InvalidRequest(format!(
                "{bytes} bytes exceed the cluster's limit of {limit}; see max_request_bytes"
            )));
        }
        Ok(())
    }

    /// Stops all actors at once, without their stop hooks.
    pub(crate) fn terminate_shards(&self) {
        let shards = std::mem::take(&mut *self.shards.write());
        for shard in shards.values().filter(|shard| shard.holding() != Holding::Released) {
            self.lost_shards.fetch_add(1, Ordering::Relaxed);
            shard.terminate();
        }
    }

    /// Only the first call has an effect.
    pub(crate) fn end(&self, outcome: Result<(), Error>) {
        if self.phase.read(Phase::has_ended) {
            return;
        }
        // Another cluster can start on the node as soon as the router is gone.
        self.metrics.unregister();
        self.node.remove_router(ROUTER_ID);
        self.outbox.close();
        self.terminate_shards();
        let requests = std::mem::take(&mut *self.refresh_requests.lock());
        requests.into_iter().for_each(|request| request.reject(AskError::ShuttingDown));
        // The functions that create actors may hold handles.
        let _kinds = std::mem::take(&mut *self.kinds.write());
        self.routes.update(Routes::close);
        self.storage.close();
        self.phase.update(|phase| {
            if !phase.has_ended() {
                *phase = Phase::Ended(outcome);
            }
        });
    }
}
