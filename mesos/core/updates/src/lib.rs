//! Status update streams: ordering, retries and acknowledgements.
//!
//! A task's updates reach its framework in order and at least once, across any number of agent, master or
//! framework restarts. [`Stream`] implements the rules for one task, and [`Manager`] holds the streams of all
//! tasks on an agent. Neither does I/O or reads a clock: each [`Input`] produces [`Effect`]s, which the
//! caller executes in order.
//!
//! An [`Effect::Checkpoint`] always precedes the effects that report the checkpointed data, and an
//! [`Effect::Compact`] keeps the file short. [`record`] encodes and decodes the file, and [`checkpoint`] decides
//! how it is written, also to a disk that fails.
//!
//! ```
//! use mesos_api::{internal::StatusUpdate, v1};
//! use mesos_updates::{Effect, Input, Manager};
//!
//! let mut manager = Manager::new();
//! let mut effects = Vec::new();
//! let mut update = StatusUpdate { uuid: Some(vec![7; 16].into()), ..Default::default() };
//! update.status.set_state(v1::TaskState::TaskRunning);
//!
//! manager.apply(Input::Update { update: Box::new(update), checkpoint: true }, &mut effects)?;
//! assert!(matches!(effects[..], [Effect::Checkpoint { .. }, Effect::Accepted { .. }]));
//!
//! // Nothing is forwarded until there is a master.
//! effects.clear();
//! manager.apply(Input::Resume, &mut effects)?;
//! assert!(matches!(effects[..], [Effect::Forward { .. }, Effect::RetryAfter { .. }]));
//! # Ok::<(), mesos_updates::Rejected>(())
//! ```

#![forbid(unsafe_code)]

pub mod checkpoint;
mod history;
mod manager;
pub mod record;
mod retry;
mod stream;
mod uuid;

#[cfg(test)]
mod properties;
#[cfg(test)]
mod test;

pub use manager::{Effect, Input, Manager, Rejected, TaskKey};
pub use retry::{RETRY_WAIT_MAX, RETRY_WAIT_MIN, Retry};
pub use stream::{Acknowledged, Appended, PENDING_MAX, Stream};
pub use uuid::{InvalidUuid, Uuid};
