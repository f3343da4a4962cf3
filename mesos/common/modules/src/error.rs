//! Why there is no module.

use crate::remote::START_MAX;

/// Why an extension cannot be had.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ModuleError {
    /// `--modules` cannot be read.
    #[error("{0}")]
    Catalogue(String),
    /// A flag names a module that `--modules` does not list.
    #[error("there is no module '{name}': --modules lists {}", if .known.is_empty() { "none" } else { .known })]
    Unknown {
        /// The name.
        name: String,
        /// Those that there are.
        known: String,
    },
    /// A module is a library for the C++ daemons.
    #[error(
        "module '{name}' is of a native library, which cannot be loaded; built in are {built_in}, and one that \
         speaks gRPC has the parameter 'endpoint' or 'command'"
    )]
    Native {
        /// The module.
        name: String,
        /// What there is without a library.
        built_in: String,
    },
    /// A parameter of a module makes no sense.
    #[error("parameter '{parameter}' of module '{module}': {reason}")]
    Parameter {
        /// The module.
        module: String,
        /// The parameter.
        parameter: String,
        /// What is wrong with it.
        reason: String,
    },
    /// A built-in module is for something else.
    #[error("module '{name}' is no {service}")]
    Kind {
        /// The module.
        name: String,
        /// What it was wanted for.
        service: &'static str,
    },
    /// The program of a module cannot be started.
    #[error("module '{module}' cannot be started: {reason}")]
    Start {
        /// The module.
        module: String,
        /// What the system says.
        reason: String,
    },
    /// A module does not say who it is.
    #[error("module '{module}' did not answer within {}: {reason}", stout::duration::format(START_MAX))]
    Silent {
        /// The module.
        module: String,
        /// What came instead of an answer.
        reason: String,
    },
    /// A module is for something else.
    #[error("module '{module}' has no service {service}, but {has}")]
    Service {
        /// The module.
        module: String,
        /// What it was wanted for.
        service: &'static str,
        /// What it has.
        has: String,
    },
}
