//! Reception of messages from other nodes.

use std::time::Duration;

use libprocess::http::{Limits, encode_message};
use proptest::prelude::*;
use tokio::io::AsyncWriteExt;
use tokio::time::timeout;

use super::support::{Raw, Server, TIMEOUT};

const FROM: &str = "me(1)@127.0.0.1:5051";

const SHORT: Duration = Duration::from_millis(50);

fn limits(change: impl FnOnce(&mut Limits)) -> Limits {
    let mut limits = Limits::default();
    change(&mut limits);
    limits
}

async fn codes(raw: &mut Raw, count: usize) -> Vec<u16> {
    let mut codes = Vec::new();
    for _ in 0..count {
        codes.push(raw.read_response().await.0.code().as_u16());
    }
    codes
}

#[tokio::test]
async fn responses_keep_their_order_when_messages_and_requests_are_mixed() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    let known = encode_message(FROM, "master", "m", b"abc");
    let unknown = encode_message(FROM, "nobody", "m", b"");
    let request = b"GET /len?n=0 HTTP/1.1\r\nHost: h\r\n\r\n".to_vec();
    let sent = [&known, &unknown, &known, &request, &known, &unknown, &request, &known];
    raw.send(sent.into_iter().flatten().copied().collect::<Vec<u8>>()).await;
    assert_eq!(codes(&mut raw, 8).await, [202, 404, 202, 200, 202, 404, 200, 202]);
    assert_eq!(server.delivered(4).await.len(), 4);
    raw.assert_kept_open().await;
}

#[tokio::test]
async fn all_messages_of_one_write_are_delivered_and_acknowledged() {
    const MESSAGES: usize = 20_000;
    let server = Server::start().await;
    let raw = server.raw().await;
    let (reading, mut writing) = raw.0.into_inner().into_split();
    let sending = tokio::spawn(async move {
        let all: Vec<u8> =
            (0..MESSAGES).flat_map(|n| encode_message(FROM, "master", &format!("m{n}"), b"x")).collect();
        writing.write_all(&all).await.unwrap();
        writing
    });
    let mut responses = Vec::new();
    let reading = async {
        let mut reading = reading;
        while responses.windows(4).filter(|end| end == b"\r\n\r\n").count() < MESSAGES {
            tokio::io::AsyncReadExt::read_buf(&mut reading, &mut responses).await.unwrap();
        }
    };
    timeout(TIMEOUT, reading).await.unwrap();
    drop(sending.await.unwrap());
    assert_eq!(String::from_utf8(responses).unwrap().matches("HTTP/1.1 202 Accepted\r\n").count(), MESSAGES);
    let messages = server.delivered(MESSAGES).await;
    assert!(messages.iter().enumerate().all(|(n, message)| message.name == format!("m{n}")));
}

#[tokio::test]
async fn large_body_arrives_intact_with_content_length_or_chunked() {
    let server = Server::start().await;
    let body: Vec<u8> = (0..5_000_000_u32).map(|n| n as u8).collect();
    let plain = format!(
        "POST /master/m HTTP/1.1\r\nLibprocess-From: {FROM}\r\nContent-Length: {}\r\n\r\n",
        body.len()
    );
    let chunked =
        format!("POST /master/m HTTP/1.1\r\nLibprocess-From: {FROM}\r\nTransfer-Encoding: chunked\r\n\r\n");
    let mut chunks = chunked.into_bytes();
    for chunk in body.chunks(100_000) {
        chunks.extend_from_slice(format!("{:X}\r\n", chunk.len()).as_bytes());
        chunks.extend_from_slice(chunk);
        chunks.extend_from_slice(b"\r\n");
    }
    chunks.extend_from_slice(b"0\r\n\r\n");
    let mut raw = server.raw().await;
    raw.send(encode_message(FROM, "master", "m", &body)).await;
    raw.send([plain.as_bytes(), &body].concat()).await;
    raw.send(chunks).await;
    raw.send(encode_message(FROM, "master", "m", b"end")).await;
    let messages = server.delivered(4).await;
    assert!(messages[..3].iter().all(|message| message.body == body));
    assert_eq!(messages[3].body, "end");
}

/// The documented limit for the first of several chunks.
const FIRST_CHUNK_BYTES_MAX: usize = 128 << 10;

/// Returns a message whose body is two chunks of `chunk_bytes` each.
fn message_in_two_chunks(chunk_bytes: usize) -> String {
    let head =
        format!("POST /master/m HTTP/1.1\r\nLibprocess-From: {FROM}\r\nTransfer-Encoding: chunked\r\n\r\n");
    let chunk = format!("{chunk_bytes:x}\r\n{}\r\n", "y".repeat(chunk_bytes));
    format!("{head}{chunk}{chunk}0\r\n\r\n")
}

/// The read that completes the first chunk also returns a part of the second, which must not count.
#[tokio::test]
async fn first_chunk_within_the_limit_is_accepted_wherever_a_read_ends() {
    for chunk_bytes in [70_000, 100_000, FIRST_CHUNK_BYTES_MAX] {
        for cut in [1, chunk_bytes / 2, chunk_bytes] {
            let server = Server::start().await;
            let mut raw = server.raw().await;
            let message = message_in_two_chunks(chunk_bytes);
            let (start, rest) = message.split_at(cut);
            raw.send(start).await;
            // A round trip on another connection gives the server time to read the start.
            server.raw().await.assert_kept_open().await;
            raw.send(rest).await;
            assert_eq!(codes(&mut raw, 1).await, [202], "chunks of {chunk_bytes} bytes, cut at {cut}");
            assert!(server.delivered(1).await[0].body == "y".repeat(2 * chunk_bytes));
        }
    }
}

/// The chunk has already been read whole, and handing it to hyper would count it against the budget twice.
#[tokio::test]
async fn very_large_chunk_must_be_the_only_one() {
    let server = Server::start().await;
    for chunk_bytes in [FIRST_CHUNK_BYTES_MAX + 1, 1 << 20] {
        let (head, body) = server.raw().await.ask(message_in_two_chunks(chunk_bytes)).await;
        assert_eq!(head.status, "400 Bad Request");
        assert_eq!(body, b"chunk is too large for a message with multiple chunks");
    }
}

#[tokio::test]
async fn message_of_any_size_from_another_address_is_rejected_for_that_reason() {
    let server = Server::with(limits(|limits| limits.require_peer_address_ip_match = true)).await;
    for body_bytes in [1, 100_000, 1 << 20] {
        let message = encode_message("me(1)@192.0.2.1:5051", "master", "m", &vec![0; body_bytes]);
        let (head, body) = server.raw().await.ask(message).await;
        let reason = String::from_utf8(body).unwrap();
        assert_eq!(head.status, "400 Bad Request");
        assert!(reason.starts_with("UPID IP address validation failed"), "{body_bytes} bytes: {reason}");
    }
    assert_eq!(server.delivered(0).await, []);
}

#[tokio::test]
async fn message_with_a_stalled_body_times_out() {
    let server = Server::with(limits(|limits| limits.body_wait_max = SHORT)).await;
    let mut raw = server.raw().await;
    let mut message = encode_message(FROM, "master", "m", b"abc");
    message.truncate(message.len() - 1);
    raw.send(message).await;
    let (head, body) = raw.read_response().await;
    assert_eq!(head.status, "408 Request Timeout");
    assert_eq!(body, b"timed out waiting for the rest of the request body");
    raw.assert_closed().await;
}

#[tokio::test]
async fn message_head_times_out_but_idle_time_between_messages_does_not() {
    let server = Server::with(limits(|limits| limits.head_wait_max = SHORT)).await;
    let message = encode_message(FROM, "master", "m", b"abc");
    let mut silent = server.raw().await;
    silent.send(&message).await;
    assert_eq!(codes(&mut silent, 1).await, [202]);
    let mut slow = server.raw().await;
    slow.send([&message[..], &message[..30]].concat()).await;
    assert_eq!(codes(&mut slow, 2).await, [202, 408]);
    slow.assert_closed().await;
    silent.send(&message).await;
    assert_eq!(codes(&mut silent, 1).await, [202]);
}

/// The server stops reading from such a peer, so that pending responses do not accumulate in memory.
#[tokio::test]
async fn peer_that_reads_no_responses_is_disconnected() {
    let server = Server::with(limits(|limits| limits.write_wait_max = SHORT)).await;
    let mut raw = server.raw().await;
    let messages = encode_message(FROM, "nobody", "m", b"").repeat(1000);
    let cut = async { while raw.0.get_mut().write_all(&messages).await.is_ok() {} };
    timeout(TIMEOUT, cut).await.expect("the peer is disconnected");
}

type Message = (String, &'static str, String, Vec<u8>);

fn message() -> impl Strategy<Value = Message> {
    let from = prop::sample::select(vec![FROM, "other(2)@[::1]:5", "noPID"]).prop_map(str::to_owned);
    let id = prop::sample::select(vec!["master", "slave-observer(1)"]);
    let body = prop_oneof![
        prop::collection::vec(any::<u8>(), 0..1),
        prop::collection::vec(any::<u8>(), 1..50),
        prop::collection::vec(any::<u8>(), 9_000..30_000),
    ];
    (from, id, "[A-Za-z.]{1,20}", body)
}

/// The delivered messages are the same however their bytes are split.
#[test]
fn splitting_the_input_does_not_change_the_messages() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let cases = (prop::collection::vec(message(), 1..12), prop::collection::vec(1_usize..4000, 1..20));
    proptest!(ProptestConfig::with_cases(64), |((messages, pieces) in cases)| {
        runtime.block_on(async {
            let server = Server::start().await;
            let mut raw = server.raw().await;
            let bytes: Vec<u8> = messages
                .iter()
                .flat_map(|(from, id, name, body)| encode_message(from, id, name, body))
                .collect();
            let mut rest = bytes.as_slice();
            let mut pieces = pieces.iter().cycle();
            while let Some(piece) = pieces.next().filter(|_| !rest.is_empty()) {
                let (piece, behind) = rest.split_at((*piece).min(rest.len()));
                raw.send(piece).await;
                tokio::task::yield_now().await;
                rest = behind;
            }
            assert_eq!(codes(&mut raw, messages.len()).await, vec![202; messages.len()]);
            let came = server.delivered(messages.len()).await.into_iter();
            let came = came.map(|it| (it.from, it.id, it.name, it.body.to_vec()));
            assert!(came.eq(messages.into_iter().map(|(from, id, name, body)| (from, id.to_owned(), name, body))));
        });
    });
}

/// At worst, mutated messages cause their own connection to close promptly.
#[test]
fn mutated_messages_do_not_stop_the_server_or_hang_their_connection() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let server = runtime.block_on(Server::with(limits(|limits| limits.body_wait_max = SHORT)));
    let changes = prop::collection::vec((any::<prop::sample::Index>(), any::<u8>(), 0..3), 1..5);
    let cases = (prop::collection::vec(message(), 1..4), changes);
    proptest!(ProptestConfig::with_cases(64), |((messages, changes) in cases)| {
        let mut bytes: Vec<u8> = messages
            .iter()
            .flat_map(|(from, id, name, body)| encode_message(from, id, name, body))
            .collect();
        for (at, byte, kind) in changes {
            let at = at.index(bytes.len().min(400));
            match kind {
                0 => bytes[at] = byte,
                1 => bytes.insert(at, byte),
                _ => drop(bytes.remove(at)),
            }
        }
        runtime.block_on(async {
            let mut raw = server.raw().await;
            // The server may close the connection before it has read everything.
            let _ = raw.0.write_all(&bytes).await;
            let _ = raw.0.shutdown().await;
            raw.rest().await;
            server.raw().await.assert_kept_open().await;
        });
    });
}
