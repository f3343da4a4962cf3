//! The server's actor. It connects the model to the election, the log and the master.

mod election;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::http::Certificate;
use libprocess::{Context, Future, Process, Promise};
use mesos_coordination::MasterContender;
use mesos_daemon::security::covers;
use mesos_job_api::view::AgentWait;
use mesos_job_api::{Change, Rollout, Spec};
use mesos_jobs::{Discovery, Effect, Event, InventoryError, Output, Permission, Scheduler};
use stout::Time;
use tracing::{error, info, warn};

use crate::feed::Publisher;
use crate::leader::{Condition, Leader};
use crate::metrics::{Gauges, Sample};
use crate::{Parts, Rejection};

/// How long events are collected for one step.
const BATCH_DELAY: Duration = Duration::from_millis(10);

/// A step visits every instance of each job that it advances. After one, status updates are collected for this
/// multiple of its duration, up to [`REST_MAX`], so that the updates of a large job do not occupy a whole core.
const REST_FACTOR: u32 = 4;
const REST_MAX: Duration = Duration::from_millis(50);

/// The time between updates of the metrics, and between checks of the contact with the master.
const TICK_INTERVAL: Duration = Duration::from_secs(1);

/// The longest time for which an agent waits for a change of the DNS records.
const FEED_WAIT_MAX: Duration = Duration::from_secs(20);

pub(crate) struct ServerProcess {
    parts: Parts,
    role: Role,
    /// The number of times that this server has left the election. Events of earlier terms are dropped.
    term: u64,
    other_leader: Option<SocketAddr>,
    is_log_unreadable: bool,
    gauges: Gauges,
    failure: Option<Promise<String>>,
}

enum Role {
    /// It has not started, or has failed.
    Stopped,
    /// It follows the log until `elected` is set.
    Standby {
        elected: Promise<()>,
        is_candidate: bool,
    },
    /// It has won, and reads the rest of the log.
    TakingOver,
    Leader(Box<Leader>),
}

/// The connection that an event comes from.
#[derive(Clone, Copy)]
struct Origin {
    term: u64,
    /// `None` if the event does not belong to a subscription.
    generation: Option<u64>,
}

impl Process for ServerProcess {
    const ID_PREFIX: &'static str = "job-server";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.spawn(self.parts.log.failed(), |server, cx, cause| {
            let cause = cause.unwrap_or_else(|error| error.to_string());
            server.fail(cx, format!("the log failed: {cause}"));
        });
        self.stand_by(cx);
        self.watch_election(cx);
        self.tick(cx);
        cx.spawn_interval(TICK_INTERVAL, Self::tick);
        cx.spawn_interval(FEED_WAIT_MAX, |server, _cx| {
            if let Ok(publisher) = server.publisher() {
                publisher.wake_readers();
            }
        });
    }
}

impl ServerProcess {
    pub(crate) fn new(parts: Parts, gauges: Gauges, failure: Promise<String>) -> Self {
        Self {
            parts,
            role: Role::Stopped,
            term: 0,
            other_leader: None,
            is_log_unreadable: false,
            gauges,
            failure: Some(failure),
        }
    }

    /// Stops permanently, because the state in memory may be ahead of the log.
    fn fail(&mut self, cx: &mut Context<Self>, reason: String) {
        error!(reason, "the job server is stopping");
        self.role = Role::Stopped;
        if let Some(failure) = self.failure.take() {
            failure.set(reason);
        }
        cx.terminate();
    }

    pub(crate) fn contender(&self) -> Arc<dyn MasterContender> {
        Arc::clone(&self.parts.election.contender)
    }

    pub(crate) fn scheduler(&self) -> Result<&Scheduler, Rejection> {
        match &self.role {
            Role::Leader(leader) => Ok(&leader.scheduler),
            _ => Err(Rejection::Standby(self.other_leader)),
        }
    }

    pub(crate) fn publisher(&mut self) -> Result<&mut Publisher, Rejection> {
        match &mut self.role {
            Role::Leader(leader) => Ok(&mut leader.publisher),
            _ => Err(Rejection::Standby(self.other_leader)),
        }
    }

    /// Returns the change's rollout, and a future that completes when the change is durable.
    pub(crate) fn change(
        &mut self,
        cx: &mut Context<Self>,
        author: Option<String>,
        name: &str,
        change: Change,
        allowed: Permission<'_>,
    ) -> Result<(Rollout, Future<()>), Rejection> {
        self.watch_disk(cx);
        let Role::Leader(leader) = &mut self.role else { return Err(Rejection::Standby(self.other_leader)) };
        if let Some(stall) = self.parts.log.stall_within(Duration::ZERO).filter(|it| it.is_only_replica) {
            return Err(Rejection::Stalled(stall));
        }
        let rollout = leader
            .scheduler
            .change_by(author, name, change, allowed, cx.now())
            .map_err(Rejection::Invalid)?;
        Ok((rollout, self.next_write(cx)))
    }

    /// Returns a future that ends when the model has read the agents, or has tried to. `request` asks it to, and
    /// returns whether there is a need.
    pub(crate) fn read_agents(
        &mut self,
        cx: &mut Context<Self>,
        timeout: Duration,
        request: impl FnOnce(&mut Scheduler, Time) -> bool,
    ) -> Future<()> {
        let now = cx.now();
        let Role::Leader(leader) = &mut self.role else { return Future::ready(()) };
        if !request(&mut leader.scheduler, now) || leader.scheduler.has_agents_since(now) {
            return Future::ready(());
        }
        leader.wait_for(Condition::AgentsSince(now), timeout, cx)
    }

    /// Returns a future that ends when the model has compared its log with the master, or has tried to.
    pub(crate) fn check_log(&mut self, cx: &mut Context<Self>, timeout: Duration, spec: &Spec) -> Future<()> {
        let Role::Leader(leader) = &mut self.role else { return Future::ready(()) };
        if !leader.scheduler.request_log_check(spec) || leader.scheduler.is_log_check_settled(&spec.role) {
            return Future::ready(());
        }
        leader.wait_for(Condition::LogCheckSettled { role: spec.role.clone() }, timeout, cx)
    }

    /// Like [`check_log`](Self::check_log), but outlasts an outage of the master.
    pub(crate) fn retry_log_check(&mut self, cx: &mut Context<Self>, timeout: Duration) -> Future<()> {
        let Role::Leader(leader) = &mut self.role else { return Future::ready(()) };
        if !leader.scheduler.may_lack_tasks() || !leader.scheduler.retry_log_check(timeout, cx.now()) {
            return Future::ready(());
        }
        leader.wait_for(Condition::LogChecked, timeout, cx)
    }

    pub(crate) fn end_wait_for_drain_lock(&mut self, requested_at: Time) {
        if let Role::Leader(leader) = &mut self.role {
            leader.scheduler.end_wait_for_drain_lock(requested_at);
        }
    }

    /// Returns what was awaited, and a future that completes when the end of the wait is durable.
    pub(crate) fn stop_waiting(
        &mut self,
        cx: &mut Context<Self>,
    ) -> Result<(Option<AgentWait>, Future<()>), Rejection> {
        let Role::Leader(leader) = &mut self.role else { return Err(Rejection::Standby(self.other_leader)) };
        let wait = leader.scheduler.stop_waiting(cx.now()).map_err(Rejection::Invalid)?;
        Ok((wait, self.next_write(cx)))
    }

    /// Returns a future that completes when the current state is durable, which shows that this server still leads.
    pub(crate) fn next_write(&mut self, cx: &mut Context<Self>) -> Future<()> {
        let (promise, stored) = Promise::pair();
        if let Role::Leader(leader) = &mut self.role {
            leader.waiting.push(promise);
            leader.step_by(cx.now(), cx);
        }
        stored
    }

    /// Ignores a report whose sender has a certificate for another machine than that of the agent which it names.
    pub(crate) fn report_dead_ports(
        &mut self,
        cx: &mut Context<Self>,
        report: mesos_discovery::DeadPorts,
        sender: Option<&Certificate>,
    ) {
        if let Role::Leader(leader) = &mut self.role
            && leader.scheduler.is_affected_by(&report)
            && sender.is_none_or(|sender| {
                leader
                    .scheduler
                    .agent_address(&report.agent_id)
                    .is_some_and(|address| covers(sender, address))
            })
        {
            leader.scheduler.handle(Event::DeadPorts(report), cx.now());
            leader.step_by(cx.now() + BATCH_DELAY, cx);
        }
    }

    fn event(&mut self, cx: &mut Context<Self>, origin: Origin, event: Event) {
        let Role::Leader(leader) = &mut self.role else { return };
        if origin.term == self.term && origin.generation.is_none_or(|it| it == leader.generation) {
            let mut due = cx.now() + BATCH_DELAY;
            if matches!(event, Event::Update(_)) {
                due = due.max(leader.rests_until);
            }
            leader.scheduler.handle(event, cx.now());
            leader.resume_requests();
            leader.step_by(due, cx);
        }
    }

    pub(crate) fn step(&mut self, cx: &mut Context<Self>) {
        let Role::Leader(leader) = &mut self.role else { return };
        if leader.is_writing {
            return;
        }
        let began = cx.now();
        let Output { entry, effects, due, changed_jobs, discovery } = leader.scheduler.advance(began);
        let duration = cx.now().checked_duration_since(began).unwrap_or_default();
        leader.rests_until = cx.now() + (duration * REST_FACTOR).min(REST_MAX);
        leader.changed_jobs.extend(changed_jobs);
        leader.due = due;
        if entry.is_empty() && leader.waiting.is_empty() {
            leader.publisher.publish(discovery);
            return leader.set_timer(cx);
        }
        leader.is_writing = true;
        if effects.iter().any(|effect| matches!(effect, Effect::Connect(_))) {
            leader.generation += 1;
        }
        let waiting = std::mem::take(&mut leader.waiting);
        cx.spawn(leader.journal.append(&entry, &leader.scheduler), |server, cx, stored| match stored {
            Ok(snapshot) => {
                for change in waiting {
                    change.set(());
                }
                server.finish_step(cx, effects, discovery, snapshot);
            }
            Err(error) => server.fail(cx, stout::error::chain(&error)),
        });
    }

    fn finish_step(
        &mut self,
        cx: &mut Context<Self>,
        effects: Vec<Effect>,
        discovery: Discovery,
        snapshot: Option<u64>,
    ) {
        for effect in effects {
            self.perform(cx, effect);
        }
        let Role::Leader(leader) = &mut self.role else { return };
        leader.publisher.publish(discovery);
        if let Some(position) = snapshot {
            leader.journal.truncate(position);
        }
        leader.is_writing = false;
        leader.set_timer(cx);
    }

    fn perform(&mut self, cx: &mut Context<Self>, effect: Effect) {
        let Role::Leader(leader) = &mut self.role else { return };
        match effect {
            Effect::Connect(framework) => {
                let origin = Origin { term: self.term, generation: Some(leader.generation) };
                let events =
                    cx.pid().defer(move |server: &mut Self, cx, event| server.event(cx, origin, event));
                // The old subscription must end first.
                leader.connection = None;
                leader.connection = Some((self.parts.connector)(*framework, Box::new(events)));
            }
            Effect::Call(call) => {
                // Reconciliation repeats a kill that precedes the subscription.
                if let Some(connection) = &leader.connection {
                    connection.call(*call);
                }
            }
            Effect::ReadInventory(scope) => {
                let origin = Origin { term: self.term, generation: None };
                cx.spawn((self.parts.inventory)(scope), move |server, cx, response| {
                    let response =
                        response.unwrap_or_else(|error| Err(InventoryError::Unavailable(error.to_string())));
                    server.event(cx, origin, Event::Inventory(response.map(Box::new)));
                });
            }
            Effect::Log(message) => info!("{message}"),
            Effect::Warn(message) => warn!("{message}"),
        }
    }

    /// Tells the model whether the log lives on its reserved space.
    fn watch_disk(&mut self, cx: &mut Context<Self>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let directory = self.parts.log.full_disk().map(|directory| directory.display().to_string());
        if leader.scheduler.set_full_disk(directory, cx.now()) {
            leader.step_by(cx.now(), cx);
        }
    }

    fn tick(&mut self, cx: &mut Context<Self>) {
        self.watch_disk(cx);
        self.resign_if_cut_off(cx);
        let Role::Leader(leader) = &mut self.role else {
            self.gauges.remove_jobs();
            return self
                .gauges
                .publish(Sample { is_log_unreadable: self.is_log_unreadable, ..Sample::default() });
        };
        let is_disconnected = leader.scheduler.disconnected_since().is_some();
        self.gauges.publish(Sample { is_elected: true, is_disconnected, is_log_unreadable: false });
        for name in std::mem::take(&mut leader.changed_jobs) {
            self.gauges.publish_job(&name, leader.scheduler.summary_of(&name).as_ref());
        }
    }
}
