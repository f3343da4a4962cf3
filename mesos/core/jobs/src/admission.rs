//! The one door: every change passes [`Scheduler::admit`], and a plan is its dry run.

mod actions;
mod lost_log;
mod other_jobs;
mod owners;

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_job_api::spec::{Edition, INSTANCES_MAX, ImageUser, Kind, Problem, Spec, Volume};
use mesos_job_api::view::Plan;
use mesos_job_api::{Change, Volumes};

use crate::error::{Error, require};
use crate::fit::local_size;
use crate::header::Goal;
use crate::instance::InheritedVolumes;
use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::versions::Tasks;

const JOBS_MAX: usize = 10_000;
/// The limit for all stored definitions, which must fit into one log entry.
const DEFINITION_BYTES_MAX: usize = 256 << 20;

/// Decides whether the caller may view, or change, a job with this definition.
pub type Permission<'a> = &'a dyn Fn(&Spec) -> bool;

/// The error omits the user and the role, because the caller may be unable to view the job.
fn authorize_stored(spec: &Spec, allowed: Permission<'_>) -> Result<(), Error> {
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
        let edition_2_changes = spec.edition_2_changes();
        let spec =
            self.admit(&spec.name, &Change::Apply { spec: Arc::new(spec.clone()), volumes }, allowed)?;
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
        let changed = if replaces_tasks { running.min(count) } else { 0 };
        let is_edit = job.is_some_and(|job| job.editable_version(&spec, Tasks::KeepIfSame).is_some());
        Ok(Plan {
            version: job.map(|job| job.header.current.number),
            differences: old.differences(&spec),
            start: count.saturating_sub(running),
            replace: if is_edit { 0 } else { changed },
            edit: if is_edit { changed } else { 0 },
            stop: running.saturating_sub(count),
            count: Some(spec.count),
            user: spec.user.clone(),
            edition_2_changes,
            warnings: [spec.warnings(), self.lost_ports(&spec, allowed)].concat(),
        })
    }

    /// Returns the job, if it exists and the caller may change it.
    fn changeable(&self, name: &str, allowed: Permission<'_>) -> Result<Option<&Job>, Error> {
        let Some(job) = self.state.job(name) else { return Ok(None) };
        for version in job.header.versions_in_use() {
            authorize_stored(&version.spec, allowed)?;
        }
        Ok(Some(job))
    }

    /// Checks a change, and returns the job's definition after it.
    pub(crate) fn admit(
        &self,
        name: &str,
        change: &Change,
        allowed: Permission<'_>,
    ) -> Result<Arc<Spec>, Error> {
        if let Change::Apply { spec, volumes } = change {
            let keeps_count = spec.keep_count;
            let spec = self.complete_file(name, spec, allowed)?;
            self.check_lost_log(&spec, keeps_count, allowed)?;
            self.check_owner(&spec, allowed)?;
            self.check_definition(&spec, *volumes, None, allowed)?;
            return Ok(spec);
        }
        let job = self.changeable(name, allowed)?.ok_or_else(|| Error::NotFound(name.to_owned()))?;
        self.check_action(job, change)?;
        let (spec, volumes) = match *change {
            Change::Scale { count } => (scaled(job.spec(), count)?, Volumes::MustStay),
            // It changes no volume.
            Change::Restart { .. } => (Arc::clone(job.spec()), Volumes::MayChange),
            Change::Rollback { version, volumes } => {
                let target = job.rollback_target(version)?;
                authorize_stored(&target.spec, allowed)?;
                let spec = job.definition_after_rollback(target);
                scaled(&target.spec, spec.count)?;
                (spec, volumes)
            }
            Change::Run { .. } => {
                let instances = job.instances_with_new_run();
                self.check_instances(name, instances)?;
                self.check_share(job.spec(), instances, false, allowed)?;
                return Ok(Arc::clone(job.spec()));
            }
            _ => return Ok(Arc::clone(job.spec())),
        };
        self.check_definition(&spec, volumes, Some(job), allowed)?;
        Ok(spec)
    }

    /// Checks what a job would run. If the definition is one of those that `stored` has, a rule that the job already
    /// breaks does not apply, so that a job from before that rule can still be operated.
    fn check_definition(
        &self,
        spec: &Spec,
        volumes: Volumes,
        stored: Option<&Job>,
        allowed: Permission<'_>,
    ) -> Result<(), Error> {
        self.check_volumes(spec, volumes)?;
        let instances = self.instances_with(spec);
        self.check_limits(&spec.name, instances)?;
        self.check_share(spec, instances, stored.is_none(), allowed)?;
        let check = |rule: &dyn Fn(&Spec) -> Result<(), Error>, exempt: Option<&Job>| match rule(spec) {
            Err(_) if exempt.is_some_and(|job| rule(job.spec()).is_err()) => Ok(()),
            verdict => verdict,
        };
        check(&|spec| self.check_support(spec), stored)?;
        check(&|spec| self.check_name(spec, allowed), stored)?;
        // A stopped job has given up its ports.
        check(
            &|spec| self.check_fixed_ports(spec, allowed),
            stored.filter(|job| job.header.goal == Goal::Run),
        )?;
        check(&|spec| self.check_references(spec, allowed), stored)?;
        check(&|spec| self.check_restart_cycles(spec), stored)
    }

    /// Checks a job file by itself and against the caller's permissions, and fills in its user and count.
    fn complete_file(&self, name: &str, spec: &Spec, allowed: Permission<'_>) -> Result<Arc<Spec>, Error> {
        require(spec.name == name, "the name in the file differs from the name in the request")?;
        let mut spec = spec.clone();
        if spec.keep_count {
            spec.count = self.current_count(name).unwrap_or(spec.count);
        }
        spec.validate().map_err(invalid)?;
        if std::mem::take(&mut spec.keep_count) {
            spec.try_templates().map_err(Error::Field)?;
        }
        self.fill_in_users(&mut spec, allowed);
        // An edition without an effect must neither replace tasks nor repeat a run.
        if !spec.has_oci_images() {
            spec.edition = Edition::First;
        }
        if !allowed(&spec) {
            let access = spec.access();
            let image_user = match access.image_user.as_deref() {
                None => String::new(),
                Some("root") => {
                    ", and an image_user that is no UID:GID and so needs the user 'root'".to_owned()
                }
                Some(user) => format!(", and image_user '{user}'"),
            };
            let subject = format!("jobs with user '{}' and role '{}'{image_user}", access.user, access.role);
            return Err(Error::Forbidden { subject, access });
        }
        match self.changeable(name, allowed)? {
            Some(job) => {
                require(
                    job.spec().kind == spec.kind,
                    "kind: cannot be changed; run 'mesos job stop --purge' first",
                )?;
                spec.unmask(job.spec())
            }
            None => spec.unmask(&Spec::default()),
        }
        .map_err(Error::Field)?;
        Ok(Arc::new(spec))
    }

    /// An image can name any user, so it selects its own only for a caller who may run tasks as root.
    fn fill_in_users(&self, spec: &mut Spec, allowed: Permission<'_>) {
        if spec.user.is_some() {
            return;
        }
        spec.user = Some(self.framework.user.clone());
        if spec.has_oci_images() && spec.image_user.is_none() {
            spec.image_user = Some(ImageUser::OfImage(true));
            if !allowed(spec) {
                spec.image_user = None;
            }
        }
    }

    /// Returns a job's count, or the count that its inherited tasks imply.
    fn current_count(&self, name: &str) -> Option<u32> {
        if let Some(job) = self.state.job(name) {
            return Some(job.spec().count);
        }
        let running = self.unclaimed.get(name)?.values().filter(|found| found.may_be_running());
        running.map(|found| found.key.index + 1).max()
    }

    /// Rejects a definition with which an instance would not find the data that it has.
    fn check_volumes(&self, new: &Spec, volumes: Volumes) -> Result<(), Error> {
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
            // The size of an earlier version stays allowed, so that a rollback works. The volume keeps its own.
            let is_kept = |volume: &Volume| {
                let sizes = job.header.versions().filter_map(|version| local_size(&version.spec, volume));
                local_size(new, volume).is_none_or(|after| Some(after) >= sizes.min() && old.role == new.role)
            };
            require(
                old.local_volumes().all(is_kept),
                "volumes: a local volume cannot shrink or change its role; to start with an empty one, give it \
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

    /// Returns how many instances a job would count as with a definition.
    pub(crate) fn instances_with(&self, spec: &Spec) -> usize {
        self.state.job(&spec.name).map_or(spec.count as usize, |job| job.instances_with(spec))
    }

    fn check_limits(&self, name: &str, instances: usize) -> Result<(), Error> {
        let others = self.agenda.usages.total() - self.agenda.usages.of_job(name);
        require(others.jobs < JOBS_MAX, &format!("the limit of {JOBS_MAX} jobs is reached"))?;
        self.check_instances(name, instances)?;
        require(others.bytes < DEFINITION_BYTES_MAX, "the stored job files exceed 256 MB: purge unused jobs")
    }

    /// What a job already has is never too much, because an earlier release may have accepted it.
    fn check_instances(&self, name: &str, instances: usize) -> Result<(), Error> {
        let own = self.agenda.usages.of_job(name).instances;
        let total = self.agenda.usages.total().instances - own + instances;
        require(
            instances <= own || total <= INSTANCES_MAX as usize,
            &format!(
                "all jobs together can have at most {INSTANCES_MAX} instances, including those of active runs, and \
                 this would make {total}"
            ),
        )
    }

    /// Returns whether a schedule may add a run to those that are active.
    pub(crate) fn has_room_for_scheduled_run(&self, name: &str) -> bool {
        let Some(job) = self.state.job(name) else { return false };
        let instances = job.instances_with_new_run();
        let team = self.inventory.quotas.limited_ancestor(&job.spec().role);
        self.check_instances(name, instances).is_ok()
            && team.is_none_or(|team| self.exceeded_share(job.spec(), instances, team, false).is_none())
    }
}

fn invalid(problem: Problem) -> Error {
    Error::Invalid(problem.to_string())
}

/// Returns a stored definition with another count, unless that count causes a problem.
fn scaled(stored: &Spec, count: u32) -> Result<Arc<Spec>, Error> {
    let problem_with = |count| {
        let mut spec = Spec { count, ..stored.clone() };
        // A count below it is allowed, and lowers it.
        spec.update.min_healthy = None;
        spec.validate().err()
    };
    match problem_with(count) {
        Some(problem) if problem_with(stored.count).as_ref() != Some(&problem) => Err(invalid(problem)),
        _ => Ok(Arc::new(Spec { count, ..stored.clone() })),
    }
}

fn volume_change(id: &str) -> Error {
    Error::VolumeChange(format!(
        "volumes: the instances would start without their data in volume '{id}'; to keep the data under another \
         path, set id = \"{id}\" in the job file; to start without it, use --change-volumes"
    ))
}
