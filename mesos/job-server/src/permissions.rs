//! What the principal of a request may do with jobs.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::try_join_all;
use libprocess::http::{Request, Response};
use libprocess::{FutureError, Node};
use mesos_access::{Action, Object, Subject};
use mesos_api::v1::FrameworkInfo;
use mesos_auth::{Approvers, Authorizer, subject_of};
use mesos_daemon::security::gate::Gate;
use mesos_job_api::spec::{Access, Source};
use mesos_job_api::{ErrorCode, Spec};
use mesos_jobs::Error;
use parking_lot::Mutex;

use crate::Rejection;
use crate::response::error;

/// A test for the jobs on which the principal may perform all actions.
pub(crate) type Test = Box<dyn Fn(&Spec) -> bool + Send>;

/// An action, and the user or role that it concerns.
type Question = (Action, String);

#[derive(Clone)]
pub(crate) struct Permissions {
    authorizer: Arc<dyn Authorizer>,
    subject: Subject,
    actions: &'static [Action],
    decisions: Decisions,
    /// Whether a job with a host path needs the permission to run as root, as for a member of a closed cluster.
    limits_host_paths: bool,
}

#[derive(Clone)]
enum Decisions {
    Approvers(Approvers),
    /// The decisions of an authorizer that is asked for each object. `None` marks an open question, which counts as
    /// a denial.
    Asked(Arc<Mutex<BTreeMap<Question, Option<bool>>>>),
}

pub(crate) fn authorizer_failed(cause: FutureError) -> Response {
    error(ErrorCode::Internal, format!("failed to authorize the request: {cause}"))
}

fn object((action, name): &Question) -> Object {
    match action {
        Action::ViewTask | Action::RunTask => {
            Object::any().with_framework(FrameworkInfo { user: name.clone(), ..FrameworkInfo::default() })
        }
        _ => Object::of_value(name.as_str()),
    }
}

impl Permissions {
    pub(crate) async fn of(
        node: &Node,
        authorizer: &Arc<dyn Authorizer>,
        request: &Request,
        actions: &'static [Action],
    ) -> Result<Self, Response> {
        let subject = subject_of(request.principal.as_ref());
        let decisions = match authorizer.decides_on_objects() {
            true => Decisions::Asked(Arc::default()),
            false => Decisions::Approvers(
                Approvers::ask(&**authorizer, &subject, actions).await.map_err(authorizer_failed)?,
            ),
        };
        let limits_host_paths = subject.principal.is_some()
            && actions.contains(&Action::RunTask)
            && Gate::of(node).is_some_and(|gate| gate.is_closed());
        Ok(Self { authorizer: Arc::clone(authorizer), subject, actions, decisions, limits_host_paths })
    }

    /// Runs a request on the model, which cannot wait for an authorizer. If it raises open questions, it has had no
    /// effect, and is repeated once they are decided.
    pub(crate) async fn run<T, F>(
        &self,
        attempt: impl Fn(Test) -> F,
    ) -> Result<Result<T, Rejection>, Response>
    where
        F: Future<Output = Result<T, Rejection>>,
    {
        loop {
            let permissions = self.clone();
            let outcome = attempt(Box::new(move |spec| permissions.allows_job(spec))).await;
            if !self.decide_open_questions().await.map_err(authorizer_failed)? {
                return Ok(outcome.map_err(|rejection| self.explain(rejection)));
            }
        }
    }

    /// Returns whether there were any.
    async fn decide_open_questions(&self) -> Result<bool, FutureError> {
        let Decisions::Asked(decisions) = &self.decisions else { return Ok(false) };
        let open: Vec<Question> = decisions
            .lock()
            .iter()
            .filter(|(_, decision)| decision.is_none())
            .map(|(it, _)| it.clone())
            .collect();
        let asked: Vec<_> =
            open.iter().map(|it| self.authorizer.authorize(&self.subject, it.0, object(it))).collect();
        let allowed = try_join_all(asked).await?;
        decisions.lock().extend(open.into_iter().zip(allowed.iter().copied().map(Some)));
        Ok(!allowed.is_empty())
    }

    fn allows(&self, question: Question) -> bool {
        match &self.decisions {
            Decisions::Approvers(approvers) => approvers.allow(question.0, || object(&question)),
            Decisions::Asked(decisions) => *decisions.lock().entry(question).or_default() == Some(true),
        }
    }

    fn allows_job(&self, spec: &Spec) -> bool {
        let has_host_path = || spec.volumes.iter().any(|it| matches!(it.source, Source::HostPath { .. }));
        self.missing(&spec.access()).is_empty()
            && (!(self.limits_host_paths && has_host_path())
                || self.allows((Action::RunTask, "root".to_owned())))
    }

    /// Returns the names of the ACLs that deny a job.
    fn missing(&self, access: &Access) -> Vec<&'static str> {
        let denying_acl = |action: Action| {
            let (acl, name) = match action {
                Action::ViewTask => ("view_tasks", &access.user),
                Action::RunTask => {
                    let denied =
                        access.image_user.as_ref().filter(|user| !self.allows((action, (*user).clone())));
                    ("run_tasks", denied.unwrap_or(&access.user))
                }
                Action::ReserveResources | Action::CreateVolume if !access.creates_volumes => return None,
                Action::ReserveResources => ("reserve_resources", &access.role),
                Action::CreateVolume => ("create_volumes", &access.role),
                _ => ("register_frameworks", &access.role),
            };
            (!self.allows((action, name.clone()))).then_some(acl)
        };
        self.actions.iter().copied().filter_map(denying_acl).collect()
    }

    /// Adds the missing permissions to a denial.
    fn explain(&self, rejection: Rejection) -> Rejection {
        match rejection {
            Rejection::Invalid(Error::Forbidden { subject, access }) => {
                let missing = match self.missing(&access).join(" and ") {
                    none if none.is_empty() => "run_tasks for root, which a 'host_path' needs".to_owned(),
                    missing => missing,
                };
                let subject = format!("{subject}: the principal lacks {missing}; see 'mesos security can'");
                Rejection::Invalid(Error::Forbidden { subject, access })
            }
            other => other,
        }
    }
}
