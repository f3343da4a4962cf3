//! Server limits and timeouts.

use std::time::Duration;

use libprocess::http::Limits;

use proptest::prelude::*;
use tokio::io::{AsyncWriteExt, BufReader, Interest};
use tokio::net::TcpSocket;
use tokio::time::timeout;

use super::support::{Raw, Server, TIMEOUT};

fn limits(change: impl FnOnce(&mut Limits)) -> Limits {
    let mut limits = Limits::default();
    change(&mut limits);
    limits
}

const SHORT: Duration = Duration::from_millis(50);

#[tokio::test]
async fn incomplete_head_times_out_but_idle_connections_do_not() {
    let server = Server::with(limits(|limits| limits.head_wait_max = SHORT)).await;
    let mut silent = server.raw().await;
    let mut used = server.raw().await;
    used.assert_kept_open().await;
    let mut slow = server.raw().await;
    let (head, body) = slow.ask("GET /acc HTTP/1.1\r\nHost: h\r\nX-Slow: ").await;
    assert_eq!(head.status, "408 Request Timeout");
    assert_eq!(body, b"timed out reading the request headers");
    slow.assert_closed().await;
    // The timeout also applies to the second request on a connection.
    let mut second = server.raw().await;
    second.assert_kept_open().await;
    assert_eq!(second.ask("G").await.0.status, "408 Request Timeout");
    second.assert_closed().await;
    silent.assert_kept_open().await;
    used.assert_kept_open().await;
}

#[tokio::test]
async fn head_over_the_limit_is_rejected() {
    let server = Server::with(limits(|limits| limits.head_bytes_max = 10_000)).await;
    let mut raw = server.raw().await;
    let request = format!("GET /acc HTTP/1.1\r\nHost: h\r\nX-Long: {}\r\n\r\n", "x".repeat(20_000));
    let (head, _) = raw.ask(request).await;
    assert_eq!(head.code(), 431);
    raw.assert_closed().await;
}

#[tokio::test]
async fn too_many_headers_are_rejected() {
    let server = Server::with(limits(|limits| limits.headers_max = 10)).await;
    let mut raw = server.raw().await;
    let (head, _) = raw.ask(format!("GET /acc HTTP/1.1\r\nHost: h\r\n{}\r\n", "X: y\r\n".repeat(11))).await;
    assert_eq!(head.code(), 431);
}

/// The declared length is sufficient; the server does not wait for the body.
#[tokio::test]
async fn large_body_is_rejected_by_its_content_length() {
    let server = Server::with(limits(|limits| limits.request_bytes_max = 1000)).await;
    let mut raw = server.raw().await;
    let (head, body) = raw.ask("POST /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 1001\r\n\r\n").await;
    assert_eq!(head.status, "413 Payload Too Large");
    assert_eq!(body, b"request body exceeds the limit of 1000 bytes");
    raw.assert_closed().await;
    let mut raw = server.raw().await;
    let (_, body) = raw
        .ask(format!("POST /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 1000\r\n\r\n{}", "z".repeat(1000)))
        .await;
    assert_eq!(body.len(), 1002);
    raw.assert_kept_open().await;
}

#[tokio::test]
async fn large_chunked_body_is_rejected_while_it_arrives() {
    let server = Server::with(limits(|limits| limits.message_bytes_max = 1000)).await;
    let mut raw = server.raw().await;
    let chunk = format!("100\r\n{}\r\n", "z".repeat(256));
    let head = "POST /master/name HTTP/1.1\r\nLibprocess-From: me\r\nTransfer-Encoding: chunked\r\n\r\n";
    // Far more than the server reads, so that closing without lingering would reset the connection.
    let (head, _) = raw.ask(format!("{head}{}", chunk.repeat(2000))).await;
    assert_eq!(head.status, "413 Payload Too Large");
    raw.assert_closed().await;
    assert!(server.sample.messages.lock().unwrap().is_empty());
}

#[tokio::test]
async fn stalled_body_times_out() {
    let server = Server::with(limits(|limits| limits.body_wait_max = SHORT)).await;
    let mut raw = server.raw().await;
    let (head, body) = raw.ask("POST /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 10\r\n\r\nhalf").await;
    assert_eq!(head.status, "408 Request Timeout");
    assert_eq!(body, b"timed out waiting for the rest of the request body");
    raw.assert_closed().await;
}

#[tokio::test]
async fn trickling_body_times_out() {
    let change = |limits: &mut Limits| {
        limits.body_wait_max = SHORT * 4;
        limits.body_bytes_per_second_min = 1000;
    };
    let server = Server::with(limits(change)).await;
    let mut raw = server.raw().await;
    raw.send("POST /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 100000\r\n\r\n").await;
    let drops = async {
        loop {
            raw.0.get_mut().write_all(b" ").await.unwrap();
            tokio::time::sleep(SHORT / 5).await;
            let mut ready = [0];
            if raw.0.get_ref().try_read(&mut ready).is_ok() {
                break;
            }
        }
    };
    timeout(TIMEOUT, drops).await.expect("the server times out the request");
    let rest = String::from_utf8(raw.rest().await).unwrap();
    assert!(rest.starts_with("TTP/1.1 408 Request Timeout"), "{rest}");
    assert!(rest.ends_with("the request body is below the minimum transfer rate"), "{rest}");
}

#[tokio::test]
async fn badly_framed_body_is_rejected() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    let (head, _) =
        raw.ask("POST /echo HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\nhello\r\n").await;
    assert_eq!(head.status, "400 Bad Request");
    raw.assert_closed().await;
}

#[tokio::test]
async fn connection_over_the_limit_is_rejected_until_another_closes() {
    let server = Server::with(limits(|limits| limits.connections_max = 1)).await;
    let mut first = server.raw().await;
    first.assert_kept_open().await;
    let mut second = server.raw().await;
    assert_eq!(second.read_response().await.0.status, "503 Service Unavailable");
    drop(first);
    loop {
        let mut next = server.raw().await;
        next.send("GET /acc HTTP/1.1\r\nHost: h\r\n\r\n").await;
        if next.head().await.code() == 202 {
            break;
        }
    }
}

#[tokio::test]
async fn one_client_cannot_use_all_connections() {
    let server = Server::with(limits(|limits| limits.connections_max = 8)).await;
    let from = async |machine: &str| {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind(machine.parse().unwrap()).unwrap();
        Raw(BufReader::new(socket.connect(server.address).await.unwrap()))
    };
    let mut greedy = Vec::new();
    for _ in 0..6 {
        greedy.push(from("127.0.0.2:0").await);
    }
    assert_eq!(from("127.0.0.2:0").await.read_response().await.0.status, "503 Service Unavailable");
    let mut others = (from("127.0.0.1:0").await, from("127.0.0.3:0").await);
    others.0.assert_kept_open().await;
    others.1.assert_kept_open().await;
    assert_eq!(from("127.0.0.3:0").await.read_response().await.0.status, "503 Service Unavailable");
    for raw in &mut greedy {
        raw.assert_kept_open().await;
    }
}

/// The response exceeds the socket buffers, and the client never reads it.
#[tokio::test]
async fn unread_response_times_out() {
    let server = Server::with(limits(|limits| limits.write_wait_max = SHORT)).await;
    let mut raw = server.raw().await;
    raw.send("GET /len?n=50000000 HTTP/1.1\r\nHost: h\r\n\r\n").await;
    // The server resets the connection, which is observable without reading.
    let reset = raw.0.get_ref().ready(Interest::ERROR);
    timeout(TIMEOUT, reset).await.unwrap().unwrap();
    assert!(raw.rest().await.len() < 50_000_000);
}

const LARGE_REQUEST: &str = "GET /len?n=8000000 HTTP/1.1\r\nHost: h\r\n\r\n";

#[tokio::test]
async fn stalled_reader_is_disconnected_to_make_room_for_another() {
    let server = Server::with(limits(|limits| {
        limits.stalled_responses_bytes_max = 0;
        limits.stalled_after = SHORT;
    }))
    .await;
    let (mut first, mut second) = (server.raw().await, server.raw().await);
    first.send(LARGE_REQUEST).await;
    second.send(LARGE_REQUEST).await;
    let either_is_reset = async {
        tokio::select! {
            _ = first.0.get_ref().ready(Interest::ERROR) => true,
            _ = second.0.get_ref().ready(Interest::ERROR) => false,
        }
    };
    let mut kept = if timeout(TIMEOUT, either_is_reset).await.unwrap() { second } else { first };
    assert_eq!(kept.ask("").await.1.len(), 8_000_000);
}

#[tokio::test]
async fn large_response_is_refused_until_others_have_been_read() {
    let server = Server::with(limits(|limits| limits.responses_bytes_max = 0)).await;
    let mut readers = Vec::new();
    for _ in 0..4 {
        let mut reader = server.raw().await;
        reader.send(LARGE_REQUEST).await;
        reader.0.get_ref().readable().await.unwrap();
        readers.push(reader);
    }
    let mut late = server.raw().await;
    assert_eq!(late.ask(LARGE_REQUEST).await.0.status, "503 Service Unavailable");
    late.assert_kept_open().await;
    assert_eq!(readers[0].ask("").await.1.len(), 8_000_000);
    assert_eq!(late.ask(LARGE_REQUEST).await.1.len(), 8_000_000);
}

#[tokio::test]
async fn handler_is_canceled_after_the_half_close_timeout() {
    let server = Server::with(limits(|limits| limits.half_closed_wait_max = SHORT)).await;
    let mut raw = server.raw().await;
    raw.send("GET /gate HTTP/1.1\r\nHost: h\r\n\r\n").await;
    raw.0.shutdown().await.unwrap();
    raw.assert_closed().await;
}

#[tokio::test]
async fn shutdown_aborts_endless_streams() {
    let mut server = Server::with(limits(|limits| limits.shutdown_wait_max = SHORT)).await;
    let mut idle = server.raw().await;
    idle.assert_kept_open().await;
    let (mut raw, writer) = server.open_stream().await;
    server.stop().await;
    raw.assert_closed().await;
    idle.assert_closed().await;
    writer.closed().await;
}

/// Random bytes, optionally after the start of a valid request.
fn garbage() -> impl Strategy<Value = Vec<u8>> {
    let start = prop::sample::select(vec![
        "",
        "GET / HTTP/1.1\r\nHost: h\r\n",
        "POST /master/m HTTP/1.1\r\nLibprocess-From: ",
        "POST /echo HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n",
        "POST /echo HTTP/1.1\r\nHost: h\r\nContent-Encoding: gzip\r\nContent-Length: 9\r\n\r\n",
        "POST /echo HTTP/1.1\r\nHost: h\r\nContent-Length: ",
        "GET /",
    ]);
    let rest = prop::collection::vec(any::<u8>(), 0..200);
    (start, rest).prop_map(|(start, rest)| [start.as_bytes(), &rest].concat())
}

#[test]
fn garbage_does_not_stop_the_server_or_hang_its_connection() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let server = runtime.block_on(Server::with(limits(|limits| limits.body_wait_max = SHORT)));
    proptest!(ProptestConfig::with_cases(128), |(garbage in garbage())| {
        runtime.block_on(async {
            let mut raw = server.raw().await;
            // The server may close the connection before it has read everything.
            let _ = raw.0.write_all(&garbage).await;
            let _ = raw.0.shutdown().await;
            raw.rest().await;
            server.raw().await.assert_kept_open().await;
        });
    });
}

/// Otherwise a few clients that declare large bodies and send little would block all others.
#[tokio::test]
async fn slow_large_body_is_rejected_when_others_are_waiting() {
    const LONG: usize = 100_000;
    let check = async |sender: &str| {
        let server = Server::with(limits(|limits| limits.bodies_bytes_max = LONG)).await;
        let mut slow = server.raw().await;
        slow.send(format!(
            "POST /master/m HTTP/1.1\r\nHost: h\r\n{sender}Content-Length: {LONG}\r\n\r\nslow"
        ))
        .await;
        let whole = "z".repeat(LONG);
        let sent = format!("POST /acc HTTP/1.1\r\nHost: h\r\nContent-Length: {LONG}\r\n\r\n{whole}");
        // Until the slow body holds its share of the budget, the others get immediate responses.
        let others = async {
            loop {
                assert_eq!(server.raw().await.ask(&sent).await.0.status, "202 Accepted");
            }
        };
        let (head, text) = tokio::select! {
            rejected = slow.read_response() => rejected,
            () = others => unreachable!("the loop never ends"),
        };
        assert_eq!(head.status, "408 Request Timeout");
        assert_eq!(text, b"the request body is arriving too slowly while other requests are waiting");
    };
    // Each case waits out the server's grace period, so they run concurrently.
    tokio::join!(check("Libprocess-From: a@127.0.0.1:1\r\n"), check(""));
}

/// Bodies that are each within the size limit can exceed the budget together. Requests and messages share the
/// budget.
#[tokio::test]
async fn large_bodies_wait_for_the_budget_and_small_ones_do_not() {
    const LONG: usize = 100_000;
    let change = |limits: &mut Limits| {
        limits.body_wait_max = SHORT;
        limits.bodies_bytes_max = LONG;
    };
    let server = Server::with(limits(change)).await;
    let long = |path| {
        format!(
            "POST {path} HTTP/1.1\r\nHost: h\r\nLibprocess-Fr: -\r\nContent-Length: {LONG}\r\n\r\n{}",
            "z".repeat(LONG)
        )
    };
    let request = long("/acc");
    let message = long("/master/name").replace("-Fr: -", "-From: me");
    let mut held = server.raw().await;
    held.send(long("/gate")).await;
    let refused = async {
        while server.raw().await.ask(&request).await.0.code() != 503 {} // Until the first request holds the budget.
    };
    timeout(TIMEOUT, refused).await.unwrap();
    for long in [&request, &message] {
        let mut raw = server.raw().await;
        let (head, body) = raw.ask(long).await;
        assert_eq!(head.status, "503 Service Unavailable");
        assert_eq!(body, b"too much request data is in flight; try again later");
        raw.assert_closed().await;
    }
    server.raw().await.assert_kept_open().await;
    server.sample.gate.notify_one();
    assert_eq!(held.read_response().await.1, b"opened");
    for long in [&request, &message] {
        assert_eq!(server.raw().await.ask(long).await.0.code(), 202);
    }
}

#[tokio::test]
async fn idle_timeout_closes_only_a_connection_without_a_response_or_a_message() {
    let idle_timeout = Some(Duration::from_secs(1));
    let mut server = Server::with(limits(|limits| limits.idle_timeout = idle_timeout)).await;
    let (mut stream, writer) = server.open_stream().await;
    let mut link = server.raw().await;
    link.send("POST /master/m HTTP/1.1\r\nLibprocess-From: me@127.0.0.1:1\r\nContent-Length: 0\r\n\r\n")
        .await;
    server.delivered(1).await;

    let mut used = server.raw().await;
    used.assert_kept_open().await;
    used.assert_closed().await;
    server.raw().await.assert_closed().await;

    link.assert_kept_open().await;
    assert!(writer.write("late"));
    assert_eq!(stream.chunk().await, b"late");
}
