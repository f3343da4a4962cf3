//! The members of a cluster, and their changes.

use std::collections::BTreeSet;
use std::fmt;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use futures::stream::{BoxStream, unfold};
use futures::{Stream, StreamExt};

use crate::routes::Routes;
use crate::shared::Shared;

/// A node that hosts actors. After a restart or a lost lease, it is another member with the same address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Member {
    /// A number that is greater for members that have joined later.
    pub incarnation: u64,
    /// The [address](libprocess::Node::address) of its node.
    pub address: SocketAddr,
}

/// A change of the membership.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// The member has joined.
    Joined(Member),
    /// The member has begun to leave, or its lease has expired.
    Left(Member),
}

/// The stream of [`Cluster::changes`](crate::Cluster::changes).
#[must_use = "a stream does nothing until it is polled"]
pub struct Changes(BoxStream<'static, Change>);

impl Changes {
    pub(crate) fn new(shared: Arc<Shared>) -> Self {
        let next = async |(shared, mut known): (Arc<Shared>, BTreeSet<Member>)| {
            let find = |routes: &Routes| {
                if routes.is_closed { Some(None) } else { next_change(&known, &routes.members()).map(Some) }
            };
            let change = shared.routes.wait_for(find).await?;
            match change {
                Change::Joined(member) => known.insert(member),
                Change::Left(member) => known.remove(&member),
            };
            Some((change, (shared, known)))
        };
        Self(unfold((shared, BTreeSet::new()), next).fuse().boxed())
    }
}

fn next_change(known: &BTreeSet<Member>, current: &[Member]) -> Option<Change> {
    let left = known.iter().find(|member| !current.contains(member)).copied().map(Change::Left);
    left.or_else(|| current.iter().find(|member| !known.contains(member)).copied().map(Change::Joined))
}

impl Stream for Changes {
    type Item = Change;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Change>> {
        self.0.poll_next_unpin(cx)
    }
}

impl fmt::Debug for Changes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Changes")
    }
}
