//! The part of `mesos maintenance drain` that concerns jobs: what the drain would do to them, and moving them first.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use libprocess::http::{HeaderMap, Method};
use mesos_api::v1::master::Call;
use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo};
use mesos_daemon::requests::encode;
use mesos_jobs::spec::Kind;
use mesos_jobs::view::{DrainEffect, DrainVerdict, InstanceStatus, Interruption, Move, Status};
use mesos_jobs::{FRAMEWORK_LABEL, Rollout};
use serde_json::{Value, json};

use super::client::{Client, NoJob};
use crate::api::{Api, NotFound};
use crate::args::Master;
use crate::args::job::Addresses;
use crate::output::{note, plain};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The longest list of agents that is sent in a URL.
const QUERY_BYTES_MAX: usize = 8000;
/// A number of agent IDs that fit into it.
const AGENTS_PER_QUERY: usize = 100;

/// Returns the frameworks that claim to be job servers.
pub(crate) async fn job_frameworks(master: &Api) -> Result<BTreeSet<FrameworkId>> {
    let frameworks =
        master.call_master(Call::get_frameworks()).await?.get_frameworks.unwrap_or_default().frameworks;
    let infos = frameworks.into_iter().map(|framework| framework.framework_info);
    let has_label = |info: &FrameworkInfo| {
        info.labels.iter().flat_map(|it| &it.labels).any(|it| it.key == FRAMEWORK_LABEL)
    };
    Ok(infos.filter(has_label).filter_map(|info| info.id).collect())
}

/// Returns the names of the jobs that have tasks on the agents, as far as the master knows.
async fn jobs_on(master: &Api, agents: &[AgentId]) -> Result<BTreeSet<String>> {
    let job_servers = job_frameworks(master).await?;
    if job_servers.is_empty() {
        return Ok(BTreeSet::new());
    }
    let mut tasks = master.call_master(Call::get_tasks()).await?.get_tasks.unwrap_or_default().tasks;
    tasks.retain(|task| job_servers.contains(&task.framework_id) && agents.contains(&task.agent_id));
    Ok(tasks.iter().filter_map(|task| task.task_id.value.split('.').next()).map(str::to_owned).collect())
}

/// Returns whether one of the agents has yet to report its tasks to a new master.
async fn any_is_recovered(master: &Api, agents: &[AgentId]) -> Result<bool> {
    let known = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default();
    Ok(known.recovered_agents.iter().filter_map(|info| info.id.as_ref()).any(|id| agents.contains(id)))
}

/// Returns whether the master reports that a job server has stopped a task on one of the deactivated agents.
async fn any_is_vacated(master: &Api, agents: &[AgentId]) -> bool {
    let sent = master.send_to_leader(Method::GET, "/job-servers", &HeaderMap::new(), &[]).await;
    // An older master lacks the route or the field, and an operator can disable the route.
    let Ok((leader, response)) = sent else { return false };
    let body = leader.read(response).await.unwrap_or_default();
    let listed: Value = serde_json::from_slice(&body).unwrap_or_default();
    let mut vacated = listed["vacated_agents"].as_array().into_iter().flatten();
    vacated.any(|id| agents.iter().any(|agent| *id == agent.value))
}

/// Returns whether the cluster has a job server. A new master does not know one without tasks until it subscribes.
async fn has_job_server(master: &Api, servers: &Addresses, login: &Master) -> Result<bool> {
    Ok(!job_frameworks(master).await?.is_empty() || Client::has_server(servers, login).await?)
}

/// The jobs that have tasks on the agents of a drain.
pub(crate) struct Affected {
    client: Client,
    agents: Vec<String>,
    jobs: Vec<Status>,
}

impl Affected {
    /// Returns `None` if the master knows that no job has a task on the agents, without contacting a job server.
    pub(crate) async fn find(
        master: &Api,
        servers: &Addresses,
        login: &Master,
        agents: &[AgentId],
    ) -> Result<Option<Self>> {
        let must_ask =
            any_is_recovered(master, agents).await? && has_job_server(master, servers, login).await?;
        let mut names = jobs_on(master, agents).await?;
        if names.is_empty() && !must_ask {
            return Ok(None);
        }
        let mut affected = Self::new(Client::at(servers, login).await?, agents);
        if must_ask {
            let effects = affected.verdicts().await?.into_iter().flat_map(|verdict| verdict.effects);
            names.extend(effects.map(|effect| effect.job));
        }
        for name in names {
            match affected.client.status(&name).await {
                Ok(status) => affected.jobs.push(status),
                Err(error) if error.is::<NoJob>() => {
                    note(&plain(&format!(
                        "warning: this job server does not show job {name}, so it is not protected"
                    )));
                }
                Err(error) => return Err(error),
            }
        }
        Ok(Some(affected))
    }

    /// Returns a way to wait for the instances that have already left the agents. Returns `None` if no job server
    /// responds, unless the master has seen an instance leave.
    pub(crate) async fn without_tasks(
        master: &Api,
        servers: &Addresses,
        login: &Master,
        agents: &[AgentId],
    ) -> Result<Option<Self>> {
        let is_vacated = any_is_vacated(master, agents).await;
        if !is_vacated && !has_job_server(master, servers, login).await? {
            return Ok(None);
        }
        let affected = Self::new(Client::at(servers, login).await?, agents);
        if !is_vacated && let Err(error) = affected.verdicts().await {
            note(&plain(&format!("warning: cannot check for an unfinished migration: {error:#}")));
            return Ok(None);
        }
        Ok(Some(affected))
    }

    fn new(client: Client, agents: &[AgentId]) -> Self {
        Self { client, agents: agents.iter().map(|id| id.value.clone()).collect(), jobs: Vec::new() }
    }

    fn tasks_left(&self, job: &Status) -> usize {
        let is_drained = |row: &&InstanceStatus| {
            row.task_id.is_some() && row.agent_id.as_ref().is_some_and(|id| self.agents.contains(id))
        };
        job.instances.iter().filter(is_drained).count()
    }

    pub(crate) fn effects(&self) -> Vec<DrainEffect> {
        self.jobs.iter().filter_map(|job| job.drain_effect(&self.agents)).collect()
    }

    /// Returns the services that killing the agents' tasks now would interrupt.
    pub(crate) async fn interruptions(&self) -> Result<Vec<Interruption>> {
        Ok(match self.verdict(&self.agents).await? {
            Some(verdict) => verdict.interruptions,
            None => self.jobs.iter().filter_map(|job| job.interruption(&self.agents)).collect(),
        })
    }

    /// Returns `None` for too many agents, and for a server before release 0.1.3.
    async fn verdict(&self, agents: &[String]) -> Result<Option<DrainVerdict>> {
        let path = format!("drain?agents={}", encode(&agents.join(",")));
        if path.len() > QUERY_BYTES_MAX {
            return Ok(None);
        }
        if let Some(verdict) = self.verdict_at(&path).await? {
            return Ok(Some(verdict));
        }
        // A server that is starting has no routes at all, and must not pass for an older one.
        self.client.get::<Value>("jobs").await?;
        self.verdict_at(&path).await
    }

    async fn verdict_at(&self, path: &str) -> Result<Option<DrainVerdict>> {
        match self.client.get(path).await {
            Err(error) if error.is::<NotFound>() => Ok(None),
            verdict => verdict.map(Some),
        }
    }

    /// Returns a verdict for each group of agents that fits into a request.
    async fn verdicts(&self) -> Result<Vec<DrainVerdict>> {
        let mut verdicts = Vec::new();
        for agents in self.agents.chunks(AGENTS_PER_QUERY) {
            verdicts.extend(self.verdict(agents).await?);
        }
        Ok(verdicts)
    }

    /// Moves the services without volumes off the agents, which must be deactivated, and waits for their batch tasks.
    pub(crate) async fn migrate(&mut self, limit: Duration) -> Result<()> {
        let began = Instant::now();
        let mut printed = BTreeSet::new();
        loop {
            let mut remaining = Vec::new();
            for job in &self.jobs {
                remaining.extend(self.move_job(job).await?);
            }
            remaining.extend(self.unfinished_moves().await?);
            if remaining.is_empty() {
                return Ok(());
            }
            if began.elapsed() >= limit {
                bail!("timed out after {}: {}", stout::duration::format(limit), remaining.join("; "));
            }
            for text in remaining {
                if printed.insert(text.clone()) {
                    note(&text);
                }
            }
            tokio::time::sleep(POLL_INTERVAL).await;
            self.refresh().await?;
        }
    }

    /// Requests a job's move, and describes what is left to wait for.
    async fn move_job(&self, job: &Status) -> Result<Option<String>> {
        let name = &job.summary.name;
        let left = self.tasks_left(job);
        let is_service = job.spec.kind == Kind::Service;
        if left == 0 || is_service && job.spec.is_stateful() || job.spec.kind == Kind::System {
            return Ok(None);
        }
        if !is_service {
            return Ok(Some(plain(&format!("job {name}: waiting for {left} of its tasks to end"))));
        }
        // The request is idempotent, and repeating it covers a task that was launched just before the deactivation.
        let body = json!({ "agents": self.agents }).to_string();
        let requested = self.client.post::<Rollout>(&format!("jobs/{}/migrate", encode(name)), &body).await;
        requested.with_context(|| plain(&format!("cannot move job {name} (an older job server cannot)")))?;
        Ok(Some(plain(&format!(
            "job {name}: moving {left} of its tasks{}",
            in_parentheses(job.first_problem())
        ))))
    }

    /// Describes the services that have left the agents, but are not yet healthy elsewhere.
    async fn unfinished_moves(&self) -> Result<Vec<String>> {
        let present = self.jobs.iter().filter(|job| self.tasks_left(job) > 0 && !job.spec.is_stateful());
        let present: BTreeSet<_> = present.map(|job| &job.summary.name).collect();
        let moves = self.verdicts().await?.into_iter().flat_map(|verdict| verdict.moves);
        let describe = |Move { job, instances, problem }| {
            let text = format!("job {job}: waiting for {instances} of its moved instances to become healthy");
            plain(&(text + &in_parentheses(problem)))
        };
        Ok(moves.filter(|it| !present.contains(&it.job)).map(describe).collect())
    }

    async fn refresh(&mut self) -> Result<()> {
        for job in std::mem::take(&mut self.jobs) {
            match self.client.status(&job.summary.name).await {
                Ok(status) => self.jobs.push(status),
                Err(error) if error.is::<NoJob>() => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}

/// Returns a problem as the end of a message.
fn in_parentheses(problem: Option<String>) -> String {
    problem.map(|problem| format!(" ({problem})")).unwrap_or_default()
}
