//! `MesosSchedulerDriver`.

pub(crate) mod config;

use jni::Env;
use jni::objects::JObject;
use jni::sys::jboolean;
use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::scheduler::Call;
use mesos_api::v1::scheduler::call::{self};
use mesos_api::v1::{OfferId, TaskStatus};
use mesos_driver::{SchedulerDriver, SchedulerEvent, Status};

use crate::callbacks::{Argument, Callback, Receiver, proto};
use crate::convert::{bytes, collection, message, new_status, nullable, string};
use crate::handles::Field;
use crate::native::{Result, natives};
use crate::runtime;

const DRIVER: Field<SchedulerDriver> = Field::new("__driver");

static SCHEDULER: Receiver = Receiver {
    field: ("scheduler", "Lorg/apache/mesos/Scheduler;"),
    driver: "Lorg/apache/mesos/SchedulerDriver;",
    on_exception: |env, this| with(env, this, SchedulerDriver::abort).map(drop),
};

fn callback(event: SchedulerEvent) -> Callback {
    match event {
        SchedulerEvent::Registered(id, master) => {
            ("registered", vec![proto("FrameworkID", &id), proto("MasterInfo", &master)])
        }
        SchedulerEvent::Reregistered(master) => ("reregistered", vec![proto("MasterInfo", &master)]),
        SchedulerEvent::Disconnected => ("disconnected", Vec::new()),
        SchedulerEvent::Offers(offers) => {
            ("resourceOffers", vec![Argument::List(offers.iter().map(|it| proto("Offer", it)).collect())])
        }
        SchedulerEvent::Rescinded(id) => ("offerRescinded", vec![proto("OfferID", &id)]),
        SchedulerEvent::Update(status) => ("statusUpdate", vec![proto("TaskStatus", &*status)]),
        SchedulerEvent::Message(it) => (
            "frameworkMessage",
            vec![
                proto("ExecutorID", &it.executor_id),
                proto("SlaveID", &it.agent_id),
                Argument::Bytes(it.data),
            ],
        ),
        SchedulerEvent::AgentLost(id) => ("slaveLost", vec![proto("SlaveID", &id)]),
        SchedulerEvent::ExecutorLost(it) => (
            "executorLost",
            vec![
                proto("ExecutorID", &it.executor_id),
                proto("SlaveID", &it.slave_id),
                Argument::Int(it.status),
            ],
        ),
        SchedulerEvent::Error(message) => ("error", vec![Argument::Text(message)]),
    }
}

fn with<'j>(
    env: &mut Env<'j>,
    this: &JObject<'_>,
    action: impl FnOnce(&SchedulerDriver) -> Status,
) -> Result<JObject<'j>> {
    let status = action(&*DRIVER.get(env, this)?);
    new_status(env, status)
}

fn send<'j>(env: &mut Env<'j>, this: &JObject<'_>, call: Call) -> Result<JObject<'j>> {
    with(env, this, |driver| driver.send(call))
}

fn launch<'j>(
    env: &mut Env<'j>,
    this: &JObject<'_>,
    offer_ids: Vec<OfferId>,
    [tasks, filters]: [JObject<'_>; 2],
) -> Result<JObject<'j>> {
    let (task_infos, filters) = (collection(env, &tasks, message)?, nullable(env, &filters, message)?);
    // Unlike an ACCEPT call, this works for the offers of several agents.
    if task_infos.is_empty() {
        return send(env, this, Call::decline(call::Decline { offer_ids, filters }));
    }
    let launch = operation::Launch { task_infos };
    let operations = vec![Operation::launch(launch)];
    send(env, this, Call::accept(call::Accept { offer_ids, operations, filters }))
}

/// Sends a call for the listed roles. An empty list means no role here, but all roles in a call.
fn for_roles<'j>(
    env: &mut Env<'j>,
    this: &JObject<'_>,
    roles: &JObject<'_>,
    call: fn(Vec<String>) -> Call,
) -> Result<JObject<'j>> {
    let roles = collection(env, roles, string)?;
    with(env, this, |driver| if roles.is_empty() { driver.status() } else { driver.send(call(roles)) })
}

fn update<'j>(
    env: &mut Env<'j>,
    this: &JObject<'_>,
    [info, roles, constraints]: [JObject<'_>; 3],
) -> Result<JObject<'j>> {
    let update = call::UpdateFramework {
        framework_info: message(env, &info)?,
        suppressed_roles: collection(env, &roles, string)?,
        offer_constraints: nullable(env, &constraints, message)?,
    };
    send(env, this, Call::update_framework(update))
}

natives! { "MesosSchedulerDriver", |env, this|
    fn "initialize" => () {
        let config = config::read(env, this, "org/apache/mesos/Protos")?;
        let (driver, events) = SchedulerDriver::new(runtime::node()?, config);
        DRIVER.set(env, this, driver)?;
        SCHEDULER.spawn(env, this, events.map(callback))
    }

    fn "finalize" => () { DRIVER.free(env, this) }

    fn "start" => () -> JObject<'j> {
        let status = DRIVER.get(env, this)?.start().or_else(|error| {
            SCHEDULER.deliver(env, this, callback(SchedulerEvent::Error(error))).map(|()| Status::DriverAborted)
        })?;
        new_status(env, status)
    }

    fn "stop" => (failover: jboolean) -> JObject<'j> { with(env, this, |driver| driver.stop(failover)) }

    fn "abort" => () -> JObject<'j> { with(env, this, SchedulerDriver::abort) }

    fn "join" => () -> JObject<'j> { with(env, this, SchedulerDriver::join) }

    fn "requestResources" => (requests: JObject<'j>) -> JObject<'j> {
        let request = call::Request { requests: collection(env, &requests, message)? };
        send(env, this, Call::request(request))
    }

    fn "launchTasks__Lorg_apache_mesos_Protos_00024OfferID_2Ljava_util_Collection_2\
        Lorg_apache_mesos_Protos_00024Filters_2"
    => (offer: JObject<'j>, tasks: JObject<'j>, filters: JObject<'j>) -> JObject<'j> {
        let offers = vec![message(env, &offer)?];
        launch(env, this, offers, [tasks, filters])
    }

    fn "launchTasks__Ljava_util_Collection_2Ljava_util_Collection_2Lorg_apache_mesos_Protos_00024Filters_2"
    => (offers: JObject<'j>, tasks: JObject<'j>, filters: JObject<'j>) -> JObject<'j> {
        let offers = collection(env, &offers, message)?;
        launch(env, this, offers, [tasks, filters])
    }

    fn "acceptOffers" => (offers: JObject<'j>, operations: JObject<'j>, filters: JObject<'j>) -> JObject<'j> {
        let accept = call::Accept {
            offer_ids: collection(env, &offers, message)?,
            operations: collection(env, &operations, message)?,
            filters: nullable(env, &filters, message)?,
        };
        send(env, this, Call::accept(accept))
    }

    fn "declineOffer" => (offer: JObject<'j>, filters: JObject<'j>) -> JObject<'j> {
        let (offer_ids, filters) = (vec![message(env, &offer)?], nullable(env, &filters, message)?);
        send(env, this, Call::decline(call::Decline { offer_ids, filters }))
    }

    fn "killTask" => (task: JObject<'j>) -> JObject<'j> {
        let kill = call::Kill { task_id: message(env, &task)?, ..call::Kill::default() };
        send(env, this, Call::kill(kill))
    }

    fn "reviveOffers__" => () -> JObject<'j> { send(env, this, Call::revive(call::Revive::default())) }

    fn "reviveOffers__Ljava_util_Collection_2" => (roles: JObject<'j>) -> JObject<'j> {
        for_roles(env, this, &roles, |roles| Call::revive(call::Revive { roles }))
    }

    fn "suppressOffers__" => () -> JObject<'j> { send(env, this, Call::suppress(call::Suppress::default())) }

    fn "suppressOffers__Ljava_util_Collection_2" => (roles: JObject<'j>) -> JObject<'j> {
        let call = |roles| Call::suppress(call::Suppress { roles });
        for_roles(env, this, &roles, call)
    }

    fn "acknowledgeStatusUpdate" => (status: JObject<'j>) -> JObject<'j> {
        let status = message(env, &status)?;
        with(env, this, |driver| driver.acknowledge(&status))
    }

    fn "sendFrameworkMessage" => (executor: JObject<'j>, agent: JObject<'j>, data: JObject<'j>) -> JObject<'j> {
        let (executor_id, agent_id) = (message(env, &executor)?, message(env, &agent)?);
        let message = call::Message { agent_id, executor_id, data: bytes(env, &data)? };
        send(env, this, Call::message(message))
    }

    fn "reconcileTasks" => (statuses: JObject<'j>) -> JObject<'j> {
        let task = |TaskStatus { task_id, agent_id, .. }| call::reconcile::Task { task_id, agent_id };
        let tasks = collection(env, &statuses, message)?.into_iter().map(task).collect();
        send(env, this, Call::reconcile(call::Reconcile { tasks }))
    }

    fn "updateFramework" => (info: JObject<'j>, roles: JObject<'j>) -> JObject<'j> {
        update(env, this, [info, roles, JObject::null()])
    }

    fn "updateFrameworkWithConstraints"
    => (info: JObject<'j>, roles: JObject<'j>, constraints: JObject<'j>) -> JObject<'j> {
        update(env, this, [info, roles, constraints])
    }
}
