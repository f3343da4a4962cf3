//! The files with which a container resolves names through its agent.

use mesos_containerizer_api::Bridge;
use resolv_conf::Config;

use crate::isolation::BridgeHost;

/// The number of servers that the C library uses, and its longest timeout.
const SERVERS_MAX: usize = 3;
const TIMEOUT_SECONDS_MAX: u32 = 30;
/// An agent that exits loses the queries that it is forwarding, and only a second attempt reaches its standby.
const ATTEMPTS_MIN: u32 = 2;

/// Returns the first line of [`resolver`].
pub(super) fn name_server(bridge: Bridge) -> String {
    format!("nameserver {}\n", bridge.gateway())
}

/// Returns the `resolv.conf` that makes the agent the only name server. A second one would deny the agent's zone.
pub(super) fn resolver(bridge: Bridge, host: &BridgeHost, user: Option<&str>, of_host: &str) -> String {
    let (config, _) = Config::parse_with_errors(of_host.as_bytes());
    let mut search: Vec<String> = config.get_last_search_or_domain().cloned().collect();
    match &host.domain_of_users {
        None => drop(search.splice(..0, host.zone.clone())),
        Some(domain) => {
            let is_label =
                |name: &&str| name.bytes().all(|it| it.is_ascii_alphanumeric() || b"_-".contains(&it));
            search.splice(..0, user.filter(is_label).map(|user| format!("{user}.{domain}")));
            search.extend(host.zone.clone());
        }
    }
    let mut lines = vec![format!("search {}", search.join(" "))];
    lines
        .extend(of_host.lines().map(str::trim).filter(|line| line.starts_with("options")).map(str::to_owned));
    // The agent waits for each of the host's servers in turn.
    if let servers @ 2..=SERVERS_MAX = config.nameservers.len().min(SERVERS_MAX) {
        let timeout = config.timeout.saturating_mul(servers as u32).min(TIMEOUT_SECONDS_MAX);
        lines.push(format!("options timeout:{timeout}"));
    }
    if config.attempts < ATTEMPTS_MIN {
        lines.push(format!("options attempts:{ATTEMPTS_MIN}"));
    }
    format!("{}{}\n", name_server(bridge), lines.join("\n"))
}

/// Returns the lines of the host's `hosts` that also hold in another network namespace.
pub(super) fn shared_hosts(of_host: &str) -> String {
    let is_shared = |line: &&str| match line.split_whitespace().next().map(str::parse::<std::net::IpAddr>) {
        Some(Ok(address)) => !address.is_loopback() && !address.is_multicast(),
        _ => false,
    };
    of_host.lines().filter(is_shared).flat_map(|line| [line, "\n"]).collect()
}

/// Returns the host's `nsswitch.conf` without systemd-resolved, if it has that. The C library would never ask the agent.
pub(super) fn name_services(of_host: &str) -> Option<String> {
    let is_affected =
        |line: &&str| line.starts_with("hosts:") && line.split_whitespace().any(|it| it == "resolve");
    let line = of_host.lines().find(is_affected)?;
    let (before, after) = line.split_once("resolve")?;
    let after = after
        .trim_start()
        .strip_prefix('[')
        .and_then(|it| it.split_once(']'))
        .map_or(after, |(_, rest)| rest);
    let others: Vec<_> = after.split_whitespace().filter(|service| *service != "dns").collect();
    // That service also reads `/etc/hosts`.
    Some(of_host.replacen(line, format!("{before}files dns {}", others.join(" ")).trim_end(), 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resolver_keeps_the_domains_and_options_of_the_host() {
        let mut host = BridgeHost { zone: Some("z".to_owned()), ..BridgeHost::default() };
        let text = |host: &_, of_host| resolver("10.5.0.0/24".parse().unwrap(), host, Some("ann"), of_host);
        assert_eq!(text(&host, ""), "nameserver 10.5.0.1\nsearch z\n");
        let of_host = "nameserver ::1\nnameserver 127.0.0.53\ndomain x\nsearch a b\noptions timeout:2\n";
        assert_eq!(
            text(&host, of_host),
            "nameserver 10.5.0.1\nsearch z a b\noptions timeout:2\noptions timeout:4\n"
        );
        host.domain_of_users = Some("u.z".to_owned());
        assert_eq!(text(&host, "search a"), "nameserver 10.5.0.1\nsearch ann.u.z a z\n");
    }

    #[test]
    fn query_is_repeated_even_if_the_host_makes_one_attempt() {
        let host = BridgeHost::default();
        for (of_host, expected) in [("options rotate attempts:1", 2), ("options attempts:4", 4)] {
            let text = resolver("10.5.0.0/24".parse().unwrap(), &host, None, of_host);
            assert!(text.ends_with(&format!("options attempts:{expected}\n")), "{text}");
        }
    }

    #[test]
    fn only_other_hosts_are_shared() {
        assert_eq!(shared_hosts("127.0.1.1 me\n# a\n10.0.0.2 db\nff02::1 all\n"), "10.0.0.2 db\n");
    }

    #[test]
    fn resolved_is_replaced_by_dns() {
        assert_eq!(name_services("hosts: files dns\n"), None);
        let replaced =
            name_services("passwd: files\nhosts: mymachines resolve [!UNAVAIL=return] myhostname dns\n");
        assert_eq!(replaced.unwrap(), "passwd: files\nhosts: mymachines files dns myhostname\n");
    }
}
