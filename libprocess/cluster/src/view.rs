//! What the entries of the lease store say, and what a node must do about it. This module has no clock or I/O.
//!
//! | Entry | Value |
//! |---|---|
//! | `member-LEASE`, `client-LEASE` | the node's address and its number of shards |
//! | `leaving-LEASE` | the same, from the start of a node's leave until it has delivered its messages |
//! | `shard-NUMBER` | the same, of the owner |

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

use crate::Member;
use crate::placement::{ShardId, preferred_owner};
use crate::store::Entry;

/// Whether a node hosts actors.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Member,
    Client,
}

impl Role {
    pub(crate) fn entry_name(self, lease: u64) -> String {
        match self {
            Self::Member => format!("member-{lease:x}"),
            Self::Client => format!("client-{lease:x}"),
        }
    }
}

pub(crate) fn shard_entry_name(shard: ShardId) -> String {
    format!("shard-{shard}")
}

pub(crate) fn leaving_entry_name(lease: u64) -> String {
    format!("leaving-{lease:x}")
}

pub(crate) fn entry_value(address: SocketAddr, shards: ShardId) -> String {
    format!("{address} {shards}")
}

/// The node that has created an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Holder {
    pub(crate) address: SocketAddr,
    pub(crate) shards: ShardId,
    pub(crate) lease: u64,
    pub(crate) revision: u64,
}

impl Holder {
    /// Further fields of the value are ignored.
    fn of(entry: &Entry) -> Option<Self> {
        let mut fields = entry.value.split(' ');
        let (address, shards) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
        Some(Self { address, shards, lease: entry.lease, revision: entry.revision })
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct View {
    /// The members and clients that have this node's number of shards, oldest first.
    pub(crate) nodes: Vec<(Role, Holder)>,
    pub(crate) owners: BTreeMap<ShardId, Holder>,
    /// The revision at which each leaving node began to leave, by lease.
    pub(crate) leaving: BTreeMap<u64, u64>,
    /// The oldest entry of a node with another number of shards.
    pub(crate) mismatch: Option<Holder>,
}

/// The state of a shard on this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Holding {
    Serving,
    HandingOver,
    /// Its actors have stopped. They never start again under the same entry, whose removal may be on its way.
    Released,
}

/// A step toward the placement that the members agree on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Step {
    /// Create the shard's entry.
    Claim,
    /// Start to serve under the entry with this revision.
    Serve(u64),
    HandOver,
    /// Remove the entry with this revision.
    Remove(u64),
    /// The entry is gone, so stop at once.
    Forget,
}

impl View {
    pub(crate) fn of(entries: &[Entry], shards: ShardId) -> Self {
        let mut view = Self::default();
        for (entry, holder) in entries.iter().filter_map(|entry| Some((entry, Holder::of(entry)?))) {
            match entry.name.split_once('-') {
                _ if holder.shards != shards => {
                    view.mismatch = view.mismatch.into_iter().chain([holder]).min_by_key(|it| it.revision);
                }
                Some(("member", _)) => view.nodes.push((Role::Member, holder)),
                Some(("client", _)) => view.nodes.push((Role::Client, holder)),
                Some(("leaving", _)) => _ = view.leaving.insert(holder.lease, holder.revision),
                Some(("shard", number)) => {
                    view.owners.extend(number.parse().ok().map(|shard| (shard, holder)))
                }
                _ => {}
            }
        }
        view.nodes.sort_by_key(|(_, holder)| holder.revision);
        view
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = Member> + Clone {
        let members = self.nodes.iter().filter(|(role, _)| *role == Role::Member);
        members.map(|(_, holder)| Member { address: holder.address, incarnation: holder.revision })
    }

    /// Returns the entry of the member or client with this lease.
    pub(crate) fn node(&self, lease: u64) -> Option<&Holder> {
        self.nodes.iter().map(|(_, holder)| holder).find(|holder| holder.lease == lease)
    }

    /// Returns whether another member is not leaving, or began to leave later than the node with this lease.
    pub(crate) fn has_successor(&self, lease: u64) -> bool {
        let began = |lease| self.leaving.get(&lease).copied().unwrap_or(u64::MAX);
        self.nodes.iter().any(|(role, other)| *role == Role::Member && began(other.lease) > began(lease))
    }

    pub(crate) fn leases(&self) -> BTreeSet<u64> {
        self.nodes
            .iter()
            .map(|(_, holder)| holder)
            .chain(self.owners.values())
            .map(|holder| holder.lease)
            .collect()
    }

    /// Returns the next step of the node with this lease for a shard. `held` has the revision under which it last served.
    pub(crate) fn step(&self, shard: ShardId, lease: u64, held: Option<(u64, Holding)>) -> Option<Step> {
        let own = self.nodes.iter().find(|(role, holder)| *role == Role::Member && holder.lease == lease);
        let preferred = preferred_owner(shard, self.members().map(|member| member.address));
        let is_wanted = own.is_some_and(|(_, own)| Some(own.address) == preferred);
        let owner = self.owners.get(&shard);
        let revision = owner.filter(|owner| owner.lease == lease).map(|owner| owner.revision);
        match (held, revision) {
            (Some((served, _)), _) if Some(served) != revision => Some(Step::Forget),
            (Some((_, Holding::Serving)), _) => (!is_wanted).then_some(Step::HandOver),
            (Some((_, Holding::HandingOver)), _) => None,
            (Some((served, Holding::Released)), _) => Some(Step::Remove(served)),
            (None, Some(revision)) if is_wanted => Some(Step::Serve(revision)),
            (None, Some(revision)) => Some(Step::Remove(revision)),
            (None, None) => (is_wanted && owner.is_none()).then_some(Step::Claim),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn view(entries: &[(&str, &str, u64)]) -> View {
        let entry = |((name, value, lease), revision): (&(&str, &str, u64), u64)| Entry {
            name: (*name).to_owned(),
            value: (*value).to_owned(),
            lease: *lease,
            revision,
        };
        View::of(&Vec::from_iter(entries.iter().zip(1..).map(entry)), 1)
    }

    const OWN: &str = "10.0.0.1:1 1";

    #[test]
    fn shard_is_served_only_under_an_entry_of_the_own_lease() {
        let member = ("member-7", OWN, 7);
        assert_eq!(view(&[member]).step(0, 7, None), Some(Step::Claim));
        assert_eq!(view(&[("client-7", OWN, 7)]).step(0, 7, None), None);
        assert_eq!(view(&[member, ("shard-0", OWN, 6)]).step(0, 7, None), None);
        let owned = view(&[member, ("shard-0", OWN, 7)]);
        assert_eq!(owned.step(0, 7, None), Some(Step::Serve(2)));
        assert_eq!(owned.step(0, 7, Some((2, Holding::Serving))), None);
        assert_eq!(owned.step(0, 7, Some((2, Holding::Released))), Some(Step::Remove(2)));
        assert_eq!(owned.step(0, 7, Some((1, Holding::Serving))), Some(Step::Forget));
        assert_eq!(view(&[member]).step(0, 7, Some((2, Holding::Serving))), Some(Step::Forget));
    }

    #[test]
    fn node_that_is_no_member_hands_over_before_it_removes_the_entry() {
        let leaving = view(&[("shard-0", OWN, 7)]);
        assert_eq!(leaving.step(0, 7, Some((1, Holding::Serving))), Some(Step::HandOver));
        assert_eq!(leaving.step(0, 7, Some((1, Holding::HandingOver))), None);
        assert_eq!(leaving.step(0, 7, None), Some(Step::Remove(1)));
    }

    #[test]
    fn only_the_member_that_leaves_last_has_no_successor() {
        let nodes = [("member-1", OWN, 1), ("member-2", OWN, 2), ("client-3", OWN, 3), ("leaving-2", OWN, 2)];
        assert!(view(&nodes).has_successor(2));
        let both = view(&[&nodes[..], &[("leaving-1", OWN, 1)]].concat());
        assert_eq!([1, 2].map(|lease| both.has_successor(lease)), [false, true]);
    }

    #[test]
    fn foreign_entries_are_ignored_and_another_shard_count_is_reported() {
        let seen =
            view(&[("other", "x", 1), ("member-2", "10.0.0.2:1 9", 2), ("member-3", "10.0.0.3:1 1 more", 3)]);
        assert_eq!(seen.members().count(), 1);
        assert_eq!(seen.mismatch.map(|holder| holder.shards), Some(9));
    }
}
