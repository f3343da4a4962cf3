//! The `/tasks` document.

use std::sync::Arc;

use mesos_cluster::{Framework, Task};
use serde::ser::{Serialize, SerializeMap, Serializer};

use super::framework::TaskJson;
use super::selection::Selection;
use super::seq::Seq;
use crate::authorization::Visibility;
use crate::view::View;

/// The sort order: oldest or newest tasks first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Order {
    Ascending,
    Descending,
}

/// A page of the tasks of all frameworks, sorted by the time of their first status.
pub(crate) struct Tasks<'a> {
    pub(crate) view: &'a View,
    pub(crate) visibility: &'a Visibility,
    pub(crate) framework: Option<&'a str>,
    pub(crate) task: Option<&'a str>,
    pub(crate) order: Order,
    pub(crate) selection: Selection<'a>,
}

/// A task and the time of its first status.
struct TimestampedTask<'a> {
    time: Option<f64>,
    task: &'a Task,
}

impl<'a> TimestampedTask<'a> {
    fn new(task: &'a Arc<Task>) -> Self {
        Self { time: task.details().statuses.first().and_then(|status| status.timestamp), task }
    }
}

impl<'a> Tasks<'a> {
    /// Returns all requested and visible tasks, sorted.
    fn sorted(&self) -> Vec<&'a Task> {
        let snapshot = &self.view.snapshot;
        let mut tasks: Vec<TimestampedTask<'a>> = Vec::new();
        for framework in snapshot.frameworks.values().chain(snapshot.completed_frameworks.values()) {
            if self.framework.is_none_or(|id| id == framework.id.value)
                && self.visibility.framework(&framework.info)
            {
                self.add(framework, &mut tasks);
            }
        }
        // A task without a status sorts as the oldest.
        let compare = |a: &TimestampedTask<'_>, b: &TimestampedTask<'_>| match (a.time, b.time) {
            (Some(a), Some(b)) => a.total_cmp(&b),
            (a, b) => a.is_some().cmp(&b.is_some()),
        };
        match self.order {
            Order::Ascending => tasks.sort_by(compare),
            Order::Descending => tasks.sort_by(|a, b| compare(b, a)),
        }
        tasks.into_iter().map(|dated| dated.task).collect()
    }

    fn add(&self, framework: &'a Framework, tasks: &mut Vec<TimestampedTask<'a>>) {
        let is_wanted = |task: &&'a Arc<Task>| {
            self.task.is_none_or(|id| id == task.id().value) && self.visibility.task(task, &framework.info)
        };
        tasks.extend(framework.tasks.values().filter(is_wanted).map(TimestampedTask::new));
        tasks.extend(framework.unreachable_tasks.values().filter(is_wanted).map(TimestampedTask::new));
        tasks.extend(framework.completed_tasks.values().filter(is_wanted).map(TimestampedTask::new));
    }
}

impl Serialize for Tasks<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let tasks = self.sorted();
        let page = || self.selection.page(tasks.iter()).map(|task| self.selection.pick(TaskJson(task)));
        let mut map = serializer.serialize_map(Some(1))?;
        map.serialize_entry("tasks", &Seq(page))?;
        map.end()
    }
}
