//! Flags shared by the master and the agent.

use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use mesos_access::Acls;
use mesos_auth::json::StrictJson;
use serde::Deserialize;
use stout::flags::one_of;

use crate::security::gate::Networks;

stout::flags! {
    /// Logging flags.
    pub struct LoggingFlags {
        "Logging" {
            /// Minimum severity of messages to log: INFO, WARNING or ERROR.
            #[flag(check(one_of(&["INFO", "WARNING", "ERROR"])))]
            logging_level: String = String::from("INFO"),

            /// Log format: text, or json for one object per line with timestamp, level, target and fields.
            #[flag(check(one_of(&["text", "json"])))]
            log_format: String = String::from("text"),

            /// Log every HTTP request, with its principal, client address and response status.
            log_requests: bool,

            /// Directory to write log files to. If unset, messages are logged only to standard error.
            log_dir: Option<PathBuf>,

            /// Ignored; accepted for compatibility with existing configurations. Messages are never buffered.
            logbufsecs: u32 = 0,

            /// Disable logging to standard error.
            quiet: bool,

            /// Ignored; accepted for compatibility with existing configurations. It applies to framework
            /// drivers, not to daemons.
            initialize_driver_logging: bool = true,

            /// Path of an externally managed log file, which the web UI and the HTTP API serve instead of the
            /// daemon's own log file.
            external_log_file: Option<PathBuf>,
        }
    }
}

impl LoggingFlags {
    /// Returns whether the log format is JSON.
    #[must_use]
    pub fn is_json(&self) -> bool {
        self.log_format == "json"
    }
}

stout::flags! {
    /// Flags for a daemon's listen and advertised addresses. Each daemon declares `--port` itself, because
    /// the defaults differ.
    pub struct NetworkFlags {
        "Network" {
            /// IP address to listen on. Defaults to LIBPROCESS_IP, or to all interfaces.
            ip: Option<IpAddr>,

            /// Shell command that prints the IP address to listen on. Cannot be combined with '--ip'.
            ip_discovery_command: Option<String>,

            /// IP address to advertise to peers, if it differs from the listen address. Defaults to
            /// LIBPROCESS_ADVERTISE_IP.
            advertise_ip: Option<IpAddr>,

            /// Port to advertise to peers, if it differs from the listen port. Defaults to
            /// LIBPROCESS_ADVERTISE_PORT.
            advertise_port: Option<u16>,

            /// HTTP endpoints to disable, as JSON: {"disabled_endpoints": {"paths": ["/files/browse"]}}.
            #[flag(check(|json| disabled_endpoints(json.as_ref()).map(drop)))]
            firewall_rules: Option<serde_json::Value>,

            /// Time after which an idle HTTP connection is closed, except those of agents, schedulers and
            /// executors. If unset, there is no limit; --profile=secure sets 2mins.
            #[flag(check(idle_timeout))]
            http_idle_timeout: Option<Duration>,

            /// Hostname to advertise to peers. If unset, it is looked up from the IP address.
            #[flag(check(hostname))]
            hostname: Option<String>,

            /// Look up the hostname if '--hostname' is not set. If disabled, the IP address is used as the
            /// hostname.
            hostname_lookup: bool = true,
        }
    }
}

stout::flags! {
    /// Flags for HTTP authentication and authorization.
    pub struct AccessFlags {
        "Access" {
            /// Who may use the daemon. With default, its owners on this machine and the members that have joined, unless
            /// its state is from an open cluster. With open, everyone, as in Apache Mesos. With secure, only members,
            /// over TLS and with stricter isolation.
            #[flag(check(one_of(&["default", "open", "secure"])))]
            profile: String = String::from("default"),

            /// Comma-separated addresses and subnets from which a closed daemon admits everything without a credential
            /// or TLS, such as those of existing frameworks.
            trusted_networks: Networks,

            /// Directory for --profile=secure: the one from 'mesos security init', or this node's
            /// subdirectory of it.
            security_dir: PathBuf = PathBuf::from(crate::security::DEFAULT_DIRECTORY),

            /// Reject messages with a forged sender. Applies if the daemon has credentials.
            authenticate_peers: bool = true,

            /// Comma-separated hostnames that requests may use, as a defense against DNS rebinding. IP addresses are
            /// always allowed, and * allows all names. A closed daemon also allows its own names and those in
            /// /etc/hosts. If unset, an open daemon allows all names.
            allowed_hosts: Option<String>,

            /// Allow the jsonp query parameter. If unset, only an open daemon allows it.
            allow_jsonp: Option<bool>,

            /// Require authentication for read-only HTTP endpoints. The health and version endpoints remain
            /// public.
            authenticate_http_readonly: bool,

            /// Require authentication for read-write HTTP endpoints, including the v1 operator API.
            #[flag(deprecated("authenticate_http"))]
            authenticate_http_readwrite: bool,

            /// Comma-separated HTTP authenticators: basic (principal and secret) or a module name. A request
            /// is accepted if any of them accepts it.
            http_authenticators: String = String::from("basic"),

            /// Issuer URL of an OpenID Connect provider whose bearer tokens authenticate operators.
            oidc_issuer: Option<String>,

            /// Comma-separated audiences, of which the provider's tokens must have one. These are usually the IDs of the
            /// cluster's clients. The web UI logs in with the first.
            oidc_audience: Option<String>,

            /// Claim that names a token's user. The principal is oidc: followed by its value.
            oidc_principal_claim: String = String::from("sub"),

            /// URL or path of the provider's keys (JWKS). Defaults to the URL in its discovery document.
            oidc_jwks: Option<String>,

            /// Claim that lists the groups of a token's user. Teams and ACLs name a group as oidc-group:NAME.
            oidc_groups_claim: Option<String>,

            /// Claims that the provider's tokens must have, as a JSON object. Each has a value or a list of allowed
            /// values, as in {"hd": "example.com"}.
            oidc_required_claims: Option<serde_json::Value>,

            /// Admit the provider's users even if no team or ACL names them. If unset, they are admitted only with
            /// --authenticate_http_* flags and permissive ACLs, and never by a closed daemon or the secure profile.
            oidc_admit_all: Option<bool>,

            /// With --oidc_principal_claim=email, accept tokens that do not say whether the address is verified. Set
            /// this only if users cannot choose their addresses.
            oidc_trust_email: bool,

            /// File with the secret of the web UI's client, for a provider that requires one. Only masters read it.
            oidc_client_secret_file: Option<PathBuf>,

            /// Further OpenID Connect providers, as a JSON list. Each has a name, an issuer and an audience or a list
            /// of them, and can have principal_claim, groups_claim, jwks, required_claims, admit_all and trust_email.
            /// Its name replaces oidc in principals and groups.
            oidc_providers: Option<serde_json::Value>,

            /// Access control lists (ACLs) for authorization, as JSON in the Apache Mesos format. If unset,
            /// all actions are allowed, except with --profile=secure.
            #[flag(file, check(acls))]
            acls: Option<StrictJson>,
        }
    }
}

impl AccessFlags {
    /// Returns whether the secure profile is selected.
    #[must_use]
    pub fn is_secure(&self) -> bool {
        self.profile == "secure"
    }

    /// Returns the audiences of the provider in `--oidc_issuer`. The first is the web UI's client.
    pub fn oidc_audiences(&self) -> impl Iterator<Item = &str> {
        self.oidc_audience.iter().flat_map(|list| list.split(',')).map(str::trim).filter(|it| !it.is_empty())
    }
}

/// Returns the paths disabled by `--firewall_rules`. Unknown keys are rejected, since a typo would leave the
/// endpoints open.
pub(crate) fn disabled_endpoints(rules: Option<&serde_json::Value>) -> Result<Vec<String>, String> {
    #[derive(Default, Deserialize)]
    #[serde(default, deny_unknown_fields)]
    struct Rules {
        disabled_endpoints: Disabled,
    }
    #[derive(Default, Deserialize)]
    #[serde(default, deny_unknown_fields)]
    struct Disabled {
        paths: Vec<String>,
    }
    let rules = rules.map(Rules::deserialize).transpose().map_err(|error| error.to_string())?;
    let paths = rules.unwrap_or_default().disabled_endpoints.paths;
    // Several endpoints also have a legacy `.json` alias.
    let names = paths.iter().map(|path| path.trim_end_matches('/').trim_end_matches(".json"));
    Ok(names.flat_map(|name| [name.to_owned(), format!("{name}.json")]).collect())
}

fn hostname(name: &Option<String>) -> Result<(), String> {
    match name.as_ref().is_some_and(|name| name.is_empty() || name.contains(char::is_whitespace)) {
        true => Err("a hostname must not be empty or contain whitespace".to_owned()),
        false => Ok(()),
    }
}

fn idle_timeout(timeout: &Option<Duration>) -> Result<(), String> {
    match timeout.is_some_and(|timeout| timeout < Duration::from_secs(1)) {
        true => Err("the minimum is 1secs".to_owned()),
        false => Ok(()),
    }
}

fn acls(json: &Option<StrictJson>) -> Result<(), String> {
    json.iter().try_for_each(|json| Acls::from_json(json).map(drop).map_err(|error| error.to_string()))
}
