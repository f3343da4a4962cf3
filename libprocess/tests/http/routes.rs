//! Per-route settings.

use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{Limits, Reply, Response, Route, Writer, pipe};
use libprocess::{Clock, Context, Node, Process, Time};
use tokio::sync::{Semaphore, mpsc};
use tokio::time::timeout;

use super::support::{Raw, TIMEOUT};

struct Shop {
    /// Releases the response of `gate`.
    gate: Arc<Semaphore>,
    opened: mpsc::UnboundedSender<Writer>,
}

impl Process for Shop {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route_with(Route::new("items/{item}/parts/{part}"), |_, _, request| {
            Response::text(
                request.params.iter().map(|(name, value)| format!("{name}={value};")).collect::<String>(),
            )
        });
        cx.route_with(Route::new("small").body_bytes_max(4), |_, _, request| {
            Response::ok().with_body("a/b", request.body)
        });
        cx.route_with(Route::new("large").body_bytes_max(100), |_, _, request| {
            Response::text(request.body.len().to_string())
        });
        let slow = Route::new("slow").response_timeout(Duration::from_secs(5));
        cx.route_with(slow, |_, _, _| Reply::later(std::future::pending()));
        let gate = Arc::clone(&self.gate);
        cx.serve_with(Route::new("gate").concurrent_max(1), move |_| {
            let gate = Arc::clone(&gate);
            Reply::later(async move {
                gate.acquire().await.unwrap().forget();
                Response::text("opened")
            })
        });
        cx.route_with(Route::new("open").concurrent_max(1), |shop: &mut Self, _, _| {
            let (writer, reader) = pipe(1024);
            shop.opened.send(writer).unwrap();
            Response::stream("text/plain", reader)
        });
    }
}

struct Fixture {
    node: Node,
    gate: Arc<Semaphore>,
    opened: mpsc::UnboundedReceiver<Writer>,
}

impl Fixture {
    async fn start(clock: Clock) -> Self {
        let mut limits = Limits::default();
        limits.request_bytes_max = 50;
        let node = Node::builder().limits(limits).clock(clock).start().await.unwrap();
        let (gate, (opening, opened)) = (Arc::new(Semaphore::new(0)), mpsc::unbounded_channel());
        let shop = node.spawn_as("shop", Shop { gate: Arc::clone(&gate), opened: opening }).unwrap();
        shop.ask(|_, _| ()).await.unwrap();
        Self { node, gate, opened }
    }

    async fn raw(&self) -> Raw {
        Raw::to(self.node.address()).await
    }
}

#[tokio::test]
async fn path_parameters_reach_the_handler() {
    let fixture = Fixture::start(Clock::system()).await;
    let mut raw = fixture.raw().await;
    let found = raw.get("/shop/items/a%20b/parts/7?x=y", "X: y").await;
    assert_eq!(found, (200, "item=a b;part=7;".to_owned()));
    let (status, text) = raw.get("/shop/items/%zz/parts/7", "X: y").await;
    assert_eq!((status, text.as_str()), (400, "Malformed % escape in '%zz': '%zz'"));
    assert_eq!(raw.get("/shop/items/7", "X: y").await.0, 404);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn route_body_limit_overrides_the_server_limit() {
    let fixture = Fixture::start(Clock::system()).await;
    let ask = async |path: &str, length: usize| {
        let body = "x".repeat(length);
        let request = format!("POST {path} HTTP/1.1\r\nHost: h\r\nContent-Length: {length}\r\n\r\n{body}");
        fixture.raw().await.ask(request).await.0.code().as_u16()
    };
    assert_eq!(ask("/shop/small", 4).await, 200);
    assert_eq!(ask("/shop/small", 5).await, 413);
    assert_eq!(ask("/shop/large", 100).await, 200);
    assert_eq!(ask("/shop/large", 101).await, 413);
    assert_eq!(ask("/shop/items/1/parts/1", 51).await, 413);
    // No handler would read the body, so the size limit does not apply.
    assert_eq!(ask("/shop/nothing", 1000).await, 404);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn rejected_request_with_a_small_body_keeps_the_connection_open() {
    let fixture = Fixture::start(Clock::system()).await;
    let mut raw = fixture.raw().await;
    let (head, _) = raw.ask("POST /shop/nothing HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nbody").await;
    assert_eq!((head.code().as_u16(), head.header("connection")), (404, None));
    assert_eq!(raw.get("/shop/items/1/parts/2", "X: y").await.0, 200);
    // The body will not arrive, because the server does not send `100 Continue`.
    let (head, _) = raw
        .ask("POST /shop/nothing HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n")
        .await;
    assert_eq!((head.code().as_u16(), head.header("connection")), (404, Some("close")));
    raw.assert_closed().await;
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn slow_response_times_out() {
    let clock = Clock::paused(Time::EPOCH);
    let fixture = Fixture::start(clock.clone()).await;
    let mut raw = fixture.raw().await;
    let responded = tokio::spawn(async move { raw.get("/shop/slow", "X: y").await });
    while !responded.is_finished() {
        clock.advance(Duration::from_secs(5)).await;
        tokio::task::yield_now().await;
    }
    assert_eq!(responded.await.unwrap(), (504, "the response timed out after 5s".to_owned()));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn request_over_the_concurrency_limit_is_rejected() {
    let mut fixture = Fixture::start(Clock::system()).await;
    // Either request may arrive first.
    let get = |mut raw: Raw| tokio::spawn(async move { raw.get("/shop/gate", "X: y").await });
    let (one, other) = (get(fixture.raw().await), get(fixture.raw().await));
    let mut both = futures::future::select(one, other);
    let (refused, waiting) = timeout(TIMEOUT, &mut both).await.unwrap().factor_first();
    let text = "'/shop/gate' has reached its limit of 1 concurrent requests";
    assert_eq!(refused.unwrap(), (503, text.to_owned()));
    fixture.gate.add_permits(2);
    assert_eq!(waiting.await.unwrap().0, 200);
    assert_eq!(fixture.raw().await.get("/shop/gate", "X: y").await.0, 200);

    // A streaming response is in flight until it ends.
    let mut streaming = fixture.raw().await;
    streaming.send("GET /shop/open HTTP/1.1\r\nHost: h\r\n\r\n").await;
    let writer = timeout(TIMEOUT, fixture.opened.recv()).await.unwrap().unwrap();
    assert_eq!(streaming.head().await.code(), 200);
    let mut raw = fixture.raw().await;
    assert_eq!(raw.get("/shop/open", "X: y").await.0, 503);
    drop(writer);
    assert!(streaming.chunk().await.is_empty());
    raw.send("GET /shop/open HTTP/1.1\r\nHost: h\r\n\r\n").await;
    assert_eq!(raw.head().await.code(), 200);
    fixture.node.shutdown().await;
}
