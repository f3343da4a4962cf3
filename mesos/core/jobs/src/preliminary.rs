//! The subscription with which a leader reads the inventory of a master that hides its state.
//!
//! Such a master responds only to a subscribed scheduler, but the leader needs the inventory earlier: it must not act,
//! or judge a job file, before it has compared its log. It therefore subscribes twice. The first subscription is
//! preliminary: its offers are declined and its status updates ignored, as if the server were disconnected. The real one
//! replaces it when the comparison is done and a job exists.

use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{FrameworkInfo, Offer};
use stout::Time;

use crate::recovery::Verification;
use crate::scheduler::{Effect, Event, REMOVED_ERROR, Scheduler};
use crate::step::Step;

#[derive(Debug, Default)]
pub(crate) struct Preliminary {
    state: State,
    /// Whether the master has rejected a subscription without roles.
    is_role_required: bool,
    /// The role of the latest job file that has waited for the comparison.
    pub(crate) requested_role: Option<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    /// The master has not asked for a subscription, or the real one has been requested.
    #[default]
    Unneeded,
    /// There is no connection.
    Needed,
    /// The connection is that of the log's framework, whose tasks the master shows to no other while it is connected.
    AsOwnFramework,
    /// The connection is that of a framework which the master removes when it closes.
    AsTemporaryFramework,
}

impl Preliminary {
    pub(crate) fn is_open(&self) -> bool {
        matches!(self.state, State::AsOwnFramework | State::AsTemporaryFramework)
    }

    pub(crate) fn is_temporary(&self) -> bool {
        self.state == State::AsTemporaryFramework
    }

    /// Returns whether there is no connection, and the next one needs a role that the master accepts.
    pub(crate) fn lacks_role(&self) -> bool {
        self.state == State::Needed && self.is_role_required
    }
}

/// Drops the calls that must not reach the master before the comparison. The real subscription repeats them.
pub(crate) fn withhold_calls(effects: &mut Vec<Effect>) {
    effects.retain(|effect| !matches!(effect, Effect::Call(call) if call.r#type() != call::Type::Decline));
}

impl Scheduler {
    /// Records that the master has asked for a subscription.
    pub(crate) fn require_subscription(&mut self) {
        if self.preliminary.state == State::Unneeded && self.subscription.is_closed() {
            self.preliminary.state = State::Needed;
        }
    }

    /// Opens the preliminary connection if one is needed.
    pub(crate) fn connect_preliminarily(&mut self, step: &mut Step) {
        if self.preliminary.state == State::Unneeded {
            return;
        }
        let mut wanted = self.agenda.roles();
        wanted.extend(self.preliminary.requested_role.iter().filter(|_| self.preliminary.is_role_required));
        let mut request = self.subscription.next_request(&wanted, step.now);
        if request.is_none() && !self.preliminary.is_role_required {
            request = self.subscription.next_request_without_roles(step.now);
        }
        let Some(roles) = request else { return };
        let mut framework = self.framework_with(roles);
        if framework.id.is_some() && self.verification == Verification::Pending {
            self.preliminary.state = State::AsOwnFramework;
        } else {
            self.preliminary.state = State::AsTemporaryFramework;
            // Without the labels, nothing takes it for a job server.
            framework = FrameworkInfo {
                id: None,
                failover_timeout: None,
                labels: None,
                webui_url: None,
                ..framework
            };
        }
        step.effects.push(Effect::Connect(Box::new(framework)));
    }

    /// Records that the real connection has been requested.
    pub(crate) fn end_preliminary_subscription(&mut self) {
        if self.preliminary.is_temporary() {
            // The master hides a predecessor's tasks from that framework once they have a scheduler again.
            self.inventory.cancel_request();
        }
        self.preliminary = Preliminary::default();
    }

    /// Consumes the events of a preliminary connection, and returns any event that needs the usual handling.
    pub(crate) fn filter_preliminary_event(&mut self, event: Event, now: Time) -> Option<Event> {
        if !self.preliminary.is_open() {
            return Some(event);
        }
        match event {
            Event::Subscribed(_) => {
                self.subscription.forget_error();
                self.inventory.forget_error();
            }
            Event::Offers(offers) => self.decline(offers),
            Event::Error(error) => return self.lose_preliminary_connection(error, now),
            // The real subscription receives unacknowledged updates and inverse offers again.
            Event::Rescinded(_) | Event::InverseOffers(_) | Event::Update(_) | Event::Message(..) => {}
            Event::MasterLocated(_)
            | Event::Disconnected(_)
            | Event::CallFailed(_)
            | Event::Inventory(_)
            | Event::DeadPorts(_) => return Some(event),
        }
        None
    }

    fn lose_preliminary_connection(&mut self, error: String, now: Time) -> Option<Event> {
        let is_removed = error.contains(REMOVED_ERROR);
        let was_temporary = self.preliminary.is_temporary();
        self.preliminary.state = State::Needed;
        self.preliminary.is_role_required |= !is_removed && self.subscription.requested_roles().is_empty();
        if is_removed && was_temporary {
            self.subscription.close(error, now);
            return None;
        }
        Some(Event::Error(error))
    }

    fn decline(&mut self, offers: Vec<Offer>) {
        let offer_ids = offers.into_iter().map(|offer| offer.id).collect();
        self.step.call(Call::decline(call::Decline { offer_ids, filters: None }));
    }
}
