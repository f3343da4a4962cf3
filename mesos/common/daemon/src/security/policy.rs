//! The checks that apply to every message and request of a daemon.

use std::any::Any;
use std::collections::HashSet;
use std::fmt;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use libprocess::Node;
use libprocess::http::header::HeaderValue;
use libprocess::http::{
    AccessPolicy, Authenticator, Certificate, MessageOrigin, Reach, Request, Response, UnreachableCallback,
    Verdict,
};
use libprocess::tls::Tls;
use mesos_auth::{PeerPolicy, Role};

use super::gate::Gate;
use super::gate::{owner_authorization, owner_secret};
use super::joining::routes::{JOIN_ROUTE, STANDBY_ROUTE};
use super::{bearer_token, oidc, secrets, sync};
use crate::flags::AccessFlags;

/// The only paths that accept an executor's or provider's token, unless the daemon is open.
const TOKEN_PATHS: [&str; 3] = ["/api/v1", "/api/v1/executor", "/api/v1/resource_provider"];

/// The authenticators for the routes whose realm has none.
pub(super) struct DefaultAuthenticators {
    /// For the routes that name the leading master and the job servers.
    leader: Arc<dyn Authenticator>,
    /// For the other routes that Mesos leaves public.
    public: Arc<dyn Authenticator>,
    /// For the routes in realms, behind a gate.
    realms: Vec<(&'static str, Arc<dyn Authenticator>)>,
    /// For the routes in other realms, behind a gate.
    operators: Arc<dyn Authenticator>,
}

impl DefaultAuthenticators {
    /// `of_roles` returns the authenticator that admits members with the given roles.
    pub(super) fn new(
        role: Role,
        realms: &[(&'static str, &'static [Role])],
        of_roles: impl Fn(&'static [Role]) -> Arc<dyn Authenticator>,
    ) -> Self {
        let operators = of_roles(&[Role::Operator]);
        Self {
            leader: of_roles(&[Role::Operator, Role::Framework, Role::Agent]),
            // Schedulers use a master's public routes to find the leader.
            public: match role {
                Role::Master => of_roles(&[Role::Operator, Role::Framework]),
                _ => Arc::clone(&operators),
            },
            realms: realms.iter().map(|&(realm, roles)| (realm, of_roles(roles))).collect(),
            operators,
        }
    }
}

pub(super) struct DaemonPolicy {
    gate: Option<Arc<Gate>>,
    pub(super) shared: Arc<sync::Shared>,
    is_secure: bool,
    /// Checks the senders that the gate does not judge.
    peers: Option<PeerPolicy>,
    authenticators: Option<DefaultAuthenticators>,
    /// The names in `--allowed_hosts`, in lowercase.
    listed_hosts: Option<HashSet<String>>,
    /// The names that a closed daemon allows in addition, in lowercase.
    own_hosts: HashSet<String>,
    allows_jsonp: Option<bool>,
    /// A module may have tokens of its own.
    has_only_own_tokens: bool,
    has_oidc: bool,
}

impl DaemonPolicy {
    pub(super) fn new(
        flags: &AccessFlags,
        hostname: Option<&String>,
        gate: Option<Arc<Gate>>,
        peers: Option<PeerPolicy>,
        authenticators: Option<DefaultAuthenticators>,
    ) -> Self {
        let normal = |host: &str| name_of(host.trim()).to_ascii_lowercase();
        let own_hosts =
            mesos_os::static_host_names().into_iter().chain(mesos_os::hostname()).chain(hostname.cloned());
        Self {
            gate,
            shared: Arc::default(),
            is_secure: flags.is_secure(),
            peers,
            authenticators,
            listed_hosts: flags.allowed_hosts.as_ref().map(|list| list.split(',').map(normal).collect()),
            own_hosts: own_hosts.map(|host| normal(&host)).chain(["localhost".to_owned()]).collect(),
            allows_jsonp: flags.allow_jsonp,
            has_only_own_tokens: flags.http_authenticators == "basic",
            has_oidc: flags.oidc_issuer.is_some() || flags.oidc_providers.is_some(),
        }
    }

    pub(super) fn of(node: &Node) -> Option<&Self> {
        (node.access_policy()?.as_ref() as &dyn Any).downcast_ref()
    }

    pub(super) fn gate(&self) -> Option<&Arc<Gate>> {
        self.gate.as_ref()
    }

    /// Returns whether the daemon is closed or has the secure profile.
    pub(super) fn is_guarded(&self) -> bool {
        self.is_secure || self.gate().is_some_and(|gate| gate.is_closed())
    }

    fn peers(&self) -> Option<&PeerPolicy> {
        self.gate().and_then(|gate| gate.membership()).map(|it| &it.peers).or(self.peers.as_ref())
    }

    fn misuses_token(&self, request: &Request) -> bool {
        let Some(token) = bearer_token(request) else { return false };
        let path = request.path.strip_prefix("/slave(1)").unwrap_or(&request.path);
        let is_of_operator = self.has_oidc && oidc::header_of(token).is_some();
        !is_of_operator && !TOKEN_PATHS.contains(&path)
    }

    fn allows_host(&self, request: &Request) -> bool {
        let Some(name) = request.header("host").map(name_of) else { return true };
        if name.starts_with('[') || name.parse::<Ipv4Addr>().is_ok() {
            return true;
        }
        let name = name.to_ascii_lowercase();
        let is_listed = self.listed_hosts.as_ref().map(|hosts| hosts.contains("*") || hosts.contains(&name));
        let Some(gate) = self.gate().filter(|gate| gate.is_closed()) else {
            return is_listed.unwrap_or(true);
        };
        is_listed == Some(true)
            || self.own_hosts.contains(&name)
            || gate.membership().is_some_and(|it| super::covers(&it.bundle.certificate, &name))
    }
}

/// Removes the port and the dot of an absolute name.
fn name_of(host: &str) -> &str {
    host.split(':').next().unwrap_or(host).trim_end_matches('.')
}

impl AccessPolicy for DaemonPolicy {
    fn token(&self, to: SocketAddr) -> Option<String> {
        owner_secret(to).filter(|_| self.gate.is_some()).or_else(|| self.peers()?.token(to))
    }

    fn authorization(&self, to: SocketAddr) -> Option<HeaderValue> {
        owner_authorization(to).filter(|_| self.gate.is_some())
    }

    fn check_message(&self, own: SocketAddr, origin: &MessageOrigin<'_>) -> Verdict {
        let judged = self.gate().and_then(|gate| gate.check_message(own, origin));
        judged.or_else(|| Some(self.peers.as_ref()?.check_message(own, origin))).unwrap_or(Verdict::Accept)
    }

    fn proves_address(&self, own: SocketAddr, claimed: SocketAddr, certificate: &Certificate) -> bool {
        self.peers().is_some_and(|peers| peers.proves_address(own, claimed, certificate))
    }

    fn principal(&self, node: SocketAddr) -> Option<String> {
        self.certificate(node)?.common_name.clone()
    }

    fn certificate(&self, node: SocketAddr) -> Option<Arc<Certificate>> {
        self.peers()?.certificate(node).filter(|_| self.gate().is_none_or(|gate| !gate.is_plain(node)))
    }

    fn intercept(&self, request: &Request) -> Option<Response> {
        let reason = if !self.allows_host(request) {
            "The name in the 'Host' header is not in --allowed_hosts: add it there, or use an IP address"
        } else if request.query.get("jsonp").is_some() && !self.allows_jsonp.unwrap_or(!self.is_guarded()) {
            "The 'jsonp' parameter is disabled; see --allow_jsonp"
        } else if self.has_only_own_tokens && self.is_guarded() && self.misuses_token(request) {
            "A token is not valid for this endpoint"
        } else {
            return self.peers()?.intercept(request);
        };
        Some(Response::forbidden(reason))
    }

    fn default_authenticator(&self, realm: Option<&str>, path: &str) -> Option<Arc<dyn Authenticator>> {
        let authenticators =
            self.authenticators.as_ref().filter(|_| self.gate().is_none_or(|gate| gate.is_active()))?;
        let found = match (realm, path.trim_start_matches('/')) {
            (Some(_), _) if self.gate.is_none() => return None,
            (Some(realm), _) => {
                let found = authenticators.realms.iter().find(|(name, _)| *name == realm);
                found.map_or(&authenticators.operators, |(_, authenticator)| authenticator)
            }
            (None, "health" | JOIN_ROUTE) => return None,
            // Its handler checks for the certificate of a master.
            (None, STANDBY_ROUTE) => return None,
            // The CA's signature is the credential, so that this works when an operator's has expired.
            (None, sync::PUBLISH_ROUTE) => return None,
            // These are for daemons, and their handlers check the client's certificate.
            (None, sync::POLICY_ROUTE | sync::CERTIFICATE_ROUTE | secrets::RESOLVE_ROUTE) => return None,
            (None, mesos_coordination::LEADER_ROUTE | mesos_discovery::SOURCES_ROUTE) => {
                &authenticators.leader
            }
            (None, _) => &authenticators.public,
        };
        Some(Arc::clone(found))
    }

    fn tls(&self) -> Option<Tls> {
        Some(self.gate()?.membership()?.tls.clone())
    }

    fn generation(&self) -> u64 {
        self.gate().map_or(0, |gate| gate.generation())
    }

    fn reach(&self, to: SocketAddr) -> Reach {
        self.gate().map_or(Reach::Plain, |gate| gate.reach(to))
    }

    fn set_route(&self, node: SocketAddr, via: Option<SocketAddr>) {
        if let Some(peers) = self.peers() {
            peers.set_route(node, via);
        }
    }

    fn watch_unreachable(&self, notify: UnreachableCallback) {
        if let Some(peers) = self.peers() {
            peers.watch_unreachable(notify);
        }
    }

    fn trusted_servers(&self) -> Option<fn(&Certificate) -> bool> {
        self.peers()?.trusted_servers()
    }
}

impl fmt::Debug for DaemonPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DaemonPolicy")
            .field("peers", &self.peers)
            .field("gate", &self.gate)
            .finish_non_exhaustive()
    }
}
