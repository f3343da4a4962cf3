//! The credential with which an owner gets in where the system does not identify connections, as on Windows.
//!
//! Each start of a daemon has a new one, so a program that listens on a stopped daemon's port learns nothing of use.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use libprocess::Node;
use libprocess::http::header::HeaderValue;
use libprocess::http::{Request, basic_authorization, basic_credentials};
use mesos_auth::{Credentials, crypto, random_secret};

use super::Gate;
use crate::network::is_on_this_machine;

const PRINCIPAL: &str = "owner";

/// A secret and its file, which is removed with it.
pub(super) struct OwnerCredential {
    secret: String,
    file: PathBuf,
}

impl OwnerCredential {
    fn create(directory: &Path, port: u16) -> io::Result<Self> {
        super::create_directory(directory)?;
        let created = Self { secret: random_secret()?, file: directory.join(port.to_string()) };
        stout::fs::write_atomic(&created.file, format!("{PRINCIPAL} {}\n", created.secret).as_bytes())?;
        Ok(created)
    }

    fn admits(&self, peer: SocketAddr, secret: &[u8]) -> bool {
        crypto::equal(&self.secret, secret) && is_on_this_machine(peer.ip())
    }
}

impl Drop for OwnerCredential {
    fn drop(&mut self) {
        // A file that stays is of no use to anyone, and the next daemon on the port replaces it.
        let _ = std::fs::remove_file(&self.file);
    }
}

/// Writes the credential for the owners of a daemon that has started, if the system needs one.
///
/// # Errors
///
/// Fails if the file cannot be written.
pub fn publish_owner_credential(node: &Node) -> io::Result<()> {
    let directories = mesos_os::owner_credential_directories();
    if let Some((gate, directory)) = Gate::of(node).filter(|gate| gate.is_active()).zip(directories.first()) {
        let created = OwnerCredential::create(directory, node.address().port())?;
        gate.owner_credential.get_or_init(|| created);
    }
    Ok(())
}

/// Returns the secret of a daemon on this machine that this user owns, if the system needs one.
pub(crate) fn owner_secret(daemon: SocketAddr) -> Option<String> {
    read_secret(&mesos_os::owner_credential_directories(), daemon)
}

/// Returns the `Authorization` header for a daemon on this machine that this user owns, if the system needs one.
#[must_use]
pub fn owner_authorization(daemon: SocketAddr) -> Option<HeaderValue> {
    owner_secret(daemon).map(|secret| basic_authorization(PRINCIPAL, &secret))
}

fn read_secret(directories: &[PathBuf], daemon: SocketAddr) -> Option<String> {
    let read = |directory: &PathBuf| Credentials::read_one(&directory.join(daemon.port().to_string())).ok();
    let found = directories.iter().find_map(read)?;
    is_on_this_machine(daemon.ip()).then_some(found.secret)
}

impl Gate {
    /// Returns whether a client has shown the owners' secret.
    pub(super) fn is_owner_secret(&self, peer: SocketAddr, secret: &[u8]) -> bool {
        self.owner_credential.get().is_some_and(|credential| credential.admits(peer, secret))
    }

    pub(super) fn has_owner_credential(&self, request: &Request) -> bool {
        basic_credentials(request).is_some_and(|(_, secret)| self.is_owner_secret(request.peer, &secret))
    }

    /// Returns how a client on this machine gets in, if it needs the owners' credential.
    pub(super) fn owner_advice(&self, peer: SocketAddr) -> Option<String> {
        let credential = self.owner_credential.get().filter(|_| is_on_this_machine(peer.ip()))?;
        Some(format!("Use the principal and secret in {}, or run 'mesos login'", credential.file.display()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secret_works_only_within_the_machine_and_until_the_next_start() {
        let parent = tempfile::tempdir().unwrap();
        let directories = ["other", "own"].map(|name| parent.path().join(name));
        let [here, elsewhere] = ["127.0.0.1:5051", "192.0.2.1:5051"].map(|address| address.parse().unwrap());
        let first = OwnerCredential::create(&directories[1], 5051).unwrap();
        let secret = read_secret(&directories, here).unwrap();
        assert!(first.admits(here, secret.as_bytes()));
        assert!(!first.admits(elsewhere, secret.as_bytes()) && !first.admits(here, b""));
        assert_eq!(read_secret(&directories, elsewhere), None);
        drop(first);
        assert_eq!(read_secret(&directories, here), None);
        assert!(!OwnerCredential::create(&directories[1], 5051).unwrap().admits(here, secret.as_bytes()));
    }
}
