//! The socket of a connection, with an eye on what the other side does.
//!
//! hyper reads a socket only when it wants a request, and gives up at the first failed write. That
//! is not enough here: a client that leaves a stream must be noticed while nothing is being sent, a
//! head that trickles in must not take for ever although an idle connection may, and a node that
//! sends messages and closes without reading the answers must have all its messages read.

use std::cell::RefCell;
use std::future::poll_fn;
use std::io;
use std::mem::MaybeUninit;
use std::pin::Pin;
use std::sync::{Arc, Weak};
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::{Buf, BytesMut};
use hyper::StatusCode;
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::sync::oneshot;
use tokio::time::{Instant, Sleep, sleep_until};

use crate::http::Limits;
use crate::http::body::pipe::{PipeError, Watch};

/// How much is read in advance while nobody wants it, to see behind it the end of the connection.
const AHEAD_BYTES_MAX: usize = 16 << 10;

/// How much of a stream the kernel keeps that it cannot send yet. Left alone it takes megabytes for each peer that does
/// not read, which no bound of ours counts.
#[cfg(target_os = "linux")]
const UNSENT_BYTES_MAX: u32 = 32 << 10;

/// Pieces that have no more than this together, as some chunks with their heads do, are joined here: the kernel takes longer
/// to go through them.
const JOINED_BYTES_MAX: usize = 8 << 10;

thread_local! {
    static JOINED: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// What a connection runs over.
pub(in crate::http) trait Transport: AsyncRead + AsyncWrite + Send + Unpin {
    /// Makes the close that follows drop what is still to be sent.
    fn reset(&self);

    /// Ready when there is something to read, or the other side has closed the connection.
    fn poll_first_byte(&self, context: &mut Context<'_>) -> Poll<()>;

    /// How many bytes may have come that were not read; none only if that is certain.
    fn unread_bytes_max(&self) -> usize;

    /// From now on it takes little more than the other side has room for.
    fn hold_little(&self) {}
}

#[cfg(feature = "tls")]
impl Transport for tokio_openssl::SslStream<TcpStream> {
    fn reset(&self) {
        self.get_ref().reset();
    }

    fn poll_first_byte(&self, _: &mut Context<'_>) -> Poll<()> {
        Poll::Ready(()) // The handshake was something.
    }

    fn unread_bytes_max(&self) -> usize {
        self.get_ref().unread_bytes_max() // They are not more when they are decrypted.
    }

    fn hold_little(&self) {
        self.get_ref().hold_little();
    }
}

impl Transport for TcpStream {
    fn reset(&self) {
        // A close that cannot be made hard is still a close.
        let _ = socket2::SockRef::from(self).set_linger(Some(Duration::ZERO));
    }

    fn poll_first_byte(&self, context: &mut Context<'_>) -> Poll<()> {
        // What is wrong shows again when it is read.
        self.poll_read_ready(context).map(drop)
    }

    fn unread_bytes_max(&self) -> usize {
        let socket = socket2::SockRef::from(self);
        match socket.peek(&mut [MaybeUninit::uninit()]) {
            Ok(1..) => socket.recv_buffer_size().unwrap_or(usize::MAX),
            _ => 0,
        }
    }

    #[cfg(target_os = "linux")]
    fn hold_little(&self) {
        // One that holds more works, too.
        let _ = socket2::SockRef::from(self).set_tcp_notsent_lowat(UNSENT_BYTES_MAX);
    }
}

/// A handle on the socket that the connection's driver, its requests and its answers share. All of
/// them run on one task.
#[derive(Clone)]
pub(in crate::http) struct Peer(Arc<Mutex<State>>);

/// A [`Peer`] as others see it: they do not keep its connection open.
#[derive(Clone)]
pub(in crate::http) struct WeakPeer(Weak<Mutex<State>>);

struct State {
    transport: Box<dyn Transport>,
    /// What was read and nobody wanted yet.
    ahead: BytesMut,
    /// How many bytes were read in all.
    read_bytes: u64,
    /// The last read found nothing, so that all before it is dealt with.
    drained: bool,
    /// Who waits until so many bytes are dealt with: dropped then.
    waiting: Vec<(u64, oneshot::Sender<()>)>,
    phase: Phase,
    receiving: Receiving,
    sending: Sending,
    /// The stream that is being sent, if any.
    stream: Option<Watch>,
    head_timer: Deadline,
    /// It has passed.
    head_is_late: bool,
    write_timer: Deadline,
}

/// What is going on between the peer and the server.
pub(in crate::http) enum Phase {
    /// Nothing is being asked. This may last.
    Idle,
    /// Part of a head has come.
    Head,
    /// A request is being read or answered.
    Exchange,
}

#[derive(PartialEq)]
enum Receiving {
    Open,
    /// The peer has closed its side.
    Ended,
}

#[derive(PartialEq)]
enum Sending {
    Open,
    /// The peer takes nothing more: what is written is dropped.
    Broken,
}

impl Peer {
    pub(in crate::http) fn new(transport: impl Transport + 'static, limits: &Limits) -> Self {
        Self(Arc::new(Mutex::new(State {
            transport: Box::new(transport),
            ahead: BytesMut::new(),
            read_bytes: 0,
            drained: true,
            waiting: Vec::new(),
            phase: Phase::Idle,
            receiving: Receiving::Open,
            sending: Sending::Open,
            stream: None,
            head_timer: Deadline::new(limits.head_wait_max),
            head_is_late: false,
            write_timer: Deadline::new(limits.write_wait_max),
        })))
    }

    pub(in crate::http) fn downgrade(&self) -> WeakPeer {
        WeakPeer(Arc::downgrade(&self.0))
    }

    /// Waits until there is something to read, or the other side has closed the connection.
    pub(in crate::http) async fn first_byte(&self) {
        poll_fn(|context| self.0.lock().transport.poll_first_byte(context)).await;
    }

    /// Says what is going on where it is not hyper that finds out.
    pub(in crate::http) fn set_phase(&self, phase: Phase) {
        let mut state = self.0.lock();
        match phase {
            Phase::Head => state.head_timer.start(),
            Phase::Idle | Phase::Exchange => state.head_timer.stop(),
        }
        state.phase = phase;
    }

    /// Has what was read be read again, before what comes then.
    pub(in crate::http) fn give_back(&self, mut bytes: BytesMut) {
        let mut state = self.0.lock();
        bytes.extend_from_slice(&state.ahead);
        state.ahead = bytes;
    }

    /// A request has come; until the guard is dropped, it is being read or answered.
    pub(in crate::http) fn exchange(&self) -> Exchange {
        let mut state = self.0.lock();
        state.phase = Phase::Exchange;
        state.head_timer.stop();
        Exchange(self.clone())
    }

    /// Ready once the peer has closed its side or takes nothing more.
    pub(in crate::http) fn poll_gone(&self, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.0.lock();
        if state.sending == Sending::Broken {
            return Poll::Ready(());
        }
        state.poll_ended(context)
    }

    /// Whether nothing more can be sent.
    pub(in crate::http) fn is_broken(&self) -> bool {
        self.0.lock().sending == Sending::Broken
    }

    /// Ready with the reason once the stream that is being sent has failed.
    pub(in crate::http) fn poll_stream_failed(&self, context: &mut Context<'_>) -> Poll<PipeError> {
        match &self.0.lock().stream {
            Some(stream) => stream.poll_failed(context),
            None => Poll::Pending,
        }
    }

    /// Reads and drops what comes, and is ready once the peer has closed its side.
    pub(in crate::http) fn poll_drained(&self, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.0.lock();
        loop {
            let ended = state.poll_ended(context);
            let more = !std::mem::take(&mut state.ahead).is_empty();
            if ended.is_ready() || !more {
                state.found_nothing();
                return ended;
            }
        }
    }

    /// Tells a peer whose head did not come to its end that it took too long; says whether that was why.
    pub(in crate::http) async fn refuse_late_head(&self) -> bool {
        if !self.0.lock().head_is_late {
            return false;
        }
        // hyper has given up the connection, and told nothing.
        self.refuse(StatusCode::REQUEST_TIMEOUT, "the head of the request is too slow").await
    }

    /// Tells a peer why its connection is closed; says whether it could be told.
    pub(in crate::http) async fn refuse(&self, status: StatusCode, text: &str) -> bool {
        let length = text.len();
        let answer = format!(
            "HTTP/1.1 {status}\r\nConnection: close\r\n\
            Content-Type: text/plain; charset=utf-8\r\nContent-Length: {length}\r\n\r\n{text}"
        );
        tokio::io::AsyncWriteExt::write_all(&mut self.clone(), answer.as_bytes()).await.is_ok()
    }

    /// Makes the close that follows drop what is still to be sent.
    pub(in crate::http) fn reset(&self) {
        self.0.lock().transport.reset();
    }
}

impl WeakPeer {
    /// Fails when all that has come by now is dealt with; `None` if it is.
    pub(in crate::http) fn unread(&self) -> Option<oneshot::Receiver<()>> {
        let peer = self.0.upgrade()?;
        let mut state = peer.lock();
        let unread_bytes_max = state.transport.unread_bytes_max();
        if unread_bytes_max == 0 && state.drained && state.ahead.is_empty() {
            return None;
        }
        let (waits, unread) = oneshot::channel();
        let bytes = state.read_bytes.saturating_add(unread_bytes_max as u64);
        state.waiting.push((bytes, waits));
        Some(unread)
    }
}

impl State {
    /// More is wanted: so all that was read before, and is not kept for later, is dealt with.
    fn wants_more(&mut self) {
        if !self.waiting.is_empty() {
            let done = self.read_bytes.saturating_sub(self.ahead.len() as u64);
            self.waiting.retain(|(bytes, _)| *bytes > done);
        }
    }

    fn found_nothing(&mut self) {
        self.drained = true;
        self.waiting.clear();
    }

    /// Ready once the peer has closed its side, as far as can be seen past what it sent before.
    fn poll_ended(&mut self, context: &mut Context<'_>) -> Poll<()> {
        let mut bytes = [MaybeUninit::uninit(); 4096];
        while self.receiving == Receiving::Open {
            if self.ahead.len() >= AHEAD_BYTES_MAX {
                return Poll::Pending;
            }
            let mut buffer = ReadBuf::uninit(&mut bytes);
            match Pin::new(&mut self.transport).poll_read(context, &mut buffer) {
                Poll::Ready(Ok(())) if !buffer.filled().is_empty() => {
                    self.ahead.extend_from_slice(buffer.filled());
                    self.read_bytes += buffer.filled().len() as u64;
                }
                Poll::Ready(Ok(())) => self.receiving = Receiving::Ended,
                // It was reset: nobody reads an answer any more.
                Poll::Ready(Err(_)) => (self.receiving, self.sending) = (Receiving::Ended, Sending::Broken),
                Poll::Pending => return Poll::Pending,
            }
        }
        Poll::Ready(())
    }

    fn received(&mut self) {
        if matches!(self.phase, Phase::Idle) {
            self.phase = Phase::Head;
        }
    }

    /// What hyper gets to see of a write.
    fn written(
        &mut self,
        context: &mut Context<'_>,
        written: Poll<io::Result<usize>>,
        length: usize,
    ) -> Poll<io::Result<usize>> {
        match written {
            Poll::Ready(Ok(bytes)) => {
                self.write_timer.stop();
                Poll::Ready(Ok(bytes))
            }
            Poll::Ready(Err(_)) => {
                self.sending = Sending::Broken;
                Poll::Ready(Ok(length))
            }
            Poll::Pending => {
                self.write_timer.start();
                if self.write_timer.poll_passed(context).is_pending() {
                    return Poll::Pending;
                }
                Poll::Ready(Err(timed_out("the peer takes nothing of its answer")))
            }
        }
    }
}

fn timed_out(text: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, text)
}

/// Lasts while a request is being read or answered.
pub(in crate::http) struct Exchange(Peer);

impl Exchange {
    pub(in crate::http) fn peer(&self) -> &Peer {
        &self.0
    }

    /// The response body is this stream.
    pub(in crate::http) fn streams(&self, stream: Watch) {
        let mut state = self.0.0.lock();
        state.transport.hold_little();
        state.stream = Some(stream);
    }
}

impl Drop for Exchange {
    fn drop(&mut self) {
        let mut state = self.0.0.lock();
        state.stream = None;
        state.phase = Phase::Idle;
    }
}

/// A time-out that costs nothing until something has to be waited for.
struct Deadline {
    wait: Duration,
    at: Option<Instant>,
    sleep: Option<Pin<Box<Sleep>>>,
}

impl Deadline {
    fn new(wait: Duration) -> Self {
        Self { wait, at: None, sleep: None }
    }

    /// Starts, unless it has started.
    fn start(&mut self) {
        if self.at.is_none() {
            self.at = Instant::now().checked_add(self.wait);
        }
    }

    fn stop(&mut self) {
        self.at = None;
        self.sleep = None;
    }

    fn poll_passed(&mut self, context: &mut Context<'_>) -> Poll<()> {
        let Some(at) = self.at else { return Poll::Pending };
        self.sleep.get_or_insert_with(|| Box::pin(sleep_until(at))).as_mut().poll(context)
    }
}

impl AsyncRead for Peer {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let state = &mut *self.0.lock();
        state.wants_more();
        if !state.ahead.is_empty() {
            state.drained = false;
            let length = state.ahead.len().min(buffer.remaining());
            buffer.put_slice(&state.ahead[..length]);
            state.ahead.advance(length);
            if state.ahead.is_empty() {
                state.ahead = BytesMut::new(); // Which may have been large.
            }
            state.received();
            return Poll::Ready(Ok(()));
        }
        if state.receiving == Receiving::Ended {
            state.found_nothing();
            return Poll::Ready(Ok(()));
        }
        let before = buffer.filled().len();
        match Pin::new(&mut state.transport).poll_read(context, buffer) {
            Poll::Ready(Ok(())) if buffer.filled().len() > before => {
                state.drained = false;
                state.read_bytes += (buffer.filled().len() - before) as u64;
                state.received();
                Poll::Ready(Ok(()))
            }
            Poll::Ready(result) => {
                state.found_nothing();
                state.receiving = Receiving::Ended;
                Poll::Ready(result)
            }
            Poll::Pending if matches!(state.phase, Phase::Head) => {
                state.found_nothing();
                // A head that comes in one piece costs no look at the clock.
                state.head_timer.start();
                let late = state.head_timer.poll_passed(context);
                state.head_is_late |= late.is_ready();
                late.map(|()| Err(timed_out("the head of a request took too long")))
            }
            Poll::Pending => {
                state.found_nothing();
                Poll::Pending
            }
        }
    }
}

impl AsyncWrite for Peer {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let state = &mut *self.0.lock();
        if state.sending == Sending::Broken {
            return Poll::Ready(Ok(bytes.len()));
        }
        let written = Pin::new(&mut state.transport).poll_write(context, bytes);
        state.written(context, written, bytes.len())
    }

    fn is_write_vectored(&self) -> bool {
        self.0.lock().transport.is_write_vectored()
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let length = slices.iter().map(|slice| slice.len()).sum();
        if length <= JOINED_BYTES_MAX {
            return JOINED.with_borrow_mut(|joined| {
                joined.clear();
                slices.iter().for_each(|slice| joined.extend_from_slice(slice));
                self.poll_write(context, joined)
            });
        }
        let state = &mut *self.0.lock();
        if state.sending == Sending::Broken {
            return Poll::Ready(Ok(length));
        }
        let written = Pin::new(&mut state.transport).poll_write_vectored(context, slices);
        state.written(context, written, length)
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let state = &mut *self.0.lock();
        if state.sending == Sending::Broken {
            return Poll::Ready(Ok(()));
        }
        Pin::new(&mut state.transport).poll_flush(context)
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let state = &mut *self.0.lock();
        if state.sending == Sending::Broken {
            return Poll::Ready(Ok(()));
        }
        Pin::new(&mut state.transport).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// So it is on Linux; elsewhere a reset may drop it, and then there is nothing to be delivered.
    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn what_came_before_a_reset_is_unread_until_it_is_read() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut there = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let (mut here, _) = listener.accept().await.unwrap();
        assert_eq!(here.unread_bytes_max(), 0);
        there.write_all(b"last words").await.unwrap();
        here.readable().await.unwrap();
        there.reset();
        drop(there);
        assert!(here.unread_bytes_max() >= 10);
        here.read_exact(&mut [0; 10]).await.unwrap();
        assert_eq!(here.unread_bytes_max(), 0);
    }
}
