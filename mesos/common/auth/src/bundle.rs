//! The directory with one member's certificate, key and settings.

use std::path::{Path, PathBuf};

use libprocess::http::Certificate;
use libprocess::tls::Settings;

use crate::Role;

/// The files that a cluster's authority issues to one member.
#[derive(Clone, Debug)]
pub struct Bundle {
    /// The absolute path.
    pub directory: PathBuf,
    /// The member's certificate when the bundle was opened.
    pub certificate: Certificate,
}

impl Bundle {
    /// The file with the trusted CAs.
    pub const CA: &str = "ca.pem";
    /// The file with the member's certificate.
    pub const CERTIFICATE: &str = "cert.pem";
    /// The file with the member's private key.
    pub const KEY: &str = "key.pem";
    /// The file with the serial numbers of revoked certificates.
    pub const REVOKED: &str = "revoked.txt";
    /// The file with the [key of the masters](crate::MastersKey).
    pub const MASTERS_KEY: &str = "masters.key";
    /// The file with a daemon's signed policy.
    pub const POLICY: &str = "policy.json";
    /// The file with a daemon's ACLs.
    pub const ACLS: &str = "acls.json";
    /// The file with the hashed secrets of a daemon's clients.
    pub const CREDENTIALS: &str = "credentials.json";
    /// The file with an agent's key for executor tokens.
    pub const JWT_KEY: &str = "jwt.key";
    /// The file with a master's `user:password` for ZooKeeper.
    pub const ZOOKEEPER: &str = "zookeeper.secret";

    /// Opens a member's own directory.
    ///
    /// # Errors
    ///
    /// Fails if it has no certificate with this role, or if every user can read its key.
    pub fn open(directory: &Path, role: Role) -> Result<Self, String> {
        let path = directory.join(Self::CERTIFICATE);
        let certificate =
            Certificate::read(&path).map_err(|error| format!("{error}; 'mesos security init' creates it"))?;
        if Role::of(&certificate).is_none_or(|(found, _)| found != role) {
            return Err(format!("the certificate {} does not have the role '{role}'", path.display()));
        }
        let key = directory.join(Self::KEY);
        let allows = |path: &Path, bit| path.metadata().is_ok_and(|it| mesos_os::mode(&it) & bit != 0);
        if allows(directory, 0o001) && allows(&key, 0o004) {
            return Err(format!(
                "every user can read {}: run 'chmod -R o= {}'",
                key.display(),
                directory.display()
            ));
        }
        Ok(Self {
            directory: std::path::absolute(directory).map_err(|error| error.to_string())?,
            certificate,
        })
    }

    /// Like [`open`](Self::open), but also accepts an authority's directory. There it selects the only member
    /// with this role, or the one whose certificate is for `host`.
    ///
    /// # Errors
    ///
    /// Fails unless exactly one member matches.
    pub fn find(directory: &Path, role: Role, host: &str) -> Result<Self, String> {
        let members = Self::parent(directory, role);
        let Ok(entries) = std::fs::read_dir(&members) else { return Self::open(directory, role) };
        let paths = entries.flatten().map(|it| it.path()).filter(|it| it.join(Self::CERTIFICATE).exists());
        let mut all = paths.map(|path| Self::open(&path, role)).collect::<Result<Vec<_>, _>>()?;
        if all.len() > 1 {
            all.retain(|bundle| bundle.hosts().any(|it| it.eq_ignore_ascii_case(host)));
        }
        let count = all.len();
        all.pop().filter(|_| count == 1).ok_or_else(|| {
            format!(
                "{} has {count} certificates for '{host}': specify one of its subdirectories",
                members.display()
            )
        })
    }

    /// Reads the member's certificate again, which may have been replaced since the bundle was opened.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable or invalid.
    pub fn current_certificate(&self) -> std::io::Result<Certificate> {
        Certificate::read(&self.directory.join(Self::CERTIFICATE)).map_err(std::io::Error::other)
    }

    /// Returns the directory of an authority that holds the bundles of a role.
    #[must_use]
    pub fn parent(authority: &Path, role: Role) -> PathBuf {
        authority.join(format!("{role}s"))
    }

    /// Returns the certificate's hostnames, then its addresses.
    pub fn hosts(&self) -> impl Iterator<Item = String> {
        let addresses = self.certificate.addresses.iter().map(ToString::to_string);
        self.certificate.hostnames.iter().cloned().chain(addresses)
    }

    /// Returns TLS settings that verify every certificate, and admit clients that have none.
    pub fn tls_settings(&self) -> Settings {
        let mut settings = Settings::default();
        [settings.ca_file, settings.cert_file, settings.key_file, settings.revoked_file] =
            [Self::CA, Self::CERTIFICATE, Self::KEY, Self::REVOKED]
                .map(|name| Some(self.directory.join(name)));
        (settings.verify_cert, settings.verify_ip_address) = (true, true);
        // An organization's root also issues certificates to others.
        settings.partial_chain = true;
        // Peers have the CA, and daemons keep their connections open.
        settings.auto_chain = false;
        settings.session_resumption = false;
        // A system's configuration may prefer P-384, with which a handshake costs three times as much.
        settings.ecdh_curves = Some("X25519:P-256:P-384:P-521".to_owned());
        settings
    }
}
