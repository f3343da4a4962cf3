//! `Variable`, `AbstractState` and its three subclasses.

mod future;

use future::{Pending, Value};
use jni::Env;
use jni::objects::JObject;
use mesos_state::{LogStorage, State, Variable};
use mesos_state_backends::{LevelDbStorage, ZooKeeperOptions, ZooKeeperStorage};

use crate::convert::{bytes, duration, nullable, string};
use crate::handles::Field;
use crate::log::{REPLICA, Replica};
use crate::native::{Exception, Result, natives};
use crate::{members, runtime};

const STATE: Field<State> = Field::new("__state");
const VARIABLE: Field<Variable> = Field::new("__variable");

pub(crate) fn zookeeper_options(
    env: &mut Env<'_>,
    servers: &JObject<'_>,
    (timeout, unit): (i64, &JObject<'_>),
    znode: &JObject<'_>,
    [scheme, credentials]: [JObject<'_>; 2],
) -> Result<ZooKeeperOptions> {
    Ok(ZooKeeperOptions {
        servers: string(env, servers)?.replace(' ', ""),
        session_timeout: duration(env, timeout, unit)?,
        path: string(env, znode)?,
        authentication: nullable(env, &scheme, string)?.zip(nullable(env, &credentials, bytes)?),
    })
}

fn new_variable<'j>(env: &mut Env<'j>, variable: Variable) -> Result<JObject<'j>> {
    let object = members::new_object(env, "org/apache/mesos/state/Variable", "()V", &[])?;
    VARIABLE.set(env, &object, variable)?;
    Ok(object)
}

natives! { "state_Variable", |env, this|
    fn "value" => () -> JObject<'j> {
        let variable = VARIABLE.get(env, this)?;
        Ok(env.byte_array_from_slice(variable.value())?.into())
    }

    fn "mutate" => (value: JObject<'j>) -> JObject<'j> {
        let variable = VARIABLE.get(env, this)?.with(bytes(env, &value)?);
        new_variable(env, variable)
    }

    fn "finalize" => () { VARIABLE.free(env, this) }
}

natives! { "state_AbstractState", |env, this|
    fn "_1_1fetch" => (name: JObject<'j>) -> i64 {
        Ok(Pending::start(STATE.get(env, this)?.fetch(&string(env, &name)?).then(Some).then(Value::Variable)))
    }

    fn "_1_1store" => (variable: JObject<'j>) -> i64 {
        let variable = Variable::clone(&*VARIABLE.get(env, &variable)?);
        Ok(Pending::start(STATE.get(env, this)?.store(variable).then(Value::Variable)))
    }

    fn "_1_1expunge" => (variable: JObject<'j>) -> i64 {
        let variable = Variable::clone(&*VARIABLE.get(env, &variable)?);
        Ok(Pending::start(STATE.get(env, this)?.expunge(variable).then(Value::Boolean)))
    }

    fn "_1_1names" => () -> i64 { Ok(Pending::start(STATE.get(env, this)?.names().then(Value::Names))) }

    fn "finalize" => () { STATE.free(env, this) }
}

natives! { "state_ZooKeeperState", |env, this|
    fn "initialize__Ljava_lang_String_2JLjava_util_concurrent_TimeUnit_2Ljava_lang_String_2"
    => (servers: JObject<'j>, timeout: i64, unit: JObject<'j>, znode: JObject<'j>) {
        let options = zookeeper_options(env, &servers, (timeout, &unit), &znode, Default::default())?;
        STATE.set(env, this, State::new(ZooKeeperStorage::new(runtime::node()?, options)))
    }

    fn "initialize__Ljava_lang_String_2JLjava_util_concurrent_TimeUnit_2Ljava_lang_String_2Ljava_lang_String_2_3B"
    => (
        servers: JObject<'j>, timeout: i64, unit: JObject<'j>, znode: JObject<'j>, scheme: JObject<'j>,
        credentials: JObject<'j>
    ) {
        let options = zookeeper_options(env, &servers, (timeout, &unit), &znode, [scheme, credentials])?;
        STATE.set(env, this, State::new(ZooKeeperStorage::new(runtime::node()?, options)))
    }
}

natives! { "state_LevelDBState", |env, this|
    fn "initialize" => (path: JObject<'j>) {
        let storage = LevelDbStorage::open(string(env, &path)?).map_err(Exception::state)?;
        STATE.set(env, this, State::new(storage))
    }
}

natives! { "state_LogState", |env, this|
    // Diffs are read, but every write is a snapshot.
    fn "initialize" => (
        servers: JObject<'j>, timeout: i64, unit: JObject<'j>, znode: JObject<'j>, quorum: i64, path: JObject<'j>,
        _diffs_between_snapshots: i32
    ) {
        let zookeeper = zookeeper_options(env, &servers, (timeout, &unit), &znode, Default::default())?;
        let replica = Replica::with_zookeeper(quorum, string(env, &path)?, zookeeper)?;
        STATE.set(env, this, State::new(LogStorage::new(runtime::node()?, &replica.log)))?;
        REPLICA.set(env, this, replica)
    }

    fn "finalize" => () {
        STATE.free(env, this)?;
        REPLICA.free(env, this)
    }
}
