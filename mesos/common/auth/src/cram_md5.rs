//! CRAM-MD5 (RFC 2195) between actors: how drivers and agents show a master who they are.
//!
//! The client asks by an `AuthenticateMessage`. The [`CramMd5Authenticator`] answers with a challenge, which the client
//! returns signed with its secret; so the secret itself is never sent. Anybody who can change messages on their way can
//! still take the place of the client afterwards: against that only TLS helps.

mod authenticatee;
mod authenticator;
mod verifier;

pub use authenticatee::authenticate;
pub use authenticator::CramMd5Authenticator;
use openssl::error::ErrorStack;
use openssl::hash::MessageDigest;
use openssl::pkey::PKey;
use openssl::sign::Signer;
pub use verifier::Verifier;

/// The name of the mechanism in messages.
const MECHANISM: &str = "CRAM-MD5";

/// What shows that one knows the secret: HMAC-MD5 of the challenge, in hexadecimal.
fn digest(secret: &str, challenge: &[u8]) -> Result<String, ErrorStack> {
    let key = PKey::hmac(secret.as_bytes())?;
    let digest = Signer::new(MessageDigest::md5(), &key)?.sign_oneshot_to_vec(challenge)?;
    Ok(digest.iter().map(|byte| format!("{byte:02x}")).collect())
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
    fn digest_is_that_of_the_example_in_the_rfc() {
        let digest = digest("tanstaaftanstaaf", b"<1896.697170952@postoffice.reston.mci.net>").unwrap();
        assert_eq!(digest, "b913a602c7eda7a495b4e6e7334d3890");
    }

    /// Has whoever asks authenticated, as a master does.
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
    async fn who_knows_the_secret_is_known_and_nobody_else() {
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

    /// Says the wrong thing at the wrong time.
    struct Confused(Upid, mpsc::UnboundedSender<String>);

    impl Process for Confused {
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
    async fn client_that_is_out_of_step_is_told() {
        let mut world = world(Clock::system()).await;
        let (sender, mut errors) = mpsc::unbounded_channel();
        world.node.spawn(Confused(world.master.clone(), sender));
        assert_eq!(errors.recv().await.unwrap(), "Unexpected authentication 'step' received");
        assert!(matches!(world.found.recv().await, Some(Err(FutureError::Failed(_)))));
        world.node.shutdown().await;
    }

    /// Takes one more message than the authenticator waits for.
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
    async fn client_that_says_no_more_is_given_up() {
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
