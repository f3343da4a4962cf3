//! Per-address state: the send queue, and the links and hooks that depend on the connection.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;

use tokio::sync::{Notify, oneshot};

use super::duplex::{Channel, DirectWrite};
use super::queue::Queue;
use crate::http::OptionalHeaders;
use crate::http::{append_message, message_bytes};
use crate::pid::{AnyProcess, Hooks, Link, call_hooks};
use crate::trace::TraceContext;
use crate::{Exit, Failure, Future, FutureError, Promise, Upid};

/// The maximum number of bytes queued for one peer. A stalled peer is disconnected at this limit, and
/// processes linked to it receive exit notifications.
pub(super) const PENDING_BYTES_MAX: usize = 256 << 20;

/// The maximum number of bytes queued for all peers. Above it, the peer with the largest queue is
/// disconnected.
pub(super) const ALL_PENDING_BYTES_MAX: usize = 4 * PENDING_BYTES_MAX;

/// The low-water mark: a queue of at most this size counts as having capacity.
pub(super) const LOW_WATER_BYTES: usize = 4 << 20;

#[derive(Default)]
pub(super) struct Peer {
    /// The number of the current connection, which keeps an exiting task from modifying its successor's
    /// state.
    pub(super) connection: u64,
    pub(super) stage: Stage,
    pub(super) handshake: Handshake,
    /// The most recently established connection, if it is or may become duplex.
    pub(super) channel: Option<Arc<Channel>>,
    pub(super) queue: Queue,
    pub(super) signals: Signals,
    /// Notifies senders that are waiting for queue capacity.
    pub(super) has_capacity: Arc<Notify>,
    /// Resolves with an error when the connection's task exits.
    ended: Option<oneshot::Receiver<()>>,
    /// Keyed by (link target, linking process).
    pub(super) links: HashMap<(Upid, Upid), Arc<dyn AnyProcess>>,
    /// Other local hooks to call when the connection closes.
    pub(super) hooks: Hooks,
    /// Hooks held on behalf of processes on the remote node. Any peer can request these.
    pub(super) remote_hooks: Hooks,
    /// The sender of the last message, with its cached text form.
    sender: Option<(Upid, String)>,
    token: Option<Arc<str>>,
}

/// A message on its way into a queue.
pub(super) enum Outgoing<'a> {
    Short { from: &'a Upid, to_id: &'a str, name: &'a str, body: &'a [u8], trace: Option<TraceContext> },
    Encoded(Vec<u8>),
}

#[derive(Default, Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Stage {
    #[default]
    Open,
    /// Everything has been written, and the peer has yet to confirm that it has read it. New messages wait
    /// for the next connection.
    Closing,
    /// A message was dropped, so no later message may be sent.
    Aborted,
}

/// Whether the current connection has been established.
pub(super) enum Handshake {
    /// Holds the callers that wait for it.
    Pending(Vec<Promise<()>>),
    Done,
    /// The previous connection has also closed.
    Writing,
}

impl Default for Handshake {
    fn default() -> Self {
        Self::Pending(Vec::new())
    }
}

impl Handshake {
    /// Returns a future that fails if the peer ends before the connection is established.
    pub(super) fn wait(&mut self) -> Future<()> {
        let Self::Pending(waiters) = self else { return Future::ready(()) };
        let (promise, established) = Promise::pair();
        waiters.push(promise);
        established
    }

    pub(super) fn note_writing(&mut self) {
        if matches!(self, Self::Done) {
            *self = Self::Writing;
        }
    }

    /// Completes the handshake, and returns its waiters.
    pub(super) fn finish(&mut self) -> Vec<Promise<()>> {
        match std::mem::replace(self, Self::Done) {
            Self::Pending(waiters) => waiters,
            Self::Done | Self::Writing => Vec::new(),
        }
    }
}

/// The signals for a connection's task.
#[derive(Default, Clone)]
pub(super) struct Signals {
    /// The peer's state has changed.
    pub(super) work: Arc<Notify>,
    /// The task must abort immediately.
    pub(super) abort: Arc<Notify>,
}

/// The previous connection, which is closing.
pub(super) struct Predecessor {
    abort: Arc<Notify>,
    ended: oneshot::Receiver<()>,
}

impl Predecessor {
    /// Waits until the connection has closed.
    pub(super) async fn end(&mut self) {
        // The sender is dropped without sending.
        let _ = (&mut self.ended).await;
    }
}

impl Drop for Predecessor {
    fn drop(&mut self) {
        self.abort.notify_one();
    }
}

impl Peer {
    /// Creates a peer whose queue counts toward the node's total in `pending_bytes`.
    pub(super) fn new(pending_bytes: &Arc<AtomicUsize>, token: Option<String>) -> Self {
        Self { queue: Queue::counted(pending_bytes), token: token.map(Arc::from), ..Self::default() }
    }

    /// Replaces the token of the messages that are not queued yet.
    pub(super) fn set_token(&mut self, token: Option<String>) {
        self.token = token.map(Arc::from);
    }

    /// Switches to a new connection. Its task must hold the returned sender.
    pub(super) fn connect(&mut self, connection: u64) -> (Option<Predecessor>, oneshot::Sender<()>) {
        let (ends, ended) = oneshot::channel();
        let before = std::mem::take(&mut self.signals);
        before.work.notify_one();
        let ended = self.ended.replace(ended);
        self.connection = connection;
        self.stage = Stage::Open;
        self.handshake = Handshake::Pending(self.handshake.finish());
        self.queue.abandon();
        (ended.map(|ended| Predecessor { abort: before.abort, ended }), ends)
    }

    /// Returns `None` unless a message may bypass the queue, because that is empty.
    pub(super) fn direct_write(&self, body: &[u8]) -> Option<DirectWrite> {
        let is_idle = matches!(self.handshake, Handshake::Writing)
            && self.stage == Stage::Open
            && self.queue.bytes() == 0;
        self.channel.as_ref().filter(|_| is_idle)?.direct_write(body)
    }

    pub(super) fn is_carried_by(&self, channel: &Arc<Channel>) -> bool {
        self.channel.as_ref().is_some_and(|own| Arc::ptr_eq(own, channel))
    }

    /// Queues a message. Returns whether this overflowed the queue and disconnected the peer.
    pub(super) fn enqueue(&mut self, message: Outgoing<'_>) -> bool {
        match message {
            Outgoing::Short { from, to_id, name, body, trace } => self.append(from, to_id, name, body, trace),
            Outgoing::Encoded(message) => self.push(message),
        }
    }

    fn append(
        &mut self,
        from: &Upid,
        to_id: &str,
        name: &str,
        body: &[u8],
        trace: Option<TraceContext>,
    ) -> bool {
        let sender = match self.sender.take() {
            Some(sender) if sender.0 == *from => sender,
            _ => (from.clone(), from.to_string()),
        };
        let (text, token) = (sender.1.as_str(), self.token.clone());
        let headers = OptionalHeaders { trace, token: token.as_deref() };
        let bytes = message_bytes(text, to_id, name, body) + headers.token.map_or(0, str::len);
        let disconnected = self.add(bytes, |queue| {
            queue.append(bytes, |segment| append_message(segment, text, to_id, name, body, headers));
        });
        self.sender = Some(sender);
        disconnected
    }

    /// Like [`Peer::enqueue`], for an encoded message.
    pub(super) fn push(&mut self, message: Vec<u8>) -> bool {
        self.add(message.len(), |queue| queue.push(message))
    }

    fn add(&mut self, bytes: usize, add: impl FnOnce(&mut Queue)) -> bool {
        if self.stage == Stage::Aborted {
            return false;
        }
        if self.queue.bytes().saturating_add(bytes) > PENDING_BYTES_MAX {
            self.disconnect();
            return true;
        }
        let was_empty = self.queue.is_empty();
        add(&mut self.queue);
        if was_empty {
            self.signals.work.notify_one();
        }
        false
    }

    /// Discards the queue and aborts the connection.
    pub(super) fn disconnect(&mut self) {
        self.stage = Stage::Aborted;
        self.queue.clear();
        self.signals.abort.notify_one();
    }

    /// Returns whether any link or hook depends on the connection.
    pub(super) fn is_linked(&self) -> bool {
        self.has_local_links() || !self.remote_hooks.is_empty()
    }

    /// Returns whether a local process depends on the connection.
    pub(super) fn has_local_links(&self) -> bool {
        !(self.links.is_empty() && self.hooks.is_empty())
    }

    /// Notifies all waiters, links and hooks that the connection has closed.
    pub(super) fn end(mut self, cause: Failure) {
        for waiter in self.handshake.finish() {
            waiter.complete(Err(FutureError::Failed(cause.clone())));
        }
        self.has_capacity.notify_waiters();
        self.links.into_iter().for_each(|((pid, _), linker)| linker.exited(pid));
        call_hooks(self.hooks, &Exit::ConnectionLost);
        call_hooks(self.remote_hooks, &Exit::ConnectionLost);
    }

    pub(super) fn link(&mut self, pid: &Upid, linker: Arc<dyn AnyProcess>) -> Link {
        match self.links.entry((pid.clone(), linker.shared().upid().clone())) {
            Entry::Occupied(_) => Link::Known,
            Entry::Vacant(free) => {
                free.insert(linker);
                self.signals.work.notify_one(); // Cancel the idle timeout.
                Link::Set
            }
        }
    }
}
