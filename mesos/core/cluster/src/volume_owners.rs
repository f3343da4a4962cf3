//! Cluster-wide ownership of CSI volumes, for storage systems that several agents can reach.
//!
//! An agent offers or publishes a volume only after the master has stored its claim. Claims outlive master
//! failovers and the absence of their agent. They end when the owner gives them up, when its agent is marked
//! gone, or when an operator releases them.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::ext::v1::volumes_claimed_message::Denial;
use mesos_api::ext::v1::{ClaimVolumesMessage, VolumeClaim, VolumeOwner, VolumesClaimedMessage};
use mesos_api::v1::AgentId;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_registry::Operation;

use crate::cluster::Cluster;
use crate::connection::{ConnectionId, RequestId};
use crate::effect::{OperatorError, ToAgent};
use crate::pending::Write;
use crate::step::Step;

/// The maximum number of claims per owner: a provider's own volumes, plus those that its plugin lists.
const CLAIMS_MAX: usize = 20_000;

/// The claims on each volume, by storage system and volume ID.
#[derive(Debug, Default)]
pub(crate) struct ClaimIndex(HashMap<String, HashMap<String, Vec<Holder>>>);

/// An owner's ID and its access to a volume.
type Holder = (Arc<str>, Access);

impl ClaimIndex {
    fn insert(&mut self, owner: &VolumeOwner) {
        let (volumes, id) = (self.0.entry(owner.backend.clone()).or_default(), Arc::from(owner.id.as_str()));
        for claim in &owner.claims {
            volumes.entry(claim.volume_id.clone()).or_default().push((Arc::clone(&id), claim.access()));
        }
    }

    fn remove(&mut self, owner: &VolumeOwner) {
        let Some(volumes) = self.0.get_mut(&owner.backend) else { return };
        for claim in &owner.claims {
            let Some(holders) = volumes.get_mut(&claim.volume_id) else { continue };
            holders.retain(|(id, _)| **id != owner.id);
            if holders.is_empty() {
                volumes.remove(&claim.volume_id);
            }
        }
        if volumes.is_empty() {
            self.0.remove(&owner.backend);
        }
    }

    fn holders(&self, backend: &str, volume: &str) -> &[Holder] {
        self.0.get(backend).and_then(|volumes| volumes.get(volume)).map_or(&[], Vec::as_slice)
    }
}

/// Returns whether another owner's claim rules out the wanted one.
fn blocks(held: Access, wanted: Access) -> bool {
    match (held, wanted) {
        (_, Access::Idle) => true,
        (Access::Idle, _)
        | (Access::Shared, Access::Shared | Access::SingleWriter)
        | (Access::SingleWriter, Access::Shared) => false,
        _ => true,
    }
}

/// Orders the kinds of access by how much they rule out. An unknown kind counts as exclusive.
fn strength(access: Access) -> u8 {
    match access {
        Access::Idle => 0,
        Access::Shared => 1,
        Access::SingleWriter => 2,
        Access::Exclusive | Access::Unknown => 3,
    }
}

/// Returns the strongest claim on each volume, ordered by volume ID.
fn strongest(mut claims: Vec<VolumeClaim>) -> Vec<VolumeClaim> {
    claims
        .sort_by(|a, b| a.volume_id.cmp(&b.volume_id).then(strength(b.access()).cmp(&strength(a.access()))));
    claims.dedup_by(|later, first| later.volume_id == first.volume_id);
    claims
}

/// The reason for denying a claim.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Obstacle<'a> {
    /// This owner has a conflicting claim.
    Owner(&'a str),
    /// This owner may have just created the volume.
    Creator(&'a str),
    /// The agent on this host uses the volume without a claim, because it runs an older version.
    Host(&'a str),
    Limit,
}

/// The outcome of a claim request.
#[derive(Default)]
struct Decision {
    granted: Vec<VolumeClaim>,
    denials: Vec<Denial>,
    /// The volumes whose `IDLE` claims are revoked, by their former owner.
    revoked: BTreeMap<String, BTreeSet<String>>,
}

impl Cluster {
    pub(crate) fn claim_volumes(
        &mut self,
        from: ConnectionId,
        message: ClaimVolumesMessage,
        cx: &mut Step<'_>,
    ) {
        let Some(agent) = self.agent_connections.get(&from).cloned() else {
            return cx.warn(format!("ignoring volume claims from {from}"));
        };
        let Some(mut owner) = message.owner else { return };
        let wanted = strongest(std::mem::take(&mut owner.claims));
        // A copied work directory gives two agents the same owner ID.
        let former = self.state.volume_owners.get(&owner.id).and_then(|stored| stored.agent_id.as_ref());
        if let Some(other) = former.filter(|id| **id != agent && self.connected_agent(id).is_some()) {
            let reason =
                format!("owner ID {} is in use by agent {other}, which is still connected", owner.id);
            cx.warn(format!("rejecting volume claims of agent {agent}: {reason}"));
            let response = VolumesClaimedMessage {
                request: message.request,
                denials: Vec::new(),
                rejection: Some(reason),
            };
            return cx.send(from, ToAgent::VolumesClaimed(response));
        }
        let Decision { granted, denials, revoked } = self.decide(&agent, &owner, wanted);
        owner.claims = granted;
        owner.hostname = self.agent(&agent).map(|agent| agent.info.hostname.clone());
        owner.agent_id = Some(agent.clone());
        let mut changed = vec![Arc::new(owner)];
        for (id, volumes) in revoked {
            let Some(former) = self.state.volume_owners.get(&id) else { continue };
            let mut former = VolumeOwner::clone(former);
            former.claims.retain(|claim| !volumes.contains(&claim.volume_id));
            changed.push(Arc::new(former));
        }
        let response = VolumesClaimedMessage { request: message.request, denials, rejection: None };
        self.store_volume_owners(changed, Write::VolumeClaims { agent, response }, cx);
    }

    fn decide(&self, agent: &AgentId, owner: &VolumeOwner, mut wanted: Vec<VolumeClaim>) -> Decision {
        let is_creator = |other: &&Arc<VolumeOwner>| {
            other.creating() && other.backend == owner.backend && other.id != owner.id
        };
        let creator = self.state.volume_owners.values().find(is_creator);
        let mut unclaimed = None;
        let (mut decision, mut denied) = (Decision::default(), BTreeMap::<_, Vec<String>>::new());
        let held = |claim: &VolumeClaim| {
            let mut holders = self.volume_claims.holders(&owner.backend, &claim.volume_id).iter();
            holders.find(|(id, _)| **id == owner.id).map(|(_, access)| *access)
        };
        // The limit denies new claims before existing ones, and weak claims before strong ones.
        wanted.sort_by_cached_key(|claim| Reverse((held(claim).is_some(), strength(claim.access()))));
        for claim in wanted {
            let (access, holders) =
                (claim.access(), self.volume_claims.holders(&owner.backend, &claim.volume_id));
            let others = || holders.iter().filter(|(id, _)| **id != owner.id);
            let obstacle = match others().find(|(_, held)| blocks(*held, access)) {
                Some((id, _)) => Some(Obstacle::Owner(id)),
                None if decision.granted.len() >= CLAIMS_MAX => Some(Obstacle::Limit),
                None if access != Access::Idle || !holders.is_empty() => None,
                None => creator.map(|creator| Obstacle::Creator(&creator.id)).or_else(|| {
                    let unclaimed = unclaimed.get_or_insert_with(|| self.volumes_used_without_claims(agent));
                    unclaimed.get(claim.volume_id.as_str()).copied().map(Obstacle::Host)
                }),
            };
            if let Some(obstacle) = obstacle {
                // The owner may be using the volume under the weaker claim that it failed to upgrade.
                if let Some(weaker) = held(&claim).filter(|held| strength(*held) < strength(access)) {
                    decision.granted.push(VolumeClaim { access: Some(weaker.into()), ..claim.clone() });
                }
                denied.entry(obstacle).or_default().push(claim.volume_id);
                continue;
            }
            for (id, _) in others().filter(|(_, held)| *held == Access::Idle) {
                decision.revoked.entry(id.to_string()).or_default().insert(claim.volume_id.clone());
            }
            decision.granted.push(claim);
        }
        // A fixed order lets the registry recognize a repeated request as unchanged.
        decision.granted.sort_unstable_by(|a, b| a.volume_id.cmp(&b.volume_id));
        decision.denials = denied.into_iter().map(|(obstacle, ids)| self.denial(obstacle, ids)).collect();
        decision
    }

    fn denial(&self, obstacle: Obstacle<'_>, volume_ids: Vec<String>) -> Denial {
        let describe = |id: &str| match self.state.volume_owners.get(id) {
            Some(owner) => format!("'{}' on {} (owner {id})", owner.name(), owner.hostname()),
            None => format!("owner {id}"),
        };
        let reason = match obstacle {
            Obstacle::Owner(id) => format!("claimed by {}", describe(id)),
            Obstacle::Creator(id) => format!("possibly just created by {}", describe(id)),
            Obstacle::Host(hostname) => format!("in use on {hostname}"),
            Obstacle::Limit => format!("over the limit of {CLAIMS_MAX} claims per owner"),
        };
        Denial { volume_ids, reason, temporary: Some(matches!(obstacle, Obstacle::Creator(_))) }
    }

    /// Returns the IDs and hosts of the volumes that frameworks use on other agents that have made no claims.
    fn volumes_used_without_claims(&self, requester: &AgentId) -> HashMap<&str, &str> {
        let owners = self.state.volume_owners.values();
        let claiming: BTreeSet<_> =
            owners.filter_map(|owner| owner.agent_id.as_ref()).chain([requester]).collect();
        let mut volumes = HashMap::new();
        for agent in self.state.agents.values() {
            if agent.resource_providers.is_empty() || claiming.contains(&agent.id) {
                continue;
            }
            let is_used = |disk: &&mesos_resources::Resource| {
                disk.is_reserved() || disk.disk_source() != Some(SourceType::Raw)
            };
            let ids = agent
                .total
                .iter()
                .filter(is_used)
                .filter_map(|disk| disk.disk()?.source.as_ref()?.id.as_deref());
            volumes.extend(ids.map(|id| (id, agent.info.hostname.as_str())));
        }
        volumes
    }

    /// Applies changes in memory at once, so that later claims see them, and then writes them.
    fn store_volume_owners(&mut self, owners: Vec<Arc<VolumeOwner>>, write: Write, cx: &mut Step<'_>) {
        owners.iter().for_each(|owner| self.set_volume_owner(owner));
        self.write(Operation::UpdateVolumeOwners(owners), write, cx);
    }

    pub(crate) fn set_volume_owner(&mut self, owner: &Arc<VolumeOwner>) {
        let previous = match owner.claims.is_empty() && !owner.creating() {
            true => self.state.volume_owners.remove(&owner.id),
            false => self.state.volume_owners.insert(owner.id.clone(), Arc::clone(owner)),
        };
        if previous.as_ref().is_some_and(|it| it.backend == owner.backend && it.claims == owner.claims) {
            return;
        }
        previous.iter().for_each(|previous| self.volume_claims.remove(previous));
        if !owner.claims.is_empty() {
            self.volume_claims.insert(owner);
        }
    }

    pub(crate) fn volume_claims_stored(
        &self,
        agent: &AgentId,
        response: VolumesClaimedMessage,
        cx: &mut Step<'_>,
    ) {
        // A disconnected agent repeats its request when it reregisters.
        if let Some(to) = self.connected_agent(agent) {
            cx.send(to, ToAgent::VolumesClaimed(response));
        }
    }

    /// Releases the claims of all agents that are marked gone.
    pub(crate) fn release_volumes_of_gone_agents(&mut self, cx: &mut Step<'_>) {
        let is_gone = |owner: &&Arc<VolumeOwner>| {
            owner.agent_id.as_ref().is_some_and(|agent| self.state.gone_agents.contains_key(agent))
        };
        let owners: Vec<_> = self.state.volume_owners.values().filter(is_gone).map(released).collect();
        if !owners.is_empty() {
            self.store_volume_owners(owners, Write::VolumeRelease(None), cx);
        }
    }

    pub(crate) fn release_volume_owner(&mut self, request: RequestId, id: &str, cx: &mut Step<'_>) {
        match self.state.volume_owners.get(id).map(released) {
            Some(owner) => self.store_volume_owners(vec![owner], Write::VolumeRelease(Some(request)), cx),
            None => self.reply(
                request,
                Err(OperatorError::NotFound(format!("Volume owner '{id}' not found"))),
                cx,
            ),
        }
    }
}

/// Returns an owner without its claims.
fn released(owner: &Arc<VolumeOwner>) -> Arc<VolumeOwner> {
    Arc::new(VolumeOwner { id: owner.id.clone(), backend: owner.backend.clone(), ..VolumeOwner::default() })
}
