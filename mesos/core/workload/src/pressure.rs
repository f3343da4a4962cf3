//! Disk pressure: when it begins, and which task is stopped to end it.
//!
//! Pressure begins when the free blocks or inodes fall below a floor, and a remedy must restore one and a half times
//! that. Without the margin, a disk that something else fills would pass through shortages that any task could end.
//! A task is stopped only if tasks have caused the shortage, which a [`Baseline`] shows.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::footprint::Footprint;

/// The highest floor. A tenth of a large disk is no shortage.
const FLOOR_MAX: Footprint = Footprint { bytes: 5 << 30, inodes: 300_000 };

/// How much tasks are assumed to write in a second, at most.
const RATE_MAX: Footprint = Footprint { bytes: 1 << 30, inodes: 100_000 };

/// The shortest time between two looks at a disk, unless a flag asks for less.
const WAIT_MIN: Duration = Duration::from_secs(1);

/// One of the things that a file system can run out of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Supply {
    /// Blocks, counted in bytes.
    Bytes,
    /// Inodes.
    Inodes,
}

impl Supply {
    const ALL: [Self; 2] = [Self::Bytes, Self::Inodes];

    /// Returns the amount of this supply.
    pub fn of(self, footprint: Footprint) -> u64 {
        match self {
            Self::Bytes => footprint.bytes,
            Self::Inodes => footprint.inodes,
        }
    }

    /// Formats an amount of this supply for people.
    pub fn describe(self, amount: u64) -> String {
        match self {
            Self::Bytes => crate::sizes::megabytes(amount),
            Self::Inodes => format!("{amount} inodes"),
        }
    }
}

/// The state of a file system, as a user other than root sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Level {
    /// What is in use or free. A file system without a fixed number of inodes has none.
    pub capacity: Footprint,
    /// What is free.
    pub free: Footprint,
}

/// What must be freed to end the pressure on a file system.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shortage {
    /// What is short.
    pub supply: Supply,
    /// How much of it.
    pub amount: u64,
}

/// The files of a container that runs tasks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Occupant {
    /// The container's ID.
    pub container: String,
    /// Everything but its volumes.
    pub used: Footprint,
    /// The size that it declares, or zero.
    pub share_bytes: u64,
}

impl Level {
    /// Returns the used fraction of the scarcer supply, from 0 to 1.
    pub fn usage(&self) -> f64 {
        let used = |supply: Supply| 1.0 - supply.of(self.free) as f64 / supply.of(self.capacity) as f64;
        self.supplies().map(used).fold(0.0, f64::max)
    }

    /// Returns the shortages, which are none unless the file system is under pressure. `headroom` is the fraction
    /// to keep free.
    pub fn shortages(&self, headroom: f64) -> Vec<Shortage> {
        let shortage = |supply: Supply| {
            let (floor, free) = (self.floor(supply, headroom), supply.of(self.free));
            (free < floor).then(|| Shortage { supply, amount: floor + floor / 2 - free })
        };
        self.supplies().filter_map(shortage).collect()
    }

    /// Returns when to look again: before tasks could have brought the file system under pressure.
    pub fn wait(&self, headroom: f64, wait_max: Duration) -> Duration {
        let seconds = |supply: Supply| {
            let floor = Some(self.floor(supply, headroom)).filter(|floor| *floor > 0)?;
            Some(supply.of(self.free).saturating_sub(floor) / supply.of(RATE_MAX))
        };
        let soonest = self.supplies().filter_map(seconds).min().map_or(wait_max, Duration::from_secs);
        soonest.max(WAIT_MIN).min(wait_max)
    }

    /// Returns whether each supply has as much free as a remedy must restore.
    pub fn is_roomy(&self, headroom: f64) -> bool {
        self.supplies().all(|supply| supply.of(self.free) >= self.floor(supply, headroom) * 3 / 2)
    }

    /// Returns how far an occupant is above its share. A share of the bytes is the same share of the inodes.
    fn excess(&self, supply: Supply, occupant: &Occupant) -> u64 {
        let part = occupant.share_bytes as f64 / self.capacity.bytes.max(1) as f64;
        supply.of(occupant.used).saturating_sub((part * supply.of(self.capacity) as f64).round() as u64)
    }

    fn supplies(&self) -> impl Iterator<Item = Supply> {
        Supply::ALL.into_iter().filter(|supply| supply.of(self.capacity) > 0)
    }

    fn floor(&self, supply: Supply, headroom: f64) -> u64 {
        ((supply.of(self.capacity) as f64 * headroom) as u64).min(supply.of(FLOOR_MAX))
    }
}

/// What was free and what each container used, when the disk last had room or was last found to be filled by others.
/// The default stands for an empty disk.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Baseline {
    /// `None` if the disk was empty.
    pub free: Option<Footprint>,
    /// A container that is missing used nothing.
    pub used: BTreeMap<String, Footprint>,
}

impl Baseline {
    /// Returns the index of the occupant to stop, and the shortage that this ends.
    ///
    /// Occupants above their shares must account for half of what the disk has lost since the baseline. Of those
    /// that have grown most, the one that is furthest above its share is stopped, if that frees enough. If others
    /// have taken the space, the baseline moves, so that it does not excuse a task that grows later.
    pub fn culprit(
        &mut self,
        level: Level,
        headroom: f64,
        occupants: &[Occupant],
    ) -> Option<(usize, Shortage)> {
        let mut is_explained = true;
        for shortage in level.shortages(headroom) {
            let supply = shortage.supply;
            let loss = supply.of(self.free.unwrap_or(level.capacity)).saturating_sub(supply.of(level.free));
            let growth = |occupant: &Occupant| {
                let before = self.used.get(&occupant.container).map_or(0, |used| supply.of(*used));
                supply.of(occupant.used).saturating_sub(before)
            };
            let above = || occupants.iter().enumerate().filter(|(_, it)| level.excess(supply, it) > 0);
            let is_significant = loss >= level.floor(supply, headroom) / 4;
            let is_caused_by_tasks =
                above().map(|(_, it)| growth(it)).sum::<u64>() >= loss.div_ceil(2).max(1);
            is_explained &= is_significant && !is_caused_by_tasks;
            let most = above().map(|(_, it)| growth(it)).max().unwrap_or(0);
            let growing =
                above().filter(|(_, it)| is_significant && is_caused_by_tasks && growth(it) * 2 >= most);
            if let Some((index, furthest)) = growing.max_by_key(|(_, it)| level.excess(supply, it))
                && supply.of(furthest.used) >= shortage.amount
            {
                return Some((index, shortage));
            }
        }
        if is_explained {
            let used = occupants.iter().map(|it| (it.container.clone(), it.used)).collect();
            *self = Self { free: Some(level.free), used };
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MB: u64 = 1 << 20;
    const GB: u64 = 1 << 30;

    fn level(bytes: [u64; 2], inodes: [u64; 2]) -> Level {
        Level {
            free: Footprint { bytes: bytes[0], inodes: inodes[0] },
            capacity: Footprint { bytes: bytes[1], inodes: inodes[1] },
        }
    }

    fn occupant(name: &str, megabytes: u64, inodes: u64, share: u64) -> Occupant {
        Occupant {
            container: name.to_owned(),
            used: Footprint { bytes: megabytes * MB, inodes },
            share_bytes: share * MB,
        }
    }

    #[test]
    fn pressure_begins_below_the_floor_of_either_supply() {
        assert_eq!(level([10 * MB, 100 * MB], [100, 1000]).shortages(0.1), []);
        let blocks = Shortage { supply: Supply::Bytes, amount: 6 * MB };
        assert_eq!(level([9 * MB, 100 * MB], [100, 1000]).shortages(0.1), [blocks]);
        let without_inodes = level([99 * MB, 100 * MB], [0, 1000]);
        assert_eq!(without_inodes.shortages(0.1), [Shortage { supply: Supply::Inodes, amount: 150 }]);
        assert_eq!(without_inodes.usage(), 1.0);
    }

    #[test]
    fn large_disk_and_dynamic_inodes_and_zero_headroom_cause_no_pressure() {
        assert_eq!(level([6 * GB, 1000 * GB], [400_000, 60_000_000]).shortages(0.1), []);
        let dynamic = level([50 * MB, 100 * MB], [0, 0]);
        assert_eq!((dynamic.shortages(0.1), dynamic.usage()), (vec![], 0.5));
        assert_eq!(level([0, 100 * MB], [0, 1000]).shortages(0.0), []);
    }

    #[test]
    fn disk_is_watched_more_closely_as_it_fills() {
        let wait = |free| level([free, 1000 * GB], [0, 0]).wait(0.1, Duration::from_secs(60)).as_secs();
        assert_eq!([900 * GB, 25 * GB, 5 * GB, 0].map(wait), [60, 20, 1, 1]);
    }

    /// Returns the index of the culprit on a disk of 100 MB.
    fn culprit(baseline: &mut Baseline, free: u64, occupants: &[Occupant]) -> Option<usize> {
        baseline.culprit(level([free * MB, 100 * MB], [1000, 1000]), 0.1, occupants).map(|(index, _)| index)
    }

    fn baseline(free: u64, occupants: &[Occupant]) -> Baseline {
        let used = occupants.iter().map(|it| (it.container.clone(), it.used)).collect();
        Baseline { free: Some(Footprint { bytes: free * MB, inodes: 1000 }), used }
    }

    #[test]
    fn culprit_is_furthest_above_its_share_and_large_enough() {
        let among = |occupants: &[Occupant]| culprit(&mut baseline(20, &[]), 0, occupants);
        assert_eq!(among(&[occupant("a", 30, 1, 25), occupant("b", 20, 1, 0)]), Some(1));
        assert_eq!(among(&[occupant("a", 60, 1, 60)]), None, "it keeps to its share");
        assert_eq!(among(&[occupant("a", 14, 1, 0)]), None, "it frees too little");
        assert_eq!(among(&[]), None);
    }

    #[test]
    fn idle_task_is_not_stopped_for_what_others_write() {
        let idle = occupant("idle", 40, 1, 0);
        let mut since = baseline(20, std::slice::from_ref(&idle));
        for free in (0..10).rev() {
            assert_eq!(culprit(&mut since, free, std::slice::from_ref(&idle)), None);
        }
        let mut since = baseline(20, std::slice::from_ref(&idle));
        assert_eq!(culprit(&mut since, 2, &[idle, occupant("runaway", 18, 1, 0)]), Some(1));
    }

    #[test]
    fn earlier_writes_of_others_do_not_excuse_a_growing_task() {
        let mut since = baseline(70, &[occupant("a", 20, 1, 0)]);
        let verdicts = [(9, 20), (8, 21), (6, 23)]
            .map(|(free, used)| culprit(&mut since, free, &[occupant("a", used, 1, 0)]));
        assert_eq!(verdicts, [None, None, Some(0)]);
    }

    #[test]
    fn restarted_agent_stops_only_a_task_that_holds_most_of_the_disk() {
        assert_eq!(culprit(&mut Baseline::default(), 0, &[occupant("a", 40, 1, 0)]), None);
        assert_eq!(culprit(&mut Baseline::default(), 0, &[occupant("a", 80, 1, 0)]), Some(0));
    }

    #[test]
    fn share_of_inodes_follows_the_declared_size() {
        let full = level([90 * MB, 100 * MB], [0, 1000]);
        let occupants = [occupant("a", 1, 550, 50), occupant("b", 1, 400, 0)];
        assert_eq!(Baseline::default().culprit(full, 0.1, &occupants).map(|(index, _)| index), Some(1));
    }
}
