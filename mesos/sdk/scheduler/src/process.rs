//! The actor that keeps a framework subscribed.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use libprocess::http::Client;
use libprocess::{Context, Node, Pid, Process, Promise, Timer};
use mesos_api::v1::FrameworkId;
use mesos_api::v1::scheduler::{Call, Event, call, event};
use mesos_api_client::Events;
use mesos_coordination::Group;
use stout::Backoff;
use tokio::sync::{mpsc, oneshot};
use tracing::{debug, info};

use crate::driver::Request;
use crate::subscription::{self, SubscribeError, describe};
use crate::{Config, Driver, Running, Scheduler};

/// The number of missed heartbeats after which the connection is considered broken.
const HEARTBEATS_MISSED_MAX: u32 = 5;

/// Starts a framework on `node`. It runs until it is stopped, torn down, or rejected by the master.
pub fn start<S: Scheduler>(node: &Node, mut config: Config, scheduler: S) -> Running {
    if let (Some(credential), None) = (&config.credential, &config.token) {
        config.framework.principal.get_or_insert_with(|| credential.principal.clone());
    }
    let ended = Promise::new();
    let future = ended.future();
    let trusted_servers = node.access_policy().and_then(|policy| policy.trusted_servers());
    let pid = node.spawn(SchedulerProcess {
        backoff: Backoff::new(config.retry_wait_min, config.retry_wait_max),
        fallback_master: None,
        other_masters: VecDeque::new(),
        master: None,
        config,
        scheduler,
        client: Client::builder()
            .tls_from_environment()
            .trust_servers(trusted_servers)
            .access_policy(node.access_policy())
            .build(),
        trusts_any_address: trusted_servers.is_some(),
        redirects: 0,
        link: Link::Down,
        subscriptions: 0,
        watchdog: None,
        group: None,
        ended: Some(ended),
    });
    Running { driver: driver(&pid), ended: future }
}

pub(crate) fn driver<S: Scheduler>(pid: &Pid<SchedulerProcess<S>>) -> Driver {
    let pid = pid.clone();
    let send = move |request| pid.tell(|process, cx| process.perform(cx, request));
    Driver { send: Arc::new(send) }
}

pub(crate) struct SchedulerProcess<S> {
    pub(crate) config: Config,
    /// The configured or detected master, used as the fallback after a failed redirect.
    pub(crate) fallback_master: Option<String>,
    /// The configured masters that take turns as the fallback.
    pub(crate) other_masters: VecDeque<String>,
    /// The presumed leading master.
    pub(crate) master: Option<String>,
    pub(crate) scheduler: S,
    client: Client,
    /// Whether the node's policy recognizes a master by its certificate alone. Such a master also rejects
    /// host names that its certificate lacks, so requests use IP addresses.
    trusts_any_address: bool,
    /// The number of redirects since the last subscription.
    redirects: u32,
    pub(crate) link: Link,
    /// A generation counter, used to ignore late events from an earlier subscription.
    pub(crate) subscriptions: u64,
    pub(crate) backoff: Backoff,
    watchdog: Option<Timer>,
    /// The ZooKeeper session that finds the master.
    pub(crate) group: Option<Group>,
    ended: Option<Promise<Option<FrameworkId>>>,
}

pub(crate) enum Link {
    Down,
    Up {
        calls: mpsc::UnboundedSender<Call>,
        heartbeat: Duration,
        stream_id: String,
        /// Dropping this stops the event reader, which closes the connection.
        reading: oneshot::Sender<()>,
    },
    /// The final calls are in flight, and need the connection to stay open.
    Closing {
        _reading: oneshot::Sender<()>,
    },
}

impl<S: Scheduler> Process for SchedulerProcess<S> {
    const ID_PREFIX: &'static str = "scheduler";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.find_master(cx);
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        drop(self.group.as_ref().map(Group::leave));
    }
}

impl<S: Scheduler> SchedulerProcess<S> {
    fn client(&self) -> subscription::Client {
        subscription::Client {
            http: self.client.clone(),
            credential: self.config.credential.clone(),
            token: self.config.token.clone(),
            content_type: self.config.content_type,
            response_timeout: self.config.answer_wait_max,
        }
    }

    /// Subscribes to the master, if one is known.
    pub(crate) fn connect(&mut self, cx: &mut Context<Self>) {
        // Invalidate any attempt that is still in flight.
        self.subscriptions += 1;
        let Some(master) = self.master.clone() else { return };
        let subscription = self.subscriptions;
        let client = self.client();
        let subscribe = call::Subscribe {
            framework_info: self.config.framework.clone(),
            suppressed_roles: self.config.suppressed_roles.clone(),
            offer_constraints: self.config.offer_constraints.clone(),
            ..call::Subscribe::default()
        };
        let call = Call { framework_id: self.config.framework.id.clone(), ..Call::subscribe(subscribe) };
        let uses_address = self.trusts_any_address;
        let subscribe = async move {
            let master = if uses_address { subscription::resolved(master).await } else { master };
            (client.subscribe(&master, &call).await, master)
        };
        cx.spawn(subscribe, move |process, cx, (outcome, master)| {
            if subscription == process.subscriptions {
                process.connected(cx, master, outcome);
            }
        });
    }

    fn connected(&mut self, cx: &mut Context<Self>, master: String, outcome: Result<Events, SubscribeError>) {
        match outcome {
            Ok(events) => self.listen(cx, master, events),
            Err(SubscribeError::Redirected(redirect)) => {
                // Either form may not work from here, so alternate between them.
                let by_address = redirect.by_address.filter(|_| self.redirects % 2 == 1);
                let leader = by_address.unwrap_or(redirect.by_name);
                self.redirects = self.redirects.wrapping_add(1);
                info!(leader, "redirected to the leading master");
                let reason = format!("{master} redirected to the leading master {leader}");
                self.scheduler.unavailable(&driver(&cx.pid()), reason);
                self.master = Some(leader);
                self.retry(cx);
            }
            Err(SubscribeError::Unavailable(reason)) => {
                info!(master, reason, "failed to subscribe; retrying");
                self.scheduler.unavailable(&driver(&cx.pid()), reason);
                // The leader from a redirect may be gone, so fall back to the original master.
                if let Some(next) = self.other_masters.pop_front() {
                    self.other_masters.extend(self.fallback_master.replace(next));
                }
                self.master.clone_from(&self.fallback_master);
                self.retry(cx);
            }
            Err(SubscribeError::Refused(text)) => self.fail(cx, text),
        }
    }

    fn listen(&mut self, cx: &mut Context<Self>, master: String, mut events: Events) {
        self.backoff.reset();
        self.redirects = 0;
        let (subscription, pid) = (self.subscriptions, cx.pid());
        let (calls, waiting) = mpsc::unbounded_channel();
        let refused = cx.pid().defer(|process: &mut Self, cx, (kind, text)| process.refused(cx, kind, text));
        let stream_id = events.stream_id().to_owned();
        // Run on the node, so that calls sent just before this actor stops are still delivered.
        let made = cx.node().run(self.client().call_in_order(master, stream_id.clone(), waiting, refused));
        cx.run(made, |process, cx, _| {
            if matches!(process.link, Link::Closing { .. }) {
                process.end(cx, Ok(()));
            }
        });
        let (reading, mut stopped) = oneshot::channel();
        self.link = Link::Up { calls, heartbeat: Duration::from_secs(15), stream_id, reading };
        self.restart_watchdog(cx);
        let read = async move {
            loop {
                let next = tokio::select! {
                    next = events.next() => next,
                    _ = &mut stopped => return "the driver was stopped".to_owned(),
                };
                match next {
                    Ok(event) => pid.tell(move |process, cx| {
                        if subscription == process.subscriptions {
                            process.event(cx, event);
                        }
                    }),
                    Err(error) => return describe(&error),
                }
            }
        };
        cx.spawn(read, move |process, cx, reason| process.lost(cx, subscription, &reason));
    }

    /// Handles the loss of a subscription, unless a later one has replaced it.
    fn lost(&mut self, cx: &mut Context<Self>, subscription: u64, reason: &str) {
        if subscription != self.subscriptions {
            return;
        }
        info!(reason, "disconnected from the master");
        self.link = Link::Down;
        self.stop_watchdog();
        self.scheduler.disconnected(&driver(&cx.pid()));
        self.scheduler.unavailable(&driver(&cx.pid()), reason.to_owned());
        self.retry(cx);
    }

    fn retry(&mut self, cx: &mut Context<Self>) {
        let wait = self.backoff.advance();
        // Start a new generation, which invalidates everything still in flight.
        self.subscriptions += 1;
        let attempt = self.subscriptions;
        cx.delay(wait, move |process, cx| {
            if attempt == process.subscriptions {
                process.connect(cx);
            }
        });
    }

    fn event(&mut self, cx: &mut Context<Self>, event: Event) {
        self.restart_watchdog(cx);
        let driver = driver(&cx.pid());
        let kind = event.r#type();
        match kind {
            event::Type::Subscribed => {
                if let Some(subscribed) = event.subscribed {
                    self.subscribed(&driver, subscribed);
                }
            }
            event::Type::Offers => {
                self.scheduler.offers(&driver, event.offers.unwrap_or_default().offers);
            }
            event::Type::Update => {
                let Some(update) = event.update else { return };
                let status = update.status;
                let acknowledged = (!self.config.explicit_acknowledgements).then(|| status.clone());
                self.scheduler.update(&driver, status);
                if let Some(status) = acknowledged {
                    driver.acknowledge(&status);
                }
            }
            event::Type::UpdateOperationStatus => {
                let Some(update) = event.update_operation_status else { return };
                let status = update.status;
                let acknowledged = (!self.config.explicit_acknowledgements).then(|| status.clone());
                self.scheduler.operation_update(&driver, status);
                if let Some(status) = acknowledged {
                    driver.acknowledge_operation(&status);
                }
            }
            event::Type::Rescind => {
                if let Some(rescind) = event.rescind {
                    self.scheduler.rescinded(&driver, rescind.offer_id);
                }
            }
            event::Type::InverseOffers => {
                let offers = event.inverse_offers.unwrap_or_default().inverse_offers;
                self.scheduler.inverse_offers(&driver, offers);
            }
            event::Type::RescindInverseOffer => {
                if let Some(rescind) = event.rescind_inverse_offer {
                    self.scheduler.inverse_offer_rescinded(&driver, rescind.inverse_offer_id);
                }
            }
            event::Type::Message => {
                if let Some(message) = event.message {
                    self.scheduler.message(&driver, message.agent_id, message.executor_id, message.data);
                }
            }
            event::Type::Failure => {
                self.scheduler.failure(&driver, event.failure.unwrap_or_default());
            }
            event::Type::Error => {
                let text = event.error.map(|error| error.message).unwrap_or_default();
                self.fail(cx, text);
            }
            event::Type::Heartbeat => {}
            event::Type::Unknown => debug!("ignoring event of unknown type"),
        }
    }

    fn subscribed(&mut self, driver: &Driver, subscribed: event::Subscribed) {
        self.config.framework.id = Some(subscribed.framework_id.clone());
        if let (Link::Up { heartbeat, .. }, Some(seconds)) =
            (&mut self.link, subscribed.heartbeat_interval_seconds)
            && let Ok(interval) = Duration::try_from_secs_f64(seconds)
        {
            *heartbeat = interval;
        }
        self.scheduler.subscribed(driver, subscribed);
    }

    fn restart_watchdog(&mut self, cx: &mut Context<Self>) {
        self.stop_watchdog();
        let Link::Up { heartbeat, .. } = &self.link else { return };
        let subscription = self.subscriptions;
        self.watchdog = Some(cx.delay(*heartbeat * HEARTBEATS_MISSED_MAX, move |process, cx| {
            process.lost(cx, subscription, "timed out waiting for a heartbeat from the master");
        }));
    }

    pub(crate) fn stop_watchdog(&mut self) {
        if let Some(watchdog) = self.watchdog.take() {
            watchdog.cancel();
        }
    }

    fn perform(&mut self, cx: &mut Context<Self>, request: Request) {
        match request {
            Request::Call(call) => self.call(*call),
            Request::Stop { teardown: false } => self.end(cx, Ok(())),
            Request::Stop { teardown: true } => self.tear_down(cx),
            Request::StreamId(promise) => {
                if let Link::Up { stream_id, .. } = &self.link {
                    promise.set(stream_id.clone());
                }
            }
        }
    }

    /// Sends `TEARDOWN` and stops once the master has responded.
    fn tear_down(&mut self, cx: &mut Context<Self>) {
        self.call(Call::teardown());
        self.stop_watchdog();
        match std::mem::replace(&mut self.link, Link::Down) {
            Link::Up { reading, .. } => self.link = Link::Closing { _reading: reading },
            Link::Closing { _reading } => self.link = Link::Closing { _reading },
            Link::Down => {
                return self.end(cx, Err("failed to tear down the framework: no master is connected".into()));
            }
        }
        // Ignore further events from this subscription.
        self.subscriptions += 1;
    }

    fn refused(&mut self, cx: &mut Context<Self>, kind: call::Type, text: String) {
        match (&self.link, kind) {
            (Link::Closing { .. }, call::Type::Teardown) => self.end(cx, Err(text)),
            _ => self.scheduler.refused(&driver(&cx.pid()), kind, text),
        }
    }

    fn call(&mut self, mut call: Call) {
        // The new settings also apply to later subscriptions.
        if let (call::Type::UpdateFramework, Some(update)) = (call.r#type(), &mut call.update_framework) {
            let info = &mut update.framework_info;
            info.id.clone_from(&self.config.framework.id);
            info.principal = info.principal.take().or_else(|| self.config.framework.principal.clone());
            self.config.framework.clone_from(info);
            self.config.suppressed_roles.clone_from(&update.suppressed_roles);
            self.config.offer_constraints.clone_from(&update.offer_constraints);
        }
        let Link::Up { calls, .. } = &self.link else {
            debug!(kind = call.r#type().as_str_name(), "dropping call: not subscribed");
            return;
        };
        call.framework_id.clone_from(&self.config.framework.id);
        // The receiver lives as long as the subscription.
        let _ = calls.send(call);
    }

    pub(crate) fn fail(&mut self, cx: &mut Context<Self>, text: String) {
        self.scheduler.error(&driver(&cx.pid()), text.clone());
        self.end(cx, Err(text));
    }

    fn end(&mut self, cx: &mut Context<Self>, outcome: Result<(), String>) {
        self.stop_watchdog();
        self.link = Link::Down;
        if let Some(ended) = self.ended.take() {
            match outcome {
                Ok(()) => ended.set(self.config.framework.id.clone()),
                Err(text) => ended.fail(text),
            }
        }
        cx.terminate();
    }
}
