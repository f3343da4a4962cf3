//! `mesos volumes create`.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context as _, bail};
use mesos_api::ext::v1::storage_call::CreateVolume;
use mesos_api::ext::v1::{
    StorageCall, StoragePool, StorageProvider, StorageResponse, StorageVolume, VolumeSnapshot,
};
use mesos_api::v1::Resource;
use mesos_api::v1::master::response::get_agents::Agent;
use stout::Bytes;
use tokio::time::Instant;

use super::completion::{call_provider, perform, poll, until_master_shows};
use super::inventory::{Inventory, Located, describe_agent, describe_error, select};
use super::{lookup, report, resource};
use crate::api::{Api, RequestError};
use crate::args::volumes::{Common, Create, NewVolume, Scope};
use crate::commands::agent_name::agents;
use crate::config::Config;
use crate::output::{note, plain, size};

/// Maximum time to wait for a cluster that has just been started to have a storage pool.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(10);

/// The role of a volume that has no other.
const DEFAULT_ROLE: &str = "volumes";

pub(super) async fn create(args: &Create) -> anyhow::Result<()> {
    let master = Api::master(&args.change.common.master).await?;
    let candidates = Candidates::find(&master, &args.volume).await?;
    let plan = candidates.plan(&args.volume, args.size, args.from_snapshot.as_deref())?;
    let volume = perform(&args.change, &format!("create volume '{}'", args.volume.name), async {
        let call = StorageCall::create_volume(plan.volume.clone());
        plan.confirm(&master, call_provider(&master, plan.pool, call).await?).await
    })
    .await?;
    plan.report(&args.change.common, &volume)
}

/// The agents on which a new volume may be created.
pub(super) struct Candidates {
    inventory: Inventory,
    scope: Scope,
    default_role: String,
}

/// A volume to create, and the pool for it.
pub(super) struct Plan<'a> {
    pub(super) pool: Located<'a, StoragePool>,
    pub(super) volume: CreateVolume,
}

impl Candidates {
    pub(super) async fn find(master: &Api, args: &NewVolume) -> anyhow::Result<Self> {
        let scope = Scope { agent: args.agent.clone(), provider: args.provider.clone(), role: None };
        let agents = registered_agents(master).await?;
        check_name_is_free(&agents, &args.name)?;
        let inventory = ready_inventory(master, select(agents, &scope)?, &scope).await;
        inventory.warnings().iter().for_each(|warning| note(warning));
        let team_role = Config::load().map_err(anyhow::Error::msg)?.role;
        Ok(Self { inventory, scope, default_role: team_role.unwrap_or_else(|| DEFAULT_ROLE.to_owned()) })
    }

    pub(super) fn plan(
        &self,
        args: &NewVolume,
        size: Option<Bytes>,
        snapshot: Option<&str>,
    ) -> anyhow::Result<Plan<'_>> {
        let Self { inventory, scope, default_role } = self;
        let snapshot = snapshot.map(|name| lookup::snapshot(inventory, name, scope)).transpose()?;
        let source = snapshot.and_then(|it| it.item.source.as_ref());
        let profile = args.profile.as_deref().or_else(|| source?.profile.as_deref());
        let pool = choose_pool(inventory, scope, profile, snapshot)?;
        let bytes = size.map(|size| size.0).or_else(|| source?.bytes);
        let role = args.role.as_deref().or_else(|| source?.role.as_deref());
        let volume = CreateVolume {
            name: args.name.clone(),
            profile: pool.item.profile.clone(),
            bytes: bytes.context("the size of the snapshot is unknown: specify --size")?,
            role: role.unwrap_or(default_role).to_owned(),
            snapshot: snapshot.map(|it| it.item.name.clone()),
        };
        Ok(Plan { pool, volume })
    }
}

impl Plan<'_> {
    /// Returns the volume of the agent's response, once the master lists it.
    pub(super) async fn confirm(
        &self,
        master: &Api,
        response: StorageResponse,
    ) -> anyhow::Result<StorageVolume> {
        let volume = response.volume.context("the agent returned no volume")?;
        let is_new = |it: &Resource| resource::name(it) == Some(&self.volume.name);
        until_master_shows(master, self.pool.agent, |all| all.iter().any(is_new)).await;
        Ok(volume)
    }

    pub(super) fn report(&self, args: &Common, volume: &StorageVolume) -> anyhow::Result<()> {
        let text = format!(
            "created volume '{}' ({}, profile {}, role {}) on agent {}",
            self.volume.name,
            size(volume.bytes()),
            plain(&self.volume.profile),
            plain(&self.volume.role),
            self.pool.hostname(),
        );
        report(args, &self.pool.with(volume).json(), &text)
    }
}

/// Returns the agents, after waiting briefly for the master to start and for the first agent to register.
async fn registered_agents(master: &Api) -> anyhow::Result<Vec<Agent>> {
    let deadline = Instant::now() + STARTUP_TIMEOUT;
    let agents = poll(async || {
        let result = agents(master).await;
        let is_final = match &result {
            Ok(agents) => !agents.is_empty(),
            Err(error) => matches!(error.downcast_ref(), Some(RequestError::Unauthorized(_))),
        };
        (is_final || Instant::now() >= deadline).then_some(result)
    })
    .await?;
    if agents.is_empty() {
        bail!("no agent is registered: start one with 'mesos agent --local_volumes'");
    }
    Ok(agents)
}

/// Queries the agents, after waiting briefly if all of their storage providers are still starting.
async fn ready_inventory(master: &Api, agents: Vec<Agent>, scope: &Scope) -> Inventory {
    let deadline = Instant::now() + STARTUP_TIMEOUT;
    poll(async || {
        let inventory = Inventory::collect(master, agents.clone()).await;
        let has_capacity = pools(&inventory, scope).any(|pool| pool.item.available_bytes() > 0);
        let is_starting = |it: Located<'_, StorageProvider>| {
            !it.item.ready() || it.item.pools.iter().all(|pool| pool.available_bytes.is_none())
        };
        let is_final = has_capacity || !providers(&inventory, scope).any(is_starting);
        (is_final || Instant::now() >= deadline).then_some(inventory)
    })
    .await
}

fn check_name_is_free(agents: &[Agent], name: &str) -> anyhow::Result<()> {
    for agent in agents {
        if let Some(volume) = agent.total_resources.iter().find(|it| resource::is_named(it, name)) {
            let (agent, role) = (describe_agent(agent), plain(resource::role(volume)));
            bail!("volume '{name}' already exists on agent {agent} in role {role}: choose another name");
        }
    }
    Ok(())
}

fn providers<'a>(
    inventory: &'a Inventory,
    scope: &'a Scope,
) -> impl Iterator<Item = Located<'a, StorageProvider>> {
    inventory.providers(scope).filter(|it| !it.external)
}

/// Returns the pools of the providers that are ready.
fn pools<'a>(inventory: &'a Inventory, scope: &'a Scope) -> impl Iterator<Item = Located<'a, StoragePool>> {
    let ready = providers(inventory, scope).filter(|it| it.item.ready());
    ready.flat_map(|at| at.item.pools.iter().map(move |pool| at.with(pool)))
}

/// Returns the pool of a profile that has the most capacity. Only the provider of a snapshot can restore it.
fn choose_pool<'a>(
    inventory: &'a Inventory,
    scope: &'a Scope,
    profile: Option<&str>,
    snapshot: Option<Located<'a, VolumeSnapshot>>,
) -> anyhow::Result<Located<'a, StoragePool>> {
    let mut pools: Vec<_> = pools(inventory, scope).collect();
    if pools.is_empty() {
        bail!("{}", explain_no_pools(inventory, scope));
    }
    if let Some(snapshot) = snapshot {
        let agent = &snapshot.agent.agent_info.id;
        pools.retain(|it| it.agent.agent_info.id == *agent && it.provider_name() == snapshot.provider_name());
        if pools.is_empty() {
            bail!("the provider of the snapshot has no storage pool available: see 'mesos volumes --pools'");
        }
    }
    let profiles: BTreeSet<&str> = pools.iter().map(|it| it.item.profile.as_str()).collect();
    let available = plain(&Vec::from_iter(profiles.iter().copied()).join(", "));
    if profile.is_none() && profiles.len() > 1 {
        bail!("--profile is required because there are several: {available}");
    }
    let matching = pools.into_iter().filter(|it| profile.is_none_or(|profile| it.item.profile == profile));
    // The resources of an inactive agent are not offered, so a task could not use the volume.
    matching.max_by_key(|it| (it.agent.active, it.item.available_bytes())).with_context(|| {
        format!(
            "no storage pool has profile '{}'; the available profiles are: {available}",
            plain(profile.unwrap_or_default())
        )
    })
}

fn explain_no_pools(inventory: &Inventory, scope: &Scope) -> String {
    if let Some(it) = providers(inventory, scope).next() {
        let state = if it.item.ready() { "has no disk profile" } else { "is not ready" };
        let error = it.item.last_error.as_ref().map(|error| format!(": {}", describe_error(error)));
        return format!(
            "no storage pool is available: provider '{}' on agent {} {state}{}; see 'mesos volumes --pools'",
            plain(&it.item.name),
            it.hostname(),
            error.unwrap_or_default(),
        );
    }
    match &scope.provider {
        Some(name) => format!("unknown storage provider '{name}' (--provider): see 'mesos volumes --pools'"),
        None => "no storage provider was found: start 'mesos agent' or 'mesos local' with --local_volumes, \
                 or configure a CSI plugin with --resource_provider_config_dir"
            .to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::commands::agent_name::tests::agent;

    /// Builds an inventory with one agent for each provider. The agents are named `0`, `1` and so on.
    fn inventory(providers: &[Value]) -> Inventory {
        let agents = providers.iter().enumerate().map(|(number, provider)| {
            let agent =
                Agent { active: true, ..agent(&number.to_string(), &number.to_string(), "10.0.0.1:1") };
            (agent, mesos_api::json::from_value(&json!({ "providers": [provider] })).unwrap())
        });
        Inventory { agents: agents.collect(), ..Inventory::default() }
    }

    fn provider(profile: &str, bytes: u64, ready: bool) -> Value {
        let pools = json!([{ "profile": profile, "available_bytes": bytes }]);
        json!({ "name": "p", "ready": ready, "pools": pools, "snapshots": [{ "name": format!("s{bytes}"), "id": "i" }] })
    }

    fn choose(inventory: &Inventory, profile: Option<&str>, snapshot: Option<&str>) -> String {
        let scope = Scope::default();
        let snapshot = snapshot.map(|name| lookup::snapshot(inventory, name, &scope).unwrap());
        choose_pool(inventory, &scope, profile, snapshot)
            .map_or_else(|error| error.to_string(), Located::hostname)
    }

    #[test]
    fn largest_ready_pool_on_an_active_agent_is_chosen() {
        let mut all = inventory(&[provider("a", 1, true), provider("a", 5, true), provider("a", 9, false)]);
        assert_eq!(choose(&all, None, None), "1");
        assert_eq!(choose(&all, None, Some("s1")), "0");
        assert!(choose(&all, None, Some("s9")).contains("provider of the snapshot"));
        all.agents[1].0.active = false;
        assert_eq!(choose(&all, None, None), "0");
    }

    #[test]
    fn profile_errors_list_the_available_profiles() {
        let all = inventory(&[provider("a", 1, true), provider("b", 5, true)]);
        assert_eq!(choose(&all, Some("a"), None), "0");
        assert!(choose(&all, None, None).ends_with("several: a, b"));
        assert!(choose(&all, Some("c"), None).ends_with("profiles are: a, b"));
    }

    #[test]
    fn missing_pools_are_explained() {
        assert!(choose(&inventory(&[]), None, None).contains("--local_volumes"));
        let failed = inventory(&[json!({ "name": "p", "last_error": { "message": "no socket" } })]);
        assert!(choose(&failed, None, None).contains("'p' on agent 0 is not ready: no socket"));
    }
}
