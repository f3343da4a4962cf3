//! Answers that go on.

use super::support::{PATIENCE, STREAM_BYTES_MAX, Server};
use bytes::Bytes;
use tokio::time::timeout;

/// Although nothing is being sent that could fail.
#[tokio::test]
async fn client_that_leaves_is_noticed_at_once() {
    let mut server = Server::start().await;
    let (raw, writer) = server.open_stream().await;
    drop(raw);
    timeout(PATIENCE, writer.closed()).await.unwrap();
    assert!(!writer.write("event"));
}

/// The socket takes no more, so that the server cannot learn from it that the stream has failed.
#[tokio::test]
async fn client_that_does_not_read_is_cut_off_at_the_bound() {
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    let event = Bytes::from(vec![b'e'; 10_000]);
    let mut written = 0;
    while writer.write(event.clone()) {
        written += event.len();
        tokio::task::yield_now().await;
        // The bound, and what the sockets of the two sides may hold.
        let sockets_bytes_max = if cfg!(target_os = "linux") { 1 << 20 } else { 16 << 20 };
        assert!(written < STREAM_BYTES_MAX + sockets_bytes_max, "the pipe takes everything");
    }
    timeout(PATIENCE, writer.closed()).await.unwrap();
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
async fn chunks_that_are_written_together_keep_their_framing() {
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    assert!(writer.write_all(["one", "", "twelve bytes"].map(Bytes::from)));
    assert_eq!(raw.chunk().await, b"one");
    assert_eq!(raw.chunk().await, b"twelve bytes");
}

/// Again and again the socket takes a part of what the writer sends, or nothing, and the connection has to go on.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn chunks_stay_whole_and_in_order_under_backpressure() {
    const CHUNKS: usize = 4_000;
    let chunk = |number: usize| Bytes::from(vec![number as u8; 1 + number * 7_919 % 9_000]);
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    let (mut written, mut read) = (0, 0);
    while read < CHUNKS {
        // Until the socket is full.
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
async fn client_of_http_1_0_gets_what_is_written_together_as_it_is() {
    let mut server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send("GET /open HTTP/1.0\r\n\r\n").await;
    let writer = server.opened().await;
    assert_eq!(raw.head().await.header("transfer-encoding"), None);
    assert!(writer.write_all(["one", "two"].map(Bytes::from)));
    writer.close();
    assert_eq!(raw.rest().await, b"onetwo");
}
