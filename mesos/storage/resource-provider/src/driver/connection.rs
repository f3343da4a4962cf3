//! An HTTP client for the agent's resource provider API.

use std::collections::VecDeque;
use std::time::Duration;

use libprocess::http::{Client, ClientResponse, HeaderMap, Method, StatusCode, header};
use mesos_api::ContentType;
use mesos_api::recordio::Decoder;
use mesos_api::v1::resource_provider::{Call, Event};
use percent_encoding::{CONTROLS, utf8_percent_encode};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tracing::warn;

use super::Config;
use crate::manager::{ERROR_MESSAGE, STREAM_ID};

/// The response timeout.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// The event size limit. A larger event terminates the subscription.
const EVENT_BYTES_MAX: usize = 64 << 20;

/// The limit on the size of an error response body.
const ERROR_BODY_BYTES_MAX: usize = 64 << 10;

/// The length at which the reason for a failed publish request is cut.
const MESSAGE_CHARS_MAX: usize = 2048;

/// A connection to an agent.
pub(super) struct Connection {
    client: Client,
    url: String,
    headers: HeaderMap,
}

/// The event stream of a subscription.
pub(super) struct Events {
    response: ClientResponse,
    decoder: Decoder,
    ready: VecDeque<Vec<u8>>,
    pub(super) stream_id: String,
}

/// A failed subscription attempt.
pub(super) enum SubscribeError {
    /// A later attempt may succeed.
    Transient(String),
    /// The agent has permanently rejected this provider ID.
    Permanent(String),
}

impl Connection {
    pub(super) fn new(client: Client, config: &Config) -> Self {
        let mut headers = HeaderMap::new();
        let media = header::HeaderValue::from_static(ContentType::Protobuf.name());
        headers.insert(header::ACCEPT, media.clone());
        headers.insert(header::CONTENT_TYPE, media);
        let token = config.token.as_ref().map(|token| format!("Bearer {token}"));
        if let Some(Ok(value)) = token.map(|token| header::HeaderValue::from_str(&token)) {
            headers.insert(header::AUTHORIZATION, value);
        }
        let url = format!("{}/api/v1/resource_provider", config.agent.trim_end_matches('/'));
        Self { client, url, headers }
    }

    async fn post(&self, headers: HeaderMap, call: &Call) -> Result<ClientResponse, String> {
        let body = ContentType::Protobuf.encode(call);
        match timeout(RESPONSE_TIMEOUT, self.client.request(Method::POST, &self.url, headers, body)).await {
            Ok(response) => response.map_err(|error| format!("failed to connect to {}: {error}", self.url)),
            Err(_) => Err(format!("request to {} timed out after {RESPONSE_TIMEOUT:?}", self.url)),
        }
    }

    pub(super) async fn subscribe(&self, call: &Call) -> Result<Events, SubscribeError> {
        let response = self.post(self.headers.clone(), call).await.map_err(SubscribeError::Transient)?;
        match response.status {
            StatusCode::OK => {}
            StatusCode::GONE => return Err(SubscribeError::Permanent(error_message(response).await)),
            _ => return Err(SubscribeError::Transient(error_message(response).await)),
        }
        let stream_id = response.header(STREAM_ID).unwrap_or_default().to_owned();
        Ok(Events { response, decoder: Decoder::new(EVENT_BYTES_MAX), ready: VecDeque::new(), stream_id })
    }

    /// Sends calls one at a time, each after the response to the previous one, until the channel is closed.
    ///
    /// Fails if the agent does not respond. It may then have missed a call, so the provider must resend its
    /// full state.
    pub(super) async fn call_in_order(
        self,
        stream_id: String,
        mut calls: mpsc::UnboundedReceiver<(Call, Option<String>)>,
    ) -> Result<(), String> {
        let mut headers = self.headers.clone();
        if let Ok(value) = header::HeaderValue::from_str(&stream_id) {
            headers.insert("mesos-stream-id", value);
        }
        while let Some((call, reason)) = calls.recv().await {
            let mut headers = headers.clone();
            if let Some(Ok(value)) =
                reason.map(|reason| header::HeaderValue::from_str(&encode_message(&reason)))
            {
                headers.insert(ERROR_MESSAGE, value);
            }
            let response = self.post(headers, &call).await?;
            if response.status == StatusCode::ACCEPTED {
                // Drain the body so that the connection can be reused.
                let _ = timeout(RESPONSE_TIMEOUT, response.bytes(ERROR_BODY_BYTES_MAX)).await;
                continue;
            }
            let reason = error_message(response).await;
            warn!(call = call.r#type().as_str_name(), reason, "agent rejected a resource provider call");
        }
        Ok(())
    }
}

/// Percent-encodes the beginning of an error message for a header.
fn encode_message(message: &str) -> String {
    const ENCODED: &percent_encoding::AsciiSet = &CONTROLS.add(b'%');
    let start: String = message.chars().take(MESSAGE_CHARS_MAX).collect();
    utf8_percent_encode(start.trim(), ENCODED).to_string()
}

async fn error_message(response: ClientResponse) -> String {
    let status = response.status;
    match timeout(RESPONSE_TIMEOUT, response.bytes(ERROR_BODY_BYTES_MAX)).await {
        Ok(Ok(text)) if !text.is_empty() => format!("{status}: {}", String::from_utf8_lossy(&text)),
        _ => status.to_string(),
    }
}

impl Events {
    /// Returns the next event, or the reason that the stream ended.
    pub(super) async fn next(&mut self) -> Result<Event, String> {
        loop {
            if let Some(record) = self.ready.pop_front() {
                let event = ContentType::Protobuf.decode(&record);
                return event.map_err(|error| format!("failed to decode an event from the agent: {error}"));
            }
            match self.response.chunk().await {
                Some(Ok(chunk)) => {
                    self.ready.extend(self.decoder.push(&chunk).map_err(|error| error.to_string())?);
                }
                Some(Err(error)) => return Err(error.to_string()),
                None => return Err("the agent closed the event stream".to_owned()),
            }
        }
    }
}
