//! Parses libpq's URLs. tokio-postgres has a parser, but it knows neither the environment nor certificates.
//!
//! No error quotes the URL: a password that is not properly encoded can end up in any part of it.

use std::collections::BTreeMap;
use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use percent_encoding::percent_decode_str;
use tokio_postgres::Config;
use tokio_postgres::config::{ChannelBinding, SslMode, SslNegotiation};

use super::tls::{Identity, Roots, TlsSettings, Verification};
use crate::state::StateError;

const DEFAULT_PORT: u16 = 5432;

/// The supported parameters, each with the environment variable that supplies its default.
const PARAMETERS: &[(&str, Option<&str>)] = &[
    ("application_name", Some("PGAPPNAME")),
    ("channel_binding", Some("PGCHANNELBINDING")),
    ("connect_timeout", Some("PGCONNECT_TIMEOUT")),
    ("dbname", Some("PGDATABASE")),
    ("host", Some("PGHOST")),
    ("hostaddr", Some("PGHOSTADDR")),
    ("keepalives", None),
    ("keepalives_count", None),
    ("keepalives_idle", None),
    ("keepalives_interval", None),
    ("options", Some("PGOPTIONS")),
    ("password", Some("PGPASSWORD")),
    ("port", Some("PGPORT")),
    ("search_path", None),
    ("sslcert", Some("PGSSLCERT")),
    ("sslkey", Some("PGSSLKEY")),
    ("sslmode", Some("PGSSLMODE")),
    ("sslnegotiation", Some("PGSSLNEGOTIATION")),
    ("sslrootcert", Some("PGSSLROOTCERT")),
    ("target_session_attrs", None),
    ("tcp_user_timeout", None),
    ("user", Some("PGUSER")),
];

/// Where a database is, and how to log in. Its text form has no password.
pub(super) struct Address {
    /// Never empty.
    pub(super) servers: Vec<Server>,
    /// Names no host.
    pub(super) config: Config,
    pub(super) connect_timeout: Duration,
    pub(super) tls: TlsSettings,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Server {
    /// A name, an IP address, or the directory of a Unix socket.
    pub(super) host: String,
    /// Replaces the lookup of the name.
    pub(super) ip: Option<IpAddr>,
    pub(super) port: u16,
}

impl Address {
    pub(super) fn parse(url: &str, environment: impl Fn(&str) -> Option<String>) -> Result<Self, StateError> {
        let mut parameters = Parameters::parse(url.trim())?;
        for (name, variable) in PARAMETERS {
            if let (None, Some(value)) = (parameters.get(name), variable.and_then(&environment)) {
                parameters.0.insert(name, value);
            }
        }
        let (mode, tls) = parameters.tls()?;
        let mut config = parameters.config()?;
        config.ssl_mode(mode);
        let connect_timeout = match parameters.number("connect_timeout")?.unwrap_or(5) {
            0 => Duration::MAX,
            seconds => Duration::from_secs(seconds.into()),
        };
        Ok(Self { servers: parameters.servers()?, config, connect_timeout, tls })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let servers: Vec<_> = self.servers.iter().map(Server::to_string).collect();
        write!(f, "postgres://{}/{}", servers.join(","), self.config.get_dbname().unwrap_or_default())
    }
}

impl Server {
    pub(super) fn is_unix_socket(&self) -> bool {
        cfg!(unix) && self.ip.is_none() && self.host.starts_with('/')
    }
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { host, port, .. } = self;
        if host.contains(':') { write!(f, "[{host}]:{port}") } else { write!(f, "{host}:{port}") }
    }
}

/// The decoded parts of a URL. An empty value counts as absent.
#[derive(Default)]
struct Parameters(BTreeMap<&'static str, String>);

impl Parameters {
    fn parse(url: &str) -> Result<Self, StateError> {
        let is_postgres = |scheme: &str| matches!(&*scheme.to_ascii_lowercase(), "postgres" | "postgresql");
        let Some((_, rest)) = url.split_once("://").filter(|(scheme, _)| is_postgres(scheme)) else {
            return Err(invalid("expected postgres://USER@HOST:PORT/DATABASE"));
        };
        let (authority, rest) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
        if path.contains('@') {
            return Err(invalid("write '/' as %2F in a password, and '@' as %40 in the name of a database"));
        }
        let (credentials, servers) = authority.rsplit_once('@').unwrap_or(("", authority));
        let (user, password) = credentials.split_once(':').unwrap_or((credentials, ""));
        let (hosts, ports): (Vec<_>, Vec<_>) = servers.split(',').map(split_port).unzip();

        let mut parameters = Self::default();
        parameters.set("user", user)?;
        parameters.set("password", password)?;
        parameters.set("host", &hosts.join(","))?;
        parameters.set("port", &ports.join(","))?;
        parameters.set("dbname", path.strip_prefix('/').unwrap_or(path))?;
        for (index, pair) in query.split('&').filter(|pair| !pair.is_empty()).enumerate() {
            let known = pair.split_once('=').and_then(|(name, value)| {
                PARAMETERS.iter().find(|(known, _)| *known == name).map(|(known, _)| (*known, value))
            });
            let Some((name, value)) = known else {
                let names: Vec<_> = PARAMETERS.iter().map(|(name, _)| *name).collect();
                return Err(invalid(format!("parameter {} must set one of {}", index + 1, names.join(", "))));
            };
            parameters.set(name, value)?;
        }
        Ok(parameters)
    }

    fn set(&mut self, name: &'static str, encoded: &str) -> Result<(), StateError> {
        let value = percent_decode_str(encoded).decode_utf8().ok().filter(|value| !value.contains('\0'));
        let value = value.ok_or_else(|| invalid(format!("'{name}' must be UTF-8 without NUL")))?;
        self.0.insert(name, value.into_owned());
        Ok(())
    }

    fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    fn number(&self, name: &str) -> Result<Option<u32>, StateError> {
        let number = self.get(name).map(str::parse).transpose();
        number.map_err(|_| invalid(format!("'{name}' must be a number that is not negative")))
    }

    /// Parses a list with commas, in which an item may be empty.
    fn list<T: FromStr>(&self, name: &str) -> Result<Vec<Option<T>>, StateError> {
        let items = self.get(name).into_iter().flat_map(|list| list.split(','));
        let parsed = items.map(|item| (!item.is_empty()).then(|| item.parse()).transpose());
        parsed.collect::<Result<_, _>>().map_err(|_| invalid(format!("'{name}' has an invalid value")))
    }

    fn choice<T: Copy>(&self, name: &str, choices: &[(&str, T)]) -> Result<Option<T>, StateError> {
        let Some(value) = self.get(name) else { return Ok(None) };
        let chosen = choices.iter().find(|(text, _)| *text == value).map(|(_, choice)| Some(*choice));
        chosen.ok_or_else(|| {
            let texts: Vec<_> = choices.iter().map(|(text, _)| *text).collect();
            invalid(format!("'{name}' must be one of {}", texts.join(", ")))
        })
    }

    fn servers(&self) -> Result<Vec<Server>, StateError> {
        let hosts: Vec<Option<String>> = self.list("host")?;
        let ips: Vec<Option<IpAddr>> = self.list("hostaddr")?;
        let ports: Vec<Option<u16>> = self.list("port")?;
        let count = hosts.len().max(ips.len()).max(1);
        let fits = |length| length == 0 || length == count;
        if !(fits(hosts.len()) && fits(ips.len()) && (fits(ports.len()) || ports.len() == 1)) {
            return Err(invalid("'host', 'hostaddr' and 'port' must have the same number of items"));
        }
        let server = |index: usize| {
            let ip = ips.get(index).copied().flatten();
            let host = hosts.get(index).cloned().flatten().or_else(|| ip.map(|ip| ip.to_string()));
            let port = ports.get(index).or(ports.first()).copied().flatten().unwrap_or(DEFAULT_PORT);
            Server { host: host.unwrap_or_else(|| "localhost".to_owned()), ip, port }
        };
        Ok((0..count).map(server).collect())
    }

    fn config(&self) -> Result<Config, StateError> {
        let mut config = Config::new();
        config.application_name(self.get("application_name").unwrap_or("libprocess"));
        if let Some(user) = self.get("user") {
            config.user(user);
        }
        if let Some(password) = self.get("password") {
            config.password(password);
        }
        if let Some(name) = self.get("dbname") {
            config.dbname(name);
        }
        let search_path = self
            .get("search_path")
            .map(|path| format!("-csearch_path={}", path.replace('\\', r"\\").replace(' ', r"\ ")));
        let options: Vec<_> = self.get("options").into_iter().chain(search_path.as_deref()).collect();
        if !options.is_empty() {
            config.options(options.join(" "));
        }

        let bindings = [
            ("disable", ChannelBinding::Disable),
            ("prefer", ChannelBinding::Prefer),
            ("require", ChannelBinding::Require),
        ];
        config.channel_binding(self.choice("channel_binding", &bindings)?.unwrap_or(ChannelBinding::Prefer));
        let negotiations = [("postgres", SslNegotiation::Postgres), ("direct", SslNegotiation::Direct)];
        config.ssl_negotiation(self.choice("sslnegotiation", &negotiations)?.unwrap_or_default());
        self.choice("target_session_attrs", &[("any", ()), ("read-write", ()), ("primary", ())])?;

        // With these defaults, a node notices the loss of its lock about when the server releases it.
        let positive = |name, default| -> Result<u32, StateError> {
            Ok(self.number(name)?.filter(|number| *number > 0).unwrap_or(default))
        };
        config.keepalives(self.number("keepalives")? != Some(0));
        config.keepalives_idle(Duration::from_secs(positive("keepalives_idle", 4)?.into()));
        config.keepalives_interval(Duration::from_secs(positive("keepalives_interval", 2)?.into()));
        config.keepalives_retries(positive("keepalives_count", 3)?);
        if let Some(milliseconds) = self.number("tcp_user_timeout")? {
            config.tcp_user_timeout(Duration::from_millis(milliseconds.into()));
        }
        Ok(config)
    }

    fn tls(&self) -> Result<(SslMode, TlsSettings), StateError> {
        let roots = match self.get("sslrootcert") {
            None => Roots::Default,
            Some("system") => Roots::System,
            Some(path) => Roots::File(path.into()),
        };
        let verify_full = (SslMode::Require, Verification::Host);
        let prefer = (SslMode::Prefer, Verification::AuthorityIfKnown);
        let modes = [
            ("disable", (SslMode::Disable, Verification::AuthorityIfKnown)),
            ("allow", prefer),
            ("prefer", prefer),
            ("require", (SslMode::Require, Verification::AuthorityIfKnown)),
            ("verify-ca", (SslMode::Require, Verification::Authority)),
            ("verify-full", verify_full),
        ];
        let default = if roots == Roots::System { verify_full } else { prefer };
        let (mode, verification) = self.choice("sslmode", &modes)?.unwrap_or(default);
        if roots == Roots::System && verification != Verification::Host {
            // Anyone can get a certificate from a public authority.
            return Err(invalid("sslrootcert=system needs sslmode=verify-full"));
        }
        let identity = match (self.get("sslcert").map(PathBuf::from), self.get("sslkey").map(PathBuf::from)) {
            (Some(certificate), Some(key)) => Some(Identity { certificate, key }),
            (None, None) => None,
            _ => return Err(invalid("'sslcert' and 'sslkey' must be set together")),
        };
        Ok((mode, TlsSettings { verification, roots, identity }))
    }
}

/// Splits `HOST`, `HOST:PORT`, `[IP]` or `[IP]:PORT`. Anything else yields an invalid port.
fn split_port(server: &str) -> (&str, &str) {
    match server.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((ip, port)) => (ip, port.strip_prefix(':').unwrap_or(port)),
        None => server.split_once(':').unwrap_or((server, "")),
    }
}

fn invalid(reason: impl Into<String>) -> StateError {
    StateError::InvalidUrl(reason.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(url: &str) -> Result<Address, StateError> {
        Address::parse(url, |_| None)
    }

    #[test]
    fn servers_are_those_of_libpq() {
        for (url, expected) in [
            ("postgres://", "postgres://localhost:5432/"),
            ("POSTGRESQL://ann:secret@db/shop", "postgres://db:5432/shop"),
            ("postgres://a:1,b,[::1]:3,[::2]/x%40y", "postgres://a:1,b:5432,[::1]:3,[::2]:5432/x@y"),
            ("postgres:///shop?host=a,b&port=7", "postgres://a:7,b:7/shop"),
            ("postgres://a:1/shop?host=b&dbname=bank&", "postgres://b:1/bank"),
            ("postgres://%2Frun%2Fpostgresql/shop", "postgres:///run/postgresql:5432/shop"),
            ("postgres://?hostaddr=127.0.0.2&user=ann@corp", "postgres://127.0.0.2:5432/"),
        ] {
            assert_eq!(parse(url).unwrap().to_string(), expected);
        }
    }

    #[test]
    fn the_environment_supplies_only_what_the_url_omits() {
        let environment = |name: &str| match name {
            "PGPASSWORD" => Some("100%25".to_owned()),
            "PGUSER" => Some("bob".to_owned()),
            "PGPORT" => Some("7".to_owned()),
            _ => None,
        };
        let address = Address::parse("postgres://ann@db", environment).unwrap();
        assert_eq!(address.config.get_user(), Some("ann"));
        assert_eq!(address.config.get_password(), Some(&b"100%25"[..]));
        assert_eq!(address.servers[0].port, 7);
        let address = Address::parse("postgres://ann:a%2Fb@c:d@db", environment).unwrap();
        assert_eq!(address.config.get_password(), Some(&b"a/b@c:d"[..]));
    }

    #[test]
    fn a_search_path_is_appended_to_the_options() {
        let address = parse("postgres://db?search_path=a,%20b&options=-cjit%3Doff").unwrap();
        assert_eq!(address.config.get_options(), Some(r"-cjit=off -csearch_path=a,\ b"));
    }

    #[test]
    fn errors_do_not_quote_the_url() {
        for url in [
            "postgres:secret",
            "mysql://ann:secret@db",
            "postgres://ann:secret",
            "postgres://ann:12/secret@db/shop",
            "postgres://ann:12?secret=x@db/shop",
            "postgres://ann:secret%FF@db",
            "postgres://ann:secret%00@db",
            "postgres://db?password=a&secret",
            "postgres://db?sslmode=secret",
            "postgres://db?connect_timeout=secret",
            "postgres://db?sslcert=secret",
            "postgres://db?sslrootcert=system&sslmode=require",
            "postgres://db?target_session_attrs=read-only",
            "postgres://a,b?port=1,2,3",
            "postgres://[::1",
        ] {
            let Err(StateError::InvalidUrl(reason)) = parse(url) else { panic!("{url} is accepted") };
            assert!(!reason.contains("secret"), "{reason}");
        }
    }
}
