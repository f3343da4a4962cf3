//! TLS for node-to-node messages and HTTP. Unavailable in this build, which lacks the `tls` feature.

/// Uninhabited without the `tls` feature, so every `Option<Tls>` is `None`.
#[derive(Debug, Clone)]
pub enum Tls {}

impl Tls {
    pub(crate) async fn watch_files(&self) {}

    pub(crate) fn accepts_plaintext(&self) -> bool {
        match *self {}
    }
}

/// The certificates of a connection. Uninhabited, like [`Tls`].
#[derive(Clone)]
pub(crate) enum Session {}

#[cfg_attr(not(feature = "remote"), allow(dead_code))] // The server only watches for revocations.
impl Session {
    pub(crate) fn verified_certificate(&self) -> Option<std::sync::Arc<crate::http::Certificate>> {
        match *self {}
    }

    pub(crate) fn requires_certificate(&self) -> bool {
        match *self {}
    }

    pub(crate) async fn revoked(&self) {}

    pub(crate) async fn outdated(&self) {}
}
