//! The model of executors: checks, kills that take time, and messages.

use std::time::Duration;

use mesos_api::v1::{CheckStatusInfo, TaskInfo, TaskState, TaskStatus, check_status_info};
use mesos_jobs::Event;
use mesos_task_options::messages::{EDITED_FILES, Edit, Report, Service};

use super::Model;

/// How long a health check fails before the executor kills its task.
const HEALTH_PATIENCE: Duration = Duration::from_secs(6);

fn job_of(task: &TaskInfo) -> &str {
    task.task_id.value.split('.').next().unwrap()
}

impl Model {
    pub(super) fn fails_checks(&self, task: &TaskInfo) -> bool {
        self.outages.contains_key(job_of(task)) && (task.health_check.is_some() || task.check.is_some())
    }

    /// Makes the checks of all tasks of a job fail, or pass again.
    pub(crate) fn set_outage(&mut self, job: &str, is_failing: bool) {
        if is_failing {
            self.outages.insert(job.to_owned(), self.now);
        } else {
            self.outages.remove(job);
        }
        for id in Vec::from_iter(self.tasks.keys().cloned()) {
            let is_lapsing = self.fails_checks(&self.tasks[&id].info);
            self.set_lapsing(&id, is_lapsing);
        }
    }

    /// Makes one task fail or pass its checks.
    pub(crate) fn set_lapsing(&mut self, id: &str, is_lapsing: bool) {
        let task = self.tasks.get_mut(id).unwrap();
        let (agent, state) = (task.info.agent_id.value.clone(), task.state());
        if std::mem::replace(&mut task.is_lapsing, is_lapsing) != is_lapsing
            && self.condition(&agent).is_registered()
        {
            self.send_status(id, &agent, state, None);
        }
    }

    pub(super) fn add_check_results(&self, status: &mut TaskStatus) {
        let is_running = self.has_executors && status.state() == TaskState::TaskRunning;
        let Some(task) = self.tasks.get(&status.task_id.value).filter(|_| is_running) else { return };
        status.healthy = task.info.health_check.as_ref().map(|_| !task.is_lapsing);
        let tcp = Some(check_status_info::Tcp { succeeded: Some(!task.is_lapsing) });
        status.check_status = task.info.check.as_ref().map(|_| CheckStatusInfo { tcp, ..Default::default() });
    }

    pub(super) fn kill(&mut self, id: &str) {
        match self.tasks.get_mut(id) {
            Some(task) if !self.kill_delay.is_zero() => {
                _ = task.killed_at.get_or_insert(self.now + self.kill_delay)
            }
            _ => self.end_task(id, TaskState::TaskKilled, None),
        }
    }

    pub(super) fn end_stopped_tasks(&mut self) {
        let mut ends = Vec::new();
        for (id, task) in &self.tasks {
            let outage = self.outages.get(job_of(&task.info)).filter(|_| task.info.health_check.is_some());
            if task.killed_at.is_some_and(|time| time <= self.now) {
                ends.push((id.clone(), TaskState::TaskKilled));
            } else if outage.is_some_and(|since| task.started.max(*since) + HEALTH_PATIENCE <= self.now) {
                ends.push((id.clone(), TaskState::TaskFailed));
            }
        }
        for (id, state) in ends {
            self.end_task(&id, state, None);
        }
    }

    pub(super) fn deliver(&mut self, executor: String, data: &[u8]) {
        let service = Service::decode(data);
        let (name, hash) = match &service {
            Some(service) => (service.job.clone(), service.hash),
            None => (EDITED_FILES.to_owned(), Edit::decode(data).unwrap().hash),
        };
        if let Some(task) = self.tasks.get_mut(&executor).filter(|_| self.has_executors) {
            task.hashes.insert(name, hash);
            let report = Report { hashes: task.hashes.clone(), needs_restart: false, error: None };
            self.events.push_back(Event::Message(executor.as_str().into(), report.encode()));
        }
        self.messages.extend(service.map(|service| (executor, service)));
    }
}
