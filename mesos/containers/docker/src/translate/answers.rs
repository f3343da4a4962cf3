//! What the engine says about containers, in Mesos' messages.

use bollard::models::{
    ContainerInspectResponse, ContainerNetworkStats, ContainerStatsResponse, ContainerSummary,
    ContainerSummaryStateEnum, EndpointSettings,
};
use mesos_api::v1::network_info::{IpAddress, Protocol};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{ContainerStatus, NetworkInfo, Resource, ResourceStatistics, TaskState, value};
use mesos_containerizer::Termination;

use super::NAME_PREFIX;
use super::limits::MEGABYTE;

/// The id of a container in a list, and whether it has processes; `None` if it is not named as ours are.
pub(crate) fn listed(summary: &ContainerSummary) -> Option<(String, bool)> {
    use ContainerSummaryStateEnum::{CREATED, DEAD, EXITED};
    let mut ids =
        summary.names.iter().flatten().filter_map(|name| name.strip_prefix('/')?.strip_prefix(NAME_PREFIX));
    let id = ids.find(|id| !id.contains('/'))?;
    Some((id.to_owned(), !matches!(summary.state, Some(CREATED | DEAD | EXITED))))
}

/// The networks in which a container has an address of its own.
pub(crate) fn status(inspected: &ContainerInspectResponse) -> ContainerStatus {
    let networks = inspected.network_settings.iter().flat_map(|settings| &settings.networks).flatten();
    let network_infos = networks.filter_map(|(name, endpoint)| network(name, endpoint)).collect();
    ContainerStatus { network_infos, ..Default::default() }
}

fn network(name: &str, endpoint: &EndpointSettings) -> Option<NetworkInfo> {
    let ip_addresses: Vec<_> =
        [(Protocol::IPv4, &endpoint.ip_address), (Protocol::IPv6, &endpoint.global_ipv6_address)]
            .into_iter()
            .map(|(protocol, address)| IpAddress {
                protocol: Some(protocol.into()),
                ip_address: address.clone(),
            })
            .filter(|address| !address.ip_address().is_empty())
            .collect();
    (!ip_addresses.is_empty()).then(|| NetworkInfo {
        name: Some(name.to_owned()),
        ip_addresses,
        ..Default::default()
    })
}

/// What `docker inspect` prints, which frameworks expect as the `data` of `TASK_RUNNING`. Variables are left out, as
/// secrets may be among them.
pub(crate) fn data(mut inspected: ContainerInspectResponse) -> Option<Vec<u8>> {
    if let Some(config) = &mut inspected.config {
        config.env = None;
    }
    serde_json::to_vec(&[inspected]).ok()
}

/// The end of a container in which the kernel has killed for lack of memory.
pub(crate) fn limitation(inspected: &ContainerInspectResponse) -> Option<Termination> {
    let value = inspected.host_config.as_ref()?.memory? as f64 / MEGABYTE;
    inspected.state.as_ref()?.oom_killed?.then(|| Termination {
        state: Some(TaskState::TaskFailed),
        reason: Some(Reason::ContainerLimitationMemory),
        message: Some(format!("Memory limit exceeded: Requested: {value}MB")),
        limited_resources: vec![Resource {
            name: "mem".to_owned(),
            r#type: value::Type::Scalar.into(),
            scalar: Some(value::Scalar { value }),
            ..Default::default()
        }],
        ..Termination::default()
    })
}

/// What the engine has measured, with the time and the limits of `rest`.
pub(crate) fn statistics(stats: ContainerStatsResponse, rest: ResourceStatistics) -> ResourceStatistics {
    let secs = |nanos: Option<u64>| nanos.map(|nanos| nanos as f64 / 1e9);
    let count = |count: Option<u64>| count.map(|count| u32::try_from(count).unwrap_or(u32::MAX));
    let cpu = stats.cpu_stats.unwrap_or_default();
    let (used, throttled) = (cpu.cpu_usage.unwrap_or_default(), cpu.throttling_data.unwrap_or_default());
    let memory = stats.memory_stats.unwrap_or_default();
    let details = memory.stats.unwrap_or_default();
    // The names are those of the two versions of cgroups.
    let detail = |v1: &str, v2: &str| details.get(v1).or(details.get(v2)).copied();
    let networks = stats.networks.unwrap_or_default();
    let net = |of: fn(&ContainerNetworkStats) -> Option<u64>| {
        networks.values().filter_map(of).reduce(u64::saturating_add)
    };
    ResourceStatistics {
        cpus_user_time_secs: secs(used.usage_in_usermode),
        cpus_system_time_secs: secs(used.usage_in_kernelmode),
        cpus_nr_periods: count(throttled.periods),
        cpus_nr_throttled: count(throttled.throttled_periods),
        cpus_throttled_time_secs: secs(throttled.throttled_time),
        threads: count(stats.pids_stats.and_then(|pids| pids.current)),
        mem_total_bytes: memory.usage,
        mem_rss_bytes: detail("total_rss", "anon"),
        mem_cache_bytes: detail("total_cache", "file"),
        net_rx_bytes: net(|device| device.rx_bytes),
        net_rx_packets: net(|device| device.rx_packets),
        net_rx_errors: net(|device| device.rx_errors),
        net_rx_dropped: net(|device| device.rx_dropped),
        net_tx_bytes: net(|device| device.tx_bytes),
        net_tx_packets: net(|device| device.tx_packets),
        net_tx_errors: net(|device| device.tx_errors),
        net_tx_dropped: net(|device| device.tx_dropped),
        ..rest
    }
}
