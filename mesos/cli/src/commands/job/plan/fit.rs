//! Whether a job fits the cluster. A framework sees only offers, so this reads the operator API.

use std::time::Duration;

use anyhow::Result;
use futures::future::join_all;
use mesos_api::ext::v1 as ext;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{Task, agent};
use mesos_jobs::spec::{Kind, Source};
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
}

impl Feature {
    fn needed_by(spec: &Spec) -> Option<Self> {
        let is_mounted = |volume: &mesos_jobs::spec::Volume| {
            volume.read_only || matches!(volume.source, Source::HostPath { .. })
        };
        match spec.image {
            Some(_) => Some(Self::Images),
            None => spec.volumes.iter().any(is_mounted).then_some(Self::Mounts),
        }
    }

    /// Returns the agent's flag, and the item that it must list.
    fn flag(self) -> (&'static str, &'static str) {
        match self {
            Self::Images => ("image_providers", "docker"),
            Self::Mounts => ("isolation", "filesystem/linux"),
        }
    }

    fn describe(self) -> String {
        let (flag, item) = self.flag();
        let what = if self == Self::Images { "image support" } else { "support for mounts" };
        format!("{what} (--{flag}={item})")
    }
}

impl Fit {
    /// `framework` is the job server's, if it has registered.
    pub(super) async fn of(master: &Api, spec: &Spec, framework: Option<&str>) -> Result<Self> {
        let mut agents = agent_name::agents(master).await?;
        let mut unchecked = unchecked(spec);
        let mut lack = None;
        if let Some(feature) = Feature::needed_by(spec) {
            lack = keep_supporting_agents(master, spec, feature, &mut agents, &mut unchecked).await;
        }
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
        let needed = if spec.kind == Kind::Service { spec.count } else { 1 };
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
        let is_pinned = is_update && spec.is_stateful() && spec.kind == Kind::Service;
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
    Feature::needed_by(spec).is_some()
}

/// Describes a feature that the job needs, if every matching agent is known to lack it.
pub(super) async fn general_lack(master: &Master, spec: &Spec) -> Option<String> {
    let feature = Feature::needed_by(spec)?;
    let master = Api::master(master).await.ok()?;
    let mut agents = agent_name::agents(&master).await.ok()?;
    let lack = keep_supporting_agents(&master, spec, feature, &mut agents, &mut Vec::new()).await;
    lack.filter(|_| !agents.iter().any(|agent| Capacity::matches(spec, agent)))
}

fn unchecked(spec: &Spec) -> Vec<String> {
    let mut items = Vec::new();
    if let Some(user) = &spec.user {
        items.push(format!("user '{user}' exists on the agents"));
    }
    if let Some(image) = &spec.image {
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
    feature: Feature,
    agents: &mut Vec<Agent>,
    unchecked: &mut Vec<String>,
) -> Option<String> {
    let matching: Vec<_> = agents.iter().filter(|agent| Capacity::matches(spec, agent)).collect();
    let inspected = matching.iter().take(INSPECTED_AGENTS_MAX);
    let results = join_all(inspected.map(|agent| supports(master, agent, feature))).await;
    let unknown = matching.len() - results.iter().flatten().count();
    if unknown > 0 {
        unchecked.push(format!("there is {} on {}", feature.describe(), agents_text(unknown)));
    }
    let lacking = matching.iter().zip(results).filter(|(_, supports)| *supports == Some(false));
    let lacking: Vec<_> = lacking.map(|(agent, _)| agent.agent_info.id.clone()).collect();
    agents.retain(|agent| !lacking.contains(&agent.agent_info.id));
    (!lacking.is_empty()).then(|| format!("no {} on {}", feature.describe(), agents_text(lacking.len())))
}

fn agents_text(count: usize) -> String {
    if count == 1 { "1 agent".to_owned() } else { format!("{count} agents") }
}

/// Returns `None` if the agent's flags cannot be read.
async fn supports(master: &Api, agent: &Agent, feature: Feature) -> Option<bool> {
    let api = master.agent(agent).ok()?;
    let response = timeout(INSPECTION_TIMEOUT, api.call_agent(&agent::Call::get_flags())).await.ok()?.ok()?;
    let (name, item) = feature.flag();
    let flags = response.get_flags?.flags;
    let mut items = flags.iter().filter(|flag| flag.name == name).flat_map(|flag| flag.value().split(','));
    Some(items.any(|listed| listed.trim().eq_ignore_ascii_case(item)))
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
        for (name, amount) in spec.resources.amounts().into_iter().filter(|(_, amount)| *amount > 0.0) {
            let Some(limit) = quota.limits.iter().find(|limit| limit.name == name) else { continue };
            let instances = (limit.value / amount + 1e-9) as u32;
            if instances < capacity.instances {
                let shortage = Some(format!("the quota of role '{}' limits {name}", quota.role));
                *capacity = Capacity { instances, shortage };
            }
        }
    }
}
