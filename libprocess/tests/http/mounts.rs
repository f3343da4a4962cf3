//! axum routers on a node's port, and the `Host` header.

use axum::Router;
use axum::body::Body;
use axum::http::Uri;
use libprocess::Node;
use libprocess::http::{Client, HeaderMap, Method, Route};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::{mpsc, oneshot};

use crate::actors::SECOND;

async fn post(node: Node, path: &str) -> (u16, String) {
    let url = format!("http://{}{path}", node.address());
    let response = Client::new().request(Method::POST, &url, HeaderMap::new(), "body").await.unwrap();
    (response.status.as_u16(), String::from_utf8(response.bytes(1 << 20).await.unwrap().into()).unwrap())
}

/// Starts a node whose service passes each request to the test, as the sender of its response.
async fn manual(route: Route) -> (Node, mpsc::UnboundedReceiver<oneshot::Sender<&'static str>>) {
    let (node, (requests, received)) = (Node::builder().start().await.unwrap(), mpsc::unbounded_channel());
    let handler = async move || {
        let (respond, response) = oneshot::channel();
        requests.send(respond).unwrap();
        response.await.unwrap()
    };
    node.mount(route, Router::new().fallback(handler));
    (node, received)
}

#[tokio::test]
async fn longest_prefix_wins_and_is_removed() {
    let node = Node::builder().start().await.unwrap();
    for prefix in ["/", "/api", "/api/v2"] {
        node.mount(
            Route::new(prefix),
            Router::new().fallback(async move |uri: Uri, body: String| format!("{prefix} {uri} {body}")),
        );
    }
    node.mount(Route::new("small").body_bytes_max(1), Router::new());
    node.mount(Route::new("echo").stream_body(), Router::new().fallback(async |body: Body| body));
    for (path, expected) in [
        ("/", "/ / body"),
        ("/apis/x", "/ /apis/x body"),
        ("/api", "/api / body"),
        ("/api/", "/api / body"),
        ("/api/a%20b/?q=1+2&q=%26", "/api /a%20b/?q=1+2&q=%26 body"),
        ("/api/v2/x", "/api/v2 /x body"),
        ("/echo", "body"),
    ] {
        assert_eq!(post(node.clone(), path).await, (200, expected.to_owned()), "{path}");
    }
    assert_eq!(post(node.clone(), "/small").await.0, 413);
}

#[tokio::test]
async fn built_in_pages_leave_the_port_of_a_router_unless_they_are_public() {
    for (builder, is_public) in [(Node::builder(), false), (Node::builder().public_pages(), true)] {
        let node = builder.start().await.unwrap();
        node.mount(Route::new("/api"), Router::new());
        let pages = ["/__processes__", "/help", "/metrics", "/metrics/snapshot", "/system/stats.json"];
        for page in pages {
            assert_eq!(post(node.clone(), page).await.0, if is_public { 200 } else { 404 }, "{page}");
        }
        node.mount(Route::new("/"), Router::new().fallback(async || "mine"));
        assert_eq!(post(node, "/metrics").await.1 == "mine", !is_public);
    }
}

#[tokio::test]
async fn proxy_in_front_of_a_router_passes_on_no_messages() {
    let proxied = "X-Forwarded-For: 192.0.2.1\r\n";
    for (builder, header, status) in [
        (Node::builder(), proxied, "403"),
        (Node::builder(), "", "404"),
        (Node::builder().open_to_anyone(), proxied, "404"),
    ] {
        let node = builder.start().await.unwrap();
        node.mount(Route::new("/api"), Router::new());
        let message = format!(
            "POST /absent/Hello HTTP/1.1\r\nLibprocess-From: a@127.0.0.1:1\r\n{header}Connection: close\r\n\r\n"
        );
        let (mut stream, mut line) = (TcpStream::connect(node.address()).await.unwrap(), [0; 12]);
        stream.write_all(message.as_bytes()).await.unwrap();
        stream.read_exact(&mut line).await.unwrap();
        assert!(line.ends_with(status.as_bytes()), "{header}");
    }
}

#[tokio::test]
async fn handler_gets_a_limited_time_after_its_client_has_disconnected() {
    let requests = ["Content-Length: 0\r\n\r\n", "Content-Length: 9\r\n\r\npart"];
    for (rest, is_reset) in requests.into_iter().flat_map(|rest| [(rest, false), (rest, true)]) {
        let (node, mut requests) = manual(Route::new("/").stream_body()).await;
        let mut client = TcpStream::connect(node.address()).await.unwrap();
        client.write_all(format!("POST / HTTP/1.1\r\nHost: h\r\n{rest}").as_bytes()).await.unwrap();
        let mut respond = requests.recv().await.unwrap();
        if is_reset {
            client.set_zero_linger().unwrap();
        }
        drop(client);
        // The server has seen the disconnect by the time it answers a later connection.
        let later = tokio::spawn(post(node, "/"));
        requests.recv().await.unwrap().send("done").unwrap();
        later.await.unwrap();
        tokio::time::pause();
        let dropped = tokio::time::timeout(20 * SECOND, respond.closed()).await;
        assert!(dropped.is_err(), "{rest}, reset: {is_reset}");
        respond.closed().await;
        tokio::time::resume();
    }
}

#[tokio::test]
async fn cancelable_handler_is_dropped_when_its_client_disconnects() {
    let (node, mut requests) = manual(Route::new("/").cancel_on_disconnect()).await;
    let client = tokio::spawn(post(node, "/"));
    let mut respond = requests.recv().await.unwrap();
    client.abort();
    // Less than the time that other routes allow for a half-closed connection.
    assert_eq!(tokio::time::timeout(20 * SECOND, respond.closed()).await, Ok(()));
}

#[tokio::test]
async fn graceful_shutdown_finishes_requests_in_flight_and_rejects_new_ones() {
    let (node, mut requests) = manual(Route::new("/")).await;
    let client = tokio::spawn(post(node.clone(), "/"));
    let respond = requests.recv().await.unwrap();
    let mut stopping = Box::pin(node.shutdown_gracefully(600 * SECOND));
    assert!(futures::poll!(&mut stopping).is_pending());
    assert_eq!(post(node, "/").await.0, 503);
    respond.send("done").unwrap();
    assert!(stopping.await);
    assert_eq!(client.await.unwrap(), (200, "done".to_owned()));
}

#[tokio::test]
async fn host_header_is_required_except_for_http_1_0_and_messages() {
    let node = Node::builder().start().await.unwrap();
    for (head, status) in [
        ("GET /help HTTP/1.1\r\nHost: a:80", "200"),
        ("GET /help HTTP/1.0", "200"),
        ("GET /help HTTP/1.1", "400"),
        ("GET /help HTTP/1.1\r\nHost: ", "400"),
        ("GET /help HTTP/1.1\r\nHost: a/b", "400"),
        ("POST /absent/Hello HTTP/1.1\r\nHost: \r\nLibprocess-From: a@127.0.0.1:1", "404"),
    ] {
        let (mut stream, mut line) = (TcpStream::connect(node.address()).await.unwrap(), [0; 12]);
        stream.write_all(format!("{head}\r\nConnection: close\r\n\r\n").as_bytes()).await.unwrap();
        stream.read_exact(&mut line).await.unwrap();
        assert!(line.ends_with(status.as_bytes()), "{head}");
    }
}

#[tokio::test]
async fn head_response_describes_the_resource() {
    let node = Node::builder().start().await.unwrap();
    node.mount(Route::new("/"), Router::new().route("/", axum::routing::get(async || "text")));
    let url = format!("http://{}/", node.address());
    let headers = Client::new().request(Method::HEAD, &url, HeaderMap::new(), "").await.unwrap().headers;
    assert_eq!(headers["content-type"], "text/plain; charset=utf-8");
    assert!(headers.get("content-length").is_none_or(|length| length == "4"));
}
