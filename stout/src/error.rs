//! Helpers for error chains.

use std::error::Error;

/// Returns the last error in the chain of sources, which is `error` itself if it has no source.
///
/// ```
/// let error = std::io::Error::other("connection refused");
/// assert_eq!(stout::error::root_cause(&error).to_string(), "connection refused");
/// ```
#[must_use]
pub fn root_cause<'a>(mut error: &'a (dyn Error + 'static)) -> &'a (dyn Error + 'static) {
    while let Some(source) = error.source() {
        error = source;
    }
    error
}
