//! Delivery of events to Java, on one daemon thread per driver.

use jni::objects::JObject;
use jni::refs::Weak;
use jni::{Env, JValueOwned};
use mesos_api::{Message, protobuf};
use tracing::error;

use crate::convert::{FRAME_SIZE, STRING, new_list, new_message};
use crate::native::{Exception, Result, guard};
use crate::{jvm, members};

/// A method's name, and its arguments after the driver.
pub(crate) type Callback = (&'static str, Vec<Argument>);

pub(crate) enum Argument {
    /// A class name and an encoded message.
    Message(String, Vec<u8>),
    List(Vec<Argument>),
    Bytes(Vec<u8>),
    Text(String),
    Int(i32),
}

/// Returns a message whose class is nested in `org.apache.mesos.Protos`.
pub(crate) fn proto(name: &str, message: &impl Message) -> Argument {
    Argument::Message(format!("org/apache/mesos/Protos${name}"), protobuf::encode(message))
}

impl Argument {
    /// Returns the Java value and its type descriptor.
    fn into_java<'j>(self, env: &mut Env<'j>) -> Result<(JValueOwned<'j>, String)> {
        Ok(match self {
            Self::Message(class, bytes) => (new_message(env, &class, &bytes)?.into(), format!("L{class};")),
            Self::List(items) => {
                let list = new_list(env, items, |env, item| Ok(item.into_java(env)?.0.l()?))?;
                (list.into(), "Ljava/util/List;".to_owned())
            }
            Self::Bytes(bytes) => (env.byte_array_from_slice(&bytes)?.into(), "[B".to_owned()),
            Self::Text(text) => (env.new_string(text)?.into(), STRING.to_owned()),
            Self::Int(number) => (number.into(), "I".to_owned()),
        })
    }
}

/// The object that receives a driver's callbacks.
pub(crate) struct Receiver {
    /// The driver's field that holds the object, and its type descriptor.
    pub(crate) field: (&'static str, &'static str),
    /// The type descriptor of each callback's first argument.
    pub(crate) driver: &'static str,
    /// Called with the driver after a callback has thrown an exception.
    pub(crate) on_exception: fn(&mut Env<'_>, &JObject<'_>) -> Result<()>,
}

impl Receiver {
    /// Delivers callbacks until they end or the driver has been garbage collected.
    pub(crate) fn spawn(
        &'static self,
        env: &mut Env<'_>,
        driver: &JObject<'_>,
        mut callbacks: impl Iterator<Item = Callback> + Send + 'static,
    ) -> Result<()> {
        let vm = env.get_java_vm()?;
        let driver = env.new_weak_ref(driver)?;
        let run = move || {
            // The weak reference is deleted while the thread is still attached.
            let delivered = jvm::as_daemon(&vm, move |env| self.deliver_all(env, &driver, &mut callbacks));
            if let Err(error) = delivered {
                error!(?error, "failed to deliver callbacks");
            }
        };
        std::thread::Builder::new()
            .name("mesos-callbacks".to_owned())
            .stack_size(8 << 20)
            .spawn(run)
            .map(drop)
            .map_err(Exception::state)
    }

    fn deliver_all(
        &self,
        env: &mut Env<'_>,
        driver: &Weak<JObject<'static>>,
        callbacks: &mut dyn Iterator<Item = Callback>,
    ) -> Result<()> {
        jvm::set_context_loader(env)?;
        for callback in callbacks {
            env.with_local_frame(FRAME_SIZE, |env| match driver.upgrade_local(env)? {
                Some(driver) => self.deliver(env, &driver, callback),
                // Finalization is about to end the callbacks.
                None => Ok(()),
            })?;
        }
        Ok(())
    }

    pub(crate) fn deliver(&self, env: &mut Env<'_>, driver: &JObject<'_>, callback: Callback) -> Result<()> {
        if guard(env, |env| self.call(env, driver, callback)).is_some() {
            return Ok(());
        }
        env.exception_describe();
        env.exception_clear();
        (self.on_exception)(env, driver)
    }

    fn call(&self, env: &mut Env<'_>, driver: &JObject<'_>, (method, arguments): Callback) -> Result<()> {
        let receiver = members::get_field(env, driver, self.field.0, self.field.1)?.l()?;
        let (values, types): (Vec<_>, String) =
            arguments.into_iter().map(|it| it.into_java(env)).collect::<Result<_>>()?;
        let arguments: Vec<_> =
            [driver.into()].into_iter().chain(values.iter().map(JValueOwned::borrow)).collect();
        Ok(members::call(env, &receiver, method, &format!("({}{types})V", self.driver), &arguments)?.v()?)
    }
}
