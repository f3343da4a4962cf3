//! Typed requests and replies between nodes, carried by ordinary one-way messages.

pub(super) mod client;
pub(super) mod codec;
pub(super) mod error;
pub(super) mod raw;
pub(super) mod remote_pid;
pub(super) mod server;
pub(super) mod wire;

use std::sync::Arc;

use bytes::Bytes;

use super::duplex::Channel;
use super::token::Token;
use crate::{DeadLetterReason, Node, Upid};
use wire::Message;

/// An encoded reply, or the reason that there is none.
type Outcome = Result<Bytes, error::AskError>;

/// The id under which a node sends requests and replies. No process has it.
pub(super) const ID: &str = "__asks__";

/// The sender of a request, and the duplex connection on which it has arrived, if any.
pub(crate) struct Caller {
    pub(super) pid: Upid,
    pub(super) via: Option<Arc<Channel>>,
}

impl From<Upid> for Caller {
    fn from(pid: Upid) -> Self {
        Self { pid, via: None }
    }
}

impl Node {
    pub(crate) fn receive_ask_message(&self, from: Caller, id: &str, name: &str, body: Bytes) {
        match wire::decode(name, body) {
            Some((token, Message::Request(request))) => self.serve_ask(from, id, token, request),
            Some((token, Message::Cancel)) => self.cancel_incoming_ask(from.pid.address(), token),
            Some((token, Message::Reply(outcome))) => {
                self.receive_reply(token, outcome);
            }
            None => self.dead_letter(
                &Upid::new(id, self.address()),
                Some((&from.pid, name)),
                DeadLetterReason::Undecodable,
            ),
        }
    }

    /// Returns the sender of this node's requests and replies.
    fn asks_pid(&self) -> &Upid {
        self.remote().asks_pid.get_or_init(|| Upid::new(ID, self.address()))
    }

    fn send_ask_message(&self, to: &Upid, token: Token, message: &Message) {
        let (name, body) = wire::encode(token, message);
        self.send_raw(self.asks_pid(), to, name, body);
    }

    fn send_reply(&self, to: &Caller, token: Token, outcome: Outcome) {
        let reply = Message::Reply(outcome);
        let Some(via) = &to.via else { return self.send_ask_message(&to.pid, token, &reply) };
        let (name, body) = wire::encode(token, &reply);
        let remote = self.remote();
        let sockets = remote.sockets_without_faults().filter(|_| remote.incoming.is_empty());
        match sockets.and_then(|sockets| sockets.direct_reply(via, &body)) {
            Some(direct) => direct.write(to.pid.id(), name, &body),
            None => remote.send_via(Some(via), self.asks_pid(), &to.pid, name, &body),
        }
    }
}
