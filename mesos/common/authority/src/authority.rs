//! A cluster's certificate authority (CA), and the files that it issues to members.
//!
//! The directory holds the CA, the list of members and the ACLs, with one [`Bundle`] per member in
//! `masters`, `agents`, `operators` and `frameworks`. Only its owner can read any of it. A member that has joined
//! with a token has no bundle there.

mod acls;
mod admission;
mod catch_up;
mod certificates;
mod holder;
mod invitations;
mod issuers;
mod member;
mod teams;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Error};
use std::path::{Path, PathBuf};

pub use acls::Grants;
pub(crate) use admission::VALIDITY_DAYS;
pub use admission::{AdmissionError, Origin};
pub use catch_up::CatchUpError;
pub use holder::{Holder, STANDBY_FILE, Standby};
pub use invitations::{Invitation, Pending};
use issuers::Issuers;
pub use issuers::{Ca, Replacement};
use libprocess::tls::Settings;
pub use member::Member;
pub(crate) use member::environment;
use mesos_auth::{Bundle, Role, crypto};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
pub use teams::Team;
use teams::Teams;

use crate::files::{self, create_directory, read, read_json, write, write_json};
use crate::{Ancestor, Policy, SignedPolicy};

const CA_KEY: &str = "ca.key";
/// A file of its own, because all others are replaced, and Windows lets nobody read a locked one.
pub(crate) const LOCK: &str = "lock";
const MEMBERS: &str = "members.json";
/// The file with the password of an operator or a framework.
pub(crate) const PASSWORD: &str = "secret";
const CLIENT_CONFIG: &str = "config.toml";

/// An open, locked directory. [`save`](Self::save) makes its changes visible to the daemons' bundles.
#[derive(Debug)]
pub struct Authority {
    directory: PathBuf,
    issuers: Issuers,
    state: State,
    teams: Teams,
    acls: Value,
    author: Option<String>,
    /// The revisions of the cluster that the next one descends from, in addition to this directory's.
    merged: Vec<Ancestor>,
    /// A policy does not list the nodes, but a new revision shows other copies of the directory that they are outdated.
    has_rotated_node: bool,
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
        Self::create_with(directory, &Ca::generate()?)
    }

    /// Like [`create`](Self::create), with the given CA.
    ///
    /// # Errors
    ///
    /// Fails if the directory is not empty or cannot be written.
    pub fn create_with(directory: &Path, ca: &Ca) -> io::Result<Self> {
        if fs::read_dir(directory).is_ok_and(|mut entries| entries.next().is_some()) {
            return Err(Error::other(format!("{} is not empty", directory.display())));
        }
        create_directory(directory)?;
        ca.0.write(&directory.join(Bundle::CA), &directory.join(CA_KEY))?;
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
        let unexpected = |error: Error| {
            Error::other(format!("{error}; expected the directory that 'mesos security init' created"))
        };
        read(&directory.join(MEMBERS)).map_err(unexpected)?;
        let lock = files::lock(&directory.join(LOCK), &directory.join(CA_KEY))?;
        let acls = read_json(&directory.join(Bundle::ACLS))?;
        mesos_access::Acls::from_json(&acls)
            .map_err(|error| Error::other(format!("{}: {error}", Bundle::ACLS)))?;
        Ok(Self {
            directory: std::path::absolute(directory)?,
            issuers: Issuers::read(directory).map_err(unexpected)?,
            state: read_json(&directory.join(MEMBERS))?,
            teams: Teams::read(directory)?,
            acls,
            author: None,
            merged: Vec::new(),
            has_rotated_node: false,
            _lock: lock,
        })
    }

    /// Names who makes the changes, for the daemons' audit logs.
    pub fn set_author(&mut self, author: impl Into<String>) {
        self.author = Some(author.into());
    }

    /// Returns the authority's absolute path.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Returns the TLS settings of a client that trusts only this authority, and has no certificate.
    pub fn client_settings(&self) -> Settings {
        let mut settings = Settings::default();
        settings.ca_file = Some(self.directory.join(Bundle::CA));
        settings.verify_cert = true;
        settings.partial_chain = true;
        settings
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
        let bundle = self.create_bundle(&member, grants.users.first().map(String::as_str), None)?;
        acls::grant(&mut self.acls, &member, grants);
        self.enroll(member, days)?;
        Ok(bundle)
    }

    /// Like [`add`](Self::add), for an operator or a framework that has only the permissions of a team.
    ///
    /// # Errors
    ///
    /// Fails if the name is taken, the team does not exist or a file cannot be written.
    pub fn add_to_team(&mut self, member: Member, team: &str, days: u32) -> io::Result<PathBuf> {
        let user = self.team(team)?.user.clone();
        let bundle = self.create_bundle(&member, Some(&user), Some(team))?;
        let name = member.name.clone();
        self.enroll(member, days)?;
        self.join(team, &name)?;
        Ok(bundle)
    }

    /// Creates a new member's directory with its settings. `user` and `role` are the defaults of its commands.
    fn create_bundle(&self, member: &Member, user: Option<&str>, role: Option<&str>) -> io::Result<PathBuf> {
        if let Some(other) = self.members().iter().find(|other| other.conflicts_with(member)) {
            return Err(Error::other(format!("the {} '{}' already exists", other.role, other.name)));
        }
        let bundle = self.bundle(member);
        create_directory(&Bundle::parent(&self.directory, member.role))?;
        create_directory(&bundle)?;
        match member.role {
            Role::Master => {
                write(&bundle.join(Bundle::ZOOKEEPER), read(&self.directory.join(Bundle::ZOOKEEPER))?)?
            }
            Role::Operator => {
                write(&bundle.join(CLIENT_CONFIG), member.client_config(self.members(), user, role))?
            }
            Role::Framework => write(&bundle.join("env"), member::environment(&bundle))?,
            Role::Agent => {}
        }
        if member.serves_operators {
            write(&bundle.join(Bundle::ZOOKEEPER), format!("{}:{}", member.name, crypto::random_secret()?))?;
        }
        Ok(bundle)
    }

    fn enroll(&mut self, member: Member, days: u32) -> io::Result<()> {
        let masters = member::master_setting(self.members());
        self.state.members.push(member);
        self.rotate(self.members().len() - 1, Rotation { secret: true, jwt_key: true }, days)?;
        self.update_client_configs(masters)
    }

    /// Names the current masters in each operator's configuration that still has the line `old`.
    fn update_client_configs(&self, old: Option<String>) -> io::Result<()> {
        let Some((old, new)) =
            old.zip(member::master_setting(self.members())).filter(|(old, new)| old != new)
        else {
            return Ok(());
        };
        for member in self.members().iter().filter(|member| member.role == Role::Operator) {
            let path = self.bundle(member).join(CLIENT_CONFIG);
            if let Some(rest) = read(&path).unwrap_or_default().strip_prefix(&old) {
                write(&path, format!("{new}{rest}"))?;
            }
        }
        Ok(())
    }

    /// Issues a new key and certificate to the member at an index of [`members`](Self::members).
    ///
    /// # Errors
    ///
    /// Fails if the member has joined with a token, or a file cannot be written.
    pub fn rotate(&mut self, index: usize, rotation: Rotation, days: u32) -> io::Result<()> {
        self.require_own_key(index)?;
        let bundle = self.bundle(&self.state.members[index]);
        let member = &mut self.state.members[index];
        create_directory(&bundle)?;
        let issued = self.issuers.current.issue(member, days)?;
        issued.write(&bundle.join(Bundle::CERTIFICATE), &bundle.join(Bundle::KEY))?;
        self.has_rotated_node |= member.role.is_daemon() && !member.serials.is_empty();
        member.serials.push(issued.serial()?);
        member.expires = issued.expiry();
        if rotation.secret && !member.role.is_daemon() {
            let secret = crypto::random_secret()?;
            member.secret_sha256 = Some(crypto::sha256(secret.as_bytes()));
            write(&bundle.join(PASSWORD), secret + "\n")?;
        }
        let unknown_key = bundle.join(catch_up::UNKNOWN_JWT_KEY);
        let has_key = bundle.join(Bundle::JWT_KEY).exists() || unknown_key.exists();
        if member.role == Role::Agent && (rotation.jwt_key || !has_key) {
            stout::fs::remove_file(unknown_key)?;
            let path = bundle.join(Bundle::JWT_KEY);
            if let Some(previous) = stout::fs::read_if_exists(&path)? {
                write(&path.with_added_extension("previous"), previous)?;
            }
            write(&path, crypto::random_secret()?)?;
        }
        Ok(())
    }

    /// Changes the hosts for which [`rotate`](Self::rotate) issues a member's next certificate.
    ///
    /// # Errors
    ///
    /// Fails if the member has joined with a token, or a host is invalid.
    pub fn set_hosts(&mut self, index: usize, hosts: &str) -> io::Result<()> {
        self.require_own_key(index)?;
        self.state.members[index].hosts = member::resolve(hosts).map_err(Error::other)?;
        Ok(())
    }

    fn require_own_key(&self, index: usize) -> io::Result<()> {
        let member = &self.state.members[index];
        if !member.has_joined() {
            return Ok(());
        }
        Err(Error::other(format!(
            "the {} '{}' has its own key, and renews its certificate itself; to replace the key, remove it and let it \
             join again with an empty security directory",
            member.kind(),
            member.name
        )))
    }

    /// Revokes all but the latest certificate of the member at an index, and returns their number.
    pub fn revoke_earlier(&mut self, index: usize) -> usize {
        let serials = &mut self.state.members[index].serials;
        let count = serials.len().saturating_sub(1);
        self.state.revoked.extend(serials.drain(..count));
        count
    }

    /// Revokes the certificates of the member at an index, and deletes its secret, permissions and bundle. The job
    /// servers of a principal go with it.
    ///
    /// # Errors
    ///
    /// Fails if the bundle cannot be deleted.
    pub fn remove(&mut self, index: usize) -> io::Result<()> {
        let masters = member::master_setting(self.members());
        let member = self.state.members.remove(index);
        if member.serves_operators {
            let servers = self.state.members.extract_if(.., |server| server.serves() == Some(&member.name));
            self.state.revoked.extend(servers.flat_map(|server| server.serials));
        }
        if !member.role.is_daemon() {
            acls::revoke(&mut self.acls, &member.name);
            self.teams.remove_principal(&member.name);
        }
        let bundle = self.bundle(&member);
        self.state.revoked.extend(member.serials);
        self.update_client_configs(masters)?;
        stout::fs::remove_dir(bundle)
    }

    /// Takes all teams and ACL entries from a principal of an OIDC provider, or from one of its groups. Returns whether
    /// it had any.
    pub fn remove_external(&mut self, principal: &str) -> bool {
        let before = (self.acls.clone(), self.teams().to_vec());
        acls::revoke(&mut self.acls, principal);
        self.teams.remove_principal(principal);
        before != (self.acls.clone(), self.teams().to_vec())
    }

    /// Writes the list of members and the ACLs, and updates the shared files in each bundle.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be written.
    pub fn save(&self) -> io::Result<()> {
        write_json(&self.directory.join(MEMBERS), &self.state)?;
        write_json(&self.directory.join(Bundle::ACLS), &self.acls)?;
        self.teams.write(&self.directory)?;
        self.issuers.write(&self.directory)?;
        self.create_masters_key()?;
        let (policy, signed) = self.policy()?;
        write_json(&self.directory.join(Bundle::POLICY), &signed)?;
        for member in self.members().iter().filter(|member| !member.has_joined()) {
            let bundle = self.bundle(member);
            create_directory(&bundle)?;
            if self.stored_serial(member).is_some_and(|serial| self.state.revoked.contains(&serial)) {
                self.discard_certificate(member)?;
            }
            if member.role == Role::Master {
                write(&bundle.join(Bundle::MASTERS_KEY), read(&self.directory.join(Bundle::MASTERS_KEY))?)?;
            }
            if member.is_daemon() {
                self.refresh_certificate(&bundle)?;
                policy.write_all(&signed, &bundle)?;
            } else {
                policy.write_trust(&bundle)?;
            }
        }
        Ok(())
    }

    /// Returns the ACLs that daemons get: those of `acls.json`, followed by the entries of the teams.
    ///
    /// # Errors
    ///
    /// Fails if the ACLs are invalid.
    pub fn effective_acls(&self) -> io::Result<Value> {
        self.teams.extend(&self.acls, self.members())
    }

    /// Returns the last policy if nothing has changed, and otherwise the next revision.
    fn policy(&self) -> io::Result<(Policy, SignedPolicy)> {
        let credentials = Vec::from_iter(self.members().iter().filter_map(Member::credential));
        let job_servers = self.members().iter().filter(|member| member.serves_operators);
        let mut policy = Policy {
            revision: 0,
            job_servers: job_servers.map(|member| member.name.clone()).collect(),
            authorities: self.issuers.trusted_pem()?,
            revoked: self.state.revoked.iter().cloned().collect(),
            acls: self.effective_acls()?,
            credentials: json!({ "credentials": credentials }),
            delegation: self.issuers.delegation.clone(),
            author: None,
            ancestors: Vec::new(),
            source: self.source()?,
        };
        let mut ancestors = BTreeSet::from_iter(self.merged.iter().cloned());
        if let Some(signed) = SignedPolicy::read(&self.directory)? {
            let last = signed.contents()?;
            let (revision, author) = (last.revision, last.author.clone());
            let unchanged = Policy { revision, author, ancestors: last.ancestors.clone(), ..policy.clone() };
            let lineage = BTreeSet::from_iter(signed.lineage()?);
            if unchanged == last && ancestors.is_subset(&lineage) && !self.has_rotated_node {
                return Ok((last, signed));
            }
            ancestors.extend(lineage);
        }
        policy.revision = ancestors.last().map_or(0, |latest| latest.revision) + 1;
        policy.ancestors = ancestors.into_iter().collect();
        policy.author.clone_from(&self.author);
        let signed = policy.sign(self.issuers.trusted())?;
        Ok((policy, signed))
    }

    /// A directory of an earlier release has no such key.
    fn create_masters_key(&self) -> io::Result<()> {
        let path = self.directory.join(Bundle::MASTERS_KEY);
        if path.exists() { Ok(()) } else { write(&path, crypto::random_secret()? + "\n") }
    }
}
