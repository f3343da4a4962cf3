//! Registry credentials.

use std::collections::BTreeMap;
use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};
use stout::flags::{FilePolicy, FlagValue};

use crate::name::{DOCKER_HUB, canonical_host};

/// The credentials for one registry.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Login {
    /// A username and password.
    Password {
        /// The username.
        user: String,
        /// The password.
        password: String,
    },
    /// A bearer token that is sent to the registry unchanged.
    Token(String),
    /// An OAuth refresh token, which the registry's token service exchanges for a bearer token.
    IdentityToken(String),
    /// A Docker credential helper, which prints one of the other forms.
    Helper {
        /// The name of the program, without the prefix `docker-credential-`.
        name: String,
        /// The key under which the helper stores the credentials.
        server: String,
    },
}

impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Login::Password { user, .. } => write!(f, "Password({user:?}, ...)"),
            Login::Token(_) => write!(f, "Token(...)"),
            Login::IdentityToken(_) => write!(f, "IdentityToken(...)"),
            Login::Helper { name, .. } => write!(f, "Helper({name:?})"),
        }
    }
}

/// Credentials by registry, in the format of Docker's `config.json`. Used for `--docker_config` and for an
/// image's pull secret.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct Credentials {
    logins: BTreeMap<String, Login>,
    /// The credential helpers of individual registries. An empty name selects none.
    helpers: BTreeMap<String, String>,
    default_helper: String,
}

/// An error parsing credentials. It reports the location of the problem but never the content, which may be
/// secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidCredentials {
    /// The text is not JSON or has the wrong structure.
    #[error("expected a Docker config file as written by 'docker login'; see line {line}, column {column}")]
    Json {
        /// The one-based line number.
        line: usize,
        /// The one-based column number.
        column: usize,
    },
    /// A registry's `auth` field is not base64-encoded `user:password`.
    #[error("invalid 'auth' for registry '{0}': expected base64-encoded user:password")]
    Auth(String),
    /// The name of a credential helper is a path.
    #[error("invalid credential helper '{0}': expected the name that follows 'docker-credential-'")]
    Helper(String),
}

#[derive(Deserialize)]
struct Config {
    auths: Option<BTreeMap<String, Entry>>,
    #[serde(rename = "credHelpers")]
    helpers: Option<BTreeMap<String, String>>,
    #[serde(rename = "credsStore")]
    default_helper: Option<String>,
    /// The older format lists the registries at the top level.
    #[serde(flatten)]
    rest: BTreeMap<String, serde_json::Value>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct Entry {
    auth: Option<String>,
    username: Option<String>,
    password: Option<String>,
    registrytoken: Option<String>,
    identitytoken: Option<String>,
}

impl Credentials {
    /// Parses Docker's `config.json` or the older `.dockercfg`.
    ///
    /// # Errors
    ///
    /// Fails if the text is in neither format.
    pub fn parse(text: &str) -> Result<Self, InvalidCredentials> {
        let invalid = |error: serde_json::Error| InvalidCredentials::Json {
            line: error.line(),
            column: error.column(),
        };
        let config: Config = serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(invalid)?;
        let entries = match config.auths {
            Some(auths) => auths,
            None => {
                let read = |(host, value)| Some((host, serde_json::from_value::<Entry>(value).ok()?));
                config.rest.into_iter().filter_map(read).collect()
            }
        };
        let mut logins = BTreeMap::new();
        for (url, entry) in entries {
            // A web login also stores its OAuth tokens, which are not for the registry.
            if url.ends_with("/access-token") || url.ends_with("/refresh-token") {
                continue;
            }
            let host = host(&url);
            if let Some(login) = entry.login().map_err(|()| InvalidCredentials::Auth(host.clone()))? {
                logins.insert(host, login);
            }
        }
        let helpers: BTreeMap<_, _> =
            config.helpers.into_iter().flatten().map(|(url, name)| (host(&url), name)).collect();
        let default_helper = config.default_helper.unwrap_or_default();
        if let Some(path) = helpers.values().chain([&default_helper]).find(|name| name.contains(['/', '\\']))
        {
            return Err(InvalidCredentials::Helper(path.clone()));
        }
        Ok(Self { logins, helpers, default_helper })
    }

    /// Returns the credentials for the registry at `host`.
    pub fn login(&self, host: &str) -> Option<&Login> {
        self.logins.get(&canonical_host(host))
    }

    /// Returns the logins to try at `host`, in order, where `self` is the agent's configuration. `None` is
    /// anonymous access.
    ///
    /// The helpers in a task's configuration are not used: they would run with the agent's privileges.
    pub fn logins_to_try(&self, host: &str, task: Option<&Self>) -> Vec<Option<Login>> {
        let host = canonical_host(host);
        let name = self.helpers.get(&host).unwrap_or(&self.default_helper).clone();
        let server = if host == DOCKER_HUB { "https://index.docker.io/v1/".to_owned() } else { host.clone() };
        let helper = (!name.is_empty()).then_some(Login::Helper { name, server });
        let own = task.and_then(|task| task.login(&host)).cloned();
        let mut logins: Vec<_> = own.into_iter().chain(helper).map(Some).collect();
        logins.push(self.login(&host).cloned());
        logins.dedup();
        logins
    }
}

impl FlagValue for Credentials {
    const HINT: &'static str = "JSON";
    const FILE: FilePolicy = FilePolicy::UriOrAbsolutePath;

    fn from_text(text: &str) -> Result<Self, String> {
        Self::parse(text).map_err(|error| error.to_string())
    }

    /// Redacts the value, because flags are widely visible.
    fn to_text(&self) -> Option<String> {
        (*self != Self::default()).then(|| "(hidden)".to_owned())
    }
}

impl Entry {
    fn login(self) -> Result<Option<Login>, ()> {
        let full = |text: Option<String>| text.filter(|text| !text.is_empty());
        if let Some(token) = full(self.registrytoken) {
            return Ok(Some(Login::Token(token)));
        }
        if let Some(token) = full(self.identitytoken) {
            return Ok(Some(Login::IdentityToken(token)));
        }
        if let Some(auth) = full(self.auth) {
            let decoded = STANDARD.decode(auth.trim()).ok().and_then(|bytes| String::from_utf8(bytes).ok());
            let decoded = decoded.ok_or(())?;
            // Some tools pad the value with NUL bytes.
            let (user, password) = decoded.trim_end_matches('\0').split_once(':').ok_or(())?;
            return Ok(Some(Login::Password { user: user.to_owned(), password: password.to_owned() }));
        }
        let login = full(self.username).map(|user| (user, self.password.unwrap_or_default()));
        Ok(login.map(|(user, password)| Login::Password { user, password }))
    }
}

/// Returns the host of a registry key, which is a host or a URL. Docker Hub's URL also has a path.
fn host(url: &str) -> String {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    canonical_host(rest.split('/').next().unwrap_or(rest))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn password(user: &str, password: &str) -> Login {
        Login::Password { user: user.into(), password: password.into() }
    }

    #[test]
    fn credentials_are_found_for_any_form_of_registry_key() {
        let auth = STANDARD.encode("me:a:b");
        let new = json!({
            "auths": {
                "https://index.docker.io/v1/": {"auth": auth},
                "https://index.docker.io/v1/refresh-token": {"auth": STANDARD.encode("me:token")},
                "r:5000": {"username": "you", "password": "c"},
                "token": {"registrytoken": "t"},
                "helper": {},
            },
            "credsStore": "desktop",
        });
        let old = json!({"https://r:5000/v2/": {"auth": auth, "email": "x"}, "other": 1});
        let new = Credentials::parse(&new.to_string()).unwrap();
        assert_eq!(new.login("docker.io"), Some(&password("me", "a:b")));
        assert_eq!(new.login("registry-1.docker.io"), Some(&password("me", "a:b")));
        assert_eq!(new.login("r:5000"), Some(&password("you", "c")));
        assert_eq!(new.login("token"), Some(&Login::Token("t".into())));
        assert_eq!(new.login("helper"), None);
        let old = Credentials::parse(&old.to_string()).unwrap();
        assert_eq!(old.login("r:5000"), Some(&password("me", "a:b")));
    }

    #[test]
    fn task_login_precedes_the_agent_helper_and_the_agent_login() {
        let parse = |config: serde_json::Value| Credentials::parse(&config.to_string());
        let agent = json!({
            "auths": {"a": {"auth": STANDARD.encode("me:"), "identitytoken": "t"}},
            "credHelpers": {"b": "ecr", "c": ""},
            "credsStore": "pass",
        });
        let task = json!({"auths": {"a": {"username": "you", "password": "p"}}, "credsStore": "other"});
        let (agent, task) = (parse(agent).unwrap(), parse(task).unwrap());
        let helper =
            |name: &str, server: &str| Some(Login::Helper { name: name.into(), server: server.into() });
        for (host, expected) in [
            (
                "a",
                vec![Some(password("you", "p")), helper("pass", "a"), Some(Login::IdentityToken("t".into()))],
            ),
            ("b", vec![helper("ecr", "b"), None]),
            ("c", vec![None]),
            ("docker.io", vec![helper("pass", "https://index.docker.io/v1/"), None]),
        ] {
            assert_eq!(agent.logins_to_try(host, Some(&task)), expected, "{host}");
        }
        assert_eq!(parse(json!({"credsStore": "../x"})), Err(InvalidCredentials::Helper("../x".into())));
    }

    #[test]
    fn secrets_are_neither_in_errors_nor_in_logs() {
        let secret = "hunter2";
        let wrong = json!({"auths": {"r": {"auth": secret}}}).to_string();
        let not_json = format!("{{\"auths\": \"{secret}\"}}");
        for text in [wrong, not_json, secret.to_owned()] {
            let error = Credentials::parse(&text).unwrap_err();
            assert!(!format!("{error} {error:?}").contains(secret), "{error}");
        }
        let login = password("me", secret);
        let shown =
            Credentials { logins: [("r".to_owned(), login.clone())].into(), ..Credentials::default() }
                .to_text()
                .unwrap();
        assert!(!shown.contains(secret));
        assert!(!format!("{login:?} {:?}", Login::Token(secret.into())).contains(secret));
    }
}
