//! Container IDs.

use std::collections::BTreeMap;
use std::fmt;

use mesos_api::v1::ContainerId;

use crate::ContainerError;

/// The maximum length of a file name.
const LENGTH_MAX: usize = 255;

/// The maximum nesting depth: enough for any use, while keeping derived paths short enough.
const DEPTH_MAX: usize = 32;

/// A validated container ID, stored as the names from the root container down to this one. A container sorts
/// immediately before its descendants.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Id(Vec<String>);

impl Id {
    /// Validates an ID and those of its ancestors.
    pub fn new(id: &ContainerId) -> Result<Self, ContainerError> {
        let mut names = Vec::new();
        let mut next = Some(id);
        while let Some(ContainerId { value, parent }) = next {
            let problem =
                if names.len() == DEPTH_MAX { Some("it is nested too deeply") } else { problem(value) };
            if let Some(problem) = problem {
                return Err(ContainerError::InvalidId { id: value.clone(), problem });
            }
            names.push(value.clone());
            next = parent.as_deref();
        }
        names.reverse();
        Ok(Self(names))
    }

    /// Builds an ID from its names, or returns `None` if they are invalid.
    pub fn from_names(names: Vec<String>) -> Option<Self> {
        let valid =
            !names.is_empty() && names.len() <= DEPTH_MAX && names.iter().all(|name| problem(name).is_none());
        valid.then_some(Self(names))
    }

    /// Returns the names from the root container down.
    pub fn names(&self) -> &[String] {
        &self.0
    }

    /// Returns the container that this one is nested in.
    pub fn parent(&self) -> Option<Self> {
        let (_, parents) = self.0.split_last()?;
        (!parents.is_empty()).then(|| Self(parents.to_vec()))
    }

    /// Returns the root container, which is `self` for a top-level container.
    pub fn root(&self) -> Self {
        Self(self.0.iter().take(1).cloned().collect())
    }

    /// Returns whether the container has no parent.
    pub fn is_root(&self) -> bool {
        self.0.len() == 1
    }

    /// Returns whether `self` is nested in `other`, at any depth.
    pub fn is_within(&self, other: &Self) -> bool {
        self.0.len() > other.0.len() && self.0.starts_with(&other.0)
    }

    /// Returns the entries of this container and its descendants.
    pub fn subtree<'a, T>(&'a self, all: &'a BTreeMap<Self, T>) -> impl Iterator<Item = (&'a Self, &'a T)> {
        all.range(self..).take_while(|(other, _)| other.0.starts_with(&self.0))
    }

    /// Converts the ID to its protobuf message.
    pub fn to_wire(&self) -> ContainerId {
        let mut id = ContainerId::default();
        for (depth, name) in self.0.iter().enumerate() {
            let parent = (depth > 0).then(|| Box::new(id));
            id = ContainerId { value: name.clone(), parent };
        }
        id
    }
}

fn problem(name: &str) -> Option<&'static str> {
    match name {
        "" => Some("it is empty"),
        name if name.len() > LENGTH_MAX => Some("it is longer than 255 characters"),
        name if name.contains(['/', '\\']) => Some("it contains a slash or backslash"),
        name if name.contains(['.', ' ']) => Some("it contains a period or space"),
        name if name.chars().any(char::is_control) => Some("it contains a control character"),
        _ => None,
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join("."))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nested(names: &[&str]) -> ContainerId {
        names
            .iter()
            .fold(None, |parent, name| {
                Some(ContainerId { value: (*name).into(), parent: parent.map(Box::new) })
            })
            .unwrap_or_default()
    }

    #[test]
    fn parent_ids_are_validated_too() {
        let long = "x".repeat(256);
        for bad in ["", "a/b", "a\\b", "a.b", "a b", "a\n", "..", &long] {
            assert!(Id::new(&nested(&[bad])).is_err(), "{bad:?}");
            assert!(Id::new(&nested(&[bad, "child"])).is_err(), "{bad:?}");
        }
        assert!(Id::new(&nested(&["x"; 33])).is_err());
        for good in ["a", "A-1_b:c", &long[1..]] {
            assert!(Id::new(&nested(&["parent", good])).is_ok(), "{good}");
        }
    }

    #[test]
    fn id_round_trips_through_protobuf() {
        let wire = nested(&["a", "b", "c"]);
        let id = Id::new(&wire).unwrap();
        assert_eq!((id.to_string().as_str(), id.to_wire()), ("a.b.c", wire));
        assert_eq!(id.parent().unwrap().to_string(), "a.b");
        assert_eq!(id.parent().unwrap().parent().unwrap().parent(), None);
    }

    #[test]
    fn nested_containers_sort_after_their_parent() {
        let id = |names: &[&str]| Id::new(&nested(names)).unwrap();
        assert!(id(&["a", "b"]).is_within(&id(&["a"])) && !id(&["a"]).is_within(&id(&["a"])));
        assert!(id(&["a"]) < id(&["a", "z"]) && id(&["a", "z"]) < id(&["a-", "b"]));
    }
}
