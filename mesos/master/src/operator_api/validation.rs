//! Stateless validation of operator calls.

use mesos_api::v1::master::Call;
use mesos_api::v1::master::call::Type;

/// Checks that a call has the field that its type requires.
pub(super) fn call(call: &Call) -> Result<(), String> {
    let without_agent = match call.r#type() {
        Type::GrowVolume => {
            call.grow_volume.as_ref().filter(|it| it.agent_id.is_none()).map(|_| "grow_volume")
        }
        Type::ShrinkVolume => {
            call.shrink_volume.as_ref().filter(|it| it.agent_id.is_none()).map(|_| "shrink_volume")
        }
        _ => None,
    };
    if let Some(field) = without_agent {
        return Err(format!("Expecting '{field}.agent_id' to be present"));
    }
    mesos_daemon::check_call!(call, Type,
        none: Unknown GetHealth GetFlags GetVersion GetLoggingLevel GetState GetAgents GetFrameworks
            GetExecutors GetTasks GetOperations GetRoles GetWeights GetMaster Subscribe GetMaintenanceStatus
            GetMaintenanceSchedule GetQuota,
        GetMetrics: get_metrics,
        SetLoggingLevel: set_logging_level,
        ListFiles: list_files,
        ReadFile: read_file,
        UpdateWeights: update_weights,
        ReserveResources: reserve_resources,
        UnreserveResources: unreserve_resources,
        CreateVolumes: create_volumes,
        DestroyVolumes: destroy_volumes,
        GrowVolume: grow_volume,
        ShrinkVolume: shrink_volume,
        UpdateMaintenanceSchedule: update_maintenance_schedule,
        StartMaintenance: start_maintenance,
        StopMaintenance: stop_maintenance,
        SetQuota: set_quota,
        UpdateQuota: update_quota,
        RemoveQuota: remove_quota,
        Teardown: teardown,
        MarkAgentGone: mark_agent_gone,
        DrainAgent: drain_agent,
        DeactivateAgent: deactivate_agent,
        ReactivateAgent: reactivate_agent,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn call_must_have_the_field_required_by_its_type() {
        assert_eq!(super::call(&Call::default()), Err("Expecting 'type' to be present".to_owned()));
        let of = |r#type: Type| Call { r#type: Some(r#type as i32), ..Call::default() };
        assert_eq!(super::call(&of(Type::GetState)), Ok(()));
        for (r#type, name) in
            [(Type::Teardown, "teardown"), (Type::ReadFile, "read_file"), (Type::GetMetrics, "get_metrics")]
        {
            assert_eq!(super::call(&of(r#type)), Err(format!("Expecting '{name}' to be present")));
        }
    }
}
