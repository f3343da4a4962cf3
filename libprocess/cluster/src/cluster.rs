//! A node's handle to its cluster.

use std::fmt;
use std::net::SocketAddr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::FutureExt;
use libprocess::keyed::KeyedBuilder;
use libprocess::{Node, Process};

use crate::builder::Settings;
use crate::durable::Storage;
use crate::envelope::NAME_BYTES_MAX;
use crate::inbox::Inbox;
use crate::kind::{Kind, TypedKind};
use crate::member::{self, Guard};
use crate::metrics::Metrics;
use crate::outbox::Outbox;
use crate::placement::shard_of;
use crate::routes::Routes;
use crate::shared::{Phase, ROUTER_ID, Shared};
use crate::store::LeaseStore;
use crate::view::Role;
use crate::{Activation, Changes, ClusterBuilder, ClusterPid, Error, Keys, Member};

/// A node's part in a cluster. Cloning it is cheap, and dropping it has no effect: the node stays a member until it
/// [leaves](Cluster::leave) or shuts down.
#[derive(Clone)]
#[doc(alias("ClusterSharding", "Silo"))]
pub struct Cluster(pub(crate) Arc<Shared>);

impl Cluster {
    /// Returns a builder with the default settings.
    pub fn builder() -> ClusterBuilder {
        ClusterBuilder::new()
    }

    pub(crate) fn spawn(
        node: &Node,
        store: Arc<dyn LeaseStore>,
        storage: Storage,
        settings: Settings,
    ) -> Result<Self, Error> {
        let shared = Arc::new(Shared {
            node: node.clone(),
            settings,
            store,
            kinds: Default::default(),
            state_store_id: Default::default(),
            least_epoch: Default::default(),
            term: Default::default(),
            phase: Default::default(),
            routes: Default::default(),
            shards: Default::default(),
            handover_turn: Default::default(),
            awaited: Default::default(),
            inbox: Inbox::new(node),
            outbox: Outbox::new(node),
            metrics: Default::default(),
            storage,
            watches: Default::default(),
            unclean_exits: Default::default(),
            lost_shards: Default::default(),
            departure: Default::default(),
            refresh: Default::default(),
            refresh_requests: Default::default(),
            unclean_stop: Default::default(),
        });
        let routing = Arc::downgrade(&shared);
        let router = move |request| {
            if let Some(shared) = routing.upgrade() {
                shared.route(request);
            }
        };
        node.install_router(ROUTER_ID, router).map_err(Error::Spawn)?;
        Metrics::register(&shared);
        node.spawn(Guard(Arc::clone(&shared)));
        let leaving = Arc::downgrade(&shared);
        node.add_handover(move |drained| member::hand_over_for_shutdown(leaving.clone(), drained).map(Ok));
        Ok(Self(shared))
    }

    /// Registers a kind of actor, of which there is one for each key. Its keys go only to members that have it.
    ///
    /// `create` makes the actor of a key when its first request arrives, on the node that owns it. The actor stops after
    /// `idle_timeout` without work, and otherwise behaves as in a local [`Keyed`](libprocess::keyed).
    ///
    /// # Errors
    ///
    /// Fails if the name is empty, too long or taken, if the node is only a client, or if it has joined.
    #[doc(alias("entity", "grain", "virtual actor"))]
    pub fn keyed<P: Process>(
        &self,
        kind: &str,
        idle_timeout: Duration,
        create: impl Fn(Activation) -> P + Send + Sync + 'static,
    ) -> Result<Keys, Error> {
        self.keyed_with(kind, idle_timeout, create, |builder| builder)
    }

    /// Like [`Cluster::keyed`], with the settings of a local [`Keyed`](libprocess::keyed::Keyed). Its limits apply to
    /// the actors of this kind on this node, in all its shards together. A request that finds the queue of its key full
    /// fails with [`Overloaded`](libprocess::remote::AskError::Overloaded).
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Cluster::keyed`].
    pub fn keyed_with<P: Process>(
        &self,
        kind: &str,
        idle_timeout: Duration,
        create: impl Fn(Activation) -> P + Send + Sync + 'static,
        configure: impl FnOnce(KeyedBuilder<String, P>) -> KeyedBuilder<String, P>,
    ) -> Result<Keys, Error> {
        self.add_kind(kind, TypedKind::spawn(&self.0, Some(idle_timeout), create, configure))
    }

    /// Registers an actor that runs on one member at a time. It starts without a request, and is started again within a
    /// quarter of the lease TTL if it exits. While the lease of its node has lapsed, it is stopped, through `on_stop`.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Cluster::keyed`].
    pub fn singleton<P: Process>(
        &self,
        name: &str,
        create: impl Fn(Activation) -> P + Send + Sync + 'static,
    ) -> Result<ClusterPid, Error> {
        let kind = TypedKind::spawn(&self.0, None, create, |builder| builder);
        Ok(self.add_kind(name, kind)?.get(name))
    }

    fn add_kind(&self, name: &str, kind: Arc<dyn Kind>) -> Result<Keys, Error> {
        let invalid = |reason: String| Err(Error::InvalidSetting(reason));
        let mut kinds = self.0.kinds.write();
        if self.0.phase.read(|phase| *phase != Phase::New) {
            return Err(Error::AlreadyJoined);
        }
        if self.0.settings.role == Role::Client {
            return invalid("a client hosts no actors; ask them through Cluster::keys".to_owned());
        }
        if name.is_empty() || name.len() > NAME_BYTES_MAX {
            return invalid(format!("the name of a kind must have from 1 to {NAME_BYTES_MAX} bytes"));
        }
        if kinds.contains_key(name) {
            return invalid(format!("the kind '{name}' is registered twice"));
        }
        kinds.insert(name.to_owned(), kind);
        Ok(self.keys(name))
    }

    /// Returns the handle of a kind that the members have registered. The key of a singleton is its name.
    pub fn keys(&self, kind: &str) -> Keys {
        Keys::new(&self.0, kind, Weak::new())
    }

    /// Joins the cluster. The other members then hand over this node's share of the shards, and asks wait for that.
    ///
    /// Unless the node is a client or the first member, another member must reach it at its address first. If all
    /// members have crashed, the join waits until their leases have expired.
    ///
    /// While the node cannot renew its lease, it keeps its actors but admits no requests. If the lease has expired, it
    /// stops them through `on_stop`, and joins again on its own.
    ///
    /// # Errors
    ///
    /// Fails if the cluster has another release, number of shards or state store, if no member reaches this node within
    /// twice the lease TTL, or if the store rejects the node or stays unavailable for the lease TTL. To try again, build
    /// another `Cluster`.
    ///
    /// # Cancel safety
    ///
    /// Once this future has been polled, the node joins even if it is dropped.
    pub async fn join(&self) -> Result<(), Error> {
        self.0.phase.update(|phase| {
            if *phase != Phase::New {
                return Err(Error::AlreadyJoined);
            }
            *phase = Phase::Joining;
            Ok(())
        })?;
        // A lease renewal must not wait in the actors' run queue.
        self.0.node.run_io(member::run(Arc::clone(&self.0)));
        let outcome = |phase: &Phase| match phase {
            Phase::New | Phase::Joining => None,
            Phase::Joined => Some(Ok(())),
            Phase::Ended(Err(error)) => Some(Err(error.clone())),
            Phase::Leaving | Phase::Ended(Ok(())) => Some(Err(Error::Stopped)),
        };
        self.0.phase.wait_for(outcome).await
    }

    /// Hands all shards over to the other members, after their actors have handled the accepted requests and run
    /// `on_stop`. It then waits for this node's tells and asks in flight, and later ones fail.
    ///
    /// The node serves each shard until its successor has claimed it, but waits at most twice the lease TTL for that.
    /// If all members leave at once, the last to begin takes over until the others have delivered their tells.
    ///
    /// [`Node::shutdown_gracefully`] also leaves, within its timeout.
    ///
    /// # Errors
    ///
    /// Fails with [`Error::UncleanLeave`] if an actor has not stopped cleanly, a queued tell has failed, no successor has
    /// claimed a shard, or the lease has lapsed meanwhile. The node has left even then.
    ///
    /// Fails with [`Error::LeaveRefused`] if the store refuses writes. The node then stays a member and keeps serving. A
    /// graceful shutdown stops its actors nevertheless.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the node may still leave. Call this again to finish: each call reports everything that
    /// was lost since the first.
    pub async fn leave(&self) -> Result<(), Error> {
        member::leave(&self.0).await
    }

    /// Returns the members that this node knows of, oldest first.
    pub fn members(&self) -> Vec<Member> {
        self.0.routes.read(Routes::members)
    }

    /// Returns the changes of the membership, starting with a join for each current member. The stream ends when this node
    /// has left.
    ///
    /// Nothing is buffered: a slow reader misses a member that has joined and left in the meantime.
    pub fn changes(&self) -> Changes {
        Changes::new(Arc::clone(&self.0))
    }

    /// Returns the node that owns a key, as far as this one knows. Equal keys of different kinds have the same owner,
    /// except that a kind which that node lacks runs on a member that has it.
    pub fn owner(&self, key: &str) -> Option<SocketAddr> {
        let shard = shard_of(key, self.0.settings.shards);
        self.0.routes.read(|routes| routes.view().main_owner(shard).map(|owner| owner.address))
    }
}

impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cluster").field("members", &self.members()).finish_non_exhaustive()
    }
}
