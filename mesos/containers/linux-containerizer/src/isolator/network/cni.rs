//! `network/cni`: gives a container that names a network its own network namespace, configured by Container
//! Network Interface (CNI) plugins.

mod bridge;
mod config;
mod firewall;
mod names;
mod plugin;
mod repair;
mod reservation;
mod resolver;

use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, RwLock};

use config::Network;
use libprocess::metrics::PullGauge;
use mesos_api::internal::container_dns_info::MesosInfo;
use mesos_api::v1::network_info::{IpAddress, PortMapping, Protocol};
use mesos_api::v1::{ContainerStatus, NetworkInfo};
use mesos_containerizer_api::{Bridge, Id};
use mesos_linux::mounts::unmount;
use mesos_linux::namespaces::{Namespace, create_persistent_network, is_namespace};
use plugin::{Call, Plugins};
use reservation::{Reservation, ReservationError};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::isolation::{BridgeHost, IsolationOptions};
use crate::isolator::container_map::ContainerMap;
use crate::isolator::pending_cleanups::{PendingCleanups, Releaser};
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};
use crate::neighbors;
use crate::runtime::{ContainerDir, RuntimeDir};

/// Files in a container's runtime directory: the mount that pins its network namespace, and the list of
/// joined networks.
const NAMESPACE: &str = "netns";
const JOINED: &str = "networks";

/// Files in the runtime directory that are mounted into `/etc`.
const HOSTS: &str = "hosts";
const HOSTNAME: &str = "hostname";
const RESOLVER: &str = "resolv.conf";
const NAME_SERVICES: &str = "nsswitch.conf";
const FILES: [&str; 4] = [HOSTS, HOSTNAME, RESOLVER, NAME_SERVICES];

struct Cni {
    pending_cleanups: PendingCleanups<Plugins>,
    config_dir: Option<PathBuf>,
    bridge: Option<Bridge>,
    host: BridgeHost,
    default_dns: Vec<MesosInfo>,
    seen: Mutex<repair::Seen>,
    reservations: ContainerMap<Reservation>,
    /// Each cleanup shares this lock, and a repair takes it alone.
    cleanups: RwLock<()>,
    /// The number of containers whose port mappings were restored.
    restored: Arc<AtomicU64>,
    gauges: OnceLock<Vec<PullGauge>>,
}

/// A network that a container has joined.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Joined {
    /// The configuration at the time of joining, which is also used to leave the network.
    network: Network,
    interface: String,
    mappings: Value,
    /// The container's `NetworkInfo`. It is null in the checkpoints of earlier versions.
    #[serde(default)]
    info: Value,
    result: Value,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    let bridge = options.bridge_network;
    let plugins_path = match (&options.network_cni_plugins_dir, &options.network_cni_config_dir, bridge) {
        (Some(path), Some(_), _) | (Some(path), _, Some(_)) => path.clone(),
        (None, _, Some(_)) => bridge::default_plugins_path()?,
        _ => return Err("--network_cni_config_dir and --network_cni_plugins_dir are required".into()),
    };
    let cni = Cni {
        pending_cleanups: PendingCleanups::new(options, "cni", Plugins::new(&plugins_path)?),
        config_dir: options.network_cni_config_dir.clone(),
        bridge,
        host: options.bridge_host.clone(),
        default_dns: options.default_dns.clone(),
        seen: Mutex::default(),
        reservations: ContainerMap::default(),
        cleanups: RwLock::default(),
        restored: Arc::default(),
        gauges: OnceLock::new(),
    };
    let plugins = &cni.pending_cleanups.releaser;
    let (networks, skipped) = cni.networks()?;
    skipped.iter().for_each(|problem| tracing::warn!("skipping {problem}"));
    for network in networks {
        plugins.check(&network)?;
        if let Some(bridge) = bridge.filter(|_| network.name == Bridge::NETWORK_NAME) {
            bridge::set_up(plugins, &network, &options.work_dir)?;
            firewall::open(bridge).map_err(|error| format!("--bridge_network: {error}"))?;
        }
    }
    Ok(Box::new(cni))
}

/// Returns whether a container has its own network namespace.
pub(super) fn has_network(subject: &Subject) -> bool {
    subject.root.file(NAMESPACE).exists()
}

impl Cni {
    /// Returns the networks, and the problem with each file that is skipped. A file can replace the built-in network.
    fn networks(&self) -> Result<(Vec<Network>, Vec<String>), BoxError> {
        let (mut networks, skipped) =
            self.config_dir.as_deref().map(config::read).transpose()?.unwrap_or_default();
        if networks.iter().all(|network| network.name != Bridge::NETWORK_NAME) {
            networks.extend(self.bridge.map(bridge::network));
        }
        Ok((networks, skipped))
    }

    /// Returns the bridge if it is among these networks.
    fn bridge_of(&self, joined: &[Joined]) -> Option<Bridge> {
        self.bridge.filter(|_| joined.iter().any(|it| it.network.name == Bridge::NETWORK_NAME))
    }

    /// Makes a container in the host's network use the agent's DNS server. A standalone container may be a plugin
    /// that the agent itself needs.
    fn use_agent_dns(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let Subject { directory, record, .. } = launch.subject;
        let Some(bridge) = self.bridge.filter(|_| !record.standalone && !record.debug) else { return Ok(()) };
        self.write_agent_resolver(bridge, launch)?;
        mount_network_file(directory, RESOLVER, info);
        mount_network_file(directory, NAME_SERVICES, info);
        Ok(())
    }

    fn agent_resolver(&self, bridge: Bridge, user: Option<&str>) -> String {
        names::resolver(bridge, &self.host, user, &file_of_host(RESOLVER))
    }

    fn write_agent_resolver(&self, bridge: Bridge, launch: &Launch<'_>) -> Result<(), BoxError> {
        let directory = &launch.subject.directory;
        write_network_file(directory, RESOLVER, &self.agent_resolver(bridge, launch.config.user.as_deref()))?;
        let services = names::name_services(&file_of_host(NAME_SERVICES));
        services.map_or(Ok(()), |text| write_network_file(directory, NAME_SERVICES, &text))
    }

    /// Reserves a container's ports before another agent with the same address can offer them. A failure counts only
    /// if there is one.
    fn reserve(&self, id: &Id, mappings: &[Value]) -> Result<(), ReservationError> {
        let Some(IpAddr::V4(address)) = self.bridge.and(self.host.address) else { return Ok(()) };
        let is_shared = neighbors::is_shared(address);
        if !is_shared && !neighbors::others(address).is_empty() {
            // Their tasks may use these ports, and usually listen on all addresses.
            self.reservations.remove(id);
        } else if self.reservations.get(id).is_none() {
            match Reservation::of(address, mappings) {
                Ok(reservation) => drop(self.reservations.insert(id, reservation)),
                Err(error) if is_shared => return Err(error),
                Err(_) => {}
            }
        }
        Ok(())
    }

    fn join(&self, launch: &Launch<'_>, named: &[&NetworkInfo]) -> Result<Vec<Joined>, BoxError> {
        let directory = &launch.subject.directory;
        let namespace = directory.file(NAMESPACE);
        self.pending_cleanups.open(launch.subject)?;
        create_persistent_network(&namespace)?;
        let (networks, skipped) = self.networks()?;
        let mut joined = Vec::new();
        for (index, info) in named.iter().enumerate() {
            let name = info.name();
            let network = networks.iter().find(|network| network.name == name).ok_or_else(|| {
                let known: Vec<&str> = networks.iter().map(|network| network.name.as_str()).collect();
                let skipped: String = skipped.iter().flat_map(|problem| ["; skipped ", problem]).collect();
                let place =
                    self.config_dir.as_ref().map(|it| format!(" in {}", it.display())).unwrap_or_default();
                format!("unknown network '{name}'{place}: expected one of {}{skipped}", known.join(", "))
            })?;
            let mappings = info.port_mappings.iter().map(mapping).collect();
            let entry = Joined {
                network: network.clone(),
                interface: format!("eth{index}"),
                mappings,
                info: mesos_api::json::to_value(*info),
                result: Value::Null,
            };
            // Checkpoint first, so that the container is detached even after a failure or crash.
            joined.push(entry);
            self.pending_cleanups.checkpoint(&launch.subject.id, &joined)?;
            let Some(entry) = joined.last_mut() else { continue };
            entry.result = self
                .pending_cleanups
                .releaser
                .add(&call(&launch.subject.id.to_string(), &namespace, entry), network)?;
            self.pending_cleanups.checkpoint(&launch.subject.id, &joined)?;
        }
        directory.write_json(JOINED, &joined)?;
        Ok(joined)
    }

    /// Writes the container's `hosts`, `hostname` and `resolv.conf` files.
    fn name(&self, launch: &Launch<'_>, joined: &[Joined]) -> Result<(), BoxError> {
        let directory = &launch.subject.directory;
        let hostname = launch.config.container.as_ref().and_then(|container| container.hostname.clone());
        let own = launch.subject.id.names().last().map(String::as_str).unwrap_or_default();
        // Truncate to a hostname length that the kernel accepts.
        let hostname = hostname.unwrap_or_else(|| own.chars().take(63).collect());
        let addresses = joined.iter().flat_map(|joined| addresses(&joined.result));
        let lines = addresses.map(|(_, address)| format!("{address} {hostname}\n")).collect::<String>();
        let hosts = format!("127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n{lines}");
        write_network_file(directory, HOSTNAME, &hostname)?;
        if let Some(bridge) = self.bridge_of(joined) {
            write_network_file(directory, HOSTS, &(hosts + &names::shared_hosts(&file_of_host(HOSTS))))?;
            return self.write_agent_resolver(bridge, launch);
        }
        write_network_file(directory, HOSTS, &hosts)?;
        let dns: Vec<_> = joined.iter().map(|it| (it.network.name.as_str(), &it.result["dns"])).collect();
        let resolver = resolver::contents(&dns, &self.default_dns);
        resolver.map_or(Ok(()), |text| write_network_file(directory, RESOLVER, &text))
    }
}

fn file_of_host(name: &str) -> String {
    fs::read_to_string(Path::new("/etc").join(name)).unwrap_or_default()
}

fn write_network_file(directory: &ContainerDir, name: &str, text: &str) -> Result<(), BoxError> {
    directory.write(name, text)?;
    let mode = std::os::unix::fs::PermissionsExt::from_mode(0o644);
    Ok(fs::set_permissions(directory.file(name), mode)?)
}

fn mount_network_file(directory: &ContainerDir, name: &str, info: &mut LaunchInfo) {
    let (from, to) = (directory.file(name), Path::new("/etc").join(name));
    // An image has its own name services.
    let is_needed = if info.rootfs.is_some() { name != NAME_SERVICES } else { to.exists() };
    if from.exists() && is_needed {
        let to = RootedPath::new(info.root(), to);
        info.mounts.push(Mount::Bind { from: RootedPath::at(from), to, read_only: true, make: true });
    }
}

impl Releaser for Plugins {
    type Resource = Joined;

    fn release(&self, id: &Id, directory: &ContainerDir, joined: &Joined) -> Result<(), BoxError> {
        // After a crash this may be a regular file. Plugins reject that, but accept an empty path.
        let namespace = Some(directory.file(NAMESPACE)).filter(|path| is_namespace(path)).unwrap_or_default();
        self.remove(&call(&id.to_string(), &namespace, joined), &joined.network, &joined.result)
    }
}

/// Gives a container the hostname and name resolution files of the container that joined the networks, which
/// may be the same one.
fn mount_network_files(joined: &ContainerDir, info: &mut LaunchInfo) -> Result<(), BoxError> {
    for name in FILES {
        mount_network_file(joined, name, info);
    }
    info.create.push(Namespace::Uts);
    info.hostname = joined.read(HOSTNAME)?;
    Ok(())
}

fn call(container: &str, namespace: &Path, joined: &Joined) -> Call {
    Call {
        // Plugins key their per-container state by this ID.
        container: container.to_owned(),
        namespace: namespace.to_owned(),
        interface: joined.interface.clone(),
        mappings: joined.mappings.clone(),
        info: joined.info.clone(),
    }
}

fn mapping(mapping: &PortMapping) -> Value {
    let protocol = mapping.protocol.as_deref().unwrap_or("tcp").to_ascii_lowercase();
    json!({ "hostPort": mapping.host_port, "containerPort": mapping.container_port, "protocol": protocol })
}

/// Extracts the addresses from a result of any CNI version.
fn addresses(result: &Value) -> Vec<(Protocol, String)> {
    let new = result["ips"].as_array().into_iter().flatten().map(|ip| &ip["address"]);
    let old = ["ip4", "ip6"].into_iter().map(|version| &result[version]["ip"]);
    let address = |value: &Value| {
        let address = value.as_str()?.split('/').next()?.to_owned();
        Some((if address.contains(':') { Protocol::IPv6 } else { Protocol::IPv4 }, address))
    };
    new.chain(old).filter_map(address).collect()
}

impl Isolator for Cni {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let infos = launch.config.container.iter().flat_map(|container| &container.network_infos);
        let named: Vec<&NetworkInfo> = infos.filter(|info| info.name.is_some()).collect();
        if !named.is_empty() {
            if !launch.subject.id.is_root() {
                return Err("a nested container shares its parent's network and cannot join another".into());
            }
            let maps_ports =
                |it: &&NetworkInfo| it.name() == Bridge::NETWORK_NAME && !it.port_mappings.is_empty();
            if self.bridge.is_some()
                && self.host.address.is_some_and(|it| it.is_ipv6())
                && named.iter().any(maps_ports)
            {
                return Err("the bridge maps ports only on IPv4, and the agent has an IPv6 address".into());
            }
            if let Some(network) = named.iter().copied().find(maps_ports) {
                let mappings: Vec<_> = network.port_mappings.iter().map(mapping).collect();
                self.reserve(&launch.subject.id, &mappings)?;
            }
            let joined = self.join(launch, &named)?;
            if self.bridge.is_some() && named.iter().any(maps_ports) {
                self.spare_neighbors(&[launch.subject.id.to_string()])?;
            }
            self.name(launch, &joined)?;
        }
        if !has_network(launch.subject) {
            return self.use_agent_dns(launch, info);
        }
        let root = &launch.subject.root;
        info.enter.push((Namespace::Network, root.file(NAMESPACE)));
        // The agent's address does not exist in this namespace.
        info.environment.insert("LIBPROCESS_IP".to_owned(), "0.0.0.0".to_owned());
        let joined: Vec<Joined> = root.read_json(JOINED)?.unwrap_or_default();
        if let Some(bridge) = self.bridge_of(&joined) {
            info.environment.insert(bridge::HOST_VARIABLE.to_owned(), bridge.gateway().to_string());
        }
        mount_network_files(root, info)
    }

    fn status(&self, subject: &Subject, status: &mut ContainerStatus) -> Result<(), BoxError> {
        let joined: Vec<Joined> = subject.root.read_json(JOINED)?.unwrap_or_default();
        status.network_infos.extend(joined.iter().map(|joined| {
            let addresses = addresses(&joined.result).into_iter();
            let ip_addresses = addresses.map(|(protocol, address)| IpAddress {
                protocol: Some(protocol as i32),
                ip_address: Some(address),
            });
            let requested = mesos_api::json::from_value(&joined.info).unwrap_or_default();
            let name = Some(joined.network.name.clone());
            NetworkInfo { name, ip_addresses: ip_addresses.collect(), ..requested }
        }));
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        if !subject.id.is_root() {
            return Ok(());
        }
        let _no_repair = self.cleanups.read().unwrap_or_else(PoisonError::into_inner);
        let left = self.pending_cleanups.close(subject);
        self.reservations.remove(&subject.id);
        unmount(&subject.directory.file(NAMESPACE))?;
        left
    }

    fn retry_cleanup(&self, runtime: &RuntimeDir) -> Result<(), BoxError> {
        self.pending_cleanups.release_due(runtime)
    }

    fn repair(&self, runtime: &RuntimeDir) {
        self.repair_all(runtime);
    }

    fn register_metrics(&self, node: &libprocess::Node) {
        if self.bridge.is_none() {
            return;
        }
        let (restored, broken) = (Arc::clone(&self.restored), self.host.broken_mappings.subscribe());
        let gauges = [
            node.metrics()
                .pull("bridge/restored_containers", move || restored.load(Ordering::Relaxed) as f64),
            node.metrics().pull("bridge/broken_ports", move || broken.borrow().host_ports.len() as f64),
        ];
        self.gauges.get_or_init(|| gauges.into_iter().flatten().collect());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_found_in_results_of_all_versions() {
        let new = json!({"ips": [{"address": "10.1.0.2/16"}, {"address": "fd00::2/64"}], "dns": {}});
        let old = json!({"ip4": {"ip": "10.2.0.2/16"}});
        let expected = [(Protocol::IPv4, "10.1.0.2".to_owned()), (Protocol::IPv6, "fd00::2".to_owned())];
        assert_eq!(addresses(&new), expected);
        assert_eq!(addresses(&old), [(Protocol::IPv4, "10.2.0.2".to_owned())]);
    }
}
