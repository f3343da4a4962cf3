//! Descriptions and Prometheus names of the master and agent metrics.

use libprocess::metrics::Described;

/// The unit in which Mesos measures memory and disk, in bytes.
const MEGABYTE: f64 = 1048576.0;

const fn counter(metric: &'static str, name: &'static str, help: &'static str) -> Described {
    Described::counter(metric, name, help)
}

const fn gauge(metric: &'static str, name: &'static str, help: &'static str) -> Described {
    Described::gauge(metric, name, help)
}

const CPUS: &str = "Number of CPUs in total (amount=total) and allocated (amount=used).";
const GPUS: &str = "Number of GPUs in total (amount=total) and allocated (amount=used).";
const MEMORY: &str = "Memory in total (amount=total) and allocated (amount=used), in bytes.";
const DISK: &str = "Disk space in total (amount=total) and allocated (amount=used), in bytes.";
const SHARE: &str = "Fraction of a resource that is allocated, from 0 to 1.";
const PRINCIPAL: &str = "Number of framework messages received and processed, by principal.";
const VALIDITY: &str =
    "Number of valid messages forwarded (valid=yes) and invalid messages dropped (valid=no).";

/// Descriptions of all operator-facing metrics. The first matching row applies.
pub const METRICS: &[Described] = &[
    // These come first because a framework's name could match a later pattern.
    gauge(
        "master/frameworks/{name}/{framework}/roles/{role}/suppressed",
        "mesos_framework_suppressed",
        "1 if a framework has suppressed offers in a role.",
    ),
    gauge(
        "master/frameworks/{name}/{framework}/subscribed",
        "mesos_framework_subscribed",
        "1 if a framework is active.",
    ),
    gauge(
        "master/frameworks/{name}/{framework}/tasks/{phase}/task_{state}",
        "mesos_framework_tasks",
        "Number of a framework's current tasks (phase=active) and past tasks (phase=terminal).",
    ),
    counter(
        "master/frameworks/{name}/{framework}/offers/{outcome}",
        "mesos_framework_offers_total",
        "Number of offers sent to a framework, and their outcomes.",
    ),
    // Not exported: about 45 series per framework.
    counter("master/frameworks/{call_event_or_operation}", "", ""),
    gauge("master/operations/{type}/total", "", ""),
    gauge(
        "master/operations/{type}/{state}",
        "mesos_master_operations",
        "Number of offer operations that are pending or have ended, by type and state.",
    ),
    // Not exported: sums of the above.
    gauge("master/operations/{state}", "", ""),
    // These come before the patterns for resources, which the name of a condition could match.
    gauge(
        "master/conditions/{kind}",
        "mesos_master_agent_conditions",
        "Number of agents that report a condition, such as kind=disk_full.",
    ),
    gauge(
        "slave/conditions/{kind}",
        "mesos_agent_conditions",
        "Number of the agent's conditions, such as kind=disk_full.",
    ),
    // The master.
    gauge("master/uptime_secs", "mesos_master_uptime_seconds", "Uptime of the master, in seconds."),
    gauge("master/elected", "mesos_master_elected", "1 if this master is the elected leader, 0 otherwise."),
    gauge(
        "master/slaves_{state}",
        "mesos_master_agents",
        "Number of agents, by state. Connected agents are also counted as active or inactive, and as unhealthy if a \
         condition keeps them from starting tasks.",
    ),
    gauge(
        "master/frameworks_{state}",
        "mesos_master_frameworks",
        "Number of frameworks, by state. Connected frameworks are also counted as active or inactive.",
    ),
    gauge(
        "master/outstanding_offers",
        "mesos_master_outstanding_offers",
        "Number of offers not yet accepted or declined.",
    ),
    gauge("master/tasks_{state}", "mesos_master_tasks", "Number of non-terminal tasks, by state."),
    counter(
        "master/tasks_{state}",
        "mesos_master_tasks_ended_total",
        "Number of terminated tasks, by terminal state.",
    ),
    counter(
        "master/task_{state}/source_{source}/reason_{reason}",
        "mesos_master_task_ends_total",
        "Number of terminated tasks whose final update has a reason, by state, source and reason.",
    ),
    gauge(
        "master/event_queue_{kind}",
        "mesos_master_event_queue",
        "Number of events queued for the master actor, by kind.",
    ),
    gauge(
        "master/operator_event_stream_subscribers",
        "mesos_master_event_subscribers",
        "Number of subscribers to the operator event stream (SUBSCRIBE).",
    ),
    counter(
        "master/operator_event_stream_subscribers_cut_off",
        "mesos_master_event_subscribers_cut_off_total",
        "Number of event stream subscribers disconnected for reading too slowly.",
    ),
    gauge("master/{resource}_revocable_percent", "mesos_master_allocated_ratio{revocable=\"yes\"}", SHARE),
    gauge("master/{resource}_percent", "mesos_master_allocated_ratio{revocable=\"no\"}", SHARE),
    gauge("master/cpus_revocable_{amount}", "mesos_master_cpus{revocable=\"yes\"}", CPUS),
    gauge("master/cpus_{amount}", "mesos_master_cpus{revocable=\"no\"}", CPUS),
    gauge("master/gpus_revocable_{amount}", "mesos_master_gpus{revocable=\"yes\"}", GPUS),
    gauge("master/gpus_{amount}", "mesos_master_gpus{revocable=\"no\"}", GPUS),
    gauge("master/mem_revocable_{amount}", "mesos_master_memory_bytes{revocable=\"yes\"}", MEMORY)
        .times(MEGABYTE),
    gauge("master/mem_{amount}", "mesos_master_memory_bytes{revocable=\"no\"}", MEMORY).times(MEGABYTE),
    gauge("master/disk_revocable_{amount}", "mesos_master_disk_bytes{revocable=\"yes\"}", DISK)
        .times(MEGABYTE),
    gauge("master/disk_{amount}", "mesos_master_disk_bytes{revocable=\"no\"}", DISK).times(MEGABYTE),
    counter(
        "master/dropped_messages",
        "mesos_master_dropped_messages_total",
        "Number of messages dropped because the sender was not allowed to send them.",
    ),
    counter(
        "master/messages_{type}",
        "mesos_master_messages_total",
        "Number of messages and calls received, by type.",
    ),
    counter("master/invalid_{type}", "mesos_master_checked_messages_total{valid=\"no\"}", VALIDITY),
    counter("master/valid_{type}", "mesos_master_checked_messages_total{valid=\"yes\"}", VALIDITY),
    counter(
        "master/slave_removals/reason_{reason}",
        "mesos_master_agent_removals_total",
        "Number of agents removed, by reason.",
    ),
    // Not exported: the sum of the above.
    counter("master/slave_removals", "", ""),
    counter(
        "master/recovery_slave_removals",
        "mesos_master_recovery_agent_removals_total",
        "Number of agents that did not reregister after a master failover.",
    ),
    counter(
        "master/slave_registrations",
        "mesos_master_agent_registrations_total{again=\"no\"}",
        "Number of agent registrations (again=no) and reregistrations (again=yes).",
    ),
    counter(
        "master/slave_reregistrations",
        "mesos_master_agent_registrations_total{again=\"yes\"}",
        "Number of agent registrations (again=no) and reregistrations (again=yes).",
    ),
    counter(
        "master/slave_unreachable_{step}",
        "mesos_master_agent_unreachable_total",
        "Number of agents scheduled to be marked unreachable (step=scheduled), and the outcomes.",
    ),
    // Not exported: Mesos keeps these at 0 for compatibility with old clients.
    counter("master/slave_shutdowns_{step}", "", ""),
    counter("frameworks/{principal}/messages_{step}", "mesos_framework_messages_total", PRINCIPAL),
    // The allocator.
    counter(
        "allocator/mesos/allocation_runs",
        "mesos_allocator_runs_total",
        "Number of allocation cycles run.",
    ),
    Described::timer(
        "allocator/mesos/allocation_run_ms",
        "mesos_allocator_run_seconds",
        "Duration of an allocation cycle, in seconds.",
    ),
    Described::timer(
        "allocator/mesos/allocation_run_latency_ms",
        "mesos_allocator_run_latency_seconds",
        "Time an allocation cycle is queued before it starts, in seconds.",
    ),
    gauge(
        "allocator/mesos/event_queue_dispatches",
        "mesos_allocator_event_queue",
        "Number of events queued for the allocator actor.",
    ),
    // Not exported: the legacy name of the above.
    gauge("allocator/event_queue_dispatches", "", ""),
    // Not exported: the master reports the same cluster totals in base units.
    gauge("allocator/mesos/resources/{resource}/total", "", ""),
    gauge(
        "allocator/mesos/resources/cpus/offered_or_allocated",
        "mesos_allocator_taken_cpus",
        "Number of CPUs offered or allocated.",
    ),
    gauge(
        "allocator/mesos/resources/mem/offered_or_allocated",
        "mesos_allocator_taken_memory_bytes",
        "Memory offered or allocated, in bytes.",
    )
    .times(MEGABYTE),
    gauge(
        "allocator/mesos/resources/disk/offered_or_allocated",
        "mesos_allocator_taken_disk_bytes",
        "Disk space offered or allocated, in bytes.",
    )
    .times(MEGABYTE),
    gauge(
        "allocator/mesos/roles/{role}/shares/dominant",
        "mesos_allocator_role_share_ratio",
        "Dominant resource share of a role, from 0 to 1.",
    ),
    gauge(
        "allocator/mesos/offer_filters/roles/{role}/active",
        "mesos_allocator_offer_filters",
        "Number of active offer filters, by role.",
    ),
    gauge(
        "allocator/mesos/quota/roles/{role}/resources/{resource}/guarantee",
        "mesos_allocator_quota_guarantee",
        "Quota guarantee of a role, by resource. Memory and disk are in megabytes.",
    ),
    gauge(
        "allocator/mesos/quota/roles/{role}/resources/{resource}/offered_or_allocated",
        "mesos_allocator_quota_taken",
        "Resources offered or allocated against the quota of a role. Memory and disk are in megabytes.",
    ),
    gauge(
        "allocator/mesos/quota/roles/{role}/resources/{resource}/limit",
        "mesos_allocator_quota_limit",
        "Quota limit of a role, by resource. Memory and disk are in megabytes.",
    ),
    gauge(
        "allocator/mesos/quota/roles/{role}/resources/{resource}/consumed",
        "mesos_allocator_quota_consumed",
        "Resources offered to, allocated to or reserved for a role with quota and its descendants.",
    ),
    gauge(
        "allocator/mesos/frameworks/{framework}/since_last_offer_secs",
        "mesos_allocator_framework_wait_seconds",
        "Time since a framework last received an offer, in seconds.",
    ),
    // The registry.
    gauge(
        "registrar/queued_operations",
        "mesos_registrar_queued_operations",
        "Number of registry operations waiting to be written.",
    ),
    gauge(
        "registrar/registry_size_bytes",
        "mesos_registrar_registry_bytes",
        "Size of the registry, in bytes.",
    ),
    gauge(
        "registrar/log/recovered",
        "mesos_registrar_log_recovered",
        "1 once this master's replica of the replicated log has recovered, 0 before.",
    ),
    gauge(
        "registrar/log/ensemble_size",
        "mesos_registrar_log_replicas",
        "Number of known replicas of the replicated log.",
    ),
    gauge(
        "registrar/log/last_position",
        "mesos_registrar_log_last_position",
        "Last position of the replicated log that this master's replica has received.",
    ),
    gauge(
        "registrar/log/learned_position",
        "mesos_registrar_log_learned_position",
        "Position up to which this master's replica has learned every entry of the replicated log.",
    ),
    Described::timer(
        "registrar/state_fetch_ms",
        "mesos_registrar_fetch_seconds",
        "Registry read latency, in seconds.",
    ),
    Described::timer(
        "registrar/state_store_ms",
        "mesos_registrar_store_seconds",
        "Registry write latency, in seconds.",
    ),
    // The agent.
    gauge("slave/uptime_secs", "mesos_agent_uptime_seconds", "Uptime of the agent, in seconds."),
    gauge(
        "slave/registered",
        "mesos_agent_registered",
        "1 if the agent is registered with a master, 0 otherwise.",
    ),
    gauge(
        "slave/frameworks_active",
        "mesos_agent_frameworks",
        "Number of frameworks with tasks or executors on this agent.",
    ),
    gauge(
        "slave/tasks_{state}",
        "mesos_agent_tasks",
        "Number of non-terminal tasks on this agent, by state.",
    ),
    counter(
        "slave/tasks_{state}",
        "mesos_agent_tasks_ended_total",
        "Number of terminated tasks on this agent, by terminal state.",
    ),
    gauge("slave/executors_{state}", "mesos_agent_executors", "Number of executors on this agent, by state."),
    counter(
        "slave/executors_{end}",
        "mesos_agent_executors_ended_total",
        "Number of terminated executors on this agent, by cause.",
    ),
    gauge(
        "slave/executor_directory_max_allowed_age_secs",
        "mesos_agent_sandbox_age_max_seconds",
        "Age at which sandboxes are garbage collected, given the current disk usage, in seconds.",
    ),
    gauge("slave/{resource}_revocable_percent", "mesos_agent_allocated_ratio{revocable=\"yes\"}", SHARE),
    gauge("slave/{resource}_percent", "mesos_agent_allocated_ratio{revocable=\"no\"}", SHARE),
    gauge("slave/cpus_revocable_{amount}", "mesos_agent_cpus{revocable=\"yes\"}", CPUS),
    gauge("slave/cpus_{amount}", "mesos_agent_cpus{revocable=\"no\"}", CPUS),
    gauge("slave/gpus_revocable_{amount}", "mesos_agent_gpus{revocable=\"yes\"}", GPUS),
    gauge("slave/gpus_{amount}", "mesos_agent_gpus{revocable=\"no\"}", GPUS),
    gauge("slave/mem_revocable_{amount}", "mesos_agent_memory_bytes{revocable=\"yes\"}", MEMORY)
        .times(MEGABYTE),
    gauge("slave/mem_{amount}", "mesos_agent_memory_bytes{revocable=\"no\"}", MEMORY).times(MEGABYTE),
    gauge("slave/disk_revocable_{amount}", "mesos_agent_disk_bytes{revocable=\"yes\"}", DISK).times(MEGABYTE),
    gauge("slave/disk_{amount}", "mesos_agent_disk_bytes{revocable=\"no\"}", DISK).times(MEGABYTE),
    counter("slave/invalid_{type}", "mesos_agent_checked_messages_total{valid=\"no\"}", VALIDITY),
    counter("slave/valid_{type}", "mesos_agent_checked_messages_total{valid=\"yes\"}", VALIDITY),
    counter(
        "slave/container_launch_errors",
        "mesos_agent_container_launch_errors_total",
        "Number of containers that failed to launch.",
    ),
    gauge(
        "slave/recovery_time_secs",
        "mesos_agent_recovery_seconds",
        "Duration of the last agent recovery, in seconds.",
    ),
    gauge(
        "containerizer/mesos/disk/project_ids_{amount}",
        "mesos_containerizer_xfs_project_ids",
        "Number of XFS project IDs in total (amount=total) and unused (amount=free).",
    ),
    gauge(
        "volume_gid_manager/volume_gids_{amount}",
        "mesos_containerizer_volume_gids",
        "Number of volume group IDs in total (amount=total) and unused (amount=free).",
    ),
    counter(
        "slave/recovery_errors",
        "mesos_agent_recovery_errors_total",
        "Number of errors reading checkpointed state during the last agent recovery.",
    ),
    gauge(
        "gc/path_removals_pending",
        "mesos_agent_gc_pending",
        "Number of directories scheduled for garbage collection.",
    ),
    counter(
        "gc/path_removals_{result}",
        "mesos_agent_gc_removals_total",
        "Number of directory removals attempted by garbage collection, by result.",
    ),
    // Containers.
    counter(
        "containerizer/mesos/container_destroy_errors",
        "mesos_containerizer_destroy_errors_total",
        "Number of containers that could not be destroyed cleanly.",
    ),
    counter(
        "containerizer/fetcher/task_fetches_{result}",
        "mesos_fetcher_fetches_total",
        "Number of task fetches, by result.",
    ),
    gauge(
        "containerizer/fetcher/cache_size_{amount}_bytes",
        "mesos_fetcher_cache_bytes",
        "Fetcher cache capacity (amount=total) and usage (amount=used), in bytes.",
    ),
    // Images.
    gauge(
        "containerizer/mesos/filesystem/containers_new_rootfs",
        "mesos_images_containers",
        "Number of containers with a root file system provisioned from an image.",
    ),
    counter(
        "containerizer/mesos/provisioner/remove_container_errors",
        "mesos_images_rootfs_removal_errors_total",
        "Number of containers whose root file system could not be removed.",
    ),
    // Not exported: a subset of the above.
    counter("containerizer/mesos/provisioner/bind/remove_rootfs_errors", "", ""),
    Described::timer(
        "containerizer/mesos/provisioner/docker_store/image_pull_ms",
        "mesos_images_pull_seconds",
        "Duration of an image pull, in seconds.",
    ),
    gauge(
        "containerizer/mesos/provisioner/images",
        "mesos_images_stored",
        "Number of images stored on the agent.",
    ),
    gauge(
        "containerizer/mesos/provisioner/layers",
        "mesos_images_layers",
        "Number of image layers stored on the agent.",
    ),
    gauge(
        "containerizer/mesos/provisioner/store_bytes",
        "mesos_images_store_bytes",
        "Disk space used by all image layers, in bytes.",
    ),
    counter("dns/queries", "mesos_dns_queries_total", "Number of DNS queries that the agent has received."),
    counter(
        "dns/forwarded",
        "mesos_dns_forwarded_total",
        "Number of DNS queries for the host's name servers.",
    ),
    counter(
        "dns/forward_failures",
        "mesos_dns_forward_failures_total",
        "Number of those that no server has answered.",
    ),
    gauge(
        "dns/consecutive_forward_failures",
        "mesos_dns_consecutive_forward_failures",
        "Number of forwarded DNS queries that have failed since the last answer.",
    ),
    gauge(
        "dns/stale_zones",
        "mesos_dns_stale_zones",
        "Number of job servers whose DNS records the agent cannot follow.",
    ),
    counter(
        "bridge/restored_containers",
        "mesos_bridge_restored_containers_total",
        "Number of times that the agent has restored a container's port mappings.",
    ),
    gauge(
        "bridge/broken_ports",
        "mesos_bridge_broken_ports",
        "Number of mapped ports that the agent cannot restore.",
    ),
    gauge(
        "containerizer/mesos/provisioner/pulls",
        "mesos_images_pulls",
        "Number of image pulls in progress.",
    ),
    gauge(
        "containerizer/mesos/provisioner/pull_received_bytes",
        "mesos_images_pull_received_bytes",
        "What the pulls in progress have downloaded, in bytes.",
    ),
    gauge(
        "containerizer/mesos/provisioner/pull_size_bytes",
        "mesos_images_pull_size_bytes",
        "What the pulls in progress download in total, in bytes.",
    ),
    counter(
        "containerizer/mesos/provisioner/gc_freed_bytes",
        "mesos_images_freed_bytes_total",
        "Disk space freed by removing images, in bytes.",
    ),
    counter(
        "containerizer/mesos/provisioner/gc_errors",
        "mesos_images_removal_errors_total",
        "Number of failed image removals.",
    ),
    // Storage.
    counter(
        "resource_providers/{provider}/csi_plugin/container_terminations",
        "mesos_csi_plugin_ends_total",
        "Number of times a resource provider's CSI plugin container has terminated.",
    ),
    gauge(
        "resource_providers/{provider}/csi_plugin/rpcs/{call}/pending",
        "mesos_csi_pending_calls",
        "Number of in-flight calls to a resource provider's CSI plugin.",
    ),
    counter(
        "resource_providers/{provider}/csi_plugin/rpcs/{call}/{result}",
        "mesos_csi_calls_total",
        "Number of completed calls to a resource provider's CSI plugin, by result.",
    ),
    counter(
        "csi_plugins/{plugin}/csi_plugin/container_terminations",
        "mesos_external_csi_plugin_terminations_total",
        "Number of times the container of a CSI plugin for external volumes has terminated.",
    ),
    gauge(
        "csi_plugins/{plugin}/csi_plugin/rpcs/{call}/pending",
        "mesos_external_csi_pending_calls",
        "Number of in-flight calls to a CSI plugin for external volumes.",
    ),
    counter(
        "csi_plugins/{plugin}/csi_plugin/rpcs/{call}/{result}",
        "mesos_external_csi_calls_total",
        "Number of completed calls to a CSI plugin for external volumes, by result.",
    ),
    // The machine.
    counter(
        "libprocess/dead_letters",
        "mesos_dead_letters_total",
        "Messages to actors that were dropped without being handled.",
    ),
    gauge(
        "process/clock_offset_secs",
        "mesos_process_clock_offset_seconds",
        "Time by which the daemon's timestamps are ahead of the system clock, in seconds.",
    ),
    gauge(
        "process/open_files_max",
        "mesos_process_open_files_max",
        "Open file limit of the daemon, or 0 if it has none.",
    ),
    gauge(
        "process/work_dir_{amount}_bytes",
        "mesos_process_work_dir_bytes",
        "Size (amount=total) and free space (amount=free) of the work directory's file system, in bytes.",
    ),
    gauge(
        "process/work_dir_{amount}_inodes",
        "mesos_process_work_dir_inodes",
        "All (amount=total) and free (amount=free) inodes of that file system, or 0 if their number is not fixed.",
    ),
    gauge("system/cpus_total", "mesos_system_cpus", "Number of CPUs on the host."),
    gauge("system/load_{time}", "mesos_system_load", "Load average of the host."),
    gauge(
        "system/mem_total_bytes",
        "mesos_system_memory_bytes{amount=\"total\"}",
        "Total and free memory of the host, in bytes.",
    ),
    gauge(
        "system/mem_free_bytes",
        "mesos_system_memory_bytes{amount=\"free\"}",
        "Total and free memory of the host, in bytes.",
    ),
];

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use libprocess::metrics::DescribedKind;

    use super::*;

    #[test]
    fn each_name_has_one_kind_and_one_help() {
        let mut known: BTreeMap<&str, (DescribedKind, &str)> = BTreeMap::new();
        for row in METRICS.iter().filter(|row| !row.name.is_empty()) {
            let name = row.name.split('{').next().unwrap_or_default();
            let described = (row.kind, row.help);
            assert_eq!(*known.entry(name).or_insert(described), described, "{name}");
            assert!(name.starts_with("mesos_") && !row.help.is_empty(), "{name}");
            assert_eq!(name.ends_with("_total"), row.kind == DescribedKind::Counter, "{name}");
            assert_eq!(
                name.ends_with("_seconds"),
                row.kind == DescribedKind::Timer || row.metric.ends_with("_secs"),
                "{name}"
            );
        }
    }
}
