//! Builds a libprocess node from a daemon's network flags.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs, UdpSocket};
use std::time::Duration;

use libprocess::http::{Limits, Response};
use libprocess::tls::{Settings, Tls, TlsError};
use libprocess::{Node, NodeBuilder};
use tracing::info;

use crate::flags::{NetworkFlags, disabled_endpoints};

/// Environment variable that makes the node reject messages whose source IP differs from their claimed
/// sender's.
const IP_MATCH: &str = "LIBPROCESS_REQUIRE_PEER_ADDRESS_IP_MATCH";

/// How long a daemon that exits waits for handlers that are running, which may be writing to a slow disk.
pub const RUNTIME_SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// An address that only a default route leads to. It is reserved for documentation.
const ELSEWHERE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)), 9);

/// An invalid network configuration.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum NetworkError {
    /// Both `--ip` and `--ip_discovery_command` are set.
    #[error("only one of '--ip' and '--ip_discovery_command' may be given")]
    TwoAddresses,
    /// The firewall rules are invalid.
    #[error("'--firewall_rules': {0}")]
    Firewall(String),
    /// The `LIBPROCESS_SSL_*` variables are invalid.
    #[error(transparent)]
    Tls(#[from] TlsError),
    /// A boolean environment variable has an invalid value.
    #[error("{IP_MATCH}: invalid value '{0}': expected 1, true, 0 or false")]
    Variable(String),
    /// The IP discovery command cannot be started.
    #[error("failed to run --ip_discovery_command '{command}'")]
    Run {
        /// The command.
        command: String,
        /// The underlying error.
        source: std::io::Error,
    },
    /// The IP discovery command failed or did not print an IP address.
    #[error("--ip_discovery_command '{command}' {problem}")]
    Output {
        /// The command.
        command: String,
        /// A description of the failure.
        problem: String,
    },
}

impl NetworkFlags {
    /// Returns a builder for a node that listens on `port`, with the listen and advertised addresses from the
    /// flags. TLS is configured by the `LIBPROCESS_SSL_*` variables, and
    /// `LIBPROCESS_REQUIRE_PEER_ADDRESS_IP_MATCH` is honored.
    ///
    /// The node is open until the caller adds the access policy that the daemon's security flags require.
    ///
    /// This may block on a DNS lookup or an external command, so call it only during startup.
    ///
    /// # Errors
    ///
    /// Fails if the flags conflict or the IP discovery command fails.
    pub fn node(&self, port: u16) -> Result<NodeBuilder, NetworkError> {
        self.node_with(port, tls_from_environment()?)
    }

    /// Like [`node`](Self::node), with the given TLS configuration.
    ///
    /// # Errors
    ///
    /// See [`node`](Self::node).
    pub fn node_with(&self, port: u16, tls: Option<Tls>) -> Result<NodeBuilder, NetworkError> {
        let ip = self.listen_ip()?;
        let mut limits = Limits::default();
        limits.require_peer_address_ip_match = ip_match(std::env::var(IP_MATCH).ok())?;
        limits.idle_timeout = self.http_idle_timeout;
        let disabled = disabled_endpoints(self.firewall_rules.as_ref()).map_err(NetworkError::Firewall)?;
        // A broken link ends tasks, so missed heartbeats must not break one.
        let mut node = Node::builder()
            .simplex()
            .dedicated_workers()
            .runtime_shutdown_timeout(RUNTIME_SHUTDOWN_TIMEOUT)
            .bind(SocketAddr::new(ip, port))
            .open_to_anyone()
            .limits(limits)
            .disable_endpoints(disabled);
        if let Some(tls) = tls {
            node = node.tls(tls);
        }
        if let Some(ip) = self.advertise_ip {
            node = node.advertise_ip(ip);
        }
        if let Some(port) = self.advertise_port {
            node = node.advertise_port(port);
        }
        if let Some(hostname) = self.advertised_hostname(ip) {
            node = node.hostname(hostname);
        }
        Ok(node)
    }

    /// Exempts the connection of a successful call from `--http_idle_timeout`. The clients of Mesos end their
    /// subscription when the connection for their calls closes.
    pub fn keep_connection(&self, response: Response) -> Response {
        match self.http_idle_timeout {
            Some(_) if response.status.is_success() => response.with_header("connection", "keep-alive"),
            _ => response,
        }
    }

    /// Returns the address to advertise to a `peer` on another machine, if the flags select none and this
    /// machine has no default route. The default would be a loopback address then, which the peer cannot use.
    ///
    /// This may block on a DNS lookup.
    #[must_use]
    pub fn address_toward(&self, peer: &str) -> Option<IpAddr> {
        let has_address = self.advertise_ip.is_some()
            || self.ip_discovery_command.is_some()
            || self.ip.is_some_and(|ip| ip != Ipv4Addr::UNSPECIFIED);
        if has_address || default_route_address().is_some() {
            return None;
        }
        let peer = peer.to_socket_addrs().ok()?.find(SocketAddr::is_ipv4)?;
        source_toward(peer).filter(|source| *source != peer.ip() && !source.is_loopback())
    }

    /// Returns the hostname and the address that a node will advertise, where the flags or the default route decide.
    pub(crate) fn identity(&self) -> Result<(Option<String>, Option<IpAddr>), NetworkError> {
        let listen = self.listen_ip()?;
        let ip = self.advertise_ip.or(Some(listen).filter(|ip| !ip.is_unspecified()));
        Ok((self.advertised_hostname(listen), ip.or_else(default_route_address)))
    }

    fn listen_ip(&self) -> Result<IpAddr, NetworkError> {
        match (self.ip, &self.ip_discovery_command) {
            (Some(_), Some(_)) => Err(NetworkError::TwoAddresses),
            (Some(ip), None) => Ok(ip),
            (None, Some(command)) => discover_ip(command),
            (None, None) => Ok(Ipv4Addr::UNSPECIFIED.into()),
        }
    }

    /// Returns the hostname to advertise, or `None` to use the IP address.
    fn advertised_hostname(&self, ip: IpAddr) -> Option<String> {
        if self.hostname.is_some() || !self.hostname_lookup {
            return self.hostname.clone();
        }
        let ip = self.advertise_ip.unwrap_or(ip);
        let local = ip.is_loopback().then(|| "localhost".to_owned());
        local.or_else(mesos_os::hostname).filter(|name| ip.is_unspecified() || resolves_to(name, ip))
    }
}

/// Returns the address of the interface that has the default route, which daemons advertise by default.
#[must_use]
pub fn default_route_address() -> Option<IpAddr> {
    source_toward(ELSEWHERE)
}

/// Returns whether an address is a loopback address or the main address of one of this machine's interfaces.
#[must_use]
pub fn is_on_this_machine(ip: IpAddr) -> bool {
    let ip = ip.to_canonical();
    ip.is_loopback() || source_toward(SocketAddr::new(ip, ELSEWHERE.port())) == Some(ip)
}

/// Returns the local address of the route to `peer`. Connecting a datagram socket sends nothing.
pub(crate) fn source_toward(peer: SocketAddr) -> Option<IpAddr> {
    let any: IpAddr =
        if peer.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0)).ok()?;
    socket.connect(peer).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

fn ip_match(variable: Option<String>) -> Result<bool, NetworkError> {
    match variable.as_deref() {
        None | Some("0" | "false") => Ok(false),
        Some("1" | "true") => Ok(true),
        Some(other) => Err(NetworkError::Variable(other.to_owned())),
    }
}

fn discover_ip(command: &str) -> Result<IpAddr, NetworkError> {
    info!(command, "running IP discovery command");
    let run = mesos_os::shell(command).output();
    let output = run.map_err(|source| NetworkError::Run { command: command.to_owned(), source })?;
    let failed = |problem: String| NetworkError::Output { command: command.to_owned(), problem };
    if !output.status.success() {
        return Err(failed(format!("failed with {}", output.status)));
    }
    let text = String::from_utf8_lossy(&output.stdout);
    text.trim().parse().map_err(|_| failed(format!("printed '{}', not an IP address", text.trim())))
}

fn resolves_to(name: &str, ip: IpAddr) -> bool {
    (name, 0).to_socket_addrs().is_ok_and(|mut addresses| addresses.any(|address| address.ip() == ip))
}

/// Loads the configuration in the `LIBPROCESS_SSL_*` variables.
pub(crate) fn tls_from_environment() -> Result<Option<Tls>, TlsError> {
    Settings::from_environment()?.map(Tls::new).transpose()
}

#[cfg(test)]
mod tests {
    use libprocess::http::{Client, HeaderMap, Method};
    use serde_json::json;

    use super::*;

    #[cfg(unix)]
    fn discovering(command: &str) -> Result<IpAddr, NetworkError> {
        NetworkFlags { ip_discovery_command: Some(command.to_owned()), ..NetworkFlags::default() }.listen_ip()
    }

    #[tokio::test]
    async fn firewall_rules_disable_endpoints() {
        let node = |rules| {
            let ip = Some(Ipv4Addr::LOCALHOST.into());
            NetworkFlags { ip, firewall_rules: Some(rules), ..NetworkFlags::default() }.node(0)
        };
        let misspelt = node(json!({"disabled_endpoints": {"path": ["/help"]}})).unwrap_err();
        assert!(misspelt.to_string().contains("`path`"), "{misspelt}");
        let node = node(json!({"disabled_endpoints": {"paths": ["/help"]}})).unwrap().start().await.unwrap();
        for (path, status) in [("help", 403), ("help.json", 403), ("metrics/snapshot", 200)] {
            let url = format!("http://{}/{path}", node.address());
            let response = Client::new().request(Method::GET, &url, HeaderMap::new(), "").await.unwrap();
            assert_eq!(response.status, status, "{path}");
        }
        node.shutdown().await;
    }

    #[cfg(unix)]
    #[test]
    fn discovery_command_provides_the_address() {
        assert_eq!(discovering("echo 10.1.2.3").unwrap(), Ipv4Addr::new(10, 1, 2, 3));
        assert!(discovering("echo host").unwrap_err().to_string().contains("'host', not an IP address"));
        assert!(discovering("exit 3").unwrap_err().to_string().contains("exit status: 3"));
        let mut both = NetworkFlags { ip: Some(Ipv4Addr::LOCALHOST.into()), ..NetworkFlags::default() };
        both.ip_discovery_command = Some("echo 10.1.2.3".to_owned());
        assert!(matches!(both.node(0), Err(NetworkError::TwoAddresses)));
    }

    #[test]
    fn ip_match_variable_must_be_boolean() {
        let of = |value: &str| ip_match(Some(value.to_owned()));
        assert!(of("true").unwrap() && of("1").unwrap());
        assert!(!of("false").unwrap() && !ip_match(None).unwrap());
        assert!(of("yes").unwrap_err().to_string().contains("MATCH: invalid value 'yes'"));
    }

    #[test]
    fn hostname_is_looked_up_unless_set_or_lookup_disabled() {
        let loopback = IpAddr::from(Ipv4Addr::LOCALHOST);
        let flags = NetworkFlags::default();
        assert!(flags.advertised_hostname(loopback).is_none_or(|name| name == "localhost"));
        assert_eq!(flags.advertised_hostname(Ipv4Addr::new(192, 0, 2, 7).into()), None);
        let given = NetworkFlags { hostname: Some("h".to_owned()), ..NetworkFlags::default() };
        assert_eq!(given.advertised_hostname(loopback).as_deref(), Some("h"));
        let unwanted = NetworkFlags { hostname_lookup: false, ..NetworkFlags::default() };
        assert_eq!(unwanted.advertised_hostname(loopback), None);
    }

    #[tokio::test]
    async fn node_advertises_address_and_hostname_from_flags() {
        let flags = NetworkFlags {
            ip: Some(Ipv4Addr::LOCALHOST.into()),
            advertise_ip: Some(Ipv4Addr::new(10, 1, 2, 3).into()),
            advertise_port: Some(80),
            hostname: Some("h".to_owned()),
            ..NetworkFlags::default()
        };
        let node = flags.node(0).unwrap().start().await.unwrap();
        assert_eq!((node.address().to_string().as_str(), node.hostname()), ("10.1.2.3:80", "h"));
        node.shutdown().await;
    }
}
