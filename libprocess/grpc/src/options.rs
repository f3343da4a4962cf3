//! Per-call options.

use std::time::Duration;

use tonic::metadata::MetadataMap;

/// The default deadline, as in Mesos.
const DEADLINE: Duration = Duration::from_secs(5);

/// Options for one call: its deadline, wait-for-ready behavior and metadata.
#[derive(Debug, Clone)]
pub struct CallOptions {
    pub(crate) deadline: Option<Duration>,
    pub(crate) wait_for_ready: bool,
    pub(crate) metadata: MetadataMap,
}

impl Default for CallOptions {
    /// Returns options with a five-second deadline, during which the call waits for the server to become
    /// available.
    fn default() -> Self {
        Self { deadline: Some(DEADLINE), wait_for_ready: true, metadata: MetadataMap::new() }
    }
}

impl CallOptions {
    /// Sets the call's timeout, which is measured on the node's clock and propagated to the server. When it
    /// expires, the call completes with `DEADLINE_EXCEEDED`. For a streaming call, it applies only until the
    /// stream starts.
    #[must_use]
    pub fn deadline(mut self, deadline: Duration) -> Self {
        self.deadline = Some(deadline);
        self
    }

    /// Removes the deadline, so that the call never times out.
    #[must_use]
    pub fn without_deadline(mut self) -> Self {
        self.deadline = None;
        self
    }

    /// Disables wait-for-ready: the call completes with `UNAVAILABLE` as soon as a connection attempt fails,
    /// instead of waiting for the server until the deadline.
    #[must_use]
    pub fn fail_fast(mut self) -> Self {
        self.wait_for_ready = false;
        self
    }

    /// Sets the metadata to send with the call.
    #[must_use]
    pub fn metadata(mut self, metadata: MetadataMap) -> Self {
        self.metadata = metadata;
        self
    }
}
