//! The parts of a task's options that both bundled executors apply.

use libprocess::http::header::{HeaderName, HeaderValue};
use mesos_api::v1::TaskInfo;
use mesos_checks::{Checks, CommandRunner, HttpRequest};
use mesos_task_options::{HttpOptions, InvalidOptions, TaskOptions};

/// Why a task's options cannot be applied.
#[derive(Debug, thiserror::Error)]
pub(crate) enum OptionsError {
    #[error(transparent)]
    Invalid(#[from] InvalidOptions),
    #[error("The header '{}' of a check is invalid", .0.escape_debug())]
    Header(String),
    #[error("Only one task of a default executor can have the option 'group'")]
    MisplacedGroup,
    #[error("The option 'group' must list each other task of the group once")]
    Members,
}

/// The requests of a task's HTTP checks.
#[derive(Default)]
pub(crate) struct Requests {
    check: HttpRequest,
    health_check: HttpRequest,
}

impl Requests {
    pub(crate) fn of(options: &TaskOptions) -> Result<Self, OptionsError> {
        Ok(Self { check: request(&options.check)?, health_check: request(&options.health_check)? })
    }

    /// Returns those of a task that is not in a group.
    pub(crate) fn of_single_task(task: &TaskInfo) -> Result<Self, OptionsError> {
        let options = TaskOptions::of(task)?.unwrap_or_default();
        if options.group.is_some() { Err(OptionsError::MisplacedGroup) } else { Self::of(&options) }
    }

    pub(crate) fn checks(&self, task: &TaskInfo, runner: impl CommandRunner) -> Checks {
        Checks::new(task.check.as_ref(), task.health_check.as_ref(), runner)
            .with_requests(&self.check, &self.health_check)
    }
}

fn request(options: &HttpOptions) -> Result<HttpRequest, OptionsError> {
    let mut request = HttpRequest::default();
    request.https = options.https;
    for (name, value) in &options.headers {
        let header = HeaderName::try_from(name).ok().zip(HeaderValue::try_from(value).ok());
        let (name, value) = header.ok_or_else(|| OptionsError::Header(name.clone()))?;
        request.headers.insert(name, value);
    }
    Ok(request)
}
