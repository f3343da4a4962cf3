//! The registrar actor and its write queue.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use libprocess::http::{Request, Response, Route};
use libprocess::metrics::Started;
use libprocess::{Context, Future, Process, Promise};
use mesos_api::v1::MasterInfo;
use mesos_registry::{Operation, OperationError, Registry};
use stout::duration;
use tracing::{error, info, warn};

use crate::metrics::Metrics;
use crate::{Options, Stall, Storage, Stored};

type Outcome = Result<bool, OperationError>;

/// The delay between writes per [`COOLDOWN_STEP_BYTES`] of registry size while operations keep arriving.
/// Every write sends the whole registry to every replica, so larger batches are worth the wait.
const COOLDOWN: Duration = Duration::from_millis(3);
const COOLDOWN_STEP_BYTES: usize = 256 << 10;

const NO_QUORUM: &str = "a quorum of masters is unreachable or their disks are too slow (initializing a new \
                         registry requires all masters)";

pub(crate) struct RegistrarProcess {
    storage: Arc<dyn Storage>,
    options: Options,
    phase: Phase,
    /// The operations queued for the next write.
    queued: Vec<(Operation, Promise<Outcome>)>,
    /// Whether the next write is delayed by the cooldown, even though no write is in flight.
    cooling_down: bool,
    /// The callers waiting for recovery to complete.
    recovering: Vec<Promise<Registry>>,
    /// The last known stored contents.
    stored: Bytes,
    metrics: Metrics,
}

/// The state of the registrar.
enum Phase {
    /// Recovery has not been requested.
    New,
    /// The registry is being read.
    Fetching,
    /// A write is in flight. The operations that it contains complete once it is durable. The first write
    /// only records the master and contains no operations.
    Storing(Registry, Vec<(Promise<Outcome>, Outcome)>),
    /// No read or write is in flight.
    Idle(Registry),
    /// The storage has failed, and all further calls fail.
    Failed(String),
}

impl Process for RegistrarProcess {
    const ID_PREFIX: &'static str = "registrar";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.metrics = Metrics::register(cx.node());
        let route = Route::new("registry")
            .help("Returns the stored registry as JSON, or with format=stored as the bytes in the log.");
        let route = cx.node().in_pages_realm(route);
        cx.route_with(route, |process, _cx, request| process.show(&request));
    }
}

impl RegistrarProcess {
    pub(crate) fn new(storage: Arc<dyn Storage>, options: Options) -> RegistrarProcess {
        RegistrarProcess {
            storage,
            options,
            phase: Phase::New,
            queued: Vec::new(),
            cooling_down: false,
            recovering: Vec::new(),
            stored: Bytes::new(),
            metrics: Metrics::default(),
        }
    }

    pub(crate) fn recover(&mut self, cx: &mut Context<Self>, info: MasterInfo) -> Future<Registry> {
        match &self.phase {
            Phase::Failed(reason) => return Future::failed(reason.clone()),
            Phase::Idle(registry) => return Future::ready(registry.clone()),
            Phase::New => self.fetch(cx, info),
            Phase::Fetching | Phase::Storing(..) => {}
        }
        let promise = Promise::new();
        let future = promise.future();
        self.recovering.push(promise);
        future
    }

    pub(crate) fn apply(&mut self, cx: &mut Context<Self>, operation: Operation) -> Future<Outcome> {
        match &self.phase {
            Phase::New => {
                return Future::failed("cannot apply an operation before the registry is recovered");
            }
            Phase::Failed(reason) => return Future::failed(reason.clone()),
            Phase::Fetching | Phase::Storing(..) | Phase::Idle(_) => {}
        }
        let promise = Promise::new();
        let future = promise.future();
        self.queued.push((operation, promise));
        self.metrics.queued(self.queued.len());
        self.write_queued(cx);
        future
    }

    fn fetch(&mut self, cx: &mut Context<Self>, info: MasterInfo) {
        self.phase = Phase::Fetching;
        let started = self.metrics.fetching();
        let fetched = self.with_timeout(cx, self.options.fetch_timeout, self.storage.fetch());
        cx.spawn(fetched, move |process, cx, fetched| process.fetched(cx, info, started, fetched));
    }

    fn fetched(
        &mut self,
        cx: &mut Context<Self>,
        info: MasterInfo,
        started: Option<Started>,
        fetched: Result<Bytes, String>,
    ) {
        let contents = fetched.and_then(|bytes| Ok((Registry::decode(&bytes)?, bytes)));
        let (mut registry, bytes) = match contents {
            Ok(contents) => contents,
            Err(reason) => return self.fail(format!("failed to read the registry: {reason}")),
        };
        let took = started.map(Started::stop);
        info!(
            bytes = bytes.len(),
            agents = registry.agent_count(),
            took = took.map(tracing::field::debug),
            "read the registry"
        );
        self.stored = bytes;
        // `SetMaster` cannot fail.
        let _ = registry.apply(Operation::SetMaster(Box::new(info)));
        self.store(cx, registry, Vec::new());
    }

    /// If the registrar is idle, applies the queued operations and writes any changes.
    fn write_queued(&mut self, cx: &mut Context<Self>) {
        let (Phase::Idle(registry), false) = (&mut self.phase, self.cooling_down) else { return };
        let mut changed = false;
        let mut results = Vec::with_capacity(self.queued.len());
        for (operation, promise) in self.queued.drain(..) {
            let outcome = registry.apply(operation);
            changed |= outcome == Ok(true);
            results.push((promise, outcome));
        }
        self.metrics.queued(0);
        if changed {
            let registry = std::mem::take(registry);
            self.store(cx, registry, results);
        } else {
            complete(results);
        }
    }

    fn store(
        &mut self,
        cx: &mut Context<Self>,
        registry: Registry,
        results: Vec<(Promise<Outcome>, Outcome)>,
    ) {
        let started = self.metrics.storing();
        let contents = Bytes::from(registry.encode());
        let operations = results.len();
        self.phase = Phase::Storing(registry, results);
        let stored = self.storage.store(contents.clone());
        let stored = self.with_timeout(cx, self.options.store_timeout, stored);
        cx.run(stored, move |process, cx, stored| match stored {
            Ok(Stored::Written) => {
                let took = started.map(Started::stop);
                info!(
                    operations,
                    bytes = contents.len(),
                    took = took.map(tracing::field::debug),
                    "wrote the registry"
                );
                process.written(cx, contents);
            }
            Ok(Stored::Outdated) => {
                process.fail("failed to write the registry: it was modified by another master".to_owned());
            }
            Err(reason) => process.fail(format!("failed to write the registry: {reason}")),
        });
    }

    fn written(&mut self, cx: &mut Context<Self>, contents: Bytes) {
        let Phase::Storing(registry, results) = std::mem::replace(&mut self.phase, Phase::New) else {
            unreachable!("a write completed while none was in flight")
        };
        self.metrics.size(cx.node(), contents.len());
        self.stored = contents;
        for promise in self.recovering.drain(..) {
            promise.set(registry.clone());
        }
        self.phase = Phase::Idle(registry);
        // A batch of several operations suggests that more will follow. Without a cooldown, the first of them
        // would be written alone.
        let more_expected = results.len() > 1 || !self.queued.is_empty();
        complete(results);
        let cooldown = COOLDOWN * u32::try_from(self.stored.len() / COOLDOWN_STEP_BYTES).unwrap_or(u32::MAX);
        if cooldown.is_zero() || !more_expected {
            return self.write_queued(cx);
        }
        self.cooling_down = true;
        cx.delay(cooldown, |process, cx| {
            process.cooling_down = false;
            process.write_queued(cx);
        });
    }

    /// Fails all pending and future calls. A master that cannot write the registry must not lead.
    fn fail(&mut self, reason: String) {
        error!(%reason, "registrar failed; rejecting all further operations");
        if let Phase::Storing(_, results) = std::mem::replace(&mut self.phase, Phase::Failed(reason.clone()))
        {
            results.into_iter().for_each(|(promise, _)| promise.fail(reason.clone()));
        }
        self.queued.drain(..).for_each(|(_, promise)| promise.fail(reason.clone()));
        self.recovering.drain(..).for_each(|promise| promise.fail(reason.clone()));
        self.metrics.queued(0);
    }

    /// Returns the future's result, or discards it and returns an error after `timeout`. The stalled disk of the only
    /// copy is waited for.
    fn with_timeout<T: Send + 'static>(
        &self,
        cx: &Context<Self>,
        timeout: Duration,
        mut future: Future<T>,
    ) -> impl std::future::Future<Output = Result<T, String>> + use<T> {
        let (clock, storage) = (cx.node().clock().clone(), Arc::clone(&self.storage));
        async move {
            let cause = loop {
                if let Some(outcome) = clock.timeout(timeout, &mut future).await {
                    return outcome.map_err(|error| error.to_string());
                }
                match storage.stall_within(timeout) {
                    Some(Stall::OfOnlyCopy(stall)) => warn!("the registry is unavailable: {stall}; waiting"),
                    Some(Stall::OfReplica(stall)) => break stall,
                    None => break NO_QUORUM.to_owned(),
                }
            };
            future.discard();
            Err(format!("timed out after {}: {cause}", duration::format(timeout)))
        }
    }

    fn show(&self, request: &Request) -> Response {
        match request.query.get("format") {
            None => {}
            Some("stored") if matches!(self.phase, Phase::Idle(_) | Phase::Storing(..)) => {
                return Response::ok().with_body("application/x-protobuf", self.stored.clone());
            }
            Some("stored") => {
                return Response::service_unavailable("this master has not recovered the registry");
            }
            Some(_) => return Response::bad_request("the only format is 'stored'"),
        }
        match Registry::decode(&self.stored) {
            Ok(registry) => {
                let json = mesos_api::json::v0::to_vec(&registry.to_proto());
                Response::jsonp(json, request.query.get("jsonp"))
            }
            Err(reason) => Response::internal_server_error(reason),
        }
    }
}

fn complete(results: Vec<(Promise<Outcome>, Outcome)>) {
    results.into_iter().for_each(|(promise, outcome)| promise.set(outcome));
}
