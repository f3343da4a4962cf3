//! The handles that send requests to the owner of a key.

mod search;

use std::fmt;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::remote::{AskError, Codec, RemotePid, Request};
pub(crate) use search::{Obstacle, Search, reply_of};
use tracing::warn;

use crate::envelope::{Header, NAME_BYTES_MAX, ROUTED, Urgency};
use crate::outbox::{Outbox, Tell};
use crate::routes::Route;
use crate::shard::Shard;
use crate::shared::Shared;

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

/// A handle to the actors of one kind. Cloning it is cheap.
#[derive(Clone)]
pub struct Keys {
    origin: Arc<Origin>,
    kind: Arc<str>,
}

/// Where the requests of a handle come from.
struct Origin {
    shared: Arc<Shared>,
    /// The shard of the actor to which the handle was given, if any.
    sender: Weak<Shard>,
}

/// A handle to the actor of one key, wherever it runs. It stays valid when the actor stops or moves.
#[derive(Clone)]
#[doc(alias("EntityRef", "GrainReference"))]
pub struct ClusterPid {
    origin: Arc<Origin>,
    pub(crate) id: KeyId,
    timeout: Duration,
    /// Applies another rule than the default for a caller that goes away.
    if_gone: Option<fn(&RemotePid) -> RemotePid>,
}

/// A key of a kind.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct KeyId {
    pub(crate) kind: Arc<str>,
    pub(crate) key: Arc<str>,
}

/// An encoded request that is within the limits.
struct Message {
    name: &'static str,
    payload: Vec<u8>,
}

impl Keys {
    pub(crate) fn new(shared: &Arc<Shared>, kind: &str, sender: Weak<Shard>) -> Self {
        Self { origin: Arc::new(Origin { shared: Arc::clone(shared), sender }), kind: kind.into() }
    }

    /// Returns the handle of a key, which has at most 1,024 bytes. Its actor starts with the first request.
    pub fn get(&self, key: impl AsRef<str>) -> ClusterPid {
        ClusterPid {
            origin: Arc::clone(&self.origin),
            id: KeyId { kind: Arc::clone(&self.kind), key: key.as_ref().into() },
            timeout: DEFAULT_TIMEOUT,
            if_gone: None,
        }
    }
}

impl ClusterPid {
    /// Returns a handle whose asks time out after `timeout`, which includes the wait for an owner. The default is 30
    /// seconds.
    #[must_use]
    pub fn with_timeout(&self, timeout: Duration) -> Self {
        Self { timeout, ..self.clone() }
    }

    /// Returns a handle whose asks also interrupt a handler that has started, as [`RemotePid::cancel_on_drop`] does.
    #[must_use]
    pub fn cancel_on_drop(&self) -> Self {
        Self { if_gone: Some(RemotePid::cancel_on_drop), ..self.clone() }
    }

    /// Returns a handle whose queued asks outlive their caller, as [`RemotePid::run_to_completion`] does.
    #[must_use]
    pub fn run_to_completion(&self) -> Self {
        Self { if_gone: Some(RemotePid::run_to_completion), ..self.clone() }
    }

    /// Sends `request` to the actor's [handler](libprocess::Context::install_request) and waits for the reply. Nothing is
    /// sent until the future is polled.
    ///
    /// While the key has no owner, or moves, the request waits. It is sent again only if it is known not to have run.
    ///
    /// # Errors
    ///
    /// Each error says whether the [handler may have run](AskError::handler_may_have_run). These have a meaning of their own:
    ///
    /// | Error | Cause |
    /// |---|---|
    /// | `NotSent` | No owner took the request before the timeout, or this node has left. The text names the cause, such as a kind that no member has, or an earlier tell that is held up. |
    /// | `ConnectionLost` | The owner has crashed, cannot be reached or has lost its lease. |
    /// | `InvalidRequest` | The request or the key is too large, or the owner cannot decode the request. |
    /// | `StartFailed` | The actor could not start, and the timeout leaves no time for another attempt. |
    /// | `Failed` | The handler's future has failed. |
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, times out or loses its connection, a request that is still queued is skipped.
    /// A handler that has started finishes, unless [its author](Request::CANCEL_ON_DROP) or
    /// [`ClusterPid::cancel_on_drop`] says otherwise.
    pub fn ask<Q: Request>(
        &self,
        request: &Q,
    ) -> impl Future<Output = Result<Q::Reply, AskError>> + Send + use<Q> {
        let reply = self.clone().ask_encoded(self.message(Q::NAME, <Q::Codec as Codec<Q>>::encode(request)));
        reply.map(|reply| <Q::Codec as Codec<Q::Reply>>::decode(&reply?).map_err(AskError::InvalidReply))
    }

    /// Like [`ClusterPid::try_tell`], but only returns whether the request is queued, and logs why it is not.
    pub fn tell<Q: Request>(&self, request: &Q) -> bool {
        self.try_tell(request).inspect_err(|error| self.log_refusal(Q::NAME, error)).is_ok()
    }

    /// Queues `request` on this node, and does not wait for the reply. It has no timeout and runs to completion,
    /// at most once, after the earlier tells that this node has queued for the key, and before this node's
    /// later asks. If it fails, a warning is logged.
    ///
    /// Up to 256 tells to a key share a round trip. If the owner crashes, those may or may not have run, and
    /// the rest goes to the next owner.
    ///
    /// A tell waits while no member has its kind. If the owner has no handler for it or cannot decode it, as in
    /// a rolling upgrade, it waits for the next owner, and so do this node's later requests to the key. It is
    /// given up once the members have stayed the same for 15 minutes, or at once if the owner is this node.
    ///
    /// The order holds per node, so the tells of an actor that has moved can overtake those from before the move.
    ///
    /// # Errors
    ///
    /// Fails with [`AskError::Overloaded`] if a queue is full, and otherwise like an ask that is not sent.
    ///
    /// | Queue | Tells | Bytes |
    /// |---|---|---|
    /// | One key | 16,384 | 8 MiB |
    /// | One key, while the node's is half full | 64 | 64 KiB |
    /// | The node | 131,072 | 64 MiB |
    pub fn try_tell<Q: Request>(&self, request: &Q) -> Result<(), AskError> {
        let Message { name, payload } = self.message(Q::NAME, <Q::Codec as Codec<Q>>::encode(request))?;
        // The limits count the length, so a queued tell keeps no spare capacity.
        let payload = payload.into_boxed_slice().into();
        Outbox::push(self.shared(), &self.id, Tell { name, payload, queued_at: self.shared().node.now() })
    }

    /// Asks with an encoded request, and also returns the route that has answered. The ask does not wait for
    /// queued tells, and a leave does not wait for it.
    pub(crate) async fn ask_internal(
        &self,
        name: &'static str,
        payload: Vec<u8>,
    ) -> Result<(Bytes, Arc<Route>), AskError> {
        self.deliver(&self.message(name, Ok(payload))?, self.timeout).await
    }

    pub(crate) fn shared(&self) -> &Arc<Shared> {
        &self.origin.shared
    }

    /// Returns the urgency of an ask by the calling code.
    fn urgency(&self) -> Urgency {
        let is_awaited = self.origin.sender.upgrade().is_some_and(|shard| shard.is_awaited());
        if is_awaited || self.shared().is_caller_awaited() { Urgency::Awaited } else { Urgency::Ordinary }
    }

    fn log_refusal(&self, name: &str, error: &AskError) {
        warn!(kind = &*self.id.kind, key = &*self.id.key, name, %error, "a tell to a key was not queued");
    }

    fn message(&self, name: &'static str, encoded: Result<Vec<u8>, String>) -> Result<Message, AskError> {
        let payload = encoded.map_err(AskError::InvalidRequest)?;
        self.shared().check_size(payload.len())?;
        if [&*self.id.kind, &*self.id.key, name].iter().any(|text| text.len() > NAME_BYTES_MAX) {
            let cause =
                format!("a kind, a key and the name of a request may have at most {NAME_BYTES_MAX} bytes");
            return Err(AskError::InvalidRequest(cause));
        }
        Ok(Message { name, payload })
    }

    fn ask_encoded(self, message: Result<Message, AskError>) -> BoxFuture<'static, Result<Bytes, AskError>> {
        Box::pin(async move {
            let metrics = &self.shared().metrics;
            metrics.asks.inc();
            self.ask_after_tells(message).await.inspect_err(|_| metrics.asks_failed.inc())
        })
    }

    async fn ask_after_tells(&self, message: Result<Message, AskError>) -> Result<Bytes, AskError> {
        let message = message?;
        let clock = self.shared().node.clock();
        let mut pending = self.shared().outbox.begin_ask(&self.id)?;
        let mut timeout = self.timeout;
        if pending.is_behind_tells
            && let Some(turn) = pending.turn(self.urgency())
        {
            let began = clock.now();
            let has_turn = clock.timeout(timeout, turn).await.is_some();
            timeout = timeout.saturating_sub(clock.now() - began);
            if !has_turn || timeout.is_zero() {
                return Err(pending.not_sent());
            }
        }
        Ok(self.deliver(&message, timeout).await?.0)
    }

    /// Sends a request until an owner takes it.
    async fn deliver(&self, message: &Message, timeout: Duration) -> Result<(Bytes, Arc<Route>), AskError> {
        let shared = &**self.shared();
        let mut search = Search::new(shared, &self.id);
        let began = shared.node.now();
        let time_left = || timeout.saturating_sub(shared.node.now() - began);
        let mut left = timeout;
        loop {
            let obstacle = match search.owner() {
                Err(obstacle @ Obstacle::HasLeft) => return Err(obstacle.into()),
                Err(obstacle) => obstacle,
                Ok(owner) => match self.attempt(&owner, message, left).await {
                    Ok(reply) => return Ok((reply, owner)),
                    Err(error) => {
                        let obstacle = search.obstacle_in(&error, &owner).ok_or(error)?;
                        shared.metrics.resends.inc();
                        obstacle
                    }
                },
            };
            search.back_off(&obstacle, time_left()).await;
            left = time_left();
            if left.is_zero() {
                return Err(obstacle.into());
            }
        }
    }

    async fn attempt(&self, owner: &Route, message: &Message, timeout: Duration) -> Result<Bytes, AskError> {
        let KeyId { kind, key } = &self.id;
        let header = Header { lease: owner.lease, urgency: self.urgency(), kind, key };
        let mut router = owner.router.with_timeout(timeout);
        if let Some(apply_rule) = self.if_gone {
            router = apply_rule(&router);
        }
        reply_of(owner, router.ask_raw(ROUTED, header.encode(message.name, &message.payload))).await
    }
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Keys({})", self.kind)
    }
}

impl fmt::Debug for ClusterPid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ClusterPid({} {:?})", self.id.kind, self.id.key)
    }
}
