//! An actor-backed test service with scripted responses.

use std::path::PathBuf;
use std::pin::Pin;
use std::sync::Arc;

use libprocess::{Future, Node, Pid, Process, Promise};
use libprocess_grpc::{Server, ServerBuilder, Status, ask_future};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response};
use tonic_health::pb::health_server::{Health, HealthServer};
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};

/// An actor that chooses its response by the requested service name.
pub(crate) struct Responder {
    /// Reports incoming calls to the test.
    seen: mpsc::UnboundedSender<Seen>,
    /// Calls that stay pending until they are released or canceled.
    hanging: Vec<Promise<Result<i32, Status>>>,
}

/// An event observed by the service.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Seen {
    Called { name: String, token: Option<String>, deadline: bool },
    Cancelled(String),
}

impl Process for Responder {}

impl Responder {
    fn respond(&mut self, name: &str) -> Future<Result<i32, Status>> {
        match name {
            "hang" => {
                let promise = Promise::new();
                let future = promise.future();
                self.hanging.push(promise);
                future
            }
            "fail" => Future::failed("on purpose"),
            "missing" => Future::ready(Err(Status::not_found("no such thing"))),
            _ => Future::ready(Ok(1)),
        }
    }

    /// Completes all pending calls.
    pub(crate) fn release(&mut self) {
        self.hanging.drain(..).for_each(|promise| promise.set(Ok(1)));
    }
}

pub(crate) struct Service {
    process: Pid<Responder>,
    seen: mpsc::UnboundedSender<Seen>,
}

/// A guard that reports a call that was dropped before its response.
struct Watch {
    name: String,
    seen: mpsc::UnboundedSender<Seen>,
    responded: bool,
}

impl Drop for Watch {
    fn drop(&mut self) {
        if !self.responded {
            let _ = self.seen.send(Seen::Cancelled(self.name.clone()));
        }
    }
}

#[tonic::async_trait]
impl Health for Service {
    async fn check(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<HealthCheckResponse>, Status> {
        let header = |name: &str| request.metadata().get(name).and_then(|value| value.to_str().ok());
        let token = header("token").map(str::to_owned);
        let deadline = header("grpc-timeout").is_some();
        let name = request.get_ref().service.clone();
        let mut watch = Watch { name: name.clone(), seen: self.seen.clone(), responded: false };
        let called = Seen::Called { name: name.clone(), token, deadline };
        let respond = ask_future(&self.process, move |responder, _cx| {
            let _ = responder.seen.send(called);
            responder.respond(&name)
        });
        let status = respond.await;
        watch.responded = true;
        Ok(Response::new(HealthCheckResponse { status: status? }))
    }

    type WatchStream = Pin<Box<ReceiverStream<Result<HealthCheckResponse, Status>>>>;

    async fn watch(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let name = request.into_inner().service;
        let (sender, receiver) = mpsc::channel(1);
        let seen = self.seen.clone();
        tokio::spawn(async move {
            for status in 0.. {
                if sender.send(Ok(HealthCheckResponse { status: status % 3 })).await.is_err() {
                    let _ = seen.send(Seen::Cancelled(name));
                    return;
                }
            }
        });
        Ok(Response::new(Box::pin(ReceiverStream::new(receiver))))
    }
}

/// A node running the test service.
pub(crate) struct World {
    pub(crate) node: Node,
    pub(crate) process: Pid<Responder>,
    pub(crate) seen: mpsc::UnboundedReceiver<Seen>,
    sender: mpsc::UnboundedSender<Seen>,
    pub(crate) dir: Arc<tempfile::TempDir>,
}

impl World {
    pub(crate) async fn new() -> Self {
        Self::on(Node::builder().start().await.unwrap())
    }

    pub(crate) fn on(node: Node) -> Self {
        let (sender, seen) = mpsc::unbounded_channel();
        let process = node.spawn(Responder { seen: sender.clone(), hanging: Vec::new() });
        Self { node, process, seen, sender, dir: Arc::new(tempfile::tempdir().unwrap()) }
    }

    pub(crate) fn server(&self) -> ServerBuilder {
        let service = Service { process: self.process.clone(), seen: self.sender.clone() };
        Server::builder().add_service(HealthServer::new(service))
    }

    pub(crate) fn socket(&self) -> PathBuf {
        self.dir.path().join("grpc.sock")
    }

    pub(crate) async fn next(&mut self) -> Seen {
        let next = tokio::time::timeout(std::time::Duration::from_secs(20), self.seen.recv()).await;
        next.expect("timed out waiting for a service event").unwrap()
    }
}
