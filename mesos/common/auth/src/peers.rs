//! Authentication of the senders of libprocess messages.

mod certificates;
mod dialback;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use certificates::Certificates;
pub use dialback::DIALBACK_PATH;
use dialback::Dialback;
use futures::{FutureExt, TryFutureExt};
use libprocess::Upid;
use libprocess::http::{
    AccessPolicy, Certificate, MessageOrigin, Request, Response, UnreachableCallback, Verdict,
};
use libprocess::tls::Tls;
use parking_lot::Mutex;
use tracing::warn;

use crate::{Bundle, Role};

/// The number of remembered peers at which older entries are dropped.
const PEERS_MAX: usize = 1 << 18;

/// An access policy that rejects messages with a forged sender.
///
/// A framework that embeds a replicated log protects it by installing this on the node of each replica:
///
/// ```
/// let policy = mesos_auth::PeerPolicy::new(None)?;
/// let builder = libprocess::Node::builder().access_policy(std::sync::Arc::new(policy));
/// # std::io::Result::Ok(())
/// ```
#[derive(Debug)]
pub struct PeerPolicy {
    dialback: Arc<Dialback>,
    certificates: Option<Arc<Certificates>>,
}

impl PeerPolicy {
    /// Creates a policy that has the named sender confirm each new token. Peers without such a policy are
    /// accepted with a warning. `tls` is the node's configuration.
    ///
    /// # Errors
    ///
    /// Fails if the system provides no random numbers.
    pub fn new(tls: Option<&Tls>) -> io::Result<Self> {
        Ok(Self { dialback: Arc::new(Dialback::new(tls)?), certificates: None })
    }

    /// Creates a policy that requires a certificate with the sender's address and a suitable role.
    ///
    /// # Errors
    ///
    /// Fails if the bundle's certificate has no role.
    pub fn with_certificates(tls: &Tls, bundle: &Bundle) -> io::Result<Self> {
        Ok(Self { certificates: Some(Arc::new(Certificates::new(bundle)?)), ..Self::new(Some(tls))? })
    }

    fn check(&self, own: SocketAddr, origin: &MessageOrigin<'_>) -> Result<Verdict, &'static str> {
        let node = origin.from.address();
        let Some(certificates) = &self.certificates else {
            return Ok(self.dialback.check(own, origin.from, origin.token));
        };
        let (role, certificate) = certificates.check(origin)?;
        let token =
            origin.token.ok_or("the secure profile rejects peers that do not authenticate messages")?;
        // Frameworks of different principals can share a host, so the certificate's address is not enough.
        let verdict = if role == Role::Framework {
            self.dialback.check(own, origin.from, Some(token))
        } else {
            Verdict::Accept
        };
        Ok(match verdict {
            Verdict::Accept => {
                certificates.remember(node, certificate);
                Verdict::Accept
            }
            Verdict::Pending(confirmed) => {
                let certificates = Arc::clone(certificates);
                let certificate = certificate.clone();
                Verdict::Pending(
                    confirmed.map_ok(move |()| certificates.remember(node, &certificate)).boxed(),
                )
            }
            rejected => rejected,
        })
    }
}

impl AccessPolicy for PeerPolicy {
    fn token(&self, to: SocketAddr) -> Option<String> {
        self.dialback.token(&to.to_string())
    }

    fn check_message(&self, own: SocketAddr, origin: &MessageOrigin<'_>) -> Verdict {
        match self.check(own, origin) {
            Ok(Verdict::Accept) => Verdict::Accept,
            Ok(Verdict::Pending(decision)) => {
                let (from, name) = (origin.from.clone(), origin.name.to_owned());
                Verdict::Pending(
                    decision.inspect_err(move |reason| log_rejection(&from, &name, reason)).boxed(),
                )
            }
            Ok(Verdict::Reject(reason)) | Err(reason) => {
                log_rejection(origin.from, origin.name, reason);
                Verdict::Reject(reason)
            }
        }
    }

    fn proves_address(&self, own: SocketAddr, claimed: SocketAddr, certificate: &Certificate) -> bool {
        self.certificates.as_ref().is_some_and(|known| known.proves_address(own, claimed, certificate))
    }

    fn principal(&self, node: SocketAddr) -> Option<String> {
        self.certificate(node)?.common_name.clone()
    }

    fn certificate(&self, node: SocketAddr) -> Option<Arc<Certificate>> {
        self.certificates.as_ref()?.of(node)
    }

    fn intercept(&self, request: &Request) -> Option<Response> {
        (request.path == DIALBACK_PATH).then(|| self.dialback.respond(request))
    }

    fn set_route(&self, node: SocketAddr, via: Option<SocketAddr>) {
        self.dialback.set_route(node, via);
    }

    fn watch_unreachable(&self, notify: UnreachableCallback) {
        self.dialback.watch_unreachable(notify);
    }

    /// The cluster's own authority has issued every valid certificate, so its role identifies a master.
    fn trusted_servers(&self) -> Option<fn(&Certificate) -> bool> {
        self.certificates.as_ref()?;
        Some(|certificate| matches!(Role::of(certificate), Some((Role::Master, _))))
    }
}

/// Logs at most one rejected message per second, because anyone can cause them.
pub fn log_rejection(from: &Upid, name: &str, reason: &str) {
    static LAST: Mutex<Option<Instant>> = Mutex::new(None);
    let mut last = LAST.lock();
    if last.is_none_or(|it| it.elapsed() >= Duration::from_secs(1)) {
        *last = Some(Instant::now());
        warn!(%from, name, reason, "rejecting a message");
    }
}
