//! The batches of tells that a node receives.
//!
//! A task passes the tells of a batch to the node's own router, each when the one before it has been answered.
//! They are thus admitted like asks, and a handover waits for only one of them.

mod ledger;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ledger::{Answer, Ledger};
use libprocess::remote::{AskError, RawRequest, RemotePid};
use libprocess::{Node, Upid};
use parking_lot::Mutex;

use crate::envelope::batch::{self, Batch, BatchId, Progress, Report, Stop};
use crate::envelope::{ROUTED, TELL_TIMEOUT};
use crate::shared::{ROUTER_ID, Shared};

/// After this time a batch ends with its current tell, so that the sender sees the progress of a slow key.
const TIME_SLICE: Duration = Duration::from_millis(100);

/// The limit on the text of an error in a report.
const CAUSE_BYTES_MAX: usize = 512;

pub(crate) struct Inbox {
    own_router: RemotePid,
    ledger: Mutex<Ledger<RawRequest>>,
}

impl Inbox {
    pub(crate) fn new(node: &Node) -> Self {
        let own_router = RemotePid::new(node, Upid::new(ROUTER_ID, node.address()));
        Self {
            own_router: own_router.with_timeout(TELL_TIMEOUT).run_to_completion(),
            ledger: Mutex::new(Ledger::new(node.clock().now_counting_suspends())),
        }
    }

    pub(crate) fn receive_batch(shared: &Arc<Shared>, request: RawRequest) {
        let Some(Batch { id, delays_an_ask, envelopes }) = batch::decode(request.payload().clone()) else {
            return request.reject(malformed());
        };
        let now = shared.node.clock().now_counting_suspends();
        let begun = shared.inbox.ledger.lock().begin(id, delays_an_ask, request, now);
        if let Err(refused) = begun {
            return refused.reject(AskError::Overloaded);
        }
        let owner = Arc::clone(shared);
        shared.node.run(async move {
            let progress = owner.inbox.run(&owner.node, envelopes).await;
            let now = owner.node.clock().now_counting_suspends();
            let waiter = owner.inbox.ledger.lock().end(id, progress.clone(), now);
            if let Some(waiter) = waiter {
                waiter.reply(Report::Ended(progress).encode());
            }
        });
    }

    pub(crate) fn receive_inquiry(shared: &Shared, request: RawRequest) {
        let Some(id) = BatchId::decode(&mut request.payload().clone()) else {
            return request.reject(malformed());
        };
        let now = shared.node.clock().now_counting_suspends();
        let answer = shared.inbox.ledger.lock().inquire(id, request, now);
        match answer {
            Answer::Now(request, report) => request.reply(report.encode()),
            Answer::Later { replaced } => replaced.reject(AskError::Abandoned),
        }
    }

    async fn run(&self, node: &Node, envelopes: Vec<Bytes>) -> Progress {
        let deadline = node.now() + TIME_SLICE;
        let mut handled = 0;
        for envelope in envelopes {
            if let Err(error) = self.own_router.ask_raw(ROUTED, envelope).await {
                return Progress { handled, stop: Some(stop_for(&error)) };
            }
            handled += 1;
            if node.now() >= deadline {
                break;
            }
        }
        Progress { handled, stop: None }
    }
}

fn stop_for(error: &AskError) -> Stop {
    let cause = || {
        let text = error.to_string();
        text[..text.floor_char_boundary(CAUSE_BYTES_MAX)].to_owned()
    };
    match error {
        AskError::NoSuchProcess | AskError::ShuttingDown | AskError::NotSent(_) => Stop::NotServing,
        AskError::Overloaded => Stop::Overloaded,
        AskError::NoHandler(_) | AskError::InvalidRequest(_) => Stop::CannotHandle(cause()),
        _ => Stop::Failed(cause()),
    }
}

fn malformed() -> AskError {
    AskError::InvalidRequest("the cluster's batch of tells is malformed".to_owned())
}
