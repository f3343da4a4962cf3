//! A task of an instance.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::time::Duration;

use mesos_api::v1::{CheckStatusInfo, TaskState, TaskStatus};
use mesos_job_api::spec::is_default;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::files::Delivery;
use crate::instance::Key;
use crate::step::Step;
use crate::tracked::Tracked;

/// The parts of a task's ID: `JOB.INDEX.SERIAL`, followed by `.run-NUMBER` unless it is a service's. An init step
/// or a sidecar adds `.NAME`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TaskName<'a> {
    pub(crate) job: &'a str,
    pub(crate) key: Key,
    /// Increases with each launch of any job.
    pub(crate) serial: u64,
    pub(crate) member: Option<&'a str>,
}

impl<'a> TaskName<'a> {
    pub(crate) fn parse(id: &'a str) -> Option<Self> {
        let mut parts = id.split('.').peekable();
        let job = parts.next()?;
        let index = parts.next()?.parse().ok()?;
        let serial = parts.next()?.parse().ok()?;
        let run = match parts.next_if(|part| part.starts_with("run-")) {
            Some(run) => run.strip_prefix("run-")?.parse().ok()?,
            None => 0,
        };
        Some(Self { job, key: Key { run, index }, serial, member: parts.next() })
    }

    /// Returns the ID of the main task.
    pub(crate) fn id(self) -> String {
        let Self { job, key, serial, .. } = self;
        match key {
            Key { run: 0, index } => format!("{job}.{index}.{serial}"),
            Key { run, index } => format!("{job}.{index}.{serial}.run-{run}"),
        }
    }
}

/// What the log has of a task. Times are not stored, because the next leader has another clock.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct StoredTask {
    pub(crate) id: String,
    pub(crate) agent: String,
    pub(crate) hostname: String,
    /// The agent's IP address.
    pub(crate) address: String,
    /// The agent's value of the attribute in `placement.spread`.
    pub(crate) group: String,
    pub(crate) ports: BTreeMap<String, u16>,
    /// The persistence IDs of its volumes.
    pub(crate) volumes: Vec<String>,
    /// Its scalar resources by name, without the volumes.
    #[serde(default)]
    pub(crate) amounts: BTreeMap<String, f64>,
    /// The revision of its definition, or 0 if it was adopted with an unknown one.
    pub(crate) revision: u64,
    pub(crate) has_health_check: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) has_readiness_check: bool,
    /// Whether it is the main task of a group, whose executor has its ID.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_group: bool,
    /// Whether its statuses tell the digests of its revision.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) resolves_images: bool,
    /// The jobs whose endpoints its files use.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) referenced_jobs: Vec<String>,
    /// Whether it must be replaced because one of those files has changed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) has_outdated_files: bool,
    /// Whether its executor has yet to write the edited files of its revision, or its checks have yet to see them.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) awaits_edit: bool,
    /// Why each of its sidecars that restart alone has exited, until that one has recovered.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) failing_sidecars: BTreeMap<String, String>,
    /// Whether it runs on reserved CPUs or memory, to which quotas do not apply.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_reserved: bool,
    /// Whether its executor has reported `TASK_KILLING` although the job server was not stopping it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_being_killed: bool,
    /// Whether it counted as healthy when it was stopped to make room for its successor.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) makes_room: bool,
    /// When an earlier task of its instance returned, in nanoseconds since the epoch, if this one was unconfirmed then. The
    /// master confirms a task on a disconnected agent too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) contested_at: Option<i64>,
    /// Whether it must move to another agent.
    pub(crate) is_evicted: bool,
    pub(crate) phase: Phase,
}

/// A stored task, with what only the leader knows about it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Task {
    stored: Tracked<StoredTask>,
    #[serde(skip)]
    pub(crate) delivery: Option<Box<Delivery>>,
    /// When it entered the phase, its files were edited, or this leader took over.
    #[serde(skip)]
    pub(crate) since: Time,
    /// When this leader learned that its executor has written the edited files.
    #[serde(skip)]
    pub(crate) edited_at: Option<Time>,
    /// When it last stopped being healthy.
    #[serde(skip)]
    pub(crate) lapsed_at: Option<Time>,
    /// Whether it is a service's task that is not stopping, and its agent was disconnected when the agents were last read.
    /// For a healthy task, it stays set until the agent has had time to report after its return. It is also set while the
    /// agent of a contested task may be disconnected.
    #[serde(skip)]
    pub(crate) is_unreported: bool,
    /// When its agent was last found disconnected, if it was not healthy then.
    #[serde(skip)]
    pub(crate) unreported_at: Option<Time>,
    /// When the master was asked for its state, if there is no response yet.
    #[serde(skip)]
    pub(crate) unconfirmed_since: Option<Time>,
    /// When its agent or the master was found disconnected, if it was still being observed.
    #[serde(skip)]
    pub(crate) disconnected_at: Option<Time>,
    /// Its own ID and those of its members, as far as the master has a request to kill them.
    #[serde(skip)]
    pub(crate) pending_kills: BTreeSet<String>,
    /// Why its latest health check failed.
    #[serde(skip)]
    pub(crate) health_error: Option<String>,
    /// Why clients cannot reach it, as its agent has reported.
    #[serde(skip)]
    pub(crate) dead_port: Option<String>,
    /// Whether its latest readiness check has passed.
    #[serde(skip)]
    pub(crate) is_ready: bool,
    /// Whether launches had already failed on its agent, and no other agent had room.
    #[serde(skip)]
    pub(crate) is_last_resort: bool,
}

/// The variants are part of the stored format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Phase {
    #[default]
    Staging,
    /// It runs, but has not passed its health check yet, or is not ready.
    Starting,
    Healthy,
    Unhealthy,
    /// Removed from discovery, but still serving its clients.
    Draining,
    Killing,
}

/// What a status says about the existence of its task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Presence {
    /// It may be running on a reachable agent.
    Live,
    /// The master cannot reach its agent, or does not know the agent. The task may return.
    Missing,
    Terminated,
}

impl Presence {
    pub(crate) fn of(status: &TaskStatus) -> Self {
        use TaskState::{TaskKilling, TaskRunning, TaskStaging, TaskStarting, TaskUnknown, TaskUnreachable};
        match status.state() {
            TaskStaging | TaskStarting | TaskRunning | TaskKilling => Self::Live,
            TaskUnreachable | TaskUnknown => Self::Missing,
            _ => Self::Terminated,
        }
    }
}

impl Deref for Task {
    type Target = StoredTask;

    fn deref(&self) -> &StoredTask {
        &self.stored
    }
}

impl Task {
    pub(crate) fn new(stored: StoredTask, now: Time) -> Self {
        Self { stored: Tracked::new(stored), since: now, ..Self::default() }
    }

    pub(crate) fn edit(&mut self) -> &mut StoredTask {
        self.stored.edit()
    }

    pub(crate) fn take_change(&mut self) -> bool {
        self.stored.take_change()
    }

    pub(crate) fn is_healthy(&self) -> bool {
        self.phase == Phase::Healthy
    }

    /// Returns whether the current master has confirmed that it is healthy, and is not about to kill it. Only such a
    /// task can justify stopping another.
    pub(crate) fn is_serving(&self) -> bool {
        self.stays_healthy() && self.unconfirmed_since.is_none()
    }

    pub(crate) fn has_served_for(&self, time: Duration, now: Time) -> bool {
        self.is_serving() && self.since + time <= self.disconnected_at.unwrap_or(now)
    }

    pub(crate) fn is_stopping(&self) -> bool {
        matches!(self.phase, Phase::Draining | Phase::Killing)
    }

    /// Returns whether it is healthy, or was a moment ago.
    pub(crate) fn is_known_to_work(&self, settling_time: Duration, now: Time) -> bool {
        let has_just_lapsed = self.lapsed_at.is_some_and(|time| now < time + settling_time);
        !self.is_stopping() && (self.is_healthy() || has_just_lapsed)
    }

    /// Returns whether it is healthy, or may be so again in a moment, as during the election of a leader.
    pub(crate) fn works(&self, settling_time: Duration, now: Time) -> bool {
        let was_just_unreported = self.unreported_at.is_some_and(|time| now < time + settling_time);
        let is_unknown = was_just_unreported || self.unconfirmed_since.is_some();
        self.is_known_to_work(settling_time, now) || is_unknown && !self.is_stopping()
    }

    /// Returns whether it should get clients.
    pub(crate) fn is_discoverable(&self) -> bool {
        self.is_healthy() && self.dead_port.is_none()
    }

    /// Returns what is wrong with its ports, its files or its sidecars.
    pub(crate) fn problem(&self) -> Option<String> {
        let of_sidecar = |(name, cause)| format!("sidecar '{name}' is restarting: {cause}");
        self.dead_port
            .as_deref()
            .or(self.file_error())
            .map(str::to_owned)
            .or_else(|| self.failing_sidecars.first_key_value().map(of_sidecar))
    }

    /// Returns whether it needs no replacement.
    pub(crate) fn is_current(&self, revision: u64) -> bool {
        self.revision == revision && !self.is_evicted && !self.has_outdated_files && !self.is_stopping()
    }

    /// Returns the phase that the status of a live task implies.
    pub(crate) fn phase_after(&self, status: &TaskStatus) -> Phase {
        match (status.state(), status.healthy) {
            _ if self.is_stopping() => self.phase,
            // The executor of a group also reports these for a task that has no container.
            (TaskState::TaskStarting | TaskState::TaskKilling, _)
                if self.is_group && self.phase == Phase::Staging =>
            {
                self.phase
            }
            (TaskState::TaskKilling, _) | (_, Some(false)) => Phase::Unhealthy,
            (TaskState::TaskRunning, Some(true)) => self.phase_of_healthy_task(status),
            (TaskState::TaskRunning, None) if !self.has_health_check => self.phase_of_healthy_task(status),
            (TaskState::TaskStarting | TaskState::TaskRunning, _) if self.phase == Phase::Staging => {
                Phase::Starting
            }
            _ => self.phase,
        }
    }

    fn phase_of_healthy_task(&self, status: &TaskStatus) -> Phase {
        let is_ready = match &status.check_status {
            _ if !self.has_readiness_check => true,
            Some(check) => has_passed(check),
            None => self.is_healthy(),
        };
        if is_ready { Phase::Healthy } else { Phase::Starting }
    }

    pub(crate) fn enter(&mut self, phase: Phase, now: Time) {
        if self.is_healthy() {
            self.lapsed_at = Some(now);
        }
        self.edit().phase = phase;
        self.since = now;
    }

    pub(crate) fn kill(&mut self, step: &mut Step) {
        self.enter(Phase::Killing, step.now);
        step.kill(self.id.as_str().into(), Some(self.agent.as_str().into()));
    }
}

pub(crate) fn has_passed(check: &CheckStatusInfo) -> bool {
    check.command.is_some_and(|command| command.exit_code == Some(0))
        || check.http.is_some_and(|http| (200..400).contains(&http.status_code()))
        || check.tcp.is_some_and(|tcp| tcp.succeeded())
}
