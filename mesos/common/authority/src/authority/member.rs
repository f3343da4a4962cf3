//! A node or principal of a cluster, and its client configuration.

use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::path::Path;

use mesos_auth::CredentialEntry as Entry;
use mesos_auth::{Bundle, Role};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::Kind;
use crate::certificates::COMMON_NAME_MAX;

const HOSTNAME_MAX: usize = 253;

/// A holder of a certificate.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Member {
    /// The role in its certificate.
    pub role: Role,
    /// The principal, or a node's first host.
    pub name: String,
    /// The hostnames and IP addresses in its certificate.
    pub hosts: Vec<String>,
    /// When its latest certificate expires.
    pub expires: String,
    /// Whether a framework authenticates operators itself, and so receives their hashed secrets and the ACLs.
    #[serde(default)]
    pub serves_operators: bool,
    pub(super) serials: Vec<String>,
    pub(super) secret_sha256: Option<String>,
    /// Set unless the authority has made its key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) joined: Option<Enrolment>,
}

/// What the authority knows of a member that has joined. The principal of job servers has none of it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Enrolment {
    pub(super) key_sha256: Option<String>,
    pub(super) port: Option<u16>,
    /// The principal of a job server.
    pub(super) principal: Option<String>,
}

impl Member {
    /// Describes a master or an agent by its comma-separated hostnames and addresses.
    ///
    /// # Errors
    ///
    /// Fails if a host is invalid, or if there is no address and a hostname does not resolve.
    pub fn node(role: Role, hosts: &str) -> Result<Self, String> {
        let hosts = resolve(hosts)?;
        Ok(Self::new(role, hosts.first().cloned().unwrap_or_default(), hosts))
    }

    /// Describes an operator or a framework. Only a v0 driver needs `hosts`.
    ///
    /// # Errors
    ///
    /// Fails if the name or a host is invalid.
    pub fn principal(role: Role, name: &str, hosts: Option<&str>) -> Result<Self, String> {
        if !is_name(name, COMMON_NAME_MAX, "-_.@") {
            return Err(format!(
                "invalid principal '{}': expected a letter or digit, then up to 63 of those and '-_.@'",
                name.escape_debug()
            ));
        }
        Ok(Self::new(role, name.to_owned(), hosts.map_or(Ok(Vec::new()), resolve)?))
    }

    fn new(role: Role, name: String, hosts: Vec<String>) -> Self {
        Self {
            role,
            name,
            hosts,
            expires: String::new(),
            serves_operators: false,
            serials: Vec::new(),
            secret_sha256: None,
            joined: None,
        }
    }

    /// Returns whether the two have the same name. Only a master and an agent may share one.
    pub fn conflicts_with(&self, other: &Self) -> bool {
        self.name.eq_ignore_ascii_case(&other.name)
            && (self.role == other.role || !self.role.is_daemon() || !other.role.is_daemon())
    }

    /// Returns whether it is a master, an agent or a job server.
    #[must_use]
    pub fn is_daemon(&self) -> bool {
        self.kind().is_daemon()
    }

    /// Returns what it is.
    #[must_use]
    pub fn kind(&self) -> Kind {
        match self.role {
            Role::Framework if !self.serves_operators && self.serves().is_none() => Kind::Framework,
            role => Kind::of_daemon(role),
        }
    }

    /// Returns whether it has made its own key, and so has no subdirectory in the authority.
    #[must_use]
    pub fn has_joined(&self) -> bool {
        self.joined.is_some()
    }

    /// Returns the principal of a job server that has joined.
    #[must_use]
    pub fn serves(&self) -> Option<&str> {
        self.joined.as_ref()?.principal.as_deref()
    }

    /// Returns the port of a daemon that has joined.
    #[must_use]
    pub fn port(&self) -> Option<u16> {
        self.joined.as_ref()?.port
    }

    /// Returns `IP:PORT` of a daemon that has joined.
    #[must_use]
    pub fn address(&self) -> Option<String> {
        Some(SocketAddr::new(self.hosts.last()?.parse().ok()?, self.port()?).to_string())
    }

    /// Returns the name in its certificate.
    pub(crate) fn common_name(&self) -> &str {
        self.serves().unwrap_or(&self.name)
    }

    /// Returns the serial number of its latest certificate, and those of the earlier ones that are not revoked.
    #[must_use]
    pub fn serials(&self) -> Option<(&String, &[String])> {
        self.serials.split_last()
    }

    /// Returns `HOST:PORT` of a master. Only one that has joined can have another port than the default.
    pub fn master_address(&self) -> String {
        let host = self.hosts.last().filter(|_| self.has_joined()).unwrap_or(&self.name);
        let port = self.port().unwrap_or(5050);
        if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
    }

    pub(super) fn credential(&self) -> Option<Entry> {
        let secret_sha256 = Some(self.secret_sha256.clone()?);
        Some(Entry { principal: self.name.clone(), secret: None, secret_sha256, role: Some(self.role) })
    }

    /// Returns the configuration file of the `mesos` command.
    pub(super) fn client_config(&self, members: &[Self], user: Option<&str>, role: Option<&str>) -> String {
        let settings = [
            ("principal", Some(self.name.as_str())),
            ("user", user),
            ("role", role),
            ("ca_file", Some(Bundle::CA)),
            ("cert_file", Some(Bundle::CERTIFICATE)),
            ("key_file", Some(Bundle::KEY)),
            ("revoked_file", Some(Bundle::REVOKED)),
        ];
        let lines =
            settings.into_iter().filter_map(|(name, value)| Some(format!("{name} = {}\n", json!(value?))));
        master_setting(members).into_iter().chain(lines).collect()
    }
}

/// Returns the line of a configuration file that names all masters.
pub(super) fn master_setting(members: &[Member]) -> Option<String> {
    let masters = members.iter().filter(|member| member.role == Role::Master);
    let addresses: Vec<_> = masters.map(Member::master_address).collect();
    (!addresses.is_empty()).then(|| format!("master = {}\n", json!(addresses.join(","))))
}

/// Returns a shell script that configures the scheduler library and `libmesos.so`.
pub(crate) fn environment(bundle: &Path) -> String {
    let directory = bundle.to_string_lossy().replace('\'', r"'\''");
    let mut script = format!(
        "# Change this path if you move the directory.\nexport MESOS_FRAMEWORK_SECURITY_DIR='{directory}'\n"
    );
    for name in ["ENABLED", "VERIFY_CERT", "VERIFY_IPADD", "PARTIAL_CHAIN"] {
        script += &format!("export LIBPROCESS_SSL_{name}=true\n");
    }
    for (name, file) in [
        ("CA", Bundle::CA),
        ("CERT", Bundle::CERTIFICATE),
        ("KEY", Bundle::KEY),
        ("REVOKED", Bundle::REVOKED),
    ] {
        script += &format!("export LIBPROCESS_SSL_{name}_FILE=\"$MESOS_FRAMEWORK_SECURITY_DIR/{file}\"\n");
    }
    script
}

pub(super) fn is_hostname(text: &str) -> bool {
    is_name(text, HOSTNAME_MAX, "-_.")
}

pub(super) fn is_name(text: &str, length_max: usize, punctuation: &str) -> bool {
    text.len() <= length_max
        && text.starts_with(|first: char| first.is_ascii_alphanumeric())
        && text.chars().all(|it| it.is_ascii_alphanumeric() || punctuation.contains(it))
}

/// Splits a list of hosts. Peers are identified by address, so the names are resolved if the list has none.
pub(super) fn resolve(list: &str) -> Result<Vec<String>, String> {
    let is_address = |host: &String| host.parse::<IpAddr>().is_ok();
    let mut hosts: Vec<_> = list.split(',').map(|host| host.trim().to_ascii_lowercase()).collect();
    if let Some(host) = hosts.iter().find(|host| !is_address(host) && !is_hostname(host)) {
        return Err(format!(
            "invalid host '{}': expected a hostname or an IP address without a port",
            host.escape_debug()
        ));
    }
    if let Some(host) = hosts.iter().find(|host| host.parse::<IpAddr>().is_ok_and(|ip| ip.is_unspecified())) {
        return Err(format!("invalid host '{host}': expected the address that peers connect to"));
    }
    if !hosts.iter().any(is_address) {
        for name in hosts.clone() {
            let found = (name.as_str(), 0).to_socket_addrs();
            let found = found
                .map_err(|_| format!("'{name}' does not resolve: add its address, as in {name},10.0.0.1"))?;
            hosts.extend(found.map(|address| address.ip().to_string()));
        }
    }
    let mut seen = std::collections::HashSet::new();
    hosts.retain(|host| seen.insert(host.clone()));
    Ok(hosts)
}
