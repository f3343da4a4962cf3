//! The master that serves an authority, and the copies from which another master can take it over.

use std::collections::BTreeMap;
use std::io::{self, Error};
use std::net::SocketAddr;
use std::path::{Component, Path, PathBuf};
use std::time::{Duration, SystemTime};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mesos_auth::{Bundle, MastersKey, Role};
use serde::{Deserialize, Serialize};

use super::{Authority, CA_KEY, MEMBERS, invitations, issuers, teams};
use crate::{Cluster, Joined, SignedPolicy, files};

/// The file in a master's bundle with its copy of the authority.
pub const STANDBY_FILE: &str = "standby.json";

const FILE: &str = "holder.json";
/// All of an authority but the bundles that it has issued.
const COPIED: [&str; 11] = [
    Bundle::CA,
    CA_KEY,
    MEMBERS,
    Bundle::ACLS,
    Bundle::POLICY,
    Bundle::MASTERS_KEY,
    Bundle::ZOOKEEPER,
    issuers::FILE,
    teams::FILE,
    invitations::FILE,
    FILE,
];
/// The validity of the certificates that the masters of a founded authority renew.
const RENEWED_VALIDITY: Duration = Duration::from_hours(30 * 24);

/// The master that admits members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Holder {
    /// Its `HOST:PORT`.
    pub address: String,
    /// What it tells new members.
    pub cluster: Cluster,
    /// The number of times that the authority has been taken over.
    pub term: u64,
}

impl Holder {
    /// Reads the record in an authority's directory, without its lock.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable or invalid.
    pub fn read(directory: &Path) -> io::Result<Option<Self>> {
        files::read_json_or_default(&directory.join(FILE))
    }
}

/// A copy of an authority, which only masters can decrypt.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Standby {
    /// `HOST:PORT` of the master that has made it.
    pub holder: String,
    /// That master's [term](Holder::term).
    pub term: u64,
    /// The contents of each file as JSON, encrypted with the masters' key, in Base64.
    files: String,
}

impl Standby {
    /// Reads the copy in a master's bundle.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable or invalid.
    pub fn read(bundle: &Path) -> io::Result<Option<Self>> {
        files::read_json_or_default(&bundle.join(STANDBY_FILE))
    }

    /// Stores the copy in a master's bundle, unless that master knows of a later term. If it holds the authority of an
    /// earlier term in `held`, that is set aside. Returns the copy's policy, if it was stored.
    ///
    /// # Errors
    ///
    /// Fails unless a master of this cluster has made the copy, or if a file cannot be written.
    pub fn store(&self, bundle: &Path, held: &Path) -> io::Result<Option<SignedPolicy>> {
        let policy = self.decrypt(bundle)?.remove(Bundle::POLICY).unwrap_or_default();
        let own = Holder::read(held)?;
        let stored = Self::read(bundle).ok().flatten();
        if own.as_ref().is_some_and(|own| own.term >= self.term)
            || stored.is_some_and(|it| it.term > self.term)
        {
            return Ok(None);
        }
        files::write_json(&bundle.join(STANDBY_FILE), self)?;
        if let Some(own) = own {
            std::fs::rename(held, held.with_extension(format!("superseded-{}", own.term)))?;
        }
        Ok(Some(serde_json::from_str(&policy)?))
    }

    fn context(&self) -> String {
        format!("authority of {} in term {}", self.holder, self.term)
    }

    fn decrypt(&self, bundle: &Path) -> io::Result<BTreeMap<String, String>> {
        let encrypted = STANDARD.decode(&self.files).map_err(Error::other)?;
        Ok(serde_json::from_slice(&MastersKey::read(bundle)?.decrypt(&self.context(), &encrypted)?)?)
    }
}

impl Authority {
    /// Returns where a master keeps the authority that it holds.
    #[must_use]
    pub fn held_in(work_dir: &Path) -> PathBuf {
        work_dir.join("security").join("authority")
    }

    /// Returns whether a directory has an authority.
    #[must_use]
    pub fn is_in(directory: &Path) -> bool {
        [MEMBERS, CA_KEY].iter().all(|name| directory.join(name).exists())
    }

    /// Returns a value that changes with an authority's files. It needs no lock.
    #[must_use]
    pub fn stamp(directory: &Path) -> Vec<Option<(SystemTime, u64)>> {
        let stamp = |name: &&str| {
            let metadata = directory.join(name).metadata().ok()?;
            Some((metadata.modified().ok()?, metadata.len()))
        };
        COPIED.iter().map(stamp).collect()
    }

    /// Creates an authority whose masters renew certificates. The directory appears only when it is complete.
    ///
    /// # Errors
    ///
    /// Fails if the directory is not empty or cannot be written.
    pub fn found(directory: &Path) -> io::Result<Self> {
        Self::assemble(directory, |draft| {
            let mut authority = Self::create(draft)?;
            authority.delegate(RENEWED_VALIDITY)?;
            authority.save()
        })
    }

    fn assemble(directory: &Path, fill: impl FnOnce(&Path) -> io::Result<()>) -> io::Result<Self> {
        let draft = directory.with_extension("new");
        stout::fs::remove_dir(&draft)?;
        files::create_directory(&draft)?;
        fill(&draft)?;
        std::fs::rename(&draft, directory).map_err(|error| {
            Error::new(error.kind(), format!("failed to create {}: {error}", directory.display()))
        })?;
        Self::open(directory)
    }

    /// Returns the master that admits members, if one has started with this authority.
    ///
    /// # Errors
    ///
    /// Fails if the record is unreadable or invalid.
    pub fn holder(&self) -> io::Result<Option<Holder>> {
        Holder::read(&self.directory)
    }

    /// Records the master that admits members.
    ///
    /// # Errors
    ///
    /// Fails if the record cannot be read or written.
    pub fn set_holder(&self, address: SocketAddr, cluster: Cluster) -> io::Result<()> {
        let term = self.holder()?.map_or(0, |holder| holder.term);
        files::write_json(&self.directory.join(FILE), &Holder { address: address.to_string(), cluster, term })
    }

    /// Returns a copy for the other masters.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable.
    pub fn standby(&self) -> io::Result<Standby> {
        let shared = self.members().iter().filter(|member| member.serves_operators);
        let logins = shared.map(|it| format!("{}s/{}/{}", Role::Framework, it.name, Bundle::ZOOKEEPER));
        let names = COPIED.map(str::to_owned).into_iter().chain(logins);
        let mut contents = BTreeMap::new();
        for name in names.filter(|name| self.directory.join(name).exists()) {
            contents.insert(name.clone(), files::read(&self.directory.join(name))?);
        }
        let Holder { address, term, .. } = self.holder()?.unwrap_or_default();
        let mut standby = Standby { holder: address, term, files: String::new() };
        let key = MastersKey::read(&self.directory)?;
        standby.files = STANDARD.encode(key.encrypt(&standby.context(), &serde_json::to_vec(&contents)?)?);
        Ok(standby)
    }

    /// Makes the master with this bundle the holder, by restoring its copy of the authority in `directory`.
    ///
    /// # Errors
    ///
    /// Fails if the master holds the authority already or has no copy, or if a file cannot be written.
    pub fn take_over(bundle: &Path, directory: &Path) -> io::Result<Self> {
        if Self::is_in(directory) {
            return Err(Error::other(format!(
                "this master holds the authority already, in {}",
                directory.display()
            )));
        }
        let (standby, joined) = Standby::read(bundle)?.zip(Joined::read(bundle)?).ok_or_else(|| {
            Error::other(format!(
                "{} has no copy of the authority: only a master that has joined with a token and has run since has one",
                bundle.display()
            ))
        })?;
        Self::assemble(directory, |draft| {
            for (name, contents) in standby.decrypt(bundle)? {
                if !Path::new(&name).components().all(|part| matches!(part, Component::Normal(_))) {
                    return Err(Error::other("the copy of the authority names a file outside of it"));
                }
                let path = draft.join(name);
                files::create_directory(path.parent().unwrap_or(draft))?;
                files::write(&path, contents)?;
            }
            let mut authority = Self::open(draft)?;
            // The last revisions may have reached this master only as a policy.
            if let Some((own, copied)) = SignedPolicy::read(bundle)?.zip(SignedPolicy::read(draft)?)
                && !copied.follows(&own)?
            {
                authority.catch_up(&own, false).map_err(Error::other)?;
            }
            let mut holder = authority.holder()?.unwrap_or_default();
            let own = authority.members().iter().find(|it| it.role == Role::Master && it.name == joined.name);
            holder.address =
                own.ok_or_else(|| Error::other("this master has been removed"))?.master_address();
            holder.term += 1;
            files::write_json(&draft.join(FILE), &holder)?;
            authority.save()
        })
    }
}
