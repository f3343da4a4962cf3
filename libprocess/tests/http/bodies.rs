//! Streaming request bodies.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use libprocess::http::{BasicAuthenticator, BodyError, BodyReader, Reply, Request, Response, Route, pipe};
use libprocess::{Context, Node, Process};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::support::{Raw, TIMEOUT};

type Read = Option<Result<Bytes, BodyError>>;

struct Sink {
    /// Receives the result of every body read.
    read: mpsc::UnboundedSender<Read>,
    /// Receives the body readers of `/sink/held`, which responds immediately.
    held: mpsc::UnboundedSender<BodyReader>,
    /// Receives the body readers of `/sink/idle`, which never responds.
    idle: mpsc::UnboundedSender<BodyReader>,
}

impl Process for Sink {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        let route = |path: &str| Route::new(path).stream_body();
        cx.route_with(route("count"), Self::count);
        cx.route_with(route("count/few").body_bytes_max(10), Self::count);
        cx.route_with(route("count/brisk").body_idle_timeout(Duration::from_millis(50)), Self::count);
        cx.route_with(route("count/private").realm("staff"), Self::count);
        cx.route_with(Route::new("typed").stream_body_of("a/b"), |_: &mut Self, _, request| {
            let streams = request.take_body().is_some();
            Response::text(format!("{streams} {}", request.body.len()))
        });
        cx.route_with(route("echo"), |_: &mut Self, cx, request| {
            let (writer, reader) = pipe(1024);
            let mut body = request.take_body().unwrap();
            let _running = cx.node().run(async move {
                while let Some(Ok(bytes)) = body.read().await {
                    writer.write(bytes);
                }
            });
            Response::stream("text/plain", reader)
        });
        cx.route_with(route("held"), |sink: &mut Self, _, request| {
            sink.held.send(request.take_body().unwrap()).unwrap();
            Response::accepted()
        });
        cx.route_with(route("idle"), |sink: &mut Self, _, request| {
            sink.idle.send(request.take_body().unwrap()).unwrap();
            Reply::later(std::future::pending())
        });
    }
}

impl Sink {
    fn count(&mut self, _cx: &mut Context<Self>, request: Request) -> Reply {
        let read = self.read.clone();
        Reply::later(async move {
            assert!(request.body.is_empty());
            let mut body = request.clone().take_body().unwrap();
            assert!(request.take_body().is_none());
            let mut count = 0;
            loop {
                let bytes = body.read().await;
                read.send(bytes.clone()).unwrap();
                match bytes {
                    Some(Ok(bytes)) => count += bytes.len(),
                    Some(Err(error)) => return error.into(),
                    None => return Response::text(count.to_string()),
                }
            }
        })
    }
}

struct Fixture {
    node: Node,
    read: mpsc::UnboundedReceiver<Read>,
    held: mpsc::UnboundedReceiver<BodyReader>,
    idle: mpsc::UnboundedReceiver<BodyReader>,
}

impl Fixture {
    async fn start() -> Self {
        let basic = BasicAuthenticator::new("staff", [("ann", "hunter2")]);
        let node = Node::builder().authenticator("staff", Arc::new(basic)).start().await.unwrap();
        let (reading, read) = mpsc::unbounded_channel();
        let (holding, held) = mpsc::unbounded_channel();
        let (idling, idle) = mpsc::unbounded_channel();
        let sink = node.spawn_as("sink", Sink { read: reading, held: holding, idle: idling }).unwrap();
        sink.ask(|_, _| ()).await.unwrap();
        Self { node, read, held, idle }
    }

    /// Opens a connection and sends the head of a request.
    async fn post(&self, path: &str, headers: &str) -> Raw {
        let mut raw = Raw::to(self.node.address()).await;
        raw.send(format!("POST {path} HTTP/1.1\r\nHost: h\r\n{headers}\r\n\r\n")).await;
        raw
    }

    async fn read(&mut self) -> Read {
        timeout(TIMEOUT, self.read.recv()).await.unwrap().unwrap()
    }
}

const CHUNKED: &str = "Transfer-Encoding: chunked";

async fn next<T>(received: &mut mpsc::UnboundedReceiver<T>) -> T {
    timeout(TIMEOUT, received.recv()).await.unwrap().unwrap()
}

#[tokio::test]
async fn handler_reads_chunks_before_the_body_is_complete() {
    let mut fixture = Fixture::start().await;
    let mut raw = fixture.post("/sink/count", CHUNKED).await;
    for chunk in ["3\r\none\r\n", "5\r\nthree\r\n"] {
        raw.send(chunk).await;
        let expected = chunk.split("\r\n").nth(1).unwrap();
        assert_eq!(fixture.read().await, Some(Ok(Bytes::from(expected))));
    }
    raw.send("0\r\n\r\n").await;
    let (head, body) = raw.read_response().await;
    assert_eq!((head.header("connection"), body.as_slice()), (None, &b"8"[..]));
    // The connection is reusable, and complete or empty bodies are read the same way.
    assert_eq!(raw.ask("POST /sink/count HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n\r\nhi").await.1, b"2");
    assert_eq!(raw.get("/sink/count", "X: y").await, (200, "0".to_owned()));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn streaming_can_be_limited_to_one_content_type() {
    let fixture = Fixture::start().await;
    for (media, expected) in [("a/b", "true 0"), ("a/c", "false 2")] {
        let headers = format!("Content-Type: {media}\r\nContent-Length: 2");
        let mut raw = fixture.post("/sink/typed", &headers).await;
        raw.send("hi").await;
        assert_eq!(raw.read_response().await.1, expected.as_bytes(), "{media}");
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn request_and_response_can_stream_concurrently() {
    let fixture = Fixture::start().await;
    let mut raw = fixture.post("/sink/echo", CHUNKED).await;
    raw.send("3\r\none\r\n").await;
    assert_eq!(raw.head().await.code(), 200);
    assert_eq!(raw.chunk().await, b"one");
    for _ in 0..100 {
        raw.send("5\r\nthree\r\n").await;
        assert_eq!(raw.chunk().await, b"three");
    }
    raw.send("0\r\n\r\n").await;
    assert_eq!(raw.chunk().await, b"");
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn unread_body_applies_backpressure() {
    const LENGTH: usize = 64 << 20;
    let mut fixture = Fixture::start().await;
    let raw = fixture.post("/sink/idle", &format!("Content-Length: {LENGTH}")).await;
    let mut body = next(&mut fixture.idle).await;
    let stream = raw.0.into_inner();
    let piece = vec![0; 1 << 16];
    let mut sent = 0;
    while sent < LENGTH {
        if timeout(Duration::from_millis(300), stream.writable()).await.is_err() {
            break;
        }
        sent += stream.try_write(&piece[..piece.len().min(LENGTH - sent)]).unwrap_or(0);
    }
    assert!(sent < LENGTH, "the whole body was buffered");
    let mut read = 0;
    while read < sent {
        read += body.read().await.unwrap().unwrap().len();
    }
    drop(stream);
    assert_eq!(body.read().await, Some(Err(BodyError::Broken)));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn body_that_violates_a_limit_fails() {
    let mut fixture = Fixture::start().await;
    let mut raw = fixture.post("/sink/count/few", CHUNKED).await;
    raw.send("6\r\n123456\r\n6\r\n123456\r\n").await;
    let (head, body) = raw.read_response().await;
    assert_eq!((head.code().as_u16(), head.header("connection")), (413, Some("close")));
    assert_eq!(body, b"request body exceeds the limit of 10 bytes");
    raw.assert_closed().await;

    let mut raw = fixture.post("/sink/count/few", "Content-Length: 11").await;
    assert_eq!(raw.read_response().await.0.code(), 413);

    let mut raw = fixture.post("/sink/count/brisk", CHUNKED).await;
    raw.send("3\r\none\r\n").await;
    let (head, body) = raw.read_response().await;
    assert_eq!(head.code(), 408);
    assert_eq!(body, b"timed out reading the request body: no data for 50ms");

    let mut raw = fixture.post("/sink/count", &format!("{CHUNKED}\r\nContent-Encoding: gzip")).await;
    assert_eq!(raw.read_response().await.0.code(), 415);

    while fixture.read.try_recv().is_ok() {}
    let mut raw = fixture.post("/sink/count", CHUNKED).await;
    raw.send("5\r\nth").await;
    assert_eq!(fixture.read().await, Some(Ok(Bytes::from("th"))));
    drop(raw);
    assert_eq!(fixture.read().await, Some(Err(BodyError::Broken)));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn body_is_not_read_before_authentication() {
    let mut fixture = Fixture::start().await;
    let mut raw = fixture.post("/sink/count/private", CHUNKED).await;
    let (head, _) = raw.read_response().await;
    assert_eq!((head.code().as_u16(), head.header("connection")), (401, Some("close")));
    assert!(fixture.read.try_recv().is_err());
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn body_ends_when_the_response_is_sent() {
    let mut fixture = Fixture::start().await;
    let mut raw = fixture.post("/sink/held", CHUNKED).await;
    raw.send("3\r\none\r\n").await;
    assert_eq!(raw.read_response().await.0.code(), 202);
    let mut body = next(&mut fixture.held).await;
    raw.assert_closed().await;
    loop {
        match timeout(TIMEOUT, body.read()).await.unwrap() {
            Some(Ok(_)) => {}
            end => break assert_eq!(end, Some(Err(BodyError::Answered))),
        }
    }
    fixture.node.shutdown().await;
}
