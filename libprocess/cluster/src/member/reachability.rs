//! The proof that other members can reach a node at its address.
//!
//! The candidate asks a member to be its witness. That one sends a request of its own to the candidate's address, and
//! must find the candidate's lease there. A reply would prove nothing, because it returns on the caller's connection.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::select_ok;
use libprocess::Node;
use libprocess::remote::{AskError, RawRequest};
use serde::{Deserialize, Serialize};

use super::Term;
use crate::routes::router_at;
use crate::shared::Shared;
use crate::view::Peer;

/// The name of the ask that carries a [`Check`] as JSON.
pub(crate) const CHECK: &str = "libprocess.cluster.Check";

#[derive(Serialize, Deserialize)]
struct Check {
    /// The lease that the receiver must have.
    lease: u64,
    /// The node that the receiver must reach in turn.
    candidate: Option<Candidate>,
}

#[derive(Serialize, Deserialize)]
struct Candidate {
    address: SocketAddr,
    lease: u64,
    timeout: Duration,
}

async fn ask(node: &Node, address: SocketAddr, check: Check, timeout: Duration) -> Result<(), AskError> {
    let payload = serde_json::to_vec(&check).map_err(|error| AskError::InvalidRequest(error.to_string()))?;
    router_at(node, address).with_timeout(timeout).ask_raw(CHECK, payload.into()).await.map(drop)
}

/// Succeeds as soon as one of the witnesses, of which there must be some, has reached this node.
pub(super) async fn prove(node: &Node, term: &Term, witnesses: &[&Peer]) -> Result<(), AskError> {
    let timeout = term.interval();
    let attempt = |witness: &&Peer| {
        let candidate =
            Candidate { address: node.address(), lease: term.lease_id(), timeout: timeout / 4 * 3 };
        Box::pin(ask(
            node,
            witness.address,
            Check { lease: witness.lease, candidate: Some(candidate) },
            timeout,
        ))
    };
    select_ok(witnesses.iter().map(attempt)).await.map(drop)
}

pub(crate) fn answer_check(shared: &Arc<Shared>, request: RawRequest) {
    let Ok(check) = serde_json::from_slice::<Check>(request.payload()) else {
        return request.reject(AskError::InvalidRequest("the cluster's check is malformed".to_owned()));
    };
    let Some(term) = shared.term().filter(|term| term.lease_id() == check.lease) else {
        return request.reject(AskError::Failed("another node has the address".to_owned()));
    };
    let Some(candidate) = check.candidate else { return request.reply(Bytes::new()) };
    if !term.is_witness() {
        return request.reject(AskError::Failed("the member has not been reached itself yet".to_owned()));
    }
    let node = shared.node.clone();
    let timeout = candidate.timeout.min(term.ttl);
    shared.node.run_io(async move {
        match reach(&node, &candidate, timeout).await {
            Ok(()) => request.reply(Bytes::new()),
            Err(error) => {
                let own = node.address();
                let other = candidate.address;
                request.reject(AskError::Failed(format!("{own} cannot reach {other}: {error}")));
            }
        }
    });
}

async fn reach(node: &Node, candidate: &Candidate, timeout: Duration) -> Result<(), AskError> {
    ask(node, candidate.address, Check { lease: candidate.lease, candidate: None }, timeout).await?;
    // A certificate lets the candidate's own connection carry the request.
    if node.uses_incoming_connection(candidate.address) {
        node.probe(candidate.address, timeout).await.map_err(|error| AskError::NotSent(error.to_string()))?;
    }
    Ok(())
}
