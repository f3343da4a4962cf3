//! Handles quota and weight inputs, and recovery after a master failover.

use std::collections::BTreeMap;

use mesos_api::v1::WeightInfo;
use mesos_resources::roles;
use stout::Time;

use crate::allocation::RecoveryPause;
use crate::{Allocation, Quota};

impl Allocation {
    pub(crate) fn update_weights(&mut self, weights: &[WeightInfo]) {
        for info in weights {
            if info.weight.is_finite() && info.weight > 0.0 {
                let role = info.role.as_deref().unwrap_or(roles::DEFAULT);
                self.roles.tree.set_weight(role, info.weight);
                self.roles.quotas.touch(role);
            }
        }
    }

    /// Restores quotas and pauses offers until enough agents have reregistered. Satisfying quotas from the
    /// first few agents would over-allocate to quota roles and starve the others for a long time.
    pub(crate) fn recover(&mut self, known: usize, quotas: BTreeMap<String, Quota>, now: Time) {
        if quotas.is_empty() {
            return;
        }
        for (role, quota) in quotas {
            self.set_quota(&role, Some(quota));
        }
        let expected_agents = (known as f64 * self.options.recovery_agent_factor) as usize;
        if expected_agents > self.agents.len() {
            self.recovery_pause =
                Some(RecoveryPause { expected_agents, until: now + self.options.recovery_timeout });
        }
    }

    /// Sets or removes a quota. An empty guarantee with empty `limits` is equivalent to no quota. With
    /// `limits` of `None`, the role receives only its guarantee, even if that is empty.
    pub(crate) fn set_quota(&mut self, role: &str, quota: Option<Quota>) {
        let is_none = |quota: &Quota| {
            quota.guarantee.is_empty() && quota.limits.as_ref().is_some_and(BTreeMap::is_empty)
        };
        self.roles.set_quota(role, quota.filter(|quota| !is_none(quota)));
        self.dirty_agents.mark_all_dirty();
    }
}
