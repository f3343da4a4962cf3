//! A client for the agent's executor API.

use std::time::Duration;

use libprocess::http::{Client, StatusCode};
use mesos_api::ContentType;
use mesos_api::v1::executor::Call;
use mesos_api::v1::{ExecutorId, FrameworkId};
use mesos_api_client::{Endpoint, Events, Rejection};
use stout::error::chain;

use crate::Options;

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
    endpoint: Endpoint,
    framework_id: FrameworkId,
    executor_id: ExecutorId,
}

impl Agent {
    pub(crate) fn new(options: &Options) -> Self {
        Self {
            endpoint: endpoint(options, "MESOS_DOMAIN_SOCKET", "api/v1/executor").with_timeout(CALL_WAIT_MAX),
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
        let response = self.endpoint.post(call).await.map_err(unreachable)?;
        self.endpoint.finish(response, &[StatusCode::ACCEPTED]).await.map_err(refused)
    }

    /// Subscribes and returns the event stream. The attempt has no timeout.
    pub(crate) async fn subscribe(&self, call: &Call) -> Result<Events, CallError> {
        let unlimited = self.endpoint.clone().with_timeout(Duration::MAX);
        let response = unlimited.post(call).await.map_err(unreachable)?;
        if response.status != StatusCode::OK {
            return Err(refused(self.endpoint.rejection(response).await));
        }
        let named = response.header("content-type").and_then(ContentType::from_name);
        Ok(Events::new(response, named.unwrap_or(self.endpoint.content_type()), "agent"))
    }
}

/// Returns one of the agent's APIs, reached through the Unix socket in `variable`, or over TCP if it is unset.
pub(crate) fn endpoint(options: &Options, variable: &str, path: &str) -> Endpoint {
    let client = match std::env::var_os(variable).filter(|socket| !socket.is_empty()) {
        Some(socket) => Client::builder().unix_socket(socket),
        None => Client::builder().tls_from_environment(),
    };
    Endpoint::new(client.build(), format!("{}/{path}", options.agent_url), options.content_type)
        .with_token(options.authentication_token.as_deref())
}

pub(crate) fn unreachable(error: impl std::error::Error) -> CallError {
    CallError::Unreachable { cause: chain(&error) }
}

fn refused(Rejection { status, text }: Rejection) -> CallError {
    CallError::Refused { code: status.as_u16(), text: text.trim().to_owned() }
}
