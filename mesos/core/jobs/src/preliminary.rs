//! The subscription with which a leader reads the inventory of a master that hides its state.
//!
//! Such a master responds only to a subscribed scheduler, but the leader must not act before it has compared its log
//! with the inventory. It therefore subscribes twice. The first subscription is preliminary: its offers are declined
//! and its status updates ignored, as if the server were disconnected. After the comparison, the real one replaces it.

use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{FrameworkInfo, Offer};
use stout::Time;

use crate::recovery::Verification;
use crate::scheduler::{Effect, Event, REMOVED_ERROR, Scheduler};

/// The state of the preliminary subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Preliminary {
    /// The master has not asked for one, or it has been replaced.
    Unneeded,
    /// It is opened as soon as a job has a role.
    Needed,
    /// The connection is that of the log's framework.
    AsOwnFramework,
    /// The log has no framework, and may yet take over one. The master removes this one when its connection closes.
    AsTemporaryFramework,
}

impl Preliminary {
    pub(crate) fn is_open(self) -> bool {
        matches!(self, Self::AsOwnFramework | Self::AsTemporaryFramework)
    }
}

/// Drops the calls that must not reach the master before the comparison. The real subscription repeats them.
pub(crate) fn withhold_calls(effects: &mut Vec<Effect>) {
    effects.retain(|effect| !matches!(effect, Effect::Call(call) if call.r#type() != call::Type::Decline));
}

impl Scheduler {
    /// Records that the master has asked for a subscription.
    pub(crate) fn require_subscription(&mut self) {
        if self.verification == Verification::Pending && self.preliminary == Preliminary::Unneeded {
            self.preliminary = Preliminary::Needed;
            self.must_publish_all = true;
        }
    }

    /// Returns whether the comparison is pending only because there is no job to subscribe for.
    pub(crate) fn is_verification_deferred(&self) -> bool {
        self.preliminary == Preliminary::Needed && !self.agenda.has_jobs()
    }

    /// Records that a new connection is preliminary, and returns the framework with which it subscribes.
    pub(crate) fn open_preliminary_connection(&mut self, framework: FrameworkInfo) -> FrameworkInfo {
        if framework.id.is_some() {
            self.preliminary = Preliminary::AsOwnFramework;
            return framework;
        }
        self.preliminary = Preliminary::AsTemporaryFramework;
        // Without the labels, nothing takes it for a job server.
        FrameworkInfo { failover_timeout: None, labels: None, webui_url: None, ..framework }
    }

    /// Records that a new connection is the real one.
    pub(crate) fn close_preliminary_connection(&mut self) {
        if self.preliminary == Preliminary::AsTemporaryFramework {
            // The master hides a predecessor's tasks from that framework once they have a scheduler again.
            self.inventory.cancel_request();
        }
        self.preliminary = Preliminary::Unneeded;
    }

    /// Consumes the events of a preliminary connection, and returns any event that needs the usual handling.
    pub(crate) fn filter_preliminary_event(&mut self, event: Event, now: Time) -> Option<Event> {
        if !self.preliminary.is_open() {
            return Some(event);
        }
        let is_temporary = self.preliminary == Preliminary::AsTemporaryFramework;
        match event {
            Event::Subscribed(_) => self.inventory.forget_error(),
            Event::Offers(offers) => self.decline(offers),
            Event::Error(error) if is_temporary && error.contains(REMOVED_ERROR) => {
                self.subscription.close(error, now);
            }
            // The real subscription receives unacknowledged updates and inverse offers again.
            Event::Rescinded(_) | Event::InverseOffers(_) | Event::Update(_) | Event::Message(..) => {}
            Event::MasterLocated(_)
            | Event::Disconnected(_)
            | Event::CallFailed(_)
            | Event::Error(_)
            | Event::Inventory(_)
            | Event::DeadPorts(_) => return Some(event),
        }
        None
    }

    fn decline(&mut self, offers: Vec<Offer>) {
        let offer_ids = offers.into_iter().map(|offer| offer.id).collect();
        self.step.call(Call::decline(call::Decline { offer_ids, filters: None }));
    }
}
