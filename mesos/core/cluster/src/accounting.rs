//! Resource accounting.
//!
//! Every task, executor, operation and offer is added and removed through this module, which keeps the used
//! and offered resources of agents and frameworks, the roles and the gauges consistent.

use std::sync::Arc;

use imbl::OrdMap;
use mesos_allocation::Input as Allocate;
use mesos_api::v1::{AgentId, ExecutorId, ExecutorInfo, Filters, FrameworkId, TaskId, TaskState};
use mesos_resources::Resources;

use crate::cluster::Cluster;
use crate::frameworks::framework::Framework;
use crate::operator::observation::Observation;
use crate::step::Step;
use crate::support::id_map::{IdMap, IdSet};
use crate::tasks::task::Task;

/// Adds resources to an entry of a per-framework map. Empty entries are never stored.
fn credit<K: AsRef<str> + Ord + Clone>(
    map: &mut IdMap<K, Resources>,
    key: impl Into<Arc<K>>,
    resources: &Resources,
) {
    if !resources.is_empty() {
        map.add(key, resources.clone());
    }
}

fn debit<K: AsRef<str> + Ord + Clone>(map: &mut IdMap<K, Resources>, key: &K, resources: &Resources) {
    if let Some(held) = map.get_mut(key) {
        *held -= resources;
        if held.is_empty() {
            map.remove(key);
        }
    }
}

/// Removes a value from a map of sets, and the set itself if it becomes empty.
fn take(map: &mut IdMap<FrameworkId, IdSet<TaskId>>, key: &FrameworkId, value: &TaskId) {
    if let Some(set) = map.get_mut(key) {
        set.remove(value);
        if set.is_empty() {
            map.remove(key);
        }
    }
}

/// Removes a value from a map of maps, and the inner map if it becomes empty.
pub(crate) fn take_entry<K: Ord + Clone, I: Ord + Clone, V: Clone>(
    map: &mut OrdMap<K, OrdMap<I, V>>,
    key: &K,
    inner: &I,
) -> Option<V> {
    let entries = map.get_mut(key)?;
    let value = entries.remove(inner);
    if entries.is_empty() {
        map.remove(key);
    }
    value
}

/// Returns the role that the resources are allocated to.
fn role_of(resources: &Resources) -> Option<&str> {
    resources.iter().find_map(|resource| resource.allocation_role())
}

/// A framework's usage of one agent.
#[derive(Clone, Debug)]
pub(crate) struct Presence {
    /// The number of tasks and executors.
    pub(crate) count: usize,
    /// The resources used by those tasks and executors, and by the framework's operations.
    pub(crate) used: Resources,
}

impl std::ops::AddAssign for Presence {
    fn add_assign(&mut self, more: Self) {
        self.count += more.count;
        self.used += &more.used;
    }
}

impl Framework {
    /// Counts another holder of a role's resources. The first holder adds the framework to the role.
    fn hold(&mut self, role: &str, roles: &mut OrdMap<String, OrdMap<FrameworkId, ()>>) {
        if let Some(holders) = self.holders.get_mut(role) {
            *holders += 1;
            return;
        }
        self.holders.insert(role.to_owned(), 1);
        roles.entry(role.to_owned()).or_default().insert(self.id.clone(), ());
    }

    fn add_presence(&mut self, agent: &AgentId) {
        self.on_agents.add(agent.clone(), Presence { count: 1, used: Resources::new() });
    }

    fn remove_presence(&mut self, agent: &AgentId) {
        self.reduce_presence(agent, |presence| presence.count = presence.count.saturating_sub(1));
    }

    fn reduce_presence(&mut self, agent: &AgentId, change: impl FnOnce(&mut Presence)) {
        if let Some(presence) = self.on_agents.get_mut(agent) {
            change(presence);
            if presence.count == 0 && presence.used.is_empty() {
                self.on_agents.remove(agent);
            }
        }
    }
}

impl Cluster {
    /// Returns resources to the allocator.
    pub(crate) fn recover_resources(
        &self,
        framework: &FrameworkId,
        agent: &AgentId,
        resources: Resources,
        filters: Option<Filters>,
        cx: &mut Step<'_>,
    ) {
        if !resources.is_empty() {
            cx.allocate(Allocate::RecoverResources {
                framework: framework.clone(),
                resources: vec![(agent.clone(), resources)],
                filters,
            });
        }
    }

    /// Counts resources as used by a framework on an agent.
    pub(crate) fn use_resources(&mut self, framework: &FrameworkId, agent: &AgentId, resources: &Resources) {
        if let Some(agent) = self.agent_mut(agent) {
            credit(&mut agent.used, framework.clone(), resources);
        }
        self.charge_framework(framework, agent, resources);
    }

    /// Charges a framework for resources that are already counted as used on the agent.
    pub(crate) fn charge_framework(
        &mut self,
        framework: &FrameworkId,
        agent: &AgentId,
        resources: &Resources,
    ) {
        let Some(role) = role_of(resources) else { return };
        let Some(entry) = self.state.frameworks.get_mut(framework).map(Arc::make_mut) else { return };
        entry.on_agents.add(agent.clone(), Presence { count: 0, used: resources.clone() });
        entry.hold(role, &mut self.state.roles);
    }

    /// Counts resources as no longer used. The caller must notify the allocator.
    pub(crate) fn free_resources(&mut self, framework: &FrameworkId, agent: &AgentId, resources: &Resources) {
        if let Some(agent) = self.agent_mut(agent) {
            debit(&mut agent.used, framework, resources);
        }
        let Some(role) = role_of(resources) else { return };
        let Some(entry) = self.framework_mut(framework) else { return };
        entry.reduce_presence(agent, |presence| presence.used -= resources);
        if let Some(holders) = entry.holders.get_mut(role) {
            *holders = holders.saturating_sub(1);
            if *holders == 0 {
                entry.holders.remove(role);
            }
        }
        self.untrack_role_if_unused(framework, role);
    }

    /// Adds a framework to the roles that it subscribes to.
    pub(crate) fn track_roles(&mut self, framework: &FrameworkId) {
        let Some(roles) = self.framework(framework).map(|framework| framework.roles.clone()) else { return };
        for role in roles {
            self.state.roles.entry(role).or_default().insert(framework.clone(), ());
        }
    }

    /// Removes a framework from a role if it neither subscribes to the role nor holds any of its resources.
    pub(crate) fn untrack_role_if_unused(&mut self, framework: &FrameworkId, role: &str) {
        let used = self
            .framework(framework)
            .is_some_and(|framework| framework.roles.contains(role) || framework.holders.contains_key(role));
        if !used {
            self.untrack_role(framework, role);
        }
    }

    pub(crate) fn untrack_role(&mut self, framework: &FrameworkId, role: &str) {
        if let Some(frameworks) = self.state.roles.get_mut(role) {
            frameworks.remove(framework);
            if frameworks.is_empty() {
                self.state.roles.remove(role);
            }
        }
    }

    /// Adds a task to its framework and its agent, both of which must exist.
    pub(crate) fn add_task(&mut self, task: Task, cx: &mut Step<'_>) {
        let framework = task.framework_id().clone();
        let agent = task.agent_id().clone();
        let id = task.id().clone();
        let task = Arc::new(task);
        let Some(entry) = self.framework_mut(&framework) else { return };
        entry.tasks.insert(id.clone(), Arc::clone(&task));
        entry.add_presence(&agent);
        let info = Arc::clone(&entry.info);
        if let Some(agent) = self.agent_mut(&agent) {
            agent.tasks.add(framework.clone(), IdSet::of(id));
        }
        if task.holds_resources() {
            self.use_resources(&framework, &agent, &task.resources);
        }
        self.state.tasks_by_state.add(task.state());
        self.counters.count_active_state(task.framework_id(), task.state(), 1);
        cx.observe(Observation::TaskAdded { task, framework: info });
    }

    /// Adds one framework's tasks as reported by their agent. The framework and the agent must exist.
    pub(crate) fn adopt_tasks(&mut self, tasks: &[Arc<Task>], cx: &mut Step<'_>) {
        let Some((framework_id, agent_id)) = tasks.first().map(|task| task.shared_owner_ids()) else {
            return;
        };
        let Some(framework) = self.state.frameworks.get_mut(&*framework_id).map(Arc::make_mut) else {
            return;
        };
        let mut ids = IdSet::with_capacity(tasks.len());
        let mut used = Resources::new();
        let mut duplicates = Vec::new();
        for task in tasks {
            let id = task.shared_id();
            framework.unreachable_tasks.remove(&id);
            if let Some(first) = framework.tasks.insert(Arc::clone(&id), Arc::clone(task)) {
                if *first.agent_id() != *agent_id {
                    duplicates.push((task.framework_id().clone(), task.id().clone()));
                }
                framework.tasks.insert(Arc::clone(&id), first);
                continue;
            }
            if task.holds_resources() {
                used += &task.resources;
                if let Some(role) = role_of(&task.resources) {
                    framework.hold(role, &mut self.state.roles);
                }
            }
            self.state.tasks_by_state.add(task.state());
            self.counters.count_active_state(task.framework_id(), task.state(), 1);
            ids.insert(id, ());
            if self.observes_reported_tasks {
                let (task, framework) = (Arc::clone(task), Arc::clone(&framework.info));
                cx.observe(Observation::TaskAdded { task, framework });
            }
        }
        if !ids.is_empty() {
            framework.on_agents.add(Arc::clone(&agent_id), Presence { count: ids.len(), used: used.clone() });
        }
        let Some(agent) = self.agent_mut(&agent_id) else { return };
        agent.duplicate_tasks.append(&mut duplicates);
        if !ids.is_empty() {
            credit(&mut agent.used, Arc::clone(&framework_id), &used);
            agent.tasks.add(framework_id, ids);
        }
    }

    /// Sets a task's latest state. Frees its resources on the first transition to a state that holds none.
    pub(crate) fn set_task_state(
        &mut self,
        framework: &FrameworkId,
        id: &TaskId,
        state: TaskState,
        cx: &mut Step<'_>,
    ) {
        let Some(task) = self.task_mut(framework, id) else { return };
        let before = task.state();
        let held = task.holds_resources();
        task.info_mut().state = state as i32;
        let freed = held && !task.holds_resources();
        let agent = task.agent_id().clone();
        let resources = if freed { task.resources.clone() } else { Resources::new() };
        self.state.tasks_by_state.remove(before);
        self.counters.count_active_state(framework, before, -1);
        self.state.tasks_by_state.add(state);
        self.counters.count_active_state(framework, state, 1);
        if freed {
            self.free_resources(framework, &agent, &resources);
            self.recover_resources(framework, &agent, resources, None, cx);
        }
    }

    /// Removes a task from its agent and its framework, and frees any resources that it still holds.
    pub(crate) fn take_task(
        &mut self,
        framework: &FrameworkId,
        id: &TaskId,
        cx: &mut Step<'_>,
    ) -> Option<Arc<Task>> {
        let entry = self.framework_mut(framework)?;
        let task = entry.tasks.remove(id)?;
        let agent = task.agent_id().clone();
        entry.remove_presence(&agent);
        if let Some(agent) = self.agent_mut(&agent) {
            take(&mut agent.tasks, framework, id);
            take(&mut agent.killed_tasks, framework, id);
        }
        if !self.operator_kills.is_empty() {
            self.operator_kills.remove(&(framework.clone(), id.clone()));
        }
        self.state.tasks_by_state.remove(task.state());
        self.counters.count_active_state(task.framework_id(), task.state(), -1);
        if task.holds_resources() {
            self.free_resources(framework, &agent, &task.resources);
            self.recover_resources(framework, &agent, task.resources.clone(), None, cx);
        }
        Some(task)
    }

    /// Moves a task to its framework's completed tasks.
    pub(crate) fn complete_task(&mut self, framework: &FrameworkId, id: &TaskId, cx: &mut Step<'_>) {
        if let Some(task) = self.take_task(framework, id, cx)
            && let Some(framework) = self.framework_mut(framework)
        {
            framework.completed_tasks.push(id.clone(), task);
        }
    }

    /// Moves a task to its framework's unreachable tasks.
    pub(crate) fn move_task_to_unreachable(
        &mut self,
        framework: &FrameworkId,
        id: &TaskId,
        cx: &mut Step<'_>,
    ) {
        if let Some(task) = self.take_task(framework, id, cx)
            && let Some(framework) = self.framework_mut(framework)
        {
            framework.unreachable_tasks.replace(id.clone(), task);
        }
    }

    /// Adds an executor to its agent and, if the framework is known, to its framework.
    pub(crate) fn add_executor(
        &mut self,
        framework: &FrameworkId,
        agent: &AgentId,
        executor: Arc<ExecutorInfo>,
        resources: &Resources,
    ) {
        let id = executor.executor_id.clone();
        if let Some(entry) = self.agent_mut(agent) {
            entry.executors.entry(framework.clone()).or_default().insert(id.clone(), Arc::clone(&executor));
        }
        self.adopt_executor(framework, agent, id, executor);
        self.use_resources(framework, agent, resources);
    }

    /// Adds an agent's executor to its framework.
    pub(crate) fn adopt_executor(
        &mut self,
        framework: &FrameworkId,
        agent: &AgentId,
        id: ExecutorId,
        executor: Arc<ExecutorInfo>,
    ) {
        if let Some(entry) = self.framework_mut(framework) {
            entry.executors.entry(agent.clone()).or_default().insert(id, executor);
            entry.add_presence(agent);
        }
    }

    /// Removes an executor from its agent and its framework, and frees its resources. Returns whether it
    /// existed.
    pub(crate) fn remove_executor(
        &mut self,
        framework: &FrameworkId,
        agent: &AgentId,
        executor: &ExecutorId,
        cx: &mut Step<'_>,
    ) -> bool {
        let Some(entry) = self.agent_mut(agent) else { return false };
        let Some(info) = take_entry(&mut entry.executors, framework, executor) else { return false };
        // The resources were validated when the executor was added.
        let resources = Resources::from_protos(info.resources.iter().cloned()).unwrap_or_default();
        if let Some(entry) = self.framework_mut(framework)
            && take_entry(&mut entry.executors, agent, executor).is_some()
        {
            entry.remove_presence(agent);
        }
        self.free_resources(framework, agent, &resources);
        self.recover_resources(framework, agent, resources, None, cx);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn resources(text: &str) -> Resources {
        Resources::parse(text, "*").unwrap()
    }

    #[test]
    fn empty_resource_entries_are_removed() {
        let mut map = IdMap::<&str, _>::default();
        credit(&mut map, "a", &resources("cpus:2"));
        credit(&mut map, "a", &resources("cpus:1"));
        credit(&mut map, "b", &Resources::new());
        debit(&mut map, &"a", &resources("cpus:1"));
        assert_eq!(map.get(&"a"), Some(&resources("cpus:2")));
        debit(&mut map, &"a", &resources("cpus:2"));
        assert!(map.is_empty());
    }

    #[test]
    fn empty_sets_and_maps_are_removed() {
        let mut sets = IdMap::default();
        sets.add(FrameworkId::from("f"), IdSet::of(TaskId::from("t")));
        take(&mut sets, &"f".into(), &"t".into());
        assert!(sets.is_empty());

        let mut maps: OrdMap<&str, OrdMap<i32, char>> = OrdMap::new();
        maps.entry("a").or_default().insert(1, 'x');
        assert_eq!(take_entry(&mut maps, &"a", &2), None);
        assert_eq!(take_entry(&mut maps, &"a", &1), Some('x'));
        assert!(maps.is_empty());
    }
}
