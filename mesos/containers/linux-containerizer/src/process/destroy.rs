//! Container destruction.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Node};
use mesos_api::v1;
use mesos_containerizer_api::Id;
use mesos_linux::cgroups::Cgroup;
use mesos_os::shortage;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stout::proc;
use tokio::time::{Instant, timeout};
use tracing::{info, warn};

use super::signal::urgently;
use super::{Container, ContainerizerProcess, HelperState, Stage, State, Terminated};
use crate::ancestry::Scanner;
use crate::isolation::Isolation;
use crate::isolator::Subject;
use crate::runtime::{ContainerDir, Progress, TerminationRecord};
use crate::watch::{self, Identity};
use crate::{ContainerError, ContainerState, Termination, sandbox};

/// How long to wait for the helper to exit before killing its descendants again.
const KILL_INTERVAL: Duration = Duration::from_millis(50);

/// The maximum number of retained standalone container terminations.
const STANDALONE_TERMINATED_MAX: usize = 1000;

/// The maximum number of removed containers whose exceeded limits are remembered.
const LIMITED_MAX: usize = 100;

/// How long to wait for the helper to exit after it has been killed.
const HELPER_EXIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The wait before a step is repeated that has failed for lack of processes or file descriptors.
const SHORTAGE_RETRY_WAIT: Duration = Duration::from_secs(1);

/// How long a termination waits for the removal of the root filesystem, whose disk may be stalled.
const ROOTFS_REMOVAL_WAIT: Duration = Duration::from_secs(10);

impl ContainerizerProcess {
    pub(crate) fn destroy(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
        cause: Option<Termination>,
    ) -> Future<Option<Termination>> {
        let termination = self.wait(id);
        if let Ok(id) = Id::new(id)
            && let Some(container) = self.containers.get_mut(&id)
        {
            if container.cause.is_none() && !container.is_destroying() {
                container.cause = cause;
            }
            self.begin_destroy(cx, &id);
        }
        termination
    }

    /// Destroys a container that exceeded a limit. The cause is recorded even if the container has just
    /// exited because of it.
    pub(super) fn destroy_limited(&mut self, cx: &mut Context<Self>, id: &Id, cause: Termination) {
        let Some(container) = self.containers.get_mut(id) else { return };
        info!(container = %id, message = cause.message, "container exceeded a resource limit");
        container.cause.get_or_insert(cause);
        self.begin_destroy(cx, id);
    }

    /// Starts destroying a container, unless that is already in progress.
    pub(super) fn begin_destroy(&mut self, cx: &mut Context<Self>, id: &Id) {
        let Some(container) = self.containers.get_mut(id) else { return };
        container.timeline.enter(ContainerState::Destroying, cx.now());
        drop(container.alive.take());
        let destroying = |launch| State::Destroying { stage: Stage::Waiting, launch };
        match std::mem::replace(&mut container.state, destroying(None)) {
            State::Launching(promise) => {
                let error = ContainerError::Destroyed { id: id.to_string() };
                container.state = destroying(Some((promise, error)));
            }
            State::Running => info!(container = %id, "destroying container"),
            state @ State::Destroying { .. } => container.state = state,
        }
        if container.helper == HelperState::Starting
            && let Some(provisioner) = &self.options.provisioner
        {
            // Cancel any image pull instead of waiting for it.
            drop(provisioner.destroy(&id.to_wire()));
        }
        self.advance(cx, id);
    }

    /// Takes the next step in destroying a container: first its nested containers, then its processes, then
    /// its files.
    pub(super) fn advance(&mut self, cx: &mut Context<Self>, id: &Id) {
        let subtree = id.subtree(&self.containers).map(|(other, _)| other);
        let children: Vec<Id> =
            subtree.filter(|other| other.parent().as_ref() == Some(id)).cloned().collect();
        let Some(container) = self.containers.get_mut(id) else { return };
        let State::Destroying { stage, launch } = &mut container.state else { return };
        if !children.is_empty() {
            for child in children {
                if self.containers.get(&child).is_some_and(|child| !child.is_destroying()) {
                    self.begin_destroy(cx, &child);
                }
            }
            return;
        }
        match (container.helper, *stage) {
            (HelperState::Alive(helper), Stage::Waiting) => {
                *stage = Stage::Killing;
                let scanner = Arc::clone(&self.scanner);
                let cgroup = self.options.isolation.launcher_cgroup(id, &container.record);
                let (id, destroy_timeout) = (id.clone(), self.options.destroy_timeout);
                let members = Arc::new(ContainerProcesses { helper, cgroup, scanner });
                cx.run(members.end(destroy_timeout), move |p, cx, terminated| p.killed(cx, &id, terminated));
            }
            (HelperState::Gone, Stage::Waiting | Stage::Killing) => {
                *stage = Stage::Finishing;
                let (cause, record) = (container.cause.clone(), container.record.clone());
                let finish = Cleanup {
                    subject: Subject::new(&self.runtime, id, record),
                    isolation: self.options.isolation.clone(),
                    scanner: Arc::clone(&self.scanner),
                    destroy_timeout: self.options.destroy_timeout,
                    cause,
                    termination: None,
                    keep: (!id.is_root() || container.record.standalone) && launch.is_none(),
                    problem: launch.as_ref().map(|(_, error)| error.to_string()),
                };
                let id = id.clone();
                let (done, provisioner) = (finish.run(cx.node().clone()), self.options.provisioner.clone());
                let end = async move {
                    let mut finished = done.await?;
                    if let Some(provisioner) = provisioner {
                        match timeout(ROOTFS_REMOVAL_WAIT, provisioner.destroy(&id.to_wire())).await {
                            Ok(Ok(_)) => {}
                            Ok(Err(error)) => finished.add_problem(error.to_string()),
                            Err(_) => warn!(container = %id, "the root filesystem is still being removed"),
                        }
                    }
                    Some((id, finished))
                };
                cx.run(end, |p, cx, terminated| {
                    if let Some((id, finished)) = terminated {
                        p.finished(cx, &id, finished);
                    }
                });
            }
            (HelperState::Starting, _)
            | (HelperState::Alive(_), _)
            | (HelperState::Gone, Stage::Finishing) => {}
        }
    }

    /// Handles the exit of a container's helper.
    pub(super) fn exited(&mut self, cx: &mut Context<Self>, id: &Id) {
        let Some(container) = self.containers.get_mut(id) else { return };
        container.helper = HelperState::Gone;
        // During a launch, the helper's response is still in flight.
        if !matches!(container.state, State::Launching(_)) {
            self.begin_destroy(cx, id);
        }
    }

    fn killed(&mut self, cx: &mut Context<Self>, id: &Id, terminated: bool) {
        let Some(container) = self.containers.get_mut(id) else { return };
        let Container { helper: HelperState::Alive(_), state: State::Destroying { stage, .. }, .. } =
            container
        else {
            return;
        };
        if terminated {
            // The watch that was started with the helper reports its exit.
            return;
        }
        warn!(container = %id, "failed to kill the container's processes");
        *stage = Stage::Waiting;
        let problem = "its processes did not exit after SIGKILL".to_owned();
        for waiter in std::mem::take(&mut container.waiters) {
            waiter.fail(ContainerError::DestroyFailed { id: id.to_string(), problem: problem.clone() });
        }
        self.count_destroy_error();
        let again = id.clone();
        cx.delay(self.options.destroy_timeout, move |p, cx| p.advance(cx, &again));
    }

    fn finished(&mut self, cx: &mut Context<Self>, id: &Id, finished: CleanupResult) {
        let Some(container) = self.containers.remove(id) else { return };
        let CleanupResult { termination, problem } = finished;
        if let Some(problem) = problem {
            warn!(container = %id, problem, "container cleanup was incomplete");
            self.count_destroy_error();
        }
        info!(
            container = %id, status = termination.status, message = termination.message,
            "container terminated"
        );
        self.limited.retain(|(other, _)| other != id);
        if !termination.limited_resources.is_empty() {
            if self.limited.len() == LIMITED_MAX {
                self.limited.pop_front();
            }
            self.limited.push_back((id.clone(), termination.clone()));
        }
        let terminated = container.end(id, &termination);
        let failed = match container.state {
            State::Destroying { launch: Some((promise, error)), .. } => {
                promise.fail(error);
                true
            }
            _ => false,
        };
        if id.is_root() {
            self.terminated.retain(|other, _| !other.is_within(id));
        }
        if let (false, Some(terminated)) = (failed, terminated) {
            self.retain_termination(cx, id, terminated);
        }
        for waiter in container.waiters {
            waiter.set(Some(termination.clone()));
        }
        container.update.fail_pending(id);
        if let Some(parent) = id.parent() {
            self.advance(cx, &parent);
        }
    }

    /// Retains a container's termination for later waits.
    fn retain_termination(&mut self, cx: &mut Context<Self>, id: &Id, terminated: Terminated) {
        if terminated.standalone.is_some() {
            self.standalone_terminated.retain(|other| other != id);
            self.standalone_terminated.push_back(id.clone());
        }
        self.terminated.insert(id.clone(), terminated);
        self.evict_oldest(cx);
    }

    /// Evicts the oldest standalone container terminations over the limit. Their sandboxes stay until they
    /// expire.
    fn evict_oldest(&mut self, cx: &mut Context<Self>) {
        while self.standalone_terminated.len() > STANDALONE_TERMINATED_MAX {
            let Some(id) = self.standalone_terminated.pop_front() else { return };
            // Skip containers that have been relaunched.
            if self.containers.contains_key(&id) || self.terminated.remove(&id).is_none() {
                continue;
            }
            let directory = self.runtime.container(&id);
            cx.run_blocking(
                move || directory.remove(),
                move |_, _, removed| {
                    if let Err(error) = removed {
                        warn!(container = %id, %error, "failed to remove the container's runtime directory");
                    }
                },
            );
        }
    }

    pub(super) fn count_destroy_error(&self) {
        if let Some(metrics) = &self.metrics {
            metrics.destroy_errors.inc();
        }
    }
}

impl Container {
    /// Returns the termination to retain, if a caller may still ask for it.
    fn end(&self, id: &Id, termination: &Termination) -> Option<Terminated> {
        let end = |parent, standalone, once| Terminated {
            termination: termination.clone(),
            parent,
            standalone,
            once,
        };
        if !id.is_root() {
            let parent = self.log_directory.parent().and_then(|containers| containers.parent());
            return Some(end(parent.map(PathBuf::from), None, false));
        }
        if self.record.standalone {
            return Some(end(None, Some(self.record.directory.clone()), false));
        }
        self.awaited.then(|| end(None, None, true))
    }
}

/// The processes of a container that is being destroyed.
struct ContainerProcesses {
    helper: Identity,
    /// The cgroup, if any, that holds all of them except the helper.
    cgroup: Option<Cgroup>,
    scanner: Arc<Scanner>,
}

impl ContainerProcesses {
    /// Kills the helper's descendants until the helper exits, and kills the helper too after `destroy_timeout`.
    /// Returns `false` if it still does not exit.
    async fn end(self: Arc<Self>, destroy_timeout: Duration) -> bool {
        let helper = self.helper;
        let mut deadline = Instant::now() + destroy_timeout;
        while Instant::now() < deadline {
            if shortage::lacks_descriptors() {
                // The processes cannot be found, so their time has not begun.
                deadline = Instant::now() + destroy_timeout;
            }
            Arc::clone(&self).signal().await;
            if timeout(KILL_INTERVAL, watch::exited(helper)).await.is_ok() {
                return true;
            }
        }
        if helper.is_alive() {
            // The helper may have exited in the meantime.
            let _ = kill(Pid::from_raw(helper.pid as i32), Signal::SIGKILL);
        }
        self.signal().await;
        timeout(HELPER_EXIT_TIMEOUT, watch::exited(helper)).await.is_ok()
    }

    async fn signal(self: Arc<Self>) {
        let signalled = urgently(move || {
            if !self.helper.is_alive() {
                return Ok(());
            }
            if let Some(cgroup) = &self.cgroup {
                // The cgroup is empty until the first process has joined it.
                if cgroup.is_empty().is_ok_and(|empty| !empty) {
                    return cgroup.kill().map_err(|error| error.to_string());
                }
            }
            let signalled = self.scanner.signal_descendants(self.helper.pid, Signal::SIGKILL);
            signalled.map(drop).map_err(|error| error.to_string())
        });
        if let Some(Err(error)) = signalled.await {
            warn!(%error, "failed to signal the container's processes");
        }
    }
}

/// The remaining cleanup after a container's processes have exited.
struct Cleanup {
    subject: Subject,
    isolation: Isolation,
    scanner: Arc<Scanner>,
    /// The timeout for destroying its cgroups.
    destroy_timeout: Duration,
    cause: Option<Termination>,
    /// The termination, once an attempt has determined it. Some of its evidence is gone after that.
    termination: Option<Termination>,
    /// Whether the termination must outlive the container.
    keep: bool,
    /// The launch error, if any.
    problem: Option<String>,
}

struct CleanupResult {
    termination: Termination,
    problem: Option<String>,
}

impl CleanupResult {
    fn add_problem(&mut self, problem: String) {
        self.problem = Some(match self.problem.take() {
            Some(others) => format!("{others}; {problem}"),
            None => problem,
        });
    }
}

impl Cleanup {
    /// Repeats the cleanup for as long as it fails in a shortage. Returns `None` if the node shuts down.
    async fn run(mut self, node: Node) -> Option<CleanupResult> {
        loop {
            let (finished, cleanup) = node.run_blocking(move || (self.attempt(), self)).await.ok()?;
            if finished.is_some() {
                return finished;
            }
            self = cleanup;
            tokio::time::sleep(SHORTAGE_RETRY_WAIT).await;
        }
    }

    /// Returns `None` if the cleanup has to wait for processes or file descriptors.
    fn attempt(&mut self) -> Option<CleanupResult> {
        if shortage::lacks_descriptors() {
            return None;
        }
        let mut problems = Vec::new();
        let termination = self.termination.take().unwrap_or_else(|| self.read_termination(&mut problems));
        problems.extend(self.isolation.cleanup(&self.subject, self.destroy_timeout));
        if !problems.is_empty() && shortage::is_exhausted() {
            self.termination = Some(termination);
            return None;
        }
        if self.subject.record.standalone {
            sandbox::touch(&self.subject.record.directory);
        }
        let done = if self.keep {
            // The file may contain secrets. It may also never have been written.
            let _ = std::fs::remove_file(self.subject.directory.file(ContainerDir::LAUNCH_INFO));
            self.subject
                .directory
                .write_json(ContainerDir::TERMINATION, &TerminationRecord::from(&termination))
        } else {
            self.subject.directory.remove()
        };
        problems.extend(done.err().map(|error| error.to_string()));
        Some(CleanupResult { termination, problem: (!problems.is_empty()).then(|| problems.join("; ")) })
    }

    fn read_termination(&self, problems: &mut Vec<String>) -> Termination {
        // If the status is unreadable, assume that the command may have run.
        let progress = self.subject.directory.progress().unwrap_or_else(|error| {
            problems.push(error.to_string());
            Progress::Begun
        });
        let status = progress.status();
        let message = self.problem.clone().or_else(|| {
            self.subject.directory.read(ContainerDir::MESSAGE).unwrap_or_else(|error| {
                problems.push(error.to_string());
                None
            })
        });
        if status.is_none() {
            problems.extend(self.kill_strays());
        }
        // Nested containers share their root's limits, so attribute a limitation only to those that were
        // killed.
        let killed = status.is_none_or(|status| [9, 137 << 8].contains(&status));
        let limited =
            || self.isolation.limitation(&self.subject).filter(|_| killed || self.subject.id.is_root());
        match (self.cause.clone().or_else(limited), message) {
            (Some(cause), _) => Termination { status, ..cause },
            (None, Some(message)) => Termination {
                status,
                state: Some(v1::TaskState::TaskFailed),
                reason: Some(v1::task_status::Reason::ContainerLaunchFailed),
                message: Some(message),
                ..Termination::default()
            },
            (None, None) => {
                let message = match progress {
                    Progress::NotBegun => Some("the agent exited before starting the container's command"),
                    Progress::Begun => Some("the exit status of the container's command is unknown"),
                    Progress::Exited(_) => None,
                };
                let never_ran = progress == Progress::NotBegun;
                Termination {
                    status,
                    message: message.map(str::to_owned),
                    never_ran,
                    ..Termination::default()
                }
            }
        }
    }

    /// Kills the processes left by a helper that was itself killed, finding them by session ID.
    fn kill_strays(&self) -> Option<String> {
        let number = |name| self.subject.directory.read_number::<u32>(name).ok().flatten();
        let sessions: Vec<u32> =
            [number(ContainerDir::PID), number(ContainerDir::COMMAND_PID)].into_iter().flatten().collect();
        if sessions.is_empty() {
            return None;
        }
        let mut list = || Ok(self.scanner.scan(std::time::Instant::now())?.all().cloned().collect());
        // No process has this pid, so only the sessions match.
        let signalled = proc::signal_tree_among(&mut list, u32::MAX, &sessions, Signal::SIGKILL);
        signalled.err().map(|error| error.to_string())
    }
}
