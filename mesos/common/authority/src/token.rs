//! The word with which a machine or a person joins a cluster.

use std::fmt;
use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mesos_auth::{Role, crypto};
use serde::{Deserialize, Serialize};

const PREFIX: &str = "mesos1.";
const FILE_BYTES_MAX: u64 = 4096;
const FINGERPRINT_BYTES: usize = 32;
const SECRET_BYTES: usize = 16;
/// Tells a token that was cut off from one with another address.
const CHECKSUM_BYTES: usize = 2;

/// What the holder of a token becomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// A master, which also gets a copy of the authority.
    Master,
    /// An agent.
    Agent,
    /// One of the job servers that share a principal.
    JobServer,
    /// A person or a tool.
    Operator,
    /// A scheduler.
    Framework,
}

impl Kind {
    /// All kinds.
    pub const ALL: [Self; 5] = [Self::Master, Self::Agent, Self::JobServer, Self::Operator, Self::Framework];

    /// Returns the name in lowercase.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Master => "master",
            Self::Agent => "agent",
            Self::JobServer => "job-server",
            Self::Operator => "operator",
            Self::Framework => "framework",
        }
    }

    /// Returns the role in its certificate.
    #[must_use]
    pub fn role(self) -> Role {
        match self {
            Self::Master => Role::Master,
            Self::Agent => Role::Agent,
            Self::Operator => Role::Operator,
            Self::JobServer | Self::Framework => Role::Framework,
        }
    }

    /// Returns the kind of a daemon whose certificate has this role.
    #[must_use]
    pub fn of_daemon(role: Role) -> Self {
        match role {
            Role::Master => Self::Master,
            Role::Agent => Self::Agent,
            Role::Framework => Self::JobServer,
            Role::Operator => Self::Operator,
        }
    }

    /// Returns whether it is a master, an agent or a job server.
    #[must_use]
    pub fn is_daemon(self) -> bool {
        !matches!(self, Self::Operator | Self::Framework)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for Kind {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|kind| kind.name() == text);
        found.ok_or_else(|| format!("expected one of {}", Self::ALL.map(Self::name).join(", ")))
    }
}

/// The address of the master that holds the authority, the fingerprint of its CA, and a secret.
#[derive(Clone, PartialEq, Eq)]
pub struct Token {
    kind: Kind,
    address: String,
    fingerprint: [u8; FINGERPRINT_BYTES],
    secret: [u8; SECRET_BYTES],
}

/// Why a text is no token. The text is never repeated, because most of a token may be in it.
#[derive(Debug, thiserror::Error, PartialEq, Eq)]
#[non_exhaustive]
pub enum TokenError {
    /// It starts like a token.
    #[error("the token is damaged or incomplete: copy the whole word that 'mesos security token' prints")]
    Damaged,
    /// It was taken for a path.
    #[error("the value is neither a token, which starts with '{PREFIX}', nor a readable file ({0})")]
    File(std::io::ErrorKind),
    /// The file has something else.
    #[error("the file has no token: it must have one word, which starts with '{PREFIX}'")]
    Contents,
}

impl Token {
    pub(crate) fn generate(
        kind: Kind,
        address: String,
        ca: &openssl::x509::X509Ref,
    ) -> std::io::Result<Self> {
        let mut secret = [0; SECRET_BYTES];
        openssl::rand::rand_bytes(&mut secret)?;
        Ok(Self { kind, address, fingerprint: openssl::sha::sha256(&ca.to_der()?), secret })
    }

    /// Parses a token, or reads it from a path or a `file://` URI.
    ///
    /// # Errors
    ///
    /// See [`TokenError`].
    pub fn read(text_or_path: &str) -> Result<Self, TokenError> {
        let text = trim(text_or_path);
        if Self::looks_like(text) {
            return Self::parse(text).ok_or(TokenError::Damaged);
        }
        let contents = stout::fs::read_text(text.strip_prefix("file://").unwrap_or(text), FILE_BYTES_MAX);
        let contents = contents.map_err(|error| TokenError::File(error.kind()))?;
        match Self::looks_like(&contents) {
            true => Self::parse(trim(&contents)).ok_or(TokenError::Damaged),
            false => Err(TokenError::Contents),
        }
    }

    /// Returns whether a text starts like a token.
    #[must_use]
    pub fn looks_like(text: &str) -> bool {
        trim(text).starts_with(PREFIX)
    }

    fn parse(text: &str) -> Option<Self> {
        let (kind, encoded) = text.strip_prefix(PREFIX)?.split_once('.')?;
        let bytes = URL_SAFE_NO_PAD.decode(encoded).ok()?;
        let (contents, checksum) = bytes.split_last_chunk::<CHECKSUM_BYTES>()?;
        let (fingerprint, rest) = contents.split_first_chunk()?;
        let (secret, address) = rest.split_first_chunk()?;
        let address = str::from_utf8(address).ok().filter(|address| is_address(address))?.to_owned();
        let token = Self { kind: kind.parse().ok()?, address, fingerprint: *fingerprint, secret: *secret };
        openssl::sha::sha256(contents).starts_with(checksum).then_some(token)
    }

    /// Returns the token as one word, which must not be logged.
    #[must_use]
    pub fn reveal(&self) -> String {
        let mut bytes = [&self.fingerprint[..], &self.secret, self.address.as_bytes()].concat();
        let checksum = openssl::sha::sha256(&bytes);
        bytes.extend(&checksum[..CHECKSUM_BYTES]);
        format!("{PREFIX}{}.{}", self.kind, URL_SAFE_NO_PAD.encode(bytes))
    }

    /// Returns what its holder becomes.
    #[must_use]
    pub fn kind(&self) -> Kind {
        self.kind
    }

    /// Returns `HOST:PORT` of the master that accepts it.
    #[must_use]
    pub fn address(&self) -> &str {
        &self.address
    }

    /// Returns the hash of the secret, under which an authority stores it.
    #[must_use]
    pub fn digest(&self) -> String {
        crypto::sha256(self.secret().as_bytes())
    }

    pub(crate) fn secret(&self) -> String {
        URL_SAFE_NO_PAD.encode(self.secret)
    }

    pub(crate) fn names(&self, ca: &openssl::x509::X509Ref) -> bool {
        ca.to_der().is_ok_and(|der| openssl::sha::sha256(&der) == self.fingerprint)
    }
}

/// Returns whether a text is `HOST:PORT`.
pub(crate) fn is_address(text: &str) -> bool {
    text.rsplit_once(':').is_some_and(|(host, port)| {
        let is_allowed = |it: char| it.is_ascii_alphanumeric() || "-_.:[]".contains(it);
        !host.is_empty() && host.chars().all(is_allowed) && port.parse::<u16>().is_ok()
    })
}

fn trim(text: &str) -> &str {
    text.trim_matches(|it: char| it.is_whitespace() || it == '\u{feff}')
}

/// Omits the secret.
impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Token")
            .field("kind", &self.kind)
            .field("address", &self.address)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::certificates::KeyPair;

    fn token() -> Token {
        let ca = KeyPair::authority().unwrap();
        let token = Token::generate(Kind::JobServer, "[::1]:5050".to_owned(), &ca.certificate).unwrap();
        assert!(token.names(&ca.certificate) && !token.names(&KeyPair::authority().unwrap().certificate));
        token
    }

    #[test]
    fn is_read_from_a_word_a_path_and_a_uri() {
        let (token, directory) = (token(), tempfile::tempdir().unwrap());
        let path = directory.path().join("token");
        std::fs::write(&path, format!("\u{feff} {}\r\n\r\n", token.reveal())).unwrap();
        for text in [token.reveal(), path.display().to_string(), format!("file://{}", path.display())] {
            assert_eq!(Token::read(&text).unwrap(), token);
        }
    }

    #[test]
    fn no_part_of_it_is_accepted_or_repeated() {
        let token = token();
        let word = token.reveal();
        for part in (1..word.len()).flat_map(|at| [&word[..at], &word[at..]]) {
            let error = Token::read(part).unwrap_err().to_string();
            assert!(part.len() < 20 || !error.contains(part), "{error}");
        }
        assert!(!format!("{token:?}").contains(&token.secret()));
    }
}
