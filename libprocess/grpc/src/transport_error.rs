//! Status codes for calls that fail in the transport.
//!
//! gRPC specifies `UNAVAILABLE` for a connection that breaks during a call. tonic reports it as `UNKNOWN`,
//! `CANCELLED` or `INTERNAL`, depending on when and how it breaks.

use std::error::Error;
use std::iter::successors;
use std::sync::Arc;

use tonic::{Code, Status, TimeoutExpired};

/// Maps a broken connection to `UNAVAILABLE`, and tonic's own timeout to `DEADLINE_EXCEEDED`. A status that
/// the server sent has no source, and is returned unchanged.
pub(crate) fn classify(status: Status) -> Status {
    let Some(source) = status.source() else { return status };
    let causes: Vec<_> = successors(source.source(), |&cause| cause.source()).collect();
    if causes.iter().any(|cause| cause.is::<TimeoutExpired>()) {
        return Status::deadline_exceeded("deadline exceeded");
    }
    // tonic does not export the HTTP/2 error type, so its errors are recognized by their messages. Only an I/O
    // error lacks an HTTP/2 error code, which makes it `UNKNOWN`.
    let is_before_headers =
        source.is::<tonic::transport::Error>() && matches!(status.code(), Code::Unknown | Code::Cancelled);
    let is_in_body = status.code() == Code::Unknown && status.message().starts_with("h2 protocol error");
    let is_goaway = causes.iter().any(|cause| cause.to_string().starts_with("connection error"));
    if !(is_before_headers || is_in_body || is_goaway) {
        return status;
    }
    let text =
        causes.iter().fold("the connection was lost".to_owned(), |text, cause| format!("{text}: {cause}"));
    let mut lost = Status::unavailable(text);
    lost.set_source(Arc::new(status));
    lost
}
