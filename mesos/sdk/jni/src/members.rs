//! Methods and fields by name. Most signatures depend on the jar's classes, so all are checked at run time.

use jni::objects::JObject;
use jni::signature::{RuntimeFieldSignature, RuntimeMethodSignature};
use jni::strings::JNIString;
use jni::{Env, JValue, JValueOwned};

use crate::jvm;
use crate::native::Result;

pub(crate) fn call<'j>(
    env: &mut Env<'j>,
    object: &JObject<'_>,
    name: &str,
    signature: &str,
    arguments: &[JValue<'_>],
) -> Result<JValueOwned<'j>> {
    let signature = RuntimeMethodSignature::from_str(signature)?;
    Ok(env.call_method(object, JNIString::new(name), signature.method_signature(), arguments)?)
}

pub(crate) fn call_static<'j>(
    env: &mut Env<'j>,
    class: &str,
    name: &str,
    signature: &str,
    arguments: &[JValue<'_>],
) -> Result<JValueOwned<'j>> {
    let class = jvm::class(env, class)?;
    let signature = RuntimeMethodSignature::from_str(signature)?;
    Ok(env.call_static_method(&*class, JNIString::new(name), signature.method_signature(), arguments)?)
}

pub(crate) fn new_object<'j>(
    env: &mut Env<'j>,
    class: &str,
    signature: &str,
    arguments: &[JValue<'_>],
) -> Result<JObject<'j>> {
    let class = jvm::class(env, class)?;
    let signature = RuntimeMethodSignature::from_str(signature)?;
    Ok(env.new_object(&*class, signature.method_signature(), arguments)?)
}

/// `kind` is the field's type descriptor.
pub(crate) fn get_field<'j>(
    env: &mut Env<'j>,
    owner: &JObject<'_>,
    name: &str,
    kind: &str,
) -> Result<JValueOwned<'j>> {
    let kind = RuntimeFieldSignature::from_str(kind)?;
    Ok(env.get_field(owner, JNIString::new(name), kind.field_signature())?)
}
