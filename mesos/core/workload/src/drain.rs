//! Draining: the master asks the agent to kill all of its tasks.
//!
//! The request is not checkpointed, because the master repeats it when the agent reregisters.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_api::internal::StatusUpdate;
use mesos_api::v1::{DrainConfig, FrameworkId, TaskId};
use stout::Time;

use crate::{Effect, Workload};

/// A drain in progress.
#[derive(Debug, Clone, PartialEq)]
pub struct Drain {
    /// The operator's settings.
    pub config: DrainConfig,
    /// When the agent first received the request.
    pub since: Time,
    /// The killed tasks that have not terminated.
    tasks: BTreeSet<(FrameworkId, TaskId)>,
}

impl Workload {
    /// Returns the drain, while any of its tasks is left.
    pub fn drain(&self) -> Option<&Drain> {
        let exists = |(id, task): &(FrameworkId, TaskId)| {
            self.framework(id).is_some_and(|it| it.has_task(&task.value))
        };
        self.drain.as_deref().filter(|drain| drain.tasks.iter().any(exists))
    }

    pub(crate) fn start_drain(&mut self, config: DrainConfig, now: Time, out: &mut Vec<Effect>) {
        let mut kills = Vec::new();
        for framework in self.frameworks.values() {
            let executors = || framework.executors.values();
            let waiting = framework.pending_tasks().chain(executors().flat_map(|it| &it.queued));
            kills.extend(waiting.map(|task| ((framework.id(), task.task_id.clone()), None)));
            let launched = executors().flat_map(|it| it.launched.values());
            kills.extend(launched.map(|task| ((framework.id(), task.task_id.clone()), task.kill_policy)));
        }
        let since = self.drain().map_or(now, |drain| drain.since);
        let tasks = kills.iter().map(|(key, _)| key.clone()).collect();
        self.drain = Some(Arc::new(Drain { config, since, tasks }));
        for (key, policy) in kills {
            // Killing a task that has not started also terminates the rest of its group.
            if self.drain.as_ref().is_some_and(|drain| drain.tasks.contains(&key)) {
                self.kill_task(&key.0, &key.1, config.kill_policy(policy), now, out);
            }
        }
    }

    /// Sets the reason in the status of a task that the drain has killed.
    pub(crate) fn record_drained(&mut self, update: &mut StatusUpdate) {
        let Some(drain) = &mut self.drain else { return };
        let key = (update.framework_id.clone(), update.status.task_id.clone());
        if drain.tasks.contains(&key) {
            update.status.attribute_kill_to_drain();
            if update.status.state().is_terminal() {
                Arc::make_mut(drain).tasks.remove(&key);
            }
        }
    }
}
