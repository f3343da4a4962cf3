//! The asks that a node has sent and that await a reply.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::FutureExt;
use parking_lot::Mutex;

use super::Outcome;
use super::error::AskError;
use super::wire::{self, EncodedRequest, IfGone, Message};
use crate::pid::Hook;
use crate::remote::peer::Peer;
use crate::remote::token::Token;
use crate::remote::{Owner, Purpose, Remote, Sockets, Transport};
use crate::{Future, Node, Promise, Upid};

/// Keyed by the number in the token.
#[derive(Default)]
pub(in crate::remote) struct OutgoingAsks(Mutex<BTreeMap<u64, PendingAsk>>);

struct PendingAsk {
    to: Upid,
    token: Token,
    promise: Promise<Outcome>,
}

/// Cancels an ask when dropped, unless it has completed.
struct CancelGuard<'a> {
    node: &'a Node,
    number: u64,
    /// Whether the other node is notified.
    sends_cancel: bool,
}

impl Drop for CancelGuard<'_> {
    fn drop(&mut self) {
        let remote = self.node.remote();
        if let Some(PendingAsk { to, token, .. }) = remote.remove_ask(self.number)
            && self.sends_cancel
        {
            self.node.send_ask_message(&to, token, &Message::Cancel);
        }
    }
}

impl Node {
    /// Sends a request and waits for its reply or the loss of the connection.
    pub(super) async fn ask_encoded(&self, to: &Upid, request: EncodedRequest) -> Outcome {
        let (number, (promise, reply)) = (self.next_number(), Promise::pair());
        let is_virtual = self.clock().is_test_clock() || self.runtime().is_own();
        let circumstances = is_virtual.then(|| (self.now().as_nanos(), to, &request.name, &request.payload));
        let token = self.remote().tokens.ask_token(number, circumstances);
        self.remote().outgoing.0.lock().insert(number, PendingAsk { to: to.clone(), token, promise });
        let _guard = CancelGuard { node: self, number, sends_cancel: request.if_gone != IfGone::Run };
        let node = self.downgrade();
        let disconnected = move |_| {
            if let Some(node) = node.upgrade() {
                node.complete_ask(number, Err(AskError::ConnectionLost));
            }
        };
        let request = Message::Request(request);
        let mut connected = None;
        if to.address() == self.address() {
            self.send_ask_message(to, token, &request);
        } else if let Some(sockets) = self.remote().sockets_without_faults() {
            let (name, body) = wire::encode(token, &request);
            connected = self.send_request(sockets, to, (name, &body), (number, Box::new(disconnected)))?;
        } else if self.remote().watch(to.address(), number, Owner::Local, Box::new(disconnected)) {
            self.send_ask_message(to, token, &request);
        }
        let outcome = reply.await.unwrap_or(Err(AskError::ConnectionLost));
        match connected.filter(|_| outcome.is_err()).and_then(FutureExt::now_or_never) {
            Some(Err(cause)) => Err(AskError::NotSent(cause.to_string())),
            _ => outcome,
        }
    }

    /// Registers the hook and sends under one lock, so that both belong to the same connection. May return a future that
    /// fails if that connection is never established.
    fn send_request(
        &self,
        sockets: &Arc<Sockets>,
        to: &Upid,
        (name, body): (&str, &[u8]),
        (number, hook): (u64, Hook),
    ) -> Result<Option<Future<()>>, AskError> {
        if sockets.duplex.is_some() && self.remote().outgoing.0.lock().len() == 1 {
            let mut peers = sockets.peers.lock();
            if let Some(peer) = peers.by_address.get_mut(&to.address())
                && let Some(direct) = peer.direct_write(body)
            {
                peer.hooks.insert(number, hook);
                drop(peers);
                direct.write(to.id(), name, body);
                return Ok(None);
            }
        }
        let prepare = |peer: &mut Peer| {
            peer.hooks.insert(number, hook);
            Some(peer.handshake.wait())
        };
        let sent = sockets.send(Purpose::Link, self.asks_pid(), to, name, body, prepare);
        sent.ok_or_else(|| {
            self.remote().remove_ask(number);
            AskError::NotSent("this node cannot open another connection".to_owned())
        })
    }

    /// Fails the asks for which a custom network could not connect.
    pub(in crate::remote) fn fail_unsent_asks(&self, numbers: &[u64]) {
        // A rule may have delayed a request, which is then still going to be sent.
        if self.remote().faults.is_some() {
            return;
        }
        for number in numbers {
            let cause = "the connection could not be established".to_owned();
            self.complete_ask(*number, Err(AskError::NotSent(cause)));
        }
    }

    /// Completes the ask that has this token, if there is one.
    pub(super) fn receive_reply(&self, token: Token, outcome: Outcome) {
        let number = (token >> 64) as u64;
        let is_expected = self.remote().outgoing.0.lock().get(&number).is_some_and(|ask| ask.token == token);
        if is_expected {
            self.complete_ask(number, outcome);
        }
    }

    fn complete_ask(&self, number: u64, outcome: Outcome) {
        if let Some(PendingAsk { promise, .. }) = self.remote().remove_ask(number) {
            promise.set(outcome);
        }
    }
}

impl Remote {
    pub(super) fn sockets_without_faults(&self) -> Option<&Arc<Sockets>> {
        match &self.transport {
            Transport::Sockets(sockets) if self.faults.is_none() => Some(sockets),
            Transport::Sockets(_) | Transport::Custom(_) => None,
        }
    }

    fn remove_ask(&self, number: u64) -> Option<PendingAsk> {
        let ask = self.outgoing.0.lock().remove(&number)?;
        self.unwatch(ask.to.address(), number);
        Some(ask)
    }

    /// Fails the pending asks of a node that is shutting down.
    pub(crate) fn fail_asks(&self) {
        self.routers.clear();
        let numbers: Vec<_> = self.outgoing.0.lock().keys().copied().collect();
        numbers.into_iter().for_each(|number| drop(self.remove_ask(number)));
    }
}
