//! Which HTTP requests pass the gate, and as whom.

use std::sync::Arc;

use futures::FutureExt;
use futures::future::{BoxFuture, OptionFuture};
use libprocess::Failure;
use libprocess::http::{Authentication, Authenticator, Request, Validity, basic_credentials};
use mesos_auth::{MemberAuthenticator, ON_BEHALF_OF, Role, relayed_principal};

use super::executors::accepts_tokens;
use super::{Caller, Gate, Stage};
use crate::access;
use crate::security::{REALM, bearer_token};

/// The authenticator of the routes that members with certain roles may use.
pub(crate) struct Entrance {
    gate: Arc<Gate>,
    roles: &'static [Role],
    /// Checks passwords, the certificates of principals, and the tokens of identity providers.
    principals: Arc<dyn Authenticator>,
}

impl Entrance {
    pub(crate) fn new(
        gate: &Arc<Gate>,
        roles: &'static [Role],
        oidc: Option<&Arc<dyn Authenticator>>,
    ) -> Self {
        let members: Arc<dyn Authenticator> = Arc::new(Members { gate: Arc::clone(gate), roles });
        let oidc = oidc.filter(|_| roles.contains(&Role::Operator)).cloned();
        Self {
            gate: Arc::clone(gate),
            roles,
            principals: access::combine(std::iter::once(members).chain(oidc).collect()),
        }
    }

    async fn judge(&self, request: &Request) -> Result<Authentication, Failure> {
        let has_secret = has_secret(request);
        if let Some(tokens) =
            self.gate.tokens.get().filter(|_| bearer_token(request).is_some() && accepts_tokens(request))
            && let executor @ Authentication::Authenticated(_) = tokens.authenticate(request).await?
        {
            return Ok(executor);
        }
        if has_secret && self.gate.has_owner_credential(request) {
            return Ok(self.admit(request));
        }
        if !has_secret && self.is_daemon_with_all_rights(request) {
            return Ok(Authentication::Anonymous);
        }
        if request.connection.is_encrypted && (has_secret || request.certificate.is_some()) {
            return self.principals.authenticate(request).await;
        }
        let caller = self.gate.caller(&request.connection).await;
        if has_secret && (caller.socket.is_some() || caller.is_trusted()) {
            return self.principals.authenticate(request).await;
        }
        if is_for_task(request) {
            return Ok(Authentication::Forbidden(
                "A fetch, an image pull or a check needs a credential".to_owned(),
            ));
        }
        if !(has_secret || request.is_forwarded() || caller.is_admitted(false))
            && let Some(executor) = OptionFuture::from(self.gate.executor(request)).await.flatten()
        {
            return Ok(Authentication::Authenticated(executor));
        }
        Ok(self.judge_by_connection(&caller, request))
    }

    /// A master and a job server can run any task, so their certificates limit only the routes.
    fn is_daemon_with_all_rights(&self, request: &Request) -> bool {
        match request.certificate.as_deref().and_then(Role::of).zip(self.gate.membership()) {
            Some(((Role::Master, _), _)) => !request.headers.contains_key(ON_BEHALF_OF),
            Some(((Role::Framework, name), membership)) => {
                self.roles.contains(&Role::Framework) && membership.is_job_server(name)
            }
            _ => false,
        }
    }

    fn judge_by_connection(&self, caller: &Caller, request: &Request) -> Authentication {
        if !caller.is_admitted(request.is_forwarded()) {
            if let Some(advice) = self.gate.owner_advice(request.peer) {
                return Authentication::Explained { challenges: vec![challenge()], advice };
            }
            let advice = caller.advice().to_owned();
            // A challenge would make a browser send a password in plain text.
            return match request.connection.is_encrypted {
                true => Authentication::Explained { challenges: vec![challenge()], advice },
                false => Authentication::Forbidden(advice),
            };
        }
        self.admit(request)
    }

    /// Admits a client that has all rights, or the member for which it relays a request.
    fn admit(&self, request: &Request) -> Authentication {
        match (request.headers.contains_key(ON_BEHALF_OF), relayed_principal(request)) {
            (false, _) => Authentication::Anonymous,
            (true, Some(principal)) if self.gate.membership().is_some() => {
                Authentication::Authenticated(principal)
            }
            (true, _) => Authentication::Forbidden(
                "This daemon has not joined the cluster, so it knows no members".to_owned(),
            ),
        }
    }
}

/// Clients that have a principal but no secret send an empty one.
fn has_secret(request: &Request) -> bool {
    request.headers.contains_key("authorization")
        && basic_credentials(request).is_none_or(|(_, secret)| !secret.is_empty())
}

/// Returns whether a task has chosen the address of a request. Docker pulls images itself.
fn is_for_task(request: &Request) -> bool {
    let is_engine = |agent: &str| agent.starts_with("docker/") || agent.starts_with("containerd/");
    request.headers.contains_key(mesos_api::FOR_TASK_HEADER)
        || request.header("user-agent").is_some_and(is_engine)
}

fn challenge() -> String {
    format!("Basic realm=\"{REALM}\"")
}

impl Authenticator for Entrance {
    fn scheme(&self) -> String {
        self.principals.scheme()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        match self.gate.stage() {
            Stage::Closed => self.judge(request).boxed(),
            // The caller must be known when the daemon is closed under the request's stream.
            Stage::Inherited | Stage::Open => {
                self.gate.caller(&request.connection).map(|_| Ok(Authentication::Anonymous)).boxed()
            }
        }
    }

    fn validity(&self, request: &Request) -> Option<Validity> {
        if self.gate.is_closed() {
            return self.principals.validity(request);
        }
        let (gate, caller) = (Arc::clone(&self.gate), self.gate.caller(&request.connection));
        let (has_all_rights, is_forwarded) =
            (self.is_daemon_with_all_rights(request), request.is_forwarded());
        let executor = self.gate.executor(request);
        let visit = self.gate.note_client(request);
        Some(Box::new(move || {
            if visit.as_ref().is_some_and(|visit| visit.is_dismissed()) {
                return false;
            }
            // Each poll advances the look-up, and the stream stays until that has finished.
            let may_be_executor =
                || executor.clone().is_some_and(|it| !matches!(it.now_or_never(), Some(None)));
            let stays = |caller: &Arc<Caller>| caller.is_admitted(is_forwarded) || may_be_executor();
            !gate.is_closed() || has_all_rights || caller.peek().is_none_or(stays)
        }))
    }
}

/// Authenticates members once the daemon has joined their authority.
struct Members {
    gate: Arc<Gate>,
    roles: &'static [Role],
}

impl Members {
    fn current(&self) -> Option<MemberAuthenticator> {
        let credentials = Arc::clone(&self.gate.membership()?.credentials);
        Some(MemberAuthenticator {
            realm: REALM.to_owned(),
            credentials,
            accepts_certificates: true,
            roles: self.roles,
        })
    }
}

impl Authenticator for Members {
    fn scheme(&self) -> String {
        "Basic".to_owned()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        Box::pin(async move {
            match self.current() {
                Some(members) => members.authenticate(request).await,
                None => Ok(Authentication::unauthorized(challenge())),
            }
        })
    }

    fn validity(&self, request: &Request) -> Option<Validity> {
        self.current()?.validity(request)
    }
}
