//! ZooKeeper URLs.

use std::fmt;
use std::str::FromStr;

const SCHEME: &str = "zk://";
const SASL_OPTION: &str = "?sasl=digest-md5";

/// The default server port.
const PORT: u16 = 2181;

/// A ZooKeeper path with its servers and optional credentials: `zk://user:password@host:port,host:port/path`.
///
/// With `?sasl=digest-md5` after the path, the credentials are a SASL login. The password is redacted when the URL is displayed.
#[derive(Clone, PartialEq, Eq)]
pub struct ZooKeeperUrl {
    servers: Vec<String>,
    path: String,
    /// `user:password`.
    credentials: Option<String>,
    pub(crate) uses_sasl: bool,
}

/// An error from parsing a ZooKeeper URL. It omits the URL, which may contain a password.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid ZooKeeper URL: {problem}; expected zk://[user:password@]host:port,host:port/path")]
pub struct UrlError {
    problem: String,
}

impl ZooKeeperUrl {
    /// Returns whether `text` starts with the `zk://` scheme.
    pub fn has_scheme(text: &str) -> bool {
        text.trim_start().starts_with(SCHEME)
    }

    /// Returns the path, which has a leading slash and no trailing slash.
    pub fn path(&self) -> &str {
        &self.path
    }

    /// Returns the URL of a child path, with the same servers and credentials.
    #[must_use]
    pub fn child(&self, name: &str) -> Self {
        Self { path: format!("{}/{name}", self.path), ..self.clone() }
    }

    /// Sets the `user:password`, which may contain any character.
    #[must_use]
    pub fn with_credentials(self, credentials: Option<String>) -> Self {
        Self { credentials, ..self }
    }

    /// Returns the full URL, including the password. Use it only to connect, never for display.
    pub fn with_password(&self) -> String {
        let credentials = self.credentials.as_ref().map(|credentials| format!("{credentials}@"));
        format!(
            "{SCHEME}{}{}{}{}",
            credentials.unwrap_or_default(),
            self.servers(),
            self.path,
            self.options()
        )
    }

    fn options(&self) -> &'static str {
        if self.uses_sasl { SASL_OPTION } else { "" }
    }

    /// Returns the servers as `host:port,host:port`.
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
        let invalid = |problem: &str| UrlError { problem: problem.to_owned() };
        let rest = text.trim().strip_prefix(SCHEME).ok_or_else(|| invalid("it does not begin with zk://"))?;
        let (authority, path) =
            rest.split_once('/').ok_or_else(|| invalid("the path after the hosts is missing"))?;
        if path.contains('@') && !authority.contains('@') {
            return Err(invalid("found a '/' before the '@'; a password in a URL cannot contain '/'"));
        }
        let (credentials, hosts) = match authority.rsplit_once('@') {
            Some((credentials, hosts)) => (Some(credentials), hosts),
            None => (None, authority),
        };
        if credentials.is_some_and(|text| text.split_once(':').is_none_or(|(user, _)| user.is_empty())) {
            return Err(invalid("the text before the '@' is not user:password"));
        }
        let uses_sasl = path.ends_with(SASL_OPTION);
        let path = path.trim_suffix(SASL_OPTION).trim_end_matches('/');
        if path.contains("?sasl=") {
            return Err(invalid("the only SASL mechanism is digest-md5"));
        }
        if uses_sasl && credentials.is_none() {
            return Err(invalid("SASL needs user:password"));
        }
        if path.is_empty() {
            return Err(invalid("the path is '/', which cannot hold a group; use a path such as /mesos"));
        }
        if path.split('/').any(|name| matches!(name, "" | "." | "..")) || path.contains(char::is_control) {
            return Err(invalid(&format!("'/{}' is not a valid path", path.escape_debug())));
        }
        let servers = hosts.split(',').map(server).collect::<Result<_, _>>()?;
        Ok(Self { servers, path: format!("/{path}"), credentials: credentials.map(str::to_owned), uses_sasl })
    }
}

/// Parses one server and returns it as `host:port`.
fn server(text: &str) -> Result<String, UrlError> {
    let invalid = |what: &str| UrlError { problem: format!("'{}' {what}", text.escape_debug()) };
    let (host, port) = match text.rsplit_once(':') {
        // An IPv6 address without a port.
        Some((_, port)) if port.ends_with(']') => (text, PORT),
        Some((host, port)) => {
            let port = port.parse().ok().filter(|port| *port != 0);
            (host, port.ok_or_else(|| invalid("has an invalid port (must be 1 to 65535)"))?)
        }
        None => (text, PORT),
    };
    let is_name = !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
    let ip = host.strip_circumfix('[', ']');
    if is_name || ip.is_some_and(|ip| ip.parse::<std::net::Ipv6Addr>().is_ok()) {
        return Ok(format!("{host}:{port}"));
    }
    Err(invalid("is not a valid host"))
}

impl fmt::Display for ZooKeeperUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let user = self.credentials.as_ref().and_then(|credentials| credentials.split_once(':'));
        let user = user.map(|(user, _)| format!("{user}:***@")).unwrap_or_default();
        write!(f, "{SCHEME}{user}{}{}{}", self.servers(), self.path, self.options())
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
    fn parses_servers_path_and_credentials() {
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
    fn error_names_the_invalid_part() {
        for (text, part) in [
            ("http://a/b", "does not begin with zk://"),
            ("zk://a:2181", "path after the hosts is missing"),
            ("zk://a:2181/", "the path is '/'"),
            ("zk://a//b", "'//b' is not a valid path"),
            ("zk://a/../b", "'/../b' is not a valid path"),
            ("zk://a:0/m", "'a:0' has an invalid port"),
            ("zk://a:1,/m", "'' is not a valid host"),
            ("zk://a b/m", "'a b' is not a valid host"),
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
