//! Authorizers and authenticators.
//!
//! Every call to a daemon has a subject and is checked by the daemon's [`Authorizer`]; [`LocalAuthorizer`]
//! uses access control lists. HTTP requests are authenticated by libprocess' authenticators or the
//! [`JwtAuthenticator`]; scheduler drivers and agents use [`cram_md5`].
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
mod bundle;
pub mod cram_md5;
mod credentials;
pub mod crypto;
pub mod json;
mod jwt;
mod local;
mod masters_key;
mod members;
mod peers;
mod reloading;
mod role;
mod throttle;

pub use approvers::Approvers;
pub use authorizer::{Approver, Authorizer, subject_of};
pub use bundle::Bundle;
pub use credentials::{Credential, Credentials, CredentialsError, Entry as CredentialEntry};
pub use crypto::random_secret;
pub use jwt::{JwtAuthenticator, install_jwt_provider};
pub use local::LocalAuthorizer;
pub use masters_key::MastersKey;
pub use members::{MemberAuthenticator, ON_BEHALF_OF, ON_BEHALF_OF_GROUPS, relayed_principal};
pub use peers::{DIALBACK_PATH, PeerPolicy, log_rejection};
pub use reloading::Reloading;
pub use role::Role;
pub use throttle::LoginThrottle;
