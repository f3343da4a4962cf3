//! Streaming responses over HTTPS.

use libprocess::http::{ClientResponse, Method};
use serde_json::Value;

use super::fixture::{Client, Node, RUNTIME};
use crate::harness::TIMEOUT;

/// A response with RecordIO records in JSON.
pub(super) struct Stream {
    pub(super) response: ClientResponse,
    pending: Vec<u8>,
}

impl Client {
    /// Posts a call that must succeed.
    #[track_caller]
    pub(super) fn stream(&self, node: &Node, path: &str, call: &Value) -> Stream {
        let headers =
            self.with("content-type", "application/json").with("accept", "application/json").headers;
        let url = format!("https://{}{path}", node.address);
        let response =
            RUNTIME.block_on(self.http.request(Method::POST, &url, headers, call.to_string())).unwrap();
        assert_eq!(response.status, 200, "{call}");
        Stream { response, pending: Vec::new() }
    }
}

impl Stream {
    /// Returns the next record, or `None` if the stream has ended.
    pub(super) fn next(&mut self) -> Option<Value> {
        loop {
            if let Some(record) = self.take_record() {
                return Some(record);
            }
            let chunk =
                RUNTIME.block_on(async { tokio::time::timeout(TIMEOUT, self.response.chunk()).await });
            self.pending.extend(chunk.expect("timed out waiting for a record")?.ok()?);
        }
    }

    /// Skips records until one has this type.
    #[track_caller]
    pub(super) fn next_of(&mut self, kind: &str) -> Value {
        std::iter::from_fn(|| self.next())
            .find(|record| record["type"] == kind)
            .expect("the stream has ended")
    }

    /// Waits until the server ends the stream.
    #[track_caller]
    pub(super) fn until_closed(&mut self) {
        let started = std::time::Instant::now();
        while self.next().is_some() {
            assert!(started.elapsed() < TIMEOUT, "the stream stays open");
        }
    }

    fn take_record(&mut self) -> Option<Value> {
        let newline = self.pending.iter().position(|byte| *byte == b'\n')?;
        let length: usize = std::str::from_utf8(&self.pending[..newline]).unwrap().parse().unwrap();
        let record = serde_json::from_slice(self.pending.get(newline + 1..newline + 1 + length)?).unwrap();
        self.pending.drain(..newline + 1 + length);
        Some(record)
    }
}
