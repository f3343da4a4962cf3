//! The handles that send requests to the owner of a key.

use std::fmt;
use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use futures::future::{BoxFuture, Either, select};
use libprocess::remote::{AskError, Codec, RemotePid, Request};
use tracing::warn;

use crate::envelope::{self, NAME_BYTES_MAX, ROUTED, Urgency};
use crate::placement::shard_of;
use crate::routes::Route;
use crate::shard::Shard;
use crate::shared::Shared;

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

/// A tell waits for as long as the node is in the cluster.
const TELL_TIMEOUT: Duration = Duration::from_secs(365 * 24 * 3600);

/// The delay before a request that has not run is sent again. It doubles with each attempt.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(10);
const RETRY_DELAY_MAX: Duration = Duration::from_millis(500);

/// A handle to the actors of one kind. Cloning it is cheap.
#[derive(Clone)]
pub struct Keys(Arc<Target>);

struct Target {
    shared: Arc<Shared>,
    kind: String,
    /// The shard of the actor to which the handle was given, if any.
    sender: Weak<Shard>,
}

/// A handle to the actor of one key, wherever it runs. It stays valid when the actor stops or moves.
#[derive(Clone)]
#[doc(alias("EntityRef", "GrainReference"))]
pub struct ClusterPid {
    keys: Keys,
    key: Arc<str>,
    timeout: Duration,
    /// Applies the rule for a caller that goes away.
    if_gone: fn(&RemotePid) -> RemotePid,
}

/// An encoded request.
pub(crate) struct Message {
    pub(crate) name: &'static str,
    pub(crate) payload: Vec<u8>,
    mode: Mode,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    Ask,
    /// Nobody could repeat a tell, so it also waits for an owner that is overloaded.
    Tell,
}

impl Keys {
    pub(crate) fn new(shared: &Arc<Shared>, kind: &str, sender: Weak<Shard>) -> Self {
        Self(Arc::new(Target { shared: Arc::clone(shared), kind: kind.to_owned(), sender }))
    }

    /// Returns the handle of a key, which has at most 1,024 bytes. Its actor starts with the first request.
    pub fn get(&self, key: impl AsRef<str>) -> ClusterPid {
        ClusterPid {
            keys: self.clone(),
            key: key.as_ref().into(),
            timeout: DEFAULT_TIMEOUT,
            if_gone: RemotePid::clone,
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
        Self { if_gone: RemotePid::cancel_on_drop, ..self.clone() }
    }

    /// Returns a handle whose queued asks outlive their caller, as [`RemotePid::run_to_completion`] does.
    #[must_use]
    pub fn run_to_completion(&self) -> Self {
        Self { if_gone: RemotePid::run_to_completion, ..self.clone() }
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
    /// | `NotSent` | No owner took the request before the timeout, or this node has left. |
    /// | `ConnectionLost` | The owner has crashed, cannot be reached or has lost its lease. |
    /// | `InvalidRequest` | The request or the key is too large, or the owner does not know the kind. |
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
        self.try_tell(request).inspect_err(|error| self.log_failure(Q::NAME, error)).is_ok()
    }

    /// Queues `request` on this node, and does not wait for the reply. It has no timeout and runs to completion, after the
    /// earlier ones that this node has queued for the key, and before this node's later asks. Each takes a round trip. If
    /// it fails, for example because its owner crashes, a warning is logged.
    ///
    /// The order holds per node, so the tells of an actor that has moved can overtake those from before the move.
    ///
    /// # Errors
    ///
    /// Fails with [`AskError::Overloaded`] if 65,536 requests or 64 MiB are queued, and otherwise like an ask that is not sent.
    pub fn try_tell<Q: Request>(&self, request: &Q) -> Result<(), AskError> {
        let message = self.message(Q::NAME, <Q::Codec as Codec<Q>>::encode(request))?;
        let to = Self { timeout: TELL_TIMEOUT, ..self.run_to_completion() };
        self.shared().outbox.push(to, Message { mode: Mode::Tell, ..message })
    }

    /// Asks with an encoded request, and also returns the route that has answered. The ask does not wait for
    /// queued tells, and a leave does not wait for it.
    #[allow(dead_code)]
    pub(crate) async fn ask_internal(
        &self,
        name: &'static str,
        payload: Vec<u8>,
    ) -> Result<(Bytes, Arc<Route>), AskError> {
        self.deliver_within(self.timeout, &self.message(name, Ok(payload))?).await
    }

    /// Returns the urgency of an ask by the calling code.
    pub(crate) fn urgency(&self) -> Urgency {
        let is_awaited = self.keys.0.sender.upgrade().is_some_and(|shard| shard.is_awaited());
        if is_awaited || self.shared().is_caller_awaited() { Urgency::Awaited } else { Urgency::Ordinary }
    }

    pub(crate) fn shared(&self) -> &Arc<Shared> {
        &self.keys.0.shared
    }

    /// Returns the kind and the key.
    pub(crate) fn id(&self) -> (String, String) {
        (self.keys.0.kind.clone(), self.key.to_string())
    }

    pub(crate) fn log_failure(&self, name: &str, error: &AskError) {
        warn!(kind = self.keys.0.kind, key = &*self.key, name, %error, "a message to a key has failed");
    }

    fn message(&self, name: &'static str, encoded: Result<Vec<u8>, String>) -> Result<Message, AskError> {
        let payload = encoded.map_err(AskError::InvalidRequest)?;
        self.shared().check_size(payload.len())?;
        if [&self.keys.0.kind, &*self.key, name].iter().any(|text| text.len() > NAME_BYTES_MAX) {
            let cause =
                format!("a kind, a key and the name of a request may have at most {NAME_BYTES_MAX} bytes");
            return Err(AskError::InvalidRequest(cause));
        }
        Ok(Message { name, payload, mode: Mode::Ask })
    }

    fn ask_encoded(self, message: Result<Message, AskError>) -> BoxFuture<'static, Result<Bytes, AskError>> {
        Box::pin(async move {
            let message = message?;
            let _pending = self.shared().outbox.begin_ask()?;
            let mut timeout = self.timeout;
            if let Some(delivered) = self.shared().outbox.barrier(&self) {
                let (clock, began) = (self.shared().node.clock(), self.shared().node.now());
                let waited = clock.timeout(self.timeout, delivered).await;
                waited
                    .ok_or_else(|| {
                        AskError::NotSent("earlier messages to the key are still queued".to_owned())
                    })?
                    .ok();
                timeout = timeout.saturating_sub(clock.now() - began);
            }
            Ok(self.deliver_within(timeout, &message).await?.0)
        })
    }

    /// Sends a request until an owner takes it.
    pub(crate) async fn deliver(&self, message: &Message) -> Result<Bytes, AskError> {
        Ok(self.deliver_within(self.timeout, message).await?.0)
    }

    async fn deliver_within(
        &self,
        timeout: Duration,
        message: &Message,
    ) -> Result<(Bytes, Arc<Route>), AskError> {
        let Shared { node, routes, settings, refresh, .. } = &**self.shared();
        let (shard, began) = (shard_of(&self.key, settings.shards), node.now());
        let (mut left, mut delay) = (timeout, RETRY_DELAY_MIN);
        loop {
            let (owner, version, is_closed) = routes
                .read(|routes| (routes.owner(&self.keys.0.kind, shard), routes.version, routes.is_closed));
            let refusal = match owner {
                None if is_closed => return Err(has_left()),
                None => None,
                Some(owner) => match self.attempt(&owner, message, left).await {
                    Err(
                        error @ (AskError::NoSuchProcess | AskError::ShuttingDown | AskError::NotSent(_)),
                    ) => Some((owner, error)),
                    Err(error @ AskError::Overloaded) if message.mode != Mode::Ask => Some((owner, error)),
                    outcome => return outcome.map(|reply| (reply, owner)),
                },
            };
            if routes.update_quietly(|routes| routes.may_refresh(node.now(), settings.lease_ttl / 20)) {
                refresh.notify_one();
            }
            let time_left = || timeout.saturating_sub(node.now() - began);
            node.clock()
                .timeout(delay.min(time_left()), routes.wait_until(|routes| routes.version != version))
                .await;
            (left, delay) = (time_left(), (2 * delay).min(RETRY_DELAY_MAX));
            if left.is_zero() {
                return Err(AskError::NotSent(match refusal {
                    None if version == 0 => "this node has not joined the cluster".to_owned(),
                    None => format!("shard {shard} had no owner for {timeout:?}"),
                    Some((owner, AskError::NotSent(cause))) => {
                        format!("cannot connect to {}: {cause}", owner.router)
                    }
                    Some((owner, _)) => format!("{} does not serve shard {shard}", owner.router),
                }));
            }
        }
    }

    async fn attempt(&self, owner: &Route, message: &Message, timeout: Duration) -> Result<Bytes, AskError> {
        let kind = &self.keys.0.kind;
        let urgency = match message.mode {
            Mode::Ask => self.urgency(),
            Mode::Tell => self.shared().outbox.urgency(self),
        };
        let envelope =
            envelope::encode(owner.lease, urgency, [kind, &self.key, message.name], &message.payload);
        let router = (self.if_gone)(&owner.router.with_timeout(timeout));
        match select(router.ask_raw(ROUTED, envelope), pin!(owner.is_lost.wait_until(|is_lost| *is_lost)))
            .await
        {
            Either::Left((outcome, _)) => outcome,
            Either::Right(_) => Err(AskError::ConnectionLost),
        }
    }
}

pub(crate) fn has_left() -> AskError {
    AskError::NotSent("this node is no longer in the cluster".to_owned())
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Keys({})", self.0.kind)
    }
}

impl fmt::Debug for ClusterPid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ClusterPid({} {:?})", self.keys.0.kind, self.key)
    }
}
