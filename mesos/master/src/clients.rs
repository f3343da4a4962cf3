//! Authentication of scheduler drivers and agents.

use std::collections::HashMap;

use libprocess::Node;
use libprocess::{Context, FutureError, Upid};
use mesos_api::internal::AuthenticationCompletedMessage;
use mesos_api::internal::{AuthenticateMessage, AuthenticationErrorMessage};
use mesos_auth::cram_md5::CramMd5Authenticator;
use tracing::{info, warn};

use crate::process::MasterProcess;

/// The maximum number of messages queued per client while it authenticates. Further messages are dropped, and
/// the client retries them.
const WAITING_MAX: usize = 10;

/// A client's message handler, deferred until its authentication completes.
type DeferredHandler = Box<dyn FnOnce(&mut MasterProcess, &mut Context<MasterProcess>) + Send>;

/// The authentication state of all clients.
pub(crate) struct Clients {
    /// `None` if authentication is not configured.
    authenticator: Option<CramMd5Authenticator>,
    principals: HashMap<Upid, String>,
    in_progress: HashMap<Upid, Authentication>,
    next_attempt: u64,
}

/// An authentication in progress.
struct Authentication {
    /// Identifies the attempt. A later attempt supersedes this one.
    number: u64,
    waiting: Vec<DeferredHandler>,
}

impl Clients {
    pub(crate) fn new(authenticator: Option<CramMd5Authenticator>) -> Self {
        Self { authenticator, principals: HashMap::new(), in_progress: HashMap::new(), next_attempt: 0 }
    }

    /// Returns the principal of an authenticated client.
    pub(crate) fn principal(&self, node: &Node, client: &Upid) -> Option<String> {
        certified(node, client).or_else(|| self.principals.get(client).cloned())
    }

    /// Clears a client's authentication, because a different process may later use the same PID.
    pub(crate) fn forget(&mut self, client: &Upid) {
        self.principals.remove(client);
        self.in_progress.remove(client);
    }
}

impl MasterProcess {
    /// Starts authenticating `message.pid`, which must be a process on the same node as the sender.
    pub(crate) fn authenticate(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        message: &AuthenticateMessage,
    ) {
        self.metrics.authentication_requested();
        let client = match message.pid.parse::<Upid>() {
            Ok(client) if client.address() == from.address() => client,
            Ok(client) => {
                return warn!(%from, %client, "rejecting request to authenticate a process on another node");
            }
            Err(error) => return warn!(%from, %error, "dropping malformed authentication request"),
        };
        self.renew_connection(cx, &client);
        self.check_connection(cx, client.clone());
        if certified(cx.node(), &client).is_some() {
            return cx.send(from, &AuthenticationCompletedMessage {});
        }
        let Some(authenticator) = &self.clients.authenticator else {
            // Reply so that the client does not keep waiting. It then continues unauthenticated, as in Mesos.
            info!(%client, "rejecting authentication request: no credentials are configured");
            let error = Some("No authenticator loaded".to_owned());
            cx.send(from, &AuthenticationErrorMessage { error });
            return;
        };
        let outcome = authenticator.authenticate(cx.node(), from);
        self.clients.principals.remove(&client);
        self.clients.next_attempt += 1;
        let number = self.clients.next_attempt;
        let authentication = self.clients.in_progress.entry(client.clone());
        authentication.or_insert_with(|| Authentication { number, waiting: Vec::new() }).number = number;
        cx.link(&client);
        cx.spawn(outcome, move |master, cx, outcome| master.authenticated(cx, client, number, outcome));
    }

    fn authenticated(
        &mut self,
        cx: &mut Context<Self>,
        client: Upid,
        number: u64,
        outcome: Result<Option<String>, FutureError>,
    ) {
        // A failure is logged even if the client has already disconnected.
        match &outcome {
            Ok(Some(_)) => {}
            Ok(None) => warn!(%client, "authentication failed: missing or invalid credentials"),
            Err(error) => warn!(%client, %error, "failed to authenticate"),
        }
        if self.clients.in_progress.get(&client).is_none_or(|authentication| authentication.number != number)
        {
            return;
        }
        let waiting = self.clients.in_progress.remove(&client).map(|authentication| authentication.waiting);
        if let Ok(Some(principal)) = outcome {
            info!(%client, principal, "authenticated");
            self.clients.principals.insert(client, principal);
        }
        waiting.into_iter().flatten().for_each(|handler| handler(self, cx));
    }

    /// Runs `handler` now, or after the client's authentication completes if one is in progress.
    pub(crate) fn after_authentication(
        &mut self,
        cx: &mut Context<Self>,
        client: &Upid,
        handler: impl FnOnce(&mut Self, &mut Context<Self>) + Send + 'static,
    ) {
        match self.clients.in_progress.get_mut(client) {
            None => handler(self, cx),
            Some(authentication) if authentication.waiting.len() < WAITING_MAX => {
                authentication.waiting.push(Box::new(handler))
            }
            Some(_) => {}
        }
    }
}

/// Returns the principal in a client's certificate, which replaces CRAM-MD5 under the secure profile.
fn certified(node: &Node, client: &Upid) -> Option<String> {
    node.access_policy()?.principal(client.address())
}
