//! HTTP requests to servers and proxies.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http_body_util::Empty;
use hyper::body::Incoming;
use hyper::client::conn::http1;
use hyper::header::{ACCEPT, AUTHORIZATION, HOST, HeaderName, PROXY_AUTHORIZATION, USER_AGENT};
use hyper::http::request::Builder;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use url::{Position, Url};

use super::connector::{Connector, Stream, host};
use super::proxy::Proxy;
use super::{DownloadError, Login};

const PRODUCT: &str = concat!("mesos/", env!("CARGO_PKG_VERSION"));

/// Sends a GET request. An HTTP proxy also takes an `ftp` URL.
pub(super) async fn get(
    connector: &Connector<'_>,
    url: &Url,
    login: Option<Login>,
    proxy: Option<&Proxy>,
) -> Result<Response<Incoming>, DownloadError> {
    let (authority, path) =
        (&url[Position::BeforeHost..Position::AfterPort], &url[Position::BeforePath..Position::AfterQuery]);
    let request = Request::builder().header(HOST, authority).header(ACCEPT, "*/*");
    let request = authorize(request, AUTHORIZATION, login);
    if let Some(proxy) = proxy.filter(|proxy| proxy.is_http() && url.scheme() != "https") {
        let request = authorize(request, PROXY_AUTHORIZATION, Login::of(&proxy.url));
        let request = request.uri(format!("{}://{authority}{path}", url.scheme()));
        return send(connector.connect_to_proxy(proxy).await?, request).await;
    }
    let port = url.port_or_known_default().unwrap_or_default();
    let (mut stream, _) = connector.connect(host(url), port, proxy).await?;
    if url.scheme() == "https" {
        stream = connector.secure(stream, host(url)).await?;
    }
    send(stream, request.uri(path)).await
}

/// Turns a connection to a proxy into one to `target`.
pub(super) async fn tunnel(stream: Stream, proxy: &Proxy, target: &str) -> Result<Stream, DownloadError> {
    let request = Request::connect(target).header(HOST, target);
    let response = send(stream, authorize(request, PROXY_AUTHORIZATION, Login::of(&proxy.url))).await?;
    if !response.status().is_success() {
        return Err(DownloadError::Tunnel { target: target.to_owned(), code: response.status().as_u16() });
    }
    Ok(Box::new(TokioIo::new(hyper::upgrade::on(response).await?)))
}

fn authorize(request: Builder, header: HeaderName, login: Option<Login>) -> Builder {
    let Some(Login { user, password }) = login else { return request };
    request.header(header, format!("Basic {}", STANDARD.encode([user, password].join(&b':'))))
}

async fn send(stream: Stream, request: Builder) -> Result<Response<Incoming>, DownloadError> {
    let request = request.header(USER_AGENT, PRODUCT).body(Empty::<Bytes>::new())?;
    let (mut sender, connection) = http1::Builder::new()
        .title_case_headers(true)
        .allow_obsolete_multiline_headers_in_responses(true)
        .allow_spaces_after_header_name_in_responses(true)
        .ignore_invalid_headers_in_responses(true)
        .handshake(TokioIo::new(stream))
        .await?;
    // The task ends when the response is dropped. Its errors also reach the response.
    tokio::spawn(connection.with_upgrades());
    Ok(sender.send_request(request).await?)
}
