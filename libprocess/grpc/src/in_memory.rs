//! A channel to services in the same program, whose tasks all run on a node.

use std::convert::Infallible;

use hyper::rt::Executor;
use hyper::server::conn::http2;
use hyper_util::rt::TokioIo;
use libprocess::Node;
use tonic::body::Body;
use tonic::metadata::MetadataMap;
use tonic::transport::{Channel, Endpoint};
use tracing::debug;

use crate::incoming::{Incoming, TIMEOUT};

const BUFFER_BYTES: usize = 64 << 10;
const HIDDEN_TIMEOUT: &str = "libprocess-timeout";

#[derive(Clone)]
struct OnNode(Node);

impl<F: Future<Output: Send> + Send + 'static> Executor<F> for OnNode {
    fn execute(&self, task: F) {
        self.0.run_io(async { drop(task.await) });
    }
}

/// Renames the timeout header until the request arrives. tonic would start a tokio timer for it, and a simulation has none.
pub(crate) fn hide_timeout(metadata: &mut MetadataMap) {
    if let Some(timeout) = metadata.remove(TIMEOUT) {
        metadata.insert(HIDDEN_TIMEOUT, timeout);
    }
}

pub(crate) fn channel(node: &Node, incoming: Incoming) -> Channel {
    let executor = OnNode(node.clone());
    let endpoint = Endpoint::from_static("http://localhost").executor(executor.clone());
    endpoint.connect_with_connector_lazy(tower::service_fn(move |_| {
        let (client, server) = tokio::io::duplex(BUFFER_BYTES);
        let incoming = incoming.clone();
        let service =
            hyper::service::service_fn(move |mut request: hyper::Request<hyper::body::Incoming>| {
                if let Some(timeout) = request.headers_mut().remove(HIDDEN_TIMEOUT) {
                    request.headers_mut().insert(TIMEOUT, timeout);
                }
                let response = incoming.respond(request.map(Body::new));
                async { Ok::<_, Infallible>(response.await) }
            });
        let connection =
            http2::Builder::new(executor.clone()).serve_connection(TokioIo::new(server), service);
        executor.execute(async {
            if let Err(error) = connection.await {
                debug!(%error, "in-memory gRPC connection failed");
            }
        });
        let client: crate::connector::Stream = Box::pin(client);
        std::future::ready(Ok::<_, Infallible>(TokioIo::new(client)))
    }))
}
