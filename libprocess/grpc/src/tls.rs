//! TLS configuration.

#[cfg_attr(feature = "tls", path = "tls/openssl.rs")]
#[cfg_attr(not(feature = "tls"), path = "tls/absent.rs")]
mod backend;

use std::path::{Path, PathBuf};

pub(crate) use backend::{TlsAcceptor, TlsConnector};

/// TLS settings for a client or server: the trusted certificate authorities and the local identity.
///
/// By default, a client trusts the system's CA certificates. Clients and servers use TLS 1.2 or 1.3.
#[derive(Debug, Clone, Default)]
pub struct Tls {
    authorities: Option<PathBuf>,
    identity: Option<(PathBuf, PathBuf)>,
    server_name: Option<String>,
}

impl Tls {
    /// Creates the default settings.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Trusts only the CA certificates in this PEM file. On a server, this requires clients to present a
    /// certificate issued by one of them (mutual TLS).
    #[must_use]
    pub fn authorities(mut self, file: impl AsRef<Path>) -> Self {
        self.authorities = Some(file.as_ref().to_owned());
        self
    }

    /// Sets the certificate chain to present and its private key. Both are PEM files.
    #[must_use]
    pub fn identity(mut self, certificate: impl AsRef<Path>, key: impl AsRef<Path>) -> Self {
        self.identity = Some((certificate.as_ref().to_owned(), key.as_ref().to_owned()));
        self
    }

    /// Verifies the server's certificate against this name instead of the host in its address.
    #[must_use]
    pub fn server_name(mut self, name: impl Into<String>) -> Self {
        self.server_name = Some(name.into());
        self
    }
}
