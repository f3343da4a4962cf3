//! Where a node sends the requests for each shard.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use libprocess::remote::RemotePid;
use libprocess::{Node, Time, Upid};

use crate::Member;
use crate::placement::ShardId;
use crate::shared::ROUTER_ID;
use crate::signal::Signal;
use crate::view::{Holder, View};

#[derive(Default)]
pub(crate) struct Routes {
    view: View,
    /// The nodes of the view, by lease.
    nodes: BTreeMap<u64, Arc<Route>>,
    /// Counts the changes of the view.
    pub(crate) version: u64,
    /// When a failed request last had the store listed.
    refreshed_at: Option<Time>,
    pub(crate) is_closed: bool,
}

/// A node under one lease.
pub(crate) struct Route {
    pub(crate) lease: u64,
    pub(crate) router: RemotePid,
    /// Set some time after the lease has ended, when no reply is to be expected.
    pub(crate) is_lost: Signal<bool>,
}

pub(crate) fn router_of(node: &Node, holder: &Holder) -> RemotePid {
    RemotePid::new(node, Upid::new(ROUTER_ID, holder.address))
}

impl Routes {
    pub(crate) fn view(&self) -> &View {
        &self.view
    }

    pub(crate) fn members(&self) -> Vec<Member> {
        self.view.members().collect()
    }

    pub(crate) fn owner(&self, shard: ShardId) -> Option<Arc<Route>> {
        self.nodes.get(&self.view.owners.get(&shard)?.lease).cloned()
    }

    /// Replaces the view, and returns the routes whose lease has ended.
    pub(crate) fn set_view(&mut self, node: &Node, view: &View) -> Vec<Arc<Route>> {
        if self.is_closed || self.view == *view {
            return Vec::new();
        }
        let leases = view.leases();
        let ended =
            self.nodes.extract_if(.., |lease, _| !leases.contains(lease)).map(|(_, route)| route).collect();
        for holder in view.owners.values() {
            let route =
                || Route { lease: holder.lease, router: router_of(node, holder), is_lost: Signal::default() };
            self.nodes.entry(holder.lease).or_insert_with(|| Arc::new(route()));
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
