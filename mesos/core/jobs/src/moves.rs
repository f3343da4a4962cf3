//! Moves the instances of a service off their agents, and records which have not arrived.
//!
//! A task can leave its agent before its successor is ready, so an empty agent does not prove that a move has succeeded.
//! Without `update.stop_first`, a drain waits only if the move leaves an instance down, and never for a job that was
//! already broken.

use std::time::Duration;

use mesos_job_api::RolloutState;
use mesos_job_api::spec::Kind;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::{Job, Standing};
use crate::service::CRASH_LOOP_FAILURES;
use crate::step::Step;
use crate::task::Task;

/// The master announces neither a reactivation nor a drain, so the agents are read this often while either would end a move.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Why a drain of an agent waits for an instance. A later variant waits longer, and replaces an earlier one.
///
/// The variants are part of the stored format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Departure {
    /// Its task there was healthy during the migration, or was still finishing its work after a rollout had stopped it.
    /// The wait ends when the instance has stayed healthy elsewhere, or when the operator reactivates or drains the agent.
    WasHealthy,
    /// `update.stop_first` stops its task there. The wait ends only when it has a ready task that may stay.
    StopsFirst,
}

impl Instance {
    pub(crate) fn record_departure(&mut self, agent: &str, departure: Departure) {
        if self.departures.get(agent) < Some(&departure) {
            self.edit().departures.insert(agent.to_owned(), departure);
        }
    }

    /// Returns whether one of its tasks is healthy, and not merely between two crashes.
    pub(crate) fn counts_as_healthy(&self, task: &Task, healthy_for: Duration, now: Time) -> bool {
        task.is_healthy() && self.failures < CRASH_LOOP_FAILURES || task.has_served_for(healthy_for, now)
    }

    fn has_arrived(&self, agent: &str, departure: Departure, healthy_for: Duration, now: Time) -> bool {
        let counts = |task: &Task| match departure {
            Departure::WasHealthy => !task.is_unreported && (!task.is_evicted || task.agent != agent),
            Departure::StopsFirst => !task.is_evicted,
        };
        self.tasks.iter().any(|task| counts(task) && task.has_served_for(healthy_for, now))
    }

    fn end_arrived_moves(&mut self, healthy_for: Duration, now: Time) {
        let arrived =
            self.departures.iter().filter(|(agent, it)| self.has_arrived(agent, **it, healthy_for, now));
        for agent in arrived.map(|(agent, _)| agent.clone()).collect::<Vec<_>>() {
            self.edit().departures.remove(&agent);
        }
    }

    /// Ends the moves whose agent no longer waits to be drained. That matters only once its healthy task is lost.
    fn end_abandoned_moves(&mut self, inventory: &Inventory, step: &mut Step) {
        let is_watched = |(agent, departure): &(&String, &Departure)| {
            let is_leaving = |task: &Task| task.agent == **agent && task.is_evicted && task.is_healthy();
            **departure == Departure::WasHealthy && !self.tasks.iter().any(is_leaving)
        };
        let watched: Vec<_> =
            self.departures.iter().filter(is_watched).map(|(agent, _)| agent.clone()).collect();
        if watched.is_empty() {
            self.watches_agents_since = None;
            return;
        }
        // An earlier list of agents may be from before the deactivation.
        let since = *self.watches_agents_since.get_or_insert(step.now);
        if inventory.is_current(since, step.now) {
            for agent in watched.iter().filter(|agent| !inventory.may_await_drain(agent)) {
                self.edit().departures.remove(agent);
            }
        }
        inventory.poll(POLL_INTERVAL, step);
        // A failed request does not wake the job.
        step.wake_at(step.now + POLL_INTERVAL);
    }
}

impl Job {
    /// Makes a service's tasks on the selected agents move, unless their volumes are there.
    pub(crate) fn evict(&mut self, is_selected: impl Fn(&str) -> bool, now: Time) {
        if self.spec().kind != Kind::Service {
            return;
        }
        let is_leaving = |task: &Task| is_selected(&task.agent) && task.volumes.is_empty();
        let mut leaving = Vec::new();
        for (key, instance) in self.instances.iter() {
            for task in instance.tasks.iter().filter(|task| is_leaving(task)) {
                leaving.push((*key, task.agent.clone(), self.departure_of(instance, task, now)));
            }
        }
        for (key, agent, departure) in leaving {
            let instance = self.instances.get_or_add(key);
            for task in instance.tasks_mut().filter(|task| is_leaving(task) && !task.is_evicted) {
                task.edit().is_evicted = true;
                self.due = now;
            }
            if let Some(departure) = departure {
                instance.record_departure(&agent, departure);
            }
        }
    }

    /// Returns why a drain waits for the instance of a task that must leave. A broken one must not hold up a drain.
    fn departure_of(&self, instance: &Instance, task: &Task, now: Time) -> Option<Departure> {
        let healthy_for = self.spec().update.healthy_for.0;
        let has_stopped_first = instance.departures.values().any(|it| *it == Departure::StopsFirst);
        if has_stopped_first || self.must_run_alone(task, self.spec()) {
            let is_awaited = has_stopped_first || self.may_have_worked(instance, now);
            return (is_awaited && !task.is_evicted).then_some(Departure::StopsFirst);
        }
        // A migration repeats its request, so this also covers a task that recovers later.
        let is_awaited = task.makes_room || instance.counts_as_healthy(task, healthy_for, now);
        is_awaited.then_some(Departure::WasHealthy)
    }

    fn may_have_worked(&self, instance: &Instance, now: Time) -> bool {
        let spec = self.spec();
        let is_repair = self.header.was_down && self.header.rollout.state != RolloutState::Succeeded;
        let works = instance.tasks.iter().any(|task| task.works(spec.settling_time(), now));
        let has_worked = works || instance.is_updating && !is_repair;
        let is_stable = instance.tasks.iter().any(|task| task.has_served_for(spec.update.healthy_for.0, now));
        is_stable || has_worked && instance.failures < CRASH_LOOP_FAILURES
    }

    /// Ends the moves that no drain has to wait for any more.
    pub(crate) fn finish_moves(&mut self, inventory: &Inventory, step: &mut Step) {
        let extent = self.extent();
        let healthy_for = self.spec().update.healthy_for.0;
        for (key, instance) in self.instances.iter_mut() {
            if !instance.departures.is_empty() && extent.standing(*key, instance) != Standing::Wanted {
                instance.edit().departures.clear();
            }
            if step.is_subscribed {
                instance.end_arrived_moves(healthy_for, step.now);
                instance.end_abandoned_moves(inventory, step);
            }
        }
    }
}
