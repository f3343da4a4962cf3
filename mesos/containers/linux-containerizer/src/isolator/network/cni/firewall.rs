//! The firewall rules of the built-in network, which a reload of the host's firewall removes.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::process::Command;
use std::time::Duration;

use mesos_containerizer_api::Bridge;
use mesos_linux::conntrack;
use tracing::{info, warn};

use crate::program;

const TIMEOUT: Duration = Duration::from_secs(20);
const FORWARDING: &str = "/proc/sys/net/ipv4/ip_forward";

/// The chains through which the plugin `portmap` leads all connections.
const JUMPS: [(&str, &str); 3] = [
    ("PREROUTING", "CNI-HOSTPORT-DNAT"),
    ("OUTPUT", "CNI-HOSTPORT-DNAT"),
    ("POSTROUTING", "CNI-HOSTPORT-MASQ"),
];

fn iptables(arguments: &str) -> io::Result<String> {
    let missing = || io::Error::new(io::ErrorKind::NotFound, "iptables is not installed");
    let mut command = Command::new(program::find("iptables").ok_or_else(missing)?);
    command.arg("--wait").args(arguments.split(' '));
    program::output(command, String::new(), TIMEOUT)
        .map_err(|error| io::Error::new(error.kind(), format!("iptables {arguments}: {error}")))
}

/// Lets the containers reach other hosts, and clients the mapped ports. The rules come last in their chains, so they
/// override only a policy, such as Docker's DROP. Returns whether any was missing.
pub(super) fn open(bridge: Bridge) -> io::Result<bool> {
    let device = bridge.device();
    let rules = [
        ("nat", format!("POSTROUTING -s {bridge} ! -d {bridge} ! -o {device} -j MASQUERADE")),
        ("filter", format!("FORWARD -i {device} -j ACCEPT")),
        ("filter", format!("FORWARD -o {device} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT")),
    ];
    let mut was_missing = false;
    for (table, rule) in rules {
        if iptables(&format!("-t {table} -C {rule}")).is_err() {
            iptables(&format!("-t {table} -A {rule}"))?;
            was_missing = true;
        }
    }
    if was_missing
        && let Err(error) = conntrack::forget_untranslated(&|source| bridge.contains(source.into()))
    {
        warn!(%error, "flows that containers have begun without the firewall rules may stay broken");
    }
    if std::fs::read_to_string(FORWARDING)?.trim() == "0" {
        std::fs::write(FORWARDING, "1")?;
        was_missing = true;
    }
    Ok(was_missing)
}

/// The rules of the table `nat`.
#[derive(Default)]
pub(super) struct Translations {
    /// Each chain with a target of its rules.
    jumps: BTreeSet<(String, String)>,
    /// The chain of each container, in the order in which a packet visits them, with its ID if it is on the bridge.
    containers: Vec<(String, Option<String>)>,
    /// The mappings of each chain that apply to all addresses of the host.
    mappings: BTreeMap<String, Vec<Mapping>>,
    /// Each chain with an address of the host that it leaves alone.
    spared: BTreeSet<(String, String)>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Mapping {
    pub(super) protocol: String,
    pub(super) host_port: u16,
    /// The container's `ADDRESS:PORT`.
    pub(super) destination: String,
}

impl Translations {
    pub(super) fn read() -> io::Result<Self> {
        iptables("-t nat -S").map(|listing| Self::parse(&listing))
    }

    fn parse(listing: &str) -> Self {
        let mut translations = Self::default();
        let comment = format!(r#"name: \"{}\" id: \""#, Bridge::NETWORK_NAME);
        for line in listing.lines() {
            let words: Vec<_> = line.split(' ').collect();
            let value = |option: &str| {
                words.windows(2).rfind(|pair| pair[0] == option).map(|pair| pair[1].to_owned())
            };
            let (Some(chain), Some(target)) = (value("-A"), value("-j")) else { continue };
            let mapping = || {
                let host_port = value("--dport")?.parse().ok()?;
                Some(Mapping { protocol: value("-p")?, host_port, destination: value("--to-destination")? })
            };
            if let Some(mapping) = mapping().filter(|_| value("-d").is_none()) {
                translations.mappings.entry(chain.clone()).or_default().push(mapping);
            }
            if let Some(address) = value("-d").filter(|_| target == "RETURN") {
                translations.spared.insert((chain.clone(), address.replace("/32", "")));
            }
            if chain == JUMPS[0].1 {
                let id = line.split_once(&comment).and_then(|(_, rest)| rest.split_once('\\'));
                translations.containers.push((target.clone(), id.map(|(id, _)| id.to_owned())));
            }
            translations.jumps.insert((chain, target));
        }
        translations
    }

    fn mappings_of(&self, chain: &str) -> &[Mapping] {
        self.mappings.get(chain).map_or(&[], Vec::as_slice)
    }

    fn spares(&self, chain: &str, address: IpAddr) -> bool {
        self.spared.contains(&(chain.to_owned(), address.to_string()))
    }

    /// Keeps the mappings of these containers off some addresses of the host.
    pub(super) fn spare(&self, ids: &[String], addresses: &BTreeSet<Ipv4Addr>) -> io::Result<()> {
        let selected =
            self.containers.iter().filter(|(_, id)| id.as_ref().is_some_and(|id| ids.contains(id)));
        for chain in BTreeSet::from_iter(selected.map(|(chain, _)| chain)) {
            for address in addresses.iter().filter(|address| !self.spares(chain, (**address).into())) {
                iptables(&format!("-t nat -I {chain} -d {address} -j RETURN"))?;
            }
        }
        Ok(())
    }

    /// Returns whether packets for the agent's address reach this mapping before any other of its port.
    pub(super) fn has(&self, mapping: &Mapping, agent: Option<IpAddr>) -> bool {
        let chains =
            self.containers.iter().filter(|(chain, _)| !agent.is_some_and(|it| self.spares(chain, it)));
        let mut all = chains.flat_map(|(chain, _)| self.mappings_of(chain));
        all.find(|it| it.protocol == mapping.protocol && it.host_port == mapping.host_port) == Some(mapping)
            && JUMPS.into_iter().all(|(from, to)| self.jumps.contains(&(from.to_owned(), to.to_owned())))
    }

    /// Removes the mappings of containers that are gone, which saved rules bring back. `is_gone` gets a container's ID and
    /// its address on the bridge.
    pub(super) fn remove_stale(
        &self,
        bridge: Bridge,
        is_gone: impl Fn(&str, &str) -> bool,
    ) -> io::Result<()> {
        for (chain, id) in &self.containers {
            let destination = self.mappings_of(chain).first().and_then(|it| it.destination.split_once(':'));
            let Some((id, (address, _))) = id.as_ref().zip(destination) else { continue };
            if address.parse().is_ok_and(|address| bridge.contains(address)) && is_gone(id, address) {
                iptables(&format!("-t nat -F {chain}"))?;
                info!(container = id, "removed port mappings that no longer belong to their container");
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mapping_needs_each_rule_on_its_way() {
        let rules = [
            "-A PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT",
            "-A OUTPUT -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT",
            r#"-A POSTROUTING -m comment --comment "CNI portfwd requiring masquerade" -j CNI-HOSTPORT-MASQ"#,
            "-A CNI-HOSTPORT-DNAT -p udp -m multiport --dports 31000 -j CNI-DN-1",
            "-A CNI-DN-1 -p udp -m udp --dport 31000 -j DNAT --to-destination 172.30.0.2:53",
        ];
        let mapping =
            Mapping { protocol: "udp".into(), host_port: 31000, destination: "172.30.0.2:53".into() };
        assert!(Translations::parse(&rules.join("\n")).has(&mapping, None));
        for rule in rules {
            assert!(!Translations::parse(&rules.join("\n").replace(rule, "")).has(&mapping, None), "{rule}");
        }
        let earlier = r#"-A CNI-HOSTPORT-DNAT -p udp -m comment --comment "dnat name: \"mesos-bridge\" id: \"old\"" -j CNI-DN-0
-A CNI-DN-0 -p udp -m udp --dport 31000 -j DNAT --to-destination 172.30.0.9:53"#;
        let hidden = Translations::parse(&format!("{earlier}\n{}", rules.join("\n")));
        assert!(!hidden.has(&mapping, None));
        assert_eq!(hidden.containers[0].1.as_deref(), Some("old"));
        let listing = format!("-A CNI-DN-0 -d 10.0.0.1/32 -j RETURN\n{earlier}\n{}", rules.join("\n"));
        assert!(Translations::parse(&listing).has(&mapping, Some([10, 0, 0, 1].into())));
    }
}
