//! Adds the ACLs of the cluster's authority to the authorizer that the flags select.

use std::sync::Arc;

use libprocess::Future;
use mesos_access::{Action, Object, Subject};
use mesos_auth::{Approver, Authorizer, Credentials};

use super::Gate;

/// Owners are subject only to the flags' authorizer, and members to the authority's ACLs as well.
pub(crate) struct GateAuthorizer {
    pub(crate) gate: Arc<Gate>,
    pub(crate) configured: Arc<dyn Authorizer>,
    /// Whether the operator has given ACLs or a module, which then decide alone about principals that are no members.
    pub(crate) is_explicit: bool,
}

impl GateAuthorizer {
    /// Returns the authority's ACLs, if they apply to a subject.
    fn of_members(&self, subject: &Subject) -> Option<&dyn Authorizer> {
        let membership = self.gate.membership().filter(|_| self.gate.is_closed() && !subject.is_owner())?;
        let principal = subject.principal.as_deref()?;
        let is_member = |credentials: Arc<Credentials>| credentials.knows(principal);
        (!self.is_explicit || is_member(membership.credentials.get())).then_some(&membership.acls as _)
    }
}

impl Authorizer for GateAuthorizer {
    fn approver(&self, subject: &Subject, action: Action) -> Future<Arc<dyn Approver>> {
        let Some(members) = self.of_members(subject) else {
            return self.configured.approver(subject, action);
        };
        let granted = members.approver(subject, action);
        if !self.is_explicit {
            return granted;
        }
        let configured = self.configured.approver(subject, action);
        granted.and_then(move |one| {
            configured.then(move |other| Arc::new(Both(one, other)) as Arc<dyn Approver>)
        })
    }

    fn authorize(&self, subject: &Subject, action: Action, object: Object) -> Future<bool> {
        let Some(members) = self.of_members(subject) else {
            return self.configured.authorize(subject, action, object);
        };
        let configured = self.configured.authorize(subject, action, object.clone());
        members
            .authorize(subject, action, object)
            .and_then(move |one| configured.then(move |other| one && other))
    }

    fn decides_on_objects(&self) -> bool {
        self.configured.decides_on_objects()
    }
}

struct Both(Arc<dyn Approver>, Arc<dyn Approver>);

impl Approver for Both {
    fn approved(&self, object: &Object) -> bool {
        self.0.approved(object) && self.1.approved(object)
    }

    fn approves_all(&self) -> bool {
        self.0.approves_all() && self.1.approves_all()
    }

    fn fingerprint(&self) -> Option<u64> {
        Some(self.0.fingerprint()?.rotate_left(1) ^ self.1.fingerprint()?)
    }
}
