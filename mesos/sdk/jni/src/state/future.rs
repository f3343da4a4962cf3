//! The futures of `AbstractState`. As in Mesos, they cannot be cancelled.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use jni::Env;
use jni::objects::JObject;
use jni::sys::{JNI_FALSE, jboolean};
use libprocess::Future;
use mesos_state::Variable;
use parking_lot::{Condvar, Mutex};

use super::new_variable;
use crate::convert::{duration, new_list};
use crate::handles::{self, Field};
use crate::members;
use crate::native::{Exception, Result, natives};

const PENDING: Field<Pending> = Field::new("future");

#[derive(Clone)]
pub(super) enum Value {
    Variable(Option<Variable>),
    Boolean(bool),
    Names(BTreeSet<String>),
}

/// The outcome of an operation, which any number of threads can wait for.
#[derive(Default)]
pub(super) struct Pending {
    outcome: Mutex<Option<std::result::Result<Value, String>>>,
    completed: Condvar,
}

impl Pending {
    /// Returns the handle for an operation.
    pub(super) fn start(operation: Future<Value>) -> i64 {
        let pending = Arc::new(Self::default());
        let handle = handles::insert(pending.clone());
        operation.on_any(move |outcome| {
            *pending.outcome.lock() = Some(outcome.map_err(|error| error.to_string()));
            pending.completed.notify_all();
        });
        handle
    }

    fn is_done(&self) -> jboolean {
        self.outcome.lock().is_some()
    }

    fn wait(&self, timeout: Duration) -> Result<Value> {
        let mut outcome = self.outcome.lock();
        self.completed.wait_while_for(&mut outcome, |it| it.is_none(), timeout);
        let outcome = outcome.clone().ok_or_else(|| Exception::timeout("the state's storage"))?;
        outcome.map_err(|error| Exception::new("java/util/concurrent/ExecutionException", error))
    }

    fn get<'j>(&self, timeout: Duration, env: &mut Env<'j>) -> Result<JObject<'j>> {
        match self.wait(timeout)? {
            Value::Variable(Some(variable)) => new_variable(env, variable),
            Value::Variable(None) => Ok(JObject::null()),
            Value::Boolean(value) => {
                let signature = "(Z)Ljava/lang/Boolean;";
                Ok(members::call_static(env, "java/lang/Boolean", "valueOf", signature, &[value.into()])?
                    .l()?)
            }
            Value::Names(names) => {
                let list = new_list(env, names, |env, name| Ok(env.new_string(name)?.into()))?;
                Ok(members::call(env, &list, "iterator", "()Ljava/util/Iterator;", &[])?.l()?)
            }
        }
    }
}

/// Exports the methods of a future class, and those that take its handle.
macro_rules! future {
    ($class:literal, $operation:literal) => {
        natives! { concat!("state_AbstractState_00024", $class), |_, _|
            fn "cancel" => (_interrupt: jboolean) -> jboolean { Ok(JNI_FALSE) }
            fn "isCancelled" => () -> jboolean { Ok(JNI_FALSE) }
        }

        natives! { concat!("state_AbstractState_00024", $class), |env, this|
            fn "isDone" => () -> jboolean { Ok(PENDING.get(env, this)?.is_done()) }
            fn "get__" => () -> JObject<'j> { PENDING.get(env, this)?.get(Duration::MAX, env) }
            fn "get__JLjava_util_concurrent_TimeUnit_2" => (timeout: i64, unit: JObject<'j>) -> JObject<'j> {
                PENDING.get(env, this)?.get(duration(env, timeout, &unit)?, env)
            }
            fn "finalize" => () { PENDING.free(env, this) }
        }

        natives! { concat!("state_AbstractState__1_1", $operation), |_, _|
            fn "1cancel" => (_handle: i64) -> jboolean { Ok(JNI_FALSE) }
            fn "1is_1cancelled" => (_handle: i64) -> jboolean { Ok(JNI_FALSE) }
            fn "1is_1done" => (handle: i64) -> jboolean { Ok(handles::lookup::<Pending>(handle)?.is_done()) }
            fn "1finalize" => (handle: i64) {
                handles::remove(handle);
                Ok(())
            }
        }

        natives! { concat!("state_AbstractState__1_1", $operation), |env, _|
            fn "1get" => (handle: i64) -> JObject<'j> { handles::lookup::<Pending>(handle)?.get(Duration::MAX, env) }
            fn "1get_1timeout" => (handle: i64, timeout: i64, unit: JObject<'j>) -> JObject<'j> {
                handles::lookup::<Pending>(handle)?.get(duration(env, timeout, &unit)?, env)
            }
        }
    };
}

future!("FetchFuture", "fetch");
future!("StoreFuture", "store");
future!("ExpungeFuture", "expunge");
future!("NamesFuture", "names");
