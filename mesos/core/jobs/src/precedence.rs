//! Which waiting instances get an offer first: those of system jobs, and then by `priority`.
//!
//! An offer goes to one role. A job therefore earmarks what would suit it in the offers to any role, so that the jobs
//! of a lower rank decline it, and the master offers it again.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_job_api::spec::{Kind, Spec};
use stout::Time;

use crate::amounts::Amounts;
use crate::job::Job;
use crate::offers::{Offered, Offers};
use crate::placement::Placement;
use crate::scheduler::Scheduler;

/// The master may never offer the resources to the job's role, so an earmark lasts only this long, and then pauses.
const EARMARK_TIME: Duration = Duration::from_secs(10);
const EARMARK_PERIOD: Duration = Duration::from_secs(70);

/// How long it is remembered that the list of agents was requested for an agent that it lacks.
const UNLISTED_TIME: Duration = Duration::from_secs(60);

/// A higher one comes first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rank {
    is_system: bool,
    priority: i32,
}

/// The pending instances that could use an offer.
#[derive(Default)]
struct Waiting {
    /// How many can run on any agent.
    unbound: u32,
    /// How many can run on only one.
    by_agent: BTreeMap<String, u32>,
    /// What those whose old task stops first need on its agent, beyond what that task has.
    growth: BTreeMap<String, Amounts>,
}

impl Job {
    pub(crate) fn rank(&self) -> Rank {
        Rank { is_system: self.spec().kind == Kind::System, priority: self.spec().priority }
    }

    fn waiting(&self) -> Waiting {
        let mut waiting = Waiting::default();
        for (key, instance) in self.instances.iter().filter(|(_, it)| it.pending_since().is_some()) {
            if self.has_exclusive_task(*key, self.spec()) {
                for task in instance.running_tasks().filter(|_| self.spec().is_bound_to_agents()) {
                    let growth = Amounts::of_spec(self.spec()).beyond(Amounts::of_task(task));
                    waiting.growth.insert(task.agent.clone(), growth);
                }
                continue;
            }
            if instance.room.is_some() {
                continue;
            }
            match instance.agent.as_ref().or(self.pin(key.index).map(|pin| &pin.agent)) {
                Some(agent) => *waiting.by_agent.entry(agent.clone()).or_default() += 1,
                None => waiting.unbound += 1,
            }
        }
        waiting
    }

    /// Keeps the jobs that are placed after this one from the resources that its pending instances could use.
    pub(crate) fn earmark(&mut self, placement: &mut Placement<'_>, now: Time) {
        if self.demand.is_empty() {
            return;
        }
        // The job is not waiting for an offer then.
        let is_paused = self.awaits_digests(&self.header.current);
        self.earmarked_since.retain(|_, since| now < *since + EARMARK_PERIOD && !is_paused);
        let spec = &self.header.current.spec;
        let needs = Amounts::of_spec(spec);
        let features = spec.required_features();
        let mut waiting = self.waiting();
        for offered in &mut placement.offers.agents {
            let has_expired =
                self.earmarked_since.get(&offered.agent).is_some_and(|since| *since + EARMARK_TIME <= now);
            if has_expired
                || !suits(offered, spec)
                || placement.inventory.check_features(&offered.agent, &features).is_err()
            {
                continue;
            }
            let allowed = spec.placement.max_per_agent.map_or(u32::MAX, |limit| {
                limit.saturating_sub(self.tasks().filter(|task| task.agent == offered.agent).count() as u32)
            });
            let bound = waiting.by_agent.get(&offered.agent).copied().unwrap_or(0);
            let count = offered.earmark(needs, allowed.min(bound + waiting.unbound));
            waiting.unbound -= count.saturating_sub(bound);
            let growth = waiting.growth.get(&offered.agent).filter(|growth| !growth.is_zero());
            let can_grow = growth.is_some_and(|growth| offered.earmark(*growth, 1) > 0);
            if count > 0 || can_grow {
                self.earmarked_since.entry(offered.agent.clone()).or_insert(now);
            }
        }
    }
}

fn suits(offered: &Offered, spec: &Spec) -> bool {
    let has_ports = spec.ports.values().all(|port| port.host == 0 || offered.available.has_port(port.host));
    has_ports
        && offered.attributes.group(spec).is_ok()
        && (!offered.has_maintenance || spec.is_bound_to_agents())
}

impl Scheduler {
    /// Keeps all jobs from an agent that is new to a system job, until that has read the list of agents.
    pub(crate) fn withhold_unlisted_agents(&mut self, offers: &mut Offers, now: Time) {
        let inventory = &mut self.inventory;
        let system_jobs: Vec<_> =
            self.agenda.system_jobs.iter().filter_map(|name| self.state.job(name)).collect();
        self.unlisted_since
            .retain(|agent, since| now < *since + UNLISTED_TIME && !inventory.is_active(agent));
        for offered in &mut offers.agents {
            let is_wanted = system_jobs.iter().any(|job| offered.attributes.group(job.spec()).is_ok());
            if !is_wanted || inventory.is_active(&offered.agent) {
                continue;
            }
            let since = *self.unlisted_since.entry(offered.agent.clone()).or_insert(now);
            if !inventory.is_settled_since(since) {
                inventory.require_since(since);
                offered.earmark_all();
            }
        }
    }
}
