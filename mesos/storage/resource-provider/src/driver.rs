//! Keeps a provider subscribed at its agent.

mod connection;

use std::time::Duration;

use libprocess::http::Client;
use libprocess::{Context, Node, Pid, Process};
use mesos_api::v1::resource_provider::call::update_publish_resources_status::Status;
use mesos_api::v1::resource_provider::call::{
    Subscribe, Type, UpdateOperationStatus, UpdatePublishResourcesStatus, UpdateState,
};
use mesos_api::v1::resource_provider::{Call, Event, event};
use mesos_api::v1::{ResourceProviderId, ResourceProviderInfo, Uuid};
use tokio::sync::{mpsc, oneshot};
use tracing::{info, warn};

use crate::Provider;
use connection::{Connection, Events, Refused};

/// How a provider connects.
#[derive(Debug, Clone)]
pub struct Config {
    /// The agent: `http://HOST:PORT`, maybe with the name of its process, as in `http://HOST:PORT/slave(1)`.
    pub agent: String,
    /// The provider; with the id that it was given, if it had one before.
    pub info: ResourceProviderInfo,
    /// What it shows to prove who it is.
    pub token: Option<String>,
    /// The wait before it tries to subscribe again.
    pub retry_wait: Duration,
}

impl Config {
    /// Without a token, and a second between tries.
    pub fn new(agent: impl Into<String>, info: ResourceProviderInfo) -> Self {
        Self { agent: agent.into(), info, token: None, retry_wait: Duration::from_secs(1) }
    }
}

/// What a provider says to its agent. Clones speak for the same provider.
///
/// A call made while there is no connection is dropped: after the next subscription everything is told anew.
#[derive(Debug)]
pub struct Driver<P: Provider> {
    pid: Pid<ProviderProcess<P>>,
}

impl<P: Provider> Clone for Driver<P> {
    fn clone(&self) -> Self {
        Self { pid: self.pid.clone() }
    }
}

/// Starts a provider on `node`; it goes on until it is [stopped](Driver::stop), or [disowned](Provider::disowned).
pub fn start<P: Provider>(node: &Node, config: Config, provider: P) -> Driver<P> {
    let process = ProviderProcess {
        config,
        provider,
        client: Client::builder().tls_of_environment().build(),
        link: None,
        subscriptions: 0,
    };
    Driver { pid: node.spawn(process) }
}

impl<P: Provider> Driver<P> {
    /// Tells all that the provider has: its resources, which must name it, the operations that are not over, and the
    /// version, which must be another when resources have changed without an operation.
    pub fn update_state(&self, state: UpdateState) {
        self.call(Call { update_state: Some(state), ..of(Type::UpdateState) });
    }

    /// Tells what became of an operation.
    pub fn update_status(&self, update: UpdateOperationStatus) {
        self.call(Call { update_operation_status: Some(update), ..of(Type::UpdateOperationStatus) });
    }

    /// Answers [`Provider::publish`]: containers can use the resources, or they cannot.
    pub fn published(&self, uuid: Uuid, ready: bool) {
        let status = if ready { Status::Ok } else { Status::Failed }.into();
        let update = UpdatePublishResourcesStatus { uuid, status };
        self.call(Call {
            update_publish_resources_status: Some(update),
            ..of(Type::UpdatePublishResourcesStatus)
        });
    }

    fn call(&self, call: Call) {
        self.pid.tell(move |process, _cx| process.send(call));
    }

    /// Does something with the provider, after what it is doing now.
    pub fn tell(&self, f: impl FnOnce(&mut P, &Self) + Send + 'static) {
        let driver = self.clone();
        self.pid.tell(move |process, _cx| f(&mut process.provider, &driver));
    }

    /// Runs a future beside the provider, and brings its output back.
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

    /// Does something with the provider once `wait` has passed.
    pub fn after(&self, wait: Duration, f: impl FnOnce(&mut P, &Self) + Send + 'static) {
        let driver = self.clone();
        self.pid.tell(move |_, cx| {
            cx.delay(wait, move |process, _cx| f(&mut process.provider, &driver));
        });
    }

    /// The node that the provider runs on.
    pub fn node(&self) -> &Node {
        self.pid.node()
    }

    /// Disconnects, and ends the provider. Its agent has none of its resources then.
    pub fn stop(&self) {
        self.pid.terminate();
    }

    /// Waits until the provider has ended.
    pub async fn ended(&self) {
        let _ = self.pid.wait().await;
    }
}

fn of(kind: Type) -> Call {
    Call { r#type: Some(kind.into()), ..Call::default() }
}

/// The actor that a provider is in.
pub(crate) struct ProviderProcess<P> {
    config: Config,
    provider: P,
    client: Client,
    link: Option<Link>,
    /// Numbers the subscriptions, so that what comes late from an old one is told apart.
    subscriptions: u64,
}

/// A subscription that stands.
struct Link {
    calls: mpsc::UnboundedSender<Call>,
    /// Dropped with the link, it ends the reading of events and so the connection.
    _reading: oneshot::Sender<()>,
}

impl<P: Provider> Process for ProviderProcess<P> {
    const ID_PREFIX: &'static str = "resource-provider";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.connect(cx);
    }
}

impl<P: Provider> ProviderProcess<P> {
    fn send(&mut self, call: Call) {
        if let Some(link) = &self.link {
            let resource_provider_id = self.config.info.id.clone();
            // Who takes them is gone when the connection is, which is told, too.
            let _ = link.calls.send(Call { resource_provider_id, ..call });
        }
    }

    fn connect(&mut self, cx: &mut Context<Self>) {
        self.subscriptions += 1;
        let subscription = self.subscriptions;
        let connection = Connection::new(self.client.clone(), &self.config);
        let subscribe = Subscribe { resource_provider_info: self.config.info.clone() };
        let call = Call { subscribe: Some(subscribe), ..of(Type::Subscribe) };
        let subscribe = async move { (connection.subscribe(&call).await, connection) };
        cx.run(subscribe, move |process, cx, (outcome, connection)| match outcome {
            _ if subscription != process.subscriptions => {}
            Ok(events) => process.listen(cx, connection, events),
            Err(Refused::ForNow(reason)) => process.try_again(cx, &reason),
            Err(Refused::ForGood(reason)) => {
                warn!(name = %process.config.info.name, reason, "the resource provider ends: its id is refused");
                process.provider.disowned();
                cx.terminate();
            }
        });
    }

    fn listen(&mut self, cx: &mut Context<Self>, connection: Connection, mut events: Events) {
        let (subscription, pid) = (self.subscriptions, cx.pid());
        let (calls, waiting) = mpsc::unbounded_channel();
        let (reading, mut stopped) = oneshot::channel();
        self.link = Some(Link { calls, _reading: reading });
        let stream_id = events.stream_id.clone();
        let (calls, process) = (connection.call_in_order(stream_id, waiting), pid.clone());
        // On the node, so that what was said last arrives although the provider has ended.
        cx.node().run(async move {
            if let Err(reason) = calls.await {
                process.tell(move |process, cx| process.lost(cx, subscription, &reason));
            }
        });
        let read = async move {
            loop {
                let next = tokio::select! {
                    next = events.next() => next,
                    _ = &mut stopped => return "it was stopped".to_owned(),
                };
                match next {
                    Ok(event) => pid.tell(move |process, cx| process.event(cx, subscription, event)),
                    Err(reason) => return reason,
                }
            }
        };
        cx.run(read, move |process, cx, reason| process.lost(cx, subscription, &reason));
    }

    fn lost(&mut self, cx: &mut Context<Self>, subscription: u64, reason: &str) {
        if subscription == self.subscriptions && self.link.take().is_some() {
            self.provider.disconnected(&Driver { pid: cx.pid() });
            self.try_again(cx, reason);
        }
    }

    fn try_again(&mut self, cx: &mut Context<Self>, reason: &str) {
        info!(name = %self.config.info.name, reason, "the resource provider is not subscribed");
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
            _ => warn!(kind = kind.as_str_name(), "ignoring an event that lacks its part, or is not known"),
        }
    }

    fn subscribed(&mut self, driver: &Driver<P>, id: ResourceProviderId) {
        info!(%id, name = %self.config.info.name, "the resource provider is subscribed");
        self.config.info.id = Some(id.clone());
        self.provider.subscribed(driver, id);
    }
}
