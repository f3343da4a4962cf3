//! The request and the responses of [`JOIN_PATH`].

use std::{fmt, io};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use openssl::hash::MessageDigest;
use openssl::pkey::{Id, PKey, Private, Public};
use openssl::sign::{Signer, Verifier};
use serde::{Deserialize, Serialize};

use crate::{Kind, SignedPolicy};

/// The path at which a master returns its CAs in PEM format (GET), and accepts an [`Application`] (POST).
pub const JOIN_PATH: &str = "/security/join";

/// Separates these signatures from any others of a member's key.
const SIGNATURE_PREFIX: &str = "mesos join\n";

/// A request for a certificate, signed with the key that it is for. A member's key needs no token.
#[derive(Clone, Serialize, Deserialize)]
pub struct Application {
    /// The [`Claims`] as JSON.
    text: String,
    /// In Base64.
    signature: String,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Claims {
    pub(crate) kind: Kind,
    /// In PEM format.
    pub(crate) public_key: String,
    pub(crate) hosts: Vec<String>,
    pub(crate) port: Option<u16>,
    /// The secret of a token.
    pub(crate) secret: Option<String>,
    /// The hash of the password that an operator or a framework has chosen.
    pub(crate) password_sha256: Option<String>,
}

impl Application {
    pub(crate) fn sign(claims: &Claims, key: &PKey<Private>) -> io::Result<Self> {
        let text = serde_json::to_string(claims)?;
        let message = format!("{SIGNATURE_PREFIX}{text}");
        let signature = Signer::new(MessageDigest::sha256(), key)?.sign_oneshot_to_vec(message.as_bytes())?;
        Ok(Self { text, signature: STANDARD.encode(signature) })
    }

    /// Returns the claims and their key, if that has signed them.
    pub(crate) fn verified(&self) -> Option<(Claims, PKey<Public>)> {
        let claims: Claims = serde_json::from_str(&self.text).ok()?;
        let key = PKey::public_key_from_pem(claims.public_key.as_bytes()).ok()?;
        if key.id() != Id::EC || key.bits() < 256 {
            return None;
        }
        let (message, signature) =
            (format!("{SIGNATURE_PREFIX}{}", self.text), STANDARD.decode(&self.signature).ok()?);
        let is_signed =
            Verifier::new(MessageDigest::sha256(), &key).ok()?.verify_oneshot(&signature, message.as_bytes());
        is_signed.ok()?.then_some((claims, key))
    }
}

/// Omits the contents, which have a token's secret.
impl fmt::Debug for Application {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Application").finish_non_exhaustive()
    }
}

/// How a member finds the masters.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    /// The value of `--master`, without a password.
    pub master: String,
    /// The value of a master's `--zk`. Only masters get it.
    pub zk: Option<String>,
    /// The value of a master's `--quorum`.
    pub quorum: Option<u32>,
}

/// Omits `zk`, which may have a password.
impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cluster").field("master", &self.master).finish_non_exhaustive()
    }
}

/// All that a member's bundle has besides its key.
#[derive(Serialize, Deserialize)]
pub struct Admission {
    /// The member's name.
    pub name: String,
    /// What it is.
    pub kind: Kind,
    /// Its certificate's chain in PEM format.
    pub(crate) chain: String,
    pub(crate) authorities: String,
    pub(crate) revoked: Vec<String>,
    pub(crate) revision: u64,
    /// Only daemons get it.
    pub(crate) policy: Option<SignedPolicy>,
    pub(crate) masters_key: Option<String>,
    pub(crate) zookeeper_login: Option<String>,
    pub(crate) masters: Vec<String>,
    pub(crate) job_servers: Vec<String>,
    pub(crate) cluster: Cluster,
    pub(crate) user: Option<String>,
    pub(crate) role: Option<String>,
}

/// Omits the secrets.
impl fmt::Debug for Admission {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Admission")
            .field("name", &self.name)
            .field("kind", &self.kind)
            .finish_non_exhaustive()
    }
}

/// The response, with status 421, of a master that does not hold the authority.
#[derive(Debug, Serialize, Deserialize)]
pub struct Referral {
    /// `HOST:PORT` of the one that does, if it is known.
    pub holder: Option<String>,
}
