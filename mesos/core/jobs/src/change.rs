//! The changes that users make to jobs.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stout::Time;

use crate::admission::{Permission, authorize_stored};
use crate::digests::Digests;
use crate::error::{Error, require};
use crate::header::{Goal, Pull, Version};
use crate::instance::{Instance, Key};
use crate::inventory::{Inventory, Scope};
use crate::job::Job;
use crate::rollout::{Rollout, RolloutState};
use crate::run::{Parameters, RunState};
use crate::scheduler::Scheduler;
use crate::spec::{Kind, Spec};
use crate::volumes::Home;

/// A request to change a job.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Change {
    /// Creates or updates it.
    #[serde(skip)]
    Apply {
        /// The definition.
        spec: Arc<Spec>,
        /// Whether it may drop a local volume.
        volumes: Volumes,
    },
    /// Changes its count.
    Scale {
        /// The new count.
        count: u32,
    },
    /// Replaces a service's tasks, or starts a run.
    Restart {
        /// Also resolve the images' tags again.
        #[serde(default)]
        pull: bool,
    },
    /// Applies an earlier version.
    Rollback {
        /// Defaults to the last stable one before the current one.
        version: Option<u64>,
        /// Whether it may drop a local volume.
        #[serde(default, rename = "change_volumes")]
        volumes: Volumes,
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
    /// Makes an instance use the local volumes that an agent has.
    Pin {
        /// The instance's index.
        instance: u32,
        /// The agent's ID.
        agent: String,
    },
    /// Moves a service's tasks off agents as in an update, unless their volumes are there. This is no rollout.
    Migrate {
        /// The IDs of the agents, which must not be offered any more.
        agents: Vec<String>,
    },
    /// Starts a run beside the active ones. This is no rollout.
    Run {
        /// The values of the job's parameters.
        #[serde(default, deserialize_with = "crate::spec::values::texts")]
        parameters: Parameters,
    },
    /// Lets a rollout continue after its canaries.
    Promote {},
}

impl Change {
    /// Returns the change that applies a definition, and keeps every instance with its data.
    pub fn apply(spec: impl Into<Arc<Spec>>) -> Self {
        Self::Apply { spec: spec.into(), volumes: Volumes::MustStay }
    }
}

/// Whether a new version may start instances without a local volume that they have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(from = "bool", into = "bool")]
pub enum Volumes {
    /// Such a version is rejected.
    #[default]
    MustStay,
    /// The operator has allowed it.
    MayChange,
}

impl From<bool> for Volumes {
    fn from(may_change: bool) -> Self {
        if may_change { Self::MayChange } else { Self::MustStay }
    }
}

impl From<Volumes> for bool {
    fn from(volumes: Volumes) -> Self {
        volumes == Volumes::MayChange
    }
}

impl Scheduler {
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
        if let Some(problem) =
            self.describe_stranded_tasks(name).filter(|_| matches!(change, Change::Stop { .. }))
        {
            return Err(Error::Invalid(problem));
        }
        if self.state.identity.framework_id.is_none() && self.state.live_jobs().next().is_none() {
            // The first job makes the server register, and its predecessor may have disconnected by now.
            self.verify_log();
        }
        let serial = self.serial_of_decision(now);
        let job = self.state.jobs.entry(name.to_owned()).or_default();
        let mut run = None;
        match change {
            Change::Apply { volumes, .. } => {
                job.apply(spec, Tasks::KeepIfSame, now);
                job.allow_volume_change(volumes, now);
            }
            Change::Rollback { version, volumes } => {
                let revision = job.rollback_target(version)?.revision;
                job.apply(spec, Tasks::Restore { revision }, now);
                job.header.edit().canaries = None;
                job.allow_volume_change(volumes, now);
            }
            Change::Run { parameters } => run = Some(job.request_run(parameters, now)?),
            Change::Promote {} => job.promote(now)?,
            Change::Restart { pull } => job.restart(pull, now)?,
            Change::Scale { count } => job.scale(count, now),
            Change::Stop { purge } => {
                job.cancel_runs();
                job.begin_rollout(if purge { Goal::Remove } else { Goal::Stop }, now);
                job.header.edit().stopped_at_serial = Some(serial);
            }
            Change::Release { instance } => job.release(instance, &self.inventory, serial, now)?,
            Change::Pin { instance, agent } => {
                job.pin_by_operator(instance, &agent, &self.inventory, serial, now)?
            }
            Change::Migrate { agents } => job.evict(|agent| agents.iter().any(|id| id == agent), now),
        }
        if !job.rivals.is_empty() {
            // The comparison adopts or kills those about which this change has decided.
            self.inventory.want(Scope::Everything);
        }
        self.subscription.retry_role(&job.spec().role);
        self.agenda.record(name, job);
        Ok(Rollout { run, ..job.header.rollout.clone() })
    }

    /// Checks a change, and returns the job's definition after it.
    fn definition_after(
        &self,
        name: &str,
        change: &Change,
        allowed: Permission<'_>,
    ) -> Result<Arc<Spec>, Error> {
        if let Change::Apply { spec, volumes } = change {
            return self.admit_file(name, spec, *volumes, allowed);
        }
        let job = self.changeable(name, allowed)?.ok_or_else(|| Error::NotFound(name.to_owned()))?;
        match *change {
            Change::Scale { count } => {
                require(
                    job.spec().kind != Kind::Batch,
                    "a batch job cannot be scaled: apply it with another count",
                )?;
                require(
                    job.spec().kind != Kind::System,
                    "a system job has one instance on each matching agent",
                )?;
                let mut spec = Spec { count, ..Spec::clone(job.spec()) };
                // A count below it is allowed, and lowers it.
                spec.update.min_healthy = None;
                self.admit(name, &spec, Volumes::MustStay, allowed)
            }
            Change::Rollback { version, volumes } => {
                let spec = &job.rollback_target(version)?.spec;
                authorize_stored(spec, allowed)?;
                self.check_volumes(spec, volumes)?;
                self.check_support(spec)?;
                self.check_restart_cycles(spec)?;
                self.check_limits(spec)?;
                Ok(Arc::clone(spec))
            }
            Change::Restart { .. } => {
                self.check_limits(job.spec())?;
                Ok(Arc::clone(job.spec()))
            }
            _ => Ok(Arc::clone(job.spec())),
        }
    }
}

/// Whether a new version needs new tasks even if its definition is the same, and which images they run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tasks {
    /// New tasks resolve their tags again.
    KeepIfSame,
    /// They must have the images of this revision.
    Restore { revision: u64 },
    /// New ones, with the current images.
    Replace,
    /// New ones, which resolve their tags again.
    Pull,
}

impl Job {
    fn rollback_target(&self, number: Option<u64>) -> Result<&Version, Error> {
        let mut versions = self.header.versions();
        let name = &self.spec().name;
        let current = &self.header.current;
        let differs = |version: &Version| {
            version.spec != current.spec
                || self.header.have_different_images(version.revision, current.revision)
        };
        match number {
            Some(number) => versions
                .rfind(|version| version.number == number)
                .ok_or_else(|| Error::Invalid(format!("job '{name}' has no version {number}"))),
            None => versions
                .rfind(|version| version.is_stable && differs(version))
                .ok_or_else(|| Error::Invalid(format!("job '{name}' has no earlier stable version"))),
        }
    }

    fn apply(&mut self, spec: Arc<Spec>, tasks: Tasks, now: Time) {
        if self.header.is_purged {
            self.revive(&spec);
        }
        let is_unchanged = spec == *self.spec() && self.can_keep_tasks(&self.header.current, tasks);
        let is_degraded = self.is_service() && self.is_degraded();
        let is_on_course = match self.header.rollout.state {
            RolloutState::InProgress => true,
            RolloutState::Succeeded => !is_degraded,
            RolloutState::Failed | RolloutState::RollingBack | RolloutState::RolledBack => false,
        };
        if is_unchanged && is_on_course && self.header.goal == Goal::Run {
            return;
        }
        if spec.schedule != self.spec().schedule {
            self.header.edit().scheduled_until = self.header.scheduled_until.max(now.as_secs());
        }
        if !is_unchanged {
            self.add_version(spec, tasks);
        }
        let repair = is_degraded.then(|| self.repair_observation());
        self.begin_rollout(Goal::Run, now);
        self.repair = repair;
        if self.spec().kind == Kind::Batch && !self.spec().manual {
            self.start_run(now);
        }
    }

    fn allow_volume_change(&mut self, volumes: Volumes, now: Time) {
        self.volumes = volumes;
        if volumes == Volumes::MayChange {
            self.forget_inherited_volumes();
            self.due = now;
        }
    }

    /// Turns the remains of a purged job into a new one, which finds the same volumes.
    fn revive(&mut self, spec: &Spec) {
        if spec.role != self.spec().role {
            // The volumes of another role are out of reach.
            self.instances.remove_if(|_, instance| {
                let inherited = instance.pin.as_ref().and_then(|pin| pin.inherited.as_ref());
                inherited.is_none_or(|volumes| volumes.role != spec.role)
            });
        }
        *self.header.edit() = Default::default();
    }

    fn restart(&mut self, pulls_image: bool, now: Time) -> Result<(), Error> {
        let spec = Arc::clone(self.spec());
        let image = spec.images().next().cloned();
        require(!pulls_image || image.is_some(), "the job has no image to pull")?;
        let only_pulls = spec.manual && pulls_image;
        let starts_run = !self.is_service() && !only_pulls;
        if starts_run {
            self.check_parameters(&Parameters::new())?;
        }
        if pulls_image {
            self.add_version(spec, Tasks::Pull);
        } else if self.is_service() {
            self.add_version(spec, Tasks::Replace);
        }
        if let Some(image) = image.filter(|_| pulls_image) {
            self.header.edit().pull = Some(Pull { image, revision: self.header.current.revision });
            self.pulled_on.clear();
        }
        self.begin_rollout(Goal::Run, now);
        if starts_run {
            self.start_run(now);
        }
        Ok(())
    }

    fn start_run(&mut self, now: Time) {
        self.cancel_runs();
        self.header.edit().awaited_run = Some(self.add_run(now.as_secs(), RunState::Queued));
    }

    /// Returns whether the tasks of a version with the same definition can stay.
    fn can_keep_tasks(&self, version: &Version, tasks: Tasks) -> bool {
        match tasks {
            Tasks::KeepIfSame => true,
            Tasks::Restore { revision } => !self.header.have_different_images(version.revision, revision),
            Tasks::Replace | Tasks::Pull => false,
        }
    }

    fn add_version(&mut self, spec: Arc<Spec>, tasks: Tasks) {
        let number = self.header.next_version_number();
        let previous_revision = self.header.current.revision;
        let has_same_tasks = |version: &&Version| {
            version.number != 0 && version.spec.has_same_tasks(&spec) && self.can_keep_tasks(version, tasks)
        };
        let same = self.header.versions_in_use().find(has_same_tasks);
        let digests = match tasks {
            Tasks::KeepIfSame | Tasks::Pull => spec.images().next().map(|_| Digests::new()),
            Tasks::Restore { revision } => self.header.digests.get(&revision).cloned(),
            Tasks::Replace => self.header.digests.get(&previous_revision).cloned(),
        };
        let version = Version {
            number,
            revision: same.map_or(number, |version| version.revision),
            is_stable: false,
            is_unproven: same.is_none_or(|version| version.is_unproven),
            bytes: crate::stored::encode(Spec::clone(&spec)).len(),
            spec,
        };
        if let Some(digests) = digests.filter(|_| version.revision == number) {
            self.header.edit().digests.insert(number, digests);
        }
        self.header.edit().switch_to(version);
        self.plan_canaries(previous_revision);
    }

    /// Also scales the version that a failed rollout would restore.
    fn scale(&mut self, count: u32, now: Time) {
        let in_use: Vec<_> = self.header.versions_in_use().map(|version| version.number).collect();
        let header = self.header.edit();
        for version in header.history.iter_mut().chain([&mut header.current]) {
            if in_use.contains(&version.number) {
                Arc::make_mut(&mut version.spec).count = count;
            }
        }
        self.begin_rollout(Goal::Run, now);
    }

    fn release(&mut self, index: u32, inventory: &Inventory, serial: u64, now: Time) -> Result<(), Error> {
        let hostnames = match (self.pin(index), self.home(inventory, self.spec(), index)) {
            (Some(pin), _) => vec![pin.hostname.clone()],
            (None, Home::Ambiguous(hostnames) | Home::OtherVolumes(hostnames))
                if self.released(index).is_none() =>
            {
                hostnames
            }
            (None, Home::Agent(agent)) if self.released(index).is_none() => {
                vec![inventory.hostname(&agent).to_owned()]
            }
            (None, _) => return Err(Error::Invalid(format!("instance {index} has no local volume"))),
        };
        self.leave_volumes(index)?;
        for hostname in hostnames {
            self.release_host(index, hostname, serial);
        }
        self.begin_rollout(self.header.goal, now);
        Ok(())
    }

    fn pin_by_operator(
        &mut self,
        index: u32,
        agent: &str,
        inventory: &Inventory,
        serial: u64,
        now: Time,
    ) -> Result<(), Error> {
        let spec = Arc::clone(self.spec());
        require(spec.has_local_volumes(), "the job has no local volume")?;
        require(index < spec.count, &format!("the job has no instance {index}"))?;
        require(!agent.is_empty(), "agent: must not be empty")?;
        let hostname = inventory.hostname(agent);
        let prefix = format!("{}.{index}.", spec.name);
        let has_volume =
            inventory.volumes_with_prefix(&spec.role, &prefix).any(|(_, holder)| holder == agent);
        require(
            has_volume || inventory.agent(agent).is_none() || inventory.is_unsupported(),
            &format!(
                "{hostname} has no volume of instance {index} in role '{}'; see 'mesos volumes'",
                spec.role
            ),
        )?;
        let previous = self.pin(index).map(|pin| (&pin.agent, &pin.hostname));
        let holders =
            previous.into_iter().chain(self.rivals_of(index).map(|task| (&task.agent, &task.hostname)));
        let others = holders.filter(|(id, _)| *id != agent).map(|(_, host)| host);
        let mut stale_hosts: Vec<_> = others.chain(self.duplicate_hosts(index)).cloned().collect();
        if let (None, Home::Ambiguous(hosts)) = (previous, self.home(inventory, &spec, index)) {
            stale_hosts.extend(hosts.into_iter().filter(|host| host != hostname));
        }
        if self.rivals_of(index).next().is_some() || self.duplicate_hosts(index).next().is_some() {
            self.retire_tasks_elsewhere(index, agent, now);
        } else {
            self.leave_volumes(index)?;
        }
        for host in stale_hosts {
            self.release_host(index, host, serial);
        }
        // The volumes must exist there, so they count as used.
        self.pin_to(index, agent, hostname).used.extend(spec.volume_ids(index));
        if let Some(owner) = self.instances.get_mut(&Key::permanent(index)) {
            owner.edit().released.remove(hostname);
        }
        self.begin_rollout(self.header.goal, now);
        Ok(())
    }

    /// Unpins an instance that has no task, and gives up its tasks on unreachable agents.
    fn leave_volumes(&mut self, index: u32) -> Result<(), Error> {
        let is_idle =
            self.instances.iter().all(|(key, instance)| key.index != index || instance.tasks.is_empty());
        require(
            is_idle,
            &format!("instance {index} has a task: wait until its agent is unreachable, or stop the job"),
        )?;
        for (_, instance) in self.instances.iter_mut().filter(|(key, _)| key.index == index) {
            instance.forget_missing_tasks();
            instance.edit().pin = None;
            instance.edit().ambiguous_on.clear();
        }
        Ok(())
    }

    /// Makes a service's tasks on the selected agents move, unless their volumes are there.
    pub(crate) fn evict(&mut self, is_selected: impl Fn(&str) -> bool, now: Time) {
        if self.spec().kind != Kind::Service {
            return;
        }
        for task in self.instances.values_mut().flat_map(Instance::tasks_mut) {
            if is_selected(&task.agent) && task.volumes.is_empty() && !task.is_evicted {
                task.edit().is_evicted = true;
                self.due = now;
            }
        }
    }
}
