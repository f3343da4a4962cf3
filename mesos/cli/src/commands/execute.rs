//! `mesos execute`, the equivalent of Apache Mesos' `mesos-execute`.

mod container;
mod flags;
mod package;
mod plan;

use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context as _, bail};
pub(crate) use flags::ExecuteFlags;
use mesos_api::ContentType;
use mesos_api::v1::{FrameworkInfo, TaskId, TaskState};
use mesos_scheduler::{Config, Credential, Running};
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::command_info::uris;
use super::launcher::deadline::{INTERRUPTED, KillDeadline};
use super::launcher::expiry::Expiry;
use super::launcher::waits::Waits;
use super::launcher::{
    KILL_INTERVAL, LIMITS_OMITTED, LaunchEvent, Launcher, Plan, RESCINDED, describe_no_fit, teardown, until,
};
use super::run::framework;
use super::status::{describe, is_last};
use crate::api::Api;
use crate::args::{Login, Master};
use crate::daemon::USAGE;
use crate::os::Interrupts;
use crate::output::{line, note};

const OWNER_LOOKUP_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(1);

/// Maximum time to wait for the master to accept the framework's teardown.
const TEARDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// The grace period that executors give a task without a kill policy.
const DEFAULT_GRACE_PERIOD: Duration = Duration::from_secs(3);

/// Launches the tasks given by the flags and prints each status update. Succeeds only if every task finishes.
pub(crate) async fn execute(flags: ExecuteFlags) -> anyhow::Result<ExitCode> {
    crate::stored_login::keep_fresh().await;
    let mut interrupts = Interrupts::listen()?;
    let mut plan = match plan::plan(&flags) {
        Ok(plan) => plan,
        Err(wrong) => {
            crate::output::error(&wrong);
            return Ok(ExitCode::from(USAGE));
        }
    };
    let deadline = KillDeadline::install(grace_period(&plan), flags.kill_timeout)?;
    if let Some(package) = &flags.package {
        let uri = tokio::select! {
            () = interrupts.next() => return Ok(ExitCode::from(INTERRUPTED)),
            uploaded = package::upload(&flags, package) => uploaded?,
        };
        for command in plan.tasks.iter_mut().filter_map(|task| task.command.as_mut()) {
            command.uris = uris(vec![uri.clone()]);
        }
    }
    let mut open: Vec<TaskId> = plan.tasks.iter().map(|task| task.task_id.clone()).collect();
    let mut waits = Waits::new(master(&flags)?);
    waits.set_role(&flags.role);
    if flags.secret.is_none() && login(&flags).token().is_none() {
        // The leader may be on another machine. The scheduler does not wait for a master that is silent.
        crate::transport::name_master(&master(&flags)?.master);
        let _ = tokio::time::timeout(OWNER_LOOKUP_TIMEOUT, crate::transport::act_as_owner()).await;
    }
    let node = crate::transport::scheduler_node().await?;
    let (launcher, events) = Launcher::new(plan);
    let mut config = Config::new(&flags.master, info(&flags)?);
    config.answer_wait_max = flags.timeout;
    if let (Some(principal), Some(secret)) = (flags.principal.clone(), flags.secret.clone()) {
        config.credential = Some(Credential { principal, secret });
    }
    config.token = login(&flags).token();
    config.content_type = match flags.content_type.as_str() {
        "json" => ContentType::Json,
        _ => ContentType::Protobuf,
    };
    let expiry = Expiry::prepare(&mut config);
    let running = mesos_scheduler::start(&node, config, launcher);
    let expiry = expiry.map(|expiry| expiry.watch(running.driver()));
    if expiry.is_some() {
        // The leader gets each new token once it has had one request.
        let master = master(&flags)?;
        tokio::spawn(async move { Api::master(&master).await?.leader().await.map(drop) });
    }
    let outcome = follow(&flags, &mut open, &mut waits, deadline, &running, events, &mut interrupts).await;
    if let (Err(_), Some(expiry)) = (&outcome, &expiry) {
        expiry.explain_failure();
    }
    if let Err(reason) = teardown(running, TEARDOWN_TIMEOUT).await
        && waits.agent().is_some()
        && !open.is_empty()
    {
        note(&format!(
            "the tasks may still be running because the framework could not be torn down: {reason}"
        ));
    }
    node.shutdown().await;
    outcome
}

/// Returns the longest grace period of the tasks.
fn grace_period(plan: &Plan) -> Duration {
    let periods =
        plan.tasks.iter().map(|task| match task.kill_policy.and_then(|policy| policy.grace_period) {
            Some(period) => Duration::from_nanos(u64::try_from(period.nanoseconds).unwrap_or_default()),
            None => DEFAULT_GRACE_PERIOD,
        });
    periods.max().unwrap_or_default()
}

fn master(flags: &ExecuteFlags) -> anyhow::Result<Master> {
    Ok(Master {
        master: flags.master.parse().map_err(anyhow::Error::msg)?,
        timeout: flags.timeout,
        login: login(flags),
    })
}

fn login(flags: &ExecuteFlags) -> Login {
    Login::new(flags.principal.clone(), flags.secret.clone())
        .with_token(flags.token.clone(), flags.token_file.clone())
}

fn info(flags: &ExecuteFlags) -> anyhow::Result<FrameworkInfo> {
    use mesos_api::v1::framework_info::{Capability, capability};
    let user = crate::config::Config::load().map_err(anyhow::Error::msg)?.user;
    let mut info =
        framework("mesos-execute instance", &flags.role, &user.unwrap_or_else(mesos_os::user_name));
    info.checkpoint = Some(flags.checkpoint);
    // A token names its own principal.
    info.principal = flags.principal.clone().filter(|_| login(flags).token().is_none());
    for name in flags.framework_capabilities.iter().flat_map(|names| names.split(',')) {
        let kind = capability::Type::from_str_name(name.trim())
            .with_context(|| format!("--framework_capabilities: unknown capability '{name}'"))?;
        let capability = Capability { r#type: Some(kind as i32) };
        if !info.capabilities.contains(&capability) {
            info.capabilities.push(capability);
        }
    }
    Ok(info)
}

async fn follow(
    flags: &ExecuteFlags,
    open: &mut Vec<TaskId>,
    waits: &mut Waits,
    mut deadline: KillDeadline,
    running: &Running,
    mut events: mpsc::UnboundedReceiver<LaunchEvent>,
    interrupts: &mut Interrupts,
) -> anyhow::Result<ExitCode> {
    let kill_all = |open: &[TaskId]| {
        open.iter().for_each(|task| running.driver().kill(task.clone(), None, None));
    };
    let mut all_finished = true;
    let mut unavailable = None;
    let mut interrupted = false;
    let mut kill_at = None;
    while !open.is_empty() {
        tokio::select! {
            () = interrupts.next() => {
                if waits.agent().is_none() || interrupted {
                    return Ok(ExitCode::from(INTERRUPTED));
                }
                if unavailable.is_some() {
                    note("the master is unavailable: the tasks will be killed once it is back, unless \
                         --kill_timeout expires first; press Ctrl-C again to exit and leave them running");
                }
                interrupted = true;
                deadline.start();
                kill_at = Some(Instant::now());
            }
            () = until(kill_at) => {
                kill_all(open);
                waits.killing();
                kill_at = Some(Instant::now() + KILL_INTERVAL);
            }
            () = deadline.passed() => {
                let agent = waits.agent().cloned().unwrap_or_default();
                for task in open.iter() {
                    note(&deadline.warning(&format!("task '{task}'"), &agent, "--kill_timeout"));
                }
                return Ok(ExitCode::from(INTERRUPTED));
            }
            text = waits.next() => note(&text),
            item = events.recv() => match item.inspect(|event| waits.observe(event)) {
                Some(LaunchEvent::Unavailable(reason)) => {
                    // Every retry reports a reason; print it only when it changes.
                    if unavailable.as_ref() != Some(&reason) {
                        note(&format!("waiting for a master: {reason}"));
                    }
                    unavailable = Some(reason);
                }
                Some(LaunchEvent::Rejected(text)) => note(&text),
                Some(LaunchEvent::Error(text)) => bail!("the master reported an error: {text}"),
                Some(LaunchEvent::Subscribed(id)) => {
                    unavailable = None;
                    line(&format!("Subscribed with ID {id}"))?;
                }
                Some(LaunchEvent::NoFit { needed, offers }) => {
                    line(&describe_no_fit(&needed, &offers))?;
                }
                Some(LaunchEvent::Launched(agent)) => {
                    for task in open.iter() {
                        line(&format!("Submitted task '{task}' to agent '{agent}'"))?;
                    }
                }
                Some(LaunchEvent::Rescinded) if interrupted => return Ok(ExitCode::from(INTERRUPTED)),
                Some(LaunchEvent::Rescinded) => note(RESCINDED),
                Some(LaunchEvent::LimitsOmitted) => note(LIMITS_OMITTED),
                Some(LaunchEvent::Update(status)) => {
                    let update = describe(&status, &format!(" for task '{}'", status.task_id));
                    line(&format!("Received status update {update}"))?;
                    let state = status.state();
                    if state == TaskState::TaskRunning && kill_at.is_none() {
                        kill_at = flags.kill_after.map(|after| Instant::now() + after);
                    }
                    if is_last(state) {
                        all_finished &= state == TaskState::TaskFinished;
                        open.retain(|task| *task != status.task_id);
                    }
                }
                None => bail!("the connection to the master was closed"),
            },
        }
    }
    Ok(if all_finished { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
