//! The protocol of the replicated log: Multi-Paxos as used by Mesos.
//!
//! A log is a sequence of positions. A group of `2 * quorum - 1` [replicas](Replica) agrees permanently on
//! the value of each. A [`Coordinator`] that holds promises from a quorum writes consecutive positions, each
//! in a single round. Once another coordinator is elected, its writes are rejected.
//!
//! | | |
//! |---|---|
//! | [`Replica`] | the acceptor: promises, accepted values, and the changes to store before responding |
//! | [`Coordinator`] | election, writes, and detection of demotion |
//! | [`CatchUp`] | learning the values of a replica's missing positions |
//! | [`Recovery`] | making a replica a voter, by initializing a new group or by catching up |
//! | [`Follower`] | catch-up on a non-leading replica, without disturbing the coordinator |
//! | [`wire`] | the Mesos message and record formats |
//!
//! This crate performs no I/O and has no timers. Its inputs are requests and responses, and its outputs are
//! changes to store and [`Effect`]s. The type parameter `R` identifies a replica, so that each replica's
//! response counts once.
//!
//! ```
//! use mesos_paxos::{Action, Actions, Change, Coordinator, Effect, Outcome, Replica, Request, Status, Value};
//!
//! /// The disk of the only replica.
//! #[derive(Default)]
//! struct Disk(Vec<Change>);
//!
//! impl Actions for Disk {
//!     type Error = &'static str;
//!     fn read(&self, _position: u64) -> Result<Action, Self::Error> {
//!         Err("this example never reads")
//!     }
//! }
//!
//! let (mut replica, mut disk) = (Replica::default(), Disk::default());
//! disk.0.push(replica.update(Status::Voting, 0));
//! let mut coordinator = Coordinator::new(1);
//!
//! let mut effects = Vec::new();
//! coordinator.elect(replica.promised(), &mut effects)?;
//! let mut outcomes = Vec::new();
//! while !effects.is_empty() {
//!     for effect in std::mem::take(&mut effects) {
//!         let request = match effect {
//!             Effect::Ask(request) => request,
//!             Effect::Learn { action, .. } => Request::Learned(action),
//!             Effect::FindMissing { to } => {
//!                 outcomes.extend(coordinator.missing(replica.missing(0..=to), &mut effects));
//!                 continue;
//!             }
//!             Effect::Update(_) | Effect::Pause => continue,
//!         };
//!         let mut changes = Vec::new();
//!         let response = replica.handle(request, &disk, &mut changes)?;
//!         disk.0.extend(changes); // store before delivering the response
//!         if let Some(response) = response {
//!             outcomes.extend(coordinator.receive("me", response, &mut effects));
//!         }
//!     }
//! }
//! assert_eq!(outcomes, [Outcome::Elected { last: 0 }]);
//! coordinator.write(Value::Append("entry".into()), &mut effects)?;
//! assert!(matches!(effects[..], [Effect::Ask(Request::Write { position: 1, .. })]));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![forbid(unsafe_code)]

mod action;
mod catch_up;
mod coordinator;
mod effect;
mod fill;
mod message;
mod recovery;
mod replica;
mod votes;
pub mod wire;

#[cfg(test)]
mod simulation;
#[cfg(test)]
mod tests;

pub use action::{Action, Performed, Value};
pub use catch_up::CatchUp;
pub use coordinator::{Coordinator, Outcome, Refused};
pub use effect::Effect;
pub use message::{Metadata, Request, Response, Status};
pub use recovery::{Followed, Follower, Recovery};
pub use replica::{Actions, Change, Replica};
