//! The network mode and port mappings of a container.

use std::net::IpAddr;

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
