//! Per-call options.

use std::time::Duration;

use libprocess::trace::{self, TraceContext};
use tonic::metadata::MetadataMap;

use crate::incoming::{Deadline, TRACEPARENT};

/// The default deadline, as in Mesos.
const DEADLINE: Duration = Duration::from_secs(5);
/// The default limit of a response, as in tonic.
const RESPONSE_BYTES_MAX: usize = 4 << 20;

/// Options for one call: its deadline, wait-for-ready behavior and metadata.
#[derive(Debug, Clone)]
pub struct CallOptions {
    pub(crate) deadline: Option<Duration>,
    pub(crate) wait_for_ready: bool,
    pub(crate) metadata: MetadataMap,
    pub(crate) response_bytes_max: usize,
    /// Replaces the trace context of the caller.
    trace: Option<TraceContext>,
}

impl Default for CallOptions {
    /// Returns options with a five-second deadline, during which the call waits for the server to become
    /// available.
    fn default() -> Self {
        Self {
            deadline: Some(DEADLINE),
            wait_for_ready: true,
            metadata: MetadataMap::new(),
            response_bytes_max: RESPONSE_BYTES_MAX,
            trace: None,
        }
    }
}

impl CallOptions {
    /// Returns the options for a call that is made in order to serve `request`, which a [`Server`](crate::Server) has
    /// received. The call gets the time that is left now until the request's deadline, and its trace context. If
    /// the request has no deadline, the call gets the default one.
    #[must_use]
    #[doc(alias = "propagate")]
    pub fn from_request<T>(request: &tonic::Request<T>) -> Self {
        let deadline = request.extensions().get().map_or(DEADLINE, Deadline::left);
        let received =
            request.metadata().get(TRACEPARENT).and_then(|value| value.to_str().ok()?.parse().ok());
        Self { deadline: Some(deadline), trace: received, ..Self::default() }
    }

    /// Sets the size limit of a response of [`call`](crate::Runtime::call) or
    /// [`call_streaming`](crate::Runtime::call_streaming), which is 4 MiB by default. A generated client has its own
    /// method for that.
    #[must_use]
    pub fn max_decoding_message_size(mut self, bytes: usize) -> Self {
        self.response_bytes_max = bytes;
        self
    }

    /// Adds the trace context to the metadata, unless that has one.
    pub(crate) fn add_trace_context(&mut self) {
        if let Some(context) = self.trace.or_else(trace::current)
            && !self.metadata.contains_key(TRACEPARENT)
            && let Ok(value) = context.to_string().parse()
        {
            self.metadata.insert(TRACEPARENT, value);
        }
    }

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
