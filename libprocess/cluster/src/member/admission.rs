//! How a node enters the cluster under a new lease: it publishes its profile, proves that it is reachable, and only
//! then becomes a member.

use std::collections::BTreeMap;
use std::time::Duration;

use libprocess::Time;
use tracing::{debug, warn};

use super::writer::{Change, Writer};
use super::{Term, reachability};
use crate::Error;
use crate::shared::{Phase, Shared};
use crate::store::StoreError;
use crate::view::{Keying, Peer, Profile, Role, View, member_entry_name, node_entry_name};

/// The least delay after a proof has failed. It doubles each time.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(10);

/// A member whose lease has lasted for this many of its TTLs has not crashed.
const TTLS_UNTIL_ALIVE: u32 = 2;

pub(super) struct Admission<'a> {
    shared: &'a Shared,
    term: &'a Term,
    profile: Profile,
    stage: Stage,
}

enum Stage {
    Unpublished,
    Candidate(Attempts),
    /// It has been reached, and is creating its `member` entry.
    Proven,
    Admitted,
}

/// The proofs that have failed.
#[derive(Default)]
struct Attempts {
    /// Since when each witness has been tried, by lease.
    since: BTreeMap<u64, Time>,
    delay: Duration,
    is_reported: bool,
}

impl Attempts {
    /// Notes a failure, and returns whether one of the witnesses is certainly running.
    fn note_failure(&mut self, witnesses: &[&Peer], now: Time) -> bool {
        let since = |witness: &Peer| self.since.get(&witness.lease).copied().unwrap_or(now);
        let is_conclusive = witnesses
            .iter()
            .any(|witness| now - since(witness) > witness.profile.lease_ttl.saturating_mul(TTLS_UNTIL_ALIVE));
        self.since = witnesses.iter().map(|witness| (witness.lease, since(witness))).collect();
        is_conclusive
    }
}

impl<'a> Admission<'a> {
    pub(super) fn new(shared: &'a Shared, term: &'a Term) -> Self {
        let keying = |is_singleton| if is_singleton { Keying::Singleton } else { Keying::Keyed };
        let kinds = shared.kinds.read();
        let profile = Profile {
            role: shared.settings.role,
            shards: shared.settings.shards,
            lease_ttl: term.lease.ttl(),
            kinds: kinds.iter().map(|(name, kind)| (name.clone(), keying(kind.is_singleton()))).collect(),
            state_store: shared.state_store_id.get().cloned(),
        };
        Self { shared, term, profile, stage: Stage::Unpublished }
    }

    pub(super) fn is_admitted(&self) -> bool {
        matches!(self.stage, Stage::Admitted)
    }

    /// Returns whether the node is a member, or is about to be one.
    pub(super) fn is_proven_member(&self) -> bool {
        self.profile.role == Role::Member && matches!(self.stage, Stage::Proven | Stage::Admitted)
    }

    /// Returns how long to wait before the next proof, if one has failed.
    pub(super) fn retry_delay(&self) -> Option<Duration> {
        let Stage::Candidate(attempts) = &self.stage else { return None };
        Some(attempts.delay).filter(|delay| !delay.is_zero())
    }

    /// Fails if an entry that the node has seen is gone.
    pub(super) fn check_entries(&self, view: &View, has_resigned: bool) -> Result<(), StoreError> {
        let is_member = self.is_admitted() && self.profile.role == Role::Member && !has_resigned;
        let is_intact = match view.nodes.get(&self.term.lease_id()) {
            Some(own) => own.membership.is_some() || !is_member,
            None => matches!(self.stage, Stage::Unpublished),
        };
        if is_intact { Ok(()) } else { Err(StoreError::Expired) }
    }

    /// Takes the next step, if any is left.
    pub(super) async fn advance(&mut self, view: &View, writer: &mut Writer<'_>) -> Result<(), Error> {
        let lease = self.term.lease_id();
        view.check_compatible(lease, &self.profile)?;
        let Some(own) = view.nodes.get(&lease) else {
            let value = self.profile.encode(self.shared.node.address());
            return Ok(writer.apply([Change::Create { name: node_entry_name(lease), value }]).await?);
        };
        if matches!(self.stage, Stage::Unpublished) {
            self.stage = match self.profile.role {
                Role::Member => Stage::Candidate(Attempts::default()),
                Role::Client => Stage::Admitted,
            };
        }
        let witnesses = view.witnesses(lease);
        if matches!(self.stage, Stage::Candidate(_)) && !witnesses.is_empty() {
            self.prove(&witnesses).await?;
        }
        let name = member_entry_name(lease);
        match (&self.stage, own.membership) {
            (Stage::Unpublished | Stage::Admitted, _) => {}
            (Stage::Candidate(_), None) if !witnesses.is_empty() => {}
            // Several nodes have found the cluster empty. The others must not wait for this one's claims.
            (Stage::Candidate(_), Some(revision)) if !witnesses.is_empty() => {
                writer.apply([Change::Remove { name, revision }]).await?;
            }
            (Stage::Candidate(_) | Stage::Proven, None) => writer.apply([Change::create_empty(name)]).await?,
            (Stage::Candidate(_) | Stage::Proven, Some(_)) => {
                self.stage = Stage::Admitted;
                self.term.become_witness();
            }
        }
        Ok(())
    }

    /// Fails a join once the witnesses cannot all have crashed. A node that has lost its lease keeps trying.
    async fn prove(&mut self, witnesses: &[&Peer]) -> Result<(), Error> {
        let Stage::Candidate(attempts) = &mut self.stage else { return Ok(()) };
        let node = &self.shared.node;
        let Err(cause) = reachability::prove(node, self.term, witnesses).await else {
            self.stage = Stage::Proven;
            return Ok(());
        };
        debug!(%cause, "no member has reached this node");
        // Until the failure is certain, the keys of crashed members may be waiting for this node.
        let delay_max = if attempts.is_reported { self.term.interval() } else { self.term.ttl / 20 };
        attempts.delay = (2 * attempts.delay).max(RETRY_DELAY_MIN).min(delay_max);
        if attempts.note_failure(witnesses, node.now()) {
            let members = witnesses.iter().map(|witness| witness.address).collect();
            let error = Error::Unreachable { address: node.address(), members, cause };
            if self.shared.phase.read(|phase| *phase == Phase::Joining) {
                return Err(error);
            }
            if !std::mem::replace(&mut attempts.is_reported, true) {
                warn!(%error, "this node serves no keys until a member reaches it");
            }
        }
        Ok(())
    }
}
