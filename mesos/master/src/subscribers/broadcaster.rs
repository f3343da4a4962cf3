//! The actor that broadcasts events to subscribers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use libprocess::metrics::{Counter, Gauge, Metrics};
use libprocess::{Context, FutureError, Pid, Process};
use mesos_api::media::ContentType;
use mesos_cluster::Observation;
use mesos_daemon::stream::{EventStream, record};
use tracing::{info, warn};

use super::event_buffer::EventBuffer;
use super::subscriber::Subscriber;
use crate::authorization::Visibility;
use crate::document::Document;
use crate::effects::HEARTBEAT_INTERVAL;
use crate::operator_api;
use crate::process::MasterProcess;
use crate::renderer::{DocumentKind, RenderRequest};
use crate::view::View;

/// Up to this many subscribers get each event at once. With more, events are batched for [`FLUSH_DELAY`], since a write
/// to a socket costs far more than the event in it.
const UNBATCHED_SUBSCRIBERS_MAX: usize = 16;
const FLUSH_DELAY: Duration = Duration::from_millis(10);

/// The actor that sends events to subscribers.
pub(super) struct EventBroadcaster {
    master: Pid<MasterProcess>,
    channels: Vec<Channel>,
    /// The maximum number of event bytes buffered for subscribers that have not read them yet.
    bytes_max: usize,
    last_id: u64,
    flush_scheduled: bool,
    subscribed: Option<Gauge>,
    cut_off: Option<Counter>,
}

/// The subscribers that share a visibility and a content type.
struct Channel {
    content_type: ContentType,
    visibility: Visibility,
    buffer: EventBuffer,
    subscribers: BTreeMap<u64, Subscriber>,
}

impl Process for EventBroadcaster {
    const ID_PREFIX: &'static str = "herald";

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        for Channel { buffer, subscribers, .. } in &mut self.channels {
            for subscriber in subscribers.values_mut() {
                // No further flush will run, so send the remaining events now.
                subscriber.send_pending(buffer);
                subscriber.stream.close();
            }
        }
    }
}

impl EventBroadcaster {
    pub(super) fn new(master: Pid<MasterProcess>, metrics: &Metrics, bytes_max: usize) -> Self {
        let subscribed = metrics.gauge("master/operator_event_stream_subscribers");
        let cut_off = metrics.counter("master/operator_event_stream_subscribers_cut_off");
        Self {
            master,
            channels: Vec::new(),
            bytes_max,
            last_id: 0,
            flush_scheduled: false,
            subscribed: subscribed.inspect_err(|error| warn!(%error, "failed to register metric")).ok(),
            cut_off: cut_off.inspect_err(|error| warn!(%error, "failed to register metric")).ok(),
        }
    }

    /// Adds a subscriber, which first receives the state in `view`.
    pub(super) fn subscribe(
        &mut self,
        cx: &mut Context<Self>,
        stream: EventStream,
        visibility: Visibility,
        view: Arc<View>,
    ) {
        self.last_id += 1;
        let (id, content_type) = (self.last_id, stream.content_type());
        info!(subscriber = id, "event subscriber connected");
        cx.spawn(stream.closed(), move |broadcaster, _cx, ()| broadcaster.remove_subscriber(id));
        let channel = self.channel(content_type, &visibility);
        channel.subscribers.insert(id, Subscriber::new(stream, channel.buffer.end()));
        self.count();
        let renderer = view.identity.renderer.clone();
        let render_request = RenderRequest {
            kind: DocumentKind::Subscribed(content_type),
            compressed: false,
            view,
            visibility,
        };
        let state = renderer.ask_future(|renderer, cx| renderer.render(cx, render_request));
        cx.spawn(state, move |broadcaster, cx, state| broadcaster.begin(cx, id, state));
    }

    /// Returns the channel for a content type and visibility, creating it if necessary.
    fn channel(&mut self, content_type: ContentType, visibility: &Visibility) -> &mut Channel {
        let fits = |channel: &Channel| {
            channel.content_type == content_type && channel.visibility.is_known_equal(visibility)
        };
        let at = self.channels.iter().position(fits).unwrap_or_else(|| {
            let (visibility, buffer) = (visibility.clone(), EventBuffer::new(self.bytes_max));
            self.channels.push(Channel { content_type, visibility, buffer, subscribers: BTreeMap::new() });
            self.channels.len() - 1
        });
        &mut self.channels[at]
    }

    fn find(&mut self, id: u64) -> Option<(&EventBuffer, &mut Subscriber)> {
        self.channels
            .iter_mut()
            .find_map(|channel| Some((&channel.buffer, channel.subscribers.get_mut(&id)?)))
    }

    fn begin(&mut self, cx: &mut Context<Self>, id: u64, state: Result<Document, FutureError>) {
        let Some((_, subscriber)) = self.find(id) else { return };
        match state {
            Ok(state) => subscriber.begin(state),
            Err(error) => return subscriber.stream.fail(&format!("failed to serialize the state: {error}")),
        }
        self.send_pending(cx, id);
        cx.delay(HEARTBEAT_INTERVAL, move |broadcaster, cx| broadcaster.send_heartbeat(cx, id));
    }

    /// Sends pending data to a subscriber, and continues each time its stream drains.
    fn send_pending(&mut self, cx: &mut Context<Self>, id: u64) {
        let Some((buffer, subscriber)) = self.find(id) else { return };
        subscriber.behind = subscriber.send_pending(buffer);
        if subscriber.behind {
            wait_for(cx, id, &subscriber.stream);
        }
    }

    /// Sends a heartbeat now, or once the subscriber's stream has drained.
    fn send_heartbeat(&mut self, cx: &mut Context<Self>, id: u64) {
        let Some((_, subscriber)) = self.find(id) else { return };
        subscriber.heartbeat_due = true;
        if !subscriber.behind {
            self.send_pending(cx, id);
        }
        cx.delay(HEARTBEAT_INTERVAL, move |broadcaster, cx| broadcaster.send_heartbeat(cx, id));
    }

    fn remove_subscriber(&mut self, id: u64) {
        for channel in &mut self.channels {
            if channel.subscribers.remove(&id).is_some() {
                info!(subscriber = id, "event subscriber disconnected");
                self.master.tell(|master, _cx| master.subscribers.remove_subscriber());
            }
        }
        self.channels.retain(|channel| !channel.subscribers.is_empty());
        self.count();
    }

    fn len(&self) -> usize {
        self.channels.iter().map(|channel| channel.subscribers.len()).sum()
    }

    fn count(&self) {
        if let Some(subscribed) = &self.subscribed {
            subscribed.set(self.len() as f64);
        }
    }

    /// Buffers the event for a change and schedules a flush.
    pub(super) fn observe(&mut self, cx: &mut Context<Self>, observation: &Observation) {
        let mut cut_off = 0;
        for channel in &mut self.channels {
            let visibility = &channel.visibility;
            if operator_api::is_visible(observation, visibility) {
                let event = operator_api::event(observation, visibility);
                if channel.buffer.push(record(channel.content_type, &event)) {
                    cut_off += channel.disconnect_lagging();
                }
            }
        }
        if let Some(counter) = self.cut_off.as_ref().filter(|_| cut_off > 0) {
            counter.add(cut_off);
        }
        if std::mem::replace(&mut self.flush_scheduled, true) {
            return;
        }
        if self.len() <= UNBATCHED_SUBSCRIBERS_MAX {
            // Queued behind the events in the mailbox, so that a burst is still sent in one write.
            cx.pid().tell(Self::flush);
        } else {
            cx.delay(FLUSH_DELAY, Self::flush);
        }
    }

    /// Sends the new events to every subscriber that is not waiting for its connection.
    fn flush(&mut self, cx: &mut Context<Self>) {
        self.flush_scheduled = false;
        for Channel { buffer, subscribers, .. } in &mut self.channels {
            let mut read_by_all = buffer.end();
            for (id, subscriber) in subscribers {
                if !subscriber.behind {
                    subscriber.behind = subscriber.send_pending(buffer);
                    if subscriber.behind {
                        wait_for(cx, *id, &subscriber.stream);
                    }
                }
                read_by_all = read_by_all.min(subscriber.next);
            }
            buffer.drop_before(read_by_all);
        }
    }
}

impl Channel {
    /// Disconnects the subscribers whose unread events were evicted from the buffer, and returns their
    /// number.
    fn disconnect_lagging(&mut self) -> u64 {
        let mut lagging = 0;
        for (id, subscriber) in &mut self.subscribers {
            if !self.buffer.retains(subscriber.next) {
                warn!(subscriber = id, "disconnecting slow event subscriber: buffer full");
                subscriber.cut_off();
                lagging += 1;
            }
        }
        lagging
    }
}

/// Resumes sending to a subscriber when its stream has drained.
fn wait_for(cx: &mut Context<EventBroadcaster>, id: u64, stream: &Arc<EventStream>) {
    let stream = Arc::clone(stream);
    cx.spawn(async move { stream.drained().await }, move |broadcaster, cx, ()| {
        broadcaster.send_pending(cx, id)
    });
}
