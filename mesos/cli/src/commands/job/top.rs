//! `mesos job top`: the memory that jobs use.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use anyhow::{Context, Result, bail};
use libprocess::http::Method;
use mesos_daemon::requests::encode;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::client::Client;
use crate::api::{Api, NotFound};
use crate::args::job::Top;
use crate::output::{note, plain, size, table};

#[derive(Default, Deserialize)]
struct Measurement {
    executors: Vec<Executor>,
    silent_agents: Vec<String>,
}

#[derive(Deserialize)]
struct Executor {
    executor_id: String,
    hostname: String,
    #[serde(flatten)]
    memory: Memory,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
struct Memory {
    used_bytes: Option<u64>,
    requested_bytes: u64,
    limit_bytes: Option<u64>,
}

impl Memory {
    /// A sum of the use counts the known parts. A sum of limits needs all.
    fn plus(self, other: Self) -> Self {
        Self {
            used_bytes: [self.used_bytes, other.used_bytes].into_iter().flatten().reduce(u64::saturating_add),
            requested_bytes: self.requested_bytes.saturating_add(other.requested_bytes),
            limit_bytes: self
                .limit_bytes
                .zip(other.limit_bytes)
                .map(|(own, other)| own.saturating_add(other)),
        }
    }

    /// Returns a row that begins with two other cells.
    fn row(self, name: &str, detail: &str) -> [String; 6] {
        let share =
            self.used_bytes.and_then(|used| used.saturating_mul(100).checked_div(self.requested_bytes));
        let cells = [
            Some(plain(name)),
            Some(plain(detail)),
            self.used_bytes.map(size),
            Some(size(self.requested_bytes)),
            self.limit_bytes.map(size),
            share.map(|percent| format!("{percent}%")),
        ];
        cells.map(|cell| cell.unwrap_or_else(|| "-".to_owned()))
    }
}

#[derive(Serialize)]
struct Line {
    name: String,
    /// Set for a task.
    #[serde(skip_serializing_if = "Option::is_none")]
    hostname: Option<String>,
    tasks: usize,
    #[serde(flatten)]
    memory: Memory,
}

pub(super) async fn top(args: &Top) -> Result<Vec<u8>> {
    let Measurement { executors, silent_agents } = measure(args).await?;
    if !silent_agents.is_empty() {
        note(&plain(&format!("warning: the use on these agents is unknown: {}", silent_agents.join(", "))));
    }
    let mut by_name = BTreeMap::<String, Line>::new();
    for Executor { executor_id, hostname, memory } in executors {
        let (name, hostname) = match args.job {
            Some(_) => (executor_id, Some(hostname)),
            None => (executor_id.split('.').next().unwrap_or_default().to_owned(), None),
        };
        let add = |line: &mut Line| {
            line.tasks += 1;
            line.memory = line.memory.plus(memory);
        };
        by_name.entry(name.clone()).and_modify(add).or_insert(Line { name, hostname, tasks: 1, memory });
    }
    let mut lines: Vec<_> = by_name.into_values().collect();
    lines.sort_by_key(|line| Reverse(line.memory.used_bytes));
    if args.server.json {
        return Ok(format!("{}\n", json!(lines)).into());
    }
    let row =
        |line: &Line| line.memory.row(&line.name, line.hostname.as_ref().unwrap_or(&line.tasks.to_string()));
    let (name, detail) = if args.job.is_some() { ("TASK", "HOST") } else { ("JOB", "TASKS") };
    Ok(table(
        [name, detail, "USED", "REQUEST", "LIMIT", "OF REQUEST"],
        &Vec::from_iter(lines.iter().map(row)),
    )
    .into())
}

async fn measure(args: &Top) -> Result<Measurement> {
    let client = Client::new(&args.server).await?;
    let (framework, prefix) = match &args.job {
        Some(job) => (client.status(job).await?.framework_id, format!("{job}.")),
        None => (client.server_status().await?.framework_id, String::new()),
    };
    let Some(framework) = framework else { return Ok(Measurement::default()) };
    let master = Api::master(&args.server.master).await?.leader().await?;
    let path = format!("/memory-usage?framework_id={}&prefix={}", encode(&framework), encode(&prefix));
    match master.identified().endpoint(Method::GET, &path).await {
        Ok(body) => serde_json::from_slice(&body).context("the master returned an invalid response"),
        Err(error) if error.downcast_ref::<NotFound>().is_some_and(|it| it.text.is_empty()) => {
            bail!("this master does not measure memory; run 'mesos ps'")
        }
        Err(error) => Err(error),
    }
}
