//! Oversubscription: offering allocated but unused resources as revocable.

use mesos_api::v1::{ContainerId, task_status::Reason};
use mesos_resources::Resources;

use crate::Workload;
use crate::events::{Count, Effect, Termination};
use crate::model::ExecutorState;
use crate::workload::key_of;

impl Workload {
    /// Returns the total revocable resources, both allocated and available.
    pub fn oversubscribed(&self) -> Resources {
        self.oversubscribed.clone().unwrap_or_default()
    }

    /// Applies a new estimate. The total sent to the master includes allocated revocable resources, because
    /// tasks that the master does not know about yet may be in flight.
    pub(crate) fn oversubscribable(&mut self, resources: Resources, out: &mut Vec<Effect>) {
        let mut allocated = self.used().revocable();
        allocated.unallocate();
        let oversubscribed = resources.revocable() + allocated;
        if self.oversubscribed.as_ref() != Some(&oversubscribed) {
            self.oversubscribed = Some(oversubscribed);
            self.send_resource_update(out);
        }
    }

    /// Destroys an executor so that others get their guaranteed resources.
    pub(crate) fn preempt(&mut self, container: &ContainerId, out: &mut Vec<Effect>) {
        let Some((framework, executor)) = self.executor_in(&container.value) else { return };
        let (key, state) = (key_of(executor), self.gone_state(&framework.id()));
        let lives = |state| matches!(state, ExecutorState::Registering | ExecutorState::Running);
        let Some(executor) = self.run_mut(&key).filter(|executor| lives(executor.state)) else { return };
        executor.state = ExecutorState::Terminating;
        let message = "Container preempted by QoS correction".to_owned();
        executor.pending_termination =
            Some(Termination::by_agent(state, Reason::ContainerPreempted, message));
        out.push(Effect::Count(Count::ExecutorPreempted));
        out.push(Effect::Destroy(key.container));
    }
}
