//! HTTP transport for the engine. Each request has its own connection, so dropping the future cancels the
//! call.

use std::path::Path;

use http_body_util::{BodyExt, Full};
use hyper::body::{Bytes, Incoming};
use hyper::header::{CONTENT_TYPE, HOST, HeaderName, UPGRADE};
use hyper::{Method, Response, StatusCode};
use hyper_util::rt::TokioIo;
use serde_json::Value;
use tokio::io::AsyncReadExt;
use tokio::net::UnixStream;
use url::{Position, Url};

use super::{ApiVersion, Cause};

/// Responses are read into memory. This is enough for a list of tens of thousands of containers.
const RESPONSE_BYTES_MAX: u64 = 64 << 20;

#[derive(Clone)]
pub(super) struct Request {
    method: Method,
    path: String,
    query: Vec<(&'static str, String)>,
    headers: Vec<(HeaderName, String)>,
    body: Bytes,
}

impl Request {
    pub(super) fn new(method: Method, path: impl Into<String>) -> Self {
        Self { method, path: path.into(), query: Vec::new(), headers: Vec::new(), body: Bytes::new() }
    }

    pub(super) fn versioned(self, version: ApiVersion) -> Self {
        Self { path: format!("/v{version}{}", self.path), ..self }
    }

    pub(super) fn query(mut self, name: &'static str, value: impl ToString) -> Self {
        self.query.push((name, value.to_string()));
        self
    }

    pub(super) fn header(mut self, name: HeaderName, value: impl Into<String>) -> Self {
        self.headers.push((name, value.into()));
        self
    }

    pub(super) fn json(self, body: &Value) -> Self {
        Self { body: body.to_string().into(), ..self.header(CONTENT_TYPE, "application/json") }
    }

    fn build(self) -> Result<hyper::Request<Full<Bytes>>, Cause> {
        let mut url = Url::parse("http://docker").map_err(Cause::transport)?;
        url.set_path(&self.path);
        if !self.query.is_empty() {
            url.query_pairs_mut().extend_pairs(self.query);
        }
        let request = hyper::Request::builder()
            .method(self.method)
            .uri(&url[Position::BeforePath..])
            .header(HOST, "docker");
        let request =
            self.headers.into_iter().fold(request, |request, (name, value)| request.header(name, value));
        request.body(Full::new(self.body)).map_err(Cause::transport)
    }
}

/// Sends a request and returns the response, or an error for a failure status. 304 is a success: the
/// container is already in the requested state.
pub(super) async fn send(socket: &Path, request: Request) -> Result<Response<Incoming>, Cause> {
    let request = request.build()?;
    // Container output is streamed, so it has no size limit.
    let bytes_max = if request.headers().contains_key(UPGRADE) { u64::MAX } else { RESPONSE_BYTES_MAX };
    let (reader, writer) = UnixStream::connect(socket).await.map_err(Cause::transport)?.into_split();
    let stream = TokioIo::new(tokio::io::join(reader.take(bytes_max), writer));
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(stream).await.map_err(Cause::transport)?;
    // This task exits when the response is dropped.
    tokio::spawn(connection.with_upgrades());
    let response = sender.send_request(request).await.map_err(Cause::transport)?;
    let status = response.status();
    if status.is_success() || matches!(status, StatusCode::SWITCHING_PROTOCOLS | StatusCode::NOT_MODIFIED) {
        return Ok(response);
    }
    let body = read(response).await?;
    let error: Value = serde_json::from_slice(&body).unwrap_or_default();
    Err(Cause::rejected(
        status.as_u16(),
        error["message"].as_str().unwrap_or(&String::from_utf8_lossy(&body)),
    ))
}

pub(super) async fn read(response: Response<Incoming>) -> Result<Bytes, Cause> {
    Ok(response.into_body().collect().await.map_err(Cause::transport)?.to_bytes())
}
