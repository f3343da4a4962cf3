//! Revoked certificates, and their effect on handshakes and established connections.

use std::collections::HashSet;
use std::sync::Arc;

use openssl::ssl::SslRef;
use openssl::x509::{X509Ref, X509StoreContextRef};

use super::context::file_error;
use super::{CHECK_INTERVAL, Settings, Tls, TlsError};
use crate::http::Certificate;

/// Serial numbers in uppercase hexadecimal, without leading zeros.
#[derive(Clone, Default)]
pub(super) struct Revoked(Arc<HashSet<String>>);

impl Revoked {
    pub(super) fn read(settings: &Settings) -> Result<Self, TlsError> {
        let Some(path) = &settings.revoked_file else { return Ok(Self::default()) };
        let invalid = |reason: &str| file_error("revoked serial numbers", path, reason);
        if !settings.verify_cert {
            return Err(invalid("certificates are not verified"));
        }
        let text = std::fs::read_to_string(path).map_err(|error| invalid(&error.to_string()))?;
        let serials = text.trim_start_matches('\u{feff}').split_whitespace().map(|serial| {
            if serial.bytes().all(|byte| byte.is_ascii_hexdigit()) {
                Ok(serial.trim_start_matches('0').to_ascii_uppercase())
            } else {
                Err(invalid("expected one hexadecimal number per line"))
            }
        });
        Ok(Self(Arc::new(serials.collect::<Result<_, _>>()?)))
    }

    fn contains(&self, certificate: Option<&X509Ref>) -> bool {
        certificate.is_some_and(|it| self.0.contains(Certificate::of(it).serial.trim_start_matches('0')))
    }

    /// Returns a verification callback for OpenSSL.
    pub(super) fn verifier(self) -> impl Fn(bool, &mut X509StoreContextRef) -> bool {
        move |is_valid, chain| is_valid && !(chain.error_depth() == 0 && self.contains(chain.current_cert()))
    }
}

impl Tls {
    /// Checks the files periodically, so that a revocation applies even if no connection is made. Never returns.
    pub(crate) async fn watch_files(&self) {
        while self.settings().revoked_file.is_some() {
            tokio::time::sleep(CHECK_INTERVAL).await;
            self.with_current(|_| ());
        }
        std::future::pending().await
    }

    /// Completes when the peer's certificate is revoked. For a client, it also completes when its own certificate
    /// is replaced, so that it can reconnect before the old one is revoked.
    pub(crate) fn outdated<'a>(&'a self, ssl: &SslRef) -> impl Future<Output = ()> + use<'a> {
        let renews = self.settings().revoked_file.is_some() && !ssl.is_server();
        let (peer, own) = (ssl.peer_certificate(), ssl.certificate().map(X509Ref::to_owned));
        async move {
            loop {
                let reloaded = self.inner.reloaded.notified();
                if self.with_current(|current| {
                    current.revoked.contains(peer.as_deref())
                        || renews && current.connector.context().certificate() != own.as_deref()
                }) {
                    return;
                }
                reloaded.await;
            }
        }
    }
}
