//! What the entries of the lease store say, and what a node must do about it. This module has no clock or I/O.
//!
//! | Entry | Meaning |
//! |---|---|
//! | `node-LEASE` | The node's address and [`Profile`]. It lasts as long as the lease. No other entry has a value. |
//! | `member-LEASE` | The node takes its share of the keys. It resigns by removing this, which a full store allows. |
//! | `leaving-LEASE` | The node has begun to leave, and has not yet delivered its messages. |
//! | `claim-LEASE-SHARD` | The node is in the [queue](claims) of a shard, for all its kinds. |
//! | `claim-LEASE-SHARD-KIND` | The same for one kind, which is named by its position in the profile. |
//! | `epoch-NUMBER` | The greatest number is the epoch of new tokens. These entries are permanent. |

mod claims;
mod epochs;
mod profile;

use std::collections::BTreeMap;
use std::net::SocketAddr;

pub(crate) use claims::{Claim, Held, Holding, Stance, Step};
pub(crate) use epochs::Epochs;
pub(crate) use profile::{Keying, Profile, Role};

use crate::placement::{ShardId, Slot};
use crate::store::Entry;
use crate::{Error, Member};

pub(crate) fn node_entry_name(lease: u64) -> String {
    format!("node-{lease:x}")
}

pub(crate) fn member_entry_name(lease: u64) -> String {
    format!("member-{lease:x}")
}

pub(crate) fn leaving_entry_name(lease: u64) -> String {
    format!("leaving-{lease:x}")
}

pub(crate) fn epoch_entry_name(epoch: u32) -> String {
    format!("epoch-{epoch}")
}

/// A node under one lease.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Peer {
    pub(crate) address: SocketAddr,
    pub(crate) lease: u64,
    pub(crate) profile: Profile,
    /// The revision of its `node` entry.
    pub(crate) published: u64,
    /// The revision of its `member` entry.
    pub(crate) membership: Option<u64>,
    /// The revision of its `leaving` entry.
    pub(crate) leaving: Option<u64>,
}

impl Peer {
    pub(crate) fn claim_entry_name(&self, slot: &Slot) -> String {
        let whole = format!("claim-{:x}-{}", self.lease, slot.shard);
        match self.profile.kinds.keys().position(|kind| Some(kind) == slot.kind.as_ref()) {
            Some(position) => format!("{whole}-{position}"),
            None => whole,
        }
    }

    /// Parses what follows `claim-` in the name of an entry.
    fn claimed_slot(&self, name: &str) -> Option<Slot> {
        let mut fields = name.split('-').skip(1);
        let shard = fields.next()?.parse().ok()?;
        let kind = match fields.next() {
            Some(position) => Some(self.profile.kinds.keys().nth(position.parse().ok()?)?.clone()),
            None => None,
        };
        Some(Slot { shard, kind })
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct View {
    shards: ShardId,
    /// The nodes that have this node's release and number of shards, by lease.
    pub(crate) nodes: BTreeMap<u64, Peer>,
    /// The queue of each shard, oldest first.
    claims: BTreeMap<ShardId, Vec<Claim>>,
    /// The other nodes: the revision of an entry, and what is wrong with it.
    strangers: Vec<(u64, Error)>,
}

impl View {
    pub(crate) fn of(entries: &[Entry], shards: ShardId) -> Self {
        let mut view = Self { shards, ..Self::default() };
        entries.iter().for_each(|entry| view.add_node(entry));
        entries.iter().for_each(|entry| view.add_detail(entry));
        view.claims.values_mut().for_each(|queue| queue.sort_by_key(|claim| claim.revision));
        view
    }

    fn add_node(&mut self, entry: &Entry) {
        let Some((address, profile)) = Profile::decode(&entry.value) else { return };
        let error = match profile {
            None => Error::ReleaseMismatch { other_node: address },
            Some(Profile { shards, .. }) if shards != self.shards => {
                Error::ShardCountMismatch { own: self.shards, other: shards, other_node: address }
            }
            Some(profile) => {
                let lease = entry.lease;
                let peer = Peer {
                    address,
                    lease,
                    profile,
                    published: entry.revision,
                    membership: None,
                    leaving: None,
                };
                self.nodes.insert(lease, peer);
                return;
            }
        };
        self.strangers.push((entry.revision, error));
    }

    fn add_detail(&mut self, entry: &Entry) {
        let Some(peer) = self.nodes.get_mut(&entry.lease) else { return };
        match entry.name.split_once('-') {
            Some(("member", _)) => peer.membership = Some(entry.revision),
            Some(("leaving", _)) => peer.leaving = Some(entry.revision),
            Some(("claim", name)) => {
                if let Some(slot) = peer.claimed_slot(name) {
                    let queue = self.claims.entry(slot.shard).or_default();
                    queue.push(Claim { slot, lease: entry.lease, revision: entry.revision });
                }
            }
            _ => {}
        }
    }

    /// Fails if the node with this lease cannot share a cluster with one that was there before it.
    pub(crate) fn check_compatible(&self, lease: u64, own: &Profile) -> Result<(), Error> {
        let published = self.nodes.get(&lease).map_or(u64::MAX, |own| own.published);
        let other_databases = self.nodes.values().filter_map(|peer| {
            let (own, other) = own.state_store.as_ref().zip(peer.profile.state_store.as_ref())?;
            let error = || Error::StateStoreMismatch {
                own: own.clone(),
                other: other.clone(),
                other_node: peer.address,
            };
            (own != other).then(|| (peer.published, error()))
        });
        let conflicts = self.strangers.iter().cloned().chain(other_databases);
        let oldest =
            conflicts.filter(|(revision, _)| *revision < published).min_by_key(|(revision, _)| *revision);
        oldest.map_or(Ok(()), |(_, error)| Err(error))
    }

    /// Returns the nodes that take their share of the keys.
    pub(crate) fn member_nodes(&self) -> impl Iterator<Item = &Peer> + Clone {
        self.nodes.values().filter(|peer| peer.membership.is_some())
    }

    /// Returns the members, oldest first.
    pub(crate) fn members(&self) -> Vec<Member> {
        let member = |peer: &Peer| Some(Member { address: peer.address, incarnation: peer.membership? });
        let mut members: Vec<_> = self.nodes.values().filter_map(member).collect();
        members.sort_unstable();
        members
    }

    /// Returns the members to one of which the node with this lease must prove that it is reachable.
    pub(crate) fn witnesses(&self, lease: u64) -> Vec<&Peer> {
        let own = self.nodes.get(&lease).and_then(|own| own.membership).unwrap_or(u64::MAX);
        self.member_nodes().filter(|peer| peer.membership < Some(own)).collect()
    }

    /// Returns whether another member is not leaving, or began to leave later than the node with this lease. A node
    /// that could not announce its leave counts as the first.
    pub(crate) fn has_successor(&self, lease: u64) -> bool {
        let began = self.nodes.get(&lease).and_then(|own| own.leaving);
        let mut others = self.member_nodes().filter(|other| other.lease != lease);
        others.any(|other| other.leaving.is_none() || other.leaving > began)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// The entries of a cluster with one shard.
    #[derive(Default)]
    pub(super) struct Store {
        pub(super) entries: Vec<Entry>,
        revision: u64,
    }

    pub(super) fn address(lease: u64) -> SocketAddr {
        SocketAddr::from(([10, 0, 0, lease as u8], 5050))
    }

    pub(super) fn profile(kinds: &[&str]) -> Profile {
        let kinds = kinds.iter().map(|kind| ((*kind).to_owned(), Keying::Keyed)).collect();
        Profile { role: Role::Member, shards: 1, lease_ttl: Duration::from_secs(1), kinds, state_store: None }
    }

    impl Store {
        pub(super) fn create(&mut self, name: String, value: &str, lease: u64) {
            self.revision += 1;
            self.entries.push(Entry { name, value: value.to_owned(), lease, revision: self.revision });
        }

        pub(super) fn remove(&mut self, name: &str) {
            self.entries.retain(|entry| entry.name != name);
        }

        pub(super) fn add_member(&mut self, lease: u64, address: SocketAddr, profile: &Profile) {
            self.create(node_entry_name(lease), &profile.encode(address), lease);
            self.create(member_entry_name(lease), "", lease);
        }

        pub(super) fn view(&self) -> View {
            View::of(&self.entries, 1)
        }
    }

    fn members(count: u64) -> Store {
        let mut store = Store::default();
        (1..=count).for_each(|lease| store.add_member(lease, address(lease), &profile(&[])));
        store
    }

    #[test]
    fn only_the_member_that_leaves_last_has_no_successor() {
        let mut store = members(2);
        store.create(leaving_entry_name(2), "", 2);
        assert!(store.view().has_successor(2));
        store.create(leaving_entry_name(1), "", 1);
        assert_eq!([1, 2].map(|lease| store.view().has_successor(lease)), [false, true]);
    }

    #[test]
    fn only_older_members_are_witnesses() {
        let view = members(2).view();
        assert_eq!([1, 2, 3].map(|lease| view.witnesses(lease).len()), [0, 1, 2]);
    }

    #[test]
    fn later_of_two_incompatible_nodes_gives_way() {
        let own = Profile { state_store: Some("a".to_owned()), ..profile(&[]) };
        let other_node = address(2);
        for (value, error) in [
            (format!("{other_node} 1"), Error::ReleaseMismatch { other_node }),
            (format!("{other_node} 0 unknown"), Error::ReleaseMismatch { other_node }),
            (
                Profile { shards: 9, ..own.clone() }.encode(other_node),
                Error::ShardCountMismatch { own: 1, other: 9, other_node },
            ),
            (
                Profile { state_store: Some("b".to_owned()), ..own.clone() }.encode(other_node),
                Error::StateStoreMismatch { own: "a".to_owned(), other: "b".to_owned(), other_node },
            ),
        ] {
            let mut store = Store::default();
            store.add_member(1, address(1), &own);
            store.create(node_entry_name(2), &value, 2);
            assert_eq!(store.view().check_compatible(1, &own), Ok(()));
            assert_eq!(store.view().check_compatible(3, &own), Err(error));
        }
    }

    #[test]
    fn foreign_and_malformed_entries_are_ignored() {
        let mut store = members(1);
        for name in ["other", "claim-1", "claim-1-x", "claim-1-0-7", "claim-1-70000"] {
            store.create(name.to_owned(), "x", 1);
        }
        store.create("claim-2-0".to_owned(), "", 2);
        assert_eq!(store.view(), members(1).view());
    }
}
