//! Indexes of the jobs that need attention, so that a step does not look at the others.

use std::collections::{BTreeMap, BTreeSet};

use mesos_job_api::spec::Kind;
use mesos_task_options::messages::{EDITED_FILES, OWN_INSTANCES};
use stout::Time;

use crate::demand::Demand;
use crate::header::Goal;
use crate::job::Job;
use crate::usage::Usages;

type Names = BTreeSet<String>;

#[derive(Debug, Default)]
pub(crate) struct Agenda {
    entries: BTreeMap<String, Entry>,
    by_time: BTreeSet<(Time, String)>,
    /// The jobs that use each role, and those whose tasks use the endpoints of each job.
    by_role: Index,
    by_referenced_job: Index,
    by_lowercase_name: Index,
    pub(crate) demand: Demand,
    pub(crate) usages: Usages,
    /// The jobs that wait for the list of agents.
    pub(crate) awaiting_agents: Names,
    /// The system jobs that should run.
    pub(crate) system_jobs: Names,
}

/// What the indexes say about one job.
#[derive(Debug, Default)]
struct Entry {
    due: Time,
    roles: Names,
    referenced_jobs: Names,
    /// Has one element, unless the job is forgotten.
    lowercase_name: Names,
}

#[derive(Debug, Default)]
struct Index(BTreeMap<String, Names>);

impl Index {
    fn update(&mut self, job: &str, before: &Names, after: &Names) {
        for key in before.difference(after) {
            let Some(jobs) = self.0.get_mut(key) else { continue };
            jobs.remove(job);
            if jobs.is_empty() {
                self.0.remove(key);
            }
        }
        for key in after.difference(before) {
            self.0.entry(key.clone()).or_default().insert(job.to_owned());
        }
    }
}

impl Agenda {
    /// Brings all indexes up to date with a job.
    pub(crate) fn record(&mut self, name: &str, job: &Job) {
        if job.header.is_purged {
            return self.forget(name);
        }
        let roles = job.header.versions_in_use().map(|version| version.spec.role.clone()).collect();
        let referenced: BTreeSet<_> = job.tasks().flat_map(|task| &task.referenced_jobs).collect();
        let source = |used: &String| match used.as_str() {
            OWN_INSTANCES | EDITED_FILES => name.to_owned(),
            other => other.to_owned(),
        };
        let referenced_jobs = referenced.into_iter().map(source).collect();
        let lowercase_name = Names::from([name.to_ascii_lowercase()]);
        self.replace(name, Entry { due: job.due, roles, referenced_jobs, lowercase_name });
        if job.spec().kind == Kind::System && job.header.goal == Goal::Run {
            self.system_jobs.insert(name.to_owned());
        } else {
            self.system_jobs.remove(name);
        }
        self.demand.record(name, job);
        self.usages.record(name, job);
    }

    fn replace(&mut self, name: &str, entry: Entry) {
        let before = self.entries.remove(name).unwrap_or_default();
        self.by_time.remove(&(before.due, name.to_owned()));
        self.by_time.insert((entry.due, name.to_owned()));
        self.by_role.update(name, &before.roles, &entry.roles);
        self.by_referenced_job.update(name, &before.referenced_jobs, &entry.referenced_jobs);
        self.by_lowercase_name.update(name, &before.lowercase_name, &entry.lowercase_name);
        self.entries.insert(name.to_owned(), entry);
    }

    pub(crate) fn forget(&mut self, name: &str) {
        self.replace(name, Entry::default());
        self.entries.remove(name);
        self.by_time.remove(&(Time::default(), name.to_owned()));
        self.demand.forget(name);
        self.usages.forget(name);
        self.awaiting_agents.remove(name);
        self.system_jobs.remove(name);
    }

    /// Makes a job advance no later than this.
    pub(crate) fn wake(&mut self, name: &str, due: Time) {
        if let Some(entry) = self.entries.get_mut(name).filter(|entry| due < entry.due) {
            self.by_time.remove(&(entry.due, name.to_owned()));
            self.by_time.insert((due, name.to_owned()));
            entry.due = due;
        }
    }

    pub(crate) fn wake_all(&mut self, due: Time) {
        for name in self.entries.keys().cloned().collect::<Vec<_>>() {
            self.wake(&name, due);
        }
    }

    /// Wakes the jobs to which a new list of agents can matter.
    pub(crate) fn wake_for_agents(&mut self, due: Time) {
        let mut names = std::mem::take(&mut self.awaiting_agents);
        names.extend(self.demand.attentive().union(&self.system_jobs).cloned());
        for name in names {
            self.wake(&name, due);
        }
    }

    pub(crate) fn due_by(&self, now: Time) -> Names {
        self.by_time.iter().take_while(|(due, _)| *due <= now).map(|(_, name)| name.clone()).collect()
    }

    pub(crate) fn earliest(&self) -> Time {
        self.by_time.first().map_or(Time::MAX, |(due, _)| *due)
    }

    pub(crate) fn has_jobs(&self) -> bool {
        !self.entries.is_empty()
    }

    pub(crate) fn roles(&self) -> BTreeSet<&String> {
        self.by_role.0.keys().collect()
    }

    /// Returns the jobs that have this name, in any case.
    pub(crate) fn named_like(&self, name: &str) -> impl Iterator<Item = &String> {
        self.by_lowercase_name.0.get(&name.to_ascii_lowercase()).into_iter().flatten()
    }

    /// Returns the jobs whose tasks use the endpoints of this one.
    pub(crate) fn users_of(&self, name: &str) -> impl Iterator<Item = &String> {
        self.by_referenced_job.0.get(name).into_iter().flatten()
    }

    /// Returns the jobs whose endpoints the tasks of this one use.
    pub(crate) fn used_by(&self, name: &str) -> impl Iterator<Item = &String> {
        self.entries.get(name).into_iter().flat_map(|entry| &entry.referenced_jobs)
    }
}
