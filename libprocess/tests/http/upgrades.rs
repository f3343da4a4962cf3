//! WebSocket and `ConnectInfo` in mounted axum routers, with tungstenite as the client.

use std::net::SocketAddr;
use std::time::Duration;

use axum::Router;
use axum::extract::ConnectInfo;
use axum::extract::ws::{self, WebSocket, WebSocketUpgrade};
use axum::routing::get;
use futures::{SinkExt, StreamExt};
use libprocess::http::{Limits, Route};
use libprocess::{Node, NodeBuilder};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::{Error, Message};

use crate::actors::SECOND;

/// Starts a node that passes each WebSocket to the test, with the address of its client.
async fn serve(builder: NodeBuilder) -> (Node, mpsc::UnboundedReceiver<(WebSocket, SocketAddr)>) {
    let (node, (sockets, accepted)) = (builder.start().await.unwrap(), mpsc::unbounded_channel());
    let handler = async move |upgrade: WebSocketUpgrade, ConnectInfo(client): ConnectInfo<SocketAddr>| {
        upgrade.on_upgrade(async move |socket| drop(sockets.send((socket, client))))
    };
    let app = Router::new().route("/socket", get(handler));
    node.mount_with_connect_info(Route::new("/app"), app.into_make_service_with_connect_info::<SocketAddr>());
    (node, accepted)
}

async fn connect(node: &Node, origin: Option<&str>) -> Result<WebSocketStream<TcpStream>, Error> {
    let mut request = format!("ws://{}/app/socket", node.address()).into_client_request()?;
    request.headers_mut().extend(origin.map(|origin| (axum::http::header::ORIGIN, origin.parse().unwrap())));
    let stream = TcpStream::connect(node.address()).await?;
    Ok(tokio_tungstenite::client_async(request, stream).await?.0)
}

#[tokio::test]
async fn websocket_carries_messages_in_both_directions_and_outlives_the_head_timeout() {
    let mut limits = Limits::default();
    limits.head_wait_max = 100 * SECOND;
    let (node, mut accepted) = serve(Node::builder().limits(limits)).await;
    let mut client = connect(&node, None).await.unwrap();
    let (mut socket, address) = accepted.recv().await.unwrap();
    assert_eq!(address, client.get_ref().local_addr().unwrap());
    tokio::spawn(async move {
        while let Some(Ok(message)) = socket.recv().await {
            socket.send(message).await.unwrap();
        }
    });
    for bytes in [0, 1, 3 << 20] {
        let message = Message::binary(vec![7; bytes]);
        client.send(message.clone()).await.unwrap();
        assert_eq!(client.next().await.unwrap().unwrap(), message);
        tokio::time::pause();
        tokio::time::sleep(200 * SECOND).await;
        tokio::time::resume();
    }
}

#[tokio::test]
async fn server_that_only_sends_notices_a_client_that_has_left() {
    let (node, mut accepted) = serve(Node::builder()).await;
    drop(connect(&node, None).await.unwrap());
    let (mut socket, _) = accepted.recv().await.unwrap();
    let sending = async {
        while socket.send(ws::Message::text("tick")).await.is_ok() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    assert_eq!(tokio::time::timeout(60 * SECOND, sending).await, Ok(()));
}

#[tokio::test]
async fn shutdown_closes_a_websocket_at_both_ends() {
    let (node, mut accepted) = serve(Node::builder()).await;
    let mut client = connect(&node, None).await.unwrap();
    let (mut socket, _) = accepted.recv().await.unwrap();
    let reading = tokio::spawn(async move { socket.recv().await.is_none_or(|message| message.is_err()) });
    assert!(node.shutdown_gracefully(600 * SECOND).await);
    assert!(reading.await.unwrap());
    assert!(client.next().await.is_none_or(|message| message.is_err()));
}

#[tokio::test]
async fn websocket_counts_against_the_connection_limit_until_it_is_dropped() {
    let mut limits = Limits::default();
    limits.connections_max = 1;
    let (node, mut accepted) = serve(Node::builder().limits(limits)).await;
    let mut client = connect(&node, None).await.unwrap();
    let socket = accepted.recv().await.unwrap();
    assert!(connect(&node, None).await.is_err());
    drop(socket);
    assert!(client.next().await.is_none_or(|message| message.is_err()));
    let reconnecting = async { while connect(&node, None).await.is_err() {} };
    assert_eq!(tokio::time::timeout(60 * SECOND, reconnecting).await, Ok(()));
}

#[tokio::test]
async fn handshake_from_another_site_is_rejected() {
    let (node, _accepted) = serve(Node::builder()).await;
    let Err(Error::Http(response)) = connect(&node, Some("http://other.example")).await else { panic!() };
    assert_eq!(response.status(), 403);
    assert!(connect(&node, Some(&format!("http://{}", node.address()))).await.is_ok());
}
