//! The driver that keeps a resource provider subscribed to its agent.

mod connection;

use std::time::Duration;

use connection::{Connection, SubscribeError};
use libprocess::http::{Client, StatusCode};
use libprocess::{Context, Node, Pid, Process};
use mesos_api::v1::resource_provider::call::update_publish_resources_status::Status;
use mesos_api::v1::resource_provider::call::{
    Subscribe, UpdateOperationStatus, UpdatePublishResourcesStatus, UpdateState,
};
use mesos_api::v1::resource_provider::{Call, Event, event};
use mesos_api::v1::{ResourceProviderId, ResourceProviderInfo, Uuid};
use mesos_api_client::Events;
use stout::error::chain;
use tokio::sync::{mpsc, oneshot};
use tracing::{info, warn};

use crate::Provider;

/// The connection settings of a resource provider.
#[derive(Debug, Clone)]
pub struct Config {
    /// The agent URL: `http://HOST:PORT`, optionally with a process ID, as in `http://HOST:PORT/slave(1)`.
    pub agent: String,
    /// The provider's description, including its ID if it was assigned one earlier.
    pub info: ResourceProviderInfo,
    /// The bearer token to authenticate with.
    pub token: Option<String>,
    /// The delay between subscription attempts.
    pub retry_wait: Duration,
}

impl Config {
    /// Creates a configuration with no token and a one-second retry delay.
    pub fn new(agent: impl Into<String>, info: ResourceProviderInfo) -> Self {
        Self { agent: agent.into(), info, token: None, retry_wait: Duration::from_secs(1) }
    }
}

/// A handle through which a provider sends calls to its agent. Clones refer to the same provider.
///
/// Calls made while disconnected are dropped, because the provider resends its full state after the next
/// subscription.
#[derive(Debug)]
pub struct Driver<P: Provider> {
    pid: Pid<ProviderProcess<P>>,
}

impl<P: Provider> Clone for Driver<P> {
    fn clone(&self) -> Self {
        Self { pid: self.pid.clone() }
    }
}

/// Starts a provider on `node`. It runs until it is [stopped](Driver::stop) or the agent [rejects its
/// ID](Provider::disowned).
pub fn start<P: Provider>(node: &Node, config: Config, provider: P) -> Driver<P> {
    let client = match node.tls().filter(|_| node.access_policy().is_some()) {
        // This is the agent's own node, whose settings need not come from the environment.
        Some(tls) => Client::builder().tls(tls),
        None => Client::builder().tls_from_environment(),
    };
    let process = ProviderProcess { config, provider, client: client.build(), link: None, subscriptions: 0 };
    Driver { pid: node.spawn(process) }
}

impl<P: Provider> Driver<P> {
    /// Sends the provider's full state: its resources, which must carry its ID, its pending operations, and
    /// the resource version. The version must change whenever the resources change other than through an
    /// operation.
    pub fn update_state(&self, state: UpdateState) {
        self.call(Call::update_state(state));
    }

    /// Sends an operation status update.
    pub fn update_status(&self, update: UpdateOperationStatus) {
        self.call(Call::update_operation_status(update));
    }

    /// Responds to [`Provider::publish`], reporting whether the resources are ready for containers.
    pub fn published(&self, uuid: Uuid, ready: bool) {
        self.send_publish_status(uuid, if ready { Status::Ok } else { Status::Failed }, None);
    }

    /// Responds to [`Provider::publish`] with a failure. The reason appears in the status of the tasks that
    /// cannot start.
    pub fn publish_failed(&self, uuid: Uuid, reason: &str) {
        self.send_publish_status(uuid, Status::Failed, Some(reason.to_owned()));
    }

    fn send_publish_status(&self, uuid: Uuid, status: Status, reason: Option<String>) {
        let update = UpdatePublishResourcesStatus { uuid, status: status.into() };
        let call = Call::update_publish_resources_status(update);
        self.pid.tell(move |process, _cx| process.send(call, reason));
    }

    fn call(&self, call: Call) {
        self.pid.tell(move |process, _cx| process.send(call, None));
    }

    /// Queues `f` to run on the provider, after the work that is already queued.
    pub fn tell(&self, f: impl FnOnce(&mut P, &Self) + Send + 'static) {
        let driver = self.clone();
        self.pid.tell(move |process, _cx| f(&mut process.provider, &driver));
    }

    /// Runs a future concurrently with the provider, then calls `f` on the provider with its output.
    pub fn run<F>(&self, future: F, f: impl FnOnce(&mut P, &Self, F::Output) + Send + 'static)
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        let driver = self.clone();
        self.pid.tell(move |_, cx| {
            cx.run(future, move |process, _cx, output| f(&mut process.provider, &driver, output));
        });
    }

    /// Calls `f` on the provider after the delay `wait`.
    pub fn after(&self, wait: Duration, f: impl FnOnce(&mut P, &Self) + Send + 'static) {
        let driver = self.clone();
        self.pid.tell(move |_, cx| {
            cx.delay(wait, move |process, _cx| f(&mut process.provider, &driver));
        });
    }

    /// Returns the node that the provider runs on.
    pub fn node(&self) -> &Node {
        self.pid.node()
    }

    /// Disconnects and stops the provider. Its resources become unavailable on the agent.
    pub fn stop(&self) {
        self.pid.terminate();
    }

    /// Waits until the provider has stopped.
    pub async fn ended(&self) {
        let _ = self.pid.wait().await;
    }
}

/// The actor that hosts a provider.
pub(crate) struct ProviderProcess<P> {
    config: Config,
    provider: P,
    client: Client,
    link: Option<Link>,
    /// The number of the current subscription, used to ignore late events from earlier ones.
    subscriptions: u64,
}

/// An active subscription.
struct Link {
    /// The calls to send, each with its error message if it reports a failure.
    calls: mpsc::UnboundedSender<(Call, Option<String>)>,
    /// Dropping this stops the event reader, which closes the connection.
    _reading: oneshot::Sender<()>,
}

impl<P: Provider> Process for ProviderProcess<P> {
    const ID_PREFIX: &'static str = "resource-provider";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.connect(cx);
    }
}

impl<P: Provider> ProviderProcess<P> {
    fn send(&mut self, call: Call, reason: Option<String>) {
        if let Some(link) = &self.link {
            let resource_provider_id = self.config.info.id.clone();
            // Sending fails only if the connection is lost, which is reported separately.
            let _ = link.calls.send((Call { resource_provider_id, ..call }, reason));
        }
    }

    fn connect(&mut self, cx: &mut Context<Self>) {
        self.subscriptions += 1;
        let subscription = self.subscriptions;
        let connection = Connection::new(self.client.clone(), &self.config);
        let subscribe = Subscribe { resource_provider_info: self.config.info.clone() };
        let call = Call::subscribe(subscribe);
        let subscribe = async move { (connection.subscribe(&call).await, connection) };
        cx.spawn(subscribe, move |process, cx, (outcome, connection)| match outcome {
            _ if subscription != process.subscriptions => {}
            Ok(events) => process.listen(cx, connection, events),
            Err(SubscribeError::Rejected(reason)) if reason.status == StatusCode::GONE => {
                warn!(name = %process.config.info.name, %reason, "agent rejected the resource provider's ID; stopping");
                process.provider.disowned();
                cx.terminate();
            }
            Err(error) => process.retry(cx, &chain(&error)),
        });
    }

    fn listen(&mut self, cx: &mut Context<Self>, connection: Connection, mut events: Events) {
        let (subscription, pid) = (self.subscriptions, cx.pid());
        let (calls, waiting) = mpsc::unbounded_channel();
        let (reading, mut stopped) = oneshot::channel();
        self.link = Some(Link { calls, _reading: reading });
        let stream_id = events.stream_id().to_owned();
        let (calls, process) = (connection.call_in_order(stream_id, waiting), pid.clone());
        // Run on the node, so that the last calls are delivered even after the provider has stopped.
        cx.node().run(async move {
            if let Err(error) = calls.await {
                process.tell(move |process, cx| process.lost(cx, subscription, &chain(&error)));
            }
        });
        let read = async move {
            loop {
                let next = tokio::select! {
                    next = events.next() => next,
                    _ = &mut stopped => return "the subscription was closed".to_owned(),
                };
                match next {
                    Ok(event) => pid.tell(move |process, cx| process.event(cx, subscription, event)),
                    Err(error) => return chain(&error),
                }
            }
        };
        cx.spawn(read, move |process, cx, reason| process.lost(cx, subscription, &reason));
    }

    fn lost(&mut self, cx: &mut Context<Self>, subscription: u64, reason: &str) {
        if subscription == self.subscriptions && self.link.take().is_some() {
            self.provider.disconnected(&Driver { pid: cx.pid() });
            self.retry(cx, reason);
        }
    }

    fn retry(&mut self, cx: &mut Context<Self>, reason: &str) {
        info!(name = %self.config.info.name, reason, "resource provider is not subscribed; retrying");
        let wait = self.config.retry_wait;
        cx.delay(wait, |process, cx| process.connect(cx));
    }

    fn event(&mut self, cx: &mut Context<Self>, subscription: u64, event: Event) {
        if subscription != self.subscriptions {
            return;
        }
        let (driver, kind) = (Driver { pid: cx.pid() }, event.r#type());
        match event {
            Event { subscribed: Some(it), .. } if kind == event::Type::Subscribed => {
                self.subscribed(&driver, it.provider_id);
            }
            Event { apply_operation: Some(it), .. } if kind == event::Type::ApplyOperation => {
                self.provider.apply(&driver, it);
            }
            Event { publish_resources: Some(it), .. } if kind == event::Type::PublishResources => {
                self.provider.publish(&driver, it);
            }
            Event { acknowledge_operation_status: Some(it), .. }
                if kind == event::Type::AcknowledgeOperationStatus =>
            {
                self.provider.acknowledged(&driver, it);
            }
            Event { reconcile_operations: Some(it), .. } if kind == event::Type::ReconcileOperations => {
                self.provider.reconcile(&driver, it);
            }
            _ => warn!(kind = kind.as_str_name(), "ignoring unknown or incomplete event"),
        }
    }

    fn subscribed(&mut self, driver: &Driver<P>, id: ResourceProviderId) {
        info!(%id, name = %self.config.info.name, "resource provider subscribed");
        self.config.info.id = Some(id.clone());
        self.provider.subscribed(driver, id);
    }
}
