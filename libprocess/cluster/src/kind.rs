//! The kinds of actors, and their activation on the owner of a shard.

use std::fmt;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use libprocess::keyed::{Group, Groups, KeyedBuilder};
use libprocess::remote::RawRequest;
use libprocess::{Address, Exit, Future, Process};

use crate::placement::ShardId;
use crate::shard::{Shard, Ticket};
use crate::shared::Shared;
use crate::{ClusterPid, FencingToken, Keys};

/// One life of a key's actor, from its start to its stop.
#[derive(Clone)]
pub struct Activation {
    key: String,
    token: FencingToken,
    pub(crate) shared: Arc<Shared>,
    shard: Weak<Shard>,
}

impl Activation {
    /// Returns the key. That of a singleton is its name.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Returns the token with which the actor must load and save its state.
    pub fn token(&self) -> FencingToken {
        self.token
    }

    /// Returns a handle to the keys of a kind, such as this actor's own. Prefer it to other handles for asks that are
    /// awaited outside an async handler, because a handover can then tell that this actor waits for them.
    pub fn keys(&self, kind: &str) -> Keys {
        Keys::new(&self.shared, kind, self.shard.clone())
    }

    /// Like [`Activation::keys`], for a singleton.
    pub fn singleton(&self, name: &str) -> ClusterPid {
        self.keys(name).get(name)
    }
}

impl fmt::Debug for Activation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Activation")
            .field("key", &self.key)
            .field("token", &self.token)
            .finish_non_exhaustive()
    }
}

/// A registered type of actor. On a node, all its actors share one set of limits, and their stops are paced together.
pub(crate) trait Kind: Send + Sync {
    fn is_singleton(&self) -> bool;
    fn host(&self, shared: &Arc<Shared>, shard: &Arc<Shard>) -> Arc<dyn Host>;
    fn active(&self) -> usize;
    /// If one of its actors is calling, returns the shard of that.
    fn shard_of_caller(&self) -> Option<ShardId>;
    fn is_behind_with_stops(&self) -> bool;
}

/// The actors of one kind in one [`Shard`]. Most methods are those of a [`Group`].
pub(crate) trait Host: Send + Sync {
    fn forward(&self, key: String, request: RawRequest, ticket: Ticket);
    /// Starts the actor of a singleton, unless it runs.
    fn start(&self, key: &str);
    fn active(&self) -> usize;
    fn handled(&self) -> BoxFuture<'static, ()>;
    fn give_up_if_stuck(&self, timeout: Duration);
    fn stop(&self) -> Future<()>;
    fn is_closed(&self) -> bool;
    fn terminate(&self);
}

/// Dropping it terminates the actors that are left.
pub(crate) struct TypedKind<P: Process> {
    actors: Groups<String, P>,
    create: Arc<dyn Fn(Activation) -> P + Send + Sync>,
    is_singleton: bool,
}

impl<P: Process> TypedKind<P> {
    /// A singleton has no idle timeout.
    pub(crate) fn spawn(
        shared: &Arc<Shared>,
        idle_timeout: Option<Duration>,
        create: impl Fn(Activation) -> P + Send + Sync + 'static,
        configure: impl FnOnce(KeyedBuilder<String, P>) -> KeyedBuilder<String, P>,
    ) -> Arc<Self> {
        let counting = Arc::downgrade(shared);
        let count_exit = move |_: &String, _: &Exit| {
            if let Some(shared) = counting.upgrade() {
                shared.unclean_exits.fetch_add(1, Ordering::Relaxed);
            }
        };
        let actors = Groups::spawn(&shared.node, idle_timeout.unwrap_or(Duration::MAX), |builder| {
            configure(builder).on_unclean_exit(count_exit)
        });
        Arc::new(Self { actors, create: Arc::new(create), is_singleton: idle_timeout.is_none() })
    }
}

impl<P: Process> Drop for TypedKind<P> {
    fn drop(&mut self) {
        self.actors.terminate();
    }
}

impl<P: Process> Kind for TypedKind<P> {
    fn is_singleton(&self) -> bool {
        self.is_singleton
    }

    fn host(&self, shared: &Arc<Shared>, shard: &Arc<Shard>) -> Arc<dyn Host> {
        let shared = Arc::clone(shared);
        let shard = Arc::clone(shard);
        let create = Arc::clone(&self.create);
        Arc::new(self.actors.group(shard.slot.shard.into(), move |key: &String| {
            create(Activation {
                key: key.clone(),
                token: shard.next_token(),
                shared: Arc::clone(&shared),
                shard: Arc::downgrade(&shard),
            })
        }))
    }

    fn active(&self) -> usize {
        self.actors.active()
    }

    fn shard_of_caller(&self) -> Option<ShardId> {
        self.actors.group_of_caller()?.try_into().ok()
    }

    fn is_behind_with_stops(&self) -> bool {
        self.actors.is_behind_with_stops()
    }
}

impl<P: Process> Host for Group<String, P> {
    fn forward(&self, key: String, request: RawRequest, ticket: Ticket) {
        request.forward(&self.get(key), ticket);
    }

    fn start(&self, key: &str) {
        if Group::active(self) == 0 && !Group::is_closed(self) {
            self.get(key.to_owned()).tell(|_, _| ());
        }
    }

    fn active(&self) -> usize {
        Group::active(self)
    }

    fn handled(&self) -> BoxFuture<'static, ()> {
        Box::pin(Group::handled(self))
    }

    fn give_up_if_stuck(&self, timeout: Duration) {
        Group::give_up_if_stuck(self, timeout);
    }

    fn stop(&self) -> Future<()> {
        Group::stop(self)
    }

    fn is_closed(&self) -> bool {
        Group::is_closed(self)
    }

    fn terminate(&self) {
        Group::terminate(self);
    }
}
