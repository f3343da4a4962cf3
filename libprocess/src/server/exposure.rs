//! What a node's port offers to clients that have not proven who they are.

use std::io;
use std::net::SocketAddr;
use std::sync::atomic::Ordering;

use super::{Server, Settings};
use crate::NodeBuilder;
use crate::http::MessageOrigin;

/// The clients that may send messages to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Senders {
    /// The programs of this machine.
    Local,
    /// The peers with a verified certificate.
    Certified,
    /// All that the access policy accepts, if there is one.
    Anyone,
}

impl Senders {
    /// Returns the senders of a node that listens on `address`, or an error if nothing protects it.
    pub(super) fn of(address: SocketAddr, settings: &Settings) -> io::Result<Self> {
        if settings.is_open || settings.policy.is_some() {
            Ok(Self::Anyone)
        } else if address.ip().to_canonical().is_loopback() {
            Ok(Self::Local)
        } else if settings.tls.as_ref().is_some_and(|tls| !tls.accepts_plaintext()) {
            Ok(Self::Certified)
        } else {
            let reason = format!(
                "cannot listen on {address}: anyone who reaches it could send messages to every actor; call \
                 `NodeBuilder::tls` (without `support_downgrade`), `access_policy` or `open_to_anyone`"
            );
            Err(io::Error::new(io::ErrorKind::InvalidInput, reason))
        }
    }

    /// Returns the reason to reject a message, if there is one.
    pub(super) fn objection(
        self,
        origin: &MessageOrigin<'_>,
        has_mounts: impl FnOnce() -> bool,
    ) -> Option<&'static str> {
        match self {
            _ if origin.certificate.is_some() => None,
            Self::Certified => Some("a message needs a verified certificate"),
            Self::Local if origin.is_forwarded && has_mounts() => Some("a proxy may not pass on messages"),
            Self::Local | Self::Anyone => None,
        }
    }
}

impl Server {
    /// Returns whether the port belongs to a mounted service, and thus faces that service's users.
    pub(super) fn has_mounts(&self) -> bool {
        self.has_mounts.load(Ordering::Acquire)
    }

    pub(super) fn serves_builtin_pages(&self) -> bool {
        self.settings.has_public_pages || !self.has_mounts()
    }
}

impl NodeBuilder {
    /// Declares that every client that can connect may send messages and requests to every actor, under any
    /// sender's name. Use it on a network that you trust.
    ///
    /// A node that [binds](Self::bind) an address beyond the loopback interface needs this, [TLS](Self::tls) or an
    /// [access policy](Self::access_policy). A policy and the authenticators of routes still apply.
    #[doc(alias("insecure", "open"))]
    #[cfg_attr(docsrs, doc(cfg(feature = "http")))]
    pub fn open_to_anyone(mut self) -> Self {
        self.server().is_open = true;
        self
    }

    /// Keeps the built-in pages, such as `/metrics` and `/__processes__`, on the node's port although a service is
    /// [mounted](crate::Node::mount) there. [`pages_realm`](Self::pages_realm) puts them behind a login.
    #[cfg_attr(docsrs, doc(cfg(feature = "http")))]
    pub fn public_pages(mut self) -> Self {
        self.server().has_public_pages = true;
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Upid;
    use crate::http::{Certificate, Inbound};

    #[test]
    fn only_loopback_addresses_need_no_protection() {
        let senders = |address: &str| Senders::of(address.parse().unwrap(), &Settings::default());
        for address in ["127.0.0.1:1", "127.1.2.3:1", "[::1]:1", "[::ffff:127.0.0.1]:1"] {
            assert_eq!(senders(address).unwrap(), Senders::Local, "{address}");
        }
        for address in ["0.0.0.0:1", "[::]:1", "192.0.2.1:1", "[::ffff:192.0.2.1]:1"] {
            let error = senders(address).unwrap_err().to_string();
            let is_complete =
                ["tls", "access_policy", "open_to_anyone"].iter().all(|way| error.contains(way));
            assert!(is_complete, "{error}");
        }
    }

    #[test]
    fn open_node_or_one_with_a_policy_listens_anywhere() {
        #[derive(Debug)]
        struct Policy;
        impl crate::http::AccessPolicy for Policy {}

        let open = Settings { is_open: true, ..Settings::default() };
        let guarded = Settings { policy: Some(std::sync::Arc::new(Policy)), ..Settings::default() };
        for settings in [open, guarded] {
            assert_eq!(Senders::of(([0; 4], 1).into(), &settings).unwrap(), Senders::Anyone);
        }
    }

    #[cfg(feature = "tls")]
    #[test]
    fn tls_protects_only_if_it_rejects_plaintext() {
        let senders = |support_downgrade| {
            let settings = crate::tls::Settings { support_downgrade, ..Default::default() };
            let tls = crate::tls::Tls::new(settings).unwrap();
            Senders::of(([0; 4], 1).into(), &Settings { tls: Some(tls), ..Settings::default() })
        };
        assert_eq!(senders(false).unwrap(), Senders::Certified);
        assert!(senders(true).is_err());
    }

    #[test]
    fn tls_without_a_verified_certificate_carries_no_messages() {
        let connection = &Inbound::new(([192, 0, 2, 1], 1).into(), None, true);
        let (from, certificate) = (&Upid::nobody(), Certificate::default());
        let mut origin =
            MessageOrigin { from, name: "", token: None, certificate: None, connection, is_forwarded: false };
        assert!(Senders::Certified.objection(&origin, || false).is_some());
        origin.certificate = Some(&certificate);
        assert_eq!(Senders::Certified.objection(&origin, || false), None);
    }

    #[tokio::test]
    async fn only_a_node_that_would_listen_fails_to_start() {
        let builder = || crate::Node::builder().bind(([0; 4], 0).into());
        assert_eq!(builder().start().await.unwrap_err().kind(), io::ErrorKind::InvalidInput);
        builder().local_only().start().await.unwrap();
    }
}
