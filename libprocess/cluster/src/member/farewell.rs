//! What a leaving node does for the others after it has resigned.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use futures::future::{join, join_all, select};

use super::Term;
use super::departure::{self, Stage};
use crate::envelope::REFRESH;
use crate::routes::router_at;
use crate::shared::Shared;
use crate::view::{Role, View, leaving_entry_name};

/// How long a leaving node still answers, for the requests that others have sent before they learned of it.
const LINGER: Duration = Duration::from_millis(200);

/// Has the other members list the store. The future returns whether all other nodes have.
pub(super) fn ask_to_refresh(
    shared: &Shared,
    term: &Term,
    view: &View,
) -> impl Future<Output = bool> + use<> {
    let members = view.member_nodes().filter(|member| member.lease != term.lease_id());
    let routers = members.map(|member| router_at(&shared.node, member.address).with_timeout(term.interval()));
    let asks: Vec<_> = routers.map(|router| router.ask_raw(REFRESH, Bytes::new())).collect();
    let has_clients = has_clients(term, view);
    async move { join_all(asks).await.iter().all(Result::is_ok) && !has_clients }
}

/// Returns whether there are clients that list the store only at their usual interval.
fn has_clients(term: &Term, view: &View) -> bool {
    let mut others = view.nodes.values().filter(|other| other.lease != term.lease_id());
    others.any(|other| other.profile.role == Role::Client && other.leaving.is_none())
}

/// Lets the last member go once only stop hooks remain here. Its own would otherwise have to wait for them.
pub(super) async fn release_last_member(shared: &Shared, term: &Term) {
    shared
        .departure
        .wait_until(|departure| departure.stage >= Stage::Stopping && departure.draining_shards == 0)
        .await;
    departure::settle(shared).await;
    remove_leaving_entry(shared, term).await;
}

/// Waits until no other node sends requests here, and until this node's own requests have finished.
pub(super) async fn say(shared: &Shared, term: &Term) {
    let Shared { departure, outbox, routes, .. } = shared;
    let lingering = async {
        let view = current_view(shared);
        if view.member_nodes().next().is_some() || has_clients(term, &view) {
            let are_all_informed = ask_to_refresh(shared, term, &view).await;
            term.sleep(if are_all_informed { LINGER } else { LINGER + term.interval() }).await;
        }
    };
    let sending = pin!(async {
        departure.wait_until(|departure| departure.is_end_awaited).await;
        // The stop hooks of the node's other actors may have begun just now.
        term.sleep(LINGER).await;
        outbox.close();
        join(outbox.flush(shared), outbox.wait_for_asks(shared)).await;
    });
    // Without a member, no request of this node can succeed.
    let no_members = pin!(routes.wait_until(|routes| routes.view().member_nodes().next().is_none()));
    join(lingering, select(sending, no_members)).await;
    outbox.close();
    remove_leaving_entry(shared, term).await;
}

fn current_view(shared: &Shared) -> View {
    shared.routes.read(|routes| routes.view().clone())
}

/// If this fails, the entry ends with the lease.
async fn remove_leaving_entry(shared: &Shared, term: &Term) {
    let view = current_view(shared);
    let Some(revision) = view.nodes.get(&term.lease_id()).and_then(|own| own.leaving) else { return };
    let name = leaving_entry_name(term.lease_id());
    if term.call(term.lease.remove(&name, revision)).await.is_ok() {
        shared.node.clock().timeout(LINGER, ask_to_refresh(shared, term, &view)).await;
    }
}
