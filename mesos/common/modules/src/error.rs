//! Errors from loading modules.

use crate::remote::STARTUP_TIMEOUT;

/// An error from loading an extension.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ModuleError {
    /// The module list could not be read or parsed.
    #[error("{0}")]
    Catalogue(String),
    /// A flag names a module that `--modules` does not list.
    #[error("unknown module '{name}': --modules lists {}", if .known.is_empty() { "none" } else { .known })]
    Unknown {
        /// The requested module name.
        name: String,
        /// The names of the listed modules.
        known: String,
    },
    /// The module is a native library built for the C++ daemons.
    #[error(
        "module '{name}' requires a native library, which is not supported; use a built-in module ({built_in}), \
         or a gRPC module with the 'endpoint' or 'command' parameter"
    )]
    Native {
        /// The module.
        name: String,
        /// The names of the built-in modules.
        built_in: String,
    },
    /// A module parameter is missing or invalid.
    #[error("invalid parameter '{parameter}' for module '{module}': {reason}")]
    Parameter {
        /// The module.
        module: String,
        /// The parameter.
        parameter: String,
        /// The reason that the parameter was rejected.
        reason: String,
    },
    /// A built-in module does not implement the required service.
    #[error("module '{name}' does not implement {service}")]
    Kind {
        /// The module.
        name: String,
        /// The required service.
        service: &'static str,
    },
    /// The module's program could not be started.
    #[error("failed to start module '{module}': {reason}")]
    Start {
        /// The module.
        module: String,
        /// The operating system error.
        reason: String,
    },
    /// The module's program exited before it responded to `GetInfo`.
    #[error("module '{module}' exited at startup ({status}); {}", describe_output(.stderr))]
    Exited {
        /// The module.
        module: String,
        /// The exit status.
        status: String,
        /// The last lines of its standard error.
        stderr: Vec<String>,
    },
    /// The module did not respond to `GetInfo` at startup.
    #[error(
        "module '{module}' did not respond within {}: {reason}",
        stout::duration::format(STARTUP_TIMEOUT)
    )]
    Silent {
        /// The module.
        module: String,
        /// The error that the call returned.
        reason: String,
    },
    /// A remote module does not implement the required service.
    #[error("module '{module}' does not implement {service}; it implements: {has}")]
    Service {
        /// The module.
        module: String,
        /// The required service.
        service: &'static str,
        /// The services that the module implements.
        has: String,
    },
}

fn describe_output(lines: &[String]) -> String {
    match lines {
        [] => "it wrote nothing to standard error".to_owned(),
        lines => format!("its standard error ends with: {}", lines.join(" | ")),
    }
}
