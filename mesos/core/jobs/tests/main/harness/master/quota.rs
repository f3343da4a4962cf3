//! The model of quotas, which restrict only CPUs.

use mesos_api::ext::v1::{Amount, QuotaUsage, quota_usage};
use mesos_api::v1::{Offer, Resource};
use mesos_resources::Resources;

use super::Model;

fn cpus_in(resources: &[Resource]) -> f64 {
    resources.iter().filter(|it| it.name == "cpus").map(|it| it.scalar.unwrap().value).sum()
}

fn cpus(value: f64) -> Vec<Amount> {
    vec![Amount { name: "cpus".to_owned(), value }]
}

impl Model {
    pub(crate) fn has_quota(&self) -> bool {
        !self.limits.is_empty() || self.idle_guarantee > 0
    }

    fn remaining_limit(&self, role: &str) -> Option<f64> {
        let limit = f64::from(*self.limits.get(role)?) / 10.0;
        let own = self.visible_tasks().filter(|task| task.role == role);
        Some(limit - own.map(|task| cpus_in(&task.info.resources)).sum::<f64>())
    }

    fn unused_cpus(&self) -> f64 {
        let registered = self.agents.iter().filter(|(agent, _)| self.condition(agent).is_registered());
        let total: f64 = registered.filter_map(|(_, total)| total.cpus()).sum();
        total - self.visible_tasks().map(|task| cpus_in(&task.info.resources)).sum::<f64>()
    }

    /// Returns how many more CPUs a role can be allocated, beyond those in some offers.
    pub(crate) fn allowance(&self, role: &str, offers: &[Offer]) -> f64 {
        let offered = |is_selected: &dyn Fn(&Offer) -> bool| -> f64 {
            offers.iter().filter(|offer| is_selected(offer)).map(|offer| cpus_in(&offer.resources)).sum()
        };
        let is_own = |offer: &Offer| offer.allocation_info.as_ref().unwrap().role() == role;
        let by_limit = self.remaining_limit(role).map_or(f64::MAX, |left| left - offered(&is_own));
        match self.idle_guarantee {
            0 => by_limit,
            tenths => by_limit.min(self.unused_cpus() - offered(&|_| true) - f64::from(tenths) / 10.0),
        }
    }

    pub(super) fn offerable(&self, agent: &str, role: &str, offers: &[Offer]) -> Resources {
        let mut free = self.free(agent, role);
        let excess = free.cpus().unwrap_or(0.0) - self.allowance(role, offers).max(0.0);
        if excess > 0.0 {
            free -= &Resources::parse(&format!("cpus:{excess:.3}"), "*").unwrap();
        }
        free
    }

    pub(super) fn quota_usage(&self) -> Option<QuotaUsage> {
        if !self.has_quota() {
            return None;
        }
        let mut usage = QuotaUsage {
            available_headroom: cpus(self.unused_cpus()),
            required_headroom: cpus(f64::from(self.idle_guarantee) / 10.0),
            ..QuotaUsage::default()
        };
        for role in self.framework.iter().flat_map(|framework| &framework.roles) {
            let mut entry = quota_usage::Role::default();
            entry.role.clone_from(role);
            entry.remaining_limits = self.remaining_limit(role).map(cpus).unwrap_or_default();
            usage.roles.push(entry);
        }
        Some(usage)
    }
}
