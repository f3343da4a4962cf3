//! A connection to the leading master that leaves subscribing and acknowledging to its user.
//!
//! Send SUBSCRIBE after each [`Notification::Connected`]. Calls in the wrong state are logged and dropped.

use std::time::Duration;

use libprocess::{Future, Node, Promise, http};
use mesos_api::ContentType;
use mesos_api::v1::scheduler::{Call, Event, call, event};
use mesos_api_client::Events;
use mesos_coordination::{Group, MasterAddress, MasterDetector, ZooKeeperDetector};
use tokio::sync::{mpsc, oneshot, watch};
use tracing::warn;

use crate::Credential;
use crate::subscription::{Client, Redirect, SubscribeError, describe, origin};

const RECONNECT_DELAY: Duration = Duration::from_millis(500);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
const SESSION_TIMEOUT: Duration = Duration::from_secs(10);
/// The number of unread notifications at which backpressure applies to the master.
const NOTIFICATIONS_MAX: usize = 1024;
/// The number of unsent calls beyond which calls are dropped.
const CALLS_MAX: usize = 1 << 20;

/// A change of the connection, or an event from the master.
#[derive(Clone, Debug, PartialEq)]
pub enum Notification {
    /// A master is reachable.
    Connected,
    /// The connection, and any subscription on it, has ended.
    Disconnected,
    /// An event of the subscription.
    Received(Box<Event>),
}

impl Notification {
    /// Returns an ERROR event.
    #[must_use]
    pub fn error(message: String) -> Self {
        let error = event::Error { message };
        Self::Received(Box::new(Event::error(error)))
    }
}

/// The sending side of a connection. Dropping it disconnects.
#[derive(Debug)]
pub struct Connection {
    calls: mpsc::Sender<(Call, Promise<()>)>,
    /// Each change causes a reconnection.
    leader: Leader,
    /// Dropping it ends the task.
    _open: oneshot::Sender<()>,
    group: Option<Group>,
}

/// The leader's address, if there is one, or a permanent error.
type Leader = watch::Sender<Result<Option<String>, String>>;

impl Connection {
    /// Starts connecting. `master` has the same forms as [`Config::master`](crate::Config::master), except for
    /// a list.
    pub fn open(
        node: &Node,
        master: &str,
        credential: Option<Credential>,
    ) -> (Self, mpsc::Receiver<Notification>) {
        let leader = Leader::new(Ok(None));
        let group = detect(node, master, leader.clone());
        let (calls, queued) = mpsc::channel(CALLS_MAX);
        let (notify, notifications) = mpsc::channel(NOTIFICATIONS_MAX);
        let http = http::Client::builder().tls_from_environment().build();
        let client = Client {
            http,
            credential,
            token: None,
            content_type: ContentType::Protobuf,
            response_timeout: RESPONSE_TIMEOUT,
        };
        let task = Task { client, calls: queued, notify, connected: false }.run(leader.subscribe());
        let (open, closed) = oneshot::channel();
        drop(node.run(async move {
            tokio::select! {
                () = task => {}
                _ = closed => {}
            }
        }));
        (Self { calls, leader, _open: open, group }, notifications)
    }

    /// Queues a call. The future completes when the master has accepted it, and fails if it was dropped.
    pub fn send(&self, call: Call) -> Future<()> {
        let (promise, sent) = Promise::pair();
        if self.calls.try_send((call, promise)).is_err() {
            warn!("dropping call: the connection has failed or its queue is full");
        }
        sent
    }

    /// Closes the current connection and opens a new one.
    pub fn reconnect(&self) {
        self.leader.send_modify(|_| ());
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        drop(self.group.as_ref().map(Group::leave));
    }
}

fn detect(node: &Node, master: &str, leader: Leader) -> Option<Group> {
    let is_url = ["http://", "https://"].iter().any(|scheme| master.starts_with(scheme));
    let fixed = match master.parse() {
        _ if is_url => Ok(Some(master.to_owned())),
        Ok(MasterAddress::Standalone(address)) => Ok(Some(address)),
        Ok(MasterAddress::ZooKeeper(url)) => {
            let group = Group::start(node, url.clone(), SESSION_TIMEOUT);
            ZooKeeperDetector::new(group.clone(), &url).watch(Box::new(move |detected| {
                let address = detected.map(|leader| leader.map(|it| it.pid.address().to_string()));
                leader.send_modify(|current| *current = address.map_err(|error| error.to_string()));
            }));
            return Some(group);
        }
        Err(error) => Err(error.to_string()),
    };
    leader.send_modify(|current| *current = fixed);
    None
}

struct Task {
    client: Client,
    calls: mpsc::Receiver<(Call, Promise<()>)>,
    notify: mpsc::Sender<Notification>,
    connected: bool,
}

impl Task {
    async fn run(mut self, mut leader: watch::Receiver<Result<Option<String>, String>>) {
        loop {
            let current = leader.borrow_and_update().clone();
            match current {
                Err(error) => return self.notify(Notification::error(error)).await,
                Ok(None) => {}
                Ok(Some(master)) => tokio::select! {
                    reason = self.serve(&master) => warn!(master, reason, "no connection to the master"),
                    _ = leader.changed() => {}
                },
            }
            if std::mem::take(&mut self.connected) {
                self.notify(Notification::Disconnected).await;
            }
            tokio::time::sleep(RECONNECT_DELAY).await;
            while let Ok((call, _)) = self.calls.try_recv() {
                log_dropped(&call, "not connected");
            }
        }
    }

    async fn notify(&self, notification: Notification) {
        // The user may have stopped listening.
        let _ = self.notify.send(notification).await;
    }

    /// Serves one connection, and returns why it ended.
    async fn serve(&mut self, master: &str) -> String {
        match self.client.http.connect(&origin(master)).await {
            Ok(probe) => probe.disconnect(),
            Err(error) => return describe(&error),
        }
        self.notify(Notification::Connected).await;
        self.connected = true;
        while let Some((call, sent)) = self.calls.recv().await {
            if call.r#type() != call::Type::Subscribe || call.subscribe.is_none() {
                log_dropped(&call, "not subscribed");
                continue;
            }
            let (subscribed, leader) = match self.client.subscribe(master, &call).await {
                Err(SubscribeError::Redirected(Redirect { by_name: leader, .. })) => {
                    (self.client.subscribe(&leader, &call).await, leader)
                }
                other => (other, master.to_owned()),
            };
            match subscribed {
                Ok(events) => {
                    sent.set(());
                    return self.exchange(&leader, events).await;
                }
                Err(SubscribeError::Refused(reason)) => self.notify(Notification::error(reason)).await,
                Err(SubscribeError::Unavailable(reason)) => return reason,
                Err(SubscribeError::Redirected(leader)) => {
                    return format!("redirected again, to {}", leader.by_name);
                }
            }
        }
        "the connection was closed".to_owned()
    }

    async fn exchange(&mut self, master: &str, mut events: Events) -> String {
        let stream_id = events.stream_id().to_owned();
        let receive = async {
            loop {
                match events.next().await {
                    Ok(event) => drop(self.notify.send(Notification::Received(Box::new(event))).await),
                    Err(error) => return describe(&error),
                }
            }
        };
        let send = async {
            while let Some((call, sent)) = self.calls.recv().await {
                match self.client.call(master, &stream_id, &call).await {
                    Ok(()) => sent.set(()),
                    Err(reason) => log_dropped(&call, &reason),
                }
            }
        };
        tokio::select! {
            reason = receive => reason,
            () = send => "the connection was closed".to_owned(),
        }
    }
}

fn log_dropped(call: &Call, reason: &str) {
    warn!(kind = call.r#type().as_str_name(), reason, "dropping call");
}
