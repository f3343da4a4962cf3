//! `mesos security check`: examines the masters, their agents and the named job servers.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use futures::StreamExt;
use libprocess::http::{Certificate, Method, StatusCode};
use mesos_api::ext::v1::{SecretCall, secret_call};
use mesos_api::v1::agent;
use mesos_api::v1::master::Call;
use mesos_auth::{DIALBACK_PATH, Role};
use mesos_authority::{Authority, Member};
use mesos_authority::{CertificateStatus, SignedPolicy};
use mesos_daemon::security::closing::{self, Access};
use mesos_daemon::security::findings::{Daemon, Finding};
use mesos_daemon::security::sync::{STATUS_PATH, Status, Version};
use serde_json::{Map, Value, json};

use crate::address::Address;
use crate::api::{Api, NotFound, RequestError};
use crate::args::Master;
use crate::args::security::{Check, JobServers};
use crate::config::Config;
use crate::output::{line, note, plain};
use crate::temporary::Temporary;

/// Enough for a policy to get from one daemon to the leader, and from there to the others.
const PROPAGATION_TIME: Duration = Duration::from_secs(5);
const JOB_SERVER: &str = "job server";
const CONCURRENCY: usize = 32;
/// The number of daemons that the text output names for each finding.
const NAMES_MAX: usize = 5;

const UNCHECKED: Finding = Finding {
    id: "unchecked",
    problem: "the daemon could not be checked",
    fix: "make it reachable, and use a principal that may view its flags",
};

const BEHIND: Finding = Finding {
    id: "behind",
    problem: "the daemon lacks the latest revocations, ACLs or credentials",
    fix: "run 'mesos security publish', and make sure that the daemon can write to its --security_dir",
};

const OWN_EXPIRY: Finding = Finding {
    id: "own-expiry",
    problem: "your own certificate or its CA expires within 30 days",
    fix: "run 'mesos security rotate NAME', and copy the directory",
};

const EXPIRED: Finding = Finding {
    id: "expired",
    problem: "the agent is absent, and its certificate in the authority's directory has expired",
    fix: "run 'mesos security rotate NAME' and copy the directory, or 'mesos security remove NAME'",
};

const WRONG_KEY: Finding = Finding {
    id: "masters-key",
    problem: "its masters.key cannot decrypt the stored secrets",
    fix: "restore that file, or set the secrets that 'mesos secrets list' names again",
};

/// Reads a daemon's settings. Fails if one that should be a job server is something else.
pub(crate) async fn examine_as(role: Role, api: &Api) -> Result<Daemon> {
    let flags = flags(role, api).await?;
    let is_secure = flags.get("profile").is_some_and(|profile| profile == "secure");
    let access = access(api).await;
    let has_certificate = is_secure || access.as_ref().is_some_and(|access| access.has_joined);
    Ok(Daemon {
        flags,
        accepts_plaintext: api.accepts_plaintext().await,
        authenticates_peers: api.probe(&api.url(DIALBACK_PATH)).await == Some(StatusCode::FORBIDDEN),
        directory: if has_certificate { status(api).await.ok() } else { None },
        access,
    })
}

/// Returns whom a daemon admits, if it says so.
pub(crate) async fn access(api: &Api) -> Option<Access> {
    serde_json::from_slice(&api.endpoint(Method::GET, closing::STATUS_PATH).await.ok()?).ok()
}

async fn flags(role: Role, api: &Api) -> Result<Map<String, Value>> {
    // A job server can share the port of a master.
    let path = if role == Role::Framework { "/jobs/flags" } else { "/flags" };
    let body = match api.identified().endpoint(Method::GET, path).await {
        Ok(body) => body,
        Err(error) if role == Role::Framework && error.is::<NotFound>() => {
            bail!("{} is not a job server", api.url(""))
        }
        // Without --authenticate_http_readonly, that request has no principal.
        Err(error) if error.is::<RequestError>() || role == Role::Framework => return Err(error),
        Err(error) => return flags_by_call(role, api).await.ok_or(error),
    };
    let response: Option<Value> = serde_json::from_slice(&body).ok();
    response.and_then(|it| it.get("flags")?.as_object().cloned()).context("the response of /flags is invalid")
}

async fn flags_by_call(role: Role, api: &Api) -> Option<Map<String, Value>> {
    let flags = match role {
        Role::Master => api.call_master(Call::get_flags()).await.ok()?.get_flags?.flags,
        _ => api.call_agent(&agent::Call::get_flags()).await.ok()?.get_flags?.flags,
    };
    Some(flags.into_iter().map(|flag| (flag.name, flag.value.unwrap_or_default().into())).collect())
}

async fn status(api: &Api) -> Result<Status> {
    Ok(serde_json::from_slice(&api.endpoint(Method::GET, STATUS_PATH).await?)?)
}

/// Returns the leader, the other named masters, the agents and the named job servers.
async fn daemons(args: &Master, job_servers: &JobServers) -> Result<Vec<(Role, Api)>> {
    let leader = Api::master(args).await?.leader().await?;
    let client = |role, flag, address: &Address| {
        Api::new(role, flag, address.clone(), args.timeout).with_credentials(&args.login)
    };
    let masters = args.master.named().iter().filter(|address| address.url("") != leader.url(""));
    let mut daemons = vec![(Role::Master, leader.clone())];
    daemons.extend(masters.map(|address| (Role::Master, client("master", " (--master)", address))));
    for agent in leader.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents {
        daemons.push((Role::Agent, leader.agent(&agent)?));
    }
    daemons.extend(
        job_servers.job_server.iter().map(|it| (Role::Framework, client(JOB_SERVER, " (--job-server)", it))),
    );
    Ok(daemons)
}

/// Returns the status of each daemon that responds.
pub(super) async fn statuses(master: &Master, job_servers: &JobServers) -> Result<Vec<(Role, Status)>> {
    let all = futures::stream::iter(daemons(master, job_servers).await?);
    let all = all.map(|(role, api)| async move { Some((role, status(&api).await.ok()?)) });
    Ok(all.buffered(CONCURRENCY).collect::<Vec<_>>().await.into_iter().flatten().collect())
}

/// Returns the certificate of each daemon that responds, if the authority in `directory` has issued it.
pub(super) async fn certificates(
    directory: &Path,
    master: &Master,
    job_servers: &JobServers,
) -> Result<Vec<Certificate>> {
    read_certificates(directory, daemons(master, job_servers).await?).await
}

/// Like [`certificates`], but asks only the daemons on a member's hosts.
pub(super) async fn certificates_of(
    member: &Member,
    directory: &Path,
    master: &Master,
    job_servers: &JobServers,
) -> Result<Vec<Certificate>> {
    let is_on_its_hosts = |api: &Api| {
        let url = api.url("").replace(['[', ']'], "");
        member.hosts.iter().any(|host| url.contains(&format!("//{host}:")))
    };
    let mut all = daemons(master, job_servers).await?;
    all.retain(|(role, api)| *role == member.role && is_on_its_hosts(api));
    read_certificates(directory, all).await
}

async fn read_certificates(directory: &Path, daemons: Vec<(Role, Api)>) -> Result<Vec<Certificate>> {
    let scratch = Temporary::make()?;
    let read = |(number, (_, api)): (usize, (Role, Api))| {
        let (directory, file) = (directory.to_owned(), scratch.path().join(number.to_string()));
        let address = api.url("").split('/').nth(2).unwrap_or_default().to_owned();
        libprocess::run_blocking(move || Authority::certificate_at(&directory, &address, &file))
    };
    let all = futures::stream::iter(daemons).enumerate().map(read);
    Ok(all.buffered(CONCURRENCY).collect::<Vec<_>>().await.into_iter().flatten().flatten().collect())
}

/// Returns the name of the daemons that have this role.
pub(crate) fn daemon_kind(role: Role) -> &'static str {
    match role {
        Role::Master => "master",
        Role::Agent => "agent",
        Role::Framework | Role::Operator => JOB_SERVER,
    }
}

/// What is known about one daemon.
struct Report {
    name: String,
    api: Api,
    findings: Vec<Finding>,
    status: Option<Status>,
}

async fn report((role, api): (Role, Api)) -> Report {
    let examined =
        examine_as(role, &api).await.inspect_err(|error| note(&format!("warning: {error:#}"))).ok();
    Report {
        name: format!("{} {}", daemon_kind(role), api.url("")),
        findings: examined.as_ref().map_or(vec![UNCHECKED], |daemon| daemon.findings(role)),
        status: examined.and_then(|daemon| daemon.directory),
        api,
    }
}

/// Adds a finding for each daemon that lacks the latest policy, after allowing it time to get a new one.
async fn find_behind(reports: &mut [Report], authority: Option<&Path>) -> Result<()> {
    let signed = authority.map(SignedPolicy::read).transpose()?.flatten();
    let issued =
        signed.map(|it| anyhow::Ok(Version { revision: it.contents()?.revision, digest: it.digest() }));
    let known = reports.iter().filter_map(|report| Some(report.status.as_ref()?.policy.clone()));
    let Some(latest) = known.chain(issued.transpose()?).max_by_key(|it| it.revision) else { return Ok(()) };
    let is_behind = |status: &Status| status.policy != latest && status.policy.revision <= latest.revision;
    let behind: Vec<_> =
        reports.iter_mut().filter(|report| report.status.as_ref().is_some_and(is_behind)).collect();
    if !behind.is_empty() {
        tokio::time::sleep(PROPAGATION_TIME).await;
    }
    let checks: Vec<_> = behind.iter().map(|report| status(&report.api)).collect();
    let statuses: Vec<_> = futures::stream::iter(checks).buffered(CONCURRENCY).collect().await;
    for (report, status) in behind.into_iter().zip(statuses) {
        report.status = status.ok().or(report.status.take());
        report.findings.extend(report.status.as_ref().is_some_and(is_behind).then_some(BEHIND));
    }
    Ok(())
}

async fn has_unreadable_secrets(leader: &Api) -> bool {
    let list = SecretCall { r#type: Some(secret_call::Type::ListSecrets.into()), ..SecretCall::default() };
    leader.call_secrets(&list).await.is_err_and(|error| error.to_string().contains("masters.key"))
}

fn is_own_certificate_overdue() -> bool {
    let config = Config::load().unwrap_or_default();
    config
        .certificate()
        .is_some_and(|(own, cas)| CertificateStatus::read(own, cas, None).is_ok_and(|it| it.is_overdue()))
}

/// Returns the agents that an expired certificate keeps from registering, so that they could not be examined.
fn expired_agents(directory: &Path, checked: &[Report]) -> Vec<String> {
    // The directory may have only a policy. If the masters renew certificates, its copies of them mean nothing.
    let authority = Authority::open(directory).ok().filter(|it| it.delegated_validity().is_none());
    let Some(authority) = authority else { return Vec::new() };
    let present: BTreeSet<&str> =
        checked.iter().filter_map(|report| Some(report.status.as_ref()?.name.as_str())).collect();
    authority
        .members()
        .iter()
        .filter(|member| member.role == Role::Agent && !present.contains(member.name.as_str()))
        .filter(|member| authority.certificate_status(member).is_ok_and(|it| it.seconds_left() <= 0))
        .map(|member| format!("agent {}", member.name))
        .collect()
}

/// Prints the findings, and returns whether there are none.
pub(super) async fn check(Check { list: args, job_servers, dir }: &Check) -> Result<bool> {
    let daemons = futures::stream::iter(daemons(&args.master, job_servers).await?);
    let mut checked: Vec<_> = daemons.map(report).buffered(CONCURRENCY).collect().await;
    find_behind(&mut checked, dir.as_deref()).await?;
    if let Some(leader) = checked.first_mut().filter(|leader| leader.status.is_some()) {
        let is_wrong = has_unreadable_secrets(&leader.api).await;
        leader.findings.extend(is_wrong.then_some(WRONG_KEY));
    }
    let expired = dir.as_deref().map(|directory| expired_agents(directory, &checked)).unwrap_or_default();
    let mut all = BTreeMap::<Finding, Vec<&str>>::new();
    if !expired.is_empty() {
        all.insert(EXPIRED, expired.iter().map(String::as_str).collect());
    }
    for Report { name, findings, status, .. } in &checked {
        findings.iter().for_each(|finding| all.entry(*finding).or_default().push(name));
        if let Some(error) = status.as_ref().and_then(|it| it.error.as_ref()).filter(|_| !findings.is_empty())
        {
            note(&plain(&format!("warning: {name} cannot update its security directory: {error}")));
        }
    }
    if is_own_certificate_overdue() {
        all.insert(OWN_EXPIRY, vec!["this client"]);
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
