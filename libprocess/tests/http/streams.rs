//! Streaming responses.

use super::support::{STREAM_BYTES_MAX, Server, TIMEOUT};
use bytes::Bytes;
use tokio::time::timeout;

/// The disconnect is detected even though there is no write that could fail.
#[tokio::test]
async fn client_disconnect_is_detected_immediately() {
    let mut server = Server::start().await;
    let (raw, writer) = server.open_stream().await;
    drop(raw);
    timeout(TIMEOUT, writer.closed()).await.unwrap();
    assert!(!writer.write("event"));
}

/// The socket is full, so the server cannot learn of the stream's failure by writing to it.
#[tokio::test]
async fn stalled_client_is_disconnected_at_the_pipe_capacity() {
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    let event = Bytes::from(vec![b'e'; 10_000]);
    let mut written = 0;
    while writer.write(event.clone()) {
        written += event.len();
        tokio::task::yield_now().await;
        // The pipe's capacity plus the socket buffers of both sides.
        let sockets_bytes_max = if cfg!(target_os = "linux") { 1 << 20 } else { 16 << 20 };
        assert!(written < STREAM_BYTES_MAX + sockets_bytes_max, "the pipe is unbounded");
    }
    timeout(TIMEOUT, writer.closed()).await.unwrap();
    let read = raw.rest().await;
    assert!(read.len() < written);
    assert!(!read.ends_with(b"0\r\n\r\n"));
}

#[tokio::test]
async fn failed_stream_ends_without_its_last_chunk() {
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    writer.write("event");
    assert_eq!(raw.chunk().await, b"event");
    writer.fail("on purpose");
    raw.assert_closed().await;
}

#[tokio::test]
async fn batched_chunks_keep_their_framing() {
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    assert!(writer.write_all(["one", "", "twelve bytes"].map(Bytes::from)));
    assert_eq!(raw.chunk().await, b"one");
    assert_eq!(raw.chunk().await, b"twelve bytes");
}

/// The socket repeatedly accepts only part of a write, or none of it, and the connection must resume.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn chunks_stay_whole_and_in_order_under_backpressure() {
    const CHUNKS: usize = 4_000;
    let chunk = |number: usize| Bytes::from(vec![number as u8; 1 + number * 7_919 % 9_000]);
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    let (mut written, mut read) = (0, 0);
    while read < CHUNKS {
        // Write until the socket is full.
        while written < CHUNKS && writer.is_drained() {
            let (one, other) = (chunk(written), chunk(written + 1));
            let is_taken = match written % 202 {
                0 => writer.write(one) && writer.write_all([other]),
                _ => writer.write_all([one, other]),
            };
            assert!(is_taken);
            written += 2;
        }
        if written == CHUNKS {
            writer.close();
        }
        for number in read..written {
            assert!(raw.chunk().await == chunk(number), "chunk {number}");
        }
        read = written;
    }
    assert_eq!(raw.chunk().await, b"");
    raw.assert_kept_open().await;
}

#[tokio::test]
async fn http_1_0_client_gets_batched_chunks_without_framing() {
    let mut server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send("GET /open HTTP/1.0\r\n\r\n").await;
    let writer = server.opened().await;
    assert_eq!(raw.head().await.header("transfer-encoding"), None);
    assert!(writer.write_all(["one", "two"].map(Bytes::from)));
    writer.close();
    assert_eq!(raw.rest().await, b"onetwo");
}
