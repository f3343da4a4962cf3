//! Asks a master which master is the leader.

use std::net::SocketAddr;
use std::time::Duration;

use libprocess::http::{Client, ClientError, HeaderMap, Method, StatusCode, header};
use libprocess::{Node, Upid};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

/// The route of the master actor that returns a [`LeaderReport`].
pub const LEADER_ROUTE: &str = "leader";

/// The header in which a master's redirect to the leader has that leader's PID.
pub const LEADER_HEADER: &str = "mesos-leader";

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 4096;

/// A master's response to the question of which master is the leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LeaderReport {
    /// The ID of the responding master.
    pub id: String,
    /// The PID of the responding master, with the address that it advertises.
    pub pid: String,
    /// The PID of the leader, if one is elected.
    pub leader: Option<String>,
}

impl LeaderReport {
    /// Creates the report of the master with this ID and PID.
    #[must_use]
    pub fn new(id: &str, pid: &str, leader: Option<&str>) -> Self {
        Self { id: id.to_owned(), pid: pid.to_owned(), leader: leader.map(str::to_owned) }
    }
}

/// The result of a lookup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Found {
    /// The configured master is the leader. `via` is set if it cannot be reached at the address in its PID.
    Leader { pid: Upid, via: Option<SocketAddr> },
    /// The configured master is a standby that names this leader.
    Standby { leader: Upid },
    /// The server at this address did not respond with a report. Apache Mesos does not have the route.
    Unidentified(SocketAddr),
}

/// The reason that a lookup found no master to use.
#[derive(Debug, thiserror::Error)]
pub(super) enum LookupError {
    #[error("failed to resolve the host name")]
    Resolve(#[source] std::io::Error),
    #[error("the host name resolves to no address")]
    NoAddress,
    #[error("cannot connect to {address}")]
    Connect { address: SocketAddr, source: ClientError },
    #[error("the master at {0} knows of no elected leader")]
    NoLeader(SocketAddr),
}

/// Looks up the leader through a master's `host:port`.
#[derive(Clone)]
pub(super) struct Lookup {
    pub(super) master: String,
    client: Client,
    schemes: &'static [&'static str],
}

impl Lookup {
    pub(super) fn new(node: &Node, master: &str) -> Self {
        let trusted = node.access_policy().and_then(|policy| policy.trusted_servers());
        let client = Client::builder().connect_timeout(CONNECT_TIMEOUT).trust_servers(trusted);
        let (client, schemes): (_, &[&str]) = match node.tls() {
            None => (client.access_policy(node.access_policy()), &["http"]),
            Some(tls) if tls.settings().support_downgrade => (client.tls(tls), &["https", "http"]),
            Some(tls) => (client.tls(tls), &["https"]),
        };
        Self { master: master.to_owned(), client: client.build(), schemes }
    }

    /// Returns the addresses of the configured name, which are not empty.
    pub(super) async fn resolve(&self) -> Result<Vec<SocketAddr>, LookupError> {
        let mut addresses = libprocess::resolve(&self.master).await.map_err(LookupError::Resolve)?;
        // Prefer IPv4: masters that predate IPv6 support are reachable only that way.
        addresses.sort_by_key(SocketAddr::is_ipv6);
        if addresses.is_empty() { Err(LookupError::NoAddress) } else { Ok(addresses) }
    }

    /// Tries each address of the configured name. Returns the first error if none of them works.
    pub(super) async fn find(self) -> Result<Found, LookupError> {
        let mut first_error = None;
        for address in self.resolve().await? {
            match self.find_at(address).await {
                Ok(found) => return Ok(found),
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        Err(first_error.unwrap_or(LookupError::NoAddress))
    }

    async fn find_at(&self, address: SocketAddr) -> Result<Found, LookupError> {
        let report = self.ask(address).await.map_err(|source| LookupError::Connect { address, source })?;
        let Some(report) = report else { return Ok(Found::Unidentified(address)) };
        let leader = report.leader.as_deref().ok_or(LookupError::NoLeader(address))?;
        let Ok(pid) = leader.parse::<Upid>() else { return Ok(Found::Unidentified(address)) };
        if leader != report.pid {
            return Ok(Found::Standby { leader: pid });
        }
        let is_direct = pid.address() == address || self.responds_at(pid.address(), &report.id).await;
        Ok(Found::Leader { pid, via: (!is_direct).then_some(address) })
    }

    /// Returns whether the master with this ID responds at `address`.
    async fn responds_at(&self, address: SocketAddr, id: &str) -> bool {
        matches!(self.ask(address).await, Ok(Some(report)) if report.id == id)
    }

    /// Fails if no connection can be established. Returns `None` for any response other than a report.
    async fn ask(&self, address: SocketAddr) -> Result<Option<LeaderReport>, ClientError> {
        let mut outcome = Ok(None);
        for scheme in self.schemes {
            let url = format!("{scheme}://{address}/master/{LEADER_ROUTE}");
            outcome = match timeout(RESPONSE_TIMEOUT, self.get(&url)).await {
                Ok(Err(error @ ClientError::Connect { .. })) => Err(error),
                Ok(Ok(report)) => return Ok(report),
                Ok(Err(_)) | Err(_) => return Ok(None),
            };
        }
        outcome
    }

    async fn get(&self, url: &str) -> Result<Option<LeaderReport>, ClientError> {
        // An idle connection for each agent would cost the master a file descriptor.
        let headers = HeaderMap::from_iter([(header::CONNECTION, header::HeaderValue::from_static("close"))]);
        let response = self.client.request(Method::GET, url, headers, "").await?;
        if response.status != StatusCode::OK {
            return Ok(None);
        }
        Ok(serde_json::from_slice(&response.bytes(RESPONSE_BYTES_MAX).await?).ok())
    }
}
