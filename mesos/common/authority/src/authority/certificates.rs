//! The certificates in an authority's own directory.

use std::io;
use std::net::{TcpStream, ToSocketAddrs};
use std::path::Path;
use std::time::Duration;

use libprocess::http::Certificate;
use libprocess::tls::Settings;
use mesos_auth::{Bundle, Role};
use openssl::ssl::{SslConnector, SslMethod};
use openssl::x509::store::X509StoreBuilder;
use openssl::x509::verify::X509VerifyFlags;

use super::{Authority, Member, files};
use crate::CertificateStatus;
use crate::certificates::{self, parse_chain};

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
const REFRESHED_VALIDITY: Duration = Duration::from_hours(365 * 24);

impl Authority {
    /// Returns the state of the certificate in a member's subdirectory.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable or invalid.
    pub fn certificate_status(&self, member: &Member) -> io::Result<CertificateStatus> {
        CertificateStatus::read(
            &self.bundle(member).join(Bundle::CERTIFICATE),
            &self.directory.join(Bundle::CA),
            None,
        )
    }

    /// Returns the serial number under which the certificate in a member's subdirectory can be revoked.
    pub(super) fn stored_serial(&self, member: &Member) -> Option<String> {
        let certificate = Certificate::read(&self.bundle(member).join(Bundle::CERTIFICATE)).ok()?;
        Some(certificate.subject_serial.unwrap_or(certificate.serial))
    }

    pub(super) fn discard_certificate(&self, member: &Member) -> io::Result<()> {
        stout::fs::remove_file(self.bundle(member).join(Bundle::CERTIFICATE))?;
        stout::fs::remove_file(self.bundle(member).join(Bundle::KEY))
    }

    /// Returns the certificate that the daemon at `HOST:PORT` presents, if the authority in `directory` has issued it. It
    /// blocks, and overwrites the file `scratch`.
    ///
    /// # Errors
    ///
    /// Fails if there is no such daemon.
    pub fn certificate_at(directory: &Path, address: &str, scratch: &Path) -> io::Result<Certificate> {
        let mut connector = SslConnector::builder(SslMethod::tls_client())?;
        connector.set_cert_store(X509StoreBuilder::new()?.build());
        connector.set_ca_file(directory.join(Bundle::CA))?;
        connector.verify_param_mut().set_flags(X509VerifyFlags::PARTIAL_CHAIN)?;
        let mut addresses = address.to_socket_addrs()?;
        let stream = addresses.find_map(|it| TcpStream::connect_timeout(&it, HANDSHAKE_TIMEOUT).ok());
        let stream = stream.ok_or(io::ErrorKind::ConnectionRefused)?;
        stream.set_read_timeout(Some(HANDSHAKE_TIMEOUT))?;
        // The certificate itself says whose it is.
        let session = connector.build().configure()?.verify_hostname(false).use_server_name_indication(false);
        let stream = session.connect("", stream).map_err(io::Error::other)?;
        let certificate = stream.ssl().peer_certificate().ok_or(io::ErrorKind::InvalidData)?;
        std::fs::write(scratch, certificate.to_pem()?)?;
        Certificate::read(scratch).map_err(io::Error::other)
    }

    /// While masters renew a daemon's certificate, nothing else would keep the one in its subdirectory valid, and a copy
    /// of that would cut the daemon off.
    pub(super) fn refresh_certificate(&self, bundle: &Path) -> io::Result<()> {
        let path = bundle.join(Bundle::CERTIFICATE);
        if self.issuers.delegation.is_none() || !path.exists() {
            return Ok(());
        }
        let (certificate, _) = parse_chain(&files::read(&path)?)?;
        let seconds_left = certificates::seconds(certificate.not_after())? - certificates::now();
        if u64::try_from(seconds_left).is_ok_and(|left| left > REFRESHED_VALIDITY.as_secs() / 12) {
            return Ok(());
        }
        let old = Certificate::read(&path).map_err(io::Error::other)?;
        files::write(
            &path,
            self.issuers.current.renew(&old, &*certificate.public_key()?, REFRESHED_VALIDITY)?,
        )
    }

    /// Returns the TLS settings with which this authority reads the policy of a master, as a daemon does. It writes a
    /// key that is valid for a day into `directory`, which the caller must keep private and remove.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be written.
    pub fn reader_settings(&self, directory: &Path) -> io::Result<Settings> {
        let member = Member::principal(Role::Agent, "authority", None).map_err(io::Error::other)?;
        let [certificate, key] = [Bundle::CERTIFICATE, Bundle::KEY].map(|name| directory.join(name));
        self.issuers.current.issue(&member, 1)?.write(&certificate, &key)?;
        let mut settings = self.client_settings();
        settings.cert_file = Some(certificate);
        settings.key_file = Some(key);
        Ok(settings)
    }
}
