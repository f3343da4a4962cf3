//! The v1 operator API.

mod decoding;
mod events;
mod message_builder;
mod reads;
mod state;
mod validation;
mod writes;

use std::sync::Arc;

pub(crate) use events::{event, is_visible};
use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_api::media::ContentType;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::call::Type;
use mesos_auth::Approvers;
use mesos_daemon::security::permission;
pub(crate) use state::{Part, response, subscribed};

use crate::authorization::{VIEW, Visibility};
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::view::View;

/// The context passed to a call's handler.
pub(crate) struct Incoming {
    pub(crate) master: Pid<MasterProcess>,
    /// The HTTP request, for its headers and principal.
    pub(crate) request: Request,
    /// The content type of the response.
    pub(crate) content_type: ContentType,
    /// The view of the master when the call arrived.
    pub(crate) view: Arc<View>,
}

/// Handles an operator call. The first check that fails determines the error response.
pub(crate) async fn call(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter(&master, &request).await?;
    let call = decoding::call(&request)?;
    validation::call(&call)
        .map_err(|error| Response::bad_request(format!("Failed to validate master::Call: {error}")))?;
    let content_type = mesos_daemon::media::acceptable(&request)?;
    dispatch(Incoming { master, request, content_type, view }, call).await
}

async fn dispatch(incoming: Incoming, call: Call) -> Result<Response, Rejection> {
    match call.r#type() {
        Type::Unknown => Err(Response::not_implemented("Unsupported call type UNKNOWN")),
        Type::GetHealth => Ok(reads::health(&incoming)),
        Type::GetFlags => reads::flags(incoming).await,
        Type::GetVersion => Ok(reads::version(&incoming)),
        Type::GetMetrics => reads::metrics(incoming, call.get_metrics.unwrap_or_default()).await,
        Type::GetLoggingLevel => reads::logging_level(incoming).await,
        Type::GetMaster => Ok(reads::master(&incoming)),
        Type::ListFiles => reads::list_files(incoming, call.list_files.unwrap_or_default()).await,
        Type::ReadFile => reads::read_file(incoming, call.read_file.unwrap_or_default()).await,
        Type::GetState => state::respond(incoming, Part::State).await,
        Type::GetAgents => state::respond(incoming, Part::Agents).await,
        Type::GetFrameworks => state::respond(incoming, Part::Frameworks).await,
        Type::GetExecutors => state::respond(incoming, Part::Executors).await,
        Type::GetTasks => state::respond(incoming, Part::Tasks).await,
        Type::GetOperations => state::operations(incoming).await,
        Type::GetRoles => state::roles(incoming).await,
        Type::GetMaintenanceSchedule => reads::maintenance_schedule(incoming).await,
        Type::GetMaintenanceStatus => reads::maintenance_status(incoming).await,
        Type::Subscribe => subscribe(incoming).await,
        Type::SetLoggingLevel => {
            writes::set_logging_level(incoming, call.set_logging_level.unwrap_or_default()).await
        }
        Type::GetQuota => reads::quota(incoming).await,
        Type::GetWeights => reads::weights(incoming).await,
        Type::SetQuota
        | Type::UpdateQuota
        | Type::RemoveQuota
        | Type::UpdateWeights
        | Type::Teardown
        | Type::MarkAgentGone
        | Type::DrainAgent
        | Type::DeactivateAgent
        | Type::ReactivateAgent
        | Type::ReserveResources
        | Type::UnreserveResources
        | Type::CreateVolumes
        | Type::DestroyVolumes
        | Type::GrowVolume
        | Type::ShrinkVolume
        | Type::UpdateMaintenanceSchedule
        | Type::StartMaintenance
        | Type::StopMaintenance => writes::operate(incoming, call).await,
    }
}

async fn subscribe(incoming: Incoming) -> Result<Response, Rejection> {
    let visibility = gate::visibility(&incoming.master, &incoming.request).await?;
    let content_type = incoming.content_type;
    let granted = visibility.clone();
    let subscribed = gate::ask(&incoming.master, move |master, _cx| {
        (master.subscribe_operator(content_type, visibility), Arc::clone(&master.authorizer))
    });
    let (response, authorizer) = subscribed.await?;
    // Only an authority's ACLs change while the master runs.
    if incoming.request.principal.is_some() && mesos_daemon::security::is_guarded(incoming.master.node()) {
        let subject = gate::subject(&incoming.request);
        permission::watch(incoming.master.node(), &response, move || {
            let (now, granted) = (Approvers::ask(&*authorizer, &subject, VIEW), granted.clone());
            async move { !now.await.is_ok_and(|now| Visibility::new(now).may_be_less_than(&granted)) }
        });
    }
    Ok(response)
}
