//! The parts that root's power is made of.

use std::fmt;
use std::io;

use caps::{CapSet, Capability, CapsHashSet};
use serde::{Deserialize, Serialize};

/// A set of capabilities, one bit for each as the kernel numbers them.
///
/// ```
/// use mesos_linux::capabilities::Capabilities;
///
/// let set: Capabilities = [0, 13].into_iter().collect();
/// assert_eq!(set.to_string(), "CHOWN, NET_RAW");
/// assert!(set.is_within([0, 1, 13].into_iter().collect()));
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Capabilities(u64);

impl Capabilities {
    /// Whether `other` has all of them.
    #[must_use]
    pub fn is_within(self, other: Self) -> bool {
        self.0 & !other.0 == 0
    }

    /// Those that `other` does not have.
    #[must_use]
    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// What the calling thread can do now.
    ///
    /// # Errors
    ///
    /// The kernel does not tell.
    pub fn effective() -> io::Result<Self> {
        read(CapSet::Effective)
    }

    /// What the calling thread and all that come after it can ever do.
    ///
    /// # Errors
    ///
    /// The kernel does not tell.
    pub fn bounding() -> io::Result<Self> {
        read(CapSet::Bounding)
    }

    /// Takes all others away from the calling thread, and from all that come after it, for good.
    ///
    /// # Errors
    ///
    /// The thread has no right to, which is `SETPCAP`.
    pub fn bound(self) -> io::Result<()> {
        for capability in caps::read(None, CapSet::Bounding).map_err(io::Error::other)? {
            if self.0 & capability.bitmask() == 0 {
                caps::drop(None, CapSet::Bounding, capability).map_err(io::Error::other)?;
            }
        }
        Ok(())
    }

    /// Gives the calling thread these and no others, and the programs that it executes as well, whoever runs them.
    ///
    /// # Errors
    ///
    /// The thread does not have one of them.
    pub fn assume(self) -> io::Result<()> {
        let set = self.to_set();
        // Permitted last: nothing can be taken from where it is no more.
        for kind in [CapSet::Inheritable, CapSet::Effective, CapSet::Permitted] {
            caps::set(None, kind, &set).map_err(io::Error::other)?;
        }
        caps::set(None, CapSet::Ambient, &set).map_err(io::Error::other)
    }

    fn to_set(self) -> CapsHashSet {
        caps::all().into_iter().filter(|capability| self.0 & capability.bitmask() != 0).collect()
    }
}

fn read(kind: CapSet) -> io::Result<Capabilities> {
    let set = caps::read(None, kind).map_err(io::Error::other)?;
    Ok(set.iter().map(Capability::index).collect())
}

impl FromIterator<u8> for Capabilities {
    /// Those with these numbers. The kernel has less than 64.
    fn from_iter<T: IntoIterator<Item = u8>>(numbers: T) -> Self {
        Self(numbers.into_iter().fold(0, |bits, number| bits | 1u64.checked_shl(number.into()).unwrap_or(0)))
    }
}

impl fmt::Display for Capabilities {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut all: Vec<Capability> = self.to_set().into_iter().collect();
        all.sort_by_key(Capability::index);
        let names = all.iter().map(|capability| capability.to_string().trim_start_matches("CAP_").to_owned());
        f.write_str(&names.collect::<Vec<_>>().join(", "))
    }
}
