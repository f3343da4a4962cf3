//! What a node asks of its connections to other nodes.

use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;

use super::{Remote, Transport, is_ask_message};
use crate::node::{Attachment, Step};
use crate::pid::{AnyProcess, Hook, Link};
use crate::{Node, Upid};

impl Attachment for Remote {
    fn send(&self, from: &Upid, to: &Upid, name: &str, body: &[u8]) {
        self.send_via(None, from, to, name, body);
    }

    fn receive(&self, node: &Node, from: &Upid, id: &str, name: &str, body: Bytes) -> bool {
        node.receive(from, id, name, body)
    }

    fn intercept(&self, node: &Node, from: &Upid, id: &str, name: &str, body: &Bytes) -> bool {
        if !is_ask_message(name) {
            return false;
        }
        node.receive_ask_message(from.clone().into(), id, name, body.clone());
        true
    }

    fn link(&self, pid: &Upid, linker: Arc<dyn AnyProcess>) -> Link {
        match &self.transport {
            Transport::Sockets(sockets) => sockets.link(pid, linker),
            Transport::Custom(custom) => custom.link(pid, linker),
        }
    }

    fn unlink(&self, pid: &Upid, linker: &Upid) {
        match &self.transport {
            Transport::Sockets(sockets) => sockets.unlink(pid, linker),
            Transport::Custom(custom) => custom.unlink(pid, linker),
        }
    }

    fn monitor(&self, node: &Node, pid: &Upid, number: u64, hook: Hook) -> bool {
        node.watch_remote(pid, number, hook)
    }

    fn demonitor(&self, node: &Node, address: SocketAddr, number: u64) {
        node.unwatch_remote(address, number);
    }

    fn abandon(&self) {
        self.fail_asks();
    }

    fn flush(&self) -> Step<'_> {
        Box::pin(async {
            match &self.transport {
                Transport::Sockets(sockets) => sockets.close().await,
                Transport::Custom(custom) => custom.close(),
            }
        })
    }
}
