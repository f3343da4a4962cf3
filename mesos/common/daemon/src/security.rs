//! The profiles, and the access policy of a daemon's node.

pub mod closing;
pub mod findings;
pub mod gate;
pub mod joining;
pub(crate) mod logins;
pub mod oidc;
pub mod permission;
mod policy;
mod profile;
pub mod secrets;
pub mod sync;

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use gate::{Entrance, Gate, Stage, Storage};
use libprocess::http::{Authenticator, Certificate, Client, CombinedAuthenticator, Request};
use libprocess::tls::{Settings, Tls};
use libprocess::{Node, NodeBuilder};
use mesos_api::{json, redact};
use mesos_auth::json::read as read_json;
use mesos_auth::{Bundle, MemberAuthenticator, PeerPolicy, Role};
use policy::{DaemonPolicy, DefaultAuthenticators};
pub use profile::{Profile, is_true};
use serde_json::{Map, Value};
use stout::flags::Flags;

use crate::access::{self, AccessError, RealmConfig};
use crate::flags::{AccessFlags, NetworkFlags};
use crate::network::tls_from_environment;

/// The default of `--security_dir`.
pub const DEFAULT_DIRECTORY: &str = "/etc/mesos/security";

/// The realm in all challenges of the secure profile, so that a browser asks for a password only once.
pub(crate) const REALM: &str = "mesos";

/// A broken link ends the tasks of frameworks that do not checkpoint, so heartbeats must not break it sooner than TCP
/// would. The master's pings detect failed agents.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(15 * 60);

/// Whether a node can have TLS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// The profile and the `LIBPROCESS_SSL_*` variables decide.
    Configured,
    /// It has none, as in a cluster within one process.
    Plain,
}

/// The settings from which a daemon's node is built.
#[derive(Debug)]
pub struct DaemonNode<'a> {
    /// The role that its certificate must have.
    pub role: Role,
    /// Whether it can have TLS.
    pub transport: Transport,
    /// Its addresses.
    pub network: &'a NetworkFlags,
    /// Its port.
    pub port: u16,
    /// Its access flags.
    pub access: &'a AccessFlags,
    /// Whether it authenticates to or for its peers.
    pub has_credentials: bool,
    /// The credentials of its HTTP clients.
    pub http_credentials: Option<&'a Path>,
    /// The realms that require authentication. They reject all requests until the daemon has started.
    pub realms: Vec<RealmConfig<'a>>,
    /// Whether one of its own flags of Mesos sets up authentication. That replaces the [`Gate`].
    pub configures_authentication: bool,
    /// The roles of the members that the gate admits to a realm. Any other realm admits operators.
    pub roles_by_realm: &'static [(&'static str, &'static [Role])],
    /// Where it keeps its state, if it has any.
    pub storage: Option<Storage>,
}

impl DaemonNode<'_> {
    /// Returns the node's builder.
    ///
    /// # Errors
    ///
    /// Fails if a flag, variable or file is invalid.
    pub fn builder(&self) -> io::Result<NodeBuilder> {
        let is_secure = self.access.is_secure();
        let (tls, peers) = match self.transport {
            Transport::Plain if is_secure => {
                return Err(io::Error::other("the secure profile needs 'mesos master' and 'mesos agent'"));
            }
            Transport::Plain
                if Settings::from_environment().is_ok_and(|it| it.is_some_and(|it| it.require_cert)) =>
            {
                return Err(io::Error::other(
                    "LIBPROCESS_SSL_REQUIRE_CERT needs 'mesos master' and 'mesos agent'",
                ));
            }
            Transport::Plain => (None, PeerPolicy::new(None)?),
            Transport::Configured => transport(is_secure.then_some(&self.access.security_dir), self.role)?,
        };
        let peers = (is_secure || self.has_credentials && self.access.authenticate_peers).then_some(peers);
        let gate = self.gate(tls.is_some())?;
        let authenticators = self.default_authenticators(gate.as_ref()).map_err(io::Error::other)?;
        let policy =
            DaemonPolicy::new(self.access, self.network.hostname.as_ref(), gate, peers, authenticators);
        let builder = self.network.node_with(self.port, tls).map_err(io::Error::other)?;
        let builder = if is_secure { builder.duplex().heartbeat_timeout(HEARTBEAT_TIMEOUT) } else { builder };
        let closed = |builder: NodeBuilder, config: &RealmConfig<'_>| {
            builder.authenticator(config.realm, Arc::new(CombinedAuthenticator::new([])))
        };
        Ok(self.realms.iter().fold(builder, closed).access_policy(Arc::new(policy)))
    }

    /// Returns the gate, unless the operator has chosen other means of authentication.
    fn gate(&self, has_tls: bool) -> io::Result<Option<Arc<Gate>>> {
        let storage = self.storage.as_ref().filter(|_| self.transport == Transport::Configured);
        if self.access.is_secure() {
            if !self.access.trusted_networks.is_empty() {
                return Err(io::Error::other(
                    "--profile=secure trusts no address: remove --trusted_networks",
                ));
            }
            // Its state must not pass for that of an open cluster if the flag is ever lost.
            let directory = storage.map(|storage| gate::directory(&storage.work_dir, self.role));
            return directory.map_or(Ok(()), |directory| Stage::Closed.store(&directory)).map(|()| None);
        }
        if !(self.configures_authentication || has_tls || !self.realms.is_empty()) {
            return Gate::new(self.role, self.access, storage).map(|gate| Some(Arc::new(gate)));
        }
        if !self.access.trusted_networks.is_empty() {
            return Err(io::Error::other(
                "--trusted_networks has no effect beside credentials, --authenticate_* flags or LIBPROCESS_SSL_ENABLED, \
                 which alone decide who gets in: remove one or the other",
            ));
        }
        Ok(None)
    }

    fn default_authenticators(
        &self,
        gate: Option<&Arc<Gate>>,
    ) -> Result<Option<DefaultAuthenticators>, AccessError> {
        if let Some(gate) = gate {
            let oidc = oidc::behind_gate(self.access, gate)?;
            let of_roles = |roles| Arc::new(Entrance::new(gate, roles, oidc.as_ref())) as _;
            return Ok(Some(DefaultAuthenticators::new(self.role, self.roles_by_realm, of_roles)));
        }
        let path = self
            .http_credentials
            .filter(|_| self.access.is_secure() && self.access.authenticate_http_readonly);
        let Some(credentials) = access::credentials("security_dir", path)? else { return Ok(None) };
        let oidc = oidc::authenticator(self.access)?;
        let of_roles = |roles: &'static [Role]| {
            let credentials = Arc::clone(&credentials);
            let realm = REALM.to_owned();
            let members: Arc<dyn Authenticator> =
                Arc::new(MemberAuthenticator { realm, credentials, accepts_certificates: true, roles });
            access::combine(std::iter::once(members).chain(oidc.clone()).collect())
        };
        Ok(Some(DefaultAuthenticators::new(self.role, &[], of_roles)))
    }
}

/// Returns whether a daemon is closed or has the secure profile. Its principals are then members of an authority, whose
/// ACLs can change while it runs.
#[must_use]
pub fn is_guarded(node: &Node) -> bool {
    DaemonPolicy::of(node).is_some_and(DaemonPolicy::is_guarded)
}

/// Returns a node's TLS configuration and peer policy, from its bundle or else from the environment.
///
/// # Errors
///
/// Fails if a variable or file is invalid.
pub fn transport(bundle: Option<&Path>, role: Role) -> io::Result<(Option<Tls>, PeerPolicy)> {
    let Some(directory) = bundle else {
        let tls = tls_from_environment().map_err(io::Error::other)?;
        return PeerPolicy::new(tls.as_ref()).map(|peers| (tls, peers));
    };
    let bundle = Bundle::open(directory, role).map_err(io::Error::other)?;
    let tls = Tls::new(bundle.tls_settings()).map_err(io::Error::other)?;
    PeerPolicy::with_certificates(&tls, &bundle).map(|peers| (Some(tls), peers))
}

/// Checks that a started node can work under the selected profile.
///
/// # Errors
///
/// Fails if the node was not built for the profile, or its certificate does not cover its address.
pub fn check_node(node: &Node, access: &AccessFlags, role: Role) -> Result<(), AccessError> {
    if !access.is_secure() {
        return Ok(());
    }
    if node.tls().is_none() || node.access_policy().is_none() {
        return Err(AccessError::Profile(
            "only 'mesos master', 'mesos agent' and 'mesos job serve' support it".to_owned(),
        ));
    }
    let bundle = Bundle::open(&access.security_dir, role).map_err(AccessError::Profile)?;
    let ip = node.address().ip();
    if bundle.certificate.addresses.contains(&ip) {
        return Ok(());
    }
    Err(not_in_certificate(&bundle, role, ("address", "--ip"), &ip.to_string()))
}

/// Checks that an agent's certificate covers its hostname, under the secure profile.
///
/// # Errors
///
/// Fails if it does not, or cannot be read.
pub fn check_agent_hostname(node: &Node, access: &AccessFlags) -> Result<(), AccessError> {
    if !access.is_secure() {
        return Ok(());
    }
    let bundle = Bundle::open(&access.security_dir, Role::Agent).map_err(AccessError::Profile)?;
    if covers(&bundle.certificate, node.hostname()) {
        return Ok(());
    }
    Err(not_in_certificate(&bundle, Role::Agent, ("hostname", "--hostname"), node.hostname()))
}

fn not_in_certificate(bundle: &Bundle, role: Role, (what, flag): (&str, &str), value: &str) -> AccessError {
    AccessError::Profile(format!(
        "the {role}'s {what} is {value}, but its certificate is for {}; set {flag}, or run 'mesos security add-node'",
        Vec::from_iter(bundle.hosts()).join(", ")
    ))
}

/// Returns a daemon's flags without secrets. Under the secure profile, `acls` has the current file's contents.
pub fn effective_flags(flags: &impl Flags) -> Map<String, Value> {
    let mut all = stout::flags::to_json(flags);
    let text = |name: &str| all.get(name).and_then(Value::as_str);
    if let (Some("secure"), None, Some(directory)) = (text("profile"), text("acls"), text("security_dir"))
        && let Ok(acls) = read_json::<Value>(&Path::new(directory).join(Bundle::ACLS))
    {
        all.insert("acls".to_owned(), acls.to_string().into());
    }
    if let Some(Value::String(text)) = all.get_mut("default_container_info")
        && let Ok(container) = json::from_str(text)
        && redact::container(&container) != container
    {
        *text = json::to_string(&redact::container(&container));
    }
    all
}

/// Returns whether a certificate is for a hostname or an IP address.
#[must_use]
pub fn covers(certificate: &Certificate, host: &str) -> bool {
    certificate.hostnames.iter().any(|name| name.eq_ignore_ascii_case(host.trim_end_matches('.')))
        || host.parse().is_ok_and(|ip| certificate.addresses.contains(&ip))
}

/// Returns an HTTP client with a node's certificate, for requests to masters.
#[must_use]
pub fn client_of(node: &Node) -> Client {
    let Some(tls) = node.tls() else { return Client::builder().access_policy(node.access_policy()).build() };
    let masters = node.access_policy().and_then(|policy| policy.trusted_servers());
    Client::builder().tls(tls).trust_servers(masters).build()
}

/// Returns the token in a request's `Authorization` header.
fn bearer_token(request: &Request) -> Option<&str> {
    let (scheme, token) = request.header("authorization")?.trim().split_once(char::is_whitespace)?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim_start())
}
