//! Stops an old task before its successor starts, if the two cannot run together.
//!
//! The instance is then down for a while, so this happens only within `min_healthy`, and only if the successor is
//! known to fit. `room` then keeps that place for it.

use std::sync::Arc;
use std::time::Duration;

use mesos_job_api::spec::{Kind, Spec};
use stout::Time;

use crate::amounts::Amounts;
use crate::events::StopReason;
use crate::fit::{Available, Request};
use crate::instance::{Instance, Key};
use crate::inventory::KnownAgent;
use crate::job::Job;
use crate::moves::Departure;
use crate::placement::Placement;
use crate::room::Room;
use crate::shortage::Misfit;
use crate::step::Step;
use crate::task::Task;
use crate::turns::PLACEMENT_TIME;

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
    /// The definition of its successor.
    spec: Arc<Spec>,
}

impl Job {
    /// Returns whether `update.stop_first` keeps a task from running beside its successor. The key of either version
    /// counts, because a rollback restores a version that may lack it.
    pub(crate) fn must_run_alone(&self, task: &Task, successor: &Spec) -> bool {
        let own = || self.header.versions().rfind(|version| version.revision == task.revision);
        successor.update.stop_first || own().is_some_and(|version| version.spec.update.stop_first)
    }

    pub(crate) fn make_room(&mut self, placement: &mut Placement<'_>, step: &mut Step) {
        // Without a master there are no offers, which is no reason to stop a task.
        if !self.is_service() || !step.is_subscribed || step.is_holding || self.demand.is_empty() {
            return;
        }
        let mut blockers = self.blockers();
        // Nor are there any for a role that the master has rejected.
        blockers.retain(|blocker| placement.subscription.has_role(&blocker.spec.role));
        // A task that has returned is about to free its resources, or to take over.
        blockers.retain(|blocker| {
            let mut tasks = self.instances.get(&blocker.key).into_iter().flat_map(Instance::all_tasks);
            !tasks.any(|task| placement.returning_tasks.contains_key(&task.id))
        });
        let must_wait =
            self.awaits_digests(&self.header.current) || self.is_paused_by_drain(placement.inventory);
        if blockers.is_empty() || must_wait {
            return;
        }
        let minimum = self.min_healthy(step.now);
        let mut serving =
            self.wanted_instances().filter(|instance| instance.is_seen_serving()).count() as u32;
        // Only one task starts until the tags are resolved, so a second stop would leave its instance waiting.
        let is_serial = self.header.lacks_digests(&self.header.current);
        let mut has_vacancy =
            self.wanted_instances().any(|it| it.is_updating && it.room.is_some() && !it.has_running_task());
        for blocker in blockers {
            let is_exclusive = self.has_exclusive_task(blocker.key, &blocker.spec);
            let deadline = blocker.pending_since + if is_exclusive { Duration::ZERO } else { SURGE_TIMEOUT };
            step.wake_at(deadline);
            let loss = u32::from(blocker.task.is_serving() && !blocker.task.is_unreported);
            let instance = self.instances.get_or_add(blocker.key);
            if step.now < deadline || serving < minimum + loss || is_serial && has_vacancy {
                instance.may_stop_since = None;
                continue;
            }
            // The new time asks for all offers again, because that of the old task's agent may have been declined.
            let since = instance.may_stop_since.filter(|since| *since >= deadline).unwrap_or(step.now);
            instance.may_stop_since = Some(since);
            self.add_demand(&blocker.spec.role, since);
            step.wake_at(since + PLACEMENT_TIME);
            if self.try_to_stop(&blocker, placement, step) {
                serving -= loss;
                has_vacancy = true;
            }
        }
    }

    /// The agents that have never had room for a system job do not count.
    fn min_healthy(&self, now: Time) -> u32 {
        let unplaced = match self.spec().kind {
            Kind::System => {
                self.wanted_instances().filter(|instance| instance.is_unplaced(now)).count() as u32
            }
            _ => 0,
        };
        let count = self.count() - unplaced;
        let has_exclusive_task = self.tasks().any(|task| self.must_run_alone(task, self.spec()));
        let most = if has_exclusive_task { count.saturating_sub(1) } else { count };
        self.spec().min_healthy(count).min(most)
    }

    /// Returns the old tasks that could be stopped.
    fn blockers(&self) -> Vec<Blocker> {
        let mut blockers = Vec::new();
        for (key, instance) in self.instances.iter() {
            let (Some(pending_since), [task]) = (instance.pending_since(), &instance.tasks[..]) else {
                continue;
            };
            let spec = &self.version_for(*key, instance).spec;
            // The agent of an evicted task takes no new one. If it is active again, a rollout may need that place.
            let is_in_the_way =
                !task.is_evicted || self.must_run_alone(task, spec) || self.header.rollout.state.is_active();
            let is_running = !task.is_stopping() && task.unconfirmed_since.is_none();
            // A repair stops only a task that is known to be broken, and does so without making room.
            let may_stop = is_running && !instance.is_in_repair;
            if is_in_the_way && may_stop && self.volume_conflict(key.index, spec).is_none() {
                blockers.push(Blocker {
                    key: *key,
                    task: task.clone(),
                    pending_since,
                    spec: Arc::clone(spec),
                });
            }
        }
        blockers
    }

    /// Returns whether the task was stopped.
    fn try_to_stop(&mut self, blocker: &Blocker, placement: &mut Placement<'_>, step: &mut Step) -> bool {
        let Blocker { key, task, spec, .. } = blocker;
        let (prospect, agent) = self.prospect(blocker, placement, step.now);
        // The task works, whatever went before, so a drain of its agent must not succeed until a successor does.
        let can_move = self.spec().kind == Kind::Service && task.volumes.is_empty();
        let is_awaited_by_drains = can_move && self.must_run_alone(task, spec);
        let healthy_for = self.spec().update.healthy_for.0;
        let instance = self.instances.get_or_add(*key);
        let has_seen_all_offers =
            instance.may_stop_since.is_some_and(|since| since + PLACEMENT_TIME <= step.now);
        let is_reactivated = task.is_evicted && placement.inventory.is_active(&task.agent);
        match prospect {
            Prospect::DoesNotHelp(Misfit::Inactive) if is_reactivated && has_seen_all_offers => {
                instance.tasks_mut().for_each(|task| task.edit().is_evicted = false);
                instance.renew_request();
                step.log(format!(
                    "task {} stays, because its agent is active and no other has room",
                    task.id
                ));
                step.repeat();
            }
            Prospect::Helps if instance.lacks_room => {
                // The update has gone on without it, so it waits for another turn.
                instance.end_turn();
                instance.renew_request();
                step.repeat();
            }
            Prospect::Helps => {
                instance.keep_room(Room::of_task(task));
                instance.keep_room(Room::of_spec(spec, &agent));
                instance.stop(|_| true, StopReason::MakesRoom, step);
                if instance.counts_as_healthy(task, healthy_for, step.now) {
                    instance.tasks_mut().for_each(|task| task.edit().makes_room = true);
                }
                if is_awaited_by_drains {
                    instance.record_departure(&task.agent, Departure::StopsFirst);
                }
                let awaited = placement.awaited.entry(spec.role.clone()).or_default();
                *awaited = *awaited + Amounts::of_spec(spec).beyond(Amounts::of_task(task));
                step.log(format!("stopping task {} to make room for its successor", task.id));
                // The next pass sets the timer of its drain.
                step.repeat();
                return true;
            }
            Prospect::DoesNotHelp(misfit) => {
                // An agent that stays without an offer is full.
                let is_certain =
                    placement.offers.position(&task.agent, &spec.role).is_some() || has_seen_all_offers;
                let lacks_room = spec.kind == Kind::System && misfit.is_lack_of_room() && is_certain;
                if lacks_room && task.is_healthy() && !instance.lacks_room {
                    instance.end_turn();
                    instance.lacks_room = true;
                    step.repeat();
                }
                if misfit.needs_polling() {
                    step.wake_at(step.now + AGENT_REPORT_AGE_MAX);
                }
                self.shortage.add(&task.agent, misfit);
                placement.inventory.wake_at_expiry(step);
            }
            Prospect::NeedsInventory => step.needs_agents = true,
            Prospect::NeedsOffer => {}
        }
        false
    }

    /// Decides whether the successor fits, and on which agent. If it does, it takes what it needs from that offer.
    fn prospect(&self, blocker: &Blocker, placement: &mut Placement<'_>, now: Time) -> (Prospect, String) {
        let Blocker { task, spec, .. } = blocker;
        if let Some(obstacle) = prospect_under_quota(blocker, placement, now) {
            return (obstacle, task.agent.clone());
        }
        let in_place = self.prospect_in_place(blocker, placement, now);
        let may_move = self.must_run_alone(task, spec) && !spec.is_bound_to_agents();
        if !may_move || !matches!(in_place, Prospect::DoesNotHelp(_) | Prospect::NeedsOffer) {
            return (in_place, task.agent.clone());
        }
        if let Some(obstacle) = prospect_of_kill(task, placement, now) {
            return (obstacle, task.agent.clone());
        }
        match self.claim_elsewhere(blocker, placement) {
            Some(agent) => (Prospect::Helps, agent),
            None => (in_place, task.agent.clone()),
        }
    }

    /// Returns why an agent must not get another task besides its present ones, or instead of one.
    fn check_agent(&self, agent: &str, blocker: &Blocker, placement: &Placement<'_>) -> Result<(), Misfit> {
        placement.inventory.conditions.check(agent)?;
        if self.launch_failures.count(agent) > 0 {
            return Err(Misfit::LaunchesFail);
        }
        placement.outages.check(&blocker.spec, agent)?;
        placement.inventory.check_features(agent, &blocker.spec.required_features())?;
        let is_other =
            |task: &&Task| task.agent == agent && !task.is_stopping() && task.id != blocker.task.id;
        let Some(limit) = blocker.spec.placement.max_per_agent else { return Ok(()) };
        let is_expected = |it: &&Instance| {
            !it.has_running_task() && it.room.as_ref().is_some_and(|room| room.agent == agent)
        };
        let others =
            self.tasks().filter(is_other).count() + self.instances.values().filter(is_expected).count();
        if others < limit as usize { Ok(()) } else { Err(Misfit::AgentLimit) }
    }

    fn claim_elsewhere(&self, blocker: &Blocker, placement: &mut Placement<'_>) -> Option<String> {
        let Blocker { key, task, spec, .. } = blocker;
        let offers = placement.offers.to_role(&spec.role);
        let suitable = offers.filter(|(_, it)| {
            it.agent != task.agent && !it.has_maintenance && it.attributes.group(spec).is_ok()
        });
        for position in suitable.map(|(position, _)| position).collect::<Vec<_>>() {
            let agent = placement.offers.agents[position].agent.clone();
            if self.check_agent(&agent, blocker, placement).is_ok()
                && placement.offers.agents[position].claim(&Request::new(spec, key.index)).is_ok()
            {
                return Some(agent);
            }
        }
        None
    }

    fn prospect_in_place(&self, blocker: &Blocker, placement: &mut Placement<'_>, now: Time) -> Prospect {
        let Blocker { key, task, spec, .. } = blocker;
        if task.is_evicted {
            return Prospect::DoesNotHelp(Misfit::Inactive);
        }
        if let Err(misfit) = self.check_agent(&task.agent, blocker, placement) {
            return Prospect::DoesNotHelp(misfit);
        }
        let position = placement.offers.position(&task.agent, &spec.role);
        let offered = position.map(|position| &placement.offers.agents[position]);
        if let Err(misfit) = self.check_pinned_volumes(spec, key.index, offered, placement.inventory) {
            return Prospect::DoesNotHelp(misfit);
        }
        let request = Request {
            used: self.pin(key.index).map(|pin| &pin.used),
            room: self.instances.get(key).and_then(|instance| instance.room.as_deref()),
            replaced: self.header.spec_of(task.revision).map(|spec| &**spec),
            ..Request::new(spec, key.index)
        };
        let Some(position) = position else {
            return self.prospect_without_offer(blocker, &request, placement, now);
        };
        let offered = &mut placement.offers.agents[position];
        if offered.has_maintenance && !spec.is_bound_to_agents() {
            return Prospect::DoesNotHelp(Misfit::Maintenance);
        }
        match offered
            .attributes
            .group(spec)
            .map(drop)
            .and_then(|()| offered.claim_in_place_of(task, &request))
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
        let Blocker { task, spec, .. } = blocker;
        let old_spec = self.header.spec_of(task.revision);
        if old_spec.is_some_and(|old| old.role != spec.role) {
            return Prospect::NeedsOffer;
        }
        if let Err(misfit) = Available::default().claim_in_place_of(task, request) {
            return match self.shortage.on(&task.agent) {
                None => Prospect::DoesNotHelp(misfit),
                Some(offered) if offered.is_lack_of_room() => Prospect::DoesNotHelp(offered.clone()),
                Some(_) => Prospect::NeedsOffer,
            };
        }
        let inventory = placement.inventory;
        if inventory.is_unsupported() {
            let has_same_placement = old_spec.is_some_and(|old| has_same_attributes(old, spec));
            return if has_same_placement { Prospect::Helps } else { Prospect::NeedsOffer };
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

/// Returns what keeps the successor from any agent. A role that is above its limit is not offered what it frees.
fn prospect_under_quota(blocker: &Blocker, placement: &Placement<'_>, now: Time) -> Option<Prospect> {
    let Blocker { task, spec, pending_since, .. } = blocker;
    let inventory = placement.inventory;
    let is_outdated = !inventory.quotas.is_empty() && inventory.is_older_than(AGENT_REPORT_AGE_MAX, now);
    let needs_inventory =
        !inventory.is_current(*pending_since, now) || is_outdated && !inventory.is_unsupported();
    let obstacle =
        if task.is_reserved { None } else { placement.quota_obstacle(spec, Amounts::of_task(task)) };
    match obstacle {
        // A new inventory would restart the offers for which another instance is waiting.
        Some(misfit) if !needs_inventory || !placement.awaited.is_empty() => {
            Some(Prospect::DoesNotHelp(misfit))
        }
        _ => needs_inventory.then_some(Prospect::NeedsInventory),
    }
}

/// Returns what keeps a task from being killed. It would leave discovery, and its successor would wait for its end.
fn prospect_of_kill(task: &Task, placement: &Placement<'_>, now: Time) -> Option<Prospect> {
    let inventory = placement.inventory;
    // The task of a deactivated agent moves only at the operator's request.
    let can_kill = |agent: &KnownAgent| agent.is_active || task.is_evicted && !agent.is_disconnected;
    if inventory.is_unsupported() {
        None
    } else if !inventory.agent(&task.agent).is_some_and(can_kill) {
        Some(Prospect::DoesNotHelp(Misfit::Inactive))
    } else {
        let is_needed = !placement.offers.is_empty() && inventory.is_older_than(AGENT_REPORT_AGE_MAX, now);
        is_needed.then_some(Prospect::NeedsInventory)
    }
}

fn has_same_attributes(one: &Spec, other: &Spec) -> bool {
    one.placement.attributes == other.placement.attributes && one.placement.spread == other.placement.spread
}
