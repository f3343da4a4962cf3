//! The HTTP client that schedulers, executors and resource providers share.
//!
//! An [`Endpoint`] posts calls, and [`Events`] reads the RecordIO stream of a subscription. The caller
//! interprets status codes and retries, because those rules differ between the APIs.

#![forbid(unsafe_code)]

mod endpoint;
mod events;

pub use endpoint::{Endpoint, PostError, Rejection};
pub use events::{Events, StreamError};

/// The header that associates a call with its subscription.
pub const STREAM_ID: &str = "mesos-stream-id";
