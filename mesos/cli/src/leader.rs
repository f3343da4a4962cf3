//! The master, as specified on the command line.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use anyhow::Context as _;
use libprocess::Node;
use mesos_coordination::{MasterAddress, ZooKeeperUrl};

use crate::address::Address;

/// A master at a fixed address, or the leader elected through ZooKeeper.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Leader {
    At(Address),
    Elected(ZooKeeperUrl),
}

impl Leader {
    /// Resolves the master's current address.
    pub(crate) async fn address(&self, response_timeout: Duration) -> anyhow::Result<Address> {
        let url = match self {
            Self::At(address) => return Ok(address.clone()),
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
            Self::Elected(url) => url.with_password(),
        }
    }
}

impl FromStr for Leader {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if !["zk://", "file://"].iter().any(|scheme| text.starts_with(scheme)) {
            return text.parse().map(Self::At);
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
