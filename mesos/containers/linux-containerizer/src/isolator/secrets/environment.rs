//! `environment_secret`: environment variables whose values are secrets.

use mesos_api::v1::environment::variable;
use mesos_containerizer_api::secrets::resolve_variable;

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
            info.environment.insert(variable.name.clone(), resolve_variable(variable)?);
        }
        Ok(())
    }
}
