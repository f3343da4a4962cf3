//! Changes to persistent volumes through the master's operator API.

use anyhow::{Context as _, bail};
use mesos_api::ContentType;
use mesos_api::ext::v1::StorageVolume;
use mesos_api::v1::Resource;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::call::{DestroyVolumes, GrowVolume, ShrinkVolume};
use mesos_api::v1::resource::DiskInfo;
use mesos_api::v1::value::Scalar;
use mesos_resources::Resources;
use stout::Bytes;

use super::completion::poll;
use super::inventory::{Located, describe_users};
use super::resource;
use crate::api::Api;
use crate::output::plain;

/// Grows a volume to a larger size, with free space from the same disk and reservation.
pub(super) async fn grow(
    master: &Api,
    at: Located<'_, StorageVolume>,
    size: Bytes,
) -> anyhow::Result<StorageVolume> {
    let volume = unused_resource(at)?;
    let missing = size - Bytes(at.item.bytes());
    let source = volume.disk.as_ref().and_then(|disk| disk.source.clone());
    let addition = Resource {
        scalar: Some(scalar(missing)),
        disk: source.map(|source| DiskInfo { source: Some(source), ..DiskInfo::default() }),
        shared: None,
        ..volume.clone()
    };
    if !Resources::from_protos(at.agent.total_resources.clone())?.contains_resource(&addition) {
        bail!(
            "the reservation of role '{}' on its disk has less than {missing} free: see \
             'mesos operations reserve'",
            plain(at.item.role())
        );
    }
    let grow_volume = GrowVolume { agent_id: at.agent.agent_info.id.clone(), volume, addition };
    resize(master, at, &Call::grow_volume(grow_volume)).await
}

/// Shrinks a volume to a smaller size.
pub(super) async fn shrink(
    master: &Api,
    at: Located<'_, StorageVolume>,
    size: Bytes,
) -> anyhow::Result<StorageVolume> {
    let shrink_volume = ShrinkVolume {
        agent_id: at.agent.agent_info.id.clone(),
        volume: unused_resource(at)?,
        subtract: scalar(Bytes(at.item.bytes()) - size),
    };
    resize(master, at, &Call::shrink_volume(shrink_volume)).await
}

async fn resize(master: &Api, at: Located<'_, StorageVolume>, call: &Call) -> anyhow::Result<StorageVolume> {
    let agent = master.agent(at.agent)?;
    master.without_timeout().raw(call, ContentType::Protobuf).await?;
    Ok(poll(async || reported(&agent, at).await.ok()?.filter(|now| now.bytes != at.item.bytes)).await)
}

pub(super) async fn destroy(master: &Api, at: Located<'_, StorageVolume>) -> anyhow::Result<()> {
    let agent = master.agent(at.agent)?;
    let agent_id = at.agent.agent_info.id.clone().unwrap_or_default();
    let destroy_volumes = DestroyVolumes { agent_id, volumes: vec![unused_resource(at)?] };
    let call = Call::destroy_volumes(destroy_volumes);
    master.without_timeout().raw(&call, ContentType::Protobuf).await?;
    poll(async || matches!(reported(&agent, at).await, Ok(None)).then_some(())).await;
    Ok(())
}

/// Returns the volume as its agent reports it now. The master responds before the agent applies a change.
async fn reported(agent: &Api, at: Located<'_, StorageVolume>) -> anyhow::Result<Option<StorageVolume>> {
    let storage = agent.storage().await?;
    let mut all = storage.volumes.into_iter().chain(storage.providers.into_iter().flat_map(|it| it.volumes));
    Ok(all.find(|it| it.name == at.item.name && it.role == at.item.role))
}

/// Returns the master's resource for a volume that has no users.
fn unused_resource(at: Located<'_, StorageVolume>) -> anyhow::Result<Resource> {
    if !at.item.users.is_empty() {
        bail!("it is in use by {}", describe_users(&at.item.users));
    }
    let is_volume =
        |it: &&Resource| resource::name(it) == Some(at.item.name()) && resource::role(it) == at.item.role();
    let found = at.agent.total_resources.iter().find(is_volume);
    found.cloned().context("the master does not list it among the agent's resources")
}

fn scalar(size: Bytes) -> Scalar {
    Scalar { value: resource::megabytes(size.0) }
}
