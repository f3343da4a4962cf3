//! `mesos job list`, `status`, `endpoints` and `stop-waiting`.

use std::time::Duration;

use anyhow::Result;
use mesos_job_api::spec::Kind;
use mesos_job_api::view::{
    InstanceState, InstanceStatus, JobState, ServerStatus, Status, Summary, format_time,
};
use mesos_job_api::{Run, RunState};
use serde::Serialize;
use serde_json::json;

use super::client::Client;
use crate::api::Api;
use crate::args::job::{Endpoints, Named, Server};
use crate::commands::pull_progress::{self, Task};
use crate::output::{line, note, plain, print, table};

/// How long the progress of a download may wait for the master.
const MASTER_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the name that an enum's value has in JSON.
fn keyword(value: impl Serialize) -> String {
    json!(value).as_str().unwrap_or_default().to_owned()
}

pub(super) async fn list(args: &Server) -> Result<Vec<u8>> {
    let client = Client::new(args).await?;
    let jobs = client.jobs().await?;
    warn_about(&client.server_status().await?, &jobs);
    if args.json {
        return Ok(format!("{}\n", json!(jobs)).into());
    }
    let row = |job: &Summary| {
        [
            plain(&job.name),
            keyword(job.kind),
            job.state.to_string(),
            job.version.to_string(),
            format!("{}/{}", job.healthy, job.count),
        ]
    };
    Ok(table(["NAME", "KIND", "STATE", "VERSION", "RUNNING"], &Vec::from_iter(jobs.iter().map(row))).into())
}

pub(super) async fn stop_waiting(args: &Server) -> Result<()> {
    let wait = Client::new(args).await?.stop_waiting().await?;
    let names: Vec<_> =
        wait.agents.iter().map(|agent| agent.hostname.as_deref().unwrap_or(&agent.id)).collect();
    line(&match (args.json, names.is_empty()) {
        (true, _) => json!(wait).to_string(),
        (false, true) if !wait.unknown_agents => "the job server is not waiting for any agent".to_owned(),
        (false, true) => "no longer waiting for unknown agents".to_owned(),
        (false, false) => plain(&format!("no longer waiting for {}", names.join(", "))),
    })
}

fn warn_about(server: &ServerStatus, listed: &[Summary]) {
    if let Some(cause) = &server.disconnected {
        note(&plain(&format!("warning: the job server is not connected to the master: {cause}")));
    }
    if let Some(wait) = &server.waiting {
        note(&plain(&format!("warning: {wait}")));
    }
    for (job, tasks) in &server.unclaimed {
        let is_listed = listed.iter().any(|summary| summary.name == *job);
        note(&plain(&unclaimed_warning(job, *tasks, is_listed)));
    }
}

/// A listed job leaves a task unclaimed if it is another user's, or if another run has taken its run's number.
fn unclaimed_warning(job: &str, tasks: usize, is_listed: bool) -> String {
    if is_listed {
        format!(
            "warning: job {job} has running tasks of a lost log that it has not adopted ({tasks}); see 'mesos tasks', \
             and apply its file again if they run as another user"
        )
    } else {
        format!(
            "warning: job {job} is not in the server's log, but it has running tasks ({tasks}); apply its file to \
             adopt them"
        )
    }
}

pub(super) fn headline(Status { summary, spec, .. }: &Status) -> String {
    let Summary { name, state, version, count, healthy, done, .. } = summary;
    let details = match (summary.kind, summary.next_run) {
        (_, Some(next)) => format!(", next run {}", format_time(next, spec)),
        (Kind::System, _) if *count == 0 && *state == JobState::Running => ", no agent matches".to_owned(),
        _ if *count == 0 || *state == JobState::Idle => String::new(),
        (Kind::Service | Kind::System, _) => format!(", {healthy} of {count} healthy, {done} up to date"),
        _ => format!(", {done} of {count} succeeded"),
    };
    plain(&format!("{name}: {}, version {version}{details}", state.to_string().replace('_', " ")))
}

/// Describes the download that the first instance that has not started waits for.
pub(super) async fn download_progress(server: &Server, status: &Status) -> Option<String> {
    if status.spec.uris.is_empty() && status.spec.images().next().is_none() {
        return None;
    }
    let is_starting =
        |row: &&InstanceStatus| matches!(row.state, InstanceState::Staging | InstanceState::Starting);
    let row = status.instances.iter().filter(is_starting).find(|row| row.agent_id.is_some())?;
    let task = Task {
        agent_id: row.agent_id.clone()?,
        framework_id: status.framework_id.clone()?,
        task_id: row.task_id.clone()?,
    };
    let master = tokio::time::timeout(MASTER_TIMEOUT, Api::master(&server.master)).await.ok()?.ok()?;
    pull_progress::describe(&master, &task).await
}

pub(super) async fn status(args: &Named) -> Result<Vec<u8>> {
    let status = Client::new(&args.server).await?.status(&args.name).await?;
    if args.server.json {
        return Ok(format!("{}\n", json!(status)).into());
    }
    let versions: Vec<_> = status.versions.iter().map(u64::to_string).collect();
    let mut lines = vec![headline(&status), format!("stored versions: {}", versions.join(", "))];
    lines.extend(status.digests.iter().map(|(image, digest)| plain(&format!("image: {image}@{digest}"))));
    if let Some(error) = &status.summary.rollout.error {
        lines.push(format!("last error: {}", plain(error)));
    }
    if let Some(run) = status.summary.last_result.filter(|run| run.state == RunState::Failed) {
        lines.push(plain(&failed_run(&status, run.number)));
    }
    if let Some(time) = status.summary.last_success {
        lines.push(format!("last success: {}", format_time(time, &status.spec)));
    }
    if let Some(warning) = status.warning.as_ref().or(status.canary_problem.as_ref()) {
        lines.push(format!("warning: {}", plain(warning)));
    }
    lines.extend(status.waiting.iter().map(|wait| plain(&format!("warning: {wait}"))));
    lines.extend(download_progress(&args.server, &status).await);
    let mut text = lines.join("\n") + "\n";
    if !status.runs.is_empty() {
        let rows: Vec<_> = status.runs.iter().map(|run| run_row(run, &status)).collect();
        text.extend(["\n", &table(["RUN", "TIME", "VERSION", "STATE"], &rows)]);
    }
    if !status.instances.is_empty() {
        let rows: Vec<_> = status.instances.iter().map(instance_row).collect();
        text.extend([
            "\n",
            &table(["INSTANCE", "STATE", "VERSION", "TASK", "HOST", "PORTS", "REASON"], &rows),
        ]);
    }
    Ok(text.into())
}

fn failed_run(status: &Status, run: u64) -> String {
    let failed = status.instances.iter().find(|row| row.run == run && row.state == InstanceState::Failed);
    let instance = failed.map_or(0, |row| row.index);
    let name = &status.summary.name;
    let container = failed.and_then(|row| row.previous_failed_container.as_ref());
    let container = container.map(|name| format!(" --container {name}")).unwrap_or_default();
    format!(
        "run {run} has failed; see 'mesos job logs {name} --run {run} --instance {instance}{container} --stderr'"
    )
}

fn run_row(run: &Run, status: &Status) -> [String; 4] {
    [
        run.number.to_string(),
        format_time(run.time, &status.spec),
        run.version.to_string(),
        run.state.to_string(),
    ]
}

fn instance_row(it: &InstanceStatus) -> [String; 7] {
    let instance = if it.run == 0 { it.index.to_string() } else { format!("{} (run {})", it.index, it.run) };
    let ports = it
        .ports
        .iter()
        .map(|(name, number)| format!("{name}={number}"))
        .reduce(|all, next| format!("{all},{next}"));
    let task = it.task_id.clone().or(it.previous_task_id.clone());
    [
        Some(instance),
        Some(it.state.to_string()),
        Some(it.version.to_string()),
        task,
        it.hostname.clone(),
        ports,
        it.reason.clone(),
    ]
    .map(|cell| plain(cell.as_deref().unwrap_or("-")))
}

pub(super) async fn endpoints(args: &Endpoints) -> Result<()> {
    let client = Client::new(&args.server).await?;
    let (job, port) = (args.job.as_deref(), args.port.as_deref());
    if args.prometheus {
        return line(&client.prometheus_targets(job, port).await?.to_string());
    }
    let endpoints = client.endpoints(job, port).await?;
    if args.server.json {
        return line(&json!(endpoints).to_string());
    }
    if args.port.is_some() {
        return endpoints.iter().try_for_each(|endpoint| line(&plain(&endpoint.address)));
    }
    let rows = endpoints
        .into_iter()
        .map(|it| [it.job, it.instance.to_string(), it.port, it.address].map(|cell| plain(&cell)));
    print(table(["JOB", "INSTANCE", "PORT", "ADDRESS"], &Vec::from_iter(rows)).as_bytes())
}

#[cfg(test)]
mod tests {
    use super::unclaimed_warning;

    #[test]
    fn listed_job_with_unclaimed_tasks_is_not_reported_as_missing() {
        let missing = unclaimed_warning("db", 2, false);
        assert!(missing.contains("job db is not in the server's log"), "{missing}");
        let listed = unclaimed_warning("db", 2, true);
        assert!(listed.contains("has not adopted (2)"), "{listed}");
        assert!(listed.contains("apply its file again"), "{listed}");
    }
}
