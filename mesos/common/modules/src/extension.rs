//! One extension, and what it means when it does not answer.

use std::fmt;
use std::sync::Arc;

use tonic::{Code, Response, Status};
use tracing::warn;

/// What becomes of a question that a module does not answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnFailure {
    /// All goes on as if the module was not there.
    Open,
    /// What it was asked about does not happen.
    Closed,
}

/// An extension of one kind, here or elsewhere.
pub struct Extension<T: ?Sized> {
    /// What errors call it.
    pub module: String,
    /// What becomes of a question that it does not answer.
    pub on_failure: OnFailure,
    /// Who answers.
    pub service: Arc<T>,
}

impl<T: ?Sized> Extension<T> {
    /// What an answer means: the call may be one that the module does not have, or one that it may miss.
    ///
    /// # Errors
    ///
    /// The module had to answer, and did not, or it has said no.
    pub fn settle<A: Default>(&self, answer: Result<Response<A>, Status>) -> Result<A, String> {
        match answer {
            Ok(answer) => Ok(answer.into_inner()),
            Err(status) if status.code() == Code::Unimplemented => Ok(A::default()),
            Err(status) if self.on_failure == OnFailure::Open => {
                warn!(
                    module = self.module,
                    reason = status.message(),
                    "going on without the answer of a module"
                );
                Ok(A::default())
            }
            Err(status) => Err(format!("module '{}' did not agree: {}", self.module, status.message())),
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
