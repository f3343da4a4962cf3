//! The model of the job framework, which runs services, batch jobs and schedules.
//!
//! A [`Scheduler`] takes [`Event`]s from the master and [`Change`]s from users. [`Scheduler::advance`] then returns
//! a log entry and the effects, which the caller must perform only after the entry is durable. A standby replays
//! the entries into a [`State`].
//!
//! ```
//! use mesos_jobs::{Change, Scheduler, Spec, State};
//! use stout::Time;
//!
//! let spec = Spec::parse("name = 'web'\ncommand = 'sleep 1000'\ncount = 3")?;
//! let mut leader = Scheduler::new(State::default(), Default::default(), Time::EPOCH);
//! leader.change("web", Change::Apply(spec.into()), &|_| true, Time::EPOCH)?;
//!
//! let mut standby = State::default();
//! standby.replay(&leader.advance(Time::EPOCH).entry.encode())?;
//! let successor = Scheduler::new(standby, Default::default(), Time::EPOCH);
//! assert_eq!(successor.list(&|_| true)[0].count, 3);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![forbid(unsafe_code)]

mod batch;
mod capacity;
mod change;
mod fit;
mod instance;
mod job;
mod launch;
mod placement;
mod scheduler;
mod service;
pub mod spec;
mod state;
mod subscription;
mod update;
pub mod view;

pub use capacity::Capacity;
pub use change::{Change, Error, Permission};
pub use job::{Rollout, RolloutState, Run, RunState};
pub use scheduler::{Effect, Event, Output, Scheduler};
pub use spec::Spec;
pub use state::{Entry, State};
