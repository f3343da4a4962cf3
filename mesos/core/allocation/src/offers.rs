//! Handles inputs about offered resources and inverse offers.

use std::collections::BTreeMap;

use mesos_api::v1::allocator::InverseOfferStatus;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::{AgentId, Filters, FrameworkId};
use mesos_resources::{Conversion, ResourceError, Resources, format};
use stout::Time;

use crate::Allocation;
use crate::filter::{OfferFilter, filter_duration};
use crate::table::{AgentKey, FrameworkKey};

impl Allocation {
    pub(crate) fn update_allocation(
        &mut self,
        framework: &FrameworkId,
        agent: &AgentId,
        offered: &Resources,
        conversions: &[Conversion],
    ) {
        let (Some(framework), Some(key)) = (self.frameworks.key(framework), self.agents.key(agent)) else {
            return;
        };
        let converted =
            conversions.iter().try_fold(offered.clone(), |all, conversion| all.convert(conversion));
        // The caller validated the operations against the offer, so a mismatch is a caller bug and is
        // ignored.
        let Ok(converted) = converted else { return };
        self.release(key, framework, offered);
        self.charge(key, framework, &converted);
        let Some(agent) = self.agents.get(key) else { return };
        let mut total = agent.total().clone();
        for conversion in conversions {
            // Another copy of a shared resource does not change the agent's total.
            if conversion.consumed.is_empty() {
                continue;
            }
            let mut bare = Conversion { destroys: false, ..conversion.clone() };
            bare.consumed.unallocate();
            bare.converted.unallocate();
            total = total.convert(&bare).unwrap_or(total);
        }
        self.with_free(key, |agent| {
            agent.recover(offered);
            agent.allocate(&converted);
        });
        self.set_agent_total(key, total);
        self.mark_dirty(key);
    }

    pub(crate) fn update_available(
        &mut self,
        agent: &AgentId,
        operations: &[Operation],
    ) -> Result<(), ResourceError> {
        let unknown = || ResourceError::Operation(format!("unknown agent '{}'", agent.value));
        let key = self.agents.key(agent).ok_or_else(unknown)?;
        let agent = self.agents.get(key).ok_or_else(unknown)?;
        let (mut available, mut total) = (agent.available(), agent.total().clone());
        for operation in operations {
            let mut operation = operation.clone();
            format::unallocate_all(&mut operation);
            available = available.apply(&operation)?;
            total = total.apply(&operation)?;
        }
        self.set_agent_total(key, total);
        Ok(())
    }

    pub(crate) fn recover_resources(
        &mut self,
        framework: Option<FrameworkKey>,
        agent: &AgentId,
        resources: &Resources,
        filters: Option<&Filters>,
        now: Time,
    ) {
        // Resources on a removed agent have already been released.
        let Some(agent) = self.agents.key(agent) else { return };
        let refused = filters.and_then(filter_duration);
        self.with_free(agent, |agent| agent.reclaim(resources, refused.is_some()));
        self.mark_dirty(agent);
        let Some(framework) = framework else { return };
        self.release(agent, framework, resources);
        if let Some(time) = refused {
            // At least one periodic run must see the filter.
            let until = now + time.max(self.options.allocation_interval);
            for (role, resources) in resources.allocations() {
                self.add_filter(framework, role, agent, resources, until);
            }
        }
    }

    pub(crate) fn add_filter(
        &mut self,
        key: FrameworkKey,
        role: &str,
        agent: AgentKey,
        mut resources: Resources,
        until: Time,
    ) {
        let Some(framework) = self.frameworks.get_mut(key) else { return };
        let Some(role) = self.roles.key(role).filter(|_| framework.roles.contains(role)) else { return };
        let Some(counted) = self.roles.get(role).map(|role| role.offer_filters.clone()) else { return };
        resources.unallocate();
        let number = self.expiries.schedule(until, key, Some(role), agent);
        let offer_filters = framework.offer_filters.entry((agent, role)).or_default();
        // The new filter supersedes any filter that covers no more and expires no later.
        offer_filters.retain(|old| old.until > until || !resources.contains(&old.resources));
        offer_filters.push(OfferFilter { resources, until, number, _counted: counted });
        self.compact_expiries();
    }

    pub(crate) fn update_inverse_offer(
        &mut self,
        agent: &AgentId,
        framework: &FrameworkId,
        status: Option<InverseOfferStatus>,
        filters: Option<&Filters>,
        now: Time,
    ) {
        let Some(key) = self.agents.key(agent) else { return };
        let Some(maintenance) = self.agents.get_mut(key).and_then(|agent| agent.maintenance.as_mut()) else {
            return;
        };
        // Ignore a response to an inverse offer that is no longer outstanding.
        if maintenance.outstanding.remove(framework)
            && let Some(status) = status
        {
            maintenance.statuses.insert(framework.clone(), status);
        }
        let Some(time) = filters.and_then(filter_duration) else { return };
        let Some(framework) = self.frameworks.key(framework) else { return };
        let number = self.expiries.schedule(now + time, framework, None, key);
        if let Some(framework) = self.frameworks.get_mut(framework) {
            framework.inverse_offer_filters.entry(key).or_default().insert(number);
        }
        self.compact_expiries();
    }

    pub(crate) fn inverse_offer_statuses(
        &self,
    ) -> BTreeMap<AgentId, BTreeMap<FrameworkId, InverseOfferStatus>> {
        self.agents
            .iter()
            .filter_map(|(_, agent)| Some((agent.id.clone(), agent.maintenance.as_ref()?.statuses.clone())))
            .collect()
    }

    fn compact_expiries(&mut self) {
        if !self.expiries.needs_compaction() {
            return;
        }
        let frameworks = &self.frameworks;
        self.expiries.compact(|expiry| {
            frameworks.get(expiry.framework).is_some_and(|framework| match expiry.role {
                Some(role) => {
                    framework.offer_filters.get(&(expiry.agent, role)).is_some_and(|offer_filters| {
                        offer_filters.iter().any(|filter| filter.number == expiry.number)
                    })
                }
                None => framework
                    .inverse_offer_filters
                    .get(&expiry.agent)
                    .is_some_and(|offer_filters| offer_filters.contains(&expiry.number)),
            })
        });
    }

    /// Removes expired filters.
    pub(crate) fn expire(&mut self, now: Time) {
        while let Some(expiry) = self.expiries.pop(now) {
            let Some(framework) = self.frameworks.get_mut(expiry.framework) else { continue };
            // The filter may have been removed and its keys reused, so match it by its unique number.
            match expiry.role {
                Some(role) => {
                    let filter_key = (expiry.agent, role);
                    if let Some(offer_filters) = framework.offer_filters.get_mut(&filter_key) {
                        let before = offer_filters.len();
                        offer_filters.retain(|filter| filter.number != expiry.number);
                        let ended = offer_filters.len() < before;
                        if offer_filters.is_empty() {
                            framework.offer_filters.remove(&filter_key);
                        }
                        if ended {
                            self.mark_dirty(expiry.agent);
                        }
                    }
                }
                None => {
                    if let Some(offer_filters) = framework.inverse_offer_filters.get_mut(&expiry.agent) {
                        offer_filters.remove(&expiry.number);
                        if offer_filters.is_empty() {
                            framework.inverse_offer_filters.remove(&expiry.agent);
                        }
                    }
                }
            }
        }
    }
}
