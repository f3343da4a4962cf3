//! The key that all masters share, and nobody else in the cluster has.

use std::path::Path;
use std::{fmt, io};

use openssl::symm::{Cipher, decrypt_aead, encrypt_aead};

use crate::Bundle;

const FILE_BYTES_MAX: u64 = 4096;
const NONCE_BYTES: usize = 12;
const TAG_BYTES: usize = 16;

/// Encrypts stored secrets and the key of the masters' intermediate CA with AES-256-GCM.
#[derive(Clone)]
pub struct MastersKey([u8; 32]);

impl MastersKey {
    /// Reads the key in the directory of a master or an authority.
    ///
    /// # Errors
    ///
    /// Fails if the file is missing or unreadable.
    pub fn read(directory: &Path) -> io::Result<Self> {
        let text =
            stout::fs::read_text(directory.join(Bundle::MASTERS_KEY), FILE_BYTES_MAX).map_err(|error| {
                io::Error::other(format!(
                    "{error}; run 'mesos security sync', and copy each master's directory once"
                ))
            })?;
        Ok(Self(openssl::sha::sha256(text.trim().as_bytes())))
    }

    /// Encrypts a value, and binds it to `context`, such as its name.
    ///
    /// # Errors
    ///
    /// Fails if the system provides no random numbers.
    pub fn encrypt(&self, context: &str, value: &[u8]) -> io::Result<Vec<u8>> {
        let mut nonce = [0; NONCE_BYTES];
        openssl::rand::rand_bytes(&mut nonce)?;
        let mut tag = [0; TAG_BYTES];
        let data =
            encrypt_aead(Cipher::aes_256_gcm(), &self.0, Some(&nonce), context.as_bytes(), value, &mut tag)?;
        Ok([&nonce[..], &tag, &data].concat())
    }

    /// Decrypts the output of [`encrypt`](Self::encrypt).
    ///
    /// # Errors
    ///
    /// Fails if the key or the context is different, or the data has changed.
    pub fn decrypt(&self, context: &str, encrypted: &[u8]) -> io::Result<Vec<u8>> {
        let invalid =
            || io::Error::other(format!("the value was not encrypted with this {}", Bundle::MASTERS_KEY));
        let (nonce, rest) = encrypted.split_at_checked(NONCE_BYTES).ok_or_else(invalid)?;
        let (tag, data) = rest.split_at_checked(TAG_BYTES).ok_or_else(invalid)?;
        decrypt_aead(Cipher::aes_256_gcm(), &self.0, Some(nonce), context.as_bytes(), data, tag)
            .map_err(|_| invalid())
    }
}

/// Omits the key.
impl fmt::Debug for MastersKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MastersKey").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_is_bound_to_its_key_and_context() {
        let key = MastersKey([1; 32]);
        let encrypted = key.encrypt("web/db", b"hunter2").unwrap();
        assert_eq!(key.decrypt("web/db", &encrypted).unwrap(), b"hunter2");
        assert!(!encrypted.windows(7).any(|part| part == b"hunter2"));
        assert!(key.decrypt("data/db", &encrypted).is_err());
        assert!(MastersKey([2; 32]).decrypt("web/db", &encrypted).is_err());
        assert!((0..encrypted.len()).all(|length| key.decrypt("web/db", &encrypted[..length]).is_err()));
    }
}
