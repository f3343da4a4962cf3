//! The side that wants to know.

use std::fmt::Write as _;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Node, Process, Promise, Upid};
use mesos_api::internal::{
    AuthenticationCompletedMessage, AuthenticationErrorMessage, AuthenticationFailedMessage,
    AuthenticationMechanismsMessage, AuthenticationStartMessage, AuthenticationStepMessage,
};
use openssl::error::ErrorStack;

use super::{MECHANISM, Verifier};

/// Finds out who processes are, by names and secrets.
#[derive(Clone, Debug)]
pub struct CramMd5Authenticator {
    verifier: Arc<dyn Verifier>,
    timeout: Duration,
}

impl CramMd5Authenticator {
    /// One that knows whom the verifier knows, and gives a client so long.
    #[must_use]
    pub fn new(verifier: Arc<dyn Verifier>, timeout: Duration) -> Self {
        Self { verifier, timeout }
    }

    /// Finds out who the sender of an `AuthenticateMessage` is. `None` is for who has no secret, or a wrong one.
    ///
    /// The future fails if the client says something else than it should, or nothing, or is gone. Discarding it ends
    /// the dialogue.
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

/// A dialogue with one client.
struct Session {
    client: Upid,
    authenticator: CramMd5Authenticator,
    /// Whether the client has named a mechanism. It has one try.
    has_started: bool,
    /// Until it is answered.
    challenge: Option<String>,
    outcome: Option<Promise<Option<String>>>,
}

impl Process for Session {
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
        cx.delay(self.authenticator.timeout, |session, cx| session.fail(cx, "the client says no more"));
    }

    fn exited(&mut self, cx: &mut Context<Self>, _: &Upid) {
        self.fail(cx, "the client is gone");
    }
}

impl Session {
    fn start(&mut self, cx: &mut Context<Self>, from: &Upid, message: &AuthenticationStartMessage) {
        if *from != self.client {
            return;
        }
        if std::mem::replace(&mut self.has_started, true) {
            self.refuse(cx, "Unexpected authentication 'start' received");
        } else if message.mechanism != MECHANISM {
            self.refuse(cx, &format!("Unsupported mechanism '{}'", message.mechanism));
        } else {
            match challenge(cx) {
                Ok(challenge) => {
                    cx.send(from, &AuthenticationStepMessage { data: challenge.clone().into_bytes() });
                    self.challenge = Some(challenge);
                }
                Err(error) => self.refuse(cx, &error.to_string()),
            }
        }
    }

    fn step(&mut self, cx: &mut Context<Self>, from: &Upid, message: &AuthenticationStepMessage) {
        if *from != self.client {
            return;
        }
        let Some(challenge) = self.challenge.take() else {
            return self.refuse(cx, "Unexpected authentication 'step' received");
        };
        let answer = std::str::from_utf8(&message.data).ok().and_then(|text| text.rsplit_once(' '));
        let Some((principal, digest)) = answer else { return self.conclude(cx, None) };
        let (valid, principal) =
            (self.authenticator.verifier.verify(principal, &challenge, digest), principal.to_owned());
        cx.run(valid, move |session, cx, valid| match valid {
            Ok(valid) => session.conclude(cx, valid.then_some(principal)),
            Err(error) => {
                // After an error a client tries again; one that is told that it has failed gives up.
                let told = Some("The secret cannot be checked now".to_owned());
                cx.send(&session.client, &AuthenticationErrorMessage { error: told });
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

    fn refuse(&mut self, cx: &mut Context<Self>, error: &str) {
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

/// What nobody can have been asked before.
fn challenge(cx: &Context<Session>) -> Result<String, ErrorStack> {
    let mut random = [0; 16];
    openssl::rand::rand_bytes(&mut random)?;
    let number = u128::from_ne_bytes(random);
    let mut challenge = String::new();
    // Writing to text cannot fail.
    let _ = write!(challenge, "<{number}.{}@{}>", cx.now().as_secs_f64() as u64, cx.node().hostname());
    Ok(challenge)
}
