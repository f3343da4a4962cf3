//! A client for the agent's executor API.

use std::collections::VecDeque;
use std::time::Duration;

use libprocess::http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HeaderValue};
use libprocess::http::{Client, ClientResponse, HeaderMap, Method};
use mesos_api::recordio::Decoder;
use mesos_api::v1::executor::{Call, Event};
use mesos_api::v1::{ExecutorId, FrameworkId};
use mesos_api::{ContentType, Message};

use crate::Options;

/// Size limit for reading the body of an error response.
const ERROR_SIZE_MAX: usize = 64 * 1024;

/// Timeout of a non-streaming call.
const CALL_WAIT_MAX: Duration = Duration::from_secs(60);

/// An error from a call to the agent.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum CallError {
    /// No response was received.
    #[error("the agent cannot be reached: {cause}")]
    Unreachable {
        /// The underlying error.
        cause: String,
    },
    /// The agent rejected the call.
    #[error("the agent responded with status {code}: {text}")]
    Refused {
        /// The status code.
        code: u16,
        /// The response body.
        text: String,
    },
}

impl CallError {
    /// Returns whether a retry may succeed, because the agent is unreachable or not ready yet. An agent
    /// responds with 404 until it has set up its routes.
    pub(crate) fn is_transient(&self) -> bool {
        match self {
            Self::Unreachable { .. } => true,
            Self::Refused { code, .. } => matches!(code, 404 | 408 | 429 | 500 | 502..=504),
        }
    }
}

/// An executor's client for its agent.
#[derive(Clone)]
pub(crate) struct Agent {
    client: Client,
    url: String,
    headers: HeaderMap,
    content_type: ContentType,
    framework_id: FrameworkId,
    executor_id: ExecutorId,
}

impl Agent {
    pub(crate) fn new(options: &Options) -> Self {
        Self {
            client: client("MESOS_DOMAIN_SOCKET"),
            url: format!("{}/api/v1/executor", options.agent_url),
            headers: headers(options),
            content_type: options.content_type,
            framework_id: options.framework_id.clone(),
            executor_id: options.executor_id.clone(),
        }
    }

    /// Adds this executor's IDs to `call`.
    pub(crate) fn with_ids(&self, call: Call) -> Call {
        Call { framework_id: self.framework_id.clone(), executor_id: self.executor_id.clone(), ..call }
    }

    /// Sends a call and expects a 202 response.
    pub(crate) async fn send(&self, call: &Call) -> Result<(), CallError> {
        let result = tokio::time::timeout(CALL_WAIT_MAX, self.post(call));
        let response = result.await.map_err(|_| CallError::Unreachable {
            cause: format!("no response within {CALL_WAIT_MAX:?}"),
        })??;
        match response.status.as_u16() {
            202 => Ok(()),
            code => Err(refused(code, response).await),
        }
    }

    /// Subscribes and returns the event stream.
    pub(crate) async fn subscribe(&self, call: &Call) -> Result<Events, CallError> {
        let response = self.post(call).await?;
        match response.status.as_u16() {
            200 => Ok(Events::new(response, self.content_type)),
            code => Err(refused(code, response).await),
        }
    }

    async fn post(&self, call: &Call) -> Result<ClientResponse, CallError> {
        let body = self.content_type.encode(call);
        let result = self.client.request(Method::POST, &self.url, self.headers.clone(), body).await;
        result.map_err(|error| CallError::Unreachable { cause: chain(&error) })
    }
}

/// Returns the headers for every request from an executor.
pub(crate) fn headers(options: &Options) -> HeaderMap {
    let mut headers = HeaderMap::new();
    let media = HeaderValue::from_static(options.content_type.name());
    headers.insert(CONTENT_TYPE, media.clone());
    headers.insert(ACCEPT, media);
    let token = options.authentication_token.as_ref();
    // A token that is not a valid header value is omitted, so the agent rejects the request as it would for
    // any bad token.
    if let Some(value) = token.and_then(|token| HeaderValue::from_str(&format!("Bearer {token}")).ok()) {
        headers.insert(AUTHORIZATION, value);
    }
    headers
}

async fn refused(code: u16, response: ClientResponse) -> CallError {
    let body = tokio::time::timeout(CALL_WAIT_MAX, response.bytes(ERROR_SIZE_MAX)).await;
    let text = match &body {
        Ok(Ok(body)) => String::from_utf8_lossy(body).trim().to_owned(),
        Ok(Err(_)) | Err(_) => String::new(),
    };
    CallError::Refused { code, text }
}

/// Formats an error and its causes on one line.
pub(crate) fn chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        let cause_text = cause.to_string();
        if !text.contains(&cause_text) {
            text = format!("{text}: {cause_text}");
        }
        source = cause.source();
    }
    text
}

/// The event stream of a subscription.
pub(crate) struct Events {
    response: ClientResponse,
    content_type: ContentType,
    decoder: Decoder,
    ready: VecDeque<Vec<u8>>,
}

impl Events {
    fn new(response: ClientResponse, asked: ContentType) -> Self {
        let named = response.header("content-type").and_then(ContentType::from_name);
        let decoder = Decoder::new(Decoder::DEFAULT_LIMIT);
        Self { response, content_type: named.unwrap_or(asked), decoder, ready: VecDeque::new() }
    }

    /// Returns the next event. An error ends the stream.
    ///
    /// Cancel safe.
    pub(crate) async fn next(&mut self) -> Result<Event, String> {
        loop {
            if let Some(record) = self.ready.pop_front() {
                return decode(self.content_type, &record);
            }
            match self.response.chunk().await {
                None => return Err("the agent closed the stream".to_owned()),
                Some(Err(error)) => return Err(chain(&error)),
                Some(Ok(chunk)) => {
                    let records = self.decoder.push(&chunk).map_err(|error| error.to_string())?;
                    self.ready.extend(records);
                }
            }
        }
    }
}

fn decode<M: Message>(content_type: ContentType, record: &[u8]) -> Result<M, String> {
    content_type.decode(record).map_err(|error| format!("failed to decode event: {error}"))
}

/// Returns a client for the Unix socket in a variable, or for TCP if it is unset.
pub(crate) fn client(variable: &str) -> Client {
    let client = match std::env::var_os(variable).filter(|path| !path.is_empty()) {
        Some(path) => Client::builder().unix_socket(path),
        None => Client::builder().tls_from_environment(),
    };
    client.build()
}
