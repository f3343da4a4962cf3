//! Finds the jobs that a drain affects, and decides whether it can go on without their server.

use std::collections::BTreeSet;

use anyhow::{Error, Result, bail};
use libprocess::http::{HeaderMap, Method};
use mesos_api::v1::master::Call;
use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo, Task};
use mesos_jobs::FRAMEWORK_LABEL;
use parking_lot::Mutex;
use serde::Deserialize;

use super::client::Client;
use super::migration::Affected;
use crate::api::{Api, Refused, retry_without_leader};
use crate::args::maintenance::Drain;
use crate::commands::agent_name::unregistered;
use crate::output::{note, plain};
use crate::release::UnsupportedRelease;

/// The search for the jobs on the agents of one drain.
pub(crate) struct JobSearch<'a> {
    master: &'a Api,
    agents: &'a [AgentId],
    args: &'a Drain,
    warnings: Mutex<BTreeSet<String>>,
}

impl<'a> JobSearch<'a> {
    pub(crate) fn new(master: &'a Api, agents: &'a [AgentId], args: &'a Drain) -> Self {
        Self { master, agents, args, warnings: Mutex::default() }
    }

    /// Returns `None` if no job is known to have a task on the agents.
    pub(crate) async fn with_tasks(&self) -> Result<Option<Affected>> {
        let found = self.on_unregistered_agents().await?;
        let names = jobs_on(self.master, self.agents).await?;
        let mut affected = match found {
            Some(affected) => affected,
            None if names.is_empty() => return Ok(None),
            None => self.connect().await?,
        };
        // Jobs of different servers can have the same name.
        let has_several_servers = job_frameworks(self.master).await?.len() > 1;
        let own = if has_several_servers { affected.framework().await? } else { None };
        if has_several_servers && own.is_none() {
            self.expect_one_server().await?;
        }
        for (framework, name) in names {
            let is_foreign = own.as_ref().is_some_and(|own| *own != framework.value);
            if is_foreign || !affected.add_job(&name).await? {
                self.go_on_despite(&format!(
                    "this job server does not show job {name} of framework {framework}, so it is not protected"
                ))?;
            }
        }
        for job in affected.with_unreachable_tasks() {
            self.warn(&format!("job {job} waits for an unreachable task on these agents"));
        }
        Ok(Some(affected))
    }

    /// Only the job server knows the tasks of an agent that is not registered.
    async fn on_unregistered_agents(&self) -> Result<Option<Affected>> {
        if unregistered(self.master, self.agents).await?.is_empty() || !self.has_server().await? {
            return Ok(None);
        }
        self.expect_one_server().await?;
        let mut affected = self.connect().await?;
        match affected.search_all_jobs().await {
            Ok(()) => Ok(Some(affected).filter(|it| !it.is_empty())),
            Err(error) => self.go_on_unchecked(&error).map(|()| None),
        }
    }

    /// Returns a way to wait for the instances that have already left the agents. Returns `None` if no job server
    /// responds, unless an instance with `update.stop_first` may be among them.
    pub(crate) async fn without_tasks(&self) -> Result<Option<Affected>> {
        let vacated = self.progress().await?.vacated_agents;
        let is_vacated = self.agents.iter().any(|id| vacated.contains(&id.value));
        if is_vacated {
            self.expect_one_server().await?;
        } else if !self.has_server().await? {
            return Ok(None);
        }
        let affected = self.connect().await?;
        match affected.verdict().await {
            Ok(_) => Ok(Some(affected)),
            Err(error) if is_vacated => Err(error),
            Err(error) => self.go_on_unchecked(&error).map(|()| None),
        }
    }

    /// Only warns by default, because an agent must be drainable while the job server is down. A server of
    /// another release is not down, and its own CLI can protect its jobs.
    pub(crate) fn go_on_unchecked(&self, error: &Error) -> Result<()> {
        if error.is::<UnsupportedRelease>() && !self.args.force {
            bail!("nothing was drained: {error:#}");
        }
        self.go_on_despite(&format!("cannot check the effect on jobs: {error:#}"))
    }

    /// Warns of a gap in the checks, or fails with `--require-job-server`.
    pub(crate) fn go_on_despite(&self, problem: &str) -> Result<()> {
        if self.args.require_job_server {
            bail!(plain(problem));
        }
        self.warn(problem);
        Ok(())
    }

    /// Prints each warning once, although a migration repeats its checks.
    pub(crate) fn warn(&self, text: &str) {
        if self.warnings.lock().insert(text.to_owned()) {
            note(&plain(&format!("warning: {text}")));
        }
    }

    async fn expect_one_server(&self) -> Result<()> {
        if job_frameworks(self.master).await?.len() > 1 {
            self.go_on_despite("the cluster has several job servers, and the jobs of only one are checked")?;
        }
        Ok(())
    }

    async fn has_server(&self) -> Result<bool> {
        if self.args.require_job_server || !job_frameworks(self.master).await?.is_empty() {
            return Ok(true);
        }
        // A new master does not know a server without tasks until it subscribes again.
        Client::has_server(&self.args.job_servers, &self.args.what.master).await
    }

    async fn progress(&self) -> Result<Progress> {
        Progress::of(self.master).await.or_else(|error| {
            self.go_on_despite(&format!("cannot check for other drains and migrations: {error:#}"))?;
            Ok(Progress::default())
        })
    }

    async fn connect(&self) -> Result<Affected> {
        let client = Client::at(&self.args.job_servers, &self.args.what.master).await?;
        // Read before the jobs, because an agent leaves the list only after their server has seen its tasks end.
        let draining = self.progress().await?.draining_agents;
        Ok(Affected::new(client, self.agents, draining))
    }
}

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

/// Returns the frameworks and names of the jobs that have tasks on the agents, as far as the master knows.
async fn jobs_on(master: &Api, agents: &[AgentId]) -> Result<BTreeSet<(FrameworkId, String)>> {
    let job_servers = job_frameworks(master).await?;
    if job_servers.is_empty() {
        return Ok(BTreeSet::new());
    }
    let mut tasks = master.call_master(Call::get_tasks()).await?.get_tasks.unwrap_or_default().tasks;
    tasks.retain(|task| job_servers.contains(&task.framework_id) && agents.contains(&task.agent_id));
    tasks.retain(|task| !task.state().is_terminal());
    let job_of = |task: Task| Some((task.framework_id, task.task_id.value.split('.').next()?.to_owned()));
    Ok(tasks.into_iter().filter_map(job_of).collect())
}

/// What the master knows of the drains and migrations in progress.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Progress {
    draining_agents: Vec<String>,
    /// The agents that a task with `update.stop_first` may have left.
    vacated_agents: Vec<String>,
}

impl Progress {
    /// Returns empty lists if the master is Apache Mesos, or an operator has disabled the route.
    async fn of(master: &Api) -> Result<Self> {
        let headers = HeaderMap::new();
        let attempt = || master.send_to_leader(Method::GET, "/job-servers", &headers, &[]);
        let (leader, response) =
            match retry_without_leader("master", master.response_timeout(), attempt).await {
                Err(error) if error.is::<Refused>() => return Ok(Self::default()),
                sent => sent?,
            };
        Ok(serde_json::from_slice(&leader.read(response).await?)?)
    }
}
