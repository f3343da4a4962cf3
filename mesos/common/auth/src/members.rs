//! HTTP authentication by secret or by client certificate.

use std::sync::Arc;

use futures::future::{BoxFuture, FutureExt, ready};
use libprocess::Failure;
use libprocess::http::{
    Authentication, Authenticator, Method, Principal, Request, Validity, basic_credentials,
};
use mesos_access::Subject;

use crate::{Credentials, Reloading, Role};

/// The header in which a master names the operator whose request it proxies.
pub const ON_BEHALF_OF: &str = "mesos-on-behalf-of";
/// The header with that operator's groups, separated by tabs.
pub const ON_BEHALF_OF_GROUPS: &str = "mesos-on-behalf-of-groups";

/// The only paths at which a master may change anything for an operator.
const JOB_ACTIONS: &str = "/jobs/v1/jobs/";

/// Returns a header that may have any UTF-8.
fn text_of<'a>(request: &'a Request, header: &str) -> Option<&'a str> {
    str::from_utf8(request.headers.get(header)?.as_bytes()).ok()
}

/// Returns the principal for which a request claims to be relayed.
#[must_use]
pub fn relayed_principal(request: &Request) -> Option<Principal> {
    text_of(request, ON_BEHALF_OF).map(|name| with_groups(name.to_owned(), request))
}

fn with_groups(name: String, request: &Request) -> Principal {
    let mut principal = Principal::new(name);
    let groups = text_of(request, ON_BEHALF_OF_GROUPS).map(|list| list.replace('\t', "\n"));
    principal.claims.extend(groups.map(|groups| (Subject::GROUPS.to_owned(), groups)));
    principal
}

/// Authenticates the members that have certain roles.
#[derive(Debug)]
pub struct MemberAuthenticator {
    /// The realm in the challenge.
    pub realm: String,
    /// The secrets for Basic authentication.
    pub credentials: Arc<Reloading<Credentials>>,
    /// Whether a request without a secret is authenticated by its certificate.
    pub accepts_certificates: bool,
    /// The allowed roles. A credential without a role is always allowed, and a master only as a proxy.
    pub roles: &'static [Role],
}

impl MemberAuthenticator {
    fn identify(&self, request: &Request) -> Option<(Option<Role>, String)> {
        // A client that sends a token must not get the permissions of its certificate instead.
        let scheme = request.header("authorization").and_then(|value| value.split_whitespace().next());
        let accepts_certificate =
            self.accepts_certificates && !scheme.is_some_and(|it| it.eq_ignore_ascii_case("bearer"));
        let certified = request.certificate.as_deref().filter(|_| accepts_certificate).and_then(Role::of);
        // Clients that have a principal but no secret send an empty one.
        if let Some((principal, secret)) = basic_credentials(request)
            && !(secret.is_empty() && certified.is_some_and(|(_, name)| name == principal))
        {
            return Some((self.credentials.get().verify_secret(&principal, &secret)?.role, principal));
        }
        let (role, principal) = match certified? {
            (Role::Master, _) => {
                let may_delegate = request.method == Method::GET || request.path.starts_with(JOB_ACTIONS);
                (Role::Master, text_of(request, ON_BEHALF_OF).filter(|_| may_delegate)?)
            }
            other => other,
        };
        Some((Some(role), principal.to_owned()))
    }
}

impl Authenticator for MemberAuthenticator {
    fn scheme(&self) -> String {
        "Basic".to_owned()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        let outcome = match self.identify(request) {
            None => Authentication::unauthorized(format!("Basic realm=\"{}\"", self.realm)),
            Some((Some(role), _)) if !self.roles.contains(&role) => {
                Authentication::Forbidden(format!("The role '{role}' may not use this endpoint"))
            }
            Some((Some(Role::Master), name)) => Authentication::Authenticated(with_groups(name, request)),
            Some((_, principal)) => Authentication::Authenticated(Principal::new(principal)),
        };
        ready(Ok(outcome)).boxed()
    }

    /// A revocation closes the connections of a certificate, so only secrets need a test.
    fn validity(&self, request: &Request) -> Option<Validity> {
        let (principal, secret) = basic_credentials(request)?;
        let credentials = Arc::clone(&self.credentials);
        let is_valid = move || credentials.get().verify_secret(&principal, &secret).is_some();
        is_valid().then(|| Box::new(is_valid) as Validity)
    }
}
