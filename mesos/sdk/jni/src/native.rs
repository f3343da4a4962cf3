//! The entry of a native method, where errors and panics become Java exceptions.

use std::fmt::Display;
use std::panic::{AssertUnwindSafe, catch_unwind};

use jni::errors::Error;
use jni::objects::JThrowable;
use jni::{Env, EnvUnowned, Outcome};

use crate::members;

pub(crate) type Result<T> = std::result::Result<T, Exception>;

/// An exception to throw, unless another one is pending.
#[derive(Debug)]
pub(crate) struct Exception {
    class: &'static str,
    message: String,
}

impl Exception {
    pub(crate) fn new(class: &'static str, message: impl Display) -> Self {
        Self { class, message: message.to_string() }
    }

    pub(crate) fn argument(message: impl Display) -> Self {
        Self::new("java/lang/IllegalArgumentException", message)
    }

    pub(crate) fn state(message: impl Display) -> Self {
        Self::new("java/lang/IllegalStateException", message)
    }

    pub(crate) fn timeout(operation: &str) -> Self {
        Self::new("java/util/concurrent/TimeoutException", format!("Timed out waiting for {operation}"))
    }

    fn throw(self, env: &mut Env<'_>) -> Result<()> {
        if env.exception_check() {
            return Ok(());
        }
        let message = env.new_string(self.message)?;
        let exception = members::new_object(env, self.class, "(Ljava/lang/String;)V", &[(&message).into()])?;
        let exception = env.cast_local::<JThrowable<'_>>(exception)?;
        match env.throw(exception) {
            Ok(()) | Err(Error::JavaException) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }
}

impl From<Error> for Exception {
    fn from(error: Error) -> Self {
        match error {
            Error::NullPtr(_) => Self::new("java/lang/NullPointerException", "a required argument is null"),
            error => Self::state(error),
        }
    }
}

/// Runs `body`. If it fails or panics, leaves an exception pending and returns `None`.
pub(crate) fn guard<'j, T>(env: &mut Env<'j>, body: impl FnOnce(&mut Env<'j>) -> Result<T>) -> Option<T> {
    let result = catch_unwind(AssertUnwindSafe(|| body(env)));
    let result =
        result.unwrap_or_else(|_| Err(Exception::state("libmesos panicked; see its standard error")));
    // If throwing fails, the JVM has raised an exception of its own.
    result.map_err(|exception| exception.throw(env)).ok()
}

/// Runs the body of a native method under [`guard`]. Java ignores the default value that a failure returns.
pub(crate) fn enter<'j, T: Default>(
    mut env: EnvUnowned<'j>,
    body: impl FnOnce(&mut Env<'j>) -> Result<T>,
) -> T {
    match env.with_env(|env| Ok::<_, Error>(guard(env, body))).into_outcome() {
        Outcome::Ok(Some(value)) => value,
        _ => T::default(),
    }
}

/// Exports native methods of a class in `org.apache.mesos`. Names are in JNI's escaped form, and an overloaded
/// method has its argument types after two underscores. Each body returns a [`Result`].
macro_rules! natives {
    ($class:expr, |$env:pat_param, $this:pat_param| $(
        fn $method:expr => ($($argument:ident: $type:ty),*) $(-> $output:ty)? $body:block
    )*) => {$(
        const _: () = {
            // SAFETY: only the JVM looks up symbols with this prefix, and the signature is that of the Java method.
            #[unsafe(export_name = concat!("Java_org_apache_mesos_", $class, "_", $method))]
            extern "system" fn method<'j>(
                env: jni::EnvUnowned<'j>,
                this: jni::objects::JObject<'j>,
                $($argument: $type),*
            ) $(-> $output)? {
                let $this = &this;
                $crate::native::enter(env, |$env| $body)
            }
        };
    )*};
}
pub(crate) use natives;
