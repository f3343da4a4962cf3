//! Messages from the master and the agents to a scheduler.

use libprocess::{Context, Upid, WireMessage};
use mesos_api::internal::{
    ExecutorToFrameworkMessage, FrameworkErrorMessage, FrameworkRegisteredMessage,
    FrameworkReregisteredMessage, LostSlaveMessage, RescindResourceOfferMessage, ResourceOffersMessage,
    StatusUpdateMessage,
};
use mesos_api::v1::scheduler::event;

use super::SchedulerEvent;
use super::calls::acknowledgement;
use super::process::SchedulerProcess;
use crate::lifecycle::FollowUp;

pub(super) fn install(cx: &mut Context<SchedulerProcess>) {
    cx.install(|process, cx, from, message: FrameworkRegisteredMessage| {
        process.registered(cx, from, message.framework_id, message.master_info);
    });
    cx.install(|process, cx, from, message: FrameworkReregisteredMessage| {
        process.registered(cx, from, message.framework_id, message.master_info);
    });
    cx.install(|process, cx, from, message: FrameworkErrorMessage| {
        if process.leader.as_ref() == Some(from) {
            process.fail(cx, message.message);
        }
    });
    forward(cx, |message: ResourceOffersMessage| SchedulerEvent::Offers(message.offers));
    forward(cx, |message: RescindResourceOfferMessage| SchedulerEvent::Rescinded(message.offer_id));
    forward(cx, |message: LostSlaveMessage| SchedulerEvent::AgentLost(message.slave_id));
    forward(cx, SchedulerEvent::ExecutorLost);
    cx.install(status_update);
    // Agents send these directly.
    cx.install(|process, _, _, message: ExecutorToFrameworkMessage| {
        let ExecutorToFrameworkMessage { slave_id: agent_id, executor_id, data, .. } = message;
        process.lifecycle.push(SchedulerEvent::Message(event::Message { agent_id, executor_id, data }), None);
    });
}

/// Turns a message into an event if it comes from the driver's master.
fn forward<M: WireMessage>(cx: &mut Context<SchedulerProcess>, event: fn(M) -> SchedulerEvent) {
    cx.install(move |process, _, from, message| {
        if process.master() == Some(from) {
            process.lifecycle.push(event(message), None);
        }
    });
}

fn status_update(
    process: &mut SchedulerProcess,
    cx: &mut Context<SchedulerProcess>,
    from: &Upid,
    message: StatusUpdateMessage,
) {
    if process.master() != Some(from) {
        return;
    }
    let is_from_agent = message.pid().parse::<Upid>().is_ok_and(|pid| !pid.is_nobody());
    let mut status = message.update.status;
    status.uuid = message.update.uuid.filter(|uuid| is_from_agent && !uuid.is_empty());
    status.agent_id = status.agent_id.or(message.update.slave_id);
    let (pid, call) =
        (cx.pid(), acknowledgement(&status).filter(|_| process.config.implicit_acknowledgements));
    let follow_up: FollowUp =
        call.map(|call| Box::new(move || pid.tell(|process, cx| process.call(cx, call))) as _);
    process.lifecycle.push(SchedulerEvent::Update(Box::new(status)), follow_up);
}
