//! `MesosExecutorDriver`.

use jni::Env;
use jni::objects::JObject;
use mesos_driver::{ExecutorConfig, ExecutorDriver, ExecutorEvent, Status};

use crate::callbacks::{Argument, Callback, Receiver, proto};
use crate::convert::{bytes, message, new_status};
use crate::handles::Field;
use crate::native::{Result, natives};
use crate::{jvm, runtime};

const DRIVER: Field<ExecutorDriver> = Field::new("__driver");

static EXECUTOR: Receiver = Receiver {
    field: ("executor", "Lorg/apache/mesos/Executor;"),
    driver: "Lorg/apache/mesos/ExecutorDriver;",
    on_exception: |env, this| with(env, this, ExecutorDriver::abort).map(drop),
};

fn callback(event: ExecutorEvent) -> Callback {
    match event {
        ExecutorEvent::Registered(it) => (
            "registered",
            vec![
                proto("ExecutorInfo", &it.executor_info),
                proto("FrameworkInfo", &it.framework_info),
                proto("SlaveInfo", &it.slave_info),
            ],
        ),
        ExecutorEvent::Reregistered(agent) => ("reregistered", vec![proto("SlaveInfo", &agent)]),
        ExecutorEvent::Launch(task) => ("launchTask", vec![proto("TaskInfo", &*task)]),
        ExecutorEvent::Kill(id) => ("killTask", vec![proto("TaskID", &id)]),
        ExecutorEvent::Message(data) => ("frameworkMessage", vec![Argument::Bytes(data)]),
        ExecutorEvent::Shutdown => ("shutdown", Vec::new()),
        ExecutorEvent::Error(message) => ("error", vec![Argument::Text(message)]),
    }
}

fn with<'j>(
    env: &mut Env<'j>,
    this: &JObject<'_>,
    action: impl FnOnce(&ExecutorDriver) -> Status,
) -> Result<JObject<'j>> {
    let status = action(&*DRIVER.get(env, this)?);
    new_status(env, status)
}

natives! { "MesosExecutorDriver", |env, this|
    fn "initialize" => () {
        let (driver, events) = ExecutorDriver::new();
        DRIVER.set(env, this, driver)?;
        EXECUTOR.spawn(env, this, events.map(callback))
    }

    fn "finalize" => () { DRIVER.free(env, this) }

    fn "start" => () -> JObject<'j> {
        let node = runtime::node()?;
        let config = ExecutorConfig::from_variables(|name| std::env::var(name).ok());
        let config = config.map_err(|reason| jvm::halt(env, &reason))?;
        with(env, this, |driver| driver.start(node, config))
    }

    fn "stop" => () -> JObject<'j> { with(env, this, ExecutorDriver::stop) }

    fn "abort" => () -> JObject<'j> { with(env, this, ExecutorDriver::abort) }

    fn "join" => () -> JObject<'j> { with(env, this, ExecutorDriver::join) }

    fn "sendStatusUpdate" => (status: JObject<'j>) -> JObject<'j> {
        let status = message(env, &status)?;
        with(env, this, |driver| driver.send_status_update(status))
    }

    fn "sendFrameworkMessage" => (data: JObject<'j>) -> JObject<'j> {
        let data = bytes(env, &data)?;
        with(env, this, |driver| driver.send_framework_message(data))
    }
}
