//! Loading of the library, and lookup of the jar's classes.

use std::collections::BTreeMap;
use std::ffi::c_void;
use std::sync::OnceLock;

use jni::objects::{GlobalRef, JObject, JValue};
use jni::sys::{JNI_ERR, JNI_VERSION_1_6, jint};
use jni::{JNIEnv, JavaVM};
use parking_lot::Mutex;

use crate::native::{Exception, Result, guard, natives};

/// The jar's class loader. `FindClass` on a native thread would see only the system's.
static LOADER: OnceLock<GlobalRef> = OnceLock::new();
static CLASSES: Mutex<BTreeMap<String, GlobalRef>> = Mutex::new(BTreeMap::new());

// SAFETY: the JVM looks up this symbol in each library separately, and `JavaVM` wraps the pointer that it passes.
#[unsafe(no_mangle)]
extern "system" fn JNI_OnLoad(vm: JavaVM, _: *mut c_void) -> jint {
    let loaded = vm.get_env().ok().and_then(|mut env| guard(&mut env, on_load));
    loaded.map_or(JNI_ERR, |()| JNI_VERSION_1_6)
}

fn on_load(env: &mut JNIEnv<'_>) -> Result<()> {
    let thread = current_thread(env)?;
    let loader = env.call_method(thread, "getContextClassLoader", "()Ljava/lang/ClassLoader;", &[])?.l()?;
    let loader = env.new_global_ref(loader)?;
    LOADER.get_or_init(|| loader);
    let library = class(env, "org/apache/mesos/MesosNativeLibrary")?;
    Ok(env.set_static_field(&library, (&library, "loaded", "Z"), true.into())?)
}

fn current_thread<'j>(env: &mut JNIEnv<'j>) -> Result<JObject<'j>> {
    Ok(env.call_static_method("java/lang/Thread", "currentThread", "()Ljava/lang/Thread;", &[])?.l()?)
}

fn loader() -> Result<JValue<'static, 'static>> {
    Ok(LOADER.get().ok_or_else(|| Exception::state("libmesos has not been loaded"))?.into())
}

/// Gives the current thread the jar's loader as its context class loader.
pub(crate) fn set_context_loader(env: &mut JNIEnv<'_>) -> Result<()> {
    let thread = current_thread(env)?;
    Ok(env.call_method(thread, "setContextClassLoader", "(Ljava/lang/ClassLoader;)V", &[loader()?])?.v()?)
}

/// Returns the class with a name such as `org/apache/mesos/Log$Entry`.
pub(crate) fn class(env: &mut JNIEnv<'_>, name: &str) -> Result<GlobalRef> {
    if let Some(class) = CLASSES.lock().get(name) {
        return Ok(class.clone());
    }
    let dotted = env.new_string(name.replace('/', "."))?;
    let signature = "(Ljava/lang/String;ZLjava/lang/ClassLoader;)Ljava/lang/Class;";
    let arguments = [(&dotted).into(), false.into(), loader()?];
    let class = env.call_static_method("java/lang/Class", "forName", signature, &arguments)?.l()?;
    let class = env.new_global_ref(class)?;
    CLASSES.lock().insert(name.to_owned(), class.clone());
    Ok(class)
}

pub(crate) fn new_object<'j>(
    env: &mut JNIEnv<'j>,
    name: &str,
    signature: &str,
    arguments: &[JValue<'_, '_>],
) -> Result<JObject<'j>> {
    let class = class(env, name)?;
    Ok(env.new_object(&class, signature, arguments)?)
}

/// Ends the process with status 1, as Mesos does. Returns only if the JVM refuses.
pub(crate) fn halt(env: &mut JNIEnv<'_>, reason: &str) -> Exception {
    eprintln!("libmesos: {reason}");
    let runtime = env.call_static_method("java/lang/Runtime", "getRuntime", "()Ljava/lang/Runtime;", &[]);
    let _ = runtime.and_then(|runtime| env.call_method(runtime.l()?, "halt", "(I)V", &[1.into()]));
    Exception::state(reason)
}

natives! { "MesosNativeLibrary", |env, _|
    fn "_1version" => () -> JObject<'j> {
        let version = [1, 11, 0].map(JValue::Long);
        new_object(env, "org/apache/mesos/MesosNativeLibrary$Version", "(JJJ)V", &version)
    }
}
