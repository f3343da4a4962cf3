//! The offers of one step. None is held beyond it.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::scheduler::Call;
use mesos_api::v1::scheduler::call::{Accept, Decline};
use mesos_api::v1::{Filters, Offer, OfferId, TaskInfo, Unavailability};
use mesos_resources::Resources;
use stout::Time;

use crate::fit::{Attributes, Available, Claim};
use crate::launch::Workload;
use crate::step::Step;

/// The master offers declined resources earlier if they grow, or if the role is revived.
const FILTER: Filters = Filters { refuse_seconds: Some(30.0) };

/// How long before its maintenance an agent is vacated.
const MAINTENANCE_LEAD: Duration = Duration::from_mins(10);

pub(crate) fn is_imminent(window: &Unavailability, now: Time) -> bool {
    let start = window.start.nanoseconds;
    let has_ended = window.duration.is_some_and(|it| start.saturating_add(it.nanoseconds) <= now.as_nanos());
    start <= (now + MAINTENANCE_LEAD).as_nanos() && !has_ended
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

    pub(crate) fn respond(self, step: &mut Step) {
        let (unused, used): (Vec<_>, Vec<_>) = self.agents.into_iter().partition(Offered::is_unused);
        if !unused.is_empty() {
            let offer_ids = unused.into_iter().flat_map(|offered| offered.ids).collect();
            step.call(Call::decline(Decline { offer_ids, filters: Some(FILTER) }));
        }
        for Offered { ids, mut operations, tasks, .. } in used {
            if !tasks.is_empty() {
                operations.push(Operation::launch(operation::Launch { task_infos: tasks }));
            }
            step.call(Call::accept(Accept { offer_ids: ids, operations, filters: Some(FILTER) }));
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
            ids,
            operations: Vec::new(),
            tasks: Vec::new(),
        })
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
