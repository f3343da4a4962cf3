//! Parsing of master addresses.

use std::fmt;
use std::net::SocketAddr;
use std::str::FromStr;

use stout::flags::{FilePolicy, FlagValue};

use crate::url::{UrlError, ZooKeeperUrl};

/// Size limit of a file that contains an address.
const FILE_BYTES_MAX: u64 = 64 << 10;

/// The address of a master, or of the ZooKeeper group that elects one: `host:port`,
/// `zk://host:port,host:port/path`, or `file:///path` for a file that contains either.
///
/// The password is redacted when the address is displayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MasterAddress {
    /// A single master at `host:port`.
    Standalone(String),
    /// The masters that contend for leadership at a ZooKeeper path.
    ZooKeeper(ZooKeeperUrl),
}

/// An error from parsing a master address.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AddressError {
    /// The text matches none of the supported forms.
    #[error(
        "invalid master address '{text}': expected host:port, zk://host:port,host:port/path or file:///path"
    )]
    Form {
        /// The invalid text.
        text: String,
    },
    /// The ZooKeeper URL is invalid.
    #[error(transparent)]
    Url(#[from] UrlError),
    /// The file cannot be read.
    #[error("failed to read the master address file: {0}")]
    File(#[source] std::io::Error),
}

impl FromStr for MasterAddress {
    type Err = AddressError;

    fn from_str(text: &str) -> Result<Self, AddressError> {
        match stout::path::from_file_uri(text.trim()) {
            Some(path) => {
                let content = stout::fs::read_text(path, FILE_BYTES_MAX).map_err(AddressError::File)?;
                literal(&content)
            }
            None => literal(text),
        }
    }
}

/// Parses an address without following `file://`.
fn literal(text: &str) -> Result<MasterAddress, AddressError> {
    let text = text.trim();
    if ZooKeeperUrl::has_scheme(text) {
        return Ok(MasterAddress::ZooKeeper(text.parse()?));
    }
    let address = text.trim_prefix("master@");
    let is_address = address.rsplit_once(':').is_some_and(|(host, port)| {
        !host.is_empty() && !host.contains(['/', '@', ' ']) && port.parse::<u16>().is_ok_and(|port| port != 0)
    });
    if is_address {
        return Ok(MasterAddress::Standalone(address.to_owned()));
    }
    // The text before an '@' may be a password.
    let shown = text.rsplit('@').next().unwrap_or_default().escape_debug().to_string();
    Err(AddressError::Form { text: shown })
}

impl From<SocketAddr> for MasterAddress {
    fn from(address: SocketAddr) -> Self {
        Self::Standalone(address.to_string())
    }
}

/// An empty address, for a flag that is not set.
impl Default for MasterAddress {
    fn default() -> Self {
        Self::Standalone(String::new())
    }
}

impl fmt::Display for MasterAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Standalone(address) => f.write_str(address),
            Self::ZooKeeper(url) => url.fmt(f),
        }
    }
}

impl FlagValue for MasterAddress {
    const HINT: &'static str = "MASTER";
    const FILE: FilePolicy = FilePolicy::UriOrAbsolutePath;

    fn from_text(text: &str) -> Result<Self, String> {
        literal(text).map_err(|error| error.to_string())
    }

    fn to_text(&self) -> Option<String> {
        Some(self.to_string()).filter(|text| !text.is_empty())
    }
}

impl FlagValue for ZooKeeperUrl {
    const HINT: &'static str = "URL";
    const FILE: FilePolicy = FilePolicy::UriOrAbsolutePath;

    fn from_text(text: &str) -> Result<Self, String> {
        text.parse().map_err(|error: UrlError| error.to_string())
    }

    fn to_text(&self) -> Option<String> {
        Some(self.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_standalone_and_zookeeper_addresses() {
        for text in ["127.0.0.1:5050", "master@127.0.0.1:5050", " 127.0.0.1:5050\n"] {
            let address: MasterAddress = text.parse().unwrap();
            assert_eq!(address, MasterAddress::Standalone("127.0.0.1:5050".to_owned()));
        }
        let address: MasterAddress = "zk://u:p@a:1/m".parse().unwrap();
        assert_eq!(address.to_text().as_deref(), Some("zk://u:***@a:1/m"));
        for text in ["127.0.0.1", "", "a:0", "http://a:1", "u:secret@a"] {
            let problem = text.parse::<MasterAddress>().unwrap_err().to_string();
            assert!(
                problem.contains("expected host:port") && !problem.contains("secret"),
                "{text}: {problem}"
            );
        }
    }

    #[test]
    fn reads_address_from_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("master");
        let text = format!("file://{}", path.display());
        assert!(matches!(text.parse::<MasterAddress>(), Err(AddressError::File(_))));
        std::fs::write(&path, "zk://u:p@a:1/m\n").unwrap();
        assert_eq!(text.parse::<MasterAddress>().unwrap(), "zk://u:p@a:1/m".parse().unwrap());
        std::fs::write(&path, "file:///dev/null").unwrap();
        assert!(matches!(text.parse::<MasterAddress>(), Err(AddressError::Form { .. })));
    }
}
