//! TLS handshakes with OpenSSL.

use std::path::Path;
use std::pin::Pin;

use libprocess_stout::host_check;
use openssl::error::ErrorStack;
use openssl::ssl::{
    AlpnError, Ssl, SslAcceptor, SslAcceptorBuilder, SslConnector, SslFiletype, SslMethod, SslVerifyMode,
    SslVersion, select_next_proto,
};
use openssl::x509::store::X509StoreBuilder;
use tokio::net::TcpStream;
use tokio_openssl::SslStream;

use super::Tls;
use crate::connector::Stream;

/// The HTTP/2 protocol ID in ALPN's length-prefixed format.
const H2: &[u8] = b"\x02h2";

#[derive(Clone)]
pub(crate) struct TlsConnector {
    connector: SslConnector,
    server_name: Option<String>,
}

impl TlsConnector {
    pub(crate) async fn connect(&self, host: &str, stream: TcpStream) -> Result<Stream, String> {
        let name = self.server_name.as_deref().unwrap_or(host);
        let ssl = self.session(name).map_err(|error| error.to_string())?;
        let mut stream = SslStream::new(ssl, stream).map_err(|error| error.to_string())?;
        if let Err(error) = Pin::new(&mut stream).connect().await {
            let verified = stream.ssl().verify_result();
            return Err(match verified.as_raw() {
                0 => error.to_string(),
                _ => format!("invalid server certificate: {}", verified.error_string()),
            });
        }
        if stream.ssl().selected_alpn_protocol() != Some(b"h2") {
            return Err("the server does not support HTTP/2".to_owned());
        }
        Ok(Box::pin(stream))
    }

    fn session(&self, name: &str) -> Result<Ssl, ErrorStack> {
        let mut session = self.connector.configure()?;
        host_check::configure(&mut session, name)?;
        session.into_ssl(name)
    }
}

#[derive(Clone)]
pub(crate) struct TlsAcceptor(SslAcceptor);

impl TlsAcceptor {
    pub(crate) async fn accept(&self, stream: TcpStream) -> Result<Stream, String> {
        let ssl = Ssl::new(self.0.context()).map_err(|error| error.to_string())?;
        let mut stream = SslStream::new(ssl, stream).map_err(|error| error.to_string())?;
        Pin::new(&mut stream).accept().await.map_err(|error| error.to_string())?;
        Ok(Box::pin(stream))
    }
}

impl Tls {
    pub(crate) fn connector(&self) -> Result<TlsConnector, String> {
        let mut builder =
            SslConnector::builder(SslMethod::tls_client()).map_err(|error| error.to_string())?;
        let set = |error: ErrorStack| error.to_string();
        builder.set_min_proto_version(Some(SslVersion::TLS1_2)).map_err(set)?;
        builder.set_alpn_protos(H2).map_err(set)?;
        if let Some(file) = &self.authorities {
            // A new connector trusts the system's CAs, so replace its store.
            builder.set_cert_store(X509StoreBuilder::new().map_err(set)?.build());
            builder.set_ca_file(file).map_err(|error| cannot_read("authorities", file, &error))?;
        }
        if let Some((certificate, key)) = &self.identity {
            let chain = builder.set_certificate_chain_file(certificate);
            chain.map_err(|error| cannot_read("certificate", certificate, &error))?;
            let file = builder.set_private_key_file(key, SslFiletype::PEM);
            file.map_err(|error| cannot_read("key", key, &error))?;
            builder
                .check_private_key()
                .map_err(|error| cannot_read("key for the certificate", key, &error))?;
        }
        Ok(TlsConnector { connector: builder.build(), server_name: self.server_name.clone() })
    }

    pub(crate) fn acceptor(&self) -> Result<TlsAcceptor, String> {
        let Some((certificate, key)) = &self.identity else {
            return Err("a server requires a certificate and a private key".to_owned());
        };
        let set = |error: ErrorStack| error.to_string();
        let mut builder = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server()).map_err(set)?;
        let chain = builder.set_certificate_chain_file(certificate);
        chain.map_err(|error| cannot_read("certificate", certificate, &error))?;
        let file = builder.set_private_key_file(key, SslFiletype::PEM);
        file.map_err(|error| cannot_read("key", key, &error))?;
        builder.check_private_key().map_err(|error| cannot_read("key for the certificate", key, &error))?;
        if let Some(file) = &self.authorities {
            builder.set_ca_file(file).map_err(|error| cannot_read("authorities", file, &error))?;
            builder.set_verify(SslVerifyMode::PEER | SslVerifyMode::FAIL_IF_NO_PEER_CERT);
            // Without this, OpenSSL fails the handshake of a client that resumes a session.
            builder.set_session_id_context(b"libprocess-grpc").map_err(set)?;
        }
        select_h2(&mut builder);
        Ok(TlsAcceptor(builder.build()))
    }
}

fn select_h2(builder: &mut SslAcceptorBuilder) {
    builder
        .set_alpn_select_callback(|_, offered| select_next_proto(H2, offered).ok_or(AlpnError::ALERT_FATAL));
}

fn cannot_read(what: &str, file: &Path, error: &ErrorStack) -> String {
    format!("failed to load {} as the {what}: {error}", file.display())
}
