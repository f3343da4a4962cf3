//! The trait that resource providers implement.

use mesos_api::v1::ResourceProviderId;
use mesos_api::v1::resource_provider::event::{
    AcknowledgeOperationStatus, ApplyOperation, PublishResources, ReconcileOperations,
};

use crate::Driver;

/// The event handlers of a resource provider.
///
/// The methods are called one at a time and must not block. Use [`Driver::run`] for slow work.
pub trait Provider: Sized + Send + 'static {
    /// Called when the agent accepts a subscription, including after a reconnect. The provider must now send
    /// its full state with [`Driver::update_state`], because the agent has discarded the previous state.
    fn subscribed(&mut self, driver: &Driver<Self>, id: ResourceProviderId);

    /// Called when the connection is lost. The driver reconnects automatically.
    fn disconnected(&mut self, _driver: &Driver<Self>) {}

    /// Applies an operation. Report the outcome with [`Driver::update_status`], and resend it until it is
    /// [acknowledged](Self::acknowledged). An operation whose resource version differs from the last one
    /// reported must be dropped, because it refers to outdated resources.
    fn apply(&mut self, driver: &Driver<Self>, operation: ApplyOperation);

    /// Publishes resources that containers are about to use. Respond with [`Driver::published`].
    fn publish(&mut self, driver: &Driver<Self>, request: PublishResources) {
        driver.published(request.uuid, true);
    }

    /// Called when the master has acknowledged an operation status.
    fn acknowledged(&mut self, driver: &Driver<Self>, acknowledged: AcknowledgeOperationStatus);

    /// Reconciles operations that are known to the master but not to the agent. The provider must report
    /// those that it does not know either as dropped.
    fn reconcile(&mut self, driver: &Driver<Self>, request: ReconcileOperations);

    /// Called when the agent permanently rejects the provider's ID, because an operator marked the provider
    /// as gone or the agent's own ID has changed. The provider then stops. If restarted without an ID, it
    /// subscribes as a new provider.
    fn disowned(&mut self) {}
}
