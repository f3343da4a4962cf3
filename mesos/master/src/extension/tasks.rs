//! The `LIST_TASKS` call, which filters and paginates tasks for clients that cannot load them all.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1::call::ListTasks;
use mesos_api::ext::v1::response::{self, Name, list_tasks::Count};
use mesos_api::v1::{AgentId, FrameworkId, Task};
use mesos_cluster::{Framework, Snapshot};

use crate::authorization::Visibility;

/// Returns the requested page of the tasks that the client may view.
pub(super) fn list(snapshot: &Snapshot, visibility: &Visibility, query: &ListTasks) -> response::ListTasks {
    let mut counts: BTreeMap<i32, u64> = BTreeMap::new();
    let mut listed: Vec<(f64, Cow<'_, Task>)> = Vec::new();
    for framework in snapshot.frameworks.values().chain(snapshot.completed_frameworks.values()) {
        if query.framework_id.as_ref().is_some_and(|id| *id != framework.id)
            || !visibility.framework(&framework.info)
        {
            continue;
        }
        for task in tasks(framework, visibility).filter(|task| matches_filters(task, query)) {
            *counts.entry(task.state).or_default() += 1;
            if query.states.is_empty() || query.states.contains(&task.state) {
                listed.push((start_time(&task), task));
            }
        }
    }
    if query.oldest_first() {
        listed.sort_by(|(a, _), (b, _)| a.total_cmp(b));
    } else {
        listed.sort_by(|(a, _), (b, _)| b.total_cmp(a));
    }
    let total = listed.len() as u64;
    let (offset, limit) = (as_count(query.offset()), as_count(query.limit()));
    let part = listed.into_iter().skip(offset).take(limit);
    let tasks: Vec<Task> = part.map(|(_, task)| task.into_owned()).collect();
    let agents: BTreeSet<&AgentId> = tasks.iter().map(|task| &task.agent_id).collect();
    let agents = agents.into_iter().filter_map(|id| {
        let name = snapshot.agents.get(id)?.info.hostname.clone();
        Some(Name { id: id.value.clone(), name })
    });
    response::ListTasks {
        total,
        counts: counts.into_iter().map(|(state, tasks)| Count { state, tasks }).collect(),
        frameworks: names(snapshot, tasks.iter().map(|task| &task.framework_id)),
        agents: agents.collect(),
        tasks,
    }
}

/// Returns the names of the given frameworks, without duplicates.
pub(super) fn names<'a>(snapshot: &Snapshot, ids: impl Iterator<Item = &'a FrameworkId>) -> Vec<Name> {
    let ids: BTreeSet<&FrameworkId> = ids.collect();
    let name = |id: &FrameworkId| {
        let framework = snapshot.frameworks.get(id).or_else(|| snapshot.completed_frameworks.get(id))?;
        Some(Name { id: id.value.clone(), name: framework.info.name.clone() })
    };
    ids.into_iter().filter_map(name).collect()
}

/// Returns the framework's visible tasks in any state.
fn tasks<'a>(
    framework: &'a Framework,
    visibility: &'a Visibility,
) -> impl Iterator<Item = Cow<'a, Task>> + 'a {
    let info = &framework.info;
    let pending = framework.pending_tasks.values().zip(framework.pending());
    let pending = pending.filter(move |(task, _)| visibility.pending_task(task, info));
    let launched = framework.tasks.values().chain(framework.unreachable_tasks.values());
    let launched = launched.chain(framework.completed_tasks.values());
    let launched = launched.filter(move |task| visibility.task(task, info));
    pending.map(|(_, task)| Cow::Owned(task)).chain(launched.map(|task| task.info()))
}

/// Returns whether a task matches every filter except the state filter.
fn matches_filters(task: &Task, query: &ListTasks) -> bool {
    query.agent_id.as_ref().is_none_or(|id| *id == task.agent_id)
        && query.task_id.as_ref().is_none_or(|id| *id == task.task_id)
        && query.search.as_ref().is_none_or(|text| {
            contains(&task.task_id.value, text.as_bytes()) || contains(&task.name, text.as_bytes())
        })
}

/// Returns whether `text` contains `part`, ignoring ASCII case.
fn contains(text: &str, part: &[u8]) -> bool {
    part.is_empty() || text.as_bytes().windows(part.len()).any(|window| window.eq_ignore_ascii_case(part))
}

/// Returns the time of a task's first status. A task without a status sorts as the newest.
fn start_time(task: &Task) -> f64 {
    task.statuses.first().and_then(|status| status.timestamp).unwrap_or(f64::INFINITY)
}

/// Converts to `usize`, saturating on overflow.
pub(super) fn as_count(number: u64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn substring_search_ignores_ascii_case() {
        for (text, part, found) in [
            ("Web.42", "web", true),
            ("Web.42", "B.4", true),
            ("Web.42", "", true),
            ("", "w", false),
            ("web", "web.42", false),
            ("Straße", "STRAßE", true),
        ] {
            assert_eq!(contains(text, part.as_bytes()), found, "{part:?} in {text:?}");
        }
    }
}
