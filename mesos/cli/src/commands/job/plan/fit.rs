//! Whether a job fits the cluster. A framework sees only offers, so this reads the operator API.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use futures::future::join_all;
use mesos_api::ext::v1 as ext;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{Flag, Task, agent};
use mesos_jobs::spec::{Network, Source};
use mesos_jobs::{Capacity, Spec};
use mesos_resources::roles::is_strict_subrole;
use tokio::time::timeout;

use crate::api::Api;
use crate::args::Master;
use crate::commands::agent_name;

/// The number of agents whose flags are read, and the time for each.
const INSPECTED_AGENTS_MAX: usize = 50;
const INSPECTION_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) struct Fit {
    /// What fits on empty agents.
    pub(super) total: Capacity,
    /// What fits beside the running tasks.
    pub(super) free: Capacity,
    /// What fits once the job's own tasks have stopped.
    pub(super) after_update: Capacity,
    /// What can still prevent a start.
    pub(super) unchecked: Vec<String>,
}

/// A feature of the agent that a job needs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Feature {
    Images,
    Mounts,
    Bridge,
}

impl Feature {
    fn needed_by(spec: &Spec) -> Vec<Self> {
        let is_mounted = |volume: &mesos_jobs::spec::Volume| {
            volume.read_only || matches!(volume.source, Source::HostPath { .. })
        };
        let for_files = match spec.images().next() {
            Some(_) => Some(Self::Images),
            None => spec.volumes.iter().any(is_mounted).then_some(Self::Mounts),
        };
        for_files.into_iter().chain((spec.network == Network::Bridge).then_some(Self::Bridge)).collect()
    }

    fn is_in(self, flags: &[Flag]) -> bool {
        let items = |name: &'static str| {
            flags
                .iter()
                .filter(move |flag| flag.name == name)
                .flat_map(|flag| flag.value().split(','))
                .map(str::trim)
        };
        match self {
            Self::Images => items("image_providers").any(|item| item.eq_ignore_ascii_case("docker")),
            Self::Mounts => {
                items("isolation").any(|item| item == "filesystem/linux") || Self::Bridge.is_in(flags)
            }
            Self::Bridge => items("bridge_network").any(|item| !item.is_empty()),
        }
    }

    fn describe(self) -> &'static str {
        match self {
            Self::Images => "image support (--image_providers=docker)",
            Self::Mounts => "support for mounts (--isolation=filesystem/linux)",
            Self::Bridge => "support for private networks (--bridge_network)",
        }
    }
}

impl Fit {
    /// `framework` is the job server's, if it has registered.
    pub(super) async fn of(master: &Api, spec: &Spec, framework: Option<&str>) -> Result<Self> {
        let mut agents = agent_name::agents(master).await?;
        let mut unchecked = unchecked(spec);
        let lack = keep_supporting_agents(master, spec, &mut agents, &mut unchecked).await;
        let own_tasks = match framework {
            Some(framework) => own_tasks(master, spec, framework).await?,
            None => Vec::new(),
        };
        let mut total = Capacity::total(spec, &agents);
        if let Some(lack) = lack.filter(|_| total.shortage.is_some()) {
            let others = total.shortage.take().filter(|_| !agents.is_empty());
            total.shortage = Some([Some(lack), others].into_iter().flatten().collect::<Vec<_>>().join("; "));
        }
        limit_by_quota(master, spec, &mut total).await;
        let free = Capacity::free(spec, &agents, &[]);
        Ok(Self { total, free, after_update: Capacity::free(spec, &agents, &own_tasks), unchecked })
    }

    /// Returns why applying the job would fail.
    pub(super) fn obstacle(&self, spec: &Spec, is_update: bool) -> Option<String> {
        // The instances of a run can take turns.
        let needed = if spec.kind.is_service() { spec.count } else { 1 };
        let describe = |capacity: &Capacity| {
            let shortage = capacity.shortage.as_deref().unwrap_or_default();
            format!("capacity for {} of {} instances: {shortage}", capacity.instances, spec.count)
        };
        if self.total.instances < needed {
            return Some(format!(
                "the job can never fit on these agents, which have {}",
                describe(&self.total)
            ));
        }
        // Such instances cannot move to an agent that has room.
        let is_pinned = is_update && spec.is_stateful() && spec.kind.is_service();
        if is_pinned && self.after_update.instances < needed {
            return Some(format!(
                "the job does not fit now: the agents have {}",
                describe(&self.after_update)
            ));
        }
        None
    }
}

pub(super) fn needs_feature(spec: &Spec) -> bool {
    !Feature::needed_by(spec).is_empty()
}

/// Returns the number of instances that a system job would have.
pub(super) async fn count_matching_agents(master: &Api, spec: &Spec) -> Result<u32> {
    let is_used = |agent: &&Agent| agent.active && !agent.deactivated() && Capacity::matches(spec, agent);
    Ok(agent_name::agents(master).await?.iter().filter(is_used).count() as u32)
}

/// Describes a feature that the job needs, if every matching agent is known to lack it.
pub(super) async fn general_lack(master: &Master, spec: &Spec) -> Option<String> {
    let master = Api::master(master).await.ok()?;
    let mut agents = agent_name::agents(&master).await.ok()?;
    let lack = keep_supporting_agents(&master, spec, &mut agents, &mut Vec::new()).await;
    lack.filter(|_| !agents.iter().any(|agent| Capacity::matches(spec, agent)))
}

fn unchecked(spec: &Spec) -> Vec<String> {
    let mut items = Vec::new();
    if let Some(user) = &spec.user {
        items.push(format!("user '{user}' exists on the agents"));
    }
    for image in BTreeSet::from_iter(spec.images()) {
        items.push(format!("image {image} can be pulled"));
    }
    if !spec.uris.is_empty() {
        items.push("the URIs can be fetched".to_owned());
    }
    if spec.secrets.values().any(|secret| secret.reference.is_some()) {
        items.push("the secrets can be resolved".to_owned());
    }
    items.push("the master authorizes the job server for this user and role".to_owned());
    items
}

/// Removes the agents that lack a feature, and describes them if there are any.
async fn keep_supporting_agents(
    master: &Api,
    spec: &Spec,
    agents: &mut Vec<Agent>,
    unchecked: &mut Vec<String>,
) -> Option<String> {
    let features = Feature::needed_by(spec);
    let matching: Vec<_> = agents.iter().filter(|agent| Capacity::matches(spec, agent)).collect();
    let inspected = matching.iter().take(if features.is_empty() { 0 } else { INSPECTED_AGENTS_MAX });
    let flags = join_all(inspected.map(|agent| flags_of(master, agent))).await;
    let unknown = matching.len() - flags.iter().flatten().count();
    let mut lacking = BTreeSet::new();
    let mut lacks = Vec::new();
    for feature in features {
        if unknown > 0 {
            unchecked.push(format!("there is {} on {}", feature.describe(), agents_text(unknown)));
        }
        let without = matching
            .iter()
            .zip(&flags)
            .filter(|(_, flags)| flags.as_ref().is_some_and(|it| !feature.is_in(it)));
        let without: Vec<_> = without.map(|(agent, _)| agent.agent_info.id.clone()).collect();
        if !without.is_empty() {
            lacks.push(format!("no {} on {}", feature.describe(), agents_text(without.len())));
        }
        lacking.extend(without);
    }
    agents.retain(|agent| !lacking.contains(&agent.agent_info.id));
    (!lacks.is_empty()).then(|| lacks.join("; "))
}

fn agents_text(count: usize) -> String {
    if count == 1 { "1 agent".to_owned() } else { format!("{count} agents") }
}

/// Returns `None` if the agent's flags cannot be read.
async fn flags_of(master: &Api, agent: &Agent) -> Option<Vec<Flag>> {
    let api = master.agent(agent).ok()?;
    let response = timeout(INSPECTION_TIMEOUT, api.call_agent(&agent::Call::get_flags())).await.ok()?.ok()?;
    Some(response.get_flags?.flags)
}

async fn own_tasks(master: &Api, spec: &Spec, framework: &str) -> Result<Vec<Task>> {
    let mut tasks = master.call_master(Call::get_tasks()).await?.get_tasks.unwrap_or_default().tasks;
    let prefix = format!("{}.", spec.name);
    tasks.retain(|task| task.framework_id.value == framework && task.task_id.value.starts_with(&prefix));
    Ok(tasks)
}

async fn limit_by_quota(master: &Api, spec: &Spec, capacity: &mut Capacity) {
    // Apache Mesos does not have this call.
    let Ok(response) = master.call_extension(&ext::Call::get_quota()).await else { return };
    let quotas = response.get_quota.unwrap_or_default().quota_configs;
    for quota in quotas.iter().filter(|it| it.role == spec.role || is_strict_subrole(&spec.role, &it.role)) {
        for (name, amount) in spec.amounts().into_iter().filter(|(_, amount)| *amount > 0.0) {
            let Some(limit) = quota.limits.iter().find(|limit| limit.name == name) else { continue };
            let instances = (limit.value / amount + 1e-9) as u32;
            if instances < capacity.instances {
                let shortage = Some(format!("the quota of role '{}' limits {name}", quota.role));
                *capacity = Capacity { instances, shortage, unavailable_port: None };
            }
        }
    }
}
