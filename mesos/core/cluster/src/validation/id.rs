//! Validation of IDs, which are used as directory names.

use super::ValidationResult;

/// The maximum ID length in bytes, which is the limit for a file name.
pub const ID_LENGTH_MAX: usize = 255;

/// Validates an ID.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn id(id: &str) -> ValidationResult {
    if id.is_empty() {
        return Err("ID must not be empty".to_owned());
    }
    if id.len() > ID_LENGTH_MAX {
        return Err(format!("ID must not be greater than {ID_LENGTH_MAX} characters"));
    }
    if id == "." || id == ".." {
        return Err(format!("'{id}' is disallowed"));
    }
    // Branch-free, so that the compiler can vectorize the check.
    let is_invalid = |byte: u8| byte.is_ascii_control() | (byte == b'/') | (byte == b'\\');
    if id.bytes().fold(false, |found, byte| found | is_invalid(byte)) {
        return Err(format!("'{id}' contains invalid characters"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_file_names_are_accepted() {
        for name in ["a", "a.b", "...", "task-1 of 2", "ünï", &"x".repeat(255)] {
            assert_eq!(id(name), Ok(()), "{name}");
        }
    }

    #[test]
    fn error_describes_the_violated_rule() {
        for (name, error) in [
            ("", "ID must not be empty"),
            (".", "'.' is disallowed"),
            ("..", "'..' is disallowed"),
            ("a/b", "'a/b' contains invalid characters"),
            ("a\\b", "'a\\b' contains invalid characters"),
            ("a\nb", "'a\nb' contains invalid characters"),
            ("a\x7f", "'a\x7f' contains invalid characters"),
            (&"x".repeat(256), "ID must not be greater than 255 characters"),
        ] {
            assert_eq!(id(name), Err(error.to_owned()));
        }
    }
}
