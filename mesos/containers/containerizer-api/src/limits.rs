//! The limits that a container's resources imply.

use mesos_api::v1::Resource;
use mesos_resources::ResourceLimits;
use serde::{Deserialize, Serialize};

/// The number of CPUs from which a limit counts as infinite.
const UNLIMITED_CPUS: f64 = 1e6;
/// The memory limit that the kernel treats as infinite.
const UNLIMITED_BYTES: u64 = i64::MAX as u64;

/// A container's CPU and memory: either the requested amounts or the maximums.
#[derive(Debug, Clone, Copy, PartialEq, Default, Serialize, Deserialize)]
pub struct Limits {
    /// The sum of `cpus`.
    pub cpus: Option<f64>,
    /// The sum of `mem`, in bytes.
    pub mem_bytes: Option<u64>,
}

impl Limits {
    /// Sums the resources over all reservations.
    pub fn of(resources: &[Resource]) -> Self {
        let sum = |name: &str| {
            let scalars = resources.iter().filter(|resource| resource.name == name);
            scalars.filter_map(|resource| Some(resource.scalar.as_ref()?.value)).reduce(|a, b| a + b)
        };
        ResourceLimits { cpus: sum("cpus"), mem: sum("mem") }.into()
    }

    /// Fills in the missing amounts from `requests`.
    #[must_use]
    pub fn or(self, requests: Self) -> Self {
        Self { cpus: self.cpus.or(requests.cpus), mem_bytes: self.mem_bytes.or(requests.mem_bytes) }
    }

    /// Omits the infinite amounts.
    #[must_use]
    pub fn finite(self) -> Self {
        Self {
            cpus: self.cpus.filter(|cpus| *cpus < UNLIMITED_CPUS),
            mem_bytes: self.mem_bytes.filter(|bytes| *bytes < UNLIMITED_BYTES),
        }
    }
}

impl From<ResourceLimits> for Limits {
    fn from(limits: ResourceLimits) -> Self {
        Self {
            cpus: limits.cpus.map(|cpus| cpus.min(UNLIMITED_CPUS)),
            mem_bytes: limits
                .mem
                .map(|megabytes| ((megabytes * 1024.0 * 1024.0) as u64).min(UNLIMITED_BYTES)),
        }
    }
}
