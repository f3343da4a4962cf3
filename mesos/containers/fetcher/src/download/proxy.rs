//! Proxy selection from the environment variables that curl reads. `reqwest` knows those for HTTP only.

use std::collections::BTreeMap;
use std::fmt;

use hyper::Uri;
use hyper::http::uri::InvalidUri;
use hyper_util::client::proxy::matcher::Matcher;
use url::Url;

use super::DownloadError;
use super::connector::host;

pub(super) const SCHEMES: [&str; 6] = ["http", "https", "socks4", "socks4a", "socks5", "socks5h"];

/// The port of a proxy whose URL has none, unless it uses HTTPS.
const DEFAULT_PORT: u16 = 1080;

/// The proxy variables, such as `http_proxy` and `no_proxy`.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Proxies(BTreeMap<String, String>);

impl fmt::Debug for Proxies {
    /// Omits the values, which can contain passwords.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.0.keys()).finish()
    }
}

/// The proxy for one URL.
#[derive(Debug, PartialEq)]
pub(super) struct Proxy {
    pub(super) url: Url,
}

impl Proxy {
    pub(super) fn is_http(&self) -> bool {
        self.url.scheme().starts_with("http")
    }

    /// Returns the URL without its credentials.
    pub(super) fn uri(&self) -> Result<Uri, InvalidUri> {
        format!("{}://{}", self.url.scheme(), super::server(&self.url)).parse()
    }
}

impl Proxies {
    /// Keeps the proxy variables among `variables`.
    pub fn new(variables: impl IntoIterator<Item = (String, String)>) -> Self {
        let is_set = |(name, value): &(String, String)| {
            name.to_ascii_lowercase().ends_with("_proxy") && !value.trim().is_empty()
        };
        Self(variables.into_iter().filter(is_set).collect())
    }

    /// Reads the variables of this process.
    #[must_use]
    pub fn from_environment() -> Self {
        Self::new(
            std::env::vars_os()
                .filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok())),
        )
    }

    /// Returns the proxy for `target`, or `None` for a direct connection.
    pub(super) fn select(&self, target: &Url) -> Result<Option<Proxy>, DownloadError> {
        let exempt = self.get("no").map_or("", |(_, value)| value);
        if is_exempt(exempt, host(target)) {
            return Ok(None);
        }
        let Some((name, value)) = self.get(target.scheme()).or_else(|| self.get("all")) else {
            return Ok(None);
        };
        let invalid = || DownloadError::ProxyVariable(name.to_owned());
        let (scheme, rest) = value.split_once("://").unwrap_or(("http", value));
        let mut url = Url::parse(&format!("{scheme}://{rest}")).map_err(|_| invalid())?;
        if !SCHEMES.contains(&url.scheme()) || url.host().is_none() {
            return Err(invalid());
        }
        // `Url` omits a port that is the default of its scheme.
        let port = Url::parse(&format!("proxy://{rest}")).map_err(|_| invalid())?.port();
        let port = port.unwrap_or(if url.scheme() == "https" { 443 } else { DEFAULT_PORT });
        url.set_port(Some(port)).map_err(|()| invalid())?;
        Ok(Some(Proxy { url }))
    }

    fn get(&self, prefix: &str) -> Option<(&str, &str)> {
        let name = format!("{prefix}_proxy");
        // curl ignores HTTP_PROXY, which a client of a CGI program can set.
        let uppercase = || self.0.get_key_value(&name.to_ascii_uppercase()).filter(|_| prefix != "http");
        self.0.get_key_value(&name).or_else(uppercase).map(|(name, value)| (name.as_str(), value.trim()))
    }
}

/// Returns whether the value of `no_proxy` matches `host`.
fn is_exempt(patterns: &str, host: &str) -> bool {
    // The matcher applies the patterns only if it has a proxy, and only to HTTP.
    let matcher = Matcher::builder().all("proxy").no(patterns.replace(' ', ",")).build_lossy();
    format!("http://{host}").parse().is_ok_and(|target| matcher.intercept(&target).is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn select(variables: &str, target: &str) -> Result<Option<String>, DownloadError> {
        let variables = variables.split(';').filter_map(|variable| variable.split_once('='));
        let proxies = Proxies::new(variables.map(|(name, value)| (name.to_owned(), value.to_owned())));
        let show = |Proxy { url }| {
            format!("{} {} {}", url.scheme(), host(&url), url.port_or_known_default().unwrap())
        };
        Ok(proxies.select(&target.parse().unwrap())?.map(show))
    }

    #[test]
    fn proxy_is_selected_by_scheme() {
        for (variables, target, expected) in [
            ("http_proxy=p", "http://h", Some("http p 1080")),
            ("http_proxy=http://me:secret@p:80/\r", "http://h", Some("http p 80")),
            ("http_proxy=p", "https://h", None),
            ("HTTP_PROXY=p", "http://h", None),
            ("HTTPS_PROXY=https://p", "https://h", Some("https p 443")),
            ("HTTPS_PROXY=q;https_proxy=p:1", "https://h", Some("http p 1")),
            ("ftp_proxy=p:1;all_proxy=q", "ftp://h", Some("http p 1")),
            ("http_proxy=;ALL_PROXY=SOCKS5H://[::1]", "http://h", Some("socks5h [::1] 1080")),
        ] {
            assert_eq!(select(variables, target).unwrap().as_deref(), expected, "{variables}");
        }
        for value in ["gopher://me:secret@p", "me:secret@p:x", "socks5://"] {
            let error = select(&format!("all_proxy={value}"), "http://h").unwrap_err().to_string();
            assert!(error.starts_with("invalid all_proxy") && !error.contains("secret"), "{error}");
        }
    }

    #[test]
    fn no_proxy_matches_domains_and_networks() {
        for (patterns, host, is_exempt) in [
            ("*", "10.0.0.1", true),
            ("", "example.org", false),
            ("a, Example.org", "example.org:81", true),
            ("a example.org", "example.org", true),
            (".example.org", "example.org", true),
            ("example.org", "files.example.org.", true),
            ("example.org", "badexample.org", false),
            ("10.0.0.1", "10.0.0.1", true),
            ("0.0.1", "10.0.0.1", false),
            ("10.0.0.0/8", "10.9.9.9", true),
            ("10.0.0.0/24", "10.0.1.0", false),
            ("::1", "[::1]", true),
            ("fd00::/8", "[fd12::1]", true),
        ] {
            let proxy =
                select(&format!("all_proxy=p;NO_PROXY={patterns}"), &format!("http://{host}")).unwrap();
            assert_eq!(proxy.is_none(), is_exempt, "{patterns}: {host}");
        }
    }
}
