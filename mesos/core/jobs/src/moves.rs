//! Moves the instances of a service off their agents, and records which have not arrived.
//!
//! A task that stops first leaves its agent before its successor starts, so an empty agent does not prove that.

use stout::Time;

use crate::job::{Job, Standing};
use crate::rollout::RolloutState;
use crate::service::CRASH_LOOP_FAILURES;
use crate::spec::Kind;
use crate::step::Step;
use crate::task::Task;

impl Job {
    /// Makes a service's tasks on the selected agents move, unless their volumes are there.
    pub(crate) fn evict(&mut self, is_selected: impl Fn(&str) -> bool, now: Time) {
        if self.spec().kind != Kind::Service {
            return;
        }
        let settling_time = self.spec().settling_time();
        let healthy_for = self.spec().update.healthy_for.0;
        let is_repair = self.header.was_down && self.header.rollout.state != RolloutState::Succeeded;
        for instance in self.instances.values_mut() {
            // An instance that was already broken must not hold up a drain.
            let works = instance.tasks.iter().any(|task| task.works(settling_time, now));
            let has_worked = works || instance.is_updating && !is_repair;
            let is_stable = instance.tasks.iter().any(|task| task.has_served_for(healthy_for, now));
            let is_moving = !instance.moving_from.is_empty();
            let is_awaited = is_stable || is_moving || has_worked && instance.failures < CRASH_LOOP_FAILURES;
            let mut agents = Vec::new();
            for task in instance.tasks_mut() {
                if is_selected(&task.agent) && task.volumes.is_empty() && !task.is_evicted {
                    task.edit().is_evicted = true;
                    agents.push(task.agent.clone());
                    self.due = now;
                }
            }
            if is_awaited && !agents.is_empty() {
                instance.edit().moving_from.extend(agents);
            }
        }
    }

    /// Ends the moves of the instances that have been healthy for `healthy_for`, or are no longer wanted.
    pub(crate) fn finish_moves(&mut self, step: &Step) {
        let extent = self.extent();
        let healthy_for = self.spec().update.healthy_for.0;
        let has_arrived = |task: &Task| {
            step.is_subscribed && !task.is_evicted && task.has_served_for(healthy_for, step.now)
        };
        for (key, instance) in self.instances.iter_mut().filter(|(_, it)| !it.moving_from.is_empty()) {
            if instance.tasks.iter().any(has_arrived) || extent.standing(*key, instance) != Standing::Wanted {
                instance.edit().moving_from.clear();
            }
        }
    }
}
