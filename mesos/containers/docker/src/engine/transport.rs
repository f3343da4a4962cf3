//! HTTP transport for the engine. Each request has its own connection, so dropping the future cancels the
//! call.

use std::path::Path;

use reqwest::header::{CONTENT_TYPE, HeaderName};
use reqwest::redirect::Policy;
use reqwest::{Client, Method, RequestBuilder, Response, StatusCode};
use serde_json::Value;
use stout::error::root_cause;
use url::Url;

use super::{ApiVersion, Cause};

/// Responses are read into memory. This is enough for a list of tens of thousands of containers.
const RESPONSE_BYTES_MAX: usize = 64 << 20;

#[derive(Clone)]
pub(super) struct Request {
    method: Method,
    path: String,
    query: Vec<(&'static str, String)>,
    headers: Vec<(HeaderName, String)>,
    body: String,
}

impl Request {
    pub(super) fn new(method: Method, path: impl Into<String>) -> Self {
        Self { method, path: path.into(), query: Vec::new(), headers: Vec::new(), body: String::new() }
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
        Self { body: body.to_string(), ..self.header(CONTENT_TYPE, "application/json") }
    }

    fn build(self, client: &Client) -> Result<RequestBuilder, Cause> {
        let mut url = Url::parse("http://docker").map_err(Cause::transport)?;
        url.set_path(&self.path);
        if !self.query.is_empty() {
            url.query_pairs_mut().extend_pairs(self.query);
        }
        let mut request = client.request(self.method, url).body(self.body);
        for (name, value) in self.headers {
            request = request.header(name, value);
        }
        Ok(request)
    }
}

pub(super) fn client(socket: &Path) -> Result<Client, Cause> {
    let builder = Client::builder().unix_socket(socket).no_proxy().redirect(Policy::none());
    builder.pool_max_idle_per_host(0).build().map_err(failure)
}

/// The outer errors only name the URL, which is not a real one.
pub(super) fn failure(error: reqwest::Error) -> Cause {
    Cause::transport(root_cause(&error))
}

/// Sends a request and returns the response, or an error for a failure status. 304 is a success: the
/// container is already in the requested state.
pub(super) async fn send(client: &Client, request: Request) -> Result<Response, Cause> {
    let response = request.build(client)?.send().await.map_err(failure)?;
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

pub(super) async fn read(mut response: Response) -> Result<Vec<u8>, Cause> {
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(failure)? {
        if body.len() + chunk.len() > RESPONSE_BYTES_MAX {
            return Err(Cause::transport(format!("the response exceeds {} MB", RESPONSE_BYTES_MAX >> 20)));
        }
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}
