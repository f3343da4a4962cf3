//! The callbacks that a framework implements.

use mesos_api::v1::scheduler::call;
use mesos_api::v1::scheduler::event::{Failure, Subscribed};
use mesos_api::v1::{AgentId, ExecutorId, InverseOffer, Offer, OfferId, OperationStatus, TaskStatus};

use crate::Driver;

/// A framework's event callbacks. Only [`Scheduler::offers`] is required.
///
/// Callbacks run one at a time and must not block. Run long work elsewhere, and act on its result through a
/// [`Driver`], which can be used from any thread.
pub trait Scheduler: Sized + Send + 'static {
    /// Called when the framework has subscribed or resubscribed; `subscribed` contains its ID. Offers from
    /// before a failover are no longer valid.
    fn subscribed(&mut self, _driver: &Driver, _subscribed: Subscribed) {}

    /// Called when the connection to the master is lost. The library reconnects automatically.
    fn disconnected(&mut self, _driver: &Driver) {}

    /// Called when the framework is not subscribed to any master. The library keeps retrying. `reason`
    /// describes why the last subscription or attempt failed.
    fn unavailable(&mut self, _driver: &Driver, _reason: String) {}

    /// Called with resource offers. The framework holds each offer until it accepts or declines it.
    fn offers(&mut self, driver: &Driver, offers: Vec<Offer>);

    /// Called when an offer is rescinded and can no longer be accepted.
    fn rescinded(&mut self, _driver: &Driver, _offer: OfferId) {}

    /// Called with inverse offers, which ask the framework to release resources for maintenance.
    fn inverse_offers(&mut self, _driver: &Driver, _offers: Vec<InverseOffer>) {}

    /// Called when an inverse offer is rescinded.
    fn inverse_offer_rescinded(&mut self, _driver: &Driver, _offer: OfferId) {}

    /// Called with a task status update.
    fn update(&mut self, _driver: &Driver, _status: TaskStatus) {}

    /// Called with a status update for an operation that has an [ID](mesos_api::v1::offer::Operation::id) or
    /// that was [reconciled](Driver::reconcile_operations).
    fn operation_update(&mut self, _driver: &Driver, _status: OperationStatus) {}

    /// Called with a message from an executor.
    fn message(&mut self, _driver: &Driver, _agent: AgentId, _executor: ExecutorId, _data: Vec<u8>) {}

    /// Called when an executor has terminated or, if `failure` has no executor ID, when an agent is lost.
    fn failure(&mut self, _driver: &Driver, _failure: Failure) {}

    /// Called when the master rejected a call of type `kind` or did not receive it. `text` is the reason.
    fn refused(&mut self, _driver: &Driver, kind: call::Type, text: String) {
        tracing::warn!(kind = kind.as_str_name(), text, "call to the master failed");
    }

    /// Called on a fatal error: the master rejected the framework, or another scheduler instance took it
    /// over. The driver then stops.
    fn error(&mut self, _driver: &Driver, text: String) {
        tracing::error!(text, "fatal framework error");
    }
}
