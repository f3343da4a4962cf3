//! The client side of CRAM-MD5.

use libprocess::{Context, Future, Node, Process, Promise, Upid};
use mesos_api::internal::{
    AuthenticateMessage, AuthenticationCompletedMessage, AuthenticationErrorMessage,
    AuthenticationFailedMessage, AuthenticationMechanismsMessage, AuthenticationStartMessage,
    AuthenticationStepMessage,
};
use stout::WireMessage;

use super::{MECHANISM, digest};
use crate::Credential;

/// Authenticates with a master on behalf of the process `client`. Resolves to whether the master accepted the
/// credential.
///
/// The future fails if the master reports an error or disconnects. The caller is responsible for the timeout:
/// discarding the future cancels the exchange.
#[must_use]
pub fn authenticate(node: &Node, master: &Upid, client: &Upid, credential: Credential) -> Future<bool> {
    let (promise, future) = Promise::pair();
    let authenticatee =
        Authenticatee { master: master.clone(), client: client.clone(), credential, outcome: Some(promise) };
    node.spawn(authenticatee);
    future
}

struct Authenticatee {
    master: Upid,
    client: Upid,
    credential: Credential,
    outcome: Option<Promise<bool>>,
}

impl Process for Authenticatee {
    const IS_ESSENTIAL: bool = false;
    const ID_PREFIX: &'static str = "crammd5-authenticatee";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        on(cx, |process, cx, from, message: AuthenticationMechanismsMessage| {
            if message.mechanisms.iter().any(|mechanism| mechanism == MECHANISM) {
                cx.send(from, &AuthenticationStartMessage { mechanism: MECHANISM.to_owned(), data: None });
            } else {
                process.fail(
                    cx,
                    format!(
                        "the master does not support {MECHANISM}; it offers {}",
                        message.mechanisms.join(", ")
                    ),
                );
            }
        });
        on(cx, |process, cx, from, message: AuthenticationStepMessage| {
            let Credential { principal, secret } = &process.credential;
            match digest(secret, &message.data) {
                Ok(digest) => {
                    let data = format!("{principal} {digest}").into_bytes();
                    cx.send(from, &AuthenticationStepMessage { data });
                }
                Err(error) => process.fail(cx, error.to_string()),
            }
        });
        on(cx, |process, cx, _from, _: AuthenticationCompletedMessage| process.end(cx, true));
        on(cx, |process, cx, _from, _: AuthenticationFailedMessage| process.end(cx, false));
        on(cx, |process, cx, _from, message: AuthenticationErrorMessage| {
            process.fail(cx, message.error().to_owned());
        });
        if let Some(outcome) = &self.outcome {
            let process = cx.pid();
            outcome.on_discard(move || process.terminate());
        }
        cx.link(&self.master);
        cx.send(&self.master, &AuthenticateMessage { pid: self.client.to_string() });
    }

    fn exited(&mut self, cx: &mut Context<Self>, _: &Upid) {
        self.fail(cx, "lost the connection to the master".to_owned());
    }
}

impl Authenticatee {
    fn end(&mut self, cx: &mut Context<Self>, authenticated: bool) {
        if let Some(outcome) = self.outcome.take() {
            outcome.set(authenticated);
        }
        cx.terminate();
    }

    fn fail(&mut self, cx: &mut Context<Self>, reason: String) {
        if let Some(outcome) = self.outcome.take() {
            outcome.fail(reason);
        }
        cx.terminate();
    }
}

/// Installs a handler for messages from the master's node. Another node could fail the attempt, or relay a
/// challenge to impersonate this client.
fn on<M: WireMessage + 'static>(
    cx: &mut Context<Authenticatee>,
    handler: fn(&mut Authenticatee, &mut Context<Authenticatee>, &Upid, M),
) {
    cx.install(move |process, cx, from, message| {
        if from.address() == process.master.address() {
            handler(process, cx, from, message);
        }
    });
}
