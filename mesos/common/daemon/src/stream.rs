//! A long-lived HTTP response that streams events.

use bytes::Bytes;
use libprocess::http::{Response, Writer, pipe};
use mesos_api::media::ContentType;
use mesos_api::{Message, recordio};

/// The writing end of an event stream.
///
/// Each event is one record, and each record is one HTTP chunk, because some clients parse by chunk.
///
/// ```
/// use mesos_api::ContentType;
/// use mesos_api::v1::scheduler::Event;
/// use mesos_daemon::stream::EventStream;
///
/// let (stream, response) = EventStream::open(ContentType::Json, 1 << 20);
/// assert_eq!(response.status, 200);
/// let heartbeat = Event::heartbeat();
/// assert!(stream.send(&heartbeat));
/// ```
#[derive(Debug)]
pub struct EventStream {
    writer: Writer,
    content_type: ContentType,
}

impl EventStream {
    /// Creates a stream and the response that carries it. A client that leaves more than `pending_bytes_max`
    /// bytes unread is disconnected.
    pub fn open(content_type: ContentType, pending_bytes_max: usize) -> (Self, Response) {
        let (writer, reader) = pipe(pending_bytes_max);
        (Self { writer, content_type }, Response::stream(content_type.name(), reader))
    }

    /// Returns the encoding of the events.
    #[must_use]
    pub fn content_type(&self) -> ContentType {
        self.content_type
    }

    /// Sends one event. Returns `false` if the client has disconnected or is too slow.
    pub fn send<M: Message>(&self, event: &M) -> bool {
        self.send_record(record(self.content_type, event))
    }

    /// Sends one event that is already encoded as a record.
    pub fn send_record(&self, record: Bytes) -> bool {
        self.writer.write(record)
    }

    /// [Sends](Self::send_record) several records, waking the connection only once.
    pub fn send_records(&self, records: impl IntoIterator<Item = Bytes>) -> bool {
        self.writer.write_all(records)
    }

    /// Returns whether the client has consumed everything sent so far, or has disconnected.
    #[must_use]
    pub fn is_drained(&self) -> bool {
        self.writer.is_drained()
    }

    /// Waits until the client has consumed everything sent so far, or has disconnected. Use it to apply
    /// backpressure.
    pub async fn drained(&self) {
        self.writer.drained().await;
    }

    /// Closes the stream after the events already sent.
    pub fn close(&self) {
        self.writer.close();
    }

    /// Aborts the stream.
    pub fn fail(&self, reason: &str) {
        self.writer.fail(reason);
    }

    /// Resolves once the client has disconnected, or the stream has been aborted or closed.
    pub fn closed(&self) -> impl Future<Output = ()> + Send + 'static {
        self.writer.closed()
    }
}

/// Encodes an event as a RecordIO record.
#[must_use]
pub fn record<M: Message>(content_type: ContentType, event: &M) -> Bytes {
    recordio::encode(&content_type.encode(event)).into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use libprocess::http::Body;
    use mesos_api::v1::scheduler::Event;

    fn heartbeat() -> Event {
        Event::heartbeat()
    }

    #[tokio::test]
    async fn one_event_is_one_record_and_one_chunk() {
        let (stream, response) = EventStream::open(ContentType::Json, 1024);
        assert!(stream.send(&heartbeat()));
        assert!(stream.send(&heartbeat()));
        let Body::Stream(mut reader) = response.body else { panic!("not a stream") };
        for _ in 0..2 {
            assert_eq!(reader.read().await.unwrap().unwrap(), "20\n{\"type\":\"HEARTBEAT\"}");
        }
        stream.close();
        assert!(reader.read().await.is_none());
    }

    #[tokio::test]
    async fn slow_client_is_disconnected_at_the_buffer_limit() {
        let (stream, _response) = EventStream::open(ContentType::Json, 60);
        let sent = (0..100).take_while(|_| stream.send(&heartbeat())).count();
        assert_eq!(sent, 2);
        stream.closed().await;
    }
}
