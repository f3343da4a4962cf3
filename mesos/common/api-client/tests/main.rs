//! Tests of the client against a server that sends a fixed response.

use std::time::Duration;

use libprocess::http::{Client, StatusCode};
use mesos_api::ContentType;
use mesos_api::recordio::{self, RecordError};
use mesos_api::v1::TaskId;
use mesos_api_client::{Endpoint, Events, PostError, STREAM_ID, StreamError};
use stout::error::chain;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

async fn listen() -> (Endpoint, TcpListener) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/api", listener.local_addr().unwrap());
    (Endpoint::new(Client::new(), url, ContentType::Json), listener)
}

/// Serves one request. The task returns the request in lower case.
async fn serve(status: &str, body: &[u8]) -> (Endpoint, JoinHandle<String>) {
    let (endpoint, listener) = listen().await;
    let head = format!("HTTP/1.1 {status}\r\nMesos-Stream-Id: s1\r\nContent-Length: {}\r\n\r\n", body.len());
    let response = [head.as_bytes(), body].concat();
    let server = tokio::spawn(async move {
        let (mut socket, _) = listener.accept().await.unwrap();
        let mut request = Vec::new();
        while !request.ends_with(b"}") {
            request.push(socket.read_u8().await.unwrap());
        }
        socket.write_all(&response).await.unwrap();
        String::from_utf8(request).unwrap().to_lowercase()
    });
    (endpoint, server)
}

async fn subscribe(body: &[u8]) -> Events {
    let (endpoint, _server) = serve("200 OK", body).await;
    let response = endpoint.post(&TaskId::from("call")).await.unwrap();
    Events::new(response, ContentType::Json, "master")
}

#[tokio::test]
async fn call_has_the_content_type_the_token_and_only_valid_headers() {
    let (endpoint, server) = serve("202 Accepted", b"").await;
    let endpoint = endpoint.with_token(Some("t")).with_header(STREAM_ID, "s1").with_header("bad", "a\nb");
    let response = endpoint.post(&TaskId::from("call")).await.unwrap();
    endpoint.finish(response, &[StatusCode::ACCEPTED]).await.unwrap();
    let request = server.await.unwrap();
    let expected = [
        "post /api ",
        "accept: application/json",
        "content-type: application/json",
        "authorization: bearer t",
        "mesos-stream-id: s1",
        r#"{"value":"call"}"#,
    ];
    for part in expected {
        assert!(request.contains(part), "{part} is missing from {request}");
    }
    assert!(!request.contains("bad:"), "{request}");
}

#[tokio::test]
async fn rejection_has_the_status_and_the_body() {
    for (body, expected) in [("no such role", "403 Forbidden: no such role"), ("", "403 Forbidden")] {
        let (endpoint, _server) = serve("403 Forbidden", body.as_bytes()).await;
        let response = endpoint.post(&TaskId::from("call")).await.unwrap();
        let rejection = endpoint.finish(response, &[StatusCode::ACCEPTED]).await.unwrap_err();
        assert_eq!(rejection.to_string(), expected);
    }
}

#[tokio::test]
async fn call_without_a_response_times_out() {
    let (endpoint, _listener) = listen().await;
    let endpoint = endpoint.with_timeout(Duration::from_millis(10));
    let error = endpoint.post(&TaskId::from("call")).await.unwrap_err();
    assert!(matches!(error, PostError::Timeout(..)), "{error}");
}

#[tokio::test]
async fn events_arrive_in_order_until_the_stream_closes() {
    let records = [recordio::encode(br#"{"value":"a"}"#), recordio::encode(br#"{"value":"b"}"#)];
    let mut events = subscribe(&records.concat()).await;
    assert_eq!(events.stream_id(), "s1");
    assert_eq!(events.next::<TaskId>().await.unwrap().value, "a");
    assert_eq!(events.next::<TaskId>().await.unwrap().value, "b");
    let error = events.next::<TaskId>().await.unwrap_err();
    assert_eq!(chain(&error), "the master closed the event stream");
}

#[tokio::test]
async fn invalid_event_is_reported_with_its_cause() {
    let error = subscribe(&recordio::encode(b"{}")).await.next::<TaskId>().await.unwrap_err();
    assert_eq!(chain(&error), "failed to decode an event from the master: missing required field 'value'");
}

#[tokio::test]
async fn oversized_event_is_rejected_by_its_length() {
    let length = format!("{}\n", (64 << 20) + 1);
    let error = subscribe(length.as_bytes()).await.next::<TaskId>().await.unwrap_err();
    assert!(matches!(error, StreamError::Record(RecordError::TooLong { .. })), "{error}");
}
