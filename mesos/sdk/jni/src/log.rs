//! `Log`, `Log.Reader` and `Log.Writer`.

use std::path::PathBuf;
use std::time::Duration;

use jni::Env;
use jni::objects::JObject;
use libprocess::{Future, Upid};
use mesos_coordination::{Group, ZooKeeperUrl};
use mesos_log::{Log, Network, Options, Reader, Writer};
use mesos_state_backends::ZooKeeperOptions;

use crate::convert::{bytes, collection, duration, new_list, string};
use crate::handles::Field;
use crate::native::{Exception, Result, natives};
use crate::state::zookeeper_options;
use crate::{members, runtime};

const READ_FAILED: &str = "org/apache/mesos/Log$OperationFailedException";
const WRITE_FAILED: &str = "org/apache/mesos/Log$WriterFailedException";
const STOP_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) const REPLICA: Field<Replica> = Field::new("__log");
const READER: Field<Reader> = Field::new("__reader");
const WRITER: Field<Writer> = Field::new("__writer");

/// A replica that runs until it is dropped.
pub(crate) struct Replica {
    pub(crate) log: Log,
    group: Option<Group>,
}

impl Replica {
    fn start(quorum: i64, directory: String, network: Network) -> Result<Self> {
        let quorum = usize::try_from(quorum).ok().filter(|it| *it > 0);
        let quorum = quorum.ok_or_else(|| Exception::argument("the quorum must be at least 1"))?;
        let options = Options { quorum, auto_initialize: false, ..Options::default() };
        Ok(Self {
            log: Log::start(runtime::node()?, PathBuf::from(directory), network, options),
            group: None,
        })
    }

    pub(crate) fn with_zookeeper(
        quorum: i64,
        directory: String,
        zookeeper: ZooKeeperOptions,
    ) -> Result<Self> {
        let credentials = match zookeeper.authentication {
            Some((scheme, secret)) if scheme == "digest" => {
                Some(String::from_utf8(secret).map_err(Exception::argument)?)
            }
            Some(_) => {
                return Err(Exception::argument("the ZooKeeper authentication scheme must be 'digest'"));
            }
            None => None,
        };
        let url: ZooKeeperUrl =
            format!("zk://{}{}", zookeeper.servers, zookeeper.path).parse().map_err(Exception::argument)?;
        let network = Network::default();
        let mut replica = Self::start(quorum, directory, network.clone())?;
        let group =
            Group::start(runtime::node()?, url.with_credentials(credentials), zookeeper.session_timeout);
        replica.group.insert(group).discover_peers(replica.log.upid(), move |peers| network.set(peers));
        Ok(replica)
    }
}

impl Drop for Replica {
    fn drop(&mut self) {
        drop(self.group.as_ref().map(Group::leave));
        // Another replica may open the directory next.
        let _ = runtime::wait(self.log.stop(), STOP_TIMEOUT);
    }
}

fn position(env: &mut Env<'_>, position: &JObject<'_>) -> Result<u64> {
    Ok(members::get_field(env, position, "value", "J")?.j()?.cast_unsigned())
}

fn new_position<'j>(env: &mut Env<'j>, position: u64) -> Result<JObject<'j>> {
    members::new_object(env, "org/apache/mesos/Log$Position", "(J)V", &[position.cast_signed().into()])
}

/// Waits for an operation, whose failure becomes an exception of the class `failure`.
fn wait<T: Send + 'static>(operation: Future<T>, timeout: Duration, failure: &'static str) -> Result<T> {
    let outcome =
        runtime::wait(operation, timeout)?.ok_or_else(|| Exception::timeout("the replicated log"))?;
    outcome.map_err(|error| Exception::new(failure, error))
}

fn read_position<'j>(
    env: &mut Env<'j>,
    this: &JObject<'_>,
    operation: fn(&Reader) -> Future<u64>,
    timeout: Duration,
) -> Result<JObject<'j>> {
    let position = wait(operation(&*READER.get(env, this)?), timeout, READ_FAILED)?;
    new_position(env, position)
}

fn written<'j>(env: &mut Env<'j>, write: Future<Option<u64>>, timeout: Duration) -> Result<JObject<'j>> {
    let position = wait(write, timeout, WRITE_FAILED)?;
    new_position(env, position.ok_or_else(|| Exception::new(WRITE_FAILED, "Exclusive write promise lost"))?)
}

natives! { "Log", |env, this|
    fn "initialize__ILjava_lang_String_2Ljava_util_Set_2" => (quorum: i32, path: JObject<'j>, pids: JObject<'j>) {
        let peers = collection(env, &pids, |env, it| string(env, it)?.parse::<Upid>().map_err(Exception::argument))?;
        let network = Network::default();
        network.set(peers);
        let replica = Replica::start(quorum.into(), string(env, &path)?, network)?;
        REPLICA.set(env, this, replica)
    }

    fn "initialize__ILjava_lang_String_2Ljava_lang_String_2JLjava_util_concurrent_TimeUnit_2Ljava_lang_String_2"
    => (quorum: i32, path: JObject<'j>, servers: JObject<'j>, timeout: i64, unit: JObject<'j>, znode: JObject<'j>) {
        let zookeeper = zookeeper_options(env, &servers, (timeout, &unit), &znode, Default::default())?;
        let replica = Replica::with_zookeeper(quorum.into(), string(env, &path)?, zookeeper)?;
        REPLICA.set(env, this, replica)
    }

    fn "initialize__ILjava_lang_String_2Ljava_lang_String_2JLjava_util_concurrent_TimeUnit_2Ljava_lang_String_2\
        Ljava_lang_String_2_3B"
    => (
        quorum: i32, path: JObject<'j>, servers: JObject<'j>, timeout: i64, unit: JObject<'j>, znode: JObject<'j>,
        scheme: JObject<'j>, credentials: JObject<'j>
    ) {
        let zookeeper = zookeeper_options(env, &servers, (timeout, &unit), &znode, [scheme, credentials])?;
        let replica = Replica::with_zookeeper(quorum.into(), string(env, &path)?, zookeeper)?;
        REPLICA.set(env, this, replica)
    }

    fn "finalize" => () { REPLICA.free(env, this) }
}

natives! { "Log_00024Reader", |env, this|
    fn "initialize" => (log: JObject<'j>) {
        let reader = REPLICA.get(env, &log)?.log.reader();
        READER.set(env, this, reader)
    }

    fn "finalize" => () { READER.free(env, this) }

    fn "read" => (from: JObject<'j>, to: JObject<'j>, timeout: i64, unit: JObject<'j>) -> JObject<'j> {
        let read = READER.get(env, this)?.read(position(env, &from)?, position(env, &to)?);
        let entries = wait(read, duration(env, timeout, &unit)?, READ_FAILED)?;
        new_list(env, entries, |env, entry| {
            let (position, data) = (new_position(env, entry.position)?, env.byte_array_from_slice(&entry.data)?);
            let arguments = [(&position).into(), (&data).into()];
            members::new_object(env, "org/apache/mesos/Log$Entry", "(Lorg/apache/mesos/Log$Position;[B)V", &arguments)
        })
    }

    fn "beginning" => () -> JObject<'j> { read_position(env, this, Reader::beginning, Duration::MAX) }

    fn "ending" => () -> JObject<'j> { read_position(env, this, Reader::ending, Duration::MAX) }

    fn "catchup" => (timeout: i64, unit: JObject<'j>) -> JObject<'j> {
        let timeout = duration(env, timeout, &unit)?;
        read_position(env, this, Reader::catchup, timeout)
    }
}

natives! { "Log_00024Writer", |env, this|
    fn "initialize" => (log: JObject<'j>, timeout: i64, unit: JObject<'j>, retries: i32) {
        let (writer, timeout) = (REPLICA.get(env, &log)?.log.writer(), duration(env, timeout, &unit)?);
        if !(0..retries.max(1)).any(|_| matches!(wait(writer.start(), timeout, WRITE_FAILED), Ok(Some(_)))) {
            tracing::warn!("the log writer was not elected");
        }
        WRITER.set(env, this, writer)
    }

    fn "finalize" => () { WRITER.free(env, this) }

    fn "append" => (data: JObject<'j>, timeout: i64, unit: JObject<'j>) -> JObject<'j> {
        let timeout = duration(env, timeout, &unit)?;
        let write = WRITER.get(env, this)?.append(bytes(env, &data)?);
        written(env, write, timeout)
    }

    fn "truncate" => (to: JObject<'j>, timeout: i64, unit: JObject<'j>) -> JObject<'j> {
        let timeout = duration(env, timeout, &unit)?;
        let write = WRITER.get(env, this)?.truncate(position(env, &to)?);
        written(env, write, timeout)
    }
}
