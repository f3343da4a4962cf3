//! TLS for node-to-node messages and HTTP.
//!
//! [`Settings`] mirrors Mesos' `LIBPROCESS_SSL_*` environment variables. Build a [`Tls`] from it and pass
//! that to [`NodeBuilder::tls`](crate::NodeBuilder::tls) or
//! [`ClientBuilder::tls`](crate::http::ClientBuilder::tls).
//!
//! Certificates, keys and CA certificates are reloaded when their files change, without a restart. If the new
//! files are invalid, an error is logged and the previous ones stay in use.
//!
//! ```no_run
//! use libprocess::Node;
//! use libprocess::tls::{Settings, Tls};
//!
//! # async fn example() -> Result<(), Box<dyn std::error::Error>> {
//! let mut builder = Node::builder();
//! if let Some(settings) = Settings::from_environment()? {
//!     builder = builder.tls(Tls::new(settings)?);
//! }
//! let node = builder.start().await?;
//! # Ok(()) }
//! ```

mod certificate;
mod context;
mod curves;
mod files;
mod revocation;
mod settings;
mod stream;

use std::fmt;
use std::sync::Arc;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use files::Stamps;
use openssl::ssl::{SslAcceptor, SslContext};
use parking_lot::Mutex;
use revocation::Revoked;
pub(crate) use revocation::Session;
pub use settings::Settings;
pub(crate) use stream::{Accepted, Subject};
use tokio::sync::Notify;
use tracing::{error, info};

/// Returns the URL scheme for peers that share this program's `LIBPROCESS_SSL_*` variables: `https` if
/// `LIBPROCESS_SSL_ENABLED` is true or there is a [client default](set_client_default), and `http` otherwise.
pub fn scheme() -> &'static str {
    // Any other error in the variables is reported when they are used.
    if matches!(Settings::from_environment(), Ok(None)) && CLIENT_DEFAULT.get().is_none() {
        "http"
    } else {
        "https"
    }
}

pub(crate) static CLIENT_DEFAULT: OnceLock<Settings> = OnceLock::new();

/// Sets what [`tls_from_environment`](crate::http::ClientBuilder::tls_from_environment) uses if the variables
/// do not enable TLS, for a program with a configuration file. Only the first call has an effect.
pub fn set_client_default(settings: Settings) {
    CLIENT_DEFAULT.get_or_init(|| settings);
}

/// The minimum interval between checks for changed files.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// A TLS configuration loaded from [`Settings`] and ready for connections. Clones share the same state.
#[derive(Clone)]
pub struct Tls {
    inner: Arc<Inner>,
}

struct Inner {
    settings: Settings,
    current: Mutex<Current>,
    reloaded: Notify,
}

struct Current {
    acceptor: SslAcceptor,
    connector: SslContext,
    revoked: Revoked,
    /// The metadata of the files at the time they were loaded.
    stamps: Stamps,
    last_check: Instant,
}

/// An error from setting up TLS.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum TlsError {
    /// A variable has an invalid value or conflicts with another.
    Setting {
        /// The name of the variable.
        name: String,
        /// A description of the problem.
        reason: String,
    },
    /// A file is unreadable or invalid.
    File {
        /// The expected contents of the file, such as `key` or `certificate`.
        what: &'static str,
        /// The path of the file.
        path: String,
        /// A description of the problem.
        reason: String,
    },
    /// OpenSSL returned an error.
    OpenSsl(String),
}

impl fmt::Display for TlsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Setting { name, reason } => write!(f, "failed to set up TLS: {name}: {reason}"),
            Self::File { what, path, reason } => {
                write!(f, "failed to set up TLS: cannot load the {what} from {path}: {reason}")
            }
            Self::OpenSsl(reason) => write!(f, "failed to set up TLS: {reason}"),
        }
    }
}

impl std::error::Error for TlsError {}

impl Tls {
    /// Creates a TLS configuration, loading the files named in `settings`.
    ///
    /// # Errors
    ///
    /// Returns an error if a file is unreadable or invalid, or a cipher or curve is unknown.
    pub fn new(settings: Settings) -> Result<Self, TlsError> {
        let current = Current::read(&settings)?;
        Ok(Self {
            inner: Arc::new(Inner { settings, current: Mutex::new(current), reloaded: Notify::new() }),
        })
    }

    /// Returns the settings that this configuration was built from.
    pub fn settings(&self) -> &Settings {
        &self.inner.settings
    }

    pub(crate) fn accepts_plaintext(&self) -> bool {
        self.settings().support_downgrade
    }

    pub(crate) fn acceptor(&self) -> SslAcceptor {
        self.with_current(|current| current.acceptor.clone())
    }

    pub(crate) fn connector(&self) -> SslContext {
        self.with_current(|current| current.connector.clone())
    }

    fn with_current<R>(&self, f: impl FnOnce(&Current) -> R) -> R {
        let mut current = self.inner.current.lock();
        if current.last_check.elapsed() >= CHECK_INTERVAL && current.refresh(&self.inner.settings) {
            self.inner.reloaded.notify_waiters();
        }
        f(&current)
    }
}

impl Current {
    fn read(settings: &Settings) -> Result<Self, TlsError> {
        // Taken before reading, so that a concurrent change is detected by a later check.
        let stamps = Stamps::of(settings);
        let revoked = Revoked::read(settings)?;
        let acceptor = context::acceptor(settings, revoked.clone())?;
        let connector = context::connector(settings, revoked.clone())?;
        Ok(Self { acceptor, connector, revoked, stamps, last_check: Instant::now() })
    }

    /// Returns whether the files have changed.
    fn refresh(&mut self, settings: &Settings) -> bool {
        self.last_check = Instant::now();
        let stamps = Stamps::of(settings);
        if stamps == self.stamps {
            return false;
        }
        match Self::read(settings) {
            Ok(new) => {
                info!("reloaded TLS certificates and keys");
                *self = new;
            }
            Err(error) => {
                error!(%error, "failed to reload TLS certificates or keys; continuing with the previous ones");
                // Do not retry until the files change again.
                self.stamps = stamps;
            }
        }
        true
    }
}

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tls").field("settings", &self.inner.settings).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use openssl::asn1::Asn1Time;
    use openssl::bn::BigNum;
    use openssl::ec::{EcGroup, EcKey};
    use openssl::hash::MessageDigest;
    use openssl::nid::Nid;
    use openssl::pkey::PKey;
    use openssl::x509::X509;

    use super::*;

    /// Writes a certificate with this serial number, and its key.
    fn issue(settings: &Settings, serial: u32) {
        let group = EcGroup::from_curve_name(Nid::X9_62_PRIME256V1).unwrap();
        let key = PKey::from_ec_key(EcKey::generate(&group).unwrap()).unwrap();
        let mut builder = X509::builder().unwrap();
        builder.set_serial_number(&BigNum::from_u32(serial).unwrap().to_asn1_integer().unwrap()).unwrap();
        builder.set_not_before(&Asn1Time::days_from_now(0).unwrap()).unwrap();
        builder.set_not_after(&Asn1Time::days_from_now(1).unwrap()).unwrap();
        builder.set_pubkey(&key).unwrap();
        builder.sign(&key, MessageDigest::sha256()).unwrap();
        let write = |path: &Option<std::path::PathBuf>, pem: Vec<u8>| {
            // Replace the file by renaming, as certificate rotation does.
            let path = path.as_ref().unwrap();
            let new = path.with_extension("new");
            std::fs::write(&new, pem).unwrap();
            std::fs::rename(new, path).unwrap();
        };
        write(&settings.key_file, key.private_key_to_pem_pkcs8().unwrap());
        write(&settings.cert_file, builder.build().to_pem().unwrap());
    }

    fn serial(current: &Current) -> String {
        let certificate = current.acceptor.context().certificate().unwrap();
        certificate.serial_number().to_bn().unwrap().to_dec_str().unwrap().to_string()
    }

    #[test]
    fn invalid_files_keep_the_previous_certificate_in_use() {
        let dir = tempfile::tempdir().unwrap();
        let (key, cert) = (dir.path().join("key"), dir.path().join("cert"));
        let settings = Settings { key_file: Some(key), cert_file: Some(cert.clone()), ..Settings::default() };
        issue(&settings, 7);
        let mut current = Current::read(&settings).unwrap();
        current.refresh(&settings);
        assert_eq!(serial(&current), "7");
        std::fs::write(&cert, "garbage").unwrap();
        current.refresh(&settings);
        assert_eq!(serial(&current), "7");
        issue(&settings, 8);
        current.refresh(&settings);
        assert_eq!(serial(&current), "8");
    }
}
