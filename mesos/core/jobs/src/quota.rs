//! Whether quotas keep the master from offering what an instance needs.

use std::collections::BTreeMap;

use mesos_api::ext::v1::{Amount, QuotaUsage, quota_usage};
use mesos_job_api::spec::Spec;
use stout::Time;

use crate::amounts::{Amounts, thousandths};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::shortage::Misfit;

/// The use of the quotas when the inventory was read.
#[derive(Debug, Default)]
pub(crate) struct Quotas {
    roles: BTreeMap<String, quota_usage::Role>,
    available_headroom: Amounts,
    required_headroom: Amounts,
}

/// What happens before a role needs its offer.
#[derive(Clone, Copy, Default)]
pub(crate) struct Outlook {
    /// Its own tasks release this.
    pub(crate) freed: Amounts,
    /// The instances of unrelated roles take this.
    pub(crate) taken_by_others: Amounts,
}

/// The launches of one role since a time.
#[derive(Debug)]
pub(crate) struct Charge {
    /// When the latest of them was.
    pub(crate) at: Time,
    pub(crate) role: String,
    pub(crate) amounts: Amounts,
}

impl Charge {
    pub(crate) fn add(charges: &mut Vec<Self>, spec: &Spec, now: Time) {
        let amounts = Amounts::of_spec(spec);
        match charges.iter_mut().find(|charge| charge.role == spec.role) {
            Some(charge) => {
                charge.at = now;
                charge.amounts = charge.amounts + amounts;
            }
            None => charges.push(Self { at: now, role: spec.role.clone(), amounts }),
        }
    }
}

fn find(amounts: &[Amount], name: &str) -> Option<f64> {
    amounts.iter().find(|amount| amount.name == name).map(|amount| amount.value)
}

impl From<QuotaUsage> for Quotas {
    fn from(usage: QuotaUsage) -> Self {
        Self {
            available_headroom: Amounts::by_name(|name| find(&usage.available_headroom, name).unwrap_or(0.0)),
            required_headroom: Amounts::by_name(|name| find(&usage.required_headroom, name).unwrap_or(0.0)),
            roles: usage.roles.into_iter().map(|role| (role.role.clone(), role)).collect(),
        }
    }
}

impl Quotas {
    pub(crate) fn is_empty(&self) -> bool {
        self.roles.is_empty()
    }

    /// Returns the highest of a role and its ancestors that has a limit.
    pub(crate) fn limited_ancestor<'a>(&self, role: &'a str) -> Option<&'a str> {
        let mut ancestors = role.match_indices('/').map(|(end, _)| &role[..end]).chain([role]);
        ancestors.find(|it| self.roles.get(*it).is_some_and(|quota| !quota.remaining_limits.is_empty()))
    }

    /// Returns why a role would not be offered some unreserved resources.
    pub(crate) fn obstacle(&self, role: &str, needs: Amounts, outlook: Outlook) -> Option<Misfit> {
        let own = self.roles.get(role)?;
        for (name, needed) in needs.iter().filter(|(_, needed)| *needed > 0) {
            let freed = outlook.freed.get(name);
            let limit = find(&own.remaining_limits, name).map(thousandths);
            if limit.is_some_and(|left| left.saturating_add(freed) < needed) {
                return Some(Misfit::QuotaLimit(name));
            }
            let guarantee = find(&own.remaining_guarantees, name).map(thousandths);
            let guaranteed = guarantee.map_or(0, |left| left.saturating_add(freed).max(0));
            let for_others = self.required_headroom.get(name).saturating_sub(guarantee.unwrap_or(0).max(0));
            let free = (self.available_headroom + outlook.freed - outlook.taken_by_others).get(name);
            if for_others > 0 && guaranteed.max(free.saturating_sub(for_others)) < needed {
                return Some(Misfit::QuotaHeadroom(name));
            }
        }
        None
    }

    /// Like [`obstacle`](Self::obstacle) at present, but does not blame guarantees for a cluster that is full anyway.
    pub(crate) fn cause_of_wait(&self, role: &str, needs: Amounts) -> Option<Misfit> {
        match self.obstacle(role, needs, Outlook::default())? {
            Misfit::QuotaHeadroom(name) if self.available_headroom.get(name) < needs.get(name) => None,
            cause => Some(cause),
        }
    }
}

impl Job {
    /// Returns why its pending instances have not used an offer. The master reduces offers to what a quota allows, so
    /// they do not show a lack of resources then.
    pub(crate) fn describe_shortage(&self, spec: &Spec, inventory: &Inventory) -> Option<String> {
        let Some(cause) = self.quota_cause(spec, inventory) else { return self.shortage.describe() };
        let is_unrelated =
            |misfit: &Misfit| !matches!(misfit, Misfit::Resource(_) | Misfit::Held) && *misfit != cause;
        Some(match self.shortage.describe_those(is_unrelated) {
            Some(others) => format!("{cause}; {others}"),
            None => format!("{cause}; see 'mesos explain role {}'", spec.role),
        })
    }

    pub(crate) fn quota_cause(&self, spec: &Spec, inventory: &Inventory) -> Option<Misfit> {
        if self.demand.is_empty() {
            return None;
        }
        inventory.quotas.cause_of_wait(&spec.role, Amounts::of_spec(spec))
    }
}
