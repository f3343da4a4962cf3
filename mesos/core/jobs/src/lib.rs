//! The model of the job framework, which runs services, batch jobs and schedules.
//!
//! A [`Scheduler`] takes [`Event`]s from the master and [`Change`](mesos_job_api::Change)s from users. [`Scheduler::advance`] then returns
//! a log entry and the effects, which the caller must perform only after the entry is durable. A standby replays
//! the entries into a [`State`].
//!
//! To read the code, start at `scheduler`. In each step, `round` passes over the jobs that `agenda` lists as due:
//!
//! | Module | Decides |
//! |---|---|
//! | `admission`, `change`, `versions` | whether a request is accepted, and what it changes |
//! | `update`, `missing` | what follows from a task's status |
//! | `service`, `batch`, `rollout` | which instances need a task, which tasks stop, and whether a change has succeeded |
//! | `system`, `canaries`, `turns` | which instances a system job has, and which get a new version first |
//! | `moves` | which tasks leave their agents, and when a migration has finished |
//! | `pending_kills`, `drain_lock` | which tasks an update or a drain may count on |
//! | `placement`, `volumes`, `tentative_pins`, `support`, `fit` | where a task starts |
//! | `stop_first`, `quota`, `launch_outages` | whether an old task stops before its successor starts |
//! | `room`, `precedence` | which instance gets the free resources |
//! | `launch`, `digests` | what a task runs |
//! | `discovery`, `files`, `peers`, `edits` | who learns of a changed endpoint or template |
//! | `recovery`, `adoption`, `inherited_runs`, `run_numbers`, `reused_numbers`, `rivals`, `duplicate_volumes` | what happens to tasks, runs and volumes that the log does not know |
//! | `awaited`, `late_agents` | what waits for absent agents after a restore, and what changes when they return |
//! | `purged` | what the log keeps of removed jobs |
//!
//! ```
//! use mesos_job_api::{Change, Spec};
//! use mesos_jobs::{Scheduler, State};
//! use stout::Time;
//!
//! let spec = Spec::parse("name = 'web'\ncommand = 'sleep 1000'\ncount = 3")?;
//! let mut leader = Scheduler::new(State::default(), Default::default(), Time::EPOCH);
//! leader.change("web", Change::apply(spec), &|_| true, Time::EPOCH)?;
//!
//! let mut standby = State::default();
//! standby.replay(&leader.advance(Time::EPOCH).entry.encode())?;
//! let successor = Scheduler::new(standby, Default::default(), Time::EPOCH);
//! assert_eq!(successor.list(&|_| true)[0].count, 3);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![forbid(unsafe_code)]

mod admission;
mod adoption;
mod agenda;
mod amounts;
mod awaited;
mod batch;
mod canaries;
mod capacity;
mod change;
mod conditions;
mod copy;
mod demand;
mod digests;
mod discovery;
mod drain_lock;
mod duplicate_volumes;
mod edits;
mod error;
mod events;
mod files;
mod fit;
mod header;
mod inherited_runs;
mod instance;
mod instances;
mod inventory;
mod job;
mod late_agents;
mod launch;
mod launch_failures;
mod launch_outages;
mod missing;
mod moves;
mod offers;
mod peers;
mod pending_kills;
mod placement;
mod precedence;
mod preliminary;
mod purged;
mod quota;
mod reconciliation;
mod recovery;
mod returning;
mod reused_numbers;
mod rivals;
mod rollout;
mod room;
mod round;
mod run;
mod run_numbers;
mod scheduler;
mod service;
mod shortage;
mod state;
mod step;
mod stop_first;
mod stored;
mod stranded;
mod subscription;
mod support;
mod system;
mod task;
mod tentative_pins;
mod tracked;
mod turns;
mod unclaimed;
mod update;
mod usage;
mod versions;
mod view;
mod volumes;

pub use admission::Permission;
pub use capacity::Capacity;
pub use copy::StoredJob;
pub use discovery::Discovery;
pub use error::Error;
pub use events::EVENTS_MAX;
pub use inventory::{ClusterView, InventoryError, Scope};
pub use mesos_discovery::FRAMEWORK_LABEL;
pub use mesos_task_options::labels::KILL_PENDING_LABEL;
pub use scheduler::{Effect, Event, Output, Scheduler};
pub use state::{Entry, State};
