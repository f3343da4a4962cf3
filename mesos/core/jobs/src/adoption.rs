//! Adds inherited tasks and their volumes to a job. `recovery` finds them.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::{self, TaskStatus};
use mesos_job_api::spec::Kind;
use mesos_job_api::{RolloutState, Run, Volumes};
use mesos_task_options::labels::{self, OPTIONS_LABEL};
use stout::Time;

use crate::header::Goal;
use crate::instance::{InheritedVolumes, Key};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::launch::{
    DEFINITION_LABEL, GROUP_LABEL, RUN_COUNT_LABEL, RUN_PARAMETERS_LABEL, RUN_TIME_LABEL,
    VERSION_STAMP_LABEL, fingerprint,
};
use crate::state::Identity;
use crate::step::Step;
use crate::task::{Presence, StoredTask, Task, TaskName};
use crate::volumes::{Home, home};

/// A task of this framework as the master describes it.
#[derive(Clone, Debug)]
pub(crate) struct Found {
    pub(crate) job: String,
    pub(crate) key: Key,
    pub(crate) serial: u64,
    pub(crate) user: Option<String>,
    /// Its revision and group are not known yet.
    pub(crate) task: Task,
    pub(crate) status: TaskStatus,
    volume_role: Option<String>,
    pub(crate) fingerprint: Option<String>,
    pub(crate) version_stamp: Option<String>,
    pub(crate) run_time: Option<i64>,
    /// The number of instances in its run. Release 0.1.2 does not record it.
    pub(crate) run_count: Option<u32>,
    /// Whether its run has set parameters. Of a task of release 0.1.2, it is only known whether that is possible.
    pub(crate) may_have_parameters: bool,
    /// Whether its agent was absent at this leader's previous comparison.
    pub(crate) is_late: bool,
}

impl Found {
    pub(crate) fn new(info: v1::Task, inventory: &Inventory) -> Option<Self> {
        let name = TaskName::parse(&info.task_id.value).filter(|name| name.member.is_none())?;
        let label = |key: &str| labels::value(info.labels.as_ref(), key).map(str::to_owned);
        let latest = info.statuses.last().cloned().unwrap_or_default();
        let agent = &info.agent_id.value;
        let mut task = StoredTask {
            id: info.task_id.value.clone(),
            agent: agent.clone(),
            hostname: inventory.hostname(agent).to_owned(),
            address: inventory.agent(agent).map(|agent| agent.address.clone()).unwrap_or_default(),
            ports: ports(&info),
            has_health_check: info.health_check.is_some(),
            has_readiness_check: latest.check_status.is_some(),
            is_group: label(GROUP_LABEL).is_some(),
            ..StoredTask::default()
        };
        let mut volume_role = None;
        for resource in &info.resources {
            match (resource.disk.as_ref().and_then(|disk| disk.persistence.as_ref()), resource.scalar) {
                (Some(volume), _) => {
                    task.volumes.push(volume.id.clone());
                    volume_role =
                        resource.reservations.last().map(|reservation| reservation.role().to_owned());
                }
                (None, Some(scalar)) => {
                    *task.amounts.entry(resource.name.clone()).or_default() += scalar.value
                }
                (None, None) => {}
            }
        }
        let run_count = label(RUN_COUNT_LABEL).and_then(|count| count.parse().ok());
        // Release 0.1.2 gives options to each task of a requested run, but those of a group are not on its main task.
        let may_be_requested = task.is_group || label(OPTIONS_LABEL).is_some();
        Some(Self {
            job: name.job.to_owned(),
            key: name.key,
            serial: name.serial,
            user: info.user.clone(),
            task: Task::new(task, Time::EPOCH),
            status: TaskStatus { task_id: info.task_id.clone(), state: info.state, ..latest },
            volume_role,
            fingerprint: label(DEFINITION_LABEL),
            version_stamp: label(VERSION_STAMP_LABEL),
            run_time: label(RUN_TIME_LABEL).and_then(|time| time.parse().ok()),
            run_count,
            may_have_parameters: label(RUN_PARAMETERS_LABEL).is_some()
                || run_count.is_none() && may_be_requested,
            is_late: false,
        })
    }

    /// Returns its local volumes, unless it has none, or it has terminated and they are destroyed.
    pub(crate) fn local_volumes(&self, inventory: &Inventory) -> Option<InheritedVolumes> {
        let prefix = format!("{}.{}.", self.job, self.key.index);
        let role = self.volume_role.clone()?;
        let ids: Vec<_> =
            self.task.volumes.iter().filter_map(|id| id.strip_prefix(&prefix)).map(str::to_owned).collect();
        let is_terminated = Presence::of(&self.status) == Presence::Terminated;
        let are_destroyed = is_terminated
            && inventory.agent(&self.task.agent).is_some()
            && !inventory.has_volume_with_prefix(&role, &prefix);
        (!ids.is_empty() && !are_destroyed).then_some(InheritedVolumes { role, ids })
    }

    /// Its index can be beyond the run's count, if that was inferred from other tasks.
    pub(crate) fn belongs_to(&self, run: &Run) -> bool {
        run.number == self.key.run && self.run_time.is_none_or(|time| time == run.time)
    }

    pub(crate) fn is_live(&self) -> bool {
        Presence::of(&self.status) == Presence::Live
    }

    /// Returns whether it is live, or unreachable.
    pub(crate) fn may_be_running(&self) -> bool {
        Presence::of(&self.status) != Presence::Terminated
    }
}

fn ports(info: &v1::Task) -> BTreeMap<String, u16> {
    let ports = info.discovery.iter().flat_map(|discovery| &discovery.ports).flat_map(|ports| &ports.ports);
    ports.filter_map(|port| Some((port.name.clone()?, u16::try_from(port.number).ok()?))).collect()
}

impl Job {
    pub(crate) fn knows_task(&self, key: Key, id: &str) -> bool {
        let Some(instance) = self.instances.get(&key) else { return false };
        instance.all_tasks().any(|task| task.id == id)
    }

    /// Takes over tasks, which must be in the order of their launch.
    pub(crate) fn adopt(
        &mut self,
        tasks: Vec<Found>,
        inherited_until: u64,
        inventory: &Inventory,
        step: &mut Step,
    ) {
        self.due = step.now;
        self.resume_if_started_since(&tasks, step);
        let mut revisions = BTreeMap::new();
        for version in self.header.versions() {
            if let Some(fingerprint) = fingerprint(&version.spec) {
                revisions.insert(fingerprint, version.revision);
            }
        }
        if !self.is_service() {
            for found in &tasks {
                self.reopen_run(found, step);
            }
            self.adopt_runs(&tasks, inherited_until, step);
        }
        let mut latest_hosts = BTreeMap::new();
        for found in tasks.iter().filter(|found| found.local_volumes(inventory).is_some()) {
            latest_hosts.insert(found.key.index, found.task.hostname.clone());
        }
        for mut found in tasks {
            if self.knows_task(found.key, &found.task.id) {
                self.update(found.key, &found.status, step.now);
                continue;
            }
            let keeps_data = self.adopt_volumes(&found, inventory, step.now);
            if !keeps_data && self.is_rival(&found) {
                self.add_rival(found, step);
                continue;
            }
            self.remove_rival(&found.task.id);
            // A later task has used volumes elsewhere, so those of this one were released.
            let is_left_behind = !found.task.volumes.is_empty()
                && latest_hosts.get(&found.key.index).is_some_and(|host| *host != found.task.hostname);
            if !keeps_data || is_left_behind || !self.has_place_for(&found) {
                // A later comparison finds a spared task again.
                if found.is_live() && !step.is_holding && !self.has_reused_number_of(&found) {
                    step.kill(found.task.id.as_str().into(), Some(found.task.agent.as_str().into()));
                }
                continue;
            }
            found.task.edit().revision = match found.key.run {
                0 => found.fingerprint.as_ref().and_then(|it| revisions.get(it)).copied().unwrap_or(0),
                _ => self.header.version_of(found.key).revision,
            };
            if let Some(spec) = self.header.spec_of(found.task.revision).filter(|_| found.task.is_group) {
                found.task.edit().referenced_jobs = spec.referenced_jobs();
                found.task.edit().amounts = crate::launch::amounts(spec);
            }
            let group =
                inventory.agent(&found.task.agent).and_then(|agent| agent.attributes.group(self.spec()).ok());
            found.task.edit().group = group.unwrap_or_default().to_owned();
            self.adopt_task(found, step);
        }
        self.drop_doubtful_pins(inventory, |_| true);
    }

    /// Undoes a stop that is older than a running task, which a lost entry has launched.
    fn resume_if_started_since(&mut self, tasks: &[Found], step: &mut Step) {
        let Some(stopped_at) = self.header.stopped_at_serial else { return };
        if let Some(newer) = tasks.iter().find(|found| found.is_live() && found.serial > stopped_at) {
            step.warn(format!("job '{}' is no longer stopped: task {} is newer", newer.job, newer.task.id));
            self.begin_rollout(Goal::Run, step.now);
            self.header.edit().rollout.state = RolloutState::Succeeded;
        }
    }

    /// Prepares a job from a backup whose latest task has this serial number.
    pub(crate) fn prepare_restored(&mut self, launches: u64, restored_at: Time, now: Time) {
        // The backups of release 0.1.2 do not say when these decisions were made.
        if self.header.goal != Goal::Run {
            self.header.edit().stopped_at_serial.get_or_insert(launches);
        }
        for instance in self.instances.values_mut().filter(|instance| !instance.released.is_empty()) {
            instance.edit().released_at_serial.get_or_insert(launches);
        }
        // A run that is requested from now on keeps its number.
        self.skip_lost_runs(restored_at, now);
        self.has_skipped_runs = true;
    }

    /// Fills in the addresses of tasks whose agents were unreachable when they were adopted. Returns whether all are
    /// known.
    pub(crate) fn complete_addresses(&mut self, inventory: &Inventory) -> bool {
        let mut is_complete = true;
        for instance in self.instances.values_mut() {
            let mut completed = Vec::new();
            for task in instance.tasks_mut().filter(|task| task.address.is_empty()) {
                let Some(agent) = inventory.agent(&task.agent) else {
                    is_complete = false;
                    continue;
                };
                task.edit().hostname.clone_from(&agent.hostname);
                task.edit().address.clone_from(&agent.address);
                completed.push((task.agent.clone(), &agent.hostname));
            }
            for (agent, hostname) in completed {
                if let Some(pin) = instance.edit().pin.as_mut().filter(|pin| pin.agent == agent) {
                    pin.hostname.clone_from(hostname);
                }
            }
        }
        is_complete
    }

    /// Returns whether the job has a service's instance or a run for a task.
    fn has_place_for(&self, found: &Found) -> bool {
        if self.is_service() {
            return found.key.run == 0 && Presence::of(&found.status) != Presence::Terminated;
        }
        let has_instance = |run: &Run| found.belongs_to(run) && found.key.index < run.count;
        self.header.run(found.key.run).is_some_and(|run| run.is_active() && has_instance(run))
    }

    fn adopt_task(&mut self, found: Found, step: &mut Step) {
        let is_live = found.is_live();
        let Found { key, serial, mut task, status, .. } = found;
        task.enter(task.phase_after(&status), step.now);
        task.unconfirmed_since = Some(step.now);
        if is_live {
            step.log(format!("adopted task {}", task.id));
        }
        let is_system = self.spec().kind == Kind::System;
        let instance = self.instances.get_or_add(key);
        if is_system && instance.tasks.is_empty() {
            instance.edit().agent = Some(task.agent.clone());
        }
        // A later task of the instance decides its outcome.
        instance.edit().outcome = None;
        // Of two duplicates, the first is kept. In a run, that must be the one that has done more of the work.
        let is_later = |other: &Task| TaskName::parse(&other.id).is_some_and(|name| name.serial > serial);
        let position = instance.tasks.iter().position(is_later).filter(|_| key.run > 0);
        let position = position.unwrap_or(instance.tasks.len());
        instance.edit().tasks.insert(position, task);
        if !is_live {
            self.update(key, &status, step.now);
        }
    }

    /// Ties an instance to the agent of its latest task with local volumes. Returns `false` if the task uses data that
    /// the instance has left behind.
    fn adopt_volumes(&mut self, found: &Found, inventory: &Inventory, now: Time) -> bool {
        let Found { key, task, .. } = found;
        let Some(volumes) = found.local_volumes(inventory) else { return true };
        let pin = self.pin(key.index);
        let is_elsewhere = pin.is_none_or(|pin| pin.agent != task.agent);
        if is_elsewhere && (self.has_released(found) || self.has_newer_task(found)) {
            return false;
        }
        let previous = pin.filter(|pin| is_elsewhere && pin.hostname != task.hostname);
        let previous_host = previous.map(|pin| pin.hostname.clone());
        let inherited = (self.volumes == Volumes::MustStay).then_some(volumes);
        let pin = self.pin_to(key.index, &task.agent, &task.hostname);
        pin.inherited = inherited;
        // The volumes of a terminated task may have been destroyed since.
        if Presence::of(&found.status) != Presence::Terminated {
            pin.used.extend(task.volumes.iter().cloned());
        }
        if let Some(hostname) = previous_host {
            // The instance has moved, so a lost entry has released the earlier volumes.
            self.release_host(key.index, hostname, found.serial);
            // That entry may have undone a release.
            self.instances.get_or_add(Key::permanent(key.index)).edit().released.remove(&task.hostname);
        }
        if is_elsewhere {
            self.retire_tasks_elsewhere(key.index, &task.agent, now);
        }
        true
    }

    /// Returns whether a task's volumes were released after its launch.
    pub(crate) fn has_released(&self, found: &Found) -> bool {
        self.instances.get(&Key::permanent(found.key.index)).is_some_and(|owner| {
            owner.released.contains(&found.task.hostname)
                && owner.released_at_serial.is_none_or(|serial| found.serial <= serial)
        })
    }

    pub(crate) fn has_newer_task(&self, found: &Found) -> bool {
        let Some(instance) = self.instances.get(&found.key) else { return false };
        let live = instance.tasks.iter().map(|task| &task.id);
        let mut ids = live.chain(instance.last_exit.as_ref().map(|exit| &exit.task));
        ids.any(|id| TaskName::parse(id).is_some_and(|name| name.serial > found.serial))
    }

    /// Drops what an outdated log says and the master has not confirmed. `listed` has the IDs of the master's tasks.
    pub(crate) fn distrust_log(
        &mut self,
        listed: &BTreeSet<String>,
        inventory: &Inventory,
        identity: &Identity,
        taken_over: Time,
    ) {
        let is_new =
            |task: &Task| TaskName::parse(&task.id).is_some_and(|name| identity.has_launched(name.serial));
        let exists =
            |task: &Task| listed.contains(&task.id) || inventory.agent(&task.agent).is_none() || is_new(task);
        let runs = self.header.runs.clone();
        for run in runs.iter().filter(|run| run.is_active() && run.time < taken_over.as_secs()) {
            self.end_forgotten_run(run, exists);
        }
        self.drop_doubtful_pins(inventory, exists);
    }

    /// Makes an instance wait for the operator if several agents have its volumes, and neither a task nor a release
    /// shows which are current.
    fn drop_doubtful_pins(&mut self, inventory: &Inventory, exists: impl Fn(&Task) -> bool) {
        let mut doubtful = Vec::new();
        for (key, instance) in self.instances.iter() {
            let Some(pin) = &instance.pin else { continue };
            let Home::Ambiguous(hostnames) = home(inventory, self.spec(), key.index) else { continue };
            let is_explained =
                |hostname: &String| *hostname == pin.hostname || instance.released.contains(hostname);
            let is_in_use = instance.tasks.iter().any(&exists);
            if !is_in_use && !hostnames.iter().all(is_explained) {
                doubtful.push((*key, hostnames));
            }
        }
        for (key, hostnames) in doubtful {
            let Some(instance) = self.instances.get_mut(&key) else { continue };
            instance.edit().pin = None;
            instance.edit().released.clear();
            instance.edit().ambiguous_on = hostnames;
        }
    }
}
