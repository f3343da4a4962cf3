//! The subject of an authorization request.

use std::collections::BTreeMap;
use std::fmt;

/// The identity that requests an action: anonymous, a named principal, or the bearer of a token with claims.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Subject {
    /// The authenticated principal.
    pub principal: Option<String>,
    /// The claims of the subject's token.
    pub claims: BTreeMap<String, String>,
}

impl Subject {
    /// Returns the anonymous subject, used when authentication is not required.
    #[must_use]
    pub fn unknown() -> Subject {
        Subject::default()
    }

    /// Returns the subject for a named principal.
    #[must_use]
    pub fn named(principal: impl Into<String>) -> Subject {
        Subject { principal: Some(principal.into()), claims: BTreeMap::new() }
    }

    /// Returns the subject for `principal`, or the anonymous subject for `None`.
    #[must_use]
    pub fn maybe_named(principal: Option<impl Into<String>>) -> Subject {
        Subject { principal: principal.map(Into::into), claims: BTreeMap::new() }
    }

    /// Returns whether the subject is anonymous.
    #[must_use]
    pub fn is_unknown(&self) -> bool {
        self.principal.is_none() && self.claims.is_empty()
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.principal {
            Some(principal) => write!(formatter, "'{principal}'"),
            None if self.claims.is_empty() => formatter.write_str("an unknown principal"),
            None => {
                let claims: Vec<String> =
                    self.claims.iter().map(|(key, value)| format!("{key}={value}")).collect();
                write!(formatter, "the bearer of {}", claims.join(", "))
            }
        }
    }
}
