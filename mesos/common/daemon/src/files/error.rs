//! Errors of the `/files` endpoints.

use libprocess::http::Response;

/// An error reading or listing a file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FilesError {
    /// The request is invalid, such as a read of a directory.
    #[error("{0}")]
    Invalid(String),
    /// The file does not exist.
    #[error("no such file")]
    NotFound,
    /// The subject is not authorized to read the file.
    #[error("not authorized")]
    Forbidden,
    /// The file could not be read.
    #[error("{0}")]
    Failed(String),
}

impl From<FilesError> for Response {
    fn from(error: FilesError) -> Response {
        match error {
            FilesError::Invalid(text) => Response::bad_request(text),
            FilesError::NotFound => {
                Response::not_found().with_text("No file or directory found at this 'path'")
            }
            FilesError::Forbidden => Response::forbidden("Not authorized to read this 'path'"),
            FilesError::Failed(text) => Response::internal_server_error(text),
        }
    }
}
