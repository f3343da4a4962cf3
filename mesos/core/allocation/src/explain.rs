//! Explains why a role is not receiving offers.

mod hierarchy;
mod verdict;

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::FrameworkId;
use mesos_resources::{Name, Quantities, Scalar, roles};
use stout::{Time, duration};

pub use crate::explain::hierarchy::{RoleHierarchy, TreeShare};
use crate::explain::verdict::{Verdict, Verdicts};
use crate::framework::Framework;
use crate::role::{Member, Role};
use crate::table::FrameworkKey;
use crate::{Allocation, Quota};

/// The maximum number of frameworks in an explanation.
const FRAMEWORKS_MAX: usize = 100;
/// The maximum number of frameworks for which all agents are scanned.
const SCANNED_FRAMEWORKS_MAX: usize = 20;
/// Limits the total agent checks, so that on a large cluster fewer frameworks are scanned and offers are not
/// delayed for long.
const SCANNED_AGENTS_MAX: usize = 50_000;

/// The state of a role and the reasons why it is not receiving offers. Returned by [`Allocation::explain`].
#[derive(Clone, Debug, PartialEq)]
pub struct Explanation {
    /// The role.
    pub role: String,
    /// The role's guarantee and limits.
    pub quota: Option<Quota>,
    /// The weight by which the role's share is divided.
    pub weight: f64,
    /// The role's own unweighted dominant share of the cluster, excluding descendants.
    pub dominant_share: f64,
    /// The role's ancestors and children, with their allocations.
    pub hierarchy: RoleHierarchy,
    /// The resources offered to or used by the role's frameworks.
    pub allocated: Quantities,
    /// The resources reserved for the role, whether used or not.
    pub reserved: Quantities,
    /// The resources counted against the guarantee: the role's reservations and the rest of its non-revocable
    /// allocation.
    pub charged: Quantities,
    /// The amounts remaining under the limits of the role and its ancestors. Unlisted resources have no
    /// limit.
    pub room: BTreeMap<Name, Scalar>,
    /// The number of agents.
    pub agents: usize,
    /// Unreserved amounts that must stay free for all quotas.
    pub headroom_required: Quantities,
    /// This role's part of `headroom_required`.
    pub headroom_required_for_role: Quantities,
    /// The free unreserved, non-revocable amounts.
    pub headroom_available: Quantities,
    /// Up to 100 of the role's frameworks, longest-waiting first.
    pub frameworks: Vec<FrameworkExplanation>,
    /// The number of frameworks before truncation.
    pub framework_count: usize,
    /// Human-readable reasons why the role as a whole is not receiving offers.
    pub reasons: Vec<String>,
}

/// The state of a framework in a role.
#[derive(Clone, Debug, PartialEq)]
pub struct FrameworkExplanation {
    /// The framework's ID.
    pub id: FrameworkId,
    /// Whether the framework can receive offers.
    pub state: FrameworkState,
    /// The resources offered to or used by the framework in the role.
    pub allocated: Quantities,
    /// The framework's dominant share of the role's allocation.
    pub dominant_share: f64,
    /// The number of the framework's active offer filters in the role.
    pub filters: usize,
    /// The time at which the first of those filters expires.
    pub next_expiry: Option<Time>,
    /// Whether the framework has ever received an offer, in any role.
    pub was_offered: bool,
    /// The time since the framework's last offer in any role, or since it was added.
    pub waiting: Duration,
    /// The number of agents that could be offered to the framework in the next run, or `None` if they were
    /// not scanned.
    pub offerable_agents: Option<usize>,
    /// Human-readable reasons why the remaining agents are not offered to the framework.
    pub reasons: Vec<String>,
}

/// Whether a framework can receive offers in a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FrameworkState {
    /// The framework can receive offers.
    Active,
    /// The framework has suppressed offers for this role.
    Suppressed,
    /// The framework is not connected.
    Inactive,
    /// The framework has left the role but still holds resources in it.
    Left,
}

impl Allocation {
    /// Returns the state of a role and the reasons why it is not receiving offers.
    ///
    /// This only inspects the current state and does not run an allocation. It includes only the frameworks
    /// for which `shown` returns `true`, and scans all agents for up to 20 of them, longest-waiting first.
    pub fn explain(&self, role: &str, shown: impl Fn(&FrameworkId) -> bool, now: Time) -> Explanation {
        let row = self.roles.key(role).and_then(|key| self.roles.get(key));
        let capacity = self.roles.capacity(role, &self.ledger);
        let required_for_role = self.roles.required_for(role, &self.ledger, self.mutations);
        let mut explanation = Explanation {
            role: role.to_owned(),
            quota: self.roles.quotas.get(role).map(|quota| (**quota).clone()),
            weight: self.roles.tree.weight(role),
            dominant_share: row.map_or(0.0, |row| self.roles.tree.dominant_share(row.leaf)),
            hierarchy: self.hierarchy(role),
            allocated: row.and_then(|row| self.roles.tree.amounts(row.leaf)).cloned().unwrap_or_default(),
            reserved: self.ledger.reserved_to(role).cloned().unwrap_or_default(),
            charged: self.roles.charged(role, &self.ledger, self.mutations),
            room: capacity.iter().map(|(name, left)| (name.clone(), left)).collect(),
            agents: self.agents.len(),
            headroom_required: self.required_headroom_now(),
            headroom_required_for_role: required_for_role,
            headroom_available: self.available_headroom(),
            frameworks: row.map_or_else(Vec::new, |row| self.explain_frameworks(row, shown, now)),
            framework_count: 0,
            reasons: Vec::new(),
        };
        explanation.framework_count = explanation.frameworks.len();
        explanation.frameworks.sort_by_key(|framework| std::cmp::Reverse(framework.waiting));
        explanation.reasons = self.reasons(&explanation, row.is_none(), now);
        explanation.frameworks.truncate(FRAMEWORKS_MAX);
        if let Some(row) = row {
            self.explain_agents(row, &mut explanation, now);
        }
        explanation
    }

    /// Returns the time since a framework's last offer, or since it was added.
    pub(crate) fn waiting(framework: &Framework, now: Time) -> Duration {
        until(now, framework.offered.unwrap_or(framework.added))
    }

    /// Returns the time since the last offer for each active framework that wants offers.
    pub fn starvation(&self, now: Time) -> impl Iterator<Item = (&FrameworkId, Duration)> {
        self.frameworks
            .iter()
            .filter(|(_, framework)| framework.roles.iter().any(|role| framework.wants(role)))
            .map(move |(_, framework)| (&framework.id, Self::waiting(framework, now)))
    }

    /// Returns the time since a framework's last offer, whether or not it wants offers.
    pub fn time_since_last_offer(&self, id: &FrameworkId, now: Time) -> Option<Duration> {
        Some(Self::waiting(self.frameworks.get(self.frameworks.key(id)?)?, now))
    }

    fn explain_frameworks(
        &self,
        role: &Role,
        shown: impl Fn(&FrameworkId) -> bool,
        now: Time,
    ) -> Vec<FrameworkExplanation> {
        let total = self.roles.tree.amounts(role.leaf).cloned().unwrap_or_default();
        let total = crate::roles::without(&total, &self.excluded);
        let explained = |(key, member): (FrameworkKey, &Member)| {
            let framework = self.frameworks.get(key).filter(|framework| shown(&framework.id))?;
            let in_role = self.roles.key(&role.name)?;
            let filters = framework.offer_filters.iter().filter(|((_, refused), _)| *refused == in_role);
            let ends =
                filters.clone().flat_map(|(_, offer_filters)| offer_filters.iter().map(|one| one.until));
            Some(FrameworkExplanation {
                id: framework.id.clone(),
                state: state(framework, member, &role.name),
                allocated: member.amounts().clone(),
                dominant_share: member.amounts().dominant_share(&total),
                filters: filters.map(|(_, offer_filters)| offer_filters.len()).sum(),
                next_expiry: ends.min(),
                was_offered: framework.offered.is_some(),
                waiting: Self::waiting(framework, now),
                offerable_agents: None,
                reasons: Vec::new(),
            })
        };
        role.members().filter_map(explained).collect()
    }

    fn explain_agents(&self, role: &Role, explanation: &mut Explanation, now: Time) {
        let Explanation { frameworks, headroom_required, headroom_available, .. } = explanation;
        let active = frameworks.iter_mut().filter(|one| one.state == FrameworkState::Active);
        let scanned = (SCANNED_AGENTS_MAX / self.agents.len().max(1)).clamp(1, SCANNED_FRAMEWORKS_MAX);
        for framework in active.take(scanned) {
            let Some(row) = self.frameworks.key(&framework.id).and_then(|key| self.frameworks.get(key))
            else {
                continue;
            };
            let verdicts = Verdicts::of(self, role, row, headroom_required, headroom_available);
            framework.offerable_agents = Some(verdicts.count(Verdict::Offerable));
            framework.reasons = verdicts.describe(framework, self.agents.len(), now);
        }
    }

    fn reasons(&self, explanation: &Explanation, is_empty: bool, now: Time) -> Vec<String> {
        let mut reasons = Vec::new();
        if let Some(recovery_pause) = &self.recovery_pause {
            reasons.push(format!(
                "offers are paused after a master failover until {} agents have reregistered ({} so far), \
                 for at most another {}",
                recovery_pause.expected_agents,
                self.agents.len(),
                duration::format_approximate(until(recovery_pause.until, now))
            ));
        }
        if self.agents.len() == 0 {
            reasons.push("there are no agents".to_owned());
        }
        let count = |state| explanation.frameworks.iter().filter(|one| one.state == state).count();
        if is_empty {
            reasons.push("the role has no frameworks".to_owned());
        } else if count(FrameworkState::Active) == 0 && !explanation.frameworks.is_empty() {
            reasons.push(format!(
                "no framework in the role is accepting offers: {} suppressed, {} disconnected, {} left \
                 the role",
                count(FrameworkState::Suppressed),
                count(FrameworkState::Inactive),
                count(FrameworkState::Left)
            ));
        }
        if let Some(Quota { guarantee, limits: None }) = &explanation.quota
            && explanation.charged.contains(guarantee)
        {
            reasons.push(format!(
                "the role has reached its guarantee of {}, which is also its limit because no limits are \
                 set: {} is charged to it (reservations: {})",
                format_amounts(guarantee),
                format_amounts(&explanation.charged),
                format_amounts(&explanation.reserved)
            ));
        }
        for (name, _) in explanation.room.iter().filter(|(_, left)| left.is_zero()) {
            reasons.extend(self.limit_reached(&explanation.role, name));
        }
        reasons
    }

    /// Describes the limit that is exhausted for a resource, if any.
    fn limit_reached(&self, role: &str, name: &Name) -> Option<String> {
        std::iter::once(role).chain(roles::ancestors(role)).find_map(|path| {
            let limit = *self.roles.quotas.get(path)?.limits.as_ref()?.get(name)?;
            let charged = self.roles.charged_below(path, &self.ledger).get(name);
            (charged >= limit).then(|| {
                let owner = if path == role { "its".to_owned() } else { format!("role {path}'s") };
                format!("{owner} limit of {name}:{limit} has been reached: {name}:{charged} is charged to it")
            })
        })
    }
}

/// Formats amounts in the syntax that operators use for resources.
fn format_amounts(amounts: &Quantities) -> String {
    let amounts: Vec<_> = amounts.iter().map(|(name, amount)| format!("{name}:{amount}")).collect();
    if amounts.is_empty() { "nothing".to_owned() } else { amounts.join(";") }
}

/// Returns the duration from `earlier` to `later`, or zero if it is negative.
fn until(later: Time, earlier: Time) -> Duration {
    later.checked_duration_since(earlier).unwrap_or_default()
}

fn state(framework: &Framework, member: &Member, role: &str) -> FrameworkState {
    if member.active {
        FrameworkState::Active
    } else if !framework.roles.contains(role) {
        FrameworkState::Left
    } else if !framework.active {
        FrameworkState::Inactive
    } else {
        FrameworkState::Suppressed
    }
}
