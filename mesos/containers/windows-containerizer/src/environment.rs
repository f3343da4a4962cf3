//! The environment of a container.

use std::ffi::OsString;
use std::path::Path;

use mesos_api::v1::environment::variable::Type;
use mesos_containerizer_api::{ContainerConfig, secrets};

/// Variables in order of increasing precedence. Their names are case-insensitive.
pub(crate) type Environment = Vec<(OsString, OsString)>;

/// The agent's variables that every container gets. Programs cannot even open a socket without `SystemRoot`.
const SYSTEM: [&str; 29] = [
    "ALLUSERSPROFILE",
    "APPDATA",
    "CommonProgramFiles",
    "CommonProgramFiles(x86)",
    "CommonProgramW6432",
    "COMPUTERNAME",
    "ComSpec",
    "HOMEDRIVE",
    "HOMEPATH",
    "LOCALAPPDATA",
    "NUMBER_OF_PROCESSORS",
    "OS",
    "Path",
    "PATHEXT",
    "PROCESSOR_ARCHITECTURE",
    "ProgramData",
    "ProgramFiles",
    "ProgramFiles(x86)",
    "ProgramW6432",
    "PSModulePath",
    "PUBLIC",
    "SystemDrive",
    "SystemRoot",
    "TEMP",
    "TMP",
    "USERDOMAIN",
    "USERNAME",
    "USERPROFILE",
    "windir",
];

pub(crate) fn system() -> Environment {
    SYSTEM.iter().filter_map(|name| Some((name.into(), std::env::var_os(name)?))).collect()
}

/// Adds the container's variables to `base`.
pub(crate) fn build(
    mut base: Environment,
    config: &ContainerConfig,
    sandbox: &Path,
) -> Result<Environment, String> {
    base.extend(config.environment.iter().map(|(name, value)| (name.into(), value.into())));
    base.push(("MESOS_SANDBOX".into(), sandbox.into()));
    for variable in config.command.environment.iter().flat_map(|environment| &environment.variables) {
        let name = &variable.name;
        let value = match variable.r#type() {
            Type::Secret => secrets::resolve_variable(variable)?,
            _ => variable.value().to_owned(),
        };
        if name.is_empty() || name.contains(['=', '\0']) || value.contains('\0') {
            return Err(format!("invalid name or value for environment variable '{}'", name.escape_debug()));
        }
        base.push((name.into(), value.into()));
    }
    Ok(base)
}
