//! What every daemon must know about the cluster's members, signed by the authority.
//!
//! The signature lets any daemon pass a policy on, so it spreads even if the leading master has missed it.

use std::io;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use openssl::x509::X509;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::authority::files;
use crate::certificates::{self, KeyPair};
use crate::{Bundle, crypto};

/// Separates these signatures from any others of the CA's key.
const SIGNATURE_PREFIX: &str = "mesos security policy\n";

/// The contents of a policy. Unknown keys are ignored, so that an older daemon still applies a revocation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Policy {
    /// Increases with each change.
    pub revision: u64,
    /// The principals of the job servers.
    pub job_servers: Vec<String>,
    /// The trusted CAs in PEM format.
    pub(crate) authorities: String,
    pub(crate) revoked: Vec<String>,
    pub(crate) acls: Value,
    pub(crate) credentials: Value,
    pub(crate) delegation: Option<Delegation>,
}

/// The intermediate CA with which masters renew certificates.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Delegation {
    /// Its chain in PEM format.
    pub(crate) certificates: String,
    /// Its key, encrypted with the masters' key, in Base64.
    pub(crate) key: String,
    /// The validity of the certificates that it issues.
    pub(crate) validity_secs: u64,
}

impl Delegation {
    /// The context in which the key is encrypted.
    pub(crate) const KEY_CONTEXT: &str = "delegation";
}

/// A policy as it is stored and sent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SignedPolicy {
    /// The policy as JSON.
    text: String,
    /// A signature of each CA, in Base64.
    signatures: Vec<String>,
}

/// The reason that a daemon does not install a policy.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum InstallError {
    /// No trusted CA has signed it.
    #[error("the policy is not signed by this cluster's CA")]
    Signature,
    /// The daemon has a later policy, or a different one with the same revision.
    #[error("the daemon has revision {installed}, which this revision {offered} does not follow")]
    Outdated {
        /// The daemon's revision.
        installed: u64,
        /// The rejected revision.
        offered: u64,
    },
    /// A file cannot be read or written.
    #[error(transparent)]
    File(#[from] io::Error),
}

impl Policy {
    pub(crate) fn sign<'a>(
        &self,
        authorities: impl Iterator<Item = &'a KeyPair>,
    ) -> io::Result<SignedPolicy> {
        let text = serde_json::to_string(self)?;
        let message = format!("{SIGNATURE_PREFIX}{text}");
        let signatures =
            authorities.map(|authority| Ok(STANDARD.encode(authority.sign(message.as_bytes())?)));
        Ok(SignedPolicy { signatures: signatures.collect::<io::Result<_>>()?, text })
    }

    /// Writes the files that every member has.
    pub(crate) fn write_trust(&self, directory: &Path) -> io::Result<()> {
        files::write(&directory.join(Bundle::CA), &self.authorities)?;
        let revoked: String = self.revoked.iter().flat_map(|serial| [serial, "\n"]).collect();
        files::write(&directory.join(Bundle::REVOKED), revoked)
    }

    /// Writes a daemon's files. The policy itself comes last, so that an interrupted update is repeated.
    pub(crate) fn write_all(&self, signed: &SignedPolicy, directory: &Path) -> io::Result<()> {
        self.write_trust(directory)?;
        files::write_json(&directory.join(Bundle::ACLS), &self.acls)?;
        files::write_json(&directory.join(Bundle::CREDENTIALS), &self.credentials)?;
        files::write_json(&directory.join(Bundle::POLICY), signed)
    }
}

impl SignedPolicy {
    /// Reads the policy of a daemon or an authority. A directory of an earlier release has none.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable or invalid.
    pub fn read(directory: &Path) -> io::Result<Option<Self>> {
        let path = directory.join(Bundle::POLICY);
        path.exists().then(|| files::read_json(&path)).transpose()
    }

    /// Returns the contents, without checking the signature.
    ///
    /// # Errors
    ///
    /// Fails if they are invalid.
    pub fn contents(&self) -> io::Result<Policy> {
        Ok(serde_json::from_str(&self.text)?)
    }

    /// Returns a hash of the contents.
    #[must_use]
    pub fn digest(&self) -> String {
        crypto::sha256(self.text.as_bytes())
    }

    /// Replaces the files in a daemon's directory, if one of its CAs has signed this policy and it is not older than
    /// the daemon's own. Calls for one directory must not overlap.
    ///
    /// # Errors
    ///
    /// See [`InstallError`].
    pub fn install(&self, directory: &Path) -> Result<(), InstallError> {
        let authorities = files::read(&directory.join(Bundle::CA))?;
        if !self.is_signed_by_any(&X509::stack_from_pem(authorities.as_bytes()).map_err(io::Error::from)?) {
            return Err(InstallError::Signature);
        }
        let policy = self.contents()?;
        // A damaged file must not keep a revocation out.
        if let Ok(Some(own)) = Self::read(directory)
            && let Ok(installed) = own.contents()
            && installed.revision >= policy.revision
            && own.text != self.text
        {
            return Err(InstallError::Outdated { installed: installed.revision, offered: policy.revision });
        }
        Ok(policy.write_all(self, directory)?)
    }

    fn is_signed_by_any(&self, authorities: &[X509]) -> bool {
        let message = format!("{SIGNATURE_PREFIX}{}", self.text);
        // There are two CAs while one replaces the other.
        let mut signatures = self.signatures.iter().take(2).filter_map(|text| STANDARD.decode(text).ok());
        signatures.any(|signature| {
            authorities
                .iter()
                .any(|authority| certificates::is_signed_by(message.as_bytes(), &signature, authority))
        })
    }
}
