//! The releases with which this one can share a cluster.

use libprocess::http::{Method, StatusCode};
use serde_json::Value;

use crate::api::Api;

/// The only earlier release that is supported in a mixed cluster, and as the target of a rollback.
pub(crate) const PREVIOUS: &str = "0.1.3";

/// What is wrong with a daemon for which [`is_unsupported`] holds, and the fix.
pub(crate) const UNSUPPORTED: &str = "it runs release 0.1.2 or earlier, which this release does not support";
pub(crate) const GO_THROUGH_PREVIOUS: &str =
    "upgrade the whole cluster to release 0.1.3 first, with the CLI and the manual of that release";

/// The error for such a daemon, with its name.
#[derive(Debug)]
pub(crate) struct UnsupportedRelease(pub(crate) String);

impl std::fmt::Display for UnsupportedRelease {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "cannot use {}: {UNSUPPORTED}; {GO_THROUGH_PREVIOUS}", self.0)
    }
}

impl std::error::Error for UnsupportedRelease {}

/// Returns whether a daemon is known to run a release before [`PREVIOUS`]. Such a release reports no number. Neither
/// does Apache Mesos, but that has no `/metrics`.
pub(crate) async fn is_unsupported(daemon: &Api) -> bool {
    let Ok(body) = daemon.endpoint(Method::GET, "/version").await else { return false };
    let lacks_number = serde_json::from_slice::<Value>(&body).is_ok_and(|it| it["release"].is_null());
    lacks_number && daemon.probe(&daemon.url("/metrics")).await.is_some_and(|it| it != StatusCode::NOT_FOUND)
}
