//! Conversion of engine responses to Mesos messages.

use mesos_api::v1::network_info::{IpAddress, Protocol};
use mesos_api::v1::{ContainerStatus, NetworkInfo, ResourceStatistics};
use mesos_linux_containerizer::Termination;
use serde_json::Value;

use super::NAME_PREFIX;
use super::limits::MEGABYTE;

/// Returns the ID of a listed container and whether it has processes, or `None` if its name lacks the Mesos
/// prefix.
pub(crate) fn listed(summary: &Value) -> Option<(String, bool)> {
    let names = summary["Names"].as_array()?;
    let mut ids = names.iter().filter_map(|name| name.as_str()?.strip_prefix('/')?.strip_prefix(NAME_PREFIX));
    let id = ids.find(|id| !id.contains('/'))?;
    Some((id.to_owned(), !matches!(summary["State"].as_str(), Some("created" | "dead" | "exited"))))
}

/// Returns a status that lists the networks in which the container has its own IP address.
pub(crate) fn status(inspected: &Value) -> ContainerStatus {
    let networks = inspected["NetworkSettings"]["Networks"].as_object().into_iter().flatten();
    let network_infos = networks.filter_map(|(name, endpoint)| network(name, endpoint)).collect();
    ContainerStatus { network_infos, ..Default::default() }
}

fn network(name: &str, endpoint: &Value) -> Option<NetworkInfo> {
    let ip_addresses: Vec<_> = [(Protocol::IPv4, "IPAddress"), (Protocol::IPv6, "GlobalIPv6Address")]
        .into_iter()
        .map(|(protocol, key)| IpAddress {
            protocol: Some(protocol.into()),
            ip_address: endpoint[key].as_str().map(str::to_owned),
        })
        .filter(|address| !address.ip_address().is_empty())
        .collect();
    (!ip_addresses.is_empty()).then(|| NetworkInfo {
        name: Some(name.to_owned()),
        ip_addresses,
        ..Default::default()
    })
}

/// Returns the `docker inspect` output that frameworks expect as the `data` of `TASK_RUNNING`. Environment
/// variables are omitted because they may contain secrets.
pub(crate) fn data(mut inspected: Value) -> Option<Vec<u8>> {
    if let Some(config) = inspected.get_mut("Config").and_then(Value::as_object_mut) {
        config.remove("Env");
    }
    serde_json::to_vec(&[inspected]).ok()
}

/// Returns the termination to report if the kernel's OOM killer ran in the container.
pub(crate) fn limitation(inspected: &Value) -> Option<Termination> {
    let value = inspected["HostConfig"]["Memory"].as_f64()? / MEGABYTE;
    let message = format!("Memory limit exceeded: Requested: {value}MB");
    inspected["State"]["OOMKilled"].as_bool()?.then(|| Termination::out_of_memory(message, value))
}

/// Converts the engine's statistics, taking the timestamp and limits from `base`.
pub(crate) fn statistics(stats: &Value, base: ResourceStatistics) -> ResourceStatistics {
    let secs = |nanos: &Value| nanos.as_f64().map(|nanos| nanos / 1e9);
    let count = |count: &Value| count.as_u64().map(|count| u32::try_from(count).unwrap_or(u32::MAX));
    let (used, throttled) = (&stats["cpu_stats"]["cpu_usage"], &stats["cpu_stats"]["throttling_data"]);
    let memory = &stats["memory_stats"];
    // The keys differ between cgroups v1 and v2.
    let detail = |v1: &str, v2: &str| memory["stats"][v1].as_u64().or(memory["stats"][v2].as_u64());
    let net = |name: &str| {
        let devices = stats["networks"].as_object()?.values();
        devices.filter_map(|device| device[name].as_u64()).reduce(u64::saturating_add)
    };
    ResourceStatistics {
        cpus_user_time_secs: secs(&used["usage_in_usermode"]),
        cpus_system_time_secs: secs(&used["usage_in_kernelmode"]),
        cpus_nr_periods: count(&throttled["periods"]),
        cpus_nr_throttled: count(&throttled["throttled_periods"]),
        cpus_throttled_time_secs: secs(&throttled["throttled_time"]),
        threads: count(&stats["pids_stats"]["current"]),
        mem_total_bytes: memory["usage"].as_u64(),
        mem_rss_bytes: detail("total_rss", "anon"),
        mem_cache_bytes: detail("total_cache", "file"),
        net_rx_bytes: net("rx_bytes"),
        net_rx_packets: net("rx_packets"),
        net_rx_errors: net("rx_errors"),
        net_rx_dropped: net("rx_dropped"),
        net_tx_bytes: net("tx_bytes"),
        net_tx_packets: net("tx_packets"),
        net_tx_errors: net("tx_errors"),
        net_tx_dropped: net("tx_dropped"),
        ..base
    }
}
