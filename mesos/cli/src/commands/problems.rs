//! `mesos problems`: the jobs, agents and open daemons that need attention.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Result, anyhow};
use futures::StreamExt;
use mesos_api::ext::v1::response::list_absent_agents::agent::State;
use mesos_api::v1::FrameworkId;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_daemon::security::closing::Access;
use mesos_daemon::security::findings::INHERITED;
use mesos_daemon::security::gate::Stage;
use mesos_job_api::view::BrokenJob;
use serde::Serialize;
use serde_json::json;
use tokio::time::timeout;

use super::agent_name::absent_agents;
use super::job::{Client, job_frameworks};
use super::security::check::{abbreviate, access};
use crate::agent_conditions::{Conditions, describe};
use crate::api::Api;
use crate::args::job::Server;
use crate::output::{plain, table};

/// A job server that hangs must not delay the report on the agents for long.
const JOBS_TIMEOUT: Duration = Duration::from_secs(15);
/// Nor must agents that this machine cannot reach delay it. `mesos doctor` waits for all of them.
const ACCESS_TIMEOUT: Duration = Duration::from_secs(2);
const CONCURRENCY: usize = 32;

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
    let agents = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents;
    problems.extend(of_agents(&master, &agents).await?);
    problems.extend(of_access(args, &master, &agents).await);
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

/// Lists the daemons that are open because of their inherited state. An open master stands for the whole cluster.
async fn of_access(args: &Server, master: &Api, agents: &[Agent]) -> Option<Problem> {
    let is_inherited = |access: &Access| access.stage == Some(Stage::Inherited);
    let reason = format!("{}; {}", INHERITED.problem, INHERITED.fix);
    if access(master).await.as_ref().is_some_and(is_inherited) {
        return Some(Problem::new("cluster", "-", "open", &reason));
    }
    let job_servers = args.addresses.server.iter().map(|address| {
        Api::new("job server", "", address.clone(), args.master.timeout).with_credentials(&args.master.login)
    });
    let daemons = job_servers.chain(agents.iter().filter_map(|agent| master.agent(agent).ok()));
    let responses = futures::stream::iter(daemons).map(|api| async move { access(&api).await });
    let responses = responses.buffer_unordered(CONCURRENCY).take_until(tokio::time::sleep(ACCESS_TIMEOUT));
    let open = responses.collect::<Vec<_>>().await.into_iter().flatten().filter(is_inherited);
    let open: BTreeSet<_> = open.map(|access| access.address.to_string()).collect();
    let names = abbreviate(&Vec::from_iter(open.iter().map(String::as_str)));
    (!open.is_empty()).then(|| Problem::new("daemon", &names, "open", &reason))
}

async fn of_agents(master: &Api, agents: &[Agent]) -> Result<Vec<Problem>> {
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
    for agent in agents.iter().filter(|it| !it.active && !it.deactivated() && it.drain_info.is_none()) {
        let reason = "it has lost its connection to the master, and gets no new tasks";
        problems.push(Problem::new("agent", &agent.agent_info.hostname, "disconnected", reason));
    }
    match Conditions::fetch(master).await {
        Ok(conditions) => problems.extend(conditions.iter().map(|(agent, condition)| {
            let state = if condition.prevents_launches() { "unhealthy" } else { "warning" };
            Problem::new("agent", agent.hostname(), state, &describe(condition))
        })),
        Err(error) => {
            let reason = format!("cannot read the conditions of the agents: {error:#}");
            problems.push(Problem::new("agent", "-", "unchecked", &reason));
        }
    }
    Ok(problems)
}
