//! A hierarchical timer wheel with millisecond resolution.
//!
//! There are six wheels of 64 slots each. A slot of the first wheel spans one millisecond, and a slot of each
//! further wheel spans a full rotation of the previous one. A timer is stored on the highest wheel where its
//! deadline differs from the current time, and cascades to lower wheels as the deadline approaches.
//! Inserting, canceling and firing take constant time.

use std::time::Duration;

use libprocess_stout::Time;

use super::timers::Callback;

const SLOTS: usize = 64;
const SLOT_BITS: u32 = 6;
const WHEELS: usize = 6;
/// The range of the wheels, just over two years. A timer beyond it is reinserted until it is in range.
const TICKS_MAX: u64 = (SLOTS as u64 - 1) << (SLOT_BITS * (WHEELS as u32 - 1));
const NIL: u32 = u32::MAX;

/// A timer's index in `entries`, plus a sequence number because entries are reused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WheelKey {
    index: u32,
    number: u64,
}

pub(super) struct Wheel {
    /// The time of tick zero.
    began: Time,
    /// The tick up to which all expired timers have been taken.
    elapsed: u64,
    wheels: [Slots; WHEELS],
    entries: Vec<Entry>,
    free: u32,
    count: u64,
}

#[derive(Clone, Copy)]
struct Slots {
    /// A bitmap of the nonempty slots.
    occupied: u64,
    lists: [List; SLOTS],
}

/// A linked list of entries in insertion order.
#[derive(Clone, Copy)]
struct List {
    first: u32,
    last: u32,
}

const EMPTY: List = List { first: NIL, last: NIL };

struct Entry {
    /// `None` if the entry is free.
    callback: Option<Callback>,
    due: Time,
    number: u64,
    wheel: u8,
    slot: u8,
    previous: u32,
    next: u32,
}

impl Wheel {
    pub(super) fn new(began: Time) -> Self {
        let slots = Slots { occupied: 0, lists: [EMPTY; SLOTS] };
        let wheels = [slots; WHEELS];
        Self { began, elapsed: 0, wheels, entries: Vec::new(), free: NIL, count: 0 }
    }

    /// Converts a deadline to a tick, rounding up so that timers never fire early.
    fn tick(&self, due: Time) -> u64 {
        let nanos = due.checked_duration_since(self.began).unwrap_or_default().as_nanos();
        u64::try_from(nanos.div_ceil(1_000_000)).unwrap_or(u64::MAX)
    }

    fn time(&self, tick: u64) -> Time {
        self.began + Duration::from_millis(tick)
    }

    pub(super) fn insert(&mut self, due: Time, callback: Callback) -> WheelKey {
        self.count += 1;
        let number = self.count;
        let entry =
            Entry { callback: Some(callback), due, number, wheel: 0, slot: 0, previous: NIL, next: NIL };
        let index = self.free;
        let index = if let Some(free) = self.entries.get_mut(index as usize) {
            self.free = free.next;
            *free = entry;
            index
        } else {
            self.entries.push(entry);
            u32::try_from(self.entries.len() - 1).expect("memory runs out before there are 2^32 timers")
        };
        self.link(index);
        WheelKey { index, number }
    }

    /// Links an entry into the highest wheel where its deadline differs from the current time.
    fn link(&mut self, index: u32) {
        let due = self.tick(self.entries[index as usize].due);
        let due = due.clamp(self.elapsed, self.elapsed.saturating_add(TICKS_MAX));
        let differing = (due ^ self.elapsed) | (SLOTS as u64 - 1);
        let wheel = ((differing.ilog2() / SLOT_BITS) as usize).min(WHEELS - 1);
        let slot = slot(due, wheel);
        let slots = &mut self.wheels[wheel];
        slots.occupied |= 1 << slot;
        let last = std::mem::replace(&mut slots.lists[slot].last, index);
        match self.entries.get_mut(last as usize) {
            Some(last) => last.next = index,
            None => slots.lists[slot].first = index,
        }
        let entry = &mut self.entries[index as usize];
        (entry.wheel, entry.slot) = (wheel as u8, slot as u8);
        (entry.previous, entry.next) = (last, NIL);
    }

    /// Cancels a timer that has not fired.
    pub(super) fn remove(&mut self, key: WheelKey) -> Option<Callback> {
        let entry = self.entries.get_mut(key.index as usize)?;
        if entry.number != key.number {
            return None;
        }
        let callback = entry.callback.take()?;
        let Entry { wheel, slot, previous, next, .. } = *entry;
        let slots = &mut self.wheels[wheel as usize];
        let list = &mut slots.lists[slot as usize];
        match self.entries.get_mut(previous as usize) {
            Some(previous) => previous.next = next,
            None => list.first = next,
        }
        match self.entries.get_mut(next as usize) {
            Some(next) => next.previous = previous,
            None => list.last = previous,
        }
        if list.first == NIL {
            slots.occupied &= !(1 << slot);
        }
        self.release(key.index);
        Some(callback)
    }

    fn release(&mut self, index: u32) {
        self.entries[index as usize].next = self.free;
        self.free = index;
    }

    /// Returns the wheel and index of the first nonempty slot, and the tick at which to process it.
    fn next(&self) -> Option<(usize, usize, u64)> {
        let wheel = self.wheels.iter().position(|slots| slots.occupied != 0)?;
        let now = slot(self.elapsed, wheel);
        let ahead = self.wheels[wheel].occupied.rotate_right(now as u32).trailing_zeros() as usize;
        let slot = (now + ahead) % SLOTS;
        let shift = SLOT_BITS * wheel as u32;
        let turn = (SLOTS as u64) << shift;
        // A timer for a later rotation is on a higher wheel, except on the last wheel, which wraps around.
        let begin = self.elapsed & !(turn - 1);
        let begin = if slot < now { begin.saturating_add(turn) } else { begin };
        Some((wheel, slot, begin.saturating_add((slot as u64) << shift)))
    }

    /// Returns the next time to call `take_due`. No timer expires earlier.
    pub(super) fn next_due(&self) -> Option<Time> {
        self.next().map(|(_, _, tick)| self.time(tick))
    }

    /// Removes and returns the callbacks that are due at `now`, earliest first.
    pub(super) fn take_due(&mut self, now: Time) -> Vec<Callback> {
        let passed = now.checked_duration_since(self.began).unwrap_or_default().as_millis();
        let now = u64::try_from(passed).unwrap_or(u64::MAX).max(self.elapsed);
        let mut due = Vec::new();
        while let Some((wheel, slot, tick)) = self.next().filter(|(_, _, tick)| *tick <= now) {
            self.elapsed = tick.max(self.elapsed);
            let slots = &mut self.wheels[wheel];
            slots.occupied &= !(1 << slot);
            let mut index = std::mem::replace(&mut slots.lists[slot], EMPTY).first;
            let first = due.len();
            while index != NIL {
                let at = index;
                index = self.entries[at as usize].next;
                if self.tick(self.entries[at as usize].due) > self.elapsed {
                    self.link(at);
                    continue;
                }
                let entry = &mut self.entries[at as usize];
                due.extend(entry.callback.take().map(|callback| (entry.due, callback)));
                self.release(at);
            }
            // Also order the timers within one millisecond.
            due[first..].sort_by_key(|(due, _)| *due);
        }
        self.elapsed = now;
        due.into_iter().map(|(_, callback)| callback).collect()
    }
}

fn slot(tick: u64, wheel: usize) -> usize {
    (tick >> (SLOT_BITS * wheel as u32)) as usize % SLOTS
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::mpsc;

    use proptest::prelude::*;

    use super::*;

    fn millis(ms: u64) -> Time {
        Time::EPOCH + Duration::from_millis(ms)
    }

    #[test]
    fn deadline_is_rounded_up_to_the_next_tick() {
        let mut wheel = Wheel::new(Time::EPOCH);
        wheel.insert(Time::EPOCH + Duration::from_micros(1500), Box::new(|| {}));
        assert_eq!(wheel.next_due(), Some(millis(2)));
        assert!(wheel.take_due(Time::EPOCH + Duration::from_micros(1999)).is_empty());
        assert_eq!(wheel.take_due(millis(2)).len(), 1);
        assert_eq!(wheel.next_due(), None);
    }

    #[test]
    fn timer_beyond_the_wheel_range_fires_on_time() {
        let mut wheel = Wheel::new(Time::EPOCH);
        let years = millis(3 * TICKS_MAX + 12_345);
        wheel.insert(years, Box::new(|| {}));
        let mut looks = 0;
        while let Some(next) = wheel.next_due().filter(|next| *next < years) {
            assert!(wheel.take_due(next).is_empty());
            looks += 1;
            assert!(looks < 100);
        }
        assert_eq!(wheel.take_due(years).len(), 1);
    }

    #[derive(Debug, Clone)]
    enum Step {
        Insert(u64),
        Remove(usize),
        Advance(u64),
    }

    fn step() -> impl Strategy<Value = Step> {
        let micros = prop_oneof![0..5_000_u64, 0..500_000_u64, 0..5_000_000_000_u64];
        prop_oneof![
            4 => micros.clone().prop_map(Step::Insert),
            1 => any::<usize>().prop_map(Step::Remove),
            2 => micros.prop_map(Step::Advance),
        ]
    }

    proptest! {
        /// Compares the wheel with a sorted map of the same timers.
        #[test]
        fn timers_fire_in_order_and_when_they_are_due(steps in prop::collection::vec(step(), 0..200)) {
            let mut wheel = Wheel::new(Time::EPOCH);
            let mut model = BTreeMap::new();
            let mut keys = Vec::new();
            let mut now = Time::EPOCH;
            let (fired, fires) = mpsc::channel();
            for (number, step) in steps.into_iter().enumerate() {
                match step {
                    Step::Insert(micros) => {
                        let due = now + Duration::from_micros(micros);
                        let fired = fired.clone();
                        let key = wheel.insert(due, Box::new(move || fired.send(number).unwrap()));
                        // The timer fires at the end of the millisecond that contains its deadline.
                        model.insert((due, number), ());
                        keys.push((key, due, number));
                    }
                    Step::Remove(which) => {
                        if keys.is_empty() {
                            continue;
                        }
                        let (key, due, number) = keys.swap_remove(which % keys.len());
                        let waits = model.remove(&(due, number)).is_some();
                        prop_assert_eq!(wheel.remove(key).is_some(), waits);
                        prop_assert!(wheel.remove(key).is_none());
                    }
                    Step::Advance(micros) => {
                        now += Duration::from_micros(micros);
                        let whole = (now - Time::EPOCH).as_millis() as u64;
                        let later = model.split_off(&(millis(whole), usize::MAX));
                        let expected: Vec<_> = std::mem::replace(&mut model, later).into_keys().map(|(_, n)| n).collect();
                        wheel.take_due(now).into_iter().for_each(|callback| callback());
                        prop_assert_eq!(fires.try_iter().collect::<Vec<_>>(), expected);
                        let next = wheel.next_due();
                        prop_assert_eq!(next.is_some(), !model.is_empty());
                        if let (Some(next), Some(((due, _), ()))) = (next, model.first_key_value()) {
                            prop_assert!(next < *due + Duration::from_millis(1));
                            prop_assert!(next > now);
                        }
                    }
                }
            }
        }
    }
}
