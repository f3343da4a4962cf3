//! A socket wrapper that tracks the state of the peer.
//!
//! hyper reads from a socket only when it expects a request, and gives up at the first failed write. This
//! server needs more: it must notice that a client has left a stream even while nothing is being sent, time
//! out a trickling head without timing out idle connections, and read all messages from a node that closes
//! without reading the responses.

mod idle;
#[cfg_attr(not(feature = "remote"), allow(dead_code))] // Only duplex connections use it.
mod raw;
mod upgrade;

use std::cell::RefCell;
use std::future::poll_fn;
use std::io;
use std::mem::MaybeUninit;
use std::net::SocketAddr;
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
use crate::http::server::unsent::Charge;
use crate::http::{Certificate, Inbound};
use idle::IdlePolicy;
pub(crate) use raw::RawStream;
use upgrade::Upgrade;
pub(in crate::http) use upgrade::Upgraded;

/// The maximum number of bytes read ahead in order to detect the end of the connection behind them.
const AHEAD_BYTES_MAX: usize = 16 << 10;

/// The limit on unsent data of a stream or large response in the kernel. By default the kernel buffers
/// megabytes for each stalled peer, which no limit of the server accounts for, and which hide the progress of
/// a slow one.
#[cfg(target_os = "linux")]
const UNSENT_BYTES_MAX: u32 = 32 << 10;

/// Vectored writes up to this total size, such as a few chunks and their framing, are copied into one buffer,
/// which is faster than having the kernel iterate over the slices.
const JOINED_BYTES_MAX: usize = 8 << 10;

thread_local! {
    static JOINED: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// The byte stream underlying a connection.
pub(crate) trait Transport: AsyncRead + AsyncWrite + Send + Unpin {
    /// Makes the subsequent close reset the connection and discard unsent data.
    fn reset(&self);

    /// Returns `Ready` when there is data to read or the peer has closed the connection.
    fn poll_first_byte(&self, context: &mut Context<'_>) -> Poll<()>;

    /// Returns an upper bound on the number of bytes received but not yet read. Zero means that there are
    /// definitely none.
    fn unread_bytes_max(&self) -> usize;

    /// Limits the send buffer to little more than the peer can receive.
    fn limit_send_buffer(&self) {}

    /// Lets TCP acknowledge several segments at once, until the connection is next idle.
    fn delay_acks(&self) {}

    /// Returns the client's certificate. A handshake fails unless a certificate that it requests is valid.
    fn certificate(&self) -> Option<Certificate> {
        None
    }

    /// Describes the connection, whose other end is `peer`.
    fn describe(&self, peer: SocketAddr) -> Inbound {
        Inbound::new(peer, None, false)
    }
}

#[cfg(feature = "tls")]
impl Transport for tokio_openssl::SslStream<TcpStream> {
    fn reset(&self) {
        self.get_ref().reset();
    }

    fn poll_first_byte(&self, _: &mut Context<'_>) -> Poll<()> {
        Poll::Ready(()) // The peer has already sent the handshake.
    }

    fn unread_bytes_max(&self) -> usize {
        self.get_ref().unread_bytes_max() // Decryption does not increase the size.
    }

    fn limit_send_buffer(&self) {
        self.get_ref().limit_send_buffer();
    }

    fn delay_acks(&self) {
        self.get_ref().delay_acks();
    }

    fn certificate(&self) -> Option<Certificate> {
        self.ssl().peer_certificate().as_deref().map(Certificate::of)
    }

    fn describe(&self, peer: SocketAddr) -> Inbound {
        Inbound::new(peer, self.get_ref().describe(peer).local, true)
    }
}

impl Transport for TcpStream {
    fn describe(&self, peer: SocketAddr) -> Inbound {
        let local = self.local_addr().ok().map(|it| SocketAddr::new(it.ip().to_canonical(), it.port()));
        Inbound::new(peer, local, false)
    }

    fn reset(&self) {
        // If this fails, an ordinary close is good enough.
        let _ = socket2::SockRef::from(self).set_linger(Some(Duration::ZERO));
    }

    fn poll_first_byte(&self, context: &mut Context<'_>) -> Poll<()> {
        // Any error is reported again by the next read.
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
    fn limit_send_buffer(&self) {
        // If this fails, the socket still works with a larger buffer.
        let _ = socket2::SockRef::from(self).set_tcp_notsent_lowat(UNSENT_BYTES_MAX);
    }

    #[cfg(target_os = "linux")]
    fn delay_acks(&self) {
        // If this fails, the socket still works with more packets.
        let _ = socket2::SockRef::from(self).set_tcp_quickack(false);
    }
}

/// A handle to the socket, shared by the connection's driver, requests and responses. They all run on one
/// task until the connection is upgraded.
#[derive(Clone)]
pub(in crate::http) struct Peer(Arc<Mutex<State>>);

/// A weak reference to a [`Peer`], which does not keep the connection open.
#[derive(Clone)]
pub(in crate::http) struct WeakPeer(Weak<Mutex<State>>);

struct State {
    transport: Box<dyn Transport>,
    /// Bytes that were read ahead and not yet consumed.
    ahead: BytesMut,
    /// The total number of bytes read.
    read_bytes: u64,
    /// Whether the last read returned no data, which means that all earlier input has been processed.
    drained: bool,
    /// Waiters for the input to be processed up to an offset. Each is notified by dropping its sender.
    waiting: Vec<(u64, oneshot::Sender<()>)>,
    phase: Phase,
    receiving: Receiving,
    sending: Sending,
    /// The streaming body that is being sent, if any.
    stream: Option<Watch>,
    /// The large response that is being sent, if any.
    unsent: Option<Box<Unsent>>,
    head_timer: Deadline,
    /// Whether `head_timer` has expired.
    head_is_late: bool,
    write_timer: Deadline,
    idle: IdlePolicy,
    /// Present once the connection speaks another protocol.
    upgrade: Option<Box<Upgrade>>,
}

struct Unsent {
    charge: Charge,
    /// Whether hyper has taken the whole body. Its last chunk keeps the buffer alive until the next flush.
    is_queued: bool,
}

/// The phase of the request cycle on a connection.
pub(in crate::http) enum Phase {
    /// No request is in progress.
    Idle,
    /// Part of a request head has arrived.
    Head,
    /// A request is being read or responded to.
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
    /// Writing to the peer has failed, so further writes are discarded.
    Broken,
}

impl Peer {
    /// See [`Transport::delay_acks`].
    pub(in crate::http) fn delay_acks(&self) {
        self.0.lock().transport.delay_acks();
    }

    pub(in crate::http) fn new(transport: impl Transport + 'static, limits: &Limits) -> Self {
        Self(Arc::new(Mutex::new(State {
            idle: IdlePolicy::new(limits.idle_timeout, &transport),
            transport: Box::new(transport),
            ahead: BytesMut::new(),
            read_bytes: 0,
            drained: true,
            waiting: Vec::new(),
            phase: Phase::Idle,
            receiving: Receiving::Open,
            sending: Sending::Open,
            stream: None,
            unsent: None,
            head_timer: Deadline::new(limits.head_wait_max),
            head_is_late: false,
            write_timer: Deadline::new(limits.write_wait_max),
            upgrade: None,
        })))
    }

    pub(in crate::http) fn downgrade(&self) -> WeakPeer {
        WeakPeer(Arc::downgrade(&self.0))
    }

    /// Waits until there is data to read or the peer has closed the connection.
    pub(in crate::http) async fn first_byte(&self) {
        poll_fn(|context| self.0.lock().transport.poll_first_byte(context)).await;
    }

    /// Sets the phase while the message fast path, rather than hyper, is reading the connection.
    pub(in crate::http) fn set_phase(&self, phase: Phase) {
        let mut state = self.0.lock();
        match phase {
            Phase::Head => state.head_timer.start(),
            Phase::Idle | Phase::Exchange => state.head_timer.stop(),
        }
        state.phase = phase;
    }

    /// Pushes bytes back, so that they are read again before any other input.
    pub(in crate::http) fn push_back(&self, mut bytes: BytesMut) {
        let mut state = self.0.lock();
        bytes.extend_from_slice(&state.ahead);
        state.ahead = bytes;
    }

    /// Marks a request as in progress until the returned guard is dropped.
    pub(in crate::http) fn exchange(&self) -> Exchange {
        let mut state = self.0.lock();
        state.phase = Phase::Exchange;
        state.head_timer.stop();
        state.idle.begin_request();
        Exchange(self.clone())
    }

    /// Returns `Ready` once the peer has closed its side or can no longer be written to.
    pub(in crate::http) fn poll_gone(&self, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.0.lock();
        if state.sending == Sending::Broken {
            return Poll::Ready(());
        }
        state.poll_ended(context)
    }

    /// Returns whether the peer can no longer be written to.
    pub(in crate::http) fn is_broken(&self) -> bool {
        self.0.lock().sending == Sending::Broken
    }

    /// Returns the error once the streaming body that is being sent has failed.
    pub(in crate::http) fn poll_stream_failed(&self, context: &mut Context<'_>) -> Poll<PipeError> {
        match &self.0.lock().stream {
            Some(stream) => stream.poll_failed(context),
            None => Poll::Pending,
        }
    }

    /// Discards all input, and returns `Ready` once the peer has closed its side.
    pub(in crate::http) fn poll_drained(&self, context: &mut Context<'_>) -> Poll<()> {
        let mut state = self.0.lock();
        loop {
            let ended = state.poll_ended(context);
            let more = !std::mem::take(&mut state.ahead).is_empty();
            if ended.is_ready() || !more {
                state.mark_drained();
                return ended;
            }
        }
    }

    /// Sends a 408 response if the header timeout has expired. Returns whether it did.
    pub(in crate::http) async fn reject_late_head(&self) -> bool {
        if !self.0.lock().head_is_late {
            return false;
        }
        // hyper has abandoned the connection without responding.
        self.reject(StatusCode::REQUEST_TIMEOUT, "timed out reading the request headers").await
    }

    /// Sends an error response that closes the connection. Returns whether the write succeeded.
    pub(in crate::http) async fn reject(&self, status: StatusCode, text: &str) -> bool {
        let length = text.len();
        let response = format!(
            "HTTP/1.1 {status}\r\nConnection: close\r\n\
            Content-Type: text/plain; charset=utf-8\r\nContent-Length: {length}\r\n\r\n{text}"
        );
        tokio::io::AsyncWriteExt::write_all(&mut self.clone(), response.as_bytes()).await.is_ok()
    }

    /// Makes the subsequent close reset the connection and discard unsent data.
    pub(in crate::http) fn reset(&self) {
        self.0.lock().transport.reset();
    }
}

impl WeakPeer {
    /// Returns a receiver whose sender is dropped once all input received so far has been processed, or
    /// `None` if it already has been.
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
    /// Called before a read, which implies that all earlier input, except the read-ahead buffer, has been
    /// processed.
    fn release_waiters(&mut self) {
        if !self.waiting.is_empty() {
            let done = self.read_bytes.saturating_sub(self.ahead.len() as u64);
            self.waiting.retain(|(bytes, _)| *bytes > done);
        }
    }

    fn mark_drained(&mut self) {
        self.drained = true;
        self.waiting.clear();
    }

    /// Returns `Ready` once the peer has closed its side, as far as the read-ahead limit allows detecting it.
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
                // The connection was reset, so the peer will not read a response.
                Poll::Ready(Err(_)) => (self.receiving, self.sending) = (Receiving::Ended, Sending::Broken),
                Poll::Pending => return Poll::Pending,
            }
        }
        Poll::Ready(())
    }

    fn received(&mut self) {
        if matches!(self.phase, Phase::Idle) && self.upgrade.is_none() {
            self.phase = Phase::Head;
        }
    }

    /// Writes `length` bytes for hyper with `write`, hides errors and applies the write timeout.
    fn poll_write(
        &mut self,
        context: &mut Context<'_>,
        length: usize,
        write: impl FnOnce(Pin<&mut Box<dyn Transport>>, &mut Context<'_>) -> Poll<io::Result<usize>>,
    ) -> Poll<io::Result<usize>> {
        if let Some(upgrade) = &mut self.upgrade {
            upgrade.writer = Some(context.waker().clone());
        } else if self.sending == Sending::Broken {
            return Poll::Ready(Ok(length));
        }
        match write(Pin::new(&mut self.transport), context) {
            Poll::Ready(Ok(bytes)) => {
                self.write_timer.stop();
                if let Some(unsent) = &mut self.unsent {
                    unsent.charge.moved();
                }
                Poll::Ready(Ok(bytes))
            }
            Poll::Ready(Err(error)) if self.upgrade.is_some() => Poll::Ready(Err(error)),
            Poll::Ready(Err(_)) => {
                self.sending = Sending::Broken;
                Poll::Ready(Ok(length))
            }
            Poll::Pending => {
                if self.unsent.as_mut().is_some_and(|unsent| unsent.charge.poll_evicted(context).is_ready()) {
                    return Poll::Ready(Err(timed_out("too many peers are not reading their responses")));
                }
                self.write_timer.start();
                if self.write_timer.poll_passed(context).is_pending() {
                    return Poll::Pending;
                }
                Poll::Ready(Err(timed_out("write timed out: the peer is not reading the response")))
            }
        }
    }
}

fn timed_out(text: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, text)
}

/// A guard that is held while a request is being read or responded to.
pub(in crate::http) struct Exchange(Peer);

impl Exchange {
    pub(in crate::http) fn peer(&self) -> &Peer {
        &self.0
    }

    /// Registers the streaming body of the response.
    pub(in crate::http) fn streams(&self, stream: Watch) {
        let mut state = self.0.0.lock();
        state.transport.limit_send_buffer();
        state.stream = Some(stream);
    }

    /// Keeps the charge for the response until it has been sent.
    pub(in crate::http) fn holds(&self, charge: Charge) {
        let mut state = self.0.0.lock();
        state.transport.limit_send_buffer();
        state.unsent = Some(Box::new(Unsent { charge, is_queued: false }));
    }
}

impl Drop for Exchange {
    fn drop(&mut self) {
        let mut state = self.0.0.lock();
        state.stream = None;
        if let Some(unsent) = &mut state.unsent {
            unsent.is_queued = true;
        }
        state.phase = Phase::Idle;
    }
}

/// A timeout that allocates no timer until it is polled.
struct Deadline {
    wait: Duration,
    at: Option<Instant>,
    sleep: Option<Pin<Box<Sleep>>>,
}

impl Deadline {
    fn new(wait: Duration) -> Self {
        Self { wait, at: None, sleep: None }
    }

    /// Starts the timeout, unless it is already running.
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
        state.release_waiters();
        if let Some(upgrade) = &mut state.upgrade {
            upgrade.reader = Some(context.waker().clone());
        }
        if !state.ahead.is_empty() {
            state.drained = false;
            let length = state.ahead.len().min(buffer.remaining());
            buffer.put_slice(&state.ahead[..length]);
            state.ahead.advance(length);
            if state.ahead.is_empty() {
                state.ahead = BytesMut::new(); // Free the buffer, which may be large.
            }
            state.received();
            return Poll::Ready(Ok(()));
        }
        if state.receiving == Receiving::Ended {
            state.mark_drained();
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
                state.mark_drained();
                state.receiving = Receiving::Ended;
                Poll::Ready(result)
            }
            Poll::Pending if matches!(state.phase, Phase::Head) => {
                state.mark_drained();
                // Started only here, so that a head that arrives in one read needs no clock access.
                state.head_timer.start();
                let late = state.head_timer.poll_passed(context);
                state.head_is_late |= late.is_ready();
                late.map(|()| Err(timed_out("timed out reading the request headers")))
            }
            Poll::Pending => {
                state.mark_drained();
                Poll::Pending
            }
        }
    }
}

impl AsyncWrite for Peer {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let mut state = self.0.lock();
        state.poll_write(context, bytes.len(), |transport, context| transport.poll_write(context, bytes))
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
        let mut state = self.0.lock();
        state.poll_write(context, length, |transport, context| transport.poll_write_vectored(context, slices))
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let state = &mut *self.0.lock();
        state.unsent.take_if(|unsent| unsent.is_queued);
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

#[cfg(all(test, unix))]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// Linux behavior. On other systems a reset may discard the data, in which case there is nothing to
    /// deliver.
    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn data_received_before_a_reset_counts_as_unread() {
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
