//! Cutting what is free down to what quotas allow, for runs and for explanations alike.

use std::borrow::Cow;

use mesos_resources::{Quantities, Resources, Scalar};

use super::{Look, is_headroom};
use crate::Quota;
use crate::mutation::{Fix, Mutations};
use crate::quotas::Room;
use crate::random::Random;
use crate::tally::is_plain;

/// What a role may ask for under its quota or that of a role above.
pub(crate) struct Claim<'a> {
    pub(crate) role: &'a str,
    pub(crate) quota: &'a Quota,
    pub(crate) unsatisfied: &'a Quantities,
    pub(crate) room: &'a Room,
    /// The headroom that must stay free.
    pub(crate) required: &'a Quantities,
    /// The headroom that is free.
    pub(crate) available: &'a Quantities,
    pub(crate) mutations: Mutations,
}

/// What a role is to get of an agent.
pub(crate) struct Chosen {
    pub(crate) resources: Resources,
    /// How much of it is unreserved and counts for its quota.
    pub(super) towards_quota: Quantities,
}

impl Claim<'_> {
    /// What the role may have of the agent: its reservations, unreserved resources up to what it lacks, and,
    /// if that is anything, what it has no quota for as far as nobody needs it for theirs.
    pub(crate) fn choose(&self, free: &Resources, random: &mut Random, look: &mut Look) -> Chosen {
        let Self { role, quota, unsatisfied, room, mutations, .. } = *self;
        let mut unreserved: Vec<_> = free.iter().filter(|one| is_plain(one)).cloned().collect();
        let mut resources: Resources =
            free.iter().filter(|one| !one.is_revocable() && one.is_reserved_to(role)).cloned().collect();
        // Of two disks only one may fit: not always the same.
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
                false if mutations.lacks(Fix::HeadroomIsForAll) => Scalar::MAX,
                false => self.available.get(&name) - self.required.get(&name) - tentative,
            };
            if let Some(room) = room.of(&name) {
                limit = limit.min(room - towards_quota.get(&name) - tentative);
            }
            // What is lacked is looked at again when it becomes more.
            look.held |= limit < amount && (!has_quota || room.of(&name).is_some());
            let mut alike = unreserved.iter().filter(|other| *other.name() == name);
            look.chance |= limit < amount && alike.nth(1).is_some();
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
        Chosen { resources, towards_quota }
    }
}

/// Whether some of what is lacking can be had from these resources.
pub(crate) fn serves(free: &Resources, unsatisfied: &Quantities) -> bool {
    free.iter().any(|one| is_headroom(one) && !unsatisfied.get(one.name()).is_zero())
}

/// What of the resources fits into the room that limits leave: the rest is cut off, and left out whole if it
/// cannot be.
pub(crate) fn limited<'r>(
    resources: Cow<'r, Resources>,
    mut room: Room,
    look: &mut Look,
) -> Cow<'r, Resources> {
    let mut kept = Resources::new();
    for resource in resources.iter() {
        let mut resource = resource.clone();
        if is_headroom(&resource)
            && let Some(left) = room.of(resource.name())
        {
            look.held |= resource.scalar() > Some(left);
            if left.is_zero() || !resource.shrink(left) {
                continue;
            }
            room.use_up(resource.name(), resource.scalar().unwrap_or_default());
        }
        kept.insert(resource);
    }
    Cow::Owned(kept)
}
