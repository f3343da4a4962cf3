//! Reading of event streams.

use std::collections::VecDeque;

use libprocess::http::{ClientError, ClientResponse};
use mesos_api::media::BodyError;
use mesos_api::recordio::{Decoder, RecordError};
use mesos_api::{ContentType, Message};

/// The size limit of an event. A larger one ends the stream.
const EVENT_BYTES_MAX: usize = 64 << 20;

/// The event stream of a subscription. Dropping it closes the connection.
pub struct Events {
    response: ClientResponse,
    content_type: ContentType,
    server: &'static str,
    decoder: Decoder,
    ready: VecDeque<Vec<u8>>,
}

/// The reason that an event stream ended.
#[derive(Debug, thiserror::Error)]
pub enum StreamError {
    /// This server ended the response.
    #[error("the {0} closed the event stream")]
    Closed(&'static str),
    /// The connection failed.
    #[error(transparent)]
    Connection(#[from] ClientError),
    /// The RecordIO framing is invalid, or an event exceeds the size limit.
    #[error(transparent)]
    Record(#[from] RecordError),
    /// A record from this server is not an event.
    #[error("failed to decode an event from the {0}")]
    Decode(&'static str, #[source] BodyError),
}

impl Events {
    /// Starts reading the response to a subscription. `server` is "master" or "agent", for error messages.
    #[must_use]
    pub fn new(response: ClientResponse, content_type: ContentType, server: &'static str) -> Self {
        Self {
            response,
            content_type,
            server,
            decoder: Decoder::new(EVENT_BYTES_MAX),
            ready: VecDeque::new(),
        }
    }

    /// Returns the ID that later calls must send, which is empty if the server assigned none.
    #[must_use]
    pub fn stream_id(&self) -> &str {
        self.response.header(crate::STREAM_ID).unwrap_or_default()
    }

    /// Returns the next event. This function is cancel safe.
    ///
    /// # Errors
    ///
    /// Returns the reason that the stream ended.
    pub async fn next<M: Message>(&mut self) -> Result<M, StreamError> {
        loop {
            if let Some(record) = self.ready.pop_front() {
                let event = self.content_type.decode(&record);
                return event.map_err(|source| StreamError::Decode(self.server, source));
            }
            let chunk = self.response.chunk().await.ok_or(StreamError::Closed(self.server))??;
            self.ready.extend(self.decoder.push(&chunk)?);
        }
    }
}
