//! The expiry of a member's certificate, and its renewal by a master.

use std::io;
use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use libprocess::http::Certificate;
use mesos_auth::{Bundle, MastersKey};
use openssl::pkey::PKey;
use openssl::x509::X509;
use serde::{Deserialize, Serialize};

use crate::certificates::{self, KeyPair};
use crate::files;
use crate::policy::{Delegation, Policy};

/// How long before its expiry a certificate is reported, unless masters renew it.
const WARNING_PERIOD_SECONDS: i64 = 30 * 24 * 3600;
/// The difference between two clocks that does not cause a renewal.
const CLOCK_SKEW_SECONDS: i64 = 3600;

/// The state of a member's certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CertificateStatus {
    /// When the certificate or one of its issuers expires, in seconds since the Unix epoch.
    pub expires: i64,
    /// The time after which it needs an operator's attention, in the same unit.
    pub overdue: i64,
    /// The fingerprint of the trusted CA that its chain leads to, if any.
    pub authority: Option<String>,
    /// Whether a master should renew it now.
    pub needs_renewal: bool,
}

impl CertificateStatus {
    /// Examines a certificate file and the file of its CAs. A daemon passes its policy.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable or invalid.
    pub fn read(certificate: &Path, authorities: &Path, policy: Option<&Policy>) -> io::Result<Self> {
        let (own, issuers) = certificates::parse_chain(&files::read(certificate)?)?;
        let authorities = X509::stack_from_pem(files::read(authorities)?.as_bytes())?;
        let chain = || std::iter::once(&own).chain(&issuers);
        let authority =
            authorities.iter().find(|authority| chain().any(|it| certificates::is_issued_by(it, authority)));
        let own_end = certificates::seconds(own.not_after())?;
        let mut issuers_end = i64::MAX;
        for issuer in issuers.iter().chain(authority) {
            issuers_end = issuers_end.min(certificates::seconds(issuer.not_after())?);
        }
        let mut warning_period = WARNING_PERIOD_SECONDS;
        let mut needs_renewal = false;
        if let Some(delegation) = policy.and_then(|policy| policy.delegation.as_ref()) {
            let validity = i64::try_from(delegation.validity_secs).unwrap_or(i64::MAX);
            let remaining = own_end - certificates::now();
            let (delegate, _) = certificates::parse_chain(&delegation.certificates)?;
            let expected = validity / 2..=validity.saturating_add(CLOCK_SKEW_SECONDS);
            needs_renewal = issuers.first() != Some(&delegate) || !expected.contains(&remaining);
            warning_period = validity / 4;
        }
        Ok(Self {
            expires: own_end.min(issuers_end),
            overdue: (own_end - warning_period).min(issuers_end - WARNING_PERIOD_SECONDS),
            authority: authority.map(|authority| certificates::fingerprint(authority)).transpose()?,
            needs_renewal,
        })
    }

    /// Returns the seconds until the expiry, which are negative after it.
    #[must_use]
    pub fn seconds_left(&self) -> i64 {
        self.expires.saturating_sub(certificates::now())
    }

    /// Returns whether the certificate needs an operator's attention.
    #[must_use]
    pub fn is_overdue(&self) -> bool {
        certificates::now() > self.overdue
    }
}

/// The intermediate CA that the authority has delegated to the masters.
#[derive(Debug)]
pub struct Issuer {
    pair: KeyPair,
    validity: Duration,
}

impl Issuer {
    /// Returns the issuer in a policy, if it has one.
    ///
    /// # Errors
    ///
    /// Fails unless `directory` has the masters' key.
    pub fn of(policy: &Policy, directory: &Path) -> io::Result<Option<Self>> {
        let Some(delegation) = &policy.delegation else { return Ok(None) };
        let encrypted = STANDARD.decode(&delegation.key).map_err(io::Error::other)?;
        let key = MastersKey::read(directory)?.decrypt(Delegation::KEY_CONTEXT, &encrypted)?;
        let pair = KeyPair::from_pem(&delegation.certificates, &String::from_utf8_lossy(&key))?;
        Ok(Some(Self { pair, validity: Duration::from_secs(delegation.validity_secs) }))
    }

    /// Returns a new chain, in PEM format, with the identity of a verified certificate and a public key.
    ///
    /// # Errors
    ///
    /// Fails if the key is invalid, or the certificate has no role.
    pub fn renew(&self, old: &Certificate, public_key: &str) -> io::Result<String> {
        let key = PKey::public_key_from_pem(public_key.as_bytes())?;
        self.pair.renew(old, &key, self.validity)
    }
}

/// The certificate in a member's bundle.
#[derive(Clone, Copy, Debug)]
pub struct OwnCertificate<'a>(pub &'a Bundle);

impl OwnCertificate<'_> {
    /// Returns the state of the member's current certificate.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable or invalid.
    pub fn status(&self, policy: Option<&Policy>) -> io::Result<CertificateStatus> {
        CertificateStatus::read(
            &self.0.directory.join(Bundle::CERTIFICATE),
            &self.0.directory.join(Bundle::CA),
            policy,
        )
    }

    /// Returns the member's public key in PEM format. A renewal keeps the key, so that it replaces only one file.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable or invalid.
    pub fn public_key(&self) -> io::Result<String> {
        let (certificate, _) =
            certificates::parse_chain(&files::read(&self.0.directory.join(Bundle::CERTIFICATE))?)?;
        String::from_utf8(certificate.public_key()?.public_key_to_pem()?).map_err(io::Error::other)
    }

    /// Replaces the member's certificate with a renewed chain.
    ///
    /// # Errors
    ///
    /// Fails if the chain is not trusted or is for another key, or if the file cannot be written.
    pub fn install(&self, chain: &str) -> io::Result<()> {
        let (certificate, issuers) = certificates::parse_chain(chain)?;
        if certificate.public_key()?.public_key_to_pem()? != self.public_key()?.as_bytes() {
            return Err(io::Error::other("the renewed certificate is for another key"));
        }
        let authorities = X509::stack_from_pem(files::read(&self.0.directory.join(Bundle::CA))?.as_bytes())?;
        certificates::verify_chain(&certificate, &issuers, &authorities)?;
        files::write(&self.0.directory.join(Bundle::CERTIFICATE), chain)
    }
}
