//! The life of a duplex connection: negotiation, receiving, heartbeats and the close.

use std::future::pending;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use tokio::io::AsyncReadExt;
use tokio::sync::watch;
use tokio::time::sleep;
use tracing::debug;

use super::channel::Settings;
use super::proof::Identity;
use super::wire::{self, Control, Offer};
use super::{Channel, Duplex, Lease, Local, Side};
use crate::http::{
    Arrival, Certificate, DuplexService, DuplexSink, DuplexStream, RawStream, Transport, drain,
};
use crate::node::WeakNode;
use crate::remote::{CLOSE_WAIT_MAX, Sockets, ask};
use crate::tls::Session;

/// The limit on an orderly close.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(60);

/// The time that the connection of a revoked certificate has for an orderly close.
const REVOKED_TIMEOUT: Duration = Duration::from_secs(1);

/// The number of checks per heartbeat timeout. A heartbeat follows the second check without a write.
const CHECKS_PER_TIMEOUT: u32 = 4;

/// Serves the incoming duplex connections of a node.
pub(super) struct Acceptor(pub(super) Weak<Sockets>);

/// A running connection. Dropping it breaks the channel, unless that has ended.
struct Connection {
    sockets: Arc<Sockets>,
    own: SocketAddr,
    node: WeakNode,
    heartbeat_timeout: Duration,
    channel: Arc<Channel>,
    raw: RawStream,
    session: Option<Session>,
    /// The other node's heartbeat timeout, once the connection is duplex.
    other_timeout: OnceLock<Duration>,
    /// Whether the other node has shown that it knows of the protocol's start, and would thus say goodbye.
    is_acknowledged: AtomicBool,
    /// Changes when the node shuts down, which waits until it is dropped.
    stopping: watch::Receiver<()>,
}

/// What is known of a connection before its negotiation.
struct Start {
    address: SocketAddr,
    side: Side,
    /// This node's offer, on an outgoing connection.
    offer: Option<Offer>,
    session: Option<Session>,
}

impl DuplexService for Acceptor {
    fn serve(&self, offer: &str, stream: DuplexStream, session: Option<Session>) -> BoxFuture<'static, ()> {
        let (offer, sockets) = (Offer::parse(offer), self.0.upgrade());
        Box::pin(async move {
            let Some(sockets) = sockets else { return };
            let Some((offer, local)) = offer.zip(sockets.local()) else {
                return debug!("closing a connection with an invalid duplex offer");
            };
            let start =
                Start { address: offer.address, side: Side::Incoming(offer.secret), offer: None, session };
            Connection::new(&sockets, local, start, &stream).accept(offer, stream).await;
        })
    }

    fn heard_from(&self, address: SocketAddr, certificate: &Certificate) {
        if let Some(sockets) = self.0.upgrade() {
            sockets.heard_from(address, certificate);
        }
    }
}

impl Sockets {
    /// Offers the duplex protocol on a new connection, in place of the channel `replaced`. Returns the transport if
    /// the node does not use that protocol.
    pub(in crate::remote) fn offer_duplex<T: Transport + 'static>(
        self: &Arc<Self>,
        address: SocketAddr,
        transport: T,
        session: Option<Session>,
        replaced: Option<&Channel>,
    ) -> Result<Lease, T> {
        let Some((duplex, local)) = self.local() else { return Err(transport) };
        let certificate = session.as_ref().and_then(Session::verified_certificate);
        // The server would reject the messages of this peer on a connection of its own.
        if session.as_ref().is_some_and(Session::requires_certificate) && certificate.is_none() {
            return Err(transport);
        }
        let replaces = replaced.and_then(|channel| match channel.side {
            Side::Incoming(secret) => Some(secret),
            Side::Outgoing => None,
        });
        let offer = Offer {
            address: local.address,
            heartbeat_timeout: duplex.heartbeat_timeout,
            secret: duplex.secret_for(address),
            replaces,
        };
        let stream = DuplexStream::outgoing(&local.server, transport, address, certificate);
        let start = Start { address, side: Side::Outgoing, offer: Some(offer), session };
        let connection = Connection::new(self, (duplex, local), start, &stream);
        let lease = connection.channel.first_lease();
        if replaced.is_some() {
            connection.channel.greet();
        }
        self.runtime.spawn(connection.open(stream));
        Ok(lease)
    }
}

impl Connection {
    fn new(
        sockets: &Arc<Sockets>,
        (duplex, local): (&Duplex, &Local),
        start: Start,
        stream: &DuplexStream,
    ) -> Arc<Self> {
        let Start { address, side, offer, session } = start;
        let identity = Identity { is_encrypted: session.is_some(), certificate: stream.certificate() };
        let token = if side == Side::Outgoing { sockets.token(address) } else { None };
        let settings = Settings { own: local.address, address, side, identity, token, offer };
        Arc::new(Self {
            sockets: Arc::clone(sockets),
            own: local.address,
            node: local.node.clone(),
            heartbeat_timeout: duplex.heartbeat_timeout,
            channel: Channel::new(settings, stream.raw(), &sockets.reply_bytes),
            raw: stream.raw(),
            session,
            other_timeout: OnceLock::new(),
            is_acknowledged: AtomicBool::new(side == Side::Outgoing),
            stopping: sockets.tasks.subscribe(),
        })
    }

    async fn accept(self: Arc<Self>, offer: Offer, stream: DuplexStream) {
        self.other_timeout.get_or_init(|| offer.heartbeat_timeout);
        let register = || self.sockets.accepted(self.own, &self.channel, &offer);
        let acceptance = wire::acceptance(self.heartbeat_timeout);
        let receiving = async {
            self.channel.respond(acceptance.as_bytes(), register).await?;
            stream.receive(Arc::clone(&self) as _).await
        };
        self.run(receiving).await;
    }

    async fn open(self: Arc<Self>, stream: DuplexStream) {
        let receiving = async {
            let Some(timeout) = read_acceptance(self.raw.clone()).await? else {
                drop(stream);
                self.channel.negotiated(false);
                return drain(self.raw.clone()).await;
            };
            self.other_timeout.get_or_init(|| timeout);
            self.channel.negotiated(true);
            self.channel.send(Control::Hold);
            self.sockets.return_secret(&self.channel);
            stream.receive(Arc::clone(&self) as _).await
        };
        self.run(receiving).await;
    }

    async fn run(&self, receiving: impl Future<Output = io::Result<()>>) {
        let receiving = async {
            receiving.await?;
            if !self.is_acknowledged.load(Ordering::Relaxed) {
                self.channel.heard_goodbye();
            }
            match self.channel.expects_end() {
                true => Ok(()),
                false => Err(io::Error::other("the peer closed the connection")),
            }
        };
        // This way, the timers and signals are not polled again for each message.
        let mut failure = FuturesUnordered::from_iter([self.failure()]);
        let outcome = tokio::select! {
            biased;
            Some(error) = failure.next() => Err(error),
            ended = futures::future::try_join(receiving, self.channel.write_queue()) => ended.map(drop),
        };
        if let Err(error) = &outcome {
            debug!(address = %self.channel.address, %error, "connection with remote node broke");
        }
        self.channel.end(&outcome);
    }

    /// Waits for a reason to break the connection.
    async fn failure(&self) -> io::Error {
        let stuck = async {
            // An error means that the connection has already ended.
            let _ = self.channel.closing().await;
            sleep(CLOSE_TIMEOUT).await;
        };
        tokio::select! {
            error = self.channel.aborted() => error,
            () = self.silence() => io::Error::new(io::ErrorKind::TimedOut, "the peer has missed its heartbeats"),
            () = self.revocation() => io::Error::other("the peer's certificate is revoked"),
            () = self.shutdown() => io::Error::other("the node has shut down"),
            () = stuck => io::Error::other("timed out waiting for the peer to close the connection"),
        }
    }

    /// Sends heartbeats, and completes when nothing has arrived for too long. The silence is measured in real
    /// time, because the other node does not follow tokio's paused time.
    async fn silence(&self) {
        self.channel.answered().await;
        let Some(other_timeout) = self.other_timeout.get() else { return pending().await };
        let interval = self.heartbeat_timeout.min(*other_timeout) / CHECKS_PER_TIMEOUT;
        let (mut read_bytes, mut heard_at) = (self.raw.read_bytes(), Instant::now());
        loop {
            sleep(interval).await;
            self.channel.beat();
            let before = std::mem::replace(&mut read_bytes, self.raw.read_bytes());
            if read_bytes != before {
                heard_at = Instant::now();
            } else if heard_at.elapsed() >= self.heartbeat_timeout
                && self.channel.is_open()
                && !self.raw.has_unread()
            {
                return;
            }
        }
    }

    /// Replaces the connection when a certificate changes. Completes if that of the peer is revoked.
    async fn revocation(&self) {
        let Some(session) = &self.session else { return pending().await };
        session.outdated().await;
        self.channel.close();
        session.revoked().await;
        sleep(REVOKED_TIMEOUT).await;
    }

    /// Flushes the connection when the node shuts down. Completes if that takes too long.
    async fn shutdown(&self) {
        let mut stopping = self.stopping.clone();
        let is_closed = self.sockets.peers.lock().closed;
        if !is_closed {
            // This connection keeps the sender alive.
            let _ = stopping.changed().await;
        }
        self.channel.stop();
        sleep(CLOSE_WAIT_MAX).await;
    }
}

/// Returns the other node's heartbeat timeout, or `None` if its first bytes are an ordinary response.
async fn read_acceptance(mut stream: RawStream) -> io::Result<Option<Duration>> {
    let mut response = [0; wire::ACCEPTANCE_BYTES];
    let mut length = 0;
    while length < response.len() {
        let read = stream.read(&mut response[length..]).await?;
        length += read;
        if read == 0 || !wire::may_be_acceptance(&response[..length]) {
            return Ok(None);
        }
    }
    Ok(wire::parse_acceptance(&response))
}

impl DuplexSink for Connection {
    fn control(&self, name: &str, body: &[u8]) {
        match Control::decode(name, body) {
            Some(Control::Hold) => {
                self.is_acknowledged.store(true, Ordering::Relaxed);
                self.channel.set_held(true);
            }
            Some(Control::Release) => self.channel.set_held(false),
            Some(Control::Confirm(secret)) if self.channel.side != Side::Outgoing => {
                self.sockets.confirm(self.own, &self.channel, secret);
            }
            Some(Control::Goodbye) => self.channel.heard_goodbye(),
            Some(Control::Heartbeat | Control::Confirm(_)) | None => {}
        }
    }

    /// The token of an ask authenticates its reply, and the other node has no proof that would let it send more.
    fn is_exempt(&self, name: &str) -> bool {
        self.channel.side == Side::Outgoing && name == ask::wire::REPLY
    }

    fn deliver(&self, Arrival { from, id, name, body, .. }: Arrival<'_>) {
        if let Some(node) = self.node.upgrade() {
            node.receive_via(Some(&self.channel), from, id, name, body);
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        let is_closed = {
            let mut peers = self.sockets.peers.lock();
            peers.incoming.forget(&self.channel);
            peers.closed
        };
        self.channel.end(&Err(io::Error::other("the server has stopped")));
        // Unsent data must not arrive after the messages of the next connection, unless there is none.
        if self.channel.is_broken() && !is_closed {
            self.raw.reset();
        }
        // Requests that are still being handled refer to the channel.
        self.raw.close();
        // After an orderly close, the callers wait for their replies on another connection.
        if (self.channel.is_broken() || !*self.is_acknowledged.get_mut())
            && let Some(node) = self.node.upgrade()
        {
            node.cancel_incoming_asks_via(&self.channel);
        }
    }
}
