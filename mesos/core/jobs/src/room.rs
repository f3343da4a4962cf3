//! Stops an old task before its successor starts, if the two cannot run together.
//!
//! The instance is then down for a while, so this happens only within `min_healthy`, and only if the successor is
//! known to fit into the place of the old task.

use std::sync::Arc;
use std::time::Duration;

use stout::Time;

use crate::fit::{Available, Request};
use crate::instance::Key;
use crate::job::Job;
use crate::placement::Placement;
use crate::shortage::Misfit;
use crate::spec::{Kind, Spec};
use crate::step::Step;
use crate::task::Task;

/// How long a successor waits for spare resources before the old task makes room for it.
const SURGE_TIMEOUT: Duration = Duration::from_secs(5);

/// The maximum age of the report that an agent without offers accepts tasks.
const AGENT_REPORT_AGE_MAX: Duration = Duration::from_secs(5);

/// Whether stopping an old task lets its successor start.
#[derive(Debug)]
enum Prospect {
    Helps,
    DoesNotHelp(Misfit),
    /// The agent is not offered, and may be full or closed to new tasks.
    NeedsInventory,
    /// Only an offer of the agent can show it.
    NeedsOffer,
}

/// An old task whose instance waits for an offer.
struct Blocker {
    key: Key,
    task: Task,
    pending_since: Time,
}

impl Job {
    /// Keeps other instances from the free resources that the successors of stopping tasks need.
    pub(crate) fn hold_room(&self, placement: &mut Placement<'_>, now: Time) {
        if self.has_made_room && !placement.offers.is_empty() {
            for blocker in self.blockers().iter().filter(|blocker| blocker.task.is_stopping()) {
                self.prospect(blocker, placement, now);
            }
        }
    }

    pub(crate) fn make_room(&mut self, placement: &mut Placement<'_>, step: &mut Step) {
        // Without a master there are no offers, which is no reason to stop a task.
        if !self.is_service() || !step.is_subscribed || step.is_holding || self.demand.is_empty() {
            return;
        }
        if self.awaits_digests(&self.header.current) {
            return;
        }
        let spec = Arc::clone(self.spec());
        let serving = self.wanted_instances().filter(|instance| instance.is_serving()).count() as u32;
        let mut spare = serving.saturating_sub(spec.min_healthy(self.count()));
        let last_recovery = self.tasks().filter(|task| task.is_healthy()).map(|task| task.since).max();
        for blocker in self.blockers().into_iter().filter(|blocker| !blocker.task.is_stopping()) {
            let is_exclusive = self.has_exclusive_task(blocker.key, &spec);
            let deadline = blocker.pending_since + if is_exclusive { Duration::ZERO } else { SURGE_TIMEOUT };
            step.wake_at(deadline);
            if step.now < deadline || spare == 0 {
                continue;
            }
            // Ask for all offers again when the wait ends, and whenever another instance has become spare.
            self.add_demand(&spec.role, deadline.max(last_recovery.unwrap_or(deadline)));
            match self.prospect(&blocker, placement, step.now) {
                Prospect::Helps => {
                    spare -= 1;
                    self.stop_blocker(&blocker, step);
                }
                Prospect::DoesNotHelp(misfit) => {
                    self.shortage.add(&blocker.task.agent, misfit);
                    placement.inventory.wake_at_expiry(step);
                }
                Prospect::NeedsInventory => step.needs_agents = true,
                Prospect::NeedsOffer => {}
            }
        }
    }

    /// Returns the old tasks that are stopping, or could be stopped.
    fn blockers(&self) -> Vec<Blocker> {
        let mut blockers = Vec::new();
        for (key, instance) in self.instances.iter() {
            let Some(pending_since) = instance.pending_since() else { continue };
            if self.volume_conflict(key.index, self.spec()).is_some() {
                continue;
            }
            // The agent of an evicted task takes no new one.
            if let [task] = &instance.tasks[..]
                && !task.is_evicted
                && (task.is_serving() || task.is_stopping())
            {
                blockers.push(Blocker { key: *key, task: task.clone(), pending_since });
            }
        }
        blockers
    }

    fn stop_blocker(&mut self, blocker: &Blocker, step: &mut Step) {
        let Some(instance) = self.instances.get_mut(&blocker.key) else { return };
        instance.stop(|_| true, step);
        self.has_made_room = true;
        step.log(format!("stopping task {} to make room for its successor", blocker.task.id));
        // The next pass sets the timer of its drain.
        step.repeat();
    }

    /// Decides whether the successor fits, and if so takes what it needs in addition from the agent's offer.
    fn prospect(&self, blocker: &Blocker, placement: &mut Placement<'_>, now: Time) -> Prospect {
        let Blocker { key, task, .. } = blocker;
        let spec = self.spec();
        if self.launch_failures.count(&task.agent) > 0 {
            return Prospect::DoesNotHelp(Misfit::LaunchesFail);
        }
        if !placement.inventory.knows_features(spec, blocker.pending_since, now) {
            return Prospect::NeedsInventory;
        }
        if let Err(misfit) = placement.inventory.check_features(&task.agent, &spec.required_features()) {
            return Prospect::DoesNotHelp(misfit);
        }
        if let Some(limit) = spec.placement.max_per_agent
            && self.tasks().filter(|other| other.agent == task.agent && !other.is_stopping()).count()
                > limit as usize
        {
            return Prospect::DoesNotHelp(Misfit::AgentLimit);
        }
        let request =
            Request { used: self.pin(key.index).map(|pin| &pin.used), ..Request::new(spec, key.index) };
        let Some(position) = placement.offers.position(&task.agent, &spec.role) else {
            return self.prospect_without_offer(blocker, &request, placement, now);
        };
        let offered = &mut placement.offers.agents[position];
        if offered.has_maintenance && !spec.is_stateful() && spec.kind != Kind::System {
            return Prospect::DoesNotHelp(Misfit::Maintenance);
        }
        match offered.attributes.group(spec).and_then(|_| offered.available.claim_in_place_of(task, &request))
        {
            Ok(()) => Prospect::Helps,
            Err(misfit) => Prospect::DoesNotHelp(misfit),
        }
    }

    /// A full agent is never offered, so the successor must fit into the resources of the old task alone.
    fn prospect_without_offer(
        &self,
        blocker: &Blocker,
        request: &Request<'_>,
        placement: &Placement<'_>,
        now: Time,
    ) -> Prospect {
        let Blocker { task, pending_since, .. } = blocker;
        let spec = request.spec;
        let old_spec = self.header.spec_of(task.revision);
        if old_spec.is_some_and(|old| old.role != spec.role) {
            return Prospect::NeedsOffer;
        }
        if let Err(misfit) = Available::default().claim_in_place_of(task, request) {
            return if self.shortage.on(&task.agent).is_none() {
                Prospect::DoesNotHelp(misfit)
            } else {
                Prospect::NeedsOffer
            };
        }
        let inventory = placement.inventory;
        if inventory.is_unsupported() {
            let has_same_placement = old_spec.is_some_and(|old| has_same_attributes(old, spec));
            return if has_same_placement { Prospect::Helps } else { Prospect::NeedsOffer };
        }
        if !inventory.is_current(*pending_since, now) {
            return Prospect::NeedsInventory;
        }
        let Some(agent) = inventory.agent(&task.agent).filter(|agent| agent.is_active) else {
            return Prospect::DoesNotHelp(Misfit::Inactive);
        };
        match agent.attributes.group(spec) {
            Err(misfit) => Prospect::DoesNotHelp(misfit),
            Ok(_) if inventory.is_older_than(AGENT_REPORT_AGE_MAX, now) => Prospect::NeedsInventory,
            Ok(_) => Prospect::Helps,
        }
    }
}

fn has_same_attributes(one: &Spec, other: &Spec) -> bool {
    one.placement.attributes == other.placement.attributes && one.placement.spread == other.placement.spread
}
