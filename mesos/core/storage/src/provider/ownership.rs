//! The provider's claims on its volumes, which make it their only owner in the cluster.
//!
//! Other agents may list the same volumes. The provider therefore offers a listed volume only once the master
//! has granted an idle claim, and works on a volume only once it has an exclusive claim. A new volume is
//! visible to others before its ID is known here, so the provider creates one only while the master knows that
//! it is creating volumes and grants no new idle claims. That does not hold off external users, so even a
//! new volume needs its claim before it is used.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::ext::v1::VolumeClaim;
use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::ext::v1::volumes_claimed_message::Denial;

use super::discovery::Listing;
use super::work::Scope;
use super::{Effect, Model, Timer};
use crate::disks::volume_id;

/// How long after a job the claims are updated. A series of new volumes thus needs only two requests.
const CLAIM_DELAY: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct Ownership {
    /// The request that awaits the master's response.
    in_flight: Option<ClaimRequest>,
    /// Whether another request is needed.
    pub(super) is_due: bool,
    /// Whether the master has responded since the provider started.
    pub(super) is_established: bool,
    /// Whether a job finished less than [`CLAIM_DELAY`] ago.
    has_recent_job: bool,
    /// Whether the master knows that this provider is creating volumes.
    may_create: bool,
    /// The volumes that no other owner can get.
    exclusive: BTreeSet<String>,
    /// The volumes that were in use here but belong to another owner, with the reasons. They are not offered.
    pub(super) denied: BTreeMap<String, String>,
    /// The master's reasons for denying idle claims.
    pub(super) notes: Vec<String>,
}

#[derive(Debug)]
struct ClaimRequest {
    exclusive: BTreeSet<String>,
    creating: bool,
    /// The listing whose volumes are being claimed.
    listing: Option<Listing>,
}

impl Ownership {
    /// Returns whether a listing is waiting for the master's response.
    pub(super) fn has_listing(&self) -> bool {
        self.in_flight.as_ref().is_some_and(|request| request.listing.is_some())
    }
}

impl Model {
    /// Returns whether the provider may do work on these volumes, or `None` if it must first ask the master.
    pub(super) fn permission(&mut self, scope: &Scope) -> Option<Result<(), String>> {
        let Ownership { exclusive, denied, in_flight, may_create, .. } = &self.ownership;
        if let Some((id, reason)) = scope.volumes.iter().find_map(|id| denied.get_key_value(id)) {
            return Some(Err(format!("volume '{id}' is {reason}")));
        }
        // Work on a volume that the provider does not have fails without a claim.
        let exists = |id: &&String| self.stored.total.iter().any(|disk| volume_id(disk) == Some(id));
        let needs_claim = scope.volumes.difference(exclusive).any(|id| exists(&id));
        if !needs_claim && (*may_create || !scope.creates) {
            return Some(Ok(()));
        }
        // After a response, waiting work comes here again.
        self.ownership.is_due |= in_flight.is_none();
        None
    }

    pub(super) fn schedule_claim(&mut self) {
        self.ownership.has_recent_job = true;
        self.outbox.push(Effect::After(CLAIM_DELAY, Timer::Claim(self.changes)));
    }

    pub(super) fn claim_timer_expired(&mut self, changes: u64) {
        if changes == self.changes {
            (self.ownership.has_recent_job, self.ownership.is_due) = (false, true);
        }
    }

    pub(super) fn claim_if_due(&mut self) {
        if self.ownership.in_flight.is_some() || !std::mem::take(&mut self.ownership.is_due) {
            return;
        }
        let listing = self.discovery.listing.take();
        let busy: BTreeSet<&str> =
            self.scopes().flat_map(|scope| &scope.volumes).map(String::as_str).collect();
        let listed = listing.iter().chain(&self.discovery.claimed).flat_map(|listing| &listing.volumes);
        let mut wanted: BTreeMap<&str, Access> =
            listed.map(|volume| (volume.id.as_str(), Access::Idle)).collect();
        for disk in &self.stored.total {
            let Some(id) = volume_id(disk) else { continue };
            let is_idle = self.owner.is_unmodified(disk) && !busy.contains(id);
            wanted.insert(id, if is_idle { Access::Idle } else { Access::Exclusive });
        }
        let claim = |(id, access): (&&str, &Access)| VolumeClaim {
            volume_id: (*id).to_owned(),
            access: Some((*access).into()),
        };
        let claims = wanted.iter().map(claim).collect();
        let exclusive = wanted.into_iter().filter(|(_, access)| *access == Access::Exclusive);
        let exclusive: BTreeSet<String> = exclusive.map(|(id, _)| id.to_owned()).collect();
        let creating = self.is_creating() || self.ownership.may_create && self.ownership.has_recent_job;
        // Whatever this request gives up counts as lost from now on.
        self.ownership.may_create &= creating;
        self.ownership.exclusive.retain(|id| exclusive.contains(id));
        self.ownership.in_flight = Some(ClaimRequest { exclusive, creating, listing });
        self.outbox.push(Effect::Claim { claims, creating });
    }

    /// Returns whether a volume may exist whose ID the provider does not know yet.
    pub(super) fn is_creating(&self) -> bool {
        self.scopes().any(|scope| scope.creates)
    }

    pub(super) fn handle_claim_response(&mut self, denials: Vec<Denial>) {
        let Some(mut request) = self.ownership.in_flight.take() else { return };
        let (mut denied, mut foreign, mut notes) = (BTreeMap::new(), BTreeSet::new(), Vec::new());
        for denial in denials {
            self.discovery.is_outdated |= denial.temporary();
            let (used, idle): (Vec<_>, Vec<_>) =
                denial.volume_ids.into_iter().partition(|id| request.exclusive.remove(id));
            if let Some(first) = idle.first() {
                let more =
                    if idle.len() > 1 { format!(" and {} more", idle.len() - 1) } else { String::new() };
                notes.push(format!("not offering volume '{first}'{more}: {}", denial.reason));
            }
            denied.extend(used.into_iter().map(|id| (id, denial.reason.clone())));
            foreign.extend(idle);
        }
        let ownership = &mut self.ownership;
        for (id, reason) in denied.iter().filter(|(id, _)| !ownership.denied.contains_key(*id)) {
            self.outbox.push(Effect::Warn(format!("no longer offering volume '{id}': it is {reason}")));
        }
        if request.listing.is_some() && notes != ownership.notes {
            notes.iter().for_each(|note| self.outbox.push(Effect::Warn(note.clone())));
            ownership.notes = notes;
        }
        self.needs_state_update |= !denied.keys().eq(ownership.denied.keys());
        ownership.exclusive.append(&mut request.exclusive);
        ownership.exclusive.retain(|id| !denied.contains_key(id));
        (ownership.denied, ownership.may_create, ownership.is_established) = (denied, request.creating, true);
        self.handle_idle_claims(request.listing, &foreign);
    }
}
