//! Which messages pass the gate, and how the daemon connects to their senders.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::sync::Arc;

use futures::future::OptionFuture;
use libprocess::http::{AccessPolicy, MessageOrigin, Reach, Verdict};

use super::Gate;
use crate::network::is_on_this_machine;

/// The number of remembered peers at which older entries are dropped.
const PEERS_MAX: usize = 1 << 18;

/// The nodes whose latest message was admitted without a certificate, in two generations.
#[derive(Debug, Default)]
pub(super) struct PlainPeers {
    recent: HashSet<SocketAddr>,
    older: HashSet<SocketAddr>,
}

impl Gate {
    /// Judges a message. Returns `None` if it has no certificate and the daemon is open.
    pub(crate) fn check_message(
        self: &Arc<Self>,
        own: SocketAddr,
        origin: &MessageOrigin<'_>,
    ) -> Option<Verdict> {
        if let Some(membership) = origin.certificate.and(self.membership()) {
            let verdict = membership.peers.check_message(own, origin);
            if matches!(verdict, Verdict::Accept) {
                self.forget_plain(origin.from.address());
            }
            if self.is_closed() || !matches!(verdict, Verdict::Reject(_)) {
                return Some(verdict);
            }
        }
        if !self.is_closed() {
            self.note_sender(origin);
            return None;
        }
        Some(self.judge_by_connection(origin))
    }

    fn judge_by_connection(self: &Arc<Self>, origin: &MessageOrigin<'_>) -> Verdict {
        let (sender, is_forwarded) = (origin.from.address(), origin.is_forwarded);
        let caller = self.lookup(origin.connection).and_then(|lookup| lookup.peek());
        let as_executor =
            || self.executor_sender(origin.connection, sender, origin.name).filter(|_| !is_forwarded);
        if caller.is_some_and(|caller| caller.is_admitted(is_forwarded))
            || origin
                .token
                .is_some_and(|token| self.is_owner_secret(origin.connection.peer, token.as_bytes()))
            || as_executor().is_some_and(|admission| matches!(admission.peek(), Some(Some(_))))
        {
            self.expect_plain(sender);
            return Verdict::Accept;
        }
        let (gate, from, name) = (Arc::clone(self), origin.from.clone(), origin.name.to_owned());
        let (caller, as_executor) = (self.caller(origin.connection), as_executor().cloned());
        Verdict::Pending(Box::pin(async move {
            let caller = caller.await;
            if !caller.is_admitted(is_forwarded) && OptionFuture::from(as_executor).await.flatten().is_none()
            {
                mesos_auth::log_rejection(&from, &name, caller.advice());
                return Err(caller.advice());
            }
            gate.expect_plain(sender);
            Ok(())
        }))
    }

    /// Notes that the node at an address has no certificate.
    pub fn expect_plain(&self, node: SocketAddr) {
        if self.plain_peers.read().recent.contains(&node) {
            return;
        }
        let mut peers = self.plain_peers.write();
        if peers.recent.len() >= PEERS_MAX {
            peers.older = std::mem::take(&mut peers.recent);
        }
        peers.recent.insert(node);
    }

    fn forget_plain(&self, node: SocketAddr) {
        if self.is_plain(node) {
            let mut peers = self.plain_peers.write();
            peers.recent.remove(&node);
            peers.older.remove(&node);
        }
    }

    pub(crate) fn is_plain(&self, node: SocketAddr) -> bool {
        let peers = self.plain_peers.read();
        peers.recent.contains(&node) || peers.older.contains(&node)
    }

    /// Returns how a member connects to an address. It falls back to plain text only where it would admit that itself.
    pub(crate) fn reach(&self, to: SocketAddr) -> Reach {
        let is_local = is_on_this_machine(to.ip());
        if self.is_plain(to) || is_local && mesos_os::owns_every_daemon() {
            Reach::Plain
        } else if is_local || !self.is_closed() || self.trusts(to.ip()) {
            Reach::Either
        } else {
            Reach::Encrypted
        }
    }
}
