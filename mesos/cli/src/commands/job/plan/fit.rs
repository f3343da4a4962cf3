//! Whether a job fits the cluster. A framework sees only offers, so this reads the operator API.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use mesos_api::ext::v1 as ext;
use mesos_api::ext::v1::agent_directory::agent::FeatureSource;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{AgentId, Task};
use mesos_job_api::Spec;
use mesos_jobs::Capacity;
use mesos_resources::roles::is_strict_subrole;
use mesos_task_options::features::Feature;

use crate::agent_directory;
use crate::api::Api;
use crate::commands::agent_name;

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

/// Returns the number of instances that a system job would have.
pub(super) async fn count_matching_agents(master: &Api, spec: &Spec) -> Result<u32> {
    let is_used = |agent: &&Agent| agent.active && !agent.deactivated() && Capacity::matches(spec, agent);
    Ok(agent_name::agents(master).await?.iter().filter(is_used).count() as u32)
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
    let required = spec.required_features();
    if required.is_empty() {
        return None;
    }
    let directory = agent_directory::with_features(master).await.unwrap_or_default();
    let mut announced = BTreeMap::new();
    for agent in directory.agents.iter().filter(|agent| agent.feature_source() != FeatureSource::None) {
        announced.insert(&agent.agent_id, Feature::parse_all(&agent.features));
    }
    let matching = agents.iter().filter(|agent| Capacity::matches(spec, agent));
    let matching: Vec<_> = matching.filter_map(|agent| agent.agent_info.id.clone()).collect();
    let unknown = matching.iter().filter(|id| !announced.contains_key(id)).count();
    let mut lacking = BTreeSet::new();
    let mut lacks = Vec::new();
    for feature in required {
        if unknown > 0 {
            unchecked.push(format!("there is {} on {}", feature.describe(), agents_text(unknown)));
        }
        let lacks_it = |id: &&AgentId| announced.get(id).is_some_and(|features| !features.contains(&feature));
        let without: Vec<_> = matching.iter().filter(lacks_it).cloned().map(Some).collect();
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
