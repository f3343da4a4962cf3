//! The asks that a node has received and not yet answered.

use std::borrow::Cow;
use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use libprocess_stout::Time;
use parking_lot::Mutex;

use super::codec::{Codec, Request};
use super::error::AskError;
use super::raw::{Admission, RawRequest, Router};
use super::wire::{self, EncodedRequest, IfGone};
use super::{Caller, Outcome};
use crate::context::{NamedRequest, RequestRefusal};
use crate::future::Upstream;
use crate::pid::AnyProcess;
use crate::remote::Owner;
use crate::remote::duplex::Channel;
use crate::remote::token::Token;
use crate::{Context, Future, FutureError, Node, Process, Promise};

const IN_FLIGHT_MAX: usize = 1 << 16;

/// The requests in flight.
#[derive(Default)]
pub(in crate::remote) struct IncomingAsks(Mutex<HashMap<(SocketAddr, Token), InFlight>>);

struct InFlight {
    cancel: Upstream,
    /// The duplex connection whose loss cancels the request.
    via: Option<Arc<Channel>>,
}

impl IncomingAsks {
    pub(super) fn is_empty(&self) -> bool {
        self.0.lock().is_empty()
    }
}

/// A request on its way to an actor. Dropping it replies with [`AskError::Abandoned`].
pub(crate) struct IncomingRequest {
    pub(super) name: Bytes,
    pub(super) payload: Bytes,
    if_gone: IfGone,
    pub(super) deadline: Time,
    pub(in crate::remote) reply: Promise<Outcome>,
    /// Present if a router has received the request.
    pub(super) routed: Option<Routed>,
}

/// What waits for a routed request.
pub(super) struct Routed {
    pub(super) admission: Option<Box<dyn Admission>>,
    _shutdown: crate::node::InFlight,
}

/// When the future that a handler returns completes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::remote) enum Replies {
    /// Before the actor takes its next message.
    InTurn,
    AnyTime,
}

impl Routed {
    /// Holds this until the handler and its async continuations have returned, and then while a caller waits for a
    /// reply that the stop hooks will not send. Dropping the result ends the latter.
    fn defer<P: Process>(self, cx: &mut Context<P>, reply: &Promise<Outcome>) -> impl Send + use<P> {
        let routed = Arc::new(Mutex::new(self));
        cx.drop_after_async_handlers(Arc::clone(&routed));
        let for_caller = Arc::new(Mutex::new((!P::REPLIES_WHEN_STOPPING).then_some(routed)));
        let released = Arc::clone(&for_caller);
        reply.on_discard(move || {
            let _routed = released.lock().take();
        });
        for_caller
    }
}

impl IncomingRequest {
    pub(crate) fn reject(self, error: AskError) {
        self.reply.set(Err(error));
    }

    /// Decodes the request, and replies with the outcome of the future that `handler` returns.
    pub(in crate::remote) fn respond<P: Process, Q: Request>(
        mut self,
        cx: &mut Context<P>,
        replies: Replies,
        handler: impl FnOnce(&mut Context<P>, Q) -> Future<Q::Reply>,
    ) {
        let encode = |reply| {
            <Q::Codec as Codec<Q::Reply>>::encode(&reply)
                .map(Bytes::from)
                .and_then(wire::payload)
                .map_err(AskError::InvalidReply)
        };
        let request = match <Q::Codec as Codec<Q>>::decode(&self.payload) {
            Ok(request) => request,
            Err(cause) => return self.reject(AskError::InvalidRequest(cause)),
        };
        let is_interruptible = match self.if_gone {
            IfGone::Skip => Q::CANCEL_ON_DROP,
            IfGone::Interrupt => true,
            IfGone::Run => false,
        };
        let reply = handler(cx, request);
        let pending = reply.is_pending().then(|| cx.pending_reply(Some(self.reply.downgrade())));
        let is_deferred = replies == Replies::AnyTime && pending.is_some();
        let deferred = self.routed.take_if(|_| is_deferred).map(|routed| routed.defer(cx, &self.reply));
        let reply = if is_interruptible { reply } else { reply.uninterrupted() };
        self.reply_with(reply, encode, (pending, deferred));
    }

    /// Unlike [`Future::then`], this also sends a result that follows a cancellation, whose caller may still be there.
    /// The guards are dropped afterward.
    fn reply_with<R: Send + 'static>(
        self,
        outcome: Future<R>,
        encode: fn(R) -> Outcome,
        guards: impl Send + 'static,
    ) {
        let Self { reply, routed, .. } = self;
        reply.follow(&outcome);
        outcome.on_any(move |outcome| {
            match outcome {
                Err(FutureError::Abandoned) => drop(reply), // A graceful shutdown counts this.
                outcome => reply.complete(outcome.map(encode)),
            }
            drop((guards, routed));
        });
    }
}

pub(super) fn canceled_while_queued() -> AskError {
    AskError::NotSent("it was canceled while it was queued".to_owned())
}

impl NamedRequest for IncomingRequest {
    fn name(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.name)
    }

    fn admit(self: Box<Self>) -> Option<Box<dyn NamedRequest>> {
        let admitted = match self.routed.as_ref().and_then(|routed| routed.admission.as_ref()) {
            _ if self.reply.discard_requested() => Err(canceled_while_queued()),
            Some(admission) => admission.check(),
            None => Ok(()),
        };
        if let Err(error) = admitted {
            self.reject(error);
            return None;
        }
        Some(self)
    }

    fn refuse(self: Box<Self>, reason: RequestRefusal) {
        let error = match reason {
            RequestRefusal::MailboxFull => AskError::Overloaded,
            RequestRefusal::NoHandler => AskError::NoHandler(self.name().into_owned()),
        };
        self.reject(error);
    }
}

/// What handles the requests for an id.
enum Recipient {
    Process(Arc<dyn AnyProcess>),
    Router(Router),
}

impl Node {
    pub(super) fn serve_ask(&self, from: Caller, id: &str, token: Token, request: EncodedRequest) {
        let reject = |error| self.send_reply(&from, token, Err(error));
        let recipient = self.process(id).map(Recipient::Process);
        let recipient = recipient.or_else(|| self.remote().routers.get(id).map(Recipient::Router));
        // A handover that waits for the HTTP requests does not wait for deferred replies, and thus not for these.
        let is_exempt = matches!(recipient, Some(Recipient::Router(_))) && self.is_handover_pending();
        let guard = if is_exempt { self.reply_in_flight() } else { self.in_flight() };
        let is_from_other_node = from.via.is_some() || from.pid.address() != self.address();
        if !is_exempt && is_from_other_node && self.is_draining() {
            return reject(AskError::ShuttingDown);
        }
        let Some(recipient) = recipient else { return reject(AskError::NoSuchProcess) };
        let (key, (reply, outcome)) = ((from.pid.address(), token), Promise::reply());
        let Some(cancel) = outcome.upstream() else { return };
        let mut in_flight = self.remote().incoming.0.lock();
        if in_flight.contains_key(&key) {
            return; // A duplicate.
        }
        if in_flight.len() >= IN_FLIGHT_MAX {
            drop(in_flight);
            return reject(AskError::Overloaded);
        }
        let needs_caller = request.if_gone != IfGone::Run;
        let via = from.via.clone().filter(|_| needs_caller);
        in_flight.insert(key, InFlight { cancel: cancel.clone(), via });
        drop(in_flight);
        let watch = (needs_caller && is_from_other_node && from.via.is_none())
            .then(|| self.cancel_on_disconnect(from.pid.address(), cancel.clone()));
        // The connection of a caller that hangs or has lost power may never break.
        let deadline = self.clock().after(request.timeout, move || cancel.discard());
        let (guard, routed) = match recipient {
            Recipient::Process(_) => (Some(guard), None),
            Recipient::Router(_) => (None, Some(Routed { admission: None, _shutdown: guard })),
        };
        let node = self.downgrade();
        outcome.on_any(move |outcome| {
            let (_guard, is_late) = (guard, !deadline.cancel());
            let Some(node) = node.upgrade() else { return };
            node.remote().incoming.0.lock().remove(&key);
            let outcome = match outcome {
                Ok(outcome) => outcome,
                Err(FutureError::Failed(failure)) => Err(AskError::Failed(failure.to_string())),
                Err(_) => Err(AskError::Abandoned),
            };
            // The caller reports its own timeout.
            if !(is_late && matches!(outcome, Err(AskError::Abandoned | AskError::NotSent(_)))) {
                node.send_reply(&from, token, outcome);
            }
            if let Some(number) = watch {
                node.remote().unwatch(from.pid.address(), number);
            }
        });
        let EncodedRequest { name, payload, if_gone, timeout } = request;
        let deadline = self.now() + timeout;
        let request = IncomingRequest { name, payload, if_gone, deadline, reply, routed };
        match recipient {
            Recipient::Process(process) => process.request(Box::new(request)),
            Recipient::Router(router) => RawRequest(request).route(&router),
        }
    }

    /// Watches the connection that will carry the reply. Returns the number of the hook.
    fn cancel_on_disconnect(&self, caller: SocketAddr, cancel: Upstream) -> u64 {
        let number = self.next_number();
        self.remote().watch(caller, number, Owner::Remote, Box::new(move |_| cancel.discard()));
        number
    }

    pub(super) fn cancel_incoming_ask(&self, caller: SocketAddr, token: Token) {
        let cancel = self.remote().incoming.0.lock().get(&(caller, token)).map(|ask| ask.cancel.clone());
        if let Some(cancel) = cancel {
            cancel.discard();
        }
    }

    /// Cancels the requests that have arrived on a connection that has broken.
    pub(in crate::remote) fn cancel_incoming_asks_via(&self, broken: &Arc<Channel>) {
        let is_affected = |ask: &&InFlight| ask.via.as_ref().is_some_and(|via| Arc::ptr_eq(via, broken));
        let in_flight = self.remote().incoming.0.lock();
        let cancels: Vec<_> = in_flight.values().filter(is_affected).map(|ask| ask.cancel.clone()).collect();
        drop(in_flight);
        cancels.iter().for_each(Upstream::discard);
    }
}
