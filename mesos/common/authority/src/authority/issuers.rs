//! The CA, its replacement, and the intermediate CA of the masters.

use std::io::{self, Error};
use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mesos_auth::{Bundle, MastersKey};
use serde::{Deserialize, Serialize};

use super::{Authority, CA_KEY, Rotation, files};
use crate::certificates::{self, KeyPair};
use crate::policy::Delegation;

pub(super) const FILE: &str = "issuers.json";

/// A certificate authority's certificate and key.
#[derive(Clone, Debug)]
pub struct Ca(pub(super) KeyPair);

impl Ca {
    /// Creates a self-signed CA that is valid for 20 years.
    ///
    /// # Errors
    ///
    /// Fails if the system provides no random numbers.
    pub fn generate() -> io::Result<Self> {
        KeyPair::authority().map(Self)
    }

    /// Reads a CA from PEM files. The cluster trusts that CA alone, and not the one that issued it.
    ///
    /// # Errors
    ///
    /// Fails if a file is invalid, or the certificate is not that of a valid CA with this key.
    pub fn import(certificate: &Path, key: &Path) -> io::Result<Self> {
        KeyPair::import(certificate, key).map(Self)
    }
}

/// How far the replacement of the CA has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Replacement {
    /// Both CAs are trusted, and the old one issues certificates.
    Started,
    /// Both CAs are trusted, and the new one issues certificates.
    Switched,
}

/// The stored form. While there are two CAs, this has both, so that one write makes each step.
#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Stored {
    delegation: Option<Delegation>,
    replacement: Option<(Replacement, [StoredPair; 2])>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredPair {
    certificate: String,
    key: String,
}

#[derive(Debug)]
pub(super) struct Issuers {
    /// The CA that issues certificates.
    pub(super) current: KeyPair,
    /// The CA that is only trusted, during a replacement.
    other: Option<(Replacement, KeyPair)>,
    pub(super) delegation: Option<Delegation>,
}

impl Issuers {
    pub(super) fn read(directory: &Path) -> io::Result<Self> {
        let Stored { delegation, replacement } = files::read_json_or_default(&directory.join(FILE))?;
        let Some((stage, [current, other])) = replacement else {
            let current = KeyPair::read(&directory.join(Bundle::CA), &directory.join(CA_KEY))?;
            return Ok(Self { current, other: None, delegation });
        };
        let parse = |pair: StoredPair| KeyPair::from_pem(&pair.certificate, &pair.key);
        Ok(Self { current: parse(current)?, other: Some((stage, parse(other)?)), delegation })
    }

    pub(super) fn write(&self, directory: &Path) -> io::Result<()> {
        let store = |pair: &KeyPair| {
            io::Result::Ok(StoredPair { certificate: pair.chain_pem()?, key: pair.key_pem()? })
        };
        let replacement = match &self.other {
            Some((stage, other)) => Some((*stage, [store(&self.current)?, store(other)?])),
            None => None,
        };
        let write_stored = || {
            let stored = Stored { delegation: self.delegation.clone(), replacement };
            files::write_json(&directory.join(FILE), &stored)
        };
        let write_current = || {
            files::write(&directory.join(CA_KEY), self.current.key_pem()?)?;
            files::write(&directory.join(Bundle::CA), self.trusted_pem()?)
        };
        // The files that the next reader ignores are the ones that may be incomplete.
        if self.other.is_some() {
            write_stored()?;
            write_current()
        } else {
            write_current()?;
            write_stored()
        }
    }

    pub(super) fn trusted(&self) -> impl Iterator<Item = &KeyPair> {
        std::iter::once(&self.current).chain(self.other.iter().map(|(_, other)| other))
    }

    pub(super) fn trusted_pem(&self) -> io::Result<String> {
        certificates::to_pem(self.trusted().map(|authority| &authority.certificate))
    }
}

impl Authority {
    /// Lets the masters renew the daemons' certificates, with the given validity.
    ///
    /// # Errors
    ///
    /// Fails if the masters' key cannot be read.
    pub fn delegate(&mut self, validity: Duration) -> io::Result<()> {
        let validity_secs = validity.as_secs();
        if let Some(delegation) = &mut self.issuers.delegation {
            delegation.validity_secs = validity_secs;
            return Ok(());
        }
        self.create_masters_key()?;
        let delegate = self.issuers.current.delegate()?;
        let key = MastersKey::read(&self.directory)?
            .encrypt(Delegation::KEY_CONTEXT, delegate.key_pem()?.as_bytes())?;
        self.issuers.delegation = Some(Delegation {
            certificates: delegate.chain_pem()?,
            key: STANDARD.encode(key),
            validity_secs,
        });
        Ok(())
    }

    /// Ends the renewals. Renewed certificates stay valid until they expire.
    pub fn stop_delegating(&mut self) {
        self.issuers.delegation = None;
    }

    /// Returns the validity of renewed certificates, if the masters renew them.
    pub fn delegated_validity(&self) -> Option<Duration> {
        Some(Duration::from_secs(self.issuers.delegation.as_ref()?.validity_secs))
    }

    /// Returns the fingerprint of the CA that issues certificates.
    ///
    /// # Errors
    ///
    /// Fails if the certificate cannot be encoded.
    pub fn fingerprint(&self) -> io::Result<String> {
        certificates::fingerprint(&self.issuers.current.certificate)
    }

    /// Returns how far the replacement of the CA has come, if one is in progress.
    pub fn replacement(&self) -> Option<Replacement> {
        self.issuers.other.as_ref().map(|(stage, _)| *stage)
    }

    /// Makes the members trust a new CA as well.
    ///
    /// # Errors
    ///
    /// Fails during a replacement, or if the CA is or was this authority's.
    pub fn start_replacement(&mut self, Ca(new): Ca) -> io::Result<()> {
        if self.issuers.other.is_some() {
            return Err(Error::other("a replacement of the CA is already in progress"));
        }
        let fingerprint = certificates::fingerprint(&new.certificate)?;
        if fingerprint == self.fingerprint()? || self.state.revoked.contains(&fingerprint) {
            return Err(Error::other("this CA is or was the cluster's CA"));
        }
        self.issuers.other = Some((Replacement::Started, new));
        Ok(())
    }

    /// Issues all certificates again from the new CA, with a validity of `days`. This can be repeated.
    ///
    /// # Errors
    ///
    /// Fails unless a replacement is in progress, or if a file cannot be written.
    pub fn switch_replacement(&mut self, days: u32) -> io::Result<()> {
        let Some((stage, other)) = &mut self.issuers.other else {
            return Err(Error::other("no replacement of the CA is in progress"));
        };
        if std::mem::replace(stage, Replacement::Switched) == Replacement::Started {
            std::mem::swap(&mut self.issuers.current, other);
            if let Some(old) = self.issuers.delegation.take() {
                self.delegate(Duration::from_secs(old.validity_secs))?;
            }
        }
        // The masters renew the certificates of the daemons that have joined.
        let issued: Vec<_> =
            (0..self.members().len()).filter(|&it| !self.members()[it].has_joined()).collect();
        issued.into_iter().try_for_each(|index| self.rotate(index, Rotation::default(), days))
    }

    /// Revokes the old CA, and with it all of its certificates.
    ///
    /// # Errors
    ///
    /// Fails unless the new CA issues the certificates.
    pub fn finish_replacement(&mut self) -> io::Result<()> {
        if self.issuers.other.is_none() {
            return Err(Error::other("no replacement of the CA is in progress"));
        }
        let Some((_, old)) = self.issuers.other.take_if(|(stage, _)| *stage == Replacement::Switched) else {
            return Err(Error::other("no new CA has issued the certificates yet"));
        };
        self.state.revoked.insert(certificates::fingerprint(&old.certificate)?);
        Ok(())
    }
}
