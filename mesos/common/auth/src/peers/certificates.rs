//! Checks of the client certificates that messages arrive with.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use libprocess::http::{Certificate, MessageOrigin};
use parking_lot::RwLock;

use super::PEERS_MAX;
use crate::{Bundle, Role};

#[derive(Debug)]
pub(super) struct Certificates {
    own_role: Role,
    own_principal: String,
    senders: RwLock<Senders>,
}

/// Two generations, so that making room keeps the certificates of messages that are still queued.
#[derive(Debug, Default)]
struct Senders {
    recent: HashMap<SocketAddr, Arc<Certificate>>,
    older: HashMap<SocketAddr, Arc<Certificate>>,
}

impl Certificates {
    pub(super) fn new(bundle: &Bundle) -> io::Result<Self> {
        let (own_role, principal) =
            Role::of(&bundle.certificate).ok_or(io::Error::other("the certificate has no role"))?;
        Ok(Self { own_role, own_principal: principal.to_owned(), senders: RwLock::default() })
    }

    /// Returns the sender's role and certificate if it may send this message.
    pub(super) fn check<'a>(
        &self,
        origin: &MessageOrigin<'a>,
    ) -> Result<(Role, &'a Certificate), &'static str> {
        let certificate = origin.certificate.ok_or("a message requires a client certificate")?;
        let allowed = Role::of(certificate).filter(|(role, _)| role.may_send(self.own_role, origin.name));
        let (role, principal) = allowed.ok_or("the certificate's role may not send this message")?;
        if !certificate.addresses.contains(&origin.from.address().ip().to_canonical()) {
            return Err("the certificate is not valid for the sender's address");
        }
        if (role, self.own_role) == (Role::Framework, Role::Framework) && principal != self.own_principal {
            return Err("the certificate belongs to another framework");
        }
        Ok((role, certificate))
    }

    /// Only a master trusts a certificate for that, and only an agent's, whose holder controls its host anyway.
    pub(super) fn proves_address(
        &self,
        own: SocketAddr,
        claimed: SocketAddr,
        certificate: &Certificate,
    ) -> bool {
        let ip = claimed.ip().to_canonical();
        let is_of_agent = matches!(Role::of(certificate), Some((Role::Agent, _)));
        // Every host has a loopback address, and another master on the agent's host is likely to have this port.
        let is_ambiguous = ip.is_loopback() && !own.ip().is_loopback() || claimed.port() == own.port();
        self.own_role == Role::Master && is_of_agent && certificate.addresses.contains(&ip) && !is_ambiguous
    }

    pub(super) fn remember(&self, node: SocketAddr, certificate: &Certificate) {
        if self.senders.read().recent.get(&node).is_some_and(|known| **known == *certificate) {
            return;
        }
        let mut senders = self.senders.write();
        if senders.recent.len() >= PEERS_MAX {
            senders.older = std::mem::take(&mut senders.recent);
        }
        senders.recent.insert(node, Arc::new(certificate.clone()));
    }

    pub(super) fn of(&self, node: SocketAddr) -> Option<Arc<Certificate>> {
        let senders = self.senders.read();
        senders.recent.get(&node).or(senders.older.get(&node)).cloned()
    }
}
