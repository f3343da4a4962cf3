//! Names and secrets, as operators keep them in files.

use std::fmt;
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use tracing::warn;

/// A file of credentials is not longer.
const FILE_BYTES_MAX: u64 = 16 << 20;

/// A name, and what shows that one has it.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Credential {
    /// The name.
    pub principal: String,
    /// What only who has the name knows.
    pub secret: String,
}

/// Names and secrets: the content of the files of `--credentials`, `--http_credentials` and `--credential`.
///
/// ```
/// use mesos_auth::Credentials;
///
/// let json = r#"{"credentials": [{"principal": "ann", "secret": "hunter2"}]}"#;
/// assert_eq!(Credentials::parse(json), Credentials::parse("ann hunter2\n"));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Credentials(Vec<Credential>);

/// Why a file has no credentials. It says where, and never what stands there.
#[derive(Debug, thiserror::Error)]
#[error("{}: {problem}", path.display())]
pub struct CredentialsError {
    /// The file.
    pub path: PathBuf,
    /// What is wrong.
    pub problem: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Listed {
    credentials: Vec<Credential>,
}

impl Credentials {
    /// Reads a file, and warns if others may read it, too.
    ///
    /// # Errors
    ///
    /// It cannot be read, or holds something else.
    pub fn read(path: &Path) -> Result<Self, CredentialsError> {
        let failed = |problem: String| CredentialsError { path: path.to_owned(), problem };
        let text = open(path).map_err(|error| failed(error.to_string()))?;
        Self::parse(&text).map_err(failed)
    }

    /// Reads a file that has one credential.
    ///
    /// # Errors
    ///
    /// It cannot be read, or holds something else.
    pub fn read_one(path: &Path) -> Result<Credential, CredentialsError> {
        let mut all = Self::read(path)?.0;
        match (all.pop(), all.len()) {
            (Some(credential), 0) => Ok(credential),
            (last, others) => {
                let problem = format!(
                    "there must be one credential, and here are {}",
                    others + usize::from(last.is_some())
                );
                Err(CredentialsError { path: path.to_owned(), problem })
            }
        }
    }

    /// Reads `{"credentials": [{"principal": ..., "secret": ...}]}`, one of these alone, or lines with a name and a
    /// secret each.
    ///
    /// # Errors
    ///
    /// Says where the text is something else.
    pub fn parse(text: &str) -> Result<Self, String> {
        if !text.trim_start().starts_with('{') {
            let lines = text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty());
            return lines
                .map(|(index, line)| Credential::of_line(index + 1, line))
                .collect::<Result<_, _>>()
                .map(Self);
        }
        if let Ok(one) = serde_json::from_str::<Credential>(text) {
            return Ok(Self(vec![one]));
        }
        let listed = serde_json::from_str::<Listed>(text).map_err(|error| {
            let (line, column) = (error.line(), error.column());
            format!("line {line}, column {column}: expecting {{\"credentials\": [{{\"principal\": ..., \"secret\": ...}}]}}")
        })?;
        Ok(Self(listed.credentials))
    }

    /// All of them.
    pub fn iter(&self) -> impl Iterator<Item = &Credential> {
        self.0.iter()
    }

    /// The secret of a name. Where it is there twice, the last one counts.
    #[must_use]
    pub fn secret(&self, principal: &str) -> Option<&str> {
        let found = self.0.iter().rfind(|credential| credential.principal == principal);
        found.map(|credential| credential.secret.as_str())
    }
}

impl Credential {
    fn of_line(number: usize, line: &str) -> Result<Self, String> {
        let mut words = line.split_whitespace();
        match (words.next(), words.next(), words.next()) {
            (Some(principal), Some(secret), None) => {
                Ok(Self { principal: principal.to_owned(), secret: secret.to_owned() })
            }
            _ => Err(format!("line {number} is not a name and a secret with a space between them")),
        }
    }
}

/// Tells no secret.
impl fmt::Debug for Credential {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credential").field("principal", &self.principal).finish_non_exhaustive()
    }
}

fn open(path: &Path) -> io::Result<String> {
    let file = std::fs::File::open(path)?;
    let metadata = file.metadata()?;
    if metadata.len() > FILE_BYTES_MAX {
        return Err(io::Error::other(format!("it is longer than {FILE_BYTES_MAX} bytes")));
    }
    if metadata.permissions().mode() & 0o007 != 0 {
        warn!(path = %path.display(), "everybody on this machine can get at the secrets in this file");
    }
    let mut text = String::new();
    file.take(FILE_BYTES_MAX).read_to_string(&mut text)?;
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn problems_are_told_by_their_place_and_without_secrets() {
        for (text, part) in [
            ("ann hunter2\nbob\n", "line 2 "),
            ("ann hunter2 x", "line 1 "),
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
    fn agent_has_one_credential() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("c");
        for (text, expected) in [
            ("{\"principal\": \"a\", \"secret\": \"b\"}", Ok("a")),
            ("a b", Ok("a")),
            ("", Err("here are 0")),
            ("a b\nc d\ne f", Err("here are 3")),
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
