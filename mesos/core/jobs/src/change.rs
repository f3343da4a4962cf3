//! The changes that users make to jobs.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use stout::Time;

use crate::admission::Permission;
use crate::error::Error;
use crate::header::Goal;
use crate::inventory::{Inventory, Scope};
use crate::job::Job;
use crate::rollout::Rollout;
use crate::run::Parameters;
use crate::scheduler::Scheduler;
use crate::spec::Spec;
use crate::versions::Tasks;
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

    /// Returns the action and the body of `POST /jobs/NAME/ACTION`, or `None` for a job file, which has its own route.
    pub fn to_action(&self) -> Option<(String, Value)> {
        let Value::Object(tagged) = serde_json::to_value(self).ok()? else { return None };
        tagged.into_iter().next()
    }

    /// Reverses [`to_action`](Self::to_action).
    ///
    /// # Errors
    ///
    /// Fails if the action is unknown, or its arguments are invalid.
    pub fn from_action(action: &str, arguments: &Value) -> Result<Self, serde_json::Error> {
        serde_json::from_value(json!({ action: arguments }))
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
        let job = self.state.jobs.entry(name.to_owned()).or_default();
        let earlier_rollout = job.header.rollout.id;
        let mut run = None;
        match change {
            Change::Apply { spec: file, volumes } => {
                job.apply(spec, Tasks::KeepIfSame, now);
                job.record_file(&file);
                job.allow_volume_change(volumes, now);
            }
            Change::Rollback { version, volumes } => {
                job.roll_back(version, spec, now)?;
                job.allow_volume_change(volumes, now);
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
        // A change without an effect must not cancel the step that an event has just made due.
        job.due = job.due.min(self.agenda.due_of(name));
        self.agenda.record(name, job);
        Ok(Rollout { run, ..job.header.rollout.clone() })
    }
}

impl Job {
    fn allow_volume_change(&mut self, volumes: Volumes, now: Time) {
        self.volumes = volumes;
        if volumes == Volumes::MayChange {
            self.forget_inherited_volumes();
            self.due = now;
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
