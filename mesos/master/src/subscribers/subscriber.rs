//! One subscriber, and what it is still to hear.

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

/// A connection is given about so much at a time, and then more once it has taken that.
const PORTION_BYTES: usize = 1 << 20;

/// Why one is cut off.
const TOO_SLOW: &str =
    "more has happened than the master keeps for a subscriber that has not read it: subscribe again";

/// The field of protobuf that says so. Mesos has no event for that, and its own numbers are far below.
const CUT_OFF_FIELD: u32 = 10_000;

pub(super) struct Subscriber {
    pub(super) stream: Arc<EventStream>,
    beginning: Beginning,
    /// Its place on the tape.
    pub(super) next: u64,
    /// Whether more is there for it than it has taken yet; it tells when it wants to go on.
    pub(super) behind: bool,
    /// Whether a heartbeat goes before the next events.
    pub(super) is_owed_heartbeat: bool,
}

/// What comes before the events on the tape.
enum Beginning {
    /// The state is being written out.
    Awaited,
    /// The record of the state, from this part on, and then a heartbeat.
    Sent {
        head: Option<Bytes>,
        state: Document,
        next: usize,
    },
    Over,
}

impl Beginning {
    fn new(state: Document) -> Self {
        // A record is one chunk of HTTP, on which some clients depend; one that large clusters have is many.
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
    /// One that hears of what is on the tape from this place on, once it has the state.
    pub(super) fn new(stream: EventStream, next: u64) -> Self {
        let (stream, beginning) = (Arc::new(stream), Beginning::Awaited);
        Self { stream, beginning, next, behind: false, is_owed_heartbeat: false }
    }

    /// The state is written out.
    pub(super) fn begin(&mut self, state: Document) {
        self.beginning = Beginning::new(state);
    }

    /// Sends what there is, as far as it takes that. Says whether there may be more for it.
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
        // That it is gone is noticed elsewhere.
        stream.send_records(portion) && bytes >= PORTION_BYTES
    }

    /// Ends its stream with the reason, behind what it was given already. In the middle of the state nothing can be said: there
    /// the connection breaks.
    pub(super) fn cut_off(&mut self) {
        // So that it is not late again.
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

/// To who knows only the events of Mesos it is one of a later version, which clients pass over.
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
        reader.read().now_or_never().expect("something to read").map(Result::unwrap)
    }

    #[test]
    fn heartbeat_that_finds_the_connection_busy_comes_later() {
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
    fn reason_is_the_last_record_and_an_event_of_no_known_type() {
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
    fn stream_breaks_in_the_middle_of_the_state() {
        let (state, _) = crate::draft::Draft::default().write(&crate::draft::Shelf::default(), false);
        let (mut subscriber, mut reader) = subscriber(ContentType::Json, Beginning::new(state));
        subscriber.cut_off();
        assert!(matches!(reader.read().now_or_never(), Some(Some(Err(_)))));
    }
}
