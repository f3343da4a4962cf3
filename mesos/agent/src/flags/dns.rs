//! Validation of `--default_container_dns` and `--dns_address`.

use std::collections::BTreeSet;
use std::net::SocketAddr;

use mesos_api::internal::ContainerDnsInfo;
use mesos_api::internal::container_dns_info::docker_info::NetworkMode as DockerMode;
use mesos_api::internal::container_dns_info::mesos_info::NetworkMode as MesosMode;

pub(crate) fn parse(value: &Option<serde_json::Value>) -> Result<ContainerDnsInfo, String> {
    let info: ContainerDnsInfo = value.as_ref().map(super::message).transpose()?.unwrap_or_default();
    if info.mesos.iter().any(|entry| entry.network_mode() != MesosMode::Cni) {
        return Err("'mesos.network_mode' must be CNI".to_owned());
    }
    if info.docker.iter().any(|entry| !matches!(entry.network_mode(), DockerMode::Bridge | DockerMode::User))
    {
        return Err("'docker.network_mode' must be BRIDGE or USER".to_owned());
    }
    let cni = info.mesos.iter().map(|entry| ("CNI", entry.network_name()));
    let docker = info.docker.iter().map(|entry| match entry.network_mode() {
        DockerMode::User => ("USER", entry.network_name()),
        _ => ("BRIDGE", ""),
    });
    let mut seen = BTreeSet::new();
    match cni.chain(docker).find(|network| !seen.insert(*network)) {
        Some((mode, name)) => {
            Err(format!("two entries have 'network_mode' {mode} and 'network_name' '{name}'"))
        }
        None => Ok(info),
    }
}

pub(crate) fn address(value: &Option<String>) -> Result<Option<SocketAddr>, String> {
    let parse = |text: &String| text.trim().parse().ok().filter(|address: &SocketAddr| address.port() != 0);
    let invalid = || "expected an IP address and a port, such as 10.0.0.5:8600".to_owned();
    value.as_ref().map(|text| parse(text).ok_or_else(invalid)).transpose()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn each_network_has_one_entry_with_a_supported_mode() {
        let entry = |mode: &str, name: &str| json!({ "network_mode": mode, "network_name": name, "dns": {} });
        for (value, expected) in [
            (json!({ "mesos": [entry("CNI", "a"), entry("CNI", "")], "docker": [entry("USER", "a")] }), "Ok"),
            (json!({ "mesos": [entry("HOST", "")] }), "must be CNI"),
            (json!({ "docker": [{ "dns": {} }] }), "must be BRIDGE or USER"),
            (json!({ "docker": [entry("BRIDGE", "a"), entry("BRIDGE", "b")] }), "two entries"),
            (json!({ "mesos": [{ "network_mode": "CNI" }] }), "dns"),
        ] {
            let parsed = format!("{:?}", super::parse(&Some(value)));
            assert!(parsed.contains(expected), "{parsed}");
        }
    }
}
