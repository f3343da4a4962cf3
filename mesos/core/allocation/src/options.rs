//! The allocator's configuration.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_api::v1::DomainInfo;
use mesos_resources::{Quantities, Scalar};

/// Options for an [`Allocation`](crate::Allocation).
#[derive(Clone, Debug)]
pub struct Options {
    /// The interval between [`Input::Tick`](crate::Input::Tick)s, which is also the minimum duration of an
    /// offer filter.
    pub allocation_interval: Duration,
    /// Resource names that are excluded from fair sharing.
    pub fair_sharing_excluded_resource_names: BTreeSet<String>,
    /// Whether agents with GPUs are offered only to frameworks with the `GPU_RESOURCES` capability.
    pub filter_gpu_resources: bool,
    /// An offer must contain at least one of these sets of quantities. If empty, there is no minimum.
    pub min_allocatable_resources: Vec<Quantities>,
    /// The master's fault domain. Agents in other regions are offered only to region-aware frameworks.
    pub domain: Option<DomainInfo>,
    /// If there are quotas, offers pause after a failover until this fraction of the agents has reregistered.
    pub recovery_agent_factor: f64,
    /// The maximum duration of that pause.
    pub recovery_timeout: Duration,
    /// The seed for shuffling agents. The same seed and inputs produce the same outputs.
    pub seed: u64,
}

impl Default for Options {
    fn default() -> Self {
        let one = |name: &'static str, amount| std::iter::once((name, Scalar::from_f64(amount))).collect();
        Self {
            allocation_interval: Duration::from_secs(1),
            fair_sharing_excluded_resource_names: BTreeSet::new(),
            filter_gpu_resources: true,
            min_allocatable_resources: vec![one("cpus", 0.01), one("mem", 32.0)],
            domain: None,
            recovery_agent_factor: 0.8,
            recovery_timeout: Duration::from_secs(10 * 60),
            seed: 0,
        }
    }
}
