//! The server side of CRAM-MD5.

use std::fmt::Write as _;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Node, Process, Promise, Upid};
use mesos_api::internal::{
    AuthenticationCompletedMessage, AuthenticationErrorMessage, AuthenticationFailedMessage,
    AuthenticationMechanismsMessage, AuthenticationStartMessage, AuthenticationStepMessage,
};
use openssl::error::ErrorStack;
use parking_lot::Mutex;
use tracing::warn;

use super::{MECHANISM, Verifier};
use crate::LoginThrottle;

const LOGGED_BYTES_MAX: usize = 256;

/// Authenticates processes by principal and secret. Repeated failures from one address are throttled.
#[derive(Clone, Debug)]
pub struct CramMd5Authenticator {
    verifier: Arc<dyn Verifier>,
    timeout: Duration,
    throttle: Arc<Mutex<LoginThrottle>>,
}

impl CramMd5Authenticator {
    /// Creates an authenticator that checks responses with `verifier` and gives each client `timeout` to
    /// finish.
    #[must_use]
    pub fn new(verifier: Arc<dyn Verifier>, timeout: Duration) -> Self {
        Self { verifier, timeout, throttle: Arc::default() }
    }

    /// Authenticates the sender of an `AuthenticateMessage`. Resolves to the principal, or to `None` if the
    /// credential is invalid.
    ///
    /// The future fails if the client violates the protocol, times out or disconnects. Discarding it cancels
    /// the exchange.
    #[must_use]
    pub fn authenticate(&self, node: &Node, client: &Upid) -> Future<Option<String>> {
        let (promise, future) = Promise::pair();
        let session = Session {
            client: client.clone(),
            authenticator: self.clone(),
            has_started: false,
            challenge: None,
            outcome: Some(promise),
        };
        node.spawn(session);
        future
    }
}

/// The exchange with one client.
struct Session {
    client: Upid,
    authenticator: CramMd5Authenticator,
    /// Whether the client has selected a mechanism. It gets only one attempt.
    has_started: bool,
    /// The outstanding challenge, until the client responds.
    challenge: Option<String>,
    outcome: Option<Promise<Option<String>>>,
}

impl Process for Session {
    const IS_ESSENTIAL: bool = false;
    const ID_PREFIX: &'static str = "crammd5-authenticator";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|session, cx, from, message: AuthenticationStartMessage| {
            session.start(cx, from, &message)
        });
        cx.install(|session, cx, from, message: AuthenticationStepMessage| session.step(cx, from, &message));
        if let Some(outcome) = &self.outcome {
            let session = cx.pid();
            outcome.on_discard(move || session.terminate());
        }
        cx.link(&self.client);
        cx.send(&self.client, &AuthenticationMechanismsMessage { mechanisms: vec![MECHANISM.to_owned()] });
        cx.spawn_timer(self.authenticator.timeout, |session, cx| {
            session.fail(cx, "the client did not complete authentication in time")
        });
    }

    fn exited(&mut self, cx: &mut Context<Self>, _: &Upid) {
        self.fail(cx, "lost the connection to the client");
    }
}

fn now(cx: &Context<Session>) -> Duration {
    Duration::try_from_secs_f64(cx.now().as_secs_f64()).unwrap_or_default()
}

impl Session {
    fn start(&mut self, cx: &mut Context<Self>, from: &Upid, message: &AuthenticationStartMessage) {
        if *from != self.client {
            return;
        }
        if std::mem::replace(&mut self.has_started, true) {
            self.reject(cx, "Unexpected authentication 'start' received");
        } else if message.mechanism != MECHANISM {
            self.reject(cx, &format!("Unsupported mechanism '{}'", message.mechanism));
        } else {
            match challenge(cx) {
                Ok(challenge) => {
                    cx.send(from, &AuthenticationStepMessage { data: challenge.clone().into_bytes() });
                    self.challenge = Some(challenge);
                }
                Err(error) => self.reject(cx, &error.to_string()),
            }
        }
    }

    fn step(&mut self, cx: &mut Context<Self>, from: &Upid, message: &AuthenticationStepMessage) {
        if *from != self.client {
            return;
        }
        let Some(challenge) = self.challenge.take() else {
            return self.reject(cx, "Unexpected authentication 'step' received");
        };
        let response = std::str::from_utf8(&message.data).ok().and_then(|text| text.rsplit_once(' '));
        let Some((principal, digest)) = response else { return self.conclude(cx, None) };
        // A response does not show whether its secret was tried before.
        let guess = RandomState::new().hash_one(digest);
        let address = self.client.address().ip();
        if self.authenticator.throttle.lock().wait(address, guess, now(cx)).is_some() {
            return self.reject(cx, "Too many failed logins; try again later");
        }
        let valid = self.authenticator.verifier.verify(principal, &challenge, digest);
        let principal = principal.to_owned();
        cx.spawn(valid, move |session, cx, valid| match valid {
            Ok(true) => session.conclude(cx, Some(principal)),
            Ok(false) => {
                let principal = &principal[..principal.floor_char_boundary(LOGGED_BYTES_MAX)];
                warn!(principal, peer = %session.client, "failed login");
                let delay = session.authenticator.throttle.lock().fail(address, guess, now(cx));
                match delay.is_zero() {
                    true => session.conclude(cx, None),
                    false => drop(cx.delay(delay, |session, cx| session.conclude(cx, None))),
                }
            }
            Err(error) => {
                // Send an error rather than a failure: clients retry after an error, but give up after a
                // failure.
                let message = Some("The secret cannot be verified at the moment".to_owned());
                cx.send(&session.client, &AuthenticationErrorMessage { error: message });
                session.fail(cx, &error.to_string());
            }
        });
    }

    fn conclude(&mut self, cx: &mut Context<Self>, principal: Option<String>) {
        match &principal {
            Some(_) => cx.send(&self.client, &AuthenticationCompletedMessage {}),
            None => cx.send(&self.client, &AuthenticationFailedMessage {}),
        }
        if let Some(outcome) = self.outcome.take() {
            outcome.set(principal);
        }
        cx.terminate();
    }

    fn reject(&mut self, cx: &mut Context<Self>, error: &str) {
        cx.send(&self.client, &AuthenticationErrorMessage { error: Some(error.to_owned()) });
        self.fail(cx, error);
    }

    fn fail(&mut self, cx: &mut Context<Self>, reason: &str) {
        if let Some(outcome) = self.outcome.take() {
            outcome.fail(reason.to_owned());
        }
        cx.terminate();
    }
}

/// Generates a unique, unpredictable challenge.
fn challenge(cx: &Context<Session>) -> Result<String, ErrorStack> {
    let mut random = [0; 16];
    openssl::rand::rand_bytes(&mut random)?;
    let number = u128::from_ne_bytes(random);
    let mut challenge = String::new();
    // Writing to a `String` cannot fail.
    let _ = write!(challenge, "<{number}.{}@{}>", cx.now().as_secs_f64() as u64, cx.node().hostname());
    Ok(challenge)
}
