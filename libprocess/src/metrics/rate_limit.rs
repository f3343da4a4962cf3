//! The rate limit of the metrics endpoints.

use std::time::Duration;

use tracing::error;

use crate::sync::Rate;

/// The environment variable that sets the rate limit.
const VARIABLE: &str = "LIBPROCESS_METRICS_SNAPSHOT_ENDPOINT_RATE_LIMIT";

/// Reads the rate limit from the environment. An empty value disables the limit. An invalid value is logged
/// as an error and replaced by the default.
pub(super) fn from_env() -> Option<Rate> {
    let default = Rate::new(2, Duration::from_secs(1));
    let Ok(text) = std::env::var(VARIABLE) else { return Some(default) };
    if text.is_empty() {
        return None;
    }
    let read = text.parse();
    Some(read.unwrap_or_else(|error| {
        error!(%error, "ignoring invalid {VARIABLE}");
        default
    }))
}
