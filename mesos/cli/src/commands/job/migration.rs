//! The part of `mesos maintenance drain` that concerns jobs: what the drain would do to them, and moving them first.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use mesos_api::v1::AgentId;
use mesos_job_api::Change;
use mesos_job_api::spec::Kind;
use mesos_job_api::view::{
    DrainEffect, DrainVerdict, InstanceState, InstanceStatus, Interruption, Move, Status, Summary,
};

use super::client::{Client, NoJob};
use super::reactivation::Reactivated;
use crate::api::Api;
use crate::output::{note, plain};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A migration needs only the job server, so a master that does not respond must not hold it up.
const MASTER_TIMEOUT: Duration = Duration::from_secs(5);

/// The jobs that have tasks on the agents of a drain.
pub(crate) struct Affected {
    client: Client,
    agents: Vec<String>,
    /// The agents that other drains are emptying.
    draining: Vec<String>,
    jobs: Vec<Status>,
    /// For each job, the instances whose health the migration has waited for.
    awaited: BTreeMap<String, BTreeSet<u32>>,
}

impl Affected {
    pub(super) fn new(client: Client, agents: &[AgentId], draining: Vec<String>) -> Self {
        Self {
            client,
            agents: agents.iter().map(|id| id.value.clone()).collect(),
            draining,
            jobs: Vec::new(),
            awaited: BTreeMap::new(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.jobs.is_empty()
    }

    /// Returns whether the file of one of the jobs sets `min_healthy`.
    pub(crate) fn has_minimum(&self) -> bool {
        self.jobs.iter().any(|job| job.spec.update.min_healthy.is_some())
    }

    /// Returns the server's framework, unless it does not know it yet.
    pub(super) async fn framework(&self) -> Result<Option<String>> {
        Ok(self.client.server_status().await?.framework_id)
    }

    /// Adds a job, and returns whether the server shows it.
    pub(super) async fn add_job(&mut self, name: &str) -> Result<bool> {
        if self.jobs.iter().all(|job| job.summary.name != name) {
            match self.client.status(name).await {
                Ok(status) => self.jobs.push(status),
                Err(error) if error.is::<NoJob>() => return Ok(false),
                Err(error) => return Err(error),
            }
        }
        Ok(true)
    }

    /// Adds the jobs that have a task on the agents according to the server.
    pub(super) async fn search_all_jobs(&mut self) -> Result<()> {
        for summary in self.client.jobs().await? {
            match self.client.status(&summary.name).await {
                Ok(job) if self.tasks_left(&job) > 0 => self.jobs.push(job),
                Err(error) if !error.is::<NoJob>() => return Err(error),
                _ => {}
            }
        }
        Ok(())
    }

    fn is_drained(&self, row: &InstanceStatus) -> bool {
        row.task_id.is_some() && row.agent_id.as_ref().is_some_and(|id| self.agents.contains(id))
    }

    fn rows_left<'a>(&self, job: &'a Status) -> impl Iterator<Item = &'a InstanceStatus> {
        let is_unwanted =
            |row: &InstanceStatus| job.spec.kind == Kind::Service && row.index >= job.summary.count;
        let drained = job.instances.iter().filter(|row| self.is_drained(row));
        drained.filter(move |row| row.state != InstanceState::Unreachable || !is_unwanted(row))
    }

    fn tasks_left(&self, job: &Status) -> usize {
        self.rows_left(job).count()
    }

    /// Returns the number of tasks that a migration waits for.
    fn tasks_to_await(&self, job: &Status) -> usize {
        self.rows_left(job).filter(|row| !job.spec.kind.is_service() || job.can_move(row)).count()
    }

    /// Returns a job that has a task which a migration would move or wait for.
    pub(crate) fn first_unmoved(&self) -> Option<&str> {
        self.jobs.iter().find(|job| self.tasks_to_await(job) > 0).map(|job| job.summary.name.as_str())
    }

    /// Returns the jobs that wait for an unreachable task on the agents. [`effects`](Self::effects) omits such tasks.
    pub(crate) fn with_unreachable_tasks(&self) -> impl Iterator<Item = &str> {
        let reachable = |job: &Status| job.drain_effect(&self.agents).map_or(0, |effect| effect.tasks);
        let waiting = self.jobs.iter().filter(move |job| self.tasks_left(job) > reachable(job));
        waiting.map(|job| job.summary.name.as_str())
    }

    pub(crate) fn effects(&self) -> Vec<DrainEffect> {
        self.jobs.iter().filter_map(|job| job.drain_effect(&self.agents)).collect()
    }

    /// Returns the services that killing the agents' tasks now would interrupt.
    pub(crate) async fn interruptions(&self) -> Result<Vec<Interruption>> {
        let all = [self.agents.as_slice(), &self.draining].concat();
        let mut found = self.client.drain_verdict(&all).await?.interruptions;
        if !self.draining.is_empty() {
            found.retain(|interruption| self.has_running_instance(&interruption.job));
        }
        Ok(found)
    }

    fn has_running_instance(&self, name: &str) -> bool {
        let mut rows = self.jobs.iter().filter(|job| job.summary.name == name).flat_map(|job| &job.instances);
        rows.any(|row| row.state == InstanceState::Running && self.is_drained(row))
    }

    /// Returns the verdict on the agents of this drain.
    pub(super) async fn verdict(&self) -> Result<DrainVerdict> {
        self.client.drain_verdict(&self.agents).await
    }

    /// Moves the services' tasks without volumes off the agents, which must be deactivated, and waits for batch tasks.
    /// Returns whether it had to wait.
    pub(crate) async fn migrate(&mut self, master: &Api, began: Instant, limit: Duration) -> Result<bool> {
        let mut printed = BTreeSet::new();
        loop {
            let mut remaining = self.request_moves().await?;
            remaining.extend(self.unfinished_moves().await?);
            if remaining.is_empty() {
                return match Reactivated::find(master, &self.agents, self.outages()).await? {
                    Some(reactivated) => Err(reactivated.into()),
                    None => Ok(!printed.is_empty()),
                };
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
            // An instance can be back on a reactivated agent within one interval.
            let mut outages = self.outages();
            self.refresh().await?;
            if outages.is_empty() {
                outages = self.outages();
            }
            let search = Reactivated::find(master, &self.agents, outages);
            if let Ok(Ok(Some(reactivated))) = tokio::time::timeout(MASTER_TIMEOUT, search).await {
                return Err(reactivated.into());
            }
        }
    }

    /// Describes the movable services that have too few healthy instances.
    pub(crate) fn shortfalls(&self) -> Vec<String> {
        let is_movable = |job: &&Status| {
            let was_awaited = self.awaited.contains_key(&job.summary.name);
            was_awaited || job.spec.kind == Kind::Service && !job.spec.is_stateful()
        };
        self.jobs.iter().filter(is_movable).filter_map(describe_shortfall).collect()
    }

    /// Describes the services in which an instance that the migration has waited for is down.
    fn outages(&self) -> Vec<String> {
        let has_outage = |job: &&Status| {
            let running = job.instances.iter().filter(|row| row.state == InstanceState::Running);
            let running: BTreeSet<_> = running.map(|row| row.index).collect();
            let mut awaited = self.awaited.get(&job.summary.name).into_iter().flatten();
            awaited.any(|index| *index < job.summary.count && !running.contains(index))
        };
        self.jobs.iter().filter(has_outage).filter_map(describe_shortfall).collect()
    }

    /// Requests the move of each job, and describes what is left to wait for.
    pub(crate) async fn request_moves(&self) -> Result<Vec<String>> {
        let mut remaining = Vec::new();
        for job in &self.jobs {
            remaining.extend(self.move_job(job).await?);
        }
        Ok(remaining)
    }

    async fn move_job(&self, job: &Status) -> Result<Option<String>> {
        let name = &job.summary.name;
        let left = self.tasks_to_await(job);
        if left == 0 {
            return Ok(None);
        }
        if job.spec.kind != Kind::Service {
            return Ok(Some(plain(&format!("job {name}: waiting for {left} of its tasks to end"))));
        }
        // The request is idempotent, and repeating it covers a task that was launched just before the deactivation.
        let requested = self.client.change(name, &Change::Migrate { agents: self.agents.clone() }).await;
        requested.with_context(|| plain(&format!("cannot move job {name}")))?;
        Ok(Some(plain(&format!(
            "job {name}: moving {left} of its tasks{}",
            in_parentheses(job.first_problem())
        ))))
    }

    /// Describes the services that have left the agents, but are not yet healthy elsewhere.
    async fn unfinished_moves(&mut self) -> Result<Vec<String>> {
        let moves = self.verdict().await?.moves;
        for Move { job, indices, .. } in &moves {
            self.awaited.entry(job.clone()).or_default().extend(indices);
        }
        let present = self.jobs.iter().filter(|job| self.tasks_to_await(job) > 0);
        let present: BTreeSet<_> = present.map(|job| &job.summary.name).collect();
        let describe = |Move { job, instances, problem, .. }| {
            let text = format!("job {job}: waiting for {instances} of its moved instances to become healthy");
            plain(&(text + &in_parentheses(problem)))
        };
        let names: Vec<_> = moves.iter().map(|it| it.job.clone()).collect();
        let described = moves.into_iter().filter(|it| !present.contains(&it.job)).map(describe).collect();
        // The health of these jobs matters after the wait, even if they had no task here when it began.
        for name in names {
            self.add_job(&name).await?;
        }
        Ok(described)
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

fn describe_shortfall(job: &Status) -> Option<String> {
    let Summary { name, healthy, count, .. } = &job.summary;
    let problem = in_parentheses(job.first_problem());
    let text = format!("job {name} has {healthy} of {count} instances healthy{problem}");
    (*healthy < *count as usize).then(|| plain(&text))
}

/// Returns a problem as the end of a message.
fn in_parentheses(problem: Option<String>) -> String {
    problem.map(|problem| format!(" ({problem})")).unwrap_or_default()
}
