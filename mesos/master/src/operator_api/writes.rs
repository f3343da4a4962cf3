//! Calls that modify state.

use std::time::Duration;

use libprocess::http::Response;
use mesos_access::{Action, Object};
use mesos_api::v1::DrainConfig;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::call::{DrainAgent, SetLoggingLevel, Type};
use mesos_api::v1::offer::operation::{GrowVolume, ShrinkVolume};
use mesos_cluster::OperatorAction;
use mesos_daemon::requests::Audit;

use super::Incoming;
use crate::gate::{self, Rejection};
use crate::operator_actions;
use crate::quotas;

/// Runs the call's action in the cluster model.
pub(super) async fn operate(incoming: Incoming, call: Call) -> Result<Response, Rejection> {
    if let Some(update) =
        call.update_quota.as_ref().filter(|it| call.r#type() == Type::UpdateQuota && !it.force())
    {
        quotas::check_consumption(&incoming.master, &incoming.view, &incoming.request, update).await?;
    }
    let Some((action, done)) = action(call) else {
        return Err(Response::bad_request(
            "Failed to validate master::Call: the field required by its type is missing",
        ));
    };
    operator_actions::run(&incoming.master, &incoming.request, action).await?;
    Ok(done())
}

/// Returns the call's action and the response to send on success.
fn action(call: Call) -> Option<(OperatorAction, fn() -> Response)> {
    let Call {
        reserve_resources,
        unreserve_resources,
        create_volumes,
        destroy_volumes,
        grow_volume,
        shrink_volume,
        update_maintenance_schedule,
        start_maintenance,
        stop_maintenance,
        teardown,
        mark_agent_gone,
        drain_agent,
        deactivate_agent,
        reactivate_agent,
        set_quota,
        update_quota,
        remove_quota,
        update_weights,
        ..
    } = call;
    // Only the field that matches the call's type is used. Validation has checked that it is set.
    let r#type = Type::try_from(call.r#type?).ok()?;
    Some(match r#type {
        Type::Teardown => (OperatorAction::Teardown(teardown?.framework_id), Response::ok),
        Type::MarkAgentGone => (OperatorAction::MarkAgentGone(mark_agent_gone?.agent_id), Response::ok),
        Type::DrainAgent => {
            let DrainAgent { agent_id: agent, max_grace_period, mark_gone } = drain_agent?;
            let config = DrainConfig { max_grace_period, mark_gone };
            (OperatorAction::DrainAgent { agent, config }, Response::ok)
        }
        Type::DeactivateAgent => (OperatorAction::DeactivateAgent(deactivate_agent?.agent_id), Response::ok),
        Type::ReactivateAgent => (OperatorAction::ReactivateAgent(reactivate_agent?.agent_id), Response::ok),
        Type::ReserveResources => {
            let call = reserve_resources?;
            (
                OperatorAction::Reserve {
                    agent: call.agent_id,
                    resources: call.resources,
                    source: call.source,
                },
                Response::accepted,
            )
        }
        Type::UnreserveResources => {
            let call = unreserve_resources?;
            (
                OperatorAction::Unreserve { agent: call.agent_id, resources: call.resources },
                Response::accepted,
            )
        }
        Type::CreateVolumes => {
            let call = create_volumes?;
            (
                OperatorAction::CreateVolumes { agent: call.agent_id, volumes: call.volumes },
                Response::accepted,
            )
        }
        Type::DestroyVolumes => {
            let call = destroy_volumes?;
            (
                OperatorAction::DestroyVolumes { agent: call.agent_id, volumes: call.volumes },
                Response::accepted,
            )
        }
        Type::GrowVolume => {
            let call = grow_volume?;
            let grow = Box::new(GrowVolume { volume: call.volume, addition: call.addition });
            (OperatorAction::GrowVolume { agent: call.agent_id?, grow }, Response::accepted)
        }
        Type::ShrinkVolume => {
            let call = shrink_volume?;
            let shrink = Box::new(ShrinkVolume { volume: call.volume, subtract: call.subtract });
            (OperatorAction::ShrinkVolume { agent: call.agent_id?, shrink }, Response::accepted)
        }
        Type::UpdateMaintenanceSchedule => {
            let schedule = update_maintenance_schedule?.schedule;
            (OperatorAction::UpdateMaintenanceSchedule(schedule), Response::ok)
        }
        Type::StartMaintenance => {
            (OperatorAction::StartMaintenance(start_maintenance?.machines), Response::ok)
        }
        Type::StopMaintenance => (OperatorAction::StopMaintenance(stop_maintenance?.machines), Response::ok),
        Type::SetQuota => (quotas::set(set_quota?.quota_request), Response::ok),
        Type::UpdateQuota => {
            let call = update_quota?;
            let configs = call.quota_configs.iter().map(mesos_registry::from_mesos_config).collect();
            (OperatorAction::UpdateQuota { configs, force: call.force() }, Response::ok)
        }
        Type::RemoveQuota => (OperatorAction::RemoveQuota(remove_quota?.role), Response::ok),
        Type::UpdateWeights => (OperatorAction::UpdateWeights(update_weights?.weight_infos), Response::ok),
        _ => return None,
    })
}

/// Raises the log level temporarily.
pub(super) async fn set_logging_level(
    incoming: Incoming,
    call: SetLoggingLevel,
) -> Result<Response, Rejection> {
    let audit = Audit::new(&incoming.request, "SET_LOGGING_LEVEL", format!("level {}", call.level));
    audit.of(raise_log_level(incoming, call)).await
}

async fn raise_log_level(incoming: Incoming, call: SetLoggingLevel) -> Result<Response, Rejection> {
    let approvers = gate::approvers(&incoming.master, &incoming.request, &[Action::SetLogLevel]).await?;
    if !approvers.allow(Action::SetLogLevel, Object::any) {
        return Err(Response::forbidden("Not authorized to set the logging level"));
    }
    let Ok(nanoseconds) = u64::try_from(call.duration.nanoseconds) else {
        return Err(Response::bad_request("'set_logging_level.duration' must not be negative"));
    };
    let logging = gate::ask(&incoming.master, |master, _cx| master.logging.clone()).await?;
    let set = logging.set_level(call.level, Duration::from_nanos(nanoseconds)).await;
    set.map_err(|error| Response::internal_server_error(error.to_string()))?;
    Ok(Response::ok())
}
