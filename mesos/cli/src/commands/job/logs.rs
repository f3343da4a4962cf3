//! `mesos job logs`, which reads the sandbox with the operator's own permissions.

mod all;
mod follow;
mod json;

use anyhow::{Context, Result, bail, ensure};
use mesos_job_api::view::{InstanceStatus, Status};
use mesos_job_api::{Run, RunState};

use super::client::Client;
use crate::api::{Api, NotFound};
use crate::args::job::Logs;
use crate::args::{Master, SandboxArgs};
use crate::commands::files::{Blocks, print_tail};
use crate::os::Interrupts;
use crate::output::{note, plain};
use crate::sandbox::Sandbox;
pub(super) use follow::{Following, follow};

/// An output file of a task.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stream {
    Stdout,
    Stderr,
}

impl Stream {
    fn file(self) -> &'static str {
        match self {
            Self::Stdout => "stdout",
            Self::Stderr => "stderr",
        }
    }
}

/// The instances whose output is wanted.
#[derive(Clone, Copy)]
pub(crate) enum Instances {
    One(u32),
    Below(u32),
    /// Each line gets its origin as a prefix.
    AllLabeled,
}

impl Instances {
    fn contains(self, index: u32) -> bool {
        match self {
            Self::One(only) => index == only,
            Self::Below(limit) => index < limit,
            Self::AllLabeled => true,
        }
    }
}

/// A task of the job, and what is known about the place of its sandbox.
#[derive(Clone, Debug)]
struct TaskRef {
    id: String,
    agent: Option<String>,
    framework: Option<String>,
    /// How it ended, if that is known.
    exit: Option<String>,
    /// The init step or sidecar that made it fail.
    failed_member: Option<String>,
    is_group: bool,
}

impl TaskRef {
    fn current(row: &InstanceStatus, status: &Status) -> Option<Self> {
        Some(Self {
            id: row.task_id.clone()?,
            agent: row.agent_id.clone(),
            exit: None,
            failed_member: None,
            is_group: row.is_group,
            framework: status.framework_id.clone(),
        })
    }

    fn previous(row: &InstanceStatus, status: &Status) -> Option<Self> {
        let agent = row.previous_agent_id.clone();
        Some(Self {
            id: row.previous_task_id.clone()?,
            agent,
            exit: row.previous_exit.clone(),
            failed_member: row.previous_failed_container.clone(),
            is_group: row.previous_is_group,
            framework: status.framework_id.clone(),
        })
    }

    /// Returns the sandbox of the task, or of another container of its group.
    async fn sandbox(&self, master: &Master, container: Option<&str>) -> Result<Sandbox> {
        let task = container.map_or_else(|| self.id.clone(), |name| format!("{}.{name}", self.id));
        // The master forgets terminated tasks, but their agents keep the sandboxes.
        if let (Some(agent), Some(framework)) = (&self.agent, &self.framework) {
            let api = Api::master(master).await?;
            let executor = self.id.as_str().into();
            let sandbox =
                Sandbox::of(&api, &agent.as_str().into(), &framework.as_str().into(), &executor).await?;
            return Ok(if self.is_group || container.is_some() { sandbox.of_member(&task) } else { sandbox });
        }
        Sandbox::find(&SandboxArgs { master: master.clone(), framework: self.framework.clone(), task }).await
    }
}

/// Fails unless the job has an init step or a sidecar with this name.
pub(super) fn check_container(status: &Status, container: Option<&str>) -> Result<()> {
    let names: Vec<_> = status.spec.members().map(|member| member.name.as_str()).collect();
    let Some(unknown) = container.filter(|name| !names.contains(name)) else { return Ok(()) };
    let known = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
    bail!(plain(&format!(
        "job {} has no sidecar or init step '{unknown}'; it has {known}",
        status.summary.name
    )))
}

pub(super) async fn logs(args: Logs) -> Result<()> {
    let client = Client::new(&args.job.server).await?;
    let status = client.status(&args.job.name).await?;
    let stream = if args.stderr { Stream::Stderr } else { Stream::Stdout };
    let container = args.container.as_deref();
    if args.task.is_none() && !args.previous {
        // An earlier task can have other containers.
        check_container(&status, container)?;
    }
    if args.follow && !args.previous && args.task.is_none() {
        let (instances, streams) = match args.all {
            true => (Instances::AllLabeled, all::STREAMS),
            false => (Instances::One(args.instance), std::slice::from_ref(&stream)),
        };
        let following =
            Following { job: &args.job, run: args.run, instances, container, streams, lines: args.lines };
        let mut interrupts = Interrupts::listen()?;
        return tokio::select! {
            () = interrupts.next() => Ok(()),
            result = follow(&client, following, status) => result,
        };
    }
    if args.all {
        ensure!(!args.follow, "--all cannot follow terminated tasks; omit --previous or --follow");
        let rows = rows(&client, &status, args.run, Instances::AllLabeled).await?;
        return all::print(&args, &all::latest_tasks(&rows, &status, args.previous)?).await;
    }
    let task = select_task(&client, &args, &status).await?;
    let file = stream.file();
    let sandbox = task.sandbox(&args.job.server.master, container).await?;
    if let Err(error) = sandbox.read(file, u64::MAX >> 1).await
        && error.is::<NotFound>()
    {
        let mut ending = task.exit.as_ref().map(|exit| format!("; it ended with {exit}")).unwrap_or_default();
        ending.extend(task.failed_member.as_ref().map(|name| format!("; see --container {name}")));
        bail!(plain(&format!(
            "task {} has no {file}: it has not started, or its sandbox is removed{ending}",
            task.id
        )));
    }
    if !args.job.server.json {
        if stream == Stream::Stdout && !args.follow && sandbox.read(file, u64::MAX >> 1).await?.1 == 0 {
            note("the standard output is empty; see --stderr or --all");
        }
        return print_tail(async { Ok(sandbox) }, file, args.lines, args.follow).await;
    }
    json::print(&task.id, file, Blocks::of_last_lines(sandbox, file, args.lines).await?).await
}

/// Returns the rows of some instances, oldest first.
async fn rows(
    client: &Client,
    status: &Status,
    run: Option<u64>,
    instances: Instances,
) -> Result<Vec<InstanceStatus>> {
    let mut rows = status.instances.clone();
    if let Some(number) = run {
        let run = listed_run(status, number)?;
        rows.retain(|row| row.run == number);
        if rows.is_empty() && !run.is_active() {
            rows = client.run(&status.summary.name, number).await?;
        }
    }
    rows.retain(|row| instances.contains(row.index));
    Ok(rows)
}

pub(super) fn listed_run(status: &Status, number: u64) -> Result<&Run> {
    let name = &status.summary.name;
    let run = status.runs.iter().find(|run| run.number == number);
    let run =
        run.with_context(|| format!("job {name} lists no run {number}; see 'mesos job status {name}'"))?;
    if matches!(run.state, RunState::Skipped | RunState::Missed) {
        bail!("run {number} was {}, so it has no output", run.state);
    }
    Ok(run)
}

async fn select_task(client: &Client, args: &Logs, status: &Status) -> Result<TaskRef> {
    let name = &args.job.name;
    if let Some(id) = &args.task {
        ensure!(id.split('.').next() == Some(name), "'{id}' is not a task of job {name}");
        let rows = status.instances.iter();
        let mut known =
            rows.flat_map(|row| [TaskRef::current(row, status), TaskRef::previous(row, status)]).flatten();
        let unlisted = TaskRef {
            id: id.clone(),
            agent: None,
            exit: None,
            failed_member: None,
            is_group: false,
            framework: status.framework_id.clone(),
        };
        return Ok(known.find(|task| task.id == *id).unwrap_or(unlisted));
    }
    let latest = |row: &InstanceStatus| {
        let current = if args.previous { None } else { TaskRef::current(row, status) };
        current.or_else(|| TaskRef::previous(row, status))
    };
    let task =
        rows(client, status, args.run, Instances::One(args.instance)).await?.iter().rev().find_map(latest);
    task.with_context(|| {
        format!(
            "instance {} does not exist or has not started such a task; see 'mesos job status {name}'",
            args.instance
        )
    })
}
