//! The checks that a definition must pass before it becomes a job's version.

mod other_jobs;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::change::Volumes;
use crate::error::{Error, require};
use crate::instance::InheritedVolumes;
use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::spec::{INSTANCES_MAX, Kind, Source, Spec, Volume};
use crate::view::Plan;

const JOBS_MAX: usize = 10_000;
/// The limit for all stored definitions, which must fit into one log entry.
const DEFINITION_BYTES_MAX: usize = 256 << 20;

/// Decides whether the caller may view, or change, a job with this definition.
pub type Permission<'a> = &'a dyn Fn(&Spec) -> bool;

/// The error omits the user and the role, because the caller may be unable to view the job.
pub(crate) fn authorize_stored(spec: &Spec, allowed: Permission<'_>) -> Result<(), Error> {
    if allowed(spec) {
        return Ok(());
    }
    Err(Error::Forbidden {
        subject: format!("a stored version of job '{}'", spec.name),
        access: spec.access(),
    })
}

impl Scheduler {
    /// Returns what applying a definition would change.
    ///
    /// # Errors
    ///
    /// Fails if applying it would fail.
    pub fn plan(&self, spec: &Spec, volumes: Volumes, allowed: Permission<'_>) -> Result<Plan, Error> {
        let spec = self.admit_file(&spec.name, spec, volumes, allowed)?;
        let job = self.state.job(&spec.name);
        let old = job.map_or_else(Arc::default, |job| Arc::clone(job.spec()));
        let (running, count) = match spec.kind {
            _ if spec.manual => (0, 0),
            // Which agents match is known only once the job exists.
            Kind::System => (job.map_or(0, Job::count), job.map_or(0, Job::count)),
            _ => (job.map_or(0, Job::count), spec.count),
        };
        let is_new_run = spec.kind == Kind::Batch && old != spec;
        let replaces_tasks = is_new_run || !old.has_same_tasks(&spec);
        Ok(Plan {
            version: job.map(|job| job.header.current.number),
            differences: old.differences(&spec),
            start: count.saturating_sub(running),
            replace: if replaces_tasks { running.min(count) } else { 0 },
            stop: running.saturating_sub(count),
            count: Some(spec.count),
            user: spec.user.clone(),
            warnings: [spec.warnings(), self.lost_ports(&spec, allowed)].concat(),
        })
    }

    /// Returns the job, if it exists and the caller may change it.
    pub(crate) fn changeable(&self, name: &str, allowed: Permission<'_>) -> Result<Option<&Job>, Error> {
        let Some(job) = self.state.job(name) else { return Ok(None) };
        for version in job.header.versions_in_use() {
            authorize_stored(&version.spec, allowed)?;
        }
        Ok(Some(job))
    }

    /// Checks a job file, also against the other jobs.
    pub(crate) fn admit_file(
        &self,
        name: &str,
        spec: &Spec,
        volumes: Volumes,
        allowed: Permission<'_>,
    ) -> Result<Arc<Spec>, Error> {
        let spec = self.admit(name, spec, volumes, allowed)?;
        let can_list_agents = spec.kind != Kind::System || !self.inventory.is_unsupported();
        require(
            can_list_agents,
            "kind: a system job needs a master that lists its agents to the job server",
        )?;
        self.check_support(&spec)?;
        self.check_against_other_jobs(&spec, allowed)?;
        Ok(spec)
    }

    /// Checks a new definition, and fills in its user and count.
    pub(crate) fn admit(
        &self,
        name: &str,
        spec: &Spec,
        volumes: Volumes,
        allowed: Permission<'_>,
    ) -> Result<Arc<Spec>, Error> {
        require(spec.name == name, "the name in the file differs from the name in the request")?;
        let mut spec = spec.clone();
        if spec.keep_count {
            spec.count = self.current_count(name).unwrap_or(spec.count);
        }
        spec.validate().map_err(|problem| Error::Invalid(format!("{}: {}", problem.field, problem.text)))?;
        spec.keep_count = false;
        spec.user.get_or_insert_with(|| self.framework.user.clone());
        if !allowed(&spec) {
            let access = spec.access();
            let subject = format!("jobs with user '{}' and role '{}'", access.user, access.role);
            return Err(Error::Forbidden { subject, access });
        }
        if let Some(job) = self.changeable(name, allowed)? {
            require(
                job.spec().kind == spec.kind,
                "kind: cannot be changed; run 'mesos job stop --purge' first",
            )?;
        }
        self.check_volumes(&spec, volumes)?;
        self.check_limits(&spec)?;
        Ok(Arc::new(spec))
    }

    /// Returns a job's count, or the count that its inherited tasks imply.
    fn current_count(&self, name: &str) -> Option<u32> {
        if let Some(job) = self.state.job(name) {
            return Some(job.spec().count);
        }
        let live = self.unclaimed.get(name)?.values().filter(|found| found.is_live());
        live.map(|found| found.key.index + 1).max()
    }

    /// Rejects a definition with which an instance would not find the data that it has.
    pub(crate) fn check_volumes(&self, new: &Spec, volumes: Volumes) -> Result<(), Error> {
        let inherited = self.inherited_volumes(&new.name);
        if let Some(conflict) = inherited.values().find_map(|volumes| volumes.conflict(new))
            && volumes == Volumes::MustStay
        {
            return Err(Error::VolumeChange(format!("volumes: {conflict}")));
        }
        let Some(job) = self.state.jobs.get(&new.name) else { return Ok(()) };
        let old = job.spec();
        let successor =
            |volume: &Volume| new.local_volumes().find(|other| other.local_id() == volume.local_id());
        if inherited.values().any(|volumes| volumes.conflict(old).is_some()) {
            // The stored version does not describe the inherited data, but other instances may have started with it.
            let is_used = |volume: &Volume| {
                job.instances.iter().filter(|(key, _)| !inherited.contains_key(&key.index)).any(
                    |(key, instance)| {
                        let id = volume.persistence_id(&old.name, key.index);
                        instance.pin.as_ref().is_some_and(|pin| pin.used.contains(&id))
                    },
                )
            };
            return match old.local_volumes().find(|volume| successor(volume).is_none() && is_used(volume)) {
                Some(lost) if volumes == Volumes::MustStay => Err(volume_change(&lost.local_id())),
                _ => Ok(()),
            };
        }
        if !job.header.is_purged {
            let is_kept = |volume: &Volume| {
                successor(volume).is_none_or(|after| size(after) == size(volume) && old.role == new.role)
            };
            require(
                old.local_volumes().all(is_kept),
                "volumes: the size and role of a local volume cannot change; to start with an empty one, give it \
                 another id, and use --change-volumes",
            )?;
        }
        // If an instance has had volumes, those of the others may be on awaited agents.
        let is_waiting = self.state.identity.wait.is_some();
        let has_data =
            job.instances.values().any(|it| it.pin.is_some() || is_waiting && it.remembers_volumes());
        let is_unrelated = job.header.is_purged && !new.has_local_volumes();
        if volumes == Volumes::MayChange || !has_data || is_unrelated {
            return Ok(());
        }
        if old.role != new.role {
            return Err(Error::VolumeChange(format!(
                "role: the instances would start without their data, which is in role '{}'; to do so, use \
                 --change-volumes",
                old.role
            )));
        }
        match old.local_volumes().find(|volume| successor(volume).is_none()) {
            Some(lost) => Err(volume_change(&lost.local_id())),
            None => Ok(()),
        }
    }

    /// Returns the volumes of each instance's latest inherited task.
    fn inherited_volumes(&self, name: &str) -> BTreeMap<u32, InheritedVolumes> {
        let mut by_instance = BTreeMap::new();
        for (key, instance) in self.state.jobs.get(name).into_iter().flat_map(|job| job.instances.iter()) {
            if let Some(volumes) = instance.pin.as_ref().and_then(|pin| pin.inherited.clone()) {
                by_instance.insert(key.index, volumes);
            }
        }
        for found in self.unclaimed.get(name).into_iter().flat_map(|tasks| tasks.values()) {
            if let Some(volumes) = found.local_volumes(&self.inventory) {
                by_instance.insert(found.key.index, volumes);
            }
        }
        by_instance
    }

    pub(crate) fn check_limits(&self, spec: &Spec) -> Result<(), Error> {
        let others = || self.state.live_jobs().filter(|job| job.spec().name != spec.name);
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

fn volume_change(id: &str) -> Error {
    Error::VolumeChange(format!(
        "volumes: the instances would start without their data in volume '{id}'; to keep the data under another \
         path, set id = \"{id}\" in the job file; to start without it, use --change-volumes"
    ))
}

fn size(volume: &Volume) -> Option<u32> {
    match volume.source {
        Source::Local { size, .. } => Some(size.0),
        Source::Named { .. } | Source::HostPath { .. } | Source::Temporary => None,
    }
}
