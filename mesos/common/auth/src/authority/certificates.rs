//! Creation of ECDSA P-256 keys and their certificates.

use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::time::UNIX_EPOCH;

use openssl::asn1::Asn1Time;
use openssl::bn::{BigNum, MsbOption};
use openssl::ec::{EcGroup, EcKey};
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkey::{PKey, Private};
use openssl::x509::extension::{
    AuthorityKeyIdentifier, BasicConstraints, ExtendedKeyUsage, KeyUsage, SubjectAlternativeName,
    SubjectKeyIdentifier,
};
use openssl::x509::{X509, X509Builder, X509Name};

use super::member::COMMON_NAME_MAX;
use super::{Member, files};

const AUTHORITY_DAYS: u32 = 20 * 365;
/// How long before its creation a certificate is valid, for hosts whose clocks are behind.
const BACKDATE_SECONDS: u64 = 3600;

#[derive(Debug)]
pub(super) struct KeyPair {
    certificate: X509,
    key: PKey<Private>,
}

impl KeyPair {
    pub(super) fn authority() -> io::Result<Self> {
        let name = name("authority", &format!("Mesos CA {:.8}", crate::crypto::random_secret()?))?;
        let (mut builder, key) = begin(&name, AUTHORITY_DAYS)?;
        builder.set_issuer_name(&name)?;
        builder.append_extension(BasicConstraints::new().critical().ca().pathlen(0).build()?)?;
        builder.append_extension(KeyUsage::new().critical().key_cert_sign().crl_sign().build()?)?;
        builder.sign(&key, MessageDigest::sha256())?;
        Ok(Self { certificate: builder.build(), key })
    }

    pub(super) fn issue(&self, member: &Member, days: u32) -> io::Result<Self> {
        let (mut builder, key) = begin(&name(member.role.name(), &member.name)?, days)?;
        builder.set_issuer_name(self.certificate.subject_name())?;
        let context = builder.x509v3_context(Some(&self.certificate), None);
        let (mut usage, mut hosts) = (ExtendedKeyUsage::new(), SubjectAlternativeName::new());
        for host in &member.hosts {
            if host.parse::<IpAddr>().is_ok() {
                hosts.ip(host)
            } else {
                hosts.dns(host)
            };
        }
        let mut extensions = vec![
            BasicConstraints::new().critical().build()?,
            KeyUsage::new().critical().digital_signature().build()?,
            AuthorityKeyIdentifier::new().keyid(false).build(&context)?,
        ];
        if !member.hosts.is_empty() {
            usage.server_auth();
            extensions.push(hosts.build(&context)?);
        }
        extensions.push(usage.client_auth().build()?);
        extensions.into_iter().try_for_each(|extension| builder.append_extension(extension))?;
        builder.sign(&self.key, MessageDigest::sha256())?;
        Ok(Self { certificate: builder.build(), key })
    }

    pub(super) fn read(certificate: &Path, key: &Path) -> io::Result<Self> {
        let invalid = |path: &Path| io::Error::other(format!("{} is not a valid PEM file", path.display()));
        Ok(Self {
            key: PKey::private_key_from_pem(files::read(key)?.as_bytes()).map_err(|_| invalid(key))?,
            certificate: X509::from_pem(files::read(certificate)?.as_bytes())
                .map_err(|_| invalid(certificate))?,
        })
    }

    pub(super) fn write(&self, certificate: &Path, key: &Path) -> io::Result<()> {
        files::write(key, self.key.private_key_to_pem_pkcs8()?)?;
        files::write(certificate, self.certificate.to_pem()?)
    }

    pub(super) fn serial(&self) -> io::Result<String> {
        Ok(self.certificate.serial_number().to_bn()?.to_hex_str()?.to_string())
    }

    pub(super) fn expiry(&self) -> String {
        self.certificate.not_after().to_string()
    }
}

fn name(unit: &str, common_name: &str) -> io::Result<X509Name> {
    let mut name = X509Name::builder()?;
    name.append_entry_by_nid(Nid::ORGANIZATIONALUNITNAME, unit)?;
    name.append_entry_by_nid(Nid::COMMONNAME, &format!("{common_name:.COMMON_NAME_MAX$}"))?;
    Ok(name.build())
}

/// Returns a new key, and its certificate without an issuer.
fn begin(subject: &X509Name, days: u32) -> io::Result<(X509Builder, PKey<Private>)> {
    let key = PKey::from_ec_key(EcKey::generate(&*EcGroup::from_curve_name(Nid::X9_62_PRIME256V1)?)?)?;
    let mut serial = BigNum::new()?;
    serial.rand(127, MsbOption::ONE, false)?;
    let start = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs().saturating_sub(BACKDATE_SECONDS);
    let mut builder = X509::builder()?;
    builder.set_version(2)?;
    builder.set_serial_number(&*serial.to_asn1_integer()?)?;
    builder.set_subject_name(subject)?;
    builder.set_pubkey(&key)?;
    builder.set_not_before(&*Asn1Time::from_unix(start.try_into().map_err(io::Error::other)?)?)?;
    builder.set_not_after(&*Asn1Time::days_from_now(days)?)?;
    builder.append_extension(SubjectKeyIdentifier::new().build(&builder.x509v3_context(None, None))?)?;
    Ok((builder, key))
}
