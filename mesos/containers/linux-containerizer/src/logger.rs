//! Support for container logger modules, which receive container output.

use std::path::PathBuf;
use std::sync::Arc;

use mesos_modules::wire::PrepareLoggerRequest;
use mesos_modules::{ContainerLogger, Extension, Request};
use serde::{Deserialize, Serialize};

use crate::ContainerConfig;
use crate::isolator::module::{describe_container, wait};
use crate::isolator::{BoxError, Subject};

/// The host sockets that receive a copy of a container's output.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Copies {
    pub(crate) stdout: Option<PathBuf>,
    pub(crate) stderr: Option<PathBuf>,
}

/// Asks the module where to send the output of a container that is about to be launched.
pub(crate) fn copies(
    logger: &Extension<dyn ContainerLogger>,
    subject: &Subject,
    config: &ContainerConfig,
) -> Result<Copies, BoxError> {
    let request = PrepareLoggerRequest {
        container: describe_container(subject),
        command: Some(config.command.clone()),
        info: config.container.clone(),
    };
    let service = Arc::clone(&logger.service);
    let response = wait(async move { service.prepare_logger(Request::new(request)).await })?;
    let response = logger.apply_failure_policy(response)?;
    let socket = |path: String| {
        let path = Some(PathBuf::from(path)).filter(|path| !path.is_empty());
        match path {
            Some(path) if path.is_relative() => Err(format!(
                "module '{}' returned the relative socket path {}: expected an absolute path",
                logger.module,
                path.display()
            )),
            path => Ok(path),
        }
    };
    Ok(Copies { stdout: socket(response.stdout_socket)?, stderr: socket(response.stderr_socket)? })
}
