//! A fast path for messages from other nodes, which arrive in the hundreds of thousands.
//!
//! Complete messages in the plain form that nodes send are delivered in batches, directly from the read
//! buffer, and their responses are written together. At the first input that is not such a message, the
//! remaining bytes go to the HTTP server, which handles every form of request and message and serves the
//! connection from then on.

mod date;
pub(super) mod delivery_order;
#[cfg_attr(not(feature = "remote"), allow(dead_code))] // Only nodes open such connections.
pub(super) mod duplex;
#[cfg(all(any(test, fuzzing), feature = "tls"))]
pub(super) mod fuzz;
mod head;
pub(super) mod message;
mod responses;
mod sender;

use std::future::poll_fn;
use std::io;
use std::mem::take;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use hyper::StatusCode;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::watch;
use tracing::debug;

use self::duplex::{CONTROL_ID, DuplexSink};
use self::head::{Found, Head, Part};
use self::responses::Responses;
use self::sender::Sender;
use super::Arrival;
use super::Verdict;
use crate::http::server::budget::Share;
use crate::http::server::peer::{Peer, Phase};
use crate::http::server::receive::{BUDGET_EXHAUSTED, Receiver};
use crate::http::server::transfer_rate::{TooSlow, TransferRate};
use crate::trace;

/// The start of the names of the messages that make up a remote ask. They get no HTTP response.
const UNANSWERED_PREFIX: &str = "libprocess.ask.";

/// The maximum size of a read.
const READ_BYTES: usize = 64 << 10;

/// A larger body is not copied; it shares the read buffer and keeps it allocated.
const COPIED_BYTES_MAX: usize = 8 << 10;

/// The maximum size of a buffered body or first chunk that is handed to the HTTP server, which does not count it
/// against the memory budget until it has read it. Less than one read of further input can follow it.
const PUSHBACK_BYTES_MAX: usize = 128 << 10;

/// The maximum buffer space reserved in advance for a body, regardless of its declared length.
const PREALLOCATED_BYTES_MAX: usize = 1 << 20;

/// The reason that the fast path ended.
pub(super) enum End {
    /// The input is not a plain message.
    Other,
    /// The peer has closed its side.
    Closed,
    /// The server is shutting down.
    Stopped,
    /// A message must be rejected with this status and reason.
    Rejected(StatusCode, &'static str),
    /// The first message, which has not been delivered, offers the duplex protocol.
    Offer(String),
}

/// What the connection carries in the other direction.
enum Mode {
    /// No message has arrived.
    Undecided,
    Responses,
    Duplex(Arc<dyn DuplexSink>),
}

/// The message reader for one connection, starting at its first byte.
pub(super) struct Messages {
    receiver: Arc<Receiver>,
    peer: Peer,
    mode: Mode,
    /// The node whose certificate has yet to be reported, once the policy accepts a message from it.
    unreported: Option<SocketAddr>,
    head: Head,
    sender: Sender,
    /// Bytes that were read but not yet consumed.
    buffer: BytesMut,
    responses: Responses,
    /// Whether a message has been delivered since the last read.
    delivered: bool,
    /// The transfer rate check for the incomplete body, if there is one.
    rate: Option<TransferRate>,
    /// That body's share of the memory budget.
    share: Share,
    /// The unresolved verdict on the next message.
    verdict: Option<Verdict>,
    /// Whether a pending verdict has accepted the next message.
    is_accepted: bool,
}

/// The state of the unconsumed bytes in the buffer.
#[derive(PartialEq, Eq)]
enum Remainder {
    Nothing,
    Part(Part),
    /// A message from this node, which is not the node that sent the previous message, if any.
    Of(SocketAddr),
    Other,
    /// A message that is invalid for this reason, and too large to hand to the HTTP server.
    Invalid(&'static str),
    /// A message that the service has not accepted.
    Unaccepted,
    Offer(String),
}

impl Messages {
    pub(super) fn new(receiver: Arc<Receiver>) -> Self {
        Self {
            peer: receiver.peer.clone(),
            receiver,
            mode: Mode::Undecided,
            unreported: None,
            head: Head::default(),
            sender: Sender::default(),
            buffer: BytesMut::new(),
            responses: Responses::default(),
            delivered: false,
            verdict: None,
            is_accepted: false,
            rate: None,
            share: Share::default(),
        }
    }

    /// Delivers messages until other input arrives or `stopped` becomes true.
    ///
    /// # Errors
    ///
    /// Returns any I/O error on the connection.
    pub(super) async fn run(&mut self, stopped: &mut watch::Receiver<bool>) -> io::Result<End> {
        loop {
            let left = self.take();
            let responses = self.responses.take();
            if take(&mut self.delivered) {
                self.peer.set_phase(Phase::Idle);
                self.rate = None;
                self.share = Share::default();
                if !responses.is_empty() {
                    self.peer.write_all(&responses).await?;
                    self.peer.flush().await?;
                } else if matches!(self.mode, Mode::Responses) {
                    // Without a response to carry it, each acknowledgment would be a packet of its own.
                    self.peer.delay_acks();
                }
            }
            drop(responses); // Free the buffer before a potentially long wait.
            match left {
                Remainder::Nothing => {}
                Remainder::Part(Part::Head) => self.peer.set_phase(Phase::Head),
                Remainder::Part(Part::Body { .. }) => self.peer.set_phase(Phase::Exchange),
                Remainder::Of(node) => {
                    self.receiver.position.wait_for_older(node).await;
                    continue;
                }
                Remainder::Unaccepted => match self.resolve_verdict().await {
                    Ok(()) => continue,
                    Err(reason) => return Ok(End::Rejected(StatusCode::FORBIDDEN, reason)),
                },
                Remainder::Invalid(reason) => return Ok(End::Rejected(StatusCode::BAD_REQUEST, reason)),
                Remainder::Other => return Ok(End::Other),
                Remainder::Offer(offer) => return Ok(End::Offer(offer)),
            }
            let read = tokio::select! {
                biased;
                _ = stopped.wait_for(|stopped| *stopped) => return Ok(End::Stopped),
                read = self.read(&left) => read?,
            };
            match read {
                Read::Some => {}
                Read::End if self.share.is_held() => return Err(io::ErrorKind::UnexpectedEof.into()),
                Read::End if self.buffer.is_empty() => return Ok(End::Closed),
                // The HTTP server also handles truncated input.
                Read::End => return Ok(End::Other),
                Read::Rejected(status, reason) => return Ok(End::Rejected(status, reason)),
            }
        }
    }

    /// Returns the unconsumed input to the [`Peer`].
    pub(super) fn push_back(self) {
        self.peer.set_phase(Phase::Idle);
        self.peer.push_back(self.buffer);
    }

    /// Delivers the complete messages in the buffer, and classifies the remaining bytes.
    fn take(&mut self) -> Remainder {
        let mut taken = 0;
        let left = loop {
            let bytes = self.buffer.get(taken..).unwrap_or_default();
            if bytes.is_empty() {
                break Remainder::Nothing;
            }
            let (body, end) = match self.head.find(bytes, &self.receiver.server.limits) {
                Found::Message { body, end } => (body, end),
                Found::Part(part) => break Remainder::Part(part),
                Found::LargeFirstChunk => {
                    break Remainder::Invalid("chunk is too large for a message with multiple chunks");
                }
                Found::Other => break Remainder::Other,
            };
            match &self.mode {
                Mode::Undecided => match self.head.offer.take() {
                    Some(offer) if self.receiver.server.duplex.get().is_some() => {
                        break Remainder::Offer(offer);
                    }
                    _ => self.mode = Mode::Responses,
                },
                Mode::Duplex(sink) if self.head.id == CONTROL_ID => {
                    sink.control(&self.head.name, bytes.get(body).unwrap_or_default());
                    self.delivered = true;
                    taken += end;
                    continue;
                }
                Mode::Responses | Mode::Duplex(_) => {}
            }
            let other_node = self.sender.update(&self.head.from, self.receiver.address);
            if self.receiver.server.limits.require_peer_address_ip_match && !self.sender.is_from_peer() {
                if matches!(self.mode, Mode::Responses) {
                    if body.len() > PUSHBACK_BYTES_MAX {
                        break Remainder::Invalid("UPID IP address validation failed");
                    }
                    break Remainder::Other; // The HTTP server rejects it with an explanation.
                }
                debug!(
                    from = self.head.from,
                    "dropping a message that does not come from its sender's address"
                );
                self.delivered = true;
                taken += end;
                continue;
            }
            if other_node {
                self.unreported = Some(self.sender.pid().address());
                break Remainder::Of(self.sender.pid().address());
            }
            let is_exempt = matches!(&self.mode, Mode::Duplex(sink) if sink.is_exempt(&self.head.name));
            if !take(&mut self.is_accepted) && !is_exempt {
                let verdict = self.receiver.check_message(
                    self.sender.pid(),
                    &self.head.name,
                    self.head.token.as_deref(),
                    false, // The HTTP server reads messages with forwarding headers.
                );
                if !matches!(verdict, Verdict::Accept) {
                    self.verdict = Some(verdict);
                    break Remainder::Unaccepted;
                }
            }
            if let Some(node) = self.unreported.take_if(|_| !is_exempt) {
                self.receiver.report_certificate(node);
            }
            let body = if body.len() <= COPIED_BYTES_MAX {
                taken += end;
                Bytes::copy_from_slice(bytes.get(body).unwrap_or_default())
            } else {
                self.buffer.advance(taken + body.start);
                let rest = end - body.end;
                let body = self.buffer.split_to(body.len()).freeze();
                taken = rest;
                body
            };
            self.deliver(body);
        };
        self.buffer.advance(taken);
        left
    }

    fn deliver(&mut self, body: Bytes) {
        let (from, id, name) = (self.sender.pid(), self.head.id.as_str(), self.head.name.as_str());
        debug!(%from, id, name, bytes = body.len(), "received a message");
        let arrival = Arrival { from, sender: &self.head.from, id, name, body };
        let deliver = || match &self.mode {
            Mode::Duplex(sink) => {
                sink.deliver(arrival);
                None
            }
            Mode::Undecided | Mode::Responses => Some(self.receiver.server.service.deliver(arrival)),
        };
        let delivery = match self.head.trace {
            Some(trace) if trace::enabled() => trace.scope(deliver),
            _ => deliver(),
        };
        self.delivered = true;
        // Only this library sends these, and it discards responses, which would double the system calls of an ask.
        if let Some(delivery) = delivery.filter(|_| !name.starts_with(UNANSWERED_PREFIX)) {
            self.responses.add(delivery);
        }
    }

    /// Waits for more input. Only the rest of a body times out here; the [`Peer`] enforces the header
    /// timeout.
    async fn read(&mut self, left: &Remainder) -> io::Result<Read> {
        let Remainder::Part(Part::Body { head_bytes, bytes_min }) = *left else {
            return self.fill(READ_BYTES).await;
        };
        let (server, client) = (Arc::clone(&self.receiver.server), self.receiver.client_key());
        if server
            .budget
            .reserve(&mut self.share, bytes_min, client, server.limits.body_wait_max)
            .await
            .is_err()
        {
            return Ok(Read::Rejected(StatusCode::SERVICE_UNAVAILABLE, BUDGET_EXHAUSTED));
        }
        let (share, rate) = (take(&mut self.share), self.rate.take().unwrap_or_else(TransferRate::begin));
        let received = self.buffer.len().saturating_sub(head_bytes);
        let wanted = bytes_min.saturating_sub(self.buffer.len()).clamp(READ_BYTES, PREALLOCATED_BYTES_MAX);
        let read = rate.wait(&server, &share, received, self.fill(wanted)).await;
        (self.share, self.rate) = (share, Some(rate));
        read.unwrap_or_else(|TooSlow(text)| Ok(Read::Rejected(StatusCode::REQUEST_TIMEOUT, text)))
    }

    /// Reads at most `bytes_max` bytes into the buffer.
    async fn fill(&mut self, bytes_max: usize) -> io::Result<Read> {
        let read = poll_fn(|context| {
            self.buffer.reserve(bytes_max);
            let mut free = (&mut self.buffer).limit(bytes_max);
            let read = pin!(self.peer.read_buf(&mut free)).poll(context);
            // Idle links are numerous, so they must not hold a buffer.
            if read.is_pending() && self.buffer.is_empty() {
                self.buffer = BytesMut::new();
            }
            read
        });
        Ok(if read.await? == 0 { Read::End } else { Read::Some })
    }

    /// Waits for the verdict on the next message, and returns the reason if it is rejected.
    async fn resolve_verdict(&mut self) -> Result<(), &'static str> {
        if let Some(verdict) = self.verdict.take() {
            verdict.resolve().await?;
            self.is_accepted = true;
        }
        Ok(())
    }
}

/// The outcome of waiting for more input.
enum Read {
    Some,
    /// The peer has closed its side.
    End,
    /// The message must be rejected with this status and reason.
    Rejected(StatusCode, &'static str),
}
