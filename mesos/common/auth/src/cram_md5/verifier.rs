//! Who knows the secrets.

use std::fmt::Debug;

use libprocess::Future;

use crate::Credentials;

/// Says whether a challenge was answered right: a file of [`Credentials`] does, or a module.
pub trait Verifier: Debug + Send + Sync {
    /// Whether `digest` is that of the challenge and the principal's secret. The future fails if that cannot be found out.
    fn verify(&self, principal: &str, challenge: &str, digest: &str) -> Future<bool>;
}

impl Verifier for Credentials {
    fn verify(&self, principal: &str, challenge: &str, digest: &str) -> Future<bool> {
        let secret = self.secret(principal);
        // An unknown name takes as long as a wrong secret.
        let is_same =
            super::digest(secret.unwrap_or("unknown"), challenge.as_bytes()).is_ok_and(|expected| {
                expected.len() == digest.len() && openssl::memcmp::eq(expected.as_bytes(), digest.as_bytes())
            });
        Future::ready(secret.is_some() && is_same)
    }
}
