//! HTTP authentication realms of the agent, and the credentials that the agent and its executors use.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::{Node, NodeBuilder};
use mesos_api::v1::{ContainerId, ExecutorInfo};
use mesos_auth::{Bundle, Reloading, Role};
use mesos_auth::{Credential, Credentials, JwtAuthenticator};
use mesos_daemon::access::{self, AccessError, HttpAuthenticators, RealmConfig, credentials, tokens};
use mesos_daemon::security::gate::{self, Gate};
use mesos_modules::AccessModules;

use crate::executor_identity::Senders;
use crate::flags::AgentFlags;

/// The realm of read-only HTTP endpoints.
pub(crate) const READONLY: &str = "mesos-agent-readonly";
/// The realm of HTTP endpoints that can modify state.
pub(crate) const READWRITE: &str = "mesos-agent-readwrite";
/// The realm of the executor API.
pub(crate) const EXECUTOR: &str = "mesos-agent-executor";

/// The members that may read. A master relays the requests of its web UI.
pub(crate) const READONLY_ROLES: &[Role] = &[Role::Operator, Role::Master];

/// The process that handles paths without a process ID prefix.
const DELEGATE: &str = "slave(1)";

/// Credentials of the agent and of the executors and resource providers that it starts.
#[derive(Default)]
pub(crate) struct Identity {
    /// The credential for authenticating with the master.
    pub(crate) credential: Option<Credential>,
    /// Issues the tokens that executors authenticate with. `None` on an open agent without `--jwt_secret_key`.
    pub(crate) tokens: Option<Arc<Reloading<JwtAuthenticator>>>,
    /// The containers that have sent v0 messages, which carry no token.
    pub(crate) senders: Senders,
    /// The agent's gate, unless its flags decide whom it admits.
    pub(crate) gate: Option<Arc<Gate>>,
}

/// Configures a node to host an agent.
pub(crate) fn prepare(node: NodeBuilder) -> NodeBuilder {
    node.delegate(DELEGATE).pages_realm(READONLY).settings_realm(READWRITE)
}

/// Returns the realms in which the flags require authentication against `--http_credentials`.
pub(crate) fn realm_configs(flags: &AgentFlags) -> impl Iterator<Item = RealmConfig<'_>> {
    let all = [
        (flags.access.authenticate_http_readonly, READONLY, "authenticate_http_readonly"),
        (flags.access.authenticate_http_readwrite, READWRITE, "authenticate_http_readwrite"),
    ];
    let (authenticators, needs) = (flags.access.http_authenticators.as_str(), "http_credentials");
    let all = all.into_iter().filter(|(config, ..)| *config);
    all.map(move |(_, realm, flag)| {
        let roles = if realm == READONLY { READONLY_ROLES } else { &[Role::Operator] };
        RealmConfig { realm, flag, authenticators, needs, roles }
    })
}

/// Rejects all requests in the realms that require authentication, until [`guard`] installs their
/// authenticators.
pub(crate) fn close(node: &Node, flags: &AgentFlags) {
    realm_configs(flags).for_each(|config| access::close(node, config.realm));
}

/// Installs authenticators in the realms that require authentication, and loads the agent's credentials.
pub(crate) fn guard(
    node: &Node,
    flags: &AgentFlags,
    modules: &AccessModules,
) -> Result<Identity, AccessError> {
    let of_flag = |flag| move |source| AccessError::Credentials { flag, source };
    let credential = flags.credential.as_deref().map(Credentials::read_one).transpose();
    let credential = credential.map_err(of_flag("credential"))?;
    let gate = Gate::of(node).filter(|gate| gate.is_active());
    let key_file = match (&flags.jwt_secret_key, gate) {
        (None, Some(_)) => {
            Some(own_token_key(&flags.work_dir).map_err(|error| AccessError::Key(error.to_string()))?)
        }
        (given, _) => given.clone(),
    };
    let key = key_file.map(|path| tokens(EXECUTOR, &path)).transpose()?;
    if let Some((gate, key)) = gate.zip(key.clone()) {
        gate.accept_tokens(JwtAuthenticator::for_realm(key, EXECUTOR));
    }
    let credentials = credentials("http_credentials", flags.http_credentials.as_deref())?;
    let guards = HttpAuthenticators {
        credentials,
        key,
        oidc: mesos_daemon::security::oidc::authenticator(&flags.access)?,
        is_secure: flags.access.is_secure(),
        modules: modules.authenticators.clone(),
    };
    for config in realm_configs(flags) {
        guards.guard(node, config)?;
    }
    let made = guards.key.clone();
    if flags.authenticate_http_executors {
        let of_executors = HttpAuthenticators { key: guards.key, ..HttpAuthenticators::default() };
        let (flag, needs) = ("authenticate_http_executors", "jwt_secret_key");
        of_executors
            .guard(node, RealmConfig { realm: EXECUTOR, flag, authenticators: "", needs, roles: &[] })?;
    }
    Ok(Identity { credential, tokens: made, senders: Senders::default(), gate: gate.cloned() })
}

/// Returns the file with the key that the agent has made for its executors' tokens, and makes it at the first call.
fn own_token_key(work_dir: &Path) -> io::Result<PathBuf> {
    let directory = gate::directory(work_dir, Role::Agent);
    let path = directory.join(Bundle::JWT_KEY);
    if !path.exists() {
        gate::create_directory(&directory)?;
        stout::fs::write_atomic(&path, mesos_auth::random_secret()?.as_bytes())?;
    }
    Ok(path)
}

/// The container ID prefix of all local resource providers.
const PROVIDER_CONTAINERS: &str = "org-apache-mesos-rp-local-";

impl Identity {
    /// Returns the token that local resource providers authenticate with, if the agent has a signing key.
    pub(crate) fn provider_token(&self) -> Option<String> {
        let claims = BTreeMap::from([("cid_prefix".to_owned(), PROVIDER_CONTAINERS.to_owned())]);
        self.tokens.as_ref()?.get().token(&claims).ok()
    }

    /// Returns the token that an executor authenticates with, if the agent has a signing key.
    pub(crate) fn token(
        &self,
        container: &ContainerId,
        executor: &ExecutorInfo,
    ) -> Result<Option<String>, TokenError> {
        let Some(tokens) = &self.tokens else { return Ok(None) };
        let framework = executor.framework_id.as_ref().map(|id| id.value.clone()).unwrap_or_default();
        let claims = crate::executor_identity::claims(&framework, &executor.executor_id.value, container);
        tokens.get().token(&claims).map(Some).map_err(|error| TokenError(error.into()))
    }
}

/// An error signing an executor's token.
#[derive(Debug, thiserror::Error)]
#[error("failed to generate the executor's authentication token")]
pub(crate) struct TokenError(#[source] Box<dyn std::error::Error + Send + Sync>);
