//! The health of a task can change while its agent is disconnected.
//!
//! An update or a migration must not stop it as broken before the agent has had time to report, because the master would
//! deliver the kill at the agent's return. Nor can it take the place of another task, or prove that the service is up.

use std::time::Duration;

use mesos_job_api::spec::Kind;
use stout::Time;

use super::pass::{Passes, Stage};
use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::{Job, Standing};
use crate::rollout::Progress;
use crate::step::Step;
use crate::task::Task;

/// The master announces neither a disconnection nor a reconnection.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

impl Task {
    fn may_become_healthy(&self) -> bool {
        !self.is_healthy() && !self.is_stopping()
    }

    /// Returns whether it may turn out to have been dead at the return of another task.
    fn is_contested(&self, inventory: &Inventory) -> bool {
        self.contested_at.is_some_and(|time| !inventory.shows_losses_before(Time::from_nanos(time)))
    }
}

impl Instance {
    /// Marks the tasks whose agents are disconnected. One that is not healthy gets the time of a lapse to recover.
    pub(crate) fn mark_unreported_tasks(&mut self, inventory: &Inventory, now: Time) {
        let has_several_tasks = self.has_several_tasks();
        for task in self.tasks_mut() {
            let is_contested = has_several_tasks && task.is_contested(inventory);
            if !is_contested && task.contested_at.is_some() {
                task.edit().contested_at = None;
            }
            let may_have_died =
                task.is_healthy() && (is_contested || inventory.is_catching_up(&task.agent, now));
            let is_withheld = !task.is_stopping() && inventory.may_withhold_updates(&task.agent);
            task.is_unreported = may_have_died || is_withheld;
            if task.is_unreported && !task.is_healthy() {
                task.unreported_at = Some(now);
            }
        }
    }

    pub(super) fn has_several_tasks(&self) -> bool {
        self.running_tasks().nth(1).is_some()
    }

    /// Returns whether it has a serving task on a connected agent.
    pub(crate) fn is_seen_serving(&self) -> bool {
        self.tasks.iter().any(|task| task.is_serving() && !task.is_unreported)
    }

    /// Returns whether its tasks were not healthy when their agents disconnected.
    pub(super) fn is_broken_unless_recovered(&self) -> bool {
        self.running_tasks().all(|task| task.is_unreported && !task.is_healthy())
    }
}

impl Job {
    /// Returns whether a change could stop one of the selected tasks without a successor, as broken or as a duplicate. It
    /// then needs to know which agents are connected.
    pub(crate) fn has_task_to_judge(&self, is_selected: impl Fn(&Task) -> bool) -> bool {
        let is_at_stake = |instance: &Instance| {
            let mut selected = instance.running_tasks().filter(|task| is_selected(task) && !task.is_evicted);
            selected.any(|task| !task.is_healthy() || instance.has_several_tasks())
        };
        self.spec().kind == Kind::Service && self.instances.values().any(is_at_stake)
    }

    /// Marks the tasks whose agents are disconnected. A system job replaces no task on such an agent.
    pub(super) fn mark_unreported_tasks(&mut self, inventory: &Inventory, step: &mut Step) {
        if self.spec().kind != Kind::Service {
            return;
        }
        for instance in self.instances.values_mut() {
            instance.mark_unreported_tasks(inventory, step.now);
        }
        if self.tasks().any(|task| task.contested_at.is_some()) && inventory.is_probe_due(step) {
            step.needs_agents = true;
        }
        if self.awaits_reconnection() || self.must_notice_disconnection(step.now) {
            inventory.poll(POLL_INTERVAL, step);
        }
        if step.is_subscribed && self.is_held_up_by_unreported_task() {
            self.progress = Progress::new(step.now);
        }
    }

    fn has_stand_in(&self) -> bool {
        let extent = self.extent();
        self.instances
            .iter()
            .any(|(key, it)| extent.standing(*key, it) == Standing::Surplus && it.has_running_task())
    }

    /// Returns whether a decision can depend on the return of an agent.
    fn awaits_reconnection(&self) -> bool {
        let is_replacing =
            |it: &Instance| it.is_updating || it.has_several_tasks() || !it.departures.is_empty();
        let is_changing = || {
            self.header.rollout.state.is_active()
                || self.has_stand_in()
                || self.instances.values().any(is_replacing)
        };
        let unreported = || self.tasks().filter(|task| task.is_unreported);
        unreported().next().is_some() && (unreported().any(|task| !task.is_healthy()) || is_changing())
    }

    /// Returns whether time alone is about to stop a task: an outdated one that has not recovered, or a stand-in.
    fn must_notice_disconnection(&self, now: Time) -> bool {
        let spec = self.spec();
        let is_recovering = |task: &Task| {
            let is_outdated = !task.is_current(self.header.current.revision);
            task.may_become_healthy() && is_outdated && task.works(spec.settling_time(), now)
        };
        let is_new = |task: &Task| task.is_healthy() && now < task.since + spec.update.healthy_for.0;
        self.tasks().any(is_recovering) || self.tasks().any(is_new) && self.has_stand_in()
    }

    /// Returns whether an old task may be waiting for a healthy one to be confirmed, which is no reason to time out. A new
    /// task that does not get healthy on a connected agent is one.
    fn is_held_up_by_unreported_task(&self) -> bool {
        let is_new = |task: &Task| task.is_current(self.header.current.revision);
        let is_in_doubt = |task: &Task| task.is_unreported && task.is_healthy();
        let is_waiting = |it: &Instance| {
            let is_successor = |task: &Task| is_in_doubt(task) && is_new(task);
            let may_need_room = it.pending_since().is_some() && it.is_seen_serving();
            may_need_room || it.has_several_tasks() && it.tasks.iter().any(is_successor)
        };
        let is_failing = |it: &Instance| match it.tasks.iter().find(|task| is_new(task)) {
            Some(task) => !task.is_healthy() && !task.is_unreported,
            None => it.is_updating && it.failures > 0,
        };
        self.tasks().any(is_in_doubt)
            && self.wanted_instances().any(is_waiting)
            && !self.wanted_instances().any(is_failing)
    }

    /// Replaces all broken instances at once if a rollout begins while only disconnected agents have working tasks.
    ///
    /// The others keep their turns and their fallback, because their agents may return in a moment.
    pub(super) fn repair_hidden_outage(&mut self, inventory: &Inventory, now: Time) {
        let is_due = std::mem::take(&mut self.has_new_turns) && self.spec().kind == Kind::Service;
        if !is_due || self.header.was_down {
            return;
        }
        let settling_time = self.spec().settling_time();
        let revision = self.header.current.revision;
        let is_up = |task: &Task| {
            task.is_known_to_work(settling_time, now) && !inventory.may_withhold_updates(&task.agent)
        };
        if self.header.history.is_empty() || self.tasks().any(is_up) {
            return;
        }
        let is_broken = |it: &Instance| {
            let works = it.tasks.iter().any(|task| task.works(settling_time, now));
            let is_current = it.tasks.iter().any(|task| task.is_current(revision));
            !is_current && (!works || it.is_broken_unless_recovered())
        };
        let broken: Vec<_> = self.updated().filter(|(_, it)| is_broken(it)).map(|(key, _)| key).collect();
        for key in broken {
            self.instances.get_or_add(key).begin_repair();
        }
    }

    /// Makes an instance wait for a regular turn if its old task turns out to be healthy before a successor has started.
    pub(super) fn end_needless_repairs(&mut self, passes: &Passes) {
        for (key, instance) in self.instances.iter_mut() {
            let has_recovered = instance.is_in_repair && instance.is_healthy();
            if has_recovered && passes.for_instance(*key).stage(instance) == Stage::Updating {
                instance.end_turn();
            }
        }
    }
}
