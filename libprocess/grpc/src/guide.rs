//! gRPC with actors: serving, calling, streams, tonic's settings and tests.
//!
//! The examples use the generated code of the health service in place of your own.
//!
//! # Serving from an actor
//!
//! Implement the generated trait on a struct that holds the actor's handle, and forward each request with
//! [`ask`](crate::ask). Add the generated server to a [`Server`](crate::Server), with or without an interceptor.
//! `examples/actors/grpc_service.rs` in the repository is a complete program.
//!
//! If the client cancels the call or disconnects, a request that is still queued is skipped, and an actor's handler
//! that has started finishes. tonic drops the service's own future, so keep steps that belong together in the actor.
//!
//! # Calling from an actor
//!
//! A [`Runtime`](crate::Runtime) makes the calls, and gives a generated client its transport. An async handler can await
//! the result. To keep handling messages in the meantime, pass the future to `Context::spawn`.
//!
//! ```
//! use libprocess::prelude::*;
//! use libprocess_grpc::{CallOptions, Channel, Runtime, Server};
//! use tonic_health::pb::HealthCheckRequest;
//! use tonic_health::pb::health_client::HealthClient;
//!
//! struct Prober {
//!     runtime: Runtime,
//!     backend: Channel,
//! }
//!
//! impl Process for Prober {}
//!
//! impl Prober {
//!     async fn probe(&mut self) -> Result<i32, Failure> {
//!         let call = self.runtime.run(&self.backend, CallOptions::default(), |transport| async {
//!             HealthClient::new(transport).check(HealthCheckRequest::default()).await
//!         });
//!         Ok(call.await??.into_inner().status)
//!     }
//! }
//!
//! # libprocess::run(async {
//! let node = Node::builder().local_only().start().await?;
//! // A stand-in for `Channel::new("backend:50051")?`.
//! let backend = Server::builder().with_health().in_memory(&node);
//! let prober = node.spawn(Prober { runtime: Runtime::new(&node), backend });
//! assert_eq!(prober.ask_async(async |prober, _cx| prober.probe().await).await?.ok(), Some(1));
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! # Streams
//!
//! Start a server-streaming or bidirectional call with [`run_streaming`](crate::Runtime::run_streaming), and pass its
//! stream to `Context::spawn_stream`, which gives the actor one message at a time. A client-streaming call has one
//! response, so it goes through [`run`](crate::Runtime::run), with a deadline that covers the whole upload.
//!
//! A server that [shuts down](crate::Server::shutdown) ends its open streams with `UNAVAILABLE`. So does a connection that
//! breaks, or that is silent for a minute.
//!
//! # Deadlines and traces
//!
//! A call sends its deadline, and the caller's [trace context](libprocess::trace) as `traceparent`. A handler runs in the
//! context that it has received. For a call that a handler causes, use
//! [`CallOptions::from_request`](crate::CallOptions::from_request), which passes on the remaining time.
//!
//! # tonic's settings
//!
//! | Setting | Client | Server |
//! |---|---|---|
//! | Interceptors | the generated `with_interceptor`, or [`Channel::with_interceptor`](crate::Channel::with_interceptor) | the generated `with_interceptor`, or a layer |
//! | Layers | wrap the transport in `run` | [`layer`](crate::ServerBuilder::layer) |
//! | Size limits, compression | the generated client's methods | the generated server's methods |
//! | HTTP/2 pings, timeouts, concurrency, windows | [`Channel::configure`](crate::Channel::configure) | [`configure`](crate::ServerBuilder::configure) |
//! | TCP keepalive, on by default | the same | [`tcp_keepalive`](crate::ServerBuilder::tcp_keepalive) |
//! | TLS | [`Channel::secure`](crate::Channel::secure) | [`tls`](crate::ServerBuilder::tls) |
//! | Load balancing, custom connectors | `Channel::from` a channel of tonic | |
//! | Health | [`healthy`](crate::Runtime::healthy) | [`with_health`](crate::ServerBuilder::with_health), or add the service of `tonic-health` |
//! | Reflection | | add the service of `tonic-reflection` |
//!
//! Compression needs a Cargo feature of tonic, such as `gzip`.
//!
//! # Tests and simulation
//!
//! [`in_memory`](crate::ServerBuilder::in_memory) serves your own implementation of a service without a socket. In a
//! simulation of `libprocess-test`, create it in the boot function of the calling node. The seed then decides the order of
//! the calls' steps, and deadlines follow virtual time. To make the stand-in slow, let it sleep on the node's clock.
//! Network faults of the simulation do not affect it, so let it return `UNAVAILABLE` instead.
