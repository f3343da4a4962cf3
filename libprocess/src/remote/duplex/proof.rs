//! Decides when an incoming connection may carry the messages for the address that it claims.
//!
//! There are three proofs:
//!
//! * The access policy vouches for the connection's certificate. A certificate names hosts, not ports, so this
//!   proof is withdrawn as soon as another node appears at the address. This node then connects to it.
//! * The connection shows the secret that this node has sent to that address. Each node returns the secret of an
//!   incoming connection on its own connection to the claimed address, so only the real owner learns it. If both
//!   nodes have a connection, the one with the greater address gives up its own.
//! * The connection has the secret and the identity of a proven one, which it replaces.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use super::wire::{Control, Offer, Secret};
use super::{Channel, Side};
use crate::http::Certificate;
use crate::remote::{Peers, Sockets};

/// What TLS knows about the other end of a connection.
#[derive(Clone, Default)]
pub(super) struct Identity {
    pub(super) is_encrypted: bool,
    /// The certificate, if it has been verified.
    pub(super) certificate: Option<Arc<Certificate>>,
}

impl Identity {
    /// Compares the subjects, which a renewal keeps.
    fn matches(&self, other: &Self) -> bool {
        self.is_encrypted == other.is_encrypted
            && match (&self.certificate, &other.certificate) {
                (Some(own), Some(other)) => has_same_subject(own, other),
                (own, other) => own.is_none() && other.is_none(),
            }
    }
}

fn has_same_subject(one: &Certificate, other: &Certificate) -> bool {
    one.common_name == other.common_name
        && one.organizational_unit == other.organizational_unit
        && one.hostnames == other.hostnames
        && one.addresses == other.addresses
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Proof {
    Certificate,
    Secret,
}

/// The incoming duplex connections of a node, by the address that they claim.
#[derive(Default)]
pub(in crate::remote) struct Incoming {
    /// The newest connection for each address, proven or not.
    claims: HashMap<SocketAddr, Arc<Channel>>,
    proven: HashMap<SocketAddr, (Arc<Channel>, Proof)>,
}

impl Incoming {
    pub(in crate::remote) fn proven(&self, address: SocketAddr) -> Option<&Arc<Channel>> {
        self.proven.get(&address).map(|(channel, _)| channel).filter(|channel| channel.is_open())
    }

    pub(in crate::remote) fn proven_count(&self) -> usize {
        self.proven.len()
    }

    /// Stops using the proven connection for new messages, and returns it.
    pub(in crate::remote) fn withdraw(&mut self, address: SocketAddr) -> Option<Arc<Channel>> {
        self.proven.remove(&address).map(|(channel, _)| channel)
    }

    pub(super) fn forget(&mut self, channel: &Arc<Channel>) {
        if self.claims.get(&channel.address).is_some_and(|known| Arc::ptr_eq(known, channel)) {
            self.claims.remove(&channel.address);
        }
        if self.proven.get(&channel.address).is_some_and(|(known, _)| Arc::ptr_eq(known, channel)) {
            self.proven.remove(&channel.address);
        }
    }
}

impl Peers {
    /// Returns the channel that carries the messages to an address, or did so before the pending reconnection.
    pub(in crate::remote) fn carrier(&self, address: SocketAddr) -> Option<&Arc<Channel>> {
        self.by_address.get(&address)?.channel.as_ref()
    }

    /// Records a proof. A task that is still connecting takes the channel instead.
    fn prove(&mut self, channel: &Arc<Channel>, proof: Proof) {
        let replaced = self.incoming.proven.insert(channel.address, (Arc::clone(channel), proof));
        if let Some((replaced, _)) = replaced.filter(|(replaced, _)| replaced.side != channel.side) {
            replaced.abort();
        }
        if let Some(peer) = self.by_address.get(&channel.address) {
            peer.signals.work.notify_one();
        }
    }
}

impl Sockets {
    /// Registers an incoming connection.
    pub(super) fn accepted(self: &Arc<Self>, own: SocketAddr, channel: &Arc<Channel>, offer: &Offer) {
        let address = channel.address;
        let policy = self.policy.as_ref().zip(channel.identity.certificate.as_ref());
        let is_vouched_for = policy.is_some_and(|(policy, shown)| policy.proves_address(own, address, shown));
        let mut peers = self.peers.lock();
        peers.incoming.claims.insert(address, Arc::clone(channel));
        if let Some(outgoing) = peers.carrier(address).filter(|it| it.side == Side::Outgoing && it.is_open())
        {
            if offer.replaces.is_some_and(|secret| self.confirms(outgoing, channel, secret)) {
                peers.prove(channel, Proof::Secret);
                self.replace_connection(&mut peers, address);
            } else {
                outgoing.send(Control::Confirm(offer.secret));
            }
            return;
        }
        match peers.incoming.proven.get(&address).cloned() {
            Some((known, proof))
                if known.side == channel.side && known.identity.matches(&channel.identity) =>
            {
                peers.prove(channel, proof);
                if peers.carrier(address).is_some_and(|carrier| Arc::ptr_eq(carrier, &known)) {
                    self.replace_connection(&mut peers, address);
                } else {
                    known.close();
                }
            }
            // Either the node has restarted, or one of the two is an impostor.
            Some((known, Proof::Certificate)) if is_vouched_for => {
                peers.incoming.withdraw(address);
                known.abort();
            }
            // If the node has restarted, this makes its host reset the old connection.
            Some((known, _)) => known.send(Control::Heartbeat),
            None if is_vouched_for => peers.prove(channel, Proof::Certificate),
            None => {}
        }
    }

    /// Returns whether `secret` proves that an incoming connection leads to the same node as an outgoing one.
    fn confirms(&self, outgoing: &Channel, incoming: &Channel, secret: Secret) -> bool {
        let expected = self.duplex.as_ref().map(|duplex| duplex.secret_for(outgoing.address));
        // The comparison of 128-bit integers takes constant time.
        expected == Some(secret) && outgoing.identity.matches(&incoming.identity)
    }

    /// Handles a secret that has arrived on an incoming connection.
    pub(super) fn confirm(self: &Arc<Self>, own: SocketAddr, channel: &Arc<Channel>, secret: Secret) {
        let mut peers = self.peers.lock();
        let outgoing = peers.carrier(channel.address).filter(|it| it.side == Side::Outgoing && it.is_open());
        if !outgoing.is_some_and(|outgoing| self.confirms(outgoing, channel, secret)) {
            return;
        }
        peers.prove(channel, Proof::Secret);
        if own > channel.address {
            self.replace_connection(&mut peers, channel.address);
        }
    }

    /// Returns the secret of the newest claim to an address on the outgoing connection that has become duplex.
    pub(super) fn return_secret(&self, outgoing: &Channel) {
        let claim = self.peers.lock().incoming.claims.get(&outgoing.address).map(|claim| claim.side);
        if let Some(Side::Incoming(secret)) = claim {
            outgoing.send(Control::Confirm(secret));
        }
    }

    /// Withdraws a proof by certificate when the policy accepts a message from that address with another one.
    pub(super) fn heard_from(&self, address: SocketAddr, certificate: &Certificate) {
        let mut peers = self.peers.lock();
        let Some((known, Proof::Certificate)) = peers.incoming.proven.get(&address) else { return };
        let is_same = known.identity.certificate.as_ref().is_some_and(|it| has_same_subject(it, certificate));
        if !is_same && certificate.addresses.contains(&address.ip().to_canonical()) {
            known.abort();
            peers.incoming.withdraw(address);
        }
    }
}
