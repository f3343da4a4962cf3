//! Thin wrappers of OpenSSL for secrets in text form.

use openssl::error::ErrorStack;
use openssl::hash::MessageDigest;
use openssl::pkey::PKey;
use openssl::sign::Signer;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns 256 random bits in hexadecimal.
///
/// # Errors
///
/// Fails if the system provides no random numbers.
pub fn random_secret() -> Result<String, ErrorStack> {
    let mut bytes = [0; 32];
    openssl::rand::rand_bytes(&mut bytes)?;
    Ok(hex(&bytes))
}

/// Returns the SHA-256 hash in hexadecimal.
#[must_use]
pub fn sha256(bytes: &[u8]) -> String {
    hex(&openssl::sha::sha256(bytes))
}

pub(crate) fn hmac(digest: MessageDigest, key: &str, message: &[u8]) -> Result<String, ErrorStack> {
    let key = PKey::hmac(key.as_bytes())?;
    Ok(hex(&Signer::new(digest, &key)?.sign_oneshot_to_vec(message)?))
}

/// Compares in a time that depends only on the lengths.
pub fn equal(one: impl AsRef<[u8]>, other: impl AsRef<[u8]>) -> bool {
    one.as_ref().len() == other.as_ref().len() && openssl::memcmp::eq(one.as_ref(), other.as_ref())
}
