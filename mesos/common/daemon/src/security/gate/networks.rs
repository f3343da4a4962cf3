//! The value of `--trusted_networks`.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use stout::flags::FlagValue;

/// A list of addresses and subnets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Networks(Vec<IpNet>);

impl Networks {
    /// Returns whether an address is in the list.
    #[must_use]
    pub fn contains(&self, ip: IpAddr) -> bool {
        self.0.iter().any(|network| network.contains(&ip.to_canonical()))
    }

    /// Returns whether the list has all IPv4 or all IPv6 addresses.
    #[must_use]
    pub fn has_everyone(&self) -> bool {
        IpNet::aggregate(&self.0).iter().any(|network| network.prefix_len() == 0)
    }

    /// Returns whether the list is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl fmt::Display for Networks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.0.iter().map(ToString::to_string)).join(","))
    }
}

impl FromStr for Networks {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::from_text(text)
    }
}

impl TryFrom<String> for Networks {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Networks> for String {
    fn from(networks: Networks) -> Self {
        networks.to_string()
    }
}

impl FlagValue for Networks {
    const HINT: &'static str = "LIST";

    fn from_text(text: &str) -> Result<Self, String> {
        let parse = |item: &str| {
            let network = item.parse().or_else(|_| item.parse().map(|ip: IpAddr| ip.to_canonical().into()));
            network.map_err(|_| {
                format!("'{}' is neither an IP address nor a subnet such as 10.0.0.0/24", item.escape_debug())
            })
        };
        let items = text.split(|it: char| it == ',' || it.is_whitespace()).filter(|item| !item.is_empty());
        items.map(parse).collect::<Result<_, _>>().map(Self)
    }

    fn to_text(&self) -> Option<String> {
        (!self.is_empty()).then(|| self.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_and_subnets_are_listed() {
        let networks = Networks::from_text("10.0.0.7, 10.1.0.9/16\r\nfd00::/8,").unwrap();
        let contains = |ip: &str| networks.contains(ip.parse().unwrap());
        assert!(["10.0.0.7", "::ffff:10.0.0.7", "10.1.200.1", "fd00::1"].into_iter().all(contains));
        assert!(!["10.0.0.8", "10.2.0.1", "127.0.0.1"].into_iter().any(contains));
        assert_eq!(Networks::from_text(&networks.to_text().unwrap()), Ok(networks));
    }

    #[test]
    fn names_and_invalid_prefixes_are_refused() {
        for text in ["marathon.example", "10.0.0.0/33", "10.0.0.1:5050", "*"] {
            assert!(Networks::from_text(text).unwrap_err().contains(text));
        }
    }
}
