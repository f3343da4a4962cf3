//! A service with all four kinds of call, on raw bytes, written as tonic's generator would.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::LazyLock;
use std::task::{Context, Poll};

use libprocess_grpc::{CallOptions, Channel, Code, Runtime, Status, Streaming};
use tokio::sync::Barrier;
use tokio_stream::StreamExt;
use tonic::body::Body;
use tonic::codec::CompressionEncoding::Gzip;
use tonic::codegen::{Service, http};
use tonic::server::{Grpc, NamedService};
use tonic::{Request, Response};
use tonic_prost::ProstCodec;
use tower::service_fn;

pub(crate) const REQUEST_BYTES_MAX: usize = 6 << 20;

type Codec = ProstCodec<String, String>;

#[derive(Clone)]
pub(crate) struct Echo;

impl NamedService for Echo {
    const NAME: &'static str = "test.Echo";
}

/// Meeting points of a test with the call that has the text `gated`: when it has arrived, and before it replies.
pub(crate) static GATE: LazyLock<Barrier> = LazyLock::new(|| Barrier::new(2));

/// Replies with the text, or with the header that `header:NAME` names.
async fn unary(request: Request<String>) -> Result<Response<String>, Status> {
    if request.get_ref() == "gated" {
        GATE.wait().await;
        GATE.wait().await;
    }
    let Some(name) = request.get_ref().strip_prefix("header:") else {
        return Ok(Response::new(request.into_inner()));
    };
    let value = request.metadata().get(name).ok_or_else(|| Status::not_found(name))?;
    Ok(Response::new(value.to_str().unwrap().to_owned()))
}

async fn join(request: Request<Streaming<String>>) -> Result<Response<String>, Status> {
    Ok(Response::new(request.into_inner().collect::<Result<Vec<_>, _>>().await?.join(" ")))
}

async fn respond(request: http::Request<Body>) -> http::Response<Body> {
    let grpc = Grpc::new(Codec::default()).accept_compressed(Gzip).send_compressed(Gzip);
    let mut grpc = grpc.max_decoding_message_size(REQUEST_BYTES_MAX);
    match request.uri().path() {
        "/test.Echo/Unary" => grpc.unary(service_fn(unary), request).await,
        "/test.Echo/Join" => grpc.client_streaming(service_fn(join), request).await,
        "/test.Echo/Split" => {
            let split = |request: Request<String>| {
                let words: Vec<_> = request.get_ref().split(' ').map(|word| Ok(word.to_owned())).collect();
                std::future::ready(Ok(Response::new(tokio_stream::iter(words))))
            };
            grpc.server_streaming(service_fn(split), request).await
        }
        _ => {
            let chat = |request: Request<Streaming<String>>| {
                std::future::ready(Ok(Response::new(request.into_inner())))
            };
            grpc.streaming(service_fn(chat), request).await
        }
    }
}

impl Service<http::Request<Body>> for Echo {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, Infallible>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        Box::pin(async { Ok(respond(request).await) })
    }
}

pub(crate) async fn say(
    runtime: &Runtime,
    channel: &Channel,
    text: &str,
    options: CallOptions,
) -> Result<String, Code> {
    let reply = runtime.call(channel, "/test.Echo/Unary", text.to_owned(), options).await.unwrap();
    reply.map_err(|status| status.code())
}

/// Opens a bidirectional call with compression.
pub(crate) async fn chat(
    runtime: &Runtime,
    channel: &Channel,
) -> (tokio::sync::mpsc::Sender<String>, Streaming<String>) {
    let (sender, sent) = tokio::sync::mpsc::channel(1);
    sender.send("hello".to_owned()).await.unwrap();
    let opened =
        runtime.run_streaming(channel, CallOptions::default().without_deadline(), |transport| async {
            let mut grpc = tonic::client::Grpc::new(transport).send_compressed(Gzip).accept_compressed(Gzip);
            grpc.ready().await.unwrap();
            let request = Request::new(tokio_stream::wrappers::ReceiverStream::new(sent));
            grpc.streaming(request, "/test.Echo/Chat".parse().unwrap(), Codec::default()).await
        });
    let mut replies = opened.await.unwrap().unwrap().into_inner();
    assert_eq!(replies.message().await.unwrap().as_deref(), Some("hello"));
    (sender, replies)
}

pub(crate) async fn check_all_kinds(runtime: &Runtime, channel: &Channel) {
    let options = || CallOptions::default().deadline(std::time::Duration::from_secs(60));
    assert_eq!(say(runtime, channel, "one", options()).await.as_deref(), Ok("one"));

    let words = runtime.call_streaming(channel, "/test.Echo/Split", "a b".to_owned(), options());
    assert_eq!(words.await.unwrap().unwrap().collect::<Result<Vec<String>, _>>().await.unwrap(), ["a", "b"]);

    let joined = runtime.run(channel, options(), |transport| async {
        let mut grpc = tonic::client::Grpc::new(transport);
        grpc.ready().await.unwrap();
        let request = Request::new(tokio_stream::iter(["a", "b"].map(str::to_owned)));
        grpc.client_streaming(request, "/test.Echo/Join".parse().unwrap(), Codec::default()).await
    });
    assert_eq!(joined.await.unwrap().unwrap().into_inner(), "a b");

    let (sender, mut replies) = chat(runtime, channel).await;
    sender.send("x".repeat(100_000)).await.unwrap();
    assert_eq!(replies.message().await.unwrap().unwrap().len(), 100_000);
    drop(sender);
    assert_eq!(replies.message().await.unwrap(), None);
}
