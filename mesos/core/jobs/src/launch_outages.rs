//! Remembers where launches do not work at the moment, so that no healthy task stops before its successor there.
//!
//! Unlike `launch_failures`, this outlasts a rollout. It must therefore not keep an update from repairing a broken
//! version. A failure counts only if its revision has started before, which means that a rollback could not replace the
//! stopped task either. A denial counts only for its user.

use std::collections::BTreeMap;

use mesos_api::v1::TaskStatus;
use mesos_api::v1::task_status::{Reason, Source};
use mesos_job_api::spec::Spec;
use stout::Time;

use crate::instance::Key;
use crate::job::Job;
use crate::launch_failures::AVOIDANCE_TIME;
use crate::shortage::Misfit;
use crate::task::{Phase, Presence, Task};
use crate::update::Cause;

/// The latest outage of each job, by place.
#[derive(Debug, Default)]
pub(crate) struct LaunchOutages(BTreeMap<Place, BTreeMap<String, Outage>>);

/// Where a launch has ended.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Master,
    Agent(String),
}

#[derive(Debug)]
struct Outage {
    kind: Kind,
    /// `None` once the job is purged, because a later job of that name uses the same numbers.
    revision: Option<u64>,
    user: Option<String>,
    latest: Time,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// The cause is the agent, or something that the revision needs, such as an image that has been deleted.
    Failure,
    /// The revision has since started on another agent.
    AgentFailure,
    /// An authorizer has denied the launch, or is unavailable. This concerns all jobs of the user.
    UserDenial,
    /// Another job has since started as that user, so the cause is something else in the revision.
    JobDenial,
}

impl Place {
    /// Returns the places that a launch on an agent passes.
    fn on_the_way_to(agent: &str) -> [Self; 2] {
        [Self::Master, Self::Agent(agent.to_owned())]
    }
}

impl Outage {
    /// Returns what this outage of a job means for the launch of a definition.
    fn obstacle(&self, job: &str, spec: &Spec) -> Option<Misfit> {
        let is_same_job = job == spec.name;
        let is_same_user = self.user == spec.user;
        match self.kind {
            Kind::Failure | Kind::AgentFailure => is_same_job.then_some(Misfit::LaunchesFail),
            Kind::UserDenial => is_same_user.then_some(Misfit::LaunchesDenied),
            Kind::JobDenial => (is_same_job && is_same_user).then_some(Misfit::LaunchesDenied),
        }
    }
}

impl LaunchOutages {
    /// Records the outcome of a launch, if a status reports one. The job must not have seen the status yet.
    pub(crate) fn observe(&mut self, job: &Job, key: Key, status: &TaskStatus, now: Time) {
        let mut tasks = job.instances.get(&key).into_iter().flat_map(|instance| &instance.tasks);
        let is_launch = |task: &&Task| task.phase == Phase::Staging && task.id == status.task_id.value;
        let Some(task) = tasks.find(is_launch) else { return };
        let Some(spec) = job.header.spec_of(task.revision) else { return };
        let outage =
            |kind| Outage { kind, revision: Some(task.revision), user: spec.user.clone(), latest: now };
        let agent = || Place::Agent(task.agent.clone());
        if Presence::of(status) == Presence::Live {
            if task.phase_after(status) != Phase::Staging {
                self.record_start(spec, task);
            }
        } else if matches!(status.reason(), Reason::TaskUnauthorized | Reason::TaskGroupUnauthorized) {
            let place = if status.source() == Source::Master { Place::Master } else { agent() };
            self.record(place, &spec.name, outage(Kind::UserDenial));
        } else if Cause::of(task, status) == Cause::LaunchFailed && job.has_ever_started(task.revision) {
            self.record(agent(), &spec.name, outage(Kind::Failure));
        }
    }

    /// Returns why a task is not expected to start on an agent.
    pub(crate) fn check(&self, spec: &Spec, agent: &str) -> Result<(), Misfit> {
        let places = Place::on_the_way_to(agent);
        let mut outages = places.iter().filter_map(|place| self.0.get(place)).flatten();
        outages.find_map(|(job, outage)| outage.obstacle(job, spec)).map_or(Ok(()), Err)
    }

    pub(crate) fn expire(&mut self, now: Time) {
        self.0.retain(|_, outages| {
            outages.retain(|_, outage| now < outage.latest + AVOIDANCE_TIME);
            !outages.is_empty()
        });
    }

    /// Forgets what concerns only a purged job.
    pub(crate) fn forget(&mut self, job: &str) {
        for outages in self.0.values_mut() {
            if let Some(outage) = outages.remove(job).filter(|outage| outage.kind == Kind::UserDenial) {
                outages.insert(job.to_owned(), Outage { revision: None, ..outage });
            }
        }
    }

    fn record(&mut self, place: Place, job: &str, mut outage: Outage) {
        let outages = self.0.entry(place).or_default();
        // A repetition does not undo what a start has shown about the cause.
        if let Some(earlier) = outages.get(job).filter(|earlier| earlier.revision == outage.revision)
            && matches!(
                (earlier.kind, outage.kind),
                (Kind::JobDenial, Kind::UserDenial) | (Kind::AgentFailure, Kind::Failure)
            )
        {
            outage.kind = earlier.kind;
        }
        outages.insert(job.to_owned(), outage);
    }

    fn record_start(&mut self, spec: &Spec, task: &Task) {
        let passed = Place::on_the_way_to(&task.agent);
        let on_agent =
            self.0.get(&Place::Agent(task.agent.clone())).and_then(|outages| outages.get(&spec.name));
        // It starts where another revision has failed, so that revision was the cause on the other agents too.
        let is_repair =
            on_agent.is_some_and(|it| it.kind == Kind::Failure && it.revision != Some(task.revision));
        for (place, outages) in &mut self.0 {
            if passed.contains(place) {
                outages.remove(&spec.name);
                let is_disproved = |it: &&mut Outage| it.kind == Kind::UserDenial && it.user == spec.user;
                for outage in outages.values_mut().filter(is_disproved) {
                    outage.kind = Kind::JobDenial;
                }
            } else if let Some(outage) = outages.get_mut(&spec.name).filter(|it| it.kind == Kind::Failure) {
                if outage.revision == Some(task.revision) {
                    outage.kind = Kind::AgentFailure;
                } else if is_repair {
                    outages.remove(&spec.name);
                }
            }
        }
    }
}

impl Job {
    fn has_ever_started(&self, revision: u64) -> bool {
        self.header.versions().any(|version| version.is_stable && version.revision == revision)
            || self.tasks().any(|task| task.revision == revision && task.phase != Phase::Staging)
    }
}
