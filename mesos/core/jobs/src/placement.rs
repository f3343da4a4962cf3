//! The assignment of pending instances to offers. No offer is held beyond one step.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::scheduler::Call;
use mesos_api::v1::scheduler::call::{Accept, Decline};
use mesos_api::v1::{Filters, Offer, OfferId, TaskInfo};
use mesos_resources::Resources;
use stout::Time;

use crate::fit::{AGENT_LIMIT, Claim, Host, Request, Shortage, is_imminent};
use crate::instance::{Key, Phase, Pin, Task};
use crate::job::{Job, Version};
use crate::launch::task_info;
use crate::scheduler::Step;
use crate::spec::Volume;

/// The master offers declined resources earlier if they grow, or if the role is revived.
const FILTER: Filters = Filters { refuse_seconds: Some(30.0) };

/// How long an instance waits for an agent of its own if only some agents are offered.
const SPREAD_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) struct Offers {
    /// The number of agents that have been offered during this subscription.
    known_agents: usize,
    agents: Vec<Offered>,
    principal: Option<String>,
}

/// The offers of one agent to one role.
struct Offered {
    ids: Vec<OfferId>,
    role: String,
    agent: String,
    hostname: String,
    address: String,
    has_maintenance: bool,
    host: Host,
    operations: Vec<Operation>,
    tasks: Vec<TaskInfo>,
}

impl Offers {
    pub(crate) fn new(
        offers: impl Iterator<Item = Offer>,
        known_agents: usize,
        principal: Option<String>,
        now: Time,
    ) -> Self {
        let mut merged = BTreeMap::new();
        for mut offer in offers {
            let role = offer.allocation_info.take().and_then(|it| it.role).unwrap_or_default();
            let (id, resources) =
                (offer.id.clone(), Resources::from_protos(offer.resources.drain(..)).unwrap_or_default());
            let (_, ids, total) = merged.entry((offer.agent_id.value.clone(), role)).or_insert((
                offer,
                Vec::new(),
                Resources::new(),
            ));
            ids.push(id);
            *total += resources;
        }
        let agents = merged.into_iter().map(|((agent, role), (offer, ids, resources))| Offered {
            host: Host::new(&offer.hostname, offer.domain.as_ref(), &offer.attributes, resources),
            has_maintenance: offer.unavailability.is_some_and(|window| is_imminent(&window, now)),
            address: offer.url.and_then(|url| url.address.ip).unwrap_or_else(|| offer.hostname.clone()),
            hostname: offer.hostname,
            ids,
            role,
            agent,
            operations: Vec::new(),
            tasks: Vec::new(),
        });
        Self { known_agents, agents: agents.collect(), principal }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.agents.is_empty()
    }

    pub(crate) fn respond(self, step: &mut Step) {
        let (unused, used): (Vec<_>, Vec<_>) = self.agents.into_iter().partition(|it| it.tasks.is_empty());
        if !unused.is_empty() {
            let decline = Decline {
                offer_ids: unused.into_iter().flat_map(|it| it.ids).collect(),
                filters: Some(FILTER),
            };
            step.call(Call::decline(decline));
        }
        for Offered { ids, mut operations, tasks, .. } in used {
            operations.push(Operation::launch(operation::Launch { task_infos: tasks }));
            let accept = Accept { offer_ids: ids, operations, filters: Some(FILTER) };
            step.call(Call::accept(accept));
        }
    }
}

impl Offered {
    fn create_volumes(&mut self, claim: &Claim) {
        if !claim.reserve.is_empty() {
            let reserve = operation::Reserve { resources: claim.reserve.clone(), source: Vec::new() };
            self.operations.push(Operation::reserve(reserve));
        }
        if !claim.create.is_empty() {
            let create = operation::Create { volumes: claim.create.clone() };
            self.operations.push(Operation::create(create));
        }
    }
}

/// A suitable agent. The order of the fields is the order of preference.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    /// The job's current tasks on the agent.
    current: u32,
    /// All of its tasks there.
    total: u32,
    /// The position in [`Offers`].
    position: usize,
}

/// The candidates that share a value of the `spread` attribute.
#[derive(Default)]
struct Group {
    current: u32,
    candidates: BTreeSet<Candidate>,
}

/// The search for agents for one version of a job.
#[derive(Default)]
struct Search {
    groups: Vec<Group>,
    shortage: Shortage,
    /// The positions of the agents that have a volume which the current instance has released.
    stale: BTreeSet<usize>,
    /// Whether some known agents are not offered.
    is_partial: bool,
    /// Whether the current instance may wait for those.
    may_wait: bool,
}

impl Search {
    fn new(job: &Job, version: &Version, offers: &Offers) -> Self {
        let (mut groups, mut loads) = (BTreeMap::<&str, Group>::new(), BTreeMap::<&str, (u32, u32)>::new());
        for task in job.tasks() {
            let (load, current) =
                (loads.entry(&task.agent).or_default(), u32::from(task.is_current(version.revision)));
            *load = (load.0 + current, load.1 + 1);
            groups.entry(&task.group).or_default().current += current;
        }
        let mut shortage = Shortage::default();
        for (position, offered) in
            offers.agents.iter().enumerate().filter(|(_, it)| it.role == version.spec.role)
        {
            let (current, total) = loads.get(&*offered.agent).copied().unwrap_or_default();
            match offered.host.group(&version.spec) {
                Err(name) => shortage.add_attribute(name),
                Ok(_) if offered.has_maintenance => shortage.add("maintenance is due".to_owned()),
                Ok(group) => drop(groups.entry(group).or_default().candidates.insert(Candidate {
                    current,
                    total,
                    position,
                })),
            }
        }
        let is_partial =
            offers.agents.iter().filter(|it| it.role == version.spec.role).count() < offers.known_agents;
        Self { groups: groups.into_values().collect(), shortage, is_partial, ..Self::default() }
    }

    fn exclude_stale(&mut self, offers: &Offers, is_stale: impl Fn(&Offered) -> bool) {
        for (position, _) in offers.agents.iter().enumerate().filter(|(_, it)| is_stale(it)) {
            self.stale.insert(position);
            self.shortage.add("the released volume still exists".to_owned());
        }
    }

    /// Claims resources on the least loaded agent of the least loaded group, or on the agent at `required`.
    fn claim(
        &mut self,
        agents: &mut [Offered],
        request: &Request<'_>,
        required: Option<usize>,
    ) -> Option<(usize, Claim)> {
        loop {
            let best = self.groups.iter_mut().filter_map(|group| {
                Some((
                    *group
                        .candidates
                        .iter()
                        .filter(|it| !self.stale.contains(&it.position))
                        .find(|it| required.is_none_or(|position| position == it.position))?,
                    group,
                ))
            });
            let (candidate, group) = best.min_by_key(|(candidate, group)| (group.current, *candidate))?;
            let Candidate { current, total, position } = candidate;
            if current > 0 && required.is_none() && self.is_partial && self.may_wait {
                return None;
            }
            let claimed = match request.spec.placement.max_per_agent {
                Some(limit) if total >= limit => Err(AGENT_LIMIT.to_owned()),
                _ => agents[position].host.claim(request),
            };
            let claimed = claimed.map_err(|reason| self.shortage.add(reason)).ok();
            // A missing volume does not rule out the agent for other instances.
            if claimed.is_none() && required.is_some() {
                return None;
            }
            group.candidates.remove(&candidate);
            if let Some(claim) = claimed {
                group.current += 1;
                group.candidates.insert(Candidate { current: current + 1, total: total + 1, position });
                return Some((position, claim));
            }
        }
    }
}

impl Job {
    /// Launches as many pending instances as possible, and records the remaining demand.
    pub(crate) fn place(&mut self, offers: &mut Offers, launches: &mut u64, step: &mut Step) {
        let pending: Vec<_> =
            self.instances.iter().filter_map(|(key, it)| Some((*key, it.pending_since?))).collect();
        self.demand.clear();
        for run in pending.chunk_by(|(one, _), (other, _)| one.run == other.run) {
            let version = self.header.version_for(run[0].0.run).clone();
            let mut search =
                if offers.is_empty() { Search::default() } else { Search::new(self, &version, offers) };
            let mut latest = None;
            for &(key, since) in run {
                search.may_wait = !step.has_reached(since + SPREAD_TIMEOUT);
                if let Some((position, claim)) =
                    self.find(key.index, *launches, &version, &mut search, offers)
                {
                    *launches += 1;
                    self.launch(key, *launches, &mut offers.agents[position], claim, step.now);
                } else {
                    // The later time revives the role, so that the agents that were passed over are offered again.
                    latest = latest.max(Some(if search.may_wait { since } else { since + SPREAD_TIMEOUT }));
                }
            }
            self.shortage = search.shortage.describe().or(self.shortage.take()).filter(|_| latest.is_some());
            self.demand.extend(latest.map(|since| (version.spec.role.clone(), since)));
        }
    }

    pub(crate) fn pin(&self, index: u32) -> Option<&Pin> {
        self.instances.get(&Key::permanent(index))?.pin.as_ref()
    }

    fn find(
        &self,
        index: u32,
        serial: u64,
        Version { spec, .. }: &Version,
        search: &mut Search,
        offers: &mut Offers,
    ) -> Option<(usize, Claim)> {
        let position = |is_wanted: &dyn Fn(&Offered) -> bool| {
            offers.agents.iter().position(|it| it.role == spec.role && is_wanted(it))
        };
        let pin = spec.volumes.iter().find(|volume| volume.size.is_some()).and_then(|_| self.pin(index));
        let none = BTreeSet::new();
        let released = self.instances.get(&Key::permanent(index)).map_or(&none, |it| &it.released);
        let has =
            |it: &Offered, volume: &Volume| it.host.has_volume(&volume.persistence_id(&spec.name, index));
        // An agent keeps its volumes when it registers with a new ID.
        let is_own = |it: &Offered, volume: &Volume| match pin {
            Some(pin) => pin.hostname == it.hostname && !released.contains(&it.hostname),
            None => released.is_empty() || volume.size.is_none(),
        };
        let required = pin.and_then(|pin| position(&|it| it.agent == pin.agent)).or_else(|| {
            spec.persistent_volumes().find_map(|volume| position(&|it| is_own(it, volume) && has(it, volume)))
        });
        if required.is_none() && (pin.is_some() || spec.volumes.iter().any(|volume| volume.name.is_some())) {
            return None;
        }
        search.stale.clear();
        if pin.is_none() && !released.is_empty() {
            search.exclude_stale(offers, |it| {
                spec.volumes.iter().any(|volume| volume.size.is_some() && has(it, volume))
            });
        }
        let request = Request {
            spec,
            index,
            serial,
            used: pin.map_or(&none, |pin| &pin.used),
            principal: &offers.principal,
        };
        search.claim(&mut offers.agents, &request, required)
    }

    fn launch(&mut self, key: Key, serial: u64, offered: &mut Offered, claim: Claim, now: Time) {
        let Version { spec, revision, .. } = self.header.version_for(key.run);
        offered.create_volumes(&claim);
        let task = Task {
            id: key.task_id(&spec.name, serial),
            agent: offered.agent.clone(),
            hostname: offered.hostname.clone(),
            address: offered.address.clone(),
            group: offered.host.group(spec).unwrap_or_default().to_owned(),
            ports: claim.ports,
            volumes: spec
                .persistent_volumes()
                .map(|volume| volume.persistence_id(&spec.name, key.index))
                .collect(),
            revision: *revision,
            has_health_check: spec.health.is_some(),
            is_evicted: false,
            phase: Phase::Staging,
            since: now,
        };
        offered.tasks.push(task_info(spec, key.index, self.header.run(key.run), &task, claim.resources));
        if spec.volumes.iter().any(|volume| volume.size.is_some()) {
            let owner = self.instances.entry(Key::permanent(key.index)).or_default();
            let used = owner.pin.take().map(|pin| pin.used).unwrap_or_default();
            owner.pin = Some(Pin { agent: task.agent.clone(), hostname: task.hostname.clone(), used });
            owner.is_changed = true;
        }
        let instance = self.instances.entry(key).or_default();
        instance.tasks.push(task);
        (instance.pending_since, instance.is_changed) = (None, true);
    }
}
