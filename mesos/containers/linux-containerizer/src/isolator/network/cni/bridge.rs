//! The built-in network of `--bridge_network`, made of the standard plugins.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use mesos_containerizer_api::Bridge;
use mesos_linux::mounts::unmount;
use mesos_linux::namespaces::create_persistent_network;
use serde_json::{Value, json};

use super::config::Network;
use super::plugin::{Call, Plugins};
use crate::isolator::BoxError;

/// Where distributions and the plugins' own archive install them.
const PLUGIN_DIRECTORIES: [&str; 3] = ["/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"];

/// The zone of a job server with the default name.
const SEARCH_DOMAIN: &str = "jobs.mesos";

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
        "dataDir": format!("/run/cni/{}", bridge.device()),
    });
    let plugins = vec![
        json!({
            "type": "bridge",
            "bridge": bridge.device(),
            "isGateway": true,
            "ipMasq": true,
            "hairpinMode": true,
            "ipam": addresses,
        }),
        // As in Docker, any user may listen on port 80 in a network of its own.
        json!({ "type": "tuning", "sysctl": { "net.ipv4.ip_unprivileged_port_start": "0" } }),
        json!({ "type": "portmap", "capabilities": { "portMappings": true } }),
    ];
    Network { name: Bridge::NETWORK_NAME.to_owned(), version: "0.4.0".to_owned(), plugins }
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

/// Returns the `resolv.conf` that makes the agent the only name server. A second one would deny the names of jobs.
pub(super) fn resolver(bridge: Bridge, of_host: &str) -> String {
    let mut domains = "";
    let mut options = String::new();
    for line in of_host.lines() {
        match line.trim().split_once(char::is_whitespace) {
            Some(("search" | "domain", list)) => domains = list,
            Some(("options", list)) => options = format!("{options}options {list}\n"),
            _ => {}
        }
    }
    let search = format!("{SEARCH_DOMAIN} {}", domains.trim());
    format!("nameserver {}\nsearch {}\n{options}", bridge.gateway(), search.trim())
}

#[cfg(test)]
mod tests {
    #[test]
    fn resolver_keeps_the_domains_and_options_of_the_host() {
        let resolver = |of_host| super::resolver("10.5.0.0/24".parse().unwrap(), of_host);
        assert_eq!(resolver(""), "nameserver 10.5.0.1\nsearch jobs.mesos\n");
        assert_eq!(
            resolver("nameserver 127.0.0.53\ndomain x\nsearch a b\noptions edns0\n"),
            "nameserver 10.5.0.1\nsearch jobs.mesos a b\noptions edns0\n"
        );
    }
}
