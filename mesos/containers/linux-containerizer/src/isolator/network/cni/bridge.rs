//! The built-in network of `--bridge_network`, made of the standard plugins.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::{Ipv4Addr, UdpSocket};
use std::path::Path;

use mesos_containerizer_api::Bridge;
use mesos_linux::mounts::unmount;
use mesos_linux::namespaces::create_persistent_network;
use mesos_linux::user_namespace::Ids;
use serde_json::{Value, json};

use super::config::Network;
use super::plugin::{Call, Plugins};
use crate::isolator::BoxError;

/// Where distributions and the plugins' own archive install them.
const PLUGIN_DIRECTORIES: [&str; 3] = ["/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"];

/// An address that only a default route covers (RFC 5737).
const DOCUMENTATION_ADDRESS: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 254);
/// A larger MTU is that of a loopback device.
const MTU_MAX: u32 = 9216;

/// The variable that tells a container on the bridge at which address it reaches the host.
pub(super) const HOST_VARIABLE: &str = "MESOS_HOST_IP";

pub(super) fn default_plugins_path() -> Result<String, BoxError> {
    let existing: Vec<_> = PLUGIN_DIRECTORIES.into_iter().filter(|path| Path::new(path).is_dir()).collect();
    if existing.is_empty() {
        return Err(
            "--bridge_network needs the CNI plugins: install the package containernetworking-plugins, or \
                    set --network_cni_plugins_dir"
                .into(),
        );
    }
    Ok(existing.join(":"))
}

pub(super) fn network(bridge: Bridge) -> Network {
    let addresses = json!({
        "type": "host-local",
        "subnet": bridge.to_string(),
        "gateway": bridge.gateway().to_string(),
        "routes": [{ "dst": "0.0.0.0/0" }],
        // The leases end with a reboot, as the containers do.
        "dataDir": data_directory(bridge),
    });
    // As in Docker, any user may listen on port 80 and use ping in a network of its own.
    let mut sysctls = json!({ "net.ipv4.ip_unprivileged_port_start": "0" });
    // The kernel refuses groups that a user namespace lacks.
    if Ids::current() == Ids::Host {
        sysctls["net.ipv4.ping_group_range"] = json!("0 2147483647");
    }
    let plugins = vec![
        json!({
            "type": "bridge",
            "bridge": bridge.device(),
            "isGateway": true,
            "mtu": host_mtu(bridge).unwrap_or(1500),
            "hairpinMode": true,
            "ipam": addresses,
        }),
        json!({ "type": "tuning", "sysctl": sysctls }),
        json!({ "type": "portmap", "backend": "iptables", "capabilities": { "portMappings": true } }),
    ];
    Network { name: Bridge::NETWORK_NAME.to_owned(), version: "0.4.0".to_owned(), plugins }
}

pub(super) fn data_directory(bridge: Bridge) -> String {
    format!("/run/cni/{}", bridge.device())
}

/// Returns whether a container has lost an address, or never had it. All agents of a host share the leases.
pub(super) fn lacks_lease(bridge: Bridge, container: &str, address: &str) -> bool {
    let path = Path::new(&data_directory(bridge)).join(Bridge::NETWORK_NAME).join(address);
    match std::fs::read_to_string(path) {
        Ok(lease) => lease.lines().next() != Some(container),
        Err(error) => error.kind() == std::io::ErrorKind::NotFound,
    }
}

/// Attaches and detaches an empty namespace. That creates the bridge with its address, and shows that the plugins work.
pub(super) fn set_up(plugins: &Plugins, network: &Network, work_dir: &Path) -> Result<(), BoxError> {
    let namespace = std::path::absolute(work_dir.join("bridge-netns"))?;
    let mut hasher = DefaultHasher::new();
    namespace.hash(&mut hasher);
    let call = Call {
        container: format!("mesos-setup-{:x}", hasher.finish()),
        namespace: namespace.clone(),
        interface: "eth0".to_owned(),
        mappings: Value::Null,
        info: Value::Null,
    };
    // An earlier agent may have crashed at this point.
    unmount(&namespace)?;
    create_persistent_network(&namespace)?;
    let added = plugins.add(&call, network).or_else(|_| {
        let _ = plugins.remove(&call, network, &Value::Null);
        plugins.add(&call, network)
    });
    let removed = plugins.remove(&call, network, added.as_ref().unwrap_or(&Value::Null));
    unmount(&namespace)?;
    stout::fs::remove_file(&namespace)?;
    added.and(removed).map_err(|error| format!("--bridge_network: {error}").into())
}

/// Returns the MTU of the default route, or else the smallest of the other routes.
pub(super) fn host_mtu(bridge: Bridge) -> Option<u32> {
    let table = std::fs::read_to_string("/proc/thread-self/net/route").ok()?;
    let routes = table.lines().skip(1).filter_map(|line| {
        let [device, destination, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else { return None };
        let destination = Ipv4Addr::from(u32::from_str_radix(destination, 16).ok()?.to_ne_bytes());
        (device != bridge.device()).then_some(destination)
    });
    let routes: Vec<_> = routes.collect();
    if routes.contains(&Ipv4Addr::UNSPECIFIED) {
        return mtu_toward(DOCUMENTATION_ADDRESS);
    }
    // The first address of a subnet can be a broadcast address.
    let inside = routes.into_iter().map(|network| Ipv4Addr::from_bits(network.to_bits() | 3));
    inside.filter_map(mtu_toward).min().filter(|mtu| *mtu <= MTU_MAX)
}

/// Connecting a UDP socket selects a route, and sends nothing.
fn mtu_toward(address: Ipv4Addr) -> Option<u32> {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
    socket.connect((address, 9)).ok()?;
    rustix::net::sockopt::ip_mtu(&socket).ok()
}
