//! The HTTP client that schedulers, executors and resource providers share.
//!
//! An [`Endpoint`] posts calls, and [`Events`] reads the RecordIO stream of a subscription. The caller
//! interprets status codes and retries, because those rules differ between the APIs.

#![forbid(unsafe_code)]

mod endpoint;
mod events;

use std::error::Error;

pub use endpoint::{Endpoint, PostError, Rejection};
pub use events::{Events, StreamError};

/// The header that associates a call with its subscription.
pub const STREAM_ID: &str = "mesos-stream-id";

/// Formats an error and its causes on one line. A cause that the text already includes is not repeated.
#[must_use]
pub fn chain(error: &dyn Error) -> String {
    let mut text = error.to_string();
    for cause in std::iter::successors(error.source(), |&cause| cause.source()).map(ToString::to_string) {
        if !text.contains(&cause) {
            text = format!("{text}: {cause}");
        }
    }
    text
}
