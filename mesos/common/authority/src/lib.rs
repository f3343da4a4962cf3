//! A cluster's certificate authority, the policy that it signs, and how members get their certificates.

#![forbid(unsafe_code)]

mod authority;
mod certificates;
mod files;
mod policy;
mod renewal;

pub use authority::{Authority, Ca, CatchUpError, Grants, Member, Replacement, Rotation, Team};
pub use policy::{Ancestor, InstallError, Policy, SignedPolicy};
pub use renewal::{CertificateStatus, Issuer, OwnCertificate};
