//! Conversions between Java and Rust values.

use std::time::Duration;

use jni::objects::{JByteArray, JObject, JString};
use jni::{Env, JValueOwned};
use mesos_api::{Message, protobuf};
use mesos_driver::Status;

use crate::members;
use crate::native::{Exception, Result};

/// The local references that one conversion or callback needs.
pub(crate) const FRAME_SIZE: usize = 32;

pub(crate) const STRING: &str = "Ljava/lang/String;";

pub(crate) fn string(env: &mut Env<'_>, object: &JObject<'_>) -> Result<String> {
    Ok(env.as_cast::<JString<'_>>(object)?.try_to_string(env)?)
}

pub(crate) fn bytes(env: &mut Env<'_>, array: &JObject<'_>) -> Result<Vec<u8>> {
    Ok(env.convert_byte_array(&*env.as_cast::<JByteArray<'_>>(array)?)?)
}

pub(crate) fn message<M: Message>(env: &mut Env<'_>, object: &JObject<'_>) -> Result<M> {
    let array = members::call(env, object, "toByteArray", "()[B", &[])?.l()?;
    let decoded = protobuf::decode(&bytes(env, &array)?);
    decoded.map_err(|error| {
        Exception::argument(format!("invalid {}: {}", M::FULL_NAME, protobuf::describe(&error)))
    })
}

/// A conversion from a Java object.
type Convert<T> = fn(&mut Env<'_>, &JObject<'_>) -> Result<T>;

pub(crate) fn nullable<T>(env: &mut Env<'_>, object: &JObject<'_>, convert: Convert<T>) -> Result<Option<T>> {
    (!object.is_null()).then(|| convert(env, object)).transpose()
}

pub(crate) fn collection<T>(env: &mut Env<'_>, object: &JObject<'_>, convert: Convert<T>) -> Result<Vec<T>> {
    let iterator = members::call(env, object, "iterator", "()Ljava/util/Iterator;", &[])?.l()?;
    let mut items = Vec::new();
    while members::call(env, &iterator, "hasNext", "()Z", &[])?.z()? {
        items.push(env.with_local_frame(FRAME_SIZE, |env| {
            let item = members::call(env, &iterator, "next", "()Ljava/lang/Object;", &[])?.l()?;
            convert(env, &item)
        })?);
    }
    Ok(items)
}

/// Converts an amount of a `TimeUnit`. A negative amount is zero.
pub(crate) fn duration(env: &mut Env<'_>, amount: i64, unit: &JObject<'_>) -> Result<Duration> {
    let nanos = members::call(env, unit, "toNanos", "(J)J", &[amount.into()])?.j()?;
    Ok(Duration::from_nanos(nanos.try_into().unwrap_or(0)))
}

pub(crate) fn field<T>(
    env: &mut Env<'_>,
    owner: &JObject<'_>,
    name: &str,
    kind: &str,
    convert: Convert<T>,
) -> Result<T> {
    let value = members::get_field(env, owner, name, kind)?.l()?;
    convert(env, &value)
}

/// Reads a field that may be null, or absent in older jars.
pub(crate) fn optional_field<'j>(
    env: &mut Env<'j>,
    owner: &JObject<'_>,
    name: &str,
    kind: &str,
) -> Option<JValueOwned<'j>> {
    let value = members::get_field(env, owner, name, kind).ok();
    env.exception_clear();
    value.filter(|value| !value.is_null())
}

pub(crate) fn new_message<'j>(env: &mut Env<'j>, class: &str, encoded: &[u8]) -> Result<JObject<'j>> {
    let array = env.byte_array_from_slice(encoded)?;
    Ok(members::call_static(env, class, "parseFrom", &format!("([B)L{class};"), &[(&array).into()])?.l()?)
}

pub(crate) fn new_status<'j>(env: &mut Env<'j>, status: Status) -> Result<JObject<'j>> {
    const CLASS: &str = "org/apache/mesos/Protos$Status";
    let number = i32::from(status).into();
    Ok(members::call_static(env, CLASS, "valueOf", &format!("(I)L{CLASS};"), &[number])?.l()?)
}

pub(crate) fn new_list<'j, T>(
    env: &mut Env<'j>,
    items: impl IntoIterator<Item = T>,
    convert: impl for<'k> Fn(&mut Env<'k>, T) -> Result<JObject<'k>>,
) -> Result<JObject<'j>> {
    let list = members::new_object(env, "java/util/ArrayList", "()V", &[])?;
    for item in items {
        env.with_local_frame(FRAME_SIZE, |env| -> Result<bool> {
            let item = convert(env, item)?;
            Ok(members::call(env, &list, "add", "(Ljava/lang/Object;)Z", &[(&item).into()])?.z()?)
        })?;
    }
    Ok(list)
}
