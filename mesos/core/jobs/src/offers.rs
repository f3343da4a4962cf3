//! The offers of one step. None is held beyond it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::scheduler::Call;
use mesos_api::v1::scheduler::call::{Accept, Decline};
use mesos_api::v1::{Filters, Offer, OfferId, TaskInfo, Unavailability};
use mesos_resources::Resources;
use stout::Time;

use crate::amounts::Amounts;
use crate::fit::{Attributes, Available, Claim, Request};
use crate::launch::Workload;
use crate::room::Room;
use crate::shortage::Misfit;
use crate::step::Step;
use crate::task::Task;

/// The master offers declined resources earlier if they grow, or if the role is revived.
const FILTER: Filters = Filters { refuse_seconds: Some(30.0) };
/// The filter for an offer that an instance has left to another. It outlasts one allocation, which can go to that one.
const SHORT_FILTER: Filters = Filters { refuse_seconds: Some(2.0) };

/// How long before its maintenance an agent is vacated.
const MAINTENANCE_LEAD: Duration = Duration::from_mins(10);

pub(crate) fn is_imminent(window: &Unavailability, now: Time) -> bool {
    let start = window.start.nanoseconds;
    let has_ended = window.duration.is_some_and(|it| start.saturating_add(it.nanoseconds) <= now.as_nanos());
    start <= (now + MAINTENANCE_LEAD).as_nanos() && !has_ended
}

/// Declines offers that a job may need in a moment.
pub(crate) fn decline_briefly(offer_ids: Vec<OfferId>, step: &mut Step) {
    step.call(Call::decline(Decline { offer_ids, filters: Some(SHORT_FILTER) }));
}

pub(crate) struct Offers {
    /// Ordered by agent and role.
    pub(crate) agents: Vec<Offered>,
    /// The number of agents that have been offered during this subscription.
    known_agents: usize,
}

/// The offers of one agent to one role.
pub(crate) struct Offered {
    pub(crate) role: String,
    pub(crate) agent: String,
    pub(crate) hostname: String,
    pub(crate) address: String,
    pub(crate) has_maintenance: bool,
    pub(crate) attributes: Attributes,
    pub(crate) available: Available,
    /// The rooms of instances on this agent.
    held: Amounts,
    held_ports: BTreeSet<u16>,
    /// What jobs of a higher rank could use.
    earmarked: Amounts,
    /// Whether an instance has left it to another.
    is_contested: bool,
    ids: Vec<OfferId>,
    operations: Vec<Operation>,
    tasks: Vec<TaskInfo>,
}

impl Offers {
    pub(crate) fn new(offers: Vec<Offer>, known_agents: usize, now: Time) -> Self {
        let mut grouped = BTreeMap::<_, Vec<Offer>>::new();
        for mut offer in offers {
            let role = offer.allocation_info.take().and_then(|info| info.role).unwrap_or_default();
            grouped.entry((offer.agent_id.value.clone(), role)).or_default().push(offer);
        }
        let agents = grouped.into_iter().filter_map(|((_, role), offers)| Offered::merge(role, offers, now));
        Self { agents: agents.collect(), known_agents }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.agents.is_empty()
    }

    /// Returns the offers to a role, with their positions.
    pub(crate) fn to_role(&self, role: &str) -> impl Iterator<Item = (usize, &Offered)> {
        self.agents.iter().enumerate().filter(move |(_, offered)| offered.role == role)
    }

    pub(crate) fn position(&self, agent: &str, role: &str) -> Option<usize> {
        self.agents.binary_search_by(|offered| (&*offered.agent, &*offered.role).cmp(&(agent, role))).ok()
    }

    /// Returns whether some known agents are not offered to a role.
    pub(crate) fn are_partial(&self, role: &str) -> bool {
        self.to_role(role).count() < self.known_agents
    }

    /// Keeps a room from all other instances, in the offers to every role.
    pub(crate) fn withhold(&mut self, room: &Room) {
        let first = self.agents.partition_point(|offered| offered.agent < room.agent);
        for offered in self.agents[first..].iter_mut().take_while(|offered| offered.agent == room.agent) {
            offered.held = offered.held + room.amounts;
            offered.held_ports.extend(&room.ports);
        }
    }

    pub(crate) fn respond(self, step: &mut Step) {
        let (unused, used): (Vec<_>, Vec<_>) = self.agents.into_iter().partition(Offered::is_unused);
        let (contested, others): (Vec<_>, Vec<_>) =
            unused.into_iter().partition(|offered| offered.is_contested);
        for (declined, filter) in [(others, FILTER), (contested, SHORT_FILTER)] {
            if !declined.is_empty() {
                let offer_ids = declined.into_iter().flat_map(|offered| offered.ids).collect();
                step.call(Call::decline(Decline { offer_ids, filters: Some(filter) }));
            }
        }
        for Offered { ids, mut operations, tasks, is_contested, .. } in used {
            if !tasks.is_empty() {
                operations.push(Operation::launch(operation::Launch { task_infos: tasks }));
            }
            let filters = Some(if is_contested { SHORT_FILTER } else { FILTER });
            step.call(Call::accept(Accept { offer_ids: ids, operations, filters }));
        }
    }
}

impl Offered {
    fn merge(role: String, mut offers: Vec<Offer>, now: Time) -> Option<Self> {
        let ids = offers.iter().map(|offer| offer.id.clone()).collect();
        let mut resources = Resources::new();
        for offer in &mut offers {
            resources += Resources::from_protos(offer.resources.drain(..)).unwrap_or_default();
        }
        let offer = offers.pop()?;
        Some(Self {
            role,
            attributes: Attributes::new(&offer.hostname, offer.domain.as_ref(), &offer.attributes),
            available: Available::new(resources),
            has_maintenance: offer.unavailability.is_some_and(|window| is_imminent(&window, now)),
            address: offer.url.and_then(|url| url.address.ip).unwrap_or_else(|| offer.hostname.clone()),
            hostname: offer.hostname,
            agent: offer.agent_id.value,
            held: Amounts::default(),
            held_ports: BTreeSet::new(),
            earmarked: Amounts::default(),
            is_contested: false,
            ids,
            operations: Vec::new(),
            tasks: Vec::new(),
        })
    }

    /// Removes the resources of one instance, unless they belong to another.
    pub(crate) fn claim(&mut self, request: &Request<'_>) -> Result<Claim, Misfit> {
        self.claim_with(request, None, Available::claim)
    }

    /// Removes what an instance needs in addition to the resources of its task on this agent.
    pub(crate) fn claim_in_place_of(&mut self, task: &Task, request: &Request<'_>) -> Result<(), Misfit> {
        self.claim_with(request, Some(task), |available, request| available.claim_in_place_of(task, request))
    }

    fn claim_with<T>(
        &mut self,
        request: &Request<'_>,
        replaced: Option<&Task>,
        claim: impl FnOnce(&mut Available, &Request<'_>) -> Result<T, Misfit>,
    ) -> Result<T, Misfit> {
        if self.held.is_zero() && self.earmarked.is_zero() && self.held_ports.is_empty() {
            return claim(&mut self.available, request);
        }
        let own = request.room.filter(|room| room.agent == self.agent);
        let owned = own.map_or(Amounts::default(), |room| room.amounts);
        let freed = replaced.map_or(Amounts::default(), Amounts::of_task);
        let needs = Amounts::of_spec(request.spec) + self.available.disk_for_new_volumes(request);
        let growth = needs.beyond(freed);
        let free = self.available.amounts();
        let of_others = self.held.beyond(owned.beyond(freed)) + self.earmarked;
        let ports = own.map_or_else(|| self.held_ports.clone(), |room| &self.held_ports - &room.ports);
        let claimed = if !owned.covers(needs) && free.covers(growth) && !(free - of_others).covers(growth) {
            Err(Misfit::Held)
        } else {
            claim(&mut self.available, &Request { held_ports: Some(&ports), ..*request })
        };
        self.is_contested |= matches!(claimed, Err(Misfit::Held));
        claimed
    }

    /// Earmarks the resources of up to `count` instances, and returns for how many there are enough.
    pub(crate) fn earmark(&mut self, needs: Amounts, count: u32) -> u32 {
        let free = self.available.amounts() - self.held;
        let mut earmarked = 0;
        while earmarked < count && (free - self.earmarked).covers(needs) {
            self.earmarked = self.earmarked + needs;
            earmarked += 1;
        }
        earmarked
    }

    pub(crate) fn earmark_all(&mut self) {
        self.earmarked = self.available.amounts();
    }

    pub(crate) fn create_volumes(&mut self, claim: &Claim) {
        if !claim.reserve.is_empty() {
            let reserve = operation::Reserve { resources: claim.reserve.clone(), source: Vec::new() };
            self.operations.push(Operation::reserve(reserve));
        }
        if !claim.create.is_empty() {
            let create = operation::Create { volumes: claim.create.clone() };
            self.operations.push(Operation::create(create));
        }
        self.operations.extend(claim.grow.iter().cloned().map(Operation::grow_volume));
    }

    pub(crate) fn launch(&mut self, workload: Workload) {
        match workload {
            Workload::Task(task) => self.tasks.push(*task),
            Workload::Group(group) => self.operations.push(Operation::launch_group(*group)),
        }
    }

    fn is_unused(&self) -> bool {
        self.tasks.is_empty() && self.operations.is_empty()
    }
}
