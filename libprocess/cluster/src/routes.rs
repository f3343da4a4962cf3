//! Where a node sends the requests for each shard.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::remote::RemotePid;
use libprocess::{Node, Time, Upid};

use crate::Member;
use crate::placement::ShardId;
use crate::shared::ROUTER_ID;
use crate::signal::Signal;
use crate::view::View;

#[derive(Default)]
pub(crate) struct Routes {
    view: View,
    /// The route of each claim, by its revision.
    routes: BTreeMap<u64, Arc<Route>>,
    /// The `is_lost` of the routes, by lease.
    losses: BTreeMap<u64, Arc<Signal<bool>>>,
    /// Counts the changes of the view.
    pub(crate) version: u64,
    /// When a failed request last had the store listed.
    refreshed_at: Option<Time>,
    pub(crate) is_closed: bool,
}

/// The owner of a slot under one entry.
pub(crate) struct Route {
    pub(crate) lease: u64,
    /// The revision of the entry.
    pub(crate) revision: u64,
    pub(crate) router: RemotePid,
    /// Set some time after the lease has ended, when no reply is to be expected.
    pub(crate) is_lost: Arc<Signal<bool>>,
}

pub(crate) fn router_at(node: &Node, address: SocketAddr) -> RemotePid {
    RemotePid::new(node, Upid::new(ROUTER_ID, address))
}

impl Routes {
    pub(crate) fn view(&self) -> &View {
        &self.view
    }

    pub(crate) fn members(&self) -> Vec<Member> {
        self.view.members()
    }

    /// Returns the route to the keys of a kind in a shard.
    pub(crate) fn owner(&self, kind: &str, shard: ShardId) -> Option<Arc<Route>> {
        self.routes.get(&self.view.owner(kind, shard)?.revision).cloned()
    }

    /// Returns whether the cluster has members, and none of them has the kind.
    pub(crate) fn lacks_kind(&self, kind: &str) -> bool {
        self.view.lacks_kind(kind)
    }

    /// Replaces the view, and returns the `is_lost` of each lease that has ended.
    pub(crate) fn set_view(&mut self, node: &Node, view: &View) -> Vec<Arc<Signal<bool>>> {
        if self.is_closed || self.view == *view {
            return Vec::new();
        }
        let ended = self.losses.extract_if(.., |lease, _| !view.nodes.contains_key(lease));
        let ended = ended.map(|(_, is_lost)| is_lost).collect();
        self.routes.clear();
        for (claim, peer) in view.claims().filter_map(|claim| Some((claim, view.nodes.get(&claim.lease)?))) {
            let route = Route {
                lease: claim.lease,
                revision: claim.revision,
                router: router_at(node, peer.address),
                is_lost: Arc::clone(self.losses.entry(claim.lease).or_default()),
            };
            self.routes.insert(claim.revision, Arc::new(route));
        }
        self.view = view.clone();
        self.version += 1;
        ended
    }

    /// Returns `true` at most once per `interval`.
    pub(crate) fn may_refresh(&mut self, now: Time, interval: Duration) -> bool {
        let is_due = self.refreshed_at.is_none_or(|last| now >= last + interval);
        if is_due {
            self.refreshed_at = Some(now);
        }
        is_due
    }

    pub(crate) fn close(&mut self) {
        *self = Self { version: self.version + 1, is_closed: true, ..Self::default() };
    }
}
