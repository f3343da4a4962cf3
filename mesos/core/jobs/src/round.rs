//! One round over the jobs that are due, or that wait for the offers at hand.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use stout::Time;

use crate::amounts::Amounts;
use crate::inventory::Scope;
use crate::job::Job;
use crate::offers::Offers;
use crate::placement::Placement;
use crate::scheduler::Scheduler;
use crate::state::Entry;
use crate::step::Step;

impl Scheduler {
    /// Returns the names of the jobs that it has advanced.
    pub(crate) fn advance_jobs(
        &mut self,
        offers: &mut Offers,
        entry: &mut Entry,
        step: &mut Step,
    ) -> Vec<String> {
        let mut names = self.agenda.due_by(step.now);
        for name in &names {
            self.agenda.demand.renew(name);
        }
        names.extend(self.agenda.demand.audience(offers));
        let mut names = Vec::from_iter(names);
        names.sort_by_cached_key(|name| Reverse(self.state.jobs.get(name).map(Job::rank)));
        let earliest = step.due;
        // All jobs claim their rooms before any uses an offer.
        for name in &names {
            self.plan_job(name, step);
        }
        let awaited = self.withhold_rooms(offers);
        if awaited != self.awaited_quota && !self.inventory.quotas.is_empty() {
            // Offers may have been declined to leave a quota to another instance.
            self.subscription.revive_again(|_| true);
        }
        self.awaited_quota.clone_from(&awaited);
        self.withhold_unlisted_agents(offers, step.now);
        self.launch_outages.expire(step.now);
        self.place_jobs(&names, offers, awaited, step);
        for name in &names {
            if let Some(job) = self.state.jobs.get_mut(name) {
                entry.add_changes(name, job);
                self.agenda.record(name, job);
            }
        }
        step.due = earliest;
        if names.iter().any(|name| self.agenda.awaiting_agents.contains(name)) {
            self.inventory.want(Scope::Agents);
        }
        names
    }

    /// Decides which instances of a job need a task, and which tasks stop.
    fn plan_job(&mut self, name: &str, step: &mut Step) {
        let hold = self.hold();
        let expects_late_tasks = self.expects_late_tasks();
        let is_scheduled = self.state.job(name).is_some_and(|job| job.spec().schedule.is_some());
        step.has_room_for_run = is_scheduled && self.has_room_for_scheduled_run(name);
        let Some(job) = self.state.jobs.get_mut(name) else { return };
        if expects_late_tasks {
            job.skip_runs_of_absent_agents(0, step.now);
        }
        step.due = Time::MAX;
        step.is_holding = hold.applies_to(job) || self.stranded.jobs.contains(name);
        step.author = job.header.author_of_active_change();
        step.needs_agents = !job.complete_addresses(&self.inventory);
        job.advance(&self.inventory, step);
        if is_scheduled {
            // The next schedule that is due must not count on the same room.
            self.agenda.usages.record(name, job);
        }
        if !step.is_holding {
            job.record_found_volumes(&self.inventory, step.now);
        }
        job.watch_quotas(&self.inventory, step);
        let rooms = job.review_rooms(&self.inventory, step);
        if rooms.is_empty() {
            self.held_rooms.remove(name);
        } else {
            self.held_rooms.insert(name.to_owned(), rooms);
        }
        job.due = step.due;
        if step.needs_agents {
            self.agenda.awaiting_agents.insert(name.to_owned());
        } else {
            self.agenda.awaiting_agents.remove(name);
        }
    }

    /// Returns what the instances of each role have given up, and are about to need again.
    fn withhold_rooms(&self, offers: &mut Offers) -> BTreeMap<String, Amounts> {
        let mut awaited = BTreeMap::<String, Amounts>::new();
        for held in self.held_rooms.values().flatten() {
            offers.withhold(&held.room);
            if let Some(role) = &held.awaiting_role {
                let sum = awaited.entry(role.clone()).or_default();
                *sum = *sum + held.room.amounts;
            }
        }
        awaited
    }

    /// `names` is in the order of the jobs' ranks.
    fn place_jobs(
        &mut self,
        names: &[String],
        offers: &mut Offers,
        awaited: BTreeMap<String, Amounts>,
        step: &mut Step,
    ) {
        let hold = self.hold();
        let rank = |name: &String| self.state.jobs.get(name).map(Job::rank);
        let ranks: Vec<_> = names.chunk_by(|one, other| rank(one) == rank(other)).collect();
        let mut placement = Placement {
            offers,
            inventory: &self.inventory,
            subscription: &self.subscription,
            outages: &self.launch_outages,
            returning_tasks: &self.returning_tasks,
            launches: &mut self.state.identity.launches,
            inherited_until: self.state.identity.inherited_until,
            principal: self.framework.principal.as_deref(),
            framework_id: self.state.identity.framework_id.as_deref(),
            awaited,
            charges: &mut self.quota_charges,
        };
        for (position, of_rank) in ranks.iter().enumerate() {
            for name in *of_rank {
                let Some(job) = self.state.jobs.get_mut(name) else { continue };
                step.due = job.due;
                step.is_holding = hold.applies_to(job) || self.stranded.jobs.contains(name);
                step.author = job.header.author_of_active_change();
                step.needs_agents = false;
                job.place(&mut placement, step);
                job.make_room(&mut placement, step);
                job.due = step.due;
                if step.needs_agents {
                    self.agenda.awaiting_agents.insert(name.clone());
                    self.roles_awaiting_agents.extend(job.demand.keys().cloned());
                }
            }
            if position + 1 == ranks.len() || placement.offers.is_empty() {
                continue;
            }
            for name in *of_rank {
                if let Some(job) = self.state.jobs.get_mut(name) {
                    job.earmark(&mut placement, step.now);
                }
            }
        }
    }
}
