//! The limits that a container's resources imply.

use mesos_api::v1::Resource;

/// The CPU and memory totals of a container's resources.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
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
        let mem_bytes = sum("mem").map(|megabytes| (megabytes.max(0.0) * 1024.0 * 1024.0) as u64);
        Self { cpus: sum("cpus"), mem_bytes }
    }
}
