//! The master's command-line flags.

mod ignored;
mod parse;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

pub use ignored::IGNORED_FLAGS;
use mesos_api::v1::{DomainInfo, MasterInfo, RateLimits, WeightInfo};
use mesos_cluster::Options;
use mesos_coordination::ZooKeeperUrl;
use mesos_daemon::flags::{AccessFlags, LoggingFlags, NetworkFlags};
use mesos_modules::ListedFlags;
use stout::flags::{at_least, within};

#[expect(clippy::ptr_arg, reason = "a check gets the type of its flag")]
fn socket_addresses(list: &Vec<String>) -> Result<(), String> {
    match list.iter().find(|text| text.parse::<std::net::SocketAddr>().is_err()) {
        Some(text) => Err(format!("expected IP:PORT, but got '{}'", text.escape_debug())),
        None => Ok(()),
    }
}

/// The directory of the registry's replicated log, in the work directory.
pub(crate) const LOG_DIRECTORY: &str = "replicated_log";

stout::flags! {
    /// The master's configuration.
    pub struct Flags {
        use logging: LoggingFlags;
        use network: NetworkFlags;
        use access: AccessFlags;
        use joining: mesos_daemon::security::joining::JoinFlags;
        use modules: ListedFlags;

        "Master" {
            /// Port to listen on. If unset, LIBPROCESS_PORT applies unless it is 0.
            port: u16 = 5050,

            /// Human-readable name of the cluster, shown in the web UI.
            cluster: Option<String>,

            /// Directory in which the master stores its persistent state. Required unless
            /// `--registry=in_memory` is set.
            work_dir: Option<PathBuf>,

            /// ZooKeeper URL for leader election: `zk://host:port,host:port/path`, optionally with
            /// `user:password@` before the hosts. If unset, this master runs standalone and is always the
            /// leader.
            zk: Option<ZooKeeperUrl>,

            /// ZooKeeper session timeout. If the leading master and ZooKeeper lose contact for this long, the
            /// session expires and another master is elected.
            #[flag(check(at_least(Duration::from_secs(1))))]
            zk_session_timeout: Duration = Duration::from_secs(10),

            /// Number of masters that must store a registry change before it is committed. Must be a majority
            /// of the masters, such as 2 of 3. Ignored with `--registry=in_memory`.
            #[flag(check(at_least(Some(1))))]
            quorum: Option<u32>,

            /// Storage backend for the registry: `replicated_log`, stored in the work directory (the default
            /// when `--work_dir` is set), or `in_memory`, which is lost when the master exits.
            #[flag(check(|text| parse::given(text.as_deref(), parse::registry)))]
            registry: Option<String>,

            /// Initialize the replicated log automatically when all of its replicas are empty. If false,
            /// initialize each replica with `mesos log initialize`.
            log_auto_initialize: bool = true,

            /// Timeout for reading the registry. With a quorum of 1, the master waits for a stalled disk.
            registry_fetch_timeout: Duration = Duration::from_mins(1),

            /// Timeout for writing the registry. With a quorum of 1, the master waits for a stalled disk.
            registry_store_timeout: Duration = Duration::from_secs(20),

            /// Interval at which old entries for unreachable and gone agents are removed from the registry.
            #[flag(check(parse::positive))]
            registry_gc_interval: Duration = Duration::from_mins(15),

            /// Maximum time for which the registry retains an unreachable or gone agent.
            registry_max_agent_age: Duration = Duration::from_hours(14 * 24),

            /// Maximum number of unreachable or gone agents that the registry retains.
            registry_max_agent_count: usize = 102_400,
        }
        "Agents" {
            /// Time allowed for an agent to reregister after a disconnection or a master failover before it
            /// is marked unreachable.
            #[flag(deprecated("slave_reregister_timeout"), check(at_least(Duration::from_mins(10))))]
            agent_reregister_timeout: Duration = Duration::from_mins(10),

            /// Maximum percentage of agents that may fail to reregister after a master failover. If more are
            /// missing, the master exits instead of marking them unreachable.
            #[flag(deprecated("recovery_slave_removal_limit"), check(|text| parse::percentage(text).map(drop)))]
            recovery_agent_removal_limit: String = String::from("100%"),

            /// Maximum rate at which agents are marked unreachable, as a count per duration. For example,
            /// `1/10mins` allows one agent every 10 minutes.
            #[flag(deprecated("slave_removal_rate_limit"), check(|text| parse::given(text.as_deref(), parse::rate)))]
            agent_removal_rate_limit: Option<String>,

            /// Time allowed for an agent to respond to a ping. This is also the interval between pings.
            #[flag(
                deprecated("slave_ping_timeout"),
                check(within(Duration::from_secs(1)..=Duration::from_mins(15)))
            )]
            agent_ping_timeout: Duration = Duration::from_secs(15),

            /// Number of consecutive missed pings after which an agent is marked unreachable.
            #[flag(deprecated("max_slave_ping_timeouts"), check(at_least(1)))]
            max_agent_ping_timeouts: u32 = 5,

            /// Fault domain of the master, as JSON.
            #[flag(check(|json| parse::given(json.as_ref(), parse::domain)))]
            domain: Option<serde_json::Value>,

            /// Maximum number of executors per agent. An agent that has this many is not offered. As in Mesos,
            /// command tasks do not count, and outstanding offers remain valid.
            max_executors_per_agent: Option<usize>,

            /// Reject agents that do not have a fault domain.
            require_agent_domain: bool,
        }
        "Allocation" {
            /// Resource allocator: `HierarchicalDRF`, or the name of a module that reviews its offers and may
            /// withhold them.
            allocator: String = String::from(crate::components::HIERARCHICAL_DRF),

            /// Interval between allocation runs over the whole cluster.
            #[flag(check(parse::positive))]
            allocation_interval: Duration = Duration::from_secs(1),

            /// Comma-separated names of resources to exclude from fair share calculations.
            fair_sharing_excluded_resource_names: Vec<String>,

            /// Fraction of the agents that must reregister after a failover before offers resume, if any role
            /// has a quota.
            #[flag(check(stout::flags::within(0.0..=1.0)))]
            allocator_agent_recovery_factor: f64 = 0.8,

            /// Maximum time to wait for --allocator_agent_recovery_factor.
            allocator_recovery_timeout: Duration = Duration::from_secs(600),

            /// Export about 70 metrics for each framework, under `master/frameworks/`.
            publish_per_framework_metrics: bool = true,

            /// Offer agents with GPUs only to frameworks that have the GPU_RESOURCES capability.
            filter_gpu_resources: bool = true,

            /// Minimum resources that an offer must contain, as alternatives separated by `|`. For example,
            /// `cpus:0.01|mem:32` requires either 0.01 CPUs or 32 MB of memory.
            #[flag(check(|text| parse::min_allocatable(text).map(drop)))]
            min_allocatable_resources: String = String::from("cpus:0.01|mem:32"),

            /// Time after which an offer that was neither accepted nor declined is rescinded. If unset, an offer
            /// is rescinded after about 30 seconds, and only if another framework wants its resources.
            #[flag(check(|time| parse::given(time.as_ref(), parse::positive)))]
            offer_timeout: Option<Duration>,

            /// Path to a file of hostnames, one per line. Only agents on these hosts are offered to
            /// frameworks. The file is reloaded every five seconds. If unset, all agents are offered.
            whitelist: Option<PathBuf>,

            /// Comma-separated roles that frameworks may use. If unset, any role is allowed.
            #[flag(check(|names| parse::role_names(names)))]
            roles: Vec<String>,

            /// Initial role weights, such as `dev=2,ops=1.5`. Used only if the registry contains no weights.
            #[flag(check(|text| parse::given(text.as_deref(), parse::weights)))]
            weights: Option<String>,
        }
        "Clients" {
            /// Path to a file with the credentials that clients authenticate with, either as JSON or with one
            /// principal and secret per line.
            credentials: Option<PathBuf>,

            /// Require authentication for frameworks that use a scheduler driver (v0 API).
            #[flag(deprecated("authenticate"))]
            authenticate_frameworks: bool,

            /// Require authentication for agents.
            #[flag(deprecated("authenticate_slaves"))]
            authenticate_agents: bool,

            /// Authenticator for scheduler drivers and agents: `crammd5`, or the name of a module that holds
            /// their secrets.
            authenticators: String = String::from(crate::access::CRAM_MD5),

            /// Timeout for authenticating a scheduler driver or an agent.
            #[flag(check(parse::positive))]
            authentication_v0_timeout: Duration = Duration::from_secs(15),

            /// Require authentication for frameworks that use the HTTP scheduler API.
            authenticate_http_frameworks: bool,

            /// Comma-separated authenticators for HTTP frameworks: `basic` or a module name. A request is
            /// accepted if any of them accepts it.
            http_framework_authenticators: String = String::from("basic"),

            /// Authorizer: `local`, which enforces `--acls`, or the name of a module.
            authorizers: String = String::from("local"),

            /// Rate limits for messages from scheduler drivers, as JSON: {"limits": [{"principal": "p",
            /// "qps": 100, "capacity": 1000}], "aggregate_default_qps": 500}. Messages above the rate are
            /// queued. Once the queue reaches its capacity, further messages are dropped and the framework is
            /// notified.
            #[flag(check(|json| parse::given(json.as_ref(), parse::rate_limits)))]
            rate_limits: Option<serde_json::Value>,
        }
        "Frameworks" {
            /// Allow frameworks to run as root.
            root_submissions: bool = true,

            /// Comma-separated principals of the job servers that the web UI shows and agents follow. With
            /// --profile=secure, it defaults to those that were created with --job-server.
            job_server_principals: Option<String>,

            /// Comma-separated addresses (IP:PORT) of job servers that the web UI shows, and passes credentials to.
            /// Without it, a master without HTTP authentication shows the one on port 5052 of its own host.
            #[flag(check(socket_addresses))]
            job_server_addresses: Vec<String>,

            /// Scopes that the web UI's login requests from the provider in --oidc_issuer, separated by spaces.
            oidc_login_scope: String = String::from("openid profile email"),

            /// Maximum number of completed frameworks to keep in memory.
            max_completed_frameworks: usize = 50,

            /// Maximum number of completed tasks to keep in memory per framework.
            max_completed_tasks_per_framework: usize = 1000,

            /// Maximum number of unreachable tasks to keep in memory per framework.
            max_unreachable_tasks_per_framework: usize = 1000,
        }
    }
}

impl Flags {
    /// Returns the options of the cluster model. Invalid values that bypassed validation are treated as
    /// unset.
    pub(crate) fn options(&self, master_info: MasterInfo, seed: u64) -> Options {
        Options {
            seed,
            offer_timeout: self.offer_timeout,
            max_completed_frameworks: self.max_completed_frameworks,
            max_completed_tasks_per_framework: self.max_completed_tasks_per_framework,
            max_unreachable_tasks_per_framework: self.max_unreachable_tasks_per_framework,
            roles: self.role_whitelist(),
            root_submissions: self.root_submissions,
            agent_reregister_timeout: self.agent_reregister_timeout,
            recovery_agent_removal_limit: parse::percentage(&self.recovery_agent_removal_limit)
                .unwrap_or(1.0),
            agent_removal_rate: self
                .agent_removal_rate_limit
                .as_deref()
                .and_then(|rate| parse::rate(rate).ok()),
            agent_ping_timeout: self.agent_ping_timeout,
            max_agent_ping_timeouts: self.max_agent_ping_timeouts,
            max_executors_per_agent: self.max_executors_per_agent,
            require_agent_domain: self.require_agent_domain,
            separates_teams: self.access.is_secure(),
            weights: self
                .weights()
                .into_iter()
                .map(|(role, weight)| WeightInfo { role: Some(role), weight })
                .collect(),
            registry_gc_interval: self.registry_gc_interval,
            registry_max_agent_age: self.registry_max_agent_age,
            registry_max_agent_count: self.registry_max_agent_count,
            ..Options::new(master_info)
        }
    }

    /// Returns the options of the allocator.
    pub(crate) fn allocation(&self, seed: u64) -> mesos_allocation::Options {
        mesos_allocation::Options {
            allocation_interval: self.allocation_interval,
            fair_sharing_excluded_resource_names: self
                .fair_sharing_excluded_resource_names
                .iter()
                .cloned()
                .collect(),
            recovery_agent_factor: self.allocator_agent_recovery_factor,
            recovery_timeout: self.allocator_recovery_timeout,
            filter_gpu_resources: self.filter_gpu_resources,
            min_allocatable_resources: parse::min_allocatable(&self.min_allocatable_resources)
                .unwrap_or_default(),
            domain: self.domain(),
            seed,
        }
    }

    /// Returns the directory of the registry's replicated log, or `None` for an in-memory registry.
    pub(crate) fn log_directory(&self) -> Option<PathBuf> {
        let directory = self.work_dir.as_ref().filter(|_| self.registry.as_deref() != Some("in_memory"));
        directory.map(|directory| directory.join(LOG_DIRECTORY))
    }

    /// Checks that the flags required for a persistent registry are set.
    ///
    /// # Errors
    ///
    /// Unless `--registry=in_memory` is set, fails if `--work_dir` is missing, or if `--zk` is set without
    /// `--quorum`.
    pub fn check_registry(&self) -> Result<(), &'static str> {
        if self.work_dir.is_none() && self.registry.as_deref() != Some("in_memory") {
            return Err(
                "--work_dir is required to store the registry; alternatively, set --registry=in_memory, \
                 which loses the registry when the master exits",
            );
        }
        if self.zk.is_some() && self.quorum.is_none() && self.registry.as_deref() != Some("in_memory") {
            return Err(
                "--quorum is required with --zk because the masters replicate the registry; set it to a \
                 majority of the masters, such as 2 for three masters",
            );
        }
        Ok(())
    }

    /// Returns the roles that frameworks may use, or `None` if any role is allowed.
    pub(crate) fn role_whitelist(&self) -> Option<BTreeSet<String>> {
        if self.roles.is_empty() {
            return None;
        }
        // The default role is always allowed.
        Some(self.roles.iter().cloned().chain(["*".to_owned()]).collect())
    }

    /// Returns the role weights.
    pub(crate) fn weights(&self) -> BTreeMap<String, f64> {
        self.weights.as_deref().and_then(|weights| parse::weights(weights).ok()).unwrap_or_default()
    }

    /// Returns the rate limits for driver messages, if any.
    pub(crate) fn rate_limits(&self) -> Option<RateLimits> {
        self.rate_limits.as_ref().and_then(|limits| parse::rate_limits(limits).ok())
    }

    /// Returns the fault domain.
    pub(crate) fn domain(&self) -> Option<DomainInfo> {
        self.domain.as_ref().and_then(|domain| parse::domain(domain).ok())
    }
}

#[cfg(test)]
mod tests {
    use mesos_cluster::RemovalRate;
    use stout::flags::{Parsed, Parser};

    use super::*;

    fn parse(arguments: &[&str]) -> Result<Flags, String> {
        match Parser::new("mesos-master", "").parse(arguments.iter().copied()) {
            Ok(Parsed::Flags { flags, .. }) => Ok(flags),
            Ok(other) => panic!("{other:?}"),
            Err(error) => Err(error.problems().join("; ")),
        }
    }

    #[test]
    fn defaults_match_mesos() {
        let flags = Flags::default();
        let expected = Options::new(MasterInfo::default());
        assert_eq!(flags.options(MasterInfo::default(), 0), expected);
        assert_eq!(flags.port, 5050);
    }

    #[test]
    fn invalid_values_are_rejected() {
        for (argument, part) in [
            ("--offer_timeout=0secs", "greater than zero"),
            ("--agent_reregister_timeout=5mins", "less than the minimum of 10mins"),
            ("--slave_reregister_timeout=5mins", "less than the minimum of 10mins"),
            ("--agent_ping_timeout=999ms", "not between"),
            ("--agent_ping_timeout=16mins", "not between"),
            ("--max_agent_ping_timeouts=0", "less than the minimum of 1"),
            ("--recovery_agent_removal_limit=101%", "percentage"),
            ("--agent_removal_rate_limit=1", "rate"),
            ("--agent_removal_rate_limit=0/1mins", "rate"),
            ("--weights=dev", "role=weight"),
            ("--weights=dev=0", "above 0"),
            ("--roles=a//b", "a//b"),
            ("--registry=etcd", "replicated_log"),
            ("--domain={}", "fault_domain"),
            ("--min_allocatable_resources=cpus", "cpus"),
            ("--allocation_interval=0ns", "greater than zero"),
            ("--acls={\"run_task\":[]}", "'run_task' is not a known access control list"),
            (
                "--rate_limits={\"limits\":[{\"principal\":\"p\",\"qps\":0}]}",
                "'qps' must be greater than zero",
            ),
            (
                "--rate_limits={\"limits\":[{\"principal\":\"p\"},{\"principal\":\"p\"}]}",
                "more than one limit",
            ),
        ] {
            let error = parse(&[argument]).expect_err(argument);
            assert!(error.contains(part), "{argument}: {error}");
        }
    }

    #[test]
    fn flags_are_passed_to_the_cluster_model() {
        let flags = parse(&[
            "--offer_timeout=2secs",
            "--roles=dev,ops",
            "--weights=dev=2.5",
            "--agent_removal_rate_limit=2/3hrs",
            "--recovery_agent_removal_limit=50%",
        ]);
        let options = flags.unwrap().options(MasterInfo::default(), 0);
        assert_eq!(options.offer_timeout, Some(Duration::from_secs(2)));
        assert_eq!(options.roles.unwrap().into_iter().collect::<Vec<_>>(), ["*", "dev", "ops"]);
        assert_eq!(options.weights[0].weight, 2.5);
        assert_eq!(
            options.agent_removal_rate,
            Some(RemovalRate { permits: 2, per: Duration::from_hours(3) })
        );
        assert_eq!(options.recovery_agent_removal_limit, 0.5);
    }
}
