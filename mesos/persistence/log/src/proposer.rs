//! The actor that drives a proposer by performing its effects: sending requests and setting timers.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use libprocess::{Context, Node, Process, Time, Timer, Upid};
use mesos_api::internal::log as proto;
use mesos_paxos::wire;
use mesos_paxos::{Effect, Request, Response};
use stout::interval::IntervalSet;
use tracing::warn;

use crate::Network;
use crate::replica::{LocalReplica, encode};
use crate::stall::DiskTimer;
use crate::timeout::{ResponseTimeout, TIMEOUT_MIN};

/// Minimum backoff after a conflict with another proposer. The maximum is twice this.
const PAUSE: Duration = Duration::from_millis(100);

/// Returns the backoff after a conflict with another proposer. It varies by proposer and time, but is
/// deterministic in a simulation.
pub(crate) fn pause(node: &Node, pid: &Upid) -> Duration {
    let mut hasher = DefaultHasher::new();
    (node.now(), pid).hash(&mut hasher);
    PAUSE + PAUSE.mul_f64(hasher.finish() as f64 / u64::MAX as f64)
}

/// The replicas of a log, including the local one.
#[derive(Clone, Debug)]
pub(crate) struct Group {
    pub(crate) own: LocalReplica,
    pub(crate) network: Network,
    pub(crate) quorum: usize,
    pub(crate) timer: DiskTimer,
}

/// A state machine that sends requests to the replicas until it reaches its goal.
pub(crate) trait Proposer: Send + Sized + 'static {
    /// Handles a replica's response.
    fn receive(&mut self, from: Upid, response: Response, out: &mut Vec<Effect>);

    /// Handles the local replica's missing positions.
    fn missing(&mut self, missing: IntervalSet, out: &mut Vec<Effect>);

    /// Resumes after a pause or a response timeout.
    fn retry(&mut self, out: &mut Vec<Effect>);

    /// Completes the promises of finished operations, and starts any further work by adding effects to `out`.
    /// Returns the next step.
    fn settle(&mut self, out: &mut Vec<Effect>) -> Next;
}

/// The next step of a proposer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// Wait for responses.
    Wait,
    /// Stay idle until an operation is submitted.
    Idle,
    /// Terminate.
    End,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Retry {
    /// The response timeout expired.
    Timeout,
    /// A conflict may have cleared, or a replica's status may have changed.
    Backoff,
}

pub(crate) struct ProposerProcess<P> {
    pub(crate) proposer: P,
    pub(crate) group: Group,
    timeout: ResponseTimeout,
    /// The time and reason of the next retry.
    due: Option<(Time, Retry)>,
    /// The timer and its firing time, which is no later than `due`. It is reused across requests, because
    /// setting a timer wakes the clock thread.
    timer: Option<(Time, Timer)>,
    begin: Vec<Effect>,
}

impl<P: Proposer> Process for ProposerProcess<P> {
    const ID_PREFIX: &'static str = "log-proposer";
    const IS_ESSENTIAL: bool = false;

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|process: &mut Self, cx, from, message: proto::PromiseResponse| {
            match wire::promised(message) {
                Ok(response) => process.handle_remote_response(cx, from, response),
                Err(error) => warn!(%from, %error, "ignoring malformed PromiseResponse"),
            }
        });
        cx.install(|process: &mut Self, cx, from, message: proto::WriteResponse| {
            process.handle_remote_response(cx, from, wire::written(&message));
        });
        cx.install(|process: &mut Self, cx, from, message: proto::RecoverResponse| {
            process.handle_remote_response(cx, from, wire::recovered(&message));
        });
        let begin = std::mem::take(&mut self.begin);
        self.perform(cx, begin);
    }
}

impl<P: Proposer> ProposerProcess<P> {
    pub(crate) fn new(proposer: P, group: Group, begin: Vec<Effect>) -> Self {
        Self { proposer, timeout: ResponseTimeout::new(group.quorum), group, due: None, timer: None, begin }
    }

    /// Handles a response from another node, ignoring senders outside the group.
    fn handle_remote_response(&mut self, cx: &mut Context<Self>, from: &Upid, response: Response) {
        if self.group.network.members().contains(from) && from != self.group.own.upid() {
            self.receive(cx, from.clone(), response);
        }
    }

    fn receive(&mut self, cx: &mut Context<Self>, from: Upid, response: Response) {
        let mut out = Vec::new();
        self.timeout.responded(from.clone());
        self.proposer.receive(from, response, &mut out);
        self.perform(cx, out);
    }

    pub(crate) fn perform(&mut self, cx: &mut Context<Self>, mut effects: Vec<Effect>) {
        loop {
            for effect in effects {
                self.perform_one(cx, effect);
            }
            let mut more = Vec::new();
            match self.proposer.settle(&mut more) {
                Next::Wait => {}
                Next::Idle => (self.due, self.timeout) = (None, ResponseTimeout::new(self.group.quorum)),
                Next::End => return cx.terminate(),
            }
            if more.is_empty() {
                return;
            }
            effects = more;
        }
    }

    fn perform_one(&mut self, cx: &mut Context<Self>, effect: Effect) {
        match effect {
            Effect::Ask(request) => {
                let own = self.group.own.upid().clone();
                let response = self.group.own.ask(request.clone());
                let receive = cx.pid().defer(move |process: &mut Self, cx, response| match response {
                    Ok(Some(response)) => process.receive(cx, own.clone(), response),
                    Ok(None) => {}
                    // A proposer cannot work without its local replica. Callers receive the replica's failure
                    // reason.
                    Err(_) => cx.terminate(),
                });
                response.on_any(receive);
                match request {
                    // A status response is valid however late it arrives.
                    Request::Recover => self.retry_after(cx, TIMEOUT_MIN, Retry::Backoff),
                    _ => self.retry_after(cx, self.timeout.wait(), Retry::Timeout),
                }
                self.send_others(cx, request);
            }
            Effect::Learn { action, everywhere } => {
                self.timeout.progressed();
                self.group.own.learn(action.clone());
                if everywhere {
                    self.send_others(cx, Request::Learned(action));
                }
            }
            Effect::FindMissing { to } => {
                self.timeout.progressed();
                let found = cx.pid().defer(|process: &mut Self, cx, missing| {
                    if let Ok(missing) = missing {
                        let mut out = Vec::new();
                        process.proposer.missing(missing, &mut out);
                        process.perform(cx, out);
                    }
                });
                self.group.own.missing(to).on_any(found);
            }
            Effect::Update(metadata) => self.group.own.update(metadata),
            Effect::Pause => self.retry_after(cx, pause(cx.node(), cx.upid()), Retry::Backoff),
        }
    }

    fn retry_after(&mut self, cx: &mut Context<Self>, wait: Duration, why: Retry) {
        let due = cx.now() + wait;
        self.due = Some((due, why));
        if self.timer.as_ref().is_none_or(|(at, _)| *at > due) {
            let timer = cx.delay(wait, move |process, cx| process.fired(cx, due));
            if let Some((_, later)) = self.timer.replace((due, timer)) {
                later.cancel();
            }
        }
    }

    fn fired(&mut self, cx: &mut Context<Self>, at: Time) {
        // A replaced timer may have fired before it was canceled.
        if self.timer.take_if(|(current, _)| *current == at).is_none() {
            return;
        }
        let Some((due, why)) = self.due.take() else { return };
        if due > at {
            return self.retry_after(cx, due.checked_duration_since(cx.now()).unwrap_or_default(), why);
        }
        // Every retry would be queued for the disk, and written once that responds.
        if self.group.timer.stall_within(Duration::ZERO).is_some_and(|stall| stall.is_only_replica) {
            return self.retry_after(cx, TIMEOUT_MIN, why);
        }
        if why == Retry::Timeout {
            self.timeout.expired();
        }
        let mut out = Vec::new();
        self.proposer.retry(&mut out);
        self.perform(cx, out);
    }

    fn send_others(&self, cx: &Context<Self>, request: Request) {
        let own = self.group.own.upid();
        let mut others = self.group.network.members();
        others.remove(own);
        if others.is_empty() {
            return;
        }
        let (name, body) = match request {
            Request::Promise { proposal, position } => encode(&proto::PromiseRequest { proposal, position }),
            Request::Write { proposal, position, value } => {
                encode(&wire::write_request(proposal, position, value))
            }
            Request::Learned(action) => encode(&proto::LearnedMessage { action: action.into() }),
            Request::Recover => encode(&proto::RecoverRequest {}),
        };
        for other in others {
            cx.send_raw(&other, name, body.clone());
        }
    }
}
