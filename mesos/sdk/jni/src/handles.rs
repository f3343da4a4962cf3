//! The Rust objects behind the `long` fields of Java objects.
//!
//! A handle is a key, not a pointer, so a call that races with `finalize` or follows it is memory-safe.

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use jni::objects::JObject;
use jni::strings::JNIString;
use jni::{Env, jni_sig};
use parking_lot::Mutex;

use crate::members;
use crate::native::{Exception, Result};

static OBJECTS: Mutex<BTreeMap<i64, Arc<dyn Any + Send + Sync>>> = Mutex::new(BTreeMap::new());
static NEXT: AtomicI64 = AtomicI64::new(1);

pub(crate) fn insert(object: Arc<dyn Any + Send + Sync>) -> i64 {
    let handle = NEXT.fetch_add(1, Ordering::Relaxed);
    OBJECTS.lock().insert(handle, object);
    handle
}

pub(crate) fn lookup<T: Any + Send + Sync>(handle: i64) -> Result<Arc<T>> {
    let object = OBJECTS.lock().get(&handle).cloned().and_then(|object| object.downcast().ok());
    object.ok_or_else(|| Exception::state("the object is not initialized, or has been finalized"))
}

pub(crate) fn remove(handle: i64) {
    // Dropping may block, so release the lock first.
    let object = OBJECTS.lock().remove(&handle);
    drop(object);
}

/// A `long` field that holds the handle of a `T`.
pub(crate) struct Field<T>(&'static str, std::marker::PhantomData<T>);

impl<T: Any + Send + Sync> Field<T> {
    pub(crate) const fn new(name: &'static str) -> Self {
        Self(name, std::marker::PhantomData)
    }

    pub(crate) fn set(&self, env: &mut Env<'_>, owner: &JObject<'_>, object: T) -> Result<()> {
        Ok(env.set_field(owner, JNIString::new(self.0), jni_sig!("J"), insert(Arc::new(object)).into())?)
    }

    pub(crate) fn get(&self, env: &mut Env<'_>, owner: &JObject<'_>) -> Result<Arc<T>> {
        lookup(members::get_field(env, owner, self.0, "J")?.j()?)
    }

    pub(crate) fn free(&self, env: &mut Env<'_>, owner: &JObject<'_>) -> Result<()> {
        remove(members::get_field(env, owner, self.0, "J")?.j()?);
        Ok(())
    }
}
