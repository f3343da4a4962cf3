//! The flags of an Apache Mesos agent that have no effect here.

use stout::flags::IgnoredFlag;

const APPC: &str = "Appc images are not supported";
const SYSTEMD: &str = "tasks survive a restart of the agent if its unit has KillMode=process";
const WORK_DIR: &str = "this state is always kept in --work_dir";
const PORT_MAPPING: &str = "the network/port_mapping isolator is not supported";
const IP6: &str = "the agent does not report an IPv6 address for containers on the host network";
const AGENT_CGROUP: &str = "the agent stays in the cgroups that it was started in";

/// The flags of Mesos 1.5 and 1.11 that are not among the [`AgentFlags`](super::AgentFlags).
pub const IGNORED_FLAGS: &[IgnoredFlag] = &[
    IgnoredFlag::new("agent_subsystems", AGENT_CGROUP),
    IgnoredFlag::new("slave_subsystems", AGENT_CGROUP),
    IgnoredFlag::new("appc_simple_discovery_uri_prefix", APPC),
    IgnoredFlag::new("appc_store_dir", APPC),
    IgnoredFlag::new("cgroups_destroy_timeout", "this timeout is not configurable"),
    IgnoredFlag::new(
        "docker",
        "the agent calls the Docker engine at --docker_socket, not its client program",
    ),
    IgnoredFlag::new("docker_volume_checkpoint_dir", WORK_DIR),
    IgnoredFlag::boolean("network_cni_root_dir_persist", WORK_DIR),
    IgnoredFlag::boolean(
        "enforce_container_ports",
        "the network/ports isolator always kills a violating container",
    ),
    IgnoredFlag::boolean(
        "gc_non_executor_container_sandboxes",
        "nested sandboxes are collected with their executor's",
    ),
    IgnoredFlag::new("ip6", IP6),
    IgnoredFlag::new("ip6_discovery_command", IP6),
    IgnoredFlag::boolean("memory_profiling", "there are no memory profiling endpoints"),
    IgnoredFlag::boolean("network_cni_metrics", "the network/cni isolator reports no interface statistics"),
    IgnoredFlag::boolean("systemd_enable_support", SYSTEMD),
    IgnoredFlag::new("systemd_runtime_directory", SYSTEMD),
    IgnoredFlag::new("egress_flow_classifier_parent", PORT_MAPPING),
    IgnoredFlag::new("egress_rate_limit_per_container", PORT_MAPPING),
    IgnoredFlag::boolean("egress_unique_flow_per_container", PORT_MAPPING),
    IgnoredFlag::new("ephemeral_ports_per_container", PORT_MAPPING),
    IgnoredFlag::new("eth0_name", PORT_MAPPING),
    IgnoredFlag::new("lo_name", PORT_MAPPING),
    IgnoredFlag::boolean("network_enable_snmp_statistics", PORT_MAPPING),
    IgnoredFlag::boolean("network_enable_socket_statistics_details", PORT_MAPPING),
    IgnoredFlag::boolean("network_enable_socket_statistics_summary", PORT_MAPPING),
    IgnoredFlag::new("docker_mesos_image", "executors run on the agent's host, not in a Docker container")
        .only(&[]),
    IgnoredFlag::new("master_detector", "the master is found through --master, not a module").only(&[]),
];
