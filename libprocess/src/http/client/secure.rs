//! The client's `https` transport and certificate verification.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::sync::{Arc, OnceLock};

use hyper::Uri;
use hyper_openssl::SslStream;
use hyper_openssl::client::legacy::{HttpsConnector, MaybeHttpsStream};
use hyper_util::rt::TokioIo;
use libprocess_stout::host_check;
use openssl::ssl::{SslConnector, SslConnectorBuilder, SslMethod, SslVerifyMode};
use openssl::x509::X509;
use tokio::net::TcpStream;
use tower_service::Service;

use super::ClientBuilder;
use super::connector::{self, Error, HttpConnector};
use crate::http::{AccessPolicy, Certificate};
use crate::tls::{Settings, Subject, Tls, TlsError};

pub(super) type Stream = MaybeHttpsStream<TokioIo<TcpStream>>;

/// The certificate verification settings of a client.
#[derive(Clone, Debug, Default)]
pub(super) struct Trust {
    /// A node's TLS configuration, which overrides the other fields, or the error from loading it.
    node: Option<Result<Tls, TlsError>>,
    trusted: Vec<PathBuf>,
    anyone: bool,
    /// Selects the certificates that need not contain the server's IP address.
    servers: Option<fn(&Certificate) -> bool>,
    /// Overrides all other fields while it has a TLS configuration.
    policy: Option<Arc<dyn AccessPolicy>>,
}

impl Trust {
    pub(super) fn policy(&self) -> Option<&Arc<dyn AccessPolicy>> {
        self.policy.as_ref()
    }
}

/// A connector for `https` URLs.
pub(super) struct Secure {
    trust: Trust,
    /// Initialized lazily, because loading the system trust store takes several milliseconds.
    connector: OnceLock<Result<HttpsConnector<HttpConnector>, String>>,
}

impl Secure {
    pub(super) fn new(trust: Trust) -> Self {
        Self { trust, connector: OnceLock::new() }
    }

    /// Connects for an `http` URL, with TLS if the policy says so.
    pub(super) async fn connect_by_policy(
        &self,
        mut http: HttpConnector,
        uri: Uri,
    ) -> Result<connector::Stream, Error> {
        let stream = http.call(uri.clone()).await?;
        let Some(policy) = &self.trust.policy else { return Ok(Box::new(stream)) };
        let to = stream.inner().peer_addr()?;
        let Some((tls, allows_plain)) = policy.tls_toward(to) else { return Ok(Box::new(stream)) };
        match handshake_as_node(&tls, policy.trusted_servers(), stream, &uri).await {
            Ok(secured) => Ok(Box::new(secured)),
            // The name might lead to another address the second time.
            Err(_) if allows_plain => Ok(Box::new(http.call(format!("http://{to}").parse()?).await?)),
            Err(error) => Err(error),
        }
    }

    pub(super) async fn connect(&self, mut http: HttpConnector, uri: Uri) -> Result<Stream, Error> {
        if let Some(policy) = &self.trust.policy
            && let Some(tls) = policy.tls()
        {
            return handshake_as_node(&tls, policy.trusted_servers(), http.call(uri.clone()).await?, &uri)
                .await;
        }
        if let Some(node) = &self.trust.node {
            let tls = node.as_ref().map_err(ToString::to_string)?;
            return handshake_as_node(tls, self.trust.servers, http.call(uri.clone()).await?, &uri).await;
        }
        let tls = self.connector.get_or_init(|| https(http, &self.trust));
        tls.clone().map_err(Error::from)?.call(uri).await
    }
}

/// Performs the handshake with a node's TLS configuration, which also accepts a certificate for the host name that an
/// address resolves to, and reloads files that have changed.
async fn handshake_as_node(
    tls: &Tls,
    servers: Option<fn(&Certificate) -> bool>,
    stream: TokioIo<TcpStream>,
    uri: &Uri,
) -> Result<Stream, Error> {
    let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
    // An IP address in a URL counts as a name of the server.
    let (ssl, subject) = tls.to_host(host, true).await?;
    let mut stream = SslStream::new(ssl, stream)?;
    let connected = Pin::new(&mut stream).connect().await;
    let is_trusted = servers.is_some_and(|trusts| {
        let certificate = stream.ssl().peer_certificate();
        certificate.is_some_and(|certificate| trusts(&Certificate::of(&certificate)))
    });
    let subject = if is_trusted { Subject::Checked } else { subject };
    subject.check(stream.ssl(), connected).await?;
    Ok(MaybeHttpsStream::Https(stream))
}

/// TLS settings, available with the `tls` feature.
#[cfg_attr(docsrs, doc(cfg(feature = "tls")))]
impl ClientBuilder {
    /// Adds the certificates in a PEM file to the trusted set. The file is read on the first `https`
    /// connection.
    #[must_use]
    pub fn trust(mut self, pem: impl Into<PathBuf>) -> Self {
        self.trust.trusted.push(pem.into());
        self
    }

    /// Disables verification of server certificates, so any server can impersonate the intended one. Use this
    /// only to check whether a server is reachable.
    #[must_use]
    pub fn trust_anyone(mut self) -> Self {
        self.trust.anyone = true;
        self
    }

    /// Uses a node's TLS configuration. The client presents the node's certificate, trusts only the node's
    /// certificate authorities, and verifies certificates only if the configuration requires it.
    #[must_use]
    pub fn tls(mut self, tls: &Tls) -> Self {
        self.trust.node = Some(Ok(tls.clone()));
        self
    }

    /// Configures TLS from the `LIBPROCESS_SSL_*` environment variables, if they [enable
    /// it](crate::tls::scheme). If the key file is unreadable, the client presents no certificate, which
    /// works with servers that do not require one. If the variables are invalid, `https` requests fail with
    /// an error that explains the problem.
    #[must_use]
    pub fn tls_from_environment(mut self) -> Self {
        let default = || crate::tls::CLIENT_DEFAULT.get().cloned().map(Ok);
        self.trust.node = Settings::from_environment().transpose().or_else(default).map(|settings| {
            let mut settings = settings?;
            if settings.key_file.as_ref().is_some_and(|path| File::open(path).is_err()) {
                (settings.key_file, settings.cert_file) = (None, None);
            }
            Tls::new(settings)
        });
        self
    }

    /// Connects as the node with this policy does. While the policy has a [TLS configuration](AccessPolicy::tls),
    /// `https` URLs use it, and `http` URLs use it for the addresses that the policy [selects](AccessPolicy::reach).
    #[must_use]
    pub fn access_policy(mut self, policy: Option<&Arc<dyn AccessPolicy>>) -> Self {
        self.trust.policy = policy.cloned();
        self
    }

    /// Accepts a server at an IP address that its certificate lacks, if `trusts` returns true for that
    /// certificate. The certificate must still pass all other checks. This applies with
    /// [`tls`](Self::tls) and [`tls_from_environment`](Self::tls_from_environment), and not to URLs with a
    /// host name.
    #[must_use]
    pub fn trust_servers(mut self, trusts: Option<fn(&Certificate) -> bool>) -> Self {
        self.trust.servers = trusts;
        self
    }
}

fn https(http: HttpConnector, trust: &Trust) -> Result<HttpsConnector<HttpConnector>, String> {
    let set_up = |error| format!("failed to set up TLS: {error}");
    let mut tls = SslConnector::builder(SslMethod::tls_client()).map_err(set_up)?;
    trust_system(&mut tls);
    if trust.anyone {
        tls.set_verify(SslVerifyMode::NONE);
    }
    for path in &trust.trusted {
        add(&mut tls, path).map_err(|error| {
            format!("failed to read the trusted certificates in {}: {error}", path.display())
        })?;
    }
    let mut connector = HttpsConnector::with_connector(http, tls).map_err(set_up)?;
    connector.set_callback(|session, uri| host_check::configure(session, uri.host().unwrap_or_default()));
    Ok(connector)
}

/// Loads the system trust store. Errors are ignored here; they surface when a certificate fails verification.
fn trust_system(tls: &mut SslConnectorBuilder) {
    crate::os::add_root_certificates(tls);
    let found = openssl_probe::probe();
    if let Some(file) = &found.cert_file {
        let _ = tls.set_ca_file(file);
    }
    for directory in &found.cert_dir {
        let _ = tls.load_verify_locations(None, Some(directory));
    }
}

fn add(tls: &mut SslConnectorBuilder, path: &Path) -> Result<(), Error> {
    for certificate in X509::stack_from_pem(&std::fs::read(path)?)? {
        tls.cert_store_mut().add_cert(certificate)?;
    }
    Ok(())
}
