//! The conditions of agents, as each client may see them.

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_api::ext::v1::agent_directory::agent::State;
use mesos_api::ext::v1::{AgentCondition, AgentDirectory, agent_directory};
use mesos_cluster::{Agent, Snapshot};

use crate::authorization::Visibility;
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

/// The most agents that an explanation names.
const NAMED_AGENTS_MAX: usize = 5;

/// How much of a condition a client sees. Its text names host paths, and the tasks and volumes of any role.
#[derive(Clone, Copy)]
pub(super) enum Detail {
    Full,
    KindOnly,
}

impl Detail {
    pub(super) fn of(visibility: &Visibility) -> Self {
        if visibility.is_everything() { Self::Full } else { Self::KindOnly }
    }

    /// Asks the authorizer only if there is something to hide, and hides it if the authorizer fails.
    pub(super) async fn ask(master: &Pid<MasterProcess>, request: &Request, snapshot: &Snapshot) -> Self {
        if snapshot.agents.values().all(|agent| agent.conditions().is_empty()) {
            return Self::KindOnly;
        }
        gate::visibility(master, request).await.map_or(Self::KindOnly, |visibility| Self::of(&visibility))
    }

    pub(super) fn conditions(self, agent: &Agent) -> Vec<AgentCondition> {
        let mut conditions = agent.conditions().to_vec();
        if let Self::KindOnly = self {
            for condition in &mut conditions {
                condition.subject = None;
                condition.message = None;
            }
            conditions.dedup_by_key(|condition| condition.kind);
        }
        conditions
    }
}

/// Serves the part of the directory that has conditions to those who read the cluster's state.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let detail = Detail::ask(&master, &request, &view.snapshot).await;
    let renderer = view.identity.renderer.clone();
    let respond = move || {
        let affected = view.snapshot.agents.values().filter(|agent| !agent.conditions().is_empty());
        let agents = affected.map(|agent| agent_directory::Agent {
            agent_id: agent.id.clone(),
            state: Some(State::Registered.into()),
            hostname: Some(agent.info.hostname.clone()),
            conditions: detail.conditions(agent),
            ..agent_directory::Agent::default()
        });
        let directory = AgentDirectory { agents: agents.collect(), ..AgentDirectory::default() };
        Response::json(mesos_api::json::to_vec(&directory))
    };
    gate::work(&renderer, respond).await
}

/// Names the agents that only a condition keeps from being offered.
pub(super) fn reasons(snapshot: &Snapshot, detail: Detail) -> Vec<String> {
    let mut agents = snapshot.agents.values().filter(|agent| agent.is_active() && !agent.is_offerable());
    let describe = |agent: &Agent| {
        let conditions = detail.conditions(agent);
        let obstacle = conditions.iter().find(|condition| condition.prevents_launches())?;
        Some(format!(
            "agent {} is not offered, because it cannot start tasks: {obstacle}",
            agent.info.hostname
        ))
    };
    let mut reasons: Vec<_> = agents.by_ref().take(NAMED_AGENTS_MAX).filter_map(|it| describe(it)).collect();
    let more = agents.count();
    if more > 0 {
        reasons.push(format!("{more} more agents cannot start tasks; see 'mesos problems'"));
    }
    reasons
}
