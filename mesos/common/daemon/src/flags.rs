//! Flags that master and agent share.

use std::net::IpAddr;
use std::path::PathBuf;

use mesos_access::Acls;
use serde::Deserialize;
use stout::flags::one_of;

stout::flags! {
    /// What and where a daemon logs.
    pub struct LoggingFlags {
        "Logging" {
            /// The least severe messages to log: INFO, WARNING or ERROR.
            #[flag(check(one_of(&["INFO", "WARNING", "ERROR"])))]
            logging_level: String = String::from("INFO"),

            /// What a line of the log is: text, or json for an object with timestamp, level, target and fields.
            #[flag(check(one_of(&["text", "json"])))]
            log_format: String = String::from("text"),

            /// Log each HTTP request, with who has sent it and how it was answered.
            log_requests: bool,

            /// Directory to put log files in. Without it nothing is written to disk, only to the standard
            /// error.
            log_dir: Option<PathBuf>,

            /// Accepted for the sake of existing configurations: messages are always written at once.
            logbufsecs: u32 = 0,

            /// Log nothing to the standard error.
            quiet: bool,

            /// Accepted for the sake of existing configurations: it concerns frameworks' drivers, and not
            /// daemons.
            initialize_driver_logging: bool = true,

            /// A file that something else writes the log to. It is shown by the web UI and the HTTP API
            /// in the place of the daemon's own log file.
            external_log_file: Option<PathBuf>,
        }
    }
}

impl LoggingFlags {
    /// Whether the log is for programs to read.
    #[must_use]
    pub fn is_json(&self) -> bool {
        self.log_format == "json"
    }
}

stout::flags! {
    /// Where a daemon listens, and what it tells others about that. The port is the daemon's own flag,
    /// since the default is.
    pub struct NetworkFlags {
        "Network" {
            /// IP address to listen on. Without it, the daemon listens on all.
            ip: Option<IpAddr>,

            /// A program that prints the IP address to listen on. It excludes '--ip'.
            ip_discovery_command: Option<String>,

            /// IP address to tell others, where they reach the daemon at another one than it listens on.
            advertise_ip: Option<IpAddr>,

            /// Port to tell others, where they reach the daemon at another one than it listens on.
            advertise_port: Option<u16>,

            /// Endpoints that answer nobody, as JSON: {"disabled_endpoints": {"paths": ["/files/browse"]}}.
            #[flag(check(|json| disabled_endpoints(json.as_ref()).map(drop)))]
            firewall_rules: Option<serde_json::Value>,

            /// Name of the machine to tell others. Without it, it is looked up from the IP address.
            hostname: Option<String>,

            /// Whether to look up the name of the machine if it is not given. Otherwise the IP address
            /// stands in for it.
            hostname_lookup: bool = true,
        }
    }
}

stout::flags! {
    /// Who may ask a daemon for what over HTTP.
    pub struct AccessFlags {
        "Access" {
            /// Whether who reads over HTTP must show who he is. Health and version are for everybody.
            authenticate_http_readonly: bool,

            /// Whether who may change something over HTTP must show who he is; the v1 API of operators is of that kind.
            #[flag(deprecated("authenticate_http"))]
            authenticate_http_readwrite: bool,

            /// How he does: basic, by a name and a secret, or a module; several, separated by commas, are as good as each other.
            http_authenticators: String = String::from("basic"),

            /// Who may do what, as JSON: the access control lists that Mesos has. Without them everybody may do
            /// everything.
            #[flag(file, check(acls))]
            acls: Option<serde_json::Value>,
        }
    }
}

/// The paths that `--firewall_rules` names. What is misspelt is refused, since it would leave them open.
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
    // Several endpoints have an older name, too.
    let names = paths.iter().map(|path| path.trim_end_matches('/').trim_end_matches(".json"));
    Ok(names.flat_map(|name| [name.to_owned(), format!("{name}.json")]).collect())
}

fn acls(json: &Option<serde_json::Value>) -> Result<(), String> {
    json.iter().try_for_each(|json| Acls::from_json(json).map(drop).map_err(|error| error.to_string()))
}
