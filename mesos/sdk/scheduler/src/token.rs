//! Bearer tokens.

use std::fmt;
use std::path::PathBuf;

use libprocess::http::header::HeaderValue;

const FILE_BYTES_MAX: u64 = 64 << 10;

/// A bearer token, such as one from an OpenID Connect provider.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Token {
    /// The token itself.
    Text(String),
    /// A file with the token. It is read for each request, so that another program can renew it.
    File(PathBuf),
}

impl Token {
    /// Returns the value of the `Authorization` header.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable, or the token is empty or has characters that no token has.
    pub fn authorization(&self) -> Result<HeaderValue, String> {
        let text = match self {
            Self::Text(text) => text.clone(),
            Self::File(path) => {
                stout::fs::read_text(path, FILE_BYTES_MAX).map_err(|error| error.to_string())?
            }
        };
        let token = text.trim();
        if let (Self::File(path), "") = (self, token) {
            return Err(format!("the token file {} is empty", path.display()));
        }
        let is_valid = !token.is_empty() && token.bytes().all(|byte| byte.is_ascii_graphic());
        let value = HeaderValue::from_str(&format!("Bearer {token}")).ok().filter(|_| is_valid);
        let mut value = value.ok_or("the token must be one word of ASCII characters")?;
        value.set_sensitive(true);
        Ok(value)
    }
}

/// Omits the token.
impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(_) => f.debug_tuple("Text").finish_non_exhaustive(),
            Self::File(path) => f.debug_tuple("File").field(path).finish(),
        }
    }
}
