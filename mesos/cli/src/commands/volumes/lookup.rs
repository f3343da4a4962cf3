//! Resolves the names of volumes and snapshots.

use anyhow::bail;
use mesos_api::ext::v1::{StorageVolume, VolumeSnapshot};
use mesos_api::v1::Resource;
use mesos_api::v1::master::response::get_agents::Agent;

use super::inventory::{Inventory, Located, describe_agent, select};
use super::{cell, resource};
use crate::api::Api;
use crate::args::volumes::Scope;
use crate::commands::agent_name::agents;
use crate::output::note;

/// Queries the agents that have a volume with this name or ID according to the master. If there are none,
/// queries all agents in scope, because the master does not know external volumes.
pub(super) async fn inventory_for(master: &Api, name: &str, scope: &Scope) -> anyhow::Result<Inventory> {
    let is_wanted = |it: &Resource| {
        resource::is_named(it, name) && scope.role.as_ref().is_none_or(|role| role == resource::role(it))
    };
    let (holders, others): (Vec<Agent>, Vec<Agent>) = select(agents(master).await?, scope)?
        .into_iter()
        .partition(|it| it.total_resources.iter().any(is_wanted));
    if holders.is_empty() {
        return Ok(collect_with_warnings(master, others).await);
    }
    // Skipping one of these agents could hide an ambiguity, and a change would then hit the wrong volume.
    let inventory = Inventory::collect(master, holders).await;
    if let Some(failure) = inventory.failures.first() {
        bail!("cannot look up volume '{name}' on {failure}");
    }
    if let Some(agent) = inventory.unsupported.first() {
        bail!(
            "volume '{name}' is on agent {agent}, whose version has no storage API: upgrade the agent, \
             or see 'mesos operations'"
        );
    }
    Ok(inventory)
}

/// Queries agents, and reports those that were skipped on standard error.
pub(super) async fn collect_with_warnings(master: &Api, agents: Vec<Agent>) -> Inventory {
    let inventory = Inventory::collect(master, agents).await;
    inventory.warnings().iter().for_each(|warning| note(warning));
    inventory
}

/// Returns the only volume with this name or CSI ID.
pub(super) fn volume<'a>(
    inventory: &'a Inventory,
    name: &str,
    scope: &'a Scope,
) -> anyhow::Result<Located<'a, StorageVolume>> {
    let found = inventory.volumes(scope).filter(|it| it.item.name() == name || it.item.id() == name);
    match found.collect::<Vec<_>>()[..] {
        [one] => Ok(one),
        [] if scope.agent.is_some() || scope.role.is_some() || scope.provider.is_some() => {
            bail!(
                "unknown volume '{name}' for this --agent, --role or --provider: run 'mesos volumes' to list all"
            )
        }
        [] => bail!("unknown volume '{name}': run 'mesos volumes' to list volumes"),
        ref several => {
            let describe = |it: &Located<'_, StorageVolume>| {
                format!("\n  {}: role {}, {}", it.name(), cell(it.item.role.as_deref()), location(*it))
            };
            let several: String = several.iter().map(describe).collect();
            bail!("'{name}' matches several volumes; select one with --agent, --role or --provider:{several}")
        }
    }
}

/// Returns the only snapshot with this name or CSI ID.
pub(super) fn snapshot<'a>(
    inventory: &'a Inventory,
    name: &str,
    scope: &'a Scope,
) -> anyhow::Result<Located<'a, VolumeSnapshot>> {
    let found = inventory.snapshots(scope).filter(|it| it.item.name == name || it.item.id == name);
    match found.collect::<Vec<_>>()[..] {
        [one] => Ok(one),
        [] => bail!("unknown snapshot '{name}': run 'mesos volumes --snapshots' to list snapshots"),
        ref several => {
            let several: String = several.iter().map(|it| format!("\n  {}", location(*it))).collect();
            bail!("'{name}' matches several snapshots; select one with --agent or --provider:{several}")
        }
    }
}

fn location<T>(of: Located<'_, T>) -> String {
    format!("agent {}, provider {}", describe_agent(of.agent), cell(of.provider_name()))
}
