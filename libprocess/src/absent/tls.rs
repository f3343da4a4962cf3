//! TLS for node-to-node messages and HTTP. Unavailable in this build, which lacks the `tls` feature.

/// Uninhabited without the `tls` feature, so every `Option<Tls>` is `None`.
#[derive(Debug, Clone)]
pub enum Tls {}

#[cfg(feature = "http")]
impl Tls {
    pub(crate) async fn watch_files(&self) {}
}
