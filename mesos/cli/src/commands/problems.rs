//! `mesos problems`: the jobs and agents that need attention.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Result, anyhow};
use mesos_api::ext::v1::response::list_absent_agents::agent::State;
use mesos_api::v1::FrameworkId;
use mesos_api::v1::master::Call;
use mesos_job_api::view::BrokenJob;
use serde::Serialize;
use serde_json::json;
use tokio::time::timeout;

use super::agent_name::absent_agents;
use super::job::{Client, job_frameworks};
use crate::api::Api;
use crate::args::job::Server;
use crate::output::{plain, table};

/// A job server that hangs must not delay the report on the agents for long.
const JOBS_TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Serialize)]
struct Problem {
    kind: &'static str,
    name: String,
    state: String,
    reason: String,
}

impl Problem {
    fn new(kind: &'static str, name: &str, state: &str, reason: &str) -> Self {
        Self { kind, name: name.to_owned(), state: state.to_owned(), reason: reason.to_owned() }
    }
}

pub(super) async fn problems(args: &Server) -> Result<Vec<u8>> {
    let master = Api::master(&args.master).await?;
    let mut problems = Vec::new();
    let frameworks = job_frameworks(&master).await?;
    let has_server = !frameworks.is_empty() || Client::has_server(&args.addresses, &args.master).await?;
    if has_server {
        let found = timeout(JOBS_TIMEOUT, of_jobs(args, &frameworks)).await;
        match found.unwrap_or_else(|_| Err(anyhow!("the job server did not respond within {JOBS_TIMEOUT:?}")))
        {
            Ok(found) => problems = found,
            Err(error) => problems.push(Problem::new("job server", "-", "unknown", &format!("{error:#}"))),
        }
    } else {
        eprintln!(
            "no job was checked, because no job server was found; start 'mesos job serve', or set --server"
        );
    }
    problems.extend(of_agents(&master).await?);
    if args.json {
        return Ok(format!("{}\n", json!(problems)).into());
    }
    if problems.is_empty() {
        let subjects = if has_server { "job or agent" } else { "agent" };
        return Ok(format!("no {subjects} needs attention\n").into());
    }
    let row = |it: &Problem| [it.kind, &it.name, &it.state, &it.reason].map(plain);
    Ok(table(["KIND", "NAME", "STATE", "REASON"], &Vec::from_iter(problems.iter().map(row))).into())
}

async fn of_jobs(args: &Server, frameworks: &BTreeSet<FrameworkId>) -> Result<Vec<Problem>> {
    let client = Client::new(args).await?;
    let server = client.server_status().await?;
    let mut problems = Vec::new();
    problems.extend(server.disconnected.map(|cause| Problem::new("job server", "-", "disconnected", &cause)));
    problems.extend(server.waiting.map(|wait| Problem::new("job server", "-", "waiting", &wait.to_string())));
    for BrokenJob { summary, reason } in client.broken_jobs().await? {
        problems.push(Problem::new("job", &summary.name, &summary.state.to_string(), &reason));
    }
    // A server that is disconnected may not know its own framework.
    let others =
        frameworks.iter().filter(|id| server.framework_id.as_ref().is_some_and(|own| *own != id.value));
    let reason = "this framework claims to be another job server; to check its jobs, name it with --server";
    problems.extend(others.map(|id| Problem::new("job server", &id.value, "unchecked", reason)));
    Ok(problems)
}

async fn of_agents(master: &Api) -> Result<Vec<Problem>> {
    let mut problems = Vec::new();
    for agent in absent_agents(master).await? {
        let (state, reason) = match agent.state() {
            State::Unreachable => {
                ("unreachable", "it has stopped responding, and its tasks may still be running")
            }
            State::Expected => ("expected", "it has not registered with the leading master yet"),
            _ => continue,
        };
        problems.push(Problem::new(
            "agent",
            agent.hostname.as_ref().unwrap_or(&agent.agent_id.value),
            state,
            reason,
        ));
    }
    let agents = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents;
    for agent in agents.iter().filter(|it| !it.active && !it.deactivated() && it.drain_info.is_none()) {
        let reason = "it has lost its connection to the master, and gets no new tasks";
        problems.push(Problem::new("agent", &agent.agent_info.hostname, "disconnected", reason));
    }
    Ok(problems)
}
