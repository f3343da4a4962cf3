//! Task counts by framework, agent and state.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_api::v1::{AgentId, FrameworkId, TaskState};
use mesos_cluster::Framework;

/// The tasks of a set of frameworks, counted per agent and per framework.
#[derive(Default)]
pub(super) struct Mapping<'a> {
    by_agent: BTreeMap<&'a str, TaskSummary<'a>>,
    by_framework: BTreeMap<&'a str, TaskSummary<'a>>,
}

/// The task counts of one agent or framework, and the frameworks or agents that those tasks involve.
#[derive(Default)]
struct TaskSummary<'a> {
    states: BTreeMap<TaskState, u64>,
    others: BTreeSet<&'a str>,
}

/// The states for which counts are reported.
const SHOWN: [TaskState; 10] = [
    TaskState::TaskStaging,
    TaskState::TaskStarting,
    TaskState::TaskRunning,
    TaskState::TaskKilling,
    TaskState::TaskFinished,
    TaskState::TaskKilled,
    TaskState::TaskFailed,
    TaskState::TaskLost,
    TaskState::TaskError,
    TaskState::TaskUnreachable,
];

impl<'a> Mapping<'a> {
    pub(super) fn of(frameworks: impl Iterator<Item = &'a Arc<Framework>>) -> Self {
        let mut mapping = Self::default();
        for framework in frameworks {
            for task in framework.pending_tasks.values() {
                mapping.add(&framework.id, &task.agent_id, TaskState::TaskStaging);
            }
            let inactive = framework.unreachable_tasks.values().chain(framework.completed_tasks.values());
            for task in framework.tasks.values().chain(inactive) {
                mapping.add(&framework.id, task.agent_id(), task.state());
            }
        }
        mapping
    }

    fn add(&mut self, framework: &'a FrameworkId, agent: &'a AgentId, state: TaskState) {
        self.by_agent.entry(&agent.value).or_default().add(&framework.value, state);
        self.by_framework.entry(&framework.value).or_default().add(&agent.value, state);
    }

    pub(super) fn states_on(&self, agent: &AgentId) -> BTreeMap<&'static str, u64> {
        states(self.by_agent.get(agent.value.as_str()))
    }

    pub(super) fn states_of(&self, framework: &FrameworkId) -> BTreeMap<&'static str, u64> {
        states(self.by_framework.get(framework.value.as_str()))
    }

    pub(super) fn frameworks_on(&self, agent: &AgentId) -> Vec<&'a str> {
        others(self.by_agent.get(agent.value.as_str()))
    }

    pub(super) fn agents_of(&self, framework: &FrameworkId) -> Vec<&'a str> {
        others(self.by_framework.get(framework.value.as_str()))
    }
}

impl<'a> TaskSummary<'a> {
    fn add(&mut self, other: &'a str, state: TaskState) {
        *self.states.entry(state).or_default() += 1;
        self.others.insert(other);
    }
}

/// Returns the number of tasks in each state.
fn states(side: Option<&TaskSummary<'_>>) -> BTreeMap<&'static str, u64> {
    let count = |state: TaskState| side.and_then(|side| side.states.get(&state)).copied().unwrap_or(0);
    SHOWN.into_iter().map(|state| (state.as_str_name(), count(state))).collect()
}

fn others<'a>(side: Option<&TaskSummary<'a>>) -> Vec<&'a str> {
    side.into_iter().flat_map(|side| &side.others).copied().collect()
}
