//! The extension API at `/api/ext/v1`, which provides calls that Apache Mesos does not have.

mod agents;
pub(crate) mod conditions;
pub(crate) mod directory;
pub(crate) mod explanation;
mod history;
pub(crate) mod inventory;
mod offers;
mod quota_usage;
mod scheduler_access;
pub(crate) mod secrets;
pub(crate) mod storage;
mod tasks;

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_api::ext::v1::call::Type;
use mesos_api::ext::v1::response::{GetQuota, Type as ResponseType};
use mesos_api::ext::v1::{self as ext, Call};
use mesos_cluster::OperatorAction;
use mesos_daemon::media;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::{operator_actions, quotas};

/// Handles a call. The first check that fails determines the error response.
pub(crate) async fn call(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter(&master, &request).await?;
    let call: Call = media::decode_call(&request)?;
    let invalid = |text: &str| Response::bad_request(format!("Failed to validate ext::Call: {text}"));
    let content_type = media::acceptable(&request)?;
    let response = match call.r#type() {
        Type::Unknown if call.r#type.is_none() => return Err(invalid("Expecting 'type' to be present")),
        Type::Unknown => return Err(Response::not_implemented("Unsupported call type UNKNOWN")),
        Type::ExplainRole => {
            let params = call.explain_role;
            let params = params.ok_or_else(|| invalid("Expecting 'explain_role' to be present"))?;
            let explained = explanation::explain(&master, &request, &view, params.role).await?;
            ext::Response::explain_role(explained)
        }
        Type::GetQuota => {
            let quota_configs = quotas::configs(&master, &request, &view).await?;
            ext::Response::get_quota(GetQuota { quota_configs })
        }
        Type::GetHistory => {
            gate::authorize_metrics(&master, &request).await?;
            ext::Response::get_history(history::samples(&master).await?)
        }
        Type::ListAbsentAgents => ext::Response::list_absent_agents(agents::absent(&view.snapshot)),
        Type::UpdateQuota => {
            let update = call.update_quota;
            let update = update.ok_or_else(|| invalid("Expecting 'update_quota' to be present"))?;
            let force = update.force();
            let action = OperatorAction::UpdateQuota { configs: update.quota_configs, force };
            operator_actions::run(&master, &request, action).await?;
            return Ok(Response::ok());
        }
        Type::PlanMaintenance => {
            let plan = call.plan_maintenance;
            let plan = plan.ok_or_else(|| invalid("Expecting 'plan_maintenance' to be present"))?;
            let (machines, unavailability) = (plan.machine_ids, plan.unavailability);
            operator_actions::run(
                &master,
                &request,
                OperatorAction::PlanMaintenance { machines, unavailability },
            )
            .await?;
            return Ok(Response::ok());
        }
        Type::KillTask => {
            let kill = call.kill_task.ok_or_else(|| invalid("Expecting 'kill_task' to be present"))?;
            operator_actions::run(&master, &request, OperatorAction::KillTask(kill)).await?;
            return Ok(Response::accepted());
        }
        Type::ListTasks => {
            let params = call.list_tasks.unwrap_or_default();
            let visibility = gate::visibility(&master, &request).await?;
            let renderer = view.identity.renderer.clone();
            let list = move || {
                let list_tasks = Some(tasks::list(&view.snapshot, &visibility, &params));
                let r#type = Some(ResponseType::ListTasks as i32);
                media::respond(content_type, &ext::Response { r#type, list_tasks, ..Default::default() })
            };
            return gate::work(&renderer, list).await;
        }
        Type::ListOffers => {
            let params = call.list_offers.unwrap_or_default();
            let visibility = gate::visibility(&master, &request).await?;
            let renderer = view.identity.renderer.clone();
            let list = move || {
                let list_offers = Some(offers::list(&view.snapshot, &visibility, &params));
                let r#type = Some(ResponseType::ListOffers as i32);
                media::respond(content_type, &ext::Response { r#type, list_offers, ..Default::default() })
            };
            return gate::work(&renderer, list).await;
        }
    };
    Ok(media::respond(content_type, &response))
}
