//! Server dialback, as in XMPP (XEP-0220 and XEP-0185), over HTTP.
//!
//! A node's messages carry an HMAC of the receiver's address under a random key. The receiver connects to the
//! named sender and asks whether the token is its own. This proves that the sender listens at that address,
//! which is what CRAM-MD5 authenticates and what leader election and log membership identify.
//!
//! A peer without dialback responds with 404. That response also comes from the real address, so a forger
//! cannot cause a downgrade, and peers can be upgraded or rolled back in any order.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use libprocess::Upid;
use libprocess::http::header::{CONNECTION, HeaderValue};
use libprocess::http::{
    Client, ClientError, HeaderMap, Method, Request, Response, StatusCode, UnreachableCallback, Verdict,
};
use libprocess::tls::Tls;
use openssl::hash::MessageDigest;
use parking_lot::RwLock;
use tracing::warn;

use super::PEERS_MAX;
use crate::crypto;

/// The path at which a node confirms its tokens with 204, and responds to anything else with 403.
pub const DIALBACK_PATH: &str = "/__dialback__";

const TOKEN: &str = "libprocess-token";
const RECEIVER: &str = "libprocess-to";
const TOKEN_LENGTH: usize = 64;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);
const TIMEOUT: Duration = Duration::from_secs(5);
const FORGED: &str = "the named sender did not confirm that the message is its own";

pub(super) struct Dialback {
    key: String,
    client: Client,
    schemes: &'static [&'static str],
    /// The confirmed tokens. `None` marks a peer without dialback.
    peers: RwLock<HashMap<SocketAddr, Option<String>>>,
    /// The address to connect to in place of an advertised one.
    routes: RwLock<HashMap<SocketAddr, SocketAddr>>,
    watchers: RwLock<Vec<UnreachableCallback>>,
}

enum Outcome {
    Status(StatusCode),
    /// The peer accepted the connection. Some drivers respond to nothing but messages.
    NoResponse,
    /// Holds the cause.
    Unreachable(String),
}

impl Dialback {
    pub(super) fn new(tls: Option<&Tls>) -> io::Result<Self> {
        let client = Client::builder().connect_timeout(CONNECT_TIMEOUT);
        let (client, schemes): (_, &[&str]) = match tls {
            None => (client, &["http"]),
            Some(tls) if tls.settings().support_downgrade => (client.tls(tls), &["https", "http"]),
            Some(tls) => (client.tls(tls), &["https"]),
        };
        Ok(Self {
            key: crypto::random_secret()?,
            client: client.build(),
            schemes,
            peers: RwLock::default(),
            routes: RwLock::default(),
            watchers: RwLock::default(),
        })
    }

    pub(super) fn set_route(&self, node: SocketAddr, via: Option<SocketAddr>) {
        match via {
            Some(via) => self.routes.write().insert(node, via),
            None => self.routes.write().remove(&node),
        };
    }

    pub(super) fn watch_unreachable(&self, notify: UnreachableCallback) {
        self.watchers.write().push(notify);
    }

    pub(super) fn token(&self, receiver: &str) -> Option<String> {
        crypto::hmac(MessageDigest::sha256(), &self.key, receiver.as_bytes()).ok()
    }

    pub(super) fn respond(&self, request: &Request) -> Response {
        let expected = request.header(RECEIVER).and_then(|receiver| self.token(receiver));
        match expected.zip(request.header(TOKEN)) {
            Some((expected, token)) if crypto::equal(&expected, token) => {
                Response::new(StatusCode::NO_CONTENT)
            }
            _ => Response::forbidden(""),
        }
    }

    pub(super) fn check(self: &Arc<Self>, own: SocketAddr, from: &Upid, token: Option<&str>) -> Verdict {
        match (self.peers.read().get(&from.address()), token) {
            (Some(Some(known)), Some(token)) if crypto::equal(known, token) => Verdict::Accept,
            (Some(None), None) => Verdict::Accept,
            (_, Some(token)) if token.len() != TOKEN_LENGTH => Verdict::Reject(FORGED),
            _ => Verdict::Pending(Box::pin(Arc::clone(self).confirm(
                own,
                from.clone(),
                token.map(str::to_owned),
            ))),
        }
    }

    async fn confirm(
        self: Arc<Self>,
        own: SocketAddr,
        from: Upid,
        token: Option<String>,
    ) -> Result<(), &'static str> {
        let peer = from.address();
        let outcome = self.ask(own, peer, token.as_deref().unwrap_or("none")).await;
        if let Outcome::Unreachable(cause) = &outcome {
            self.watchers.read().iter().for_each(|notify| notify(&from, cause));
            return Err("the named sender is unreachable");
        }
        let mut peers = self.peers.write();
        let has_had_dialback = matches!(peers.get(&peer), Some(Some(_)));
        match (outcome, &token) {
            (Outcome::Status(StatusCode::NO_CONTENT), Some(_))
            | (Outcome::Status(StatusCode::NOT_FOUND), None) => {}
            (Outcome::Status(StatusCode::FORBIDDEN | StatusCode::SERVICE_UNAVAILABLE), _) => {
                return Err(FORGED);
            }
            (_, None) if !has_had_dialback => {}
            _ => return Err(FORGED),
        }
        if token.is_none() {
            warn!(%peer, "peer does not authenticate its messages, so others can impersonate it");
        }
        if peers.len() >= PEERS_MAX {
            peers.clear();
        }
        peers.insert(peer, token);
        Ok(())
    }

    async fn ask(&self, own: SocketAddr, peer: SocketAddr, token: &str) -> Outcome {
        let (Ok(own), Ok(token)) = (own.to_string().parse(), token.parse()) else {
            return Outcome::Unreachable("its token is malformed".to_owned());
        };
        let mut headers = HeaderMap::from_iter([(CONNECTION, HeaderValue::from_static("close"))]);
        headers.insert(RECEIVER, own);
        headers.insert(TOKEN, token);
        let peer = self.routes.read().get(&peer).copied().unwrap_or(peer);
        let mut cause = String::new();
        for scheme in self.schemes {
            let url = format!("{scheme}://{peer}{DIALBACK_PATH}");
            match tokio::time::timeout(TIMEOUT, self.client.request(Method::GET, &url, headers.clone(), ""))
                .await
            {
                Ok(Ok(response)) => return Outcome::Status(response.status),
                Ok(Err(ClientError::Request { .. })) | Err(_) => return Outcome::NoResponse,
                Ok(Err(error)) => cause = stout::error::root_cause(&error).to_string(),
            }
        }
        Outcome::Unreachable(cause)
    }
}

impl fmt::Debug for Dialback {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Dialback").finish_non_exhaustive()
    }
}
