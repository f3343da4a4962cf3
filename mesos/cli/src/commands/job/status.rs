//! `mesos job list`, `status` and `endpoints`.

use anyhow::Result;
use mesos_daemon::requests::encode;
use mesos_jobs::spec::Kind;
use mesos_jobs::view::{Endpoint, InstanceStatus, Status, Summary, format_time};
use serde::Serialize;
use serde_json::{Value, json};

use super::client::Client;
use crate::args::job::{Endpoints, Named, Server};
use crate::output::{line, plain, print, table};

/// Returns the name that an enum's value has in JSON.
fn keyword(value: impl Serialize) -> String {
    json!(value).as_str().unwrap_or_default().to_owned()
}

pub(super) async fn list(args: &Server) -> Result<Vec<u8>> {
    let jobs: Vec<Summary> = Client::new(args).await?.get("jobs").await?;
    if args.json {
        return Ok(format!("{}\n", json!(jobs)).into());
    }
    let row = |job: &Summary| {
        [
            plain(&job.name),
            keyword(job.kind),
            plain(&job.state),
            job.version.to_string(),
            format!("{}/{}", job.healthy, job.count),
        ]
    };
    Ok(table(["NAME", "KIND", "STATE", "VERSION", "RUNNING"], &Vec::from_iter(jobs.iter().map(row))).into())
}

pub(super) fn headline(Status { summary, spec, .. }: &Status) -> String {
    let Summary { name, state, version, count, healthy, done, .. } = summary;
    let details = match (summary.kind, summary.next_run) {
        (_, Some(next)) => format!(", next run {}", format_time(next, spec)),
        _ if *count == 0 => String::new(),
        (Kind::Service, _) => format!(", {healthy} of {count} healthy, {done} up to date"),
        _ => format!(", {done} of {count} succeeded"),
    };
    plain(&format!("{name}: {}, version {version}{details}", state.replace('_', " ")))
}

pub(super) async fn status(args: &Named) -> Result<Vec<u8>> {
    let status = Client::new(&args.server).await?.status(&args.name).await?;
    if args.server.json {
        return Ok(format!("{}\n", json!(status)).into());
    }
    let mut text = format!(
        "{}\nstored versions: {}\n",
        headline(&status),
        Vec::from_iter(status.versions.iter().map(u64::to_string)).join(", ")
    );
    text.extend(status.summary.rollout.error.iter().map(|error| format!("last error: {}\n", plain(error))));
    text.extend(status.warning.iter().map(|warning| format!("warning: {}\n", plain(warning))));
    if !status.runs.is_empty() {
        let rows = status.runs.iter().map(|run| {
            [
                run.number.to_string(),
                format_time(run.time, &status.spec),
                run.version.to_string(),
                keyword(run.state),
            ]
        });
        text.extend(["\n", &table(["RUN", "TIME", "VERSION", "STATE"], &Vec::from_iter(rows))]);
    }
    if !status.instances.is_empty() {
        let rows = Vec::from_iter(status.instances.iter().map(instance_row));
        text.extend([
            "\n",
            &table(["INSTANCE", "STATE", "VERSION", "TASK", "HOST", "PORTS", "REASON"], &rows),
        ]);
    }
    Ok(text.into())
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
        Some(it.state.clone()),
        Some(it.version.to_string()),
        task,
        it.hostname.clone(),
        ports,
        it.reason.clone(),
    ]
    .map(|cell| plain(cell.as_deref().unwrap_or("-")))
}

pub(super) async fn endpoints(args: &Endpoints) -> Result<()> {
    let parameters = [
        ("job", args.job.as_deref()),
        ("port", args.port.as_deref()),
        ("format", args.prometheus.then_some("prometheus")),
    ];
    let query = parameters.into_iter().filter_map(|(name, value)| Some(format!("{name}={}", encode(value?))));
    let (client, path) =
        (Client::new(&args.server).await?, format!("endpoints?{}", Vec::from_iter(query).join("&")));
    if args.prometheus || args.server.json {
        return line(&client.get::<Value>(&path).await?.to_string());
    }
    let endpoints: Vec<Endpoint> = client.get(&path).await?;
    if args.port.is_some() {
        return endpoints.iter().try_for_each(|endpoint| line(&plain(&endpoint.address)));
    }
    let rows = endpoints
        .into_iter()
        .map(|it| [it.job, it.instance.to_string(), it.port, it.address].map(|cell| plain(&cell)));
    print(table(["JOB", "INSTANCE", "PORT", "ADDRESS"], &Vec::from_iter(rows)).as_bytes())
}
