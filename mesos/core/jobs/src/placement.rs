//! The assignment of pending instances to offers.

mod search;

use std::cell::LazyCell;
use std::time::Duration;

use stout::Time;

use crate::fit::{Claim, Request};
use crate::header::Version;
use crate::instance::{Instance, Key, Wait};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::launch::{self, Definition, Launch};
use crate::offers::{Offered, Offers};
use crate::shortage::Misfit;
use crate::step::Step;
use crate::task::{Phase, StoredTask, Task, TaskName};
pub(crate) use search::Target;
use search::{Search, Urgency};

/// How long an instance waits for a better agent if only some agents are offered.
const SPREAD_TIMEOUT: Duration = Duration::from_secs(2);

/// How often a pending instance asks for the features of a new agent, and of one that may be upgraded.
const UNKNOWN_FEATURES_INTERVAL: Duration = Duration::from_secs(1);
const MISSING_FEATURES_INTERVAL: Duration = Duration::from_secs(5);

/// What the jobs share while they place their instances.
pub(crate) struct Placement<'a> {
    pub(crate) offers: &'a mut Offers,
    pub(crate) inventory: &'a Inventory,
    /// The serial number of the latest task.
    pub(crate) launches: &'a mut u64,
    pub(crate) principal: Option<&'a str>,
    pub(crate) framework_id: Option<&'a str>,
}

/// An instance that waits for an offer.
#[derive(Clone, Copy)]
struct Pending {
    key: Key,
    /// The number of the version that it gets.
    version: u64,
    since: Time,
    is_healthy: bool,
}

impl Job {
    /// Launches as many pending instances as possible, and records the remaining demand.
    pub(crate) fn place(&mut self, placement: &mut Placement<'_>, step: &mut Step) {
        self.demand.clear();
        let mut pending: Vec<_> = self
            .instances
            .iter()
            .filter_map(|(key, instance)| {
                Some(Pending {
                    key: *key,
                    since: instance.pending_since()?,
                    version: self.header.version_of(*key).number,
                    is_healthy: instance.is_healthy(),
                })
            })
            .collect();
        // An instance that is down comes first, because its task may have been stopped to make room.
        pending.sort_by_key(|instance| (instance.key.run, instance.version, instance.is_healthy));
        for run in pending.chunk_by(|one, other| (one.key.run, one.version) == (other.key.run, other.version))
        {
            self.place_run(run, placement, step);
        }
        if self.demand.is_empty() {
            self.shortage.clear();
            // Those that wait for a digest still need their room.
            self.has_made_room &= self.instances.values().any(|instance| instance.pending_since().is_some());
        }
    }

    fn place_run(&mut self, pending: &[Pending], placement: &mut Placement<'_>, step: &mut Step) {
        let version = self.header.version_of(pending[0].key).clone();
        if self.awaits_digests(&version) {
            return;
        }
        let mut shortage = std::mem::take(&mut self.shortage);
        let mut search = Search::new(self, &version, placement.offers, placement.inventory, &mut shortage);
        let definition = LazyCell::new(|| Definition::new(version.clone()));
        let spec = &version.spec;
        for &Pending { key, since, is_healthy, .. } in pending {
            let overdue_at = since + SPREAD_TIMEOUT;
            // Another job could take the room that was made while the instance waits for a better agent.
            let is_urgent = self.has_made_room && !is_healthy;
            let urgency =
                if is_urgent || overdue_at <= step.now { Urgency::Overdue } else { Urgency::MayWait };
            let request = Request {
                serial: *placement.launches,
                preferred_ports: self.instances.get(&key).and_then(Instance::latest_ports),
                used: self.pin(key.index).map(|pin| &pin.used),
                principal: placement.principal,
                ..Request::new(spec, key.index)
            };
            let target = self.target(key, spec, since, placement, step);
            if let Some(Target::AnyExcept(stale)) = &target {
                for position in stale {
                    shortage.add(&placement.offers.agents[*position].agent, Misfit::ReleasedVolume);
                }
            }
            let claimed = target
                .and_then(|target| search.claim(placement.offers, &request, &target, urgency, &mut shortage));
            if let Some((position, claim)) = claimed {
                *placement.launches += 1;
                let name = TaskName { job: &spec.name, key, serial: *placement.launches, member: None };
                let offered = &mut placement.offers.agents[position];
                self.launch(name, &definition, placement.framework_id, offered, claim, step.now);
                if self.header.lacks_digests(&version) {
                    break;
                }
            } else {
                // The later time revives the role, so that the agents that were passed over are offered again.
                self.add_demand(&spec.role, if overdue_at <= step.now { overdue_at } else { since });
                step.wake_at(overdue_at);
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
        let instance = self.instances.get_or_add(key);
        // Most instances never have a second task, and the default capacity is four.
        instance.edit().tasks.reserve_exact(1);
        instance.edit().tasks.push(task);
        instance.wait = Wait::Nothing;
    }
}
