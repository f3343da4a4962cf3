//! The client runtime.

use std::fmt;
use std::future::{Future as StdFuture, pending};
use std::sync::Arc;

use bytes::Bytes;
use libprocess::{Future, Node, Promise};
use libprocess_stout::error::chain;
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::Notify;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::{Request, Status, Streaming};
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};
use tonic_prost::ProstCodec;

use crate::channel::Channel;
use crate::codec::{BytesCodec, decode};
use crate::interceptor::Transport;
use crate::options::CallOptions;
use crate::streaming::StreamingTransport;
use crate::transport_error::classify;

/// A gRPC client runtime that makes calls for a node's actors and tracks the calls in flight. Clones share
/// the same state.
#[derive(Clone)]
pub struct Runtime {
    node: Node,
    calls: Arc<Mutex<Calls>>,
}

#[derive(Default)]
struct Calls {
    terminated: bool,
    in_flight: usize,
    waiting: Vec<Promise<()>>,
}

/// The result of a call: the response or a non-OK status.
///
/// A connection that breaks before the response is complete yields `UNAVAILABLE`. Unlike a status that the
/// server sent, that status has a [source](std::error::Error::source).
pub type CallResult<T> = Result<T, Status>;

impl Runtime {
    /// Creates a runtime that runs calls on the tokio runtime of `node` and measures deadlines on its clock.
    #[must_use]
    pub fn new(node: &Node) -> Self {
        Self { node: node.clone(), calls: Arc::default() }
    }

    /// Makes a unary call to the method at `path` (`/package.Service/Method`).
    ///
    /// The future resolves to the response or a status, and fails if the runtime has been terminated.
    /// Discarding it cancels the call.
    ///
    /// ```
    /// # use libprocess::Future;
    /// # use libprocess_grpc::{CallOptions, Channel, Runtime, Status};
    /// #[derive(Clone, PartialEq, prost::Message)]
    /// struct ProbeRequest {}
    /// #[derive(Clone, PartialEq, prost::Message)]
    /// struct ProbeResponse {
    ///     #[prost(bool, tag = "1")]
    ///     ready: bool,
    /// }
    ///
    /// fn probe(runtime: &Runtime, plugin: &Channel) -> Future<Result<ProbeResponse, Status>> {
    ///     runtime.call(plugin, "/csi.v1.Identity/Probe", ProbeRequest {}, CallOptions::default())
    /// }
    /// ```
    pub fn call<Req, Res>(
        &self,
        channel: &Channel,
        path: &'static str,
        request: Req,
        options: CallOptions,
    ) -> Future<CallResult<Res>>
    where
        Req: Message + 'static,
        Res: Message + Default + 'static,
    {
        self.call_encoded(channel, path, request.encode_to_vec(), options).then(|response| decode(&response?))
    }

    fn call_encoded(
        &self,
        channel: &Channel,
        path: &'static str,
        request: Vec<u8>,
        options: CallOptions,
    ) -> Future<CallResult<Bytes>> {
        let limit = options.response_bytes_max;
        self.run(channel, options, move |transport| async move {
            let mut grpc = Grpc::new(transport).max_decoding_message_size(limit);
            grpc.ready().await.map_err(closed)?;
            Ok(grpc.unary(Request::new(request), path_of(path)?, BytesCodec).await?.into_inner())
        })
    }

    /// Makes a server-streaming call. Dropping the stream cancels the call.
    pub fn call_streaming<Req, Res>(
        &self,
        channel: &Channel,
        path: &'static str,
        request: Req,
        options: CallOptions,
    ) -> Future<CallResult<Streaming<Res>>>
    where
        Req: Message + 'static,
        Res: Message + Default + 'static,
    {
        let limit = options.response_bytes_max;
        self.run_streaming(channel, options, move |transport| async move {
            let mut grpc = Grpc::new(transport).max_decoding_message_size(limit);
            grpc.ready().await.map_err(closed)?;
            let codec = ProstCodec::<Req, Res>::default();
            let response = grpc.server_streaming(Request::new(request), path_of(path)?, codec).await?;
            Ok(response.into_inner())
        })
    }

    /// Checks whether `service` is serving, using the gRPC health checking protocol. An empty name refers to
    /// the server as a whole.
    pub fn healthy(
        &self,
        channel: &Channel,
        service: &str,
        options: CallOptions,
    ) -> Future<CallResult<bool>> {
        let request = HealthCheckRequest { service: service.to_owned() };
        let asked = self.call(channel, "/grpc.health.v1.Health/Check", request, options);
        asked.then(|response| {
            response.map(|response: HealthCheckResponse| response.status() == ServingStatus::Serving)
        })
    }

    /// Makes a call with a tonic-generated client. `f` receives the transport from which to construct the
    /// client.
    ///
    /// ```
    /// # use libprocess::Future;
    /// # use libprocess_grpc::{CallOptions, Channel, Runtime, Status};
    /// use tonic_health::pb::{HealthCheckRequest, health_client::HealthClient};
    ///
    /// fn check(runtime: &Runtime, channel: &Channel) -> Future<Result<i32, Status>> {
    ///     runtime.run(channel, CallOptions::default(), |transport| async move {
    ///         let answer = HealthClient::new(transport).check(HealthCheckRequest::default()).await?;
    ///         Ok(answer.into_inner().status)
    ///     })
    /// }
    /// ```
    pub fn run<T, F>(
        &self,
        channel: &Channel,
        options: CallOptions,
        f: impl FnOnce(Transport) -> F + Send + 'static,
    ) -> Future<CallResult<T>>
    where
        T: Send + 'static,
        F: StdFuture<Output = CallResult<T>> + Send + 'static,
    {
        self.run_with(channel, options, true, f)
    }

    /// Like [`Runtime::run`], for a call whose stream outlasts `f`. The deadline applies only to `f`, and is not sent,
    /// because the server would apply it to the whole stream. A stream whose connection breaks ends with `UNAVAILABLE`.
    ///
    /// ```
    /// # use libprocess::Future;
    /// # use libprocess_grpc::{CallOptions, CallResult, Channel, Runtime, Streaming};
    /// use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse, health_client::HealthClient};
    ///
    /// fn watch(runtime: &Runtime, channel: &Channel) -> Future<CallResult<Streaming<HealthCheckResponse>>> {
    ///     runtime.run_streaming(channel, CallOptions::default(), |transport| async move {
    ///         Ok(HealthClient::new(transport).watch(HealthCheckRequest::default()).await?.into_inner())
    ///     })
    /// }
    /// ```
    pub fn run_streaming<T, F>(
        &self,
        channel: &Channel,
        options: CallOptions,
        f: impl FnOnce(StreamingTransport) -> F + Send + 'static,
    ) -> Future<CallResult<T>>
    where
        T: Send + 'static,
        F: StdFuture<Output = CallResult<T>> + Send + 'static,
    {
        self.run_with(channel, options, false, |transport| f(StreamingTransport(transport)))
    }

    fn run_with<T, F>(
        &self,
        channel: &Channel,
        mut options: CallOptions,
        send_deadline: bool,
        f: impl FnOnce(Transport) -> F + Send + 'static,
    ) -> Future<CallResult<T>>
    where
        T: Send + 'static,
        F: StdFuture<Output = CallResult<T>> + Send + 'static,
    {
        let Some(in_flight) = self.begin() else {
            return Future::failed("Runtime has been terminated.");
        };
        let promise = Promise::new();
        let future = promise.future();
        let cancelled = Arc::new(Notify::new());
        let cancel = Arc::clone(&cancelled);
        promise.on_discard(move || cancel.notify_one());
        let (channel, clock) = (channel.clone(), self.node.clock().clone());
        options.add_trace_context();
        self.node.run_io(async move {
            let CallOptions { deadline, wait_for_ready, .. } = options;
            options.deadline = deadline.filter(|_| send_deadline);
            // A tonic call future is several kilobytes. Box it so that each enclosing future does not store
            // and copy it.
            let call = Box::pin(f(channel.transport(options)));
            let late = async {
                match deadline {
                    Some(deadline) => clock.timeout(deadline, pending::<()>()).await,
                    None => pending().await,
                }
            };
            let outcome = tokio::select! {
                biased;
                () = cancelled.notified() => None,
                // Polled first, so that it subscribes before the call triggers a connection attempt.
                reason = channel.readiness().failure(), if !wait_for_ready => {
                    Some(Err(Status::unavailable(reason)))
                }
                result = call => Some(result.map_err(classify)),
                _ = late => Some(Err(Status::deadline_exceeded("deadline exceeded"))),
            };
            // Complete the promise before `wait` can resolve.
            match outcome {
                // A discard request takes precedence even if the response arrived first.
                Some(result) if !promise.discard_requested() => promise.set(result),
                _ => promise.discard(),
            }
            drop(in_flight);
        });
        future
    }

    /// Starts a graceful shutdown: new calls fail, and calls in flight run to completion.
    pub fn terminate(&self) {
        change(&self.calls, |calls| calls.terminated = true);
    }

    /// Returns a future that resolves once the runtime has been terminated and no calls are in flight.
    #[must_use]
    pub fn wait(&self) -> Future<()> {
        let (promise, future) = Promise::watching();
        change(&self.calls, |calls| {
            calls.waiting.retain(Promise::is_wanted);
            calls.waiting.push(promise);
        });
        future
    }

    fn begin(&self) -> Option<InFlight> {
        let mut calls = self.calls.lock();
        if calls.terminated {
            return None;
        }
        calls.in_flight += 1;
        Some(InFlight(Arc::clone(&self.calls)))
    }
}

/// Applies `f` and, if the runtime is now drained, wakes the waiters. They are woken outside the lock, which
/// their callbacks may need.
fn change(calls: &Mutex<Calls>, f: impl FnOnce(&mut Calls)) {
    let waiters = {
        let mut calls = calls.lock();
        f(&mut calls);
        let drained = calls.terminated && calls.in_flight == 0;
        if drained { std::mem::take(&mut calls.waiting) } else { Vec::new() }
    };
    waiters.into_iter().for_each(|waiting| waiting.set(()));
}

/// A guard that counts a call as in flight until it is dropped.
struct InFlight(Arc<Mutex<Calls>>);

impl Drop for InFlight {
    fn drop(&mut self) {
        change(&self.0, |calls| calls.in_flight -= 1);
    }
}

impl fmt::Debug for Runtime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let calls = self.calls.lock();
        f.debug_struct("Runtime")
            .field("terminated", &calls.terminated)
            .field("in_flight", &calls.in_flight)
            .finish_non_exhaustive()
    }
}

fn closed(error: tonic::transport::Error) -> Status {
    Status::unavailable(format!("the channel is closed: {}", chain(&error)))
}

fn path_of(path: &'static str) -> CallResult<PathAndQuery> {
    path.parse().map_err(|error| Status::invalid_argument(format!("invalid method path '{path}': {error}")))
}
