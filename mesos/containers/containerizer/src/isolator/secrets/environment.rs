//! `environment_secret`: environment variables whose values are secrets.

use mesos_api::v1::environment::variable;

use super::resolve;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

struct EnvironmentSecret;

pub(crate) fn create(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(EnvironmentSecret))
}

impl Isolator for EnvironmentSecret {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let variables =
            launch.config.command.environment.iter().flat_map(|environment| &environment.variables);
        for variable in variables.filter(|variable| variable.r#type() == variable::Type::Secret) {
            let failed = |problem: &dyn std::fmt::Display| format!("variable '{}': {problem}", variable.name);
            let secret = variable.secret.as_ref().ok_or_else(|| failed(&"'secret' is required"))?;
            let value = resolve(secret).map_err(|problem| failed(&problem))?;
            let value = String::from_utf8(value).map_err(|_| failed(&"the secret is not valid UTF-8"))?;
            info.environment.insert(variable.name.clone(), value);
        }
        Ok(())
    }
}
