//! What killing the tasks on some agents would do to the services.

use std::collections::BTreeSet;

use mesos_job_api::view::{DrainVerdict, InstanceState, Move, Status};
use stout::Time;

use crate::admission::Permission;
use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::scheduler::Scheduler;

impl Job {
    /// Marks the tasks on other agents as stopping if their migration can stop them at any moment.
    fn anticipate_stops(&self, status: &mut Status, agents: &[String]) {
        let leaving = self.tasks().filter(|task| task.is_evicted && self.must_run_alone(task, self.spec()));
        let leaving: BTreeSet<_> = leaving.map(|task| &task.id).collect();
        for row in status.instances.iter_mut().filter(|row| !row.is_on(agents)) {
            if row.task_id.as_ref().is_some_and(|id| leaving.contains(id)) {
                row.state = InstanceState::Stopping;
            }
        }
    }

    /// Marks the running tasks on other agents as unreachable if they may have died unseen.
    fn discount_unreported(&self, status: &mut Status, agents: &[String], inventory: &Inventory, now: Time) {
        // The agents are read before a verdict only for a job with a limit. Otherwise their list may be old.
        if !self.limits_drains() {
            return;
        }
        let is_in_doubt = |agent: &str| {
            inventory.predates_drain_check()
                || inventory.is_disconnected(agent)
                || inventory.is_catching_up(agent, now)
        };
        for row in status.instances.iter_mut().filter(|row| !row.is_on(agents)) {
            if row.state == InstanceState::Running && row.agent_id.as_deref().is_some_and(is_in_doubt) {
                row.state = InstanceState::Unreachable;
            }
        }
    }
}

impl Scheduler {
    /// Returns what killing the tasks on the agents with these IDs would do.
    pub fn drain_verdict(&self, agents: &[String], visible: Permission<'_>, now: Time) -> DrainVerdict {
        let drained: BTreeSet<_> = agents.iter().collect();
        let is_moving = |instance: &Instance| instance.departures.keys().any(|id| drained.contains(id));
        let mut verdict = DrainVerdict::default();
        for job in self.state.live_jobs() {
            let moving = job.wanted().filter(|(_, instance)| is_moving(instance));
            let indices: Vec<_> = moving.map(|(key, _)| key.index).collect();
            if indices.is_empty() && !job.tasks().any(|task| drained.contains(&task.agent)) {
                continue;
            }
            let Ok(mut status) = self.status(&job.spec().name, visible, now) else { continue };
            // The list of a large drain would be searched once for each instance.
            let used: BTreeSet<_> = status.instances.iter().filter_map(|row| row.agent_id.as_ref()).collect();
            let agents = &Vec::from_iter(used.intersection(&drained).copied().cloned());
            job.anticipate_stops(&mut status, agents);
            let is_certain = status.interruption(agents).is_some_and(|it| it.breaks_min_healthy);
            job.discount_unreported(&mut status, agents, &self.inventory, now);
            if job.limits_drains()
                && self.inventory.is_unsupported()
                && let Some(warning) = status.unverified_minimum(agents)
            {
                verdict.interruptions.push(warning);
            }
            if let Some(mut interruption) = status.interruption(agents) {
                if interruption.breaks_min_healthy && !is_certain {
                    interruption.is_in_doubt = true;
                    interruption.message += if self.inventory.predates_drain_check() {
                        " (no task counts until the master responds to the job server)"
                    } else {
                        " (a task on a disconnected agent counts again shortly after its return)"
                    };
                }
                verdict.interruptions.push(interruption);
            }
            verdict.effects.extend(status.drain_effect(agents));
            if !indices.is_empty() {
                let problem = status.first_problem();
                verdict.moves.push(Move {
                    job: status.summary.name,
                    instances: indices.len(),
                    indices,
                    problem,
                });
            }
        }
        verdict
    }
}
