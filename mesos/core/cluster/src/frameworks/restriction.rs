//! The part of a shared framework that one team may see.

use std::sync::Arc;

use mesos_api::v1::{FrameworkInfo, Resource};

use super::framework::Framework;
use crate::accounting::Presence;
use crate::support::id_map::IdMap;
use crate::tasks::task::Task;

impl Framework {
    /// Returns a copy for display, with only the tasks, offers and resources of some roles.
    #[must_use]
    pub fn restricted(&self, shows: &dyn Fn(&str) -> bool) -> Self {
        let shows_task = |task: &Arc<Task>| task.role().is_some_and(shows);
        let shows_resource =
            |resource: &Resource| resource.allocation_info.as_ref().is_some_and(|it| shows(it.role()));
        let mut copy = self.clone();
        copy.info = Arc::new(FrameworkInfo {
            roles: self.info.roles.iter().filter(|role| shows(role)).cloned().collect(),
            ..FrameworkInfo::clone(&self.info)
        });
        copy.roles.retain(|role| shows(role));
        copy.offer_constraints = None;
        copy.offers = self.offers.clone().into_iter().filter(|(_, offer)| shows(&offer.role)).collect();
        let pending = self.pending_tasks.clone().into_iter();
        copy.pending_tasks = pending.filter(|(_, task)| task.resources.iter().any(shows_resource)).collect();
        for (id, _) in self.tasks.iter().filter(|(_, task)| !shows_task(task)) {
            copy.tasks.remove(id);
        }
        copy.unreachable_tasks = self.unreachable_tasks.filtered(shows_task);
        copy.completed_tasks = self.completed_tasks.filtered(shows_task);
        copy.on_agents = IdMap::default();
        for (agent, presence) in self.on_agents.iter() {
            let used = presence.used.filter(|resource| resource.allocation_role().is_some_and(shows));
            if !used.is_empty() {
                copy.on_agents.insert(agent.clone(), Presence { used, count: presence.count });
            }
        }
        copy
    }
}
