//! A client for event streams.

use std::time::Instant;

use serde_json::Value;

use super::http::{Connection, Response, request_bytes};
use super::wait::TIMEOUT;

/// Records longer than this may span several chunks.
const CHUNK_BYTES_MAX: usize = 64 << 10;

/// A stream of JSON events. Each must be one record, in a single chunk unless it is long.
pub(crate) struct Events {
    pub(crate) connection: Connection,
    pub(crate) head: Response,
}

impl Events {
    /// Opens a stream, or returns the response if it is not a stream.
    pub(crate) fn open(
        address: &str,
        path: &str,
        headers: &[(&str, &str)],
        call: &Value,
    ) -> Result<Self, Response> {
        let mut connection = Connection::open(address);
        let mut all = vec![("Content-Type", "application/json"), ("Accept", "application/json")];
        all.extend_from_slice(headers);
        connection.send(&request_bytes("POST", path, &all, call.to_string().as_bytes()));
        let head = connection.head().expect("a response");
        if head.status == 200 && head.header("transfer-encoding") == Some("chunked") {
            return Ok(Self { connection, head });
        }
        let length = head.header("content-length").and_then(|length| length.parse().ok()).unwrap_or(0);
        let mut response = head;
        response.body = connection.bytes(length);
        Err(response)
    }

    /// Subscribes to the operator API of a master.
    pub(crate) fn operator(address: &str) -> Self {
        let call = serde_json::json!({ "type": "SUBSCRIBE" });
        Self::open(address, "/api/v1", &[], &call).unwrap_or_else(|response| panic!("{response:?}"))
    }

    /// Returns the next record, or `None` at the end of the stream.
    #[track_caller]
    pub(crate) fn record(&mut self) -> Option<Vec<u8>> {
        let mut record = self.connection.chunk()?;
        let newline =
            record.iter().position(|byte| *byte == b'\n').expect("a length at the start of the chunk");
        let length: usize = std::str::from_utf8(&record[..newline]).unwrap().parse().expect("a length");
        let end = newline + 1 + length;
        while length > CHUNK_BYTES_MAX && record.len() < end {
            record.extend(self.connection.chunk().expect("the rest of a record"));
        }
        assert_eq!(record.len(), end, "a record must end at a chunk boundary");
        Some(record.split_off(newline + 1))
    }

    /// Returns the next event, or `None` at the end of the stream.
    #[track_caller]
    pub(crate) fn next(&mut self) -> Option<Value> {
        let record = self.record()?;
        Some(
            serde_json::from_slice(&record)
                .unwrap_or_else(|_| panic!("{:?}", String::from_utf8_lossy(&record))),
        )
    }

    /// Returns the next event of type `kind`, discarding others.
    #[track_caller]
    pub(crate) fn next_of(&mut self, kind: &str) -> Value {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            assert!(Instant::now() < deadline, "timed out waiting for {kind}");
            let event = self.next().unwrap_or_else(|| panic!("the stream ended before {kind}"));
            if event["type"] == kind {
                return event;
            }
        }
    }
}
