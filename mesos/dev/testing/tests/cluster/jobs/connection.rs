//! The job server's connection to the master over the v0 protocol, in place of the HTTP library.

use std::time::Duration;

use libprocess::{Context, Pid, Process, Upid};
use mesos_api::internal::{
    FrameworkErrorMessage, FrameworkRegisteredMessage, FrameworkReregisteredMessage,
    RescindResourceOfferMessage, ResourceOffersMessage, StatusUpdateMessage,
};
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{FrameworkId, FrameworkInfo, TaskInfo};
use mesos_coordination::{Detected, MasterDetector};
use mesos_job_server::{Connection, Events};
use mesos_jobs::Event;

use crate::election::Election;

pub(super) struct Driver {
    pub(super) framework: FrameworkInfo,
    pub(super) events: Events,
    pub(super) election: Election,
    pub(super) on_launch: Box<dyn Fn(&TaskInfo) + Send>,
    pub(super) master: Option<Upid>,
    pub(super) is_subscribed: bool,
}

pub(super) struct Handle(pub(super) Pid<Driver>);

impl Connection for Handle {
    fn call(&self, call: Call) {
        self.0.tell(move |driver, cx| {
            let operations = call.accept.iter().flat_map(|accept| &accept.operations);
            operations.flat_map(|it| &it.launch).flat_map(|it| &it.task_infos).for_each(&driver.on_launch);
            if let Some(master) = driver.master.as_ref().filter(|_| driver.is_subscribed) {
                cx.send(master, &Call { framework_id: driver.framework.id.clone(), ..call });
            }
        });
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.0.terminate();
    }
}

impl Driver {
    fn subscribe(&mut self, cx: &mut Context<Self>) {
        let Some(master) = self.master.as_ref().filter(|_| !self.is_subscribed) else { return };
        let subscribe = call::Subscribe {
            framework_info: self.framework.clone(),
            force: Some(true),
            ..Default::default()
        };
        cx.link(master);
        cx.send(master, &Call { framework_id: self.framework.id.clone(), ..Call::subscribe(subscribe) });
    }

    fn subscribed(&mut self, from: &Upid, id: FrameworkId) {
        if self.master.as_ref() == Some(from) {
            (self.framework.id, self.is_subscribed) = (Some(id.clone()), true);
            (self.events)(Event::Subscribed(id));
        }
    }

    fn disconnect(&mut self) {
        self.is_subscribed = false;
        (self.events)(Event::Disconnected("no master".to_owned()));
    }

    fn forward(&self, from: &Upid, event: Event) {
        if self.is_subscribed && self.master.as_ref() == Some(from) {
            (self.events)(event);
        }
    }
}

impl Process for Driver {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|it, _, from, message: FrameworkRegisteredMessage| {
            it.subscribed(from, message.framework_id)
        });
        cx.install(|it, _, from, message: FrameworkReregisteredMessage| {
            it.subscribed(from, message.framework_id)
        });
        cx.install(|it, _, from, message: FrameworkErrorMessage| {
            it.forward(from, Event::Error(message.message))
        });
        cx.install(|it, _, from, message: ResourceOffersMessage| {
            it.forward(from, Event::Offers(message.offers))
        });
        cx.install(|it, _, from, message: RescindResourceOfferMessage| {
            it.forward(from, Event::Rescinded(message.offer_id))
        });
        cx.install(|it, _, from, message: StatusUpdateMessage| {
            let is_from_agent = message.pid().parse::<Upid>().is_ok_and(|pid| !pid.is_nobody());
            let mut status = message.update.status;
            (status.uuid, status.agent_id) =
                (message.update.uuid.filter(|_| is_from_agent), message.update.slave_id);
            it.forward(from, Event::Update(Box::new(status)));
        });
        self.election.watch(Box::new(cx.pid().defer(|driver: &mut Self, cx, detected: Detected| {
            driver.master = detected.unwrap().map(|leader| leader.pid);
            driver.disconnect();
            driver.subscribe(cx);
        })));
        cx.spawn_interval(Duration::from_secs(2), Self::subscribe);
    }

    fn exited(&mut self, _: &mut Context<Self>, pid: &Upid) {
        if self.master.as_ref() == Some(pid) {
            self.disconnect();
        }
    }
}
