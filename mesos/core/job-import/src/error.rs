//! The reasons to reject an input.

/// An input that cannot be converted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The input exceeds [`INPUT_BYTES_MAX`](crate::INPUT_BYTES_MAX).
    #[error("the input is larger than 16 MB; import it in parts")]
    TooLarge,
    /// The input has more jobs than a job server holds.
    #[error("the input has more than 10,000 jobs, which is the limit of a job server")]
    TooManyJobs,
    /// The input is not JSON.
    #[error("invalid JSON at line {line}, column {column}: {problem}")]
    Syntax {
        /// The line, from 1.
        line: usize,
        /// The column, from 1.
        column: usize,
        /// What the parser found.
        problem: String,
    },
    /// A field is missing, or has the wrong type or range.
    #[error("invalid {field}: expected {expected}")]
    Invalid {
        /// The JSON path from the root of the input.
        field: String,
        /// What the field must hold.
        expected: &'static str,
    },
}

impl Error {
    pub(crate) fn syntax(error: serde_json::Error) -> Self {
        let message = error.to_string();
        let problem = message.split(" at line ").next().unwrap_or_default().to_owned();
        Self::Syntax { line: error.line(), column: error.column(), problem }
    }
}
