//! A single extension and its failure policy.

use std::fmt;
use std::sync::Arc;

use tonic::{Code, Response, Status};
use tracing::warn;

/// The policy for a module call that fails or times out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnFailure {
    /// Fail open: continue as if the module were not configured.
    Open,
    /// Fail closed: the operation that required the call fails.
    Closed,
}

/// A call to a module that has not succeeded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("call to module '{module}' failed: {message}")]
pub struct CallError {
    module: String,
    code: Code,
    message: String,
}

impl CallError {
    /// Describes the status that a call to a module has returned.
    pub fn new(module: &str, status: &Status) -> Self {
        Self { module: module.to_owned(), code: status.code(), message: status.message().to_owned() }
    }

    /// Returns whether the module has decided to reject the request. Otherwise it was unavailable, timed out or had
    /// an internal error.
    #[must_use]
    pub fn is_rejection(&self) -> bool {
        !matches!(
            self.code,
            Code::Unavailable
                | Code::DeadlineExceeded
                | Code::Cancelled
                | Code::Unknown
                | Code::Internal
                | Code::DataLoss
        )
    }
}

/// An extension that implements one service, either in process or over gRPC.
pub struct Extension<T: ?Sized> {
    /// The module name, used in error messages.
    pub module: String,
    /// The policy for failed calls.
    pub on_failure: OnFailure,
    /// The service implementation.
    pub service: Arc<T>,
}

impl<T: ?Sized> Extension<T> {
    /// Applies the failure policy to the result of a call. Returns the default response if the module does
    /// not implement the method, or if the call failed and the module fails open.
    ///
    /// # Errors
    ///
    /// Fails if the call failed or was rejected and the module fails closed.
    pub fn apply_failure_policy<A: Default>(&self, result: Result<Response<A>, Status>) -> Result<A, String> {
        self.with_failure_policy(result).map_err(|error| error.to_string())
    }

    pub(crate) fn with_failure_policy<A: Default>(
        &self,
        result: Result<Response<A>, Status>,
    ) -> Result<A, CallError> {
        match result {
            Ok(response) => Ok(response.into_inner()),
            Err(status) if status.code() == Code::Unimplemented => Ok(A::default()),
            Err(status) if self.on_failure == OnFailure::Open => {
                warn!(
                    module = self.module,
                    reason = status.message(),
                    "module call failed; continuing because on_failure is 'open'"
                );
                Ok(A::default())
            }
            Err(status) => Err(CallError::new(&self.module, &status)),
        }
    }
}

impl<T: ?Sized> Clone for Extension<T> {
    fn clone(&self) -> Self {
        let (module, service) = (self.module.clone(), Arc::clone(&self.service));
        Self { module, on_failure: self.on_failure, service }
    }
}

impl<T: ?Sized> fmt::Debug for Extension<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Extension({})", self.module)
    }
}
