//! Revoked certificates, and their effect on handshakes and established connections.

use std::collections::HashSet;
use std::sync::Arc;

use openssl::hash::MessageDigest;
use openssl::ssl::SslRef;
use openssl::x509::{X509, X509Ref, X509StoreContextRef, X509VerifyResult};

use super::context::file_error;
use super::{CHECK_INTERVAL, Current, Settings, Tls, TlsError};
use crate::http::Certificate;

/// OpenSSL's `X509_V_ERR_CERT_REVOKED`, which makes it send the alert "certificate revoked".
const CERTIFICATE_REVOKED: i32 = 23;

/// Serial numbers and fingerprints in uppercase hexadecimal, without leading zeros.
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

    fn lists(&self, number: &str) -> bool {
        self.0.contains(&number.trim_start_matches('0').to_ascii_uppercase())
    }

    /// Returns whether the certificate at a depth of its chain is revoked. The peer's own has the depth 0.
    fn contains(&self, certificate: &X509Ref, depth: usize) -> bool {
        if self.0.is_empty() {
            return false;
        }
        if depth == 0 {
            let identity = Certificate::of(certificate);
            if self.lists(&identity.serial)
                || identity.subject_serial.is_some_and(|serial| self.lists(&serial))
            {
                return true;
            }
        }
        let Ok(fingerprint) = certificate.digest(MessageDigest::sha256()) else { return false };
        self.lists(&fingerprint.iter().map(|byte| format!("{byte:02X}")).collect::<String>())
    }

    /// Returns a verification callback for OpenSSL.
    pub(super) fn verifier(self) -> impl Fn(bool, &mut X509StoreContextRef) -> bool {
        move |is_valid, chain| {
            let depth = chain.error_depth() as usize;
            if is_valid && chain.current_cert().is_some_and(|certificate| self.contains(certificate, depth)) {
                chain.set_error(revoked_error());
                return false;
            }
            is_valid
        }
    }
}

#[allow(unsafe_code)]
fn revoked_error() -> X509VerifyResult {
    // SAFETY: the argument is one of OpenSSL's verification errors, which is all that `from_raw` requires.
    unsafe { X509VerifyResult::from_raw(CERTIFICATE_REVOKED) }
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
}

/// The certificates of an established connection.
#[derive(Clone)]
pub(crate) struct Session {
    tls: Tls,
    own: Option<X509>,
    chain: Vec<X509>,
}

#[cfg_attr(not(feature = "remote"), allow(dead_code))] // The server only watches for revocations.
impl Session {
    pub(crate) fn of(tls: &Tls, ssl: &SslRef) -> Self {
        // A resumed session has no verified chain.
        let chain = match ssl.verified_chain() {
            Some(chain) => chain.iter().map(X509Ref::to_owned).collect(),
            None => ssl.peer_certificate().into_iter().collect(),
        };
        Self { tls: tls.clone(), own: ssl.certificate().map(X509Ref::to_owned), chain }
    }

    /// Returns the certificate of the server at the other end, unless the settings accept any.
    pub(crate) fn verified_certificate(&self) -> Option<Arc<Certificate>> {
        let certificate = self.chain.first().filter(|_| self.tls.settings().verify_cert)?;
        Some(Arc::new(Certificate::of(certificate)))
    }

    /// Returns whether this node accepts messages only from peers with a certificate.
    pub(crate) fn requires_certificate(&self) -> bool {
        self.tls.settings().require_cert
    }

    /// Completes when the peer's certificate is revoked.
    pub(crate) async fn revoked(&self) {
        self.until(|current| self.is_revoked(current)).await;
    }

    /// Like [`Session::revoked`], but also completes when this node's certificate is replaced, so that it can
    /// reconnect before the old one is revoked.
    pub(crate) async fn outdated(&self) {
        let renews = self.tls.settings().revoked_file.is_some();
        let is_replaced = |current: &Current| current.connector.certificate() != self.own.as_deref();
        self.until(|current| self.is_revoked(current) || renews && is_replaced(current)).await;
    }

    fn is_revoked(&self, current: &Current) -> bool {
        self.chain.iter().enumerate().any(|(depth, peer)| current.revoked.contains(peer, depth))
    }

    async fn until(&self, holds: impl Fn(&Current) -> bool) {
        loop {
            let reloaded = self.tls.inner.reloaded.notified();
            if self.tls.with_current(&holds) {
                return;
            }
            reloaded.await;
        }
    }
}
