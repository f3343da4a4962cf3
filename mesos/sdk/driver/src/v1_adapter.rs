//! The calls and events of the v1 API on top of a scheduler driver.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};
use std::{io, thread};

use libprocess::Node;
use mesos_api::v1::scheduler::{Call, Event, call, event};
use mesos_api::v1::{FrameworkId, MasterInfo};
use mesos_scheduler::raw::Notification;

use crate::{SchedulerConfig, SchedulerDriver, SchedulerEvent};

const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(15);

/// A running driver with the interface of [`mesos_scheduler::raw`].
///
/// The driver registers by itself. SUBSCRIBE only releases the events, and its contents are ignored.
pub struct V1Adapter {
    driver: SchedulerDriver,
    subscribed: Arc<AtomicBool>,
    /// `None` only wakes the receiver.
    events: mpsc::SyncSender<Option<SchedulerEvent>>,
}

/// A blocking iterator over the notifications of a [`V1Adapter`], which ends when that is dropped.
pub struct V1Notifications {
    events: mpsc::Receiver<Option<SchedulerEvent>>,
    subscribed: Arc<AtomicBool>,
    connected: bool,
    framework_id: FrameworkId,
    ready: VecDeque<Notification>,
    /// The events that wait for SUBSCRIBE.
    held: VecDeque<Event>,
    next_heartbeat: Option<Instant>,
}

impl V1Adapter {
    /// Starts a driver with explicit acknowledgements.
    ///
    /// # Errors
    ///
    /// Fails if no thread can be started.
    pub fn start(node: &Node, config: SchedulerConfig) -> io::Result<(Self, V1Notifications)> {
        let (driver, events) =
            SchedulerDriver::new(node, SchedulerConfig { implicit_acknowledgements: false, ..config });
        let mut events = driver.start().err().map(SchedulerEvent::Error).into_iter().chain(events);
        let (sender, receiver) = mpsc::sync_channel(1);
        let adapter = Self { driver, subscribed: Arc::default(), events: sender.clone() };
        thread::Builder::new()
            .name("mesos-adapter".to_owned())
            .spawn(move || events.all(|it| sender.send(Some(it)).is_ok()))?;
        let notifications = V1Notifications {
            events: receiver,
            subscribed: Arc::clone(&adapter.subscribed),
            connected: false,
            framework_id: FrameworkId::default(),
            ready: VecDeque::new(),
            held: VecDeque::new(),
            next_heartbeat: None,
        };
        Ok((adapter, notifications))
    }

    /// Sends a call.
    pub fn send(&self, call: Call) {
        match call.r#type() {
            call::Type::Subscribe => {
                self.subscribed.store(true, Ordering::SeqCst);
                // A full channel wakes the receiver too.
                let _ = self.events.try_send(None);
            }
            call::Type::Teardown => _ = self.driver.stop(false),
            _ => _ = self.driver.send(call),
        }
    }
}

impl V1Notifications {
    fn set_connected(&mut self, connected: bool) {
        if std::mem::replace(&mut self.connected, connected) != connected {
            self.ready.push_back(if connected {
                Notification::Connected
            } else {
                Notification::Disconnected
            });
            if !connected {
                self.subscribed.store(false, Ordering::SeqCst);
                (self.held, self.next_heartbeat) = (VecDeque::new(), None);
            }
        }
    }

    fn registered(&mut self, master: MasterInfo) {
        self.set_connected(false);
        self.set_connected(true);
        let subscribed = event::Subscribed {
            framework_id: self.framework_id.clone(),
            heartbeat_interval_seconds: Some(HEARTBEAT_INTERVAL.as_secs_f64()),
            master_info: Some(master),
        };
        self.held.push_front(Event::heartbeat());
        self.held.push_front(Event::subscribed(subscribed));
        self.next_heartbeat = Some(Instant::now() + HEARTBEAT_INTERVAL);
    }

    fn translate(&mut self, event: SchedulerEvent) {
        let failure = |agent_id, executor_id, status| {
            Event::failure(event::Failure { agent_id: Some(agent_id), executor_id, status })
        };
        let event = match event {
            SchedulerEvent::Registered(id, master) => {
                self.framework_id = id;
                return self.registered(master);
            }
            SchedulerEvent::Reregistered(master) => return self.registered(master),
            SchedulerEvent::Disconnected => return self.set_connected(false),
            SchedulerEvent::Offers(offers) => Event::offers(event::Offers { offers }),
            SchedulerEvent::Rescinded(offer_id) => Event::rescind(event::Rescind { offer_id }),
            SchedulerEvent::Update(status) => Event::update(event::Update { status: *status }),
            SchedulerEvent::Message(message) => Event::message(message),
            SchedulerEvent::AgentLost(agent) => failure(agent, None, None),
            SchedulerEvent::ExecutorLost(it) => failure(it.slave_id, Some(it.executor_id), Some(it.status)),
            SchedulerEvent::Error(message) => {
                // Otherwise the scheduler would never subscribe, and never see the error.
                self.set_connected(true);
                self.next_heartbeat = None;
                Event::error(event::Error { message })
            }
        };
        self.held.push_back(event);
    }
}

impl Iterator for V1Notifications {
    type Item = Notification;

    fn next(&mut self) -> Option<Notification> {
        loop {
            let is_open = self.connected && self.subscribed.load(Ordering::SeqCst);
            if is_open && self.next_heartbeat.is_some_and(|due| due <= Instant::now()) {
                self.held.push_back(Event::heartbeat());
                self.next_heartbeat = Some(Instant::now() + HEARTBEAT_INTERVAL);
            }
            if is_open {
                self.ready.extend(self.held.drain(..).map(|event| Notification::Received(Box::new(event))));
            }
            if let Some(notification) = self.ready.pop_front() {
                return Some(notification);
            }
            let due = self.next_heartbeat.filter(|_| is_open);
            match self
                .events
                .recv_timeout(due.map_or(Duration::MAX, |due| due.duration_since(Instant::now())))
            {
                Ok(Some(event)) => self.translate(event),
                Ok(None) | Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return None,
            }
        }
    }
}
