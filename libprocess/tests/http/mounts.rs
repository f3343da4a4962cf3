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
async fn manual() -> (Node, mpsc::UnboundedReceiver<oneshot::Sender<&'static str>>) {
    let (node, (requests, received)) = (Node::builder().start().await.unwrap(), mpsc::unbounded_channel());
    let handler = async move || {
        let (respond, response) = oneshot::channel();
        requests.send(respond).unwrap();
        response.await.unwrap()
    };
    node.mount(Route::new("/"), Router::new().fallback(handler));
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
    assert!(post(node, "/__processes__").await.1.contains("dispatches"));
}

#[tokio::test]
async fn handler_is_dropped_when_its_client_disconnects() {
    let (node, mut requests) = manual().await;
    let client = tokio::spawn(post(node, "/"));
    let mut respond = requests.recv().await.unwrap();
    client.abort();
    // Less than the time that other routes allow for a half-closed connection.
    assert_eq!(tokio::time::timeout(20 * SECOND, respond.closed()).await, Ok(()));
}

#[tokio::test]
async fn graceful_shutdown_finishes_requests_in_flight_and_rejects_new_ones() {
    let (node, mut requests) = manual().await;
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
