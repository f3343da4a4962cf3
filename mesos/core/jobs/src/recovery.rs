//! Finds out whether the cluster is ahead of the log, which was lost or restored from a backup.
//!
//! A leader reads the master's inventory before it subscribes. Without a framework ID, it looks there for its
//! predecessor's framework. A task with a higher serial number than the log's latest shows that entries are missing.
//! The tasks of such entries are *inherited*: they are never killed for being unknown, and `adoption` adds them to
//! their jobs. The leader of an intact log needs only the IDs of the tasks, which are much faster to read.
//!
//! A new master knows nothing of the tasks on its absent agents. If some stay absent, the leader skips the serial
//! numbers that lost entries could have used, so that it reuses no ID and recognizes such a task later. If the log is
//! known to be behind, it also waits for them: see `awaited`.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::master::response::get_frameworks::Framework;
use mesos_api::v1::master::response::{GetState, GetTasks};
use mesos_api::v1::{self, FrameworkInfo, TaskState, TaskStatus};
use mesos_discovery::FRAMEWORK_LABEL;
use stout::Time;

use crate::adoption::Found;
use crate::inventory::{ClusterView, InventoryError, Scope};
use crate::run::time_of;
use crate::scheduler::Scheduler;
use crate::state::Identity;
use crate::task::{Presence, TaskName};
use crate::update::Verdict;

/// How long after a takeover the search waits for the agents of a new master, which learns of tasks and frameworks
/// only from them.
const ABSENT_AGENTS_WAIT: Duration = Duration::from_secs(15);
/// The same for a log that shows no sign of being behind.
const ABSENT_AGENTS_SHORT_WAIT: Duration = Duration::from_secs(5);

/// The number of skipped ranges of serial numbers that are remembered.
const SKIPPED_RANGES_MAX: usize = 16;

/// More serial numbers than a server uses in a second. A time multiplied by this exceeds those of all earlier tasks.
const SERIALS_PER_SECOND: u64 = 1000;

/// How far the comparison of the log with the master's inventory is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verification {
    /// The leader must not start runs, or subscribe other than as in [`preliminary`](crate::preliminary).
    Pending,
    Done,
}

pub(crate) fn serial_beyond_earlier_tasks(now: Time) -> u64 {
    u64::try_from(now.as_secs()).unwrap_or(0).saturating_mul(SERIALS_PER_SECOND)
}

impl Identity {
    fn owns(&self, task: &v1::Task) -> bool {
        self.framework_id.as_ref() == Some(&task.framework_id.value)
    }

    /// Returns whether an absent agent may show an earlier framework. A new master learns of one only from its tasks.
    pub(crate) fn awaits_predecessor(&self) -> bool {
        self.wait.is_some_and(|wait| !wait.is_behind) || !self.given_up_agents.is_empty()
    }

    /// Returns a serial number that exceeds those of the tasks that lost entries may have launched.
    pub(crate) fn serial_beyond_lost_tasks(&self, now: Time) -> u64 {
        let by_time = serial_beyond_earlier_tasks(now);
        // Numbers that came from a clock that was ahead are not overtaken by the time.
        if self.launches < by_time { by_time } else { self.launches.saturating_add(by_time) }
    }
}

fn all_tasks(lists: GetTasks) -> Vec<v1::Task> {
    let mut tasks = lists.tasks;
    tasks.extend(lists.pending_tasks);
    tasks.extend(lists.unreachable_tasks);
    tasks.extend(lists.completed_tasks);
    tasks
}

impl Scheduler {
    pub(crate) fn verify_log(&mut self) {
        self.verification = Verification::Pending;
        self.inventory.want_at_once(Scope::Everything);
    }

    pub(crate) fn is_checking_log(&self) -> bool {
        let identity = &self.state.identity;
        let is_deferred = self.preliminary.lacks_role() && !self.agenda.has_jobs();
        let is_pending = self.verification == Verification::Pending && !is_deferred;
        is_pending && (identity.may_be_behind() || identity.wait.is_some())
    }

    pub(crate) fn receive_inventory(
        &mut self,
        response: Result<Box<ClusterView>, InventoryError>,
        now: Time,
    ) {
        let Some(sent) = self.inventory.take_request() else { return };
        match response {
            Ok(view) => {
                let ClusterView { state: GetState { get_agents, get_frameworks, get_tasks, .. }, directory } =
                    *view;
                self.inventory.record_agents(get_agents.unwrap_or_default(), directory, sent.at);
                self.quota_charges.retain(|charge| charge.at >= sent.at);
                self.forget_destroyed_volumes(sent.at);
                let frameworks = get_frameworks.unwrap_or_default().frameworks;
                let tasks = all_tasks(get_tasks.unwrap_or_default());
                match sent.scope {
                    Scope::Agents if self.has_news_for_wait(now) || self.has_news_of_given_up_agents() => {
                        self.inventory.want(Scope::Everything);
                    }
                    Scope::Agents if self.may_have_missed_jobs() && !self.misses_agents() => {
                        self.inventory.want(Scope::Everything);
                    }
                    Scope::Agents => {}
                    scope if self.should_wait_for_agents(now) => {
                        self.remember_expected_agents();
                        self.inventory.retry_later(scope, now);
                    }
                    Scope::TaskIds => self.look_for_inherited_tasks(&tasks, now),
                    Scope::Everything => self.compare_with_master(&frameworks, tasks, now),
                }
                if self.verification == Verification::Done {
                    self.find_duplicate_volumes(now);
                }
            }
            Err(error @ (InventoryError::Unavailable(_) | InventoryError::NeedsSubscription)) => {
                if error == InventoryError::NeedsSubscription {
                    self.require_subscription();
                } else if self.subscription.is_up() && self.inventory.unavailability().is_none() {
                    self.step.warn(format!("cannot read the master's inventory; retrying: {error}"));
                }
                self.inventory.record_error(error, sent.at);
                return self.inventory.retry_later(sent.scope, now);
            }
            Err(error @ InventoryError::Unsupported(_)) => {
                if self.verification != Verification::Done {
                    self.step.warn(format!(
                        "cannot read the master's inventory, so tasks and volumes that the log lacks are not found; use \
                         --require_inventory to wait for it instead: {error}"
                    ));
                    self.compare_with_master(&[], Vec::new(), now);
                } else if !self.inventory.is_unsupported() {
                    self.step
                        .warn(format!("cannot read the agents, so disconnections go unnoticed: {error}"));
                }
                self.inventory.record_error(error, sent.at);
            }
        }
        // A role at its quota is offered one agent at a time, and a revival makes the master begin again.
        let awaiting = std::mem::take(&mut self.roles_awaiting_agents);
        self.subscription.revive_again(|role| sent.scope != Scope::Agents || awaiting.contains(role));
        match sent.scope {
            Scope::Agents => self.agenda.wake_for_agents(now),
            Scope::TaskIds | Scope::Everything => self.agenda.wake_all(now),
        }
    }

    /// Accepts the log if it has launched all tasks of its framework, and otherwise asks for their details.
    fn look_for_inherited_tasks(&mut self, tasks: &[v1::Task], now: Time) {
        let identity = &self.state.identity;
        let own = tasks.iter().filter(|task| identity.owns(task));
        let mut names = own.filter_map(|task| TaskName::parse(&task.task_id.value));
        if names.all(|name| identity.has_launched(name.serial)) {
            self.were_agents_absent = self.misses_agents();
            self.finish_verification(now);
        } else {
            self.inventory.want(Scope::Everything);
        }
    }

    fn finish_verification(&mut self, now: Time) {
        let has_framework = self.state.identity.framework_id.is_some();
        if self.verification == Verification::Pending && has_framework && self.inventory.has_expected_agents()
        {
            self.skip_unverified_serials(now);
        }
        self.record_compared_agents();
        self.verification = Verification::Done;
        self.must_publish_all = true;
    }

    fn compare_with_master(&mut self, frameworks: &[Framework], tasks: Vec<v1::Task>, now: Time) {
        let has_taken_over = self.take_over_predecessor(frameworks, &tasks, now);
        self.review_given_up_agents();
        self.find_stranded_tasks(&tasks, now);
        let logged = self.state.identity.clone();
        let own = tasks.into_iter().filter(|task| logged.owns(task));
        let mut found: Vec<_> = own.filter_map(|task| Found::new(task, &self.inventory)).collect();
        self.mark_late_tasks(&mut found);
        let is_behind =
            logged.is_backup || has_taken_over || found.iter().any(|task| logged.is_unaware_of(task.serial));
        // A copy may contain the wait of an earlier restore.
        let is_new_copy = is_behind && !has_taken_over;
        let taken_over = match logged.restored_at {
            Some(restored_at) => time_of(restored_at),
            None if is_new_copy => self.taken_over_at,
            // A log that began empty has all entries about its own runs.
            None if has_taken_over && logged.launches == 0 => Time::EPOCH,
            None => self.restored_at(),
        };
        if is_behind {
            let latest = found.iter().map(|task| task.serial).max().unwrap_or(0);
            self.skip_lost_entries(latest, now);
            for job in self.state.jobs.values_mut().filter(|job| !job.header.is_purged) {
                job.skip_lost_runs(taken_over, now);
                if is_new_copy {
                    job.forget_earlier_comparison();
                }
            }
            self.begin_wait(true, taken_over);
        } else if logged.framework_id.is_none() && self.misses_agents() {
            self.begin_wait(false, taken_over);
        }
        let has_waited = self.review_wait(now);
        self.were_agents_absent = !has_waited && self.misses_agents();
        if has_taken_over && !logged.has_lost_entries() && self.expects_late_tasks() {
            for job in self.state.jobs.values_mut().filter(|job| !job.header.is_purged) {
                job.withdraw_counted_numbers(now);
            }
        }
        let listed = found.iter().map(|found| found.task.id.clone()).collect();
        self.collect_unclaimed(found, &logged);
        if has_waited && self.state.identity.inherited_until > 0 {
            self.claim_tasks(now);
            for job in self.state.jobs.values_mut().filter(|job| !job.header.is_purged) {
                job.distrust_log(&listed, &self.inventory, &self.state.identity, taken_over);
            }
        }
        self.finish_verification(now);
    }

    /// Continues as the framework of a lost log, if there is one. Returns whether there is.
    fn take_over_predecessor(&mut self, frameworks: &[Framework], tasks: &[v1::Task], now: Time) -> bool {
        let identity = &self.state.identity;
        if identity.framework_id.is_some() && !identity.awaits_predecessor() {
            return false;
        }
        let Some(id) = self.predecessor(frameworks, tasks) else { return false };
        if self.state.identity.launches > 0 && self.state.identity.framework_id.is_some() {
            self.step.warn(format!(
                "framework {id} of an earlier job server has returned too late to be taken over; stop its tasks with \
                 'mesos frameworks teardown {id}'"
            ));
            self.state.identity.late_predecessor = Some(id);
            return false;
        }
        self.step.warn(format!("the log has no framework: taking over framework {id} and its tasks"));
        let has_other_id = self.state.identity.framework_id.replace(id).is_some();
        if (has_other_id || self.subscription.is_subscribing()) && !self.preliminary.is_temporary() {
            self.subscription.close("taking over an earlier framework".to_owned(), now);
        }
        true
    }

    fn should_wait_for_agents(&self, now: Time) -> bool {
        let wait =
            if self.state.identity.may_be_behind() { ABSENT_AGENTS_WAIT } else { ABSENT_AGENTS_SHORT_WAIT };
        let is_early = self.verification == Verification::Pending && now < self.taken_over_at + wait;
        is_early && self.inventory.has_expected_agents()
    }

    /// Returns the ID of the abandoned job server with this name and principal. Of several, it returns the one with
    /// the most tasks.
    fn predecessor(&mut self, frameworks: &[Framework], tasks: &[v1::Task]) -> Option<String> {
        let own = &self.framework;
        let is_job_server = |info: &FrameworkInfo| {
            info.labels.iter().flat_map(|labels| &labels.labels).any(|label| label.key == FRAMEWORK_LABEL)
        };
        let namesakes = frameworks.iter().filter(|Framework { framework_info: info, .. }| {
            let is_other = info.id.as_ref().map(|id| &id.value) != self.state.identity.framework_id.as_ref();
            is_other && info.name == own.name && info.principal == own.principal && is_job_server(info)
        });
        // A master may not notice the loss of a machine. No other live server can have this one's address.
        let (abandoned, alive): (Vec<_>, Vec<_>) = namesakes.partition(|framework| {
            !framework.connected
                || own.webui_url.is_some() && framework.framework_info.webui_url == own.webui_url
        });
        let live_tasks = |id: &&v1::FrameworkId| {
            tasks.iter().filter(|task| task.framework_id == **id && !task.state().is_terminal()).count()
        };
        let found = abandoned.iter().filter_map(|it| it.framework_info.id.as_ref()).max_by_key(live_tasks);
        if found.is_none() && !alive.is_empty() {
            self.step.warn(format!(
                "another job server named '{}' is connected to the master; give each its own --framework_name",
                own.name
            ));
        }
        found.map(|id| id.value.clone())
    }

    /// Leaves out the serial numbers that tasks on absent agents have if this log is an old copy.
    fn skip_unverified_serials(&mut self, now: Time) {
        let identity = &mut self.state.identity;
        let last = serial_beyond_earlier_tasks(now);
        if last <= identity.launches {
            return;
        }
        if identity.skipped.len() >= SKIPPED_RANGES_MAX {
            identity.skipped.remove(0);
        }
        identity.skipped.push(identity.launches + 1..=last);
        identity.launches = last;
    }

    /// Continues with serial numbers that no lost entry can have used.
    fn skip_lost_entries(&mut self, latest_serial: u64, now: Time) {
        let identity = &mut self.state.identity;
        identity.launches = latest_serial.max(identity.serial_beyond_lost_tasks(now));
        identity.skipped.clear();
        identity.inherited_until = identity.launches;
        identity.is_backup = false;
        identity.restored_at = None;
        self.inventory.mark_log_incomplete();
        self.step.warn("the cluster is ahead of the log: adopting the tasks that the log lacks".to_owned());
    }

    /// Returns the serial number with which to record an operator's decision, so that it covers all existing tasks.
    pub(crate) fn serial_of_decision(&self, now: Time) -> u64 {
        let identity = &self.state.identity;
        if self.verification == Verification::Pending && identity.is_backup {
            return identity.serial_beyond_lost_tasks(now);
        }
        let may_lack_tasks = self.verification == Verification::Pending || identity.wait.is_some();
        identity.launches.max(if may_lack_tasks { serial_beyond_earlier_tasks(now) } else { 0 })
    }

    /// Sorts the inherited tasks by job. A terminated task that the log has seen end is of no interest to its job.
    fn collect_unclaimed(&mut self, found: Vec<Found>, logged: &Identity) {
        self.unclaimed.clear();
        for task in found.into_iter().filter(|task| task.serial <= self.state.identity.inherited_until) {
            let is_news = match self.state.job(&task.job) {
                None => true,
                Some(job) if job.knows_task(task.key, &task.task.id) => !task.is_live(),
                Some(_) => logged.is_unaware_of(task.serial) || task.is_live(),
            };
            if is_news {
                self.unclaimed.entry(task.job.clone()).or_default().insert(task.serial, task);
            }
        }
    }

    /// A job may have been applied before the tasks were known. If the server or the job's author has a principal, those
    /// of another user may be another team's.
    fn may_claim(&self, name: &str) -> bool {
        let Some(job) = self.state.job(name) else { return false };
        let is_own = |user: String| {
            job.header.versions().any(|version| version.spec.user.as_ref() == Some(&user))
                || self.approved_claims.contains(&(name.to_owned(), user))
        };
        let has_author = job.header.versions().any(|version| version.author.is_some());
        let has_principals = has_author || self.framework.principal.is_some();
        !has_principals || self.inherited_users(name).into_iter().all(is_own)
    }

    /// Hands the inherited tasks to the jobs that exist.
    pub(crate) fn claim_tasks(&mut self, now: Time) {
        let names: Vec<_> = self.unclaimed.keys().filter(|name| self.may_claim(name)).cloned().collect();
        let hold = self.hold();
        let expects_late_tasks = self.expects_late_tasks();
        for name in names {
            let Some(job) = self.state.jobs.get_mut(&name) else { continue };
            let mut tasks = self.unclaimed.remove(&name).unwrap_or_default();
            // A task that cannot be adopted may finish its work.
            let left: BTreeMap<_, _> =
                tasks.extract_if(.., |_, found| job.has_reused_number_of(found)).collect();
            if !left.is_empty() {
                self.unclaimed.insert(name.clone(), left);
            }
            if tasks.is_empty() {
                continue;
            }
            self.step.now = now;
            self.step.is_holding = hold.applies_to(job);
            if expects_late_tasks {
                let latest = tasks.values().map(|found| found.key.run).max().unwrap_or(0);
                job.skip_runs_of_absent_agents(latest, now);
            }
            let inherited_until = self.state.identity.inherited_until;
            job.adopt(tasks.into_values().collect(), inherited_until, &self.inventory, &mut self.step);
            self.agenda.wake(&name, now);
            self.must_publish_all = true;
            self.reconciliation.restart(now);
        }
    }

    /// Decides about a task that no job knows.
    pub(crate) fn judge_unknown_task(&mut self, name: TaskName<'_>, status: &TaskStatus) -> Verdict {
        if let Some(found) = self.unclaimed.get_mut(name.job).and_then(|tasks| tasks.get_mut(&name.serial)) {
            found.status = status.clone();
            self.must_publish_all = true;
            return Verdict::Accept;
        }
        if let Some(job) =
            self.state.jobs.get_mut(name.job).filter(|job| job.has_rival(&status.task_id.value))
        {
            if Presence::of(status) != Presence::Live {
                job.remove_rival(&status.task_id.value);
                self.agenda.wake(name.job, Time::EPOCH);
            }
            return Verdict::Accept;
        }
        if Presence::of(status) != Presence::Live || status.state() == TaskState::TaskKilling {
            return Verdict::Accept;
        }
        let was_given_up = self.state.identity.has_launched(name.serial);
        let cannot_be_adopted = self.inventory.is_unsupported() && self.state.job(name.job).is_some();
        if was_given_up || cannot_be_adopted {
            return Verdict::Kill;
        }
        // Its agent was absent when the inventory was read.
        if !self.inventory.is_unsupported() {
            self.inventory.want(Scope::Everything);
        }
        Verdict::Accept
    }
}
