//! What the metrics of master and agent mean, and what Prometheus gets to read of them.

use libprocess::metrics::Described;

/// Mesos counts memory and disk in these.
const MEGABYTE: f64 = 1048576.0;

const fn counter(metric: &'static str, name: &'static str, help: &'static str) -> Described {
    Described::counter(metric, name, help)
}

const fn gauge(metric: &'static str, name: &'static str, help: &'static str) -> Described {
    Described::gauge(metric, name, help)
}

const CPUS: &str = "CPUs that agents have (amount=total) and that are allocated (amount=used).";
const GPUS: &str = "GPUs that agents have (amount=total) and that are allocated (amount=used).";
const MEMORY: &str = "Memory that agents have (amount=total) and that is allocated (amount=used).";
const DISK: &str = "Disk that agents have (amount=total) and that is allocated (amount=used).";
const SHARE: &str = "What share of a resource is allocated, from 0 to 1.";
const PRINCIPAL: &str =
    "Messages of frameworks by their principal: those that came, and those that were worked off.";
const VALIDITY: &str =
    "Messages that were passed on (valid=yes), and that were dropped since they made no sense.";

/// All metrics that have a meaning to operators. The first row that fits counts.
pub const METRICS: &[Described] = &[
    // The master.
    gauge("master/uptime_secs", "mesos_master_uptime_seconds", "How long this master has run."),
    gauge("master/elected", "mesos_master_elected", "1 at the master that leads, 0 at others."),
    gauge(
        "master/slaves_{state}",
        "mesos_master_agents",
        "Agents by state; those that are connected are also active or not.",
    ),
    gauge(
        "master/frameworks_{state}",
        "mesos_master_frameworks",
        "Frameworks by state; those that are connected are also active or not.",
    ),
    gauge(
        "master/outstanding_offers",
        "mesos_master_outstanding_offers",
        "Offers that no framework has answered yet.",
    ),
    gauge("master/tasks_{state}", "mesos_master_tasks", "Tasks that are not over, by state."),
    counter(
        "master/tasks_{state}",
        "mesos_master_tasks_ended_total",
        "Tasks that are over, by their last state.",
    ),
    counter(
        "master/task_{state}/source_{source}/reason_{reason}",
        "mesos_master_task_ends_total",
        "Tasks that are over, by state, and by who said so and why.",
    ),
    gauge(
        "master/event_queue_{kind}",
        "mesos_master_event_queue",
        "What waits for the master's actor, by kind.",
    ),
    gauge(
        "master/operator_event_stream_subscribers",
        "mesos_master_event_subscribers",
        "Operators who hear of what happens (SUBSCRIBE).",
    ),
    counter(
        "master/operator_event_stream_subscribers_cut_off",
        "mesos_master_event_subscribers_cut_off_total",
        "Operators who were cut off since they did not read what happens.",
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
        "Messages that came from nobody who may send them.",
    ),
    counter(
        "master/messages_{type}",
        "mesos_master_messages_total",
        "Messages and calls that came, by type.",
    ),
    counter("master/invalid_{type}", "mesos_master_checked_messages_total{valid=\"no\"}", VALIDITY),
    counter("master/valid_{type}", "mesos_master_checked_messages_total{valid=\"yes\"}", VALIDITY),
    counter(
        "master/slave_removals/reason_{reason}",
        "mesos_master_agent_removals_total",
        "Agents that were removed, by reason.",
    ),
    // Their sum.
    counter("master/slave_removals", "", ""),
    counter(
        "master/recovery_slave_removals",
        "mesos_master_recovery_agent_removals_total",
        "Agents that did not come back after a failover of the master.",
    ),
    counter(
        "master/slave_registrations",
        "mesos_master_agent_registrations_total{again=\"no\"}",
        "Agents that registered, for the first time and again.",
    ),
    counter(
        "master/slave_reregistrations",
        "mesos_master_agent_registrations_total{again=\"yes\"}",
        "Agents that registered, for the first time and again.",
    ),
    counter(
        "master/slave_unreachable_{step}",
        "mesos_master_agent_unreachable_total",
        "Agents that were to be marked as unreachable (step=scheduled), and what became of that.",
    ),
    // Mesos keeps these at 0 for the sake of old readers.
    counter("master/slave_shutdowns_{step}", "", ""),
    counter("frameworks/{principal}/messages_{step}", "mesos_framework_messages_total", PRINCIPAL),
    // The allocator.
    counter("allocator/mesos/allocation_runs", "mesos_allocator_runs_total", "Allocation cycles."),
    Described::timer(
        "allocator/mesos/allocation_run_ms",
        "mesos_allocator_run_seconds",
        "How long an allocation cycle takes.",
    ),
    Described::timer(
        "allocator/mesos/allocation_run_latency_ms",
        "mesos_allocator_run_latency_seconds",
        "How long a cycle waits for its turn.",
    ),
    gauge(
        "allocator/mesos/event_queue_dispatches",
        "mesos_allocator_event_queue",
        "What waits for the allocator's actor.",
    ),
    // Its old name.
    gauge("allocator/event_queue_dispatches", "", ""),
    // The master tells the same of all agents, in better units.
    gauge("allocator/mesos/resources/{resource}/total", "", ""),
    gauge(
        "allocator/mesos/resources/cpus/offered_or_allocated",
        "mesos_allocator_taken_cpus",
        "CPUs that are offered or allocated.",
    ),
    gauge(
        "allocator/mesos/resources/mem/offered_or_allocated",
        "mesos_allocator_taken_memory_bytes",
        "Memory that is offered or allocated.",
    )
    .times(MEGABYTE),
    gauge(
        "allocator/mesos/resources/disk/offered_or_allocated",
        "mesos_allocator_taken_disk_bytes",
        "Disk that is offered or allocated.",
    )
    .times(MEGABYTE),
    gauge(
        "allocator/mesos/roles/{role}/shares/dominant",
        "mesos_allocator_role_share_ratio",
        "The largest share of a resource that a role has, from 0 to 1.",
    ),
    gauge(
        "allocator/mesos/offer_filters/roles/{role}/active",
        "mesos_allocator_offer_filters",
        "Refusals of offers that still count, by role.",
    ),
    gauge(
        "allocator/mesos/quota/roles/{role}/resources/{resource}/guarantee",
        "mesos_allocator_quota_guarantee",
        "What a role is guaranteed; memory and disk in megabytes.",
    ),
    gauge(
        "allocator/mesos/quota/roles/{role}/resources/{resource}/offered_or_allocated",
        "mesos_allocator_quota_taken",
        "What counts against the quota of a role; memory and disk in megabytes.",
    ),
    gauge(
        "allocator/mesos/frameworks/{framework}/since_last_offer_secs",
        "mesos_allocator_framework_wait_seconds",
        "For how long a framework was offered nothing.",
    ),
    // The registry.
    gauge(
        "registrar/queued_operations",
        "mesos_registrar_queued_operations",
        "Changes of the registry that wait to be written.",
    ),
    gauge("registrar/registry_size_bytes", "mesos_registrar_registry_bytes", "How large the registry is."),
    gauge(
        "registrar/log/recovered",
        "mesos_registrar_log_recovered",
        "1 once the replica of this master takes part in the replicated log.",
    ),
    gauge(
        "registrar/log/ensemble_size",
        "mesos_registrar_log_replicas",
        "How many replicas of the log are known.",
    ),
    Described::timer(
        "registrar/state_fetch_ms",
        "mesos_registrar_fetch_seconds",
        "How long reading the registry takes.",
    ),
    Described::timer(
        "registrar/state_store_ms",
        "mesos_registrar_store_seconds",
        "How long writing the registry takes.",
    ),
    // The agent.
    gauge("slave/uptime_secs", "mesos_agent_uptime_seconds", "How long this agent has run."),
    gauge("slave/registered", "mesos_agent_registered", "1 while the agent is registered with a master."),
    gauge(
        "slave/frameworks_active",
        "mesos_agent_frameworks",
        "Frameworks that have something on this agent.",
    ),
    gauge("slave/tasks_{state}", "mesos_agent_tasks", "Tasks of this agent that are not over, by state."),
    counter(
        "slave/tasks_{state}",
        "mesos_agent_tasks_ended_total",
        "Tasks of this agent that are over, by their last state.",
    ),
    gauge("slave/executors_{state}", "mesos_agent_executors", "Executors of this agent, by state."),
    counter(
        "slave/executors_{end}",
        "mesos_agent_executors_ended_total",
        "Executors of this agent that have ended, by how.",
    ),
    gauge(
        "slave/executor_directory_max_allowed_age_secs",
        "mesos_agent_sandbox_age_max_seconds",
        "After how long sandboxes are deleted, as much disk as is free now.",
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
        "Containers that could not be launched.",
    ),
    counter(
        "slave/recovery_errors",
        "mesos_agent_recovery_errors_total",
        "What could not be read when the agent last started.",
    ),
    gauge("gc/path_removals_pending", "mesos_agent_gc_pending", "Directories that will be deleted."),
    counter(
        "gc/path_removals_{result}",
        "mesos_agent_gc_removals_total",
        "Directories that were to be deleted, by result.",
    ),
    // Containers.
    counter(
        "containerizer/mesos/container_destroy_errors",
        "mesos_containerizer_destroy_errors_total",
        "Containers that could not be cleaned up.",
    ),
    counter(
        "containerizer/fetcher/task_fetches_{result}",
        "mesos_fetcher_fetches_total",
        "Fetches for tasks, by result.",
    ),
    gauge(
        "containerizer/fetcher/cache_size_{amount}_bytes",
        "mesos_fetcher_cache_bytes",
        "Room in the cache of URIs: total, and used.",
    ),
    // Images.
    gauge(
        "containerizer/mesos/filesystem/containers_new_rootfs",
        "mesos_images_containers",
        "Containers that have a file system which is made of an image.",
    ),
    counter(
        "containerizer/mesos/provisioner/remove_container_errors",
        "mesos_images_rootfs_removal_errors_total",
        "Containers whose root file systems could not be removed.",
    ),
    // A part of these.
    counter("containerizer/mesos/provisioner/bind/remove_rootfs_errors", "", ""),
    Described::timer(
        "containerizer/mesos/provisioner/docker_store/image_pull_ms",
        "mesos_images_pull_seconds",
        "How long it takes to pull an image.",
    ),
    gauge("containerizer/mesos/provisioner/images", "mesos_images_stored", "Images that the agent keeps."),
    gauge("containerizer/mesos/provisioner/layers", "mesos_images_layers", "Layers that the agent keeps."),
    gauge(
        "containerizer/mesos/provisioner/store_bytes",
        "mesos_images_store_bytes",
        "Room that all layers take.",
    ),
    counter(
        "containerizer/mesos/provisioner/gc_freed_bytes",
        "mesos_images_freed_bytes_total",
        "Room that was made by removing images.",
    ),
    counter(
        "containerizer/mesos/provisioner/gc_errors",
        "mesos_images_removal_errors_total",
        "Removals of images that have failed.",
    ),
    // Storage.
    counter(
        "resource_providers/{provider}/csi_plugin/container_terminations",
        "mesos_csi_plugin_ends_total",
        "How often the container of a provider's plugin has ended.",
    ),
    gauge(
        "resource_providers/{provider}/csi_plugin/rpcs/{call}/pending",
        "mesos_csi_pending_calls",
        "Calls to a provider's plugin that are under way.",
    ),
    counter(
        "resource_providers/{provider}/csi_plugin/rpcs/{call}/{result}",
        "mesos_csi_calls_total",
        "Calls to a provider's plugin that are over, by result.",
    ),
    // The machine.
    gauge("system/cpus_total", "mesos_system_cpus", "Processors of the machine."),
    gauge("system/load_{time}", "mesos_system_load", "Average load of the machine."),
    gauge("system/mem_total_bytes", "mesos_system_memory_bytes{amount=\"total\"}", "Memory of the machine."),
    gauge("system/mem_free_bytes", "mesos_system_memory_bytes{amount=\"free\"}", "Memory of the machine."),
];

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use libprocess::metrics::DescribedKind;

    #[test]
    fn each_name_has_one_kind_and_one_help() {
        let mut known: BTreeMap<&str, (DescribedKind, &str)> = BTreeMap::new();
        for row in METRICS.iter().filter(|row| !row.name.is_empty()) {
            let name = row.name.split('{').next().unwrap_or_default();
            let told = (row.kind, row.help);
            assert_eq!(*known.entry(name).or_insert(told), told, "{name}");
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
