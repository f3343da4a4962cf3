//! `mesos operations`, `mesos agents gone` and `mesos frameworks teardown`.

use anyhow::{Context as _, bail};
use mesos_api::ContentType;
use mesos_api::ext::v1 as ext;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::call::{
    CreateVolumes, DestroyVolumes, MarkAgentGone, ReserveResources, Teardown, UnreserveResources,
};
use mesos_api::v1::resource::disk_info::Persistence;
use mesos_api::v1::resource::{ReservationInfo, reservation_info};
use mesos_api::v1::{AgentId, FrameworkId, Operation, Resource, Volume, volume};
use mesos_api::v1::{DurationInfo, KillPolicy};
use mesos_resources::Resources;

use super::agent_name::{agents, find};
use super::list::names::Names;
use super::list::{is_for_terminal, list as listed};
use crate::api::Api;
use crate::args::List;
use crate::args::maintenance::Agents;
use crate::args::operations::{self, CreateVolume, Owner, Reservation, ResourceOperation};
use crate::output::{line, plain};
use crate::short_id::shorten;

pub(super) async fn list(args: &List) -> anyhow::Result<Vec<u8>> {
    let names = match is_for_terminal(args) {
        true => Names::fetch(&Api::master(&args.master).await?).await?,
        false => Names::default(),
    };
    let header = ["UUID", "ID", "TYPE", "STATE", "FRAMEWORK", "AGENT", "MESSAGE"];
    listed(args, Call::get_operations(), header, |response| {
        let operations = response.get_operations.unwrap_or_default().operations;
        operations.iter().map(|operation| row(operation, &names)).collect()
    })
    .await
}

fn row(operation: &Operation, names: &Names) -> [String; 7] {
    let known = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
    [
        operation.uuid.to_string(),
        known(operation.info.id.as_ref().map(|id| plain(&id.value))),
        operation.info.r#type().as_str_name().to_owned(),
        operation.latest_status.state().as_str_name().to_owned(),
        known(operation.framework_id.as_ref().map(|id| names.framework(id))),
        known(operation.agent_id.as_ref().map(|id| names.agent(id))),
        plain(operation.latest_status.message()),
    ]
}

pub(super) async fn teardown(args: operations::Teardown) -> anyhow::Result<()> {
    let master = Api::master(&args.master).await?;
    master.require_master().await?;
    let teardown = Teardown { framework_id: find_framework(&master, &args.framework).await? };
    master.raw(&Call::teardown(teardown), ContentType::Protobuf).await.map(drop)
}

/// Returns the ID of the framework whose short ID is `name`. Any other name is taken as a full ID.
async fn find_framework(master: &Api, name: &str) -> anyhow::Result<FrameworkId> {
    // A principal may be allowed to tear down frameworks but not to list them.
    let response = master.call_master(Call::get_frameworks()).await.unwrap_or_default();
    let response = response.get_frameworks.unwrap_or_default();
    let all = response.frameworks.into_iter().chain(response.completed_frameworks);
    let ids = all.filter_map(|framework| framework.framework_info.id);
    let found: Vec<FrameworkId> = ids.filter(|id| shorten(&id.value) == name).collect();
    match found.as_slice() {
        [id] => Ok(id.clone()),
        [_, _, ..] if found.iter().all(|id| id.value != name) => {
            let several: Vec<_> = found.iter().map(|id| plain(&id.value)).collect();
            bail!("'{name}' matches several frameworks: {}", several.join(", "))
        }
        _ => Ok(name.into()),
    }
}

pub(super) async fn kill(args: operations::KillTask) -> anyhow::Result<()> {
    let master = Api::master(&args.task.master).await?;
    let task = crate::sandbox::find_task(&master, &args.task, false).await?;
    let nanoseconds = args.grace_period.map(|period| i64::try_from(period.as_nanos())).transpose()?;
    let kill_policy =
        nanoseconds.map(|nanoseconds| KillPolicy { grace_period: Some(DurationInfo { nanoseconds }) });
    let done = format!("killing task {}", crate::output::plain(&task.task_id.value));
    let kill_task =
        ext::call::KillTask { framework_id: task.framework_id, task_id: task.task_id, kill_policy };
    let call = ext::Call::kill_task(kill_task);
    master.raw_extension(&call, ContentType::Protobuf).await?;
    crate::output::line(&done)
}

pub(super) async fn gone(args: Agents) -> anyhow::Result<()> {
    let master = Api::master(&args.master).await?;
    let known = agents(&master).await?;
    let selected: Vec<AgentId> =
        args.agents.iter().map(|name| find(name, &known)).collect::<Result<_, _>>()?;
    for agent_id in selected {
        let call = Call::mark_agent_gone(MarkAgentGone { agent_id });
        master.raw(&call, ContentType::Protobuf).await?;
    }
    Ok(())
}

/// Applies an operation, then prints the agent's total resources.
pub(super) async fn operate(command: ResourceOperation) -> anyhow::Result<()> {
    let owner = match &command {
        ResourceOperation::Reserve(args) | ResourceOperation::Unreserve(args) => &args.owner,
        ResourceOperation::CreateVolume(args) => &args.volume.owner,
        ResourceOperation::DestroyVolume(args) => &args.owner,
    };
    let master = Api::master(&owner.master).await?;
    let (agent_id, had) = resources_of(&master, &owner.agent).await?;
    let reserved = had.to_protos().into_iter();
    let reserved: Vec<Resource> = reserved
        .filter(|one| one.reservations.last().is_some_and(|last| last.role() == owner.role))
        .collect();
    let id = agent_id.value.clone();
    let call = match &command {
        ResourceOperation::Reserve(args) => {
            let reserve_resources =
                ReserveResources { agent_id, resources: to_reserve(args), ..Default::default() };
            Call::reserve_resources(reserve_resources)
        }
        ResourceOperation::Unreserve(args) => {
            let wanted = args.resources.to_protos().into_iter();
            let resources = wanted.map(|one| part_of(&reserved, one, owner)).collect::<Result<_, _>>()?;
            let unreserve_resources = UnreserveResources { agent_id, resources };
            Call::unreserve_resources(unreserve_resources)
        }
        ResourceOperation::CreateVolume(args) => {
            let create_volumes = CreateVolumes { agent_id, volumes: vec![to_create(args, &reserved)?] };
            Call::create_volumes(create_volumes)
        }
        ResourceOperation::DestroyVolume(args) => {
            let found = reserved.iter().find(|one| volume_id(one) == Some(args.id.as_str())).cloned();
            let found = found.with_context(|| {
                format!("role '{}' has no volume '{}' on this agent", owner.role, args.id)
            })?;
            Call::destroy_volumes(DestroyVolumes { agent_id, volumes: vec![found] })
        }
    };
    master.raw(&call, ContentType::Protobuf).await?;
    line(&plain(&resources_of(&master, &id).await?.1.to_string()))
}

fn to_reserve(args: &Reservation) -> Vec<Resource> {
    let reservation = ReservationInfo {
        r#type: Some(reservation_info::Type::Dynamic as i32),
        role: Some(args.owner.role.clone()),
        principal: principal(&args.owner),
        labels: None,
    };
    let mut resources = args.resources.to_protos();
    resources.iter_mut().for_each(|resource| resource.reservations.push(reservation.clone()));
    resources
}

fn to_create(args: &CreateVolume, reserved: &[Resource]) -> anyhow::Result<Resource> {
    let operations::Volume { owner, id } = &args.volume;
    let disk = Resources::parse(&format!("disk:{}", args.size), "*")?.to_protos().pop();
    let mut resource = part_of(reserved, disk.context("--size must be greater than 0")?, owner)?;
    let disk = resource.disk.get_or_insert_default();
    disk.persistence = Some(Persistence { id: id.clone(), principal: principal(owner) });
    let container_path = args.path.as_ref().unwrap_or(id).clone();
    disk.volume = Some(Volume { mode: volume::Mode::Rw as i32, container_path, ..Volume::default() });
    Ok(resource)
}

/// Returns the `wanted` quantity out of an existing reservation. The master requires the reservation's
/// principal and labels to match exactly.
fn part_of(reserved: &[Resource], wanted: Resource, owner: &Owner) -> anyhow::Result<Resource> {
    let name = wanted.name.clone();
    for whole in reserved.iter().filter(|one| one.name == name && volume_id(one).is_none()) {
        let Resource { scalar, ranges, set, .. } = wanted.clone();
        let part = Resource { scalar, ranges, set, ..whole.clone() };
        if Resources::from_protos([whole.clone()])?.contains(&Resources::from_protos([part.clone()])?) {
            return Ok(part);
        }
    }
    bail!(
        "role '{}' has no reservation with enough '{name}' on this agent: run 'mesos agents' to list its \
         resources",
        owner.role
    )
}

fn volume_id(resource: &Resource) -> Option<&str> {
    Some(&resource.disk.as_ref()?.persistence.as_ref()?.id)
}

fn principal(owner: &Owner) -> Option<String> {
    owner.master.login.credential().map(|credential| credential.principal)
}

/// Returns the ID and total resources of the agent that matches `name`.
async fn resources_of(master: &Api, name: &str) -> anyhow::Result<(AgentId, Resources)> {
    let known = agents(master).await?;
    let id = find(name, &known)?;
    let agent = known.into_iter().find(|agent| agent.agent_info.id.as_ref() == Some(&id));
    let agent = agent
        .with_context(|| format!("agent '{name}' is not registered: run 'mesos agents' to list agents"))?;
    Ok((id, Resources::from_protos(agent.total_resources)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operation_is_formatted_as_table_row() {
        let operation = serde_json::json!({
            "agent_id": { "value": "a" },
            "info": { "type": "CREATE_DISK", "id": { "value": "o\u{1b}" } },
            "latest_status": { "state": "OPERATION_FAILED", "message": "no room" },
            "uuid": { "value": "AAAAAAAAAAAAAAAAAAAAAA==" },
        });
        let row = row(&mesos_api::json::from_value(&operation).unwrap(), &Names::default());
        assert_eq!(row[1..], ["o\u{fffd}", "CREATE_DISK", "OPERATION_FAILED", "-", "a", "no room"]);
    }
}
