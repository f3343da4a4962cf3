//! The shares of a role's ancestors and children.

use mesos_resources::{Quantities, roles};

use crate::Allocation;

/// The maximum number of child roles in an explanation.
const BELOW_MAX: usize = 20;

/// The combined allocation of a role and all its descendants.
#[derive(Clone, Debug, PartialEq)]
pub struct TreeShare {
    /// The role.
    pub role: String,
    /// The weight by which the share is divided.
    pub weight: f64,
    /// The subtree's unweighted dominant share of the cluster.
    pub dominant_share: f64,
    /// The resources offered to or used by the subtree's frameworks.
    pub allocated: Quantities,
}

/// A role's ancestors and children.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RoleHierarchy {
    /// The role's ancestors from the top down, followed by the role itself.
    pub above: Vec<TreeShare>,
    /// Up to 20 direct children, largest share first.
    pub below: Vec<TreeShare>,
    /// The total number of direct children.
    pub below_count: usize,
}

impl Allocation {
    pub(super) fn hierarchy(&self, role: &str) -> RoleHierarchy {
        let mut above: Vec<_> =
            std::iter::once(role).chain(roles::ancestors(role)).map(|path| self.tree_share(path)).collect();
        above.reverse();
        let mut below: Vec<_> = self.roles.tree.child_paths(role).map(|path| self.tree_share(path)).collect();
        let below_count = below.len();
        below.sort_by(|a, b| b.dominant_share.total_cmp(&a.dominant_share).then_with(|| a.role.cmp(&b.role)));
        below.truncate(BELOW_MAX);
        RoleHierarchy { above, below, below_count }
    }

    fn tree_share(&self, path: &str) -> TreeShare {
        let (allocated, dominant_share) = match self.roles.tree.at_or_below(path) {
            Some((amounts, share)) => (amounts.clone(), share),
            None => (Quantities::new(), 0.0),
        };
        TreeShare { role: path.to_owned(), weight: self.roles.tree.weight(path), dominant_share, allocated }
    }
}
