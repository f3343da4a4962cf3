use std::fmt;

/// The 16-byte identifier of a status update, chosen by its sender.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Uuid(pub [u8; 16]);

/// The error for a UUID that is not 16 bytes long.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a 16-byte UUID, got {found} bytes")]
pub struct InvalidUuid {
    /// The actual number of bytes.
    pub found: usize,
}

impl Uuid {
    /// Parses the UUID in a protobuf `bytes` field.
    ///
    /// # Errors
    ///
    /// Fails unless there are exactly 16 bytes.
    pub fn from_slice(bytes: &[u8]) -> Result<Self, InvalidUuid> {
        bytes.try_into().map(Uuid).map_err(|_| InvalidUuid { found: bytes.len() })
    }

    /// Returns the bytes for a protobuf `bytes` field.
    pub fn to_vec(self) -> Vec<u8> {
        self.0.to_vec()
    }
}

impl fmt::Display for Uuid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, byte) in self.0.iter().enumerate() {
            if matches!(at, 4 | 6 | 8 | 10) {
                f.write_str("-")?;
            }
            write!(f, "{byte:02x}")?;
        }
        Ok(())
    }
}

impl fmt::Debug for Uuid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn displays_in_the_standard_hyphenated_format() {
        let uuid = Uuid([0x01, 0x23, 0x45, 0x67, 0x89, 0xab, 0xcd, 0xef, 0, 1, 2, 3, 4, 5, 6, 7]);
        assert_eq!(uuid.to_string(), "01234567-89ab-cdef-0001-020304050607");
    }

    #[test]
    fn other_lengths_are_rejected() {
        assert_eq!(Uuid::from_slice(&[0; 15]), Err(InvalidUuid { found: 15 }));
        assert_eq!(Uuid::from_slice(&[3; 16]), Ok(Uuid([3; 16])));
    }
}
