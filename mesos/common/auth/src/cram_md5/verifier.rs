//! Verification of challenge responses.

use std::fmt::Debug;

use libprocess::Future;

use crate::Credentials;
use crate::Reloading;
use crate::crypto;

/// Verifies responses to challenges. Implemented by [`Credentials`] and by modules.
pub trait Verifier: Debug + Send + Sync {
    /// Resolves to whether `digest` matches the challenge and the principal's secret. Fails if it cannot be
    /// verified.
    fn verify(&self, principal: &str, challenge: &str, digest: &str) -> Future<bool>;
}

impl Verifier for Credentials {
    fn verify(&self, principal: &str, challenge: &str, digest: &str) -> Future<bool> {
        let secret = self.secret(principal);
        // Compute a digest even for an unknown principal, so that timing does not reveal which principals
        // exist.
        let is_same = super::digest(secret.unwrap_or("unknown"), challenge.as_bytes())
            .is_ok_and(|expected| crypto::equal(expected, digest));
        Future::ready(secret.is_some() && is_same)
    }
}

impl<V: Verifier> Verifier for Reloading<V> {
    fn verify(&self, principal: &str, challenge: &str, digest: &str) -> Future<bool> {
        self.get().verify(principal, challenge, digest)
    }
}
