//! A cluster's certificate authority, the policy that it signs, and how members get their certificates.
//!
//! An [`Authority`] is a directory. It either issues a key and a certificate that the operator copies to a member, or
//! makes a [`Token`], with which an [`Applicant`] asks the master that [holds](Holder) it to certify a key of its own.

#![forbid(unsafe_code)]

mod applicant;
mod application;
mod authority;
mod certificates;
mod files;
mod policy;
mod renewal;
mod succession;
mod token;

pub use applicant::{Applicant, JoinError, Joined};
pub use application::{Admission, Application, Cluster, JOIN_PATH, Referral};
pub use authority::{
    AdmissionError, Authority, Ca, CatchUpError, Grants, Holder, Invitation, Member, Origin, Pending,
    Replacement, Rotation, STANDBY_FILE, Standby, Team,
};
pub use policy::{Ancestor, InstallError, Policy, SignedPolicy};
pub use renewal::{CertificateStatus, Issuer, OwnCertificate};
pub use token::{Kind, Token, TokenError};
