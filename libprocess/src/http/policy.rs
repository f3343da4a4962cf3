//! Node-wide access control for messages and requests.

use std::any::Any;
use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use futures::future::BoxFuture;
use hyper::header::HeaderValue;

use super::{Authenticator, Inbound, Request, Response};
use crate::Upid;
use crate::tls::Tls;

/// Decides which messages and requests a node accepts from its sockets. The default methods accept all.
///
/// A message names its own sender, so without a policy any client can impersonate any process. Install one
/// with [`NodeBuilder::access_policy`](crate::NodeBuilder::access_policy). Methods must not block.
pub trait AccessPolicy: Any + fmt::Debug + Send + Sync {
    /// Returns the token that accompanies messages to a node, in the `Libprocess-Token` header. It must be
    /// printable ASCII without spaces.
    fn token(&self, _to: SocketAddr) -> Option<String> {
        None
    }

    /// Returns the `Authorization` header for the requests to a node that have none. It applies to a client with this
    /// policy, and to URLs with an IP address or `localhost`.
    fn authorization(&self, _to: SocketAddr) -> Option<HeaderValue> {
        None
    }

    /// Checks a message for the node whose advertised address is `own`.
    fn check_message(&self, _own: SocketAddr, _origin: &MessageOrigin<'_>) -> Verdict {
        Verdict::Accept
    }

    /// Returns whether a client certificate proves that its connection comes from the node at `claimed`. The node
    /// at `own` then sends the messages for that address on this [duplex](crate::NodeBuilder::duplex) connection,
    /// instead of connecting to it.
    ///
    /// A certificate names hosts, not ports. If two nodes with different certificates or keys appear at one address,
    /// the proof is withdrawn, and links to that address break.
    fn proves_address(&self, _own: SocketAddr, _claimed: SocketAddr, _certificate: &Certificate) -> bool {
        false
    }

    /// Returns the principal that sent the latest accepted message from a node.
    fn principal(&self, _node: SocketAddr) -> Option<String> {
        None
    }

    /// Returns the certificate with which the latest accepted message from a node arrived.
    fn certificate(&self, _node: SocketAddr) -> Option<Arc<Certificate>> {
        None
    }

    /// Returns a response for a request that must not be routed. The body has not been read.
    fn intercept(&self, _request: &Request) -> Option<Response> {
        None
    }

    /// Called when the node's connections to `node` start to go to `via`, or with `None` when they stop. A
    /// policy that opens its own connections to peers needs the same route.
    fn set_route(&self, _node: SocketAddr, _via: Option<SocketAddr>) {}

    /// Registers a callback for each sender whose message is rejected because the policy cannot connect to it.
    fn watch_unreachable(&self, _notify: UnreachableCallback) {}

    /// Returns a test for the certificates of servers that are trusted at any of their addresses.
    fn trusted_servers(&self) -> Option<fn(&Certificate) -> bool> {
        None
    }

    /// Returns the authenticator for a route that has no realm, or whose realm has no authenticator. `path` is relative
    /// to its process.
    fn default_authenticator(&self, _realm: Option<&str>, _path: &str) -> Option<Arc<dyn Authenticator>> {
        None
    }

    /// Returns the TLS configuration that a node without one of its own accepts beside plain text. It is
    /// asked for each connection, so a node can get a certificate while it runs. Later calls must return the same one.
    fn tls(&self) -> Option<Tls> {
        None
    }

    /// Returns whether a new connection to an address uses that [configuration](Self::tls).
    fn reach(&self, _to: SocketAddr) -> Reach {
        Reach::Plain
    }

    /// Returns a number that the policy changes to make the clients that use it give up their pooled connections.
    fn generation(&self) -> u64 {
        0
    }
}

/// The header with which a client that has a node's policy marks its requests. It proves nothing.
pub const NODE_HEADER: &str = "libprocess-node";

/// How a connection is opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// Without TLS.
    Plain,
    /// With TLS.
    Encrypted,
    /// With TLS, or without it if the handshake fails.
    Either,
}

#[cfg(any(feature = "remote", feature = "tls"))]
impl dyn AccessPolicy {
    /// Returns the configuration for a connection to an address, and whether plain text may replace it.
    pub(crate) fn tls_toward(&self, to: SocketAddr) -> Option<(Tls, bool)> {
        let tls = self.tls()?;
        let reach = self.reach(to);
        (reach != Reach::Plain).then_some((tls, reach == Reach::Either))
    }
}

/// Receives a sender that cannot be reached, and the cause.
pub type UnreachableCallback = Box<dyn Fn(&Upid, &str) + Send + Sync>;

/// The evidence of where a message comes from.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct MessageOrigin<'a> {
    /// The sender that the message names.
    pub from: &'a Upid,
    /// The message's name.
    pub name: &'a str,
    /// The sender's [token](AccessPolicy::token).
    pub token: Option<&'a str>,
    /// The connection's verified client certificate.
    pub certificate: Option<&'a Certificate>,
    /// The connection.
    pub connection: &'a Inbound,
    /// Whether a proxy has passed the message on, so that the connection is not the sender's.
    pub is_forwarded: bool,
}

/// The decision about a message.
pub enum Verdict {
    /// Deliver it.
    Accept,
    /// Respond with 403 and this reason, and close the connection.
    Reject(&'static str),
    /// Hold back the connection's messages until the future accepts or rejects this one.
    Pending(BoxFuture<'static, Result<(), &'static str>>),
}

impl Verdict {
    pub(super) async fn resolve(self) -> Result<(), &'static str> {
        match self {
            Self::Accept => Ok(()),
            Self::Reject(reason) => Err(reason),
            Self::Pending(decision) => decision.await,
        }
    }
}

/// The identity in an X.509 certificate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Certificate {
    /// The subject's first `CN`.
    pub common_name: Option<String>,
    /// The subject's first `OU`.
    pub organizational_unit: Option<String>,
    /// The serial number in uppercase hexadecimal.
    pub serial: String,
    /// The subject's first `serialNumber`.
    pub subject_serial: Option<String>,
    /// The DNS names among the subject alternative names.
    pub hostnames: Vec<String>,
    /// The IP addresses among the subject alternative names.
    pub addresses: Vec<IpAddr>,
}

impl fmt::Debug for MessageOrigin<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MessageOrigin")
            .field("from", &self.from)
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Accept => f.write_str("Accept"),
            Self::Reject(reason) => f.debug_tuple("Reject").field(reason).finish(),
            Self::Pending(_) => f.write_str("Pending"),
        }
    }
}
