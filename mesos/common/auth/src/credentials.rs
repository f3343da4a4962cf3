//! Credentials files.

use std::fmt;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde::Serialize;
use tracing::warn;

use crate::{Role, crypto, json};

/// Maximum size of a credentials file.
const FILE_BYTES_MAX: u64 = 16 << 20;

/// A principal and its secret.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Credential {
    /// The name to authenticate as.
    pub principal: String,
    /// The shared secret that proves the principal's identity.
    pub secret: String,
}

/// The contents of a `--credentials`, `--http_credentials` or `--credential` file.
///
/// ```
/// use mesos_auth::Credentials;
///
/// let json = r#"{"credentials": [{"principal": "ann", "secret": "hunter2"}]}"#;
/// assert_eq!(Credentials::parse(json), Credentials::parse("ann hunter2\n"));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Credentials {
    entries: Vec<Entry>,
    /// The entries whose secret is not hashed.
    plain: Vec<Credential>,
}

/// An error reading a credentials file. It gives the location of the problem, but never the file's contents.
#[derive(Debug, thiserror::Error)]
#[error("{}: {problem}", path.display())]
pub struct CredentialsError {
    /// The path of the file.
    pub path: PathBuf,
    /// A description of the problem.
    pub problem: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Listed {
    credentials: Vec<Entry>,
}

/// An entry of a credentials file, with either form of the secret.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// The name to authenticate as.
    pub principal: String,
    /// The secret in plain text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// A fast hash is enough for a random secret. CRAM-MD5 cannot use it.
    pub secret_sha256: Option<String>,
    /// The role of a member of an authority.
    pub role: Option<Role>,
}

impl Entry {
    fn check(&self) -> Result<(), String> {
        let problem = match (&self.secret, &self.secret_sha256) {
            (Some(_), None) => return Ok(()),
            (None, Some(hash)) if hash.len() == 64 && hash.bytes().all(|it| it.is_ascii_hexdigit()) => {
                return Ok(());
            }
            (None, Some(_)) => "64 hexadecimal digits in 'secret_sha256'",
            _ => "exactly one of 'secret' and 'secret_sha256'",
        };
        Err(format!("principal '{}': expecting {problem}", self.principal))
    }

    fn hash(&self) -> Option<String> {
        let stored = self.secret_sha256.as_deref().map(str::to_ascii_lowercase);
        stored.or_else(|| Some(crypto::sha256(self.secret.as_ref()?.as_bytes())))
    }
}

impl From<Credential> for Entry {
    fn from(Credential { principal, secret }: Credential) -> Self {
        Self { principal, secret: Some(secret), ..Self::default() }
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Entry").field("principal", &self.principal).finish_non_exhaustive()
    }
}

impl Credentials {
    /// Reads a credentials file, and warns if other users can access it.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read or parsed.
    pub fn read(path: &Path) -> Result<Self, CredentialsError> {
        let failed = |problem: String| CredentialsError { path: path.to_owned(), problem };
        let text = open(path).map_err(|error| failed(error.to_string()))?;
        Self::parse(&text).map_err(failed)
    }

    /// Reads a file that contains exactly one credential.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read or parsed, or does not contain exactly one credential.
    pub fn read_one(path: &Path) -> Result<Credential, CredentialsError> {
        let mut all = Self::read(path)?.entries;
        match (all.pop(), all.len()) {
            (Some(Entry { principal, secret: Some(secret), .. }), 0) => Ok(Credential { principal, secret }),
            (Some(_), 0) => Err(CredentialsError {
                path: path.to_owned(),
                problem: "a client's secret cannot be hashed".into(),
            }),
            (last, others) => {
                let problem = format!(
                    "expected exactly one credential, found {}",
                    others + usize::from(last.is_some())
                );
                Err(CredentialsError { path: path.to_owned(), problem })
            }
        }
    }

    /// Parses `{"credentials": [{"principal": ..., "secret": ...}]}`, a single credential object, or text
    /// with one principal and secret per line.
    ///
    /// # Errors
    ///
    /// Returns a message with the location of the syntax error.
    pub fn parse(text: &str) -> Result<Self, String> {
        if !text.trim_start().starts_with('{') {
            let lines = text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty());
            return lines
                .map(|(index, line)| Credential::parse_line(index + 1, line).map(Entry::from))
                .collect::<Result<_, _>>()
                .map(Self::of);
        }
        if let Some(repeated) = json::check_keys(text).err().filter(serde_json::Error::is_data) {
            return Err(repeated.to_string());
        }
        if let Ok(one) = serde_json::from_str::<Credential>(text) {
            return Ok(Self::of(vec![one.into()]));
        }
        let listed = serde_json::from_str::<Listed>(text).map_err(|error| {
            let (line, column) = (error.line(), error.column());
            // Other messages of the parser can quote a secret.
            let text = error.to_string();
            let key = text.strip_prefix("unknown field `").and_then(|rest| rest.split_once('`'));
            let unknown = key.map(|(key, _)| format!("unknown key '{key}', ")).unwrap_or_default();
            format!("line {line}, column {column}: {unknown}expecting {{\"credentials\": [{{\"principal\": ..., \"secret\": ...}}]}}")
        })?;
        listed.credentials.iter().try_for_each(Entry::check)?;
        Ok(Self::of(listed.credentials))
    }

    fn of(entries: Vec<Entry>) -> Self {
        let plain = entries.iter().filter_map(|entry| {
            let secret = entry.secret.clone()?;
            Some(Credential { principal: entry.principal.clone(), secret })
        });
        Self { plain: plain.collect(), entries }
    }

    /// Returns the credentials in the order of the file, except for those with a hashed secret.
    pub fn iter(&self) -> impl Iterator<Item = &Credential> {
        self.plain.iter()
    }

    fn find(&self, principal: &str) -> Option<&Entry> {
        self.entries.iter().rfind(|entry| entry.principal == principal)
    }

    /// Returns whether a principal has an entry.
    #[must_use]
    pub fn knows(&self, principal: &str) -> bool {
        self.find(principal).is_some()
    }

    /// Returns a principal's entry if the secret matches.
    pub(crate) fn verify_secret(&self, principal: &str, secret: &[u8]) -> Option<&Entry> {
        let given = crypto::sha256(secret);
        self.find(principal).filter(|entry| entry.hash().is_some_and(|hash| crypto::equal(hash, given)))
    }

    /// Returns the secret of a principal. If it is listed more than once, the last entry wins.
    #[must_use]
    pub fn secret(&self, principal: &str) -> Option<&str> {
        self.find(principal)?.secret.as_deref()
    }
}

impl Credential {
    fn parse_line(number: usize, line: &str) -> Result<Self, String> {
        let mut words = line.split_whitespace();
        match (words.next(), words.next(), words.next()) {
            (Some(principal), Some(secret), None) => {
                Ok(Self { principal: principal.to_owned(), secret: secret.to_owned() })
            }
            _ => Err(format!(
                "line {number} is invalid: expected a principal and a secret separated by a space"
            )),
        }
    }
}

/// Omits the secret.
impl fmt::Debug for Credential {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credential").field("principal", &self.principal).finish_non_exhaustive()
    }
}

fn open(path: &Path) -> io::Result<String> {
    let file = std::fs::File::open(path)?;
    let metadata = file.metadata()?;
    if metadata.len() > FILE_BYTES_MAX {
        return Err(io::Error::other(format!("the file exceeds {FILE_BYTES_MAX} bytes")));
    }
    if mesos_os::mode(&metadata) & 0o007 != 0 {
        warn!(path = %path.display(), "credentials file is accessible to all users; restrict its permissions");
    }
    let mut text = String::new();
    file.take(FILE_BYTES_MAX).read_to_string(&mut text)?;
    Ok(text.trim_start_matches('\u{feff}').to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn iteration_skips_hashed_secrets() {
        let hashed = format!(r#"{{"principal": "bob", "secret_sha256": "{}"}}"#, "0".repeat(64));
        let text = format!(r#"{{"credentials": [{hashed}, {{"principal": "ann", "secret": "a"}}]}}"#);
        let credentials = Credentials::parse(&text).unwrap();
        let expected = Credential { principal: "ann".into(), secret: "a".into() };
        assert_eq!(credentials.iter().collect::<Vec<_>>(), [&expected]);
    }

    #[test]
    fn parse_errors_give_location_without_leaking_secrets() {
        for (text, part) in [
            ("ann hunter2\nbob\n", "line 2 "),
            ("ann hunter2 x", "line 1 "),
            (r#"{"principal": "ann", "secret": "a", "secret": "hunter2"}"#, "repeated key 'secret'"),
            ("{\"credentials\": [{\"principal\": \"ann\", \"secret\": hunter2}]}", "line 1, column 49"),
            ("{\"credentials\":\n {\"principal\": \"ann\", \"secret\": \"hunter2\"}}", "line 2"),
            ("{\"credentials\": [{\"principal\": \"ann\", \"password\": \"hunter2\"}]}", "expecting"),
            ("{\"credentials\": [{\"principal\": \"ann\"}]}", "expecting"),
        ] {
            let problem = Credentials::parse(text).unwrap_err();
            assert!(problem.contains(part) && !problem.contains("hunter2"), "{problem}");
        }
        let credentials = Credentials::parse("ann hunter2\n\nbob x\nann y\n").unwrap();
        assert_eq!((credentials.secret("ann"), credentials.secret("eve")), (Some("y"), None));
        assert!(!format!("{credentials:?}").contains("hunter2"));
    }

    #[test]
    fn read_one_requires_exactly_one_credential() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("c");
        for (text, expected) in [
            ("{\"principal\": \"a\", \"secret\": \"b\"}", Ok("a")),
            ("a b", Ok("a")),
            ("", Err("found 0")),
            ("a b\nc d\ne f", Err("found 3")),
        ] {
            std::fs::write(&path, text).unwrap();
            match (Credentials::read_one(&path).map_err(|error| error.to_string()), expected) {
                (Ok(credential), Ok(name)) => assert_eq!(credential.principal, name),
                (Err(error), Err(part)) => assert!(error.contains(part), "{error}"),
                (other, _) => panic!("{text}: {other:?}"),
            }
        }
    }
}
