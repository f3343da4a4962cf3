//! Connections for FTP: direct, or through an HTTP or SOCKS proxy, and with or without TLS.

use std::net::IpAddr;

use hyper::Uri;
use hyper_openssl::client::legacy::{HttpsLayer, MaybeHttpsStream};
use hyper_util::client::legacy::connect::proxy::{SocksV4, SocksV5, Tunnel};
use hyper_util::client::legacy::connect::{Connected, Connection, HttpConnector};
use hyper_util::rt::TokioIo;
use openssl::ssl::{SslConnector, SslMethod, SslVerifyMode};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::OnceCell;
use tower::{BoxError, Layer, Service, service_fn};
use url::Url;

use super::proxy::Proxy;
use super::{DownloadError, Login, http};
use crate::FetchOptions;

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
        let connect = async {
            let target = format!("http://{host}:{port}").parse()?;
            let Some(proxy) = proxy else {
                let stream = tcp().call(target).await?.into_inner();
                let address = stream.peer_addr().ok().map(|address| address.ip());
                return Ok((Box::new(stream) as Stream, address));
            };
            let stream = if proxy.is_http() {
                self.tunnel(proxy, target).await?
            } else {
                socks(proxy, target).await?
            };
            Ok((stream, None))
        };
        connect.await.map_err(DownloadError::request(&format!("{host}:{port}"), proxy))
    }

    pub(super) async fn connect_to_proxy(
        &self,
        proxy: &Proxy,
    ) -> Result<MaybeHttpsStream<TokioIo<TcpStream>>, BoxError> {
        if proxy.url.scheme() == "https" {
            return self.tls().await?.layer(tcp()).call(proxy.uri()?).await;
        }
        Ok(MaybeHttpsStream::Http(tcp().call(proxy.uri()?).await?))
    }

    /// Performs the TLS handshake with `host`. It resumes the previous session with that host, as FTP servers
    /// require of data connections.
    pub(super) async fn secure(&self, stream: Stream, host: &str) -> Result<Stream, DownloadError> {
        let mut stream = Some(TokioIo::new(stream));
        let transport = service_fn(|_| std::future::ready(stream.take().ok_or("the connection is in use")));
        let handshake =
            async { self.tls().await?.layer(transport).call(format!("https://{host}").parse()?).await };
        Ok(Box::new(TokioIo::new(handshake.await.map_err(DownloadError::Handshake)?)))
    }

    /// Only for `ftps`, where the client speaks first: `Tunnel` drops data that arrives with the proxy's response.
    async fn tunnel(&self, proxy: &Proxy, target: Uri) -> Result<Stream, BoxError> {
        let mut tunnel = Tunnel::new(proxy.uri()?, self.tls().await?.layer(tcp()));
        if let Some(login) = Login::of(&proxy.url) {
            tunnel = tunnel.with_auth(http::basic(login)?);
        }
        Ok(Box::new(TokioIo::new(tunnel.call(target).await?)))
    }

    async fn tls(&self) -> Result<&HttpsLayer, BoxError> {
        self.tls.get_or_try_init(|| async { tls_layer(self.options) }).await
    }
}

pub(super) fn host(url: &Url) -> &str {
    url.host_str().unwrap_or_default()
}

/// Returns a connector that accepts any scheme.
fn tcp() -> HttpConnector {
    let mut connector = HttpConnector::new();
    connector.enforce_http(false);
    connector
}

fn tls_layer(options: &FetchOptions) -> Result<HttpsLayer, BoxError> {
    let mut builder = SslConnector::builder(SslMethod::tls_client())?;
    if options.verify_tls {
        crate::os::trust_system(&mut builder);
        if let Some(path) = &options.ca_file {
            let loaded = builder.set_ca_file(path);
            loaded.map_err(|error| DownloadError::CaFile { path: path.clone(), source: error.into() })?;
        }
    } else {
        builder.set_verify(SslVerifyMode::NONE);
    }
    Ok(HttpsLayer::with_connector(builder)?)
}

async fn socks(proxy: &Proxy, target: Uri) -> Result<Stream, BoxError> {
    let resolves_locally = matches!(proxy.url.scheme(), "socks4" | "socks5");
    let stream = if proxy.url.scheme().starts_with("socks4") {
        SocksV4::new(proxy.uri()?, tcp()).local_dns(resolves_locally).call(target).await?
    } else {
        let mut connector = SocksV5::new(proxy.uri()?, tcp()).local_dns(resolves_locally);
        if let Some(Login { user, password }) = Login::of(&proxy.url) {
            let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
            connector = connector.with_auth(text(&user), text(&password));
        }
        connector.call(target).await?
    };
    Ok(Box::new(stream.into_inner()))
}
