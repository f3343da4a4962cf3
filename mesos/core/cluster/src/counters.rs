//! Counters for the master's metrics.

use std::collections::BTreeMap;

use mesos_api::v1::FrameworkId;
use mesos_api::v1::TaskState;
use mesos_api::v1::task_status::{Reason, Source};

macro_rules! counters {
    ($($(#[$doc:meta])* $name:ident = $path:literal,)*) => {
        /// The model's counters, each of which has a metric path.
        #[derive(Clone, PartialEq, Eq, Debug, Default)]
        pub struct Counters {
            $($(#[$doc])* pub $name: u64,)*
            /// The number of terminal tasks, by state, source and reason.
            pub task_ends: BTreeMap<TaskEnd, u64>,
            /// The unreported changes in the number of tasks. Those of terminal states only grow.
            pub(crate) task_deltas: BTreeMap<FrameworkId, BTreeMap<TaskState, i64>>,
        }

        impl Counters {
            /// Returns the fixed counters with their metric paths.
            pub fn iter(&self) -> impl Iterator<Item = (&'static str, u64)> {
                [$(($path, self.$name),)*].into_iter()
            }
        }
    };
}

counters! {
    /// Messages that arrived before recovery or from an unknown sender.
    dropped_messages = "master/dropped_messages",
    /// Subscriptions without a framework ID.
    messages_register_framework = "master/messages_register_framework",
    /// Subscriptions with a framework ID.
    messages_reregister_framework = "master/messages_reregister_framework",
    /// TEARDOWN calls.
    messages_unregister_framework = "master/messages_unregister_framework",
    /// Framework deactivation messages.
    messages_deactivate_framework = "master/messages_deactivate_framework",
    /// KILL calls.
    messages_kill_task = "master/messages_kill_task",
    /// ACKNOWLEDGE calls.
    messages_status_update_acknowledgement = "master/messages_status_update_acknowledgement",
    /// REQUEST calls.
    messages_resource_request = "master/messages_resource_request",
    /// LAUNCH operations with tasks.
    messages_launch_tasks = "master/messages_launch_tasks",
    /// DECLINE calls, and LAUNCH operations without tasks.
    messages_decline_offers = "master/messages_decline_offers",
    /// REVIVE calls.
    messages_revive_offers = "master/messages_revive_offers",
    /// SUPPRESS calls.
    messages_suppress_offers = "master/messages_suppress_offers",
    /// RECONCILE calls.
    messages_reconcile_tasks = "master/messages_reconcile_tasks",
    /// RECONCILE_OPERATIONS calls.
    messages_reconcile_operations = "master/messages_reconcile_operations",
    /// ACKNOWLEDGE_OPERATION_STATUS calls.
    messages_operation_acknowledgement = "master/messages_operation_status_update_acknowledgement",
    /// Those calls that were valid.
    valid_operation_acknowledgements = "master/valid_operation_status_update_acknowledgements",
    /// Those calls that were dropped.
    invalid_operation_acknowledgements = "master/invalid_operation_status_update_acknowledgements",
    /// MESSAGE calls.
    messages_framework_to_executor = "master/messages_framework_to_executor",
    /// Messages from executors.
    messages_executor_to_framework = "master/messages_executor_to_framework",
    /// Agent registration messages.
    messages_register_slave = "master/messages_register_slave",
    /// Agent reregistration messages.
    messages_reregister_slave = "master/messages_reregister_slave",
    /// Agent unregistration messages.
    messages_unregister_slave = "master/messages_unregister_slave",
    /// Status updates from agents.
    messages_status_update = "master/messages_status_update",
    /// Executor exit messages.
    messages_exited_executor = "master/messages_exited_executor",
    /// Agent resource updates.
    messages_update_slave = "master/messages_update_slave",
    /// Messages to executors that were forwarded.
    valid_framework_to_executor_messages = "master/valid_framework_to_executor_messages",
    /// Messages to executors that were dropped.
    invalid_framework_to_executor_messages = "master/invalid_framework_to_executor_messages",
    /// Messages from executors that were forwarded.
    valid_executor_to_framework_messages = "master/valid_executor_to_framework_messages",
    /// Messages from executors that were dropped.
    invalid_executor_to_framework_messages = "master/invalid_executor_to_framework_messages",
    /// Status updates that were forwarded.
    valid_status_updates = "master/valid_status_updates",
    /// Status updates that were dropped.
    invalid_status_updates = "master/invalid_status_updates",
    /// Acknowledgements that were forwarded.
    valid_status_update_acknowledgements = "master/valid_status_update_acknowledgements",
    /// Acknowledgements that were dropped.
    invalid_status_update_acknowledgements = "master/invalid_status_update_acknowledgements",
    /// Tasks that reached TASK_FINISHED.
    tasks_finished = "master/tasks_finished",
    /// Tasks that reached TASK_FAILED.
    tasks_failed = "master/tasks_failed",
    /// Tasks that reached TASK_KILLED.
    tasks_killed = "master/tasks_killed",
    /// Tasks that reached TASK_LOST.
    tasks_lost = "master/tasks_lost",
    /// Tasks that reached TASK_ERROR.
    tasks_error = "master/tasks_error",
    /// Tasks that reached TASK_DROPPED.
    tasks_dropped = "master/tasks_dropped",
    /// Tasks that reached TASK_GONE.
    tasks_gone = "master/tasks_gone",
    /// Tasks that reached TASK_GONE_BY_OPERATOR.
    tasks_gone_by_operator = "master/tasks_gone_by_operator",
    /// Agents that did not reregister after a failover.
    recovery_slave_removals = "master/recovery_slave_removals",
    /// Agents that registered.
    slave_registrations = "master/slave_registrations",
    /// Agents that reregistered.
    slave_reregistrations = "master/slave_reregistrations",
    /// Agents that were removed.
    slave_removals = "master/slave_removals",
    /// Agents removed because they were unreachable.
    slave_removals_reason_unhealthy = "master/slave_removals/reason_unhealthy",
    /// Agents removed because they unregistered.
    slave_removals_reason_unregistered = "master/slave_removals/reason_unregistered",
    /// Agents removed because another agent registered at the same address.
    slave_removals_reason_registered = "master/slave_removals/reason_registered",
    /// Always zero.
    slave_shutdowns_scheduled = "master/slave_shutdowns_scheduled",
    /// Always zero.
    slave_shutdowns_completed = "master/slave_shutdowns_completed",
    /// Always zero.
    slave_shutdowns_canceled = "master/slave_shutdowns_canceled",
    /// Agents that were scheduled to be marked unreachable.
    slave_unreachable_scheduled = "master/slave_unreachable_scheduled",
    /// Agents that were marked unreachable.
    slave_unreachable_completed = "master/slave_unreachable_completed",
    /// Scheduled transitions to unreachable that were canceled.
    slave_unreachable_canceled = "master/slave_unreachable_canceled",
}

/// The state, source and reason of a task's terminal update.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct TaskEnd {
    state: i32,
    source: i32,
    reason: i32,
}

impl TaskEnd {
    /// Returns the metric path, such as `master/task_lost/source_master/reason_slave_removed`.
    #[must_use]
    pub fn path(&self) -> String {
        let state = TaskState::try_from(self.state).map_or("unknown", |state| state.as_str_name());
        // Metric paths use "slave" where the v1 names use "agent".
        let source = Source::try_from(self.source).map_or("unknown", |source| source.as_str_name());
        let reason = Reason::try_from(self.reason).map_or("unknown", |reason| reason.as_str_name());
        format!("master/{state}/{source}/{reason}").to_lowercase().replace("agent", "slave")
    }
}

impl Counters {
    pub(crate) fn count_terminal_reason(&mut self, state: TaskState, source: Source, reason: Reason) {
        let end = TaskEnd { state: state as i32, source: source as i32, reason: reason as i32 };
        *self.task_ends.entry(end).or_default() += 1;
    }

    /// Records that a task has entered (1) or left (-1) a state. Terminal states are counted separately.
    pub(crate) fn count_active_state(&mut self, framework: &FrameworkId, state: TaskState, delta: i64) {
        if !state.is_terminal() {
            self.add_task_delta(framework, state, delta);
        }
    }

    fn add_task_delta(&mut self, framework: &FrameworkId, state: TaskState, delta: i64) {
        let deltas = match self.task_deltas.get_mut(framework) {
            Some(deltas) => deltas,
            None => self.task_deltas.entry(framework.clone()).or_default(),
        };
        *deltas.entry(state).or_default() += delta;
    }

    pub(crate) fn count_terminal_state(&mut self, framework: &FrameworkId, state: TaskState) {
        self.add_task_delta(framework, state, 1);
        match state {
            TaskState::TaskFinished => self.tasks_finished += 1,
            TaskState::TaskFailed => self.tasks_failed += 1,
            TaskState::TaskKilled => self.tasks_killed += 1,
            TaskState::TaskLost => self.tasks_lost += 1,
            TaskState::TaskError => self.tasks_error += 1,
            TaskState::TaskDropped => self.tasks_dropped += 1,
            TaskState::TaskGone => self.tasks_gone += 1,
            TaskState::TaskGoneByOperator => self.tasks_gone_by_operator += 1,
            TaskState::TaskStaging
            | TaskState::TaskStarting
            | TaskState::TaskRunning
            | TaskState::TaskKilling
            | TaskState::TaskUnreachable
            | TaskState::TaskUnknown => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminal_task_metric_path_uses_v0_names() {
        let mut counters = Counters::default();
        counters.count_terminal_reason(TaskState::TaskLost, Source::Master, Reason::AgentRemoved);
        let paths: Vec<String> = counters.task_ends.keys().map(TaskEnd::path).collect();
        assert_eq!(paths, ["master/task_lost/source_master/reason_slave_removed"]);
    }

    #[test]
    fn paths_are_unique() {
        let counters = Counters::default();
        let mut paths: Vec<_> = counters.iter().map(|(path, _)| path).collect();
        paths.sort_unstable();
        let count = paths.len();
        paths.dedup();
        assert_eq!(paths.len(), count);
    }
}
