//! Authentication and authorization. Clients get only the users and roles that they could use at the master.

use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use mesos_api::v1::FrameworkInfo;
use mesos_auth::{Approvers, Authorizer, Role, subject_of};
use mesos_daemon::access::{self, AccessError, HttpAuthenticators, RealmConfig};
use mesos_daemon::security::sync::Synchronizer;
use mesos_jobs::spec::Access;
use mesos_jobs::{Error, ErrorCode, Spec};

use crate::response::error;
use crate::{Flags, Rejection};

pub(crate) const READONLY: &str = "mesos-jobs-readonly";
pub(crate) const READWRITE: &str = "mesos-jobs-readwrite";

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
        roles: &[Role::Operator],
    };
    let read = access.authenticate_http_readonly.then(|| config(READONLY, "authenticate_http_readonly"));
    let write = access.authenticate_http_readwrite.then(|| config(READWRITE, "authenticate_http_readwrite"));
    read.into_iter().chain(write).collect()
}

/// Enables authentication, and returns the authorizer.
pub(crate) fn guard(node: &Node, flags: &Flags) -> Result<Arc<dyn Authorizer>, AccessError> {
    mesos_daemon::security::check_node(node, &flags.access, Role::Framework)?;
    let credentials = access::credentials("credentials", flags.credentials.as_deref())?;
    let oidc = mesos_daemon::security::oidc::authenticator(&flags.access)?;
    let authenticators =
        HttpAuthenticators { credentials, oidc, is_secure: flags.access.is_secure(), ..Default::default() };
    for realm in realms(flags) {
        authenticators.guard(node, realm)?;
    }
    let authorizer = access::authorizer(&flags.access, "acls", "local", None)?;
    // The metrics name the jobs of all teams.
    if flags.access.is_secure() {
        mesos_daemon::endpoint::guard_metrics(node, &authorizer);
    }
    Ok(authorizer)
}

/// Keeps the security directory current, if the secure profile is selected.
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

pub(crate) async fn approvers(
    authorizer: &dyn Authorizer,
    request: &Request,
    actions: &'static [Action],
) -> Result<Approvers, Response> {
    let approvers = Approvers::ask(authorizer, &subject_of(request.principal.as_ref()), actions).await;
    approvers.map_err(|cause| error(ErrorCode::Internal, cause.to_string()))
}

/// What a request's principal may do with jobs.
#[derive(Clone)]
pub(crate) struct Permissions {
    approvers: Approvers,
    actions: &'static [Action],
}

impl Permissions {
    pub(crate) async fn of(
        authorizer: &dyn Authorizer,
        request: &Request,
        actions: &'static [Action],
    ) -> Result<Self, Response> {
        Ok(Self { approvers: approvers(authorizer, request, actions).await?, actions })
    }

    /// Returns a test for the jobs on which the principal may perform all actions.
    pub(crate) fn test(&self) -> impl Fn(&Spec) -> bool + Send + use<> {
        let permissions = self.clone();
        move |spec: &Spec| permissions.missing(&spec.access()).is_empty()
    }

    /// Returns the names of the ACLs that deny a job.
    fn missing(&self, access: &Access) -> Vec<&'static str> {
        let user = || {
            Object::any().with_framework(FrameworkInfo { user: access.user.clone(), ..Default::default() })
        };
        let role = || Object::of_value(access.role.as_str());
        let denying_acl = |action: Action| {
            let (acl, is_allowed) = match action {
                Action::ViewTask => ("view_tasks", self.approvers.allow(action, user)),
                Action::RunTask => ("run_tasks", self.approvers.allow(action, user)),
                Action::ReserveResources => {
                    ("reserve_resources", !access.creates_volumes || self.approvers.allow(action, role))
                }
                Action::CreateVolume => {
                    ("create_volumes", !access.creates_volumes || self.approvers.allow(action, role))
                }
                _ => ("register_frameworks", self.approvers.allow(action, role)),
            };
            (!is_allowed).then_some(acl)
        };
        self.actions.iter().copied().filter_map(denying_acl).collect()
    }

    /// Adds the missing permissions to a denial.
    pub(crate) fn explain<T>(&self, outcome: Result<T, Rejection>) -> Result<T, Rejection> {
        outcome.map_err(|rejection| match rejection {
            Rejection::Invalid(Error::Forbidden { subject, access }) => {
                let missing = self.missing(&access).join(" and ");
                let subject = format!("{subject}: the principal lacks {missing}; see 'mesos security can'");
                Rejection::Invalid(Error::Forbidden { subject, access })
            }
            other => other,
        })
    }
}
