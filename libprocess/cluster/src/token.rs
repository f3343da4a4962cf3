//! Fencing tokens.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// Identifies one activation of a key. Each later activation, on any node, has a greater token.
///
/// A store must remember the greatest token that has loaded a key, and reject writes with a lesser one. The text form
/// has 42 characters and sorts like the token, so a database can compare it as a string. serde uses that form.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct FencingToken {
    /// The epoch.
    pub(crate) generation: u32,
    /// The revision of the owner's claim in the lease store.
    pub(crate) revision: u64,
    /// The number of the activation in that shard.
    pub(crate) activation: u64,
}

/// The text is not a [`FencingToken`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("invalid fencing token: expected three hexadecimal numbers, separated by '-'")]
#[non_exhaustive]
pub struct ParseTokenError;

impl fmt::Display for FencingToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:08x}-{:016x}-{:016x}", self.generation, self.revision, self.activation)
    }
}

impl FromStr for FencingToken {
    type Err = ParseTokenError;

    fn from_str(text: &str) -> Result<Self, ParseTokenError> {
        let numbers: Vec<_> = text.splitn(3, '-').map(|part| u64::from_str_radix(part, 16)).collect();
        let [Ok(generation), Ok(revision), Ok(activation)] = numbers[..] else { return Err(ParseTokenError) };
        Ok(Self { generation: generation.try_into().map_err(|_| ParseTokenError)?, revision, activation })
    }
}

impl From<FencingToken> for String {
    fn from(token: FencingToken) -> Self {
        token.to_string()
    }
}

impl TryFrom<String> for FencingToken {
    type Error = ParseTokenError;

    fn try_from(text: String) -> Result<Self, ParseTokenError> {
        text.parse()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_round_trips_and_sorts_like_the_token() {
        let parts = [(0, 0, 0), (0, 0, 9), (0, 0, 16), (0, 1, 0), (0, u64::MAX, 0), (1, 0, 0)];
        let tokens =
            parts.map(|(generation, revision, activation)| FencingToken { generation, revision, activation });
        assert!(tokens.is_sorted() && tokens.map(String::from).is_sorted());
        assert_eq!(tokens.map(|token| token.to_string().parse()), tokens.map(Ok));
        for invalid in ["", "1-2", "1-2-3-4", "100000000-0-0", "a-b-x"] {
            assert_eq!(invalid.parse::<FencingToken>(), Err(ParseTokenError), "{invalid}");
        }
    }
}
