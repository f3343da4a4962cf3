//! Conversions between Java and Rust values.

use std::time::Duration;

use jni::JNIEnv;
use jni::objects::{JByteArray, JObject, JValueOwned};
use mesos_api::{Message, protobuf};
use mesos_driver::Status;

use crate::jvm;
use crate::native::{Exception, Result};

/// The local references that one conversion or callback needs.
pub(crate) const FRAME_SIZE: i32 = 32;

pub(crate) const STRING: &str = "Ljava/lang/String;";

pub(crate) fn string(env: &mut JNIEnv<'_>, object: &JObject<'_>) -> Result<String> {
    Ok(env.get_string(object.into())?.into())
}

pub(crate) fn bytes(env: &mut JNIEnv<'_>, array: &JObject<'_>) -> Result<Vec<u8>> {
    Ok(env.convert_byte_array(<&JByteArray<'_>>::from(array))?)
}

pub(crate) fn message<M: Message>(env: &mut JNIEnv<'_>, object: &JObject<'_>) -> Result<M> {
    let array = env.call_method(object, "toByteArray", "()[B", &[])?.l()?;
    let decoded = protobuf::decode(&bytes(env, &array)?);
    decoded.map_err(|error| {
        Exception::argument(format!("invalid {}: {}", M::FULL_NAME, protobuf::describe(&error)))
    })
}

/// A conversion from a Java object.
type Convert<T> = fn(&mut JNIEnv<'_>, &JObject<'_>) -> Result<T>;

pub(crate) fn nullable<T>(
    env: &mut JNIEnv<'_>,
    object: &JObject<'_>,
    convert: Convert<T>,
) -> Result<Option<T>> {
    (!object.is_null()).then(|| convert(env, object)).transpose()
}

pub(crate) fn collection<T>(
    env: &mut JNIEnv<'_>,
    object: &JObject<'_>,
    convert: Convert<T>,
) -> Result<Vec<T>> {
    let iterator = env.call_method(object, "iterator", "()Ljava/util/Iterator;", &[])?.l()?;
    let mut items = Vec::new();
    while env.call_method(&iterator, "hasNext", "()Z", &[])?.z()? {
        items.push(env.with_local_frame(FRAME_SIZE, |env| {
            let item = env.call_method(&iterator, "next", "()Ljava/lang/Object;", &[])?.l()?;
            convert(env, &item)
        })?);
    }
    Ok(items)
}

/// Converts an amount of a `TimeUnit`. A negative amount is zero.
pub(crate) fn duration(env: &mut JNIEnv<'_>, amount: i64, unit: &JObject<'_>) -> Result<Duration> {
    let nanos = env.call_method(unit, "toNanos", "(J)J", &[amount.into()])?.j()?;
    Ok(Duration::from_nanos(nanos.try_into().unwrap_or(0)))
}

pub(crate) fn field<T>(
    env: &mut JNIEnv<'_>,
    owner: &JObject<'_>,
    name: &str,
    kind: &str,
    convert: Convert<T>,
) -> Result<T> {
    let value = env.get_field(owner, name, kind)?.l()?;
    convert(env, &value)
}

/// Reads a field that may be null, or absent in older jars.
pub(crate) fn optional_field<'j>(
    env: &mut JNIEnv<'j>,
    owner: &JObject<'_>,
    name: &str,
    kind: &str,
) -> Result<Option<JValueOwned<'j>>> {
    let value = env.get_field(owner, name, kind).ok();
    env.exception_clear()?;
    Ok(value.filter(|value| !matches!(value, JValueOwned::Object(object) if object.is_null())))
}

pub(crate) fn new_message<'j>(env: &mut JNIEnv<'j>, class: &str, encoded: &[u8]) -> Result<JObject<'j>> {
    let (loaded, array) = (jvm::class(env, class)?, env.byte_array_from_slice(encoded)?);
    Ok(env.call_static_method(&loaded, "parseFrom", format!("([B)L{class};"), &[(&array).into()])?.l()?)
}

pub(crate) fn new_status<'j>(env: &mut JNIEnv<'j>, status: Status) -> Result<JObject<'j>> {
    const CLASS: &str = "org/apache/mesos/Protos$Status";
    let class = jvm::class(env, CLASS)?;
    Ok(env
        .call_static_method(&class, "valueOf", format!("(I)L{CLASS};"), &[i32::from(status).into()])?
        .l()?)
}

pub(crate) fn new_list<'j, T>(
    env: &mut JNIEnv<'j>,
    items: impl IntoIterator<Item = T>,
    convert: impl for<'k> Fn(&mut JNIEnv<'k>, T) -> Result<JObject<'k>>,
) -> Result<JObject<'j>> {
    let list = jvm::new_object(env, "java/util/ArrayList", "()V", &[])?;
    for item in items {
        env.with_local_frame(FRAME_SIZE, |env| -> Result<bool> {
            let item = convert(env, item)?;
            Ok(env.call_method(&list, "add", "(Ljava/lang/Object;)Z", &[(&item).into()])?.z()?)
        })?;
    }
    Ok(list)
}
