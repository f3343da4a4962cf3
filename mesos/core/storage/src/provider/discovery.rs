//! Periodic queries of the plugin's capacity and volumes.
//!
//! A round starts one query per profile and one for the volumes. Its results are applied together, because
//! each change of resources rescinds the agent's offers. Results that arrive after the round has timed out are
//! applied one by one. Operations continue during a round.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_resources::Resources;

use super::{Effect, Model, Phase, Query, QueryOutput, Timer};
use crate::disks::{Inventory, ReportedVolume, profile, size, volume_id};

/// How long a round waits for its slowest query.
const ROUND_TIMEOUT: Duration = Duration::from_secs(5);

/// The initial delay before repeating a round that left something unknown. It doubles each time, up to the
/// refresh interval.
const RETRY_DELAY: Duration = Duration::from_secs(5);

#[derive(Debug, Default)]
pub(super) struct Discovery {
    /// The number of the latest round, and whether it is still waiting for results.
    round: u64,
    is_collecting: bool,
    /// The value of [`Model::changes`] at the start of each query in flight, by profile. `None` is the query
    /// for the volumes.
    in_flight: BTreeMap<Option<String>, u64>,
    /// The volumes that were listed and are yet to be claimed.
    pub(super) listing: Option<Listing>,
    /// The results to apply. Each capacity comes with the value of [`Model::changes`] at the start of its query.
    pub(super) claimed: Option<Listing>,
    pools: BTreeMap<String, (u64, u64)>,
    /// Whether a result was missing or inexact, so that the next round should start early.
    pub(super) is_outdated: bool,
    /// The delay before the next round if it starts early, and the number of the timer that starts it.
    retry_delay: Option<Duration>,
    timer: u64,
}

/// The volumes that the plugin listed.
#[derive(Debug)]
pub(super) struct Listing {
    pub(super) volumes: Vec<ReportedVolume>,
    /// The value of [`Model::changes`] at the start of the query.
    changes: u64,
}

impl Model {
    pub(super) fn start_round(&mut self) {
        let discovery = &mut self.discovery;
        (discovery.round, discovery.is_collecting) = (discovery.round + 1, true);
        let capacity = |(name, profile): (&String, &crate::profiles::Profile)| {
            (Some(name.clone()), Query::Capacity(name.clone(), Box::new(profile.clone())))
        };
        for (key, query) in self.profiles.iter().map(capacity).chain([(None, Query::Volumes)]) {
            discovery.in_flight.entry(key).or_insert_with(|| {
                self.outbox.push(Effect::Query(query));
                self.changes
            });
        }
        self.outbox.push(Effect::After(ROUND_TIMEOUT, Timer::RoundTimeout(discovery.round)));
    }

    pub(super) fn refresh_due(&mut self, timer: u64) {
        if timer == self.discovery.timer && self.phase != Phase::Disconnected && !self.discovery.is_collecting
        {
            self.start_round();
        }
    }

    pub(super) fn round_timed_out(&mut self, round: u64) {
        if round == self.discovery.round && self.discovery.is_collecting {
            // The known volumes are claimed without waiting for the listing.
            self.ownership.is_due |= self.discovery.in_flight.contains_key(&None);
            self.discovery.is_collecting = false;
            self.commit_findings();
            self.schedule_round();
        }
    }

    pub(super) fn handle_query_result(&mut self, query: Query, output: Result<QueryOutput, String>) {
        let key = match query {
            Query::Volumes => None,
            Query::Capacity(name, _) => Some(name),
        };
        let Some(changes) = self.discovery.in_flight.remove(&key) else { return };
        self.discovery.is_outdated |= output.is_err();
        let Some(name) = key else {
            self.ownership.is_due = true;
            if let Ok(QueryOutput::Volumes(volumes)) = output {
                self.discovery.listing = Some(Listing { volumes, changes });
            }
            return;
        };
        let available = match output {
            Ok(QueryOutput::Capacity(bytes)) => bytes,
            Ok(QueryOutput::Unsupported) => {
                let volumes = self.stored.total.iter().filter(|disk| volume_id(disk).is_some());
                let used = volumes.filter(|disk| profile(disk) == Some(&name)).map(size).sum();
                self.settings.assumed_capacity.saturating_sub(used)
            }
            Ok(QueryOutput::Volumes(_)) | Err(_) => 0,
        };
        self.discovery.pools.insert(name, (available, changes));
    }

    /// Handles the master's response to the idle claims. The `foreign` volumes must not be offered.
    pub(super) fn handle_idle_claims(&mut self, mut listing: Option<Listing>, foreign: &BTreeSet<String>) {
        if !foreign.is_empty() {
            let pinned = self.pinned();
            let is_lost = |disk: &mesos_resources::Resource| {
                volume_id(disk).is_some_and(|id| foreign.contains(id))
                    && self.owner.is_unmodified(disk)
                    && !pinned.has(disk)
            };
            self.set_total(self.stored.total.filter(|disk| !is_lost(disk)));
            for listing in listing.iter_mut().chain(&mut self.discovery.claimed) {
                listing.volumes.retain(|volume| !foreign.contains(&volume.id));
            }
        }
        self.discovery.claimed = listing.or(self.discovery.claimed.take());
    }

    /// Applies the results of a round that is complete or has timed out.
    pub(super) fn apply_findings(&mut self) {
        let discovery = &self.discovery;
        let is_waiting =
            !discovery.in_flight.is_empty() || discovery.listing.is_some() || self.ownership.has_listing();
        if discovery.is_collecting && is_waiting {
            return;
        }
        let ends_round = std::mem::take(&mut self.discovery.is_collecting);
        self.commit_findings();
        if ends_round || self.discovery.is_outdated {
            self.schedule_round();
        }
        if self.phase == Phase::Recovering && self.ownership.is_established {
            (self.phase, self.needs_state_update) = (Phase::Ready, true);
        }
    }

    fn commit_findings(&mut self) {
        let (pools, listing) = (std::mem::take(&mut self.discovery.pools), self.discovery.claimed.take());
        if pools.is_empty() && listing.is_none() {
            return;
        }
        let (pinned, expected) = (self.pinned(), (pools.len(), listing.is_some()));
        let pools = pools.into_iter().filter(|(_, (_, changes))| *changes == self.changes);
        // A volume that is being created must not be mistaken for a pre-existing one.
        let listing = listing.filter(|listing| listing.changes == self.changes && !self.is_creating());
        let inventory = Inventory {
            pools: pools.map(|(name, (bytes, _))| (name, bytes)).collect(),
            volumes: listing.map(|listing| listing.volumes),
        };
        // It is unknown whether the capacity already reflects the pending work.
        self.discovery.is_outdated |=
            !pinned.is_empty() || (inventory.pools.len(), inventory.volumes.is_some()) != expected;
        self.set_total(self.owner.reconcile(&self.stored.total, &inventory, &pinned));
    }

    fn schedule_round(&mut self) {
        let (discovery, interval) = (&mut self.discovery, self.settings.refresh_interval);
        let early = discovery.retry_delay.map_or(RETRY_DELAY, |delay| delay * 2).min(interval);
        discovery.retry_delay = std::mem::take(&mut discovery.is_outdated).then_some(early);
        discovery.timer += 1;
        self.outbox
            .push(Effect::After(discovery.retry_delay.unwrap_or(interval), Timer::Refresh(discovery.timer)));
    }

    /// Changes the total resources other than through an operation.
    pub(super) fn set_total(&mut self, total: Resources) {
        if total != self.stored.total {
            (self.stored.total, self.needs_state_update) = (total, true);
            self.outbox.request_snapshot();
        }
    }
}
