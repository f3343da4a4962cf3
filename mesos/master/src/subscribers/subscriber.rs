//! The delivery state of one subscriber.

use std::sync::Arc;

use bytes::Bytes;
use mesos_api::media::ContentType;
use mesos_api::protobuf::put_head;
use mesos_api::recordio;
use mesos_api::v1::master::{Event, event};
use mesos_daemon::stream::{EventStream, record};
use serde_json::json;

use super::tape::Tape;
use crate::draft::Document;

/// The approximate amount written to a connection at once. More is written after it drains.
const PORTION_BYTES: usize = 1 << 20;

/// The reason sent to a subscriber that is disconnected for being too slow.
const TOO_SLOW: &str =
    "event buffer overflowed because the subscriber is reading too slowly; subscribe again";

/// The protobuf field that carries the reason. Mesos has no such event, and its own field numbers are far
/// lower.
const CUT_OFF_FIELD: u32 = 10_000;

pub(super) struct Subscriber {
    pub(super) stream: Arc<EventStream>,
    beginning: Beginning,
    /// The subscriber's position in the event buffer.
    pub(super) next: u64,
    /// Whether the subscriber is waiting for its stream to drain, at which point sending resumes.
    pub(super) behind: bool,
    /// Whether a heartbeat is due before the next events.
    pub(super) is_owed_heartbeat: bool,
}

/// The progress of the initial state, which precedes the buffered events.
enum Beginning {
    /// The state is being rendered.
    Awaited,
    /// The state record is being sent, starting at part `next`. A heartbeat follows it.
    Sent {
        head: Option<Bytes>,
        state: Document,
        next: usize,
    },
    Over,
}

impl Beginning {
    fn new(state: Document) -> Self {
        // Some clients expect each record in a single HTTP chunk. Only the state of a large cluster is split
        // into several.
        if let [whole] = &**state.parts() {
            let head = Some(recordio::encode(whole).into());
            return Self::Sent { head, next: 1, state };
        }
        let length: usize = state.parts().iter().map(Bytes::len).sum();
        Self::Sent { head: Some(format!("{length}\n").into()), next: 0, state }
    }

    fn next(&mut self, content_type: ContentType) -> Option<Bytes> {
        let Self::Sent { head, state, next } = self else { return None };
        if let Some(head) = head.take() {
            return Some(head);
        }
        if let Some(part) = state.parts().get(*next) {
            *next += 1;
            return Some(part.clone());
        }
        *self = Self::Over;
        Some(heartbeat(content_type))
    }
}

impl Subscriber {
    /// Creates a subscriber that receives the initial state and then the events from position `next`.
    pub(super) fn new(stream: EventStream, next: u64) -> Self {
        let (stream, beginning) = (Arc::new(stream), Beginning::Awaited);
        Self { stream, beginning, next, behind: false, is_owed_heartbeat: false }
    }

    /// Supplies the rendered initial state.
    pub(super) fn begin(&mut self, state: Document) {
        self.beginning = Beginning::new(state);
    }

    /// Sends the next batch of records if the stream has drained. Returns whether more may be pending.
    pub(super) fn feed(&mut self, tape: &Tape) -> bool {
        if !self.stream.is_drained() {
            return true;
        }
        let Self { stream, beginning, next, is_owed_heartbeat, .. } = self;
        let mut bytes = 0;
        let portion = std::iter::from_fn(|| {
            let record = match beginning {
                _ if bytes >= PORTION_BYTES => return None,
                Beginning::Awaited => return None,
                Beginning::Sent { .. } => beginning.next(stream.content_type())?,
                Beginning::Over if std::mem::take(is_owed_heartbeat) => heartbeat(stream.content_type()),
                Beginning::Over => tape.at(*next).inspect(|_| *next += 1)?.clone(),
            };
            bytes += record.len();
            Some(record)
        });
        // A closed stream is detected elsewhere.
        stream.send_records(portion) && bytes >= PORTION_BYTES
    }

    /// Closes the stream with a final record that gives the reason. No record can be inserted in the middle
    /// of the initial state, so the connection is aborted in that case.
    pub(super) fn cut_off(&mut self) {
        // Prevents the subscriber from being counted as lagging again.
        self.next = u64::MAX;
        if matches!(self.beginning, Beginning::Sent { .. }) {
            return self.stream.fail(TOO_SLOW);
        }
        self.stream.send_record(farewell(self.stream.content_type()));
        self.stream.close();
    }
}

fn heartbeat(content_type: ContentType) -> Bytes {
    record(content_type, &Event { r#type: Some(event::Type::Heartbeat as i32), ..Event::default() })
}

/// Returns the final record for a slow subscriber. Mesos clients treat it as an event from a later version
/// and ignore it.
fn farewell(content_type: ContentType) -> Bytes {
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

    use super::*;

    fn subscriber(form: ContentType, beginning: Beginning) -> (Subscriber, Reader) {
        let (stream, response) = EventStream::open(form, usize::MAX);
        let Body::Stream(reader) = response.body else { panic!("not a stream") };
        (Subscriber { beginning, ..Subscriber::new(stream, 0) }, reader)
    }

    fn next(reader: &mut Reader) -> Option<Bytes> {
        reader.read().now_or_never().expect("data should be available").map(Result::unwrap)
    }

    #[test]
    fn heartbeat_is_deferred_while_the_connection_is_busy() {
        let (mut subscriber, mut reader) = subscriber(ContentType::Json, Beginning::Over);
        let mut tape = Tape::new(1_000);
        tape.push(Bytes::from("event"));
        assert!(!subscriber.feed(&tape));
        subscriber.is_owed_heartbeat = true;
        assert!(subscriber.feed(&tape));
        assert_eq!(next(&mut reader).unwrap(), "event");
        assert!(!subscriber.feed(&tape));
        assert_eq!(next(&mut reader), Some(heartbeat(ContentType::Json)));
        assert!(!subscriber.feed(&tape) && subscriber.stream.is_drained());
    }

    #[test]
    fn disconnect_reason_is_sent_as_a_final_unknown_event() {
        for form in [ContentType::Json, ContentType::Protobuf] {
            let (mut subscriber, mut reader) = subscriber(form, Beginning::Over);
            subscriber.cut_off();
            let records = recordio::Decoder::default().push(&next(&mut reader).unwrap()).unwrap();
            assert_eq!(form.decode::<Event>(&records[0]).unwrap().r#type(), event::Type::Unknown);
            assert!(String::from_utf8_lossy(&records[0]).contains(TOO_SLOW));
            assert_eq!(next(&mut reader), None);
        }
    }

    #[test]
    fn disconnect_during_the_initial_state_aborts_the_stream() {
        let (state, _) = crate::draft::Draft::default().write(&crate::draft::Shelf::default(), false);
        let (mut subscriber, mut reader) = subscriber(ContentType::Json, Beginning::new(state));
        subscriber.cut_off();
        assert!(matches!(reader.read().now_or_never(), Some(Some(Err(_)))));
    }
}
