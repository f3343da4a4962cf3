//! Replays requests and messages recorded from a C++ libprocess server against this implementation.

use libprocess::http::{Limits, encode_message};
use serde_json::Value;

use super::support::{Head, Raw, Server};

fn samples(kind: &str) -> Vec<Value> {
    let lines = include_str!("../samples/libprocess.jsonl").lines();
    let samples = lines.map(|line| serde_json::from_str::<Value>(line).unwrap());
    samples.filter(|sample| sample["kind"] == kind).collect()
}

/// The samples store each byte as the character with the same code point.
fn bytes(text: &Value) -> Vec<u8> {
    text.as_str().unwrap().chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect()
}

/// An intentional difference: requests other than messages need a `Host` header.
fn with_host(request: &Value) -> Vec<u8> {
    let text = request.as_str().unwrap();
    let lowercase = text.to_lowercase();
    let is_message = text.starts_with("POST")
        && (lowercase.contains("libprocess-from:") || text.contains(": libprocess/"));
    if is_message || text.contains("Host:") {
        return bytes(request);
    }
    bytes(&text.replace(" HTTP/1.1\r\n", " HTTP/1.1\r\nHost: h\r\n").into())
}

#[tokio::test]
async fn responses_match_the_recording() {
    replay(usize::MAX).await;
}

#[tokio::test]
async fn responses_match_the_recording_when_sent_byte_by_byte() {
    replay(1).await;
}

/// Sends every recorded request in chunks of the given size.
async fn replay(piece_bytes: usize) {
    let server = Server::start().await;
    let mut limits = Limits::default();
    limits.require_peer_address_ip_match = true;
    let strict_server = Server::with(limits).await;
    let samples = samples("request");
    assert_eq!(samples.len(), 36);
    for sample in &samples {
        eprintln!("{}", sample["id"]);
        let strict = sample.get("server_flag").is_some();
        let mut raw = if strict { strict_server.raw().await } else { server.raw().await };
        for piece in with_host(&sample["request"]).chunks(piece_bytes) {
            raw.send(piece).await;
            tokio::task::yield_now().await;
        }
        if sample["status"].is_null() {
            // An intentional difference: the C++ server closes silently, whereas this one responds with 400.
            assert_eq!(raw.read_response().await.0.status, "400 Bad Request");
        } else {
            check(sample, &mut raw).await;
        }
        match sample["connection"].as_str() {
            Some("kept open") => raw.assert_kept_open().await,
            _ => raw.assert_closed().await,
        }
    }
}

async fn check(sample: &Value, raw: &mut Raw) {
    let (head, body) = raw.read_response().await;
    assert_eq!(head.status, sample["status"]);
    check_headers(sample, &head);
    if head.header("transfer-encoding") == Some("chunked") {
        return check_stream(sample, raw).await;
    }
    let port = raw.0.get_ref().local_addr().unwrap().port();
    let expected = sample["body"].as_str().unwrap().replace("PORT", &port.to_string());
    assert_eq!(String::from_utf8(body).unwrap(), expected);
}

fn check_headers(sample: &Value, head: &Head) {
    let expected = sample["headers"].as_object().unwrap();
    for (name, value) in expected {
        assert_eq!(head.header(name), value.as_str(), "{name}");
    }
    assert!(head.header("date").is_some_and(|date| date.ends_with(" GMT")));
    if !expected.contains_key("Content-Type") {
        assert_eq!(head.header("content-type"), None);
    }
}

/// The sample's body is the rest of the connection's output: the chunks, which must match exactly, and the
/// response to the next request, whose header order may differ.
async fn check_stream(sample: &Value, raw: &mut Raw) {
    let expected = bytes(&sample["body"]);
    let expected = String::from_utf8(expected).unwrap();
    let (chunks, behind) = expected.split_once("HTTP/1.1 ").unwrap();
    assert_eq!(String::from_utf8(raw.exactly(chunks.len()).await).unwrap(), chunks);
    let (head, _) = raw.read_response().await;
    assert_eq!(head.status, behind.lines().next().unwrap());
}

#[test]
fn encoded_messages_match_the_recording() {
    for sample in samples("sent") {
        let from = "slave-observer(1)@127.0.0.1:5050";
        let ping = encode_message(from, "you(1)", "mesos.internal.PingSlaveMessage", &[8, 1]);
        let pong = encode_message(from, "you(1)", "mesos.internal.PongSlaveMessage", b"");
        let sent = [ping, pong].concat();
        assert_eq!(String::from_utf8(sent).unwrap(), String::from_utf8(bytes(&sample["bytes"])).unwrap());
    }
}

#[tokio::test]
async fn message_reaches_the_service_unchanged() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send(encode_message("me(1)@127.0.0.1:5051", "slave-observer(1)", "some.Name", b"abc")).await;
    raw.send("POST /master HTTP/1.0\r\nLibprocess-From: me\r\nContent-Length: 0\r\n\r\n").await;
    let messages = server.delivered(2).await;
    assert_eq!(messages[0].from, "me(1)@127.0.0.1:5051");
    assert_eq!(messages[0].id, "slave-observer(1)");
    assert_eq!(messages[0].name, "some.Name");
    assert_eq!(messages[0].body, "abc");
    assert_eq!((messages[1].id.as_str(), messages[1].name.as_str()), ("master", ""));
}
