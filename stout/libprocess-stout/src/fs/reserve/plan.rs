//! The size of a reserve, and when there is room for it.

use crate::os::space::Space;

const SMALL_BYTES: u64 = 4 << 10;
const MEDIUM_BYTES: u64 = 64 << 10;
const LARGE_FILES: u64 = 4;

/// An empty file with allocated blocks, or an empty directory. It is named after these fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Spare {
    File { bytes: u64, number: u64 },
    Directory { number: u64 },
}

impl Spare {
    pub(super) fn name(self) -> String {
        match self {
            Self::File { bytes, number } => format!("{bytes}-{number}"),
            Self::Directory { number } => format!("directory-{number}"),
        }
    }

    pub(super) fn parse(name: &str) -> Option<Self> {
        let (kind, number) = name.split_once('-')?;
        let number = number.parse().ok()?;
        Some(match kind {
            "directory" => Self::Directory { number },
            bytes => Self::File { bytes: bytes.parse().ok()?, number },
        })
    }

    /// Returns how many bytes can be written to it. A directory has none.
    pub(super) fn capacity(self) -> Option<u64> {
        match self {
            Self::File { bytes, .. } => Some(bytes),
            Self::Directory { .. } => None,
        }
    }
}

/// The reserve for a file system in its current state.
#[derive(Clone, Copy, Debug)]
pub(super) struct Plan {
    space: Space,
    /// The bytes to keep allocated after the end of a growing file. All other sizes follow from it.
    pub(super) unit_bytes: u64,
    small_files: u64,
}

impl Plan {
    /// Sizes are powers of two, so that they stay the same if the totals vary a little.
    pub(super) fn new(space: Space) -> Self {
        let unit_bytes = (space.bytes.total / 32).clamp(128 << 10, 16 << 20).next_power_of_two();
        let by_inodes = space.inodes.map_or(u64::MAX, |inodes| inodes.total / 64);
        let small_files = by_inodes.min(unit_bytes / 4 / SMALL_BYTES).clamp(8, 128).next_power_of_two();
        Self { space, unit_bytes, small_files }
    }

    /// Returns the spares of a complete reserve, the smallest files first.
    pub(super) fn spares(self) -> Vec<Spare> {
        let files = |bytes, count| (0..count).map(move |number| Spare::File { bytes, number });
        let mut spares: Vec<Spare> = files(SMALL_BYTES, self.small_files)
            .chain(files(MEDIUM_BYTES, self.small_files / 16))
            .chain(files(self.unit_bytes / 2 / LARGE_FILES, LARGE_FILES))
            .chain((0..self.small_files / 4).map(|number| Spare::Directory { number }))
            .collect();
        spares.sort_unstable();
        spares.dedup();
        spares
    }

    /// Returns whether the file system has next to no blocks or inodes left.
    pub(super) fn is_full(self) -> bool {
        self.space.bytes.available < self.unit_bytes / 4
            || self.space.inodes.is_some_and(|inodes| inodes.available < self.small_files / 4)
    }

    /// Returns whether the reserve can take this much and leave the file system well short of being full.
    pub(super) fn has_room(self, bytes: u64, inodes: u64) -> bool {
        self.space.bytes.available >= bytes + self.unit_bytes
            && self
                .space
                .inodes
                .is_none_or(|supply| inodes == 0 || supply.available >= inodes + self.small_files)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::os::space::Supply;

    const MB: u64 = 1 << 20;

    fn plan(total: u64, available: u64, inodes: Option<Supply>) -> Plan {
        Plan::new(Space { bytes: Supply { total, available }, inodes })
    }

    fn bytes(plan: Plan) -> u64 {
        plan.unit_bytes + plan.spares().into_iter().filter_map(Spare::capacity).sum::<u64>()
    }

    #[test]
    fn reserve_is_scaled_to_the_disk() {
        assert_eq!(bytes(plan(56 * MB, 0, None)), 4 * MB);
        assert_eq!(bytes(plan(1 << 40, 0, None)), 25 * MB);
        let few_inodes = plan(1 << 40, 0, Some(Supply { total: 1000, available: 0 }));
        assert_eq!(few_inodes.spares().len(), 25);
    }

    #[test]
    fn nearly_full_disk_is_not_filled_by_the_reserve() {
        let nearly_full = plan(56 * MB, 2 * MB, None);
        assert!(!nearly_full.is_full());
        assert!(!nearly_full.has_room(SMALL_BYTES, 1));
        assert!(plan(56 * MB, 3 * MB, None).has_room(MB, 1));
    }

    #[test]
    fn disk_is_full_without_blocks_or_without_inodes() {
        assert!(plan(56 * MB, 0, None).is_full());
        let no_inodes = plan(56 * MB, 50 * MB, Some(Supply { total: 1000, available: 0 }));
        assert!(no_inodes.is_full());
        assert!(!no_inodes.has_room(0, 1));
        assert!(no_inodes.has_room(MB, 0));
    }

    #[test]
    fn names_identify_spares() {
        for spare in plan(56 * MB, 0, None).spares() {
            assert_eq!(Spare::parse(&spare.name()), Some(spare));
        }
        assert_eq!(Spare::parse("lost+found"), None);
    }
}
