//! What every daemon must know about the cluster's members, signed by the authority.
//!
//! The signature lets any daemon pass a policy on, so it spreads even if the leading master has missed it.

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mesos_auth::{Bundle, crypto};
use openssl::x509::X509;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::certificates::{self, KeyPair};
use crate::{files, succession};

/// Separates these signatures from any others of the CA's key.
const SIGNATURE_PREFIX: &str = "mesos security policy\n";
const ANCESTOR_DIGEST_LENGTH: usize = 16;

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
    /// The author of this revision, as reported by the CLI that has made it. It is not authenticated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<String>,
    /// All revisions that it descends from. Release 0.1.2 and earlier do not list them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ancestors: Vec<Ancestor>,
    /// The files of the authority that it was made from, with which an outdated copy can catch up.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    pub(crate) source: Value,
}

/// An earlier revision of a policy.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Ancestor {
    /// Its revision.
    pub revision: u64,
    /// The start of its [digest](SignedPolicy::digest).
    pub digest: String,
    /// Its author.
    pub author: Option<String>,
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
    /// The daemon has a policy that this one does not descend from.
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

    /// Returns whether it denies anything that an earlier policy may have allowed.
    #[must_use]
    pub fn restricts(&self, earlier: &Self) -> bool {
        let lacks = |own: &Value, theirs: &Value| {
            let own: HashSet<&Value> = own.as_array().into_iter().flatten().collect();
            theirs.as_array().into_iter().flatten().any(|entry| !own.contains(entry))
        };
        let denials = |acls: &Value| acls.to_string().matches(r#""NONE""#).count();
        let is_permissive = |acls: &Value| acls["permissive"] != false;
        self.revoked != earlier.revoked
            || lacks(&self.credentials["credentials"], &earlier.credentials["credentials"])
            || is_permissive(&earlier.acls) && !is_permissive(&self.acls)
            || denials(&self.acls) > denials(&earlier.acls)
            || !grants(&earlier.acls).is_subset(&grants(&self.acls))
    }

    /// Writes the files that every member has.
    pub(crate) fn write_trust(&self, directory: &Path) -> io::Result<()> {
        files::write_trust(directory, &self.authorities, &self.revoked)
    }

    /// Writes a daemon's files. The policy itself comes last, so that an interrupted update is repeated.
    pub(crate) fn write_all(&self, signed: &SignedPolicy, directory: &Path) -> io::Result<()> {
        self.write_trust(directory)?;
        files::write_json(&directory.join(Bundle::ACLS), &self.acls)?;
        files::write_json(&directory.join(Bundle::CREDENTIALS), &self.credentials)?;
        files::write_json(&directory.join(Bundle::POLICY), signed)
    }
}

/// Returns each list of the ACLs with each principal and each object that one of its entries names.
fn grants(acls: &Value) -> HashSet<(&String, &Value, &Value)> {
    fn names(entity: &Value) -> &[Value] {
        entity["values"].as_array().map_or(std::slice::from_ref(entity), Vec::as_slice)
    }
    let mut all = HashSet::new();
    for (list, entries) in acls.as_object().into_iter().flatten() {
        for entry in entries.as_array().into_iter().flatten().filter_map(Value::as_object) {
            let principals = entry.get("principals").into_iter().flat_map(names);
            let objects =
                || entry.iter().filter(|(key, _)| *key != "principals").flat_map(|(_, it)| names(it));
            all.extend(
                principals.flat_map(|principal| objects().map(move |object| (list, principal, object))),
            );
        }
    }
    all
}

impl SignedPolicy {
    /// Returns this policy and its ancestors.
    pub(crate) fn lineage(&self) -> io::Result<Vec<Ancestor>> {
        let Policy { revision, author, mut ancestors, .. } = self.contents()?;
        ancestors.push(Ancestor {
            revision,
            digest: self.digest()[..ANCESTOR_DIGEST_LENGTH].to_owned(),
            author,
        });
        Ok(ancestors)
    }

    /// Returns whether this policy is `earlier`, or descends from it.
    ///
    /// # Errors
    ///
    /// Fails if either is invalid.
    pub fn follows(&self, earlier: &Self) -> io::Result<bool> {
        Ok(self.text == earlier.text
            || succession::may_replace(&self.contents()?, &earlier.contents()?, &earlier.digest()))
    }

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

    /// Replaces the files in a daemon's directory, if one of its CAs has signed this policy and it follows the daemon's
    /// own. Calls for one directory must not overlap.
    ///
    /// # Errors
    ///
    /// See [`InstallError`].
    pub fn install(&self, directory: &Path) -> Result<(), InstallError> {
        let policy = self.verified(directory)?;
        // A damaged file must not keep a revocation out.
        if let Ok(Some(own)) = Self::read(directory)
            && let Ok(installed) = own.contents()
            && !self.follows(&own)?
        {
            return Err(InstallError::Outdated { installed: installed.revision, offered: policy.revision });
        }
        Ok(policy.write_all(self, directory)?)
    }

    /// Applies only the revocations and the removed principals of this policy to a daemon whose own policy is from
    /// another copy of the authority. Calls for one directory must not overlap.
    ///
    /// # Errors
    ///
    /// See [`InstallError`].
    pub fn apply_removals(&self, directory: &Path) -> Result<(), InstallError> {
        let theirs = self.verified(directory)?;
        let Some(own) = Self::read(directory)? else { return Ok(()) };
        let mut own = own.contents()?;
        let revoked: BTreeSet<_> = theirs.revoked.into_iter().chain(own.revoked).collect();
        let is_revoked = |serial: &Value| serial.as_str().is_some_and(|serial| revoked.contains(serial));
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        let (principals, kept) = (list(&own.source["principals"]), list(&theirs.credentials["credentials"]));
        let is_removed = |entry: &Value| {
            let holder = principals.iter().find(|it| it["name"] == entry["principal"]);
            !kept.contains(entry) && holder.is_some_and(|it| list(&it["serials"]).iter().all(is_revoked))
        };
        if let Some(entries) = own.credentials.get_mut("credentials").and_then(Value::as_array_mut) {
            entries.retain(|entry| !is_removed(entry));
        }
        own.revoked = revoked.into_iter().collect();
        let stored = files::read(&directory.join(Bundle::REVOKED))?;
        if !stored.lines().eq(&own.revoked) {
            files::write_json(&directory.join(Bundle::CREDENTIALS), &own.credentials)?;
            own.write_trust(directory)?;
        }
        Ok(())
    }

    fn verified(&self, directory: &Path) -> Result<Policy, InstallError> {
        let authorities = files::read(&directory.join(Bundle::CA))?;
        if !self.is_signed_by_any(&X509::stack_from_pem(authorities.as_bytes()).map_err(io::Error::from)?) {
            return Err(InstallError::Signature);
        }
        Ok(self.contents()?)
    }

    pub(crate) fn is_signed_by_any(&self, authorities: &[X509]) -> bool {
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
