//! The subscribers of the operator API.
//!
//! The master only hands on what happens; everything else is done by a process beside it, the [`Herald`]. An event is
//! written once for all who see the same in the same form, and all of them read it from one tape. So one who does not
//! read costs nothing but a place on the tape, and when that is full, the connection.

mod herald;
mod subscriber;
mod tape;

use libprocess::http::Response;
use libprocess::{Context, Pid};
use mesos_api::media::ContentType;
use mesos_cluster::Observation;
use mesos_daemon::stream::EventStream;

use crate::authorization::Visibility;
use crate::process::MasterProcess;
use herald::Herald;

/// What the master knows of them.
#[derive(Default)]
pub(crate) struct Subscribers {
    /// There once the master has started.
    herald: Option<Pid<Herald>>,
    /// How many there are.
    open: usize,
}

impl Subscribers {
    pub(crate) fn start(&mut self, cx: &Context<MasterProcess>, bytes_max: usize) {
        let herald = Herald::new(cx.pid(), cx.node().metrics(), bytes_max);
        self.herald = Some(cx.node().spawn(herald));
    }

    pub(crate) fn terminate(&self) {
        if let Some(herald) = &self.herald {
            herald.terminate();
        }
    }

    /// Tells everybody who may know.
    pub(crate) fn observe(&self, observation: Observation) {
        if let Some(herald) = self.herald.as_ref().filter(|_| self.open > 0) {
            herald.tell(move |herald, cx| herald.observe(cx, &observation));
        }
    }

    /// One of them is gone.
    fn left(&mut self) {
        self.open = self.open.saturating_sub(1);
    }
}

impl MasterProcess {
    /// Opens a stream on which an operator hears of the cluster: first all of it, then what changes.
    pub(crate) fn subscribe_operator(
        &mut self,
        content_type: ContentType,
        visibility: Visibility,
    ) -> Response {
        // The herald gives it no more than it takes.
        let (stream, response) = EventStream::open(content_type, usize::MAX);
        let view = self.view();
        if let Some(herald) = &self.subscribers.herald {
            self.subscribers.open += 1;
            // Behind what happened before, which is in the view.
            herald.tell(move |herald, cx| herald.subscribe(cx, stream, visibility, view));
        }
        response
    }
}
