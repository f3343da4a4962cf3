//! Authentication realms and disabled endpoints.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::{BoxFuture, FutureExt};
use libprocess::http::{
    Authentication, Authenticator, BasicAuthenticator, CombinedAuthenticator, Limits, Principal, Request,
    Response, Route, Validity, pipe,
};
use libprocess::{Clock, Context, Failure, Node, Process, Time};
use tokio::sync::{Semaphore, mpsc};
use tokio::time::timeout;

use super::support::{Raw, TIMEOUT};

/// `ann:hunter2`.
const ANN: &str = "Authorization: Basic YW5uOmh1bnRlcjI=";

/// An irrelevant header, for requests without credentials.
const NONE: &str = "X: y";

/// Records the order of its requests, and responds with their principal.
#[derive(Default)]
struct Desk {
    seen: Arc<Mutex<Vec<String>>>,
}

impl Process for Desk {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        for realm in ["staff", "slow", "quick"] {
            let route = Route::new(realm).help("Returns the principal.").realm(realm);
            cx.route_with(route, move |desk, _cx, request: Request| {
                desk.seen.lock().unwrap().push(realm.to_owned());
                Response::text(request.principal.map_or("nobody".to_owned(), |who| who.to_string()))
            });
        }
        cx.serve("look", "Requires no authentication.", |_| Response::text("open"));
        cx.serve_with(Route::new("peek").realm("staff"), |_| Response::text("seen"));
    }
}

/// Accepts every request, each once a permit is available.
struct Gate {
    permits: Semaphore,
    asked: mpsc::UnboundedSender<()>,
}

impl Gate {
    fn new(permits: usize) -> (Arc<Self>, mpsc::UnboundedReceiver<()>) {
        let (asked, asking) = mpsc::unbounded_channel();
        (Arc::new(Self { permits: Semaphore::new(permits), asked }), asking)
    }
}

impl Authenticator for Gate {
    fn scheme(&self) -> String {
        "Gate".to_owned()
    }

    fn authenticate<'a>(&'a self, _request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        async {
            self.asked.send(()).unwrap();
            self.permits.acquire().await.unwrap().forget();
            Ok(Authentication::Authenticated(Principal::new("gate")))
        }
        .boxed()
    }
}

/// Returns the same rejection or error for every request.
struct Fixed(Result<Authentication, Failure>);

impl Authenticator for Fixed {
    fn scheme(&self) -> String {
        "Grim".to_owned()
    }

    fn authenticate<'a>(&'a self, _request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        std::future::ready(self.0.clone()).boxed()
    }
}

fn basic() -> Arc<dyn Authenticator> {
    Arc::new(BasicAuthenticator::new("staff", [("ann", "hunter2")]))
}

async fn desk(node: &Node) -> Arc<Mutex<Vec<String>>> {
    let seen = Arc::default();
    let desk = node.spawn_as("desk", Desk { seen: Arc::clone(&seen) }).unwrap();
    desk.ask(|_, _| ()).await.unwrap();
    seen
}

#[tokio::test]
async fn realm_requires_authentication_once_it_has_an_authenticator() {
    let node = Node::builder().start().await.unwrap();
    desk(&node).await;
    let mut raw = Raw::to(node.address()).await;
    assert_eq!(raw.get("/desk/staff", NONE).await, (200, "nobody".to_owned()));

    node.set_authenticator("staff", basic());
    for path in ["/desk/staff", "/desk/peek"] {
        let (head, body) = raw.ask(format!("GET {path} HTTP/1.1\r\nHost: h\r\n\r\n")).await;
        assert_eq!((head.code().as_u16(), body.len()), (401, 0), "{path}");
        assert_eq!(head.header("www-authenticate"), Some("Basic realm=\"staff\""));
    }
    assert_eq!(raw.get("/desk/staff", ANN).await, (200, "ann".to_owned()));
    assert_eq!(raw.get("/desk/peek", ANN).await, (200, "seen".to_owned()));
    assert_eq!(raw.get("/desk/look", NONE).await, (200, "open".to_owned()));

    node.unset_authenticator("staff");
    assert_eq!(raw.get("/desk/staff", NONE).await, (200, "nobody".to_owned()));
    node.shutdown().await;
}

#[tokio::test]
async fn rejections_are_reported_and_distinguished_from_errors() {
    let fixed = |result| Arc::new(Fixed(result)) as Arc<dyn Authenticator>;
    let forbids = || fixed(Ok(Authentication::Forbidden("not today".to_owned())));
    let node = Node::builder()
        .authenticator("slow", forbids())
        .authenticator("quick", fixed(Err("the directory is down".into())))
        .authenticator("staff", Arc::new(CombinedAuthenticator::new([forbids(), basic()])))
        .start()
        .await
        .unwrap();
    desk(&node).await;
    let mut raw = Raw::to(node.address()).await;
    assert_eq!(raw.get("/desk/slow", NONE).await, (403, "not today".to_owned()));
    assert_eq!(raw.get("/desk/quick", NONE).await, (500, "the directory is down".to_owned()));
    assert_eq!(raw.get("/desk/staff", NONE).await.0, 401);
    assert_eq!(raw.get("/desk/staff", ANN).await, (200, "ann".to_owned()));
    node.shutdown().await;
}

#[tokio::test]
async fn requests_to_a_process_keep_their_order_behind_a_slow_authenticator() {
    let (slow, mut slow_asked) = Gate::new(0);
    let (quick, mut quick_asked) = Gate::new(100);
    let node = Node::builder().start().await.unwrap();
    node.set_authenticator("slow", Arc::clone(&slow) as Arc<dyn Authenticator>);
    node.set_authenticator("quick", quick);
    let seen = desk(&node).await;

    let mut first = Raw::to(node.address()).await;
    first.send("GET /desk/slow HTTP/1.1\r\nHost: h\r\n\r\nGET /desk/look HTTP/1.1\r\nHost: h\r\n\r\n").await;
    timeout(TIMEOUT, slow_asked.recv()).await.unwrap();
    let mut second = Raw::to(node.address()).await;
    second.send("GET /desk/quick HTTP/1.1\r\nHost: h\r\n\r\n").await;
    timeout(TIMEOUT, quick_asked.recv()).await.unwrap();
    // Unauthenticated routes and other processes do not wait.
    let mut third = Raw::to(node.address()).await;
    assert_eq!(third.get("/desk/look", NONE).await.0, 200);
    assert_eq!(third.get("/help/desk", NONE).await.0, 200);
    assert!(seen.lock().unwrap().is_empty());

    slow.permits.add_permits(1);
    assert_eq!(second.read_response().await.1, b"gate");
    assert_eq!(*seen.lock().unwrap(), ["slow", "quick"]);
    // Responses on one connection also stay in order.
    assert_eq!(first.read_response().await.1, b"gate");
    assert_eq!(first.read_response().await.1, b"open");
    node.shutdown().await;
}

#[tokio::test]
async fn disconnected_client_releases_its_place_in_the_queue() {
    let (slow, mut slow_asked) = Gate::new(0);
    let mut limits = Limits::default();
    limits.half_closed_wait_max = Duration::from_millis(10);
    let node = Node::builder().limits(limits).authenticator("slow", slow).start().await.unwrap();
    desk(&node).await;
    let mut first = Raw::to(node.address()).await;
    first.send("GET /desk/slow HTTP/1.1\r\nHost: h\r\n\r\n").await;
    timeout(TIMEOUT, slow_asked.recv()).await.unwrap();
    let mut second = Raw::to(node.address()).await;
    second.send("GET /desk/quick HTTP/1.1\r\nHost: h\r\n\r\n").await;
    drop(first);
    assert_eq!(second.read_response().await.1, b"nobody");
    node.shutdown().await;
}

#[tokio::test]
async fn stalled_authenticator_times_out() {
    let (slow, mut slow_asked) = Gate::new(0);
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).authenticator("slow", slow).start().await.unwrap();
    desk(&node).await;
    let mut raw = Raw::to(node.address()).await;
    raw.send("GET /desk/slow HTTP/1.1\r\nHost: h\r\n\r\n").await;
    timeout(TIMEOUT, slow_asked.recv()).await.unwrap();
    let responded = tokio::spawn(async move { raw.read_response().await.0.code().as_u16() });
    while !responded.is_finished() {
        clock.advance(Duration::from_secs(31)).await;
        tokio::task::yield_now().await;
    }
    assert_eq!(responded.await.unwrap(), 503);
    node.shutdown().await;
}

#[tokio::test]
async fn disabled_endpoint_is_rejected_under_every_form_of_its_path() {
    let disabled = ["/desk/staff", "/desk/nothing/", "/metrics/snapshot"];
    let node = Node::builder()
        .disable_endpoints(disabled)
        .delegate("desk")
        .authenticator("staff", basic())
        .start()
        .await
        .unwrap();
    desk(&node).await;
    let mut raw = Raw::to(node.address()).await;
    for path in [
        "/desk/staff",
        "/desk/staff/below",
        "/desk//staff",
        "//desk/staff/",
        "/d%65sk/staff",
        "/staff",
        "/desk/nothing",
        "/metrics/snapshot",
    ] {
        let (status, text) = raw.get(path, ANN).await;
        assert_eq!((status, text), (403, format!("Endpoint '{path}' is disabled")));
    }
    for (path, expected) in
        [("/desk/look", 200), ("/look", 200), ("/desk/peek", 401), ("/nothing", 404), ("/metrics", 200)]
    {
        assert_eq!(raw.get(path, NONE).await.0, expected, "{path}");
    }
    node.shutdown().await;
}

#[tokio::test]
async fn builtin_endpoints_can_be_placed_in_a_realm() {
    let node = Node::builder().pages_realm("staff").authenticator("staff", basic()).start().await.unwrap();
    let mut raw = Raw::to(node.address()).await;
    for path in ["/metrics", "/metrics/snapshot", "/__processes__"] {
        assert_eq!(raw.get(path, NONE).await.0, 401, "{path}");
        assert_eq!(raw.get(path, ANN).await.0, 200, "{path}");
    }
    assert_eq!(raw.get("/help", NONE).await.0, 200);
    // Endpoints that change settings use the same realm, unless they have their own.
    libprocess::Logging::start(&node, |_| {}).unwrap();
    assert_eq!(raw.get("/logging/toggle", NONE).await.0, 401);
    let open = Node::builder().pages_realm("staff").settings_realm("nobody").authenticator("staff", basic());
    let open = open.start().await.unwrap();
    libprocess::Logging::start(&open, |_| {}).unwrap();
    assert_eq!(Raw::to(open.address()).await.get("/logging/toggle", NONE).await.0, 200);
    open.shutdown().await;

    node.authorize("/metrics/snapshot", |request: &Request| {
        let text = request.principal.as_ref().map_or("nobody".to_owned(), Principal::to_string);
        async move { Err(Response::forbidden(format!("not for {text}"))) }
    });
    assert_eq!(raw.get("/metrics/snapshot", NONE).await.0, 401);
    assert_eq!(raw.get("/metrics//snapshot", ANN).await, (403, "not for ann".to_owned()));
    assert_eq!(raw.get("/metrics", ANN).await.0, 200);
    node.shutdown().await;
}

#[tokio::test]
async fn failed_logins_can_be_delayed_or_throttled() {
    let node = Node::builder().start().await.unwrap();
    desk(&node).await;
    node.set_authenticator("staff", Arc::new(Fixed(Ok(Authentication::Throttled(Duration::from_secs(3))))));
    let mut raw = Raw::to(node.address()).await;
    let (head, _) = raw.ask("GET /desk/staff HTTP/1.1\r\nHost: h\r\n\r\n").await;
    assert_eq!((head.code().as_u16(), head.header("retry-after")), (429, Some("3")));

    let delay = Duration::from_millis(200);
    let delayed = Authentication::Delayed { challenges: vec!["Grim".to_owned()], delay };
    node.set_authenticator("staff", Arc::new(Fixed(Ok(delayed))));
    let started = std::time::Instant::now();
    assert_eq!(raw.get("/desk/staff", NONE).await.0, 401);
    assert!(started.elapsed() >= delay);
}

/// Accepts every request, with credentials that are valid while the flag is set.
struct Revocable(Arc<AtomicBool>);

impl Authenticator for Revocable {
    fn scheme(&self) -> String {
        "Revocable".to_owned()
    }

    fn authenticate<'a>(&'a self, _request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        std::future::ready(Ok(Authentication::Authenticated(Principal::new("ann")))).boxed()
    }

    fn validity(&self, _request: &Request) -> Option<Validity> {
        let is_valid = Arc::clone(&self.0);
        Some(Box::new(move || is_valid.load(Ordering::SeqCst)))
    }
}

/// Responds with streams, and keeps them open.
#[derive(Default)]
struct Feed(Vec<libprocess::http::Writer>);

impl Process for Feed {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route_with(Route::new("events").realm("staff"), |feed, _cx, _request: Request| {
            let (writer, reader) = pipe(1024);
            assert!(writer.write("first"));
            feed.0.push(writer);
            Response::stream("text/plain", reader)
        });
    }
}

#[tokio::test]
async fn stream_is_aborted_when_its_credentials_become_invalid() {
    let node = Node::builder().start().await.unwrap();
    let is_valid = Arc::new(AtomicBool::new(true));
    node.set_authenticator("staff", Arc::new(Revocable(Arc::clone(&is_valid))));
    node.spawn_as("feed", Feed::default()).unwrap().ask(|_, _| ()).await.unwrap();
    let mut raw = Raw::to(node.address()).await;
    raw.send("GET /feed/events HTTP/1.1\r\nHost: h\r\n\r\n").await;
    assert_eq!(raw.head().await.status, "200 OK");
    assert_eq!(raw.chunk().await, b"first");
    is_valid.store(false, Ordering::SeqCst);
    raw.assert_closed().await;
}
