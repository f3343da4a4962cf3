//! The kinds of actors, and their activation on the owner of a shard.

use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use libprocess::keyed::Keyed;
use libprocess::remote::RawRequest;
use libprocess::supervision::Shutdown;
use libprocess::{Address, Exit, Future, Process};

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

/// Issues the activations of one shard under one entry.
pub(crate) struct Activations {
    pub(crate) shared: Arc<Shared>,
    pub(crate) shard: Weak<Shard>,
    pub(crate) revision: u64,
    pub(crate) count: Arc<AtomicU64>,
}

impl Activations {
    fn next(&self, key: &str) -> Activation {
        let activation = self.count.fetch_add(1, Ordering::Relaxed);
        let token =
            FencingToken { generation: self.shared.settings.generation, revision: self.revision, activation };
        Activation { key: key.to_owned(), token, shared: Arc::clone(&self.shared), shard: self.shard.clone() }
    }
}

/// A registered type of actor.
pub(crate) trait Kind: Send + Sync {
    fn is_singleton(&self) -> bool;
    fn host(&self, activations: Activations) -> Arc<dyn Host>;
}

/// The actors of one kind in one shard.
pub(crate) trait Host: Send + Sync {
    fn forward(&self, key: String, request: RawRequest, ticket: Ticket);
    /// Starts the actor of a singleton, unless it runs.
    fn start(&self, key: &str);
    /// Returns whether one of the actors is calling.
    fn is_caller(&self) -> bool;
    fn shutdown(&self) -> Future<()>;
    fn terminate(&self);
}

pub(crate) struct TypedKind<P> {
    /// `None` for a singleton.
    pub(crate) idle_timeout: Option<Duration>,
    pub(crate) create: Arc<dyn Fn(Activation) -> P + Send + Sync>,
}

impl<P: Process> Kind for TypedKind<P> {
    fn is_singleton(&self) -> bool {
        self.idle_timeout.is_none()
    }

    fn host(&self, activations: Activations) -> Arc<dyn Host> {
        let (node, stop_timeout) =
            (activations.shared.node.clone(), activations.shared.settings.stop_timeout);
        let shared = Arc::clone(&activations.shared);
        let count_exit = move |_: &String, _: &Exit| _ = shared.unclean_exits.fetch_add(1, Ordering::Relaxed);
        let create = Arc::clone(&self.create);
        let create = move |key: &String| create(activations.next(key));
        let builder = Keyed::builder(self.idle_timeout.unwrap_or(Duration::MAX), create);
        Arc::new(builder.on_unclean_exit(count_exit).shutdown(Shutdown::Within(stop_timeout)).spawn(&node))
    }
}

impl<P: Process> Host for Keyed<String, P> {
    fn forward(&self, key: String, request: RawRequest, ticket: Ticket) {
        request.forward(&self.get(key), ticket);
    }

    fn start(&self, key: &str) {
        if self.active() == 0 {
            self.get(key.to_owned()).tell(|_, _| ());
        }
    }

    fn is_caller(&self) -> bool {
        Keyed::is_caller(self)
    }

    fn shutdown(&self) -> Future<()> {
        Keyed::shutdown(self)
    }

    fn terminate(&self) {
        Keyed::terminate(self);
    }
}
