//! Connections to servers: direct, or through an HTTP or SOCKS proxy, and with or without TLS.

use std::net::IpAddr;
use std::path::PathBuf;

use hyper_openssl::client::legacy::HttpsLayer;
use hyper_util::client::legacy::connect::proxy::{SocksV4, SocksV5};
use hyper_util::client::legacy::connect::{Connected, Connection, HttpConnector};
use hyper_util::rt::TokioIo;
use openssl::error::ErrorStack;
use openssl::ssl::{SslConnector, SslConnectorBuilder, SslMethod, SslVerifyMode};
use stout::host_check;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::OnceCell;
use tower::{BoxError, Layer, Service, service_fn};
use url::Url;

use super::proxy::Proxy;
use super::{DownloadError, Login, http};
use crate::FetchOptions;

/// An error opening a connection.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ConnectError {
    #[error("invalid host '{0}'")]
    Host(String),
    #[error("cannot connect to {host}:{port}")]
    Tcp { host: String, port: u16, source: BoxError },
    #[error("proxy")]
    HttpProxy(#[source] Box<Self>),
    #[error("proxy {host}:{port}")]
    SocksProxy { host: String, port: u16, source: BoxError },
    #[error(transparent)]
    TlsSettings(#[from] ErrorStack),
    #[error("failed to load {}", path.display())]
    CaFile { path: PathBuf, source: ErrorStack },
    #[error("TLS handshake failed")]
    Handshake(#[source] BoxError),
}

pub(super) trait Duplex: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Duplex for T {}

pub(super) type Stream = Box<dyn Duplex>;

impl Connection for Stream {
    fn connected(&self) -> Connected {
        Connected::new()
    }
}

/// Opens the connections of one download.
pub(super) struct Connector<'a> {
    options: &'a FetchOptions,
    /// Created on first use, because loading the system's certificates is slow.
    tls: OnceCell<HttpsLayer>,
}

impl<'a> Connector<'a> {
    pub(super) fn new(options: &'a FetchOptions) -> Self {
        Self { options, tls: OnceCell::new() }
    }

    /// Connects to a server. Also returns its address, unless the connection goes through a proxy.
    pub(super) async fn connect(
        &self,
        host: &str,
        port: u16,
        proxy: Option<&Proxy>,
    ) -> Result<(Stream, Option<IpAddr>), DownloadError> {
        let stream: Stream = match proxy {
            None => {
                let stream = tcp(host, port).await?;
                let address = stream.peer_addr().ok().map(|address| address.ip());
                return Ok((Box::new(stream), address));
            }
            Some(proxy) if proxy.is_http() => {
                http::tunnel(self.connect_to_proxy(proxy).await?, proxy, &format!("{host}:{port}")).await?
            }
            Some(proxy) => Box::new(socks(proxy, host, port).await?),
        };
        Ok((stream, None))
    }

    pub(super) async fn connect_to_proxy(&self, proxy: &Proxy) -> Result<Stream, ConnectError> {
        let with_context = |error| ConnectError::HttpProxy(Box::new(error));
        let stream = Box::new(tcp(host(&proxy.url), proxy.port).await.map_err(with_context)?);
        match proxy.url.scheme() {
            "https" => self.secure(stream, host(&proxy.url)).await.map_err(with_context),
            _ => Ok(stream),
        }
    }

    /// Performs the TLS handshake with `host`. It resumes the previous session with that host, as FTP servers
    /// require of data connections.
    pub(super) async fn secure(&self, stream: Stream, host: &str) -> Result<Stream, ConnectError> {
        let create = || async { tls_layer(self.options) };
        let mut stream = Some(TokioIo::new(stream));
        let transport = service_fn(|_| std::future::ready(stream.take().ok_or("the connection is in use")));
        let mut connector = self.tls.get_or_try_init(create).await?.layer(transport);
        let uri = format!("https://{host}").parse().map_err(|_| ConnectError::Host(host.to_owned()))?;
        let secured = connector.call(uri).await.map_err(ConnectError::Handshake)?;
        Ok(Box::new(TokioIo::new(secured)))
    }
}

pub(super) fn host(url: &Url) -> &str {
    url.host_str().unwrap_or_default()
}

fn tls_layer(options: &FetchOptions) -> Result<HttpsLayer, ConnectError> {
    let mut layer = HttpsLayer::with_connector(tls_settings(options)?)?;
    layer.set_callback(|session, uri| host_check::configure(session, uri.host().unwrap_or_default()));
    Ok(layer)
}

fn tls_settings(options: &FetchOptions) -> Result<SslConnectorBuilder, ConnectError> {
    let mut builder = SslConnector::builder(SslMethod::tls_client())?;
    if !options.verify_tls {
        builder.set_verify(SslVerifyMode::NONE);
        return Ok(builder);
    }
    crate::os::trust_system(&mut builder);
    if let Some(file) = &options.ca_file {
        builder.set_ca_file(file).map_err(|source| ConnectError::CaFile { path: file.clone(), source })?;
    }
    Ok(builder)
}

fn address_uri(host: &str, port: u16) -> Result<hyper::Uri, ConnectError> {
    format!("http://{host}:{port}").parse().map_err(|_| ConnectError::Host(host.to_owned()))
}

async fn tcp(host: &str, port: u16) -> Result<TcpStream, ConnectError> {
    let failed = |source| ConnectError::Tcp { host: host.to_owned(), port, source };
    let stream = HttpConnector::new().call(address_uri(host, port)?).await;
    stream.map(TokioIo::into_inner).map_err(|error| failed(error.into()))
}

async fn socks(proxy: &Proxy, target_host: &str, port: u16) -> Result<TcpStream, ConnectError> {
    let (address, target) = (address_uri(host(&proxy.url), proxy.port)?, address_uri(target_host, port)?);
    let resolves_locally = matches!(proxy.url.scheme(), "socks4" | "socks5");
    let stream = if proxy.url.scheme().starts_with("socks4") {
        let mut connector = SocksV4::new(address, HttpConnector::new()).local_dns(resolves_locally);
        connector.call(target).await.map_err(BoxError::from)
    } else {
        let mut connector = SocksV5::new(address, HttpConnector::new()).local_dns(resolves_locally);
        if let Some(Login { user, password }) = Login::of(&proxy.url) {
            let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
            connector = connector.with_auth(text(&user), text(&password));
        }
        connector.call(target).await.map_err(BoxError::from)
    };
    let failed =
        |source| ConnectError::SocksProxy { host: host(&proxy.url).to_owned(), port: proxy.port, source };
    stream.map(TokioIo::into_inner).map_err(failed)
}
