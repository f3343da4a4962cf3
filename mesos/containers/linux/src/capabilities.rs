//! Linux capabilities.

use std::fmt;
use std::io;

use caps::{CapSet, Capability, CapsHashSet};
use serde::{Deserialize, Serialize};

/// A set of capabilities, stored as a bit mask indexed by the kernel's capability numbers.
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
    /// Returns whether this set is a subset of `other`.
    #[must_use]
    pub fn is_within(self, other: Self) -> bool {
        self.0 & !other.0 == 0
    }

    /// Returns the capabilities in this set that are not in `other`.
    #[must_use]
    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Returns the capabilities that are in both sets.
    #[must_use]
    pub fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Returns the calling thread's effective set.
    ///
    /// # Errors
    ///
    /// Fails if the set cannot be read.
    pub fn effective() -> io::Result<Self> {
        read(CapSet::Effective)
    }

    /// Returns the calling thread's bounding set, which limits the capabilities that it and its descendants
    /// can gain.
    ///
    /// # Errors
    ///
    /// Fails if the set cannot be read.
    pub fn bounding() -> io::Result<Self> {
        read(CapSet::Bounding)
    }

    /// Permanently drops all other capabilities from the bounding set of the calling thread and its
    /// descendants.
    ///
    /// # Errors
    ///
    /// Fails if the thread lacks `SETPCAP`.
    pub fn limit_bounding_set(self) -> io::Result<()> {
        for capability in caps::read(None, CapSet::Bounding).map_err(io::Error::other)? {
            if self.0 & capability.bitmask() == 0 {
                caps::drop(None, CapSet::Bounding, capability).map_err(io::Error::other)?;
            }
        }
        Ok(())
    }

    /// Gives the calling thread exactly these capabilities. Programs that it executes keep them, regardless
    /// of the user.
    ///
    /// # Errors
    ///
    /// Fails if the thread lacks one of them.
    pub fn assume(self) -> io::Result<()> {
        let set = self.to_set();
        // Set the permitted set last, because the others can only take capabilities that are still permitted.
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
    /// Builds a set from capability numbers. The kernel defines fewer than 64.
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
