//! The choice among the offered agents, for one version of a job.

use std::collections::{BTreeMap, BTreeSet};

use crate::fit::{Claim, Request};
use crate::header::Version;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::offers::Offers;
use crate::shortage::{Misfit, Shortage};

/// The agents that an instance may use.
#[derive(Debug)]
pub(crate) enum Target {
    /// The offer at this position, which has the instance's volumes, must get them, or is of a system job's agent.
    Required(usize),
    /// Any offer except those at these positions, which have volumes that the instance has released.
    AnyExcept(BTreeSet<usize>),
}

/// Whether an instance may wait for a better agent that is not offered at the moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Urgency {
    MayWait,
    Overdue,
}

/// A suitable agent. The order of the fields is the order of preference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    /// The job's consecutive launch failures on the agent.
    failures: u32,
    /// Whether its disk is nearly full.
    is_under_pressure: bool,
    /// The job's current tasks there.
    current: u32,
    /// All of its tasks there.
    total: u32,
    /// The position in [`Offers`].
    position: usize,
}

/// The candidates that share a value of the `spread` attribute.
#[derive(Default)]
struct Group {
    /// The job's current tasks in the group.
    current: u32,
    candidates: BTreeSet<Candidate>,
}

#[derive(Default)]
pub(super) struct Search {
    groups: Vec<Group>,
    /// The same candidates with the indexes of their groups, by position.
    by_position: BTreeMap<usize, (usize, Candidate)>,
    /// The positions of the agents that only instances with a volume there may use.
    in_maintenance: BTreeSet<usize>,
    /// Whether some known agents are not offered.
    is_partial: bool,
}

impl Search {
    pub(super) fn new(
        job: &Job,
        version: &Version,
        offers: &Offers,
        inventory: &Inventory,
        shortage: &mut Shortage,
    ) -> Self {
        if offers.is_empty() {
            return Self::default();
        }
        let mut groups = BTreeMap::<&str, Group>::new();
        let mut loads = BTreeMap::<&str, Candidate>::new();
        for task in job.tasks() {
            let load = loads.entry(&task.agent).or_default();
            load.total += 1;
            if task.is_current(version.revision) {
                load.current += 1;
                groups.entry(&task.group).or_default().current += 1;
            }
        }
        let mut in_maintenance = BTreeSet::new();
        let features = version.spec.required_features();
        for (position, offered) in offers.to_role(&version.spec.role) {
            let group = offered.attributes.group(&version.spec);
            let group = match group
                .and_then(|group| inventory.check_features(&offered.agent, &features).map(|()| group))
            {
                Ok(group) => group,
                Err(misfit) => {
                    shortage.add(&offered.agent, misfit);
                    continue;
                }
            };
            if offered.has_maintenance {
                in_maintenance.insert(position);
                shortage.add(&offered.agent, Misfit::Maintenance);
            } else {
                shortage.remove(&offered.agent);
            }
            let load = loads.get(&*offered.agent).copied().unwrap_or_default();
            let candidate = Candidate {
                failures: job.launch_failures.count(&offered.agent),
                is_under_pressure: inventory.conditions.is_under_pressure(&offered.agent),
                position,
                ..load
            };
            groups.entry(group).or_default().candidates.insert(candidate);
        }
        let is_partial = offers.are_partial(&version.spec.role);
        let groups: Vec<_> = groups.into_values().collect();
        let mut by_position = BTreeMap::new();
        for (index, group) in groups.iter().enumerate() {
            by_position
                .extend(group.candidates.iter().map(|candidate| (candidate.position, (index, *candidate))));
        }
        Self { groups, by_position, in_maintenance, is_partial }
    }

    /// Returns the least loaded agent of the least loaded group, and that group's index. Agents on which launches
    /// fail come last, and those under disk pressure just before them.
    fn best(&self, target: &Target) -> Option<(usize, Candidate)> {
        let stale = match target {
            Target::Required(position) => return self.by_position.get(position).copied(),
            Target::AnyExcept(stale) => stale,
        };
        let is_allowed = |candidate: &&Candidate| {
            !stale.contains(&candidate.position) && !self.in_maintenance.contains(&candidate.position)
        };
        let best_of_groups = self.groups.iter().enumerate().filter_map(|(index, group)| {
            let candidate = group.candidates.iter().find(is_allowed)?;
            Some((index, *candidate))
        });
        best_of_groups.min_by_key(|(index, candidate)| {
            (candidate.failures, candidate.is_under_pressure, self.groups[*index].current, *candidate)
        })
    }

    /// Claims resources in the instance's own room, or else on the best agent that has them. Returns its position.
    pub(super) fn claim(
        &mut self,
        offers: &mut Offers,
        request: &Request<'_>,
        target: &Target,
        urgency: Urgency,
        shortage: &mut Shortage,
    ) -> Option<(usize, Claim)> {
        if let (Some(room), Target::AnyExcept(stale)) = (request.room, target)
            && let Some(position) = offers.position(&room.agent, &request.spec.role)
            && !stale.contains(&position)
            && !self.in_maintenance.contains(&position)
            && self.by_position.get(&position).is_some_and(|(_, candidate)| candidate.failures == 0)
            && let Some(claimed) =
                self.claim_best(offers, request, &Target::Required(position), urgency, shortage)
        {
            return Some(claimed);
        }
        self.claim_best(offers, request, target, urgency, shortage)
    }

    fn claim_best(
        &mut self,
        offers: &mut Offers,
        request: &Request<'_>,
        target: &Target,
        urgency: Urgency,
        shortage: &mut Shortage,
    ) -> Option<(usize, Claim)> {
        let is_required = matches!(target, Target::Required(_));
        loop {
            let (index, candidate) = self.best(target)?;
            let is_ideal = candidate.current == 0 && candidate.failures == 0 && !candidate.is_under_pressure;
            if !is_ideal && !is_required && self.is_partial && urgency == Urgency::MayWait {
                return None;
            }
            let offered = &mut offers.agents[candidate.position];
            let claimed = match request.spec.placement.max_per_agent {
                Some(limit) if candidate.total >= limit => Err(Misfit::AgentLimit),
                _ => offered.claim(request),
            };
            let group = &mut self.groups[index];
            match claimed {
                Ok(claim) => {
                    let loaded =
                        Candidate { current: candidate.current + 1, total: candidate.total + 1, ..candidate };
                    group.candidates.remove(&candidate);
                    group.candidates.insert(loaded);
                    self.by_position.insert(candidate.position, (index, loaded));
                    group.current += 1;
                    return Some((candidate.position, claim));
                }
                // A missing volume does not rule out the agent for other instances.
                Err(misfit) if is_required => {
                    shortage.add(&offered.agent, misfit);
                    return None;
                }
                Err(misfit) => {
                    shortage.add(&offered.agent, misfit);
                    group.candidates.remove(&candidate);
                }
            }
        }
    }
}
