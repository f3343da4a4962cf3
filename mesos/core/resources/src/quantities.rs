//! Scalar amounts by resource name.

use std::fmt;
use std::ops::{Add, AddAssign, Sub, SubAssign};

use crate::{Name, Scalar};

/// Scalar amounts by name, without reservations or allocation roles. Used to compute quotas and fair shares.
///
/// A zero amount is the same as an absent one. The four well-known names are stored inline, so arithmetic on
/// typical clusters does not allocate. The `Ord` implementation is arbitrary and exists only for sorting.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Quantities {
    /// In the order of `KNOWN`.
    known: [Scalar; 4],
    /// Sorted by name, with no zero amounts.
    others: Vec<(Name, Scalar)>,
}

const KNOWN: [Name; 4] = [Name::CPUS, Name::DISK, Name::GPUS, Name::MEM];

#[inline]
fn known_index(name: &str) -> Option<usize> {
    match name {
        "cpus" => Some(0),
        "disk" => Some(1),
        "gpus" => Some(2),
        "mem" => Some(3),
        _ => None,
    }
}

impl Quantities {
    /// Creates an empty collection.
    #[inline]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the amount of `name`.
    #[inline]
    pub fn get(&self, name: &str) -> Scalar {
        match known_index(name) {
            Some(at) => self.known[at],
            None => match self.find(name) {
                Ok(at) => self.others[at].1,
                Err(_) => Scalar::ZERO,
            },
        }
    }

    /// Sets the amount of `name`.
    pub fn set(&mut self, name: &Name, amount: Scalar) {
        if let Some(at) = known_index(name) {
            self.known[at] = amount;
            return;
        }
        match (self.find(name), amount.is_zero()) {
            (Ok(at), true) => {
                self.others.remove(at);
            }
            (Ok(at), false) => self.others[at].1 = amount,
            (Err(_), true) => {}
            (Err(at), false) => self.others.insert(at, (name.clone(), amount)),
        }
    }

    /// Adds to the amount of `name`.
    #[inline]
    pub fn increase(&mut self, name: &Name, amount: Scalar) {
        match known_index(name) {
            Some(at) => self.known[at] += amount,
            None => self.set(name, self.get(name) + amount),
        }
    }

    /// Subtracts from the amount of `name`, saturating at zero.
    pub fn decrease(&mut self, name: &Name, amount: Scalar) {
        match known_index(name) {
            Some(at) => self.known[at] -= amount,
            None => self.set(name, self.get(name) - amount),
        }
    }

    /// Returns whether every amount is zero.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.others.is_empty() && self.known.iter().all(|amount| amount.is_zero())
    }

    /// Returns whether every amount is at least that in `other`.
    pub fn contains(&self, other: &Quantities) -> bool {
        self.known.iter().zip(&other.known).all(|(ours, theirs)| ours >= theirs)
            && other.others.iter().all(|(name, amount)| self.get(name) >= *amount)
    }

    /// Returns the largest ratio of an amount to its total, over all names in `total`.
    #[inline]
    pub fn dominant_share(&self, total: &Quantities) -> f64 {
        let part = |ours: Scalar, all: Scalar| match all.is_zero() {
            true => 0.0,
            false => ours.thousandths() as f64 / all.thousandths() as f64,
        };
        let known = self.known.iter().zip(total.known).map(|(ours, all)| part(*ours, all));
        let others = total.others.iter().map(|(name, all)| part(self.get(name), *all));
        known.chain(others).fold(0.0, f64::max)
    }

    /// Iterates over the nonzero amounts, well-known names first.
    pub fn iter(&self) -> impl Iterator<Item = (&Name, Scalar)> + '_ {
        KNOWN_NAMES
            .iter()
            .zip(self.known)
            .filter(|(_, amount)| !amount.is_zero())
            .chain(self.others.iter().map(|(name, amount)| (name, *amount)))
    }

    fn find(&self, name: &str) -> Result<usize, usize> {
        self.others.binary_search_by(|(ours, _)| ours.as_str().cmp(name))
    }
}

static KNOWN_NAMES: [Name; 4] = KNOWN;

impl Clone for Quantities {
    /// Skips the empty vector: each allocation makes about a dozen clones, and few clusters use other names.
    #[inline]
    fn clone(&self) -> Self {
        let others = if self.others.is_empty() { Vec::new() } else { self.others.clone() };
        Self { known: self.known, others }
    }
}

impl AddAssign<&Quantities> for Quantities {
    #[inline]
    fn add_assign(&mut self, other: &Quantities) {
        for (ours, theirs) in self.known.iter_mut().zip(other.known) {
            *ours += theirs;
        }
        for (name, amount) in &other.others {
            self.increase(name, *amount);
        }
    }
}

impl SubAssign<&Quantities> for Quantities {
    #[inline]
    fn sub_assign(&mut self, other: &Quantities) {
        for (ours, theirs) in self.known.iter_mut().zip(other.known) {
            *ours -= theirs;
        }
        for (name, amount) in &other.others {
            self.decrease(name, *amount);
        }
    }
}

impl Add<&Quantities> for Quantities {
    type Output = Quantities;
    fn add(mut self, other: &Quantities) -> Quantities {
        self += other;
        self
    }
}

impl Sub<&Quantities> for Quantities {
    type Output = Quantities;
    fn sub(mut self, other: &Quantities) -> Quantities {
        self -= other;
        self
    }
}

impl<N: Into<Name>> FromIterator<(N, Scalar)> for Quantities {
    fn from_iter<I: IntoIterator<Item = (N, Scalar)>>(amounts: I) -> Self {
        let mut all = Self::new();
        for (name, amount) in amounts {
            all.increase(&name.into(), amount);
        }
        all
    }
}

impl fmt::Display for Quantities {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("{}");
        }
        for (at, (name, amount)) in self.iter().enumerate() {
            write!(f, "{}{name}:{amount}", if at == 0 { "" } else { "; " })?;
        }
        Ok(())
    }
}

impl fmt::Debug for Quantities {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn q(amounts: &[(&str, f64)]) -> Quantities {
        amounts.iter().map(|&(name, amount)| (name, Scalar::from_f64(amount))).collect()
    }

    #[test]
    fn zero_is_the_same_as_absent() {
        assert_eq!(q(&[("cpus", 0.0), ("licence", 0.0)]), Quantities::new());
        assert!((q(&[("licence", 2.0)]) - &q(&[("licence", 2.0)])).is_empty());
    }

    #[test]
    fn amounts_add_and_subtract_by_name() {
        let sum = q(&[("cpus", 1.0), ("b", 1.0)]) + &q(&[("mem", 2.0), ("a", 3.0), ("b", 1.0)]);
        assert_eq!(sum.to_string(), "cpus:1; mem:2; a:3; b:2");
        assert_eq!((sum - &q(&[("mem", 5.0), ("b", 1.5)])).to_string(), "cpus:1; a:3; b:0.5");
    }

    #[test]
    fn dominant_share_ignores_names_absent_from_the_total() {
        let total = q(&[("cpus", 10.0), ("mem", 100.0), ("a", 2.0)]);
        assert_eq!(q(&[("cpus", 1.0), ("mem", 20.0), ("gpus", 5.0)]).dominant_share(&total), 0.2);
        assert_eq!(q(&[("a", 1.0)]).dominant_share(&total), 0.5);
        assert_eq!(q(&[("cpus", 1.0)]).dominant_share(&q(&[])), 0.0);
    }

    #[test]
    fn containment_requires_every_name() {
        assert!(q(&[("cpus", 2.0), ("a", 1.0)]).contains(&q(&[("cpus", 1.0)])));
        assert!(!q(&[("cpus", 2.0)]).contains(&q(&[("cpus", 1.0), ("a", 0.5)])));
        assert!(q(&[]).contains(&q(&[])));
    }
}
