//! A scheduler's settings, from the fields of a Java object and from the environment.

use std::time::Duration;

use jni::Env;
use jni::objects::JObject;
use mesos_api::v1;
use mesos_driver::SchedulerConfig;
use mesos_scheduler::Credential;
use stout::flags::one_of;

use crate::convert::{STRING, collection, field, message, optional_field, string};
use crate::native::{Exception, Result};
use crate::{local, runtime};

stout::flags! {
    /// The `MESOS_*` variables of a scheduler driver.
    struct DriverFlags {
        "Driver" {
            /// Longest delay before the first repeated registration.
            registration_backoff_factor: Option<Duration>,

            /// Longest delay before the first repeated authentication.
            authentication_backoff_factor: Option<Duration>,

            /// Timeout of one authentication attempt.
            #[flag(alias("authentication_timeout_min"))]
            authentication_timeout: Option<Duration>,

            /// Authentication mechanism. C++ modules cannot be loaded.
            #[flag(check(one_of(&["crammd5"])))]
            authenticatee: String = String::from("crammd5"),
        }
    }
}

pub(crate) fn master(env: &mut Env<'_>, this: &JObject<'_>) -> Result<String> {
    local::resolve(field(env, this, "master", STRING, string)?)
}

/// `protos` is the class that contains the object's message types.
pub(crate) fn credential(env: &mut Env<'_>, this: &JObject<'_>, protos: &str) -> Result<Option<Credential>> {
    let Some(value) = optional_field(env, this, "credential", &format!("L{protos}$Credential;")) else {
        return Ok(None);
    };
    let v1::Credential { principal, secret } = message(env, &value.l()?)?;
    Ok(Some(Credential { principal, secret: secret.unwrap_or_default() }))
}

pub(crate) fn read(env: &mut Env<'_>, this: &JObject<'_>, protos: &str) -> Result<SchedulerConfig> {
    let framework = field(env, this, "framework", &format!("L{protos}$FrameworkInfo;"), message)?;
    let mut config = SchedulerConfig::new(master(env, this)?, framework);
    config.credential = credential(env, this, protos)?;
    if let Some(implicit) = optional_field(env, this, "implicitAcknowledgements", "Z") {
        config.implicit_acknowledgements = implicit.z()?;
    }
    if let Some(roles) = optional_field(env, this, "suppressedRoles", "Ljava/util/Collection;") {
        config.suppressed_roles = collection(env, &roles.l()?, string)?;
    }
    let flags: DriverFlags = runtime::variables("MESOS_").map_err(Exception::state)?;
    for (setting, value) in [
        (&mut config.registration_backoff_factor, flags.registration_backoff_factor),
        (&mut config.authentication_backoff_factor, flags.authentication_backoff_factor),
        (&mut config.authentication_timeout, flags.authentication_timeout),
    ] {
        *setting = value.unwrap_or(*setting);
    }
    Ok(config)
}
