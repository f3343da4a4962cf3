//! Resource errors.

/// An error from validating resources or applying an operation to them.
///
/// Schedulers and operators see these messages, so each names the rule that was violated.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ResourceError {
    /// The text is neither `name(role):value;...` nor a JSON array of resources.
    #[error("{0}")]
    Syntax(String),
    /// A resource violates a validation rule.
    #[error("{0}")]
    Invalid(String),
    /// An operation or a subtraction needs resources that are not present.
    #[error("{have} does not contain {want}")]
    NotContained {
        /// The available resources.
        have: String,
        /// The required resources.
        want: String,
    },
    /// A shared volume cannot be destroyed while another copy of it is in use.
    #[error("Persistent volume {volume} cannot be removed due to additional shared copies")]
    SharedCopies {
        /// The volume.
        volume: String,
    },
    /// The operation does not convert resources, or its type is unknown or does not match its content.
    #[error("{0}")]
    Operation(String),
    /// A resource with multiple reservations cannot be converted to the pre-refinement format.
    #[error("Cannot downgrade resources containing refined reservations")]
    Refined,
}

impl ResourceError {
    pub(crate) fn syntax(text: impl Into<String>) -> Self {
        Self::Syntax(text.into())
    }

    pub(crate) fn invalid(text: impl Into<String>) -> Self {
        Self::Invalid(text.into())
    }
}
