//! Registry endpoints and their settings.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::fields::{self, Shape};
use crate::name::{Source, canonical_host};

const REGISTRY: Shape = Shape::Object(&[
    ("mirrors", Shape::List(&Shape::Any)),
    ("plain_http", Shape::Any),
    ("ca_file", Shape::Any),
]);

/// Per-registry settings, from `--docker_registries`.
///
/// ```
/// use mesos_images::Registries;
///
/// let known = serde_json::json!({
///     "docker.io": {"mirrors": ["mirror.example:5000"]},
///     "mirror.example:5000": {"ca_file": "/etc/mesos/ca.pem"},
/// });
/// let hosts = Registries::from_json(&known)?.endpoints("docker.io", &Default::default());
/// assert_eq!(hosts[0].host, "mirror.example:5000");
/// assert_eq!(hosts[1].host, "docker.io");
/// # Ok::<(), String>(())
/// ```
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Registries(BTreeMap<String, Registry>);

#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(default)]
struct Registry {
    mirrors: Vec<String>,
    plain_http: Option<bool>,
    ca_file: Option<PathBuf>,
}

/// A registry or mirror from which an image can be pulled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Endpoint {
    /// The host, with an optional port.
    pub host: String,
    /// The path under which a mirror has the repositories, with a trailing slash, or an empty text.
    #[serde(default)]
    pub prefix: String,
    /// Whether to use plain HTTP.
    pub plain_http: bool,
    /// A PEM file of certificates to trust in addition to the system's.
    pub ca_file: Option<PathBuf>,
}

impl Registries {
    /// Parses the flag's JSON value.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid field.
    pub fn from_json(value: &Value) -> Result<Self, String> {
        fields::check(value, &Shape::Map(&REGISTRY))?;
        let read: BTreeMap<String, Registry> =
            serde_json::from_value(value.clone()).map_err(|error| error.to_string())?;
        let mut registries = BTreeMap::new();
        for (host, registry) in read {
            for mirror in &registry.mirrors {
                let prefix = split_mirror(mirror).1;
                if !prefix.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-/".contains(&byte)) {
                    return Err(format!("invalid mirror '{mirror}': expected a host and an optional path"));
                }
            }
            for name in registry.mirrors.iter().map(|mirror| split_mirror(mirror).0).chain([host.as_str()]) {
                match name.parse::<Source>() {
                    Ok(Source::Registry { .. }) if !name.contains("://") => {}
                    _ => {
                        return Err(format!("invalid registry '{name}': expected a host, such as host:5000"));
                    }
                }
            }
            registries.insert(canonical_host(&host), registry);
        }
        Ok(Self(registries))
    }

    /// Returns the endpoints to try for a registry, in order: its mirrors, then the registry itself.
    pub fn endpoints(&self, registry: &str, source: &Source) -> Vec<Endpoint> {
        let mirrors = self.0.get(registry).into_iter().flat_map(|registry| &registry.mirrors);
        let mirrors = mirrors.map(|mirror| {
            let (host, prefix) = split_mirror(mirror);
            Endpoint { prefix, ..self.endpoint(canonical_host(host), source) }
        });
        mirrors.chain([self.endpoint(registry.to_owned(), source)]).collect()
    }

    fn endpoint(&self, host: String, source: &Source) -> Endpoint {
        let known = self.0.get(&host).cloned().unwrap_or_default();
        let by_source = match source {
            Source::Registry { host: named, plain_http } if *named == host => Some(*plain_http),
            _ => None,
        };
        // As in Mesos, the port decides. A loopback registry needs no TLS and rarely has a certificate.
        let is_local = is_loopback(&host) && !host.ends_with(":443");
        let usual = || known.ca_file.is_none() && (is_local || host.ends_with(":80"));
        let plain_http = known.plain_http.or(by_source.filter(|plain| *plain)).unwrap_or_else(usual);
        Endpoint { plain_http, ca_file: known.ca_file, host, prefix: String::new() }
    }
}

/// Splits `HOST[/PATH]` into the host and an [`Endpoint::prefix`].
fn split_mirror(mirror: &str) -> (&str, String) {
    match mirror.trim_end_matches('/').split_once('/') {
        Some((host, path)) if !host.is_empty() && !path.starts_with('/') => (host, format!("{path}/")),
        _ => (mirror, String::new()),
    }
}

fn is_loopback(host: &str) -> bool {
    let name = host.rsplit_once(':').filter(|_| !host.ends_with(']')).map_or(host, |(name, _)| name);
    name == "localhost" || name.trim_matches(['[', ']']).parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn plain_http_is_used_for_loopback_and_where_configured() {
        let known = json!({
            "127.0.0.1:1": {"ca_file": "/ca"},
            "127.0.0.1:2": {"plain_http": false},
            "far:5000": {"plain_http": true},
        });
        let known = Registries::from_json(&known).unwrap();
        let source: Source = "http://source:5000".parse().unwrap();
        for (host, plain) in [
            ("docker.io", false),
            ("far", false),
            ("far:5000", true),
            ("source:5000", true),
            ("localhost:5000", true),
            ("127.0.0.1:5000", true),
            ("[::1]:5000", true),
            ("[::1]", true),
            ("[fd00::80]", false),
            ("far:80", true),
            ("far:8080", false),
            ("localhost:443", false),
            ("127.0.0.1:1", false),
            ("127.0.0.1:2", false),
        ] {
            assert_eq!(known.endpoints(host, &source)[0].plain_http, plain, "{host}");
        }
    }

    #[test]
    fn mirror_can_have_a_path() {
        let known =
            Registries::from_json(&json!({"docker.io": {"mirrors": ["harbor:8443/hub/cache/"]}})).unwrap();
        let endpoints = known.endpoints("docker.io", &Source::default());
        let found: Vec<_> = endpoints.iter().map(|it| (it.host.as_str(), it.prefix.as_str())).collect();
        assert_eq!(found, [("harbor:8443", "hub/cache/"), ("docker.io", "")]);
    }

    #[test]
    fn invalid_settings_are_named_in_the_error() {
        for (wrong, error) in [
            (json!({"a": {"mirror": []}}), "field 'a.mirror' is unknown: did you mean 'mirrors'?"),
            (json!({"a": {"x": 1}}), "field 'a.x' is unknown: expected one of mirrors, plain_http, ca_file"),
            (json!({"a": []}), "'a' must be an object"),
            (json!([]), "the value must be an object"),
            (json!({"https://a": {}}), "invalid registry 'https://a': expected a host, such as host:5000"),
            (json!({"a": {"mirrors": ["/b"]}}), "invalid registry '/b': expected a host, such as host:5000"),
        ] {
            assert_eq!(Registries::from_json(&wrong), Err(error.to_owned()));
        }
    }
}
