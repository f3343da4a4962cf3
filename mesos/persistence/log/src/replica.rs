//! The replica actor, which passes requests to the Paxos acceptor and persists the resulting changes.
//!
//! Writes use group commit: all pending requests share one fsync on a blocking thread, and their responses
//! are sent after it. Recoverable facts, such as that a position is learned, are written without waiting for
//! a sync.
//!
//! While a write and fsync take under 1 ms, the actor performs small writes itself and blocks its worker,
//! because two thread switches cost a quarter of such an fsync. A stalled disk therefore blocks one worker
//! once, and the next write goes to a thread again.

mod job;

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use libprocess::{Context, Future, FutureError, Pid, Process, Promise, Upid};
use mesos_api::internal::log as proto;
use mesos_paxos::{Action, Metadata, Request, Response, Status, wire};
use stout::WireMessage;
use stout::error::chain;
use stout::interval::IntervalSet;
use tracing::{error, info, warn};

use crate::location::{Engine, Location};
use crate::stall::DiskTimer;
use crate::storage::StorageError;
use crate::{Entry, Network, Options};
use job::{DeferredResponse, Job, Requester};

/// Time allowed for a new group member to become known to this replica.
const MEMBER_WAIT: Duration = Duration::from_secs(1);

/// Limit on the requests from unknown senders that are held for `MEMBER_WAIT`.
const HELD_MAX: usize = 64;

const STOPPED: &str = "the replica has stopped";

/// How long a learned action waits to be batched with another write.
const LINGER: Duration = Duration::from_millis(20);

/// While a batch takes less than this, the actor writes small batches inline. Switching to another thread and
/// back would add significant latency, and blocking a worker this briefly is harmless.
const FAST_BATCH_MAX: Duration = Duration::from_millis(1);

/// Maximum number of [small](Job::is_small) jobs in a batch that is written inline.
const SMALL_JOBS_MAX: usize = 8;

/// A snapshot of a replica's status, promise and position range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ReplicaState {
    pub(crate) status: Status,
    pub(crate) promised: u64,
    pub(crate) begin: u64,
    pub(crate) end: u64,
}

/// The result of a batch: the engine and whether the disk counts as fast, or the error and the responses that
/// must not be sent.
type BatchResult = Result<(Box<Engine>, bool), (StorageError, Vec<DeferredResponse>)>;

enum Stage {
    /// The engine is being opened or is running a batch.
    Busy,
    Idle(Box<Engine>),
    /// The disk failed, and the replica rejects all requests.
    Failed(String),
}

pub(crate) struct ReplicaProcess {
    location: Location,
    timer: DiskTimer,
    stage: Stage,
    queued: Vec<Job>,
    /// Whether a queued job must run without delay.
    urgent: bool,
    /// Whether a timer is set for the jobs that can wait.
    lingering: bool,
    /// Whether the disk is real and has stayed under [`FAST_BATCH_MAX`] since the last sync began.
    fast_disk: bool,
    /// Promises to complete when the replica fails.
    watching: Vec<Promise<String>>,
    /// Whether the actor terminates as soon as its disk I/O completes.
    stopping: bool,
    /// Promises to complete when the replica starts voting, or `None` once it has.
    waiting: Option<Vec<Promise<()>>>,
    network: Network,
    /// The number of requests held until their senders become members.
    held: usize,
    options: Options,
    metrics: Option<Metrics>,
}

struct Metrics {
    recovered: Option<libprocess::metrics::Gauge>,
    last_position: Option<libprocess::metrics::Gauge>,
    learned_position: Option<libprocess::metrics::Gauge>,
    _ensemble_size: Option<libprocess::metrics::PullGauge>,
}

impl Process for ReplicaProcess {
    const ID_PREFIX: &'static str = "log-replica";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.register(cx);
        cx.install(|replica, cx, from, message: proto::PromiseRequest| {
            let request = Request::Promise { proposal: message.proposal, position: message.position };
            replica.handle_member_request(cx, from, Job::from_node(from, message.proposal, request));
        });
        cx.install(|replica, cx, from, message: proto::WriteRequest| {
            let (proposal, position) = (message.proposal, message.position);
            let value =
                wire::value(position, message.r#type(), message.nop, message.append, message.truncate);
            match value {
                Ok(value) if position <= wire::POSITION_MAX => {
                    let request = Request::Write { proposal, position, value };
                    replica.handle_member_request(cx, from, Job::from_node(from, proposal, request));
                }
                Ok(_) => warn!(%from, position, "ignoring WriteRequest with out-of-range position"),
                Err(error) => warn!(%from, %error, "ignoring malformed WriteRequest"),
            }
        });
        cx.install(|replica, cx, from, message: proto::LearnedMessage| {
            match Action::try_from(message.action) {
                Ok(action) => {
                    let request = Request::Learned(action);
                    replica.handle_member_request(cx, from, Job::Ask { request, reply: Requester::Discard });
                }
                Err(error) => warn!(%from, %error, "ignoring malformed LearnedMessage"),
            }
        });
        cx.install(|replica, cx, from, _message: proto::RecoverRequest| {
            replica.add(cx, Job::from_node(from, 0, Request::Recover));
        });
        let (location, options) = (self.location.clone(), self.options.clone());
        self.timer.begin();
        cx.run_blocking(move || Engine::open(&location, Some(&options)), Self::opened);
    }

    /// Waits for pending disk writes, so that the directory is unlocked afterwards.
    fn shutdown(&mut self, cx: &mut Context<Self>) {
        self.stopping = true;
        self.work(cx);
        if !matches!(self.stage, Stage::Busy) {
            cx.terminate();
        }
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.refuse(STOPPED);
    }
}

impl ReplicaProcess {
    pub(crate) fn new(location: Location, timer: DiskTimer, network: Network, options: Options) -> Self {
        Self {
            location,
            timer,
            stage: Stage::Busy,
            queued: Vec::new(),
            urgent: false,
            lingering: false,
            fast_disk: false,
            watching: Vec::new(),
            stopping: false,
            waiting: Some(Vec::new()),
            network,
            held: 0,
            options,
            metrics: None,
        }
    }

    fn register(&mut self, cx: &Context<Self>) {
        let (network, own) = (self.network.clone(), cx.upid().clone());
        let size = move || {
            let mut members = network.members();
            members.insert(own.clone());
            members.len() as f64
        };
        let metrics = cx.node().metrics();
        let name = |name: &str| format!("{}log/{name}", self.options.metrics_prefix);
        // If several logs share a prefix, only the first one's metrics are reported.
        self.metrics = Some(Metrics {
            recovered: metrics.gauge(name("recovered")).ok(),
            last_position: metrics.gauge(name("last_position")).ok(),
            learned_position: metrics.gauge(name("learned_position")).ok(),
            _ensemble_size: metrics.pull(name("ensemble_size"), size).ok(),
        });
    }

    fn opened(&mut self, cx: &mut Context<Self>, opened: Result<Engine, StorageError>) {
        self.timer.end();
        match opened {
            Ok(engine) => {
                let (begin, end) = (engine.replica.begin(), engine.replica.end());
                let status = engine.replica.status();
                info!(?status, begin, end, promised = engine.replica.promised(), "opened the replica");
                self.idle(cx, Box::new(engine));
            }
            Err(error) => {
                let place = self.location.describe();
                self.fail(cx, format!("failed to open the log replica in {place}: {}", chain(&error)));
            }
        }
    }

    /// Accepts a request that modifies the log only from a member. A new member may be known to its peers
    /// before it is known here, so requests from unknown senders are checked again after a delay.
    fn handle_member_request(&mut self, cx: &mut Context<Self>, from: &Upid, job: Job) {
        if self.is_member(cx, from) {
            return self.add(cx, job);
        }
        if self.held == HELD_MAX {
            return;
        }
        self.held += 1;
        let from = from.clone();
        cx.delay(MEMBER_WAIT, move |replica, cx| {
            replica.held -= 1;
            if replica.is_member(cx, &from) {
                replica.add(cx, job);
            } else {
                warn!(%from, "ignoring request to modify the log: the sender is not one of its replicas");
            }
        });
    }

    fn is_member(&self, cx: &Context<Self>, from: &Upid) -> bool {
        from.address() == cx.upid().address() || self.network.has(from.address())
    }

    fn add(&mut self, cx: &mut Context<Self>, job: Job) {
        if let Stage::Failed(reason) = &self.stage {
            return job.fail(reason);
        }
        if self.stopping {
            return job.fail(STOPPED);
        }
        self.urgent |= !matches!(job, Job::Ask { reply: Requester::Discard, .. });
        self.queued.push(job);
        self.work(cx);
    }

    /// Runs all queued jobs as one batch, with a single disk write.
    fn work(&mut self, cx: &mut Context<Self>) {
        if self.queued.is_empty() || !matches!(self.stage, Stage::Idle(_)) {
            return;
        }
        if !std::mem::take(&mut self.urgent) && !self.stopping {
            return self.linger(cx);
        }
        let Stage::Idle(engine) = std::mem::replace(&mut self.stage, Stage::Busy) else { return };
        match self.fast_disk {
            // Go through the mailbox, so that the requests already in it join the batch.
            true => cx.pid().tell(move |replica, cx| replica.run_batch(cx, engine)),
            false => self.run_batch(cx, engine),
        }
    }

    fn run_batch(&mut self, cx: &mut Context<Self>, mut engine: Box<Engine>) {
        let jobs = std::mem::take(&mut self.queued);
        self.urgent = false;
        let is_small =
            jobs.len() <= SMALL_JOBS_MAX && jobs.iter().all(Job::is_small) && engine.storage.has_capacity();
        let (was_fast, is_real) = (self.fast_disk, matches!(self.location, Location::Directory(_)));
        let (node, pid) = (cx.node().clone(), cx.upid().clone());
        let batch = move || {
            let (begun, mut responses) = (Instant::now(), Vec::with_capacity(jobs.len()));
            match engine.run(jobs, &mut responses) {
                Ok(has_synced) => {
                    // A batch without a sync does not show that the disk is fast.
                    let fast_disk = is_real && (was_fast || has_synced) && begun.elapsed() < FAST_BATCH_MAX;
                    responses.into_iter().for_each(|respond| respond(&node, &pid));
                    Ok((engine, fast_disk))
                }
                // Keep the responses until the failure is recorded, so that callers receive its cause.
                Err(error) => Err((error, responses)),
            }
        };
        self.timer.begin();
        match self.fast_disk && is_small {
            true => self.finish_batch(cx, batch()),
            false => cx.run_blocking(batch, Self::finish_batch),
        }
    }

    fn finish_batch(&mut self, cx: &mut Context<Self>, batch: BatchResult) {
        if let Some(stall) = self.timer.end() {
            warn!("{stall}, and responds again");
        }
        match batch {
            Ok((engine, fast_disk)) => {
                self.fast_disk = fast_disk;
                self.idle(cx, engine);
            }
            Err((error, _responses)) => {
                let place = self.location.describe();
                self.fail(cx, format!("the log replica in {place} failed: {}", chain(&error)));
            }
        }
    }

    /// Defers jobs that no caller waits for. Writing them now would delay the next write, which can include
    /// them instead.
    fn linger(&mut self, cx: &Context<Self>) {
        if !std::mem::replace(&mut self.lingering, true) {
            cx.delay(LINGER, |replica, cx| {
                replica.lingering = false;
                replica.urgent = !replica.queued.is_empty();
                replica.work(cx);
            });
        }
    }

    fn show_recovered(&self, recovered: bool) {
        if let Some(Metrics { recovered: Some(gauge), .. }) = &self.metrics {
            gauge.set(f64::from(recovered));
        }
    }

    fn show_positions(&self, engine: &Engine) {
        let end = engine.replica.end();
        if let Some(Metrics { last_position: Some(gauge), .. }) = &self.metrics {
            gauge.set(end as f64);
        }
        if let Some(Metrics { learned_position: Some(gauge), .. }) = &self.metrics {
            let first_missing = engine.replica.missing(0..=end).first();
            gauge.set(first_missing.map_or(end, |position| position.saturating_sub(1)) as f64);
        }
    }

    fn idle(&mut self, cx: &mut Context<Self>, engine: Box<Engine>) {
        self.show_positions(&engine);
        if engine.replica.status() == Status::Voting
            && let Some(waiting) = self.waiting.take()
        {
            self.show_recovered(true);
            waiting.into_iter().for_each(|promise| promise.set(()));
        }
        if self.stopping && self.queued.is_empty() {
            drop(engine);
            return cx.terminate();
        }
        self.stage = Stage::Idle(engine);
        self.work(cx);
    }

    fn fail(&mut self, cx: &mut Context<Self>, reason: String) {
        error!(%reason, "replica failed and is out of service");
        self.show_recovered(false);
        self.refuse(&reason);
        self.watching.drain(..).for_each(|promise| promise.set(reason.clone()));
        self.stage = Stage::Failed(reason);
        if self.stopping {
            cx.terminate();
        }
    }

    /// Fails all queued jobs and all callers that wait for the replica to vote.
    fn refuse(&mut self, reason: &str) {
        self.queued.drain(..).for_each(|job| job.fail(reason));
        let waiting = self.waiting.iter_mut().flat_map(|waiting| waiting.drain(..));
        waiting.for_each(|promise| promise.fail(reason.to_owned()));
    }

    fn failed(&mut self) -> Future<String> {
        if let Stage::Failed(reason) = &self.stage {
            return Future::ready(reason.clone());
        }
        let (promise, future) = Promise::pair();
        self.watching.push(promise);
        future
    }

    fn voting(&mut self) -> Future<()> {
        match (&self.stage, &mut self.waiting) {
            (Stage::Failed(reason), _) => Future::failed(reason.clone()),
            (_, None) => Future::ready(()),
            (_, Some(waiting)) => {
                let (promise, future) = Promise::pair();
                waiting.push(promise);
                future
            }
        }
    }
}

/// A handle to the local replica. Requests sent through it are handled in order.
#[derive(Clone, Debug)]
pub(crate) struct LocalReplica(pub(crate) Pid<ReplicaProcess>);

impl LocalReplica {
    fn job<T: Send + 'static>(&self, job: impl FnOnce(Promise<T>) -> Job + Send + 'static) -> Future<T> {
        let (promise, future) = Promise::pair();
        self.0.tell(move |replica, cx| replica.add(cx, job(promise)));
        self.with_failure_reason(future)
    }

    /// Replaces the `Abandoned` error of `future` with the replica's failure reason, if the replica has
    /// failed.
    pub(crate) fn with_failure_reason<T: Send + 'static>(&self, future: Future<T>) -> Future<T> {
        let pid = self.0.clone();
        future.recover(move |error| match error {
            FutureError::Abandoned => pid.ask_future(|replica, _cx| match &replica.stage {
                Stage::Failed(reason) => Future::failed(reason.clone()),
                _ => Future::from(Err(FutureError::Abandoned)),
            }),
            error => Future::from(Err(error)),
        })
    }

    pub(crate) fn upid(&self) -> &Upid {
        self.0.upid()
    }

    pub(crate) fn ask(&self, request: Request) -> Future<Option<Response>> {
        self.job(|promise| Job::Ask { request, reply: Requester::Local(promise) })
    }

    /// Records a learned action. There is no need to wait, because later requests are handled after it.
    pub(crate) fn learn(&self, action: Action) {
        let job = Job::Ask { request: Request::Learned(action), reply: Requester::Discard };
        self.0.tell(move |replica, cx| replica.add(cx, job));
    }

    pub(crate) fn update(&self, metadata: Metadata) {
        self.0.tell(move |replica, cx| replica.add(cx, Job::Update(metadata)));
    }

    pub(crate) fn missing(&self, to: u64) -> Future<IntervalSet> {
        self.job(move |found| Job::Missing { to, found })
    }

    pub(crate) fn state(&self) -> Future<ReplicaState> {
        self.job(|promise| Job::GetState { promise })
    }

    pub(crate) fn read(&self, range: RangeInclusive<u64>) -> Future<Vec<Entry>> {
        self.job(|entries| Job::Read { range, entries })
    }

    /// Completes once the replica is voting.
    pub(crate) fn voting(&self) -> Future<()> {
        self.0.ask_future(|replica, _cx| replica.voting())
    }

    pub(crate) fn failed(&self) -> Future<String> {
        self.0.ask_future(|replica, _cx| replica.failed())
    }

    /// Stops the replica after it has handled all earlier requests.
    pub(crate) fn stop(&self) {
        self.0.tell(ReplicaProcess::shutdown);
    }
}

/// Encodes a message once, for sending to several replicas.
pub(crate) fn encode<M: WireMessage>(message: &M) -> (&'static str, Vec<u8>) {
    (M::wire_name(), message.encode_wire())
}
