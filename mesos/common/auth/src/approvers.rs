//! Authorization of several actions for one subject within one request.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use libprocess::{Future, FutureError};
use mesos_access::{Action, Object, Subject};
use mesos_api::v1::FrameworkInfo;

use crate::{Approver, Authorizer};

/// One subject's approvers for a fixed set of actions, valid for one request.
#[derive(Clone, Default)]
pub struct Approvers {
    approvers: BTreeMap<Action, Arc<dyn Approver>>,
}

impl Approvers {
    /// Fetches an approver for each action concurrently.
    ///
    /// # Errors
    ///
    /// Fails if the authorizer fails for any of the actions.
    pub fn ask<A: Authorizer + ?Sized>(
        authorizer: &A,
        subject: &Subject,
        actions: &[Action],
    ) -> impl std::future::Future<Output = Result<Approvers, FutureError>> + Send + use<A> {
        let pending: Vec<(Action, Future<Arc<dyn Approver>>)> =
            actions.iter().map(|action| (*action, authorizer.approver(subject, *action))).collect();
        async move {
            let mut approvers = BTreeMap::new();
            for (action, approver) in pending {
                approvers.insert(action, approver.await?);
            }
            Ok(Approvers { approvers })
        }
    }

    /// Returns whether the action is allowed on the object. The object is built only if the decision depends
    /// on it.
    ///
    /// An action that was not fetched is denied.
    #[must_use]
    pub fn allow(&self, action: Action, object: impl FnOnce() -> Object) -> bool {
        let Some(approver) = self.approvers.get(&action) else { return false };
        approver.approves_all() || approver.approved(&object())
    }

    /// Returns whether a framework may be viewed only because of its principal. Such a framework is shared with
    /// others, whose roles must not be shown.
    #[must_use]
    pub fn views_only_by_principal(&self, framework: &FrameworkInfo) -> bool {
        let views = |principal: Option<String>| {
            let framework = || FrameworkInfo { principal, ..framework.clone() };
            self.allow(Action::ViewFramework, || Object::any().with_framework(framework()))
        };
        !views(None) && views(framework.principal.clone())
    }

    /// Returns whether both sets are known to allow the same things: for each action, both approve everything
    /// or share the same approver. Returns `false` when in doubt.
    #[must_use]
    pub fn is_equivalent_to(&self, others: &Self) -> bool {
        let mut both = self.approvers.iter().zip(&others.approvers);
        self.approvers.len() == others.approvers.len()
            && both.all(|((action, one), (other_action, other))| {
                let same = Arc::ptr_eq(one, other) || (one.approves_all() && other.approves_all());
                action == other_action && same
            })
    }

    /// Returns whether these approvers may allow less than `earlier` ones for the same subject and actions. Returns
    /// `false` if the authorizer cannot tell.
    #[must_use]
    pub fn may_allow_less_than(&self, earlier: &Self) -> bool {
        self.approvers.values().zip(earlier.approvers.values()).any(|(now, before)| {
            !now.approves_all() && (before.approves_all() || now.fingerprint() != before.fingerprint())
        })
    }

    /// Returns whether the action is allowed on every object.
    #[must_use]
    pub fn allow_all(&self, action: Action) -> bool {
        self.approvers.get(&action).is_some_and(|approver| approver.approves_all())
    }
}

impl fmt::Debug for Approvers {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_set().entries(self.approvers.keys()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LocalAuthorizer;

    /// Allows any subject to view only the role `dev`.
    struct OnlyDev;

    impl Authorizer for OnlyDev {
        fn approver(&self, _subject: &Subject, action: Action) -> Future<Arc<dyn Approver>> {
            match action {
                Action::ViewRole => Future::ready(Arc::new(OnlyDev)),
                _ => Future::failed("no rule"),
            }
        }
    }

    impl Approver for OnlyDev {
        fn approved(&self, object: &Object) -> bool {
            object.value.as_deref() == Some("dev")
        }
    }

    #[tokio::test]
    async fn objects_are_authorized_individually() {
        let approvers = Approvers::ask(&OnlyDev, &Subject::unknown(), &[Action::ViewRole]).await.unwrap();
        assert!(approvers.allow(Action::ViewRole, || Object::of_value("dev")));
        assert!(!approvers.allow(Action::ViewRole, || Object::of_value("ops")));
        assert!(!approvers.allow_all(Action::ViewRole));
        let authorized = OnlyDev.authorize(&Subject::unknown(), Action::ViewRole, Object::of_value("dev"));
        assert!(authorized.await.unwrap());
    }

    #[tokio::test]
    async fn unfetched_action_is_denied_and_authorizer_failure_is_an_error() {
        let approvers = Approvers::ask(&LocalAuthorizer::default(), &Subject::unknown(), &[Action::ViewRole])
            .await
            .unwrap();
        assert!(!approvers.allow(Action::ViewTask, Object::any));
        assert!(Approvers::ask(&OnlyDev, &Subject::unknown(), &[Action::ViewTask]).await.is_err());
    }

    #[tokio::test]
    async fn approvers_are_equivalent_only_when_provably_so() {
        let subject = Subject::unknown();
        let everything =
            Approvers::ask(&LocalAuthorizer::default(), &subject, &[Action::ViewRole]).await.unwrap();
        let again = Approvers::ask(&LocalAuthorizer::default(), &subject, &[Action::ViewRole]).await.unwrap();
        let other = Approvers::ask(&LocalAuthorizer::default(), &subject, &[Action::ViewTask]).await.unwrap();
        let some = Approvers::ask(&OnlyDev, &subject, &[Action::ViewRole]).await.unwrap();
        let others = Approvers::ask(&OnlyDev, &subject, &[Action::ViewRole]).await.unwrap();
        assert!(everything.is_equivalent_to(&again) && some.is_equivalent_to(&some.clone()));
        for different in [&other, &some, &Approvers::default()] {
            assert!(!everything.is_equivalent_to(different) && !different.is_equivalent_to(&everything));
        }
        assert!(!some.is_equivalent_to(&others), "they may belong to different subjects");
    }

    #[tokio::test]
    async fn object_is_not_built_when_everything_is_allowed() {
        let approvers = Approvers::ask(&LocalAuthorizer::default(), &Subject::unknown(), &[Action::ViewTask])
            .await
            .unwrap();
        assert!(approvers.allow(Action::ViewTask, || unreachable!("the object must not be built")));
    }
}
