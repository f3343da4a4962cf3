//! How a leaving node ends its membership, and for how long it waits for its successors.

use std::sync::Arc;

use libprocess::Time;
use tracing::warn;

use super::Term;
use super::departure::{self, Shutdown, Stage};
use super::writer::{Change, Writer};
use crate::shared::Shared;
use crate::store::StoreError;
use crate::view::{Peer, Stance, View, leaving_entry_name, member_entry_name};

/// How long a leave waits for claims, in TTLs: a successor may have crashed, and the next one must notice that.
const PATIENCE_TTLS: u32 = 2;

pub(super) struct Resignation<'a> {
    shared: &'a Arc<Shared>,
    term: &'a Term,
    resigned_at: Option<Time>,
}

impl<'a> Resignation<'a> {
    pub(super) fn new(shared: &'a Arc<Shared>, term: &'a Term) -> Self {
        Self { shared, term, resigned_at: None }
    }

    pub(super) fn has_resigned(&self) -> bool {
        self.resigned_at.is_some()
    }

    /// Takes the next step of a leaving node, if any is left.
    pub(super) async fn advance(
        &mut self,
        view: &View,
        is_serving: bool,
        writer: &mut Writer<'_>,
    ) -> Result<(), StoreError> {
        let lease = self.term.lease_id();
        let own = view.nodes.get(&lease);
        if let Some(own) = own.filter(|_| !self.has_resigned()) {
            if own.leaving.is_none() {
                writer.apply([Change::create_empty(leaving_entry_name(lease))]).await?;
                let Some(refusal) = writer.refusal() else { return Ok(()) };
                // No successor could claim the keys.
                if is_serving && view.has_successor(lease) && departure::call_off(self.shared, refusal) {
                    return Ok(());
                }
            }
            if self.must_stay(view, own) {
                return Ok(());
            }
        }
        self.resigned_at.get_or_insert_with(|| self.shared.node.now());
        departure::reach(self.shared, Stage::Resigned);
        let membership = own.and_then(|own| own.membership);
        writer
            .apply(membership.map(|revision| Change::Remove { name: member_entry_name(lease), revision }))
            .await
    }

    /// Returns whether the node is the last member, and the tells of a leaving node still need an owner.
    fn must_stay(&self, view: &View, own: &Peer) -> bool {
        let (shutdown, stage) = self.shared.departure.read(|departure| (departure.shutdown, departure.stage));
        if shutdown == Shutdown::StoppingActors || own.membership.is_none() || view.has_successor(own.lease) {
            return false;
        }
        if view.nodes.values().any(|other| other.lease != own.lease && other.leaving.is_some()) {
            return true;
        }
        if stage < Stage::Settling {
            departure::reach(self.shared, Stage::Settling);
            self.shared.node.run(departure::settle_as_last_member(Arc::clone(self.shared)));
        }
        stage < Stage::Settled
    }

    /// Returns the stance of a node that has resigned.
    pub(super) fn stance(&self, view: &View, is_serving: bool, writer: &Writer<'_>) -> Option<Stance> {
        let waited = self.shared.node.now() - self.resigned_at?;
        let mut successors =
            view.member_nodes().filter(|member| member.lease != self.term.lease_id()).peekable();
        if !is_serving || successors.peek().is_none() {
            return Some(Stance::Retiring);
        }
        let ttl_max = successors.map(|member| member.profile.lease_ttl).max().unwrap_or_default();
        let cause = match (writer.refusal(), self.shared.departure.read(|departure| departure.shutdown)) {
            (Some(refusal), _) => format!("no member can take over its keys: {refusal}"),
            (None, Shutdown::NotBegun) if waited > ttl_max.saturating_mul(PATIENCE_TTLS) => {
                format!("no member has claimed some of its keys within {waited:?}")
            }
            // The stop hooks need the time of a shutdown. A successor that runs has listed the store by now.
            (None, Shutdown::HandingOver) if waited > self.term.ttl / 2 => return Some(Stance::Abandoning),
            (None, Shutdown::StoppingActors) => return Some(Stance::Abandoning),
            (None, Shutdown::NotBegun | Shutdown::HandingOver) => return Some(Stance::Retiring),
        };
        warn!(cause, "this node stops its actors without a successor");
        self.shared.unclean_stop.lock().get_or_insert(cause);
        Some(Stance::Abandoning)
    }
}
