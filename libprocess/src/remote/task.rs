//! The task that owns a connection to an address.

mod carrier;

use std::io;
use std::net::SocketAddr;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::{oneshot, watch};
use tokio::time::error::Elapsed;
use tokio::time::{Instant, Sleep, sleep, timeout};
use tracing::debug;

use super::Sockets;
use super::duplex::Channel;
use super::peer::{LOW_WATER_BYTES, Predecessor, Signals, Stage};
use crate::http::{KEEPALIVE_TIME, drain, keep_alive};
use crate::tls::Tls;

/// These timeouts use real time, because the peer does not follow the node's clock.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of times to wait that long for the peer to close, if nothing else is queued for it.
const CLOSE_ATTEMPTS: u32 = 12;
/// The write timeout: how long the peer may accept no data.
const WRITE_TIMEOUT: Duration = Duration::from_secs(120);

/// The idle timeout of a connection without links.
const IDLE_TIMEOUT: Duration = Duration::from_secs(1);

/// The time allowed for the previous connection to deliver its remaining messages.
const PREDECESSOR_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) struct Task {
    pub(super) address: SocketAddr,
    pub(super) connection: u64,
    pub(super) sockets: Arc<Sockets>,
    pub(super) signals: Signals,
    pub(super) predecessor: Mutex<Option<Predecessor>>,
    /// The channel that this connection replaces, and must close.
    pub(super) replaced: Mutex<Option<Arc<Channel>>>,
    /// Dropped on exit, which notifies the successor.
    pub(super) _ends: oneshot::Sender<()>,
    /// Held while the task runs, so that shutdown can wait for it.
    pub(super) _alive: watch::Receiver<()>,
}

pub(super) async fn connect(address: SocketAddr) -> io::Result<TcpStream> {
    connect_within(address, CONNECT_TIMEOUT).await
}

pub(super) async fn connect_within(address: SocketAddr, wait_max: Duration) -> io::Result<TcpStream> {
    let connecting = timeout(wait_max, TcpStream::connect(address));
    let stream = connecting.await.map_err(|_| io::Error::other("connection timed out"))??;
    // If nothing listens on a local port, a socket that is assigned that same port connects to itself. That
    // would keep a restarting node from binding its address.
    if stream.local_addr()? == stream.peer_addr()? {
        return Err(io::ErrorKind::ConnectionRefused.into());
    }
    stream.set_nodelay(true)?;
    keep_alive(&stream, KEEPALIVE_TIME)?;
    Ok(stream)
}

pub(super) async fn write_all(to: &mut (impl AsyncWrite + Unpin), mut bytes: &[u8]) -> io::Result<()> {
    let in_time = |done: Result<io::Result<usize>, Elapsed>| {
        done.unwrap_or_else(|_| Err(io::Error::other("write timed out: the peer is not reading")))
    };
    while !bytes.is_empty() {
        let written = in_time(timeout(WRITE_TIMEOUT, to.write(bytes)).await)?;
        bytes = bytes.get(written..).filter(|_| written > 0).ok_or(io::ErrorKind::WriteZero)?;
    }
    // TLS buffers writes.
    in_time(timeout(WRITE_TIMEOUT, to.flush()).await.map(|done| done.map(|()| 0)))?;
    Ok(())
}

/// The destination of a peer's queue.
trait Output {
    async fn write_segment(&mut self, segment: &[u8]) -> io::Result<()>;

    /// Returns whether the connection must stay open although the queue has been idle.
    fn is_needed(&self) -> bool {
        false
    }
}

impl<W: AsyncWrite + Unpin> Output for W {
    async fn write_segment(&mut self, segment: &[u8]) -> io::Result<()> {
        write_all(self, segment).await
    }
}

enum Next {
    Write(Vec<u8>),
    /// The connection has links, so it stays open.
    Wait,
    /// The connection stays open until the idle timeout expires while it has no hooks.
    Idle,
    Finish,
}

impl Task {
    pub(super) async fn run(self) {
        let cause = match self.serve().await {
            Ok(()) => io::ErrorKind::NotConnected.into(),
            Err(error) => {
                debug!(address = %self.address, %error, "connection to remote node closed");
                error
            }
        };
        self.end(cause);
    }

    async fn serve(&self) -> io::Result<()> {
        let stream = tokio::select! {
            biased;
            lease = self.proven_incoming() => return self.carry(lease).await,
            stream = self.open() => stream?,
        };
        let own = self.sockets.tls.clone().map(|tls| (tls, false));
        match own.or_else(|| self.sockets.policy.as_ref()?.tls_toward(self.address)) {
            None => self.serve_plain(stream).await,
            Some((tls, allows_plain)) => self.serve_secure(&tls, allows_plain, stream).await,
        }
    }

    async fn open(&self) -> io::Result<TcpStream> {
        self.unless_aborted(connect(self.sockets.route(self.address))).await
    }

    /// Notifies the callers that wait for this connection. Returns `false` if it has already been replaced.
    fn established(&self, channel: Option<&Arc<Channel>>) -> bool {
        let waiters = match self.sockets.peers.lock().by_address.get_mut(&self.address) {
            Some(peer) if peer.connection == self.connection => {
                peer.channel = channel.cloned();
                peer.handshake.finish()
            }
            _ => return false,
        };
        for waiter in waiters {
            waiter.set(());
        }
        true
    }

    /// Runs `work` unless the connection is aborted first.
    async fn unless_aborted<T>(&self, work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
        tokio::select! {
            done = work => done,
            () = self.signals.abort.notified() => Err(io::Error::other("connection aborted")),
        }
    }

    async fn serve_plain(&self, stream: TcpStream) -> io::Result<()> {
        let mut stream = match self.offer_duplex(stream, None) {
            Ok(lease) => return self.carry(lease).await,
            Err(stream) => stream,
        };
        let served = self.unless_aborted(self.serve_over(stream.split())).await;
        self.forget_unsent(&served, &stream);
        served
    }

    /// Discards the kernel's unsent data for a failed connection, which must not arrive after messages on the
    /// next one. During shutdown there is no next connection, so the data may still be sent.
    fn forget_unsent(&self, served: &io::Result<()>, stream: &TcpStream) {
        if served.is_err() && !self.sockets.peers.lock().closed {
            // If this fails, an ordinary close is good enough.
            let _ = socket2::SockRef::from(stream).set_linger(Some(Duration::ZERO));
        }
    }

    #[cfg(feature = "tls")]
    async fn serve_secure(&self, tls: &Tls, allows_plain: bool, stream: TcpStream) -> io::Result<()> {
        let connecting = async { Ok(tls.connect(stream, self.address).await) };
        match self.unless_aborted(connecting).await? {
            Ok(secured) => {
                let session = crate::tls::Session::of(tls, secured.ssl());
                let mut secured = match self.offer_duplex(secured, Some(session.clone())) {
                    Ok(lease) => return self.carry(lease).await,
                    Err(secured) => secured,
                };
                let serving = self.unless_aborted(self.serve_over(tokio::io::split(&mut secured)));
                let served = tokio::select! {
                    served = serving => served,
                    never = self.close_after(session.outdated()) => match never {},
                };
                self.forget_unsent(&served, secured.get_ref());
                served
            }
            // The peer may not support TLS.
            Err(error) if allows_plain || tls.settings().support_downgrade => {
                debug!(address = %self.address, %error, "TLS handshake with remote node failed; downgrading to plaintext");
                self.serve_plain(self.open().await?).await
            }
            Err(error) => {
                tracing::warn!(address = %self.address, %error, "TLS handshake with remote node failed");
                Err(error)
            }
        }
    }

    /// Closes the connection gracefully after `event`. Its links and queued messages move to a successor.
    #[cfg(feature = "tls")]
    async fn close_after(&self, event: impl Future<Output = ()>) -> std::convert::Infallible {
        event.await;
        self.begin_close();
        std::future::pending().await
    }

    /// Stops writing after the current segment.
    fn begin_close(&self) {
        if let Some(peer) = self.sockets.peers.lock().by_address.get_mut(&self.address)
            && peer.connection == self.connection
            && peer.stage != Stage::Aborted
        {
            peer.stage = Stage::Closing;
            self.signals.work.notify_one();
        }
    }

    #[cfg(not(feature = "tls"))]
    async fn serve_secure(&self, tls: &Tls, _allows_plain: bool, _stream: TcpStream) -> io::Result<()> {
        match *tls {}
    }

    async fn serve_over(
        &self,
        (mut responses, mut messages): (impl AsyncRead + Unpin, impl AsyncWrite + Unpin),
    ) -> io::Result<()> {
        self.established(None);
        tokio::select! {
            written = self.write(&mut messages) => written?,
            // Responses are discarded; end of input means that the peer is gone.
            read = drain(&mut responses) => {
                read?;
                return Err(io::Error::other("the peer closed the connection"));
            }
        }
        // Closing with unread responses would reset the connection and could lose sent messages.
        messages.shutdown().await?;
        self.wait_for_end(async {
            // Any error means that the peer has closed its side too.
            let _ = drain(&mut responses).await;
            Ok(())
        })
        .await
    }

    /// Waits until `ending` shows that the peer has read all messages.
    async fn wait_for_end(&self, ending: impl Future<Output = io::Result<()>>) -> io::Result<()> {
        let mut ending = pin!(ending);
        for _ in 0..CLOSE_ATTEMPTS {
            if let Ok(ended) = timeout(CLOSE_TIMEOUT, &mut ending).await {
                return ended;
            }
            if self.has_successor() {
                break;
            }
        }
        Err(io::Error::other("timed out waiting for the peer to read all messages"))
    }

    /// Returns whether another connection is waiting for this one to close.
    fn has_successor(&self) -> bool {
        let peers = self.sockets.peers.lock();
        let peer = peers.by_address.get(&self.address);
        peer.is_none_or(|peer| {
            peer.connection != self.connection || !peer.queue.is_empty() || peer.is_linked()
        })
    }

    async fn wait_for_predecessor(&self) {
        let predecessor = self.predecessor.lock().take();
        if let Some(mut predecessor) = predecessor
            && timeout(PREDECESSOR_TIMEOUT, predecessor.end()).await.is_err()
        {
            debug!(address = %self.address, "timed out waiting for the replaced connection to close; aborting it");
        }
    }

    /// Writes queued messages until the connection is no longer needed.
    async fn write(&self, output: &mut impl Output) -> io::Result<()> {
        self.wait_for_predecessor().await;
        let mut written = None;
        let mut idle_expired = false;
        let mut idle_timer = pin!(sleep(IDLE_TIMEOUT));
        loop {
            match self.next(written.take(), idle_expired) {
                Next::Write(segment) => {
                    output.write_segment(&segment).await?;
                    written = Some(segment);
                    idle_expired = false;
                }
                Next::Wait => self.signals.work.notified().await,
                Next::Idle => {
                    idle_expired = self.stays_idle(idle_timer.as_mut()).await && !output.is_needed()
                }
                Next::Finish => return Ok(()),
            }
        }
    }

    /// Waits for work, and returns whether the idle timeout expires first. The timer is reused, because arming one
    /// for each message would be slow.
    async fn stays_idle(&self, mut timer: Pin<&mut Sleep>) -> bool {
        let deadline = Instant::now() + IDLE_TIMEOUT;
        loop {
            tokio::select! {
                biased;
                () = self.signals.work.notified() => return false,
                () = &mut timer => {}
            }
            if timer.deadline() >= deadline {
                return true;
            }
            timer.as_mut().reset(deadline);
        }
    }

    fn next(&self, written: Option<Vec<u8>>, idle_expired: bool) -> Next {
        let mut peers = self.sockets.peers.lock();
        let closed = peers.closed;
        let Some(peer) = peers.by_address.get_mut(&self.address) else { return Next::Finish };
        if peer.connection != self.connection {
            return Next::Finish;
        }
        if peer.stage == Stage::Aborted {
            return Next::Wait; // Wait for the abort signal.
        }
        if let Some(segment) = written {
            peer.queue.recycle(segment);
            if peer.queue.bytes() <= LOW_WATER_BYTES {
                peer.has_capacity.notify_waiters();
            }
        }
        if peer.stage == Stage::Closing {
            return Next::Finish;
        }
        peer.handshake.note_writing();
        if let Some(segment) = peer.queue.take() {
            return Next::Write(segment);
        }
        peer.queue.free_spare();
        if !peer.links.is_empty() {
            return Next::Wait;
        }
        if peer.is_linked() || (!idle_expired && !closed) {
            return Next::Idle;
        }
        peer.stage = Stage::Closing;
        Next::Finish
    }

    /// Removes the peer and notifies its links, unless it has or needs a newer connection.
    fn end(self, cause: io::Error) {
        let mut peers = self.sockets.peers.lock();
        let connection = peers.next();
        let Some(peer) = peers.by_address.get_mut(&self.address) else { return };
        if peer.connection != self.connection {
            return;
        }
        if peer.stage == Stage::Closing && (!peer.queue.is_empty() || peer.is_linked()) {
            let successor = self.sockets.connection(self.address, connection, peer);
            drop(peers);
            self.sockets.runtime.spawn(successor.run());
            return; // Returning drops this task, which the successor is waiting for.
        }
        let peer = peers.by_address.remove(&self.address);
        drop(peers);
        if let Some(peer) = peer {
            peer.end(cause.into());
        }
    }
}
