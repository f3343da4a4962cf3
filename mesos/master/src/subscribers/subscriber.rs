//! The delivery state of one subscriber.

use std::sync::Arc;

use bytes::Bytes;
use mesos_api::media::ContentType;
use mesos_api::protobuf::put_head;
use mesos_api::recordio;
use mesos_api::v1::master::Event;
use mesos_daemon::stream::{EventStream, record};
use serde_json::json;

use super::event_buffer::EventBuffer;
use crate::document::Document;

/// The approximate amount written to a connection at once. More is written after it drains.
const BATCH_BYTES: usize = 1 << 20;

/// The reason sent to a subscriber that is disconnected for being too slow.
const TOO_SLOW: &str =
    "event buffer overflowed because the subscriber is reading too slowly; subscribe again";

/// The protobuf field that carries the reason. Mesos has no such event, and its own field numbers are far
/// lower.
const CUT_OFF_FIELD: u32 = 10_000;

pub(super) struct Subscriber {
    pub(super) stream: Arc<EventStream>,
    initial_state: InitialState,
    /// The subscriber's position in the event buffer.
    pub(super) next: u64,
    /// Whether the subscriber is waiting for its stream to drain, at which point sending resumes.
    pub(super) behind: bool,
    /// Whether a heartbeat is due before the next events.
    pub(super) heartbeat_due: bool,
}

/// The progress of the initial state, which precedes the buffered events.
enum InitialState {
    /// The state is being rendered.
    Rendering,
    /// The state record is being sent, starting at part `next`. A heartbeat follows it.
    Sending {
        head: Option<Bytes>,
        state: Document,
        next: usize,
    },
    Done,
}

impl InitialState {
    fn new(state: Document) -> Self {
        // Some clients expect each record in a single HTTP chunk. Only the state of a large cluster is split
        // into several.
        if let [whole] = &**state.parts() {
            let head = Some(recordio::encode(whole).into());
            return Self::Sending { head, next: 1, state };
        }
        let length: usize = state.parts().iter().map(Bytes::len).sum();
        Self::Sending { head: Some(format!("{length}\n").into()), next: 0, state }
    }

    fn next(&mut self, content_type: ContentType) -> Option<Bytes> {
        let Self::Sending { head, state, next } = self else { return None };
        if let Some(head) = head.take() {
            return Some(head);
        }
        if let Some(part) = state.parts().get(*next) {
            *next += 1;
            return Some(part.clone());
        }
        *self = Self::Done;
        Some(heartbeat(content_type))
    }
}

impl Subscriber {
    /// Creates a subscriber that receives the initial state and then the events from position `next`.
    pub(super) fn new(stream: EventStream, next: u64) -> Self {
        let (stream, initial_state) = (Arc::new(stream), InitialState::Rendering);
        Self { stream, initial_state, next, behind: false, heartbeat_due: false }
    }

    /// Supplies the rendered initial state.
    pub(super) fn begin(&mut self, state: Document) {
        self.initial_state = InitialState::new(state);
    }

    /// Sends the next batch of records if the stream has drained. Returns whether more may be pending.
    pub(super) fn send_pending(&mut self, buffer: &EventBuffer) -> bool {
        if !self.stream.is_drained() {
            return true;
        }
        let Self { stream, initial_state, next, heartbeat_due, .. } = self;
        let mut bytes = 0;
        let batch = std::iter::from_fn(|| {
            let record = match initial_state {
                _ if bytes >= BATCH_BYTES => return None,
                InitialState::Rendering => return None,
                InitialState::Sending { .. } => initial_state.next(stream.content_type())?,
                InitialState::Done if std::mem::take(heartbeat_due) => heartbeat(stream.content_type()),
                InitialState::Done => buffer.at(*next).inspect(|_| *next += 1)?.clone(),
            };
            bytes += record.len();
            Some(record)
        });
        // A closed stream is detected elsewhere.
        stream.send_records(batch) && bytes >= BATCH_BYTES
    }

    /// Closes the stream with a final record that gives the reason. No record can be inserted in the middle
    /// of the initial state, so the connection is aborted in that case.
    pub(super) fn cut_off(&mut self) {
        // Prevents the subscriber from being counted as lagging again.
        self.next = u64::MAX;
        if matches!(self.initial_state, InitialState::Sending { .. }) {
            return self.stream.fail(TOO_SLOW);
        }
        self.stream.send_record(disconnect_event(self.stream.content_type()));
        self.stream.close();
    }
}

fn heartbeat(content_type: ContentType) -> Bytes {
    record(content_type, &Event::heartbeat())
}

/// Returns the final record for a slow subscriber. Mesos clients treat it as an event from a later version
/// and ignore it.
fn disconnect_event(content_type: ContentType) -> Bytes {
    let event = match content_type {
        ContentType::Json => json!({"type": "UNKNOWN", "cut_off": TOO_SLOW}).to_string().into_bytes(),
        ContentType::Protobuf => {
            let mut event = Vec::new();
            put_head(&mut event, CUT_OFF_FIELD, TOO_SLOW.len());
            event.extend_from_slice(TOO_SLOW.as_bytes());
            event
        }
    };
    recordio::encode(&event).into()
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use libprocess::http::{Body, Reader};
    use mesos_api::v1::master::event;

    use super::*;

    fn subscriber(content_type: ContentType, initial_state: InitialState) -> (Subscriber, Reader) {
        let (stream, response) = EventStream::open(content_type, usize::MAX);
        let Body::Stream(reader) = response.body else { panic!("not a stream") };
        (Subscriber { initial_state, ..Subscriber::new(stream, 0) }, reader)
    }

    fn next(reader: &mut Reader) -> Option<Bytes> {
        reader.read().now_or_never().expect("data should be available").map(Result::unwrap)
    }

    #[test]
    fn heartbeat_is_deferred_while_the_connection_is_busy() {
        let (mut subscriber, mut reader) = subscriber(ContentType::Json, InitialState::Done);
        let mut buffer = EventBuffer::new(1_000);
        buffer.push(Bytes::from("event"));
        assert!(!subscriber.send_pending(&buffer));
        subscriber.heartbeat_due = true;
        assert!(subscriber.send_pending(&buffer));
        assert_eq!(next(&mut reader).unwrap(), "event");
        assert!(!subscriber.send_pending(&buffer));
        assert_eq!(next(&mut reader), Some(heartbeat(ContentType::Json)));
        assert!(!subscriber.send_pending(&buffer) && subscriber.stream.is_drained());
    }

    #[test]
    fn disconnect_reason_is_sent_as_a_final_unknown_event() {
        for content_type in [ContentType::Json, ContentType::Protobuf] {
            let (mut subscriber, mut reader) = subscriber(content_type, InitialState::Done);
            subscriber.cut_off();
            let records = recordio::Decoder::default().push(&next(&mut reader).unwrap()).unwrap();
            assert_eq!(content_type.decode::<Event>(&records[0]).unwrap().r#type(), event::Type::Unknown);
            assert!(String::from_utf8_lossy(&records[0]).contains(TOO_SLOW));
            assert_eq!(next(&mut reader), None);
        }
    }

    #[test]
    fn disconnect_during_the_initial_state_aborts_the_stream() {
        let (state, _) = crate::document::DocumentBuilder::default()
            .write(&crate::document::FragmentCache::default(), false);
        let (mut subscriber, mut reader) = subscriber(ContentType::Json, InitialState::new(state));
        subscriber.cut_off();
        assert!(matches!(reader.read().now_or_never(), Some(Some(Err(_)))));
    }
}
