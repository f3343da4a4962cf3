//! The jobs that wait for offers, and which of them must see the offers at hand.
//!
//! Each new job revives its role, so the master repeats the offers that all others have declined. A job that
//! only needs room on any suitable agent is therefore *parked* with the others that need the same. It sees an
//! offer only if that could hold an instance, or if it has not yet recorded why that agent is of no use.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_job_api::spec::{Kind, Spec};
use stout::Time;

use crate::amounts::Amounts;
use crate::job::Job;
use crate::offers::Offers;

type Names = BTreeSet<String>;

#[derive(Debug, Default)]
pub(crate) struct Demand {
    entries: BTreeMap<String, Entry>,
    /// When each job last needed all agents to be offered again to a role.
    by_role: BTreeMap<String, BTreeSet<(Time, String)>>,
    /// The jobs to which every offer and every list of agents can matter.
    attentive: Names,
    parked: BTreeMap<Needs, Group>,
    /// The parked jobs, numbered in the order in which they have last changed.
    by_ticket: BTreeMap<u64, String>,
    last_ticket: u64,
    /// For each agent and role: the jobs up to this ticket have seen an offer.
    shown: BTreeMap<(String, String), u64>,
}

#[derive(Debug)]
struct Entry {
    roles: BTreeMap<String, Time>,
    place: Option<Place>,
}

#[derive(Debug)]
struct Place {
    needs: Needs,
    ticket: u64,
}

/// What an offer must have at least, to be of use to an instance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Needs {
    amounts: Vec<i64>,
    attributes: BTreeMap<String, String>,
    spread: Option<String>,
}

#[derive(Debug)]
struct Group {
    /// The definition of one job that has had these needs.
    sample: Arc<Spec>,
    jobs: Names,
}

impl Needs {
    /// Returns `None` unless every pending instance is one of the current version that could start anywhere.
    fn of(job: &Job) -> Option<Self> {
        let spec = job.spec();
        if spec.kind == Kind::System || spec.is_stateful() {
            return None;
        }
        let mut pending = job.instances.iter().filter(|(_, instance)| instance.pending_since().is_some());
        let needs_only_room = pending.all(|(key, instance)| {
            let is_current = job.version_for(*key, instance).number == job.header.current.number;
            is_current && instance.tasks.is_empty() && instance.room.is_none() && instance.pin.is_none()
        });
        needs_only_room.then(|| Self {
            amounts: Amounts::of_spec(spec).iter().map(|(_, amount)| amount).collect(),
            attributes: spec.placement.attributes.clone(),
            spread: spec.placement.spread.clone(),
        })
    }
}

impl Group {
    /// Offers to other roles count too, because a job earmarks them.
    fn may_use(&self, offers: &Offers, free: &[Amounts]) -> bool {
        let needs = Amounts::of_spec(&self.sample);
        let mut agents = offers.agents.iter().zip(free);
        agents.any(|(offered, free)| free.covers(needs) && offered.attributes.group(&self.sample).is_ok())
    }
}

impl Demand {
    pub(crate) fn record(&mut self, name: &str, job: &Job) {
        let earlier = self.remove(name);
        if job.demand.is_empty() {
            return;
        }
        for (role, since) in &job.demand {
            self.by_role.entry(role.clone()).or_default().insert((*since, name.to_owned()));
        }
        let place = Needs::of(job).map(|needs| match earlier {
            Some(place) if place.needs == needs => place,
            _ => Place { needs, ticket: self.next_ticket() },
        });
        if let Some(Place { needs, ticket }) = &place {
            let new_group = || Group { sample: Arc::clone(job.spec()), jobs: Names::new() };
            self.parked.entry(needs.clone()).or_insert_with(new_group).jobs.insert(name.to_owned());
            self.by_ticket.insert(*ticket, name.to_owned());
        } else {
            self.attentive.insert(name.to_owned());
        }
        self.entries.insert(name.to_owned(), Entry { roles: job.demand.clone(), place });
    }

    pub(crate) fn forget(&mut self, name: &str) {
        self.remove(name);
    }

    fn remove(&mut self, name: &str) -> Option<Place> {
        let Entry { roles, place } = self.entries.remove(name)?;
        for (role, since) in roles {
            let Some(jobs) = self.by_role.get_mut(&role) else { continue };
            jobs.remove(&(since, name.to_owned()));
            if jobs.is_empty() {
                self.by_role.remove(&role);
            }
        }
        self.attentive.remove(name);
        let place = place?;
        self.by_ticket.remove(&place.ticket);
        if let Some(group) = self.parked.get_mut(&place.needs) {
            group.jobs.remove(name);
            if group.jobs.is_empty() {
                self.parked.remove(&place.needs);
            }
        }
        if self.parked.is_empty() {
            self.shown.clear();
        }
        Some(place)
    }

    fn next_ticket(&mut self) -> u64 {
        self.last_ticket += 1;
        self.last_ticket
    }

    /// Makes a job that may have changed see the next offer of each agent.
    pub(crate) fn renew(&mut self, name: &str) {
        let ticket = self.next_ticket();
        if let Some(place) = self.entries.get_mut(name).and_then(|entry| entry.place.as_mut()) {
            self.by_ticket.remove(&std::mem::replace(&mut place.ticket, ticket));
            self.by_ticket.insert(ticket, name.to_owned());
        }
    }

    /// Returns the jobs that must see these offers, and counts them as shown.
    pub(crate) fn audience(&mut self, offers: &Offers) -> Names {
        if offers.is_empty() {
            return Names::new();
        }
        let mut names = self.attentive.clone();
        if self.parked.is_empty() {
            return names;
        }
        let mut shown_to_all = self.last_ticket;
        for offered in &offers.agents {
            let earlier = self.shown.insert((offered.agent.clone(), offered.role.clone()), self.last_ticket);
            shown_to_all = shown_to_all.min(earlier.unwrap_or(0));
        }
        names.extend(self.by_ticket.range(shown_to_all + 1..).map(|(_, name)| name.clone()));
        let free: Vec<_> = offers.agents.iter().map(|offered| offered.available.amounts()).collect();
        for group in self.parked.values().filter(|group| group.may_use(offers, &free)) {
            names.extend(group.jobs.iter().cloned());
        }
        names
    }

    /// Returns the jobs that are not parked.
    pub(crate) fn attentive(&self) -> &Names {
        &self.attentive
    }

    /// Returns the roles with demand, and when one of their jobs last needed all agents to be offered again.
    pub(crate) fn latest_by_role(&self) -> BTreeMap<&String, Time> {
        self.by_role.iter().filter_map(|(role, jobs)| Some((role, jobs.last()?.0))).collect()
    }
}
