//! Execution of operator actions, shared by all APIs.

use libprocess::Future;
use libprocess::Pid;
use libprocess::http::{Request, Response, StatusCode};
use mesos_api::json;
use mesos_api::v1::{AgentId, MachineId, Resource};
use mesos_cluster::{OperatorAction, OperatorError};
use mesos_daemon::requests::Audit;
use mesos_resources::Resources;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

/// Runs an action in the cluster model on behalf of the client, and records it in the audit log.
pub(crate) async fn run(
    master: &Pid<MasterProcess>,
    request: &Request,
    action: OperatorAction,
) -> Result<(), Rejection> {
    let (call, object) = describe(&action);
    Audit::new(request, call, object).of(execute(master, request, action)).await
}

async fn execute(
    master: &Pid<MasterProcess>,
    request: &Request,
    action: OperatorAction,
) -> Result<(), Rejection> {
    let subject = gate::subject(request);
    let done = gate::ask(master, move |master, cx| master.operate(cx, subject, action)).await?;
    outcome(done).await
}

/// Waits for the model's reply to a request.
pub(crate) async fn outcome(done: Future<Result<(), OperatorError>>) -> Result<(), Rejection> {
    match done.await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(error)) => Err(rejection(&error)),
        Err(_) => Err(Response::service_unavailable("The master is shutting down")),
    }
}

/// Converts the error of a failed action to a response.
fn rejection(error: &OperatorError) -> Rejection {
    let status = match error {
        OperatorError::Invalid(_) => StatusCode::BAD_REQUEST,
        OperatorError::Forbidden => StatusCode::FORBIDDEN,
        OperatorError::NotFound(_) => StatusCode::NOT_FOUND,
        OperatorError::Conflict(_) => StatusCode::CONFLICT,
        OperatorError::Unavailable(_) => StatusCode::SERVICE_UNAVAILABLE,
    };
    Response::new(status).with_text(error.to_string())
}

/// Returns the name of the action's v1 API call and a description of its target.
fn describe(action: &OperatorAction) -> (&'static str, String) {
    use OperatorAction as Action;
    match action {
        Action::Teardown(framework) => ("TEARDOWN", format!("framework {framework}")),
        Action::MarkAgentGone(agent) => ("MARK_AGENT_GONE", format!("agent {agent}")),
        Action::DrainAgent { agent, config } => {
            ("DRAIN_AGENT", format!("agent {agent}: {}", json::to_string(config)))
        }
        Action::DeactivateAgent(agent) => ("DEACTIVATE_AGENT", format!("agent {agent}")),
        Action::ReactivateAgent(agent) => ("REACTIVATE_AGENT", format!("agent {agent}")),
        Action::Reserve { agent, resources, source } if source.is_empty() => {
            ("RESERVE_RESOURCES", on_agent(agent, resources))
        }
        Action::Reserve { agent, resources, source } => (
            "RESERVE_RESOURCES",
            format!("{} from {}", on_agent(agent, resources), summarize(source, resource)),
        ),
        Action::Unreserve { agent, resources } => ("UNRESERVE_RESOURCES", on_agent(agent, resources)),
        Action::CreateVolumes { agent, volumes } => ("CREATE_VOLUMES", on_agent(agent, volumes)),
        Action::DestroyVolumes { agent, volumes } => ("DESTROY_VOLUMES", on_agent(agent, volumes)),
        Action::GrowVolume { agent, grow } => (
            "GROW_VOLUME",
            format!("agent {agent}: {} by {}", resource(&grow.volume), resource(&grow.addition)),
        ),
        Action::ShrinkVolume { agent, shrink } => (
            "SHRINK_VOLUME",
            format!("agent {agent}: {} by {}", resource(&shrink.volume), shrink.subtract.value),
        ),
        Action::SetQuota { info, .. } => {
            ("SET_QUOTA", format!("role {}: {}", info.role(), summarize(&info.guarantee, resource)))
        }
        Action::RemoveQuota(role) => ("REMOVE_QUOTA", format!("role {role}")),
        Action::UpdateQuota { configs, .. } => ("UPDATE_QUOTA", summarize(configs, json::to_string)),
        Action::UpdateWeights(weights) => {
            ("UPDATE_WEIGHTS", summarize(weights, |one| format!("{}={}", one.role(), one.weight)))
        }
        Action::UpdateMaintenanceSchedule(schedule) => (
            "UPDATE_MAINTENANCE_SCHEDULE",
            summarize(&schedule.windows, |window| machines(&window.machine_ids)),
        ),
        Action::PlanMaintenance { machines: ids, unavailability } => {
            let when = unavailability.as_ref().map_or_else(|| "never".to_owned(), json::to_string);
            ("PLAN_MAINTENANCE", format!("{}: {when}", machines(ids)))
        }
        Action::StartMaintenance(ids) => ("START_MAINTENANCE", machines(ids)),
        Action::StopMaintenance(ids) => ("STOP_MAINTENANCE", machines(ids)),
        Action::KillTask(kill) => {
            ("KILL_TASK", format!("task {} of framework {}", kill.task_id, kill.framework_id))
        }
        Action::SetSecret(secret) => {
            ("SET_SECRET", format!("role {}: {}", secret.info.role, secret.info.name))
        }
        Action::RemoveSecret((role, name)) => ("REMOVE_SECRET", format!("role {role}: {name}")),
        Action::ReleaseVolumeOwner(id) => ("RELEASE_OWNER", format!("volume owner {id}")),
    }
}

fn on_agent(agent: &AgentId, resources: &[Resource]) -> String {
    format!("agent {agent}: {}", summarize(resources, resource))
}

/// Formats a resource that has not been validated yet.
fn resource(resource: &Resource) -> String {
    Resources::from_protos(vec![resource.clone()]).map_or_else(|_| resource.name.clone(), |it| it.to_string())
}

fn machines(ids: &[MachineId]) -> String {
    summarize(ids, |id| format!("{}/{}", id.hostname(), id.ip()))
}

/// Formats the first items of a list, to keep the log line short.
fn summarize<T>(all: &[T], text: impl Fn(&T) -> String) -> String {
    const NAMED_MAX: usize = 20;
    let mut named: Vec<String> = all.iter().take(NAMED_MAX).map(text).collect();
    named.extend((all.len() > NAMED_MAX).then(|| format!("{} more", all.len() - NAMED_MAX)));
    named.join(", ")
}
