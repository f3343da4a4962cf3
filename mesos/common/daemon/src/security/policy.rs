//! The checks that apply to every message and request of a daemon.

use std::fmt;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use libprocess::http::{
    AccessPolicy, Authenticator, Certificate, MessageOrigin, Request, Response, UnreachableCallback, Verdict,
};
use mesos_auth::PeerPolicy;

use super::{bearer_token, oidc, secrets, sync};
use crate::flags::AccessFlags;

/// The only paths that accept an executor's or provider's token under the secure profile.
const TOKEN_PATHS: [&str; 3] = ["/api/v1", "/api/v1/executor", "/api/v1/resource_provider"];

/// The authenticators for the routes that the default profile leaves public.
pub(super) struct DefaultAuthenticators {
    /// For the routes that name the leading master and the job servers.
    pub(super) leader: Arc<dyn Authenticator>,
    pub(super) others: Arc<dyn Authenticator>,
}

pub(super) struct DaemonPolicy {
    peers: Option<PeerPolicy>,
    authenticators: Option<DefaultAuthenticators>,
    /// `None` allows all names.
    hosts: Option<Vec<String>>,
    allows_jsonp: bool,
    restricts_tokens: bool,
    has_oidc: bool,
}

impl DaemonPolicy {
    pub(super) fn new(
        flags: &AccessFlags,
        peers: Option<PeerPolicy>,
        authenticators: Option<DefaultAuthenticators>,
    ) -> Self {
        let hosts: Vec<_> =
            flags.allowed_hosts.split(',').map(|host| name_of(host.trim()).to_owned()).collect();
        Self {
            peers,
            authenticators,
            hosts: hosts.iter().all(|host| host != "*").then_some(hosts),
            allows_jsonp: flags.allow_jsonp,
            // A module may have tokens of its own.
            restricts_tokens: flags.is_secure() && flags.http_authenticators == "basic",
            has_oidc: flags.oidc_issuer.is_some() || flags.oidc_providers.is_some(),
        }
    }

    fn misuses_token(&self, request: &Request) -> bool {
        let Some(token) = bearer_token(request) else { return false };
        let path = request.path.strip_prefix("/slave(1)").unwrap_or(&request.path);
        let is_of_operator = self.has_oidc && oidc::header_of(token).is_some();
        !is_of_operator && !TOKEN_PATHS.contains(&path)
    }

    fn allows_host(&self, request: &Request) -> bool {
        let Some(allowed) = &self.hosts else { return true };
        request.header("host").map(name_of).is_none_or(|name| {
            name.starts_with('[')
                || name.parse::<Ipv4Addr>().is_ok()
                || allowed.iter().any(|it| it.eq_ignore_ascii_case(name))
        })
    }
}

/// Removes the port and the dot of an absolute name.
fn name_of(host: &str) -> &str {
    host.split(':').next().unwrap_or(host).trim_end_matches('.')
}

impl AccessPolicy for DaemonPolicy {
    fn token(&self, to: SocketAddr) -> Option<String> {
        self.peers.as_ref()?.token(to)
    }

    fn check_message(&self, own: SocketAddr, origin: &MessageOrigin<'_>) -> Verdict {
        self.peers.as_ref().map_or(Verdict::Accept, |peers| peers.check_message(own, origin))
    }

    fn proves_address(&self, own: SocketAddr, claimed: SocketAddr, certificate: &Certificate) -> bool {
        self.peers.as_ref().is_some_and(|peers| peers.proves_address(own, claimed, certificate))
    }

    fn principal(&self, node: SocketAddr) -> Option<String> {
        self.peers.as_ref()?.principal(node)
    }

    fn certificate(&self, node: SocketAddr) -> Option<Arc<Certificate>> {
        self.peers.as_ref()?.certificate(node)
    }

    fn intercept(&self, request: &Request) -> Option<Response> {
        let reason = if !self.allows_host(request) {
            "The name in the 'Host' header is not in --allowed_hosts"
        } else if !self.allows_jsonp && request.query.get("jsonp").is_some() {
            "The 'jsonp' parameter is disabled; see --allow_jsonp"
        } else if self.restricts_tokens && self.misuses_token(request) {
            "A token is not valid for this endpoint"
        } else {
            return self.peers.as_ref()?.intercept(request);
        };
        Some(Response::forbidden(reason))
    }

    fn default_authenticator(&self, path: &str) -> Option<Arc<dyn Authenticator>> {
        let authenticators = self.authenticators.as_ref()?;
        match path.trim_start_matches('/') {
            "health" => None,
            // The CA's signature is the credential, so that this works when an operator's has expired.
            sync::PUBLISH_ROUTE => None,
            // These are for daemons, and their handlers check the client's certificate.
            sync::POLICY_ROUTE | sync::CERTIFICATE_ROUTE | secrets::RESOLVE_ROUTE => None,
            mesos_coordination::LEADER_ROUTE | mesos_discovery::SOURCES_ROUTE => {
                Some(Arc::clone(&authenticators.leader))
            }
            _ => Some(Arc::clone(&authenticators.others)),
        }
    }

    fn set_route(&self, node: SocketAddr, via: Option<SocketAddr>) {
        if let Some(peers) = &self.peers {
            peers.set_route(node, via);
        }
    }

    fn watch_unreachable(&self, notify: UnreachableCallback) {
        if let Some(peers) = &self.peers {
            peers.watch_unreachable(notify);
        }
    }

    fn trusted_servers(&self) -> Option<fn(&Certificate) -> bool> {
        self.peers.as_ref()?.trusted_servers()
    }
}

impl fmt::Debug for DaemonPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DaemonPolicy")
            .field("peers", &self.peers)
            .field("hosts", &self.hosts)
            .finish_non_exhaustive()
    }
}
