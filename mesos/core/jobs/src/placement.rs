//! The assignment of pending instances to offers.

mod search;

use std::time::Duration;

use stout::Time;

use crate::fit::{Claim, Request};
use crate::header::Version;
use crate::instance::{Key, Wait};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::launch::{self, Launch};
use crate::offers::{Offered, Offers};
use crate::shortage::Misfit;
use crate::step::Step;
use crate::task::{Phase, Task, TaskName};
pub(crate) use search::Target;
use search::{Search, Urgency};

/// How long an instance waits for a better agent if only some agents are offered.
const SPREAD_TIMEOUT: Duration = Duration::from_secs(2);

/// What the jobs share while they place their instances.
pub(crate) struct Placement<'a> {
    pub(crate) offers: &'a mut Offers,
    pub(crate) inventory: &'a Inventory,
    /// The serial number of the latest task.
    pub(crate) launches: &'a mut u64,
    pub(crate) principal: Option<&'a str>,
}

/// An instance that waits for an offer.
#[derive(Clone, Copy)]
struct Pending {
    key: Key,
    since: Time,
    is_healthy: bool,
}

/// A version whose tasks are being launched.
struct Definition {
    version: Version,
    fingerprint: Option<String>,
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
                    is_healthy: instance.is_healthy(),
                })
            })
            .collect();
        // An instance that is down comes first, because its task may have been stopped to make room.
        pending.sort_by_key(|instance| (instance.key.run, instance.is_healthy));
        for run in pending.chunk_by(|one, other| one.key.run == other.key.run) {
            self.place_run(run, placement, step);
        }
        if self.demand.is_empty() {
            self.shortage.clear();
            self.has_made_room = false;
        }
    }

    fn place_run(&mut self, pending: &[Pending], placement: &mut Placement<'_>, step: &mut Step) {
        let version = self.header.version_for(pending[0].key.run).clone();
        let mut shortage = std::mem::take(&mut self.shortage);
        let mut search = Search::new(self, &version, placement.offers, &mut shortage);
        let fingerprint = if placement.offers.is_empty() { None } else { launch::fingerprint(&version.spec) };
        let definition = Definition { version, fingerprint };
        let spec = &definition.version.spec;
        for &Pending { key, since, is_healthy } in pending {
            let overdue_at = since + SPREAD_TIMEOUT;
            // Another job could take the room that was made while the instance waits for a better agent.
            let is_urgent = self.has_made_room && !is_healthy;
            let urgency =
                if is_urgent || overdue_at <= step.now { Urgency::Overdue } else { Urgency::MayWait };
            let request = Request {
                serial: *placement.launches,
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
                let name = TaskName { job: &spec.name, key, serial: *placement.launches };
                self.launch(name, &definition, &mut placement.offers.agents[position], claim, step.now);
            } else {
                // The later time revives the role, so that the agents that were passed over are offered again.
                self.add_demand(&spec.role, if overdue_at <= step.now { overdue_at } else { since });
                step.wake_at(overdue_at);
            }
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
        offered: &mut Offered,
        claim: Claim,
        now: Time,
    ) {
        let TaskName { key, .. } = name;
        let Version { spec, revision, .. } = &definition.version;
        offered.create_volumes(&claim);
        let task = Task {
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
            phase: Phase::Staging,
            since: now,
            is_last_resort: self.launch_failures.count(&offered.agent) > 0,
            ..Task::default()
        };
        let is_pulled_image =
            self.header.pull.as_ref().is_some_and(|pull| spec.image.as_ref() == Some(&pull.image));
        let launch = Launch {
            spec,
            fingerprint: definition.fingerprint.as_deref(),
            index: key.index,
            run: self.header.run(key.run),
            task: &task,
            pulls_image: is_pulled_image
                && self.has_pulled_image(&task)
                && !self.pulled_on.contains(&task.agent),
        };
        offered.launch(launch.task_info(claim.resources));
        if spec.has_local_volumes() {
            self.pin_to(key.index, &task.agent, &task.hostname);
        }
        let instance = self.instances.entry(key).or_default();
        instance.tasks.push(task);
        instance.wait = Wait::Nothing;
        instance.is_changed = true;
    }
}
