//! Scheduler subscription: new frameworks, reconnection and failover.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_access::{Action, Object, Subject};
use mesos_allocation::Input as Allocate;
use mesos_api::internal::UpdateFrameworkMessage;
use mesos_api::v1::{FrameworkId, FrameworkInfo};
use stout::Time;

use super::update::constraints_input;
use crate::cluster::Cluster;
use crate::connection::SchedulerPeer;
use crate::effect::Effect;
use crate::frameworks::event::SchedulerEvent;
use crate::frameworks::framework::{Framework, FrameworkState, roles_of};
use crate::input::Subscribe;
use crate::operator::observation::Observation;
use crate::step::Step;
use crate::support::text::braces;
use crate::validation;

impl Cluster {
    pub(crate) fn subscribe(&mut self, mut subscribe: Subscribe, cx: &mut Step<'_>) {
        let info = &mut subscribe.subscribe.framework_info;
        if id_of(info).is_none() {
            // An empty ID counts as no ID.
            info.id = None;
            self.counters.messages_register_framework += 1;
        } else {
            self.counters.messages_reregister_framework += 1;
        }
        let connection = subscribe.peer.connection();
        if let Err(error) = self.check_subscription(&subscribe) {
            cx.info(format!(
                "rejecting subscription of framework '{}': {error}",
                subscribe.subscribe.framework_info.name
            ));
            self.reject_subscription(connection, &error, cx);
            return;
        }
        let info = &mut subscribe.subscribe.framework_info;
        if info.principal.is_none()
            && let Some(principal) = &subscribe.principal
        {
            cx.warn(format!(
                "framework '{}' did not set a principal; using the authenticated principal '{principal}'",
                info.name
            ));
            info.principal = Some(principal.clone());
        }
        let subject = Subject::of_framework(info);
        let auth_requests = vec![(Action::RegisterFramework, Object::any().with_framework(info.clone()))];
        self.subscribing.insert(connection);
        self.authorize(
            subject,
            auth_requests,
            crate::pending::PendingAuthorization::Subscribe(subscribe),
            cx,
        );
    }

    /// Validates a subscription. The error is sent to the scheduler.
    fn check_subscription(&self, subscribe: &Subscribe) -> Result<(), String> {
        let call = &*subscribe.subscribe;
        let info = &call.framework_info;
        self.check_settings(info, &call.suppressed_roles, call.offer_constraints.as_ref())?;
        if info.user == "root" && !self.options.root_submissions {
            return Err(
                "User 'root' is not allowed to run frameworks without --root_submissions set".to_owned()
            );
        }
        self.check_not_completed(info)?;
        validation::framework::failover_timeout(info)?;
        match (&info.principal, &subscribe.principal) {
            (Some(named), Some(authenticated)) if named != authenticated => Err(format!(
                "Framework principal '{named}' does not match authenticated principal '{authenticated}'"
            )),
            _ => Ok(()),
        }
    }

    fn check_not_completed(&self, info: &FrameworkInfo) -> Result<(), String> {
        match id_of(info) {
            Some(id) if self.state.completed_frameworks.contains(id) => {
                Err("Framework has been removed".to_owned())
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn subscription_authorized(&mut self, subscribe: Subscribe, allowed: bool, cx: &mut Step<'_>) {
        let connection = subscribe.peer.connection();
        if !self.subscribing.remove(&connection) {
            return; // The scheduler disconnected during authorization.
        }
        let info = &subscribe.subscribe.framework_info;
        if !allowed {
            let error = format!("Not authorized to use roles '{}'", braces(roles_of(info)));
            cx.info(format!("rejecting subscription of framework '{}': {error}", info.name));
            self.reject_subscription(connection, &error, cx);
            return;
        }
        // The framework may have been removed during authorization.
        if let Err(error) = self.check_not_completed(info) {
            self.reject_subscription(connection, &error, cx);
            return;
        }
        match id_of(info).cloned() {
            None => self.subscribe_new(subscribe, cx),
            Some(id) if subscribe.principal.is_some() && self.awaits_owner(&id) => {
                self.hold_subscription(id, subscribe, cx);
            }
            Some(id) => self.resubscribe(&id, subscribe, cx),
        }
    }

    fn subscribe_new(&mut self, subscribe: Subscribe, cx: &mut Step<'_>) {
        let connection = subscribe.peer.connection();
        if let Some(known) = self.schedulers.get(&connection) {
            // The driver did not receive the first response.
            cx.notify(
                Some(connection),
                SchedulerEvent::Subscribed {
                    framework: known.clone(),
                    master: self.master_info(),
                    again: false,
                },
            );
            return;
        }
        let call = *subscribe.subscribe;
        let id = self.new_framework_id();
        let info = FrameworkInfo { id: Some(id.clone()), ..call.framework_info };
        cx.info(format!("subscribing framework '{}' as {id}", info.name));
        self.set_owner(&id, subscribe.principal, cx);
        let state = FrameworkState::Active(subscribe.peer);
        let mut framework = Framework::new(id.clone(), info, state, cx.now, &self.options);
        framework.offer_constraints = call.offer_constraints.map(Arc::new);
        self.add_framework(framework, call.suppressed_roles.into_iter().collect(), cx);
        self.schedulers.insert(connection, id.clone());
        cx.push(Effect::WatchScheduler { framework: id.clone(), connection });
        self.send_subscribed(&id, false, cx);
        if let Some(framework) = self.state.frameworks.get(&id) {
            cx.observe(Observation::FrameworkAdded(Arc::clone(framework)));
        }
    }

    /// Returns an unused framework ID. A scheduler may have subscribed with an ID that has this master's
    /// prefix.
    fn new_framework_id(&mut self) -> FrameworkId {
        loop {
            let id = self.ids.framework();
            let state = &self.state;
            if !state.frameworks.contains_key(&id) && !state.completed_frameworks.contains(&id) {
                return id;
            }
        }
    }

    fn resubscribe(&mut self, id: &FrameworkId, subscribe: Subscribe, cx: &mut Step<'_>) {
        let connection = subscribe.peer.connection();
        if self.schedulers.get(&connection).is_some_and(|known| known != id) {
            cx.warn(format!("dropping subscription of {id}: another framework is using this connection"));
            return;
        }
        let Subscribe { peer, subscribe, force, principal } = subscribe;
        if self
            .owner_of(id)
            .is_some_and(|owner| principal.as_ref().is_some_and(|principal| principal != owner))
        {
            // Do not reveal the owning principal to the scheduler.
            cx.warn(format!(
                "rejecting subscription of {id} from {connection}: the framework belongs to another \
                 principal"
            ));
            self.reject_subscription(connection, "Changing framework's principal is not allowed", cx);
            return;
        }
        self.set_owner(id, principal, cx);
        let info = subscribe.framework_info;
        let suppressed: BTreeSet<String> = subscribe.suppressed_roles.into_iter().collect();
        if !self.state.frameworks.contains_key(id) {
            // Neither the scheduler nor any of the framework's agents has reconnected since the failover.
            let framework = Framework::new(
                id.clone(),
                info.clone(),
                FrameworkState::Recovered,
                Time::EPOCH,
                &self.options,
            );
            self.add_framework(framework, suppressed.clone(), cx);
        }
        let Some(framework) = self.framework(id) else { return };
        if framework.is_recovered() {
            let is_driver = peer.pid().is_some();
            self.update_framework(id, &info, suppressed, subscribe.offer_constraints, cx);
            self.attach(id, peer, cx);
            if let Some(framework) = self.framework_mut(id) {
                framework.registered_time = cx.now;
                framework.reregistered_time = cx.now;
            }
            cx.allocate(Allocate::ActivateFramework(id.clone()));
            self.send_subscribed(id, !is_driver, cx);
        } else {
            let same_driver = framework.state.last_peer().is_some_and(|last| {
                last.pid().is_some() && peer.pid().is_some() && last.connection() == connection
            });
            if peer.pid().is_some() && !same_driver && !force {
                cx.warn(format!(
                    "rejecting subscription of {id} from {connection}: the sender is not the framework's \
                     scheduler"
                ));
                self.reject_subscription(connection, "Framework failed over", cx);
                return;
            }
            self.update_framework(id, &info, suppressed, subscribe.offer_constraints, cx);
            if let Some(framework) = self.framework_mut(id) {
                framework.reregistered_time = cx.now;
            }
            if same_driver && !force {
                self.reconnect_driver(id, peer, cx);
                return;
            }
            self.fail_over(id, peer, same_driver, cx);
        }
        self.observe_update(id, cx);
        self.send_framework_update_to_agents(id, cx);
    }

    /// Reconnects a driver that lost its connection but kept running.
    fn reconnect_driver(&mut self, id: &FrameworkId, peer: SchedulerPeer, cx: &mut Step<'_>) {
        // Any responses to offers that it sent while disconnected were lost.
        self.remove_framework_offers(id, true, cx);
        self.reactivate(id, peer, cx);
        self.send_subscribed(id, true, cx);
        self.observe_update(id, cx);
    }

    /// Fails a framework over to a new scheduler and sends the old scheduler an error.
    fn fail_over(&mut self, id: &FrameworkId, peer: SchedulerPeer, same_driver: bool, cx: &mut Step<'_>) {
        let Some(framework) = self.framework(id) else { return };
        if !same_driver {
            if framework.is_connected() {
                cx.notify(framework.connection(), SchedulerEvent::Error("Framework failed over".to_owned()));
            }
            if let Some(old) = framework.state.last_peer().map(SchedulerPeer::connection)
                && self.schedulers.remove(&old).is_some()
            {
                cx.push(Effect::CloseScheduler(old));
            }
        }
        self.remove_framework_offers(id, false, cx);
        self.reactivate(id, peer, cx);
        self.send_subscribed(id, false, cx);
    }

    fn reactivate(&mut self, id: &FrameworkId, peer: SchedulerPeer, cx: &mut Step<'_>) {
        let was_active = self.framework(id).is_some_and(Framework::is_active);
        self.attach(id, peer, cx);
        if !was_active {
            cx.allocate(Allocate::ActivateFramework(id.clone()));
        }
    }

    fn attach(&mut self, id: &FrameworkId, peer: SchedulerPeer, cx: &mut Step<'_>) {
        let connection = peer.connection();
        self.schedulers.insert(connection, id.clone());
        if let Some(framework) = self.framework_mut(id) {
            framework.state = FrameworkState::Active(peer);
        }
        cx.push(Effect::WatchScheduler { framework: id.clone(), connection });
    }

    fn send_subscribed(&self, id: &FrameworkId, again: bool, cx: &mut Step<'_>) {
        let event = SchedulerEvent::Subscribed { framework: id.clone(), master: self.master_info(), again };
        cx.notify(self.connected_framework(id), event);
        self.resend_unacknowledged_operation_statuses(id, cx);
    }

    pub(super) fn observe_update(&self, id: &FrameworkId, cx: &mut Step<'_>) {
        if let Some(framework) = self.state.frameworks.get(id) {
            cx.observe(Observation::FrameworkUpdated(Arc::clone(framework)));
        }
    }

    /// Adds a framework to the cluster state and the allocator.
    pub(crate) fn add_framework(
        &mut self,
        framework: Framework,
        suppressed_roles: BTreeSet<String>,
        cx: &mut Step<'_>,
    ) {
        let id = framework.id.clone();
        self.state.frameworks.insert(id.clone(), Arc::new(framework));
        self.track_roles(&id);
        self.attach_awaited_operations(&id);
        let Some(framework) = self.framework(&id) else { return };
        cx.allocate(Allocate::AddFramework {
            id: id.clone(),
            info: (*framework.info).clone(),
            used: framework.used_by_agent().map(|(agent, used)| (agent.clone(), used.clone())).collect(),
            // Activation triggers offers, so it must follow the constraints.
            active: framework.is_active() && framework.offer_constraints.is_none(),
            suppressed_roles,
        });
        if framework.offer_constraints.is_some() {
            cx.allocate(constraints_input(framework));
            cx.allocate(Allocate::ActivateFramework(id));
        }
    }
}

/// Builds the message that updates a framework on an agent.
pub(crate) fn update_message(framework: &Framework) -> UpdateFrameworkMessage {
    UpdateFrameworkMessage {
        framework_id: framework.id.clone(),
        pid: Some(crate::support::wire::pid_or_none(framework.pid())),
        framework_info: Some((*framework.info).clone()),
    }
}

/// Returns the framework ID, unless it is missing or empty.
fn id_of(info: &FrameworkInfo) -> Option<&FrameworkId> {
    info.id.as_ref().filter(|id| !id.value.is_empty())
}
