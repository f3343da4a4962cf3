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

const FAMILY_SHIFT: u32 = 48;

/// A chained hash table of a node's id prefixes. Entries are never removed, so lookups need no lock or
/// reference count.
#[derive(Default)]
pub(super) struct Families {
    chains: [Link; CHAINS],
    count: AtomicUsize,
}

type Link = OnceLock<Box<Linked>>;

struct Linked {
    family: Family,
    next: Link,
}

/// The counter for ids with one prefix.
pub(super) struct Family {
    prefix: &'static str,
    /// The index of this prefix, in order of first use.
    place: usize,
    count: AtomicU64,
}

impl Number {
    fn new(family: usize, number: u64) -> Option<Self> {
        let fits = family >> (u64::BITS - FAMILY_SHIFT) == 0 && number >> FAMILY_SHIFT == 0;
        NonZeroU64::new((family as u64) << FAMILY_SHIFT | number).filter(|_| fits).map(Self)
    }

    pub(super) fn get(self) -> u64 {
        self.0.get()
    }
}

impl Families {
    fn chain(&self, prefix: &str) -> &Link {
        let ends = prefix.bytes().next().zip(prefix.bytes().next_back());
        let (first, last) = ends.map_or((0, 0), |(first, last)| (usize::from(first), usize::from(last)));
        &self.chains[(prefix.len() + first + 5 * last) % CHAINS]
    }

    /// Returns the counter for `prefix`, creating it if necessary.
    pub(super) fn of(&self, prefix: &'static str) -> &Family {
        let mut link = self.chain(prefix);
        loop {
            let linked = link.get_or_init(|| {
                let place = self.count.fetch_add(1, Ordering::Relaxed);
                let family = Family { prefix, place, count: AtomicU64::new(0) };
                Box::new(Linked { family, next: Link::new() })
            });
            // The pointers are usually equal, which avoids comparing the strings.
            if std::ptr::eq(linked.family.prefix, prefix) || linked.family.prefix == prefix {
                return &linked.family;
            }
            link = &linked.next;
        }
    }

    /// Returns the number that corresponds to the id `prefix(number)`, whether or not it has been generated
    /// yet.
    pub(super) fn number(&self, prefix: &str, number: u64) -> Option<Number> {
        let family = in_chain(self.chain(prefix)).find(|family| family.prefix == prefix)?;
        Number::new(family.place, number)
    }

    /// Formats the id that corresponds to `number`.
    pub(super) fn id(&self, number: Number) -> String {
        let place = (number.get() >> FAMILY_SHIFT) as usize;
        let mut all = self.chains.iter().flat_map(in_chain);
        let prefix = all.find(|family| family.place == place).map_or("", |family| family.prefix);
        format!("{prefix}({})", number.get() & ((1 << FAMILY_SHIFT) - 1))
    }
}

fn in_chain(first: &Link) -> impl Iterator<Item = &Family> {
    std::iter::successors(first.get(), |linked| linked.next.get()).map(|linked| &linked.family)
}

impl Family {
    /// Returns an unused number.
    ///
    /// # Panics
    ///
    /// Panics if the program has more than 65,536 prefixes, which are static strings, or after 2^48
    /// processes.
    pub(super) fn next(&self) -> Number {
        let number = self.count.fetch_add(1, Ordering::Relaxed) + 1;
        Number::new(self.place, number).expect("exceeded the limit of 65,536 id prefixes or 2^48 processes")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_ids_round_trip() {
        let families = Families::default();
        // Some of them share a chain.
        let prefixes: Vec<&'static str> = (0..200).map(|n| &*format!("p{n}").leak()).collect();
        for count in 1..4 {
            for prefix in &prefixes {
                let number = families.of(prefix).next();
                assert_eq!(families.id(number), format!("{prefix}({count})"));
                assert_eq!(families.number(prefix, count), Some(number));
            }
        }
        assert_eq!(families.number("p200", 1), None);
        assert_eq!(families.number("p1", 1 << FAMILY_SHIFT), None);
    }
}
