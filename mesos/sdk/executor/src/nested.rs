//! Management of nested containers through the agent's operator API.

use std::time::Duration;

use libprocess::http::ClientResponse;
use libprocess::http::header::ACCEPT;
use mesos_api::media::RECORDIO;
use mesos_api::v1::agent::{Call, Response, call, response};
use mesos_api::v1::{CommandInfo, ContainerId};
use mesos_api_client::Endpoint;
use mesos_task_options::CONTAINER_FAILURE_HEADER;
use stout::error::chain;
use tokio::time::sleep;
use tracing::warn;

use crate::agent::{endpoint, unreachable};
use crate::{CallError, Options};

/// Delay before retrying a call when the agent is unreachable or not ready.
const RETRY_WAIT: Duration = Duration::from_secs(1);

/// Size limit of a response, far above that of any container call.
const RESPONSE_SIZE_MAX: usize = 4 << 20;

/// The termination of a nested container.
pub(crate) type Termination = response::WaitNestedContainer;

/// A running container, which terminates when this is dropped.
pub(crate) struct Session {
    output: ClientResponse,
}

impl Session {
    /// Waits for the command to exit. Discards its output, which is also written to the container's sandbox.
    pub(crate) async fn finish(mut self) -> Result<(), CallError> {
        while let Some(chunk) = self.output.chunk().await {
            chunk.map_err(unreachable)?;
        }
        Ok(())
    }
}

/// A client for the agent's container calls, used by an executor inside a container.
#[derive(Clone)]
pub(crate) struct Containers {
    endpoint: Endpoint,
}

impl Containers {
    pub(crate) fn new(options: &Options) -> Self {
        Self { endpoint: endpoint(options, "MESOS_AGENT_API_SOCKET", "api/v1") }
    }

    /// Launches a container, and succeeds if it is already launched. Retries while the agent is unavailable.
    pub(crate) async fn launch(&self, launch: call::LaunchContainer) -> Result<(), String> {
        let call = if launch.resources.is_empty() {
            let call::LaunchContainer { container_id, command, container, .. } = launch;
            let launch = call::LaunchNestedContainer { container_id, command, container };
            Call::launch_nested_container(launch)
        } else {
            Call::launch_container(launch)
        };
        self.call_with_retry(&call).await.map(drop).map_err(|(_, text)| text)
    }

    /// Launches a command in a container that lives only as long as the returned session.
    ///
    /// # Cancel safety
    ///
    /// Dropping the future terminates the container.
    pub(crate) async fn launch_session(
        &self,
        container_id: ContainerId,
        command: CommandInfo,
    ) -> Result<Session, CallError> {
        let launch =
            call::LaunchNestedContainerSession { container_id, command: Some(command), container: None };
        let call = Call::launch_nested_container_session(launch);
        let endpoint = self.endpoint.clone().with_header(ACCEPT, RECORDIO);
        let endpoint = endpoint.with_header("message-accept", self.endpoint.content_type().name());
        let response = endpoint.post(&call).await.map_err(unreachable)?;
        if response.status != 200 {
            return Err(refused(response).await);
        }
        Ok(Session { output: response })
    }

    /// Waits for a container to terminate. Returns `None` if the agent does not know the container. Retries
    /// while the agent is unavailable, or fails for a reason other than the container.
    pub(crate) async fn wait(&self, container_id: ContainerId) -> Result<Option<Termination>, String> {
        let wait = call::WaitNestedContainer { container_id };
        let call = Call::wait_nested_container(wait);
        match self.call_with_retry(&call).await {
            Ok(body) => {
                let response = self.endpoint.content_type().decode::<Response>(&body);
                let response = response
                    .map_err(|error| format!("failed to decode the agent's response: {}", chain(&error)))?;
                Ok(Some(response.wait_nested_container.unwrap_or_default()))
            }
            Err((404, _)) => Ok(None),
            Err((code, text)) => Err(format!("the agent responded with status {code}: {text}")),
        }
    }

    /// Sends a signal to a container, without retrying. A container that no longer exists is not an error.
    pub(crate) async fn kill(&self, container_id: ContainerId, signal: i32) -> Result<(), CallError> {
        let kill = call::KillNestedContainer { container_id, signal: Some(signal) };
        let call = Call::kill_nested_container(kill);
        ignore_not_found(self.call(&call).await)
    }

    /// Removes a terminated container, without retrying.
    pub(crate) async fn remove(&self, container_id: ContainerId) -> Result<(), CallError> {
        let remove = call::RemoveNestedContainer { container_id };
        let call = Call::remove_nested_container(remove);
        ignore_not_found(self.call(&call).await)
    }

    /// Retries a call while the agent is unavailable. Returns the response body, or the status code and text
    /// of a rejection.
    async fn call_with_retry(&self, call: &Call) -> Result<Vec<u8>, (u16, String)> {
        loop {
            match self.call(call).await {
                Ok(body) => return Ok(body),
                Err(error @ (CallError::Unreachable { .. } | CallError::Refused { code: 503, .. })) => {
                    warn!(%error, "agent unavailable; retrying");
                    sleep(RETRY_WAIT).await;
                }
                Err(CallError::Refused { code, text }) => return Err((code, text)),
            }
        }
    }

    async fn call(&self, call: &Call) -> Result<Vec<u8>, CallError> {
        let response = self.endpoint.post(call).await.map_err(unreachable)?;
        let is_wait = call.wait_nested_container.is_some();
        match response.status.as_u16() {
            // A module has failed, such as the authenticator, which says nothing about the container.
            500 if is_wait && response.header(CONTAINER_FAILURE_HEADER).is_none() => {
                Err(CallError::Refused { code: 503, text: refused(response).await.to_string() })
            }
            200 | 202 => Ok(response.bytes(RESPONSE_SIZE_MAX).await.map_err(unreachable)?.into()),
            _ => Err(refused(response).await),
        }
    }
}

async fn refused(response: ClientResponse) -> CallError {
    let code = response.status.as_u16();
    match response.bytes(RESPONSE_SIZE_MAX).await {
        Ok(body) => CallError::Refused { code, text: String::from_utf8_lossy(&body).trim().to_owned() },
        Err(error) => unreachable(error),
    }
}

fn ignore_not_found(result: Result<Vec<u8>, CallError>) -> Result<(), CallError> {
    match result {
        Ok(_) | Err(CallError::Refused { code: 404, .. }) => Ok(()),
        Err(error) => Err(error),
    }
}
