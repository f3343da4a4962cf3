//! What a resource provider does when something happens.

use mesos_api::v1::ResourceProviderId;
use mesos_api::v1::resource_provider::event::{
    AcknowledgeOperationStatus, ApplyOperation, PublishResources, ReconcileOperations,
};

use crate::Driver;

/// A resource provider: what it does when something happens.
///
/// The methods run one at a time and must not block; what takes time is [run](Driver::run) beside them.
pub trait Provider: Sized + Send + 'static {
    /// The agent has taken the provider in, for the first time or again. It must be told now what there is, by
    /// [`Driver::update_state`]: what it heard earlier it has forgotten.
    fn subscribed(&mut self, driver: &Driver<Self>, id: ResourceProviderId);

    /// The connection is lost; the library is trying to get it back.
    fn disconnected(&mut self, _driver: &Driver<Self>) {}

    /// An operation is to be carried out. What becomes of it is told by [`Driver::update_status`], again and again until
    /// it is [acknowledged](Self::acknowledged). One for another version of the resources than the last one told is to be
    /// dropped: it was meant for what is not there any more.
    fn apply(&mut self, driver: &Driver<Self>, operation: ApplyOperation);

    /// Containers are about to use resources: answered by [`Driver::published`].
    fn publish(&mut self, driver: &Driver<Self>, request: PublishResources) {
        driver.published(request.uuid, true);
    }

    /// The master knows a status.
    fn acknowledged(&mut self, driver: &Driver<Self>, acknowledged: AcknowledgeOperationStatus);

    /// The master knows operations that the agent does not: those that the provider does not know either have been
    /// dropped, and it must say so.
    fn reconcile(&mut self, driver: &Driver<Self>, request: ReconcileOperations);

    /// The agent refuses the provider's id for good: an operator has marked it gone, or the agent has another id itself.
    /// The provider ends after this. One that is started without an id is taken for a new one.
    fn disowned(&mut self) {}
}
