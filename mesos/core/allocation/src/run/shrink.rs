//! Shrinks free resources to the amounts that quotas allow. Used by both runs and explanations.

use std::borrow::Cow;

use mesos_resources::{Quantities, Resources, Scalar};

use super::{Visit, is_headroom};
use crate::Quota;
use crate::mutation::{Fix, Mutations};
use crate::quotas::RemainingCapacity;
use crate::random::Random;
use crate::tally::is_plain;

/// A role's claim to resources under its own quota or an ancestor's.
pub(crate) struct Claim<'a> {
    pub(crate) role: &'a str,
    pub(crate) quota: &'a Quota,
    pub(crate) unsatisfied: &'a Quantities,
    pub(crate) capacity: &'a RemainingCapacity,
    /// The headroom that must stay free.
    pub(crate) required: &'a Quantities,
    /// The headroom that is free.
    pub(crate) available: &'a Quantities,
    pub(crate) mutations: Mutations,
}

/// The resources chosen for a role on one agent.
pub(crate) struct Selection {
    pub(crate) resources: Resources,
    /// The unreserved amounts that count toward the guarantee.
    pub(super) towards_quota: Quantities,
}

impl Claim<'_> {
    /// Chooses the role's reservations, and unreserved resources up to its unsatisfied guarantee. If that
    /// yields anything, also adds resources that the role has no quota for, as long as the headroom does not
    /// need them.
    pub(crate) fn choose(&self, free: &Resources, random: &mut Random, visit: &mut Visit) -> Selection {
        let Self { role, quota, unsatisfied, capacity, mutations, .. } = *self;
        let mut unreserved: Vec<_> = free.iter().filter(|one| is_plain(one)).cloned().collect();
        let mut resources: Resources =
            free.iter().filter(|one| !one.is_revocable() && one.is_reserved_to(role)).cloned().collect();
        // If only one of two disks fits, do not always pick the same one.
        random.shuffle(&mut unreserved);
        let mut towards_quota = Quantities::new();
        let (mut beside, mut amounts_beside) = (Resources::new(), Quantities::new());
        for mut resource in unreserved.iter().cloned() {
            let Some(amount) = resource.scalar() else {
                beside.insert(resource);
                continue;
            };
            let name = resource.name().clone();
            let has_quota = !quota.guarantee.get(&name).is_zero();
            let tentative = amounts_beside.get(&name);
            let mut limit = match has_quota {
                true => unsatisfied.get(&name) - towards_quota.get(&name),
                false if mutations.lacks(Fix::HeadroomAppliesToQuotaRoles) => Scalar::MAX,
                false => self.available.get(&name) - self.required.get(&name) - tentative,
            };
            if let Some(capacity) = capacity.of(&name) {
                limit = limit.min(capacity - towards_quota.get(&name) - tentative);
            }
            // A cap by the guarantee needs no flag: agents are revisited when an unsatisfied guarantee grows.
            visit.held |= limit < amount && (!has_quota || capacity.of(&name).is_some());
            let mut alike = unreserved.iter().filter(|other| *other.name() == name);
            visit.randomized |= limit < amount && alike.nth(1).is_some();
            if has_quota && mutations.lacks(Fix::AgentsAreDivided) && !unsatisfied.is_empty() {
                limit = Scalar::MAX;
            }
            if limit.is_zero() || !resource.shrink(limit) {
                continue;
            }
            if has_quota {
                towards_quota.increase(&name, amount.min(limit));
                resources.insert(resource);
            } else {
                amounts_beside.increase(&name, amount.min(limit));
                beside.insert(resource);
            }
        }
        if !resources.is_empty() {
            resources += beside;
        }
        Selection { resources, towards_quota }
    }
}

/// Returns whether `free` can satisfy any part of `unsatisfied`.
pub(crate) fn serves(free: &Resources, unsatisfied: &Quantities) -> bool {
    free.iter().any(|one| is_headroom(one) && !unsatisfied.get(one.name()).is_zero())
}

/// Shrinks resources to fit the remaining capacity. An indivisible resource that does not fit is dropped.
pub(crate) fn limited<'r>(
    resources: Cow<'r, Resources>,
    mut capacity: RemainingCapacity,
    visit: &mut Visit,
) -> Cow<'r, Resources> {
    let mut kept = Resources::new();
    for resource in resources.iter() {
        let mut resource = resource.clone();
        if is_headroom(&resource)
            && let Some(left) = capacity.of(resource.name())
        {
            visit.held |= resource.scalar() > Some(left);
            if left.is_zero() || !resource.shrink(left) {
                continue;
            }
            capacity.consume(resource.name(), resource.scalar().unwrap_or_default());
        }
        kept.insert(resource);
    }
    Cow::Owned(kept)
}
