//! A tokio task with a channel, behind hyper.

use std::convert::Infallible;

use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};

pub(crate) async fn serve() -> String {
    let (counter, mut requests) = mpsc::unbounded_channel::<oneshot::Sender<u64>>();
    tokio::spawn(async move {
        for count in 1.. {
            let Some(reply) = requests.recv().await else { return };
            reply.send(count).expect("the request was canceled");
        }
    });
    let handler = move |_| {
        let (reply, count) = oneshot::channel();
        counter.send(reply).expect("the counter has stopped");
        async {
            Ok::<_, Infallible>(Response::new(Full::<Bytes>::from(
                count.await.expect("no reply").to_string(),
            )))
        }
    };
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("failed to bind on loopback");
    let address = listener.local_addr().expect("the listener is bound");
    tokio::spawn(async move {
        let (stream, _) = listener.accept().await.expect("failed to accept a connection");
        stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
        hyper::server::conn::http1::Builder::new()
            .serve_connection(TokioIo::new(stream), service_fn(handler))
            .await
    });
    address.to_string()
}

pub(crate) async fn measure(server: &str) -> f64 {
    let stream = TcpStream::connect(server).await.expect("failed to connect");
    stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await.expect("no handshake");
    tokio::spawn(connection);
    crate::time(async move || {
        let request =
            Request::post("/counter/bump").header("Host", "127.0.0.1").body(Full::<Bytes>::default());
        sender.ready().await.expect("the connection has closed");
        let response = sender.send_request(request.expect("an invalid request")).await.expect("no response");
        serde_json::from_slice(&response.collect().await.expect("no body").to_bytes()).expect("no number")
    })
    .await
}
