//! The claims on a shard, which form a queue in the order of their revisions.
//!
//! The preferred member of a shard wants all of it. Each kind that it lacks is wanted by the preferred member among
//! those that have the kind. A member claims what it wants, and serves a claim that no older one overlaps. It gives
//! up a claim that it no longer wants only when all wanted claims on the shard exist. So nothing but a removal
//! follows a handover, and neither a full store nor a successor that has crashed takes a key down.

use std::collections::{BTreeMap, BTreeSet};

use super::{Keying, Peer, View};
use crate::placement::{ShardId, Slot, preferred_owner, shard_of};

/// An entry by which a node claims a slot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Claim {
    pub(crate) slot: Slot,
    pub(crate) lease: u64,
    pub(crate) revision: u64,
}

/// The state of a slot on this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Holding {
    Serving,
    HandingOver,
    /// It has no actors. They never start again under the same entry, whose removal may be on its way.
    Released,
}

/// A claim that this node has acted on. Its entry may be gone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Held {
    pub(crate) claim: Claim,
    pub(crate) holding: Holding,
}

/// What a node is prepared to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stance {
    /// It claims and serves its share.
    Active,
    /// It keeps its places in the queues, but cannot issue tokens for further slots yet.
    Paused,
    /// It takes nothing new, and serves what it has until its successors have claimed that.
    Retiring,
    /// It gives up everything, with or without a successor.
    Abandoning,
}

/// A step toward the placement that the members agree on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Step {
    Claim(Slot),
    Serve(Claim),
    HandOver(Slot),
    Remove(Claim),
}

/// Returns whether one node cannot serve both slots of a shard.
fn overlap_locally(one: &Slot, other: &Slot) -> bool {
    one.kind.is_none() || other.kind.is_none() || one.kind == other.kind
}

/// Of two leases at one address, the older is that of a program that has been restarted.
fn preferred<'a>(shard: ShardId, members: impl Iterator<Item = &'a Peer> + Clone) -> Option<&'a Peer> {
    let address = preferred_owner(shard, members.clone().map(|member| member.address))?;
    members.filter(|member| member.address == address).max_by_key(|member| member.membership)
}

impl View {
    pub(crate) fn claims(&self) -> impl Iterator<Item = &Claim> {
        self.claims.values().flatten()
    }

    pub(crate) fn has_claim(&self, claim: &Claim) -> bool {
        self.queue(claim.slot.shard).contains(claim)
    }

    /// Returns the claim under which the keys of a kind in a shard are served, or will be next.
    pub(crate) fn owner(&self, kind: &str, shard: ShardId) -> Option<&Claim> {
        self.queue(shard).iter().find(|claim| self.covers(claim, kind))
    }

    /// Returns the owner of a shard, apart from the kinds that it lacks.
    pub(crate) fn main_owner(&self, shard: ShardId) -> Option<&Peer> {
        self.nodes.get(&self.queue(shard).iter().find(|claim| claim.slot.kind.is_none())?.lease)
    }

    /// Returns whether the cluster has members, and no node that serves keys or is about to has the kind.
    pub(crate) fn lacks_kind(&self, kind: &str) -> bool {
        self.member_nodes().next().is_some()
            && !self.member_nodes().any(|member| member.profile.kinds.contains_key(kind))
            && !self.claims().any(|claim| self.covers(claim, kind))
    }

    /// Returns the next steps of the node with this lease.
    pub(crate) fn steps(&self, lease: u64, stance: Stance, held: &[Held]) -> Vec<Step> {
        let kinds: BTreeSet<_> = self.member_nodes().flat_map(|member| member.profile.kinds.keys()).collect();
        let mut held_by_shard = BTreeMap::<_, Vec<_>>::new();
        held.iter().for_each(|held| held_by_shard.entry(held.claim.slot.shard).or_default().push(held));
        let mut steps = Vec::new();
        for shard in 0..self.shards {
            let queue = self.queue(shard);
            let wanted = self.wanted(shard, &kinds);
            let is_claimed = |(member, slot): &(u64, Slot)| {
                queue.iter().any(|claim| claim.lease == *member && claim.slot == *slot)
            };
            let are_all_claimed = wanted.iter().all(is_claimed);
            let held = held_by_shard.get(&shard).map_or(&[][..], Vec::as_slice);
            for claim in queue.iter().filter(|claim| claim.lease == lease) {
                let is_wanted = wanted.iter().any(|(member, slot)| *member == lease && *slot == claim.slot);
                let is_needed = stance != Stance::Abandoning && (is_wanted || !are_all_claimed);
                steps.extend(self.step_for_claim(claim, is_needed, stance, held));
            }
            if stance == Stance::Active {
                let missing = wanted.into_iter().filter(|wanted| wanted.0 == lease && !is_claimed(wanted));
                steps.extend(missing.map(|(_, slot)| Step::Claim(slot)));
            }
        }
        steps
    }

    fn step_for_claim(&self, claim: &Claim, is_needed: bool, stance: Stance, held: &[&Held]) -> Option<Step> {
        let mut older = self.queue(claim.slot.shard).iter().take_while(|older| *older != claim);
        let is_first = !older.any(|older| self.overlap(older, claim));
        match held.iter().find(|held| held.claim == *claim).map(|held| held.holding) {
            // Only a restore of the store brings an older claim back.
            Some(Holding::Serving) => (!is_needed || !is_first).then(|| Step::HandOver(claim.slot.clone())),
            Some(Holding::HandingOver) => None,
            Some(Holding::Released) => Some(Step::Remove(claim.clone())),
            None if !is_needed || stance == Stance::Retiring => Some(Step::Remove(claim.clone())),
            None => {
                let mut running = held.iter().filter(|held| held.holding != Holding::Released);
                let is_free = !running.any(|held| overlap_locally(&held.claim.slot, &claim.slot));
                (stance == Stance::Active && is_first && is_free).then(|| Step::Serve(claim.clone()))
            }
        }
    }

    fn queue(&self, shard: ShardId) -> &[Claim] {
        self.claims.get(&shard).map_or(&[], Vec::as_slice)
    }

    /// Returns the slots of a shard, each after the lease of the member that wants it. They do not overlap.
    fn wanted(&self, shard: ShardId, kinds: &BTreeSet<&String>) -> Vec<(u64, Slot)> {
        let Some(main) = preferred(shard, self.member_nodes()) else { return Vec::new() };
        let mut wanted = vec![(main.lease, Slot::whole(shard))];
        for &kind in kinds.iter().filter(|kind| !main.profile.kinds.contains_key(**kind)) {
            let has_keys = |member: &&Peer| match member.profile.kinds.get(kind) {
                Some(Keying::Keyed) => true,
                Some(Keying::Singleton) => shard_of(kind, self.shards) == shard,
                None => false,
            };
            if let Some(member) = preferred(shard, self.member_nodes().filter(has_keys)) {
                wanted.push((member.lease, Slot { shard, kind: Some(kind.clone()) }));
            }
        }
        wanted
    }

    fn covers(&self, claim: &Claim, kind: &str) -> bool {
        match &claim.slot.kind {
            Some(claimed) => claimed == kind,
            None => self.nodes.get(&claim.lease).is_some_and(|peer| peer.profile.kinds.contains_key(kind)),
        }
    }

    /// Returns whether two claims on a shard exclude each other.
    fn overlap(&self, one: &Claim, other: &Claim) -> bool {
        match (&one.slot.kind, &other.slot.kind) {
            (None, None) => true,
            (Some(kind), _) => self.covers(other, kind),
            (_, Some(kind)) => self.covers(one, kind),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;

    use super::*;
    use crate::view::tests::{Store, address, profile};
    use crate::view::{Profile, member_entry_name};

    const WHOLE: Slot = Slot { shard: 0, kind: None };

    fn of_kind(kind: &str) -> Slot {
        Slot { shard: 0, kind: Some(kind.to_owned()) }
    }

    /// Returns two addresses, of which the second is preferred.
    fn addresses() -> [SocketAddr; 2] {
        let mut addresses = [address(1), address(2)];
        let preferred = preferred_owner(0, addresses.into_iter());
        addresses.sort_by_key(|address| Some(*address) == preferred);
        addresses
    }

    fn claim(store: &mut Store, lease: u64, slot: Slot) -> Claim {
        store.create(store.view().nodes[&lease].claim_entry_name(&slot), "", lease);
        store.view().claims().last().unwrap().clone()
    }

    fn remove(store: &mut Store, claim: &Claim) {
        store.remove(&store.view().nodes[&claim.lease].claim_entry_name(&claim.slot));
    }

    fn held(claim: &Claim, holding: Holding) -> [Held; 1] {
        [Held { claim: claim.clone(), holding }]
    }

    /// Member 1 has claimed the shard, and member 2, which is preferred, has just joined.
    fn after_join(first: &[&str], second: &[&str]) -> (Store, Claim) {
        let mut store = Store::default();
        store.add_member(1, addresses()[0], &profile(first));
        let old = claim(&mut store, 1, WHOLE);
        store.add_member(2, addresses()[1], &profile(second));
        (store, old)
    }

    #[test]
    fn owner_hands_over_after_its_successor_has_claimed_and_then_only_removes() {
        let (mut store, old) = after_join(&["a"], &["a"]);
        let serving = held(&old, Holding::Serving);
        assert_eq!(store.view().steps(1, Stance::Active, &serving), []);
        assert_eq!(store.view().steps(2, Stance::Active, &[]), [Step::Claim(WHOLE)]);

        let new = claim(&mut store, 2, WHOLE);
        let view = store.view();
        assert_eq!(view.owner("a", 0), Some(&old));
        assert_eq!(view.steps(2, Stance::Active, &[]), []);
        assert_eq!(view.steps(1, Stance::Active, &serving), [Step::HandOver(WHOLE)]);
        assert_eq!(view.steps(1, Stance::Active, &held(&old, Holding::HandingOver)), []);
        assert_eq!(
            view.steps(1, Stance::Active, &held(&old, Holding::Released)),
            [Step::Remove(old.clone())]
        );

        remove(&mut store, &old);
        assert_eq!(store.view().steps(2, Stance::Paused, &[]), []);
        assert_eq!(store.view().steps(2, Stance::Active, &[]), [Step::Serve(new)]);
    }

    #[test]
    fn shard_is_split_only_when_each_kind_has_its_claim() {
        let (mut store, old) = after_join(&["a", "b"], &["a"]);
        let serving = held(&old, Holding::Serving);
        let whole = claim(&mut store, 2, WHOLE);
        assert_eq!(store.view().steps(1, Stance::Active, &serving), [Step::Claim(of_kind("b"))]);
        let part = claim(&mut store, 1, of_kind("b"));
        assert_eq!(store.view().steps(1, Stance::Active, &serving), [Step::HandOver(WHOLE)]);

        remove(&mut store, &old);
        let view = store.view();
        assert_eq!(["a", "b", "c"].map(|kind| view.owner(kind, 0)), [Some(&whole), Some(&part), None]);
        assert_eq!(["a", "b", "c"].map(|kind| view.lacks_kind(kind)), [false, false, true]);
        assert_eq!(view.steps(1, Stance::Active, &[]), [Step::Serve(part)]);
        assert_eq!(view.steps(2, Stance::Active, &[]), [Step::Serve(whole)]);
    }

    #[test]
    fn singleton_is_claimed_only_in_its_own_shard() {
        let mut store = Store::default();
        let plain = Profile { shards: 64, ..profile(&[]) };
        let kinds = [("leader".to_owned(), Keying::Singleton)].into();
        store.add_member(1, address(1), &Profile { kinds, ..plain.clone() });
        (2..9).for_each(|lease| store.add_member(lease, address(lease), &plain));
        let shard = shard_of("leader", 64);
        let mut steps = View::of(&store.entries, 64).steps(1, Stance::Active, &[]);
        steps.retain(|step| matches!(step, Step::Claim(slot) if slot.kind.is_some() || slot.shard == shard));
        assert!(matches!(&steps[..], [Step::Claim(slot)] if slot.shard == shard), "{steps:?}");
    }

    #[test]
    fn member_that_has_resigned_serves_until_it_has_a_successor_or_gives_up() {
        let (mut store, old) = after_join(&["a"], &["a"]);
        let serving = held(&old, Holding::Serving);
        store.remove(&member_entry_name(1));
        assert_eq!(store.view().steps(1, Stance::Retiring, &serving), []);
        assert_eq!(store.view().steps(1, Stance::Retiring, &[]), [Step::Remove(old)]);
        assert_eq!(store.view().steps(1, Stance::Abandoning, &serving), [Step::HandOver(WHOLE)]);
        store.remove(&member_entry_name(2));
        assert_eq!(store.view().steps(1, Stance::Retiring, &serving), [Step::HandOver(WHOLE)]);
    }

    #[test]
    fn claim_of_a_member_that_is_no_longer_preferred_moves_nothing() {
        let (mut store, old) = after_join(&["a"], &["a"]);
        let stale = claim(&mut store, 2, WHOLE);
        store.remove(&member_entry_name(2));
        assert_eq!(store.view().steps(1, Stance::Active, &held(&old, Holding::Serving)), []);
        assert_eq!(store.view().steps(2, Stance::Active, &[]), [Step::Remove(stale)]);
    }

    #[test]
    fn new_lease_waits_for_the_entry_and_the_actors_of_the_old_one() {
        let mut store = Store::default();
        store.add_member(1, address(1), &profile(&["a"]));
        let old = claim(&mut store, 1, WHOLE);
        store.add_member(2, address(1), &profile(&["a"]));
        assert_eq!(store.view().steps(2, Stance::Active, &[]), [Step::Claim(WHOLE)]);
        let new = claim(&mut store, 2, WHOLE);
        assert_eq!(store.view().steps(2, Stance::Active, &[]), []);
        store.entries.retain(|entry| entry.lease != 1);
        assert_eq!(store.view().steps(2, Stance::Active, &held(&old, Holding::HandingOver)), []);
        assert_eq!(store.view().steps(2, Stance::Active, &held(&old, Holding::Released)), [Step::Serve(new)]);
    }

    #[test]
    fn owner_gives_way_to_an_older_claim_that_a_restore_brings_back() {
        let (mut store, _) = after_join(&["a"], &["a"]);
        let new = claim(&mut store, 2, WHOLE);
        assert_eq!(
            store.view().steps(2, Stance::Active, &held(&new, Holding::Serving)),
            [Step::HandOver(WHOLE)]
        );
    }
}
