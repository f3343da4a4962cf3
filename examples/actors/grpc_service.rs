//! A gRPC service backed by an actor, and an actor that calls it. The example uses the standard health
//! service so that it fits in one file; you would normally generate messages and services with tonic-build
//! and protox.
//!
//! ```text
//! cargo run --example grpc_service
//! ```

use std::collections::BTreeMap;
use std::error::Error;
use std::time::Duration;

use libprocess::{Context, Future, Node, Pid, Process};
use libprocess_grpc::{CallOptions, CallResult, Channel, Runtime, Server, Status, ask};
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_server::{Health, HealthServer};
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};

/// The state behind the service: the health of each part of a machine.
struct Machine {
    parts: BTreeMap<String, bool>,
}

impl Process for Machine {}

/// The tonic service, called from any thread. It holds only a handle to the actor, so it needs no lock.
struct Service(Pid<Machine>);

#[tonic::async_trait]
impl Health for Service {
    type WatchStream = tokio_stream::Empty<Result<HealthCheckResponse, Status>>;

    async fn check(
        &self,
        request: tonic::Request<HealthCheckRequest>,
    ) -> Result<tonic::Response<HealthCheckResponse>, Status> {
        let part = request.into_inner().service;
        let status = ask(&self.0, move |machine, _cx| match machine.parts.get(&part) {
            Some(true) => Ok(ServingStatus::Serving),
            Some(false) => Ok(ServingStatus::NotServing),
            None => Err(Status::not_found(format!("unknown part '{part}'"))),
        });
        Ok(tonic::Response::new(HealthCheckResponse { status: status.await?.into() }))
    }

    async fn watch(
        &self,
        _request: tonic::Request<HealthCheckRequest>,
    ) -> Result<tonic::Response<Self::WatchStream>, Status> {
        Err(Status::unimplemented("watch is not supported"))
    }
}

/// A client actor that checks the health of each part.
struct HealthChecker {
    runtime: Runtime,
    channel: Channel,
}

impl Process for HealthChecker {}

impl HealthChecker {
    fn check(&mut self, _cx: &mut Context<Self>, part: &str) -> Future<CallResult<bool>> {
        // The deadline is measured on the node's clock. Discarding the future cancels the call.
        let options = CallOptions::default().deadline(Duration::from_secs(5));
        self.runtime.healthy(&self.channel, part, options)
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let node = Node::builder().start().await?;
    let parts = [("engine".to_owned(), true), ("radio".to_owned(), false)].into();
    let machine = node.spawn(Machine { parts });
    let service = HealthServer::new(Service(machine.clone()));
    let server = Server::builder().add_service(service).bind("127.0.0.1:0".parse()?, &node).await?;

    let address = server.address().ok_or("a TCP server has an address")?;
    let (runtime, channel) = (Runtime::new(&node), Channel::new(&format!("http://{address}"))?);
    let checker = node.spawn(HealthChecker { runtime: runtime.clone(), channel });
    for part in ["engine", "radio", "wings"] {
        // If the timeout drops the future, the gRPC call is canceled.
        let checked = checker.ask_future(move |checker, cx| checker.check(cx, part)).cancel_on_drop();
        // A non-OK status is a normal result, not a failure of the future.
        match tokio::time::timeout(std::time::Duration::from_secs(10), checked).await?? {
            Ok(healthy) => println!("{part}: {}", if healthy { "healthy" } else { "unhealthy" }),
            Err(status) => println!("{part}: {:?}, {}", status.code(), status.message()),
        }
    }

    // Graceful shutdown: reject new calls, wait for calls in flight, then stop the server.
    runtime.terminate();
    runtime.wait().await?;
    server.shutdown().await;
    node.shutdown().await;
    Ok(())
}
