//! Sends endpoints to the executors that render them into files, and replaces the tasks that cannot reload a file.
//!
//! Nothing about a delivery is stored. A new leader sends all endpoints again, and each executor reports what it has.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use mesos_api::v1::scheduler::{Call, call};
use mesos_job_api::spec::Spec;
use mesos_task_options::messages::{EDITED_FILES, Edit, OWN_INSTANCES, Report, Service, ServiceTask};
use stout::{Backoff, Time};

use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::state::Entry;
use crate::step::Step;
use crate::task::{Phase, StoredTask, Task, TaskName};
use crate::update::truncated;

const RETRY_DELAY: Duration = Duration::from_secs(2);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(30);
/// A task is replaced once its files have not changed for a while, because an update changes endpoints many times.
const QUIET_TIME: Duration = Duration::from_secs(5);
const RESTART_DELAY_MAX: Duration = Duration::from_secs(60);

/// What the executor of a task has, and has been sent.
#[derive(Clone, Debug, Default)]
pub(crate) struct Delivery {
    report: Option<Report>,
    /// The hash of each job's endpoints in the latest message.
    sent: BTreeMap<String, u64>,
    retry_at: Time,
    attempts: u32,
    restart: Option<PendingRestart>,
}

#[derive(Clone, Copy, Debug)]
struct PendingRestart {
    quiet_at: Time,
    deadline: Time,
}

/// The endpoints of a job, or its templates, as a message.
#[derive(Debug)]
pub(crate) struct Encoded {
    hash: u64,
    data: Vec<u8>,
}

impl Encoded {
    fn of(name: &str, job: Option<&Job>) -> Self {
        let mut tasks = Vec::new();
        for (key, task) in job.into_iter().flat_map(Job::discoverable_tasks) {
            let StoredTask { id, address, ports, .. } = &**task;
            tasks.push(ServiceTask {
                instance: key.index,
                task_id: id.clone(),
                host: address.clone(),
                ports: ports.clone(),
            });
        }
        Self::of_tasks(name, tasks)
    }

    fn of_tasks(name: &str, tasks: Vec<ServiceTask>) -> Self {
        let hash = hash_of(&tasks);
        Self { hash, data: Service { job: name.to_owned(), hash, tasks }.encode() }
    }

    pub(crate) fn of_templates(spec: &Spec) -> Self {
        let editable = spec.files.iter().filter(|file| file.is_editable());
        let templates =
            editable.map(|file| (file.path.clone(), file.template.clone().unwrap_or_default())).collect();
        let hash = hash_of(&templates);
        Self { hash, data: Edit { hash, templates }.encode() }
    }
}

fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// All that the executors of one job may need.
struct Messages<'a> {
    endpoints: &'a BTreeMap<String, Encoded>,
    peers: Option<Encoded>,
    edits: BTreeMap<u64, Encoded>,
}

impl<'a> Messages<'a> {
    fn new(job: &Job, endpoints: &'a BTreeMap<String, Encoded>) -> Self {
        let peers = if job.tasks().any(|task| task.uses(OWN_INSTANCES)) { job.peers() } else { None };
        Self {
            endpoints,
            peers: peers.map(|tasks| Encoded::of_tasks(OWN_INSTANCES, tasks)),
            edits: job.encode_edits(),
        }
    }

    fn get(&self, name: &str, task: &Task) -> Option<&Encoded> {
        match name {
            OWN_INSTANCES => self.peers.as_ref(),
            EDITED_FILES => self.edits.get(&task.revision),
            job => self.endpoints.get(job),
        }
    }
}

impl Delivery {
    fn is_confirmed(&self, name: &str, hash: u64) -> bool {
        // An earlier message may still replace what the executor has reported.
        let is_latest = self.sent.get(name).is_none_or(|sent| *sent == hash);
        is_latest && self.report.as_ref().is_some_and(|report| report.hashes.get(name) == Some(&hash))
    }
}

impl Task {
    pub(crate) fn uses(&self, name: &str) -> bool {
        self.referenced_jobs.iter().any(|used| used == name)
    }

    pub(crate) fn has_received(&self, name: &str, message: &Encoded) -> bool {
        self.delivery.as_ref().is_some_and(|delivery| delivery.is_confirmed(name, message.hash))
    }

    /// Returns why one of its files is not current.
    pub(crate) fn file_error(&self) -> Option<&str> {
        self.delivery.as_ref()?.report.as_ref()?.error.as_deref()
    }

    fn receive(&mut self, mut report: Report, now: Time) {
        report.hashes.retain(|job, _| self.referenced_jobs.contains(job));
        report.error = report.error.map(|error| truncated(&error).to_owned());
        let delivery = self.delivery.get_or_insert_default();
        let is_news = delivery.report.as_ref().is_none_or(|last| last.hashes != report.hashes);
        if delivery.report.is_none() {
            // The messages so far may have preceded the executor.
            delivery.sent.clear();
        }
        let quiet_at = now + QUIET_TIME;
        delivery.restart = match delivery.restart {
            _ if !report.needs_restart => None,
            None => Some(PendingRestart { quiet_at, deadline: now + RESTART_DELAY_MAX }),
            Some(pending) if is_news => Some(PendingRestart { quiet_at, ..pending }),
            unchanged => unchanged,
        };
        delivery.report = Some(report);
    }

    fn deliver(&mut self, messages: &Messages<'_>, step: &mut Step) {
        let mut delivery = self.delivery.take().unwrap_or_default();
        self.send_outdated(&mut delivery, messages, step);
        self.delivery = Some(delivery);
    }

    fn send_outdated(&self, delivery: &mut Delivery, messages: &Messages<'_>, step: &mut Step) {
        let started_by = self.since + RETRY_DELAY;
        if delivery.report.is_none() && self.phase == Phase::Staging && step.now < started_by {
            // A new executor asks by itself.
            return step.wake_at(started_by);
        }
        let is_overdue = delivery.retry_at <= step.now;
        let mut is_waiting = false;
        let mut has_sent = false;
        for job in &self.referenced_jobs {
            let Some(Encoded { hash, data }) = messages.get(job, self) else { continue };
            if delivery.is_confirmed(job, *hash) {
                continue;
            }
            is_waiting = true;
            if delivery.sent.get(job) != Some(hash) || is_overdue {
                let agent_id = self.agent.as_str().into();
                let executor_id = self.id.as_str().into();
                step.call(Call::message(call::Message { agent_id, executor_id, data: data.clone() }));
                delivery.sent.insert(job.clone(), *hash);
                has_sent = true;
            }
        }
        if !is_waiting {
            delivery.attempts = 0;
            return;
        }
        if has_sent {
            delivery.attempts = delivery.attempts.saturating_add(is_overdue.into());
            delivery.retry_at =
                step.now + Backoff::new(RETRY_DELAY, RETRY_DELAY_MAX).nth(delivery.attempts.max(1));
        }
        step.wake_at(delivery.retry_at);
    }
}

impl Job {
    pub(crate) fn replace_tasks_with_outdated_files(&mut self, step: &mut Step) {
        for instance in self.instances.values_mut() {
            for task in instance.tasks_mut().filter(|task| !task.has_outdated_files && !task.is_stopping()) {
                let Some(pending) = task.delivery.as_ref().and_then(|delivery| delivery.restart) else {
                    continue;
                };
                let due = pending.quiet_at.min(pending.deadline);
                step.wake_at(due);
                if due <= step.now {
                    step.log(format!("replacing task {}, because its files have changed", task.id));
                    task.edit().has_outdated_files = true;
                }
            }
        }
    }
}

impl Scheduler {
    pub(crate) fn receive_report(&mut self, executor: &str, data: &[u8], now: Time) {
        let Some(name) = TaskName::parse(executor) else { return };
        let instance = self.state.jobs.get_mut(name.job).and_then(|job| job.instances.get_mut(&name.key));
        let task = instance.and_then(|instance| instance.tasks_mut().find(|task| task.id == executor));
        if let Some((task, report)) = task.zip(Report::decode(data)) {
            task.receive(report, now);
            self.agenda.wake(name.job, now);
        }
    }

    /// Brings the executors of the advanced jobs, and of the users of changed endpoints, up to date.
    pub(crate) fn deliver_endpoints(&mut self, advanced: &[String], entry: &Entry, step: &mut Step) {
        let mut receivers: BTreeSet<_> = advanced.iter().cloned().collect();
        for (name, _) in entry.instances() {
            self.encoded_endpoints.remove(name);
            receivers.extend(self.agenda.users_of(name).cloned());
        }
        receivers.retain(|name| step.is_subscribed && self.agenda.used_by(name).next().is_some());
        for name in receivers {
            for used in self.agenda.used_by(&name) {
                if !self.encoded_endpoints.contains_key(used) {
                    self.encoded_endpoints.insert(used.clone(), Encoded::of(used, self.state.job(used)));
                }
            }
            let Some(job) = self.state.jobs.get_mut(&name) else { continue };
            let messages = Messages::new(job, &self.encoded_endpoints);
            let earliest = std::mem::replace(&mut step.due, Time::MAX);
            for task in job
                .tasks_mut()
                .filter(|task| !task.referenced_jobs.is_empty() && task.phase != Phase::Killing)
            {
                task.deliver(&messages, step);
            }
            self.agenda.wake(&name, std::mem::replace(&mut step.due, earliest));
        }
    }
}
