//! The authenticated identity of a client.

use std::collections::BTreeMap;
use std::fmt;

/// The identity of a request's sender, as established by the realm's authenticator.
///
/// A principal has a name, claims (key-value pairs, such as those in a token), or both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Principal {
    /// The principal's name, if any.
    pub value: Option<String>,
    /// Additional attributes of the sender, taken from its credentials.
    pub claims: BTreeMap<String, String>,
}

impl Principal {
    /// Creates a principal with a name and no claims.
    pub fn new(value: impl Into<String>) -> Self {
        Self { value: Some(value.into()), claims: BTreeMap::new() }
    }
}

/// Displays the name, or the claims if there is no name.
impl fmt::Display for Principal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(value) = &self.value {
            return formatter.write_str(value);
        }
        formatter.write_str("{")?;
        for (index, (key, value)) in self.claims.iter().enumerate() {
            let separator = if index == 0 { "" } else { ", " };
            write!(formatter, "{separator}{key}: {value}")?;
        }
        formatter.write_str("}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn principal_without_name_displays_its_claims() {
        let claims = BTreeMap::from([("eid".to_owned(), "e".to_owned()), ("fid".to_owned(), "f".to_owned())]);
        let principal = Principal { value: None, claims };
        assert_eq!(principal.to_string(), "{eid: e, fid: f}");
        assert_eq!(Principal::new("ops").to_string(), "ops");
    }
}
