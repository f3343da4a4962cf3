//! Handles for sending calls to the master and waiting for a framework to stop.

use std::sync::Arc;

use libprocess::{Future, Promise};
use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{
    AgentId, ExecutorId, Filters, FrameworkId, KillPolicy, OfferId, OperationId, OperationStatus, TaskId,
    TaskInfo, TaskStatus,
};

/// A handle for sending calls to the master from any thread. Calls from one thread arrive in order. As in
/// Mesos, a call made while the framework is not subscribed is dropped, and the master accepting a call does
/// not mean that it succeeded: the outcome arrives as an event.
#[derive(Clone)]
pub struct Driver {
    pub(crate) send: Arc<dyn Fn(Request) + Send + Sync>,
}

/// A request from a driver to the scheduler actor.
pub(crate) enum Request {
    Call(Box<Call>),
    Stop { teardown: bool },
    StreamId(Promise<String>),
}

impl Driver {
    /// Sends an arbitrary call, filling in the framework ID.
    pub fn call(&self, call: Call) {
        (self.send)(Request::Call(Box::new(call)));
    }

    /// Accepts offers from one agent and applies the operations in order. Unused resources are declined with
    /// `filters`.
    pub fn accept(
        &self,
        offers: impl IntoIterator<Item = OfferId>,
        operations: Vec<Operation>,
        filters: Option<Filters>,
    ) {
        let offer_ids = offers.into_iter().collect();
        self.call(Call::accept(call::Accept { offer_ids, operations, filters }));
    }

    /// Accepts offers from one agent and launches tasks on them.
    pub fn launch(&self, offers: impl IntoIterator<Item = OfferId>, tasks: Vec<TaskInfo>) {
        self.accept(offers, vec![Operation::launch(operation::Launch { task_infos: tasks })], None);
    }

    /// Declines offers. Without filters, their resources are not offered to this framework again for five
    /// seconds.
    pub fn decline(&self, offers: impl IntoIterator<Item = OfferId>, filters: Option<Filters>) {
        let offer_ids = offers.into_iter().collect();
        self.call(Call::decline(call::Decline { offer_ids, filters }));
    }

    /// Clears the filters and resumes offers for these roles, or for all roles if `roles` is empty.
    pub fn revive(&self, roles: Vec<String>) {
        self.call(Call::revive(call::Revive { roles }));
    }

    /// Suppresses offers for these roles, or for all roles if `roles` is empty, until they are revived.
    pub fn suppress(&self, roles: Vec<String>) {
        self.call(Call::suppress(call::Suppress { roles }));
    }

    /// Kills a task. `kill_policy` overrides the task's own kill policy.
    pub fn kill(&self, task_id: TaskId, agent_id: Option<AgentId>, kill_policy: Option<KillPolicy>) {
        self.call(Call::kill(call::Kill { task_id, agent_id, kill_policy }));
    }

    /// Acknowledges a status update. Does nothing if the update has no UUID or agent ID, because it then
    /// needs no acknowledgment.
    pub fn acknowledge(&self, status: &TaskStatus) {
        if let (Some(agent_id), Some(uuid)) = (&status.agent_id, &status.uuid) {
            let (agent_id, task_id) = (agent_id.clone(), status.task_id.clone());
            self.call(Call::acknowledge(call::Acknowledge { agent_id, task_id, uuid: uuid.clone() }));
        }
    }

    /// Requests reconciliation of these tasks, or of all non-terminal tasks if `tasks` is empty.
    pub fn reconcile(&self, tasks: Vec<(TaskId, Option<AgentId>)>) {
        let tasks = tasks
            .into_iter()
            .map(|(task_id, agent_id)| call::reconcile::Task { task_id, agent_id })
            .collect();
        self.call(Call::reconcile(call::Reconcile { tasks }));
    }

    /// Acknowledges an operation status update. Does nothing if the status has no UUID or operation ID,
    /// because it then needs no acknowledgment.
    pub fn acknowledge_operation(&self, status: &OperationStatus) {
        if let (Some(operation_id), Some(uuid)) = (&status.operation_id, &status.uuid) {
            self.call(Call::acknowledge_operation_status(call::AcknowledgeOperationStatus {
                agent_id: status.agent_id.clone(),
                resource_provider_id: status.resource_provider_id.clone(),
                uuid: uuid.value.clone(),
                operation_id: operation_id.clone(),
            }));
        }
    }

    /// Requests reconciliation of these operations or, if `operations` is empty, of all unacknowledged
    /// operations that have an ID.
    pub fn reconcile_operations(&self, operations: Vec<(OperationId, Option<AgentId>)>) {
        let operations = operations.into_iter().map(|(operation_id, agent_id)| {
            call::reconcile_operations::Operation { operation_id, agent_id, resource_provider_id: None }
        });
        self.call(Call::reconcile_operations(call::ReconcileOperations { operations: operations.collect() }));
    }

    /// Sends a message to an executor. Delivery is best effort.
    pub fn message(&self, agent_id: AgentId, executor_id: ExecutorId, data: Vec<u8>) {
        self.call(Call::message(call::Message { agent_id, executor_id, data }));
    }

    /// Shuts down an executor and its tasks.
    pub fn shutdown_executor(&self, executor_id: ExecutorId, agent_id: AgentId) {
        self.call(Call::shutdown(call::Shutdown { executor_id, agent_id }));
    }

    /// Tears down the framework: the master kills its tasks, and its ID cannot be reused. The library stops
    /// once the master responds; [`Running::wait`] reports whether the teardown reached it.
    pub fn teardown(&self) {
        (self.send)(Request::Stop { teardown: true });
    }

    /// Disconnects without a teardown. The master keeps the framework until its failover timeout expires.
    pub fn stop(&self) {
        (self.send)(Request::Stop { teardown: false });
    }

    /// Replaces the framework's description, suppressed roles and offer constraints, also for later
    /// subscriptions. Requires a master that supports the API of Mesos 1.9.
    pub fn update_framework(&self, update: call::UpdateFramework) {
        self.call(Call::update_framework(update));
    }

    /// Returns the stream ID of the current subscription, if there is one.
    pub(crate) async fn stream_id(&self) -> Option<String> {
        let (promise, stream_id) = Promise::pair();
        (self.send)(Request::StreamId(promise));
        stream_id.await.ok()
    }
}

impl std::fmt::Debug for Driver {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Driver")
    }
}

/// A running framework, returned by [`start`](crate::start).
#[derive(Debug)]
pub struct Running {
    pub(crate) driver: Driver,
    pub(crate) ended: Future<Option<FrameworkId>>,
}

impl Running {
    /// Returns a driver, equivalent to the one passed to the scheduler's callbacks.
    pub fn driver(&self) -> Driver {
        self.driver.clone()
    }

    /// Waits until the framework stops, and returns its ID if it was assigned one.
    ///
    /// # Errors
    ///
    /// Fails with the message passed to [`Scheduler::error`](crate::Scheduler::error) after a fatal error, or
    /// with the cause if a [teardown](Driver::teardown) did not reach the master. Fails as abandoned if the
    /// node shut down.
    pub async fn wait(self) -> Result<Option<FrameworkId>, libprocess::FutureError> {
        self.ended.await
    }
}
