//! An in-memory pipe for streaming bodies.

use std::collections::VecDeque;
use std::fmt;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::{Notify, OwnedSemaphorePermit};

/// Creates a pipe that buffers at most `bytes_max` unread bytes.
///
/// A write that would exceed this capacity fails the pipe: the reader gets an error, and its connection is
/// aborted. To apply backpressure instead, wait for [`Writer::drained`] between writes. A write to an empty
/// pipe always succeeds, regardless of its size, so the capacity does not have to cover a single large event
/// at the start of a stream.
///
/// ```
/// use bytes::Bytes;
/// use libprocess::http::pipe;
///
/// # tokio::runtime::Builder::new_current_thread().build()?.block_on(async {
/// let (writer, mut reader) = pipe(5);
/// assert!(writer.write(Bytes::from("first")));
/// assert_eq!(reader.read().await, Some(Ok(Bytes::from("first"))));
/// assert!(writer.write(Bytes::from("second")));
/// assert!(!writer.write(Bytes::from("third"))); // "second" has not been read yet.
/// assert!(reader.read().await.unwrap().is_err());
/// # });
/// # Ok::<(), std::io::Error>(())
/// ```
pub fn pipe(bytes_max: usize) -> (Writer, Reader) {
    let shared = Arc::new(Shared {
        state: Mutex::new(State {
            pending: VecDeque::new(),
            pending_bytes: 0,
            end: End::Open,
            reader_waker: None,
            abort_waker: None,
        }),
        bytes_max,
        gone: Notify::new(),
        drained: Notify::new(),
    });
    (Writer { shared: Arc::clone(&shared) }, Reader { shared, _permit: None })
}

struct Shared {
    state: Mutex<State>,
    bytes_max: usize,
    gone: Notify,
    drained: Notify,
}

struct State {
    pending: VecDeque<Bytes>,
    pending_bytes: usize,
    end: End,
    reader_waker: Option<Waker>,
    /// Wakes the task that aborts the connection if the pipe fails, even while the connection cannot send.
    abort_waker: Option<Waker>,
}

enum End {
    /// Both halves are open.
    Open,
    /// The writer has finished; buffered chunks can still be read.
    Closed,
    Failed(PipeError),
    /// The reader was dropped.
    Gone,
}

impl Shared {
    /// Moves the pipe to a terminal state, unless it is already in one.
    fn end(&self, end: End) {
        let mut state = self.state.lock();
        if !matches!(state.end, End::Open) {
            return;
        }
        if !matches!(end, End::Closed) {
            state.pending.clear();
            state.pending_bytes = 0;
        }
        state.end = end;
        let wakers = [state.reader_waker.take(), state.abort_waker.take()];
        drop(state);
        wakers.into_iter().flatten().for_each(Waker::wake);
        self.gone.notify_waiters();
        self.drained.notify_waiters();
    }

    async fn closed(self: Arc<Self>) {
        loop {
            let mut gone = std::pin::pin!(self.gone.notified());
            gone.as_mut().enable();
            if !matches!(self.state.lock().end, End::Open) {
                return;
            }
            gone.await;
        }
    }
}

/// The writing half of a [`pipe`].
///
/// Dropping it closes the pipe, or fails the pipe if the thread is panicking.
pub struct Writer {
    shared: Arc<Shared>,
}

impl Writer {
    /// Writes a chunk. Each write is read as one unit and sent as one HTTP chunk. Empty chunks are ignored.
    ///
    /// Returns `false` if the pipe is closed, the reader was dropped, or this write would exceed the
    /// capacity, which fails the pipe.
    pub fn write(&self, chunk: impl Into<Bytes>) -> bool {
        self.write_all([chunk.into()])
    }

    /// [Writes](Self::write) several chunks and wakes the reader once. The pipe is locked during the iteration, so the
    /// iterator must not use it.
    pub fn write_all(&self, chunks: impl IntoIterator<Item = Bytes>) -> bool {
        let mut state = self.shared.state.lock();
        if !matches!(state.end, End::Open) {
            return false;
        }
        for chunk in chunks.into_iter().filter(|chunk| !chunk.is_empty()) {
            let bytes = state.pending_bytes.saturating_add(chunk.len());
            if state.pending_bytes > 0 && bytes > self.shared.bytes_max {
                drop(state);
                let reason = format!("buffer full: more than {} unread bytes", self.shared.bytes_max);
                self.shared.end(End::Failed(PipeError(reason)));
                return false;
            }
            state.pending.push_back(chunk);
            state.pending_bytes = bytes;
        }
        if state.pending.is_empty() {
            return true;
        }
        let reader = state.reader_waker.take();
        drop(state);
        if let Some(reader) = reader {
            reader.wake();
        }
        true
    }

    /// Closes the pipe. The reader still receives the chunks that were already written.
    pub fn close(&self) {
        self.shared.end(End::Closed);
    }

    /// Fails the pipe. Unread chunks are discarded and the connection is aborted, so that the peer can tell
    /// that the body is incomplete.
    pub fn fail(&self, reason: impl Into<String>) {
        self.shared.end(End::Failed(PipeError(reason.into())));
    }

    /// Returns whether the pipe no longer accepts writes.
    pub fn is_closed(&self) -> bool {
        !matches!(self.shared.state.lock().end, End::Open)
    }

    /// Waits until the pipe no longer accepts writes, because it was closed, it failed, or the reader was
    /// dropped. The future does not borrow the writer.
    pub fn closed(&self) -> impl Future<Output = ()> + Send + 'static {
        Arc::clone(&self.shared).closed()
    }

    /// Returns whether all written chunks have been read, or the pipe no longer accepts writes.
    pub fn is_drained(&self) -> bool {
        let state = self.shared.state.lock();
        state.pending.is_empty() || !matches!(state.end, End::Open)
    }

    /// Waits until all written chunks have been read, or the pipe no longer accepts writes. Call it between
    /// writes to apply backpressure to a large body.
    pub async fn drained(&self) {
        loop {
            let mut drained = std::pin::pin!(self.shared.drained.notified());
            drained.as_mut().enable();
            if self.is_drained() {
                return;
            }
            drained.await;
        }
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.fail("the writer panicked");
        } else {
            self.close();
        }
    }
}

impl fmt::Debug for Writer {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Writer").field("closed", &self.is_closed()).finish_non_exhaustive()
    }
}

/// The reading half of a [`pipe`], usually owned by the connection that sends a response.
///
/// Dropping it closes the pipe for the writer.
pub struct Reader {
    shared: Arc<Shared>,
    /// A permit that is held until the stream ends.
    _permit: Option<OwnedSemaphorePermit>,
}

impl Reader {
    /// Returns the next chunk as it was written, or `None` at the end of the stream.
    ///
    /// # Errors
    ///
    /// Returns an error if the pipe has failed. Later reads return the same error.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: no data is lost if the future is dropped.
    pub async fn read(&mut self) -> Option<Result<Bytes, PipeError>> {
        poll_fn(|context| self.poll_read(context)).await
    }

    pub(in crate::http) fn poll_read(
        &mut self,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Bytes, PipeError>>> {
        let mut state = self.shared.state.lock();
        if let Some(chunk) = state.pending.pop_front() {
            state.pending_bytes -= chunk.len();
            let drained = state.pending.is_empty();
            drop(state);
            if drained {
                self.shared.drained.notify_waiters();
            }
            return Poll::Ready(Some(Ok(chunk)));
        }
        match &state.end {
            End::Open => {
                state.reader_waker = Some(context.waker().clone());
                Poll::Pending
            }
            End::Failed(error) => Poll::Ready(Some(Err(error.clone()))),
            End::Closed | End::Gone => Poll::Ready(None),
        }
    }

    /// Returns a handle that can abort the stream after the reader has been handed to a connection.
    pub fn abort_handle(&self) -> AbortHandle {
        AbortHandle(Arc::clone(&self.shared))
    }

    /// Holds `permit` until the reader is dropped.
    pub(crate) fn keep(&mut self, permit: OwnedSemaphorePermit) {
        self._permit = Some(permit);
    }

    /// Returns a handle that observes failure of the pipe without reading from it.
    pub(in crate::http) fn watch(&self) -> Watch {
        Watch(Arc::clone(&self.shared))
    }
}

impl Drop for Reader {
    fn drop(&mut self) {
        self.shared.end(End::Gone);
        let mut state = self.shared.state.lock();
        state.pending = VecDeque::new();
        state.pending_bytes = 0;
    }
}

impl fmt::Debug for Reader {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Reader").finish_non_exhaustive()
    }
}

/// A handle that can fail a [`pipe`]. Dropping it has no effect.
pub struct AbortHandle(Arc<Shared>);

impl AbortHandle {
    /// Fails the pipe, like [`Writer::fail`].
    pub fn abort(&self, reason: impl Into<String>) {
        self.0.end(End::Failed(PipeError(reason.into())));
    }

    /// Waits until the pipe no longer accepts writes, like [`Writer::closed`].
    pub fn closed(&self) -> impl Future<Output = ()> + Send + 'static {
        Arc::clone(&self.0).closed()
    }
}

impl fmt::Debug for AbortHandle {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("AbortHandle").finish_non_exhaustive()
    }
}

/// A handle through which a connection observes failure of a pipe, independently of the reader.
pub(in crate::http) struct Watch(Arc<Shared>);

impl Watch {
    /// Returns `Ready` once the pipe has failed.
    pub(in crate::http) fn poll_failed(&self, context: &mut Context<'_>) -> Poll<PipeError> {
        let mut state = self.0.state.lock();
        match &state.end {
            End::Failed(error) => Poll::Ready(error.clone()),
            End::Open => {
                state.abort_waker = Some(context.waker().clone());
                Poll::Pending
            }
            End::Closed | End::Gone => Poll::Pending,
        }
    }
}

/// The error returned when reading from a failed pipe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PipeError(String);

impl PipeError {
    pub(in crate::http) fn peer_left() -> Self {
        Self("the peer closed the connection".to_owned())
    }
}

impl fmt::Display for PipeError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "stream failed: {}", self.0)
    }
}

impl std::error::Error for PipeError {}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn buffered_chunks_are_readable_after_close() {
        let (writer, mut reader) = pipe(1024);
        assert!(writer.write("one"));
        assert!(writer.write("two"));
        writer.close();
        assert!(!writer.write("three"));
        assert_eq!(reader.read().await, Some(Ok(Bytes::from("one"))));
        assert_eq!(reader.read().await, Some(Ok(Bytes::from("two"))));
        assert_eq!(reader.read().await, None);
    }

    #[tokio::test]
    async fn write_over_capacity_fails_the_pipe_and_discards_buffered_chunks() {
        let (writer, mut reader) = pipe(8);
        assert!(writer.write("12345"));
        assert!(writer.write("678"));
        assert!(!writer.write("9"));
        assert!(writer.is_closed());
        assert_eq!(writer.shared.state.lock().pending_bytes, 0);
        let error = reader.read().await.unwrap().unwrap_err();
        assert_eq!(error.to_string(), "stream failed: buffer full: more than 8 unread bytes");
        writer.closed().await;
    }

    #[tokio::test]
    async fn batched_chunks_stay_separate_and_count_toward_capacity() {
        let (writer, mut reader) = pipe(6);
        assert!(writer.write_all(["one", "", "two"].map(Bytes::from)));
        assert_eq!(reader.read().await, Some(Ok(Bytes::from("one"))));
        assert_eq!(reader.read().await, Some(Ok(Bytes::from("two"))));
        assert!(!writer.write_all(["three", "four"].map(Bytes::from)));
        assert!(reader.read().await.unwrap().is_err());
    }

    #[tokio::test]
    async fn empty_pipe_accepts_one_write_over_capacity() {
        let (writer, mut reader) = pipe(4);
        assert!(writer.write("snapshot"));
        assert_eq!(reader.read().await, Some(Ok(Bytes::from("snapshot"))));
        assert!(writer.write("next"));
        assert!(!writer.write("!"));
    }

    #[tokio::test]
    async fn dropping_the_reader_wakes_closed_waiters() {
        let (writer, reader) = pipe(4);
        let mut closed = Box::pin(writer.closed());
        assert!(closed.as_mut().now_or_never().is_none());
        drop(reader);
        closed.await;
        assert!(!writer.write("late"));
    }

    #[tokio::test]
    async fn writer_can_wait_until_drained() {
        let (writer, mut reader) = pipe(4);
        writer.drained().await;
        writer.write("one");
        let mut drained = Box::pin(writer.drained());
        assert!(drained.as_mut().now_or_never().is_none());
        reader.read().await;
        drained.await;
        writer.write("two");
        let mut drained = Box::pin(writer.drained());
        assert!(drained.as_mut().now_or_never().is_none());
        drop(reader);
        drained.await;
    }

    #[tokio::test]
    async fn dropped_writer_closes_unless_it_panics() {
        let (writer, mut reader) = pipe(4);
        drop(writer);
        assert_eq!(reader.read().await, None);
        let (writer, mut reader) = pipe(4);
        let panicked = crate::panic::catch(|| {
            let _writer = writer;
            std::panic::resume_unwind(Box::new("on purpose"));
        });
        assert!(panicked.is_err());
        assert!(reader.read().await.unwrap().is_err());
    }

    #[tokio::test]
    async fn watch_observes_failure_without_reading() {
        let (writer, reader) = pipe(4);
        let watch = reader.watch();
        writer.write("kept");
        let failed = tokio::spawn(poll_fn(move |context| watch.poll_failed(context)));
        tokio::task::yield_now().await;
        writer.fail("on purpose");
        assert_eq!(failed.await.unwrap().to_string(), "stream failed: on purpose");
    }
}
