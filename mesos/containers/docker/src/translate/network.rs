//! The network mode and port mappings of a container.

use std::net::IpAddr;

use mesos_api::internal::container_dns_info::{self, docker_info::NetworkMode};
use mesos_api::v1::container_info::DockerInfo;
use mesos_api::v1::container_info::docker_info::{Network, PortMapping};
use mesos_api::v1::{ContainerInfo, NetworkInfo, Resource};
use serde_json::{Value, json};

use super::push;

pub(super) fn add(
    body: &mut Value,
    info: &ContainerInfo,
    docker: &DockerInfo,
    resources: &[Resource],
) -> Result<(), String> {
    let mode = match (docker.network(), info.network_infos.as_slice()) {
        (Network::Host | Network::None, _) if !docker.port_mappings.is_empty() => {
            return Err("'port_mappings' requires network mode BRIDGE or USER".into());
        }
        (Network::Host, _) => "host",
        (Network::None, _) => "none",
        (Network::Bridge, _) => "bridge",
        (Network::User, [network]) if !network.name().is_empty() => {
            request_addresses(body, network)?;
            network.name()
        }
        (Network::User, _) => {
            return Err("network mode USER requires exactly one entry in 'network_infos', with a name".into());
        }
    };
    body["HostConfig"]["NetworkMode"] = json!(mode);
    docker.port_mappings.iter().try_for_each(|mapping| publish(body, mapping, resources))
}

/// Applies the entry for the container's network, or else the one without a name, unless parameters set DNS.
pub(super) fn add_default_dns(
    body: &mut Value,
    network: Network,
    defaults: &[container_dns_info::DockerInfo],
) {
    let host = &mut body["HostConfig"];
    let of_mode = |mode| defaults.iter().filter(move |entry| entry.network_mode() == mode);
    let named = |name: &str| of_mode(NetworkMode::User).find(|entry| entry.network_name() == name);
    let entry = match network {
        Network::Bridge => of_mode(NetworkMode::Bridge).next(),
        Network::User => host["NetworkMode"].as_str().and_then(named).or_else(|| named("")),
        Network::Host | Network::None => None,
    };
    let Some(container_dns_info::DockerInfo { dns, .. }) = entry else { return };
    let fields = [("Dns", &dns.nameservers), ("DnsSearch", &dns.search), ("DnsOptions", &dns.options)];
    if fields.iter().all(|(field, _)| host[field].is_null()) {
        fields.into_iter().for_each(|(field, values)| host[field] = json!(values));
    }
}

fn request_addresses(body: &mut Value, network: &NetworkInfo) -> Result<(), String> {
    for address in network.ip_addresses.iter().filter_map(|address| address.ip_address.as_ref()) {
        let field = match address.parse() {
            Ok(IpAddr::V4(_)) => "IPv4Address",
            Ok(IpAddr::V6(_)) => "IPv6Address",
            Err(_) => return Err(format!("invalid IP address '{address}' in 'network_infos'")),
        };
        body["NetworkingConfig"]["EndpointsConfig"][network.name()]["IPAMConfig"][field] = json!(address);
    }
    Ok(())
}

fn publish(body: &mut Value, mapping: &PortMapping, resources: &[Resource]) -> Result<(), String> {
    let PortMapping { host_port, container_port, .. } = *mapping;
    let ports = resources.iter().filter(|resource| resource.name == "ports");
    let mut ranges = ports.filter_map(|resource| resource.ranges.as_ref()).flat_map(|ranges| &ranges.range);
    if !ranges.any(|range| (range.begin..=range.end).contains(&host_port.into())) {
        return Err(format!(
            "host port {host_port} in 'port_mappings' is not in the container's 'ports' resources"
        ));
    }
    let protocol = mapping.protocol.as_deref().unwrap_or("tcp").to_lowercase();
    let port = format!("{container_port}/{protocol}");
    if !matches!((container_port, protocol.as_str()), (1..=65535, "tcp" | "udp" | "sctp")) {
        return Err(format!(
            "invalid port '{port}' in 'port_mappings': expected 1 to 65535 with tcp, udp or sctp"
        ));
    }
    body["ExposedPorts"][&port] = json!({});
    push(&mut body["HostConfig"]["PortBindings"][&port], json!({ "HostPort": host_port.to_string() }));
    Ok(())
}
