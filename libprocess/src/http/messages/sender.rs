//! The cached sender of a connection's messages.

use std::net::SocketAddr;

use crate::Upid;
use crate::http::messages::message;

/// The sender of the previous message, which usually sends the next one too.
pub(super) struct Sender {
    text: String,
    pid: Upid,
    from_peer: bool,
}

impl Default for Sender {
    fn default() -> Self {
        Self { text: String::new(), pid: Upid::nobody(), from_peer: false }
    }
}

impl Sender {
    /// Sets the sender from the PID in a message received from `peer`. Returns whether it is on a different
    /// node than the previous sender.
    pub(super) fn update(&mut self, text: &str, peer: SocketAddr) -> bool {
        if text == self.text {
            return false;
        }
        self.text.clear();
        self.text.push_str(text);
        let before = std::mem::replace(&mut self.pid, text.parse().unwrap_or_else(|_| Upid::nobody()));
        self.from_peer = message::is_from_peer(text, peer);
        self.pid.address() != before.address()
    }

    pub(super) fn pid(&self) -> &Upid {
        &self.pid
    }

    /// Returns whether the sender's PID contains the peer's IP address.
    pub(super) fn is_from_peer(&self) -> bool {
        self.from_peer
    }
}
