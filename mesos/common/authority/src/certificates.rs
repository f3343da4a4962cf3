//! Creation of ECDSA P-256 keys and their certificates.

use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::time::{Duration, UNIX_EPOCH};

use libprocess::http::Certificate;
use mesos_auth::{Role, crypto};
use openssl::asn1::{Asn1Time, Asn1TimeRef};
use openssl::bn::{BigNum, MsbOption};
use openssl::ec::{EcGroup, EcKey};
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkey::{HasPublic, Id, PKey, PKeyRef, Private, Public};
use openssl::sign::{Signer, Verifier};
use openssl::x509::extension::{
    AuthorityKeyIdentifier, BasicConstraints, ExtendedKeyUsage, KeyUsage, SubjectAlternativeName,
    SubjectKeyIdentifier,
};
use openssl::x509::store::X509StoreBuilder;
use openssl::x509::verify::X509VerifyFlags;
use openssl::x509::{X509, X509Builder, X509Name, X509NameBuilder, X509NameRef, X509Ref, X509StoreContext};

use crate::{Member, files};

/// The maximum length of a certificate's common name (RFC 5280).
pub(crate) const COMMON_NAME_MAX: usize = 64;

pub(crate) const DAY_SECONDS: i64 = 24 * 3600;
const AUTHORITY_DAYS: i64 = 20 * 365;
/// How long before its creation a certificate is valid, for hosts whose clocks are behind.
const BACKDATE_SECONDS: i64 = 3600;

/// A certificate and its private key.
#[derive(Clone, Debug)]
pub(crate) struct KeyPair {
    pub(crate) certificate: X509,
    /// The intermediate certificates, starting with the certificate's issuer.
    issuers: Vec<X509>,
    key: PKey<Private>,
}

impl KeyPair {
    pub(crate) fn authority() -> io::Result<Self> {
        let name = name("authority", &format!("Mesos CA {:.8}", crypto::random_secret()?))?.build();
        let key = new_key()?;
        let mut builder = begin(&name, &key, now() + AUTHORITY_DAYS * DAY_SECONDS)?;
        builder.set_issuer_name(&name)?;
        builder.append_extension(BasicConstraints::new().critical().ca().pathlen(1).build()?)?;
        builder.append_extension(KeyUsage::new().critical().key_cert_sign().crl_sign().build()?)?;
        builder.sign(&key, MessageDigest::sha256())?;
        Ok(Self { certificate: builder.build(), issuers: Vec::new(), key })
    }

    /// Reads an organization's CA, and checks that the certificates that it issues are valid.
    pub(crate) fn import(certificate: &Path, key: &Path) -> io::Result<Self> {
        let authority = Self::read(certificate, key)?;
        if !authority.certificate.public_key()?.public_eq(&authority.key) {
            return Err(io::Error::other(format!(
                "{} is not the key of {}",
                key.display(),
                certificate.display()
            )));
        }
        let member = Member::principal(Role::Operator, "test", None).map_err(io::Error::other)?;
        let sample = authority.issue(&member, 1)?;
        verify_chain(&sample.certificate, &[], std::slice::from_ref(&authority.certificate)).map_err(
            |error| io::Error::other(format!("{} cannot issue certificates: {error}", certificate.display())),
        )?;
        Ok(authority)
    }

    /// Issues a new key and certificate to a member.
    pub(crate) fn issue(&self, member: &Member, days: u32) -> io::Result<Self> {
        let key = new_key()?;
        Ok(Self { certificate: self.certify(member, None, &key, days)?, issuers: self.intermediates(), key })
    }

    /// Issues a certificate for a member's own key, which counts as a renewal if the member has one. Returns its serial number, its expiry and its chain in PEM format.
    pub(crate) fn issue_for(
        &self,
        member: &Member,
        key: &PKeyRef<Public>,
        days: u32,
    ) -> io::Result<[String; 3]> {
        let certificate = self.certify(member, member.serials().map(|(latest, _)| latest), key, days)?;
        let chain = to_pem(std::iter::once(&certificate).chain(&self.intermediates()))?;
        Ok([serial(&certificate)?, certificate.not_after().to_string(), chain])
    }

    fn certify<T: HasPublic>(
        &self,
        member: &Member,
        renews: Option<&String>,
        key: &PKeyRef<T>,
        days: u32,
    ) -> io::Result<X509> {
        let mut subject = name(member.role.name(), member.common_name())?;
        if let Some(serial) = renews {
            subject.append_entry_by_nid(Nid::SERIALNUMBER, serial)?;
        }
        let end = (now() + i64::from(days) * DAY_SECONDS).min(seconds(self.certificate.not_after())?);
        if seconds(self.certificate.not_after())? <= now() {
            return Err(io::Error::other("the CA has expired, so it cannot issue a valid certificate"));
        }
        self.finish_member(begin(&subject.build(), key, end)?, &member.hosts)
    }

    /// Issues another certificate for the same identity, and returns its chain in PEM format. The subject names the
    /// serial number of the certificate that the authority issued, so that revoking that one revokes its renewals.
    pub(crate) fn renew(
        &self,
        old: &Certificate,
        key: &PKeyRef<Public>,
        validity: Duration,
    ) -> io::Result<String> {
        let (role, common_name) = Role::of(old).ok_or(io::Error::other("the certificate has no role"))?;
        let mut subject = name(role.name(), common_name)?;
        subject.append_entry_by_nid(Nid::SERIALNUMBER, old.subject_serial.as_ref().unwrap_or(&old.serial))?;
        let end = now().saturating_add(validity.as_secs().try_into().map_err(io::Error::other)?);
        let addresses = old.addresses.iter().map(ToString::to_string);
        let hosts: Vec<_> = old.hostnames.iter().cloned().chain(addresses).collect();
        let certificate = self.finish_member(begin(&subject.build(), key, end)?, &hosts)?;
        to_pem(std::iter::once(&certificate).chain(&self.intermediates()))
    }

    /// Issues an intermediate CA that lasts as long as this one.
    pub(crate) fn delegate(&self) -> io::Result<Self> {
        // A CA's path length does not count a certificate that has its issuer's name (RFC 5280, 4.2.1.9).
        let subject = match self.certificate.pathlen() {
            Some(0) => self.certificate.subject_name().to_owned()?,
            _ => name("issuer", &format!("Mesos issuer {:.8}", crypto::random_secret()?))?.build(),
        };
        let key = new_key()?;
        let mut builder = begin(&subject, &key, seconds(self.certificate.not_after())?)?;
        builder.append_extension(BasicConstraints::new().critical().ca().pathlen(0).build()?)?;
        builder.append_extension(KeyUsage::new().critical().key_cert_sign().crl_sign().build()?)?;
        Ok(Self { certificate: self.finish(builder)?, issuers: self.intermediates(), key })
    }

    /// Returns the certificates that follow an issued one in its chain. A root is not sent.
    fn intermediates(&self) -> Vec<X509> {
        let is_root = is_issued_by(&self.certificate, &self.certificate);
        if is_root {
            Vec::new()
        } else {
            std::iter::once(&self.certificate).chain(&self.issuers).cloned().collect()
        }
    }

    fn finish_member(&self, mut builder: X509Builder, hosts: &[String]) -> io::Result<X509> {
        builder.append_extension(BasicConstraints::new().critical().build()?)?;
        builder.append_extension(KeyUsage::new().critical().digital_signature().build()?)?;
        let mut usage = ExtendedKeyUsage::new();
        if !hosts.is_empty() {
            let mut names = SubjectAlternativeName::new();
            for host in hosts {
                match host.parse::<IpAddr>() {
                    Ok(_) => names.ip(host),
                    Err(_) => names.dns(host),
                };
            }
            builder.append_extension(names.build(&builder.x509v3_context(None, None))?)?;
            usage.server_auth();
        }
        builder.append_extension(usage.client_auth().build()?)?;
        self.finish(builder)
    }

    fn finish(&self, mut builder: X509Builder) -> io::Result<X509> {
        builder.set_issuer_name(self.certificate.subject_name())?;
        if self.certificate.subject_key_id().is_some() {
            let context = builder.x509v3_context(Some(&self.certificate), None);
            builder.append_extension(AuthorityKeyIdentifier::new().keyid(true).build(&context)?)?;
        }
        builder.sign(&self.key, digest(&self.key).unwrap_or(MessageDigest::null()))?;
        Ok(builder.build())
    }

    pub(crate) fn sign(&self, message: &[u8]) -> io::Result<Vec<u8>> {
        let mut signer = match digest(&self.key) {
            Some(digest) => Signer::new(digest, &self.key)?,
            None => Signer::new_without_digest(&self.key)?,
        };
        Ok(signer.sign_oneshot_to_vec(message)?)
    }

    /// Reads a key and the first certificate of a file.
    pub(crate) fn read(certificate: &Path, key: &Path) -> io::Result<Self> {
        let invalid = |path: &Path| io::Error::other(format!("{} is not a valid PEM file", path.display()));
        Ok(Self {
            key: parse_key(&files::read(key)?)
                .map_err(|_| io::Error::other(format!("{}, or is encrypted", invalid(key))))?,
            certificate: X509::from_pem(files::read(certificate)?.as_bytes())
                .map_err(|_| invalid(certificate))?,
            issuers: Vec::new(),
        })
    }

    /// Parses the output of [`chain_pem`](Self::chain_pem) and [`key_pem`](Self::key_pem).
    pub(crate) fn from_pem(chain: &str, key: &str) -> io::Result<Self> {
        let (certificate, issuers) = parse_chain(chain)?;
        Ok(Self { certificate, issuers, key: parse_key(key)? })
    }

    pub(crate) fn chain_pem(&self) -> io::Result<String> {
        to_pem(std::iter::once(&self.certificate).chain(&self.issuers))
    }

    pub(crate) fn key_pem(&self) -> io::Result<String> {
        String::from_utf8(self.key.private_key_to_pem_pkcs8()?).map_err(io::Error::other)
    }

    pub(crate) fn write(&self, certificate: &Path, key: &Path) -> io::Result<()> {
        files::write(key, self.key_pem()?)?;
        files::write(certificate, self.chain_pem()?)
    }

    pub(crate) fn serial(&self) -> io::Result<String> {
        serial(&self.certificate)
    }

    pub(crate) fn expiry(&self) -> String {
        self.certificate.not_after().to_string()
    }
}

fn serial(certificate: &X509Ref) -> io::Result<String> {
    Ok(certificate.serial_number().to_bn()?.to_hex_str()?.to_string())
}

/// Returns the first certificate of a PEM file, and the others.
pub(crate) fn parse_chain(pem: &str) -> io::Result<(X509, Vec<X509>)> {
    let mut all = X509::stack_from_pem(pem.as_bytes())?.into_iter();
    let first = all.next().ok_or(io::Error::other("expected a certificate in PEM format"))?;
    Ok((first, all.collect()))
}

/// The empty passphrase keeps OpenSSL from prompting for one.
pub(crate) fn parse_key(pem: &str) -> io::Result<PKey<Private>> {
    Ok(PKey::private_key_from_pem_passphrase(pem.as_bytes(), b"")?)
}

pub(crate) fn to_pem<'a>(certificates: impl IntoIterator<Item = &'a X509>) -> io::Result<String> {
    let mut pem = Vec::new();
    for certificate in certificates {
        pem.extend(certificate.to_pem()?);
    }
    String::from_utf8(pem).map_err(io::Error::other)
}

/// Returns the SHA-256 fingerprint in hexadecimal.
pub(crate) fn fingerprint(certificate: &X509Ref) -> io::Result<String> {
    Ok(crypto::sha256(&certificate.to_der()?))
}

pub(crate) fn is_issued_by(certificate: &X509Ref, issuer: &X509Ref) -> bool {
    issuer.public_key().and_then(|key| certificate.verify(&key)).unwrap_or(false)
}

pub(crate) fn is_signed_by(message: &[u8], signature: &[u8], signer: &X509Ref) -> bool {
    let Ok(key) = signer.public_key() else { return false };
    let verifier = match digest(&key) {
        Some(digest) => Verifier::new(digest, &key),
        None => Verifier::new_without_digest(&key),
    };
    verifier.and_then(|mut verifier| verifier.verify_oneshot(signature, message)).unwrap_or(false)
}

/// Checks a chain as a peer does that trusts `authorities`.
pub(crate) fn verify_chain(certificate: &X509Ref, issuers: &[X509], authorities: &[X509]) -> io::Result<()> {
    let mut store = X509StoreBuilder::new()?;
    store.set_flags(X509VerifyFlags::PARTIAL_CHAIN)?;
    for authority in authorities {
        store.add_cert(authority.clone())?;
    }
    let mut chain = openssl::stack::Stack::new()?;
    for issuer in issuers {
        chain.push(issuer.clone())?;
    }
    let verify = |context: &mut openssl::x509::X509StoreContextRef| {
        Ok(if context.verify_cert()? {
            Ok(())
        } else {
            Err(io::Error::other(context.error().error_string()))
        })
    };
    X509StoreContext::new()?.init(&store.build(), certificate, &chain, verify)?
}

/// Returns the seconds since the Unix epoch.
pub(crate) fn now() -> i64 {
    UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().try_into().unwrap_or(i64::MAX)
}

/// Converts a certificate's time to seconds since the Unix epoch.
pub(crate) fn seconds(time: &Asn1TimeRef) -> io::Result<i64> {
    let difference = Asn1Time::from_unix(0)?.diff(time)?;
    Ok(i64::from(difference.days) * DAY_SECONDS + i64::from(difference.secs))
}

/// Returns `None` for an algorithm that has a digest of its own.
fn digest<T>(key: &PKeyRef<T>) -> Option<MessageDigest> {
    (![Id::ED25519, Id::ED448].contains(&key.id())).then(MessageDigest::sha256)
}

fn name(unit: &str, common_name: &str) -> io::Result<X509NameBuilder> {
    let mut name = X509Name::builder()?;
    name.append_entry_by_nid(Nid::ORGANIZATIONALUNITNAME, unit)?;
    name.append_entry_by_nid(Nid::COMMONNAME, &format!("{common_name:.COMMON_NAME_MAX$}"))?;
    Ok(name)
}

pub(crate) fn new_key() -> io::Result<PKey<Private>> {
    Ok(PKey::from_ec_key(EcKey::generate(&*EcGroup::from_curve_name(Nid::X9_62_PRIME256V1)?)?)?)
}

/// Returns a certificate without an issuer, which is valid until `end`.
fn begin<T: HasPublic>(subject: &X509NameRef, key: &PKeyRef<T>, end: i64) -> io::Result<X509Builder> {
    let mut serial = BigNum::new()?;
    serial.rand(127, MsbOption::ONE, false)?;
    let mut builder = X509::builder()?;
    builder.set_version(2)?;
    builder.set_serial_number(&*serial.to_asn1_integer()?)?;
    builder.set_subject_name(subject)?;
    builder.set_pubkey(key)?;
    builder.set_not_before(&*time(now() - BACKDATE_SECONDS)?)?;
    builder.set_not_after(&*time(end)?)?;
    builder.append_extension(SubjectKeyIdentifier::new().build(&builder.x509v3_context(None, None))?)?;
    Ok(builder)
}

#[allow(clippy::useless_conversion, reason = "time_t has 32 bits on some systems")]
fn time(seconds: i64) -> io::Result<Asn1Time> {
    Ok(Asn1Time::from_unix(seconds.try_into().map_err(io::Error::other)?)?)
}
