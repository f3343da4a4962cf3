//! CRAM-MD5 (RFC 2195) over actor messages, which scheduler drivers and agents use to authenticate with a
//! master.
//!
//! The client sends an `AuthenticateMessage`. The [`CramMd5Authenticator`] responds with a challenge, which
//! the client signs with its secret, so the secret itself is never sent. An attacker who can modify messages
//! in transit can still impersonate the client afterward; only TLS prevents that.

mod authenticatee;
mod authenticator;
mod verifier;

pub use authenticatee::authenticate;
pub use authenticator::CramMd5Authenticator;
use openssl::error::ErrorStack;
use openssl::hash::MessageDigest;
pub use verifier::Verifier;

/// The name of the mechanism in messages.
const MECHANISM: &str = "CRAM-MD5";

/// Returns the proof that the client knows the secret: the HMAC-MD5 of the challenge, in hexadecimal.
fn digest(secret: &str, challenge: &[u8]) -> Result<String, ErrorStack> {
    crate::crypto::hmac(MessageDigest::md5(), secret, challenge)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use libprocess::{Clock, Context, FutureError, Node, Process, Upid};
    use mesos_api::internal::{
        AuthenticateMessage, AuthenticationErrorMessage, AuthenticationMechanismsMessage,
        AuthenticationStartMessage, AuthenticationStepMessage,
    };
    use stout::Time;
    use tokio::sync::mpsc;

    use super::*;
    use crate::{Credential, Credentials};

    #[test]
    fn digest_matches_rfc_example() {
        let digest = digest("tanstaaftanstaaf", b"<1896.697170952@postoffice.reston.mci.net>").unwrap();
        assert_eq!(digest, "b913a602c7eda7a495b4e6e7334d3890");
    }

    /// A fake master that authenticates every client that requests it.
    struct Master {
        authenticator: CramMd5Authenticator,
        found: mpsc::UnboundedSender<Result<Option<String>, FutureError>>,
    }

    impl Process for Master {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.install(|master, cx, from, _: AuthenticateMessage| {
                let found = master.found.clone();
                let outcome = master.authenticator.authenticate(cx.node(), from);
                outcome.on_any(move |outcome| drop(found.send(outcome)));
            });
        }
    }

    struct World {
        node: Node,
        master: Upid,
        found: mpsc::UnboundedReceiver<Result<Option<String>, FutureError>>,
    }

    async fn world(clock: Clock) -> World {
        let node = Node::builder().clock(clock).start().await.unwrap();
        let (sender, found) = mpsc::unbounded_channel();
        let credentials = Arc::new(Credentials::parse("tim tanstaaftanstaaf\nnone x").unwrap());
        let authenticator = CramMd5Authenticator::new(credentials, Duration::from_secs(15));
        let master = node.spawn(Master { authenticator, found: sender }).upid().clone();
        World { node, master, found }
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn only_correct_principal_and_secret_authenticate() {
        let mut world = world(Clock::system()).await;
        for (principal, secret, known) in [
            ("tim", "tanstaaftanstaaf", true),
            ("tim", "tanstaaf", false),
            ("eve", "tanstaaftanstaaf", false),
        ] {
            let credential = Credential { principal: principal.into(), secret: secret.into() };
            let client = Upid::new("client", world.node.address());
            let outcome = authenticate(&world.node, &world.master, &client, credential).await;
            assert_eq!(outcome, Ok(known), "{principal} {secret}");
            assert_eq!(world.found.recv().await, Some(Ok(known.then(|| principal.to_owned()))));
        }
        world.node.shutdown().await;
    }

    /// A client that sends a step message out of order.
    struct OutOfOrderClient(Upid, mpsc::UnboundedSender<String>);

    impl Process for OutOfOrderClient {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.send(&self.0, &AuthenticateMessage { pid: cx.upid().to_string() });
            cx.install(|_, cx, from, _: AuthenticationMechanismsMessage| {
                cx.send(from, &AuthenticationStepMessage { data: b"tim 0".to_vec() });
            });
            cx.install(|process, _, _, message: AuthenticationErrorMessage| {
                drop(process.1.send(message.error().to_owned()));
            });
        }
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn out_of_order_message_gets_an_error() {
        let mut world = world(Clock::system()).await;
        let (sender, mut errors) = mpsc::unbounded_channel();
        world.node.spawn(OutOfOrderClient(world.master.clone(), sender));
        assert_eq!(errors.recv().await.unwrap(), "Unexpected authentication 'step' received");
        assert!(matches!(world.found.recv().await, Some(Err(FutureError::Failed(_)))));
        world.node.shutdown().await;
    }

    /// A client that starts the exchange but never responds to the challenge.
    struct Silent(Upid);

    impl Process for Silent {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.send(&self.0, &AuthenticateMessage { pid: cx.upid().to_string() });
            cx.install(|_, cx, from, _: AuthenticationMechanismsMessage| {
                cx.send(from, &AuthenticationStartMessage { mechanism: MECHANISM.into(), data: None });
            });
        }
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn unresponsive_client_times_out() {
        let clock = Clock::paused(Time::EPOCH);
        let mut world = world(clock.clone()).await;
        world.node.spawn(Silent(world.master.clone()));
        clock.settle().await;
        assert!(world.found.try_recv().is_err());
        clock.advance(Duration::from_secs(15)).await;
        assert!(matches!(world.found.recv().await, Some(Err(FutureError::Failed(_)))));
        world.node.shutdown().await;
    }
}
