//! The master's record of volume owners: `mesos volumes list --owners` and `mesos volumes release`.

use anyhow::Context as _;
use mesos_api::ext::v1::storage_call::ReleaseOwner;
use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::ext::v1::{StorageCall, VolumeOwner};
use mesos_api::json;

use super::list::array;
use super::{cell, report};
use crate::api::Api;
use crate::args::volumes::{ListVolumes, Release, Scope};
use crate::commands::agent_name::{agents, matches_name};
use crate::output::{note, plain, table};

async fn owners(master: &Api) -> anyhow::Result<Vec<VolumeOwner>> {
    let call = StorageCall::list_owners();
    Ok(master.call_storage(&call).await.context("cannot list the volume owners")?.owners)
}

pub(super) async fn list(master: &Api, args: &ListVolumes) -> anyhow::Result<String> {
    let registered = agents(master).await?;
    let agent_of = |owner: &VolumeOwner| registered.iter().find(|it| it.agent_info.id == owner.agent_id);
    let Scope { agent: wanted, provider, .. } = &args.scope;
    let mut all = owners(master).await?;
    all.retain(|owner| provider.is_none() || owner.name == *provider);
    if let Some(wanted) = wanted {
        all.retain(|owner| {
            // An unregistered agent is known only by the hostname and ID in the record.
            let mut agent = agent_of(owner).cloned().unwrap_or_default();
            agent.agent_info.id.clone_from(&owner.agent_id);
            owner.hostname().clone_into(&mut agent.agent_info.hostname);
            matches_name(&agent, wanted)
        });
    }
    if args.common.json {
        return Ok(array(all.iter().map(json::to_value)));
    }
    let row = |owner: &VolumeOwner| {
        let idle = owner.claims.iter().filter(|claim| claim.access() == Access::Idle).count();
        [
            plain(&owner.id),
            cell(owner.name.as_deref()),
            plain(&owner.backend),
            cell(owner.hostname.as_deref()),
            if agent_of(owner).is_some() { "yes" } else { "no" }.to_owned(),
            (owner.claims.len() - idle).to_string(),
            idle.to_string(),
        ]
    };
    let header = ["OWNER", "PROVIDER", "STORAGE SYSTEM", "AGENT", "REGISTERED", "CLAIMED", "IDLE"];
    Ok(table(header, &all.iter().map(row).collect::<Vec<_>>()))
}

pub(super) async fn release(args: &Release) -> anyhow::Result<()> {
    let master = Api::master(&args.common.master).await?;
    let owner = owners(&master).await?.into_iter().find(|owner| owner.id == args.owner);
    let owner = owner.with_context(|| {
        format!("unknown volume owner '{}': run 'mesos volumes --owners' to list owners", args.owner)
    })?;
    let call = StorageCall::release_owner(ReleaseOwner { owner_id: owner.id.clone() });
    master.call_storage(&call).await.with_context(|| format!("cannot release owner '{}'", args.owner))?;
    let known = agents(&master).await.unwrap_or_default();
    if known.iter().any(|agent| agent.agent_info.id == owner.agent_id && agent.active) {
        note(
            "warning: the owner's agent is running, and will claim the volumes again unless another does first",
        );
    }
    let volumes: String =
        owner.claims.iter().map(|claim| format!("\n  {}", plain(&claim.volume_id))).collect();
    let text = format!(
        "released {} volume(s) in storage system {} from provider {} on agent {}{volumes}",
        owner.claims.len(),
        plain(&owner.backend),
        cell(owner.name.as_deref()),
        cell(owner.hostname.as_deref()),
    );
    report(&args.common, &json::to_value(&owner), &text)
}
