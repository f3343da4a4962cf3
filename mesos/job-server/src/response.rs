//! The API's responses. Each error has a code in a header, and a text for people in the body.

use libprocess::http::{Request, Response};
use mesos_daemon::requests;
use mesos_job_api::ErrorCode;
use mesos_job_api::spec::Problem;
use mesos_jobs::Error;
use serde::Serialize;

use crate::Rejection;

/// A response, or an error response that ends a handler early.
pub(crate) type Outcome = Result<Response, Response>;

pub(crate) fn error(code: ErrorCode, text: impl Into<String>) -> Response {
    let text = text.into();
    let response = match code {
        ErrorCode::JobNotFound => Response::not_found().with_text(text),
        ErrorCode::Forbidden => Response::forbidden(text),
        ErrorCode::VolumeChange | ErrorCode::InvalidFile | ErrorCode::InvalidRequest => {
            Response::bad_request(text)
        }
        ErrorCode::NoLeader | ErrorCode::DiskFull | ErrorCode::DiskStalled => {
            Response::service_unavailable(text)
        }
        ErrorCode::Interrupted | ErrorCode::Internal => Response::internal_server_error(text),
    };
    response.with_header(ErrorCode::HEADER, code.as_str())
}

pub(crate) fn respond(request: &Request, outcome: Result<impl Serialize, Rejection>) -> Outcome {
    let value = outcome.map_err(|rejection| reject(request, rejection))?;
    let body = serde_json::to_vec(&value).map_err(|cause| error(ErrorCode::Internal, cause.to_string()))?;
    Ok(Response::json(body))
}

pub(crate) fn reject(request: &Request, rejection: Rejection) -> Response {
    match rejection {
        Rejection::Standby(Some(leader)) => {
            Response::temporary_redirect(&format!("//{leader}{}", requests::target(&request.path, request)))
        }
        Rejection::Standby(None) => error(ErrorCode::NoLeader, "No leader elected"),
        Rejection::Stalled(stall) => {
            error(ErrorCode::DiskStalled, format!("the job server cannot store changes, because {stall}"))
        }
        Rejection::Interrupted => error(
            ErrorCode::Interrupted,
            "the leader stopped, and the change may not be stored: check the job's status",
        ),
        Rejection::Invalid(invalid) => {
            let code = match invalid {
                Error::NotFound(_) => ErrorCode::JobNotFound,
                Error::Forbidden { .. } => ErrorCode::Forbidden,
                Error::VolumeChange(_) => ErrorCode::VolumeChange,
                Error::DiskFull(_) => ErrorCode::DiskFull,
                Error::Invalid(_) | Error::LogNotChecked(_) => ErrorCode::InvalidRequest,
                Error::Field(problem) => return invalid_field(&problem),
            };
            error(code, invalid.to_string())
        }
    }
}

fn invalid_field(problem: &Problem) -> Response {
    let response = error(ErrorCode::InvalidFile, problem.to_string());
    let response = response.with_header(ErrorCode::FIELD_HEADER, &problem.field);
    match problem.template_line {
        Some(line) => response.with_header(ErrorCode::TEMPLATE_LINE_HEADER, line.to_string()),
        None => response,
    }
}
