//! Checks and helpers shared by all request handlers.

use libprocess::http::{Method, Request, Response};
use libprocess::{Context, FutureError, Pid};
use mesos_access::{Action, Object, Subject};
use mesos_auth::{Approvers, subject_of};
use mesos_workload::Phase;
use stout::error::chain;

use super::ErrorResponse;
use super::view::View;
use crate::process::AgentProcess;

/// Runs `f` in the agent's actor. Fails with 503 if the actor has exited.
pub(super) async fn ask<T: Send + 'static>(
    agent: &Pid<AgentProcess>,
    f: impl FnOnce(&mut AgentProcess, &mut Context<AgentProcess>) -> T + Send + 'static,
) -> Result<T, ErrorResponse> {
    agent.ask(f).await.map_err(|_| Response::service_unavailable("The agent is shutting down"))
}

/// Returns a snapshot of the agent.
pub(super) async fn view(agent: &Pid<AgentProcess>) -> Result<View, ErrorResponse> {
    ask(agent, |agent, cx| View::of(agent, cx)).await
}

/// Fails with 503 while the agent is still waiting for executors to reregister.
pub(super) fn is_recovered(view: &View) -> Result<(), ErrorResponse> {
    if view.workload.phase() == Phase::Recovering {
        return Err(Response::service_unavailable("Agent has not finished recovery"));
    }
    Ok(())
}

/// Fails with 405 unless the method is POST.
pub(super) fn is_post(request: &Request) -> Result<(), ErrorResponse> {
    if request.method == Method::POST {
        return Ok(());
    }
    Err(Response::method_not_allowed(&["POST"], &request.method))
}

/// Returns the authorization subject of a request.
pub(super) fn subject(request: &Request) -> Subject {
    subject_of(request.principal.as_ref())
}

/// Returns the client's approvers for `actions`.
pub(super) async fn approvers(
    view: &View,
    request: &Request,
    actions: &[Action],
) -> Result<Approvers, ErrorResponse> {
    let asked = Approvers::ask(&*view.setup.authorizer, &subject(request), actions);
    asked
        .await
        .map_err(|error| Response::internal_server_error(format!("failed to authorize the request: {error}")))
}

/// Returns whether the client may perform an action on an object.
pub(super) async fn is_authorized(
    view: &View,
    request: &Request,
    action: Action,
    object: Object,
) -> Result<bool, ErrorResponse> {
    let allowed = view.setup.authorizer.authorize(&subject(request), action, object);
    allowed
        .await
        .map_err(|error| Response::internal_server_error(format!("failed to authorize the request: {error}")))
}

/// Fails with 403 unless the client is authorized for an action that has no object.
pub(super) async fn allowed(view: &View, request: &Request, action: Action) -> Result<(), ErrorResponse> {
    if is_authorized(view, request, action, Object::any()).await? {
        Ok(())
    } else {
        Err(Response::forbidden(""))
    }
}

/// Runs slow work, such as serializing a large state, on the blocking thread pool.
pub(super) async fn work(
    agent: &Pid<AgentProcess>,
    work: impl FnOnce() -> Response + Send + 'static,
) -> Result<Response, ErrorResponse> {
    let done = agent.node().run_blocking(work).await;
    done.map_err(|_| Response::internal_server_error("failed to build the response"))
}

/// Converts a failed future into an error response. Work abandoned because the agent is shutting down maps to
/// 503, so that the client retries after the restart.
pub(super) fn failed(error: &FutureError) -> ErrorResponse {
    match error {
        FutureError::Abandoned => Response::service_unavailable("The agent is shutting down"),
        error => Response::internal_server_error(chain(&error)),
    }
}

#[cfg(test)]
mod tests {
    use libprocess::http::StatusCode;

    use super::*;

    #[test]
    fn abandoned_work_maps_to_service_unavailable() {
        assert_eq!(failed(&FutureError::Abandoned).status, StatusCode::SERVICE_UNAVAILABLE);
        assert_eq!(failed(&FutureError::Discarded).status, StatusCode::INTERNAL_SERVER_ERROR);
    }
}
