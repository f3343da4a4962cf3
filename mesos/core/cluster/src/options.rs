//! Configuration of the model.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_api::v1::{MasterInfo, WeightInfo};

/// A rate limit for agent removals.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RemovalRate {
    /// The number of removals allowed per interval.
    pub permits: u32,
    /// The length of the interval.
    pub per: Duration,
}

/// The master's identity and the flags that affect the model's decisions.
#[derive(Clone, PartialEq, Debug)]
pub struct Options {
    /// This master's identity. Its ID is the prefix of all generated IDs.
    pub master_info: MasterInfo,
    /// The seed for random numbers, which are used for operation UUIDs.
    pub seed: u64,
    /// `--offer_timeout`: the time after which an offer is rescinded. Without it, only offers that other
    /// frameworks want are.
    pub offer_timeout: Option<Duration>,
    /// `--max_completed_frameworks`.
    pub max_completed_frameworks: usize,
    /// `--max_completed_tasks_per_framework`.
    pub max_completed_tasks_per_framework: usize,
    /// `--max_unreachable_tasks_per_framework`.
    pub max_unreachable_tasks_per_framework: usize,
    /// `--roles`: the allowed roles, or `None` to allow all roles.
    pub roles: Option<BTreeSet<String>>,
    /// `--root_submissions`: whether frameworks may run as root.
    pub root_submissions: bool,
    /// `--max_executors_per_agent`.
    pub max_executors_per_agent: Option<usize>,
    /// `--agent_reregister_timeout`.
    pub agent_reregister_timeout: Duration,
    /// `--recovery_agent_removal_limit`, as a fraction between 0 and 1.
    pub recovery_agent_removal_limit: f64,
    /// `--agent_removal_rate_limit`.
    pub agent_removal_rate: Option<RemovalRate>,
    /// `--agent_ping_timeout`.
    pub agent_ping_timeout: Duration,
    /// `--max_agent_ping_timeouts`.
    pub max_agent_ping_timeouts: u32,
    /// `--require_agent_domain`.
    pub require_agent_domain: bool,
    /// Whether tasks must own the ports that they map, and burst only within the limits of their quota.
    pub separates_teams: bool,
    /// `--weights`, used only if the registry has no weights.
    pub weights: Vec<WeightInfo>,
    /// `--registry_gc_interval`.
    pub registry_gc_interval: Duration,
    /// `--registry_max_agent_age`.
    pub registry_max_agent_age: Duration,
    /// `--registry_max_agent_count`.
    pub registry_max_agent_count: usize,
}

impl Options {
    /// Returns the defaults of a Mesos 1.5 master.
    #[must_use]
    pub fn new(master_info: MasterInfo) -> Self {
        Self {
            master_info,
            seed: 0,
            offer_timeout: None,
            max_completed_frameworks: 50,
            max_completed_tasks_per_framework: 1000,
            max_unreachable_tasks_per_framework: 1000,
            roles: None,
            root_submissions: true,
            max_executors_per_agent: None,
            agent_reregister_timeout: Duration::from_secs(600),
            recovery_agent_removal_limit: 1.0,
            agent_removal_rate: None,
            agent_ping_timeout: Duration::from_secs(15),
            max_agent_ping_timeouts: 5,
            require_agent_domain: false,
            separates_teams: false,
            weights: Vec::new(),
            registry_gc_interval: Duration::from_secs(15 * 60),
            registry_max_agent_age: Duration::from_secs(2 * 7 * 24 * 3600),
            registry_max_agent_count: 102_400,
        }
    }

    /// Returns how long an agent waits for a ping before it redetects the master.
    #[must_use]
    pub fn total_ping_timeout(&self) -> Duration {
        self.agent_ping_timeout.saturating_mul(self.max_agent_ping_timeouts)
    }
}
