//! Authentication and authorization. Clients get only the users and roles that they could use at the master.

use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use mesos_api::v1::FrameworkInfo;
use mesos_auth::{Approvers, Authorizer, Role, subject_of};
use mesos_daemon::access::{self, AccessError, HttpAuthenticators, RealmConfig};
use mesos_jobs::Spec;

use crate::Flags;

pub(crate) const READONLY: &str = "mesos-jobs-readonly";
pub(crate) const READWRITE: &str = "mesos-jobs-readwrite";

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
    let authenticators =
        HttpAuthenticators { credentials, is_secure: flags.access.is_secure(), ..Default::default() };
    realms(flags).into_iter().try_for_each(|realm| authenticators.guard(node, realm))?;
    access::authorizer(&flags.access, "acls", "local", None)
}

pub(crate) async fn approvers(
    authorizer: &dyn Authorizer,
    request: &Request,
    actions: &'static [Action],
) -> Result<Approvers, Response> {
    let approvers = Approvers::ask(authorizer, &subject_of(request.principal.as_ref()), actions).await;
    approvers.map_err(|error| Response::internal_server_error(error.to_string()))
}

/// Returns a test for the jobs on which a request's principal may perform all `actions`.
pub(crate) async fn permission(
    authorizer: &dyn Authorizer,
    request: &Request,
    actions: &'static [Action],
) -> Result<impl Fn(&Spec) -> bool + Send + use<>, Response> {
    let approvers = approvers(authorizer, request, actions).await?;
    Ok(move |spec: &Spec| {
        let user = || {
            Object::any().with_framework(FrameworkInfo {
                user: spec.user.clone().unwrap_or_default(),
                ..FrameworkInfo::default()
            })
        };
        actions.iter().all(|&action| match action {
            Action::ViewTask | Action::RunTask => approvers.allow(action, user),
            Action::ReserveResources | Action::CreateVolume
                if spec.volumes.iter().all(|it| it.size.is_none()) =>
            {
                true
            }
            _ => approvers.allow(action, || Object::of_value(spec.role.as_str())),
        })
    })
}
