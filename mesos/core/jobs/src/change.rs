//! Applies the changes that users request.

mod full_disk;

use std::sync::Arc;

use mesos_job_api::{Change, Rollout, Volumes};
use stout::Time;

use crate::admission::Permission;
use crate::error::Error;
use crate::header::Goal;
use crate::inventory::{Inventory, Scope};
use crate::job::Job;
use crate::scheduler::Scheduler;
use crate::versions::Tasks;
use crate::volumes::Home;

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
        self.change_by(None, name, change, allowed, now)
    }

    /// Like [`change`](Self::change), and records the principal as the author of a new version.
    ///
    /// # Errors
    ///
    /// Fails if the change is invalid or not allowed.
    pub fn change_by(
        &mut self,
        author: Option<String>,
        name: &str,
        change: Change,
        allowed: Permission<'_>,
        now: Time,
    ) -> Result<Rollout, Error> {
        let spec = self.admit(name, &change, allowed)?;
        self.check_disk(name, &change)?;
        if self.state.identity.framework_id.is_none() && self.state.live_jobs().next().is_none() {
            // The first job makes the server register, and its predecessor may have disconnected by now.
            self.verify_log();
        }
        if matches!(change, Change::Apply { .. }) {
            let users = self.inherited_users(name).into_iter();
            self.approved_claims.extend(users.map(|user| (name.to_owned(), user)));
        }
        let serial = self.serial_of_decision(now);
        // An empty log may be that of a new server, which numbers its runs from 1.
        let is_unverified = self.may_lack_tasks() && self.state.identity.has_lost_entries();
        let expects_late_tasks = self.expects_late_tasks();
        let next_version = self.state.job(name).map_or(1, |job| job.header.next_version_number());
        let is_new = self.state.job(name).is_none();
        let job = self.state.jobs.entry(name.to_owned()).or_default();
        let earlier_rollout = job.header.rollout.id;
        let mut run = None;
        match change {
            Change::Apply { spec: file, volumes } => {
                job.apply(spec, Tasks::KeepIfSame, now);
                job.record_file(&file);
                job.allow_volume_change(volumes);
            }
            Change::Rollback { version, volumes } => {
                job.roll_back(version, spec, now)?;
                job.allow_volume_change(volumes);
            }
            Change::Run { parameters } => {
                if is_unverified {
                    job.number_runs_by_time(now);
                } else if expects_late_tasks {
                    job.skip_runs_of_absent_agents(0, now);
                }
                run = Some(job.request_run(parameters, now));
            }
            Change::Promote {} => job.promote(now),
            Change::Restart { pull } => job.restart(pull, now),
            Change::Scale { count } => job.scale(count, now),
            Change::Stop { purge } => {
                job.cancel_runs();
                job.begin_rollout(if purge { Goal::Remove } else { Goal::Stop }, now);
                job.header.edit().stopped_at_serial = Some(serial);
            }
            Change::Release { instance } => job.release(instance, &self.inventory, serial, now),
            Change::Pin { instance, agent } => {
                job.pin_by_operator(instance, &agent, &self.inventory, serial, now)
            }
            Change::Migrate { agents } => job.evict(|agent| agents.iter().any(|id| id == agent), now),
        }
        if is_new {
            let header = job.header.edit();
            header.purged_rollouts = self.state.identity.purged_rollouts;
            header.rollout.id += header.purged_rollouts;
        }
        if job.header.rollout.id != earlier_rollout {
            job.header.edit().rollout_author.clone_from(&author);
        }
        if job.header.current.number >= next_version {
            let version = &mut job.header.edit().current;
            version.created = Some(now.as_secs());
            version.author = author;
        }
        if !job.rivals.is_empty() {
            // The comparison adopts or kills those about which this change has decided.
            self.inventory.want(Scope::Everything);
        }
        self.subscription.retry_role(&job.spec().role);
        // Only a step stores a change, even one that affects no task.
        job.due = now;
        self.agenda.record(name, job);
        Ok(Rollout { run, ..job.header.rollout.clone() })
    }
}

impl Job {
    fn allow_volume_change(&mut self, volumes: Volumes) {
        self.volumes = volumes;
        if volumes == Volumes::MayChange {
            self.forget_inherited_volumes();
        }
    }

    /// Returns the hostnames of the agents whose volumes a release gives up.
    pub(crate) fn hosts_to_release(&self, index: u32, inventory: &Inventory) -> Vec<String> {
        match (self.pin(index), self.home(inventory, self.spec(), index)) {
            (Some(pin), _) => vec![pin.hostname.clone()],
            (None, _) if self.released(index).is_some() => Vec::new(),
            (None, Home::Ambiguous(hostnames) | Home::OtherVolumes(hostnames)) => hostnames,
            (None, Home::Agent(agent)) => vec![inventory.hostname(&agent).to_owned()],
            (None, Home::Nowhere | Home::PossiblyAbsent) => Vec::new(),
        }
    }

    fn release(&mut self, index: u32, inventory: &Inventory, serial: u64, now: Time) {
        let hostnames = self.hosts_to_release(index, inventory);
        self.leave_volumes(index);
        for hostname in hostnames {
            self.release_host(index, hostname, serial);
        }
        self.begin_rollout(self.header.goal, now);
    }

    /// Returns whether an instance has data on several agents, between which the operator must select.
    pub(crate) fn has_competing_volumes(&self, index: u32) -> bool {
        self.rivals_of(index).next().is_some() || self.duplicate_hosts(index).next().is_some()
    }

    /// The hostname stays among the released ones, because another machine with stale volumes may have had it.
    fn pin_by_operator(&mut self, index: u32, agent: &str, inventory: &Inventory, serial: u64, now: Time) {
        let spec = Arc::clone(self.spec());
        let hostname = inventory.hostname(agent);
        let new_volumes = self.new_volumes_after_selection(index, agent, hostname);
        let required = self.volumes_to_select(index, agent, inventory);
        let previous = self.pin(index).map(|pin| (&pin.agent, &pin.hostname));
        let holders =
            previous.into_iter().chain(self.rivals_of(index).map(|task| (&task.agent, &task.hostname)));
        let others = holders.filter(|(id, _)| *id != agent).map(|(_, host)| host);
        let mut stale_hosts: Vec<_> = others.chain(self.duplicate_hosts(index)).cloned().collect();
        if let (None, Home::Ambiguous(hosts)) = (previous, self.home(inventory, &spec, index)) {
            stale_hosts.extend(hosts.into_iter().filter(|host| host != hostname));
        }
        if self.has_competing_volumes(index) {
            self.retire_tasks_elsewhere(index, agent, now);
        } else {
            self.leave_volumes(index);
        }
        for host in stale_hosts {
            self.release_host(index, host, serial);
        }
        // The volumes must exist there, so they count as used.
        let pin = self.pin_to(index, agent, hostname);
        pin.used.extend(required);
        pin.new_volumes = new_volumes;
        self.begin_rollout(self.header.goal, now);
    }

    /// Unpins an instance that has no task, and gives up its tasks on unreachable agents.
    fn leave_volumes(&mut self, index: u32) {
        for (_, instance) in self.instances.iter_mut().filter(|(key, _)| key.index == index) {
            instance.forget_missing_tasks();
            instance.edit().pin = None;
            instance.edit().room = None;
            instance.edit().ambiguous_on.clear();
        }
    }
}
