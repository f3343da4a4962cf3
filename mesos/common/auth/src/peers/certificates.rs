//! Checks of the client certificates that messages arrive with.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;

use libprocess::http::MessageOrigin;
use parking_lot::RwLock;

use super::PEERS_MAX;
use crate::{Bundle, Role};

#[derive(Debug)]
pub(super) struct Certificates {
    own_role: Role,
    own_principal: String,
    principals: RwLock<Principals>,
}

/// Two generations, so that making room keeps the principals of messages that are still queued.
#[derive(Debug, Default)]
struct Principals {
    recent: HashMap<SocketAddr, String>,
    older: HashMap<SocketAddr, String>,
}

impl Certificates {
    pub(super) fn new(bundle: &Bundle) -> io::Result<Self> {
        let (own_role, principal) =
            Role::of(&bundle.certificate).ok_or(io::Error::other("the certificate has no role"))?;
        Ok(Self { own_role, own_principal: principal.to_owned(), principals: RwLock::default() })
    }

    /// Returns the sender's role and principal if it may send this message.
    pub(super) fn check<'a>(&self, origin: &MessageOrigin<'a>) -> Result<(Role, &'a str), &'static str> {
        let certificate = origin.certificate.ok_or("a message requires a client certificate")?;
        let allowed = Role::of(certificate).filter(|(role, _)| role.may_send(self.own_role, origin.name));
        let (role, principal) = allowed.ok_or("the certificate's role may not send this message")?;
        if !certificate.addresses.contains(&origin.from.address().ip().to_canonical()) {
            return Err("the certificate is not valid for the sender's address");
        }
        if (role, self.own_role) == (Role::Framework, Role::Framework) && principal != self.own_principal {
            return Err("the certificate belongs to another framework");
        }
        Ok((role, principal))
    }

    pub(super) fn remember(&self, node: SocketAddr, principal: &str) {
        if self.principals.read().recent.get(&node).is_some_and(|known| known == principal) {
            return;
        }
        let mut principals = self.principals.write();
        if principals.recent.len() >= PEERS_MAX {
            principals.older = std::mem::take(&mut principals.recent);
        }
        principals.recent.insert(node, principal.to_owned());
    }

    pub(super) fn principal(&self, node: SocketAddr) -> Option<String> {
        let principals = self.principals.read();
        principals.recent.get(&node).or(principals.older.get(&node)).cloned()
    }
}
