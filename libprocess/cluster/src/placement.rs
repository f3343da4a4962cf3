//! Which shard a key belongs to, and which node should own a shard. Nodes of all versions must agree on both.

use std::fmt;
use std::net::{IpAddr, SocketAddr};

pub(crate) type ShardId = u16;

/// What a member claims: the keys of a shard, for one kind or for all that the member has.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Slot {
    pub(crate) shard: ShardId,
    /// `None` for all kinds that the member has published.
    pub(crate) kind: Option<String>,
}

impl Slot {
    pub(crate) fn whole(shard: ShardId) -> Self {
        Self { shard, kind: None }
    }
}

impl fmt::Display for Slot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "shard {}", self.shard)?;
        self.kind.as_ref().map_or(Ok(()), |kind| write!(f, " of the kind '{kind}'"))
    }
}

/// FNV-1a, followed by the finalizer of SplitMix64, because similar keys must differ in all bits.
fn hash(parts: &[&[u8]]) -> u64 {
    let bytes = parts.iter().copied().flatten();
    let mut hash = bytes.fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3)
    });
    hash = (hash ^ (hash >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    hash = (hash ^ (hash >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    hash ^ (hash >> 31)
}

pub(crate) fn shard_of(key: &str, shards: ShardId) -> ShardId {
    (hash(&[key.as_bytes()]) % u64::from(shards)) as ShardId
}

/// Rendezvous hashing: a node that joins or leaves changes only the owners of its own shards.
pub(crate) fn preferred_owner(
    shard: ShardId,
    members: impl Iterator<Item = SocketAddr>,
) -> Option<SocketAddr> {
    members.max_by_key(|member| {
        let ip = match member.ip() {
            IpAddr::V4(ip) => ip.to_ipv6_mapped(),
            IpAddr::V6(ip) => ip,
        };
        (hash(&[&shard.to_be_bytes(), &ip.octets(), &member.port().to_be_bytes()]), *member)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(count: u8) -> impl Iterator<Item = SocketAddr> {
        (1..=count).map(|host| SocketAddr::from(([10, 0, 0, host], 5050)))
    }

    #[test]
    fn hashes_never_change() {
        assert_eq!(["", "alice", "bob"].map(|key| shard_of(key, 128)), [27, 92, 108]);
        let owners = [0, 1, 2, 3]
            .map(|shard| members(9).position(|it| Some(it) == preferred_owner(shard, members(9))));
        assert_eq!(owners, [6, 7, 8, 6].map(Some));
    }

    #[test]
    fn join_moves_only_the_share_of_the_new_member() {
        for count in 1..12 {
            let (shards, new) = (1024, members(count + 1).last());
            let after = |shard| preferred_owner(shard, members(count + 1));
            let moved: Vec<_> = (0..shards)
                .filter(|shard| preferred_owner(*shard, members(count)) != after(*shard))
                .collect();
            assert!(moved.iter().all(|shard| after(*shard) == new));
            let share = usize::from(shards) / usize::from(count + 1);
            assert!(moved.len().abs_diff(share) < share / 4, "{} of {count}", moved.len());
        }
    }

    #[test]
    fn similar_keys_spread_evenly() {
        let mut counts = [0_u32; 128];
        (0..128_000).for_each(|number| counts[usize::from(shard_of(&format!("user-{number}"), 128))] += 1);
        assert!(counts.iter().all(|count| count.abs_diff(1000) < 150), "{counts:?}");
    }
}
