//! Authorization: subjects, actions, objects and access control lists.
//!
//! A [`Subject`] requests an [`Action`] on an [`Object`]. The table in `action.rs` is the only list of
//! actions, and maps each one to the [`Acls`] fields that govern it.
//!
//! ```
//! use mesos_access::{Action, Object, Subject};
//!
//! let subject = Subject::named("ops");
//! let action: Action = "TEARDOWN_FRAMEWORK".parse()?;
//! let object = Object::of_value("p");
//! assert_eq!(action.rules()[0].field, "teardown_frameworks");
//! assert_eq!(format!("{subject} may {action} on {object}"), "'ops' may TEARDOWN_FRAMEWORK on 'p'");
//! # Ok::<(), mesos_access::UnknownAction>(())
//! ```

#![forbid(unsafe_code)]

mod acls;
mod action;
mod approver;
mod object;
mod subject;
pub mod users;

pub use acls::{Acls, Decision, ENDPOINT_PATHS, InvalidAcls};
pub use action::{Action, Rule, UnknownAction};
pub use approver::ObjectApprover;
pub use object::Object;
pub use subject::Subject;
