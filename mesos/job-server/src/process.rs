//! The server's actor. It joins the election, and as the leader performs each step after it is durable.

use std::net::SocketAddr;
use std::time::Duration;

use libprocess::{Context, Future, Process, Promise, TaskHandle};
use mesos_api::v1::MasterInfo;
use mesos_coordination::{Candidacy, Detected};
use mesos_jobs::{Change, Effect, Event, Output, Permission, Rollout, Scheduler, State};
use stout::Time;
use tracing::{error, info};

use crate::journal::{self, Journal};
use crate::{Connection, Parts, Rejection};

/// How long events are collected for one step.
const BATCH_DELAY: Duration = Duration::from_millis(10);

pub(crate) struct ServerProcess {
    parts: Parts,
    /// Set when this server wins the election, and then `None`.
    elected: Option<Promise<()>>,
    other_leader: Option<SocketAddr>,
    leader: Option<Leader>,
    failure: Option<Promise<String>>,
}

struct Leader {
    scheduler: Scheduler,
    journal: Journal,
    connection: Option<Box<dyn Connection>>,
    /// Identifies the latest connection. Events of earlier ones are dropped.
    generation: u64,
    /// The changes to confirm when the next entry is durable.
    waiting: Vec<Promise<()>>,
    is_writing: bool,
    due: Time,
    timer: Option<TaskHandle>,
}

impl Process for ServerProcess {
    const ID_PREFIX: &'static str = "job-server";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        let (log, elected) = (self.parts.log.clone(), self.elected.insert(Promise::new()).future());
        cx.spawn(log.failed(), |server, cx, cause| {
            server.fail(cx, format!("the log failed: {}", cause.unwrap_or_else(|error| error.to_string())))
        });
        // A server without a usable replica must not win.
        cx.spawn(log.recovered(), |server, cx, recovered| match recovered {
            Ok(()) => server.contend(cx),
            Err(error) => server.fail(cx, format!("failed to open the log: {error}")),
        });
        cx.spawn(
            journal::take_over(log, cx.node().clock().clone(), elected),
            |server, cx, taken| match taken {
                Ok((state, journal)) => server.lead(cx, state, journal),
                Err(error) => server.fail(cx, error),
            },
        );
    }
}

impl ServerProcess {
    pub(crate) fn new(parts: Parts, failure: Promise<String>) -> Self {
        Self { parts, elected: None, other_leader: None, leader: None, failure: Some(failure) }
    }

    fn contend(&self, cx: &Context<Self>) {
        let info = MasterInfo {
            id: self.parts.id.clone(),
            pid: Some(cx.upid().to_string()),
            ..MasterInfo::default()
        };
        self.parts.detector.watch(Box::new(cx.pid().defer(Self::detected)));
        self.parts.contender.contend(info, Box::new(cx.pid().defer(Self::candidacy)));
    }

    fn candidacy(&mut self, cx: &mut Context<Self>, candidacy: Candidacy) {
        match candidacy {
            Candidacy::Lost(cause) if self.elected.is_none() => {
                self.fail(cx, format!("lost leadership: {cause}"))
            }
            Candidacy::Failed(cause) => self.fail(cx, format!("failed to join the election: {cause}")),
            Candidacy::Entered | Candidacy::Lost(_) => {}
        }
    }

    fn detected(&mut self, cx: &mut Context<Self>, detected: Detected) {
        let winner = match detected {
            Ok(winner) => winner,
            Err(error) => return self.fail(cx, format!("failed to follow the election: {}", error.reason)),
        };
        // ZooKeeper lists an earlier run at this address until its session expires.
        self.other_leader =
            winner.as_ref().map(|it| it.pid.address()).filter(|it| *it != cx.node().address());
        if winner.and_then(|it| it.info).is_some_and(|it| it.id == self.parts.id) {
            self.elected.take().into_iter().for_each(|elected| elected.set(()));
        } else if self.elected.is_none() {
            self.fail(cx, "lost leadership".to_owned());
        }
    }

    fn lead(&mut self, cx: &mut Context<Self>, state: State, journal: Journal) {
        info!("elected as the leading job server");
        let scheduler = Scheduler::new(state, self.parts.framework.clone(), cx.now());
        self.leader = Some(Leader {
            scheduler,
            journal,
            connection: None,
            generation: 0,
            waiting: Vec::new(),
            is_writing: false,
            due: Time::MAX,
            timer: None,
        });
        self.step(cx);
    }

    /// Stops for good, because the state in memory may be ahead of the log.
    fn fail(&mut self, cx: &mut Context<Self>, reason: String) {
        error!(reason, "the job server is stopping");
        self.leader = None;
        self.failure.take().into_iter().for_each(|failure| failure.set(reason.clone()));
        cx.terminate();
    }

    pub(crate) fn scheduler(&self) -> Result<&Scheduler, Rejection> {
        self.leader.as_ref().map(|leader| &leader.scheduler).ok_or(Rejection::Standby(self.other_leader))
    }

    /// Returns the change's rollout, and a future that completes when the change is durable.
    pub(crate) fn change(
        &mut self,
        cx: &mut Context<Self>,
        name: &str,
        change: Change,
        allowed: Permission<'_>,
    ) -> Result<(Rollout, Future<()>), Rejection> {
        let leader = self.leader.as_mut().ok_or(Rejection::Standby(self.other_leader))?;
        let rollout = leader.scheduler.change(name, change, allowed, cx.now()).map_err(Rejection::Invalid)?;
        let (promise, stored) = Promise::pair();
        leader.waiting.push(promise);
        leader.step_by(cx.now(), cx);
        Ok((rollout, stored))
    }

    fn event(&mut self, cx: &mut Context<Self>, generation: u64, event: Event) {
        if let Some(leader) = self.leader.as_mut().filter(|leader| leader.generation == generation) {
            leader.scheduler.handle(event, cx.now());
            leader.step_by(cx.now() + BATCH_DELAY, cx);
        }
    }

    fn step(&mut self, cx: &mut Context<Self>) {
        let Some(leader) = self.leader.as_mut().filter(|leader| !leader.is_writing) else { return };
        let Output { entry, effects, due } = leader.scheduler.advance(cx.now());
        leader.due = due;
        if entry.is_empty() && leader.waiting.is_empty() {
            return leader.set_timer(cx);
        }
        leader.is_writing = true;
        leader.generation += u64::from(effects.iter().any(|effect| matches!(effect, Effect::Connect(_))));
        let waiting = std::mem::take(&mut leader.waiting);
        cx.spawn(leader.journal.append(&entry, &leader.scheduler), |server, cx, stored| match stored {
            Ok(snapshot) => {
                waiting.into_iter().for_each(|change| change.set(()));
                server.perform(cx, effects, snapshot);
            }
            Err(error) => server.fail(cx, error),
        });
    }

    fn perform(&mut self, cx: &mut Context<Self>, effects: Vec<Effect>, snapshot: Option<u64>) {
        let Some(leader) = &mut self.leader else { return };
        for effect in effects {
            match (effect, &leader.connection) {
                (Effect::Connect(framework), _) => {
                    let generation = leader.generation;
                    let events = cx
                        .pid()
                        .defer(move |server: &mut Self, cx, event| server.event(cx, generation, event));
                    leader.connection = None;
                    leader.connection = Some((self.parts.connector)(*framework, Box::new(events)));
                }
                (Effect::Call(call), Some(connection)) => connection.call(*call),
                // Reconciliation repeats a kill that precedes the subscription.
                (Effect::Call(_), None) => {}
                (Effect::Log(message), _) => info!("{message}"),
            }
        }
        snapshot.into_iter().for_each(|position| leader.journal.truncate(position));
        leader.is_writing = false;
        leader.set_timer(cx);
    }
}

impl Leader {
    fn step_by(&mut self, time: Time, cx: &mut Context<ServerProcess>) {
        if time < self.due {
            self.due = time;
            self.set_timer(cx);
        }
    }

    fn set_timer(&mut self, cx: &mut Context<ServerProcess>) {
        self.timer.take().inspect(|timer| {
            timer.cancel();
        });
        let delay = self.due.checked_duration_since(cx.now()).unwrap_or_default();
        self.timer = (self.due != Time::MAX).then(|| cx.spawn_timer(delay, ServerProcess::step));
    }
}
