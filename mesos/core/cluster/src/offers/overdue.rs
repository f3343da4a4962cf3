//! Rescinds offers that a framework holds while others want them, unless `--offer_timeout` is set.
//!
//! Offers have no timers or timestamps for this. Their numbers increase, so a periodic check that remembers the
//! newest number knows their age.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use mesos_allocation::Input as Allocate;
use mesos_api::v1::{AgentId, FrameworkId};

use crate::cluster::Cluster;
use crate::input::Timer;
use crate::offers::offer::OfferNumber;
use crate::step::Step;

/// An offer is overdue after this many whole intervals, so after 30 to 35 seconds.
const INTERVALS: usize = 6;
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// The longest time for which a framework can hold an offer that others want, with a margin for allocation.
const TURN: Duration = Duration::from_secs(40);

/// The state of the periodic check, which runs only while there are offers.
#[derive(Debug, Default)]
pub(crate) enum OverdueCheck {
    #[default]
    Idle,
    /// The newest outstanding offer at each of the last checks, oldest first.
    Scheduled(VecDeque<OfferNumber>),
}

impl Cluster {
    pub(crate) fn watch_for_overdue_offers(&mut self, cx: &mut Step<'_>) {
        if let OverdueCheck::Idle = self.overdue_check {
            self.overdue_check = OverdueCheck::Scheduled(VecDeque::new());
            cx.after(CHECK_INTERVAL, Timer::OverdueOffers);
        }
    }

    /// Reports overdue offers to the allocator, which knows whether other frameworks want them.
    pub(crate) fn check_overdue_offers(&mut self, cx: &mut Step<'_>) {
        let OverdueCheck::Scheduled(mut history) = std::mem::take(&mut self.overdue_check) else { return };
        let frameworks = || self.state.frameworks.values();
        let newest =
            frameworks().filter_map(|framework| framework.offers.get_max()).map(|(number, _)| *number);
        let Some(newest) = newest.max() else { return };
        history.push_back(newest);
        let last_overdue = if history.len() > INTERVALS { history.pop_front() } else { None };
        let has_several = frameworks().filter(|framework| framework.is_active()).nth(1).is_some();
        if let Some(last_overdue) = last_overdue.filter(|_| has_several) {
            for framework in frameworks() {
                let overdue = framework.offers.values().take_while(|offer| offer.number <= last_overdue);
                let offers: Vec<_> =
                    overdue.map(|offer| (offer.agent.clone(), offer.resources.clone())).collect();
                if !offers.is_empty() {
                    cx.allocate(Allocate::OffersOverdue {
                        framework: framework.id.clone(),
                        offers,
                        turn: TURN,
                    });
                }
            }
        }
        self.overdue_check = OverdueCheck::Scheduled(history);
        cx.after(CHECK_INTERVAL, Timer::OverdueOffers);
    }

    /// Rescinds all of a framework's offers on these agents, so that the others get each agent in one piece.
    pub(crate) fn rescind_overdue_offers(
        &mut self,
        id: &FrameworkId,
        agents: &BTreeSet<AgentId>,
        cx: &mut Step<'_>,
    ) {
        let Some(framework) = self.framework(id) else { return };
        let held = framework.offers.values().filter(|offer| agents.contains(&offer.agent));
        let numbers: Vec<_> = held.map(|offer| offer.number).collect();
        if !numbers.is_empty() {
            cx.info(format!(
                "rescinding {} offers that framework {id} has not answered, because other frameworks want them",
                numbers.len()
            ));
        }
        for number in numbers {
            self.return_offer(number, None, true, cx);
        }
    }
}
