//! Changes to a framework's settings, by UPDATE_FRAMEWORK or by resubscription.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_access::{Action, Object, Subject};
use mesos_allocation::{Constraints, Input as Allocate};
use mesos_api::v1::scheduler::OfferConstraints;
use mesos_api::v1::scheduler::call::UpdateFramework;
use mesos_api::v1::{FrameworkId, FrameworkInfo};

use super::framework::roles_of;
use super::subscribe::update_message;
use crate::pending::PendingAuthorization;
use crate::step::Step;
use crate::support::text::braces;
use crate::{
    Cluster, ConnectionId, Framework, FrameworkCapabilities, OperatorError, RequestId, SchedulerEvent,
    ToAgent, Token, validation,
};

const NOT_SUBSCRIBED: &str = "Framework is not subscribed";

/// An UPDATE_FRAMEWORK call that is awaiting authorization.
#[derive(Debug)]
pub(crate) struct PendingUpdate {
    from: ConnectionId,
    /// `None` for a driver, which is notified only of a failure.
    request: Option<RequestId>,
    update: Box<UpdateFramework>,
}

impl Cluster {
    pub(crate) fn request_framework_update(
        &mut self,
        from: ConnectionId,
        request: Option<RequestId>,
        mut update: Box<UpdateFramework>,
        cx: &mut Step<'_>,
    ) {
        if let Err(error) = self.check_update(from, &mut update) {
            let error = OperatorError::Invalid(format!("Invalid UPDATE_FRAMEWORK call: {error}"));
            return self.finish_update(from, request, Err(error), cx);
        }
        let info = update.framework_info.clone();
        let subject = Subject::of_framework(&info);
        let auth_requests = vec![(Action::RegisterFramework, Object::any().with_framework(info))];
        let pending = PendingAuthorization::UpdateFramework(PendingUpdate { from, request, update });
        self.authorize(subject, auth_requests, pending, cx);
    }

    /// Validates an update. As in a subscription, an omitted principal is filled in.
    fn check_update(&self, from: ConnectionId, update: &mut UpdateFramework) -> Result<(), String> {
        let old = &self.framework_of(from).and_then(|id| self.framework(id)).ok_or(NOT_SUBSCRIBED)?.info;
        let new = &mut update.framework_info;
        if new.id != old.id {
            return Err("'framework_id' differs from 'update_framework.framework_info.id'".to_owned());
        }
        new.principal = new.principal.take().or_else(|| old.principal.clone());
        if let Some(field) = forbidden_changes(old, new).next() {
            return Err(format!("'FrameworkInfo.{field}' cannot be changed"));
        }
        validation::framework::failover_timeout(new)?;
        self.check_settings(new, &update.suppressed_roles, update.offer_constraints.as_ref())
    }

    pub(super) fn check_settings(
        &self,
        info: &FrameworkInfo,
        suppressed_roles: &[String],
        constraints: Option<&OfferConstraints>,
    ) -> Result<(), String> {
        validation::framework::info(info)?;
        let roles = roles_of(info);
        if let Some(whitelist) = &self.options.roles {
            let unknown: BTreeSet<_> = roles.difference(whitelist).collect();
            if !unknown.is_empty() {
                return Err(format!("Roles {} are not present in master's --roles", braces(unknown)));
            }
        }
        if let Some(role) = suppressed_roles.iter().find(|role| !roles.contains(*role)) {
            return Err(format!("Suppressed role '{role}' is not contained in the list of roles"));
        }

        let Some(constraints) = constraints else { return Ok(()) };
        Constraints::new(constraints)
            .map(drop)
            .map_err(|error| format!("Invalid 'offer_constraints': {error}"))
    }

    pub(crate) fn framework_update_authorized(
        &mut self,
        pending: PendingUpdate,
        token: Token,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        let PendingUpdate { from, request, update } = pending;
        let result =
            if allowed { self.apply_update(from, *update, token, cx) } else { Err(OperatorError::Forbidden) };
        self.finish_update(from, request, result, cx);
    }

    fn apply_update(
        &mut self,
        from: ConnectionId,
        update: UpdateFramework,
        token: Token,
        cx: &mut Step<'_>,
    ) -> Result<(), OperatorError> {
        let UpdateFramework { framework_info: info, suppressed_roles, offer_constraints } = update;
        let id = info.id.clone().unwrap_or_default();
        let framework = self.framework_mut(&id).filter(|it| it.connection() == Some(from));
        let framework = framework.ok_or_else(|| OperatorError::Conflict(NOT_SUBSCRIBED.to_owned()))?;
        if framework.last_update > Some(token) {
            return Ok(()); // A later call was authorized first.
        }
        framework.last_update = Some(token);
        let changed = *framework.info != info;
        self.update_framework(&id, &info, suppressed_roles.into_iter().collect(), offer_constraints, cx);
        if changed {
            self.observe_update(&id, cx);
            self.send_framework_update_to_agents(&id, cx);
        }
        Ok(())
    }

    fn finish_update(
        &self,
        from: ConnectionId,
        request: Option<RequestId>,
        result: Result<(), OperatorError>,
        cx: &mut Step<'_>,
    ) {
        match (request, result) {
            (Some(request), result) => self.reply(request, result, cx),
            (None, Err(error)) => cx.notify(Some(from), SchedulerEvent::Error(error.to_string())),
            (None, Ok(())) => {}
        }
    }

    /// Applies the `FrameworkInfo` fields that a scheduler is allowed to change.
    pub(super) fn update_framework(
        &mut self,
        id: &FrameworkId,
        new: &FrameworkInfo,
        suppressed_roles: BTreeSet<String>,
        constraints: Option<OfferConstraints>,
        cx: &mut Step<'_>,
    ) {
        if let Some(framework) = self.framework_mut(id)
            && framework.offer_constraints.as_deref() != constraints.as_ref()
        {
            framework.offer_constraints = constraints.map(Arc::new);
            cx.allocate(constraints_input(framework));
        }
        cx.allocate(Allocate::UpdateFramework { id: id.clone(), info: new.clone(), suppressed_roles });
        let roles = roles_of(new);
        let Some(framework) = self.framework(id) else { return };
        let lost: Vec<_> = framework
            .offers
            .values()
            .filter(|offer| !roles.contains(&*offer.role))
            .map(|offer| offer.number)
            .collect();
        let old_roles = framework.roles.clone();
        let old = Arc::clone(&framework.info);
        for offer in lost {
            self.return_offer(offer, None, true, cx);
        }
        for field in forbidden_changes(&old, new) {
            cx.warn(format!("framework {id} cannot change FrameworkInfo.{field}; keeping the old value"));
        }
        if let Some(framework) = self.framework_mut(id) {
            framework.info = Arc::new(FrameworkInfo {
                id: old.id.clone(),
                user: old.user.clone(),
                checkpoint: old.checkpoint,
                principal: old.principal.clone(),
                ..new.clone()
            });
            framework.capabilities = FrameworkCapabilities::new(&new.capabilities);
            framework.roles = roles.clone();
        }
        for role in old_roles.difference(&roles) {
            self.untrack_role_if_unused(id, role);
        }
        self.track_roles(id);
    }

    /// Sends the scheduler's address and settings to the agents that run the framework's tasks or executors.
    pub(super) fn send_framework_update_to_agents(&self, id: &FrameworkId, cx: &mut Step<'_>) {
        let Some(framework) = self.framework(id) else { return };
        for agent in framework.agents() {
            if let Some(to) = self.connected_agent(agent) {
                cx.send(to, ToAgent::UpdateFramework(Box::new(update_message(framework))));
            }
        }
    }
}

/// Returns the immutable fields that differ.
fn forbidden_changes(old: &FrameworkInfo, new: &FrameworkInfo) -> impl Iterator<Item = &'static str> + use<> {
    let fields = [
        ("user", old.user != new.user),
        ("checkpoint", old.checkpoint() != new.checkpoint()),
        ("principal", old.principal() != new.principal()),
    ];
    fields.into_iter().filter_map(|(name, changed)| changed.then_some(name))
}

/// Returns the allocator input for a framework's offer constraints, which have been validated.
pub(super) fn constraints_input(framework: &Framework) -> Allocate {
    let constraints = framework.offer_constraints.as_deref().and_then(|it| Constraints::new(it).ok());
    Allocate::SetConstraints { framework: framework.id.clone(), constraints: constraints.unwrap_or_default() }
}
