//! Authentication setup: HTTP realms and the v0 authenticator.

use libprocess::{Node, NodeBuilder};
use mesos_auth::Role;
use mesos_auth::cram_md5::CramMd5Authenticator;
use mesos_daemon::access::{self, AccessError, HttpAuthenticators, RealmConfig, credentials};
use mesos_daemon::security;
use mesos_modules::{Catalogue, MasterExtensions, MasterFlags, ModuleError};

use crate::flags::Flags;
use crate::process::MASTER_ID;

/// The realm of read-only HTTP endpoints.
pub(crate) const READONLY: &str = "mesos-master-readonly";
/// The realm of HTTP endpoints that can modify state.
pub(crate) const READWRITE: &str = "mesos-master-readwrite";
/// The realm of the scheduler API.
pub(crate) const SCHEDULER: &str = "mesos-master-scheduler";

/// The members that may use the scheduler API.
pub(crate) const SCHEDULER_ROLES: &[Role] = &[Role::Framework, Role::Operator];

/// The flag that names the credentials file.
const CREDENTIALS: &str = "credentials";

/// The built-in authenticator for agents and scheduler drivers.
pub(crate) const CRAM_MD5: &str = "crammd5";

/// Configures a node to host a master.
pub(crate) fn prepare(node: NodeBuilder) -> NodeBuilder {
    node.delegate(MASTER_ID).pages_realm(READONLY).settings_realm(READWRITE)
}

/// Returns the realms for which the flags require authentication.
pub(crate) fn realm_configs(flags: &Flags) -> impl Iterator<Item = RealmConfig<'_>> {
    let authenticators = flags.access.http_authenticators.as_str();
    let all = [
        (flags.access.authenticate_http_readonly, READONLY, "authenticate_http_readonly", authenticators),
        (flags.access.authenticate_http_readwrite, READWRITE, "authenticate_http_readwrite", authenticators),
        (
            flags.authenticate_http_frameworks,
            SCHEDULER,
            "authenticate_http_frameworks",
            flags.http_framework_authenticators.as_str(),
        ),
    ];
    let all = all.into_iter().filter(|(config, ..)| *config);
    all.map(|(_, realm, flag, authenticators)| RealmConfig {
        realm,
        flag,
        authenticators,
        needs: CREDENTIALS,
        roles: if realm == SCHEDULER { SCHEDULER_ROLES } else { &[Role::Operator] },
    })
}

/// Loads the modules named by the flags. Realms that require authentication reject all requests until then.
pub(crate) async fn modules(node: &Node, flags: &Flags) -> Result<MasterExtensions, ModuleError> {
    realm_configs(flags).for_each(|config| access::close(node, config.realm));
    let catalogue = Catalogue::read(&flags.modules, &[])?;
    let named = MasterFlags {
        http_authenticators: [&flags.access.http_authenticators, &flags.http_framework_authenticators],
        authenticator: &flags.authenticators,
        authorizer: &flags.authorizers,
        allocator: &flags.allocator,
    };
    MasterExtensions::load(node, named, &catalogue).await
}

/// Installs authenticators for the realms that require them. Returns the authenticator for drivers and
/// agents, if one is configured.
pub(crate) fn guard(
    node: &Node,
    flags: &Flags,
    modules: &MasterExtensions,
) -> Result<Option<CramMd5Authenticator>, AccessError> {
    security::check_node(node, &flags.access, Role::Master)?;
    let needs = CREDENTIALS;
    let credentials = credentials(needs, flags.credentials.as_deref())?;
    let guards = HttpAuthenticators {
        credentials: credentials.clone(),
        key: None,
        oidc: security::oidc::authenticator(&flags.access)?,
        is_secure: flags.access.is_secure(),
        modules: modules.access.authenticators.clone(),
    };
    for config in realm_configs(flags) {
        guards.guard(node, config)?;
    }
    let timeout = flags.authentication_v0_timeout;
    let authenticator = match (modules.verifier.clone(), flags.authenticators.as_str()) {
        (Some(module), _) => Some(CramMd5Authenticator::new(module, timeout)),
        (None, CRAM_MD5) => credentials.map(|credentials| CramMd5Authenticator::new(credentials, timeout)),
        (None, name) => {
            return Err(AccessError::Unknown {
                flag: "authenticators",
                name: name.to_owned(),
                built_in: CRAM_MD5,
            });
        }
    };
    for (config, flag) in [
        (flags.authenticate_frameworks, "authenticate_frameworks"),
        (flags.authenticate_agents, "authenticate_agents"),
    ] {
        if config && authenticator.is_none() {
            return Err(AccessError::MissingCredentials { flag, needs });
        }
    }
    Ok(authenticator)
}
