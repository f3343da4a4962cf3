//! The changes that users make to jobs.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stout::Time;

use crate::instance::{Instance, Key};
use crate::job::{Goal, Job, Rollout, RolloutState, RunState, Version};
use crate::scheduler::Scheduler;
use crate::spec::{INSTANCES_MAX, Kind, Spec};
use crate::view::Plan;

const JOBS_MAX: usize = 10_000;
/// The limit for all stored definitions, which must fit into one log entry.
const DEFINITION_BYTES_MAX: usize = 256 << 20;

/// Decides whether the caller may view, or change, a job with this definition.
pub type Permission<'a> = &'a dyn Fn(&Spec) -> bool;

/// A request to change a job.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Change {
    /// Creates or updates it.
    #[serde(skip)]
    Apply(Arc<Spec>),
    /// Changes its count.
    Scale {
        /// The new count.
        count: u32,
    },
    /// Replaces a service's tasks, or starts a run.
    Restart {},
    /// Applies an earlier version.
    Rollback {
        /// Defaults to the last stable one before the current one.
        version: Option<u64>,
    },
    /// Stops its tasks and its schedule.
    Stop {
        /// Also remove the job.
        #[serde(default)]
        purge: bool,
    },
    /// Lets an instance start on any agent, with new local volumes.
    Release {
        /// The instance's index.
        instance: u32,
    },
}

/// A rejected request. The job is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The job does not exist, or the caller may not view it.
    #[error("there is no job '{}'", .0.escape_debug())]
    NotFound(String),
    /// The caller lacks a permission for what the text describes.
    #[error(
        "not authorized to manage {0}: that requires run_tasks and register_frameworks, and for local volumes \
         reserve_resources and create_volumes; see 'mesos security can'"
    )]
    Forbidden(String),
    /// The request is impossible.
    #[error("{0}")]
    Invalid(String),
}

fn require(holds: bool, problem: &str) -> Result<(), Error> {
    if holds { Ok(()) } else { Err(Error::Invalid(problem.to_owned())) }
}

/// The error omits the user and the role, because the caller may be unable to view the job.
fn authorize_stored(spec: &Spec, allowed: Permission<'_>) -> Result<(), Error> {
    allowed(spec)
        .then_some(())
        .ok_or_else(|| Error::Forbidden(format!("a stored version of job '{}'", spec.name)))
}

impl Scheduler {
    /// Returns what applying a definition would change.
    ///
    /// # Errors
    ///
    /// Fails if applying it would fail.
    pub fn plan(&self, spec: &Spec, allowed: Permission<'_>) -> Result<Plan, Error> {
        let spec = self.admit(&spec.name, spec, allowed)?;
        let job = self.state.jobs.get(&spec.name);
        let old = job.map_or_else(Arc::default, |job| Arc::clone(job.spec()));
        let running = job.map_or(0, Job::count);
        let replaces = !old.has_same_tasks(&spec) || spec.kind == Kind::Batch && old != spec;
        Ok(Plan {
            version: job.map(|job| job.header.current.number),
            differences: old.differences(&spec),
            start: spec.count.saturating_sub(running),
            replace: if replaces { running.min(spec.count) } else { 0 },
            stop: running.saturating_sub(spec.count),
        })
    }

    /// Applies a change and returns its rollout. Report success only after the next log entry is durable.
    ///
    /// # Errors
    ///
    /// Fails if the change is invalid or not allowed.
    pub fn change(
        &mut self,
        name: &str,
        change: Change,
        allowed: Permission<'_>,
        now: Time,
    ) -> Result<Rollout, Error> {
        let spec = self.definition_after(name, &change, allowed)?;
        let job = self.state.jobs.entry(name.to_owned()).or_default();
        match change {
            Change::Apply(_) | Change::Rollback { .. } => job.apply(spec, false, now),
            Change::Restart {} => job.apply(spec, true, now),
            Change::Scale { count } => job.scale(count, now),
            Change::Stop { purge } => {
                job.cancel_runs();
                job.begin_rollout(if purge { Goal::Remove } else { Goal::Stop }, now);
            }
            Change::Release { instance } => job.release(instance, now)?,
        }
        self.subscription.retry_role(&job.spec().role);
        Ok(job.header.rollout.clone())
    }

    fn definition_after(
        &self,
        name: &str,
        change: &Change,
        allowed: Permission<'_>,
    ) -> Result<Arc<Spec>, Error> {
        if let Change::Apply(spec) = change {
            return self.admit(name, spec, allowed);
        }
        let job = self.changeable(name, allowed)?.ok_or_else(|| Error::NotFound(name.to_owned()))?;
        match *change {
            Change::Scale { count } => {
                require(
                    job.spec().kind != Kind::Batch,
                    "a batch job cannot be scaled: apply it with another count",
                )?;
                let mut spec = Spec { count, ..Spec::clone(job.spec()) };
                spec.update.min_healthy = None;
                self.admit(name, &spec, allowed)
            }
            Change::Rollback { version } => {
                let is_previous = |it: &Version| it.is_stable && it.spec != *job.spec();
                let found = job
                    .header
                    .versions()
                    .filter(|it| version.map_or_else(|| is_previous(it), |number| it.number == number))
                    .last();
                let missing =
                    version.map_or("earlier stable version".to_owned(), |number| format!("version {number}"));
                let spec =
                    &found.ok_or_else(|| Error::Invalid(format!("job '{name}' has no {missing}")))?.spec;
                authorize_stored(spec, allowed)
                    .and_then(|()| self.check_limits(spec))
                    .map(|()| Arc::clone(spec))
            }
            Change::Restart {} => self.check_limits(job.spec()).map(|()| Arc::clone(job.spec())),
            _ => Ok(Arc::clone(job.spec())),
        }
    }

    fn changeable(&self, name: &str, allowed: Permission<'_>) -> Result<Option<&Job>, Error> {
        let job = self.state.jobs.get(name);
        job.iter()
            .flat_map(|job| job.header.versions_in_use())
            .try_for_each(|it| authorize_stored(&it.spec, allowed))?;
        Ok(job)
    }

    /// Checks a new definition and fills in its user.
    fn admit(&self, name: &str, spec: &Spec, allowed: Permission<'_>) -> Result<Arc<Spec>, Error> {
        require(spec.name == name, "the name in the file differs from the name in the request")?;
        spec.validate().map_err(|(field, problem)| Error::Invalid(format!("{field}: {problem}")))?;
        let mut spec = spec.clone();
        spec.user.get_or_insert_with(|| self.framework.user.clone());
        if !allowed(&spec) {
            let (user, role) = (spec.user.unwrap_or_default(), spec.role);
            return Err(Error::Forbidden(format!("jobs with user '{user}' and role '{role}'")));
        }
        if let Some(job) = self.changeable(name, allowed)? {
            require(
                job.spec().kind == spec.kind,
                "kind: cannot be changed; run 'mesos job stop --purge' first",
            )?;
            require(
                keeps_volumes(job.spec(), &spec),
                "volumes: the size and role of a local volume cannot change; use another path",
            )?;
        }
        self.check_limits(&spec).map(|()| Arc::new(spec))
    }

    fn check_limits(&self, spec: &Spec) -> Result<(), Error> {
        let others = || self.state.jobs.values().filter(|job| job.spec().name != spec.name);
        require(others().count() < JOBS_MAX, &format!("the limit of {JOBS_MAX} jobs is reached"))?;
        let instances = others().map(Job::count).sum::<u32>() + spec.count;
        require(
            instances <= INSTANCES_MAX,
            &format!("all jobs together can have at most {INSTANCES_MAX} instances"),
        )?;
        let bytes: usize = others().flat_map(|job| job.header.versions()).map(|version| version.bytes).sum();
        require(bytes < DEFINITION_BYTES_MAX, "the stored job files exceed 256 MB: purge unused jobs")
    }
}

fn keeps_volumes(old: &Spec, new: &Spec) -> bool {
    old.volumes.iter().filter(|volume| volume.size.is_some()).all(|before| {
        let after = new.volumes.iter().find(|it| it.path == before.path && it.size.is_some());
        after.is_none_or(|after| after.size == before.size && old.role == new.role)
    })
}

impl Job {
    fn apply(&mut self, spec: Arc<Spec>, restarts: bool, now: Time) {
        let (kind, differs) = (spec.kind, spec != *self.spec());
        let is_on_course =
            matches!(self.header.rollout.state, RolloutState::InProgress | RolloutState::Succeeded);
        if !differs && !restarts && self.header.goal == Goal::Run && is_on_course {
            return;
        }
        if spec.schedule != self.spec().schedule {
            self.header.scheduled_until = self.header.scheduled_until.max(now.as_secs());
        }
        if differs || restarts && kind == Kind::Service {
            let number = self.header.next_number();
            let same = self.header.versions_in_use().find(|it| !restarts && it.spec.has_same_tasks(&spec));
            let (revision, bytes) =
                (same.map_or(number, |it| it.revision), serde_json::json!(spec).to_string().len());
            self.header.switch_to(Version { number, revision, is_stable: false, bytes, spec });
        }
        if kind == Kind::Batch || kind == Kind::Scheduled && restarts {
            self.cancel_runs();
            self.add_run(now.as_secs(), RunState::Queued);
        }
        self.begin_rollout(Goal::Run, now);
    }

    /// Also scales the version that a failed rollout would restore.
    fn scale(&mut self, count: u32, now: Time) {
        let in_use: Vec<_> = self.header.versions_in_use().map(|version| version.number).collect();
        let versions = self.header.history.iter_mut().chain([&mut self.header.current]);
        versions
            .filter(|it| in_use.contains(&it.number))
            .for_each(|it| Arc::make_mut(&mut it.spec).count = count);
        self.begin_rollout(Goal::Run, now);
    }

    fn release(&mut self, index: u32, now: Time) -> Result<(), Error> {
        let is_idle = self.instances.iter().all(|(key, it)| key.index != index || it.tasks.is_empty());
        let instance = self.instances.get_mut(&Key::permanent(index)).filter(|it| it.pin.is_some());
        let instance =
            instance.ok_or_else(|| Error::Invalid(format!("instance {index} has no local volume")))?;
        require(
            is_idle,
            &format!("instance {index} has a task: wait until its agent is unreachable, or stop the job"),
        )?;
        instance.released.extend(instance.pin.take().map(|pin| pin.hostname));
        instance.is_changed = true;
        self.begin_rollout(self.header.goal, now);
        Ok(())
    }

    fn begin_rollout(&mut self, goal: Goal, now: Time) {
        let header = &mut self.header;
        if header.goal != goal {
            header.scheduled_until = header.scheduled_until.max(now.as_secs());
        }
        (header.goal, header.rollout) = (goal, Rollout { id: header.rollout.id + 1, ..Rollout::default() });
        (self.is_changed, self.due, self.progress, self.shortage) = (true, now, (0, now), None);
        // Offers that were declined may suit the new definition.
        self.instances.values_mut().for_each(|instance| instance.pending_since = None);
        if self.spec().kind == Kind::Service {
            self.instances.values_mut().for_each(Instance::forget_failures);
        }
    }
}
