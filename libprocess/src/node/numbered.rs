//! The table of processes with generated ids, indexed by number.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::sync::Arc;

use parking_lot::Mutex;

use super::Number;
use crate::pid::AnyProcess;

/// The number of lock shards. Pages are assigned to them round-robin.
const SHARDS: u64 = 8;
/// The number of consecutive process numbers per page. A process costs half a kilobyte if it is the only
/// survivor in its page, and little more than its handle if the page is full.
const PAGE_SLOTS: u64 = 32;
/// A shard shrinks when its capacity exceeds its length by this factor.
const SPARSE: usize = 8;
const RETAINED_CAPACITY_MAX: usize = 1024;

/// The processes of a node whose ids were generated.
#[derive(Default)]
pub(super) struct Numbered([Mutex<Shard>; SHARDS as usize]);

/// The pages of one shard, keyed by page number.
#[derive(Default)]
struct Shard(HashMap<u64, Box<Page>, BuildHasherDefault<NumberHasher>>);

#[derive(Default)]
struct Page {
    slots: [Option<Arc<dyn AnyProcess>>; PAGE_SLOTS as usize],
    used: u32,
}

/// A fast hasher for consecutive numbers.
#[derive(Default)]
struct NumberHasher(u64);

impl Hasher for NumberHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn write_u64(&mut self, number: u64) {
        // Multiply by an odd, patternless constant. The hash table also uses the upper bits.
        self.0 = (self.0 ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(26);
    }
}

fn slot(number: Number) -> (u64, usize) {
    (number.get() / PAGE_SLOTS, (number.get() % PAGE_SLOTS) as usize)
}

impl Shard {
    /// Clears the given slots of a page.
    fn remove(&mut self, at: u64, slots: impl Iterator<Item = usize>) {
        let Some(page) = self.0.get_mut(&at) else { return };
        for slot in slots {
            page.used -= u32::from(page.slots[slot].take().is_some());
        }
        if page.used == 0 {
            self.0.remove(&at);
            if self.0.capacity() > RETAINED_CAPACITY_MAX && self.0.len() < self.0.capacity() / SPARSE {
                let kept = self.0.capacity() / 4;
                self.0.shrink_to(kept);
            }
        }
    }
}

impl Numbered {
    fn shard(&self, page: u64) -> &Mutex<Shard> {
        &self.0[(page % SHARDS) as usize]
    }

    /// Inserts a process if `may` returns `true`. `may` is called with the shard locked.
    pub(super) fn insert(
        &self,
        number: Number,
        process: Arc<dyn AnyProcess>,
        may: impl FnOnce() -> bool,
    ) -> bool {
        let (at, slot) = slot(number);
        let mut shard = self.shard(at).lock();
        let may = may();
        if may {
            let page = shard.0.entry(at).or_default();
            // Numbers are unique, so the slot is empty.
            page.used += 1;
            page.slots[slot] = Some(process);
        }
        may
    }

    pub(super) fn get(&self, number: Number) -> Option<Arc<dyn AnyProcess>> {
        let (at, slot) = slot(number);
        self.shard(at).lock().0.get(&at)?.slots[slot].clone().filter(|process| !process.shared().has_ended())
    }

    /// Removes processes that the caller holds handles to. This is fastest if nearby numbers are adjacent in
    /// the slice.
    pub(super) fn remove(&self, processes: &[Arc<dyn AnyProcess>]) {
        let slot = |process: &Arc<dyn AnyProcess>| process.shared().number().map(slot);
        let page = |process: &Arc<dyn AnyProcess>| slot(process).map(|(at, _)| at);
        for near in processes.chunk_by(|one, next| page(one) == page(next)) {
            if let Some(at) = page(&near[0]) {
                self.shard(at).lock().remove(at, near.iter().filter_map(slot).map(|(_, slot)| slot));
            }
        }
    }

    pub(super) fn add_all_to(&self, all: &mut Vec<Arc<dyn AnyProcess>>) {
        for shard in &self.0 {
            let shard = shard.lock();
            let there = shard.0.values().flat_map(|page| page.slots.iter().flatten());
            all.extend(there.filter(|process| !process.shared().has_ended()).cloned());
        }
    }
}
