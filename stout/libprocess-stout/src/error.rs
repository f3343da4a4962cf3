//! Helpers for error chains.

use std::error::Error;

/// Formats an error and its sources on one line. A source that the text already includes is not repeated.
///
/// ```
/// use std::{error::Error, fmt, io};
///
/// #[derive(Debug)]
/// struct ConnectError(io::Error);
/// # impl fmt::Display for ConnectError {
/// #     fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
/// #         formatter.write_str("failed to connect")
/// #     }
/// # }
///
/// impl Error for ConnectError {
///     fn source(&self) -> Option<&(dyn Error + 'static)> {
///         Some(&self.0)
///     }
/// }
///
/// let error = ConnectError(io::Error::other("connection refused"));
/// assert_eq!(libprocess_stout::error::chain(&error), "failed to connect: connection refused");
/// ```
#[must_use]
pub fn chain(error: &dyn Error) -> String {
    let mut text = error.to_string();
    for cause in std::iter::successors(error.source(), |&cause| cause.source()).map(ToString::to_string) {
        if !text.contains(&cause) {
            text = format!("{text}: {cause}");
        }
    }
    text
}

/// Returns the last error in the chain of sources, which is `error` itself if it has no source.
///
/// ```
/// let error = std::io::Error::other("connection refused");
/// assert_eq!(libprocess_stout::error::root_cause(&error).to_string(), "connection refused");
/// ```
#[must_use]
pub fn root_cause<'a>(mut error: &'a (dyn Error + 'static)) -> &'a (dyn Error + 'static) {
    while let Some(source) = error.source() {
        error = source;
    }
    error
}
