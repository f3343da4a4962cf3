//! The asks that a node has received and not yet answered.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;

use super::codec::{Codec, Request};
use super::error::AskError;
use super::raw::{Admission, RawRequest, Router};
use super::wire::{self, EncodedRequest};
use super::{Caller, Outcome};
use crate::future::Upstream;
use crate::pid::AnyProcess;
use crate::remote::token::Token;
use crate::runner::Body;
use crate::{Future, FutureError, Node, Process, Promise};

const IN_FLIGHT_MAX: usize = 1 << 16;

/// The handles that cancel the requests in flight.
#[derive(Default)]
pub(in crate::remote) struct IncomingAsks(Mutex<HashMap<(SocketAddr, Token), Upstream>>);

impl IncomingAsks {
    pub(super) fn is_empty(&self) -> bool {
        self.0.lock().is_empty()
    }
}

/// A request on its way to an actor. Dropping it replies with [`AskError::Abandoned`].
pub(crate) struct IncomingRequest {
    pub(super) name: Bytes,
    pub(super) payload: Bytes,
    runs_to_completion: bool,
    pub(super) reply: Promise<Outcome>,
    /// Held until the handler has finished.
    pub(super) admission: Option<Box<dyn Admission>>,
}

impl IncomingRequest {
    pub(crate) fn reject(self, error: AskError) {
        self.reply.set(Err(error));
    }

    /// Passes the request to the actor's handler, unless it has been canceled.
    pub(crate) fn dispatch<P: Process>(self, body: &mut Body<P>) {
        if self.reply.discard_requested() {
            return self.reply.discard();
        }
        if let Some(Err(error)) = self.admission.as_ref().map(|admission| admission.check()) {
            return self.reject(error);
        }
        let name = String::from_utf8_lossy(&self.name);
        match body.cx.request_handler(&name) {
            Some(handler) => handler(&mut body.process, &mut body.cx, self),
            None => self.reply.set(Err(AskError::NoHandler(name.into_owned()))),
        }
    }

    /// Decodes the request, and replies with the outcome of the future that `handler` returns.
    pub(crate) fn respond<Q: Request>(self, handler: impl FnOnce(Q) -> Future<Q::Reply>) {
        let encode = |reply| {
            <Q::Codec as Codec<Q::Reply>>::encode(&reply)
                .map(Bytes::from)
                .and_then(wire::payload)
                .map_err(AskError::InvalidReply)
        };
        match <Q::Codec as Codec<Q>>::decode(&self.payload) {
            Ok(request) => self.reply_with(handler(request).then(encode)),
            Err(cause) => self.reject(AskError::InvalidRequest(cause)),
        }
    }

    fn reply_with(self, outcome: Future<Outcome>) {
        let Self { reply, runs_to_completion, admission, .. } = self;
        if !runs_to_completion {
            reply.follow(&outcome);
        }
        outcome.on_any(move |outcome| {
            match outcome {
                Err(FutureError::Abandoned) => drop(reply), // A graceful shutdown counts this.
                outcome => reply.complete(outcome),
            }
            drop(admission);
        });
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
        in_flight.insert(key, cancel.clone());
        drop(in_flight);
        // A caller that has crashed sends no cancellation.
        let deadline = self.clock().after(request.timeout, move || cancel.discard());
        let node = self.downgrade();
        outcome.on_any(move |outcome| {
            let (_guard, is_late) = (guard, !deadline.cancel());
            let Some(node) = node.upgrade() else { return };
            node.remote().incoming.0.lock().remove(&key);
            let outcome = match outcome {
                Ok(outcome) => outcome,
                Err(FutureError::Failed(failure)) => Err(AskError::Failed(failure.to_string())),
                Err(_) if is_late => return, // The caller reports its own timeout.
                Err(_) => Err(AskError::Abandoned),
            };
            node.send_reply(&from, token, outcome);
        });
        let EncodedRequest { name, payload, runs_to_completion, timeout: _ } = request;
        let request = IncomingRequest { name, payload, runs_to_completion, reply, admission: None };
        match recipient {
            Recipient::Process(process) => process.request(request),
            Recipient::Router(router) => RawRequest(request).route(&router),
        }
    }

    pub(super) fn cancel_incoming_ask(&self, caller: SocketAddr, token: Token) {
        let cancel = self.remote().incoming.0.lock().get(&(caller, token)).cloned();
        if let Some(cancel) = cancel {
            cancel.discard();
        }
    }
}
