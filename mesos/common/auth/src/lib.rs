//! Authorizers and authenticators.
//!
//! Every call to a daemon has a subject and passes the daemon's [`Authorizer`]: the [`LocalAuthorizer`] goes by access
//! control lists. Who the subject is, libprocess' own authenticators find out for requests, beside the
//! [`JwtAuthenticator`], and [`cram_md5`] for drivers and agents.
//!
//! ```
//! use mesos_access::{Action, Object, Subject};
//! use mesos_auth::{Approvers, LocalAuthorizer};
//!
//! # async fn example() -> Result<(), libprocess::FutureError> {
//! let subject = Subject::named("ops");
//! let approvers = Approvers::ask(&LocalAuthorizer::default(), &subject, &[Action::ViewFramework, Action::ViewTask]).await?;
//! assert!(approvers.allow(Action::ViewTask, Object::any));
//! # Ok(())
//! # }
//! ```

#![forbid(unsafe_code)]

mod approvers;
mod authorizer;
pub mod cram_md5;
mod credentials;
mod jwt;
mod local;

pub use approvers::Approvers;
pub use authorizer::{Approver, Authorizer, subject_of};
pub use credentials::{Credential, Credentials, CredentialsError};
pub use jwt::JwtAuthenticator;
pub use local::LocalAuthorizer;
