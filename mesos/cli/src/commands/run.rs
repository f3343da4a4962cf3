//! `mesos run`.

mod executor_filter;
mod output;
mod progress;
mod task;
mod volumes;

use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context as _, bail};
use executor_filter::ExecutorFilter;
use futures::stream::{self, StreamExt as _};
use mesos_api::v1::framework_info::{Capability, capability};
use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo, TaskId, TaskInfo, TaskStatus};
use mesos_local::{Cluster, StartError};
use mesos_scheduler::{Config, Running};
use output::{AlreadyReported, Output};
use progress::Progress;
use tokio::sync::mpsc;
use volumes::Volumes;

use super::launcher::deadline::{INTERRUPTED, KillDeadline};
use super::launcher::expiry::{Expiry, FAILOVER_TIMEOUT};
use super::launcher::waits::Waits;
use super::launcher::{
    KILL_INTERVAL, LIMITS_OMITTED, LaunchEvent, Launcher, Plan, RESCINDED, describe_no_fit, teardown,
};
use super::pull_progress;
use super::status::{describe, exit_status, is_command_exit, is_last};
use crate::address::Address;
use crate::api::{Api, RequestError};
use crate::args::{Master, Run};
use crate::leader::Leader;
use crate::os::Interrupts;
use crate::output::{BROKEN_PIPE, Closed, note};
use crate::temporary::Temporary;

/// Maximum time to wait for the master to accept the teardown: normally, and when the user forces an exit.
const TEARDOWN_TIMEOUT: Duration = Duration::from_secs(5);
const FORCED_TEARDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// Maximum time that a blocked standard error delays a forced exit.
const FORCED_REPORT_TIMEOUT: Duration = Duration::from_millis(250);

const REJECTION_RETRY_DELAY: Duration = Duration::from_secs(1);

/// Runs one command as a task, on an existing cluster or a temporary one. The temporary cluster's directory
/// is stored in `directory`, and may be written to until the runtime has shut down.
pub(super) async fn run(args: Run, directory: &mut Option<Temporary>) -> anyhow::Result<ExitCode> {
    let mut interrupts = Interrupts::listen()?;
    let deadline = KillDeadline::install(args.grace_period, args.kill_timeout)?;
    let task = task::task(&args)?;
    if let Some(master) = &args.master {
        return follow(&args, master, task, deadline, &mut interrupts).await.status;
    }
    let mut options = super::local::embedded(directory)?;
    // It keeps other commands out of the image cache until the cluster has stopped.
    let _cache_lock =
        args.image.as_ref().map(|_| super::local::images::enable_for_run(&mut options)).transpose()?;
    let cluster = match Cluster::start_unless(options, interrupts.next()).await {
        Err(StartError::Stopped) => return Ok(ExitCode::from(INTERRUPTED)),
        started => started.context("cannot start a cluster")?,
    };
    // The note matters only if the user has requested a memory limit.
    if args.resources.as_ref().is_some_and(|resources| resources.get_scalar("mem").is_some())
        && let Some(unenforced) = cluster.unenforced().await
    {
        note(&format!("note: this cluster has {unenforced}"));
    }
    let outcome = match format!("http://{}", cluster.master()).parse().map(Leader::At) {
        Ok(master) => follow(&args, &master, task, deadline, &mut interrupts).await,
        Err(problem) => Outcome { status: Err(anyhow::Error::msg(problem)), forced: true },
    };
    match outcome.forced {
        true => cluster.kill().await,
        false => super::local::end(&cluster, &mut interrupts).await,
    }
    outcome.status
}

/// The result of running the task.
struct Outcome {
    status: anyhow::Result<ExitCode>,
    /// Whether to exit without waiting, because the user asked to or the kill has timed out.
    forced: bool,
}

/// Builds the `FrameworkInfo` that `mesos run` and `mesos execute` subscribe with.
pub(super) fn framework(name: &str, role: &str, user: &str) -> FrameworkInfo {
    let capabilities = [
        capability::Type::MultiRole,
        capability::Type::ReservationRefinement,
        capability::Type::PartitionAware,
        capability::Type::TaskKillingState,
    ];
    FrameworkInfo {
        user: user.to_owned(),
        name: name.to_owned(),
        roles: vec![role.to_owned()],
        capabilities: capabilities.map(|kind| Capability { r#type: Some(kind as i32) }).to_vec(),
        hostname: mesos_os::hostname(),
        ..Default::default()
    }
}

/// Finds the leading master and the task's volumes.
async fn connect(args: &Run, leader: &Leader) -> anyhow::Result<(Address, Api, Option<Volumes>)> {
    let master = leader.address(args.timeout).await?;
    let api = Api::new("master", " (--master)", master.clone(), args.timeout).with_credentials(&args.login);
    check_certificate_is_accepted(&api).await?;
    let volumes = Volumes::find(&api, args).await?;
    Ok((master, api, volumes))
}

/// A master that is down is worth waiting for, but one that ends every TLS connection has rejected the certificate.
async fn check_certificate_is_accepted(master: &Api) -> anyhow::Result<()> {
    let rejection = async || {
        let error = master.require_master().await.err()?;
        matches!(error.downcast_ref(), Some(RequestError::NoResponse(_))).then_some(error)
    };
    if !master.may_use_tls() || rejection().await.is_none() {
        return Ok(());
    }
    // It may just have exited.
    tokio::time::sleep(REJECTION_RETRY_DELAY).await;
    rejection().await.map_or(Ok(()), Err)
}

async fn follow(
    args: &Run,
    leader: &Leader,
    task: TaskInfo,
    deadline: KillDeadline,
    interrupts: &mut Interrupts,
) -> Outcome {
    let progress = Progress::new(task.task_id.clone(), args.quiet);
    let mut waits =
        Waits::new(Master { master: leader.clone(), timeout: args.timeout, login: args.login.clone() });
    let mut connecting = std::pin::pin!(connect(args, leader));
    let found = loop {
        tokio::select! {
            found = &mut connecting => break found,
            text = waits.next(), if !args.quiet => progress.info(&text),
            () = interrupts.next() => {
                return Outcome { status: Ok(ExitCode::from(INTERRUPTED)), forced: true };
            }
        }
    };
    let (master, api, volumes) = match found {
        Ok(found) => found,
        Err(error) => return Outcome { status: Err(error), forced: false },
    };
    if args.master.is_some() && args.login.credential().is_none() && args.login.token().is_none() {
        // The leader may be on another machine.
        crate::transport::act_as_owner().await;
    }
    let node = match crate::transport::scheduler_node().await {
        Ok(node) => node,
        Err(error) => return Outcome { status: Err(error), forced: false },
    };
    let task_id = task.task_id.clone();
    let uris = task.command.iter().flat_map(|command| &command.uris).map(|uri| uri.value.clone()).collect();
    let (launcher, events) = Launcher::new(Plan { tasks: vec![task], group: None });
    let launcher = launcher.with_attachments(volumes.as_ref().map(|it| it.attachments.clone()));
    let launcher = if args.master.is_some() { launcher.with_optional_limits(api.clone()) } else { launcher };
    let role = volumes.as_ref().map(|it| it.role.as_str()).or(args.role.as_deref()).unwrap_or("*");
    waits.set_role(role);
    let mut info = framework("mesos run", role, &args.framework_user());
    // A temporary cluster's agent never restarts.
    info.checkpoint = Some(args.master.is_some());
    info.failover_timeout = Some(FAILOVER_TIMEOUT.as_secs_f64());
    let mut config = Config::new(leader.for_scheduler(), info);
    config.answer_wait_max = args.timeout;
    config.credential = args.login.credential();
    config.token = args.login.token();
    let expiry = args.master.as_ref().and_then(|_| Expiry::prepare(&mut config));
    let running = mesos_scheduler::start(&node, config, launcher);
    let expiry = expiry.map(|expiry| expiry.watch(running.driver()));
    let mut follower = Follower {
        progress,
        waits,
        deadline,
        own_cluster: args.master.is_none(),
        has_image: args.image.is_some(),
        timeout: args.timeout,
        grace_period: args.grace_period,
        api,
        master,
        task_id,
        uris,
        framework: None,
        agent: None,
        output: None,
        end: None,
        unavailable: None,
        over: None,
        final_status: None,
        forced: false,
    };
    let mut status = follower.follow(&running, events, volumes.as_ref(), interrupts).await;
    if let (Err(_), Some(expiry)) = (&status, &expiry) {
        expiry.explain_failure();
    }
    let has_failed = !status.as_ref().is_ok_and(|code| *code == ExitCode::SUCCESS);
    match follower.drain(has_failed, interrupts).await {
        Some(code) if status.is_ok() => status = Ok(code),
        _ => {}
    }
    follower.report_final_status(interrupts).await;
    // A temporary cluster that is about to be killed needs no teardown.
    if !(follower.own_cluster && follower.forced) {
        follower.teardown(running).await;
    }
    node.shutdown().await;
    Outcome { status, forced: follower.forced }
}

struct Follower {
    progress: Progress,
    waits: Waits,
    deadline: KillDeadline,
    /// Whether the cluster was started for this command.
    own_cluster: bool,
    has_image: bool,
    timeout: Duration,
    grace_period: Duration,
    master: Address,
    api: Api,
    task_id: TaskId,
    /// The URIs fetched for the task.
    uris: Vec<String>,
    framework: Option<FrameworkId>,
    agent: Option<AgentId>,
    output: Option<Output>,
    /// The exit status to use, set once a kill has been requested.
    end: Option<u8>,
    /// The reason that the master is currently unavailable.
    unavailable: Option<String>,
    /// The task's terminal message, or the framework error that ended monitoring.
    over: Option<String>,
    /// The description of the terminal status update. The update can arrive before the output, which is polled
    /// from the agent, so it is printed only after [`Self::drain`].
    final_status: Option<String>,
    /// Whether to exit without waiting, because the user asked to or the kill has timed out.
    forced: bool,
}

impl Follower {
    /// Monitors the task until it terminates.
    async fn follow(
        &mut self,
        running: &Running,
        mut events: mpsc::UnboundedReceiver<LaunchEvent>,
        volumes: Option<&Volumes>,
        interrupts: &mut Interrupts,
    ) -> anyhow::Result<ExitCode> {
        let mut volume_waits = std::pin::pin!(stream::iter(volumes).flat_map(Volumes::waits));
        let subscribed_by = tokio::time::Instant::now() + self.timeout;
        loop {
            let starting = self.downloading_task();
            tokio::select! {
                () = interrupts.next() => {
                    if self.end.is_some() || self.agent.is_none() {
                        // Discard any remaining output.
                        self.output = None;
                        self.forced = true;
                        return Ok(ExitCode::from(INTERRUPTED));
                    }
                    self.kill(running, INTERRUPTED, "killing the task; press Ctrl-C again to exit immediately");
                    self.warn_if_unavailable();
                }
                () = tokio::time::sleep(KILL_INTERVAL), if self.end.is_some() => {
                    running.driver().kill(self.task_id.clone(), self.agent.clone(), None);
                }
                error = broken(self.output.as_mut()) => self.broken(running, &error),
                () = tokio::time::sleep_until(subscribed_by), if self.framework.is_none() => {
                    let reason = self.unavailable.as_deref().unwrap_or("no response");
                    let wait = stout::duration::format(self.timeout);
                    let hint = if self.own_cluster { "" } else { "; --local runs without a master" };
                    bail!(
                        "the master at {} (--master) did not accept the subscription within {wait} \
                         (--timeout): {reason}{hint}",
                        self.master
                    );
                }
                () = self.deadline.passed() => return Ok(self.give_up()),
                text = self.waits.next(), if !self.progress.is_quiet() => self.progress.info(&text),
                Some(text) = volume_waits.next(), if self.agent.is_none() && self.framework.is_some() => {
                    self.waits.volume_in_use();
                    self.progress.waiting(text);
                }
                text = pull_progress::next(&self.api, starting.as_ref()) => self.progress.info_once(text),
                item = events.recv() => match item {
                    Some(item) => if let Some(code) = self.handle_event(item)? {
                        return Ok(code);
                    },
                    None => bail!("the connection to the master was closed"),
                },
            }
        }
    }

    /// Returns the task while it may be waiting for a download whose progress is wanted.
    fn downloading_task(&self) -> Option<pull_progress::Task> {
        let has_downloads = self.has_image || !self.uris.is_empty();
        if !has_downloads || self.output.is_some() || self.progress.is_quiet() {
            return None;
        }
        Some(pull_progress::Task {
            agent_id: self.agent.clone()?.value,
            framework_id: self.framework.clone()?.value,
            task_id: self.task_id.value.clone(),
        })
    }

    /// Handles a scheduler event. Returns the exit status once the task has terminated.
    fn handle_event(&mut self, events: LaunchEvent) -> anyhow::Result<Option<ExitCode>> {
        self.waits.observe(&events);
        match events {
            LaunchEvent::Unavailable(reason) => {
                self.progress.info_once(format!("waiting for a master: {reason}"));
                let before = self.unavailable.replace(reason);
                if self.end.is_some() && before.is_none() {
                    self.warn_if_unavailable();
                }
            }
            LaunchEvent::Rejected(text) => self.progress.info(&text),
            LaunchEvent::Error(text) => {
                self.over = Some(text.clone());
                bail!("the master reported an error: {text}");
            }
            LaunchEvent::Subscribed(id) => {
                self.framework = Some(id);
                self.unavailable = None;
            }
            LaunchEvent::NoFit { needed, offers } if self.own_cluster => bail!(
                "the task needs {needed} (--resources), but a local cluster on this machine has {}",
                offers.join(", or ")
            ),
            LaunchEvent::NoFit { needed, offers } => {
                let cause = describe_no_fit(&needed, &offers);
                self.progress.waiting(format!("waiting for an offer that fits: {cause}"));
            }
            LaunchEvent::Launched(agent) => self.agent = Some(agent),
            LaunchEvent::LimitsOmitted => self.progress.info(LIMITS_OMITTED),
            LaunchEvent::Rescinded => {
                self.agent = None;
                if let Some(status) = self.end {
                    return Ok(Some(ExitCode::from(status)));
                }
                self.progress.info(RESCINDED);
            }
            LaunchEvent::Update(status) => return Ok(self.update(&status)),
        }
        Ok(None)
    }

    /// Kills the task and records `status` as the exit status of this command.
    fn kill(&mut self, running: &Running, status: u8, why: &str) {
        self.end = Some(status);
        self.deadline.start();
        self.waits.killing();
        // The message comes second, because it blocks if nothing reads standard error.
        running.driver().kill(self.task_id.clone(), self.agent.clone(), None);
        self.progress.info(why);
    }

    /// Stops waiting for a kill that has timed out, and returns the exit status.
    fn give_up(&mut self) -> ExitCode {
        if let Some(agent) = &self.agent {
            self.progress.warn(&self.deadline.warning("the task", agent, "--kill-timeout"));
        }
        self.output = None;
        self.forced = true;
        ExitCode::from(self.end.unwrap_or(INTERRUPTED))
    }

    /// Warns that a requested kill is delayed, if the master is unavailable.
    fn warn_if_unavailable(&self) {
        if let Some(reason) = &self.unavailable {
            self.progress.warn(&format!(
                "the master at {} is unavailable ({reason}): the task will be killed once it is back, \
                 unless --kill-timeout expires first; press Ctrl-C again to exit and leave the task running",
                self.master
            ));
        }
    }

    /// Handles a failure to copy the output. If the output cannot be written, kills the task, like a broken
    /// pipe would.
    fn broken(&mut self, running: &Running, error: &anyhow::Error) {
        match unwritable(error) {
            Some(status) if self.end.is_none() => {
                let why = format!("{error:#}: killing the task");
                self.kill(running, status, &why);
                // By convention, a broken pipe is not reported.
                if status != BROKEN_PIPE && self.progress.is_quiet() {
                    self.progress.warn(&why);
                }
            }
            Some(_) => {}
            None => note(&format!("can no longer read the task's output: {error:#}")),
        }
    }

    /// Reports a status update. Returns the exit status once the task has terminated.
    fn update(&mut self, status: &TaskStatus) -> Option<ExitCode> {
        if status.task_id != self.task_id {
            return None;
        }
        if self.output.is_none() && status.agent_id.is_some() {
            let (framework, agent) = (self.framework.clone()?, self.agent.clone()?);
            let filter = ExecutorFilter::new(&self.task_id, &self.uris, self.grace_period);
            self.output = Some(Output::start(self.api.clone(), agent, framework, &self.task_id, filter));
        }
        if !is_last(status.state()) {
            self.progress.info(&describe(status, ""));
            return None;
        }
        let is_unexpected = self.end.is_none() && !is_command_exit(status);
        if is_unexpected || !self.progress.is_quiet() {
            self.final_status = Some(describe(status, ""));
        }
        self.over = Some(status.message().to_owned());
        let code = exit_status(status);
        // A command that handles the interrupt and exits by itself keeps its own status; one whose output was
        // lost does not.
        let kill_status = self.end.filter(|end| *end != INTERRUPTED || code == 1 || code > 128);
        Some(ExitCode::from(kill_status.unwrap_or(code)))
    }

    /// Waits for the remaining output of a terminated task. Returns an exit status if not all of it was
    /// copied.
    async fn drain(&mut self, has_failed: bool, interrupts: &mut Interrupts) -> Option<ExitCode> {
        let output = self.output.take()?;
        tokio::select! {
            drained = output.drain(self.over.as_deref().unwrap_or_default(), has_failed) => {
                let error = drained.err()?;
                if !error.is::<Closed>() && !error.is::<AlreadyReported>() {
                    note(&format!("failed to copy all of the task's output: {error:#}"));
                }
                Some(ExitCode::from(unwritable(&error).or(self.end).unwrap_or(1)))
            }
            () = self.deadline.passed() => {
                self.progress.warn("the rest of the task's output was not copied in time (--kill-timeout)");
                self.forced = true;
                Some(ExitCode::from(self.end.unwrap_or(INTERRUPTED)))
            }
            () = interrupts.next() => {
                self.forced = true;
                Some(ExitCode::from(INTERRUPTED))
            }
        }
    }

    /// Prints the terminal status update. The task's output may have filled the pipe, so the write can block.
    async fn report_final_status(&mut self, interrupts: &mut Interrupts) {
        let Some(text) = self.final_status.take() else { return };
        let progress = self.progress.clone();
        let printed = libprocess::run_blocking(move || progress.warn(&text));
        tokio::select! {
            _ = printed => {}
            () = tokio::time::sleep(FORCED_REPORT_TIMEOUT), if self.forced => {}
            () = interrupts.next() => self.forced = true,
        }
    }

    /// Tears down the framework, and warns if the task is left running.
    async fn teardown(&self, running: Running) {
        let timeout = if self.forced { FORCED_TEARDOWN_TIMEOUT } else { TEARDOWN_TIMEOUT };
        let Err(reason) = teardown(running, timeout).await else { return };
        if self.over.is_some() || self.agent.is_none() {
            return;
        }
        let framework = self.framework.as_ref().map(ToString::to_string).unwrap_or_default();
        self.progress.warn(&format!(
            "the task is left running because the framework could not be torn down ({reason}). If the \
             master only lost the connection, it kills the task after {}; if it has restarted, it never \
             does. To kill the task once the master is back: curl -d frameworkId={framework} {}",
            stout::duration::format(FAILOVER_TIMEOUT),
            self.master.url("/master/teardown")
        ));
    }
}

/// Returns the exit status for an error writing the output, or `None` for any other error.
fn unwritable(error: &anyhow::Error) -> Option<u8> {
    match error {
        error if error.is::<Closed>() => Some(BROKEN_PIPE),
        error if error.is::<std::io::Error>() => Some(1),
        _ => None,
    }
}

/// Resolves with the error once copying the task's output fails.
async fn broken(output: Option<&mut Output>) -> anyhow::Error {
    match output {
        Some(output) => output.broken().await,
        None => std::future::pending().await,
    }
}
