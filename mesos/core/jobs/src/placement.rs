//! The assignment of pending instances to offers.

mod search;

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::time::Duration;

use mesos_job_api::spec::Spec;
use mesos_job_api::view::EventKind;
use stout::Time;

use crate::amounts::Amounts;
use crate::events::StoredEvent;
use crate::fit::{Claim, Request};
use crate::header::Version;
use crate::instance::{Instance, Key, Wait};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::launch::{self, Definition, Launch};
use crate::launch_outages::LaunchOutages;
use crate::offers::{Offered, Offers};
use crate::quota::{Charge, Outlook};
use crate::returning::ReturningTasks;
use crate::room::Room;
use crate::shortage::Misfit;
use crate::step::Step;
use crate::subscription::Subscription;
use crate::task::{Phase, StoredTask, Task, TaskName};
pub(crate) use search::Target;
use search::{Search, Urgency};

/// How long an instance waits for a better agent if only some agents are offered.
const SPREAD_TIMEOUT: Duration = Duration::from_secs(2);

/// How long an instance waits before the server asks whether a quota is the cause.
const EXPLANATION_DELAY: Duration = Duration::from_secs(3);

/// How often a pending instance asks for the features of a new agent, and of one that may be upgraded.
const UNKNOWN_FEATURES_INTERVAL: Duration = Duration::from_secs(1);
const MISSING_FEATURES_INTERVAL: Duration = Duration::from_secs(5);

/// What the jobs share while they place their instances.
pub(crate) struct Placement<'a> {
    pub(crate) offers: &'a mut Offers,
    pub(crate) inventory: &'a Inventory,
    pub(crate) subscription: &'a Subscription,
    pub(crate) outages: &'a LaunchOutages,
    pub(crate) returning_tasks: &'a ReturningTasks,
    /// The serial number of the latest task.
    pub(crate) launches: &'a mut u64,
    /// The highest serial number that lost entries may have used.
    pub(crate) inherited_until: u64,
    pub(crate) principal: Option<&'a str>,
    pub(crate) framework_id: Option<&'a str>,
    /// What the instances of each role have given up, and are about to need again.
    pub(crate) awaited: BTreeMap<String, Amounts>,
    /// The launches that the known use of the quotas does not include.
    pub(crate) charges: &'a mut Vec<Charge>,
}

impl Placement<'_> {
    /// Returns why a quota would not allow a new task, once the instances that have freed a part of it have their own.
    pub(crate) fn quota_obstacle(&self, spec: &Spec, freed: Amounts) -> Option<Misfit> {
        if self.inventory.quotas.is_empty() {
            return None;
        }
        let mut needs = Amounts::of_spec(spec);
        let mut outlook = Outlook { freed, ..Outlook::default() };
        let charged = self.charges.iter().map(|charge| (&charge.role, &charge.amounts));
        for (role, amounts) in self.awaited.iter().chain(charged) {
            let is_related = role.split('/').next() == spec.role.split('/').next();
            let sum = if is_related { &mut needs } else { &mut outlook.taken_by_others };
            *sum = *sum + *amounts;
        }
        self.inventory.quotas.obstacle(&spec.role, needs, outlook)
    }
}

/// An instance that waits for an offer.
#[derive(Clone, Copy)]
struct Pending {
    key: Key,
    /// The number of the version that it gets.
    version: u64,
    since: Time,
    is_healthy: bool,
    has_room: bool,
}

impl Job {
    /// Keeps the use of the quotas known while instances wait, because only that can explain a lack of offers.
    pub(crate) fn watch_quotas(&self, inventory: &Inventory, step: &mut Step) {
        if self.demand.is_empty() {
            return;
        }
        if let Some(since) = self.instances.values().filter_map(Instance::pending_since).min() {
            inventory.keep_current_from(since + EXPLANATION_DELAY, step);
        }
    }

    /// Launches as many pending instances as possible, and records the remaining demand.
    pub(crate) fn place(&mut self, placement: &mut Placement<'_>, step: &mut Step) {
        self.demand.clear();
        if placement.inventory.is_unsupported() {
            self.record_ambiguous_offers(placement.offers);
        }
        let mut pending: Vec<_> = self
            .instances
            .iter()
            .filter_map(|(key, instance)| {
                Some(Pending {
                    key: *key,
                    since: instance.pending_since()?,
                    version: self.version_for(*key, instance).number,
                    has_room: instance.room.is_some(),
                    is_healthy: instance.is_healthy(),
                })
            })
            .collect();
        pending.sort_by_key(|it| (it.key.run, it.version, !it.has_room, it.is_healthy));
        for run in pending.chunk_by(|one, other| (one.key.run, one.version) == (other.key.run, other.version))
        {
            self.place_run(run, placement, step);
        }
        if self.demand.is_empty() {
            self.shortage.clear();
            self.earmarked_since.clear();
        }
    }

    fn place_run(&mut self, pending: &[Pending], placement: &mut Placement<'_>, step: &mut Step) {
        let version = self.version_of(pending[0].key).clone();
        if self.awaits_digests(&version) {
            return self.add_demand(&version.spec.role, pending[0].since);
        }
        let mut shortage = std::mem::take(&mut self.shortage);
        shortage.follow_conditions(&version.spec, placement.inventory);
        let mut search = Search::new(self, &version, placement.offers, placement.inventory, &mut shortage);
        let definition = LazyCell::new(|| Definition::new(version.clone()));
        let spec = &version.spec;
        for &Pending { key, since, has_room, .. } in pending {
            let overdue_at = since + SPREAD_TIMEOUT;
            let urgency =
                if has_room || overdue_at <= step.now { Urgency::Overdue } else { Urgency::MayWait };
            let instance = self.instances.get(&key);
            let room = instance.and_then(Instance::spare_room);
            let request = Request {
                serial: *placement.launches,
                preferred_ports: instance.and_then(Instance::latest_ports),
                room: room.as_ref(),
                used: self.pin(key.index).map(|pin| &pin.used),
                principal: placement.principal,
                ..Request::new(spec, key.index)
            };
            // What it needs beyond its own room must not come from the quota that other instances await.
            // A task that is still stopping has not freed its part.
            let is_vacant = instance.is_some_and(|instance| instance.tasks.is_empty());
            let claim = room.as_ref().filter(|room| is_vacant && room.claims_quota(step.now));
            let owned = claim.map(|room| room.amounts).unwrap_or_default();
            let may_start = placement.awaited.is_empty()
                || claim.is_some_and(|room| room.has_quota_for(spec))
                || placement.quota_obstacle(spec, owned).is_none();
            let mut target = if may_start { self.target(key, spec, since, placement, step) } else { None };
            if let Some(Target::Required(position)) = target
                && let offered = &placement.offers.agents[position]
                && let Err(misfit) =
                    self.check_pinned_volumes(spec, key.index, Some(offered), placement.inventory)
            {
                shortage.add(&offered.agent, misfit);
                target = None;
            }
            if let Some(Target::AnyExcept(stale)) = &target {
                for position in stale {
                    shortage.add(&placement.offers.agents[*position].agent, Misfit::ReleasedVolume);
                }
            }
            // Offers do not show disk pressure, so a choice among agents needs a recent directory.
            if matches!(target, Some(Target::AnyExcept(_)))
                && urgency == Urgency::MayWait
                && placement.inventory.has_outdated_conditions(step.now)
                && (placement.inventory.agents().nth(1).is_some()
                    || placement.offers.to_role(&spec.role).nth(1).is_some())
            {
                step.needs_agents = true;
                target = None;
            }
            let claimed = target
                .and_then(|target| search.claim(placement.offers, &request, &target, urgency, &mut shortage));
            if let Some((position, claim)) = claimed {
                *placement.launches += 1;
                self.record_run_number(key.run, placement.inherited_until);
                if !placement.inventory.quotas.is_empty() {
                    Charge::add(placement.charges, spec, step.now);
                }
                let name = TaskName { job: &spec.name, key, serial: *placement.launches, member: None };
                let offered = &mut placement.offers.agents[position];
                let new_volumes = self.new_volumes_after_launch(name, spec, placement.inventory);
                self.launch(name, &definition, placement.framework_id, offered, claim, step.now);
                if new_volumes.is_some()
                    && let Some(pin) = &mut self.instances.get_or_add(Key::permanent(key.index)).edit().pin
                {
                    pin.new_volumes = new_volumes;
                }
                if self.awaits_digests(&version) {
                    // The next pass records the demand of the others.
                    self.add_demand(&spec.role, since);
                    step.repeat();
                    break;
                }
            } else {
                // The later time revives the role, so that the agents that were passed over are offered again.
                self.add_demand(&spec.role, if overdue_at <= step.now { overdue_at } else { since });
                step.wake_at(overdue_at);
                step.wake_at(since + EXPLANATION_DELAY);
            }
        }
        if shortage.any(|misfit| *misfit == Misfit::FeaturesUnknown) {
            placement.inventory.poll(UNKNOWN_FEATURES_INTERVAL, step);
        } else if shortage.any(|misfit| matches!(misfit, Misfit::Feature(_))) {
            placement.inventory.poll(MISSING_FEATURES_INTERVAL, step);
        }
        self.shortage = shortage;
    }

    pub(crate) fn add_demand(&mut self, role: &str, time: Time) {
        match self.demand.get_mut(role) {
            Some(latest) => *latest = time.max(*latest),
            None => {
                self.demand.insert(role.to_owned(), time);
            }
        }
    }

    fn launch(
        &mut self,
        name: TaskName<'_>,
        definition: &Definition,
        framework_id: Option<&str>,
        offered: &mut Offered,
        claim: Claim,
        now: Time,
    ) {
        let TaskName { key, .. } = name;
        let Version { spec, revision, .. } = &definition.version;
        offered.create_volumes(&claim);
        let stored = StoredTask {
            id: name.id(),
            agent: offered.agent.clone(),
            hostname: offered.hostname.clone(),
            address: offered.address.clone(),
            group: offered.attributes.group(spec).unwrap_or_default().to_owned(),
            ports: claim.ports,
            volumes: spec.volume_ids(key.index),
            amounts: launch::amounts(spec),
            revision: *revision,
            has_health_check: spec.health.is_some(),
            has_readiness_check: spec.readiness.is_some(),
            is_group: spec.is_group(),
            resolves_images: self.header.lacks_digests(&definition.version),
            referenced_jobs: definition.referenced_jobs.clone(),
            is_reserved: claim.shares.task.iter().any(is_reserved_cpus_or_memory),
            phase: Phase::Staging,
            ..StoredTask::default()
        };
        let mut task = Task::new(stored, now);
        task.is_last_resort = self.launch_failures.count(&offered.agent) > 0;
        let launch = Launch {
            definition,
            framework_id,
            index: key.index,
            run: self.header.run(key.run),
            parameters: self.header.requested_runs.get(&key.run),
            task: &task,
            images: self.image_choice(&definition.version, &task),
        };
        offered.launch(launch.workload(claim.shares));
        if spec.has_local_volumes() {
            self.pin_to(key.index, &task.agent, &task.hostname);
        }
        self.earmarked_since.remove(&task.agent);
        let instance = self.instances.get_or_add(key);
        if instance.room.is_some() {
            instance.keep_room(Room::of_task(&task));
            instance.keep_room(Room::of_spec(spec, &task.agent));
        }
        instance.lacks_room = false;
        let message = format!("version {} on {}", definition.version.number, task.hostname);
        instance.record(StoredEvent::new(EventKind::Placed, &task, &message, now));
        // Most instances never have a second task, and the default capacity is four.
        instance.edit().tasks.reserve_exact(1);
        instance.edit().tasks.push(task);
        instance.wait = Wait::Nothing;
    }
}

fn is_reserved_cpus_or_memory(resource: &mesos_api::v1::Resource) -> bool {
    !resource.reservations.is_empty() && ["cpus", "mem"].contains(&resource.name.as_str())
}
