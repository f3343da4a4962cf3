//! Finds the other network namespaces of this machine that have an address.

use std::collections::BTreeMap;
use std::fs;
use std::net::IpAddr;
use std::path::PathBuf;

use super::directory;
use super::holder::numbers_in;

/// Returns the processes of each such namespace. Those in other user namespaces do not count, because any user can
/// make one and give itself any address there.
pub(super) fn with_address(ip: IpAddr) -> Vec<Vec<u32>> {
    let namespace = |process: u32, kind| fs::read_link(directory(process).join("ns").join(kind)).ok();
    let [own_network, own_users] = ["net", "user"].map(|kind| namespace(std::process::id(), kind));
    let mut all: BTreeMap<PathBuf, Vec<u32>> = BTreeMap::new();
    for process in numbers_in("/proc").unwrap_or_default() {
        if let Some(network) = namespace(process, "net")
            && Some(&network) != own_network.as_ref()
            && namespace(process, "user") == own_users
        {
            all.entry(network).or_default().push(process);
        }
    }
    // A process may have exited by now.
    let has_it =
        |processes: &Vec<u32>| processes.iter().find_map(|process| has_address(*process, ip)) == Some(true);
    all.into_values().filter(has_it).collect()
}

fn has_address(process: u32, ip: IpAddr) -> Option<bool> {
    let read = |name| fs::read_to_string(directory(process).join("net").join(name)).ok();
    Some(match ip {
        IpAddr::V4(ip) => is_local_in(&read("fib_trie")?, &ip.to_string()),
        IpAddr::V6(ip) => {
            let digits = format!("{:032x}", ip.to_bits());
            read("if_inet6")?.lines().any(|line| line.starts_with(&digits))
        }
    })
}

/// Searches a routing table, in which an address is followed by the kinds of its routes.
fn is_local_in(table: &str, ip: &str) -> bool {
    table.split("-- ").any(|entry| entry.lines().next() == Some(ip) && entry.contains("/32 host LOCAL"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_addresses_of_interfaces_are_local() {
        let table =
            "+-- 10.0.0.0/24 2 0 2\n |-- 10.0.0.1\n  /32 link UNICAST\n |-- 10.0.0.12\n  /32 host LOCAL\n";
        assert!(is_local_in(table, "10.0.0.12"));
        assert!(!is_local_in(table, "10.0.0.1"));
    }
}
