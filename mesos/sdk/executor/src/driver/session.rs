//! The event loop between an executor and its agent.

use std::collections::VecDeque;
use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use libprocess::supervision::Backoff;
use mesos_api::v1::executor::{Call, Event, call, event};
use mesos_api_client::{Events, StreamError};
use stout::error::chain;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use tracing::{info, warn};

use super::{Command, Driver, RunError};
use crate::agent::Agent;
use crate::stderr::log_line;
use crate::unacknowledged::Unacknowledged;
use crate::{CallError, Executor, Options};

/// How long unsent calls may delay stopping.
const FLUSH_WAIT_MAX: Duration = Duration::from_secs(5);

/// Upper limit of the first backoff between subscription attempts. It is short because a restarting agent
/// returns quickly and waits for its executors.
const SUBSCRIPTION_BACKOFF_MIN: Duration = Duration::from_millis(50);

/// Capacity of the send queue. Updates that do not fit are sent with the next subscription.
const QUEUE_LENGTH_MAX: usize = 10_000;

type Pending<T> = Pin<Box<dyn Future<Output = Result<T, CallError>> + Send>>;

/// The state of the subscription.
enum Link {
    /// Waiting until this time for the next attempt.
    Waiting(Instant),
    Subscribing(Pending<Events>),
    Subscribed(Box<Events>),
    /// No further attempts will be made.
    Ended,
}

enum LoopEvent<E> {
    Command(Command<E>),
    AttemptDue,
    Attempted(Result<Box<Events>, CallError>),
    Event(Result<Box<Event>, StreamError>),
    Sent(Result<(), CallError>),
    DeadlinePassed,
}

pub(super) struct Session<E> {
    executor: E,
    driver: Driver<E>,
    commands: mpsc::UnboundedReceiver<Command<E>>,
    options: Options,
    agent: Agent,
    link: Link,
    /// The backoff between attempts, and the number of consecutive failures.
    backoff: Backoff,
    failures: u32,
    /// While unsubscribed, the deadline for subscribing and the timeout that it was computed from.
    subscription_deadline: Option<(Instant, Duration)>,
    last_problem: String,
    unacknowledged: Unacknowledged,
    queue: VecDeque<Call>,
    sending: Option<(Call, Pending<()>)>,
    /// The shutdown deadline, set once shutdown begins.
    overdue_at: Option<Instant>,
    stop_by: Option<Instant>,
    failure: Option<RunError>,
}

impl<E: Executor> Session<E> {
    pub(super) fn new(
        executor: E,
        driver: Driver<E>,
        commands: mpsc::UnboundedReceiver<Command<E>>,
        options: Options,
    ) -> Self {
        let now = Instant::now();
        Self {
            agent: Agent::new(&options),
            link: Link::Waiting(now),
            backoff: Backoff::exponential(SUBSCRIPTION_BACKOFF_MIN, options.subscription_backoff_max)
                .jitter(rand::random),
            failures: 0,
            subscription_deadline: Some((
                now + options.first_subscription_timeout,
                options.first_subscription_timeout,
            )),
            last_problem: String::new(),
            unacknowledged: Unacknowledged::default(),
            queue: VecDeque::new(),
            sending: None,
            overdue_at: None,
            stop_by: None,
            failure: None,
            executor,
            driver,
            commands,
            options,
        }
    }

    pub(super) async fn run(mut self) -> Result<(), RunError> {
        loop {
            let idle = self.sending.is_none() && self.queue.is_empty();
            if self.stop_by.is_some_and(|by| idle || Instant::now() >= by) {
                return self.failure.map_or(Ok(()), Err);
            }
            self.send_next();
            match self.next().await {
                LoopEvent::Command(command) => self.command(command),
                LoopEvent::AttemptDue => self.attempt(),
                LoopEvent::Attempted(Ok(events)) => {
                    self.failures = 0;
                    self.link = Link::Subscribed(events);
                }
                LoopEvent::Attempted(Err(error)) => self.attempt_failed(error),
                LoopEvent::Event(Ok(event)) => self.event(*event),
                LoopEvent::Event(Err(error)) => self.disconnected(chain(&error)),
                LoopEvent::Sent(result) => self.sent(result),
                LoopEvent::DeadlinePassed => {
                    if let Some(error) = self.deadline_passed() {
                        return Err(error);
                    }
                }
            }
        }
    }

    async fn next(&mut self) -> LoopEvent<E> {
        let deadlines = [self.overdue_at, self.stop_by, self.subscription_deadline.map(|(at, _)| at)];
        let deadline = deadlines.into_iter().flatten().min();
        let link = async {
            match &mut self.link {
                Link::Waiting(at) => {
                    sleep_until(*at).await;
                    LoopEvent::AttemptDue
                }
                Link::Subscribing(attempt) => LoopEvent::Attempted(attempt.await.map(Box::new)),
                Link::Subscribed(events) => LoopEvent::Event(events.next().await.map(Box::new)),
                Link::Ended => std::future::pending().await,
            }
        };
        let sending = async {
            match &mut self.sending {
                Some((_, sending)) => sending.await,
                None => std::future::pending().await,
            }
        };
        let passed = async {
            match deadline {
                Some(at) => sleep_until(at).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            Some(command) = self.commands.recv() => LoopEvent::Command(command),
            event = link => event,
            result = sending => LoopEvent::Sent(result),
            () = passed => LoopEvent::DeadlinePassed,
        }
    }

    fn command(&mut self, command: Command<E>) {
        match command {
            Command::Update(status) => {
                self.unacknowledged.updated(&status);
                let update = call::Update { status: *status };
                self.enqueue(self.agent.with_ids(Call::update(update)));
            }
            Command::Message(data) => {
                let message = call::Message { data };
                self.enqueue(self.agent.with_ids(Call::message(message)));
            }
            Command::Tell(f) => f(&mut self.executor, &self.driver),
            Command::Stop => {
                self.stop_by.get_or_insert(Instant::now() + FLUSH_WAIT_MAX);
            }
        }
    }

    /// Queues a call. While unsubscribed, updates are deferred to the next subscription and messages are
    /// dropped.
    fn enqueue(&mut self, call: Call) {
        if matches!(self.link, Link::Subscribed(_)) && self.queue.len() < QUEUE_LENGTH_MAX {
            self.queue.push_back(call);
        }
    }

    /// Sends the next call. Only one is in flight at a time, so that calls arrive in order.
    fn send_next(&mut self) {
        if self.sending.is_none()
            && let Some(call) = self.queue.pop_front()
        {
            let agent = self.agent.clone();
            let sent = call.clone();
            self.sending = Some((call, Box::pin(async move { agent.send(&sent).await })));
        }
    }

    fn sent(&mut self, result: Result<(), CallError>) {
        let Some((call, _)) = self.sending.take() else { return };
        let Err(error) = result else { return };
        match call.update {
            // The agent did not receive the update, so resubscribe to resend it.
            Some(_) if error.is_transient() => self.disconnected(error.to_string()),
            Some(call::Update { status }) => {
                warn!(task = %status.task_id, %error, "the agent rejected a status update");
                self.unacknowledged.refused(status.uuid());
            }
            None => warn!(%error, "failed to send a message or heartbeat"),
        }
    }

    fn attempt(&mut self) {
        let call = self.agent.with_ids(Call::subscribe(self.unacknowledged.subscribe()));
        let agent = self.agent.clone();
        self.link = Link::Subscribing(Box::pin(async move { agent.subscribe(&call).await }));
    }

    fn attempt_failed(&mut self, error: CallError) {
        self.last_problem = error.to_string();
        if error.is_transient() {
            info!(%error, "failed to subscribe; retrying");
            self.wait();
        } else {
            self.end(RunError::Subscription(error));
        }
    }

    /// Schedules the next attempt after a backoff.
    fn wait(&mut self) {
        self.failures = self.failures.saturating_add(1);
        self.link = Link::Waiting(Instant::now() + self.backoff.wait(self.failures));
    }

    fn disconnected(&mut self, problem: String) {
        if !matches!(self.link, Link::Subscribed(_)) {
            return;
        }
        warn!(problem, "disconnected from the agent");
        self.queue.clear();
        self.sending = None;
        self.last_problem = problem;
        self.executor.disconnected(&self.driver);
        if self.overdue_at.is_some() || self.stop_by.is_some() {
            self.link = Link::Ended;
        } else if self.options.checkpoint {
            let timeout = self.options.recovery_timeout;
            self.subscription_deadline = Some((Instant::now() + timeout, timeout));
            self.wait();
        } else {
            self.link = Link::Ended;
            self.shut_down();
        }
    }

    /// Abandons the subscription permanently and shuts the executor down.
    fn end(&mut self, failure: RunError) {
        self.link = Link::Ended;
        self.subscription_deadline = None;
        self.executor.error(&self.driver, &failure.to_string());
        self.failure = Some(failure);
        self.shut_down();
    }

    fn shut_down(&mut self) {
        if self.overdue_at.is_some() {
            return;
        }
        let grace = self.options.shutdown_grace_period;
        self.overdue_at = Some(Instant::now() + grace);
        if self.options.exits_process {
            exit_after(grace);
        }
        self.executor.shutdown(&self.driver);
    }

    /// Handles an expired deadline. Returns an error if it terminates the session.
    fn deadline_passed(&mut self) -> Option<RunError> {
        let now = Instant::now();
        if self.overdue_at.is_some_and(|at| at <= now) {
            return Some(RunError::Overdue { after: self.options.shutdown_grace_period });
        }
        if let Some((at, after)) = self.subscription_deadline
            && at <= now
        {
            let cause = std::mem::take(&mut self.last_problem);
            self.end(RunError::GaveUp { after, cause });
        }
        None
    }

    fn event(&mut self, event: Event) {
        let (executor, driver) = (&mut self.executor, &self.driver);
        match (event.r#type(), event) {
            (event::Type::Subscribed, Event { subscribed: Some(subscribed), .. }) => {
                self.subscription_deadline = None;
                executor.subscribed(driver, &subscribed);
            }
            (event::Type::Launch, Event { launch: Some(event::Launch { task }), .. }) => {
                self.unacknowledged.launched(&task);
                executor.launch(driver, task);
            }
            (event::Type::LaunchGroup, Event { launch_group: Some(group), .. }) => {
                group.task_group.tasks.iter().for_each(|task| self.unacknowledged.launched(task));
                executor.launch_group(driver, group.task_group);
            }
            (event::Type::Kill, Event { kill: Some(kill), .. }) => {
                executor.kill(driver, kill.task_id, kill.kill_policy);
            }
            (event::Type::Acknowledged, Event { acknowledged: Some(acknowledged), .. }) => {
                let event::Acknowledged { task_id, uuid } = acknowledged;
                self.unacknowledged.acknowledged(&task_id, &uuid);
                executor.acknowledged(driver, &task_id, &uuid);
            }
            (event::Type::Message, Event { message: Some(message), .. }) => {
                executor.message(driver, message.data);
            }
            (event::Type::Error, Event { error: Some(error), .. }) => {
                executor.error(driver, &error.message);
                self.shut_down();
            }
            // Only an agent that sends heartbeats accepts them.
            (event::Type::Heartbeat, _) => self.enqueue(self.agent.with_ids(Call::heartbeat())),
            (event::Type::Shutdown, _) => self.shut_down(),
            (kind, _) => warn!(?kind, "ignoring unknown or incomplete event"),
        }
    }
}

/// Exits the process after `grace`. Uses a separate thread, because a hung executor blocks the event loop,
/// and a timer if no thread can be started.
fn exit_after(grace: Duration) {
    let exit = move || {
        log_line(&format!("The executor did not shut down within {grace:?}"));
        std::process::exit(1);
    };
    let thread = std::thread::Builder::new().spawn(move || {
        std::thread::sleep(grace);
        exit();
    });
    if thread.is_err() {
        tokio::spawn(async move {
            tokio::time::sleep(grace).await;
            exit();
        });
    }
}
