//! The certificates in an authority's own directory.

use std::io;
use std::path::Path;
use std::time::Duration;

use libprocess::http::Certificate;
use libprocess::tls::Settings;

use super::{Authority, Member, files};
use crate::certificates::{self, parse_chain};
use crate::{Bundle, CertificateStatus, Role};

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
