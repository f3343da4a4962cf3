//! Creation and removal of offers and inverse offers.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_allocation::Input as Allocate;
use mesos_api::v1::allocator::InverseOfferStatus;
use mesos_api::v1::{AgentId, Filters, FrameworkId, InverseOffer, OfferId, Unavailability};
use mesos_resources::Resources;

use crate::agents::registration::unavailability;
use crate::cluster::Cluster;
use crate::frameworks::event::SchedulerEvent;
use crate::frameworks::framework::Framework;
use crate::input::Timer;
use crate::offers::offer::{Offer, OfferNumber};
use crate::snapshot::Snapshot;
use crate::step::Step;

impl Cluster {
    /// Creates offers from the allocator's output for a framework, which is grouped by role and agent.
    pub(crate) fn offer(
        &mut self,
        framework: &FrameworkId,
        given: BTreeMap<String, Vec<(AgentId, Resources)>>,
        cx: &mut Step<'_>,
    ) {
        let active = self.framework(framework).filter(|framework| framework.is_active());
        let capabilities = active.map(|framework| framework.capabilities);
        let mut made = Vec::with_capacity(given.values().map(Vec::len).sum());
        let shared = Arc::new(framework.clone());
        for (role, agents) in given {
            let role = Arc::from(role);
            for given in agents {
                if self.is_at_executor_limit(&given.0) {
                    // Without the default filter, the allocator would offer the resources again at once.
                    self.recover_resources(framework, &given.0, given.1, Some(Filters::default()), cx);
                    continue;
                }
                // The allocator may not know yet that the framework or the agent is inactive.
                match if capabilities.is_some() { self.make_offer(&shared, &role, given) } else { Err(given) }
                {
                    Ok(offer) => made.push(offer),
                    Err((agent, resources)) => self.recover_resources(framework, &agent, resources, None, cx),
                }
            }
        }
        let (Some(capabilities), false) = (capabilities, made.is_empty()) else { return };
        if let Some(entry) = self.framework_mut(framework) {
            entry.offers.extend(made.iter().map(|offer| (offer.number, Arc::clone(offer))));
        }
        match self.options.offer_timeout {
            Some(timeout) => {
                made.iter().for_each(|offer| cx.after(timeout, Timer::OfferExpired(offer.id.clone())))
            }
            None => self.watch_for_overdue_offers(cx),
        }
        let event = SchedulerEvent::Offers { offers: made, capabilities };
        cx.notify(self.connected_framework(framework), event);
    }

    fn is_at_executor_limit(&self, agent: &AgentId) -> bool {
        self.options.max_executors_per_agent.is_some_and(|limit| {
            let frameworks = self.agent(agent).into_iter().flat_map(|agent| agent.executors.values());
            frameworks.flat_map(|executors| executors.keys()).count() >= limit
        })
    }

    /// Creates an offer and records it everywhere except in the framework. Returns the resources as an error
    /// if the agent is unknown or must not be offered.
    fn make_offer(
        &mut self,
        framework: &Arc<FrameworkId>,
        role: &Arc<str>,
        (agent, resources): (AgentId, Resources),
    ) -> Result<Arc<Offer>, (AgentId, Resources)> {
        let Snapshot { agents, machines, schedules, offers, .. } = &mut self.state;
        let Some(entry) = agents.get_mut(&agent).filter(|entry| entry.is_offerable()).map(Arc::make_mut)
        else {
            return Err((agent, resources));
        };
        let unavailability = unavailability(schedules, machines, &entry.machine);
        let (number, id) = self.ids.offer();
        entry.offers.push(number);
        entry.offered += &resources;
        let executors =
            entry.executors.get(&**framework).map(|executors| executors.keys().cloned().collect());
        let offer = Arc::new(Offer {
            id,
            number,
            framework: Arc::clone(framework),
            role: Arc::clone(role),
            resources,
            agent_fields: entry.offer_fields(),
            executors: executors.unwrap_or_default(),
            unavailability,
            agent,
        });
        offers.insert(number, Arc::clone(&offer));
        Ok(offer)
    }

    /// Removes an offer without sending any notification.
    pub(crate) fn take_offer(&mut self, number: OfferNumber) -> Option<Arc<Offer>> {
        let offer = self.detach_offer(number)?;
        if let Some(framework) = self.framework_mut(&offer.framework) {
            framework.offers.remove(&number);
        }
        Some(offer)
    }

    /// Removes those of the given offers that belong to the framework, without sending any notification.
    pub(crate) fn take_framework_offers(
        &mut self,
        framework: &FrameworkId,
        ids: &[OfferId],
    ) -> Vec<Arc<Offer>> {
        let Some(Framework { offers, .. }) = self.framework_mut(framework) else { return Vec::new() };
        // Fast path: most schedulers respond to all of their offers in the order received.
        let numbers: Vec<_> = if offers.values().map(|offer| &offer.id).eq(ids) {
            std::mem::take(offers).keys().copied().collect()
        } else {
            let take = |id| {
                let number = OfferNumber::of(id)?;
                offers.get(&number).filter(|offer| offer.id == *id)?;
                offers.remove(&number).map(|_| number)
            };
            ids.iter().filter_map(take).collect()
        };
        numbers.into_iter().filter_map(|number| self.detach_offer(number)).collect()
    }

    /// Removes an offer from everywhere except the framework.
    fn detach_offer(&mut self, number: OfferNumber) -> Option<Arc<Offer>> {
        let offer = self.state.offers.remove(&number)?;
        if let Some(agent) = self.agent_mut(&offer.agent) {
            agent.offers.retain(|other| *other != number);
            agent.offered -= &offer.resources;
        }
        Some(offer)
    }

    /// Removes an offer and returns its resources to the allocator.
    pub(crate) fn return_offer(
        &mut self,
        number: OfferNumber,
        filters: Option<Filters>,
        rescind: bool,
        cx: &mut Step<'_>,
    ) {
        let Some(offer) = self.take_offer(number) else { return };
        self.recover_resources(&offer.framework, &offer.agent, offer.resources.clone(), filters, cx);
        if rescind {
            cx.notify(self.connected_framework(&offer.framework), SchedulerEvent::Rescind(offer.id.clone()));
        }
    }

    pub(crate) fn offer_expired(&mut self, id: &OfferId, cx: &mut Step<'_>) {
        if let Some(number) = self.state.offer(id).map(|offer| offer.number) {
            self.return_offer(number, None, true, cx);
        }
        self.return_inverse_offer(id, true, cx);
    }

    /// Removes all offers and inverse offers of a framework.
    pub(crate) fn remove_framework_offers(&mut self, id: &FrameworkId, rescind: bool, cx: &mut Step<'_>) {
        let Some(framework) = self.framework(id) else { return };
        let offers: Vec<_> = framework.offers.keys().copied().collect();
        let inverse: Vec<_> = framework.inverse_offers.keys().cloned().collect();
        for offer in offers {
            self.return_offer(offer, None, rescind, cx);
        }
        for offer in inverse {
            self.return_inverse_offer(&offer, rescind, cx);
        }
    }

    /// Rescinds all offers of an agent's resources.
    pub(crate) fn rescind_agent_offers(&mut self, id: &AgentId, cx: &mut Step<'_>) {
        let Some(agent) = self.agent(id) else { return };
        for offer in agent.offers.clone() {
            self.return_offer(offer, None, true, cx);
        }
    }

    /// Rescinds all inverse offers for an agent.
    pub(crate) fn rescind_agent_inverse_offers(&mut self, id: &AgentId, cx: &mut Step<'_>) {
        let Some(agent) = self.agent(id) else { return };
        for offer in agent.inverse_offers.iter().cloned().collect::<Vec<_>>() {
            self.return_inverse_offer(&offer, true, cx);
        }
    }

    /// Creates inverse offers, which ask a framework to vacate agents.
    pub(crate) fn inverse_offer(
        &mut self,
        framework: &FrameworkId,
        agents: BTreeMap<AgentId, Unavailability>,
        cx: &mut Step<'_>,
    ) {
        if !self.framework(framework).is_some_and(|framework| framework.is_active()) {
            return;
        }
        let mut offers = Vec::new();
        let mut agent_pids = Vec::new();
        for (agent, unavailability) in agents {
            let Some(entry) = self.agent(&agent).filter(|entry| entry.is_active()) else { continue };
            let url = entry.peer.url(&entry.info.hostname);
            agent_pids.push(entry.peer.pid.clone());
            let (_, id) = self.ids.offer();
            let offer = InverseOffer {
                id: id.clone(),
                url: Some(url),
                framework_id: framework.clone(),
                agent_id: Some(agent.clone()),
                unavailability,
                resources: Vec::new(),
            };
            let shared = Arc::new(offer.clone());
            if let Some(entry) = self.agent_mut(&agent) {
                entry.inverse_offers.insert(id.clone());
            }
            if let Some(entry) = self.framework_mut(framework) {
                entry.inverse_offers.insert(id.clone(), Arc::clone(&shared));
            }
            self.state.inverse_offers.insert(id.clone(), shared);
            if let Some(timeout) = self.options.offer_timeout {
                cx.after(timeout, Timer::OfferExpired(id));
            }
            offers.push(offer);
        }
        if !offers.is_empty() {
            cx.notify(
                self.connected_framework(framework),
                SchedulerEvent::InverseOffers { offers, agent_pids },
            );
        }
    }

    /// Removes an inverse offer without sending any notification.
    pub(crate) fn take_inverse_offer(&mut self, id: &OfferId) -> Option<Arc<InverseOffer>> {
        let offer = self.state.inverse_offers.remove(id)?;
        if let Some(agent) = offer.agent_id.as_ref().and_then(|agent| self.agent_mut(agent)) {
            agent.inverse_offers.remove(id);
        }
        if let Some(framework) = self.framework_mut(&offer.framework_id) {
            framework.inverse_offers.remove(id);
        }
        Some(offer)
    }

    /// Removes an inverse offer that received no response.
    fn return_inverse_offer(&mut self, id: &OfferId, rescind: bool, cx: &mut Step<'_>) {
        let Some(offer) = self.take_inverse_offer(id) else { return };
        self.report_inverse_offer(&offer, None, None, cx);
        if rescind {
            cx.notify(
                self.connected_framework(&offer.framework_id),
                SchedulerEvent::RescindInverse(id.clone()),
            );
        }
    }

    /// Reports the outcome of an inverse offer to the allocator.
    pub(crate) fn report_inverse_offer(
        &self,
        offer: &InverseOffer,
        status: Option<InverseOfferStatus>,
        filters: Option<Filters>,
        cx: &mut Step<'_>,
    ) {
        // There is nothing to report if the agent has been removed.
        let Some(agent) = offer.agent_id.clone().filter(|agent| self.state.agents.contains_key(agent)) else {
            return;
        };
        cx.allocate(Allocate::UpdateInverseOffer {
            agent,
            framework: offer.framework_id.clone(),
            status,
            filters,
        });
    }
}
