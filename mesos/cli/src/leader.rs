//! The master, as specified on the command line.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use anyhow::Context as _;
use libprocess::http::ClientResponse;
use libprocess::{Node, Upid};
use mesos_coordination::{LEADER_HEADER, MasterAddress, ZooKeeperUrl};

use crate::address::Address;
use crate::api::Api;

/// How long to wait for the resolution of a leader's hostname.
const RESOLVE_TIMEOUT: Duration = Duration::from_secs(2);

/// A master at a fixed address, any of several, or the leader elected through ZooKeeper.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Leader {
    At(Address),
    /// At least two addresses.
    AnyOf(Vec<Address>),
    Elected(ZooKeeperUrl),
}

impl Leader {
    /// Resolves the master's current address.
    pub(crate) async fn address(&self, response_timeout: Duration) -> anyhow::Result<Address> {
        let url = match self {
            Self::At(address) => return Ok(address.clone()),
            Self::AnyOf(all) => return Ok(first_healthy(all, response_timeout).await),
            Self::Elected(url) => url,
        };
        let node = Node::builder().start().await.context("cannot listen on the loopback address")?;
        let found = mesos_coordination::find(&node, url, response_timeout).await;
        node.shutdown().await;
        found?.pid.address().to_string().parse().map_err(anyhow::Error::msg)
    }

    /// Returns the address in the form that the scheduler library accepts, so that it can follow failovers.
    pub(crate) fn for_scheduler(&self) -> String {
        match self {
            Self::At(address) => address.url(""),
            Self::AnyOf(all) => Vec::from_iter(all.iter().map(|address| address.url(""))).join(","),
            Self::Elected(url) => url.with_password(),
        }
    }

    /// Returns the addresses that were given.
    pub(crate) fn named(&self) -> &[Address] {
        match self {
            Self::At(address) => std::slice::from_ref(address),
            Self::AnyOf(all) => all,
            Self::Elected(_) => &[],
        }
    }
}

/// Returns the address of the leader. A single address is returned as it is.
pub(crate) async fn resolve(masters: &Leader, timeout: Duration) -> anyhow::Result<Address> {
    let address = masters.address(timeout).await?;
    if !matches!(masters, Leader::AnyOf(_)) {
        return Ok(address);
    }
    let leader = Api::new("master", " (--master)", address, timeout).leader().await?;
    leader.url("").parse().map_err(anyhow::Error::msg)
}

/// Returns the master that responds first. If none does, returns the first, whose request then shows the cause.
async fn first_healthy(all: &[Address], timeout: Duration) -> Address {
    let probes = all.iter().map(|address| {
        Box::pin(async move {
            let status =
                Api::new("master", "", address.clone(), timeout).probe(&address.url("/master/health")).await;
            status.filter(|status| status.is_success()).map(|_| address).ok_or(())
        })
    });
    futures::future::select_ok(probes).await.map_or(&all[0], |(address, _)| address).clone()
}

/// Returns the target of a master's redirect, which has the leader's hostname. If that name does not lead to
/// the leader from here, returns the IP address that the redirect also has.
pub(crate) async fn usable_redirect(by_name: Address, redirect: &ClientResponse) -> Address {
    let pid = redirect.header(LEADER_HEADER).and_then(|pid| pid.parse::<Upid>().ok());
    let Some(advertised) = pid.map(|pid| pid.address()).filter(|it| !it.ip().is_loopback()) else {
        return by_name;
    };
    let resolved = tokio::time::timeout(RESOLVE_TIMEOUT, libprocess::resolve(by_name.authority())).await;
    // Debian maps a machine's own name to a loopback address.
    let is_usable =
        resolved.is_ok_and(|found| found.is_ok_and(|all| all.iter().any(|it| !it.ip().is_loopback())));
    match is_usable {
        true => by_name,
        false => by_name.redirected(&format!("//{advertised}")).unwrap_or(by_name),
    }
}

impl FromStr for Leader {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if !["zk://", "file://"].iter().any(|scheme| text.starts_with(scheme)) {
            return match text.contains(',') {
                true => {
                    text.split(',').map(|it| it.trim().parse()).collect::<Result<_, _>>().map(Self::AnyOf)
                }
                false => text.parse().map(Self::At),
            };
        }
        match text.parse().map_err(|error: mesos_coordination::AddressError| error.to_string())? {
            MasterAddress::Standalone(address) => address.parse().map(Self::At),
            MasterAddress::ZooKeeper(url) => Ok(Self::Elected(url)),
        }
    }
}

impl fmt::Display for Leader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::At(address) => address.fmt(f),
            Self::AnyOf(all) => f.write_str(&Vec::from_iter(all.iter().map(Address::to_string)).join(",")),
            Self::Elected(url) => url.fmt(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn master_parses_as_address_or_zookeeper_url() {
        let check = |text: &str, shown: &str, for_scheduler: &str| {
            let leader: Leader = text.parse().unwrap();
            assert_eq!(
                (leader.to_string().as_str(), leader.for_scheduler().as_str()),
                (shown, for_scheduler)
            );
        };
        check("m:5050", "m:5050", "http://m:5050");
        check("zk://u:p@z:1/m", "zk://u:***@z:1/m", "zk://u:p@z:1/m");
        assert!("zk://z:1".parse::<Leader>().unwrap_err().contains("the path after the hosts is missing"));
        assert!("file:///nowhere/master".parse::<Leader>().unwrap_err().contains("/nowhere/master"));
    }
}
