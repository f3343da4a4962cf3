//! A cluster's certificate authority (CA), and the files that it issues to members.
//!
//! The directory holds the CA, the list of members and the ACLs, with one [`Bundle`] per member in
//! `masters`, `agents`, `operators` and `frameworks`. Only its owner can read any of it.

mod acls;
mod certificates;
mod files;
mod member;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Error};
use std::path::{Path, PathBuf};

pub use acls::Grants;
use certificates::KeyPair;
pub use files::read_json;
use files::{create_directory, read, write, write_json};
pub use member::Member;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{Bundle, Role, crypto};

const CA_KEY: &str = "ca.key";
const MEMBERS: &str = "members.json";

/// An open, locked directory. [`save`](Self::save) makes its changes visible to the daemons' bundles.
#[derive(Debug)]
pub struct Authority {
    directory: PathBuf,
    ca: KeyPair,
    state: State,
    acls: Value,
    _lock: File,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct State {
    members: Vec<Member>,
    revoked: BTreeSet<String>,
}

/// What a rotation replaces besides the key and certificate.
#[derive(Clone, Copy, Debug, Default)]
pub struct Rotation {
    /// Replace the secret of an operator or framework.
    pub secret: bool,
    /// Replace an agent's key for executor tokens.
    pub jwt_key: bool,
}

impl Authority {
    /// Creates an authority without members.
    ///
    /// # Errors
    ///
    /// Fails if the directory is not empty or cannot be written.
    pub fn create(directory: &Path) -> io::Result<Self> {
        if fs::read_dir(directory).is_ok_and(|mut entries| entries.next().is_some()) {
            return Err(Error::other(format!("{} is not empty", directory.display())));
        }
        create_directory(directory)?;
        KeyPair::authority()?.write(&directory.join(Bundle::CA), &directory.join(CA_KEY))?;
        write(&directory.join(Bundle::ZOOKEEPER), format!("mesos:{}", crypto::random_secret()?))?;
        write_json(&directory.join(Bundle::ACLS), &acls::strict())?;
        write_json(&directory.join(MEMBERS), &State::default())?;
        Self::open(directory)
    }

    /// Opens an authority, waiting for any other user of it.
    ///
    /// # Errors
    ///
    /// Fails if a file is missing or invalid.
    pub fn open(directory: &Path) -> io::Result<Self> {
        let ca = KeyPair::read(&directory.join(Bundle::CA), &directory.join(CA_KEY)).map_err(|error| {
            Error::other(format!("{error}; expected the directory that 'mesos security init' created"))
        })?;
        let lock = File::open(directory.join(CA_KEY))?;
        lock.lock()?;
        let (state, acls) = (read_json(&directory.join(MEMBERS))?, read_json(&directory.join(Bundle::ACLS))?);
        mesos_access::Acls::from_json(&acls)
            .map_err(|error| Error::other(format!("{}: {error}", Bundle::ACLS)))?;
        Ok(Self { directory: std::path::absolute(directory)?, ca, state, acls, _lock: lock })
    }

    /// Returns the members in the order in which they were added.
    pub fn members(&self) -> &[Member] {
        &self.state.members
    }

    /// Returns the directory of a member's bundle.
    pub fn bundle(&self, member: &Member) -> PathBuf {
        Bundle::parent(&self.directory, member.role).join(&member.name)
    }

    /// Adds a member with a certificate that is valid for `days`, and returns its bundle's directory.
    ///
    /// # Errors
    ///
    /// Fails if the name is taken or a file cannot be written.
    pub fn add(&mut self, member: Member, grants: &Grants, days: u32) -> io::Result<PathBuf> {
        if let Some(other) = self.members().iter().find(|other| other.conflicts_with(&member)) {
            return Err(Error::other(format!("the {} '{}' already exists", other.role, other.name)));
        }
        let bundle = self.bundle(&member);
        create_directory(&Bundle::parent(&self.directory, member.role))?;
        create_directory(&bundle)?;
        let master = self.members().iter().find(|it| it.role == Role::Master);
        match member.role {
            Role::Master => {
                write(&bundle.join(Bundle::ZOOKEEPER), read(&self.directory.join(Bundle::ZOOKEEPER))?)?
            }
            Role::Operator => write(&bundle.join("config.toml"), member.client_config(master, grants))?,
            Role::Framework => write(&bundle.join("env"), member::environment(&bundle))?,
            Role::Agent => {}
        }
        if member.serves_operators {
            write(&bundle.join(Bundle::ZOOKEEPER), format!("{}:{}", member.name, crypto::random_secret()?))?;
        }
        acls::grant(&mut self.acls, &member, grants);
        self.state.members.push(member);
        self.rotate(self.members().len() - 1, Rotation { secret: true, jwt_key: true }, days)?;
        Ok(bundle)
    }

    /// Issues a new key and certificate to the member at an index of [`members`](Self::members).
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be written.
    pub fn rotate(&mut self, index: usize, rotation: Rotation, days: u32) -> io::Result<()> {
        let bundle = self.bundle(&self.state.members[index]);
        let member = &mut self.state.members[index];
        create_directory(&bundle)?;
        let issued = self.ca.issue(member, days)?;
        issued.write(&bundle.join(Bundle::CERTIFICATE), &bundle.join(Bundle::KEY))?;
        member.serials.push(issued.serial()?);
        member.expires = issued.expiry();
        if rotation.secret && !member.role.is_daemon() {
            let secret = crypto::random_secret()?;
            member.secret_sha256 = Some(crypto::sha256(secret.as_bytes()));
            write(&bundle.join("secret"), secret + "\n")?;
        }
        if rotation.jwt_key && member.role == Role::Agent {
            let path = bundle.join(Bundle::JWT_KEY);
            if let Some(previous) = stout::fs::read_if_exists(&path)? {
                write(&path.with_added_extension("previous"), previous)?;
            }
            write(&path, crypto::random_secret()?)?;
        }
        Ok(())
    }

    /// Revokes all but the latest certificate of the member at an index, and returns their number.
    pub fn revoke_earlier(&mut self, index: usize) -> usize {
        let serials = &mut self.state.members[index].serials;
        let count = serials.len().saturating_sub(1);
        self.state.revoked.extend(serials.drain(..count));
        count
    }

    /// Revokes the certificates of the member at an index, and deletes its secret, permissions and bundle.
    ///
    /// # Errors
    ///
    /// Fails if the bundle cannot be deleted.
    pub fn remove(&mut self, index: usize) -> io::Result<()> {
        let member = self.state.members.remove(index);
        if !member.role.is_daemon() {
            acls::revoke(&mut self.acls, &member.name);
        }
        let bundle = self.bundle(&member);
        self.state.revoked.extend(member.serials);
        stout::fs::remove_dir(bundle)
    }

    /// Writes the list of members and the ACLs, and updates the shared files in each bundle.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be written.
    pub fn save(&self) -> io::Result<()> {
        write_json(&self.directory.join(MEMBERS), &self.state)?;
        write_json(&self.directory.join(Bundle::ACLS), &self.acls)?;
        let ca = read(&self.directory.join(Bundle::CA))?;
        let revoked: String = self.state.revoked.iter().flat_map(|serial| [serial, "\n"]).collect();
        let credentials =
            json!({ "credentials": Vec::from_iter(self.members().iter().filter_map(Member::credential)) });
        for member in self.members() {
            let bundle = self.bundle(member);
            create_directory(&bundle)?;
            write(&bundle.join(Bundle::CA), &ca)?;
            write(&bundle.join(Bundle::REVOKED), &revoked)?;
            if member.role.is_daemon() || member.serves_operators {
                write_json(&bundle.join(Bundle::ACLS), &self.acls)?;
                write_json(&bundle.join(Bundle::CREDENTIALS), &credentials)?;
            }
        }
        Ok(())
    }
}
