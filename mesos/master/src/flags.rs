//! The flags of a master.

mod parse;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use mesos_api::v1::{DomainInfo, MasterInfo, RateLimits, WeightInfo};
use mesos_cluster::Options;
use mesos_coordination::ZooKeeperUrl;
use mesos_daemon::flags::{AccessFlags, LoggingFlags, NetworkFlags};
use mesos_modules::ListedFlags;
use stout::flags::{at_least, within};

stout::flags! {
    /// What a master can be told.
    pub struct Flags {
        use logging: LoggingFlags;
        use network: NetworkFlags;
        use access: AccessFlags;
        use modules: ListedFlags;

        "Master" {
            /// Port to listen on.
            port: u16 = 5050,

            /// A name for the cluster, shown in the web UI.
            cluster: Option<String>,

            /// Directory for what the master keeps.
            work_dir: Option<PathBuf>,

            /// Where masters settle which of them leads: `zk://host:port,host:port/path`, with
            /// `user:password@` before the hosts if need be. Without it this master is alone, and leads.
            zk: Option<ZooKeeperUrl>,

            /// How long ZooKeeper and this master may hear nothing of each other, before the one takes the other for
            /// dead and the next master leads.
            #[flag(check(at_least(Duration::from_secs(1))))]
            zk_session_timeout: Duration = Duration::from_secs(10),

            /// How many masters must have a change of the registry before it counts: more than half of them, so 2 of 3.
            /// A registry in memory has no use for it.
            #[flag(check(at_least(Some(1))))]
            quorum: Option<u32>,

            /// Where the registry is kept: `replicated_log`, in the work directory, as it is if there is one; or
            /// `in_memory`, where it is lost when the master ends.
            #[flag(check(|text| parse::given(text.as_deref(), parse::registry)))]
            registry: Option<String>,

            /// Whether a replicated log begins by itself when none of its replicas has anything. Else each has to be
            /// told by `mesos log initialize`.
            log_auto_initialize: bool = true,

            /// How long reading the registry may take.
            registry_fetch_timeout: Duration = Duration::from_mins(1),

            /// How long writing the registry may take.
            registry_store_timeout: Duration = Duration::from_secs(20),

            /// How often agents that were unreachable or gone for too long are removed from the registry.
            #[flag(check(parse::positive))]
            registry_gc_interval: Duration = Duration::from_mins(15),

            /// How long the registry remembers agents that are unreachable or gone.
            registry_max_agent_age: Duration = Duration::from_hours(14 * 24),

            /// How many agents that are unreachable or gone the registry remembers.
            registry_max_agent_count: usize = 102_400,
        }
        "Agents" {
            /// How long an agent may take to register again, after its connection broke and after a
            /// failover of the master, before it counts as unreachable.
            #[flag(deprecated("slave_reregister_timeout"), check(at_least(Duration::from_mins(10))))]
            agent_reregister_timeout: Duration = Duration::from_mins(10),

            /// What share of the agents may fail to come back after a failover. If more are missing, the
            /// master ends rather than give all of them up.
            #[flag(deprecated("recovery_slave_removal_limit"), check(|text| parse::percentage(text).map(drop)))]
            recovery_agent_removal_limit: String = String::from("100%"),

            /// At what rate agents may become unreachable, e.g. `1/10mins`: so many in such a time.
            #[flag(deprecated("slave_removal_rate_limit"), check(|text| parse::given(text.as_deref(), parse::rate)))]
            agent_removal_rate_limit: Option<String>,

            /// How long an agent may take to answer a ping, and the time between two pings.
            #[flag(
                deprecated("slave_ping_timeout"),
                check(within(Duration::from_secs(1)..=Duration::from_mins(15)))
            )]
            agent_ping_timeout: Duration = Duration::from_secs(15),

            /// After so many pings in a row without an answer an agent counts as unreachable.
            #[flag(deprecated("max_slave_ping_timeouts"), check(at_least(1)))]
            max_agent_ping_timeouts: u32 = 5,

            /// The fault domain that the master is in, as JSON.
            #[flag(check(|json| parse::given(json.as_ref(), parse::domain)))]
            domain: Option<serde_json::Value>,

            /// Whether only agents that have a fault domain may register.
            require_agent_domain: bool,
        }
        "Allocation" {
            /// Who decides what is offered: HierarchicalDRF, or a module that sees its offers first and may withhold them.
            allocator: String = String::from(crate::components::HIERARCHICAL_DRF),

            /// The time between two allocations of the whole cluster.
            #[flag(check(parse::positive))]
            allocation_interval: Duration = Duration::from_secs(1),

            /// Resources that do not count when shares are compared.
            fair_sharing_excluded_resource_names: Vec<String>,

            /// Whether agents with GPUs are offered only to frameworks that can use GPUs.
            filter_gpu_resources: bool = true,

            /// What is worth offering, e.g. `cpus:0.01|mem:32`: any of the alternatives.
            #[flag(check(|text| parse::min_allocatable(text).map(drop)))]
            min_allocatable_resources: String = String::from("cpus:0.01|mem:32"),

            /// After how long an offer that was not answered is taken back.
            #[flag(check(|time| parse::given(time.as_ref(), parse::positive)))]
            offer_timeout: Option<Duration>,

            /// File with the names of the hosts whose agents are offered, one a line. It is read again every
            /// five seconds. Without it all are offered.
            whitelist: Option<PathBuf>,

            /// The only roles that frameworks may have. Without it they may have any.
            #[flag(check(|names| parse::role_names(names)))]
            roles: Vec<String>,

            /// The weights of roles, e.g. `dev=2,ops=1.5`, for a registry that has none.
            #[flag(check(|text| parse::given(text.as_deref(), parse::weights)))]
            weights: Option<String>,
        }
        "Clients" {
            /// File with names and secrets of all who can show who they are: JSON, or a name and a secret on each line.
            credentials: Option<PathBuf>,

            /// Whether drivers of frameworks must show who they are.
            #[flag(deprecated("authenticate"))]
            authenticate_frameworks: bool,

            /// Whether agents must show who they are.
            #[flag(deprecated("authenticate_slaves"))]
            authenticate_agents: bool,

            /// How drivers and agents do: crammd5, or a module that knows their secrets.
            authenticators: String = String::from(crate::access::CRAM_MD5),

            /// How long that may take.
            #[flag(check(parse::positive))]
            authentication_v0_timeout: Duration = Duration::from_secs(15),

            /// Whether frameworks that speak HTTP must show who they are.
            authenticate_http_frameworks: bool,

            /// How they do: basic, by a name and a secret, or a module; several, separated by commas, are as good as each other.
            http_framework_authenticators: String = String::from("basic"),

            /// Who decides what may be done: local, by --acls, or a module.
            authorizers: String = String::from("local"),

            /// How many messages of drivers are looked at, as JSON: {"limits": [{"principal": "p", "qps": 100, "capacity":
            /// 1000}], "aggregate_default_qps": 500}. More of them wait; beyond the capacity they are dropped, and the
            /// framework is told.
            #[flag(check(|json| parse::given(json.as_ref(), parse::rate_limits)))]
            rate_limits: Option<serde_json::Value>,
        }
        "Frameworks" {
            /// Whether frameworks may run as root.
            root_submissions: bool = true,

            /// How many completed frameworks are remembered.
            max_completed_frameworks: usize = 50,

            /// How many completed tasks of each framework are remembered.
            max_completed_tasks_per_framework: usize = 1000,

            /// How many unreachable tasks of each framework are remembered.
            max_unreachable_tasks_per_framework: usize = 1000,
        }
    }
}

impl Flags {
    /// What of this concerns the model. Values that were not checked and make no sense count as unset.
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
            require_agent_domain: self.require_agent_domain,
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

    /// What of this concerns the allocation.
    pub(crate) fn allocation(&self, seed: u64) -> mesos_allocation::Options {
        mesos_allocation::Options {
            allocation_interval: self.allocation_interval,
            fair_sharing_excluded_resource_names: self
                .fair_sharing_excluded_resource_names
                .iter()
                .cloned()
                .collect(),
            filter_gpu_resources: self.filter_gpu_resources,
            min_allocatable_resources: parse::min_allocatable(&self.min_allocatable_resources)
                .unwrap_or_default(),
            domain: self.domain(),
            seed,
        }
    }

    /// Where the replicated log of the registry is; `None` for a registry in memory.
    pub(crate) fn log_directory(&self) -> Option<PathBuf> {
        let directory = self.work_dir.as_ref().filter(|_| self.registry.as_deref() != Some("in_memory"));
        directory.map(|directory| directory.join("replicated_log"))
    }

    /// Says what is missing for a registry that outlives the master.
    ///
    /// # Errors
    ///
    /// When there is no work directory, or no quorum for several masters, and nobody said that the registry may get lost.
    pub fn check_registry(&self) -> Result<(), &'static str> {
        if self.work_dir.is_none() && self.registry.as_deref() != Some("in_memory") {
            return Err(
                "--work_dir is missing: the registry is kept there. With --registry=in_memory it is lost when \
                        the master ends",
            );
        }
        if self.zk.is_some() && self.quorum.is_none() && self.registry.as_deref() != Some("in_memory") {
            return Err(
                "--quorum is missing: masters that elect a leader share the registry. It is 2 for three masters",
            );
        }
        Ok(())
    }

    /// The roles that frameworks may have; `None` for any.
    pub(crate) fn role_whitelist(&self) -> Option<BTreeSet<String>> {
        if self.roles.is_empty() {
            return None;
        }
        // The default role is always allowed.
        Some(self.roles.iter().cloned().chain(["*".to_owned()]).collect())
    }

    /// The weights of roles.
    pub(crate) fn weights(&self) -> BTreeMap<String, f64> {
        self.weights.as_deref().and_then(|weights| parse::weights(weights).ok()).unwrap_or_default()
    }

    /// How many messages of drivers are looked at, if that has a limit.
    pub(crate) fn rate_limits(&self) -> Option<RateLimits> {
        self.rate_limits.as_ref().and_then(|limits| parse::rate_limits(limits).ok())
    }

    /// The fault domain.
    pub(crate) fn domain(&self) -> Option<DomainInfo> {
        self.domain.as_ref().and_then(|domain| parse::domain(domain).ok())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mesos_cluster::RemovalRate;
    use stout::flags::{Parsed, Parser};

    fn parse(arguments: &[&str]) -> Result<Flags, String> {
        match Parser::new("mesos-master", "").parse(arguments.iter().copied()) {
            Ok(Parsed::Flags { flags, .. }) => Ok(flags),
            Ok(other) => panic!("{other:?}"),
            Err(error) => Err(error.problems().join("; ")),
        }
    }

    #[test]
    fn defaults_are_those_of_mesos() {
        let flags = Flags::default();
        let expected = Options::new(MasterInfo::default());
        assert_eq!(flags.options(MasterInfo::default(), 0), expected);
        assert_eq!(flags.port, 5050);
    }

    #[test]
    fn values_that_make_no_sense_are_refused() {
        for (argument, part) in [
            ("--offer_timeout=0secs", "greater than zero"),
            ("--agent_reregister_timeout=5mins", "less than 10mins"),
            ("--slave_reregister_timeout=5mins", "less than 10mins"),
            ("--agent_ping_timeout=999ms", "not within"),
            ("--agent_ping_timeout=16mins", "not within"),
            ("--max_agent_ping_timeouts=0", "less than 1"),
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
            ("--acls={\"run_task\":[]}", "'run_task' is no access control list"),
            (
                "--rate_limits={\"limits\":[{\"principal\":\"p\",\"qps\":0}]}",
                "'qps' must be greater than zero",
            ),
            ("--rate_limits={\"limits\":[{\"principal\":\"p\"},{\"principal\":\"p\"}]}", "two limits"),
        ] {
            let error = parse(&[argument]).expect_err(argument);
            assert!(error.contains(part), "{argument}: {error}");
        }
    }

    #[test]
    fn model_gets_what_was_given() {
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
