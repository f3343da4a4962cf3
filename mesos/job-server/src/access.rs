//! Authentication and authorization. Clients get only the users and roles that they could use at the master.

use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use mesos_access::Action;
use mesos_auth::{Authorizer, Role};
use mesos_daemon::access::{self, AccessError, HttpAuthenticators, RealmConfig};
use mesos_daemon::security::sync::Synchronizer;
use mesos_modules::AccessModules;

use crate::Flags;

pub(crate) const READONLY: &str = "mesos-jobs-readonly";
pub(crate) const READWRITE: &str = "mesos-jobs-readwrite";
pub(crate) const AGENTS: &str = "mesos-jobs-agents";

/// A master relays the requests of its web UI.
const CLIENT_ROLES: &[Role] = &[Role::Operator, Role::Master];
pub(crate) const ROLES_BY_REALM: [(&str, &[Role]); 3] =
    [(READONLY, CLIENT_ROLES), (READWRITE, CLIENT_ROLES), (AGENTS, &[Role::Agent])];

const RESOLVE_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) const VIEW: &[Action] = &[Action::ViewTask];
pub(crate) const CHANGE: &[Action] =
    &[Action::RunTask, Action::RegisterFramework, Action::ReserveResources, Action::CreateVolume];

pub(crate) fn realms(Flags { access, .. }: &Flags) -> Vec<RealmConfig<'_>> {
    let config = |realm, flag| RealmConfig {
        realm,
        flag,
        authenticators: &access.http_authenticators,
        needs: "credentials",
        roles: CLIENT_ROLES,
    };
    let read = access.authenticate_http_readonly.then(|| config(READONLY, "authenticate_http_readonly"));
    let write = access.authenticate_http_readwrite.then(|| config(READWRITE, "authenticate_http_readwrite"));
    let agents = read.map(|read| RealmConfig { realm: AGENTS, roles: &[Role::Agent], ..read });
    read.into_iter().chain(write).chain(agents).collect()
}

/// Enables authentication, and returns the authorizer.
pub(crate) fn guard(
    node: &Node,
    flags: &Flags,
    modules: AccessModules,
) -> Result<Arc<dyn Authorizer>, AccessError> {
    mesos_daemon::security::check_node(node, &flags.access, Role::Framework)?;
    let credentials = access::credentials("credentials", flags.credentials.as_deref())?;
    let oidc = mesos_daemon::security::oidc::authenticator(&flags.access)?;
    let authenticators = HttpAuthenticators {
        credentials,
        oidc,
        is_secure: flags.access.is_secure(),
        modules: modules.authenticators,
        key: None,
    };
    for realm in realms(flags) {
        authenticators.guard(node, realm)?;
    }
    let authorizer =
        access::authorizer(node, &flags.access, "authorizer", &flags.authorizer, modules.authorizer)?;
    // The metrics name the jobs of all teams.
    if flags.access.is_secure()
        || mesos_daemon::security::gate::Gate::of(node).is_some_and(|it| it.is_active())
    {
        mesos_daemon::endpoint::guard_metrics(node, &authorizer);
    }
    Ok(authorizer)
}

/// Keeps the security directory current, if the server has one or can get one.
pub(crate) fn synchronize(node: &Node, flags: &Flags) -> Result<(), AccessError> {
    let Some(synchronizer) = Synchronizer::start(node, &flags.access, Role::Framework)? else {
        return Ok(());
    };
    let (own, master, session_timeout) = (node.clone(), flags.master.clone(), flags.zk_session_timeout);
    node.run_io(async move {
        loop {
            // The master's name may not resolve yet.
            if let Ok(detector) = mesos_coordination::detector(&own, &master, session_timeout).await {
                return synchronizer.follow(detector);
            }
            if own.clock().sleep(RESOLVE_INTERVAL).await.is_err() {
                return;
            }
        }
    });
    Ok(())
}
