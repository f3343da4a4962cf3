//! Traces of HTTP requests.

use libprocess::http::{Client, HeaderMap, Method, Reply, Response};
use libprocess::trace::{TraceContext, current};
use libprocess::{Context, Process};

use super::support::{assert_child_of, handled, handled_by, node};

/// Responds with the trace context in which the request is handled.
struct Pages;

fn place() -> Response {
    Response::text(current().map_or_else(String::new, |context| context.to_string()))
}

impl Process for Pages {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.route("within", "", |_pages, _cx, _request| place());
        cx.route("later", "", |_pages, _cx, _request| Reply::later(async { place() }));
        cx.serve("beside", "", |_request| place());
        cx.serve("beside_later", "", |_request| Reply::later(async { place() }));
        cx.route("told", "", |_pages, cx, _request| {
            let told = cx.pid().ask(|_pages, _cx| place());
            Reply::later(async { told.await.unwrap() })
        });
    }
}

/// Returns the response body for a request with these headers.
async fn ask(url: &str, headers: HeaderMap) -> String {
    let response = Client::new().request(Method::GET, url, headers, "").await.unwrap();
    String::from_utf8(response.bytes(1000).await.unwrap().to_vec()).unwrap()
}

fn traceparent(value: &str) -> HeaderMap {
    let mut headers = HeaderMap::new();
    headers.insert("traceparent", value.parse().unwrap());
    headers
}

#[tokio::test]
async fn request_span_is_a_child_of_its_traceparent() {
    let node = node().await;
    let pages = node.spawn_as("pages", Pages).unwrap();
    for path in ["within", "later", "beside", "beside_later"] {
        let context = TraceContext::root();
        let url = format!("http://{}/pages/{path}", node.address());
        let place: TraceContext = ask(&url, traceparent(&context.to_string())).await.parse().unwrap();
        assert_eq!(place.trace_id(), context.trace_id(), "{path}");
        let recorded = handled_by(context, &pages);
        assert_eq!(recorded.field("span_id"), format!("{:016x}", place.span_id()), "{path}");
        assert_eq!(recorded.field("parent_id"), format!("{:016x}", context.span_id()), "{path}");
        assert_eq!(
            (recorded.field("kind"), recorded.field("path")),
            ("request", &url[url.find("/pages").unwrap()..])
        );
    }
}

#[tokio::test]
async fn ask_from_a_request_handler_is_a_child_of_the_request() {
    let node = node().await;
    node.spawn_as("pages", Pages).unwrap();
    let context = TraceContext::root();
    let url = format!("http://{}/pages/told", node.address());
    ask(&url, traceparent(&context.to_string())).await;
    let handled = handled(context);
    let [request, told] = &handled[..] else { panic!("{handled:?}") };
    assert_child_of(told, request);
    assert_eq!(told.field("kind"), "dispatch");
}

#[tokio::test]
async fn malformed_traceparent_starts_a_new_trace() {
    let node = node().await;
    let pages = node.spawn_as("pages", Pages).unwrap();
    let url = format!("http://{}/pages/within", node.address());
    let mut twice = traceparent(&TraceContext::root().to_string());
    twice.append("traceparent", TraceContext::root().to_string().parse().unwrap());
    for headers in [traceparent("garbage"), traceparent(""), twice] {
        let place = ask(&url, headers).await.parse().unwrap();
        assert!(handled_by(place, &pages).field("parent_id").is_empty());
    }
}

#[tokio::test]
async fn client_propagates_the_current_trace() {
    let node = node().await;
    let pages = node.spawn_as("pages", Pages).unwrap();
    let url = format!("http://{}/pages/within", node.address());
    let context = TraceContext::root();
    let asking = context.scope(|| node.run(async move { ask(&url, HeaderMap::new()).await }));
    let place: TraceContext = asking.await.unwrap().parse().unwrap();
    assert_eq!(place.trace_id(), context.trace_id());
    assert_eq!(handled_by(context, &pages).field("parent_id"), format!("{:016x}", context.span_id()));
}
