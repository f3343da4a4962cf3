//! The messages of other nodes, which come by the hundred thousand, taken from a connection without
//! much ado.
//!
//! Whole messages in the plain form that nodes give them are delivered straight from what was read, as
//! many as there are, and their answers are written together. At the first thing that is not such a
//! message all that is left goes to the HTTP server, which knows every form that a request or a message
//! may have, and keeps the connection from there on.

mod answers;
mod date;
#[cfg(all(any(test, fuzzing), feature = "tls"))]
pub(super) mod fuzz;
mod head;
pub(super) mod message;
pub(super) mod precedence;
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

use self::answers::Answers;
use self::head::{Found, Head, Part};
use self::sender::Sender;
use super::Arrival;
use crate::http::server::budget::Share;
use crate::http::server::pace::{Pace, TooSlow};
use crate::http::server::peer::{Peer, Phase};
use crate::http::server::receive::{NO_ROOM, Receiver};
use crate::trace;

/// How much is read at a time, if it is there.
const READ_BYTES: usize = 64 << 10;

/// A longer body is not copied out of what was read, but keeps it in memory.
const COPIED_BYTES_MAX: usize = 8 << 10;

/// More than this is not given to the HTTP server, where it would not be counted before that has read it.
const GIVEN_BACK_BYTES_MAX: usize = 128 << 10;

/// How much of a body that is still to come one makes room for in advance.
const BELIEVED_BYTES_MAX: usize = 1 << 20;

/// What follows the messages of a connection.
pub(super) enum End {
    /// Something else, which was given back to the [`Peer`].
    Other,
    /// Nothing: the server stops.
    Stopped,
    /// Nothing: the peer was told why.
    Refused,
}

/// The messages of one connection, from its first byte on.
pub(super) struct Messages {
    receiver: Arc<Receiver>,
    peer: Peer,
    head: Head,
    sender: Sender,
    /// What was read and not taken yet.
    buffer: BytesMut,
    answers: Answers,
    /// Of the body that is not whole yet.
    pace: Option<Pace>,
    /// What it takes.
    share: Share,
}

/// What the bytes that are left are a part of.
#[derive(PartialEq, Eq)]
enum Left {
    Nothing,
    Part(Part),
    /// The first message of this node, after others or none.
    Of(SocketAddr),
    Other,
}

impl Messages {
    pub(super) fn new(receiver: Arc<Receiver>) -> Self {
        Self {
            peer: receiver.peer.clone(),
            receiver,
            head: Head::default(),
            sender: Sender::default(),
            buffer: BytesMut::new(),
            answers: Answers::default(),
            pace: None,
            share: Share::default(),
        }
    }

    /// Delivers messages until something else comes, or `stopped` becomes true.
    ///
    /// # Errors
    ///
    /// What broke the connection.
    pub(super) async fn run(mut self, stopped: &mut watch::Receiver<bool>) -> io::Result<End> {
        loop {
            let left = self.take();
            let answers = self.answers.take();
            if !answers.is_empty() {
                self.peer.set_phase(Phase::Idle);
                self.pace = None;
                self.share = Share::default();
                self.peer.write_all(&answers).await?;
                self.peer.flush().await?;
            }
            drop(answers); // Before a wait that may be long.
            match left {
                Left::Nothing => {}
                Left::Part(Part::Head) => self.peer.set_phase(Phase::Head),
                Left::Part(Part::Body { .. }) => self.peer.set_phase(Phase::Exchange),
                Left::Of(node) => {
                    self.receiver.place.follow(node).await;
                    continue;
                }
                Left::Other if self.share.is_held() && self.buffer.len() > GIVEN_BACK_BYTES_MAX => {
                    let text = "expecting shorter chunks of a message that comes in several";
                    self.peer.refuse(StatusCode::BAD_REQUEST, text).await;
                    return Ok(End::Refused);
                }
                Left::Other => return Ok(self.give_back()),
            }
            let read = tokio::select! {
                biased;
                _ = stopped.wait_for(|stopped| *stopped) => return Ok(End::Stopped),
                read = self.read(&left) => read?,
            };
            match read {
                Read::Some => {}
                Read::End if self.share.is_held() => return Err(io::ErrorKind::UnexpectedEof.into()),
                // What comes to no end is a matter for the other one too.
                Read::End => return Ok(self.give_back()),
                Read::Refused(status, text) => {
                    self.peer.refuse(status, text).await;
                    return Ok(End::Refused);
                }
            }
        }
    }

    fn give_back(self) -> End {
        self.peer.set_phase(Phase::Idle);
        self.peer.give_back(self.buffer);
        End::Other
    }

    /// Delivers the whole messages that were read; says what is left.
    fn take(&mut self) -> Left {
        let mut taken = 0;
        let left = loop {
            let bytes = self.buffer.get(taken..).unwrap_or_default();
            if bytes.is_empty() {
                break Left::Nothing;
            }
            let (body, end) = match self.head.find(bytes, &self.receiver.server.limits) {
                Found::Message { body, end } => (body, end),
                Found::Part(part) => break Left::Part(part),
                Found::Other => break Left::Other,
            };
            let other_node = self.sender.update(&self.head.from, self.receiver.address);
            if self.receiver.server.limits.require_peer_address_ip_match && !self.sender.is_from_peer() {
                break Left::Other; // Which says why it is refused.
            }
            if other_node {
                break Left::Of(self.sender.pid().address());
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
        let delivery = match self.head.trace {
            Some(trace) if trace::enabled() => trace.scope(|| self.receiver.server.service.deliver(arrival)),
            _ => self.receiver.server.service.deliver(arrival),
        };
        self.answers.add(delivery);
    }

    /// Waits for more: for ever, except for the rest of a body. The [`Peer`] sees to heads.
    async fn read(&mut self, left: &Left) -> io::Result<Read> {
        let Left::Part(Part::Body { head_bytes, bytes_min }) = *left else {
            return self.fill(READ_BYTES).await;
        };
        let (server, machine) = (Arc::clone(&self.receiver.server), self.receiver.machine());
        if server
            .budget
            .cover(&mut self.share, bytes_min, machine, server.limits.body_wait_max)
            .await
            .is_err()
        {
            return Ok(Read::Refused(StatusCode::SERVICE_UNAVAILABLE, NO_ROOM));
        }
        let (share, pace) = (take(&mut self.share), self.pace.take().unwrap_or_else(Pace::begin));
        let come = self.buffer.len().saturating_sub(head_bytes);
        let wanted = bytes_min.saturating_sub(self.buffer.len()).clamp(READ_BYTES, BELIEVED_BYTES_MAX);
        let read = pace.wait(&server, &share, come, self.fill(wanted)).await;
        (self.share, self.pace) = (share, Some(pace));
        read.unwrap_or_else(|TooSlow(text)| Ok(Read::Refused(StatusCode::REQUEST_TIMEOUT, text)))
    }

    /// Waits for bytes, of which there are to be `bytes_max` at most.
    async fn fill(&mut self, bytes_max: usize) -> io::Result<Read> {
        let read = poll_fn(|context| {
            self.buffer.reserve(bytes_max);
            let mut free = (&mut self.buffer).limit(bytes_max);
            let read = pin!(self.peer.read_buf(&mut free)).poll(context);
            // Links on which nothing happens are many, and keep no memory for what may come.
            if read.is_pending() && self.buffer.is_empty() {
                self.buffer = BytesMut::new();
            }
            read
        });
        Ok(if read.await? == 0 { Read::End } else { Read::Some })
    }
}

/// What a wait for more ended with.
enum Read {
    Some,
    /// The peer has closed its side.
    End,
    /// There is to be no more, for the reason that it says.
    Refused(StatusCode, &'static str),
}
