//! Streaming request bodies.

use std::fmt;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use bytes::Bytes;
use hyper::StatusCode;
use hyper::body::{Body as _, Incoming as Stream};
use parking_lot::Mutex;
use tokio::time::timeout;

use crate::http::Response;

/// A reader for the request body on a route that [streams](crate::http::Route::stream_body) it.
///
/// The connection is read only as fast as this reader is, which applies backpressure to the client. Reading
/// fails if the client sends nothing within the idle timeout, exceeds the route's size limit or disconnects.
/// It also fails once the response has been sent completely, because nothing keeps the connection open after
/// that.
#[derive(Debug)]
pub struct BodyReader {
    shared: Arc<Shared>,
    idle_timeout: Duration,
}

/// Body state shared by the reader and the response to the same request.
pub(in crate::http) struct Shared(Mutex<State>);

struct State {
    body: Progress,
    bytes_left: usize,
    bytes_max: usize,
    reader_waker: Option<Waker>,
    /// Wakes the task that waits for the end of the body.
    end_waker: Option<Waker>,
}

enum Progress {
    Open(Stream),
    Ended(Result<(), BodyError>),
}

impl BodyReader {
    pub(in crate::http) fn new(body: Stream, bytes_max: Option<usize>, idle_timeout: Duration) -> Self {
        let bytes_max = bytes_max.unwrap_or(usize::MAX);
        let body = if body.is_end_stream() { Progress::Ended(Ok(())) } else { Progress::Open(body) };
        let state = State { body, bytes_left: bytes_max, bytes_max, reader_waker: None, end_waker: None };
        Self { shared: Arc::new(Shared(Mutex::new(state))), idle_timeout }
    }

    pub(in crate::http) fn shared(&self) -> Arc<Shared> {
        Arc::clone(&self.shared)
    }

    /// Returns the bytes that have arrived, waiting for some if necessary, or `None` at the end of the body.
    ///
    /// # Errors
    ///
    /// Returns an error if the body cannot be read to its end. Later reads return the same error.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: no data is lost if the future is dropped.
    pub async fn read(&mut self) -> Option<Result<Bytes, BodyError>> {
        let read = poll_fn(|context| self.shared.poll_read(context));
        match timeout(self.idle_timeout, read).await {
            Ok(read) => read,
            Err(_) => {
                self.shared.end(Err(BodyError::TooSlow { wait: self.idle_timeout }));
                Some(Err(BodyError::TooSlow { wait: self.idle_timeout }))
            }
        }
    }
}

impl Drop for BodyReader {
    fn drop(&mut self) {
        self.shared.end(Err(BodyError::Answered));
    }
}

impl Shared {
    fn poll_read(&self, context: &mut Context<'_>) -> Poll<Option<Result<Bytes, BodyError>>> {
        let mut state = self.0.lock();
        let end = loop {
            let stream = match &mut state.body {
                Progress::Open(stream) => stream,
                Progress::Ended(end) => return Poll::Ready(end.err().map(Err)),
            };
            match Pin::new(stream).poll_frame(context) {
                Poll::Pending => {
                    state.reader_waker = Some(context.waker().clone());
                    return Poll::Pending;
                }
                Poll::Ready(None) => break Ok(()),
                Poll::Ready(Some(Err(_))) => break Err(BodyError::Broken),
                Poll::Ready(Some(Ok(frame))) => {
                    // Ignore trailers.
                    let Ok(data) = frame.into_data() else { continue };
                    if data.is_empty() {
                        continue;
                    }
                    match state.bytes_left.checked_sub(data.len()) {
                        Some(left) => state.bytes_left = left,
                        None => break Err(BodyError::TooLong { bytes_max: state.bytes_max }),
                    }
                    return Poll::Ready(Some(Ok(data)));
                }
            }
        };
        drop(state);
        self.end(end);
        Poll::Ready(end.err().map(Err))
    }

    /// Moves the body to a terminal state, unless it is already in one.
    fn end(&self, end: Result<(), BodyError>) {
        let mut state = self.0.lock();
        if matches!(state.body, Progress::Ended(_)) {
            return;
        }
        let stream = std::mem::replace(&mut state.body, Progress::Ended(end));
        let wakers = [state.reader_waker.take(), state.end_waker.take()];
        drop(state);
        drop(stream);
        wakers.into_iter().flatten().for_each(Waker::wake);
    }

    /// Stops reading the body because the response has been sent.
    pub(in crate::http) fn response_sent(&self) {
        self.end(Err(BodyError::Answered));
    }

    /// Returns whether the body was read to its end.
    pub(in crate::http) fn is_read(&self) -> bool {
        matches!(self.0.lock().body, Progress::Ended(Ok(())))
    }

    /// Returns `Ready` once no more of the body will be read from the connection.
    pub(in crate::http) fn poll_ended(&self, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.0.lock();
        if matches!(state.body, Progress::Ended(_)) {
            return Poll::Ready(());
        }
        state.end_waker = Some(context.waker().clone());
        Poll::Pending
    }
}

impl fmt::Debug for Shared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = match &self.0.lock().body {
            Progress::Open(_) => "open",
            Progress::Ended(Ok(())) => "read",
            Progress::Ended(Err(_)) => "failed",
        };
        write!(f, "Body({state})")
    }
}

/// An error from reading a request body. Converting it into a [`Response`] gives the matching error response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BodyError {
    /// The client sent no data within the idle timeout (408).
    TooSlow {
        /// The timeout that expired.
        wait: Duration,
    },
    /// The body exceeds the size limit (413).
    TooLong {
        /// The limit in bytes.
        bytes_max: usize,
    },
    /// The client disconnected, or the body's HTTP framing is invalid (400).
    Broken,
    /// The response was sent before the whole body was read.
    Answered,
}

impl fmt::Display for BodyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooSlow { wait } => write!(f, "timed out reading the request body: no data for {wait:?}"),
            Self::TooLong { bytes_max } => write!(f, "request body exceeds the limit of {bytes_max} bytes"),
            Self::Broken => f.write_str("failed to read the request body"),
            Self::Answered => f.write_str("the response was sent before the request body was read"),
        }
    }
}

impl std::error::Error for BodyError {}

impl From<BodyError> for Response {
    fn from(error: BodyError) -> Self {
        let status = match error {
            BodyError::TooSlow { .. } => StatusCode::REQUEST_TIMEOUT,
            BodyError::TooLong { .. } => StatusCode::PAYLOAD_TOO_LARGE,
            BodyError::Broken | BodyError::Answered => StatusCode::BAD_REQUEST,
        };
        Response::new(status).with_text(error.to_string())
    }
}
