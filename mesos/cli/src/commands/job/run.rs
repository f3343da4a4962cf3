//! `mesos job run`.

use std::process::ExitCode;

use anyhow::{Context, Result, ensure};
use mesos_job_api::view::{InstanceState, Status};
use mesos_job_api::{Change, Parameters, RunState};
use serde_json::json;

use super::client::Client;
use super::logs::{Following, Instances, Stream, follow, listed_run};
use crate::args::job::{Named, Waited};
use crate::commands::containers::exec::INTERRUPTED;
use crate::os::Interrupts;
use crate::output::{line, note, plain};

/// The number of instances whose output is printed.
const FOLLOWED_MAX: u32 = 20;

pub(super) async fn run(job: &Waited<Named>, given: Vec<(String, String)>) -> Result<ExitCode> {
    let Waited { what: job, detach } = job;
    let mut parameters = Parameters::new();
    for (name, value) in given {
        ensure!(!parameters.contains_key(&name), "parameter {} is given twice", plain(&name));
        parameters.insert(name, value);
    }
    let client = Client::new(&job.server).await?;
    let response = client.change(&job.name, &Change::Run { parameters }).await?;
    let number = response.run.context("the job server returned no run")?;
    let requested = format!("{}: requested run {number}", job.name);
    if *detach {
        line(&if job.server.json { json!({ "number": number }).to_string() } else { requested })?;
        return Ok(ExitCode::SUCCESS);
    }
    note(&requested);
    let mut interrupts = Interrupts::listen()?;
    let time = tokio::select! {
        followed = print_output(&client, job, number, response.id) => followed?,
        () = interrupts.next() => {
            note(&format!("the run continues; see 'mesos job logs {} --run {number} --follow'", job.name));
            return Ok(ExitCode::from(INTERRUPTED));
        }
    };
    report(&client, job, number, response.id, time).await
}

/// Returns the status of the job that had this rollout. A later job of its name restarts the run numbers.
async fn status_of(client: &Client, name: &str, rollout: u64) -> Result<Status> {
    let status = client.status(name).await?;
    ensure!(status.purged_rollouts < rollout, "job {name} was purged, so the result of the run is unknown");
    Ok(status)
}

/// Returns the time of the run when it has ended.
async fn print_output(client: &Client, job: &Named, number: u64, rollout: u64) -> Result<i64> {
    let status = status_of(client, &job.name, rollout).await?;
    let time = listed_run(&status, number)?.time;
    let streams: &[Stream] = if job.server.json { &[] } else { &[Stream::Stdout, Stream::Stderr] };
    if status.spec.count > FOLLOWED_MAX && !streams.is_empty() {
        note(&format!("only the output of the first {FOLLOWED_MAX} instances is printed"));
    }
    let instances = Instances::Below(FOLLOWED_MAX);
    let following =
        Following { job, run: Some(number), instances, container: None, streams, lines: usize::MAX };
    follow(client, following, status).await?;
    Ok(time)
}

async fn report(client: &Client, job: &Named, number: u64, rollout: u64, time: i64) -> Result<ExitCode> {
    let name = &job.name;
    let status = status_of(client, name, rollout).await?;
    let run = listed_run(&status, number)?;
    ensure!(
        run.time == time,
        "the job log was outdated, and number {number} belongs to another run; find the result of the requested run in \
         'mesos job status {name}'"
    );
    let rows = client.run(name, number).await?;
    let failed = rows.iter().find(|row| row.state == InstanceState::Failed);
    let code = failed.and_then(|row| u8::try_from(row.previous_exit_code?).ok());
    let code = if run.state == RunState::Succeeded { 0 } else { code.unwrap_or(1).max(1) };
    if job.server.json {
        let mut result = json!(run);
        result["exit_code"] = code.into();
        line(&result.to_string())?;
    }
    let cause =
        failed.map(|row| format!(": instance {}: {}", row.index, row.previous_exit.as_deref().unwrap_or("")));
    note(&plain(&format!("{name}: run {number} {}{}", run.state, cause.unwrap_or_default())));
    if let Some((row, container)) =
        failed.and_then(|row| Some((row, row.previous_failed_container.as_ref()?)))
    {
        let command =
            format!("mesos job logs {name} --run {number} --instance {} --container {container}", row.index);
        note(&plain(&format!("for its output, run '{command} --stderr'")));
    }
    Ok(ExitCode::from(code))
}
