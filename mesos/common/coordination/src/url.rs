//! The URL of a path in ZooKeeper.

use std::fmt;
use std::str::FromStr;

const SCHEME: &str = "zk://";

/// The port of a server that none is given for.
const PORT: u16 = 2181;

/// A path in ZooKeeper and who asks for it: `zk://user:password@host:port,host:port/path`.
///
/// What is shown of it has no password.
#[derive(Clone, PartialEq, Eq)]
pub struct ZooKeeperUrl {
    servers: Vec<String>,
    path: String,
    /// `user:password`.
    credentials: Option<String>,
}

/// Why a text is no such URL. The text itself is left out, as it may hold a password.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "{problem}; a ZooKeeper URL is zk://host:port,host:port/path, with user:password@ before the hosts if need be"
)]
pub struct UrlError {
    problem: String,
}

impl ZooKeeperUrl {
    /// Whether a text is meant to be one.
    pub fn is_meant(text: &str) -> bool {
        text.trim_start().starts_with(SCHEME)
    }

    /// The path, which begins with a slash and does not end with one.
    pub fn path(&self) -> &str {
        &self.path
    }

    /// The same servers and credentials, with another path below this one.
    #[must_use]
    pub fn child(&self, name: &str) -> Self {
        Self { path: format!("{}/{name}", self.path), ..self.clone() }
    }

    /// The whole URL, for those who connect by it, and for nobody to read.
    pub fn with_password(&self) -> String {
        let credentials = self.credentials.as_ref().map(|credentials| format!("{credentials}@"));
        format!("{SCHEME}{}{}{}", credentials.unwrap_or_default(), self.servers(), self.path)
    }

    /// The servers: `host:port,host:port`.
    pub(crate) fn servers(&self) -> String {
        self.servers.join(",")
    }

    pub(crate) fn credentials(&self) -> Option<&str> {
        self.credentials.as_deref()
    }
}

impl FromStr for ZooKeeperUrl {
    type Err = UrlError;

    fn from_str(text: &str) -> Result<Self, UrlError> {
        let wrong = |problem: &str| UrlError { problem: problem.to_owned() };
        let rest = text.trim().strip_prefix(SCHEME).ok_or_else(|| wrong("it does not begin with zk://"))?;
        let (authority, path) =
            rest.split_once('/').ok_or_else(|| wrong("the path after the hosts is missing"))?;
        if path.contains('@') && !authority.contains('@') {
            return Err(wrong(
                "there is a '/' before the '@', and a password with one cannot be written in a URL",
            ));
        }
        let (credentials, hosts) = match authority.rsplit_once('@') {
            Some((credentials, hosts)) => (Some(credentials), hosts),
            None => (None, authority),
        };
        if credentials.is_some_and(|text| text.split_once(':').is_none_or(|(user, _)| user.is_empty())) {
            return Err(wrong("what is before the '@' is not user:password"));
        }
        let path = path.trim_end_matches('/');
        if path.is_empty() {
            return Err(wrong(
                "the path is '/', where there is no room for a group: give one such as /mesos",
            ));
        }
        if path.split('/').any(|name| matches!(name, "" | "." | "..")) || path.contains(char::is_control) {
            return Err(wrong(&format!("'/{}' is no path in ZooKeeper", path.escape_debug())));
        }
        let servers = hosts.split(',').map(server).collect::<Result<_, _>>()?;
        Ok(Self { servers, path: format!("/{path}"), credentials: credentials.map(str::to_owned) })
    }
}

/// `host:port` of one server.
fn server(text: &str) -> Result<String, UrlError> {
    let wrong = |what: &str| UrlError { problem: format!("'{}' {what}", text.escape_debug()) };
    let (host, port) = match text.rsplit_once(':') {
        // The colons of an address without a port.
        Some((_, port)) if port.ends_with(']') => (text, PORT),
        Some((host, port)) => {
            let port = port.parse().ok().filter(|port| *port != 0);
            (host, port.ok_or_else(|| wrong("has no port from 1 to 65535 after the colon"))?)
        }
        None => (text, PORT),
    };
    let is_name = !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
    let ip = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
    if is_name || ip.is_some_and(|ip| ip.parse::<std::net::Ipv6Addr>().is_ok()) {
        return Ok(format!("{host}:{port}"));
    }
    Err(wrong("is no host"))
}

impl fmt::Display for ZooKeeperUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let user = self.credentials.as_ref().and_then(|credentials| credentials.split_once(':'));
        let user = user.map(|(user, _)| format!("{user}:***@")).unwrap_or_default();
        write!(f, "{SCHEME}{user}{}{}", self.servers(), self.path)
    }
}

impl fmt::Debug for ZooKeeperUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{self}\"")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_are_read() {
        let check = |text: &str, servers: &str, path: &str, credentials: Option<&str>| {
            let url: ZooKeeperUrl = text.parse().unwrap();
            assert_eq!((url.servers().as_str(), url.path(), url.credentials()), (servers, path, credentials));
        };
        check("zk://a:1,b:2/mesos", "a:1,b:2", "/mesos", None);
        check(" zk://a/x/y/\n", "a:2181", "/x/y", None);
        check("zk://u:p@ss:w@a:1/mesos", "a:1", "/mesos", Some("u:p@ss:w"));
        check("zk://[::1]:7,[::2]/m", "[::1]:7,[::2]:2181", "/m", None);
    }

    #[test]
    fn error_names_what_is_wrong() {
        for (text, part) in [
            ("http://a/b", "does not begin with zk://"),
            ("zk://a:2181", "path after the hosts is missing"),
            ("zk://a:2181/", "the path is '/'"),
            ("zk://a//b", "'//b' is no path"),
            ("zk://a/../b", "'/../b' is no path"),
            ("zk://a:0/m", "'a:0' has no port"),
            ("zk://a:1,/m", "'' is no host"),
            ("zk://a b/m", "'a b' is no host"),
            ("zk://u@a/m", "not user:password"),
            ("zk://:p@a/m", "not user:password"),
        ] {
            let problem = text.parse::<ZooKeeperUrl>().unwrap_err().to_string();
            assert!(problem.contains(part), "{text}: {problem}");
        }
    }

    #[test]
    fn password_is_never_shown() {
        let url: ZooKeeperUrl = "zk://u:secret@a:1/m".parse().unwrap();
        assert_eq!(url.with_password(), "zk://u:secret@a:1/m");
        assert_eq!(url.to_string(), "zk://u:***@a:1/m");
        assert_eq!(format!("{url:?}"), "\"zk://u:***@a:1/m\"");
        assert_eq!(url.child("log").to_string(), "zk://u:***@a:1/m/log");
        for text in [
            "zk://u:secret@a",
            "zk://secret@a/m",
            "zk://u:secret@/m",
            "zk://u:secret@a:x/m",
            "zk://u:secret/x@a/m",
        ] {
            let problem = text.parse::<ZooKeeperUrl>().unwrap_err().to_string();
            assert!(!problem.contains("secret"), "{problem}");
        }
    }
}
