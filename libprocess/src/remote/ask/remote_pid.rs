//! The handle to an actor on another node.

use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use futures::future::{BoxFuture, select_ok};
use parking_lot::Mutex;

use super::Outcome;
use super::codec::{Codec, Request};
use super::error::AskError;
use super::wire::{self, EncodedRequest, IfGone};
use crate::remote::{Transport, task};
use crate::{Node, ParseUpidError, Upid};

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

/// A handle that sends typed [requests](Request) to an actor on any node. Cloning it is cheap.
///
/// It addresses the actor by id, so it stays valid when the actor or its node restarts.
#[derive(Clone)]
#[doc(alias("RemoteActorRef", "rpc"))]
pub struct RemotePid {
    node: Node,
    target: Target,
    timeout: Duration,
    if_gone: IfGone,
}

#[derive(Clone)]
enum Target {
    Address(Upid),
    Host(Arc<HostTarget>),
}

struct HostTarget {
    id: String,
    host: String,
    port: u16,
    resolved: Mutex<Option<Upid>>,
}

impl RemotePid {
    /// Creates a handle through which `node` asks the actor at `pid`.
    pub fn new(node: &Node, pid: Upid) -> Self {
        Self::of(node, Target::Address(pid))
    }

    fn of(node: &Node, target: Target) -> Self {
        Self { node: node.clone(), target, timeout: DEFAULT_TIMEOUT, if_gone: IfGone::Skip }
    }

    /// Creates a handle from `id@host:port`, where the host is an IP address or a name. A name is resolved by the
    /// first ask, and again after a timeout or a lost connection. In a simulation, it is the name of a node.
    ///
    /// # Errors
    ///
    /// Fails if the text does not have that form.
    pub fn parse(node: &Node, text: &str) -> Result<Self, ParseUpidError> {
        let text = text.trim();
        let invalid = |reason| ParseUpidError::new(text, reason);
        let (id, address) = text.rsplit_once('@').ok_or_else(|| invalid("it has no '@'"))?;
        if id.is_empty() {
            return Err(invalid("the id is empty"));
        }
        if let Ok(address) = address.parse() {
            return Ok(Self::new(node, Upid::new(id, address)));
        }
        let (host, port) = address.rsplit_once(':').ok_or_else(|| invalid("it has no port"))?;
        let port = port.parse().map_err(|_| invalid("the port is not a number up to 65535"))?;
        if host.is_empty() || !host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
        {
            return Err(invalid("the host is neither an IP address nor a name"));
        }
        let target =
            HostTarget { id: id.to_owned(), host: host.to_owned(), port, resolved: Mutex::default() };
        Ok(Self::of(node, Target::Host(Arc::new(target))))
    }

    /// Returns a handle whose asks time out after `timeout` on the node's clock. The default is 30 seconds.
    #[must_use]
    #[doc(alias = "deadline")]
    pub fn with_timeout(&self, timeout: Duration) -> Self {
        Self { timeout, ..self.clone() }
    }

    /// Returns a handle whose asks also interrupt a handler that has started, if they are dropped, time out or
    /// lose their connection. An async handler is dropped at its current `await`, and a future that a handler
    /// has returned is [discarded](crate::Future::discard).
    #[must_use]
    pub fn cancel_on_drop(&self) -> Self {
        Self { if_gone: IfGone::Interrupt, ..self.clone() }
    }

    /// Returns a handle whose asks run to their end even if the caller goes away while they are queued. Only
    /// the timeout skips such a request, and nothing [interrupts](Request::CANCEL_ON_DROP) its handler.
    #[must_use]
    pub fn run_to_completion(&self) -> Self {
        Self { if_gone: IfGone::Run, ..self.clone() }
    }

    /// Sends `request` to the actor's [handler](crate::Context::install_request) and waits for the reply. Nothing
    /// is sent until the future is polled, and the request is never retried.
    ///
    /// # Errors
    ///
    /// Each [`AskError`] says whether the handler may have run. An encoded request or reply must be 1 KiB smaller
    /// than [`MESSAGE_BYTES_MAX`](crate::http::MESSAGE_BYTES_MAX). A C++ node never replies.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, times out or loses its connection, a request that is still queued is skipped.
    /// A handler that has started finishes, unless [its author](Request::CANCEL_ON_DROP) or
    /// [`RemotePid::cancel_on_drop`] says otherwise.
    pub fn ask<Q: Request>(
        &self,
        request: &Q,
    ) -> impl Future<Output = Result<Q::Reply, AskError>> + Send + use<Q> {
        let payload = <Q::Codec as Codec<Q>>::encode(request).map(Bytes::from);
        let reply = self.clone().ask_encoded(Q::NAME, payload);
        reply.map(|reply| <Q::Codec as Codec<Q::Reply>>::decode(&reply?).map_err(AskError::InvalidReply))
    }

    /// Like [`RemotePid::ask`], for a request that is already encoded. Returns the encoded reply.
    ///
    /// # Errors
    ///
    /// Fails in the same cases.
    pub fn ask_raw(&self, name: &'static str, payload: Bytes) -> BoxFuture<'static, Result<Bytes, AskError>> {
        self.clone().ask_encoded(name, Ok(payload))
    }

    fn ask_encoded(self, name: &'static str, encoded: Result<Bytes, String>) -> BoxFuture<'static, Outcome> {
        Box::pin(async move {
            let payload = encoded.and_then(wire::payload).map_err(AskError::InvalidRequest)?;
            let Self { timeout, if_gone, .. } = self;
            let request = EncodedRequest { timeout, if_gone, name: name.into(), payload };
            let asking = async {
                let to = self.resolve().await.map_err(|error| match error {
                    AskError::ConnectionLost => {
                        AskError::NotSent("no address of the host accepts a connection".to_owned())
                    }
                    error => error,
                })?;
                self.node.ask_encoded(&to, request).await
            };
            let outcome =
                self.node.clock().timeout(self.timeout, asking).await.unwrap_or(Err(AskError::Timeout));
            if let (
                Target::Host(target),
                Err(AskError::Timeout | AskError::ConnectionLost | AskError::NotSent(_)),
            ) = (&self.target, &outcome)
            {
                *target.resolved.lock() = None;
            }
            outcome
        })
    }

    /// Returns the actor's address, for one-way messages, links and monitors.
    ///
    /// # Errors
    ///
    /// Fails if the host name is unknown, or if it has several addresses and none accepts a connection.
    pub async fn resolve(&self) -> Result<Upid, AskError> {
        let target = match &self.target {
            Target::Address(pid) => return Ok(pid.clone()),
            Target::Host(target) => target,
        };
        if let Some(pid) = target.resolved.lock().clone() {
            return Ok(pid);
        }
        let pid = Upid::new(&target.id, Box::pin(target.look_up(&self.node)).await?);
        Ok(target.resolved.lock().get_or_insert(pid).clone())
    }
}

impl HostTarget {
    async fn look_up(&self, node: &Node) -> Result<SocketAddr, AskError> {
        let failed = |cause: &dyn fmt::Display| AskError::Resolve(format!("'{}': {cause}", self.host));
        let addresses: Vec<SocketAddr> = match &node.remote().transport {
            Transport::Custom(custom) => {
                custom.network.resolve(&self.host).map(|ip| (ip, self.port).into()).into_iter().collect()
            }
            Transport::Sockets(sockets) if sockets.peers.lock().closed => {
                return Err(AskError::ConnectionLost);
            }
            Transport::Sockets(_) => crate::resolve(format!("{}:{}", self.host, self.port))
                .await
                .map_err(|error| failed(&error))?,
        };
        match addresses[..] {
            [] => Err(failed(&"unknown host")),
            [only] => Ok(only),
            // A node listens on one address, and a name often has both an IPv4 and an IPv6 address.
            _ => {
                let probe = |address| Box::pin(async move { task::connect(address).await.map(|_| address) });
                let connected = select_ok(addresses.into_iter().map(probe)).await;
                connected.map(|(address, _)| address).map_err(|_| AskError::ConnectionLost)
            }
        }
    }
}

impl fmt::Display for RemotePid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.target {
            Target::Address(pid) => pid.fmt(f),
            Target::Host(target) => write!(f, "{}@{}:{}", target.id, target.host, target.port),
        }
    }
}

impl fmt::Debug for RemotePid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "RemotePid({self})")
    }
}
