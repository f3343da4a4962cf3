//! Event streaming for subscribers of the operator API.
//!
//! The master only forwards changes, and a separate actor, the [`EventBroadcaster`], does the rest. Each
//! event is serialized once for all subscribers with the same visibility and content type, and they all read
//! it from one shared buffer. A stalled subscriber therefore costs only buffer space, and is disconnected
//! when the buffer is full.
//!
//! With more than 16 subscribers, events are flushed by a 10 ms timer, because a socket write costs far more
//! than the event that it carries.

mod broadcaster;
mod event_buffer;
mod subscriber;

use libprocess::http::Response;
use libprocess::{Context, Pid};
use mesos_api::media::ContentType;
use mesos_cluster::Observation;
use mesos_daemon::stream::EventStream;

use crate::authorization::Visibility;
use crate::process::MasterProcess;
use broadcaster::EventBroadcaster;

/// The master's handle to its subscribers.
#[derive(Default)]
pub(crate) struct Subscribers {
    /// Set once the master has started.
    broadcaster: Option<Pid<EventBroadcaster>>,
    /// The number of open subscriptions.
    open: usize,
}

impl Subscribers {
    pub(crate) fn start(&mut self, cx: &Context<MasterProcess>, bytes_max: usize) {
        let broadcaster = EventBroadcaster::new(cx.pid(), cx.node().metrics(), bytes_max);
        self.broadcaster = Some(cx.node().spawn(broadcaster));
    }

    pub(crate) fn terminate(&self) {
        if let Some(broadcaster) = &self.broadcaster {
            broadcaster.terminate();
        }
    }

    pub(crate) fn is_any_open(&self) -> bool {
        self.open > 0
    }

    /// Publishes a change to all subscribers that may view it.
    pub(crate) fn observe(&self, observation: Observation) {
        if let Some(broadcaster) = self.broadcaster.as_ref().filter(|_| self.is_any_open()) {
            broadcaster.tell(move |broadcaster, cx| broadcaster.observe(cx, &observation));
        }
    }

    /// Records that a subscriber has disconnected.
    fn remove_subscriber(&mut self) {
        self.open = self.open.saturating_sub(1);
    }
}

impl MasterProcess {
    /// Opens an event stream that sends the full cluster state, followed by each change.
    pub(crate) fn subscribe_operator(
        &mut self,
        content_type: ContentType,
        visibility: Visibility,
    ) -> Response {
        // The stream needs no limit of its own, because the broadcaster applies backpressure.
        let (stream, response) = EventStream::open(content_type, usize::MAX);
        let view = self.view();
        if let Some(broadcaster) = &self.subscribers.broadcaster {
            self.subscribers.open += 1;
            // This is queued behind earlier changes, which the view already includes.
            broadcaster.tell(move |broadcaster, cx| broadcaster.subscribe(cx, stream, visibility, view));
        }
        response
    }
}
