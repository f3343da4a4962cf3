//! Typed requests and replies between nodes, carried by ordinary one-way messages.

pub(super) mod client;
pub(super) mod codec;
pub(super) mod error;
pub(super) mod remote_pid;
pub(super) mod server;
pub(super) mod wire;

use bytes::Bytes;

use crate::{DeadLetterReason, Node, Upid};
use wire::Message;

/// An encoded reply, or the reason that there is none.
type Outcome = Result<Bytes, error::AskError>;

/// The id under which a node sends requests and replies. No process has it.
const ID: &str = "__asks__";

impl Node {
    pub(crate) fn receive_ask_message(&self, from: Upid, id: &str, name: &str, body: Bytes) {
        match wire::decode(name, body) {
            Some((token, Message::Request(request))) => self.serve_ask(from, id, token, request),
            Some((token, Message::Cancel)) => self.cancel_incoming_ask(from.address(), token),
            Some((token, Message::Reply(outcome))) => {
                self.receive_reply(token, outcome);
            }
            None => self.dead_letter(
                &Upid::new(id, self.address()),
                Some((&from, name)),
                DeadLetterReason::Undecodable,
            ),
        }
    }

    fn send_ask_message(&self, to: &Upid, token: super::token::Token, message: &Message) {
        let (name, body) = wire::encode(token, message);
        self.send_raw(&Upid::new(ID, self.address()), to, name, body);
    }
}
