//! The process of one replica: it hands requests to the rules, and what they want kept to the disk.

mod job;

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use libprocess::{Context, Future, FutureError, Pid, Process, Promise, Upid};
use mesos_api::internal::log as proto;
use mesos_paxos::{Action, Metadata, Request, Response, Status, wire};
use stout::WireMessage;
use stout::interval::IntervalSet;
use tracing::{error, info, warn};

use crate::location::{Engine, Location};
use crate::storage::StorageError;
use crate::{Entry, Network, Options};
use job::{Answer, Asker, Job};

/// So long it can take until a new member of the group is known here.
const MEMBER_WAIT: Duration = Duration::from_secs(1);

/// So many requests of those who are not known wait for that.
const HELD_MAX: usize = 64;

const ENDED: &str = "the replica has ended";

/// So long what was learned waits for something else to go to the disk with.
const LINGER: Duration = Duration::from_millis(20);

/// While a trip to the disk takes less, the process makes small ones itself: to wake another thread and to be woken by it
/// would add a good part to it, and nobody misses a worker for so long.
const QUICK: Duration = Duration::from_millis(1);

/// So many [small](Job::is_small) jobs make a small trip at most.
const SMALL_JOBS_MAX: usize = 8;

/// What a replica has, in numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Standing {
    pub(crate) status: Status,
    pub(crate) promised: u64,
    pub(crate) begin: u64,
    pub(crate) end: u64,
}

/// The replica back from its disk, and whether that counts as quick; or why not, with the answers that cannot be given.
type Trip = Result<(Box<Engine>, bool), (StorageError, Vec<Answer>)>;

enum Stage {
    /// The replica and its disk are at work.
    Busy,
    Idle(Box<Engine>),
    /// The disk failed; nothing is promised any more.
    Failed(String),
}

pub(crate) struct ReplicaProcess {
    location: Location,
    stage: Stage,
    queued: Vec<Job>,
    /// Whether something of what is queued cannot wait.
    urgent: bool,
    /// Whether a timer is set for what can.
    lingering: bool,
    /// Whether the disk is a real one, and was [`QUICK`] since the last sync began.
    quick: bool,
    /// Who wants to hear when it fails.
    watching: Vec<Promise<String>>,
    /// It ends as soon as its disk is at rest.
    ending: bool,
    /// Who waits until it votes; `None` once it does.
    waiting: Option<Vec<Promise<()>>>,
    network: Network,
    /// How many requests wait for their senders to become members.
    held: usize,
    options: Options,
    metrics: Option<Metrics>,
}

struct Metrics {
    recovered: Option<libprocess::metrics::Gauge>,
    _ensemble_size: Option<libprocess::metrics::PullGauge>,
}

impl Process for ReplicaProcess {
    const ID_PREFIX: &'static str = "log-replica";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.register(cx);
        cx.install(|replica, cx, from, message: proto::PromiseRequest| {
            let request = Request::Promise { proposal: message.proposal, position: message.position };
            replica.asked_by_member(cx, from, Job::from_node(from, message.proposal, request));
        });
        cx.install(|replica, cx, from, message: proto::WriteRequest| {
            let (proposal, position) = (message.proposal, message.position);
            let value =
                wire::value(position, message.r#type(), message.nop, message.append, message.truncate);
            match value {
                Ok(value) if position <= wire::POSITION_MAX => {
                    let request = Request::Write { proposal, position, value };
                    replica.asked_by_member(cx, from, Job::from_node(from, proposal, request));
                }
                Ok(_) => warn!(%from, position, "dropping a write to what is no position of a log"),
                Err(error) => warn!(%from, %error, "dropping a write"),
            }
        });
        cx.install(|replica, cx, from, message: proto::LearnedMessage| {
            match Action::try_from(message.action) {
                Ok(action) => {
                    let request = Request::Learned(action);
                    replica.asked_by_member(cx, from, Job::Ask { request, reply: Asker::Nobody });
                }
                Err(error) => warn!(%from, %error, "dropping what was to be learned"),
            }
        });
        cx.install(|replica, cx, from, _message: proto::RecoverRequest| {
            replica.add(cx, Job::from_node(from, 0, Request::Recover));
        });
        let (location, options) = (self.location.clone(), self.options.clone());
        cx.run_blocking(move || Engine::open(&location, Some(&options)), Self::opened);
    }

    /// Waits for what is on its way to the disk, so that the directory is free afterwards.
    fn shutdown(&mut self, cx: &mut Context<Self>) {
        self.ending = true;
        self.work(cx);
        if !matches!(self.stage, Stage::Busy) {
            cx.terminate();
        }
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.refuse(ENDED);
    }
}

impl ReplicaProcess {
    pub(crate) fn new(location: Location, network: Network, options: Options) -> Self {
        Self {
            location,
            stage: Stage::Busy,
            queued: Vec::new(),
            urgent: false,
            lingering: false,
            quick: false,
            watching: Vec::new(),
            ending: false,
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
        // Of several logs with one prefix, the first one's are shown.
        self.metrics = Some(Metrics {
            recovered: metrics.gauge(name("recovered")).ok(),
            _ensemble_size: metrics.pull(name("ensemble_size"), size).ok(),
        });
    }

    fn opened(&mut self, cx: &mut Context<Self>, opened: Result<Engine, StorageError>) {
        match opened {
            Ok(engine) => {
                let (begin, end) = (engine.replica.begin(), engine.replica.end());
                let status = engine.replica.status();
                info!(?status, begin, end, promised = engine.replica.promised(), "opened the replica");
                self.idle(cx, Box::new(engine));
            }
            Err(error) => {
                self.fail(cx, format!("failed to open the replica of the log: {}", describe(&error)));
            }
        }
    }

    /// Does what changes the log only for its members. A new one can be known to others before it is known here: its
    /// first requests are looked at again after a while.
    fn asked_by_member(&mut self, cx: &mut Context<Self>, from: &Upid, job: Job) {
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
                warn!(%from, "dropping a request to change the log: it is not from one of its replicas");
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
        if self.ending {
            return job.fail(ENDED);
        }
        self.urgent |= !matches!(job, Job::Ask { reply: Asker::Nobody, .. });
        self.queued.push(job);
        self.work(cx);
    }

    /// Does all that waits, with one write to the disk.
    fn work(&mut self, cx: &mut Context<Self>) {
        if self.queued.is_empty() || !matches!(self.stage, Stage::Idle(_)) {
            return;
        }
        if !std::mem::take(&mut self.urgent) && !self.ending {
            return self.linger(cx);
        }
        let Stage::Idle(engine) = std::mem::replace(&mut self.stage, Stage::Busy) else { return };
        match self.quick {
            // Behind the requests that are in the mailbox already, which go along.
            true => cx.pid().tell(move |replica, cx| replica.go_to_disk(cx, engine)),
            false => self.go_to_disk(cx, engine),
        }
    }

    fn go_to_disk(&mut self, cx: &mut Context<Self>, mut engine: Box<Engine>) {
        let jobs = std::mem::take(&mut self.queued);
        self.urgent = false;
        let is_small =
            jobs.len() <= SMALL_JOBS_MAX && jobs.iter().all(Job::is_small) && engine.storage.has_room();
        let (was_quick, is_real) = (self.quick, matches!(self.location, Location::Directory(_)));
        let (node, pid) = (cx.node().clone(), cx.upid().clone());
        let trip = move || {
            let (begun, mut answers) = (Instant::now(), Vec::with_capacity(jobs.len()));
            match engine.run(jobs, &mut answers) {
                Ok(has_synced) => {
                    // A trip without a sync does not show that a disk is quick.
                    let quick = is_real && (was_quick || has_synced) && begun.elapsed() < QUICK;
                    answers.into_iter().for_each(|answer| answer(&node, &pid));
                    Ok((engine, quick))
                }
                // Who waits for an answer learns why there is none once that is known.
                Err(error) => Err((error, answers)),
            }
        };
        match self.quick && is_small {
            true => self.back_from_disk(cx, trip()),
            false => cx.run_blocking(trip, Self::back_from_disk),
        }
    }

    fn back_from_disk(&mut self, cx: &mut Context<Self>, trip: Trip) {
        match trip {
            Ok((engine, quick)) => {
                self.quick = quick;
                self.idle(cx, engine);
            }
            Err((error, _answers)) => {
                self.fail(cx, format!("the replica of the log has ended: {}", describe(&error)));
            }
        }
    }

    /// A trip to the disk for what nobody waits for would hold up the next write, which can take it along.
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

    fn idle(&mut self, cx: &mut Context<Self>, engine: Box<Engine>) {
        if engine.replica.status() == Status::Voting
            && let Some(waiting) = self.waiting.take()
        {
            self.show_recovered(true);
            waiting.into_iter().for_each(|promise| promise.set(()));
        }
        if self.ending && self.queued.is_empty() {
            drop(engine);
            return cx.terminate();
        }
        self.stage = Stage::Idle(engine);
        self.work(cx);
    }

    fn fail(&mut self, cx: &mut Context<Self>, reason: String) {
        error!(%reason, "the replica takes part no more");
        self.show_recovered(false);
        self.refuse(&reason);
        self.watching.drain(..).for_each(|promise| promise.set(reason.clone()));
        self.stage = Stage::Failed(reason);
        if self.ending {
            cx.terminate();
        }
    }

    /// Tells all who wait that they wait for nothing.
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

/// An error with all its causes.
pub(crate) fn describe(error: &dyn std::error::Error) -> String {
    let causes = std::iter::successors(error.source(), |cause| cause.source());
    causes.fold(error.to_string(), |text, cause| format!("{text}: {cause}"))
}

/// A handle on the own replica. What is asked through it is handled in order.
#[derive(Clone, Debug)]
pub(crate) struct Own(pub(crate) Pid<ReplicaProcess>);

impl Own {
    fn job<T: Send + 'static>(&self, job: impl FnOnce(Promise<T>) -> Job + Send + 'static) -> Future<T> {
        let (promise, future) = Promise::pair();
        self.0.tell(move |replica, cx| replica.add(cx, job(promise)));
        self.explain(future)
    }

    /// Says why something will never come if that is because the replica has failed.
    pub(crate) fn explain<T: Send + 'static>(&self, future: Future<T>) -> Future<T> {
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
        self.job(|promise| Job::Ask { request, reply: Asker::Here(promise) })
    }

    /// Nobody has to wait for this: whatever is asked afterwards finds it done.
    pub(crate) fn learn(&self, action: Action) {
        let job = Job::Ask { request: Request::Learned(action), reply: Asker::Nobody };
        self.0.tell(move |replica, cx| replica.add(cx, job));
    }

    pub(crate) fn update(&self, metadata: Metadata) {
        self.0.tell(move |replica, cx| replica.add(cx, Job::Update(metadata)));
    }

    pub(crate) fn missing(&self, to: u64) -> Future<IntervalSet> {
        self.job(move |found| Job::Missing { to, found })
    }

    pub(crate) fn standing(&self) -> Future<Standing> {
        self.job(|told| Job::Look { told })
    }

    pub(crate) fn read(&self, range: RangeInclusive<u64>) -> Future<Vec<Entry>> {
        self.job(|entries| Job::Read { range, entries })
    }

    /// Ready once it votes.
    pub(crate) fn voting(&self) -> Future<()> {
        self.0.ask_future(|replica, _cx| replica.voting())
    }

    pub(crate) fn failed(&self) -> Future<String> {
        self.0.ask_future(|replica, _cx| replica.failed())
    }

    /// Ends it, after what it was told before.
    pub(crate) fn stop(&self) {
        self.0.tell(ReplicaProcess::shutdown);
    }
}

/// A message as it goes to several.
pub(crate) fn encode<M: WireMessage>(message: &M) -> (&'static str, Vec<u8>) {
    (M::wire_name(), message.encode_wire())
}
