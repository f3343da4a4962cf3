//! The [`Authorizer`] and [`Approver`] traits.

use std::sync::Arc;

use libprocess::Future;
use libprocess::http::Principal;
use mesos_access::{Action, Object, Subject};

use crate::Reloading;

/// Decides whether a subject may perform an action on an object.
///
/// An authorizer may be asynchronous, for example to query a server. It returns an [`Approver`], which then
/// checks any number of objects synchronously.
pub trait Authorizer: Send + Sync + 'static {
    /// Returns the approver for this subject and action, valid for one request.
    fn approver(&self, subject: &Subject, action: Action) -> Future<Arc<dyn Approver>>;

    /// Authorizes one object. Callers must treat a failed future as a denial.
    fn authorize(&self, subject: &Subject, action: Action, object: Object) -> Future<bool> {
        self.approver(subject, action).then(move |approver| approver.approved(&object))
    }

    /// Returns whether [`authorize`](Self::authorize) knows more than an approver. A request that concerns given
    /// objects must then be authorized through it, and approvers serve only to filter lists.
    fn decides_on_objects(&self) -> bool {
        false
    }
}

/// Checks objects for one subject and action. An approver can become stale, so fetch a new one for each
/// request.
pub trait Approver: Send + Sync + 'static {
    /// Returns whether the action is allowed on this object.
    fn approved(&self, object: &Object) -> bool;

    /// Returns whether the action is allowed on every object, in which case callers can skip building
    /// objects.
    fn approves_all(&self) -> bool {
        false
    }

    /// Returns a hash of the approver's rules, if it can tell. A stream ends when that of its client changes.
    fn fingerprint(&self) -> Option<u64> {
        None
    }
}

/// Converts a request's principal to an authorization subject.
#[must_use]
pub fn subject_of(principal: Option<&Principal>) -> Subject {
    let Some(principal) = principal else { return Subject::unknown() };
    Subject { principal: principal.value.clone(), claims: principal.claims.clone() }
}

impl<A: Authorizer> Authorizer for Reloading<A> {
    fn approver(&self, subject: &Subject, action: Action) -> Future<Arc<dyn Approver>> {
        self.get().approver(subject, action)
    }

    fn authorize(&self, subject: &Subject, action: Action, object: Object) -> Future<bool> {
        self.get().authorize(subject, action, object)
    }

    fn decides_on_objects(&self) -> bool {
        self.get().decides_on_objects()
    }
}
