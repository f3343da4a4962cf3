//! The pre-v1 endpoints that modify state.

use libprocess::Pid;
use libprocess::http::{Method, Request, Response};
use mesos_api::v1::maintenance::Schedule;
use mesos_api::v1::{AgentId, MachineId, Resource};
use mesos_api::{Message, json};
use mesos_cluster::OperatorAction;
use serde_json::Value;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::{form, maintenance, operator_actions};

pub(crate) async fn teardown(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    gate::enter(&master, &request).await?;
    let id = form::decode(&request.body)?.take("frameworkId")?;
    operator_actions::run(&master, &request, OperatorAction::Teardown(id.into())).await?;
    Ok(Response::ok())
}

/// A constructor for an action on an agent's resources.
type OnAgent = fn(AgentId, Vec<Resource>) -> OperatorAction;

pub(crate) async fn reserve(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    on_agent(master, request, "resources", |agent, resources| OperatorAction::Reserve {
        agent,
        resources,
        source: Vec::new(),
    })
    .await
}

pub(crate) async fn unreserve(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    on_agent(master, request, "resources", |agent, resources| OperatorAction::Unreserve { agent, resources })
        .await
}

pub(crate) async fn create_volumes(
    master: Pid<MasterProcess>,
    request: Request,
) -> Result<Response, Rejection> {
    on_agent(master, request, "volumes", |agent, volumes| OperatorAction::CreateVolumes { agent, volumes })
        .await
}

pub(crate) async fn destroy_volumes(
    master: Pid<MasterProcess>,
    request: Request,
) -> Result<Response, Rejection> {
    on_agent(master, request, "volumes", |agent, volumes| OperatorAction::DestroyVolumes { agent, volumes })
        .await
}

/// Handles a form that contains an agent ID and a JSON array of resources.
async fn on_agent(
    master: Pid<MasterProcess>,
    request: Request,
    field: &'static str,
    action: OnAgent,
) -> Result<Response, Rejection> {
    gate::enter(&master, &request).await?;
    let mut form = form::decode(&request.body)?;
    let agent = form.take("slaveId")?;
    let parse = |field: &str, text: String| {
        array(text.as_bytes()).map_err(|error| {
            Response::bad_request(format!("Error in parsing '{field}' in the request body: {error}"))
        })
    };
    let mut action = action(agent.into(), parse(field, form.take(field)?)?);
    if let (OperatorAction::Reserve { source, .. }, Ok(text)) = (&mut action, form.take("source")) {
        *source = parse("source", text)?;
    }
    operator_actions::run(&master, &request, action).await?;
    Ok(Response::accepted())
}

pub(crate) async fn machine_down(
    master: Pid<MasterProcess>,
    request: Request,
) -> Result<Response, Rejection> {
    on_machines(master, request, OperatorAction::StartMaintenance).await
}

pub(crate) async fn machine_up(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    on_machines(master, request, OperatorAction::StopMaintenance).await
}

async fn on_machines(
    master: Pid<MasterProcess>,
    request: Request,
    action: fn(Vec<MachineId>) -> OperatorAction,
) -> Result<Response, Rejection> {
    gate::enter(&master, &request).await?;
    let machines = array(&request.body).map_err(Response::bad_request)?;
    operator_actions::run(&master, &request, action(machines)).await?;
    Ok(Response::ok())
}

/// `GET` returns the schedule and `POST` replaces it.
pub(crate) async fn maintenance_schedule(
    master: Pid<MasterProcess>,
    request: Request,
) -> Result<Response, Rejection> {
    if request.method == Method::GET {
        let view = gate::view(&master).await?;
        gate::require_leader(&view, &request)?;
        let schedule = maintenance::schedule(&master, &request, &view).await?;
        return Ok(Response::jsonp(json::v0::to_vec(&schedule), request.query.get("jsonp")));
    }
    if request.method != Method::POST {
        return Err(Response::method_not_allowed(&["GET", "POST"], &request.method));
    }
    gate::enter(&master, &request).await?;
    let schedule: Schedule =
        json::v0::from_slice(&request.body).map_err(|error| Response::bad_request(error.to_string()))?;
    operator_actions::run(&master, &request, OperatorAction::UpdateMaintenanceSchedule(schedule)).await?;
    Ok(Response::ok())
}

pub(crate) async fn maintenance_status(
    master: Pid<MasterProcess>,
    request: Request,
) -> Result<Response, Rejection> {
    if request.method != Method::GET {
        return Err(Response::method_not_allowed(&["GET"], &request.method));
    }
    let view = gate::view(&master).await?;
    gate::require_leader(&view, &request)?;
    let status = maintenance::status(&master, &request, &view).await?;
    Ok(Response::jsonp(json::v0::to_vec(&status), request.query.get("jsonp")))
}

/// Parses a JSON array of messages.
pub(super) fn array<M: Message>(bytes: &[u8]) -> Result<Vec<M>, String> {
    let values: Value = serde_json::from_slice(bytes).map_err(|error| format!("invalid JSON: {error}"))?;
    let Value::Array(values) = values else { return Err("expected a JSON array".to_owned()) };
    values.iter().map(|value| json::v0::from_value(value).map_err(|error| error.to_string())).collect()
}
