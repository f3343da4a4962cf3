//! TLS with libpq's modes.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use libprocess_stout::host_check;
use openssl::error::ErrorStack;
use openssl::ssl::{SslConnector, SslConnectorBuilder, SslFiletype, SslMethod, SslVerifyMode, SslVersion};
use openssl::x509::X509;
use openssl::x509::store::X509StoreBuilder;
use postgres_openssl::MakeTlsConnector;

use crate::state::StateError;

#[derive(Clone)]
pub(super) struct TlsSettings {
    pub(super) verification: Verification,
    pub(super) roots: Roots,
    pub(super) identity: Option<Identity>,
}

/// What the server's certificate must prove.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verification {
    /// Its authority if there is a file of roots, and otherwise nothing.
    AuthorityIfKnown,
    Authority,
    /// Its authority and the name of the host.
    Host,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Roots {
    /// `~/.postgresql/root.crt`, if it exists.
    Default,
    System,
    File(PathBuf),
}

#[derive(Clone)]
pub(super) struct Identity {
    pub(super) certificate: PathBuf,
    pub(super) key: PathBuf,
}

impl TlsSettings {
    /// Reads the files, and therefore blocks.
    pub(super) fn load(&self) -> Result<MakeTlsConnector, StateError> {
        let mut builder = SslConnector::builder(SslMethod::tls_client()).map_err(set_up)?;
        builder.set_min_proto_version(Some(SslVersion::TLS1_2)).map_err(set_up)?;
        postgres_openssl::set_postgresql_alpn(&mut builder).map_err(set_up)?;
        match (self.roots.file(), self.verification) {
            (Some(path), _) => trust_only(&mut builder, &path)?,
            (None, Verification::AuthorityIfKnown) => builder.set_verify(SslVerifyMode::NONE),
            (None, Verification::Authority) => {
                return Err(StateError::Rejected("sslmode=verify-ca needs 'sslrootcert'".to_owned()));
            }
            (None, Verification::Host) => trust_system(&mut builder),
        }
        if let Some(Identity { certificate, key }) = &self.identity {
            builder
                .set_certificate_chain_file(certificate)
                .map_err(|error| unreadable(certificate, error))?;
            builder.set_private_key_file(key, SslFiletype::PEM).map_err(|error| unreadable(key, error))?;
        }
        let mut connector = MakeTlsConnector::new(builder.build());
        let checks_host = self.verification == Verification::Host;
        connector.set_callback(move |session, host| {
            session.set_verify_hostname(false);
            // OpenSSL refuses an empty name, which is that of a Unix socket.
            session.set_use_server_name_indication(!host.is_empty());
            if checks_host && !host.is_empty() { host_check::configure(session, host) } else { Ok(()) }
        });
        Ok(connector)
    }
}

impl Roots {
    fn file(&self) -> Option<PathBuf> {
        match self {
            Self::Default => {
                Some(std::env::home_dir()?.join(".postgresql/root.crt")).filter(|path| path.exists())
            }
            Self::System => None,
            Self::File(path) => Some(path.clone()),
        }
    }
}

fn trust_only(builder: &mut SslConnectorBuilder, path: &Path) -> Result<(), StateError> {
    let pem = std::fs::read(path).map_err(|error| unreadable(path, error))?;
    let certificates = X509::stack_from_pem(&pem).map_err(|error| unreadable(path, error))?;
    if certificates.is_empty() {
        return Err(unreadable(path, "it has no PEM certificate"));
    }
    let mut store = X509StoreBuilder::new().map_err(set_up)?;
    for certificate in certificates {
        store.add_cert(certificate).map_err(set_up)?;
    }
    builder.set_cert_store(store.build());
    Ok(())
}

/// A bundled OpenSSL does not know where the system keeps its roots. An error here surfaces when a certificate fails
/// verification.
fn trust_system(builder: &mut SslConnectorBuilder) {
    #[cfg(windows)]
    for der in libprocess_stout::certificates::trusted_roots() {
        let _ = X509::from_der(&der).and_then(|root| builder.cert_store_mut().add_cert(root));
    }
    let found = openssl_probe::probe();
    if let Some(file) = &found.cert_file {
        let _ = builder.set_ca_file(file);
    }
    for directory in &found.cert_dir {
        let _ = builder.load_verify_locations(None, Some(directory));
    }
}

fn set_up(error: ErrorStack) -> StateError {
    StateError::Rejected(format!("cannot set up TLS: {error}"))
}

fn unreadable(path: &Path, error: impl Display) -> StateError {
    StateError::Rejected(format!("cannot load {}: {error}", path.display()))
}
