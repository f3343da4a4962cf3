//! What the jobs use of the server's limits, as running sums, so that admission does not visit other jobs.

use std::collections::BTreeMap;
use std::ops::{Add, Sub};

use mesos_job_api::spec::{Overlap, Spec};
use mesos_job_api::{Run, RunState};

use crate::job::Job;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Usage {
    pub(crate) jobs: usize,
    pub(crate) instances: usize,
    /// The encoded size of the stored definitions.
    pub(crate) bytes: usize,
}

impl Add for Usage {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            jobs: self.jobs + other.jobs,
            instances: self.instances + other.instances,
            bytes: self.bytes + other.bytes,
        }
    }
}

impl Sub for Usage {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self {
            jobs: self.jobs - other.jobs,
            instances: self.instances - other.instances,
            bytes: self.bytes - other.bytes,
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Usages {
    /// With the role of each job.
    by_job: BTreeMap<String, (String, Usage)>,
    by_role: BTreeMap<String, Usage>,
    total: Usage,
}

/// Returns whether a role is that of a team, or is below it.
fn belongs_to(role: &str, team: &str) -> bool {
    role.strip_prefix(team).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

impl Usages {
    pub(crate) fn record(&mut self, name: &str, job: &Job) {
        self.forget(name);
        let usage = Usage {
            jobs: 1,
            instances: job.instances_of_runs(job.spec(), None).max(job.count() as usize),
            bytes: job.header.versions().map(|version| version.bytes).sum(),
        };
        let of_role = self.by_role.entry(job.spec().role.clone()).or_default();
        *of_role = *of_role + usage;
        self.total = self.total + usage;
        self.by_job.insert(name.to_owned(), (job.spec().role.clone(), usage));
    }

    pub(crate) fn forget(&mut self, name: &str) {
        let Some((role, usage)) = self.by_job.remove(name) else { return };
        self.total = self.total - usage;
        if let Some(left) = self.by_role.remove(&role).map(|sum| sum - usage).filter(|left| left.jobs > 0) {
            self.by_role.insert(role, left);
        }
    }

    pub(crate) fn total(&self) -> Usage {
        self.total
    }

    pub(crate) fn of_job(&self, name: &str) -> Usage {
        self.by_job.get(name).map(|(_, usage)| *usage).unwrap_or_default()
    }

    pub(crate) fn of_team(&self, team: &str) -> Usage {
        let own = self.by_role.iter().filter(|(role, _)| belongs_to(role, team));
        own.fold(Usage::default(), |sum, (_, usage)| sum + *usage)
    }

    /// Returns what a job adds to the usage of a team.
    pub(crate) fn of_job_in(&self, name: &str, team: &str) -> Usage {
        let own = self.by_job.get(name).filter(|(role, _)| belongs_to(role, team));
        own.map(|(_, usage)| *usage).unwrap_or_default()
    }
}

impl Job {
    /// Returns how many instances its active runs, and a new one of the given size, have at once under a
    /// definition.
    fn instances_of_runs(&self, spec: &Spec, new_run: Option<u32>) -> usize {
        let takes_turns = spec.schedule.as_ref().is_some_and(|it| it.overlap != Overlap::Allow);
        let counts = |state| {
            self.header.runs.iter().filter(move |run: &&Run| run.state == state).map(|run| run.count as usize)
        };
        let running: usize = counts(RunState::Running).sum();
        let queued = counts(RunState::Queued).chain(new_run.map(|count| count as usize));
        if takes_turns { queued.fold(running, usize::max) } else { running + queued.sum::<usize>() }
    }

    /// Returns how many instances it counts as with a definition: its count, or those of its runs if they are
    /// more.
    pub(crate) fn instances_with(&self, spec: &Spec) -> usize {
        self.instances_of_runs(spec, None).max(spec.count as usize)
    }

    /// Returns how many instances it counts as with one more run.
    pub(crate) fn instances_with_new_run(&self) -> usize {
        self.instances_of_runs(self.spec(), Some(self.spec().count))
    }
}
