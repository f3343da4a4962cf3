//! HTTP requests to servers and proxies.

use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hyper::client::conn::http1;
use mesos_api::FOR_TASK_HEADER;
use reqwest::header::{ACCEPT, AUTHORIZATION, HOST, HeaderValue, PROXY_AUTHORIZATION, USER_AGENT};
use reqwest::redirect::Policy;
use reqwest::{Body, Certificate, Client, Response};
use tower::BoxError;
use url::Url;

use super::connector::Connector;
use super::proxy::Proxy;
use super::{DownloadError, Login};
use crate::FetchOptions;

const PRODUCT: &str = concat!("mesos/", env!("CARGO_PKG_VERSION"));

/// Sends a GET request, and does not follow a redirect. `url` has no credentials.
pub(super) async fn get(
    url: &Url,
    login: Option<Login>,
    proxy: Option<&Proxy>,
    options: &FetchOptions,
) -> Result<Response, BoxError> {
    let mut client = Client::builder()
        .user_agent(PRODUCT)
        .redirect(Policy::none())
        .no_proxy()
        // The stall timeout alone decides when a connection is dead.
        .tcp_keepalive(None)
        .tls_danger_accept_invalid_certs(!options.verify_tls)
        .http1_title_case_headers()
        .http1_allow_obsolete_multiline_headers_in_responses(true)
        .http1_allow_spaces_after_header_name_in_responses(true)
        .http1_ignore_invalid_headers_in_responses(true);
    if let Some(proxy) = proxy {
        client = client.proxy(reqwest::Proxy::all(proxy.url.clone()).map_err(reqwest::Error::without_url)?);
    }
    // The task's user needs access to the file only for TLS.
    let uses_tls = url.scheme() == "https" || proxy.is_some_and(|proxy| proxy.url.scheme() == "https");
    if let Some(path) = options.ca_file.as_ref().filter(|_| uses_tls && options.verify_tls) {
        let failed = |source| DownloadError::CaFile { path: path.clone(), source };
        client = client.tls_certs_merge(certificates(path).map_err(failed)?);
    }
    let mut request = client.build()?.get(url.clone()).header(FOR_TASK_HEADER, "1");
    if let Some(login) = login {
        request = request.header(AUTHORIZATION, basic(login)?);
    }
    Ok(request.send().await.map_err(reqwest::Error::without_url)?)
}

/// Asks an HTTP proxy for an `ftp` URL, which `reqwest` rejects. `url` has no credentials.
pub(super) async fn get_ftp(
    url: &Url,
    login: Option<Login>,
    proxy: &Proxy,
    connector: &Connector<'_>,
) -> Result<Response, BoxError> {
    let mut request = hyper::Request::get(url.as_str())
        .header(HOST, url.authority())
        .header(ACCEPT, "*/*")
        .header(USER_AGENT, PRODUCT);
    for (name, login) in [(AUTHORIZATION, login), (PROXY_AUTHORIZATION, Login::of(&proxy.url))] {
        if let Some(login) = login {
            request = request.header(name, basic(login)?);
        }
    }
    let stream = connector.connect_to_proxy(proxy).await?;
    let (mut sender, connection) = http1::Builder::new().title_case_headers(true).handshake(stream).await?;
    // The task ends when the response is dropped. Its errors also reach the response.
    tokio::spawn(connection);
    Ok(sender.send_request(request.body(Body::default())?).await?.map(Body::wrap).into())
}

pub(super) fn basic(Login { user, password }: Login) -> Result<HeaderValue, BoxError> {
    Ok(format!("Basic {}", STANDARD.encode([user, password].join(&b':'))).try_into()?)
}

fn certificates(path: &Path) -> Result<Vec<Certificate>, BoxError> {
    let certificates = Certificate::from_pem_bundle(&std::fs::read(path)?)?;
    if certificates.is_empty() { Err("it contains no PEM certificate".into()) } else { Ok(certificates) }
}
