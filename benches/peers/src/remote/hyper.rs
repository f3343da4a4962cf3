//! Baselines that send each message as a hyper request and wait for the response.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::SendRequest;
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};

use super::{NAME, body, number_of};
use crate::library::Actor;
use crate::local::runtime;
use crate::measure::{Sample, Stopwatch};

pub(super) fn measure(count: u64) -> Sample {
    let runtime = runtime();
    runtime.block_on(async {
        let seen = Arc::new(AtomicU64::new(0));
        let counted = Arc::clone(&seen);
        let mut sender = connect(move |request| receive(request, Arc::clone(&counted))).await;
        let watch = Stopwatch::start();
        let sending = tokio::spawn(async move {
            for number in 0..count {
                let request = Request::post(format!("/receiver(1)/{NAME}"))
                    .header("Host", "127.0.0.1")
                    .header("Libprocess-From", "source(1)@127.0.0.1:40000")
                    .body(Full::new(Bytes::from(body(number))))
                    .expect("invalid request");
                let response = sender.send_request(request).await.expect("the request failed");
                assert_eq!(response.status(), StatusCode::ACCEPTED);
            }
        });
        sending.await.expect("every message is accepted");
        let sample = watch.stop(count);
        assert_eq!(seen.load(Ordering::Relaxed), count);
        sample
    })
}

/// Measures asks of an actor behind an HTTP endpoint.
pub(crate) async fn asks(actor: impl Actor, count: u64) -> Sample {
    let handler = move |_| {
        let actor = actor.clone();
        async move { Ok(Response::new(Full::from(actor.bump().await.to_string()))) }
    };
    let mut sender = connect(handler).await;
    let watch = Stopwatch::start();
    for expected in 1..=count {
        let request = Request::post("/player/bump")
            .header("Host", "127.0.0.1")
            .body(Full::default())
            .expect("invalid request");
        sender.ready().await.expect("the connection closed");
        let response = sender.send_request(request).await.expect("the request failed");
        assert_eq!(
            response.collect().await.expect("the response broke off").to_bytes(),
            expected.to_string()
        );
    }
    watch.stop(count)
}

/// Starts a server and connects to it.
async fn connect<F>(handler: impl Fn(Request<Incoming>) -> F + Send + 'static) -> SendRequest<Full<Bytes>>
where
    F: Future<Output = Result<Response<Full<Bytes>>, Infallible>> + Send,
{
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("failed to bind on loopback");
    let address = listener.local_addr().expect("the listener is bound");
    tokio::spawn(async move {
        let (stream, _) = listener.accept().await.expect("failed to accept a connection");
        stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
        let served = hyper::server::conn::http1::Builder::new();
        served.serve_connection(TokioIo::new(stream), service_fn(handler)).await
    });
    let stream = TcpStream::connect(address).await.expect("failed to connect");
    stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
    let (sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await.expect("the HTTP handshake failed");
    tokio::spawn(connection);
    sender
}

async fn receive(
    request: Request<Incoming>,
    seen: Arc<AtomicU64>,
) -> Result<Response<Full<Bytes>>, Infallible> {
    let body = request.into_body().collect().await.map(|body| body.to_bytes());
    let number = body.ok().and_then(|body| number_of(&body));
    let mut response = Response::new(Full::default());
    *response.status_mut() = if number == Some(seen.fetch_add(1, Ordering::Relaxed)) {
        StatusCode::ACCEPTED
    } else {
        StatusCode::BAD_REQUEST
    };
    Ok(response)
}
