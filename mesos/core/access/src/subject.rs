//! The subject of an authorization request.

use std::collections::BTreeMap;
use std::fmt;

use mesos_api::v1::{FrameworkInfo, Label};

/// The identity that requests an action: anonymous, a named principal, or the bearer of a token with claims.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Subject {
    /// The authenticated principal.
    pub principal: Option<String>,
    /// The claims of the subject's token.
    pub claims: BTreeMap<String, String>,
}

impl Subject {
    /// The claim with the groups of a principal, one on each line. An ACL entry that names a group applies to its
    /// members. In a `FrameworkInfo`, the master keeps the groups of the scheduler in a label with this key.
    pub const GROUPS: &str = "mesos.groups";

    /// The group of a framework that a closed master has admitted without a credential. Its principal is only a label.
    const OWNERS: &str = "mesos:owners";

    /// Returns the subject of a scheduler that has been admitted as an owner of the cluster.
    #[must_use]
    pub fn owner() -> Subject {
        Subject {
            principal: None,
            claims: BTreeMap::from([(Self::GROUPS.to_owned(), Self::OWNERS.to_owned())]),
        }
    }

    /// Returns whether this is the subject of a framework that has been admitted as an owner of the cluster.
    #[must_use]
    pub fn is_owner(&self) -> bool {
        self.groups().any(|group| group == Self::OWNERS)
    }

    /// Returns the subject on whose behalf a framework acts.
    #[must_use]
    pub fn of_framework(info: &FrameworkInfo) -> Subject {
        let mut labels = info.labels.iter().flat_map(|labels| &labels.labels);
        let groups = labels.find(|label| label.key == Self::GROUPS).and_then(|label| label.value.clone());
        let claims =
            groups.filter(|_| info.principal.is_some()).map(|groups| (Self::GROUPS.to_owned(), groups));
        Subject { principal: info.principal.clone(), claims: claims.into_iter().collect() }
    }

    /// Records this subject's groups in a framework, in place of any that the scheduler has claimed.
    pub fn record_groups(&self, info: &mut FrameworkInfo) {
        if let Some(labels) = &mut info.labels {
            labels.labels.retain(|label| label.key != Self::GROUPS);
        }
        // Groups matter only beside a principal.
        if let Some(groups) = self.claims.get(Self::GROUPS)
            && (self.principal.is_some() || info.principal.is_some())
        {
            let label = Label { key: Self::GROUPS.to_owned(), value: Some(groups.clone()) };
            info.labels.get_or_insert_default().labels.push(label);
        }
    }

    pub(crate) fn groups(&self) -> impl Iterator<Item = &str> {
        self.claims.get(Self::GROUPS).into_iter().flat_map(|groups| groups.lines())
    }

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
