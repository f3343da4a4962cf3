//! `V0Mesos` and `V1Mesos`: the v1 scheduler interface over each of the two protocols.

use std::time::Duration;

use jni::objects::JObject;
use mesos_api::protobuf;
use mesos_api::v1::scheduler::{Call, call};
use mesos_driver::V1Adapter;
use mesos_scheduler::raw::{Connection, Notification};

use crate::callbacks::{Argument, Callback, Receiver};
use crate::convert::message;
use crate::handles::Field;
use crate::native::{Exception, natives};
use crate::scheduler::config;
use crate::{jvm, runtime};

const PROTOS: &str = "org/apache/mesos/v1/Protos";
const TEARDOWN_TIMEOUT: Duration = Duration::from_secs(60);

const ADAPTER: Field<V1Adapter> = Field::new("__mesos");
const CONNECTION: Field<Connection> = Field::new("__mesos");

static SCHEDULER: Receiver = Receiver {
    field: ("scheduler", "Lorg/apache/mesos/v1/scheduler/Scheduler;"),
    driver: "Lorg/apache/mesos/v1/scheduler/Mesos;",
    on_exception: |env, _| Err(jvm::halt(env, "a scheduler callback threw an exception")),
};

fn callback(notification: Notification) -> Callback {
    match notification {
        Notification::Connected => ("connected", Vec::new()),
        Notification::Disconnected => ("disconnected", Vec::new()),
        Notification::Received(event) => {
            let class = "org/apache/mesos/v1/scheduler/Protos$Event".to_owned();
            ("received", vec![Argument::Message(class, protobuf::encode(&*event))])
        }
    }
}

natives! { "v1_scheduler_V0Mesos", |env, this|
    fn "initialize" => () {
        let config = config::read(env, this, PROTOS)?;
        let (adapter, notifications) = V1Adapter::start(runtime::node()?, config).map_err(Exception::state)?;
        ADAPTER.set(env, this, adapter)?;
        SCHEDULER.spawn(env, this, notifications.map(callback))
    }

    fn "finalize" => () { ADAPTER.free(env, this) }

    fn "send" => (call: JObject<'j>) {
        ADAPTER.get(env, this)?.send(message(env, &call)?);
        Ok(())
    }
}

natives! { "v1_scheduler_V1Mesos", |env, this|
    fn "initialize" => () {
        let (master, credential) = (config::master(env, this)?, config::credential(env, this, PROTOS)?);
        let (connection, mut notifications) = Connection::open(runtime::node()?, &master, credential);
        CONNECTION.set(env, this, connection)?;
        SCHEDULER.spawn(env, this, std::iter::from_fn(move || notifications.blocking_recv()).map(callback))
    }

    fn "finalize" => () { CONNECTION.free(env, this) }

    fn "send" => (call: JObject<'j>) {
        let call: Call = message(env, &call)?;
        let is_teardown = call.r#type() == call::Type::Teardown;
        let sent = CONNECTION.get(env, this)?.send(call);
        // The JVM is likely to exit next.
        if is_teardown {
            runtime::wait(sent, TEARDOWN_TIMEOUT)?;
        }
        Ok(())
    }

    fn "reconnect" => () { CONNECTION.get(env, this).map(|connection| connection.reconnect()) }
}
