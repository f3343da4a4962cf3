//! The numbering of generated ids, such as `process(3)`.

use std::num::NonZeroU64;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

/// The number of hash chains. In a program with hundreds of prefixes, some share a chain.
const CHAINS: usize = 32;

/// A process number that is unique on its node. The upper bits identify the id prefix, and the lower bits are
/// a sequence number, starting at 1, for that prefix.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Number(NonZeroU64);

const PREFIX_SHIFT: u32 = 48;

/// A chained hash table of a node's id prefixes. Entries are never removed, so lookups need no lock or
/// reference count.
#[derive(Default)]
pub(super) struct Prefixes {
    chains: [Link; CHAINS],
    count: AtomicUsize,
}

type Link = OnceLock<Box<Linked>>;

struct Linked {
    counter: PrefixCounter,
    next: Link,
}

/// The counter for ids with one prefix.
pub(super) struct PrefixCounter {
    prefix: &'static str,
    /// The index of this prefix, in order of first use.
    index: usize,
    count: AtomicU64,
}

impl Number {
    fn new(counter: usize, number: u64) -> Option<Self> {
        let fits = counter >> (u64::BITS - PREFIX_SHIFT) == 0 && number >> PREFIX_SHIFT == 0;
        NonZeroU64::new((counter as u64) << PREFIX_SHIFT | number).filter(|_| fits).map(Self)
    }

    pub(super) fn get(self) -> u64 {
        self.0.get()
    }
}

impl Prefixes {
    fn chain(&self, prefix: &str) -> &Link {
        let ends = prefix.bytes().next().zip(prefix.bytes().next_back());
        let (first, last) = ends.map_or((0, 0), |(first, last)| (usize::from(first), usize::from(last)));
        &self.chains[(prefix.len() + first + 5 * last) % CHAINS]
    }

    /// Returns the counter for `prefix`, creating it if necessary.
    pub(super) fn of(&self, prefix: &'static str) -> &PrefixCounter {
        let mut link = self.chain(prefix);
        loop {
            let linked = link.get_or_init(|| {
                let index = self.count.fetch_add(1, Ordering::Relaxed);
                let counter = PrefixCounter { prefix, index, count: AtomicU64::new(0) };
                Box::new(Linked { counter, next: Link::new() })
            });
            // The pointers are usually equal, which avoids comparing the strings.
            if std::ptr::eq(linked.counter.prefix, prefix) || linked.counter.prefix == prefix {
                return &linked.counter;
            }
            link = &linked.next;
        }
    }

    /// Returns the number that corresponds to the id `prefix(number)`, whether or not it has been generated
    /// yet.
    pub(super) fn number(&self, prefix: &str, number: u64) -> Option<Number> {
        let counter = in_chain(self.chain(prefix)).find(|counter| counter.prefix == prefix)?;
        Number::new(counter.index, number)
    }

    /// Formats the id that corresponds to `number`.
    pub(super) fn id(&self, number: Number) -> String {
        let index = (number.get() >> PREFIX_SHIFT) as usize;
        let mut all = self.chains.iter().flat_map(in_chain);
        let prefix = all.find(|counter| counter.index == index).map_or("", |counter| counter.prefix);
        format!("{prefix}({})", number.get() & ((1 << PREFIX_SHIFT) - 1))
    }
}

fn in_chain(first: &Link) -> impl Iterator<Item = &PrefixCounter> {
    std::iter::successors(first.get(), |linked| linked.next.get()).map(|linked| &linked.counter)
}

impl PrefixCounter {
    /// Returns an unused number.
    ///
    /// # Panics
    ///
    /// Panics if the program has more than 65,536 prefixes, which are static strings, or after 2^48
    /// processes.
    pub(super) fn next(&self) -> Number {
        let number = self.count.fetch_add(1, Ordering::Relaxed) + 1;
        Number::new(self.index, number).expect("exceeded the limit of 65,536 id prefixes or 2^48 processes")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_ids_round_trip() {
        let table = Prefixes::default();
        // Some of them share a chain.
        let prefixes: Vec<&'static str> = (0..200).map(|n| &*format!("p{n}").leak()).collect();
        for count in 1..4 {
            for prefix in &prefixes {
                let number = table.of(prefix).next();
                assert_eq!(table.id(number), format!("{prefix}({count})"));
                assert_eq!(table.number(prefix, count), Some(number));
            }
        }
        assert_eq!(table.number("p200", 1), None);
        assert_eq!(table.number("p1", 1 << PREFIX_SHIFT), None);
    }
}
