//! The asks that a node has sent and that await a reply.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use super::Outcome;
use super::error::AskError;
use super::wire::{EncodedRequest, Message};
use crate::remote::token::Token;
use crate::remote::{Owner, Remote};
use crate::{Node, Promise, Upid};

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
        let is_virtual = self.clock().tracks() || self.runtime().is_own();
        let circumstances = is_virtual.then(|| (self.now().as_nanos(), to, &request.name, &request.payload));
        let token = self.remote().tokens.ask_token(number, circumstances);
        self.remote().outgoing.0.lock().insert(number, PendingAsk { to: to.clone(), token, promise });
        let _guard = CancelGuard { node: self, number, sends_cancel: !request.runs_to_completion };
        let node = self.downgrade();
        let disconnected = move |_| {
            if let Some(node) = node.upgrade() {
                node.complete_ask(number, Err(AskError::ConnectionLost));
            }
        };
        if to.address() == self.address()
            || self.remote().watch(to.address(), number, Owner::Local, Box::new(disconnected))
        {
            self.send_ask_message(to, token, &Message::Request(request));
        }
        reply.await.unwrap_or(Err(AskError::ConnectionLost))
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
    fn remove_ask(&self, number: u64) -> Option<PendingAsk> {
        let ask = self.outgoing.0.lock().remove(&number)?;
        self.unwatch(ask.to.address(), number);
        Some(ask)
    }

    /// Fails the pending asks of a node that is shutting down.
    pub(crate) fn fail_asks(&self) {
        let numbers: Vec<_> = self.outgoing.0.lock().keys().copied().collect();
        numbers.into_iter().for_each(|number| drop(self.remove_ask(number)));
    }
}
