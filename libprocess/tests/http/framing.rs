//! Framing and pipelining of requests and responses on a connection.

use tokio::io::AsyncWriteExt;

use super::support::{Raw, Server};
use libprocess::http::encode_message;

/// Clients parse records by chunks, so a record must be neither split nor joined with another.
#[tokio::test]
async fn one_write_is_one_chunk() {
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    let writes: Vec<String> =
        [1, 15, 16, 4095, 70_000, 300_000, 2, 3].map(|length| "y".repeat(length)).into();
    for write in &writes {
        assert!(writer.write(write.clone()));
    }
    for write in &writes {
        assert_eq!(raw.chunk().await.len(), write.len());
    }
    // Individual writes too; an empty write produces no chunk.
    assert!(writer.write(""));
    assert!(writer.write("alone"));
    assert_eq!(raw.chunk().await, b"alone");
    writer.close();
    assert_eq!(raw.chunk().await, b"");
    raw.assert_kept_open().await;
}

#[tokio::test]
async fn pipelined_responses_keep_request_order() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send("GET /gate HTTP/1.1\r\nHost: h\r\n\r\nGET /len?n=7 HTTP/1.1\r\nHost: h\r\n\r\nGET /fail HTTP/1.1\r\nHost: h\r\n\r\n").await;
    server.sample.gate.notify_one();
    assert_eq!(raw.read_response().await.1, b"opened");
    assert_eq!(raw.read_response().await.1, b"xxxxxxx");
    assert_eq!(raw.read_response().await.1, b"boom");
}

/// A fresh connection starts on the message fast path; the other has already been handed to hyper.
#[tokio::test]
async fn response_is_the_same_on_fresh_and_reused_connections() {
    let server = Server::start().await;
    let (mut by_hand, mut by_hyper) = (server.raw().await, server.raw().await);
    by_hyper.send("HEAD /acc HTTP/1.1\r\nHost: h\r\n\r\n").await;
    by_hyper.head().await;
    let paths = [
        "/acc",
        "/api/v1",
        "/auth",
        "/echo",
        "/fail",
        "/len?n=0",
        "/len?n=1",
        "/len?n=1023",
        "/none",
        "/panic",
        "/a/../b",
        "/a?b=%zz",
        "/len?n=1024",
        "/stream",
        "/acc",
    ];
    for path in paths {
        let request = format!("GET {path} HTTP/1.1\r\nHost: a:1\r\nConnection: Keep-Alive\r\n\r\n");
        by_hand.send(&request).await;
        by_hyper.send(&request).await;
        assert_eq!(written(&mut by_hand).await, written(&mut by_hyper).await, "{path}");
    }
}

#[tokio::test]
async fn ambiguous_requests_are_rejected() {
    let server = Server::start().await;
    let cases = [
        ("Host: a\r\nHost: b\r\n", "", "400 Bad Request"),
        ("Transfer-Encoding: gzip, chunked\r\n", "0\r\n\r\n", "501 Not Implemented"),
        ("Transfer-Encoding: Chunked\r\n", "0\r\n\r\n", "202 Accepted"),
    ];
    for (headers, body, expected) in cases {
        for method in ["GET", "POST"] {
            let mut raw = server.raw().await;
            let (head, _) =
                raw.ask(format!("{method} /acc HTTP/1.1\r\nHost: h\r\n{headers}\r\n{body}")).await;
            assert_eq!(head.status, expected, "{method} {headers}");
        }
    }
}

/// Reads a response as written, with the date removed.
async fn written(raw: &mut Raw) -> (Vec<String>, Vec<u8>) {
    let mut head = Vec::new();
    loop {
        let line = raw.line().await;
        match line.split_once(": ") {
            _ if line.is_empty() => break,
            Some(("Date", _)) => head.push("Date".to_owned()),
            _ => head.push(line),
        }
    }
    let length = head.iter().find_map(|line| line.strip_prefix("Content-Length: "));
    if let Some(length) = length {
        let body = raw.exactly(length.parse().unwrap()).await;
        return (head, body);
    }
    let mut body = Vec::new();
    loop {
        match raw.chunk().await {
            last if last.is_empty() => return (head, body),
            chunk => body.extend(chunk),
        }
    }
}

/// A request pipelined behind an endless stream does not stall the stream.
#[tokio::test]
async fn stream_flows_while_a_request_is_queued_behind_it() {
    let mut server = Server::start().await;
    let (mut raw, writer) = server.open_stream().await;
    raw.send("GET /acc HTTP/1.1\r\nHost: h\r\n\r\nGET /le").await;
    for number in 0..3 {
        writer.write(format!("event {number}"));
        assert_eq!(raw.chunk().await, format!("event {number}").as_bytes());
    }
    writer.close();
    assert_eq!(raw.chunk().await, b"");
    assert_eq!(raw.read_response().await.0.status, "202 Accepted");
    assert_eq!(raw.ask("n?n=2 HTTP/1.1\r\nHost: h\r\n\r\n").await.1, b"xx");
}

#[tokio::test]
async fn half_closed_connection_still_gets_its_responses() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send("GET /gate HTTP/1.1\r\nHost: h\r\n\r\nGET /len?n=2 HTTP/1.1\r\nHost: h\r\n\r\n").await;
    raw.0.shutdown().await.unwrap();
    server.sample.gate.notify_one();
    assert_eq!(raw.read_response().await.1, b"opened");
    assert_eq!(raw.read_response().await.1, b"xx");
    raw.assert_closed().await;
}

/// A node that sends without a link behaves this way.
#[tokio::test]
async fn all_messages_are_read_if_the_sender_closes_without_reading_responses() {
    const MESSAGES: usize = 100;
    let server = Server::start().await;
    let mut raw = server.raw().await;
    let body = [7; 200];
    for number in 0..MESSAGES {
        raw.send(encode_message("me@127.0.0.1:1", "master", &format!("m{number}"), &body)).await;
    }
    drop(raw);
    let messages = server.delivered(MESSAGES).await;
    assert!(messages.iter().enumerate().all(|(number, message)| message.name == format!("m{number}")));
}

/// An intentional difference: C++ libprocess sends a body.
#[tokio::test]
async fn head_response_has_no_body() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send("HEAD /len?n=5 HTTP/1.1\r\nHost: h\r\n\r\n").await;
    let head = raw.head().await;
    assert_eq!(head.header("content-length"), Some("5"));
    raw.assert_kept_open().await;
}

/// An intentional difference: C++ libprocess sends chunks, which HTTP/1.0 does not support.
#[tokio::test]
async fn stream_for_http_1_0_ends_with_the_connection() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send("GET /stream HTTP/1.0\r\n\r\n").await;
    assert_eq!(raw.head().await.header("transfer-encoding"), None);
    assert_eq!(raw.rest().await, b"5\nhello20\n{\"type\":\"HEARTBEAT\"}");
}

#[tokio::test]
async fn http_1_0_connection_is_kept_alive_on_request() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    let (head, body) = raw.ask("GET /len?n=1 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n").await;
    assert_eq!(body, b"x");
    assert_eq!(head.header("connection"), Some("keep-alive"));
    raw.assert_kept_open().await;
}

#[tokio::test]
async fn handler_panic_returns_500() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    let (head, _) = raw.ask("GET /panic HTTP/1.1\r\nHost: h\r\n\r\n").await;
    assert_eq!(head.status, "500 Internal Server Error");
    raw.assert_kept_open().await;
}

#[tokio::test]
async fn undecodable_query_is_rejected() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    let (head, body) = raw.ask("GET /len?n=%zz HTTP/1.1\r\nHost: h\r\n\r\n").await;
    assert_eq!(head.status, "400 Bad Request");
    assert_eq!(body, b"Malformed % escape in '%zz': '%zz'");
    raw.assert_kept_open().await;
}
