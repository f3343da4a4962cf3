//! An HTTP client for the agent's resource provider API.

use std::time::Duration;

use libprocess::http::{Client, StatusCode};
use mesos_api::ContentType;
use mesos_api::v1::resource_provider::Call;
use mesos_api_client::{Endpoint, Events, PostError, Rejection, STREAM_ID};
use percent_encoding::{CONTROLS, utf8_percent_encode};
use tokio::sync::mpsc;
use tracing::warn;

use super::Config;
use crate::manager::ERROR_MESSAGE;

/// The response timeout.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// The length at which the reason for a failed publish request is cut.
const MESSAGE_CHARS_MAX: usize = 2048;

/// A connection to an agent.
pub(super) struct Connection(Endpoint);

/// A failed subscription attempt.
#[derive(Debug, thiserror::Error)]
pub(super) enum SubscribeError {
    #[error(transparent)]
    Unreachable(#[from] PostError),
    /// The status 410 Gone means that the agent has permanently rejected the provider's ID.
    #[error(transparent)]
    Rejected(#[from] Rejection),
}

impl Connection {
    pub(super) fn new(client: Client, config: &Config) -> Self {
        let url = format!("{}/api/v1/resource_provider", config.agent.trim_end_matches('/'));
        let endpoint = Endpoint::new(client, url, ContentType::Protobuf);
        Self(endpoint.with_timeout(RESPONSE_TIMEOUT).with_token(config.token.as_deref()))
    }

    pub(super) async fn subscribe(&self, call: &Call) -> Result<Events, SubscribeError> {
        let response = self.0.post(call).await?;
        match response.status {
            StatusCode::OK => Ok(Events::new(response, ContentType::Protobuf, "agent")),
            _ => Err(self.0.rejection(response).await.into()),
        }
    }

    /// Sends calls one at a time, each after the response to the previous one, until the channel is closed.
    ///
    /// Fails if the agent does not respond. It may then have missed a call, so the provider must resend its
    /// full state.
    pub(super) async fn call_in_order(
        self,
        stream_id: String,
        mut calls: mpsc::UnboundedReceiver<(Call, Option<String>)>,
    ) -> Result<(), PostError> {
        while let Some((call, reason)) = calls.recv().await {
            let mut endpoint = self.0.clone().with_header(STREAM_ID, &stream_id);
            if let Some(reason) = reason {
                endpoint = endpoint.with_header(ERROR_MESSAGE, encode_message(&reason));
            }
            let response = endpoint.post(&call).await?;
            if let Err(reason) = endpoint.finish(response, &[StatusCode::ACCEPTED]).await {
                warn!(call = call.r#type().as_str_name(), %reason, "agent rejected a resource provider call");
            }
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
