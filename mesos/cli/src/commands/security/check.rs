//! `mesos security check`: examines the leading master, its agents and the named job servers.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use futures::StreamExt;
use libprocess::http::{Method, StatusCode};
use mesos_api::v1::master::Call;
use mesos_auth::{DIALBACK_PATH, Role};
use mesos_daemon::security::findings::{Daemon, Finding};
use serde_json::{Value, json};

use crate::api::Api;
use crate::args::security::Check;
use crate::output::{line, note, plain};

const JOB_SERVER: &str = "job server";
const CONCURRENCY: usize = 32;
/// The number of daemons that the text output names for each finding.
const NAMES_MAX: usize = 5;

const UNCHECKED: Finding = Finding {
    id: "unchecked",
    problem: "the daemon could not be checked",
    fix: "make it reachable, and use a principal that may view its flags",
};

pub(super) async fn examine(api: &Api) -> Result<Daemon> {
    let response: Option<Value> = serde_json::from_slice(&api.endpoint(Method::GET, "/flags").await?).ok();
    let flags = response.and_then(|it| it.get("flags")?.as_object().cloned());
    Ok(Daemon {
        flags: flags.context("the response of /flags is invalid")?,
        accepts_plaintext: api.probe(&api.url("/health").replacen("https:", "http:", 1)).await
            == Some(StatusCode::OK),
        authenticates_peers: api.probe(&api.url(DIALBACK_PATH)).await == Some(StatusCode::FORBIDDEN),
    })
}

/// Like [`examine`], but fails if a daemon that should be a job server is something else.
pub(crate) async fn examine_as(role: Role, api: &Api) -> Result<Daemon> {
    let daemon = examine(api).await?;
    let is_job_server = daemon.flags.contains_key("framework_name");
    ensure!(role != Role::Framework || is_job_server, "{} is not a job server", api.url(""));
    Ok(daemon)
}

/// Returns the name of the daemons that have this role.
pub(crate) fn daemon_kind(role: Role) -> &'static str {
    match role {
        Role::Master => "master",
        Role::Agent => "agent",
        Role::Framework | Role::Operator => JOB_SERVER,
    }
}

/// Returns a daemon's name and findings.
async fn findings((role, api): (Role, Api)) -> (String, Vec<Finding>) {
    let examined = examine_as(role, &api).await.inspect_err(|error| note(&format!("warning: {error:#}")));
    let name = format!("{} {}", daemon_kind(role), api.url(""));
    (name, examined.map_or(vec![UNCHECKED], |daemon| daemon.findings(role)))
}

/// Prints the findings, and returns whether there are none.
pub(super) async fn check(Check { list: args, job_server }: &Check) -> Result<bool> {
    let master = Api::master(&args.master).await?;
    let leader = master.leader().await?;
    let mut daemons = vec![(Role::Master, leader.clone())];
    daemons.extend((master.url("") != leader.url("")).then_some((Role::Master, master)));
    for agent in leader.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents {
        daemons.push((Role::Agent, leader.agent(&agent)?));
    }
    for address in job_server {
        let api = Api::new(JOB_SERVER, " (--job-server)", address.clone(), args.master.timeout);
        daemons.push((Role::Framework, api.with_credentials(&args.master.login)));
    }
    let checked: Vec<_> = futures::stream::iter(daemons).map(findings).buffered(CONCURRENCY).collect().await;
    let mut all = BTreeMap::<Finding, Vec<&str>>::new();
    for (name, findings) in &checked {
        findings.iter().for_each(|finding| all.entry(*finding).or_default().push(name));
    }
    if args.json {
        let findings = all.iter().map(
            |(it, names)| json!({ "id": it.id, "problem": it.problem, "fix": it.fix, "daemons": names }),
        );
        line(&json!({ "daemons": checked.len(), "findings": Value::from_iter(findings) }).to_string())?;
    } else {
        all.iter().try_for_each(|(finding, names)| line(&describe(finding, names)))?;
        line(&format!("daemons checked: {}, findings: {}", checked.len(), all.len()))?;
    }
    Ok(all.is_empty())
}

fn describe(Finding { id, problem, fix }: &Finding, names: &[&str]) -> String {
    format!("{id}: {problem}\n  on:  {}\n  fix: {fix}\n", plain(&abbreviate(names)))
}

/// Lists the first few names, and counts the others.
pub(crate) fn abbreviate(names: &[&str]) -> String {
    let (named, others) = names.split_at(names.len().min(NAMES_MAX));
    let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
    format!("{}{more}", named.join(", "))
}
