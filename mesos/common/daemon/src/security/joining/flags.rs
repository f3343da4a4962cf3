//! `--join`.

use std::fmt;

use mesos_authority::{Token, TokenError};
use stout::flags::{FilePolicy, FlagValue};

const REDACTED: &str = "***";

stout::flags! {
    /// The flags with which a daemon joins a cluster.
    pub struct JoinFlags {
        "Access" {
            /// Token from `mesos security token`, or the path of a file that has it. The daemon gets a certificate and the
            /// addresses of the masters, and remembers both. Other users of the machine can read a command line.
            join: Option<TokenSource>,
        }
    }
}

/// A token, or the path of one. It is never displayed, and is read only when it is needed.
#[derive(Clone, PartialEq, Eq)]
pub struct TokenSource(String);

impl TokenSource {
    /// An empty variable counts as unset.
    pub(super) fn is_empty(&self) -> bool {
        self.0.trim().is_empty()
    }

    pub(super) fn read(&self) -> Result<Token, TokenError> {
        Token::read(&self.0)
    }
}

impl FlagValue for TokenSource {
    const FILE: FilePolicy = FilePolicy::Never;
    const HINT: &'static str = "TOKEN";

    fn from_text(text: &str) -> Result<Self, String> {
        Ok(Self(text.to_owned()))
    }

    fn to_text(&self) -> Option<String> {
        Some(REDACTED.to_owned())
    }
}

impl fmt::Debug for TokenSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(REDACTED)
    }
}
