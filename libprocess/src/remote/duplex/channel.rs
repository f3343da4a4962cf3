//! The sending half of a duplex connection, and its stages.

mod direct;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

pub(in crate::remote) use direct::DirectWrite;
use parking_lot::Mutex;
use tokio::io::AsyncWriteExt;
use tokio::sync::{Notify, watch};

use super::proof::Identity;
use super::wire::{Control, Offer, Secret};
use crate::Upid;
use crate::http::{CONTROL_ID, OptionalHeaders, RawStream, append_message, message_bytes};
use crate::remote::ask;
use crate::remote::peer::{ALL_PENDING_BYTES_MAX, LOW_WATER_BYTES, PENDING_BYTES_MAX};
use crate::remote::queue::Queue;
use crate::remote::task::write_all;
use crate::trace;

/// A duplex connection, or an outgoing one that may become one.
///
/// It has a queue of its own for replies and control messages. Other messages are written by the task of the
/// peer's queue, which holds a [`Lease`] meanwhile.
pub(crate) struct Channel {
    /// The address that this node has connected to, or that the other node claims.
    pub(in crate::remote) address: SocketAddr,
    pub(in crate::remote) side: Side,
    pub(super) identity: Identity,
    /// The sender of control messages.
    control_pid: String,
    /// The sender of requests and replies.
    asks_pid: String,
    /// The policy's token. A node that only claims an address must not learn the token for it.
    token: Option<String>,
    state: Mutex<State>,
    /// The queued bytes of all channels of the node.
    pending_bytes: Arc<AtomicUsize>,
    work: Notify,
    aborted: Notify,
    stage: watch::Sender<Stage>,
    writer: Arc<tokio::sync::Mutex<Writer>>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::remote) enum Side {
    Outgoing,
    Incoming(Secret),
}

#[derive(Clone, PartialEq, Eq)]
enum Stage {
    /// The other node has not responded to the offer.
    Offered,
    Open,
    /// It takes no new users, and says goodbye once the current ones have finished.
    Closing,
    /// Both nodes have read everything.
    Closed,
    Broken(io::ErrorKind, Arc<str>),
}

#[derive(Default)]
struct State {
    queue: Queue,
    leases: usize,
    is_duplex: bool,
    /// Whether the other node has asked to keep the connection open.
    is_held: bool,
    /// Whether this node is shutting down, so that the other one must not move its links to a new connection.
    is_stopping: bool,
    is_aborted: bool,
    has_greeted: bool,
    has_written: bool,
    has_written_directly: bool,
    has_rest: bool,
    has_said_goodbye: bool,
    has_heard_goodbye: bool,
}

struct Writer {
    stream: RawStream,
    /// The offer that the first message must carry.
    offer: Option<Offer>,
    /// What a [`DirectWrite`] could not write at once. It precedes everything else.
    rest: Vec<u8>,
    /// Set during a write. One that is canceled has sent part of a message, so nothing may follow it.
    is_interrupted: bool,
}

enum Next {
    Write(Vec<u8>),
    Wait,
    Finish,
}

/// The right to write messages to a channel, which stays open until this is dropped.
pub(in crate::remote) struct Lease(pub(in crate::remote) Arc<Channel>);

pub(super) struct Settings {
    pub(super) own: SocketAddr,
    pub(super) address: SocketAddr,
    pub(super) side: Side,
    pub(super) identity: Identity,
    pub(super) token: Option<String>,
    pub(super) offer: Option<Offer>,
}

impl Channel {
    pub(super) fn new(settings: Settings, stream: RawStream, pending_bytes: &Arc<AtomicUsize>) -> Arc<Self> {
        let Settings { own, address, side, identity, token, offer } = settings;
        let is_duplex = side != Side::Outgoing;
        Arc::new(Self {
            address,
            side,
            identity,
            control_pid: Upid::new(CONTROL_ID, own).to_string(),
            asks_pid: Upid::new(ask::ID, own).to_string(),
            token,
            state: Mutex::new(State { queue: Queue::counted(pending_bytes), is_duplex, ..State::default() }),
            pending_bytes: Arc::clone(pending_bytes),
            work: Notify::new(),
            aborted: Notify::new(),
            stage: watch::Sender::new(if is_duplex { Stage::Open } else { Stage::Offered }),
            writer: Arc::new(tokio::sync::Mutex::new(Writer {
                stream,
                offer,
                rest: Vec::new(),
                is_interrupted: false,
            })),
        })
    }

    /// Returns whether the channel takes new users.
    pub(in crate::remote) fn is_open(&self) -> bool {
        matches!(*self.stage.borrow(), Stage::Offered | Stage::Open) && !self.state.lock().is_aborted
    }

    pub(in crate::remote) fn is_duplex(&self) -> bool {
        self.state.lock().is_duplex
    }

    /// Returns whether the other node needs the connection, or an ask has used it since the last call.
    pub(in crate::remote) fn is_needed(&self) -> bool {
        let mut state = self.state.lock();
        std::mem::take(&mut state.has_written_directly) || state.is_held
    }

    pub(in crate::remote) fn is_leased(&self) -> bool {
        self.state.lock().leases > 0
    }

    /// Returns the lease of the task that has just opened the connection.
    pub(super) fn first_lease(self: &Arc<Self>) -> Lease {
        self.state.lock().leases += 1;
        Lease(Arc::clone(self))
    }

    /// Returns `None` if the channel is closing.
    pub(in crate::remote) fn lease(self: &Arc<Self>) -> Option<Lease> {
        let mut state = self.state.lock();
        if state.has_said_goodbye
            || state.is_aborted
            || !matches!(*self.stage.borrow(), Stage::Offered | Stage::Open)
        {
            return None;
        }
        state.leases += 1;
        if state.leases == 1 && self.side != Side::Outgoing {
            self.push_control(&mut state, Control::Hold);
        }
        Some(Lease(Arc::clone(self)))
    }

    /// Queues the reply to an ask. Returns `false` if the channel no longer sends.
    pub(in crate::remote) fn reply(&self, to_id: &str, name: &str, body: &[u8]) -> bool {
        let from = self.asks_pid.as_str();
        let headers = OptionalHeaders { trace: trace::outgoing(), token: self.token.as_deref() };
        let bytes = message_bytes(from, to_id, name, body);
        let mut state = self.state.lock();
        if state.has_said_goodbye {
            return false;
        }
        let is_node_full = self.pending_bytes.load(Ordering::Relaxed) > ALL_PENDING_BYTES_MAX;
        let bytes_max = if is_node_full { LOW_WATER_BYTES } else { PENDING_BYTES_MAX };
        if state.queue.bytes() > bytes_max {
            drop(state);
            tracing::warn!(address = %self.address, "disconnecting slow peer: it does not read its replies");
            self.abort();
            return true;
        }
        state.queue.append(bytes, |segment| append_message(segment, from, to_id, name, body, headers));
        drop(state);
        self.work.notify_one();
        true
    }

    /// Queues a control message, if the other node is known to understand it.
    pub(super) fn send(&self, control: Control) {
        let mut state = self.state.lock();
        if state.is_duplex && !state.has_said_goodbye {
            self.push_control(&mut state, control);
        }
    }

    /// Sends the offer at once, without waiting for a message to carry it.
    pub(super) fn greet(&self) {
        let mut state = self.state.lock();
        state.has_greeted = true;
        self.push_control(&mut state, Control::Heartbeat);
    }

    /// Returns whether the offer was sent at once, so that any node responds to it.
    pub(in crate::remote) fn is_greeting(&self) -> bool {
        self.state.lock().has_greeted
    }

    /// Sends a heartbeat unless something was written since the last call.
    pub(super) fn beat(&self) {
        if !std::mem::take(&mut self.state.lock().has_written) {
            self.send(Control::Heartbeat);
        }
    }

    fn push_control(&self, state: &mut State, control: Control) {
        let (name, body) = control.encode();
        let (from, headers) = (self.control_pid.as_str(), OptionalHeaders::default());
        let bytes = message_bytes(from, CONTROL_ID, name, &body);
        state.queue.append(bytes, |segment| append_message(segment, from, CONTROL_ID, name, &body, headers));
        self.work.notify_one();
    }

    /// Calls `register`, which lets others write, and writes `response` before they can.
    pub(super) async fn respond(&self, response: &[u8], register: impl FnOnce()) -> io::Result<()> {
        let mut writer = self.writer.lock().await;
        register();
        write_all(&mut writer.stream, response).await
    }

    /// Writes whole messages.
    pub(in crate::remote) async fn write(&self, messages: &[u8]) -> io::Result<()> {
        let writer = &mut *self.writer.lock().await;
        let is_aborted = {
            let mut state = self.state.lock();
            state.has_written = true;
            state.is_aborted
        };
        if std::mem::replace(&mut writer.is_interrupted, true) || is_aborted {
            return Err(aborted());
        }
        if !writer.rest.is_empty() {
            write_all(&mut writer.stream, &std::mem::take(&mut writer.rest)).await?;
        }
        match writer.offer.take() {
            Some(offer) => write_all(&mut writer.stream, &offer.attach(messages)).await?,
            None => write_all(&mut writer.stream, messages).await?,
        }
        writer.is_interrupted = false;
        Ok(())
    }

    /// Writes the channel's own queue, and finally ends the stream.
    pub(super) async fn write_queue(&self) -> io::Result<()> {
        let mut written = None;
        loop {
            match self.next(written.take()) {
                Next::Write(segment) => {
                    self.write(&segment).await?;
                    written = Some(segment);
                }
                Next::Wait => self.work.notified().await,
                Next::Finish => {
                    let writer = &mut *self.writer.lock().await;
                    write_all(&mut writer.stream, &std::mem::take(&mut writer.rest)).await?;
                    return writer.stream.shutdown().await;
                }
            }
        }
    }

    fn next(&self, written: Option<Vec<u8>>) -> Next {
        let state = &mut *self.state.lock();
        if let Some(segment) = written {
            state.queue.recycle(segment);
        }
        if let Some(segment) = state.queue.take() {
            return Next::Write(segment);
        }
        if std::mem::take(&mut state.has_rest) {
            return Next::Write(Vec::new());
        }
        state.queue.free_spare();
        if state.leases > 0 || !(state.is_stopping || *self.stage.borrow() == Stage::Closing) {
            return Next::Wait;
        }
        let had_said_goodbye = std::mem::replace(&mut state.has_said_goodbye, true);
        if state.is_stopping || !state.is_duplex && !had_said_goodbye {
            return Next::Finish;
        }
        if !had_said_goodbye {
            self.push_control(state, Control::Goodbye);
            return state.queue.take().map_or(Next::Wait, Next::Write);
        }
        if state.has_heard_goodbye { Next::Finish } else { Next::Wait }
    }

    /// Records the response to the offer.
    pub(super) fn negotiated(&self, is_duplex: bool) {
        self.state.lock().is_duplex = is_duplex;
        self.advance(Stage::Open, |stage| *stage == Stage::Offered);
    }

    pub(super) fn set_held(&self, is_held: bool) {
        self.state.lock().is_held = is_held;
    }

    pub(super) fn heard_goodbye(&self) {
        self.state.lock().has_heard_goodbye = true;
        self.close();
    }

    /// Returns whether the end of the other node's stream is part of an orderly close.
    pub(super) fn expects_end(&self) -> bool {
        let state = self.state.lock();
        state.has_heard_goodbye || state.has_said_goodbye && (state.is_stopping || !state.is_duplex)
    }

    /// Closes the connection without losing a message. The links of both nodes move to another one.
    pub(in crate::remote) fn close(&self) {
        self.advance(Stage::Closing, |stage| matches!(stage, Stage::Offered | Stage::Open));
        self.work.notify_one();
    }

    /// Ends the stream once everything is written, because the node shuts down.
    pub(super) fn stop(&self) {
        self.state.lock().is_stopping = true;
        self.work.notify_one();
    }

    /// Breaks the connection. Nothing is written after this call.
    pub(in crate::remote) fn abort(&self) {
        self.state.lock().is_aborted = true;
        self.aborted.notify_one();
    }

    pub(super) async fn aborted(&self) -> io::Error {
        self.aborted.notified().await;
        aborted()
    }

    /// Only the first call has an effect.
    pub(super) fn end(&self, outcome: &io::Result<()>) {
        {
            let mut state = self.state.lock();
            state.has_said_goodbye = true;
            state.queue.clear();
        }
        let last = match outcome {
            Ok(()) => Stage::Closed,
            Err(error) => Stage::Broken(error.kind(), error.to_string().into()),
        };
        self.advance(last, |stage| !matches!(stage, Stage::Closed | Stage::Broken(..)));
    }

    pub(super) fn is_broken(&self) -> bool {
        matches!(*self.stage.borrow(), Stage::Broken(..))
    }

    fn advance(&self, next: Stage, is_earlier: fn(&Stage) -> bool) {
        self.stage.send_if_modified(|stage| {
            let advances = is_earlier(stage);
            if advances {
                *stage = next;
            }
            advances
        });
    }

    async fn reached(&self, is_reached: fn(&Stage) -> bool) -> Stage {
        // The channel holds the sender, so waiting cannot fail.
        self.stage.subscribe().wait_for(is_reached).await.map_or(Stage::Closed, |stage| stage.clone())
    }

    /// Waits for the response to the offer.
    pub(in crate::remote) async fn answered(&self) {
        self.reached(|stage| *stage != Stage::Offered).await;
    }

    /// Waits until the connection begins to close. Fails if it breaks first.
    pub(in crate::remote) async fn closing(&self) -> io::Result<()> {
        self.reached(|stage| !matches!(stage, Stage::Offered | Stage::Open)).await.outcome()
    }

    /// Waits until the connection has closed or broken.
    pub(in crate::remote) async fn ended(&self) -> io::Result<()> {
        self.reached(|stage| matches!(stage, Stage::Closed | Stage::Broken(..))).await.outcome()
    }
}

impl Stage {
    fn outcome(self) -> io::Result<()> {
        match self {
            Self::Broken(kind, cause) => Err(io::Error::new(kind, cause.to_string())),
            _ => Ok(()),
        }
    }
}

fn aborted() -> io::Error {
    io::Error::other("connection aborted")
}

impl Drop for Lease {
    fn drop(&mut self) {
        let mut state = self.0.state.lock();
        state.leases -= 1;
        if state.leases == 0 && self.0.side != Side::Outgoing && !state.has_said_goodbye {
            self.0.push_control(&mut state, Control::Release);
        }
        self.0.work.notify_one();
    }
}
