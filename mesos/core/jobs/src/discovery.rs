//! The DNS records that a step publishes.

use std::collections::BTreeMap;

use mesos_discovery::{self as records, DeadPorts};
use stout::Time;

use crate::instance::Key;
use crate::job::Job;
use crate::recovery::Verification;
use crate::scheduler::Scheduler;
use crate::state::Entry;
use crate::task::{Phase, Task, TaskName};

/// The instances of services, for DNS.
#[derive(Debug)]
pub enum Discovery {
    /// The log may be outdated, so the records that agents have are better.
    Unverified,
    /// Those that may have changed.
    Changes(Vec<records::Instance>),
    /// All of them.
    All(Vec<records::Instance>),
}

fn record(task: &Task, is_healthy: bool) -> Option<records::Task> {
    let serial = TaskName::parse(&task.id)?.serial;
    Some(records::Task { serial, address: task.address.parse().ok()?, ports: task.ports.clone(), is_healthy })
}

fn instance(job: &str, user: Option<&String>, key: Key, tasks: &[Task]) -> Option<records::Instance> {
    let tasks = tasks.iter().filter_map(|task| record(task, task.is_discoverable()));
    (key.run == 0).then(|| records::Instance {
        job: job.to_owned(),
        index: key.index,
        user: user.cloned(),
        tasks: tasks.collect(),
    })
}

impl Job {
    /// Returns the tasks that should get clients.
    pub(crate) fn discoverable_tasks(&self) -> impl Iterator<Item = (Key, &Task)> {
        let all = self.instances.iter().flat_map(|(key, it)| it.tasks.iter().map(|task| (*key, task)));
        all.filter(|(_, task)| task.is_discoverable() && !task.address.is_empty())
    }
}

impl Scheduler {
    /// Returns whether an agent's report can change anything. Agents repeat it with each request.
    pub fn is_affected_by(&self, report: &DeadPorts) -> bool {
        !report.ports.is_empty() || self.agents_with_dead_ports.contains(&report.agent_id)
    }

    /// Returns the address of an agent that the master has listed, or that has a task.
    pub fn agent_address(&self, id: &str) -> Option<&str> {
        self.inventory.agent(id).map(|agent| agent.address.as_str()).or_else(|| {
            let mut tasks = self.state.jobs.values().flat_map(|job| job.tasks());
            tasks.find(|task| task.agent == id).map(|task| task.address.as_str())
        })
    }

    /// Takes the tasks behind these ports out of discovery, and returns the agent's other tasks to it.
    pub(crate) fn set_dead_ports(&mut self, report: &DeadPorts, now: Time) {
        if report.ports.is_empty() {
            self.agents_with_dead_ports.remove(&report.agent_id);
        } else {
            self.agents_with_dead_ports.insert(report.agent_id.clone());
        }
        for (name, job) in &mut self.state.jobs {
            for task in job.tasks_mut().filter(|task| task.agent == report.agent_id) {
                let port = task.ports.values().find(|port| report.ports.contains(port));
                let problem = port
                    .map(|port| format!("port {port} of its agent does not lead to it: {}", report.reason));
                if task.dead_port != problem {
                    task.dead_port = problem;
                    // The records and the files follow the entries of the log.
                    task.edit();
                    self.agenda.wake(name, now);
                }
            }
        }
    }

    pub(crate) fn discovery(&mut self, entry: &Entry) -> Discovery {
        if self.verification != Verification::Done {
            return Discovery::Unverified;
        }
        if std::mem::take(&mut self.must_publish_all) {
            return Discovery::All(self.all_records());
        }
        let mut changed = Vec::new();
        for (job, instances) in entry.instances() {
            let user = self.state.jobs.get(job).and_then(|job| job.spec().user.as_ref());
            for (key, stored) in instances {
                changed.extend(instance(
                    job,
                    user,
                    *key,
                    stored.as_ref().map_or(&[], |stored| &stored.tasks),
                ));
            }
        }
        Discovery::Changes(changed)
    }

    fn all_records(&self) -> Vec<records::Instance> {
        let mut all = Vec::new();
        for (name, job) in &self.state.jobs {
            all.extend(
                job.instances.iter().filter_map(|(key, stored)| {
                    instance(name, job.spec().user.as_ref(), *key, &stored.tasks)
                }),
            );
        }
        // Services keep their names while the operator applies the files of a lost log again.
        for (name, tasks) in &self.unclaimed {
            let mut by_index = BTreeMap::<u32, Vec<_>>::new();
            for found in tasks.values().filter(|found| found.is_live() && found.key.run == 0) {
                let is_healthy = found.task.phase_after(&found.status) == Phase::Healthy;
                by_index.entry(found.key.index).or_default().extend(record(&found.task, is_healthy));
            }
            all.extend(by_index.into_iter().map(|(index, tasks)| records::Instance {
                job: name.clone(),
                index,
                user: None,
                tasks,
            }));
        }
        all
    }
}
