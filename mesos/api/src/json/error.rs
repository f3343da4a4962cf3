//! JSON decoding errors.

use std::borrow::Cow;

/// An error from decoding a message from JSON.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum JsonError {
    /// The text is not JSON.
    #[error("malformed JSON at byte {offset}: {problem}")]
    Syntax {
        /// The byte offset of the error.
        offset: usize,
        /// A description of the syntax error.
        problem: &'static str,
    },
    /// The text is valid JSON but not an object.
    #[error("expected a JSON object, found {found}")]
    NotAnObject {
        /// The type of the JSON value.
        found: &'static str,
    },
    /// A value is invalid for its field.
    #[error("field '{path}': {problem}")]
    Field {
        /// The field's path from the root message, such as `tasks[2].name`.
        path: String,
        /// The reason why the value is invalid.
        problem: Cow<'static, str>,
    },
    /// A required field is not set.
    #[error("missing required field '{path}'")]
    Missing {
        /// The field's path from the root message, such as `framework_info.user`.
        path: String,
    },
}

/// A boxed [`JsonError`], which keeps results small on the success path.
pub(crate) type Failure = Box<JsonError>;

impl JsonError {
    pub(crate) fn field(problem: impl Into<Cow<'static, str>>) -> Failure {
        Box::new(Self::Field { path: String::new(), problem: problem.into() })
    }

    pub(crate) fn missing(field: &str) -> Failure {
        Box::new(Self::Missing { path: field.to_owned() })
    }

    /// Prepends the name of the enclosing field, or an index such as `[3]`, to the path.
    pub(crate) fn within(mut self: Box<Self>, outer: &str) -> Failure {
        if let Self::Field { path, .. } | Self::Missing { path } = &mut *self {
            crate::path::prepend(path, outer);
        }
        self
    }
}
