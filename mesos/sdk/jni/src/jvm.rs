//! Loading of the library, attachment of threads, and lookup of the jar's classes.

use std::collections::BTreeMap;
use std::ffi::c_void;
use std::ptr;
use std::sync::{Arc, OnceLock};

use jni::errors::jni_error_code_to_result;
use jni::objects::{JClass, JObject};
use jni::refs::Global;
use jni::sys::{self, JNI_ERR, JNI_VERSION_1_6, jint};
use jni::{Env, JValue, JavaVM, jni_sig, jni_str};
use parking_lot::Mutex;

use crate::members;
use crate::native::{Exception, Result, guard, natives};

type Class = Arc<Global<JClass<'static>>>;

/// The jar's class loader. `FindClass` on a native thread would see only the system's.
static LOADER: OnceLock<Global<JObject<'static>>> = OnceLock::new();
static CLASSES: Mutex<BTreeMap<String, Class>> = Mutex::new(BTreeMap::new());

// SAFETY: the JVM looks up this symbol in each library separately, and the signature is the one that it expects.
#[unsafe(no_mangle)]
extern "system" fn JNI_OnLoad(vm: *mut sys::JavaVM, _: *mut c_void) -> jint {
    // SAFETY: the JVM passes a pointer to itself.
    let vm = unsafe { JavaVM::from_raw(vm) };
    let loaded: Result<_> = vm.with_top_local_frame(|env| Ok(guard(env, on_load)));
    if matches!(loaded, Ok(Some(()))) { JNI_VERSION_1_6 } else { JNI_ERR }
}

fn on_load(env: &mut Env<'_>) -> Result<()> {
    let thread = current_thread(env)?;
    let loader =
        members::call(env, &thread, "getContextClassLoader", "()Ljava/lang/ClassLoader;", &[])?.l()?;
    let loader = env.new_global_ref(loader)?;
    LOADER.get_or_init(|| loader);
    let library = class(env, "org/apache/mesos/MesosNativeLibrary")?;
    Ok(env.set_static_field(&*library, jni_str!("loaded"), jni_sig!("Z"), true.into())?)
}

/// Runs `body` with the current thread attached as a daemon, which does not keep the JVM from exiting.
/// The thread must not be attached yet.
pub(crate) fn as_daemon(vm: &JavaVM, body: impl FnOnce(&mut Env<'_>) -> Result<()>) -> Result<()> {
    let raw = vm.get_raw();
    let mut env = ptr::null_mut();
    // SAFETY: `raw` points to a JVM of version 1.4 or later, and the arguments of the thread are optional.
    let attached = unsafe { ((**raw).v1_4.AttachCurrentThreadAsDaemon)(raw, &raw mut env, ptr::null_mut()) };
    jni_error_code_to_result(attached)?;
    let result = vm.with_top_local_frame(body);
    // SAFETY: this function attached the thread, and no `Env` or local reference outlives `body`.
    let detached = unsafe { ((**raw).v1_4.DetachCurrentThread)(raw) };
    result?;
    Ok(jni_error_code_to_result(detached)?)
}

fn current_thread<'j>(env: &mut Env<'j>) -> Result<JObject<'j>> {
    let signature = jni_sig!("()Ljava/lang/Thread;");
    Ok(env
        .call_static_method(jni_str!("java/lang/Thread"), jni_str!("currentThread"), signature, &[])?
        .l()?)
}

fn loader() -> Result<JValue<'static>> {
    Ok(LOADER.get().ok_or_else(|| Exception::state("libmesos has not been loaded"))?.into())
}

/// Gives the current thread the jar's loader as its context class loader.
pub(crate) fn set_context_loader(env: &mut Env<'_>) -> Result<()> {
    let thread = current_thread(env)?;
    let signature = "(Ljava/lang/ClassLoader;)V";
    Ok(members::call(env, &thread, "setContextClassLoader", signature, &[loader()?])?.v()?)
}

/// Returns the class with a name such as `org/apache/mesos/Log$Entry`.
pub(crate) fn class(env: &mut Env<'_>, name: &str) -> Result<Class> {
    if let Some(class) = CLASSES.lock().get(name) {
        return Ok(class.clone());
    }
    let dotted = env.new_string(name.replace('/', "."))?;
    let signature = jni_sig!("(Ljava/lang/String;ZLjava/lang/ClassLoader;)Ljava/lang/Class;");
    let arguments = [(&dotted).into(), false.into(), loader()?];
    let class =
        env.call_static_method(jni_str!("java/lang/Class"), jni_str!("forName"), signature, &arguments)?;
    let class = Arc::new(env.new_cast_global_ref::<JClass<'_>>(class.l()?)?);
    CLASSES.lock().insert(name.to_owned(), class.clone());
    Ok(class)
}

/// Ends the process with status 1, as Mesos does. Returns only if the JVM refuses.
pub(crate) fn halt(env: &mut Env<'_>, reason: &str) -> Exception {
    eprintln!("libmesos: {reason}");
    let runtime = members::call_static(env, "java/lang/Runtime", "getRuntime", "()Ljava/lang/Runtime;", &[]);
    let _ = runtime.and_then(|runtime| members::call(env, &runtime.l()?, "halt", "(I)V", &[1.into()]));
    Exception::state(reason)
}

natives! { "MesosNativeLibrary", |env, _|
    fn "_1version" => () -> JObject<'j> {
        let version = [1, 11, 0].map(JValue::Long);
        members::new_object(env, "org/apache/mesos/MesosNativeLibrary$Version", "(JJJ)V", &version)
    }
}
