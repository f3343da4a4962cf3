//! Rejects requests to disabled endpoints.

use std::collections::HashSet;

use crate::NodeBuilder;
use crate::http::Request;
use crate::routes::Endpoint;

/// The set of disabled endpoints.
#[derive(Clone, Debug, Default)]
pub(super) struct Firewall {
    disabled: HashSet<String>,
}

impl Firewall {
    fn disable(&mut self, path: &str) {
        self.disabled.insert(canonical(path));
    }

    /// Returns `true` if the request's normalized path is disabled.
    pub(super) fn refuses(&self, request: &Request) -> bool {
        !self.disabled.is_empty() && self.disabled.contains(&canonical(&request.path))
    }

    /// Returns `true` if the endpoint is disabled, regardless of the path that resolved to it.
    pub(super) fn refuses_endpoint(&self, process: &str, endpoint: &Endpoint) -> bool {
        !self.disabled.is_empty()
            && self.disabled.contains(&canonical(&format!("/{process}/{}", endpoint.route.path)))
    }
}

/// The firewall, for [Mesos](crate::interop).
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
impl NodeBuilder {
    /// Disables the endpoints at these paths, such as `/files/browse`, so that every client receives a 403
    /// response.
    ///
    /// A path disables one endpoint, not the endpoints below it. Requests that reach the endpoint by another
    /// path (through the [delegate](NodeBuilder::delegate), or a longer path that no other route matches) are
    /// also rejected. Messages between processes are not affected.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// let node = libprocess::Node::builder().disable_endpoints(["/metrics/snapshot"]).start().await?;
    /// # node.shutdown().await;
    /// # std::io::Result::Ok(()) }).unwrap();
    /// ```
    pub fn disable_endpoints<S: AsRef<str>>(mut self, paths: impl IntoIterator<Item = S>) -> Self {
        paths.into_iter().for_each(|path| self.server().firewall.disable(path.as_ref()));
        self
    }
}

/// Normalizes a path by removing repeated and trailing slashes, which do not affect routing, and by
/// percent-decoding it, because a process id may be encoded.
pub(super) fn canonical(path: &str) -> String {
    let decoded = percent_encoding::percent_decode_str(path).decode_utf8_lossy();
    let mut canonical = String::with_capacity(decoded.len());
    for part in decoded.split('/').filter(|part| !part.is_empty()) {
        canonical.push('/');
        canonical.push_str(part);
    }
    canonical
}
