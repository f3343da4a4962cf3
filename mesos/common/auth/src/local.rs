//! The built-in, ACL-based authorizer.

use std::collections::BTreeMap;
use std::fmt;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use libprocess::Future;
use mesos_access::{Acls, Action, Object, ObjectApprover, Subject};
use parking_lot::RwLock;

use crate::{Approver, Authorizer};

/// Maximum number of cached approvers. Principals come from configuration, so there are normally few.
const CACHE_MAX: usize = 10_000;

/// An authorizer that uses access control lists, like Apache Mesos' local authorizer. The default has no ACLs
/// and allows everything.
#[derive(Default)]
pub struct LocalAuthorizer {
    acls: Acls,
    /// Repeated requests get the same approver, so that callers can detect identical permissions by pointer
    /// equality.
    cache: RwLock<BTreeMap<CacheKey, Arc<dyn Approver>>>,
}

/// A principal and an action.
type CacheKey = (Option<String>, Action);

impl LocalAuthorizer {
    /// Creates an authorizer that enforces `acls`.
    #[must_use]
    pub fn new(acls: Acls) -> Self {
        Self { acls, cache: RwLock::default() }
    }
}

impl Authorizer for LocalAuthorizer {
    fn approver(&self, subject: &Subject, action: Action) -> Future<Arc<dyn Approver>> {
        if !subject.claims.is_empty() {
            return Future::ready(Arc::new(self.acls.approver(subject, action)));
        }
        let key = (subject.principal.clone(), action);
        if let Some(approver) = self.cache.read().get(&key) {
            return Future::ready(Arc::clone(approver));
        }
        let mut cache = self.cache.write();
        if cache.len() >= CACHE_MAX {
            cache.clear();
        }
        let approver = cache.entry(key).or_insert_with(|| Arc::new(self.acls.approver(subject, action)));
        Future::ready(Arc::clone(approver))
    }
}

impl Approver for ObjectApprover {
    fn approved(&self, object: &Object) -> bool {
        ObjectApprover::approved(self, object)
    }

    fn approves_all(&self) -> bool {
        ObjectApprover::approves_all(self)
    }

    fn fingerprint(&self) -> Option<u64> {
        let mut hasher = DefaultHasher::new();
        self.hash(&mut hasher);
        Some(hasher.finish())
    }
}

impl fmt::Debug for LocalAuthorizer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LocalAuthorizer").field("acls", &self.acls).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Approvers;

    #[tokio::test]
    async fn same_principal_and_action_share_an_approver() {
        let entry = json!({ "principals": { "values": ["ann"] }, "users": { "values": ["web"] } });
        let acls = Acls::from_json(&json!({ "permissive": false, "view_tasks": [entry] })).unwrap();
        let authorizer = LocalAuthorizer::new(acls);
        let ask = async |name: &str| {
            Approvers::ask(&authorizer, &Subject::named(name), &[Action::ViewTask]).await.unwrap()
        };
        assert!(ask("ann").await.is_equivalent_to(&ask("ann").await));
        assert!(!ask("ann").await.is_equivalent_to(&ask("bob").await));
    }
}
